"""Learns from the pages of the base how a repository's links resolve, and resolves links in that way."""

import bisect
import posixpath
from collections.abc import Collection, Iterator, Mapping
from functools import cache, cached_property

from bot.toolchains.file_checks.file_kinds import has_binary_suffix
from bot.toolchains.file_checks.file_tree import FileTree, fold_name, iter_parents, join_link
from bot.toolchains.file_checks.link_targets import Link
from bot.toolchains.file_checks.text_file import get_suffix, is_markdown

_SAMPLE_PAGES = 100
"""About so many pages are read near the changed ones, and as many again from the whole repository."""
_NOTEBOOK_MARKS = (".obsidian", ".foam", ".logseq", ".zk")
"""With such a folder, a tool for notes marks the folder above it as its own. It finds a note by its name."""
_SITE_ROOT_MARK = "_sidebar.md"
"""docsify reads each link from the folder of this file."""
_SITE_ROOTS = ("", "static", "public", ".vuepress/public")
"""The folders whose files a site serves from its root, seen from a folder above the page."""
_MIN_SHARE_OF_HABIT = 0.2
_COUNT_OF_HABIT = 10
"""A way of linking is a habit if it has this share among the links that tell the ways apart, or so many links."""
_MIN_SHARE_OF_UNWRITTEN = 0.05
_MIN_UNWRITTEN = 3
"""Fewer notes that are linked and not written are mistakes."""


