"""A script's result is computed from the base, and one new commit gives the pull request exactly that result."""

from copy import replace
from dataclasses import dataclass

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import PROFILE, REVIEWER, shop
from bot.lab.sandbox import acts
from bot.runner.slots import AgentRunner
from bot.runner_api.runs import Next
from tests.english_words import list_english_writes
from tests.lab.runs.git_harness import Checkout, cloned
from tests.runner.machine import RunnerMachine, open_machine
from tests.runner_calls import EVERYBODY

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
API = RepoName("shop", "api")
PLAN, ISSUE, PULL = "shop/api#1", "shop/api#2", "shop/api#3"
WORKFLOW = ".github/workflows/ci.yml"


def replace_in(path, old, new):
    return f"sed s/{old}/{new}/ {path} > new && mv new {path}"


@dataclass
class Chore:
    """An approved script for one repository, whose ``list.txt`` has the lines a to e."""

    machine: RunnerMachine
    person: Checkout

    @property
    def lab(self):
        return self.machine.lab

    async def say(self, item, words):
        self.lab.skip(2_000)
        self.lab.comment(item, words)
        await self.lab.stage.rest()

    async def run(self, script, test=()):
        """Let the runner do all that is due with ``script``, and return how each attempt ended."""
        events = []
        self.machine.configure(script=True, command=("sh", "-c", script), test=test)
        parts = replace(self.machine.parts, report=events.append)
        await AgentRunner(parts, Next(PROFILE, "laptop", EVERYBODY, is_script=True), once=True).run()
        await self.lab.stage.rest()
        return [event.ending for event in events if event.ending]

    async def merge(self, script, test=()):
        """Ask for the merge, and do its jobs with ``script`` until it has ended."""
        self.machine.configure(command=("sh", "-c", script), test=test)
        loop = self.machine.build_job_loop(stays=True)
        await loop.run_until_idle()
        await self.say(PULL, "/ecos merge --without-ci")
        if "Nothing is merged yet" in self.lab.comments(PULL)[-1]:  # It warns of a missing test command.
            await self.say(PULL, "/ecos merge --without-ci")
        for _ in range(4):
            self.lab.skip(30_000)
            await self.lab.stage.rest()
            await loop.run_until_idle()
        await loop.sign_off()
        await self.lab.stage.rest()

    async def write_on_base(self, path, text):
        self.lab.act(acts.WriteFile(REVIEWER, API, path, text))
        await self.lab.stage.rest()

    async def approve_workflows(self):
        self.lab.skip(11 * 60_000)  # An approval covers only the diffs that the thread has shown by then.
        await self.lab.stage.rest()
        await self.say(PLAN, "/ecos approve --workflows")

    async def fetch_head(self):
        """Check the pull request out as the person, and return its commit."""
        self.branch = (await self.person.api("/pulls/3")).json()["head"]["ref"]
        await self.person.git("fetch", "--quiet", "origin")
        await self.person.git("checkout", "--quiet", "--detach", f"origin/{self.branch}")
        return await self.person.resolve("HEAD")

    async def read(self, path="list.txt"):
        await self.fetch_head()
        file = self.person.path / path
        return "".join(file.read_text("utf-8").split()) if file.exists() else None

    async def push(self):
        await self.lab.push_as_person("api", self.person.path, f"HEAD:refs/heads/{self.branch}")
        await self.lab.stage.rest()

    def read_question(self):
        return [text for text in self.lab.comments(ISSUE) if " asks:" in text][-1].replace("\\", "")


@pytest.fixture
async def chore(tmp_path, request):
    async with open_machine(tmp_path, shop("api", policy={"merge": True})) as machine:
        machine.lab.person.merges = False
        opened = Chore(machine, await cloned(machine.lab, tmp_path))
        machine.lab.open("api", "Update the list")
        await opened.say(PLAN, f"/ecos split --script {PROFILE}")
        await opened.say(PLAN, getattr(request, "param", "/ecos approve --together"))
        yield opened
        assert machine.lab.faults() == []


alone_and_together = pytest.mark.parametrize(
    "chore", ["/ecos approve --together", pytest.param("/ecos approve", marks=pytest.mark.long)], indirect=True
)


