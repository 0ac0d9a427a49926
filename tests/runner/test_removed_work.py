"""People revert, rewrite and force-push a runner's branch. The tests use a bot, a runner and real git."""

import asyncio
from contextlib import asynccontextmanager
from dataclasses import dataclass

import pytest

from bot.basics.vocabulary import RepoName
from bot.features.agents.runs.operations import TOGETHER
from bot.features.pulls.merging.operations import LIST_OPERATION
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.runs.lab import USER, shop
from bot.lab.sandbox import acts
from bot.runner_api import runs
from bot.state.feature_tables.branch_inspections import get_branch_inspection
from bot.state.feature_tables.removed_work import list_removed_issues
from tests.runner.git.origin import commit_files, run_git_command
from tests.runner.machine import RunnerMachine, open_machine

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

API = RepoName("shop", "api")
TABLE = "shop/api#1"
INDEX = "shop/api#2"
AGENT = 'echo "work on $ECOS_ITEM" >> "issue-${ECOS_ITEM##*#}.txt"'


@dataclass
class Morning:
    """A pull request whose newest commit is the work on ``INDEX``, and a person's checkout of it."""

    machine: RunnerMachine
    name: str

    @property
    def lab(self):
        return self.machine.lab

    @property
    def pull(self):
        return self.lab.issue(self.name)

    @property
    def checkout(self):
        return self.lab.folder / "person"

    async def git(self, *arguments):
        return await asyncio.to_thread(run_git_command, self.checkout, *arguments)

    async def push(self):
        await self.git("push", "--force", "origin", "HEAD")
        return await self.list_removed()

    async def list_removed(self):
        bot = self.lab.stage.run.bot
        await self.lab.stage.rest()
        await self.lab.until(lambda: get_branch_inspection(self.pull.at, bot.state).head == self.pull.branch.head)
        return [issue.number for issue in list_removed_issues(self.pull.at, bot.state)]


@asynccontextmanager
async def open_morning(folder, *, together=True):
    async with open_machine(folder, shop("api")) as machine:
        lab = machine.lab
        lab.person.merges = False
        lab.open("api", "Add a table")
        lab.open("api", "Add an index, which fixes #1")
        if together:
            plan = lab.open("api", "Sell", f"## Sub-issues\n\n- [ ] {TABLE}\n- [ ] {INDEX}")
            await lab.stage.rest()
            await machine.parts.bot.call(TOGETHER, runs.Together(plan))
        await machine.run_once(AGENT)
        [pull] = lab.pulls()[INDEX]
        url = lab.build_person_url("api")
        await asyncio.to_thread(run_git_command, lab.folder, "clone", "-b", pull.branch.ref.name, url, "person")
        yield Morning(machine, f"shop/api#{pull.at.number}")


@pytest.mark.parametrize("together", [True, pytest.param(False, marks=pytest.mark.long)])
async def test_work_that_a_person_deleted_is_done_again_only_after_a_release(tmp_path, together):
    async with open_morning(tmp_path, together=together) as morning:
        assert "#" not in await morning.git("log", "--format=%B", "origin/main..")
        await morning.git("revert", "--no-commit", "HEAD")
        await morning.git("commit", "-m", "Not like this")
        assert await morning.push() == [2]
        body = morning.pull.body.replace("Closes #2", "")
        morning.lab.act(acts.EditIssue(USER, API, morning.pull.at.number, body=body))
        head = morning.pull.branch.head
        await morning.machine.run_once(AGENT)
        assert morning.pull.branch.head == head
        assert "Closes #2" not in morning.pull.body

        morning.lab.comment(INDEX, "/ecos release")
        await morning.machine.run_once(AGENT)

        await morning.git("pull", "--ff-only")
        assert (morning.checkout / "issue-2.txt").exists()
        assert await morning.list_removed() == []
        assert "Closes #2" in morning.pull.body


@pytest.mark.parametrize("together", [True, pytest.param(False, marks=pytest.mark.long)])
async def test_repair_that_moves_the_work_to_other_files_keeps_the_issue_in(tmp_path, together):
    async with open_morning(tmp_path, together=together) as morning:
        morning.lab.comment(INDEX, "/ecos repair do it another way")

        await morning.machine.run_once("rm issue-2.txt; echo 'keep the names' > cache.txt")

        await morning.git("pull", "--ff-only")
        assert not (morning.checkout / "issue-2.txt").exists()
        assert await morning.list_removed() == []


@pytest.mark.long
@pytest.mark.parametrize("together", [True, False])
async def test_only_rewrites_that_lose_the_work_take_the_issue_out(tmp_path, together):
    async with open_morning(tmp_path, together=together) as morning:
        git = morning.git
        await git("tag", "night")
        await git("revert", "--no-edit", "HEAD")
        assert await morning.push() == [2]
        await git("revert", "--no-edit", "HEAD")
        assert await morning.push() == []
        await git("reset", "--hard", "night~")
        commit_files(morning.checkout, {"mine.txt": "something else"})
        assert await morning.push() == [2]
        await git("cherry-pick", "night")
        assert await morning.push() == []
        await git("reset", "--soft", "origin/main")
        await git("mv", "issue-2.txt", "index.txt")
        await git("commit", "-m", "All in one")
        assert await morning.push() == []


@pytest.mark.long
async def test_repairs_that_are_asked_on_two_issues_are_two_commits_with_their_trailers(tmp_path):
    async with open_morning(tmp_path) as morning:
        morning.lab.comment(INDEX, "/ecos repair make it unique")
        await morning.lab.stage.rest()
        morning.lab.comment(TABLE, "/ecos repair add a column")

        await morning.machine.run_once('cat > "prompt-${ECOS_ITEM##*#}.txt"')

        await morning.git("pull", "--ff-only")
        trailers = await morning.git("log", "-2", "--format=%(trailers:key=Ecos-Issue,valueonly)")
        assert trailers.split() == ["1", "2"]
        prompt = (morning.checkout / "prompt-2.txt").read_text("utf-8")
        assert f"on {INDEX}\n\n> make it unique" in prompt
        assert "add a column" not in prompt


@pytest.mark.long
@pytest.mark.parametrize("together", [True, False])
async def test_issue_whose_work_a_person_deleted_can_be_dropped(tmp_path, together):
    async with open_morning(tmp_path, together=together) as morning:
        parts = morning.machine.parts
        commit_files(morning.checkout, {"issue-2.txt": None})
        await morning.push()

        morning.lab.comment(INDEX, "/ecos drop")
        await morning.lab.stage.rest()
        await morning.machine.do_jobs("revert")
        await morning.lab.stage.rest()

        assert morning.lab.issue(INDEX).reason == "not_planned"
        assert morning.pull.open == together
        assert len((await parts.bot.call(LIST_OPERATION, ListMerge(morning.name))).pulls) == together


@pytest.mark.long
async def test_issue_that_the_reverted_commit_of_an_older_runner_closes_is_reopened(tmp_path):
    async with open_morning(tmp_path) as morning:
        lab = morning.lab
        number = morning.pull.at.number
        await morning.git("commit", "--amend", "-m", "Add an index\n\nCloses #2\n\nEcos-Issue: 2")
        await morning.git("revert", "--no-edit", "HEAD")
        await morning.push()
        lab.act(acts.EditIssue(USER, API, number, body="Closes #1"))
        lab.act(acts.MarkReady(USER, API, number))

        lab.act(acts.MergePull(USER, API, number))

        assert lab.is_closed(TABLE, INDEX)
        await lab.until(lambda: not lab.is_closed(INDEX))
