"""Each kind of action takes effect exactly once, under each GitHub fault and with a crash at each step.

The kinds come from the union of actions, so a new kind fails here until it has a row in the action table and
a case.
"""

import os
from copy import replace
from itertools import count
from types import ModuleType

import pytest

from bot.basics.vocabulary import Duration, Instant
from bot.features.pulls.merging.workers.write import MergePull
from bot.github.writes import maintained_comment, reply
from bot.github.writes.own_comments import Found
from bot.github.writes.task import GivenUp, WritePerformed, WriteTask, WriteTimeouts
from bot.lab.sandbox.faults import FaultSchedule, LateWrite
from bot.lab.sandbox.wire import Observer
from bot.orchestrator.act.write_table import index_write_kinds
from tests.conformance.github_schema import GitHubSchema
from tests.conformance.observer import GitHubObserver
from tests.github.virtual import START, ActionEnding, ActionHarness
from tests.promises.every_action_under_every_fault_harness import (
    CASES,
    CRASHED_IN_FLIGHT,
    TEXT,
    TROUBLES,
    a_reaction,
    a_reply,
    once,
)


@pytest.fixture(scope="module")
def observer() -> Observer | None:
    """Holds each exchange to GitHub's description where that is at hand."""
    folder = os.environ.get("ECOS_CONFORMANCE_DATA")
    return GitHubObserver(GitHubSchema.load(folder)) if folder else None


def test_every_action_kind_has_a_fault_injection_case() -> None:
    """A merge is judged from the whole state, so ``tests/features/pulls/merging`` gives it its faults and kills."""
    assert index_write_kinds().keys() == {(MergePull, None), *(case.kind for case in CASES.values())}


@pytest.mark.slow
@pytest.mark.each_choice(1)
@pytest.mark.parametrize("stale_lists", [0, 3_000])
@pytest.mark.parametrize("trouble", TROUBLES)
@pytest.mark.parametrize("case", CASES)
def test_action_takes_effect_exactly_once_under_any_fault_and_crash(
    case: str, trouble: str, stale_lists: int, observer: Observer | None
) -> None:
    for step in count():  # steps begin with 1: the first run has no crash
        for crashes in ((step,), (step, step + 3)):
            watched = observer if step == 0 else None  # the crashes bring no new requests
            stage, ending = play(case, trouble, stale_lists, crashes, watched)

            assert isinstance(ending.result, WritePerformed), crashes
            assert CASES[case].shown(stage) == CASES[case].wanted, crashes
            removals = any(call.method == "DELETE" for call in stage.crashed_at)
            if not removals and not CASES[case].anew:
                assert ending.twins_removed == twins(stage), crashes
        if stage.step < step:
            break


@pytest.mark.parametrize("case", ["a reply", "new links"])
def test_duplicate_comment_from_late_request_of_crashed_process_is_deleted_and_counted(case: str) -> None:
    stage, ending = play(case, "in flight when the process died", crashes=THE_PROCESS_DIES[case])

    assert stage.count_created_comments() == 2
    assert ending.twins_removed == 1
    assert stage.comments() == [TEXT]


@pytest.mark.parametrize("case", ["a reply", "new links"])
def test_late_request_leaves_duplicate_comment_when_recheck_is_disabled(case: str) -> None:
    stage = ActionHarness(settles=False)
    task = CASES[case].task(stage)
    stage.inject_faults(once(LateWrite(CRASHED_IN_FLIGHT)).plan("POST", 0), 0, THE_PROCESS_DIES[case])
    stage.do(task)

    assert stage.comments() == [TEXT, TEXT]


@pytest.mark.parametrize(("case", "action"), [("a reply", reply), ("new links", maintained_comment)])
def test_lost_response_leaves_duplicate_comment_when_lookup_is_disabled(
    case: str, action: ModuleType, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(action, "find_own_comments", find_nothing)

    stage, _ = play(case, "time-out after")

    assert stage.comments() == [TEXT, TEXT]


@pytest.mark.parametrize("case", ["a reply", "new links"])
def test_retrying_broken_request_without_delay_creates_duplicate_comment(case: str) -> None:
    hasty, patient = ActionHarness(), ActionHarness()
    for stage, timeouts in ((hasty, WriteTimeouts(Duration(0), Duration(0))), (patient, WriteTimeouts())):
        task = replace(CASES[case].task(stage), timeouts=timeouts)
        stage.inject_faults(once(LateWrite(Duration(15_000))).plan("POST", 0))
        stage.do(task)

    assert hasty.count_created_comments() == 2
    assert patient.count_created_comments() == 1


def test_missing_reactions_api_fails_the_reaction_but_not_the_reply() -> None:
    stage = ActionHarness()
    stage.inject_faults(FaultSchedule(reactions_missing=True))

    reaction, answer = stage.do(a_reaction(stage)), stage.do(a_reply(stage))

    assert reaction.result == GivenUp("404 Not Found", uncertain=False, status=404)
    assert isinstance(answer.result, WritePerformed)
    assert stage.comments() == [TEXT]


THE_PROCESS_DIES = {"a reply": (2,), "new links": (4,)}
"""The step right after the create was sent; before it the roll-up is looked up."""


async def find_nothing(task: WriteTask, *conditions: object) -> Found:
    return Found((), FAR_FUTURE)


FAR_FUTURE = Instant(START * 2)


def play(
    case: str, trouble: str, stale_lists: int = 0, crashes: tuple[int, ...] = (), observer: Observer | None = None
) -> tuple[ActionHarness, ActionEnding]:
    stage = ActionHarness(observer)
    task, wrong = CASES[case].task(stage), TROUBLES[trouble]
    stage.inject_faults(wrong.plan(CASES[case].write, stale_lists), wrong.lost_answers, crashes)
    return stage, stage.do(task)


def twins(stage: ActionHarness) -> int:
    """Comments beyond the first, which is wanted now or was wanted before."""
    return max(0, stage.count_created_comments() - 1)