@alone_and_together
async def test_mended_script_starts_on_the_base_and_adds_one_commit(chore):
    await chore.run(replace_in("list.txt", "a", "x") + "; echo wrong > stray.txt")
    first = await chore.fetch_head()

    await chore.say(PULL, "/ecos repair")
    assert await chore.run(replace_in("list.txt", "a", "A")) == ["pull-request"]

    assert (await chore.read(), await chore.read("stray.txt")) == ("Abcde", None)
    assert (await chore.person.git("rev-parse", "HEAD^@")).split() == [first]

    second = await chore.fetch_head()
    await chore.say(PULL, "/ecos repair")
    assert await chore.run(replace_in("list.txt", "a", "A")) == ["replied"]
    assert await chore.fetch_head() == second
    assert "the same result" in chore.lab.comments(PULL)[-1]


@alone_and_together
async def test_conflict_runs_the_script_on_the_new_base_without_a_question(chore):
    script = replace_in("list.txt", "b", "B")
    await chore.run(script)
    first = await chore.fetch_head()

    await chore.write_on_base("list.txt", "z\nb\nc\nd\ne\n")
    assert await chore.run(script) == ["pull-request"]

    assert await chore.read() == "zBcde"
    assert (await chore.person.git("rev-parse", "HEAD^@")).split() == [first, await chore.person.resolve("origin/main")]


@alone_and_together
async def test_script_that_finds_nothing_left_closes_its_issue_and_its_pull_request(chore):
    script = replace_in("list.txt", "b", "B")
    await chore.run(script)

    await chore.write_on_base("list.txt", "a\nc\nd\ne\n")
    assert await chore.run(script) == ["asked"]

    assert chore.lab.is_closed(ISSUE, PULL)
    assert "no longer needed" in "".join(chore.lab.comments(PULL))
    assert await chore.run(script) == []
    assert " asks:" not in "".join(chore.lab.comments(ISSUE))


@pytest.mark.guard
async def test_persons_commit_is_replaced_only_after_an_answer_which_covers_no_later_commit(chore):
    script = replace_in("list.txt", "a", "A")
    await chore.run(script)
    await chore.fetch_head()
    await chore.person.commit("Abcdef")
    await chore.push()

    await chore.say(PULL, "/ecos repair")
    assert await chore.run(script) == ["foreign-commits"]
    assert await chore.read() == "Abcdef"
    assert "A person has pushed" in chore.read_question()

    await chore.person.commit("Abcdefg")
    await chore.push()
    await chore.say(PULL, "/ecos repair")
    assert await chore.run(script) == ["foreign-commits"]

    await chore.say(ISSUE, "overwrite")
    assert await chore.run("exit 1") == ["crashed"]
    await chore.say(ISSUE, "It is mended.")
    assert await chore.run(script) == ["pull-request"]
    assert await chore.read() == "Abcde"

    await chore.say(PULL, "/ecos repair")
    assert await chore.run(replace_in("list.txt", "a", "AA")) == ["pull-request"]


@pytest.mark.parametrize(("edit", "ending"), [("", "pull-request"), ("Abcdef", "foreign-commits")])
async def test_persons_merge_of_the_base_counts_as_their_work_only_if_it_changes_more(chore, edit, ending):
    await chore.run(replace_in("list.txt", "a", "A"))
    await chore.write_on_base("other.txt", "other\n")
    await chore.fetch_head()
    await chore.person.git("merge", "--quiet", "--no-commit", "origin/main")
    await chore.person.commit(edit or "Abcde")
    await chore.push()

    await chore.say(PULL, "/ecos repair")

    assert await chore.run(replace_in("list.txt", "a", "AA")) == [ending]


async def test_approval_of_a_workflow_covers_only_the_result_for_that_file(chore):
    script = replace_in(WORKFLOW, "v3", "v4")
    await chore.write_on_base(WORKFLOW, "# one\n# v3\n")
    assert await chore.run(script) == ["awaits-approval"]

    await chore.write_on_base(WORKFLOW, "# two\n# v3\n")
    await chore.approve_workflows()
    assert await chore.run(script) == ["awaits-approval"]
    assert chore.lab.pulls() == {}

    await chore.write_on_base("other.txt", "other\n")
    await chore.approve_workflows()
    assert await chore.run(script) == ["pull-request"]
    assert await chore.read(WORKFLOW) == "#two#v4"

    await chore.say(PULL, "/ecos repair")
    assert await chore.run(f"{script}; echo new > new.txt") == ["pull-request"]
    await chore.say(PULL, "/ecos repair")
    assert await chore.run(replace_in(WORKFLOW, "v3", "v5")) == ["awaits-approval"]
    assert await chore.read(WORKFLOW) == "#two#v4"


