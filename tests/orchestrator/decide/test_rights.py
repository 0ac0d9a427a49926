"""Rights that change: words keep the weight they had when they were written, commands go by the right of now."""

import pytest

from bot.lab.sandbox import acts
from bot.vocabulary import Permission
from bot.webhooks.translate.table import handles
from tests.replica.harness import Village, place

PLAN, CHORE = "WAZAA#29", "WAZAA#31"
LINK = (CHORE, "depends-on", PLAN)


def settled() -> Village:
    return Village().flow()  # type: ignore[return-value]


def says(village: Village, by: str, text: str, where: str = CHORE) -> None:
    village.say(by, where, text)
    village.flow()


def becomes(village: Village, user: str, role: Permission) -> None:
    """GitHub knows it at once, and nobody tells ecos."""
    village.act(acts.SetRole("anna", place(PLAN).repo, user, role))
    village.flow()


def test_a_promotion_confirms_nothing_that_was_said_before() -> None:
    village = settled()
    says(village, "rita", f"Depends on {PLAN}")
    becomes(village, "rita", Permission.TRIAGE)

    assert village.links() == set()
    assert village.links(confirmed=False) == {LINK}
    assert village.labels(CHORE) == []


def test_but_one_who_was_promoted_may_confirm_it_at_once() -> None:
    village = settled()
    says(village, "rita", f"Depends on {PLAN}")
    says(village, "rita", f"/ecos confirm {PLAN}")
    assert village.links() == set()
    becomes(village, "rita", Permission.TRIAGE)
    says(village, "rita", f"/ecos confirm {PLAN}")

    assert village.links() == {LINK}


@pytest.mark.parametrize("role", [Permission.READ, Permission.NONE])
def test_who_loses_the_right_is_refused_at_once_and_what_was_said_stays(role: Permission) -> None:
    village = settled()
    says(village, "tom", f"Depends on {PLAN}")
    becomes(village, "tom", role)
    says(village, "tom", f"/ecos unlink {PLAN}")
    says(village, "tom", "Depends on #30")

    assert village.links() == {LINK}
    assert "triage" in village.said(CHORE)[-1]


def test_news_of_members_are_nothing_to_us() -> None:
    """Rights are asked for when they count; following changes would cost the App a permission of organisations."""
    assert not any(handles("member", action) for action in ("added", "edited", "removed"))
