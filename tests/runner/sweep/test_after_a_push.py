"""Whatever fails after a push is completed later, without an agent and without a person."""

import asyncio
from contextlib import aclosing
from copy import replace

import pytest

from bot.basics.vocabulary import RepoName
from bot.features.agents.runs.operations import TOGETHER
from bot.lab.runs.lab import USER, shop
from bot.lab.sandbox import acts
from bot.runner.folder import Folder
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner_api import runs
from bot.state.feature_tables.pending_pushes import PENDING_PUSHES
from bot.state.feature_tables.pull_tests import UNDELIVERED_RESULTS
from bot.system.tasks import cancel_and_wait
from tests.choice import mark_long_except
from tests.runner.machine import open_machine
from tests.runner.sweep.network import GIT_PUSH, Network, Way, shorten_pauses
from tests.runner.sweep.outcome import SUMMARY, build_agent_script, count_agent_starts, describe_work

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
API = RepoName("shop", "api")
OPEN_PULL = "runner POST /pulls"
EDIT_PULL = "runner PATCH /issues/{issue_number}"
COMMENT = "runner POST /issues/{issue_number}/comments"


class Scene:
    """A runner in the repository ``shop/api``, behind a network that can fail."""

    def __init__(self, machine, network):
        self.machine = machine
        self.lab = machine.lab
        self.network = network
        self.agent = build_agent_script(self.lab)

    async def file_issues(self, count, *, together):
        issues = [self.lab.open("api", f"Part {number}") for number in range(count)]
        entries = "".join(f"- [ ] {issue}\n" for issue in issues)
        plan = self.lab.open("api", "A plan", f"## Sub-issues\n\n{entries}")
        await self.lab.stage.rest()
        await self.machine.parts.bot.call(TOGETHER, runs.Together(plan, together))
        return issues

    async def prepare(self, work):
        """Return an issue whose next attempt is of the kind ``work``, and what must come of that."""
        together = "lone" not in work
        issues = await self.file_issues(2 if work == "second" else 1, together=together)
        if work == "second":
            await self.run(daily_attempts=1)
        elif "repair" in work:
            await self.run()
            self.ask_for_repair(issues[0])
        expected = expect_work(together=together, sections=len(issues), repairs=int("repair" in work))
        return issues[-1], expected

    def ask_for_repair(self, issue):
        [pull] = self.lab.pulls()[issue]
        self.lab.comment(f"{API}#{pull.at.number}", "/ecos repair Add a line.")

    async def run(self, **limits):
        return await self.machine.run_once(self.agent, attempts=1, **limits)

    async def skip_minutes(self, minutes):
        for milliseconds in (minutes * 60_000, 2_000, 2_000, 2_000):
            self.lab.skip(milliseconds)
            await self.lab.stage.rest()

    def cut_off_runner_after(self, last_kind):
        """Refuse the runner's requests to GitHub after that one. The returned event is set at the first refusal."""
        kinds = []
        has_refused = asyncio.Event()

        def choose_fault(kind):
            if last_kind in kinds and kind.startswith(("runner", "git")):
                has_refused.set()
                return Way.REFUSED
            kinds.append(kind)
            return Way.LOST if kind == last_kind != GIT_PUSH else None

        self.network.choose_fault = choose_fault
        return has_refused

    def end_faults(self):
        self.network.choose_fault = lambda _: None

    def move_to_other_machine(self):
        parts = self.machine.parts
        folder = Folder(self.lab.folder / "other")
        with folder.reserve_runner_name("other"):
            workspaces = WorkspaceStore(folder.work_folder, parts.pulls, parts.environment)
        self.machine.parts = replace(parts, folder=folder, workspaces=workspaces)


def expect_work(*, together, sections, repairs):
    return {
        "agent starts": 1 + repairs,
        "attempts and repairs": (1, repairs),
        "has its pull request": True,
        "has joined": together,
        "summaries": 1 + repairs,
        "tested commits": 1 + repairs,
        "closing lines": 1,
        "sections": sections,
        "reports of repairs": repairs,
        "flaws": [],
        "is pending": False,
    }


@pytest.fixture
async def scene(tmp_path, monkeypatch):
    shorten_pauses(monkeypatch)
    async with open_machine(tmp_path, shop("api")) as machine, aclosing(Network()) as network:
        network.connect(machine)
        machine.configure(output="claude")
        yield Scene(machine, network)
        assert machine.lab.faults() == []


