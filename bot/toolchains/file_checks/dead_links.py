"""Decides which relative links of a Markdown file newly lead nowhere, on GitHub and on a generated site."""

import posixpath
import re
from collections.abc import Collection, Iterator, Mapping
from functools import cached_property
from itertools import islice

from bot.toolchains.file_checks.link_targets import TARGET, parse_link_path
from bot.toolchains.file_checks.text_file import BeyondLimits, TextFile, get_suffix, is_markdown

MAX_LINKS = 50_000
"""The number of links above which a file is not checked."""
_MAX_SEARCHED_WORDS = 20
"""Searching a text for more words takes longer than listing its links."""
_PAGE_ENDINGS = (".md", ".mdx", ".markdown", ".rst", ".html", ".ipynb")
_INDEX_NAMES = ("README", "_index")
_SITE_ROOTS = ("", "static", "public", ".vuepress/public")
"""The folders whose files a site serves from its root, seen from a folder above the page."""
_SITE_SETTINGS = re.compile(
    r"(?:^|/)(?:mkdocs\.ya?ml|_config\.yml|(?:book|hugo)\.toml|docusaurus\.config\.\w+|\.v(?:ite|ue)press/config\.\w+)$"
)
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

    @cached_property
    def has_site(self) -> bool:
        """Whether the repository has the settings of a site generator."""
        return any(map(_SITE_SETTINGS.search, self.is_opaque_by_path))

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

    @cached_property
    def gone_words(self) -> Collection[str]:
        """Words of which each link to what has gone has one, however it is encoded. Any text has the empty one."""
        if self._gone_stems is None or len(self._gone_stems) > _MAX_SEARCHED_WORDS:
            return [""]
        return {max(re.split(r"[^a-zA-Z0-9]", stem), key=len) for stem in self._gone_stems}

    def find_dead_targets(self, old: TextFile | None, new: TextFile) -> set[str]:
        """Return the targets in ``new`` that lead nowhere, and were not dead in ``old``. Raises BeyondLimits.

        They may stand in code or comments.
        """
        if old == new and not any(word in new.text for word in self.gone_words):
            return set()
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
        if self._before.has_path(_join(old_path, old_link)):  # It worked on GitHub, which adds no suffix.
            return not (self._after.has_page(_join(path, link)) and self._after.has_site)
        return _leads_to_page(self._before, old_path, old_link) and not _leads_to_page(self._after, path, link)

    def _can_judge(self, path: str, link: str) -> bool:
        """Return whether the new ``link`` in the file ``path`` is meant to name a file of the repository."""
        destination = _join(path, link)
        if destination.partition("/")[0] == ".." or _PLACEHOLDER.search(link) or _GITHUB_FORM.search(path):
            return False
        if not _is_page_style(link):
            return True
        # A site may have parts that come from elsewhere.
        if link.startswith("/"):
            return destination.partition("/")[0] in self._after.folders
        leaves_site = link.startswith("../") and (posixpath.dirname(destination) or ".") not in self._after.folders
        return not (leaves_site and self._after.has_site)


def _list_links(text: str) -> dict[str, str]:
    """Return the path of each relative target in ``text``. Raises BeyondLimits."""
    # ``findall`` would keep other threads waiting.
    targets = [match[1] for match in islice(TARGET.finditer(text), MAX_LINKS + 1)]
    if len(targets) > MAX_LINKS:
        raise BeyondLimits
    return {target: link for target in targets if (link := parse_link_path(target))}


def _leads_to_page(tree: FileTree, path: str, link: str) -> bool:
    """Return whether ``link`` in the file ``path`` leads somewhere by any convention of site generators."""
    destinations = [_join(path, link)]
    if link.startswith("/"):
        roots = (posixpath.join(folder, root) for folder in (*_iter_parents(path), "") for root in _SITE_ROOTS)
        destinations += [posixpath.join(root, destinations[0]) for root in roots]
    elif _is_page_style(link) or (
        not is_markdown(link) and tree.has_site
    ):  # A site may serve ``a.md`` as the folder ``a/``.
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
