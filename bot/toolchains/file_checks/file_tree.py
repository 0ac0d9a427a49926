"""Answers questions about the paths of one commit."""

import posixpath
import re
import unicodedata
from collections import defaultdict
from collections.abc import Iterator, Mapping
from functools import cached_property

from bot.toolchains.file_checks.text_file import MARKDOWN_SUFFIXES
from bot.toolchains.project_folders import list_parents

INDEX_NAMES = ("README", "_index")
_PAGE_ENDINGS = (".md", ".mdx", ".markdown", ".rst", ".html", ".ipynb")
_SITE_SETTINGS = re.compile(
    r"(?:^|/)(?:mkdocs\.ya?ml|_config\.yml|(?:book|hugo)\.toml|docusaurus\.config\.\w+|\.v(?:ite|ue)press/config\.\w+)$"
)


class FileTree:
    """The paths of one commit."""

    def __init__(self, is_opaque_by_path: Mapping[str, bool]) -> None:
        self.is_opaque_by_path = is_opaque_by_path
        """For each file, whether it is a symbolic link or a submodule, below which any path may exist."""

    @cached_property
    def folders(self) -> set[str]:
        parents = {path.rpartition("/")[0] for path in self.is_opaque_by_path}
        return {".", *parents, *(folder for parent in parents for folder in list_parents(parent)[:-1])}

    @cached_property
    def has_site(self) -> bool:
        """Whether the repository has the settings of a site generator."""
        return any(map(_SITE_SETTINGS.search, self.is_opaque_by_path))

    @cached_property
    def _paths_by_name(self) -> Mapping[str, list[str]]:
        paths = defaultdict(list)
        for path in self.is_opaque_by_path:
            paths[fold_name(path.rpartition("/")[2])].append(path)
        return paths

    def has_path(self, path: str) -> bool:
        if path in self.is_opaque_by_path or path in self.folders:
            return True
        end = path.find("/")
        while end > 0 and path[:end] in self.folders:
            end = path.find("/", end + 1)
        return end > 0 and self.is_opaque_by_path.get(path[:end], False)

    def has_page(self, path: str) -> bool:
        """Return whether ``path`` exists, or a site generator makes it from a file that does."""
        page = re.sub(r"\.html?\Z", "", path)
        folder, name = posixpath.split(page)
        pages = [page, *(posixpath.join(folder, index) for index in INDEX_NAMES if name == "index")]
        sources = (page + ending for page in pages for ending in _PAGE_ENDINGS)
        return self.has_path(path) or any(source in self.is_opaque_by_path for source in sources)

    def iter_files_named(self, name: str, folder: str) -> Iterator[str]:
        """Yield the files below ``folder`` whose paths end in ``name``, in any case. A page needs no suffix.

        Tools for notes do not look into hidden folders, such as their trash.
        """
        start = posixpath.join(folder, "")
        for suffix in ("", *MARKDOWN_SUFFIXES):
            ending = fold_name(f"/{name}{suffix}")
            for path in self._paths_by_name.get(ending.rpartition("/")[2], ()):
                folded = fold_name(f"/{path}") if path.startswith(start) else ""
                if folded.endswith(ending) and "/." not in folded.removesuffix(ending)[len(start) :]:
                    yield path

    def iter_folders_with(self, relative_path: str) -> Iterator[str]:
        """Yield the folders, other than the root, that have a file at ``relative_path``."""
        for path in self._paths_by_name.get(fold_name(relative_path.rpartition("/")[2]), ()):
            if path.endswith(f"/{relative_path}"):
                yield path.removesuffix(f"/{relative_path}")

    def list_neighbours(self, folder: str, suffix: str, max_count: int) -> list[str]:
        """List files with ``suffix``: those in ``folder``, or else below the nearest folder that has several."""
        files = self.is_opaque_by_path.items()
        alike = [path for path, is_opaque in files if path.lower().endswith(f".{suffix}") and not is_opaque]
        found = [path for path in alike if path.rpartition("/")[0] == folder]
        for parent in list_parents(f"{folder}/")[:-1]:
            if not found and len(below := [path for path in alike if path.startswith(f"{parent}/")]) > 1:
                found = below
        return found[:: len(found) // max_count + 1]


def fold_name(name: str) -> str:
    """Return ``name`` as tools for notes compare it. macOS writes an accent as a character of its own."""
    return unicodedata.normalize("NFC", name).lower()


def join_link(path: str, link: str) -> str:
    """Return the path from the root that ``link`` in the file ``path`` names."""
    return posixpath.normpath(posixpath.join(path.rpartition("/")[0], link).lstrip("/"))
