"""Finds the kept pins that default branches still have, and makes signals of them. Pure."""

from collections.abc import Collection, Iterator

from bot.basics.vocabulary import IssueId, Language, RepoId
from bot.features.oversight.awareness.old_pins.facts import PINS_MOVED_LATER
from bot.features.oversight.awareness.open_work import OpenWork
from bot.features.oversight.awareness.signal import AwarenessRuleId, AwarenessSignal
from bot.features.pulls.merging.pins.pin_test_install_texts import PinReader
from bot.orchestrator.say.audience import Audience
from bot.record.pins import KeptPin
from bot.state.feature_tables.pull_tests import PULL_TESTS, find_pin_result
from bot.state.model import State
from bot.work.endings import is_done


def find_old_pins(state: State) -> dict[IssueId, list[KeptPin]]:
    """Map merged pull requests to their old pins. For each pin, the last merge that has moved or kept it counts."""
    results = {
        pull: result
        for pull in PULL_TESTS.of(state)
        if (result := find_pin_result(pull, state)) and (result.kept_pins or result.moved_pins) and is_done(pull, state)
    }
    old_pins = {}
    settled: set[tuple[RepoId, str]] = set()
    for pull in sorted(results, key=lambda pull: (state.in_state_since.get(pull, 0), pull), reverse=True):
        result = results[pull]
        settled.update((pull.repo, package) for package in PINS_MOVED_LATER.of(state).get(pull, ()))
        if pins := [pin for pin in result.kept_pins if (pull.repo, pin.package) not in settled]:
            old_pins[pull] = pins
        settled.update((pull.repo, pin.package) for pin in result.kept_pins)
        settled.update((pull.repo, pin.package) for pin in result.moved_pins)
    return old_pins


def find_old_pin_signals(work: OpenWork, plans: Collection[IssueId] | None = None) -> Iterator[AwarenessSignal]:
    """Yield a signal for each pull request with old pins. With ``plans``, it must belong to one of them."""
    for pull in filter(work.audience.can_see_item, find_old_pins(work.state)):
        parts = (pull, *work.model.get_neighbours(pull).closes)
        if plans is None or any(whole in plans for part in parts for whole in work.model.find_containing_items(part)):
            yield AwarenessSignal(AwarenessRuleId.OLD_PIN, pull, work.get_state_since(pull))


def build_old_pin_values(pull: IssueId, audience: Audience) -> dict[str, object]:
    """Return the values for the signal's sentence. It names no package of a library that its readers may not know."""
    pins = find_old_pins(audience.state).get(pull, [])
    has_names = PinReader(audience, Language.ENGLISH).may_see_names(pull)
    return {
        "repository": audience.render_repo_name(pull.repo),
        "name": str(audience.render_short_name(pull)),
        "packages": sorted({pin.package for pin in pins if has_names and audience.can_name_repo(pin.repo)}),
        "is_watched": all(pin.current for pin in pins),
    }
