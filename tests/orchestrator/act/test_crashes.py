"""Wherever the process crashes, the result is one reply, one of each reaction, and one pinned roll-up.

The process crashes before the n-th effect of one conversation, for every n in the long test run and every
ninth in the short one. It also crashes twice, while GitHub answers late or not at all. A control test shows
that a second reply appears without the safeguards.
"""

import pytest

from bot.basics.vocabulary import Duration
from bot.lab.sandbox.faults import NO_FAULTS, ErrorStatus, FaultSchedule, LateWrite, Rule, TimeoutAfter
from bot.orchestrator.act import task_builder
from bot.state.fold import outbox
from tests.choice import mark_long_except
from tests.conftest import LONG
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

EVERY = 1 if LONG else 17
TALK = "Depends on #31\n\n/ecos status"
STALE = Duration(3_000)


def conversation(course: SimulationSettings, plan: FaultSchedule = NO_FAULTS) -> ReplicaHarness:
    """One comment with a link and a command, and all that follows from it."""
    harness = ReplicaHarness(course, plan)
    harness.run_until_idle()
    harness.comment("tom", "WAZAA#29", TALK)
    return harness


def talked(course: SimulationSettings, plan: FaultSchedule = NO_FAULTS) -> ReplicaHarness:
    harness = conversation(course, plan)
    harness.run_until_idle()
    return harness


def wanted(harness: ReplicaHarness) -> tuple[int, list[str], int, list[bool], list[str], set[tuple[str, str, str]]]:
    (comment,) = [
        posted_comment.id for posted_comment in harness.world.store.comments.values() if TALK in posted_comment.body
    ]
    return (
        len(harness.list_reply_texts("WAZAA#29")),
        sorted(harness.list_own_reactions(comment)),
        len(harness.list_roll_up_texts("WAZAA#29")),
        [
            own_comment.pin is not None
            for own_comment in harness.list_own_comments("WAZAA#29")
            if "ecos:links" in own_comment.body
        ],
        harness.list_labels("WAZAA#29"),
        harness.list_links(),
    )


CALM = wanted(talked(SimulationSettings()))
EFFECTS = len(talked(SimulationSettings()).effects)


def test_without_crashes_reply_reactions_rollup_and_label_appear_once() -> None:
    assert wanted(talked(SimulationSettings())) == (
        1,
        ["eyes", "rocket"],
        1,
        [True],
        ["blocked"],
        {("WAZAA#29", "depends-on", "WAZAA#31")},
    )


@pytest.mark.parametrize("kept", mark_long_except([0.0, 1.0], 1.0), ids=["lost", "committed all the same"])
def test_crash_at_any_step_gives_same_visible_result(kept: float) -> None:
    """``kept``: what had been proposed and was not yet committed is lost, or is not."""
    for nth in range(int(kept), EFFECTS, EVERY):
        harness = talked(SimulationSettings(crashes=frozenset({nth}), kept=kept))
        assert wanted(harness) == CALM, f"after a crash before effect {nth}"


@pytest.mark.long
@pytest.mark.parametrize(
    "trouble",
    [TimeoutAfter(), LateWrite(Duration(14_000)), ErrorStatus(502)],
    ids=["no answer", "late write", "bad gateway"],
)
def test_two_crashes_during_github_faults_give_same_visible_result(
    trouble: TimeoutAfter | LateWrite | ErrorStatus,
) -> None:
    plan = FaultSchedule(rules=(Rule(trouble, method="POST", path="comments$", times=2),), stale_lists=STALE)
    for nth in range(0, EFFECTS, 2 * EVERY):
        harness = talked(SimulationSettings(crashes=frozenset({nth, nth + 7})), plan)
        assert wanted(harness) == CALM, f"after crashes before effects {nth} and {nth + 7}"


def _forgetful(monkeypatch: pytest.MonkeyPatch) -> None:
    """What was attempted is not written down, and nobody expects a restore, so nobody looks before writing."""
    monkeypatch.setattr(outbox, "begin_attempt", lambda *_: None)
    monkeypatch.setattr(task_builder, "find_time_if_before_term", lambda *_: None)


@pytest.mark.long
def test_crash_duplicates_reply_when_attempts_are_not_logged(monkeypatch: pytest.MonkeyPatch) -> None:
    _forgetful(monkeypatch)

    assert any(_doubled(nth) for nth in reversed(range(EFFECTS)))


def _doubled(nth: int) -> bool:
    harness = conversation(SimulationSettings(crashes=frozenset({nth})))
    for _ in range(400):
        if not harness.step():
            break
    return len(harness.list_reply_texts("WAZAA#29")) > 1
