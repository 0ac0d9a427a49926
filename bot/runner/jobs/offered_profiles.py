"""Describes a profile for a request for jobs."""

import pkgutil
from collections.abc import Iterable

import msgspec

from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.github.pushes import TokenAccount
from bot.runner.jobs import kinds
from bot.runner.named_people import describe_named_people
from bot.runner_api.jobs import OfferedProfile, OfferedReviewer
from bot.runner_api.runs import ProfileLimits

ALL_KINDS = tuple(module.name for module in pkgutil.iter_modules(kinds.__path__))
FALLBACK_KINDS = ("head_test", "merge_test", "pin", "pin_trial", "plan_review", "revert", "user_test", "verdicts")
"""The kinds of jobs that follow from pushed work. A fallback takes no others."""
_KINDS_WITH_AGENT = ("command_search", "drafting", "plan_review", "planning")


def offer_profile(
    profile: AgentLaunchProfile,
    account: TokenAccount | None,
    job_kinds: Iterable[str] = ALL_KINDS,
    *,
    reviews_plans: bool = False,
) -> OfferedProfile:
    """Describe ``profile``. ``account`` is that of the runner's token for GitHub."""
    reviewer = profile.reviewer_profile if reviews_plans else None
    return OfferedProfile(
        name=profile.name,
        kinds=tuple(kind for kind in job_kinds if not (profile.script and kind in _KINDS_WITH_AGENT)),
        limits=read_limits(profile),
        has_wrapper=profile.has_wrapper,
        patterns=profile.list_test_patterns(),
        reviewer=OfferedReviewer(reviewer.name, read_limits(reviewer), reviewer.has_wrapper) if reviewer else None,
        is_script=profile.script,
        works_for=describe_named_people(profile, account),
    )


def read_limits(profile: AgentLaunchProfile) -> ProfileLimits:
    return msgspec.convert({**profile.limits}, ProfileLimits)
