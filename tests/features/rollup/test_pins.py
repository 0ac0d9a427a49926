"""The roll-up is pinned once ecos is adopted; people and an older GitHub have the last word."""

from bot.features.rollup.pin import PinEnd, PinEnded
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, FaultPlan
from bot.lab.sandbox.journal import Requested
from bot.record.payload import Done
from bot.vocabulary import CommentId
from tests.replica.harness import Village, policy
from tests.replica.virtual import Course

PLAN, ECO, CHANGE = "WAZAA#29", "ECOYSTEM#236", "WAZAA#30"


def linked(plan: FaultPlan = NO_FAULTS, **changes: object) -> Village:
    """One link at the plan, and so a roll-up there."""
    village = Village(Course(), plan, policy=policy(**changes))
    village.flow()
    return says(village, "Uses FLUENCE#20")


def says(village: Village, text: str, where: str = PLAN) -> Village:
    village.say("anna", where, text)
    village.flow()
    village.wait(10 * 60_000)
    return village


def pinned(village: Village, where: str = PLAN) -> CommentId | None:
    one = village.world.store.pinned_on(village.id(where))
    return None if one is None else one.id


def roll_up(village: Village, where: str = PLAN) -> CommentId:
    (one,) = [one for one in village.own_comments(where) if "ecos:links" in one.body]
    return one.id


def asked(village: Village) -> int:
    """How often GitHub was asked to pin something."""
    requests = [one for one in village.world.journal if isinstance(one, Requested)]
    return sum(one.method == "PUT" and one.path.endswith("/pin") for one in requests)


def ends(village: Village) -> list[PinEnd]:
    done = (one for one in village.payloads() if isinstance(one, Done))
    return [ended.end for one in done for ended in one.details.every(PinEnded)]


def test_a_roll_up_is_pinned_once_and_edited_thereafter() -> None:
    village = linked()
    assert pinned(village) == roll_up(village)
    says(village, "Uses DevTools#162")

    assert pinned(village) == roll_up(village)
    assert asked(village) == 1
    assert ends(village) == [PinEnd.PINNED]


def test_a_proposal_is_not_pinned_until_it_is_a_roll_up() -> None:
    village = linked(adopted=[])
    assert roll_up(village)
    assert pinned(village) is None
    says(village, "/ecos adopt", "WAZAA#31")

    assert pinned(village) == roll_up(village)


def test_a_pin_that_a_person_took_off_stays_off() -> None:
    village = linked()
    village.act(acts.UnpinComment("anna", roll_up(village)))
    village.flow()
    says(village, "Uses DevTools#162")

    assert "DevTools" in village.shown(PLAN)[0]
    assert pinned(village) is None


def test_what_a_person_pins_instead_stays() -> None:
    village = linked()
    theirs = village.say("anna", PLAN, "Read this first.")
    village.act(acts.PinComment("anna", theirs))
    village.flow()
    says(village, "Uses DevTools#162")

    assert pinned(village) == theirs


def test_a_github_without_pins_costs_one_line_in_the_log() -> None:
    without = FaultPlan(natives_missing=True)
    village = linked(without, master_issues=["gerivdb/WAZAA#29", "gerivdb/ECOYSTEM#236"])
    says(village, "Uses DevTools#162", ECO)
    says(village, "Uses DevTools#162")

    assert "DevTools" in village.shown(PLAN)[0]
    assert asked(village) == 2, "once for each roll-up"
    assert ends(village) == [PinEnd.REFUSED, PinEnd.REFUSED]
    assert len([line for line in village.warnings if "not pinned" in line]) == 1


def test_a_pull_request_is_not_asked_for_what_it_cannot() -> None:
    village = linked(master_issues=["gerivdb/WAZAA#30"])
    says(village, "Uses DevTools#162", CHANGE)

    assert village.shown(CHANGE)
    assert asked(village) == 0
    assert not village.warnings
