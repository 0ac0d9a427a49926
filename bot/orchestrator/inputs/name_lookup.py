"""Resolves the item that a text names, by the aliases and repository names in the settings and the state.

Pure, and never asks GitHub: unknown names are fetched while gathering. A name that is hidden from a thread does not
resolve there, so nobody can probe whether it exists. On the terminal, which has no thread, all names resolve.
"""

from collections.abc import Iterator
from dataclasses import replace
from operator import is_

from bot.frozen import dataclass
from bot.record.inbound import RepositorySnapshot
from bot.record.observed import AppSeen
from bot.record.policy import Alias, Policy
from bot.state.imports import is_scan_installation
from bot.state.model import Repository, State
from bot.state.repo_settings import resolve_settings
from bot.state.table import Table
from bot.state.visibility import may_name_repository
from bot.text.mentions import Mention
from bot.text.relations import Grammar, RelationWord, grammar
from bot.vocabulary import InstallationId, IssueId, IssueRef, RepoId, RepoName


def owners(state: State) -> frozenset[str]:
    """The ecosystem's owners as folded logins: those that the App serves, and those that were scanned."""
    return served(state).union(map(str.casefold, _scanned(state)))


def _scanned(state: State) -> list[str]:
    return [one.login for id_, one in state.installations.items() if is_scan_installation(id_)]


def served(state: State) -> frozenset[str]:
    """The policy's owners as folded logins; without a policy, the first installation's.

    A former login means the account that had it, even if somebody else has it today, unless the account's new login is
    listed too.
    """
    named = state.policy.owners or ((state.first_owner,) if state.first_owner else ())
    listed = frozenset(map(str.casefold, named))
    today = {
        former: account.login.casefold()
        for account in state.installations.values()
        for former in account.former
        if account.login.casefold() not in listed
    }
    return frozenset(today.get(owner, owner) for owner in listed) if today else listed


def called(state: State) -> frozenset[str]:
    """The logins by which people may mean the :func:`owners`, the former ones included."""
    inside = owners(state)
    accounts = (one for one in state.installations.values() if one.login.casefold() in inside)
    return inside.union(*(account.former for account in accounts))


def home(state: State) -> RepoName:
    """The default repository for the terminal, which has no thread: the first owner, with an empty name."""
    owner = next(iter(state.policy.owners), None) or state.first_owner
    return RepoName(owner or min(_scanned(state), default=""), "")


def installation_of(owner: str, state: State) -> InstallationId | None:
    """The installation for requests about repositories of ``owner``."""
    known = state.installations.items()
    return min(
        (id_ for id_, one in known if one.has_or_had_login(owner) and not one.suspended),
        default=None,
    )


@dataclass(frozen=True, slots=True, eq=False)
class Names:
    """The short names that resolve in a thread of ``where``, looked up lazily.

    Two instances are equal if they were made from the same tables.
    """

    policy: Policy
    aliases: tuple[Alias, ...]
    names: Table[RepoName, RepoId]
    former: Table[RepoName, RepoId]
    repositories: Table[RepoId, Repository]
    owners: frozenset[str]
    near: str
    where: RepositorySnapshot | None

    def __contains__(self, alias: object) -> bool:
        return isinstance(alias, str) and any(self._called(alias))

    def __eq__(self, other: object) -> bool:
        return (
            isinstance(other, Names)
            and self.names is other.names
            and self.former is other.former
            and self.repositories is other.repositories
            and (self.policy, self.aliases) == (other.policy, other.aliases)
            and self.owners == other.owners
            and self.where == other.where
        )

    __hash__ = None  # type: ignore[assignment]

    def meant(self, alias: str) -> RepoName | None:
        """Resolve a case-folded name: an alias, else a repository of the thread's owner, else the only match."""
        for repo in self._short(alias):
            return repo
        known = list(self._borne(alias))
        near = [name for name in known if name.owner == self.near]
        found = near or [name for name in known if name in self.names] or known
        return found[0] if len({*map(self._bearer, found)}) == 1 else None

    def _called(self, alias: str) -> Iterator[RepoName]:
        yield from self._short(alias)
        yield from self._borne(alias)

    def _short(self, alias: str) -> Iterator[RepoName]:
        """The targets of ``alias``. Only the policy may give aliases to repositories outside the ecosystem."""
        for row in self.aliases:
            if row.alias.casefold() != alias or not self._may_say(row.repo):
                continue
            if row.repo.owner.casefold() in self.owners or row in self.policy.aliases:
                yield row.repo

    def _borne(self, alias: str) -> Iterator[RepoName]:
        for owner in sorted(self.owners):
            name = RepoName(owner, alias)
            if self._bearer(name) is not None and self._may_say(name):
                yield name

    def _bearer(self, name: RepoName) -> RepoId | None:
        """The repository that has the folded ``name`` or, if none does, had it."""
        return self.names.get(name) or self.former.get(name)

    def _may_say(self, name: RepoName) -> bool:
        if self.where is None:
            return True
        here = self.repositories.get(self.where.id)
        if here is not None and is_scan_installation(here.installation):
            return True  # Only the operator sees a scan. A server hides these links like those with full names.
        repo = self._bearer(name.folded())
        known = None if repo is None else self.repositories.get(repo)
        return known is not None and may_name_repository(
            known.snapshot, self.where, self.policy, self.repositories
        )


