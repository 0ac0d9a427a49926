"""Publishes an event when a pull request's check has a new result, or is on a new commit."""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId
from bot.features.pulls.checks.facts import HEAD_CHECK, ResultShown
from bot.record.detail import CheckKept
from bot.record.payload import Done
from bot.state.events import Change, EventSource, Scalar, StateTransition
from bot.state.model import State

CHECK_CHANGED_EVENT = "check.changed"


def _list_check_events(transition: StateTransition) -> Iterator[Change]:
    """Yield an event if a finished write has changed what a pull request's check shows."""
    if isinstance(transition.payload, Done):
        item = transition.before.outbox[transition.payload.action].action.item
        data = _build_event_data(transition.after, item)
        if data and data != _build_event_data(transition.before, item):
            yield Change(CHECK_CHANGED_EVENT, item, data=data)


def _build_event_data(state: State, item: IssueId) -> dict[str, Scalar]:
    """Return the commit and result that the check of ``item`` shows, or an empty dict if none was written."""
    own_check = state.written_aspects.get((item, HEAD_CHECK))
    stored_run = own_check.details.get(CheckKept) if own_check else None
    result = own_check.details.get(ResultShown) if own_check else None
    if stored_run is None or result is None:
        return {}
    return {"commit": stored_run.commit, "conclusion": result.conclusion.value, "waits": result.waits}


EVENTS = (EventSource((CHECK_CHANGED_EVENT,), _list_check_events),)