def choose_sample(base: FileTree, checked: Collection[str]) -> list[str]:
    """Choose the pages of ``base`` from which to learn the conventions for the pages ``checked``."""
    pages = sorted(filter(is_markdown, base.is_opaque_by_path))
    positions = sorted(bisect.bisect_left(pages, path) for path in checked)[:: len(checked) // _SAMPLE_PAGES + 1]
    reach = _SAMPLE_PAGES // (2 * len(positions))
    near = (page for position in positions for page in pages[max(position - reach, 0) : position + reach + 1])
    return list(dict.fromkeys((*near, *pages[:: len(pages) // _SAMPLE_PAGES + 1])))


class LinkConventions:
    """How the links of a repository resolve. Each rule is learned when a link first needs it."""

    def __init__(self, before: FileTree, after: FileTree, links_by_page: Mapping[str, Collection[Link]]) -> None:
        """``links_by_page`` is a sample of the links in ``before``."""
        self._before = before
        self._trees = (before, after)
        self._sample = [(page, link) for page, links in links_by_page.items() for link in links]
        self._is_site_root = cache(self._learn_site_root)
        self._find_notebook = cache(self._search_notebook)
        self._has_many_unwritten = cache(self._learn_unwritten)

    def leads_somewhere(self, tree: FileTree, page: str, link: Link) -> bool:
        """Return whether ``link`` in ``page`` leads to a file of ``tree``."""
        if link.is_wiki:
            return self._leads_by_name(tree, page, link.path)
        return _leads_on_any_site(tree, page, link.path) or self.leads_by_habit(tree, page, link.path)

    def leads_by_habit(self, tree: FileTree, page: str, link: str) -> bool:
        """Return whether ``link`` in ``page`` leads to a file from a site's root or by name, as other links here do."""
        roots = (*iter_parents(page), "")[1:]
        if any(self._is_site_root(root) and _leads_from_root(tree, root, link) for root in roots):
            return True
        return self._links_by_name(page) and self._leads_by_name(tree, page, link)

    def may_lead_nowhere(self, page: str, link: Link) -> bool:
        """Return whether the base shows that a new ``link`` in ``page`` need not name a file."""
        notebook = self._get_notebook(page)
        if link.is_wiki and notebook is None and not self._wiki_link_count:
            return True
        if link.is_wiki or self._links_by_name(page):
            return self._is_known_as_missing(link) or self._has_many_unwritten(notebook, has_binary_suffix(link.path))
        # A site may give a word a meaning, as that of a page from elsewhere.
        return link.path.isalpha() and link.path.islower() and self._is_known_as_missing(link)

    def _is_known_as_missing(self, link: Link) -> bool:
        return _name_page(link) in self._missing_names

    def _links_by_name(self, page: str) -> bool:
        return self._get_notebook(page) is not None or self._has_links_by_name

    def _get_notebook(self, page: str) -> str | None:
        return self._find_notebook(page.rpartition("/")[0])

    def _search_notebook(self, start: str) -> str | None:
        """Return the nearest folder, from ``start`` upwards, that a tool for notes has marked as its own."""
        for folder in (start, *iter_parents(start), ""):
            marks = (posixpath.join(folder, mark) for mark in _NOTEBOOK_MARKS)
            if any(mark in tree.folders for mark in marks for tree in self._trees):
                return folder
        return None

    def _leads_by_name(self, tree: FileTree, page: str, link: str) -> bool:
        name = join_link(page, link) if link.startswith(("./", "../")) else link.strip("/")
        if (notebook := self._get_notebook(page)) is not None:
            return any(tree.iter_files_named(name, notebook))
        # Without a mark, each top folder may be a vault of its own, as for each language. So a namesake that another
        # one had before does not stand in for a note that has gone from the page's own.
        top_folder = page.partition("/")[0]
        paths = tree.iter_files_named(name, "")
        if any(self._before.iter_files_named(name, top_folder)):
            return any(path.startswith(f"{top_folder}/") or not self._before.has_path(path) for path in paths)
        return any(paths)

    @cached_property
    def _wiki_link_count(self) -> int:
        """How many wiki links outside of notebooks lead to a file."""
        return sum(link.is_wiki and self._leads_by_name(self._before, page, link.path) for page, link in self._plain)

    @cached_property
    def _plain(self) -> list[tuple[str, Link]]:
        """The links of the pages that are in no notebook."""
        return [(page, link) for page, link in self._sample if self._get_notebook(page) is None]

    @cached_property
    def _astray(self) -> list[tuple[str, str]]:
        """The page and the target of each Markdown link that needs a habit to lead anywhere."""
        links = ((page, link.path) for page, link in self._plain if not link.is_wiki)
        return [(page, link) for page, link in links if not _leads_on_any_site(self._before, page, link)]

    def _iter_relative_links(self) -> Iterator[tuple[str, str]]:
        """Yield the page and the target of each link that leads from its page's folder to a file."""
        for page, (link, is_wiki) in self._plain:
            if not is_wiki and not link.startswith("/") and self._before.has_page(join_link(page, link)):
                yield page, link

    @cached_property
    def _has_links_by_name(self) -> bool:
        names = ((page, link) for page, link in self._astray if "/" not in link)
        count = self._wiki_link_count + sum(self._leads_by_name(self._before, page, link) for page, link in names)
        return _is_habit(count, (link for _, link in self._iter_relative_links() if "/" in link.removeprefix("./")))

    def _learn_site_root(self, root: str) -> bool:
        if any(posixpath.join(root, _SITE_ROOT_MARK) in tree.is_opaque_by_path for tree in self._trees):
            return True
        start = posixpath.join(root, "")
        count = sum(
            page.startswith(start) and _leads_from_root(self._before, root, link) for page, link in self._astray
        )
        links = (link for page, link in self._iter_relative_links() if page.startswith(start))
        return _is_habit(count, (link for link in links if not _leads_from_root(self._before, root, link)))

    def _learn_unwritten(self, notebook: str | None, is_attachment: bool) -> bool:
        """Return whether many links in ``notebook`` lead to notes that are not written, or to files outside of git."""
        links = [
            (page, link)
            for page, link in self._sample
            if self._get_notebook(page) == notebook and has_binary_suffix(link.path) == is_attachment
            if link.is_wiki or self._links_by_name(page)
        ]
        dead = [link.path for page, link in links if not self.leads_somewhere(self._before, page, link)]
        return len(set(dead)) >= _MIN_UNWRITTEN and len(dead) >= _MIN_SHARE_OF_UNWRITTEN * len(links)

    @cached_property
    def _missing_names(self) -> set[str]:
        """What the base links to although it has no such file."""
        return {_name_page(link) for page, link in self._sample if not self.leads_somewhere(self._before, page, link)}


def is_page_style(link: str) -> bool:
    """Return whether ``link`` looks like the address of a generated page."""
    return get_suffix(link) in ("", "html", "htm")


def _name_page(link: Link) -> str:
    return fold_name(link.path).removesuffix(".md")


def _is_habit(count: int, other_links: Iterator[str]) -> bool:
    """Return whether ``count`` links that resolve in one way are a habit beside ``other_links``, which do not."""
    return count >= _COUNT_OF_HABIT or (count > 0 and count >= _MIN_SHARE_OF_HABIT * (count + len([*other_links])))


def _leads_from_root(tree: FileTree, root: str, link: str) -> bool:
    return tree.has_page(join_link(f"{root}/", link))


def _leads_on_any_site(tree: FileTree, page: str, link: str) -> bool:
    """Return whether ``link`` in ``page`` leads somewhere on GitHub, or as site generators commonly read it."""
    destinations = [join_link(page, link)]
    if link.startswith("/"):
        roots = (posixpath.join(folder, root) for folder in (*iter_parents(page), "") for root in _SITE_ROOTS)
        destinations += [posixpath.join(root, destinations[0]) for root in roots]
    elif is_page_style(link) or (not is_markdown(link) and not tree.has_page(destinations[0]) and tree.has_site):
        # A site may serve ``a.md`` as the folder ``a/``.
        destinations.append(join_link(f"{posixpath.splitext(page)[0]}/", link))
    return any(map(tree.has_page, destinations))
