"""Decides which relative links of a Markdown file newly lead nowhere, on GitHub and on a generated site."""

import posixpath
import re
from collections.abc import Collection, Iterator, Mapping
from functools import cached_property

from bot.toolchains.file_checks.link_targets import TARGET, parse_link_path
from bot.toolchains.file_checks.text_file import BeyondLimits, TextFile, get_suffix

MAX_LINKS = 50_000
"""The number of different targets above which a file is not checked."""
_PAGE_ENDINGS = (".md", ".mdx", ".markdown", ".rst", ".html", ".ipynb")
_INDEX_NAMES = ("README", "_index")
_SITE_ROOTS = ("", "static", "public", ".vuepress/public")
"""The folders whose files a site serves from its root, seen from a folder above the page."""
_PLACEHOLDER = re.compile(r"[{}<>$*|]|^[@~:%]|\.\.\.|\u2026")
_GITHUB_FORM = re.compile(r"(?i)(?:^|/)(?:issue|pull_request)_template[./]")
"""Their text is shown at another address than the file."""


class FileTree:
    """The paths of one commit."""

    def __init__(self, is_opaque_by_path: Mapping[str, bool]) -> None:
        self.is_opaque_by_path = is_opaque_by_path
        """For each file, whether it is a symbolic link or a submodule, below which any path may exist."""

    @cached_property
    def folders(self) -> set[str]:
        parents = {path.rpartition("/")[0] for path in self.is_opaque_by_path}
        return {".", *parents, *(folder for parent in parents for folder in _iter_parents(parent))}

    def has_path(self, path: str) -> bool:
        if path in self.is_opaque_by_path or path in self.folders:
            return True
        return any(map(self.is_opaque_by_path.get, _iter_parents(path)))

    def has_page(self, path: str) -> bool:
        """Return whether ``path`` exists, or a site generator makes it from a file that does."""
        page = re.sub(r"\.html?\Z", "", path)
        folder, name = posixpath.split(page)
        pages = [page, *(posixpath.join(folder, index) for index in _INDEX_NAMES if name == "index")]
        sources = (page + ending for page in pages for ending in _PAGE_ENDINGS)
        return self.has_path(path) or any(source in self.is_opaque_by_path for source in sources)


class LinkCheck:
    """Holds links against the paths before and after a change."""

    def __init__(self, before: FileTree, after: FileTree) -> None:
        self._before = before
        self._after = after

    @cached_property
    def _gone_stems(self) -> Collection[str] | None:
        """How links to what has gone can end, or None if they can end in any way."""
        files = self._before.is_opaque_by_path
        gone_files = files.keys() - self._after.is_opaque_by_path.keys()
        if any(files[path] for path in gone_files):
            return None
        stems = set(map(_get_stem, gone_files | (self._before.folders - self._after.folders)))
        return stems if stems.isdisjoint(_INDEX_NAMES) else {*stems, "index"}

    def find_dead_targets(self, old: TextFile | None, new: TextFile) -> set[str]:
        """Return the targets in ``new`` that lead nowhere, and were not dead in ``old``. Raises BeyondLimits.

        They may stand in code or comments.
        """
        links = _list_links(new.text)
        if old == new and (stems := self._gone_stems) is not None:
            links = {target: link for target, link in links.items() if _get_stem(link) in stems}
        missing = {target: link for target, link in links.items() if not self._after.has_path(_join(new.path, link))}
        if not missing:
            return set()
        old_path = old.path if old else new.path
        old_links = set(_list_links(old.text).values()) if old else set()
        old_destinations = {_join(old_path, link): link for link in old_links}
        dead = set()
        for target, link in missing.items():
            old_link = link if link in old_links else old_destinations.get(_join(new.path, link))
            if self._is_newly_dead(old_path, old_link, new.path, link):
                dead.add(target)
        return dead

    def _is_newly_dead(self, old_path: str, old_link: str | None, path: str, link: str) -> bool:
        if old_link is None:
            return self._can_judge(path, link) and not _leads_to_page(self._after, path, link)
        if self._before.has_path(_join(old_path, old_link)):  # It was written for GitHub, and not for a site.
            return not self._after.has_page(_join(path, link))
        return _leads_to_page(self._before, old_path, old_link) and not _leads_to_page(self._after, path, link)

    def _can_judge(self, path: str, link: str) -> bool:
        """Return whether the new ``link`` in the file ``path`` is meant to name a file of the repository."""
        destination = _join(path, link)
        if destination.partition("/")[0] == ".." or _PLACEHOLDER.search(link) or _GITHUB_FORM.search(path):
            return False
        is_route = link.startswith("/") and _is_page_style(link)
        return not is_route or destination.partition("/")[0] in self._after.folders


def _list_links(text: str) -> dict[str, str]:
    """Return the path of each relative target in ``text``. Raises BeyondLimits."""
    targets = set(TARGET.findall(text))
    if len(targets) > MAX_LINKS:
        raise BeyondLimits
    return {target: link for target in targets if (link := parse_link_path(target))}


def _leads_to_page(tree: FileTree, path: str, link: str) -> bool:
    """Return whether ``link`` in the file ``path`` leads somewhere by any convention of site generators."""
    destinations = [_join(path, link)]
    if link.startswith("/"):
        roots = (posixpath.join(folder, root) for folder in (*_iter_parents(path), "") for root in _SITE_ROOTS)
        destinations += [posixpath.join(root, destinations[0]) for root in roots]
    elif _is_page_style(link):  # A site may serve ``a.md`` as the folder ``a/``.
        destinations.append(_join(f"{posixpath.splitext(path)[0]}/", link))
    return any(map(tree.has_page, destinations))


def _is_page_style(link: str) -> bool:
    return get_suffix(link) in ("", "html", "htm")


def _join(path: str, link: str) -> str:
    """Return the path from the root that ``link`` in the file ``path`` names."""
    return posixpath.normpath(posixpath.join(path.rpartition("/")[0], link).lstrip("/"))


def _get_stem(path: str) -> str:
    return path.rstrip("/.").rpartition("/")[2].partition(".")[0]


def _iter_parents(path: str) -> Iterator[str]:
    while path := path.rpartition("/")[0]:
        yield path
