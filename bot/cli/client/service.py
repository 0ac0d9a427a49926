"""Finds out which accounts ecos serves and what the running bot reports, for ``ecos status`` and ``ecos doctor``."""

from collections.abc import Mapping
from typing import cast

from bot.basics.errors import Misconfigured, Outage
from bot.basics.vocabulary import DAY, Instant
from bot.cli.client.loopback import send_operator_request
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS, LiveFacts
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.why.bot_report import BotReport, PollingReport
from bot.orchestrator.why.waits import STOPPED_BOT_REPORT, SURVEY_WORK_NAME
from bot.record.log_text import format_timestamp
from bot.record.plain import from_plain
from bot.state.imports import is_filled_by_scan, is_token_installation
from bot.state.model import State
from bot.system.clock import wall_clock

REPORT_TIMEOUT_SECONDS = 5.0
"""The time to wait for the running bot's report. It is short, since what the log says is shown without the
report too.
"""


def fetch_bot_report(environment: Mapping[str, str]) -> BotReport:
    """Fetch what only the running bot knows: its delays, its limits, and what GitHub refused.

    The result is :data:`STOPPED_BOT_REPORT` if the bot does not run.
    """
    try:
        # The bot builds this type. It is not validated, so that another version's report stays readable.
        return cast("BotReport", send_operator_request(environment, {"report": True}, REPORT_TIMEOUT_SECONDS))
    except Outage, Misconfigured:
        return STOPPED_BOT_REPORT


def read_live_facts(report: BotReport | None) -> LiveFacts:
    """Return what the bot's ``report`` says about runners. A stopped bot says nothing."""
    if not report or "turns" not in report:
        return NO_LIVE_FACTS
    return from_plain(LiveFacts, report["turns"])


def find_present_time(report: BotReport, state: State) -> Instant:
    """Return the time at which the terminal judges waits, since some end or become too long without a new entry.

    That is the running bot's time. Without it, a log that ended over a day ago is shown as of its end.
    """
    if "clock" in report:
        return max(state.recorded_at, report["clock"]["now"])
    now = wall_clock()
    return state.recorded_at if now - state.recorded_at > DAY else max(state.recorded_at, now)


def find_staleness(report: BotReport | None, state: State) -> str | None:
    """Return a sentence on why the log may be out of date, or None if there is no reason.

    A scan and a view of the past need no such sentence, since they show their time anyway.
    """
    if report is None or is_filled_by_scan(state):
        return None
    if report is STOPPED_BOT_REPORT:
        return f"ecos is not running, and its log ends at {format_timestamp(state.recorded_at)}."
    return report.get("stale")


def describe_writer(polling: PollingReport) -> str:
    """Return a phrase that says under which account the bot writes, such as "as the App".

    ``polling`` is the part of the running bot's report that is about polling.
    """
    writer = polling["writer"]
    source = polling["token"]
    if source is None:
        return f"as {writer or 'the App'}"
    return f"{f'as @{writer}' if writer else 'in your name'}, with the token from {source}"


def describe_polling_progress(polling: PollingReport) -> str:
    """Return a phrase that says how far the bot has polled, such as "is catching up"."""
    if polling["unreachable"]:
        since = f" since {format_timestamp(polling['unreachable_since'])}" if polling["unreachable_since"] else ""
        return f"waits{since}: {polling['unreachable']}"
    if polling["read_until"] is None:
        return "is catching up"
    count = polling["repositories"]
    return (
        f"has read {count} {'repository' if count == 1 else 'repositories'} "
        f"up to {format_timestamp(polling['read_until'])}"
    )


def runs_with_user_token(state: State, report: BotReport) -> bool:
    """Return whether ecos runs with a user's token or, if it is stopped, whether it last did."""
    if report.get("running"):
        return bool(report.get("polling", {}).get("token"))
    return any(map(is_token_installation, state.installations))


def list_served_accounts(state: State) -> tuple[str, ...]:
    """Return the sorted logins of the accounts that ecos works for."""
    owners = name_lookup.list_ecosystem_owners(state)
    accounts = (account for account in state.installations.values() if not account.suspended)
    return tuple(sorted(account.login for account in accounts if account.login.casefold() in owners))


def explain_why_nobody_is_served(state: State, report: BotReport) -> str | None:
    """Return why ecos works for no account and how to change that, or None if it works for one."""
    if list_served_accounts(state):
        return None
    owners = name_lookup.list_ecosystem_owners(state)
    suspended = sorted(account.login for account in state.installations.values() if account.login.casefold() in owners)
    if suspended:
        return (
            f"ecos is suspended for {', '.join(suspended)}: unsuspend it in the settings of that account, "
            "or install the App there if it is missing"
        )
    survey_delay = report.get("delays", {}).get(SURVEY_WORK_NAME)
    if runs_with_user_token(state, report):
        if survey_delay is not None or report.get("surveyed") is False:
            return "GitHub has not listed your repositories yet"
        return f"GitHub knows none of the owners in ecosystem.yml ({', '.join(state.policy.owners)}): correct `owners`"
    if survey_delay is not None:
        return f"GitHub did not say where the App is installed ({survey_delay['why']})"
    if report.get("surveyed") is False:
        return "GitHub is being asked where the App is installed"
    if state.policy.owners:
        owner_names = ", ".join(state.policy.owners)
        return (
            f"the App is installed for none of the owners in ecosystem.yml ({owner_names}): "
            "install it there, or correct `owners`"
        )
    return "the App is installed nowhere: install it on GitHub"