def list_moments(*quick):
    """List each kind of attempt with each of its writes. Those that are not among ``quick`` are long."""
    writes = {
        "lone": OPEN_PULL,
        "first": OPEN_PULL,
        "second": EDIT_PULL,
        "lone repair": COMMENT,
        "joint repair": COMMENT,
    }
    return [
        pytest.param(work, kind, marks=() if (work, kind) in quick else pytest.mark.long)
        for work, write in writes.items()
        for kind in (GIT_PUSH, write)
    ]


@pytest.mark.parametrize("way", mark_long_except(Way, Way.LOST))
async def test_attempts_succeed_although_each_request_after_their_push_fails_once(scene, way):
    first, second = await scene.file_issues(2, together=True)
    kinds_since_push = set()

    def choose_fault(kind):
        if kind == GIT_PUSH:
            kinds_since_push.clear()
        is_due = GIT_PUSH in kinds_since_push and kind not in kinds_since_push
        kinds_since_push.add(kind)
        return way if is_due and kind.startswith(("runner", "rpc runs.end")) else None

    scene.network.choose_fault = choose_fault
    assert await scene.run() == ["pull-request"] * 2
    scene.ask_for_repair(first)
    assert await scene.run() == ["pull-request"]
    await scene.skip_minutes(1)

    assert scene.network.failed_kinds >= {OPEN_PULL, EDIT_PULL, COMMENT, "rpc runs.end"}
    assert describe_work(scene.lab, first) == expect_work(together=True, sections=2, repairs=1)
    assert describe_work(scene.lab, second)["has joined"]


@pytest.mark.parametrize(("work", "last_kind"), list_moments(("joint repair", GIT_PUSH)))
async def test_work_is_completed_after_an_outage_that_outlasts_its_attempt(scene, work, last_kind):
    issue, expected = await scene.prepare(work)
    scene.cut_off_runner_after(last_kind)
    assert await scene.run() == ["push-failed"]
    scene.end_faults()

    await scene.skip_minutes(1)
    await scene.run()

    assert describe_work(scene.lab, issue) == expected


@pytest.mark.parametrize(("work", "last_kind"), list_moments(("lone", GIT_PUSH)))
@pytest.mark.parametrize("successor", ["other machine", pytest.param("restart", marks=pytest.mark.long)])
async def test_work_of_a_killed_runner_is_completed_although_it_has_used_all_money(scene, work, last_kind, successor):
    issue, expected = await scene.prepare(work)
    await scene.lab.stage.rest()
    has_refused = scene.cut_off_runner_after(last_kind)
    running = asyncio.create_task((await scene.machine.claim_issue(scene.agent)).run())
    await has_refused.wait()
    await cancel_and_wait(running)
    scene.end_faults()

    if successor == "other machine":
        scene.move_to_other_machine()
        await scene.skip_minutes(6)
        await scene.skip_minutes(1)
        # Only the runner that has pushed a repair comments on it.
        expected["reports of repairs"] = int(last_kind == COMMENT)
    await scene.run(dollars=2)

    assert describe_work(scene.lab, issue) == expected


async def test_no_agent_starts_without_money_if_the_work_that_was_to_be_pushed_is_gone(scene):
    issue, _ = await scene.prepare("lone")
    scene.network.choose_fault = {GIT_PUSH: Way.REFUSED}.get
    assert await scene.run(dollars=2) == ["push-failed"]
    scene.move_to_other_machine()
    await scene.skip_minutes(1)

    assert await scene.run(dollars=2) == ["limit"]
    assert count_agent_starts(scene.lab) == {issue: 1}


@pytest.mark.long
async def test_announced_push_is_forgotten_when_its_issue_is_closed(scene):
    await scene.prepare("lone")
    scene.network.choose_fault = {GIT_PUSH: Way.REFUSED}.get
    await scene.run()
    tables = (PENDING_PUSHES, UNDELIVERED_RESULTS)
    assert all(table.of(scene.lab.stage.run.bot.state) for table in tables)

    scene.lab.act(acts.CloseIssue(USER, API, 1))
    await scene.skip_minutes(1)

    assert not any(table.of(scene.lab.stage.run.bot.state) for table in tables)


@pytest.mark.parametrize("is_same_machine", [True, pytest.param(False, marks=pytest.mark.long)])
async def test_description_that_has_lost_an_issue_is_mended_from_the_branch(scene, is_same_machine):
    issue, _ = await scene.prepare("second")
    scene.lab.act(acts.EditIssue(USER, API, 4, body="A person wrote this."))
    if not is_same_machine:
        scene.move_to_other_machine()

    assert await scene.run() == ["pull-request"]

    [pull] = scene.lab.pulls()[issue]
    assert pull.body.startswith("A person wrote this.")
    assert (pull.body.count("Closes #"), pull.body.count(SUMMARY)) == (2, 1 + is_same_machine)
