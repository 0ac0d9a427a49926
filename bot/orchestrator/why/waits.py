"""Describes pending work: its kind, its age, and why it waits."""

from collections.abc import Iterator, Mapping
from functools import partial
from typing import Any

from bot.frozen import dataclass
from bot.log.history import Reading
from bot.orchestrator.runtime.recovery import recorded_at
from bot.orchestrator.say.log_text import when
from bot.record import codec
from bot.record.action import ActionId
from bot.record.payload import Failed
from bot.state.backlog import Backlog, BacklogKind, list_backlogs
from bot.state.model import State
from bot.vocabulary import Instant

SURVEY = "survey"
AT_WORK = "in progress"
OFFLINE = "it goes on when GitHub answers again"
STOPPED: Mapping[str, Any] = {"running": False}
_NOUNS = {
    BacklogKind.EVENTS: ("event to decide", "events to decide"),
    BacklogKind.IMPORTS: ("import of {} repository", "import of {} repositories"),
    BacklogKind.UPDATES: ("update to write on GitHub", "updates to write on GitHub"),
    BacklogKind.PARKED: ("parked event", "parked events"),
}


@dataclass(frozen=True, slots=True)
class Wait:
    """``number`` pieces of work of one kind wait in one installation, the oldest ``since`` then."""

    what: BacklogKind
    number: int
    since: Instant
    why: str

    def __str__(self) -> str:
        noun = _NOUNS[self.what][self.number != 1]
        counted = noun.format(self.number) if "{}" in noun else f"{self.number} {noun}"
        return f"{counted}, since {_minute(self.since)}: {self.why}"


def waits(state: State, history: Reading, report: Mapping[str, Any] | None) -> Iterator[Wait]:
    """The pending work. ``report``: the running bot's report; ``None`` for a state in the past."""
    for group in list_backlogs(state, partial(recorded_at, history)):
        why = _why(group, state, history, report)
        yield Wait(group.what, len(group.works), group.since, why)


def _why(group: Backlog, state: State, history: Reading, report: Mapping[str, Any] | None) -> str:
    if group.what is BacklogKind.PARKED:
        return "`ecos parked` lists them"
    if state.is_suspended(group.home) and group.home is not None:
        return f"{state.installations[group.home].login} is suspended on GitHub"
    if report == STOPPED:
        return "ecos does not answer: does `ecos serve` run?"
    report = report or {}
    if report.get("polling", {}).get("unreachable"):
        return OFFLINE
    calls = ("read", "write") if group.what is BacklogKind.UPDATES else ("read",)
    held = report.get("held", {})
    until = max((held.get(f"{call} {group.home}", 0) for call in calls), default=0)
    if until:
        return f"GitHub's rate limit until {_minute(until)}"
    delays = report.get("delays", {})
    named = [delays[work] for work in (*group.works, SURVEY) if work in delays]
    if named:
        return f"{named[0]['why']}; tried again at {_minute(named[0]['until'])}"
    if group.what is BacklogKind.UPDATES:
        return _failed(group, state, history) or AT_WORK
    return AT_WORK


def _failed(group: Backlog, state: State, history: Reading) -> str | None:
    """Why the oldest postponed action failed, from the log."""
    for action in map(ActionId, group.works):
        pending = state.outbox[action]
        if pending.postponed and pending.retry_at is not None:
            for one in reversed([*history.by_key(pending.cause)]):
                payload = codec.decode(one.entry) if one.entry.index <= state.applied else None
                if isinstance(payload, Failed) and payload.action == action:
                    return f"{payload.reason}; tried again at {_minute(pending.retry_at)}"
    return None


def _minute(at: Instant | int) -> str:
    """``2026-11-05 20:00Z``."""
    return f"{when(Instant(at))[:16]}Z"
