"""What the test of a merge, a revert and a move of pins report, and what they push."""

from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from bot.basics.vocabulary import PinKind, PinStage
from bot.record.pins import PinTestInstall
from bot.runner.git import reverting
from bot.runner.git.author import UserCommitMaker
from bot.runner.git.check import PathProblem
from bot.runner.git.clone import ORIGIN_REF_PREFIX
from bot.runner.git.diff import ABSENT_MODE, FileChange
from bot.runner.jobs import head_merger
from bot.runner.jobs.kinds import merge_test, pin, revert
from bot.runner.jobs.pull_head import fetch_pull_head
from bot.runner.libraries.unmerged import PinnedSibling
from bot.runner.pins import pin_test_install
from bot.runner.pins.combination import Combination, CombinationBuilder
from bot.runner.pins.merged_libraries import OutdatedPin
from bot.runner.pins.moving import MovedPins, PinCommandFailed, PinMover
from bot.runner.testing.baselines import prepare_base
from bot.runner_api.drops import RevertJob
from bot.runner_api.merge_tests import MergeTestJob, PullHead
from bot.runner_api.pins import PinJob, PinJobLibrary
from bot.text.issue_commits import BranchCommit
from bot.toolchains.toolchain import Pin
from tests.runner.scripted.repository import HEAD, returning

pytestmark = pytest.mark.anyio
PULL = {"pull_request": "acme/api#2", "repository": "acme/api", "number": 2, "profile": "coder"}
WORKFLOW = ".github/workflows/ci.yml"


class ScriptedSession:
    """Gives a job its order, and keeps its reports and pushes."""

    def __init__(self, repository, monkeypatch):
        self.repository = repository
        self.reports = []
        self.pushes = []
        self.takes_reports = True
        self.parent = "head"
        """The parent that a new commit must have."""
        self.branches = SimpleNamespace(head="ecos/1", base="main")
        refs = {f"{ORIGIN_REF_PREFIX}ecos/1": "head", f"{ORIGIN_REF_PREFIX}main": "base"}
        vars(repository.clone).update(
            fetch=returning(refs),
            fetch_tip=returning("base"),
            push=self.push,
            import_commit=returning(None),
            make_folder=lambda: None,
        )
        repository.parts.pulls.find_open_branches = returning(self.branches)
        monkeypatch.setattr(UserCommitMaker, "create_commit", self.create_commit)

    @property
    def parts(self):
        return self.repository.parts

    async def run(self, kind, order):
        self.read_input = lambda _: order
        await kind.run_job(self)

    def recall(self, kind):
        return kind()

    def use_files(self, files):
        return nullcontext()

    async def report(self, report):
        self.reports.append(report)
        return self.takes_reports

    async def create_commit(self, tree, parents, message):
        commit = f"built {await self.repository.git(tree)}"
        assert parents == {"built with base": ["head", "base"]}.get(commit, [self.parent])
        return commit

    async def push(self, git, record, commit):
        assert (record.branch, record.pushed) == ("ecos/1", "head")
        self.pushes.append(commit.removeprefix("built "))


@pytest.fixture
def session(repository, monkeypatch):
    return ScriptedSession(repository, monkeypatch)


async def test_no_job_adds_a_commit_to_the_default_branch(session):
    session.branches.head = "main"
    assert await fetch_pull_head(session.parts, SimpleNamespace(**PULL), ()) is None


async def run_merge_test(session, monkeypatch, heads=(1,), **order):
    """Test the merge of a pull request in each of the repositories ``heads``, beside a library."""

    async def try_merge(workspaces, base, commits):
        return {"base": "work", "merged": "planned"}[base.commit] if commits else base.commit

    monkeypatch.setattr(head_merger, "try_merge", try_merge)
    pulls = tuple(PullHead(repository_id=number, number=2, commit="head") for number in heads)
    order = {"base": "main", "issues": (), "pinned_libraries": (), "order": 1} | order
    await session.run(merge_test, MergeTestJob(**PULL, heads=pulls, **order))
    return session.reports[-1]


