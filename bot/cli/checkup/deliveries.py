"""Checks that what GitHub lists as sent is in the log."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from bot.cli.checkup.finding import Finding, ok, skip, warn
from bot.cli.checkup.registration import Ask, answered
from bot.cli.output.formatting import counted
from bot.errors import Outage
from bot.github.port import GitHubAnswer
from bot.github.reconcile import IGNORED_DELIVERY_STATUS, DeliveryAttempt, read_delivery_attempts
from bot.github.registration import DELIVERIES_PATH
from bot.log.history import Reading
from bot.orchestrator.runtime.limits import Limits
from bot.orchestrator.runtime.recovery import get_entry_time
from bot.orchestrator.say.log_text import format_timestamp
from bot.record import codec
from bot.record.payload import DeliveryMissed, make_webhook_cause
from bot.state.deliveries import get_redelivery_window
from bot.state.model import State
from bot.vocabulary import Index, Instant
from bot.webhooks.translate.table import has_translator

ABOUT = "deliveries"
SHOWN = 5
"""How many missing deliveries are listed."""
_MEND = "check that GitHub can reach this server"


def noted(state: State, report: Mapping[str, Any]) -> Iterator[Finding]:
    """What the bot found out itself: deliveries that the log has as missing, and why it cannot look for more."""
    if state.missed:
        named = _named([(one.at, cause, one.event) for cause, one in state.missed.items()])
        yield warn(
            ABOUT, f"{len(state.missed)} did not arrive, and are requested again: {named}; {_MEND}"
        )
    if delay := report.get("delays", {}).get(ABOUT):
        yield warn(ABOUT, f"the bot cannot look for missing ones: {delay['why']}")


def listed(ask: Ask, app: int, history: Reading, state: State) -> Iterator[Finding]:
    """Compares the newest page of GitHub's list with the log."""
    answer = ask(DELIVERIES_PATH, None)
    try:
        attempts = read_delivery_attempts(GitHubAnswer(200, {}, answered(answer))) or ()
    except Outage as outage:
        yield warn(ABOUT, f"cannot be checked, so some may be missing: {outage}")
        return
    now = answer["at"]
    begun = get_entry_time(history, Index(1)) if history.head().index else now
    # GitHub gives whole seconds, and what was sent before the log began is not expected in it.
    since = max(begun - begun % 1000, now - get_redelivery_window(state))
    ignored = {one.delivery for one in attempts if one.status == IGNORED_DELIVERY_STATUS}
    sent = {one.delivery: one for one in reversed(attempts) if one.at >= since}
    absent = {
        cause: one
        for one in sent.values()
        if one.delivery not in ignored and has_translator(one.event, one.action)
        if not _arrived(cause := make_webhook_cause(app, one.delivery), history)
    }
    if not sent:
        yield skip(
            ABOUT, "GitHub lists none to compare with the log; it may list them minutes late"
        )
    elif absent:
        yield from _absent({cause: absent[cause] for cause in absent.keys() - state.missed}, now)
    elif not state.missed:
        first = format_timestamp(min(one.at for one in sent.values()))
        yield ok(ABOUT, f"none missing of the newest {len(sent)} that GitHub lists, since {first}")


def _absent(new: Mapping[str, DeliveryAttempt], now: Instant) -> Iterator[Finding]:
    """``new``: those that the log does not have as missing yet."""
    if not new:
        return
    named = _named([(one.at, cause, one.event) for cause, one in new.items()])
    words = f"the log lacks {counted(len(new), 'webhook')} that GitHub sent: {named}"
    if min(one.at for one in new.values()) > now - Limits().grace:
        yield skip(ABOUT, f"{words}; that was seconds ago, so run this again")
    else:
        yield warn(ABOUT, f"{words}; {_MEND}")


def _arrived(cause: str, history: Reading) -> bool:
    return any(
        one.entry.kind != codec.get_kind_name(DeliveryMissed) for one in history.by_key(cause)
    )


def _named(missing: Sequence[tuple[Instant, str, str]]) -> str:
    """The oldest, each given with its time, cause and event."""
    first = (
        f"{cause} ({event}, {format_timestamp(at)})" for at, cause, event in sorted(missing)[:SHOWN]
    )
    return ", ".join(first) + (f" and {len(missing) - SHOWN} more" if missing[SHOWN:] else "")
