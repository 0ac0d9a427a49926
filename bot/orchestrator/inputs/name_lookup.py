"""Resolves the item that a text names, using the aliases and repository names in the settings and the state.

The functions are pure and never ask GitHub: unknown names are fetched while gathering. A name that is hidden
from a thread does not resolve there, so nobody can probe whether it exists. On the terminal, which has no
thread, all names resolve.
"""

from collections.abc import Iterator
from copy import replace
from operator import is_

from bot.basics.record import Record
from bot.basics.vocabulary import InstallationId, IssueId, IssueRef, RepoId, RepoName
from bot.record.inbound import RepositorySnapshot
from bot.record.observed import AppIdentitySeen
from bot.record.policy import Alias, Policy
from bot.state.imports import is_scan_installation
from bot.state.model import Repository, State
from bot.state.repo_settings import resolve_settings
from bot.state.table import Table
from bot.state.visibility import may_name_repository
from bot.text.mentions import ItemMention
from bot.text.relations import DirectedRelation, GrammarSettings, build_grammar_settings


def list_ecosystem_owners(state: State) -> frozenset[str]:
    """Return the case-folded logins of the ecosystem's owners: those that the App serves, and those that were
    scanned.
    """
    return list_served_owners(state).union(map(str.casefold, _list_scanned_owners(state)))


def _list_scanned_owners(state: State) -> list[str]:
    return [
        account.login for installation, account in state.installations.items() if is_scan_installation(installation)
    ]


def list_served_owners(state: State) -> frozenset[str]:
    """Return the case-folded logins of the policy's owners or, without a policy, of the first installation's owner.

    A former login means the account that had it, even if somebody else has it today, unless the account's new
    login is listed too.
    """
    configured = state.policy.owners or ((state.first_owner,) if state.first_owner else ())
    folded_logins = frozenset(map(str.casefold, configured))
    current_by_former = {
        former: account.login.casefold()
        for account in state.installations.values()
        for former in account.former
        if account.login.casefold() not in folded_logins
    }
    return (
        frozenset(current_by_former.get(owner, owner) for owner in folded_logins)
        if current_by_former
        else folded_logins
    )


def list_owner_logins(state: State) -> frozenset[str]:
    """Return all logins by which people may refer to the ecosystem's owners, including their former logins."""
    current_logins = list_ecosystem_owners(state)
    accounts = (account for account in state.installations.values() if account.login.casefold() in current_logins)
    return current_logins.union(*(account.former for account in accounts))


def get_terminal_repository(state: State) -> RepoName:
    """Return the default repository for the terminal, which has no thread: the first owner, with an empty name."""
    owner = next(iter(state.policy.owners), None) or state.first_owner
    return RepoName(owner or min(_list_scanned_owners(state), default=""), "")


def find_owner_installation(owner: str, state: State) -> InstallationId | None:
    """Return the installation to use for requests about repositories of ``owner``, or None if none is usable."""
    accounts = state.installations.items()
    return min(
        (
            installation
            for installation, account in accounts
            if account.has_or_had_login(owner) and not account.suspended
        ),
        default=None,
    )


class ShortNameResolver(Record, eq=False):
    """Resolves the short repository names and aliases that may be used in a thread of ``where``.

    Names are looked up lazily. Two instances are equal if they were made from the same tables.
    """

    policy: Policy
    aliases: tuple[Alias, ...]
    names: Table[RepoName, RepoId]
    former: Table[RepoName, RepoId]
    """The repositories by the names that they had before."""
    repositories: Table[RepoId, Repository]
    owners: frozenset[str]
    """The case-folded logins of the owners whose repositories may be named without an owner."""
    near: str
    """The case-folded login of the thread's owner, whose repositories are preferred."""
    where: RepositorySnapshot | None
    """The repository of the thread, or None on the terminal."""

    def __contains__(self, alias: object) -> bool:
        return isinstance(alias, str) and any(self._list_candidates(alias))

    def __eq__(self, other: object) -> bool:
        return (
            isinstance(other, ShortNameResolver)
            and self.names is other.names
            and self.former is other.former
            and self.repositories is other.repositories
            and (self.policy, self.aliases) == (other.policy, other.aliases)
            and self.owners == other.owners
            and self.where == other.where
        )

    __hash__ = None  # type: ignore[assignment]

    def resolve_name(self, alias: str) -> RepoName | None:
        """Return the repository that the case-folded short name ``alias`` means, or None if it is unknown or ambiguous.

        An alias wins over a repository of the thread's owner, which wins over the only other match.
        """
        for repo in self._list_alias_targets(alias):
            return repo
        matches = list(self._list_repositories_named(alias))
        same_owner_matches = [name for name in matches if name.owner == self.near]
        candidates = same_owner_matches or [name for name in matches if name in self.names] or matches
        return candidates[0] if len({*map(self._find_repository_id, candidates)}) == 1 else None

    def _list_candidates(self, alias: str) -> Iterator[RepoName]:
        """Yield all repositories that ``alias`` may mean, as an alias or as a repository's name."""
        yield from self._list_alias_targets(alias)
        yield from self._list_repositories_named(alias)

    def _list_alias_targets(self, alias: str) -> Iterator[RepoName]:
        """Yield the repositories for which ``alias`` is configured as an alias.

        Only the policy may give aliases to repositories outside the ecosystem.
        """
        for row in self.aliases:
            if row.alias.casefold() != alias or not self._is_visible(row.repo):
                continue
            if row.repo.owner.casefold() in self.owners or row in self.policy.aliases:
                yield row.repo

    def _list_repositories_named(self, alias: str) -> Iterator[RepoName]:
        """Yield the visible repositories of ``owners`` whose current or former name is ``alias``."""
        for owner in sorted(self.owners):
            name = RepoName(owner, alias)
            if self._find_repository_id(name) is not None and self._is_visible(name):
                yield name

    def _find_repository_id(self, name: RepoName) -> RepoId | None:
        """Return the repository that has the case-folded ``name`` or, if none does, the one that had it."""
        return self.names.get(name) or self.former.get(name)

    def _is_visible(self, name: RepoName) -> bool:
        """Return whether the repository ``name`` may be named in the thread."""
        if self.where is None:
            return True
        thread_repository = self.repositories.get(self.where.id)
        if thread_repository is not None and is_scan_installation(thread_repository.installation):
            return True  # Only the operator sees a scan. A server hides these links like those with full names.
        repo = self._find_repository_id(name.casefold())
        repository = None if repo is None else self.repositories.get(repo)
        return repository is not None and may_name_repository(
            repository.snapshot, self.where, self.policy, self.repositories
        )


