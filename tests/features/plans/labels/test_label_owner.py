"""ecos removes the "blocked" label only if ecos itself was the last to add it."""

import pytest

from bot.lab.sandbox import acts
from bot.work.reasons import WorkStatus
from bot.work.status import build_work_for_readers
from tests.features.plans.native.native_harness import (
    CHORE,
    FLUENCE,
    comment_and_settle,
    settle_and_pause,
    start_idle_harness,
)
from tests.replica.harness import ReplicaHarness, parse_issue_name

pytestmark = pytest.mark.slow

PULL = "WAZAA#30"


def label(harness: ReplicaHarness, item: str, name: str = "blocked", *, on: bool = True) -> None:
    ref = parse_issue_name(item)
    harness.act((acts.AddLabel if on else acts.RemoveLabel)("anna", ref.repo, ref.number, name))


def blocked(item: str) -> ReplicaHarness:
    harness = start_idle_harness()
    comment_and_settle(harness, item, f"Depends on {FLUENCE}")
    assert harness.list_labels(item) == ["blocked"]
    return harness


def unblock(harness: ReplicaHarness) -> None:
    settle_and_pause(harness)
    harness.act(acts.CloseIssue("anna", parse_issue_name(FLUENCE).repo, parse_issue_name(FLUENCE).number))
    settle_and_pause(harness)


@pytest.mark.parametrize("item", [CHORE, PULL])
def test_blocked_label_readded_by_a_person_stays_after_the_blocker_closes(item: str) -> None:
    harness = blocked(item)
    label(harness, item, on=False)
    settle_and_pause(harness)
    assert harness.list_labels(item) == []
    label(harness, item)
    unblock(harness)

    assert harness.list_labels(item) == ["blocked"]


def test_blocked_label_is_still_removed_after_a_person_adds_a_different_label() -> None:
    harness = blocked(CHORE)
    label(harness, CHORE, "area/blocked")
    unblock(harness)

    assert harness.list_labels(CHORE) == ["area/blocked"]


def test_blocked_label_is_still_removed_after_a_late_webhook_about_earlier_manual_labelling() -> None:
    harness = start_idle_harness()
    label(harness, CHORE)
    (late,) = harness.world.due_webhooks(harness.now)
    label(harness, CHORE, on=False)
    settle_and_pause(harness)
    comment_and_settle(harness, CHORE, f"Depends on {FLUENCE}")
    assert harness.list_labels(CHORE) == ["blocked"]
    harness.receive(late)
    unblock(harness)

    assert harness.list_labels(CHORE) == []


@pytest.mark.parametrize("pause", [0, 5_000])
def test_label_counts_as_removed_when_its_add_and_remove_webhooks_arrive_reversed(pause: int) -> None:
    harness = start_idle_harness()
    label(harness, CHORE, "on hold")
    (late,) = harness.world.due_webhooks(harness.now)
    harness.wait(pause)
    label(harness, CHORE, "on hold", on=False)
    settle_and_pause(harness)
    harness.receive(late)
    settle_and_pause(harness)

    assert build_work_for_readers(harness.state, None).get_status(harness.get_item_id(CHORE)) is WorkStatus.READY
