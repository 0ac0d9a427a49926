"""Rights that change: words keep the weight they had when they were written, commands go by the right of now."""

import pytest

from bot.lab.sandbox import acts
from bot.vocabulary import Permission
from bot.webhooks.translate.table import has_translator
from tests.replica.harness import ReplicaHarness, place

PLAN, CHORE = "WAZAA#29", "WAZAA#31"
LINK = (CHORE, "depends-on", PLAN)


def settled() -> ReplicaHarness:
    return ReplicaHarness().flow()


def says(harness: ReplicaHarness, by: str, text: str, where: str = CHORE) -> None:
    harness.say(by, where, text)
    harness.flow()


def becomes(harness: ReplicaHarness, user: str, role: Permission) -> None:
    """GitHub knows it at once, and nobody tells ecos."""
    harness.act(acts.SetRole("anna", place(PLAN).repo, user, role))
    harness.flow()


def test_a_promotion_confirms_nothing_that_was_said_before() -> None:
    harness = settled()
    says(harness, "rita", f"Depends on {PLAN}")
    becomes(harness, "rita", Permission.TRIAGE)

    assert harness.links() == set()
    assert harness.links(confirmed=False) == {LINK}
    assert harness.labels(CHORE) == []


def test_but_one_who_was_promoted_may_confirm_it_at_once() -> None:
    harness = settled()
    says(harness, "rita", f"Depends on {PLAN}")
    says(harness, "rita", f"/ecos confirm {PLAN}")
    assert harness.links() == set()
    becomes(harness, "rita", Permission.TRIAGE)
    says(harness, "rita", f"/ecos confirm {PLAN}")

    assert harness.links() == {LINK}


@pytest.mark.parametrize("role", [Permission.READ, Permission.NONE])
def test_who_loses_the_right_is_refused_at_once_and_what_was_said_stays(role: Permission) -> None:
    harness = settled()
    says(harness, "tom", f"Depends on {PLAN}")
    becomes(harness, "tom", role)
    says(harness, "tom", f"/ecos unlink {PLAN}")
    says(harness, "tom", "Depends on #30")

    assert harness.links() == {LINK}
    assert "triage" in harness.said(CHORE)[-1]


def test_news_of_members_are_nothing_to_us() -> None:
    """Rights are asked for when they count; following changes would cost the App a permission of organisations."""
    assert not any(has_translator("member", action) for action in ("added", "edited", "removed"))