def build_name_resolver(where: RepositorySnapshot | None, state: State) -> ShortNameResolver:
    """Build the resolver for short names in a thread of ``where``.

    It knows the visible repositories of the thread's owner and of the ecosystem's owners.
    """
    thread_owner = (where.name if where else get_terminal_repository(state)).owner.casefold()
    owner_logins = list_owner_logins(state) | {thread_owner}
    return ShortNameResolver(
        policy=state.policy,
        aliases=resolve_settings(state, where).aliases,
        names=state.repos_by_name,
        former=state.repos_by_former_name,
        repositories=state.repositories,
        owners=owner_logins,
        near=thread_owner,
        where=where,
    )


def get_thread_grammar(state: State, app: AppIdentitySeen, where: RepositorySnapshot | None) -> GrammarSettings:
    """Return the grammar for parsing texts in a thread of ``where``, with its relation words and short names.

    The result is cached.
    """
    inputs = (
        *(state.policy, state.config_files, state.first_owner, state.installations),
        *(state.repos_by_name, state.repos_by_former_name, state.repositories),
    )
    cached = _GRAMMAR_CACHE.get((app, where))
    if cached is not None and all(map(is_, cached[0], inputs, strict=False)):
        return cached[1]
    rows = reversed(resolve_settings(state, where).words)  # the first one counts
    words = {row.words: DirectedRelation(row.relation, row.inverse) for row in rows}
    base_grammar = build_grammar_settings(words=words, hosts=(app.host,), slug=app.slug)
    thread_grammar = replace(base_grammar, aliases=build_name_resolver(where, state))
    if len(_GRAMMAR_CACHE) >= MAX_CACHED_GRAMMARS:
        _GRAMMAR_CACHE.clear()
    _GRAMMAR_CACHE[app, where] = inputs, thread_grammar
    return thread_grammar


MAX_CACHED_GRAMMARS = 512
_GRAMMAR_CACHE: dict[tuple[AppIdentitySeen, RepositorySnapshot | None], tuple[tuple[object, ...], GrammarSettings]] = {}
"""A cache of the last grammar for each repository, with the objects that it was made from."""


def is_in_ecosystem(name: RepoName, where: RepositorySnapshot | None, state: State) -> bool:
    """Return whether the repository ``name`` belongs to one of the ecosystem's owners, or to the thread's owner."""
    thread = where.name if where else get_terminal_repository(state)
    return name.owner.casefold() in list_ecosystem_owners(state) | {thread.owner.casefold()}


def find_foreign_ref(mention: ItemMention, where: RepositorySnapshot | None, state: State) -> IssueRef | None:
    """Return the item that ``mention`` names if it belongs to an owner outside the ecosystem, or else None."""
    if mention.owner is None or mention.repo is None:
        return None
    name = RepoName(mention.owner, mention.repo)
    is_inside = mention.owner.casefold() in list_owner_logins(state) or is_in_ecosystem(name, where, state)
    return None if is_inside else IssueRef(name, mention.number)


def resolve_mention(mention: ItemMention, where: RepositorySnapshot | None, state: State) -> IssueRef | None:
    """Return the repository name and number that ``mention`` refers to when it is written in a thread of ``where``.

    A mention of an item outside the ecosystem gives None, unless its repository is known.
    """
    thread = where.name if where else get_terminal_repository(state)
    if mention.repo is None:
        return IssueRef(thread, mention.number)
    if mention.owner is not None:
        name = RepoName(mention.owner, mention.repo)
        is_resolvable = (
            find_foreign_ref(mention, where, state) is None or state.resolve_repository_name(name) is not None
        )
        return IssueRef(name, mention.number) if is_resolvable else None
    repo_name = build_name_resolver(where, state).resolve_name(mention.repo.casefold())
    return None if repo_name is None else IssueRef(repo_name, mention.number)


def look_up_mention(
    mention: ItemMention, where: RepositorySnapshot | None, state: State
) -> tuple[Repository, IssueId] | None:
    """Return the repository and the item id for ``mention``, written in a thread of ``where``, or None.

    This combines :func:`resolve_mention` and :func:`look_up_ref`, so the item itself need not be known.
    """
    ref = resolve_mention(mention, where, state)
    return look_up_ref(ref, state) if ref is not None else None


def look_up_ref(ref: IssueRef, state: State) -> tuple[Repository, IssueId] | None:
    """Return the repository that has or had the name in ``ref``, and the id of the item there, or None.

    The item itself need not be known. For a transferred item, the result says where it is now.
    """
    repository = state.resolve_repository_name(ref.repo)
    if repository is None:
        return None
    item = IssueId(repository.snapshot.id, ref.number)
    moved_item = state.transferred_to.get(item)
    new_repository = state.repositories.get(moved_item.repo) if moved_item is not None else None
    return (repository, item) if moved_item is None or new_repository is None else (new_repository, moved_item)