@pytest.mark.parametrize(
    ("runs", "order", "reported"),
    [
        ({}, {}, ("passed", False, ())),
        ({"work": "+a -b"}, {}, ("failed", False, ())),
        ({"work": "+a -b", "base": "+a -b"}, {}, ("passed", True, ())),
        ({"work": "!", "base": "!"}, {}, ("passed", True, ("test",))),
        ({"work": "no set-up"}, {}, ("failed", False, ())),
        ({"work": "no set-up", "base": "no set-up"}, {}, ("fault", False, ())),
        ({"work": "!", "base": "no set-up"}, {}, ("fault", False, ())),
        (
            {"work": "+a -b", "base": "+a -b", "base beside old": "+a +b"},
            {"commits_before_plan": ((2, "old"),)},
            ("failed", False, ()),
        ),
        # A library counts as it will be after the merge, and stands in only while it is unmerged.
        ({"work beside merged": "+a -b"}, {}, ("failed", False, ())),
        ({"work beside merged": "+a -b"}, {"pinned_libraries": (2,)}, ("passed", False, ())),
        ({"work beside planned": "+a -b"}, {"heads": (1, 2)}, ("failed", False, ())),
        ({"work": "+a -b", "work linked": "+a +b"}, {}, ("failed", False, ())),
        ({"work": "+a -b", "work linked": "+a +b"}, {"heads": (1, 2)}, ("passed", False, ())),
    ],
)
async def test_merge_passes_only_without_a_new_failure(session, repository, monkeypatch, *, runs, order, reported):
    repository.runs = runs
    repository.add_library()

    report = await run_merge_test(session, monkeypatch, **order)

    assert (report.outcome, report.has_old_failures, report.unchecked_commands) == reported
    assert report.has_unmerged_libraries == ("heads" in order)


@pytest.mark.parametrize(
    ("runs", "scene", "outcome", "do_old_pins_pass"),
    [
        ({}, {}, "passed", None),
        ({"moved": "+a -b"}, {}, "failed", None),
        ({"moved": "no set-up"}, {}, "failed", None),
        ({"moved": "+a -b", "base": "+a -b"}, {}, "failed", None),
        (dict.fromkeys(("moved", "base", "work"), "+a -b"), {}, "passed", None),
        ({}, {"failure": PinCommandFailed("lock", "No solution")}, "failed", None),
        ({}, {"failure": PinCommandFailed("lock", "No solution"), "repository": "acme/core"}, "fault", None),
        ({}, {"failure": PinCommandFailed("lock", "Connection refused")}, "fault", None),
        ({}, {"failure": PinCommandFailed("lock", "npm error code EALLOWGIT")}, "fault", None),
        ({}, {"failure": PinCommandFailed("lock", "Hôte inconnu"), "then": {"work": "no set-up"}}, "fault", None),
        ({"moved": "no set-up"}, {"then": {"work": "no set-up"}}, "fault", None),
        # Filled caches hide an outage from the old pins.
        ({"work without caches": "no set-up"}, {"failure": PinCommandFailed("lock", "Hôte inconnu")}, "fault", None),
        ({"moved": "no set-up", "work without caches": "no set-up"}, {}, "fault", None),
        ({"moved": "!", "work without caches": "!"}, {}, "fault", None),
        ({"moved": "!"}, {}, "failed", None),
        ({"moved": "+a -b", "work without caches": "no set-up"}, {}, "failed", None),
        # The outage has ended before the old pins are tried.
        ({}, {"first_failures": [PinCommandFailed("lock", "Hôte inconnu")]}, "passed", None),
        ({}, {"failure": PinCommandFailed("lock", is_timed_out=True)}, "fault", None),
        ({}, {"needs_release": True}, "passed", True),
        ({"kept": "+a -b"}, {"needs_release": True}, "passed", False),
        ({"moved": "+a -b"}, {"needs_release": True}, "failed", None),
        ({"moved": "+a -b"}, {"needs_release": True, "keeps_pins": True}, "passed", True),
    ],
)
async def test_merge_with_stand_ins_passes_only_if_it_also_does_with_moved_pins(
    session, repository, monkeypatch, *, runs, scene, outcome, do_old_pins_pass
):
    first_failures = iter(scene.get("first_failures", ()))

    async def build(builder, _):
        assert builder.head.commit == "work", "the pins move on the merge with the base"
        repository.runs = runs | scene.get("then", {})
        builder.current_repository = scene.get("repository", "acme/api")
        builder.needs_release = scene.get("needs_release", False)
        if "failure" in scene:
            raise scene["failure"]
        if failure := next(first_failures, None):
            raise failure
        surroundings = await repository.gather_surroundings(None, "", None, "", ())
        return Combination((), (), MovedPins("kept" if builder.keeps_unreleased else "moved", surroundings))

    monkeypatch.setattr(CombinationBuilder, "build", build)
    monkeypatch.setattr(pin_test_install, "describe_test_install", returning(PinTestInstall()))
    monkeypatch.setattr(pin_test_install, "build_lock_patch", returning(""))
    repository.runs = runs
    repository.add_library()

    report = await run_merge_test(session, monkeypatch, has_unmoved_pins=True, keeps_pins="keeps_pins" in scene)

    expected = PinTestInstall(has_failed=outcome == "failed", do_old_pins_pass=do_old_pins_pass)
    assert (report.outcome, report.test_install, session.pushes) == (
        outcome,
        None if outcome == "fault" else expected,
        [],
    )


