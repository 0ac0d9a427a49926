"""``ecos status --since``: says for each plan what was finished, what is new, what is blocked, and what comes next."""

from copy import replace

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Instant
from bot.cli.client.ledger import LedgerView
from bot.cli.client.service import find_present_time, find_staleness, read_live_facts
from bot.cli.output.formatting import (
    parse_since_option,
    print_safe_text,
    show_result,
    strip_github_markup,
    to_json_value,
    wants_json,
    warn_if_stale,
)
from bot.cli.output.markdown import is_stdout_terminal
from bot.cli.output.summary import print_wrapped, quote_command
from bot.cli.plans.next_step import format_command
from bot.commands.times import parse_period_start
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.period.description import describe_period_status
from bot.features.oversight.awareness.period.status import build_period_status, is_plan
from bot.features.oversight.awareness.period.texts import render_period_status
from bot.orchestrator.say.wording import format_minute
from bot.orchestrator.why.bot_report import BotReport
from bot.state.imports import is_filled_by_scan


def show_status_since(
    ledger: LedgerView, report: BotReport | None, since: str, item: str | None, *, at: Instant | None, everything: bool
) -> None:
    """Print the status of all plans, or of ``item``. A view of the past has no ``report``, and so no next step."""
    state = ledger.state
    now = find_present_time(report, state) if report is not None else at or state.recorded_at
    start = parse_period_start(since, now)
    if start is None:
        start = Instant(max(0, parse_since_option(since, now)))
    audience = replace(ledger.build_audience(), now=now)
    root = None if item is None else ledger.resolve_item(item)
    if root is not None and not is_plan(root, audience.work):
        raise UserMistake(f"{item} is no plan that ecos knows.\n  List the plans: {quote_command('status')}")
    find_step = StepFinder(audience, read_live_facts(report)).find_step
    period = build_period_status(start, audience, find_step if report is not None else lambda _: None, root)
    staleness = find_staleness(report, state)
    if wants_json():
        description = describe_period_status(period, audience, audience.language, format_command)
        show_result(to_json_value(description) | {"as_of": state.recorded_at, "stale": staleness})
        return
    is_short = is_stdout_terminal() and not everything
    text = strip_github_markup(render_period_status(period, audience, is_short=is_short, format_command=format_command))
    if is_stdout_terminal():
        print_wrapped([text])
    else:
        print_safe_text(text)
    if is_filled_by_scan(state):
        print_safe_text(f"\nAs of the scan on {format_minute(state.recorded_at)}.")
    warn_if_stale(staleness)
