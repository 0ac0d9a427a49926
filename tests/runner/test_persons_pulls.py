"""The repair of a pull request that a person has opened, with real git, from the request to the merge."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest

from bot.basics.vocabulary import Permission, RepoName
from bot.lab.demo.polling import PollAs
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import REVIEWER, USER, shop
from bot.lab.sandbox import acts
from bot.lab.sandbox.shapes.pull import branch_of
from bot.system.tasks import wait_for
from tests.runner.machine import RunnerMachine, open_machine

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

API = RepoName("shop", "api")
BRANCH = "marie/new-totals"
WAYS = pytest.mark.parametrize("poll", [None, PollAs.TOKEN], ids=["app", "token"])


@dataclass
class Desk:
    """A repository whose test fails while ``a.txt`` has the word BROKEN. The agent's prompts and the tests are kept."""

    machine: RunnerMachine
    folder: Path
    pull: str = ""

    async def do(self, *steps):
        effects = [self.machine.lab.act(step) for step in steps]
        self.machine.lab.skip(10_000)
        await self.machine.lab.stage.rest()
        return effects[-1] if effects else None

    async def open_pull(self, files, body="My own words.", head=BRANCH, **options):
        opened = await self.do(acts.OpenPull(USER, API, "New totals", body, files=files, head=head, **options))
        self.pull = f"{API}#{opened.number}"

    async def comment(self, text):
        await self.do(acts.Comment(USER, API, self.issue.at.number, text))

    async def run(self, agent):
        test = f'echo >> "{self.folder}/runs"; if grep -q BROKEN a.txt; then echo a.txt is broken; exit 1; fi'
        summary = self.machine.parts.folder.get_issue_files(self.pull).scratch / "files" / "summary.md"
        endings = await self.machine.run_once(f'summary="{summary}"; cat > "{self.folder}/prompt"; {agent}', test)
        await self.do()
        return endings

    async def merge(self):
        lab = self.machine.lab
        lab.person.merges = False
        async with lab.command("merge", self.pull, "--yes") as command:
            await lab.until(command.done)
        return command.result()

    @property
    def issue(self):
        return self.machine.lab.issue(self.pull)

    @property
    def head(self):
        return self.machine.lab.stage.world.store.commits[branch_of(self.issue).head]

    def read(self, name):
        return (self.folder / name).read_text()


@asynccontextmanager
async def open_desk(tmp_path, poll=None) -> AsyncIterator[Desk]:
    story = shop("api", policy={"merge": True, "agent_rules": {}})  # Issues need a label.
    async with open_machine(tmp_path, story, Variant(poll=poll)) as machine:
        desk = Desk(machine, tmp_path)
        await desk.do(acts.WriteFile(USER, API, "a.txt", "one\n"))
        yield desk
        assert machine.lab.faults() == []


@WAYS
async def test_broken_test_is_mended_in_one_commit_which_merges_without_another_run(tmp_path, poll):
    async with open_desk(tmp_path, poll) as desk:
        await desk.open_pull({"a.txt": "two BROKEN\n"})
        own_commit = desk.head.sha
        assert await desk.run("echo two > a.txt") == []
        await desk.comment("/ecos repair")
        summary = 'printf "Mended.\\nTitle: Another title\\n" > "$summary"'
        assert await desk.run(f"echo two > a.txt; {summary}") == ["pull-request"]
        assert "## What newly fails" in desk.read("prompt")
        assert "> a.txt is broken" in desk.read("prompt")
        assert desk.head.parent == own_commit
        assert (desk.issue.title, desk.issue.body) == ("New totals", "My own words.")
        assert not branch_of(desk.issue).draft
        assert len(desk.machine.lab.stage.world.store.issues) == 1
        test_runs = desk.read("runs")
        code, output = await desk.merge()
        assert code == 0, output
        assert "ecos first runs the tests on the merged code" in output
        assert (desk.machine.lab.files("api")["a.txt"], desk.read("runs")) == ("two\n", test_runs)


@WAYS
async def test_conflict_is_resolved_on_request_and_the_next_one_starts_no_agent(tmp_path, poll):
    async with open_desk(tmp_path, poll) as desk:
        await desk.open_pull({"a.txt": "two\n"})
        own_commit = desk.head.sha
        await desk.do(acts.WriteFile(USER, API, "a.txt", "three\n"))
        code, output = await desk.merge()
        assert code != 0
        assert f"ecos repair '{desk.pull}'" in output, output
        async with desk.machine.lab.command("repair", desk.pull, "keep", "both") as command:
            assert (await command)[0] == 0
        assert await desk.run("echo two three > a.txt") == ["pull-request"]
        assert "## Conflicts" in desk.read("prompt")
        assert "> keep both" in desk.read("prompt")
        assert desk.head.parent == own_commit

        await desk.do(acts.WriteFile(USER, API, "a.txt", "four\n"))
        assert await desk.run("echo all > a.txt") == []
        await desk.comment("/ecos repair")
        assert await desk.run("echo all > a.txt") == ["pull-request"]
        test_runs = desk.read("runs")
        code, output = await desk.merge()
        assert code == 0, output
        assert (desk.machine.lab.files("api")["a.txt"], desk.read("runs")) == ("all\n", test_runs)


