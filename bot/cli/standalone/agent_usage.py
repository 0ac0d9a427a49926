"""Applies a profile's limits to its drafts without a bot. Their ledgers are temporary, so a file counts them."""

import json
from dataclasses import dataclass, field, replace
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import DAY, Instant
from bot.features.agents.runs.limits import ProfileBudget, build_budget
from bot.features.agents.runs.service.units import convert_limits_to_settings
from bot.record.plain import from_plain, to_plain_json
from bot.runner.agents.profiles import AgentLaunchProfile
from bot.runner.jobs.offered_profiles import read_limits
from bot.runner.profiles.enrolment import DEFAULT_DAILY_MINUTES
from bot.state.feature_tables.attempts import PROFILE_ACCOUNTS, Usage, add_usage_today
from bot.state.model import State
from bot.system.private_files import write_private_file


@dataclass(frozen=True, slots=True)
class _UsageOfDay:
    day: int = 0
    usage: Usage = field(default_factory=Usage)


def read_usage_today(path: Path, now: Instant) -> Usage:
    """Return what the file at ``path`` has counted today (UTC). Raises Misconfigured and OSError."""
    try:
        stored = from_plain(_UsageOfDay, json.loads(path.read_bytes()))
    except FileNotFoundError:
        return Usage()
    except ValueError:
        raise Misconfigured(f"{path} is damaged: delete it, and what it has counted for today is forgotten") from None
    return stored.usage if stored.day >= now // DAY else Usage()


def save_usage_today(path: Path, usage: Usage, now: Instant) -> None:
    write_private_file(path, to_plain_json(_UsageOfDay(now // DAY, usage)).decode())


def build_budget_without_bot(profile: AgentLaunchProfile, bot_state: State, used: Usage, now: Instant) -> ProfileBudget:
    """Return the budget that the user's bot, if there is one, has for ``profile``, less what was ``used`` beside it."""
    if profile.name not in PROFILE_ACCOUNTS.of(bot_state):  # A bot would give it this limit on its first use.
        profile = replace(profile, limits={"daily_minutes": DEFAULT_DAILY_MINUTES, **profile.limits})
    budget = build_budget(profile.name, bot_state, now, convert_limits_to_settings(read_limits(profile)))
    return replace(budget, account=add_usage_today(budget.account, used, now))
