"""Applies the daily limits of agents and models to drafts without a bot. Files count in place of a ledger."""

import json
from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import asynccontextmanager, closing, suppress
from copy import replace
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import DAY, Instant
from bot.cli.output.formatting import print_safe_text
from bot.features.agents.runs.bookings.limits import ProfileBudget, build_budget
from bot.features.agents.runs.service.units import convert_limits_to_settings
from bot.orchestrator.runtime.context import WorkerContext
from bot.record.draft import ModelUsage
from bot.record.plain import from_plain, to_plain, to_plain_json
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.jobs.offered_profiles import read_limits
from bot.runner.profiles.enrolment import DEFAULT_DAILY_MINUTES
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS, add_usage_today
from bot.state.feature_tables.bookings import Usage
from bot.state.feature_tables.model_usage import get_model_usage_today
from bot.state.model import State
from bot.system.locks import FileLock, wait_for_lock
from bot.system.places import get_state_folder
from bot.system.private_files import make_private_folder, write_private_file


@dataclass(frozen=True, slots=True)
class _UsageOfDay:
    day: int
    usage: Any


def read_usage_today[Used: (Usage, ModelUsage)](path: Path, usage_type: type[Used], now: Instant) -> Used:
    """Return what the file at ``path`` has counted today (UTC). Raises Misconfigured and OSError."""
    try:
        stored = from_plain(_UsageOfDay, json.loads(path.read_bytes()))
        return from_plain(usage_type, stored.usage) if stored.day >= now // DAY else usage_type()
    except FileNotFoundError:
        return usage_type()
    except ValueError:
        raise Misconfigured(f"{path} is damaged: delete it, and what it has counted for today is forgotten") from None


def save_usage_today(path: Path, usage: Usage | ModelUsage, now: Instant) -> None:
    write_private_file(path, to_plain_json(_UsageOfDay(now // DAY, to_plain(usage))).decode())


def build_budget_without_bot(profile: AgentLaunchProfile, bot_state: State, used: Usage, now: Instant) -> ProfileBudget:
    """Return the budget that the user's bot, if there is one, has for ``profile``, less what was ``used`` beside it."""
    if profile.name not in PROFILE_ACCOUNTS.of(bot_state):  # A bot would give it this limit on its first use.
        profile = replace(profile, limits={"daily_minutes": DEFAULT_DAILY_MINUTES, **profile.limits})
    budget = build_budget(profile.name, bot_state, now, convert_limits_to_settings(read_limits(profile)))
    return replace(budget, account=add_usage_today(budget.account, used, now))


@asynccontextmanager
async def count_model_usage(settings: Mapping[str, str], context: WorkerContext) -> AsyncIterator[Callable[[], None]]:
    """Take what earlier commands have used today off the budget of ``context``. Raises Misconfigured.

    Yield a function that adds what ``context`` has booked so far to that count. Other commands wait meanwhile.
    """
    try:
        folder = get_state_folder(settings) / "ecos"
        make_private_folder(folder)
        lock = await _take_budget_lock(folder / "model.lock")
    except OSError as error:
        raise Misconfigured(
            f"ecos cannot count the model's use against the day's budget ({error}): name a folder in XDG_STATE_HOME"
        ) from None
    with closing(lock):
        path = folder / "model.usage"
        used_before = read_usage_today(path, ModelUsage, context.now)
        context.limits = replace(context.limits, day=context.limits.day.subtract(used_before))

        def save_usage() -> None:
            save_usage_today(path, used_before + get_model_usage_today(context.state, context.now), context.now)

        try:
            yield save_usage
        finally:
            save_usage()


async def _take_budget_lock(path: Path) -> FileLock:
    with suppress(BlockingIOError):
        return FileLock(path)
    print_safe_text("Waiting for another `ecos docs`, which shares the day's budget for the model.", err=True)
    return await wait_for_lock(path)
