"""Each guard of the judge, as a table of facts and next steps."""

import pytest

from bot.basics.vocabulary import DAY, FOREVER, PinStage
from bot.features.pulls.merging.guards.judge import Unread, find_next_move, judge_merge, list_related_pulls
from bot.features.pulls.merging.guards.pull_facts import FactGroup
from bot.features.pulls.merging.request.candidate import (
    WAIT,
    WAIT_FOR_GITHUB,
    AnnouncedCommit,
    MarkReady,
    Merged,
    ReadyToMerge,
    UpdateBranch,
)
from bot.state.feature_tables.landings import BranchHealth, BranchObservation, Landing
from bot.state.feature_tables.merges import GitHubOnly, MergeStage
from tests.features.pulls.merging.judge_harness import (
    APP,
    ASKED_AT,
    ISSUE,
    LIB,
    NOW,
    OTHER,
    REQUEST_ENTRY,
    SITE,
    list_rows,
    make_check,
    make_checks,
    make_merge,
    make_pull,
    stop,
    wait,
)

MERGE = ReadyToMerge("tip")
CONFLICT = {"mergeable": False}
UNKNOWN = {"mergeable": None}
JUST_READY = {"requested": {"ready_at": NOW}, "pushed_at": NOW - 15_000}
JUST_CHANGED = {"shown": {"updated_at": NOW}, "checks": make_checks(), "pushed_at": NOW - 15_000}
DRAFT = {"shown": {"is_draft": True}, "state": "draft", "requested": {"ready_at": 0}}
BEHIND = {"state": "behind", "requested": {"may_update": True}}
WAIVED = {"despite_checks": True}
FAILING = make_checks(tests="failed", began=ASKED_AT)
RUNNING = make_checks(tests="running")
FAILED = stop("checks-failed", "checks-failed", names=["tests"])
STILL_RUNNING = wait("checks-running", names=["tests"])
TEST_DUE = wait("test-due")
TEST_FAILED = stop("checks-failed", "test-failed")
DROPPED = stop("cancelled", "dropped-work", ISSUE)
REMOVED = stop("refused", "removed-commit", names=["main", "a"])
QUEUED = wait("queued", OTHER)
TURN = wait("turn", LIB)
PENDING = wait("dependent-pending", APP)


def land(health, *, landed_on="seen", entry=REQUEST_ENTRY + 1, pull=OTHER):
    return (
        (pull, Landing(NOW, entry, BranchObservation(BranchHealth(health), "main", "c", landed_on, ("ci",)), "seen")),
    )


def hold_for_branch(stage, cause):
    return stop(stage, cause, OTHER, names=["ci"], commit="c")