async def test_remembered_failure_of_the_base_excuses_no_merge(session, repository, monkeypatch, tmp_path):
    repository.runs = {"base": "+a -b"}
    await (await prepare_base(repository.parts, HEAD.base, tmp_path / "log")).run(not_before=0)
    repository.runs = {"work": "+a -b"}

    assert (await run_merge_test(session, monkeypatch)).new_failures == ("b",)


async def test_failure_of_a_base_counts_only_if_it_happens_twice(repository, tmp_path):
    repository.runs = {"base": ["+a -b", "+a +b"]}
    baseline = await prepare_base(repository.parts, HEAD.base, tmp_path / "log")
    assert (await baseline.run(not_before=0)).has_passed


@pytest.mark.parametrize("is_asked", [False, True])
async def test_same_files_are_tested_again_only_if_a_person_asks(session, repository, monkeypatch, is_asked):
    repository.runs = {"base": "+a -b", "work": "+a -b"}
    assert (await run_merge_test(session, monkeypatch)).has_old_failures
    repository.runs = {"base": "+a -b"}

    assert (await run_merge_test(session, monkeypatch, is_asked=is_asked)).has_old_failures is not is_asked


async def test_remembered_failure_of_the_work_is_tried_again_before_it_stops_a_merge(session, repository, monkeypatch):
    repository.runs = {"work": "+a -b"}
    assert (await run_merge_test(session, monkeypatch)).outcome == "failed"
    repository.runs = {}

    assert (await run_merge_test(session, monkeypatch)).outcome == "passed"


OWN = "Add it\n\nEcos-Issue: 1"
OTHER = "Add more\n\nEcos-Issue: 3"


@pytest.mark.parametrize(
    ("messages", "scene", "outcome", "pushes"),
    [
        ([OWN, OTHER], {}, "out", ["rest"]),
        ([OWN], {"joined": (1,)}, "empty", ["base"]),
        ([OWN, "By a person"], {"joined": (1,)}, "out", ["rest"]),
        ([OWN, OTHER], {"conflicts": {"a.py": None}}, "conflict", []),
        ([OWN, OTHER], {"findings": {"a.py": PathProblem.SECRET}}, "fault", []),
        ([OWN, OTHER], {"reverted": WORKFLOW}, "fault", []),
        ([OWN, OTHER], {"reverted": "action.yml"}, "fault", []),
        ([f"{OWN}\nEcos-Issue: 3"], {}, "fault", []),
        ([OWN], {}, "fault", []),
        (["Reworded", OTHER], {}, "fault", []),
        ([OWN, OTHER, "Revert\n\nEcos-Dropped: 1"], {}, "out", []),
        ([OWN, "Revert\n\nEcos-Dropped: 1", OTHER], {}, "fault", []),
    ],
)
async def test_revert_is_pushed_only_if_it_is_clean_and_takes_out_no_other_work(
    session, monkeypatch, *, messages, scene, outcome, pushes
):
    report = await run_revert(session, monkeypatch, messages, **scene)
    assert (report.outcome, session.pushes) == (outcome, pushes)


