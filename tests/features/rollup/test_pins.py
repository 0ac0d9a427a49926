"""The roll-up is pinned once ecos is adopted; people and an older GitHub have the last word."""

from bot.features.rollup.pin import PinEnd, PinEnded
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, FaultPlan
from bot.lab.sandbox.journal import Requested
from bot.record.payload import Done
from bot.vocabulary import CommentId
from tests.replica.harness import ReplicaHarness, policy
from tests.replica.virtual import Course

PLAN, ECO, CHANGE = "WAZAA#29", "ECOYSTEM#236", "WAZAA#30"


def linked(plan: FaultPlan = NO_FAULTS, **changes: object) -> ReplicaHarness:
    """One link at the plan, and so a roll-up there."""
    harness = ReplicaHarness(Course(), plan, policy=policy(**changes))
    harness.flow()
    return says(harness, "Uses FLUENCE#20")


def says(harness: ReplicaHarness, text: str, where: str = PLAN) -> ReplicaHarness:
    harness.say("anna", where, text)
    harness.flow()
    harness.wait(10 * 60_000)
    return harness


def pinned(harness: ReplicaHarness, where: str = PLAN) -> CommentId | None:
    one = harness.world.store.pinned_on(harness.id(where))
    return None if one is None else one.id


def roll_up(harness: ReplicaHarness, where: str = PLAN) -> CommentId:
    (one,) = [one for one in harness.own_comments(where) if "ecos:links" in one.body]
    return one.id


def asked(harness: ReplicaHarness) -> int:
    """How often GitHub was asked to pin something."""
    requests = [one for one in harness.world.journal if isinstance(one, Requested)]
    return sum(one.method == "PUT" and one.path.endswith("/pin") for one in requests)


def ends(harness: ReplicaHarness) -> list[PinEnd]:
    done = (one for one in harness.payloads() if isinstance(one, Done))
    return [ended.end for one in done for ended in one.details.get_all(PinEnded)]


def test_a_roll_up_is_pinned_once_and_edited_thereafter() -> None:
    harness = linked()
    assert pinned(harness) == roll_up(harness)
    says(harness, "Uses DevTools#162")

    assert pinned(harness) == roll_up(harness)
    assert asked(harness) == 1
    assert ends(harness) == [PinEnd.PINNED]


def test_a_proposal_is_not_pinned_until_it_is_a_roll_up() -> None:
    harness = linked(adopted=[])
    assert roll_up(harness)
    assert pinned(harness) is None
    says(harness, "/ecos adopt", "WAZAA#31")

    assert pinned(harness) == roll_up(harness)


def test_a_pin_that_a_person_took_off_stays_off() -> None:
    harness = linked()
    harness.act(acts.UnpinComment("anna", roll_up(harness)))
    harness.flow()
    says(harness, "Uses DevTools#162")

    assert "DevTools" in harness.shown(PLAN)[0]
    assert pinned(harness) is None


def test_what_a_person_pins_instead_stays() -> None:
    harness = linked()
    theirs = harness.say("anna", PLAN, "Read this first.")
    harness.act(acts.PinComment("anna", theirs))
    harness.flow()
    says(harness, "Uses DevTools#162")

    assert pinned(harness) == theirs


def test_a_github_without_pins_costs_one_line_in_the_log() -> None:
    without = FaultPlan(natives_missing=True)
    harness = linked(without, master_issues=["gerivdb/WAZAA#29", "gerivdb/ECOYSTEM#236"])
    says(harness, "Uses DevTools#162", ECO)
    says(harness, "Uses DevTools#162")

    assert "DevTools" in harness.shown(PLAN)[0]
    assert asked(harness) == 2, "once for each roll-up"
    assert ends(harness) == [PinEnd.REFUSED, PinEnd.REFUSED]
    assert len([line for line in harness.warnings if "not pinned" in line]) == 1


def test_a_pull_request_is_not_asked_for_what_it_cannot() -> None:
    harness = linked(master_issues=["gerivdb/WAZAA#30"])
    says(harness, "Uses DevTools#162", CHANGE)

    assert harness.shown(CHANGE)
    assert asked(harness) == 0
    assert not harness.warnings
