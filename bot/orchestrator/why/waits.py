"""Describes pending work: its kind, its age, and why it waits."""

from collections.abc import Iterator
from functools import partial

from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Instant
from bot.github.limits import LimitScope, describe_limit_wait
from bot.log.history import HistoryReader
from bot.orchestrator.runtime.recovery import get_entry_time
from bot.orchestrator.why.bot_report import BotReport
from bot.record import codec
from bot.record.action import ActionId
from bot.record.log_text import format_timestamp
from bot.record.payload import Failed
from bot.state.backlog import BacklogKind, InstallationBacklog, list_backlogs
from bot.state.model import State

SURVEY_WORK_NAME = "survey"
IN_PROGRESS_REASON = "in progress"
OFFLINE_REASON = "it goes on when GitHub answers again"
STALLED_AFTER_MS = Duration(15 * 60_000)
"""The time after which work that waits for no known reason needs a person's look."""
STOPPED_BOT_REPORT: BotReport = {"running": False}
"""The report that stands for a bot that does not answer."""
_SINGULAR_AND_PLURAL_BY_KIND = {
    BacklogKind.EVENTS: ("event to decide", "events to decide"),
    BacklogKind.IMPORTS: ("import of {} repository", "import of {} repositories"),
    BacklogKind.UPDATES: ("update to write on GitHub", "updates to write on GitHub"),
    BacklogKind.PARKED: ("parked event", "parked events"),
}


class PendingWork(Record):
    """The pending work of one kind in one installation, and the reason why it waits."""

    what: BacklogKind
    number: int
    """How many pieces of work are waiting."""
    since: Instant
    """When the oldest of them began to wait."""
    why: str

    def is_stalled(self, now: int) -> bool:
        """Return whether the work has waited for longer than is usual."""
        return now - self.since > STALLED_AFTER_MS

    def __str__(self) -> str:
        noun = _SINGULAR_AND_PLURAL_BY_KIND[self.what][self.number != 1]
        counted = noun.format(self.number) if "{}" in noun else f"{self.number} {noun}"
        return f"{counted}, since {_format_to_minute(self.since)}: {self.why}"


def list_pending_work(state: State, history: HistoryReader, report: BotReport | None) -> Iterator[PendingWork]:
    """Yield the pending work, grouped by kind and installation.

    ``report`` is the running bot's report, or None for a state in the past.
    """
    for group in list_backlogs(state, partial(get_entry_time, history)):
        reason = _explain_wait(group, state, history, report)
        yield PendingWork(group.what, len(group.works), group.since, reason)


def describe_wait_for_github(report: BotReport) -> str | None:
    """Return one sentence on the rate limit that ecos waits for, or None if there is none."""
    if report.get("polling", {}).get("unreachable"):
        return None
    held = report.get("held", {})
    if ends_for_reads := [until for calls, until in held.items() if calls.startswith("read")]:
        return describe_limit_wait(LimitScope.REQUESTS, max(ends_for_reads))
    if "filing" in report:
        return report["filing"]
    return describe_limit_wait(LimitScope.CONTENT, max(held.values())) if held else None


def _explain_wait(group: InstallationBacklog, state: State, history: HistoryReader, report: BotReport | None) -> str:
    """Return the reason why a group of pending work is waiting."""
    if group.what is BacklogKind.PARKED:
        return "`ecos parked` lists them"
    if state.is_suspended(group.home) and group.home is not None:
        return f"{state.installations[group.home].login} is suspended on GitHub"
    if report == STOPPED_BOT_REPORT:
        return "ecos does not answer: start it with `ecos up`, or on a server with `ecos serve`"
    report = report or {}
    if report.get("polling", {}).get("unreachable"):
        return OFFLINE_REASON
    call_kinds = ("read", "write") if group.what is BacklogKind.UPDATES else ("read",)
    rate_limited_until = report.get("held", {})
    until = max((rate_limited_until.get(f"{call_kind} {group.home}", 0) for call_kind in call_kinds), default=0)
    if until:
        return f"GitHub's rate limit until {_format_to_minute(until)}"
    delays = report.get("delays", {})
    matching_delays = [delays[work] for work in (*group.works, SURVEY_WORK_NAME) if work in delays]
    if matching_delays:
        return f"{matching_delays[0]['why']}; next try at {_format_to_minute(matching_delays[0]['until'])}"
    if group.what is BacklogKind.UPDATES:
        return _find_failure_reason(group, state, history) or IN_PROGRESS_REASON
    return IN_PROGRESS_REASON


def _find_failure_reason(group: InstallationBacklog, state: State, history: HistoryReader) -> str | None:
    """Return why the oldest postponed action of ``group`` failed according to the log, or None if there is none."""
    for action in map(ActionId, group.works):
        pending = state.outbox[action]
        if pending.postponed and pending.retry_at is not None:
            for committed in reversed([*history.find_entries_by_key(pending.cause)]):
                payload = codec.decode(committed.entry) if committed.entry.index <= state.applied_index else None
                if isinstance(payload, Failed) and payload.action == action:
                    return f"{payload.reason}; next try at {_format_to_minute(pending.retry_at)}"
    return None


def _format_to_minute(instant: Instant | int) -> str:
    """Format a time to the minute, such as ``2026-11-05 20:00Z``."""
    return f"{format_timestamp(Instant(instant))[:16]}Z"
