"""Asks the bot which other repositories (siblings) may be placed beside a workspace, and fetches them."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from bot.basics.errors import Outage
from bot.basics.vocabulary import RepoName
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.git.clone import BranchMissing
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.scratch_merge import try_merge
from bot.runner.git.work_folder import Copy, is_valid_copy_name
from bot.runner.github.pulls import UnreadableRepository
from bot.runner.github.remote import RemoteRepository
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner_api.operations import SIBLINGS
from bot.runner_api.siblings import ListSiblings, SiblingRepositories, SiblingRepository

_WITHHELD_REASON = (
    "ecos does not know it, or not all readers of {home} may read its code. "
    "If both are private, list them together under `trust` and `share_code` in ecosystem.yml"
)


class SiblingsUnavailable(Outage):
    """Raised when the sibling repositories cannot be fetched. That is no fault of the agent's work."""


class SiblingBaseMissing(SiblingsUnavailable):
    """GitHub lacks the ``branch`` that the policy names as the base of the sibling ``repository``."""

    def __init__(self, repository: str, branch: str) -> None:
        super().__init__(f"{repository} has no branch {branch}: push it, or correct `base_branches` in ecosystem.yml")
        self.repository = repository
        self.branch = branch


@dataclass(frozen=True, slots=True)
class Sibling(Copy):
    """The copy of a repository that the work may read."""

    repository: str
    remote: RemoteRepository
    is_unmerged: bool
    """Whether ``commit`` is on a plan's branch, and not on the base branch."""
    pull_numbers: tuple[int, ...]
    """The repository's pull requests that the work builds on."""
    is_scratch_merge: bool = False
    """Whether ``commit`` may be a merge of published commits that only this machine has."""
    unmerged_libraries: tuple[int, ...] = ()
    """The ids of the libraries whose pins its own open pull request has yet to move."""
    is_off_base: bool = False
    """Whether ``commit`` is what a merge will put into the default branch, although the repository has another base."""


def drop_pinned_libraries(
    siblings: Sequence[Sibling], pinned: Collection[int], profile: AgentLaunchProfile, repository: str
) -> list[Sibling]:
    """Return the siblings of a test without stand-ins: not those with the ids ``pinned``, unless they are named."""
    named = {name.casefold() for name in profile.get_siblings(repository)}
    return [
        sibling for sibling in siblings if sibling.remote.id not in pinned or sibling.repository.casefold() in named
    ]


class SiblingFetcher:
    """Fetches the sibling repositories for the work in one repository.

    It tells the user once why a sibling is left out, and never tells the agent. With ``is_quiet``, it
    tells nobody. With ``merges_bases``, a plan's branch comes with the new commits of its base branch, as in
    the test before a merge.
    """

    def __init__(
        self, parts: RunnerParts, repository: str, *, is_quiet: bool = False, merges_bases: bool = False
    ) -> None:
        self._merges_bases = merges_bases
        self._is_quiet = is_quiet
        self._parts = parts
        self._repository = repository
        self._reported_notices: set[str] = set()

    async def fetch(self, issues: Sequence[int], *, only_merged: bool = False) -> list[Sibling]:
        """Fetch the siblings that the work on ``issues`` needs. Raises SiblingsUnavailable.

        With ``only_merged``, each has the files of its base branch.
        """
        copies = []
        try:
            for sibling in await self._select_siblings(issues):
                copy = await self.fetch_copy(sibling, "" if only_merged else sibling.branch)
                if copy:
                    copies.append(copy)
        except SiblingBaseMissing:
            raise
        except (Outage, OSError) as error:
            raise SiblingsUnavailable(f"cannot get the other checkouts of {self._repository}: {error}") from None
        if copies and self._parts.profile.hides_siblings:
            self._report_notice_once("The profile's `wrapper` may hide the other checkouts: mount {sibling} in it.")
        return copies

    async def _request_siblings(self, issues: Sequence[int]) -> SiblingRepositories:
        """Ask the bot which siblings are allowed and which are withheld for the work on ``issues``."""
        profile = self._parts.profile
        configured_siblings = profile.get_siblings(self._repository)
        request = ListSiblings(profile.name, self._repository, tuple(issues), configured_siblings)
        return await self._parts.bot.call_or_raise_outage(SIBLINGS, request)

    async def _select_siblings(self, issues: Sequence[int]) -> list[SiblingRepository]:
        """Return the allowed siblings that have a usable and unique folder name, and report the others."""
        answer = await self._request_siblings(issues)
        for repository in answer.withheld:
            self._report_left_out(repository, _WITHHELD_REASON.format(home=self._repository))
        by_name: dict[str, SiblingRepository] = {}
        for sibling in answer.allowed:
            name = sibling.repository.partition("/")[2]
            if not is_valid_copy_name(name):
                self._report_left_out(sibling.repository, f"no folder there can be called {name}")
            elif first := by_name.get(name.casefold()):
                self._report_left_out(
                    sibling.repository,
                    f"../{name} is {first.repository}. To choose, put one first in the profile's `siblings`",
                )
            else:
                by_name[name.casefold()] = sibling
        return list(by_name.values())

    async def fetch_copy(self, sibling: SiblingRepository, branch: str) -> Sibling | None:
        """Fetch a repository that the bot has allowed, or return ``None`` if it is unreadable. Raises Outage."""
        name = RepoName(*sibling.repository.split("/"))
        try:
            remote = await self._parts.pulls.fetch_repository(name)
        except UnreadableRepository:
            self._report_left_out(sibling.repository, "your token cannot read it")
            return None
        if remote.id != sibling.id:
            self._report_left_out(sibling.repository, "another repository has that name now")
            return None
        clone = self._parts.workspaces.get_clone(remote)
        is_scratch_merge = bool(branch) and self._merges_bases
        try:
            commit = await clone.fetch_tip(remote, branch)
            tip = await clone.fetch_tip(remote, "") if is_scratch_merge else commit
        except BranchMissing as error:
            if error.configured_base:
                raise SiblingBaseMissing(sibling.repository, error.configured_base) from None
            raise
        if not commit:
            return None
        if is_scratch_merge:
            base = BaseCommit(sibling.repository, remote, remote.base_branch, tip)
            commit = await try_merge(self._parts.workspaces, base, [commit]) or commit
        return Sibling(
            name=name.name,
            clone=clone,
            commit=commit,
            repository=sibling.repository,
            remote=remote,
            is_unmerged=bool(branch),
            pull_numbers=sibling.pull_requests,
            is_scratch_merge=is_scratch_merge,
            unmerged_libraries=sibling.unmerged_libraries,
        )

    def _report_left_out(self, repository: str, reason: str) -> None:
        self._report_notice_once(f"The work in {self._repository} gets no copy of {repository}: {reason}.")

    def _report_notice_once(self, detail: str) -> None:
        if detail not in self._reported_notices and not self._is_quiet:
            self._reported_notices.add(detail)
            self._parts.report(RunnerEvent(event="notice", detail=detail))
