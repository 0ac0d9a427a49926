"""Checks that the webhooks that GitHub lists as sent have arrived in the log."""

from collections.abc import Iterator, Mapping, Sequence

from bot.basics.errors import Outage
from bot.basics.vocabulary import Index, Instant
from bot.cli.checkup.diagnosis import Diagnosis, report_ok, report_skipped, report_warning
from bot.cli.checkup.registration import AskViaBot, require_answer_body
from bot.cli.output.formatting import format_count
from bot.github.port import GitHubAnswer
from bot.github.reconcile import IGNORED_DELIVERY_STATUS, DeliveryAttempt, read_delivery_attempts
from bot.github.registration import DELIVERIES_PATH
from bot.log.history import HistoryReader
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.orchestrator.runtime.recovery import get_entry_time
from bot.orchestrator.why.bot_report import BotReport
from bot.record import codec
from bot.record.log_text import format_timestamp
from bot.record.payload import DeliveryMissed, make_webhook_cause
from bot.state.deliveries import get_redelivery_window
from bot.state.model import State
from bot.webhooks.translate.table import has_translator

SUBJECT = "deliveries"
MAX_DELIVERIES_SHOWN = 5
"""The number of missing deliveries that a diagnosis names."""
_REMEDY = "check that GitHub can reach this server"


def check_known_missing_deliveries(state: State, report: BotReport) -> Iterator[Diagnosis]:
    """Warn of the deliveries that the bot itself has logged as missing, and of what keeps it from looking for more."""
    if state.missed_deliveries:
        listing = _format_missing_deliveries(
            [(delivery.at, cause, delivery.event) for cause, delivery in state.missed_deliveries.items()]
        )
        yield report_warning(
            SUBJECT, f"{len(state.missed_deliveries)} did not arrive, and are requested again: {listing}; {_REMEDY}"
        )
    if delay := report.get("delays", {}).get(SUBJECT):
        yield report_warning(SUBJECT, f"the bot cannot look for missing ones: {delay['why']}")


def compare_deliveries_with_log(ask: AskViaBot, app: int, history: HistoryReader, state: State) -> Iterator[Diagnosis]:
    """Compare the newest page of GitHub's list of webhook deliveries with the log, and report those that are
    missing.
    """
    answer = ask(DELIVERIES_PATH, None)
    try:
        attempts = read_delivery_attempts(GitHubAnswer(200, {}, require_answer_body(answer))) or ()
    except Outage as outage:
        yield report_warning(SUBJECT, f"cannot be checked, so some may be missing: {outage}")
        return
    now = answer["at"]
    log_start = get_entry_time(history, Index(1)) if history.get_head().index else now
    # GitHub gives whole seconds, and what was sent before the log began is not expected in it.
    since = max(log_start - log_start % 1000, now - get_redelivery_window(state))
    ignored = {attempt.delivery for attempt in attempts if attempt.status == IGNORED_DELIVERY_STATUS}
    sent = {attempt.delivery: attempt for attempt in reversed(attempts) if attempt.at >= since}
    absent = {
        cause: attempt
        for attempt in sent.values()
        if attempt.delivery not in ignored and has_translator(attempt.event, attempt.action)
        if not _has_arrived(cause := make_webhook_cause(app, attempt.delivery), history)
    }
    if not sent:
        yield report_skipped(SUBJECT, "GitHub lists none to compare with the log; it may list them minutes late")
    elif absent:
        yield from _report_newly_missing(
            {cause: absent[cause] for cause in absent.keys() - state.missed_deliveries}, now
        )
    elif not state.missed_deliveries:
        first = format_timestamp(min(attempt.at for attempt in sent.values()))
        yield report_ok(SUBJECT, f"none missing of the newest {len(sent)} that GitHub lists, since {first}")


def _report_newly_missing(missing: Mapping[str, DeliveryAttempt], now: Instant) -> Iterator[Diagnosis]:
    """Yield a diagnosis for the ``missing`` deliveries, which the log does not record as missing yet.

    It is no warning if all of them were sent only seconds ago.
    """
    if not missing:
        return
    listing = _format_missing_deliveries([(attempt.at, cause, attempt.event) for cause, attempt in missing.items()])
    message = f"the log lacks {format_count(len(missing), 'webhook')} that GitHub sent: {listing}"
    if min(attempt.at for attempt in missing.values()) > now - ReplicaLimits().grace:
        yield report_skipped(SUBJECT, f"{message}; that was seconds ago, so run this again")
    else:
        yield report_warning(SUBJECT, f"{message}; {_REMEDY}")


def _has_arrived(cause: str, history: HistoryReader) -> bool:
    """Return whether the log has an entry for the delivery ``cause`` other than the note that it is missing."""
    return any(
        committed.entry.kind != codec.get_kind_name(DeliveryMissed) for committed in history.find_entries_by_key(cause)
    )


def _format_missing_deliveries(missing: Sequence[tuple[Instant, str, str]]) -> str:
    """Return a list of the oldest missing deliveries as text. Each is passed as a tuple of its time, cause
    and event.
    """
    oldest = (
        f"{cause} ({event}, {format_timestamp(sent_at)})"
        for sent_at, cause, event in sorted(missing)[:MAX_DELIVERIES_SHOWN]
    )
    return ", ".join(oldest) + (
        f" and {len(missing) - MAX_DELIVERIES_SHOWN} more" if missing[MAX_DELIVERIES_SHOWN:] else ""
    )