RED = hold_for_branch("dependency", "branch-red")
IN_QUEUE = {"github_only": GitHubOnly.QUEUE}
LEFT_TO_PERSON = stop("protected", "github-refused", names=["queue"], **IN_QUEUE)
ONE_PULL = {
    "merge queue": (IN_QUEUE, LEFT_TO_PERSON),
    "merge queue, test due": ({**IN_QUEUE, "test": TEST_DUE}, LEFT_TO_PERSON),
    "merge queue, test failed": ({**IN_QUEUE, "test": TEST_FAILED}, TEST_FAILED),
    "merge queue, check failed": ({**IN_QUEUE, "checks": FAILING}, FAILED),
    "merge queue, check running": ({**IN_QUEUE, "checks": RUNNING}, LEFT_TO_PERSON),
    "merge queue, pins due": ({**IN_QUEUE, "pin_stage": PinStage.DUE}, WAIT),
    "nothing holds it": ({}, MERGE),
    "other base": ({"shown": {"base": "side"}}, stop("retargeted")),
    "merged into another base": ({"shown": {"base": "side", "merge_commit": "m"}}, stop("retargeted")),
    "merged": ({"shown": {"merge_commit": "m", "is_open": False}}, Merged("m")),
    "merged without a commit": ({"shown": {"merge_commit": "", "is_open": False}}, Merged("")),
    "closed": ({"shown": {"is_open": False}}, stop("closed")),
    "new commit": ({"shown": {"head": "new"}}, stop("new-commit")),
    "announced commit": ({"shown": {"head": "new"}, "announced": AnnouncedCommit("new")}, AnnouncedCommit("new")),
    "conflict": ({"shown": CONFLICT}, stop("conflict")),
    "conflicts unknown": ({"shown": UNKNOWN}, WAIT_FOR_GITHUB),
    "cancelled": ({"requested": {"stage": MergeStage.CANCELLED}}, stop("cancelled")),
    "merged before its cancellation": (
        {"requested": {"stage": MergeStage.CANCELLED}, "shown": {"merge_commit": "m"}},
        Merged("m"),
    ),
    "changes requested": ({"is_overruled": True}, stop("changes-requested")),
    "repair pending": ({"repair_at": ISSUE}, stop("changes-requested", "repair-pending", ISSUE)),
    "removed commit in a draft": ({"removed_commits": REMOVED, **DRAFT}, REMOVED),
    "removed commit, despite checks": ({"removed_commits": REMOVED, "requested": WAIVED}, REMOVED),
    "removed commit in a merge queue": ({"removed_commits": REMOVED, **IN_QUEUE}, REMOVED),
    "needs one that does not come first": ({"needs": (OTHER,)}, stop("dependency", "dependency-stopped", OTHER)),
    "obstacle": ({"has_unmet_obstacle": True}, stop("dependency")),
    "dropped work": ({"dropped": (ISSUE,)}, DROPPED),
    "dropped work in a draft": ({"dropped": (ISSUE,), **DRAFT}, DROPPED),
    "no right": ({"refusal": MergeStage.NO_RIGHT}, stop("no-right")),
    "no right to end a draft": ({"refusal": MergeStage.NO_RIGHT, **DRAFT}, stop("no-right")),
    "draft": (DRAFT, MarkReady()),
    "draft again": ({"shown": {"is_draft": True}}, stop("draft")),
    "just ready": ({"requested": {"ready_at": NOW - 14_999}}, WAIT),
    "ready for 15 seconds": ({"requested": {"ready_at": NOW - 15_000}}, MERGE),
    "just ready after an old push": (JUST_READY, WAIT),
    "just ready without CI": ({**JUST_READY, "lacks_ci": True}, MERGE),
    "just pushed without CI": ({**JUST_READY, "lacks_ci": True, "pushed_at": NOW - 14_999}, WAIT),
    "unknown push without CI": ({**JUST_READY, "lacks_ci": True, "pushed_at": FOREVER}, WAIT),
    "just changed without CI": ({**JUST_CHANGED, "lacks_ci": True}, MERGE),
    "library's branch unread": ({"landings": land("unread")}, WAIT),
    "library's branch pending": ({"landings": land("pending")}, hold_for_branch("waiting", "branch-pending")),
    "library's branch red": ({"landings": land("red")}, RED),
    "library's branch fine": ({"landings": land("fine")}, MERGE),
    "a red branch before a pending one": ({"landings": land("pending", pull=SITE) + land("red")}, RED),
    "a red branch before a test": ({"landings": land("red"), "test": TEST_DUE}, RED),
    "library overtaken": (
        {"landings": land("fine", landed_on="push")},
        hold_for_branch("dependency", "branch-untested"),
    ),
    "overtaken before the request": ({"landings": land("untested", landed_on="push", entry=REQUEST_ENTRY)}, MERGE),
    "red branch waived": ({"landings": land("red"), "requested": WAIVED}, MERGE),
    "unread branch waived": ({"landings": land("unread"), "requested": WAIVED}, WAIT),
    "test due": ({"test": TEST_DUE}, TEST_DUE),
    "test due while checks run": ({"test": TEST_DUE, "checks": RUNNING}, TEST_DUE),
    "test failed": ({"test": TEST_FAILED}, TEST_FAILED),
    "test queued": ({"test": TEST_DUE, "queue": QUEUED}, QUEUED),
    "test after a related merge": ({"test": TEST_DUE, "queue": TURN}, TURN),
    "failure before a later test": ({"test": TEST_DUE, "queue": TURN, "checks": FAILING}, FAILED),
    "dependency reopened": ({"has_open_dependency": True}, WAIT),
    "commits unread": ({"is_head_unread": True}, wait("branch-unread")),
    "work taken out": ({"emptied_issues": (ISSUE,)}, wait("work-removed", ISSUE)),
    "pin due": ({"pin_stage": PinStage.DUE}, WAIT),
    "pin waits for a release": ({"pin_stage": PinStage.RELEASE}, WAIT),
    "pin fails": ({"pin_stage": PinStage.FAILS}, stop("dependency")),
    "check failed": ({"checks": FAILING}, FAILED),
    "check running": ({"checks": RUNNING}, STILL_RUNNING),
    "check waived": ({"checks": FAILING, "requested": WAIVED}, MERGE),
    "check failed before its pin": (
        {"checks": FAILING, "dependency_merged_at": FOREVER},
        wait("checks-to-rerun", names=["tests"]),
    ),
    "behind": ({"state": "behind"}, stop("behind")),
    "update": (BEHIND, UpdateBranch()),
    "no update while up to date": ({"requested": {"may_update": True}}, MERGE),
    "update while checks run": ({**BEHIND, "checks": RUNNING}, UpdateBranch()),
    "no update hides a failure": ({**BEHIND, "checks": FAILING}, FAILED),
    "update queued": ({**BEHIND, "queue": QUEUED}, QUEUED),
    "update after a related merge": ({**BEHIND, "queue": TURN}, TURN),
    "update for a check that others await": ({**BEHIND, "queue": TURN, "checks": RUNNING}, UpdateBranch()),
    "rule unmet": ({"state": "blocked"}, stop("protected")),
    "later review": ({"later_word": stop("changes-requested")}, stop("changes-requested")),
    "later command": ({"later_word": wait("unread-command", ISSUE)}, wait("unread-command", ISSUE)),
    "base moved": ({"has_base_moved": True}, WAIT),
}


