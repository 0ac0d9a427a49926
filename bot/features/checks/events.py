"""The event for a pull request's check that has a new result, or is on a new commit."""

from collections.abc import Iterator

from bot.features.checks.facts import CHECK, ResultShown
from bot.record.detail import CheckKept
from bot.record.payload import Done
from bot.state.events import Change, EventSource, Scalar, Transition
from bot.state.model import State
from bot.vocabulary import IssueId

CHANGED = "check.changed"


def _changed(step: Transition) -> Iterator[Change]:
    if isinstance(step.payload, Done):
        item = step.before.outbox[step.payload.action].action.item
        shown = _shown(step.after, item)
        if shown and shown != _shown(step.before, item):
            yield Change(CHANGED, item, data=shown)


def _shown(state: State, item: IssueId) -> dict[str, Scalar]:
    own = state.own.get((item, CHECK))
    run = own.details.get(CheckKept) if own else None
    result = own.details.get(ResultShown) if own else None
    if run is None or result is None:
        return {}
    return {"commit": run.commit, "conclusion": result.conclusion.value, "waits": result.waits}


EVENTS = (EventSource((CHANGED,), _changed),)