@pytest.mark.parametrize(
    ("base", "tests_first", "needs_repair"), [("+a +b", False, True), ("+a -b", False, False), ("+a -b", True, True)]
)
async def test_rest_of_a_pull_request_with_a_new_failure_needs_a_repair(
    session, repository, monkeypatch, *, base, tests_first, needs_repair
):
    repository.runs = {"rest": "+a -b", "base": base}
    repository.configure(tests_first=tests_first)

    report = await run_revert(session, monkeypatch, [OWN, OTHER])

    assert (report.needs_repair, report.passed is None) == (needs_repair, needs_repair)


async def run_revert(session, monkeypatch, messages, *, joined=(1, 3), conflicts=None, findings=None, reverted="a.py"):
    """Revert the issue 1 on a branch with these commit ``messages``, and return the report."""

    async def read_commits(git, head, base):
        added = [] if head == "head" else ["Revert\n\nEcos-Dropped: 1"]
        return [BranchCommit(str(number), text) for number, text in enumerate(messages + added)]

    async def read_diff(git, old, new):
        return {} if new == f"built {old}" else {reverted if old == "head" else "b.py": None}

    checkout = SimpleNamespace(tree=None, git=None, folder=SimpleNamespace(tree=None))
    monkeypatch.setattr(reverting, "read_branch_commits", read_commits)
    monkeypatch.setattr(revert, "read_branch_commits", read_commits)
    monkeypatch.setattr(revert, "read_diff", read_diff)
    monkeypatch.setattr(revert, "check_out_fresh", lambda *_: nullcontext(checkout))
    monkeypatch.setattr(revert, "revert_commits", returning(("rest", conflicts)))
    monkeypatch.setattr(revert, "check_changes", returning(findings))
    monkeypatch.setattr(revert, "edit_description", returning(None))
    job = RevertJob(**PULL, issue=1, language="en", joined_issues=joined, read_head="head", asked_at=0)
    await session.run(revert, job)
    return session.reports[0]


NEEDS_NEW_PIN = {"head": "+a -b", "head linked": "+a +b"}