@pytest.mark.parametrize(("facts", "next_move"), **list_rows(ONE_PULL))
def test_next_move_of_one_pull_request(facts, next_move):
    assert find_next_move(LIB, make_merge(make_pull(**facts))) == next_move


@pytest.mark.parametrize(
    ("facts", "next_move"),
    **list_rows({name: row for name, row in ONE_PULL.items() if not {"checks", "landings"} & {*row[0]}}),
)
def test_despite_checks_overrides_no_other_guard(facts, next_move):
    assert find_next_move(LIB, make_merge(make_pull(**facts), despite_checks=True)) == next_move


@pytest.mark.parametrize(
    ("more", "next_move"),
    [
        ({"is_on": False}, stop("turned-off")),
        ({"now": ASKED_AT + DAY - 1}, MERGE),
        ({"now": ASKED_AT + DAY}, stop("expired", "test-due")),
    ],
)
def test_request_ends_after_a_day_or_when_merging_is_turned_off(more, next_move):
    assert find_next_move(LIB, make_merge(make_pull(requested={"note": TEST_DUE.note}), **more)) == next_move


def list_reads(pull, make_facts):
    """List what the judge asks for, until it has a next step. ``make_facts`` takes what is unread of each."""
    reads = []
    while True:
        merge = make_facts(lambda other: {*FactGroup} - {row.group for row in reads if row.pull == other})
        if not isinstance(step := find_next_move(pull, merge), Unread):
            return [(row.pull, row.group.name) for row in reads]
        reads.append(step)