async def test_question_has_the_exit_code_and_the_output_and_blames_the_script_only_for_its_own_failure(chore):
    assert await chore.run('echo "no year in $PWD/list.txt, with $ECOS_TOKEN" >&2; exit 3') == ["crashed"]

    question = chore.read_question()
    assert "failed with exit code 3" in question
    assert "no year in …/list.txt, with " in question
    assert str(chore.lab.folder) not in question
    assert "ECOS_TOKEN" not in question

    await chore.say(ISSUE, "It is mended.")
    test = (("sh", "-c", "test ! -e new.txt || { echo too many files; exit 1; }"),)
    assert await chore.run("echo new > new.txt", test) == ["tests-failed"]
    question = chore.read_question()
    assert "too many files" in question
    assert "script has failed" not in question


@pytest.mark.parametrize(
    ("script", "ending", "cause"),
    [
        ("echo new > new.txt", "tests-failed", "la commande de test"),
        ("echo ghp_$(echo aB3dE5gH7jK9mN1pQ2sT4vW6yZ8bC0eF1hJ3) > token.txt", "refused", "a refusé le contenu"),
    ],
)
async def test_question_has_the_cause_in_french_in_a_french_repository(tmp_path, script, ending, cause):
    async with open_machine(tmp_path, shop("api", policy={"language": "fr"})) as machine:
        chore = Chore(machine, await cloned(machine.lab, tmp_path))
        machine.lab.open("api", "Mettre la liste à jour")
        await chore.say(PLAN, f"/ecos split --script {PROFILE}")
        await chore.say(PLAN, "/ecos approve")

        assert await chore.run(script, (("test", "!", "-e", "new.txt"),)) == [ending]
        assert list_english_writes(machine.lab.stage.world) == []
        assert cause in "".join(machine.lab.comments(ISSUE))


@pytest.mark.parametrize("thread", [PLAN, pytest.param(ISSUE, marks=pytest.mark.long)])
async def test_repair_runs_a_mended_script_again_that_has_failed_or_awaits_an_approval(chore, thread):
    await chore.write_on_base(WORKFLOW, "# v3\n")
    assert await chore.run("exit 1") == ["crashed"]

    await chore.say(thread, "/ecos repair It is mended.")
    assert await chore.run(replace_in(WORKFLOW, "v3", "v40")) == ["awaits-approval"]
    await chore.say(thread, "/ecos repair Now it is.")
    assert await chore.run(replace_in(WORKFLOW, "v3", "v4")) == ["awaits-approval"]
    await chore.approve_workflows()
    assert await chore.run("exit 1") == ["pull-request"]

    assert await chore.read(WORKFLOW) == "#v4"


@pytest.mark.guard
@pytest.mark.parametrize("test", [(("true",),), pytest.param((), marks=pytest.mark.long)])
async def test_merge_stops_if_the_moved_base_gives_another_result_and_goes_on_if_it_gives_the_same(chore, test):
    script = 'for file in *.txt; do sed s/b/B/ "$file" > new && mv new "$file"; done'
    await chore.run(script, test)
    await chore.write_on_base("more.txt", "b\n")
    assert await chore.run(script, test) == []

    await chore.merge(script, test)
    assert not chore.lab.is_closed(PULL)
    assert "its script gives another result" in "".join(chore.lab.comments(PULL)), chore.lab.comments(PULL)
    assert await chore.run(script, test) == ["pull-request"]
    assert await chore.read("more.txt") == "B"
    assert not chore.lab.is_closed(PULL)

    await chore.write_on_base("unrelated.txt", "c\n")
    head = await chore.fetch_head()
    await chore.merge(script, test)
    assert chore.lab.files("api")["more.txt"] == "B\n", chore.lab.comments(PULL)
    assert (await chore.person.api("/pulls/3")).json()["head"]["sha"] == head
