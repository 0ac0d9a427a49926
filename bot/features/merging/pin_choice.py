"""Decides which trial of its pins a request covers for each pull request, and which of them wait for a person. Pure."""

from collections.abc import Iterable
from hashlib import sha256

from bot.frozen import replace
from bot.state.feature_tables.merges import PinnedPull
from bot.state.feature_tables.pin_trials import find_last_trial
from bot.state.feature_tables.pull_tests import PinObstacle, get_pull_tests
from bot.state.model import State
from bot.vocabulary import IssueId, PinStage
from bot.work.graph import find_reachable


def plan_pins(pulls: Iterable[PinnedPull], state: State, *, wait_for_pins: bool = False) -> tuple[PinnedPull, ...]:
    """Return ``pulls``, each with its last trial, and with whether it waits for the pins that need a person."""
    tried = {pinned.pull: replace(pinned, trial=find_last_trial(pinned.pull, pinned.head, state)) for pinned in pulls}
    verdicts = {pull: do_old_pins_pass(pinned, state) for pull, pinned in tried.items()}
    waiting = {
        pull
        for pull, pinned in tried.items()
        if pinned.pins and (wait_for_pins or verdicts[pull] is False or any(pin.release for pin in pinned.pins))
    }

    def list_tried_together(pull: IssueId) -> list[IssueId]:
        related = (other for other in tried if other in tried[pull].dependents or pull in tried[other].dependents)
        return [other for other in related if verdicts[other] is not None]

    # A trial moves all pins, or keeps all that need a person. No mixture of the two was tested.
    waiting |= {other for pull in waiting for other in find_reachable(pull, list_tried_together)}
    return tuple(replace(pinned, awaits_pins=pull in waiting) for pull, pinned in tried.items())


def do_old_pins_pass(pinned: PinnedPull, state: State) -> bool | None:
    """Return whether the tests pass if the pins that need a person stay, or None if no such pin is known."""
    if obstacle := find_obstacle_for_person(pinned, state):
        return obstacle.do_old_pins_pass
    return pinned.trial.do_old_pins_pass if pinned.trial else None


def find_obstacle_for_person(pinned: PinnedPull, state: State) -> PinObstacle | None:
    """Return the release or the move by hand that the real move has lacked. That is newer than any trial."""
    obstacle = get_pull_tests(pinned.pull, state).obstacle
    if obstacle is None or obstacle.head != pinned.head or not pinned.pins:
        return None
    is_unmovable = obstacle.stage is PinStage.FAULT and obstacle.command is None
    return obstacle if is_unmovable or obstacle.stage is PinStage.RELEASE else None


def digest_findings(pinned: PinnedPull, state: State) -> str:
    """Return a digest of what a person must have seen of the trial. It is empty if the pins simply move."""
    trial = pinned.trial
    if trial is None:
        return ""
    findings = (
        [pin for pin in trial.pins if pin.needs_person],
        trial.changes,
        trial.stale_files,
        trial.needs_review,
        do_old_pins_pass(pinned, state) is False,
    )
    return sha256(repr(findings).encode()).hexdigest() if any(findings) else ""
