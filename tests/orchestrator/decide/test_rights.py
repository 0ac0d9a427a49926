"""When permissions change, a text keeps the permission it was written with, and commands use the current permission."""

import pytest

from bot.basics.vocabulary import Permission
from bot.lab.sandbox import acts
from bot.webhooks.translate.table import has_translator
from tests.replica.harness import ReplicaHarness, parse_issue_name

pytestmark = pytest.mark.slow

PLAN, CHORE = "WAZAA#29", "WAZAA#31"
LINK = (CHORE, "depends-on", PLAN)


def settled() -> ReplicaHarness:
    return ReplicaHarness().run_until_idle()


def says(harness: ReplicaHarness, by: str, text: str, where: str = CHORE) -> None:
    harness.comment(by, where, text)
    harness.run_until_idle()


def becomes(harness: ReplicaHarness, user: str, role: Permission) -> None:
    """GitHub knows it at once, and nobody tells ecos."""
    harness.act(acts.SetRole("anna", parse_issue_name(PLAN).repo, user, role))
    harness.run_until_idle()


def test_granting_triage_does_not_confirm_users_earlier_links() -> None:
    harness = settled()
    says(harness, "rita", f"Depends on {PLAN}")
    becomes(harness, "rita", Permission.TRIAGE)

    assert harness.list_links() == set()
    assert harness.list_links(confirmed=False) == {LINK}
    assert harness.list_labels(CHORE) == []


def test_user_granted_triage_can_confirm_link_immediately() -> None:
    harness = settled()
    says(harness, "rita", f"Depends on {PLAN}")
    says(harness, "rita", f"/ecos confirm {PLAN}")
    assert harness.list_links() == set()
    becomes(harness, "rita", Permission.TRIAGE)
    says(harness, "rita", f"/ecos confirm {PLAN}")

    assert harness.list_links() == {LINK}


@pytest.mark.guard
@pytest.mark.parametrize("role", [Permission.READ, Permission.NONE])
def test_demoted_user_is_refused_immediately_but_earlier_links_remain(role: Permission) -> None:
    harness = settled()
    says(harness, "tom", f"Depends on {PLAN}")
    becomes(harness, "tom", role)
    says(harness, "tom", f"/ecos unlink {PLAN}")
    says(harness, "tom", "Depends on #30")

    assert harness.list_links() == {LINK}
    assert "triage" in harness.list_reply_texts(CHORE)[-1]


def test_member_webhooks_are_not_handled() -> None:
    """Rights are asked for when they count; following changes would cost the App a permission of organisations."""
    assert not any(has_translator("member", action) for action in ("added", "edited", "removed"))