BEFORE_CHECKS = ["PULL", "OBSTACLES", "RIGHTS", "REMOVED_COMMITS", "LANDINGS", "MUTUAL_CONFLICTS", "TEST"]
AFTER_CHECKS = ["DROPPED_WORK", "LATER_WORDS"]
ALL_READINGS = [*BEFORE_CHECKS, "DEPENDENCIES", "CHECKS", *AFTER_CHECKS, "LAST_READ"]
READINGS = {
    "merge": ({}, ALL_READINGS),
    "new commit": ({"shown": {"head": "new"}}, ["PULL", "NEW_COMMIT"]),
    "dropped work": ({"dropped": (ISSUE,)}, ["PULL", "OBSTACLES", "DROPPED_WORK"]),
    "test": ({"test": TEST_DUE}, [*BEFORE_CHECKS, "QUEUE"]),
    "failed test": ({"test": TEST_FAILED}, BEFORE_CHECKS),
    "update": (BEHIND, [*BEFORE_CHECKS, "DEPENDENCIES", "CHECKS", "QUEUE"]),
    "just ready": (JUST_READY, [*BEFORE_CHECKS, "CI_SIGNS"]),
    "just pushed": ({**JUST_READY, "pushed_at": NOW}, BEFORE_CHECKS),
    "just changed": (JUST_CHANGED, [*BEFORE_CHECKS, "DEPENDENCIES", "CHECKS", "CI_SIGNS"]),
    "turn": ({"awaited": (OTHER,)}, [*BEFORE_CHECKS, "CHECKS", *AFTER_CHECKS]),
    "turn in a joint run": ({"awaited": (OTHER,), "dependency_merged_at": FOREVER}, [*BEFORE_CHECKS, *AFTER_CHECKS]),
    "blocked in a joint run": (
        {"awaited": (OTHER,), "dependency_merged_at": FOREVER, "state": "blocked"},
        [*BEFORE_CHECKS, *AFTER_CHECKS, "CHECKS", "LAST_READ"],
    ),
}


@pytest.mark.parametrize(("facts", "names"), **list_rows(READINGS))
def test_next_move_rests_only_on_what_was_read_and_nothing_else_is_read(facts, names):
    reads = list_reads(LIB, lambda unread: make_merge(make_pull(unread=unread(LIB), **facts)))
    assert reads == [(LIB, name) for name in names]


def make_library(pull=LIB, dependents=(APP,), **facts):
    requested = {"dependents": dependents, **facts.pop("requested", {})}
    return make_pull(pull, requested=requested, dependents=frozenset(dependents), **facts)


def make_dependent(pull=APP, needs=(LIB,), **facts):
    return make_pull(pull, awaited=needs, needs=needs, **facts)


@pytest.mark.parametrize(
    ("was_just_judged", "names"), [(False, [*BEFORE_CHECKS, "CHECKS", *AFTER_CHECKS]), (True, ["PULL", "OBSTACLES"])]
)
def test_dependent_is_read_before_the_last_look_at_its_library(was_just_judged, names):
    def make_facts(unread):
        pulls = make_library(unread=unread(LIB)), make_dependent(unread=unread(APP))
        return make_merge(*pulls, was_just_judged=was_just_judged)

    own = [(LIB, name) for name in ALL_READINGS]
    assert list_reads(LIB, make_facts) == [*own[:-3], *((APP, name) for name in names), *own[-3:]]


def test_dependent_that_was_left_out_is_read_before_its_library_merges():
    reads = list_reads(LIB, lambda unread: make_merge(make_library(), left_out=[make_pull(APP, unread=unread(APP))]))
    assert reads == [(APP, "PULL"), (APP, "DROPPED_WORK"), (APP, "CHECKS")]