def names_in(where: RepositorySnapshot | None, state: State) -> Names:
    """The names for a thread of ``where``: the visible repositories of its owner and of the ecosystem's."""
    near = (where.name if where else home(state)).owner.casefold()
    inside = called(state) | {near}
    tables = (state.names, state.former, state.repositories)
    return Names(state.policy, resolve_settings(state, where).aliases, *tables, inside, near, where)


def grammar_of(state: State, app: AppSeen, where: RepositorySnapshot | None) -> Grammar:
    """The words that mean something in a thread of ``where``."""
    grounds = (
        *(state.policy, state.files, state.first_owner, state.installations),
        *(state.names, state.former, state.repositories),
    )
    known = _GRAMMARS.get((app, where))
    if known is not None and all(map(is_, known[0], grounds)):
        return known[1]
    rows = reversed(resolve_settings(state, where).words)  # the first one counts
    words = {row.words: RelationWord(row.relation, row.inverse) for row in rows}
    plain = grammar(words=words, hosts=(app.host,), slug=app.slug)
    made = replace(plain, aliases=names_in(where, state))
    if len(_GRAMMARS) >= MOST_GRAMMARS:
        _GRAMMARS.clear()
    _GRAMMARS[app, where] = grounds, made
    return made


MOST_GRAMMARS = 64
_GRAMMARS: dict[tuple[AppSeen, RepositorySnapshot | None], tuple[tuple[object, ...], Grammar]] = {}
"""A cache of the last grammar for each repository, with the objects that it was made from."""


def is_ours(name: RepoName, where: RepositorySnapshot | None, state: State) -> bool:
    """Whether its owner is one of the ecosystem's, or the thread's."""
    thread = where.name if where else home(state)
    return name.owner.casefold() in owners(state) | {thread.owner.casefold()}


def foreign(mention: Mention, where: RepositorySnapshot | None, state: State) -> IssueRef | None:
    """What ``mention`` names, if that belongs to an owner outside the ecosystem."""
    if mention.owner is None or mention.repo is None:
        return None
    name = RepoName(mention.owner, mention.repo)
    inside = mention.owner.casefold() in called(state) or is_ours(name, where, state)
    return None if inside else IssueRef(name, mention.number)


def resolve(mention: Mention, where: RepositorySnapshot | None, state: State) -> IssueRef | None:
    """The item that ``mention``, written in a thread of ``where``, refers to.

    Outside the ecosystem that is ``None``, unless the repository is known.
    """
    thread = where.name if where else home(state)
    if mention.repo is None:
        return IssueRef(thread, mention.number)
    if mention.owner is not None:
        name = RepoName(mention.owner, mention.repo)
        known = (
            foreign(mention, where, state) is None
            or state.resolve_repository_name(name) is not None
        )
        return IssueRef(name, mention.number) if known else None
    found = names_in(where, state).meant(mention.repo.casefold())
    return None if found is None else IssueRef(found, mention.number)


def look_up(
    mention: Mention, where: RepositorySnapshot | None, state: State
) -> tuple[Repository, IssueId] | None:
    """What :func:`find` finds for ``mention``, written in a thread of ``where``."""
    ref = resolve(mention, where, state)
    return find(ref, state) if ref is not None else None


def find(ref: IssueRef, state: State) -> tuple[Repository, IssueId] | None:
    """The repository that has, or had, the name in ``ref``, and the id of the item there, known or not.

    For a transferred item: where it is now.
    """
    repository = state.resolve_repository_name(ref.repo)
    if repository is None:
        return None
    item = IssueId(repository.snapshot.id, ref.number)
    to = state.moved.get(item)
    home = state.repositories.get(to.repo) if to is not None else None
    return (repository, item) if to is None or home is None else (home, to)
