"""Which items may be named in which threads: ecos never reveals a repository to readers who cannot see it."""

from collections.abc import Iterable, Mapping
from fnmatch import fnmatchcase

from bot.record.inbound import RepositorySnapshot
from bot.record.policy import Policy
from bot.state.imports import is_scan
from bot.state.model import Repository, State
from bot.vocabulary import CommentId, IssueId, RepoId, RepoName, UserId, Visibility


def may_name(
    named: RepositorySnapshot,
    where: RepositorySnapshot,
    policy: Policy,
    repositories: Mapping[RepoId, Repository],
) -> bool:
    """Whether an item of ``named`` may be named in a thread of ``where``.

    Iff all readers of ``where`` can read ``named``, or one trust group holds both.
    """
    if _can_all_read(named, where, policy, repositories):
        return True
    return _are_in_one_group(named, where, policy.trust)


def may_show_code(state: State, source: RepoId, where: RepoId) -> bool:
    """Tell whether the files of ``source`` may be shown to the readers of ``where``.

    They may if all of them can read ``source``, or if neither is public and ``share_code`` joins the two. ``trust`` is
    not enough, and the code of a repository that may not be named is never shown.
    """
    if not may_know(state, source, where):
        return False
    home = state.repositories[source].snapshot
    here = state.repositories[where].snapshot
    if _can_all_read(home, here, state.policy, state.repositories):
        return True
    if here.visibility is Visibility.PUBLIC:
        return False
    return _are_in_one_group(home, here, state.policy.share_code)


def _can_all_read(
    named: RepositorySnapshot,
    where: RepositorySnapshot,
    policy: Policy,
    repositories: Mapping[RepoId, Repository],
) -> bool:
    """Tell whether all readers of ``where`` can read ``named``.

    They can if it is the same repository, or ``named`` is public, or it is internal and ``where`` is internal or
    private in the same enterprise, or every reader of ``where`` is known to read ``named``.
    """
    if named.id == where.id or named.visibility is Visibility.PUBLIC:
        return True
    if named.visibility is Visibility.INTERNAL and where.visibility is not Visibility.PUBLIC:
        if named.owner == where.owner:
            return True
        if named.enterprise is not None and named.enterprise == where.enterprise:
            return True
    if named.owner == where.owner:
        readers = _get_readers(where, policy, repositories)
        if readers and set(readers).issubset(_get_readers(named, policy, repositories)):
            return True
    return False


def _are_in_one_group(
    first: RepositorySnapshot, second: RepositorySnapshot, groups: Iterable[tuple[RepoName, ...]]
) -> bool:
    return any(is_in_group(first, group) and is_in_group(second, group) for group in groups)


def _get_readers(
    repository: RepositorySnapshot, policy: Policy, repositories: Mapping[RepoId, Repository]
) -> tuple[UserId, ...]:
    """Return the readers of ``repository``; none if they are unknown or do not count."""
    home = repositories.get(repository.id)
    if home is None or repository.visibility is not Visibility.PRIVATE:
        return ()
    # `ecos init` reads them before there is a policy, and a scan writes nothing.
    return home.readers if policy.trust_same_readers or is_scan(home.installation) else ()


def is_in_group(repository: RepositorySnapshot, group: tuple[RepoName, ...]) -> bool:
    """Whether a trust group holds ``repository``. A pattern matches only private ones."""
    name = str(repository.name).casefold()
    members = (str(member).casefold() for member in group)
    if repository.visibility is Visibility.PRIVATE:
        return any(fnmatchcase(name, member) for member in members)
    return name in members


def may_know(state: State, repo: RepoId, where: RepoId) -> bool:
    """Whether the readers of ``where`` may know of ``repo`` at present.

    A thread that is out of reach itself hides nothing more: ecos must find it as it was when it returns.
    """
    is_hidden = state.is_out_of_reach(repo) and not state.is_out_of_reach(where)
    return not is_hidden and may_know_in_reach(state, repo, where)


def may_know_in_reach(state: State, repo: RepoId, where: RepoId) -> bool:
    """Whether they may know of ``repo`` while the token reaches it; never if ecos does not know one of the two."""
    home = state.repositories.get(repo)
    here = state.repositories.get(where)
    if home is None or here is None:
        return False
    return may_name(home.snapshot, here.snapshot, state.policy, state.repositories)


def may_link(state: State, item: IssueId, other: IssueId) -> bool:
    """Whether ``/ecos link`` in the thread of ``item`` could name ``other``."""
    return (
        item in state.items
        and other in state.items
        and may_know(state, other.repo, item.repo)
        and state.repositories[item.repo].installation is not None
    )


def hidden_in(item: IssueId, state: State) -> tuple[CommentId, ...]:
    """The replies in the thread of ``item`` that name a repository which its readers may not know any more."""
    return tuple(
        one.comment
        for one in state.spoken.get(item, ())
        if not all(may_know(state, repo, item.repo) for repo in one.names)
    )
