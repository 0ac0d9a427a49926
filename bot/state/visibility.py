"""Decides which items may be named in which threads. ecos never reveals a repository to readers who cannot see it."""

from collections.abc import Iterable, Mapping
from fnmatch import fnmatchcase

from bot.basics.vocabulary import CommentId, IssueId, RepoId, RepoName, UserId, Visibility
from bot.record.inbound import RepositorySnapshot
from bot.record.policy import Policy
from bot.state.imports import is_scan_installation
from bot.state.model import Repository, State


def may_name_repository(
    named: RepositorySnapshot,
    thread_repo: RepositorySnapshot,
    policy: Policy,
    repositories: Mapping[RepoId, Repository],
) -> bool:
    """Return whether an item of the repository ``named`` may be named in a thread of ``thread_repo``.

    It may if and only if all readers of ``thread_repo`` can read ``named``, or one trust group holds both.
    """
    if _can_all_readers_read(named, thread_repo, policy, repositories):
        return True
    return _are_in_same_group(named, thread_repo, policy.trust)


def may_show_code(state: State, source: RepoId, reader_repo: RepoId) -> bool:
    """Return whether the files of the repository ``source`` may be shown to the readers of ``reader_repo``.

    They may if all those readers can read ``source``, or if neither repository is public and ``share_code``
    joins the two. ``trust`` is not enough, and the code of a repository that may not be named is never shown.
    """
    if not may_readers_know(state, source, reader_repo):
        return False
    source_snapshot = state.repositories[source].snapshot
    reader_snapshot = state.repositories[reader_repo].snapshot
    if _can_all_readers_read(source_snapshot, reader_snapshot, state.policy, state.repositories):
        return True
    if reader_snapshot.visibility is Visibility.PUBLIC:
        return False
    return _are_in_same_group(source_snapshot, reader_snapshot, state.policy.share_code)


def _can_all_readers_read(
    named: RepositorySnapshot,
    thread_repo: RepositorySnapshot,
    policy: Policy,
    repositories: Mapping[RepoId, Repository],
) -> bool:
    """Return whether all readers of ``thread_repo`` can read the repository ``named``.

    They can if it is the same repository, or ``named`` is public, or it is internal and ``thread_repo`` is
    internal or private in the same enterprise, or every reader of ``thread_repo`` is known to read ``named``.
    """
    if named.id == thread_repo.id or named.visibility is Visibility.PUBLIC:
        return True
    if named.visibility is Visibility.INTERNAL and thread_repo.visibility is not Visibility.PUBLIC:
        if named.owner == thread_repo.owner:
            return True
        if named.enterprise is not None and named.enterprise == thread_repo.enterprise:
            return True
    if named.owner == thread_repo.owner:
        readers = _get_readers(thread_repo, policy, repositories)
        if readers and set(readers).issubset(_get_readers(named, policy, repositories)):
            return True
    return False


def _are_in_same_group(
    first: RepositorySnapshot, second: RepositorySnapshot, groups: Iterable[tuple[RepoName, ...]]
) -> bool:
    return any(is_in_trust_group(first, group) and is_in_trust_group(second, group) for group in groups)


def _get_readers(
    repository: RepositorySnapshot, policy: Policy, repositories: Mapping[RepoId, Repository]
) -> tuple[UserId, ...]:
    """Return the readers of ``repository``, or nothing if they are unknown or the policy does not let them count."""
    stored = repositories.get(repository.id)
    if stored is None or repository.visibility is not Visibility.PRIVATE:
        return ()
    # `ecos init` reads them before there is a policy, and a scan writes nothing.
    return stored.readers if policy.trust_same_readers or is_scan_installation(stored.installation) else ()


def is_in_trust_group(repository: RepositorySnapshot, group: tuple[RepoName, ...]) -> bool:
    """Return whether the trust group ``group`` holds ``repository``. A pattern matches only private repositories."""
    name = str(repository.name).casefold()
    members = (str(member).casefold() for member in group)
    if repository.visibility is Visibility.PRIVATE:
        return any(fnmatchcase(name, member) for member in members)
    return name in members


def may_readers_know(state: State, repo: RepoId, reader_repo: RepoId) -> bool:
    """Return whether the readers of ``reader_repo`` may know of the repository ``repo`` at present.

    A repository that is out of reach is hidden, except from a thread that is out of reach itself: ecos must
    find that thread as it was when it returns.
    """
    is_hidden = state.is_out_of_reach(repo) and not state.is_out_of_reach(reader_repo)
    return not is_hidden and may_readers_know_if_reachable(state, repo, reader_repo)


def may_readers_know_if_reachable(state: State, repo: RepoId, reader_repo: RepoId) -> bool:
    """Return whether the readers of ``reader_repo`` may know of ``repo``, assuming that the token reaches it.

    The result is False if ecos does not know one of the two repositories.
    """
    repository = state.repositories.get(repo)
    reader_repository = state.repositories.get(reader_repo)
    if repository is None or reader_repository is None:
        return False
    return may_name_repository(repository.snapshot, reader_repository.snapshot, state.policy, state.repositories)


def may_link_items(state: State, item: IssueId, other: IssueId) -> bool:
    """Return whether ``/ecos link`` in the thread of ``item`` could name ``other``."""
    return (
        item in state.items
        and other in state.items
        and may_readers_know(state, other.repo, item.repo)
        and state.repositories[item.repo].installation is not None
    )


def find_replies_naming_hidden_repos(item: IssueId, state: State) -> tuple[CommentId, ...]:
    """Return ecos's replies in the thread of ``item`` that name a repository which its readers may no longer
    know of.
    """
    return tuple(
        reply.comment
        for reply in state.posted_replies.get(item, ())
        if not all(may_readers_know(state, repo, item.repo) for repo in reply.names)
    )
