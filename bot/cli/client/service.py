"""Who is served, and what the running bot reports: for ``ecos status`` and ``ecos doctor``."""

from collections.abc import Mapping
from typing import Any

from bot.cli.client.loopback import speak
from bot.errors import Misconfigured, Outage, UserMistake
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.say.log_text import format_timestamp
from bot.orchestrator.why.waits import STOPPED_BOT_REPORT, SURVEY_WORK_NAME
from bot.state.imports import is_filled_by_scan, is_token_installation
from bot.state.model import State

TIMEOUT = 5.0
"""Seconds that these commands wait for the running bot: what the log says is shown without it, too."""


def bot_report(environment: Mapping[str, str]) -> Mapping[str, Any]:
    """What only the running bot knows: delays, limits, what GitHub refused. :data:`STOPPED` if it does not run."""
    try:
        return speak(environment, {"report": True}, TIMEOUT)
    except UserMistake:  # an older one, which has no report
        return {}
    except (Outage, Misconfigured):
        return STOPPED_BOT_REPORT


def find_staleness(report: Mapping[str, Any] | None, state: State) -> str | None:
    """Say why what the log knows may be out of date. A scan, and a look at the past, show their time anyway."""
    if report is None or is_filled_by_scan(state):
        return None
    if report is STOPPED_BOT_REPORT:
        return f"ecos is not running, and its log ends at {format_timestamp(state.recorded_at)}."
    return report.get("stale")


def as_whom(polling: Mapping[str, Any]) -> str:
    """``polling``: that part of the running bot's report."""
    writer = polling["writer"]
    source = polling["token"]
    if source is None:
        return f"as {writer or 'the App'}"
    return f"{f'as @{writer}' if writer else 'in your name'}, with the token from {source}"


def how_far(polling: Mapping[str, Any]) -> str:
    if polling["unreachable"]:
        return f"waits since {format_timestamp(polling['unreachable_since'])}: {polling['unreachable']}"
    if polling["read_until"] is None:
        return "is catching up"
    count = polling["repositories"]
    return f"has read {count} {'repository' if count == 1 else 'repositories'} up to {format_timestamp(polling['read_until'])}"


def has_token(state: State, report: Mapping[str, Any]) -> bool:
    """Whether ecos runs with a user's token, or last did."""
    if report.get("running"):
        return bool(report.get("polling", {}).get("token"))
    return any(map(is_token_installation, state.installations))


def served(state: State) -> tuple[str, ...]:
    """The accounts that ecos works for."""
    owners = name_lookup.list_ecosystem_owners(state)
    accounts = (one for one in state.installations.values() if not one.suspended)
    return tuple(sorted(one.login for one in accounts if one.login.casefold() in owners))


def unserved(state: State, report: Mapping[str, Any]) -> str | None:
    """Why ecos works for nobody, if so, and how to change that."""
    if served(state):
        return None
    owners = name_lookup.list_ecosystem_owners(state)
    suspended = sorted(
        one.login for one in state.installations.values() if one.login.casefold() in owners
    )
    if suspended:
        return f"ecos is suspended for {', '.join(suspended)}: unsuspend it in the settings of that account"
    why = report.get("delays", {}).get(SURVEY_WORK_NAME)
    if has_token(state, report):
        if why is not None or report.get("surveyed") is False:
            return "GitHub has not listed your repositories yet"
        return f"GitHub knows none of the policy's owners ({', '.join(state.policy.owners)}): correct `owners`"
    if why is not None:
        return f"GitHub did not say where the App is installed ({why['why']})"
    if report.get("surveyed") is False:
        return "GitHub is being asked where the App is installed"
    if state.policy.owners:
        named = ", ".join(state.policy.owners)
        return f"the App is installed for none of the policy's owners ({named}): install it there, or correct `owners`"
    return "the App is installed nowhere: install it on GitHub"
