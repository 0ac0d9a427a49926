"""Asks the bot which repositories may lie beside a workspace, and fetches them."""

from collections.abc import Sequence

from bot.errors import Misconfigured, Outage, UserMistake
from bot.features.claims.runs import arguments as runs
from bot.features.claims.runs.operations import SIBLINGS
from bot.runner.git.room import Copy, is_usable_name
from bot.runner.parts import Event, Parts
from bot.runner.pulls import UnreadableRepository
from bot.vocabulary import RepoName

_WITHHELD = (
    "ecos does not know it, or not all readers of {home} may read its code. "
    "If both are private, list them together under `trust` and `share_code` in ecosystem.yml"
)


class SiblingsUnavailable(Outage):
    """No fault of the work."""


class Siblings:
    """Those of the repository ``home``. It says once why one is left out, and never to the agent.

    ``for_base``: a base is tried with their default branches, and nothing is said again.
    """

    def __init__(self, parts: Parts, home: str, *, for_base: bool = False) -> None:
        self._for_base = for_base
        self._parts = parts
        self._home = home
        self._said: set[str] = set()

    async def fetch(self, issues: Sequence[int]) -> list[Copy]:
        """Fetch what the work on ``issues`` needs. Raises SiblingsUnavailable."""
        copies = []
        try:
            for sibling in await self._choose(issues):
                copy = await self._fetch_copy(sibling, "" if self._for_base else sibling.branch)
                if copy:
                    copies.append(copy)
        except (Outage, OSError) as error:
            raise SiblingsUnavailable(f"cannot get the siblings of {self._home}: {error}") from None
        if copies and self._parts.profile.hides_siblings:
            self._say("The profile's wrapper may hide the siblings: mount {sibling} in it.")
        return copies

    async def list_names(self, issues: Sequence[int]) -> list[str]:
        """List the folders that the work on ``issues`` would get, without fetching them. Raises Outage."""
        return sorted(
            sibling.repository.partition("/")[2] for sibling in await self._choose(issues)
        )

    async def _ask(self, issues: Sequence[int]) -> runs.Siblings:
        profile = self._parts.profile
        named = profile.siblings_for(self._home)
        try:
            return await self._parts.bot.insist(
                SIBLINGS, runs.ListSiblings(profile.name, self._home, tuple(issues), named)
            )
        except (Misconfigured, UserMistake) as refusal:
            if "has no method" in str(refusal):  # an older bot
                return runs.Siblings()
            raise Outage(str(refusal)) from None

    async def _choose(self, issues: Sequence[int]) -> list[runs.Sibling]:
        answer = await self._ask(issues)
        for repository in answer.withheld:
            self._leave_out(repository, _WITHHELD.format(home=self._home))
        by_name: dict[str, runs.Sibling] = {}
        for sibling in answer.allowed:
            name = sibling.repository.partition("/")[2]
            if not is_usable_name(name):
                self._leave_out(sibling.repository, f"no folder there can be called {name}")
            elif first := by_name.get(name.casefold()):
                self._leave_out(
                    sibling.repository,
                    f"../{name} is {first.repository}. To choose, put one first in the profile's `siblings`",
                )
            else:
                by_name[name.casefold()] = sibling
        return list(by_name.values())

    async def _fetch_copy(self, sibling: runs.Sibling, branch: str) -> Copy | None:
        name = RepoName(*sibling.repository.split("/"))
        try:
            remote = await self._parts.pulls.remote(name)
        except UnreadableRepository:
            self._leave_out(sibling.repository, "your token cannot read it")
            return None
        if remote.id != sibling.id:
            self._leave_out(sibling.repository, "another repository has that name now")
            return None
        clone = self._parts.workspaces.get_clone(remote)
        commit = await clone.fetch_tip(remote, branch)
        return Copy(name.name, clone, commit) if commit else None

    def _leave_out(self, repository: str, reason: str) -> None:
        self._say(f"The work in {self._home} gets no copy of {repository}: {reason}.")

    def _say(self, detail: str) -> None:
        if detail not in self._said and not self._for_base:
            self._said.add(detail)
            self._parts.report(Event(event="notice", detail=detail))