IN_JOINT_RUN = {"dependency_merged_at": FOREVER}
OPEN_GATE = make_checks(tests="passed", gate="failed")
DEPENDENT = {
    "ready": ({}, TURN),
    "conflict": ({"shown": CONFLICT}, stop("conflict")),
    "conflicts unknown": ({"shown": UNKNOWN}, WAIT_FOR_GITHUB),
    "draft": (DRAFT, MarkReady()),
    "test due": ({"test": TEST_DUE}, TEST_DUE),
    "check failed": ({"checks": FAILING}, FAILED),
    "check running": ({"checks": RUNNING}, STILL_RUNNING),
    "check failed without its library": ({"checks": FAILING, "state": "unstable", **IN_JOINT_RUN}, TURN),
    "its gate is open": ({"has_open_dependency": True, "checks": OPEN_GATE, "state": "unstable"}, TURN),
    "unseen check": ({"state": "unstable"}, wait("unstable")),
    "rehearsal of its pins has failed": ({"awaits_pin_repair": True}, stop("checks-failed", "pins-failed")),
    "failed rehearsal despite checks": (
        {"awaits_pin_repair": True, "requested": WAIVED},
        stop("checks-failed", "pins-failed"),
    ),
    "pin to come": ({"pin_stage": PinStage.UNMERGED}, TURN),
    "pin fails": ({"pin_stage": PinStage.FAILS}, stop("dependency")),
    "update to come": (BEHIND, TURN),
    "no update while its checks run": ({**BEHIND, "checks": RUNNING}, STILL_RUNNING),
    "behind": ({"state": "behind"}, stop("behind")),
    "behind in a joint run": ({"state": "behind", **IN_JOINT_RUN}, stop("behind")),
    "review missing": ({"state": "blocked"}, stop("protected")),
    "review missing beside its gate": ({"state": "blocked", "checks": OPEN_GATE}, stop("protected")),
    "blocked by its gate": ({"state": "blocked", "checks": make_checks(gate="failed", required=("ecos",))}, TURN),
    "blocked without its library": ({"state": "blocked", "checks": FAILING, **IN_JOINT_RUN}, TURN),
    "work taken out": ({"emptied_issues": (ISSUE,)}, wait("work-removed", ISSUE)),
    "later review": ({"later_word": stop("changes-requested")}, stop("changes-requested")),
}


@pytest.mark.parametrize(("facts", "next_move"), **list_rows(DEPENDENT))
def test_library_merges_only_if_its_dependent_waits_for_nothing_else(facts, next_move):
    merge = make_merge(make_library(), make_dependent(**facts))
    assert find_next_move(APP, merge) == next_move
    assert find_next_move(LIB, merge) == (MERGE if next_move == TURN else PENDING)


@pytest.mark.parametrize(
    ("facts", "next_move"),
    [
        ({"checks": FAILING}, MERGE),
        ({"shown": {"head": "new"}}, PENDING),
        ({"is_overruled": True}, PENDING),
        (DRAFT, PENDING),
    ],
)
def test_write_looks_only_for_what_has_ended_the_merge_of_a_dependent(facts, next_move):
    assert find_next_move(LIB, make_merge(make_library(), make_dependent(**facts), was_just_judged=True)) == next_move


@pytest.mark.parametrize(("checks", "next_move"), [(make_checks(), MERGE), (RUNNING, wait("dependent-pending", OTHER))])
def test_library_waits_for_another_library_of_its_dependent_but_not_for_an_unrelated_pull(checks, next_move):
    other = make_library(OTHER, checks=checks)
    merge = make_merge(make_library(), other, make_dependent(needs=(LIB, OTHER)), make_pull(SITE, checks=RUNNING))
    assert find_next_move(LIB, merge) == next_move
    assert list_related_pulls(LIB, merge) == [OTHER, APP]


def test_dependent_waits_for_its_turn_whatever_holds_its_library():
    assert find_next_move(APP, make_merge(make_library(checks=RUNNING), make_dependent())) == TURN


def test_pull_requests_are_not_related_through_a_dependent_that_was_left_out():
    merge = make_merge(make_library(), make_library(OTHER), left_out=[make_pull(APP)])
    assert list_related_pulls(LIB, merge) == []


@pytest.mark.parametrize(
    ("stage", "next_move"), [("conflict", stop("dependency", "dependent-stopped", APP)), ("merged", MERGE)]
)
def test_library_stops_with_its_dependent(stage, next_move):
    assert (
        find_next_move(LIB, make_merge(make_library(), make_pull(APP, requested={"stage": MergeStage(stage)})))
        == next_move
    )


def test_library_names_the_dependent_that_is_the_cause_and_no_unrelated_stop():
    stages = {OTHER: MergeStage.CONFLICT, APP: MergeStage.DEPENDENCY, SITE: MergeStage.CONFLICT}
    stopped = [make_pull(pull, requested={"stage": stage}) for pull, stage in stages.items()]
    merge = make_merge(make_library(dependents=(APP, SITE)), *stopped)
    assert find_next_move(LIB, merge) == stop("dependency", "dependent-stopped", SITE)


