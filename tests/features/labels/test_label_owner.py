"""The label "blocked" belongs to whoever added it last."""

import pytest

from bot.lab.sandbox import acts
from bot.work.reasons import Status
from bot.work.status import build_work_for_readers
from tests.features.native.test_native import CHORE, FLUENCE, later, says, settled
from tests.replica.harness import ReplicaHarness, place

PULL = "WAZAA#30"


def label(harness: ReplicaHarness, item: str, name: str = "blocked", *, on: bool = True) -> None:
    ref = place(item)
    harness.act((acts.AddLabel if on else acts.RemoveLabel)("anna", ref.repo, ref.number, name))


def blocked(item: str) -> ReplicaHarness:
    harness = settled()
    says(harness, item, f"Depends on {FLUENCE}")
    assert harness.labels(item) == ["blocked"]
    return harness


def unblock(harness: ReplicaHarness) -> None:
    later(harness)
    harness.act(acts.CloseIssue("anna", place(FLUENCE).repo, place(FLUENCE).number))
    later(harness)


@pytest.mark.parametrize("item", [CHORE, PULL])
def test_a_label_that_a_person_removed_and_added_again_stays(item: str) -> None:
    harness = blocked(item)
    label(harness, item, on=False)
    later(harness)
    assert harness.labels(item) == []
    label(harness, item)
    unblock(harness)

    assert harness.labels(item) == ["blocked"]


def test_another_label_does_not_change_the_owner() -> None:
    harness = blocked(CHORE)
    label(harness, CHORE, "area/blocked")
    unblock(harness)

    assert harness.labels(CHORE) == ["area/blocked"]


def test_a_late_webhook_about_an_earlier_label_does_not_change_the_owner() -> None:
    harness = settled()
    label(harness, CHORE)
    (late,) = harness.world.due_webhooks(harness.now)
    label(harness, CHORE, on=False)
    later(harness)
    says(harness, CHORE, f"Depends on {FLUENCE}")
    assert harness.labels(CHORE) == ["blocked"]
    harness.receive(late)
    unblock(harness)

    assert harness.labels(CHORE) == []


@pytest.mark.parametrize("pause", [0, 5_000])
def test_a_label_stays_off_if_the_webhook_of_its_removal_comes_first(pause: int) -> None:
    harness = settled()
    label(harness, CHORE, "on hold")
    (late,) = harness.world.due_webhooks(harness.now)
    harness.wait(pause)
    label(harness, CHORE, "on hold", on=False)
    later(harness)
    harness.receive(late)
    later(harness)

    assert build_work_for_readers(harness.state, None).get_status(harness.id(CHORE)) is Status.READY
