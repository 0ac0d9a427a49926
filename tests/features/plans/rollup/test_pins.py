"""The roll-up is pinned once ecos is adopted, unless a person decides otherwise or an older GitHub has no pins."""

import pytest

from bot.basics.vocabulary import CommentId
from bot.features.plans.rollup.comment_pin import CommentPinEnd, CommentPinEnded
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, FaultSchedule
from bot.lab.sandbox.journal import Requested
from bot.record.payload import Done
from tests.replica.harness import ReplicaHarness, build_test_policy
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

PLAN, ECO, CHANGE = "WAZAA#29", "ECOYSTEM#236", "WAZAA#30"


def linked(plan: FaultSchedule = NO_FAULTS, **changes: object) -> ReplicaHarness:
    """One link at the plan, and so a roll-up there."""
    harness = ReplicaHarness(SimulationSettings(), plan, policy=build_test_policy(**changes))
    harness.run_until_idle()
    return says(harness, "Uses FLUENCE#20")


def says(harness: ReplicaHarness, text: str, where: str = PLAN) -> ReplicaHarness:
    harness.comment("anna", where, text)
    harness.run_until_idle()
    harness.wait(10 * 60_000)
    return harness


def pinned(harness: ReplicaHarness, where: str = PLAN) -> CommentId | None:
    comment = harness.world.store.pinned_on(harness.get_item_id(where))
    return None if comment is None else comment.id


def roll_up(harness: ReplicaHarness, where: str = PLAN) -> CommentId:
    (comment,) = [comment for comment in harness.list_own_comments(where) if "ecos:links" in comment.body]
    return comment.id


def asked(harness: ReplicaHarness) -> int:
    """How often GitHub was asked to pin something."""
    requests = [entry for entry in harness.world.journal if isinstance(entry, Requested)]
    return sum(request.method == "PUT" and request.path.endswith("/pin") for request in requests)


def ends(harness: ReplicaHarness) -> list[CommentPinEnd]:
    done = (payload for payload in harness.list_payloads() if isinstance(payload, Done))
    return [ended.end for receipt in done for ended in receipt.details.get_all(CommentPinEnded)]


def test_a_roll_up_is_pinned_once_and_edited_thereafter() -> None:
    harness = linked()
    assert pinned(harness) == roll_up(harness)
    says(harness, "Uses DevTools#162")

    assert pinned(harness) == roll_up(harness)
    assert asked(harness) == 1
    assert ends(harness) == [CommentPinEnd.PINNED]


def test_rollup_is_pinned_only_after_the_adopt_command() -> None:
    harness = linked(adopted=[])
    assert roll_up(harness)
    assert pinned(harness) is None
    says(harness, "/ecos adopt", "WAZAA#31")

    assert pinned(harness) == roll_up(harness)


def test_rollup_unpinned_by_a_person_is_not_pinned_again() -> None:
    harness = linked()
    harness.act(acts.UnpinComment("anna", roll_up(harness)))
    harness.run_until_idle()
    says(harness, "Uses DevTools#162")

    assert "DevTools" in harness.list_roll_up_texts(PLAN)[0]
    assert pinned(harness) is None


def test_comment_pinned_by_a_person_instead_of_the_rollup_stays_pinned() -> None:
    harness = linked()
    theirs = harness.comment("anna", PLAN, "Read this first.")
    harness.act(acts.PinComment("anna", theirs))
    harness.run_until_idle()
    says(harness, "Uses DevTools#162")

    assert pinned(harness) == theirs


def test_github_without_pin_support_is_asked_once_per_rollup_and_logs_one_warning() -> None:
    without = FaultSchedule(natives_missing=True)
    harness = linked(without, master_issues=["gerivdb/WAZAA#29", "gerivdb/ECOYSTEM#236"])
    says(harness, "Uses DevTools#162", ECO)
    says(harness, "Uses DevTools#162")

    assert "DevTools" in harness.list_roll_up_texts(PLAN)[0]
    assert asked(harness) == 2, "once for each roll-up"
    assert ends(harness) == [CommentPinEnd.REFUSED, CommentPinEnd.REFUSED]
    assert len([line for line in harness.warnings if "not pinned" in line]) == 1


def test_no_pin_is_requested_for_a_rollup_on_a_pull_request() -> None:
    harness = linked(master_issues=["gerivdb/WAZAA#30"])
    says(harness, "Uses DevTools#162", CHANGE)

    assert harness.list_roll_up_texts(CHANGE)
    assert asked(harness) == 0
    assert not harness.warnings