BROKEN = stop("dependency", "dependent-broken", APP)
LEFT_OUT = {
    "sound": ({}, False, MERGE),
    "check running": ({"checks": RUNNING}, False, MERGE),
    "closed": ({"shown": {"is_open": False, **CONFLICT}}, False, MERGE),
    "dropped work": ({"dropped": (ISSUE,), "shown": UNKNOWN}, True, stop("dependency", "dependent-dropped", APP)),
    "conflicts unknown": ({"shown": UNKNOWN}, False, WAIT_FOR_GITHUB),
    "conflict": ({"shown": CONFLICT}, True, BROKEN),
    "fails": ({"checks": FAILING}, False, stop("dependency", "dependent-broken", APP, names=["tests"])),
    "failed rehearsal": ({"awaits_pin_repair": True}, True, stop("dependency", "pins-failed", APP)),
    "fails despite checks": ({"checks": FAILING}, True, MERGE),
    "fails without its library": ({"checks": FAILING, **IN_JOINT_RUN}, False, MERGE),
    "failed before another library": ({"checks": FAILING, "dependency_merged_at": NOW}, False, MERGE),
}


@pytest.mark.parametrize(("facts", "despite_checks", "next_move"), **list_rows(LEFT_OUT))
def test_dependent_that_was_left_out_stops_its_library_only_if_it_is_broken(facts, despite_checks, next_move):
    others = [make_pull(SITE, shown={"is_open": False}), make_pull(APP, **facts)]
    library = make_library(dependents=(OTHER, SITE, APP))
    merged = make_pull(OTHER, requested={"stage": MergeStage.MERGED}, shown=CONFLICT)
    assert find_next_move(LIB, make_merge(library, merged, left_out=others, despite_checks=despite_checks)) == next_move


HELD_BY_APP = stop("dependency", "dependent-stopped", APP)
WITHOUT_APP = stop("dependency", "dependency-stopped", APP)
RERUN = wait("checks-to-rerun", names=["tests"])
PREDICTIONS = {
    "all merge": ({}, [None, None, None]),
    "nothing is read": ({"unread": FactGroup, "shown": UNKNOWN, "state": "unknown"}, [None, None, None]),
    "a draft": (DRAFT, [None, None, None]),
    "conflict": ({"shown": CONFLICT}, [HELD_BY_APP, stop("conflict"), WITHOUT_APP]),
    "failure on a draft": ({**DRAFT, "checks": FAILING}, [HELD_BY_APP, FAILED, WITHOUT_APP]),
    "stop behind a wait": ({"is_head_unread": True, "checks": FAILING}, [HELD_BY_APP, FAILED, WITHOUT_APP]),
    "check running": ({"checks": RUNNING}, [PENDING, STILL_RUNNING, wait("turn", APP)]),
    "rerun after the library": ({"checks": FAILING, **IN_JOINT_RUN}, [None, RERUN, wait("turn", APP)]),
}


@pytest.mark.parametrize(("facts", "holds"), **list_rows(PREDICTIONS))
def test_merge_of_a_chain_ends_as_its_middle_allows_and_an_unrelated_pull_merges(facts, holds):
    middle = make_dependent(dependents=frozenset([SITE]), **facts)
    merge = make_merge(make_library(dependents=(APP, SITE)), middle, make_dependent(SITE, (APP,)), make_pull(OTHER))
    assert list(judge_merge(merge).items()) == list(zip((LIB, APP, SITE, OTHER), (*holds, None), strict=True))


REQUIRED_FAILURE = {"state": "blocked", "checks": make_checks(tests="failed", required=("tests",))}
LACKS_TESTS = stop("protected", "required-checks-failed", names=["tests"])
LASTING_WAITS = {
    "required check to run again": ({**REQUIRED_FAILURE, "dependency_merged_at": NOW}, RERUN),
    "its rerun is waived": ({**REQUIRED_FAILURE, "dependency_merged_at": NOW, "requested": WAIVED}, LACKS_TESTS),
    "review missing beside a rerun": (
        {"state": "blocked", "checks": FAILING, "dependency_merged_at": NOW},
        stop("protected"),
    ),
    "pin waits for a release": ({"pin_stage": PinStage.RELEASE}, WAIT),
    "pin after its turn": ({"pin_stage": PinStage.DUE, "awaited": (OTHER,), "shown": UNKNOWN}, None),
    "pin of a library that may be hidden": ({"pin_stage": PinStage.UNMERGED}, None),
    "merged meanwhile": ({"shown": {"merge_commit": "m", "is_open": False}}, None),
}


