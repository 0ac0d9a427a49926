"""Commits and their files. Each repository begins with its default branch; pull requests bring the others."""

import hashlib
from collections.abc import Iterator, Mapping
from copy import replace
from dataclasses import dataclass
from graphlib import TopologicalSorter
from typing import Literal

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import IssueId, RepoId
from bot.lab.sandbox.model.git import Signature
from bot.lab.sandbox.model.records import Commit, Ref, Repository, Stamp
from bot.lab.sandbox.model.refusal import unfit
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.model.tree import Entry, Mode, Tree

Files = Mapping[str, bytes | Entry | None]
"""New contents or whole entries by path; None removes a file."""
FileStatus = Literal["added", "modified", "removed"]


@dataclass(frozen=True, slots=True)
class Draft:
    """A commit on top of ``parent``. Its id is made from ``seed``, so that it does not depend on other branches."""

    repo: RepoId
    parent: str | None
    branch: str
    seed: str
    files: Files
    message: str
    pull: IssueId | None = None


def commit(store: Store, author: Stamp, draft: Draft) -> tuple[Store, Commit]:
    tree = read_tree(store, draft.parent)
    entries = {path: _build_entry(new, tree.get(path)) for path, new in draft.files.items()}
    for path, entry in entries.items():
        if entry is not None:
            tree = tree.set(path, entry)
        elif path in tree:
            tree = tree.delete(path)
    sha = sha_of(draft.seed)
    if store.git is not None:
        signed = Signature(store.users[author.by].login, author.at, draft.message)
        sha = store.git.commit(draft.repo, draft.parent, entries, signed)
    made = Commit(sha, draft.parent, draft.repo, draft.branch, tree, draft.message, author, draft.pull)
    return replace(store, commits=store.commits.set(sha, made)), made


def _build_entry(new: bytes | Entry | None, old: Entry | None) -> Entry | None:
    if not isinstance(new, bytes):
        return new
    is_executable = old is not None and old.mode is Mode.EXECUTABLE
    return Entry(new, Mode.EXECUTABLE if is_executable else Mode.FILE)


def read_tree(store: Store, sha: str | None) -> Tree:
    """Return the tree of a commit. It is empty if the store does not hold the commit."""
    known = store.commits.get(sha or "")
    return Map() if known is None else known.tree


def sha_of(seed: str) -> str:
    return hashlib.sha1(seed.encode(), usedforsecurity=False).hexdigest()


def tip(store: Store, repo: RepoId) -> str:
    """The newest commit of the default branch. That of a new repository is empty."""
    name = store.default_branch(repo)
    return store.tips.get(Ref(repo, name)) or _name_empty_commit(store, repo)


def _name_empty_commit(store: Store, repo: RepoId) -> str:
    """Return the id of the commit with which a repository begins. The store does not hold it."""
    return sha_of(f"{repo}/{store.default_branch(repo)}")


def tip_of(store: Store, ref: Ref) -> str | None:
    """The newest commit of a branch; None if there is no such branch."""
    return tip(store, ref.repo) if is_default(store, ref) else store.tips.get(ref)


def is_default(store: Store, ref: Ref) -> bool:
    return ref == Ref(ref.repo, store.default_branch(ref.repo))


def parting(store: Store, head: str, base: str) -> str:
    """The newest commit that both come from."""
    both = ancestry(store, head) & ancestry(store, base)
    if not both:
        raise unfit("PullRequest", "The branches have no history in common")
    return min(both - {parent for sha in both for parent in _parents(store, sha)})


def ancestry(store: Store, sha: str) -> set[str]:
    """The commit, and all that it comes from."""
    seen: set[str] = set()
    newest = {sha}
    while newest:
        seen |= newest
        newest = {parent for one in newest for parent in _parents(store, one)} - seen
    return seen


def sort_oldest_first(store: Store, commits: set[str]) -> list[str]:
    """Sort ``commits`` so that each comes after its parents."""
    parents = {sha: [*_parents(store, sha)] for sha in sorted(commits)}
    return [sha for sha in TopologicalSorter(parents).static_order() if sha in commits]


def _parents(store: Store, sha: str) -> Iterator[str]:
    known = store.commits.get(sha)
    return filter(None, (known.parent, known.merges) if known else ())


def found(store: Store, repo: Repository, ref: str) -> Commit | None:
    """The commit that a SHA or the name of a branch means; None if the repository does not have it."""
    ref = ref.removeprefix("refs/").removeprefix("heads/")
    if ref in ("HEAD", repo.default_branch):
        ref = tip(store, repo.id)
    if ref in (tip(store, repo.id), _name_empty_commit(store, repo.id)):
        empty = Commit(ref, None, repo.id, repo.default_branch, Map(), "", Stamp(repo.owner, repo.created_at))
        return store.commits.get(empty.sha, empty)
    known = store.commits.get(store.tips.get(Ref(repo.id, ref), ref))
    if known is None or known.repo == repo.id:
        return known
    # Repositories from one template or origin share commits, and the store holds each only once.
    tips = (sha for branch, sha in store.tips.items() if branch.repo == repo.id)
    return replace(known, repo=repo.id) if any(known.sha in ancestry(store, sha) for sha in tips) else None


def changes(store: Store, before: str | None, after: str) -> dict[str, FileStatus]:
    """What happened to each file between two commits."""
    old = read_tree(store, before)
    new = read_tree(store, after)
    made: dict[str, FileStatus] = {}
    for path in sorted({*old, *new}):
        if path not in old:
            made[path] = "added"
        elif path not in new:
            made[path] = "removed"
        elif old[path] != new[path]:
            made[path] = "modified"
    return made
