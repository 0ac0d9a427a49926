"""Presents the plan files that were found as data for ``ecos scan`` and the dashboard."""

from collections.abc import Collection, Iterator
from typing import TypedDict
from urllib.parse import quote

from bot.basics.vocabulary import RepoId
from bot.features.upkeep.plan_finder.facts import FILE_LISTS, FileList
from bot.record.snapshots import RepositorySnapshot
from bot.record.text import TextLookup
from bot.state.base_branches import find_configured_base
from bot.state.model import State


class PlanFileLink(TypedDict):
    """A plan file with its address on GitHub."""

    repository: str
    path: str
    url: str


class FileListGap(TypedDict):
    """A repository whose list of plan files may be incomplete."""

    repository: str
    reason: str


def list_plan_files(state: State, repos: Collection[RepoId], words: TextLookup) -> list[tuple[RepoId, str]]:
    """Return the repository and the path of each plan file. The repository with the latest push comes first."""
    lists = _find_file_lists(state, repos)
    return [(repo, path) for repo, files in lists for path in files.read_paths(words)]


def describe_plan_file(repository: RepositorySnapshot, path: str, state: State, github_url: str) -> PlanFileLink:
    """Return the repository, the path and the web address of a plan file. ``github_url`` is the address of
    GitHub's site.
    """
    name = str(repository.name)
    branch = find_configured_base(state, repository.id) or "HEAD"
    return {"repository": name, "path": path, "url": f"{github_url}/{name}/blob/{quote(branch)}/{quote(path)}"}


def list_incomplete_repositories(state: State, repos: Collection[RepoId]) -> list[FileListGap]:
    """Return the repositories whose lists of plan files may be incomplete, each with the reason."""
    return [
        {"repository": str(state.repositories[repo].snapshot.name), "reason": files.gap.value}
        for repo, files in _find_file_lists(state, repos)
        if files.gap
    ]


def _find_file_lists(state: State, repos: Collection[RepoId]) -> Iterator[tuple[RepoId, FileList]]:
    """Yield each served repository among ``repos`` with its list of plan files, the latest push first.

    The table also has repositories that have left, and those that a viewer's state hides. They are skipped.
    """
    lists = FILE_LISTS.of(state)
    for repo in sorted(lists, key=lambda repo: (-lists[repo].pushed_at, repo)):
        repository = state.repositories.get(repo)
        if repo in repos and repository is not None and repository.installation is not None:
            yield repo, lists[repo]
