"""Decides which test install of its pins a request covers for each pull request, and which of them wait for a
person. Pure.
"""

from collections.abc import Iterable, Sequence
from hashlib import sha256

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, PinKind, PinStage
from bot.record.pins import PinFate, TriedPin
from bot.state.feature_tables.merges import MergeStage, RequestedPull
from bot.state.feature_tables.pin_test_installs import find_last_test_install
from bot.state.feature_tables.pull_tests import PinObstacle, get_pull_tests
from bot.state.model import State
from bot.work.graph import find_reachable


def decide_pins(
    pulls: Iterable[RequestedPull], state: State, *, wait_for_pins: bool = False
) -> tuple[RequestedPull, ...]:
    """Return ``pulls``, each with its last test install, and with whether it waits for the pins that need a person."""
    tried = {
        requested.pull: replace(requested, test_install=find_last_test_install(requested.pull, requested.head, state))
        for requested in pulls
    }
    old_pins_pass = {pull: do_old_pins_pass(requested, state) for pull, requested in tried.items()}
    waiting = {
        pull
        for pull, requested in tried.items()
        if requested.pins
        and (wait_for_pins or old_pins_pass[pull] is False or any(pin.release for pin in requested.pins))
    }

    def list_tried_together(pull: IssueId) -> list[IssueId]:
        related = (other for other in tried if other in tried[pull].dependents or pull in tried[other].dependents)
        return [other for other in related if old_pins_pass[other] is not None]

    # A test install moves all pins, or keeps all that need a person. No mixture of the two was tested.
    waiting |= {other for pull in waiting for other in find_reachable(pull, list_tried_together)}
    return tuple(replace(requested, awaits_pins=pull in waiting) for pull, requested in tried.items())


def list_unforced_waits(pulls: Sequence[RequestedPull], state: State) -> set[IssueId]:
    """List those ``pulls`` of a request that wait for their pins, and would not in a new request without options."""
    bare = [
        replace(requested, pins=tuple(replace(pin, release="") for pin in requested.pins))
        for requested in pulls
        if requested.stage is not MergeStage.MERGED
    ]
    waiting = {requested.pull for requested in pulls if requested.awaits_pins}
    return waiting & {requested.pull for requested in decide_pins(bare, state) if not requested.awaits_pins}


def list_pin_fates(requested: RequestedPull, state: State) -> list[TriedPin]:
    """List what becomes of each pin, as far as that is known. An indirect one counts only if a runner has found it."""
    fates = [*requested.test_install.pins] if requested.test_install else []
    tried = {pin.repo for pin in fates}
    obstacle = find_obstacle_for_person(requested, state)
    held = obstacle.libraries if obstacle else ()
    for pin in requested.pins:
        if pin.repo not in tried and (pin.repo in held or not pin.is_indirect):
            fate = PinFate.RELEASE if pin.kind is PinKind.RELEASE else PinFate.MOVES
            fates.append(TriedPin(pin.repo, pin.package, fate))
    held_fate = PinFate.RELEASE if obstacle and obstacle.stage is PinStage.RELEASE else PinFate.UNMOVABLE
    return [replace(pin, fate=held_fate) if pin.repo in held else pin for pin in fates]


def may_keep_pins(requested: RequestedPull, state: State) -> bool:
    """Return whether a pin is expected to need a person, and the request would not wait for it."""
    has_failed = requested.test_install is not None and requested.test_install.has_failed
    return not (requested.awaits_pins or has_failed) and any(
        pin.needs_person for pin in list_pin_fates(requested, state)
    )


def do_old_pins_pass(requested: RequestedPull, state: State) -> bool | None:
    """Return whether the tests pass if the pins that need a person stay, or None if no such pin is known."""
    if obstacle := find_obstacle_for_person(requested, state):
        return obstacle.do_old_pins_pass
    return requested.test_install.do_old_pins_pass if requested.test_install else None


def find_obstacle_for_person(requested: RequestedPull, state: State) -> PinObstacle | None:
    """Return the release or the move by hand that the real move has lacked. That is newer than any test install."""
    obstacle = get_pull_tests(requested.pull, state).obstacle
    if obstacle is None or obstacle.head != requested.head or not requested.pins:
        return None
    is_unmovable = obstacle.stage is PinStage.FAULT and obstacle.command is None
    return obstacle if is_unmovable or obstacle.stage is PinStage.RELEASE else None


def digest_side_effects(requested: RequestedPull, state: State) -> str:
    """Return a digest of what a person must have seen of the test install. It is empty if the pins simply move."""
    test_install = requested.test_install
    if test_install is None:
        return ""
    side_effects = (
        [pin for pin in test_install.pins if pin.needs_person],
        test_install.changes,
        test_install.stale_files,
        test_install.needs_review,
        do_old_pins_pass(requested, state) is False,
    )
    return sha256(repr(side_effects).encode()).hexdigest() if any(side_effects) else ""