@pytest.mark.parametrize(("facts", "hold"), **list_rows(LASTING_WAITS))
def test_judge_foresees_no_stop_where_the_worker_waits(facts, hold):
    assert judge_merge(make_merge(make_pull(**facts))) == {LIB: hold}


def test_pull_request_that_a_person_must_merge_stops_its_dependents_but_not_its_library():
    merge = make_merge(make_library(), make_dependent(**IN_QUEUE))
    assert find_next_move(LIB, merge) == MERGE
    assert judge_merge(merge) == {LIB: None, APP: wait("turn", LIB, **IN_QUEUE)}

    merge = make_merge(make_library(**IN_QUEUE), make_dependent())
    assert judge_merge(merge) == {LIB: LEFT_TO_PERSON, APP: stop("dependency", "dependency-stopped", LIB)}


def test_library_names_the_dependent_that_waits_for_its_checks():
    pulls = make_library(dependents=(APP, SITE)), make_dependent(), make_dependent(SITE, checks=RUNNING)
    assert judge_merge(make_merge(*pulls))[LIB] == wait("dependent-pending", SITE)


def test_broken_dependent_that_was_left_out_also_holds_the_other_library_of_a_pull_request():
    pulls = make_library(), make_library(OTHER, (APP, SITE)), make_dependent(needs=(LIB, OTHER))
    merge = make_merge(*pulls, left_out=[make_pull(SITE, shown=CONFLICT)])
    assert judge_merge(merge) == {
        LIB: HELD_BY_APP,
        OTHER: stop("dependency", "dependent-broken", SITE),
        APP: stop("dependency", "dependency-stopped", OTHER),
    }
    assert find_next_move(LIB, merge) == wait("dependent-pending", OTHER)


@pytest.mark.parametrize(
    ("facts", "next_move"),
    [
        ({"checks": FAILING}, MERGE),
        ({"checks": RUNNING}, MERGE),
        ({"checks": make_checks(expected=["tests"])}, MERGE),
        ({"state": "unstable"}, MERGE),
        ({"landings": ((OTHER, Landing(NOW, 1, BranchObservation(BranchHealth.RED))),)}, MERGE),
        ({"landings": ((OTHER, Landing(NOW, 1, BranchObservation(BranchHealth.PENDING))),)}, MERGE),
        (
            {"landings": ((OTHER, Landing(NOW, 999, BranchObservation(BranchHealth.RED, landed_on="new"), "old")),)},
            stop("dependency", "branch-untested", OTHER),
        ),
        ({"checks": FAILING, "test": TEST_DUE}, TEST_DUE),
        ({"checks": FAILING, "test": TEST_FAILED}, TEST_FAILED),
        (
            {"checks": make_checks(tests="failed", required=["tests"]), "state": "blocked"},
            stop("protected", "required-checks-failed", names=["tests"]),
        ),
    ],
)
def test_request_without_ci_keeps_the_tests_of_ecos_and_the_required_checks(facts, next_move):
    assert find_next_move(LIB, make_merge(make_pull(**facts), without_ci=True)) == next_move


@pytest.mark.parametrize(("why_unstarted", "merges"), [(None, False), ("", True)])
def test_request_without_ci_is_held_by_a_left_out_dependent_only_for_a_check_that_ran(why_unstarted, merges):
    checks = make_checks(results=[make_check("tests", "failed", why_unstarted=why_unstarted)])
    merge = make_merge(make_library(), left_out=[make_pull(APP, checks=checks)], without_ci=True)
    assert (find_next_move(LIB, merge) == MERGE) == merges