@pytest.mark.parametrize("agent", ["echo more >> b.txt", 'echo It is fine as it is. > "$summary"'])
async def test_repair_that_leaves_the_persons_failure_pushes_nothing_and_ends_with_a_question(tmp_path, agent):
    async with open_desk(tmp_path) as desk:
        await desk.open_pull({"a.txt": "two BROKEN\n"})
        own_commit = desk.head.sha
        await desk.comment("/ecos repair add b.txt")
        assert await desk.run(agent) == ["tests-failed", "tests-failed"]
        assert desk.head.sha == own_commit
        assert any("`/ecos repair TEXT`" in text for text in desk.machine.lab.comments(desk.pull))
        await desk.comment("Never mind, I will do it.")
        assert await desk.run("echo two > a.txt") == []
        await desk.comment("/ecos repair take the word out")
        assert await desk.run("echo two > a.txt") == ["pull-request"]


async def test_request_without_words_on_a_sound_pull_request_gets_a_reply_and_reads_its_issue(tmp_path):
    async with open_desk(tmp_path) as desk:
        issue = await desk.do(acts.OpenIssue(USER, API, "Show totals", "In euros."))
        await desk.open_pull({"a.txt": "two\n"}, f"Closes #{issue.number}")
        await desk.do(acts.Comment(USER, API, issue.number, "/ecos repair"))
        assert await desk.run('echo I found nothing wrong. > "$summary"') == ["replied"]
        assert "> In euros." in desk.read("prompt")
        assert any("> I found nothing wrong." in text for text in desk.machine.lab.comments(desk.pull))


async def test_agent_learns_of_the_file_that_the_person_broke_and_gets_a_round_if_it_leaves_that(tmp_path):
    async with open_desk(tmp_path) as desk:
        await desk.open_pull({"totals.json": '{"total": 1,'})
        await desk.comment("/ecos repair")
        prompts = tmp_path / "prompts"
        assert await desk.run(f'echo new > b.txt; cat "{tmp_path}/prompt" >> "{prompts}"') == ["pull-request"]
        first, second = prompts.read_text().split("# Your task:")[1:]
        assert "totals.json" in first.partition("## What newly fails")[2]
        assert "fix the files" in second
        assert any("totals.json" in text for text in desk.machine.lab.comments(desk.pull))


async def test_commit_that_the_person_pushes_meanwhile_stays_below_the_repair_on_a_side_base(tmp_path):
    async with open_desk(tmp_path) as desk:
        lab = desk.machine.lab
        await desk.do(acts.OpenPull(USER, API, "Next", files={"next.txt": "next\n"}, head="release/next"))
        await desk.open_pull({"a.txt": "two\n"}, base="release/next")
        await desk.comment("/ecos repair add b.txt")
        clone = tmp_path / "clone"
        persons_push = (
            f"git clone -q -b {BRANCH} {lab.build_person_url('api')} {clone} && cd {clone} && echo mine > c.txt && "
            "git add . && git -c user.name=P -c user.email=p@example.com commit -qm Mine && git push -q"
        )
        assert await desk.run(f"echo new > b.txt; {persons_push}") == ["pull-request"]
        assert lab.stage.world.store.commits[desk.head.parent].message.strip() == "Mine"
        assert {"b.txt", "c.txt", "next.txt"} <= lab.git.git.files(desk.issue.at.repo, desk.head.sha).keys()


async def test_branch_of_an_earlier_repair_is_not_in_the_way_of_one_below_its_name(tmp_path):
    async with open_desk(tmp_path) as desk:
        for head in ("docs", "docs/intro"):
            await desk.open_pull({"a.txt": "two\n"}, head=head)
            await desk.comment("/ecos repair add b.txt")
            assert await desk.run("echo new > b.txt") == ["pull-request"]
            await desk.do(acts.DeleteBranch(USER, API, desk.issue.at.number))
            desk.machine.lab.git.write_branches(desk.issue.at.repo)


async def test_repair_whose_author_loses_write_rights_ends_without_a_push_and_says_why(tmp_path):
    async with open_desk(tmp_path) as desk:
        opened = await desk.do(acts.OpenPull(REVIEWER, API, "New totals", files={"a.txt": "two\n"}, head=BRANCH))
        desk.pull = f"{API}#{opened.number}"
        own_commit = desk.head.sha
        await desk.comment("/ecos repair add b.txt")
        desk.machine.lab.person.merges = False
        started, go = tmp_path / "started", tmp_path / "go"
        run = asyncio.create_task(
            desk.run(f'echo new > b.txt; : > "{started}"; until [ -e "{go}" ]; do sleep 0.1; done')
        )
        await desk.machine.lab.until(lambda: started.exists() or run.done())
        await desk.do(acts.SetRole(USER, API, REVIEWER, Permission.READ))
        go.touch()

        assert await wait_for(run, 20) == ["stopped"]

        ended, idle = desk.machine.events[-2:]
        assert "has no write access, so ecos never runs its code. Change it by hand. The work is kept" in ended.detail
        assert "has no write access" in idle.detail
        assert desk.head.sha == own_commit
