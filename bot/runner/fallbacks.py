"""Offers the fallbacks of a runner's profile to the bot, which says for each attempt which profile makes it."""

import asyncio
from collections.abc import Callable, Iterable
from contextlib import suppress
from copy import replace

from msgspec import structs

from bot.basics.errors import Misconfigured, OperationFailed, UserMistake
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.connection import retry_until_answered
from bot.runner.jobs.offered_profiles import read_limits
from bot.runner.parts import RunnerParts
from bot.runner.profiles.enrolment import enroll_profile, warn_of_missing_wrapper
from bot.runner_api import runs
from bot.runner_api.operations import NEXT


def add_fallbacks(request: runs.Next, profiles: Iterable[AgentLaunchProfile]) -> runs.Next:
    fallbacks = tuple(
        runs.Fallback(profile.name, read_limits(profile), tuple(skill for skill, _ in profile.skills))
        for profile in profiles
    )
    return structs.replace(request, fallbacks=fallbacks)


class FallbackRequests:
    """Adds the fallbacks to a runner's requests for work. ``tell`` prints a sentence for the user."""

    def __init__(self, tell: Callable[[str], None]) -> None:
        self._tell = tell
        self._enrolled: dict[str, AgentLaunchProfile] = {}
        """Each fallback so far, since the answer to a waiting request may name one that the file has lost."""
        self._told_as_left_out: set[str] = set()
        """The fallbacks of whose failed enrolment the user knows."""
        self._is_refused = False
        self._lock = asyncio.Lock()

    def list_usable(self, first: AgentLaunchProfile) -> list[AgentLaunchProfile]:
        return [other for other in first.fallback_profiles if other.name in self._enrolled and not self._is_refused]

    def get_parts(self, parts: RunnerParts, name: str) -> RunnerParts:
        """Return ``parts`` with the newest settings of the fallback ``name``. Any other name leaves them unchanged."""
        profiles = self._enrolled | {profile.name: profile for profile in parts.profile.fallback_profiles}
        return replace(parts, profile=profiles[name]) if name in profiles else parts

    def add_to_request(self, first: AgentLaunchProfile, request: runs.Next) -> runs.Next:
        return add_fallbacks(request, self.list_usable(first))

    async def ask_for_work(self, parts: RunnerParts, request: runs.Next) -> runs.NextResult:
        """Send ``request`` until the bot answers. If it refuses the fallbacks, the runner goes on without them."""
        if self._is_refused or not parts.profile.fallback_profiles:
            return await parts.bot.call_with_retry(NEXT, request)
        try:
            async with self._lock:
                for profile in parts.profile.fallback_profiles:
                    await self._enroll(replace(parts, profile=profile))
            return await parts.bot.call_with_retry(NEXT, self.add_to_request(parts.profile, request))
        except (Misconfigured, UserMistake) as refusal:
            answer = await parts.bot.call_with_retry(NEXT, request)  # It raises a refusal that has another cause.
            if not self._is_refused:
                self._is_refused = True
                self._tell(
                    f"The fallback {parts.profile.fallback} is not used. It needs a bot of this version, "
                    f"and a runner without an agent's token. The bot said: {refusal}"
                )
            return answer

    async def _enroll(self, parts: RunnerParts) -> None:
        """Make a new fallback known to the bot, and tell the user now what would stop it in the night.

        If the bot keeps failing at that, the fallback stays unknown, so the next request tries again.
        """
        profile = parts.profile
        if profile.name not in self._enrolled:
            try:
                await retry_until_answered(lambda: enroll_profile(parts.bot, profile, self._tell))
            except OperationFailed as failure:
                if profile.name not in self._told_as_left_out:
                    self._told_as_left_out.add(profile.name)
                    self._tell(
                        f"The fallback {profile.name} is left out for now, since {str(failure).rstrip('.')}. "
                        "The runner tries again by itself."
                    )
                return
            self._warn_of_faults(parts)
        self._enrolled[profile.name] = profile

    def _warn_of_faults(self, parts: RunnerParts) -> None:
        with suppress(OSError):
            warn_of_missing_wrapper(parts.profile, parts.folder, self._tell)
        try:
            parts.check_programs()
        except Misconfigured as error:
            self._tell(f"The fallback {parts.profile.name} cannot start: {error}")
