"""The plan files that were found, as data for ``ecos scan`` and the dashboard."""

from collections.abc import Collection, Iterator
from typing import Any
from urllib.parse import quote

from bot.features.plan_finder.facts import FILE_LISTS, FileList
from bot.record.text import TextLookup
from bot.state.model import State
from bot.vocabulary import RepoId, RepoName


def list_files(
    state: State, repos: Collection[RepoId], words: TextLookup
) -> list[tuple[RepoId, str]]:
    """Return the repository and the path of each file. The repository with the latest push comes first."""
    lists = _find_lists(state, repos)
    return [(repo, path) for repo, files in lists for path in files.read_paths(words)]


def describe_file(repo: RepoName, path: str, pages: str) -> dict[str, Any]:
    """``pages``: GitHub's address."""
    return {"repository": str(repo), "path": path, "url": f"{pages}/{repo}/blob/HEAD/{quote(path)}"}


def list_gaps(state: State, repos: Collection[RepoId]) -> list[dict[str, str]]:
    """Return the repositories whose lists may lack files, each with the reason."""
    return [
        {"repository": str(state.repositories[repo].snapshot.name), "reason": files.gap.value}
        for repo, files in _find_lists(state, repos)
        if files.gap
    ]


def _find_lists(state: State, repos: Collection[RepoId]) -> Iterator[tuple[RepoId, FileList]]:
    """The table also has repositories that have left, and those that a viewer's state hides."""
    lists = FILE_LISTS.of(state)
    for repo in sorted(lists, key=lambda repo: (-lists[repo].pushed_at, repo)):
        home = state.repositories.get(repo)
        if repo in repos and home is not None and home.installation is not None:
            yield repo, lists[repo]
