"""Chooses the profile whose commands, wrapper and environment set up a clone."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from bot.basics.errors import Misconfigured
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profiles import build_plain_profile
from bot.runner.folder import Folder
from bot.runner.profiles.recorded import load_recorded_profile
from bot.runner_api.plan_pulls import PlanPull

PLAIN_PROFILE_NAME = "checkout"
"""The name of the profile for a machine on which no runner has run. It has only the accepted commands."""


@dataclass(frozen=True, slots=True)
class ProfileChooser:
    """Chooses among the profiles whose runners have run in ``folder``. Its methods raise Misconfigured."""

    pulls: Sequence[PlanPull]
    folder: Folder
    environment: Mapping[str, str]

    def choose_profile(self, repository: str) -> AgentLaunchProfile:
        """Return the profile that has worked in ``repository``, or else one that can test it."""
        if makers := self._list_makers([repository]):
            return max(map(self._load_profile, makers), key=lambda profile: profile.has_wrapper)
        plan_makers = {pull.profile for pull in self.pulls}
        return max(
            map(self._load_profile, self.folder.list_recorded_profiles()),
            key=lambda profile: (
                bool(profile.test_commands_for(repository)),
                profile.name in plan_makers,
                profile.has_wrapper,
            ),
            default=build_plain_profile(PLAIN_PROFILE_NAME, self.environment),
        )

    def check_may_run(self, profile: AgentLaunchProfile, repositories: Iterable[str]) -> None:
        """Refuse to let ``profile`` run unmerged code of ``repositories`` that belongs into another's wrapper."""
        for maker in self._list_makers(repositories):
            if maker != profile.name and not _confines_as_much(profile, self._load_profile(maker)):
                raise Misconfigured(
                    f"the profile {profile.name} would run the work of {maker} outside its isolation. "
                    "Merge that work first"
                )

    def _list_makers(self, repositories: Iterable[str]) -> list[str]:
        wanted = set(repositories)
        pulls = (pull for pull in self.pulls if pull.repository in wanted and not pull.is_merged)
        return sorted({pull.profile for pull in pulls if pull.profile})

    def _load_profile(self, name: str) -> AgentLaunchProfile:
        profile = load_recorded_profile(name, self.folder, self.environment)
        if profile is None:
            raise Misconfigured(
                f"the commands and the isolation of {name} are unknown here. "
                f"Run `ecos run --agent {name}` once on this machine, without --folder"
            )
        return profile


def _confines_as_much(profile: AgentLaunchProfile, maker: AgentLaunchProfile) -> bool:
    """Return whether ``maker`` has no wrapper, or the same bubblewrap as ``profile``, as all have by default."""
    return profile.bubblewrap == maker.bubblewrap if maker.bubblewrap else not maker.wrapper
