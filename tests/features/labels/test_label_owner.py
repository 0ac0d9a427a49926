"""The label "blocked" belongs to whoever added it last."""

import pytest

from bot.lab.sandbox import acts
from tests.features.native.test_native import CHORE, FLUENCE, later, says, settled
from tests.replica.harness import Village, place

PULL = "WAZAA#30"


def label(village: Village, item: str, name: str = "blocked", *, on: bool = True) -> None:
    ref = place(item)
    village.act((acts.AddLabel if on else acts.RemoveLabel)("anna", ref.repo, ref.number, name))


def blocked(item: str) -> Village:
    village = settled()
    says(village, item, f"Depends on {FLUENCE}")
    assert village.labels(item) == ["blocked"]
    return village


def unblock(village: Village) -> None:
    later(village)
    village.act(acts.CloseIssue("anna", place(FLUENCE).repo, place(FLUENCE).number))
    later(village)


@pytest.mark.parametrize("item", [CHORE, PULL])
def test_a_label_that_a_person_removed_and_added_again_stays(item: str) -> None:
    village = blocked(item)
    label(village, item, on=False)
    later(village)
    assert village.labels(item) == []
    label(village, item)
    unblock(village)

    assert village.labels(item) == ["blocked"]


def test_another_label_does_not_change_the_owner() -> None:
    village = blocked(CHORE)
    label(village, CHORE, "area/blocked")
    unblock(village)

    assert village.labels(CHORE) == ["area/blocked"]


def test_a_late_webhook_about_an_earlier_label_does_not_change_the_owner() -> None:
    village = settled()
    label(village, CHORE)
    (late,) = village.world.due_webhooks(village.now)
    label(village, CHORE, on=False)
    later(village)
    says(village, CHORE, f"Depends on {FLUENCE}")
    assert village.labels(CHORE) == ["blocked"]
    village.receive(late)
    unblock(village)

    assert village.labels(CHORE) == []
