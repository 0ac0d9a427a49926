"""Keeps an outsider's item out of a plan's suggestions and drafts, unless it is merged or approved.

Anybody can open an item with the words of a public plan, and so write into its roll-up or a model's prompt.
"""

from collections.abc import Awaitable, Callable, Iterable

from bot.basics.vocabulary import IssueId, ItemState, Permission, RepoId
from bot.github import reader
from bot.github.port import Call, Outcome
from bot.orchestrator.decide.writer_rights import PermissionCache, fetch_permissions
from bot.orchestrator.decide.writer_trust import is_known_untrusted
from bot.state.model import State

MAX_RIGHTS_LOOKUPS = 100
"""How often one search asks GitHub for rights. After that, an author whose rights are unknown counts as an outsider."""


class AuthorScreen:
    """Checks the authors of candidates, and asks GitHub for each right only once."""

    def __init__(self, state: State, send: Callable[[Call], Awaitable[Outcome]]) -> None:
        self._state = state
        self._send = send
        self._rights_by_repo: dict[RepoId, PermissionCache] = {}
        self._lookups_left = MAX_RIGHTS_LOOKUPS

    async def keep_trusted(self, items: Iterable[IssueId], limit: int) -> tuple[IssueId, ...]:
        """Return the first ``limit`` of ``items`` that are merged, or that no outsider wrote. Raises Outage."""
        kept: list[IssueId] = []
        for item in items:
            if len(kept) == limit:
                break
            if self._state.items[item].state is ItemState.MERGED or await self.is_trusted(item):
                kept.append(item)
        return tuple(kept)

    async def is_trusted(self, item: IssueId) -> bool:
        """Return whether the text of ``item`` is approved, or no outsider wrote it. Raises Outage."""
        author = self._state.items[item].author
        if author.bot or not author.login:
            rights = PermissionCache()
        elif author.id == self._state.repositories[item.repo].snapshot.owner:
            rights = PermissionCache({author.id: Permission.ADMIN})
        else:
            rights = await self._fetch_author_rights(item)
        return not is_known_untrusted(item, self._state, rights, trust_agents=True)

    async def _fetch_author_rights(self, item: IssueId) -> PermissionCache:
        """Return rights in the repository of ``item`` that include those of its author."""
        author = self._state.items[item].author
        repository = self._state.repositories[item.repo]
        assert repository.installation is not None, "only served repositories are searched"
        if item.repo not in self._rights_by_repo and self._lookups_left:
            self._lookups_left -= 1
            self._rights_by_repo[item.repo] = await fetch_permissions(repository, author, self._send, probe=True)
        rights = self._rights_by_repo.get(item.repo, PermissionCache())
        if rights.get_permission(author.id) is None and self._lookups_left:
            self._lookups_left -= 1
            call = reader.build_permission_call(repository.installation, repository.snapshot.name, author.login)
            rights.known[author.id] = reader.read_permission(await self._send(call), author.id, or_unknown=True)
        return PermissionCache(others=Permission.NONE) if rights.get_permission(author.id) is None else rights