@pytest.mark.parametrize(
    ("runs", "scene", "reported", "pushes"),
    [
        ({}, {}, "built v1", ["v1"]),
        ({}, {"is_outdated": False}, "head", []),
        ({}, {"targets": []}, "release", []),
        ({}, {"targets": [], "accepts_old_pins": True}, "head keeps core", []),
        ({}, {"can_move": False}, "fault", []),
        ({}, {"source_failure": SimpleNamespace(label="link", output="a namesake")}, "fault", []),
        ({}, {"can_move": False, "accepts_old_pins": True}, "head keeps core", []),
        (NEEDS_NEW_PIN, {"targets": [], "accepts_old_pins": True}, "release", []),
        (NEEDS_NEW_PIN, {}, "built v1", ["v1"]),
        (NEEDS_NEW_PIN, {"takes_reports": False}, "built v1", []),
        (NEEDS_NEW_PIN, {"targets": []}, "release", []),
        (NEEDS_NEW_PIN | {"v1": "+a -b"}, {}, "built v2", ["v2"]),
        (NEEDS_NEW_PIN | {"v1": "+a -b", "v2": "+a -b"}, {}, "fails", []),
        (NEEDS_NEW_PIN | {"v1": "+a -b", "base": "+a -b"}, {}, "built v2", ["v2"]),
        ({"head": "+a -b"}, {"targets": []}, "fails", []),
        # The base is taken in first, and pushed only along with a pin.
        ({}, {"merge": "with base"}, "built v1", ["v1"]),
        ({"head": "+a -b"}, {"merge": "with base", "is_outdated": False}, "head", []),
        ({"with base": "+a -b"}, {"merge": "with base", "is_outdated": False}, "fails", []),
        ({}, {"merge": None}, "built v1", ["v1"]),
        ({}, {"merge": "with base", "is_renamed": True}, "built v1", ["v1"]),
        # A set-up that fails on the base too is no fault of the pin.
        (dict.fromkeys(("v1", "v2"), "no build"), {}, "fails", []),
        (dict.fromkeys(("v1", "v2", "base"), "no build"), {}, "fault", []),
        # Tests that pass nowhere in a fresh checkout are waived only for work that was published like that.
        (dict.fromkeys(("head", "base", "v1"), "!"), {"only_in_workspace": True}, "built v1", ["v1"]),
        (dict.fromkeys(("head", "base", "v1", "v2"), "!"), {"tested_commit": "head"}, "fault", []),
        (dict.fromkeys(("head", "v1", "v2"), "!"), {"only_in_workspace": True}, "fails", []),
    ],
)
async def test_pin_is_pushed_only_if_it_passes_and_is_known_to_the_bot(
    session, repository, monkeypatch, *, runs, scene, reported, pushes
):
    async def note_result(result, moved=(), kept=(), *_, **__):
        session.reports.append(" keeps ".join([getattr(result, "commit", result), *(row.package for row in kept)]))
        return scene.get("takes_reports", True)

    async def read_diff(git, old, new):
        mode = ABSENT_MODE if new == "base" and "is_renamed" in scene else "100644"
        return {"a.py": FileChange("a.py", "100644", mode, old, new)}

    async def move_pins(mover, goals):
        assert mover.head.commit == start
        can_move = goals and scene.get("can_move", True)
        return MovedPins(goals[0].target, None, goals) if can_move else MovedPins(start, None, unmovable=goals)

    merged = scene.get("merge", "head")
    start = "head" if "is_renamed" in scene else merged or "head"
    session.parent = "head" if start == "head" else f"built {start}"
    repository.runs = runs
    repository.add_library()
    pinned = PinnedSibling(repository.siblings[0], None, Pin("uv", "core", PinKind.RELEASE, "old"))
    outdated = OutdatedPin(pinned, SimpleNamespace(tags={}), scene.get("targets", ["v1", "v2"]))
    reporter = SimpleNamespace(report_pass=note_result, report_obstacle=note_result, announce_push=lambda *_: None)
    monkeypatch.setattr(pin, "PinReporter", lambda *_: reporter)
    monkeypatch.setattr(pin, "fetch_outdated_pins", returning([outdated] * scene.get("is_outdated", True)))
    monkeypatch.setattr(pin, "read_diff", read_diff)
    monkeypatch.setattr(pin, "try_merge", returning(merged))
    monkeypatch.setattr(pin, "gather_for_goals", returning(None))
    monkeypatch.setattr(pin, "check_library_sources", returning(scene.get("source_failure")))
    monkeypatch.setattr(pin, "find_stale_files", returning(()))
    monkeypatch.setattr(PinMover, "move_pins", move_pins)
    repository.configure(siblings=("acme/core",))
    job = PinJob(
        **PULL,
        language="en",
        head="head",
        stage=PinStage.DUE,
        issues=(),
        libraries=(PinJobLibrary(repository="acme/core", id=2, pull_requests=()),),
        tested_commit=scene.get("tested_commit", ""),
        only_in_workspace=scene.get("only_in_workspace", False),
        finished_commits=(),
        is_awaited=False,
        accepts_old_pins=scene.get("accepts_old_pins", False),
    )

    await session.run(pin, job)

    assert (session.reports, session.pushes) == ([reported], pushes)
