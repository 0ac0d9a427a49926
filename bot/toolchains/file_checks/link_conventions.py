"""Learns from the pages of the base how a repository's links resolve, and resolves links in that way."""

import bisect
import posixpath
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import cache, cached_property
from typing import NamedTuple

from bot.toolchains.file_checks.file_kinds import has_binary_suffix
from bot.toolchains.file_checks.file_tree import FileTree, fold_name, join_link
from bot.toolchains.file_checks.link_targets import Link
from bot.toolchains.file_checks.text_file import get_suffix, is_markdown
from bot.toolchains.project_folders import list_parents

_SAMPLE_PAGES = 100
"""About so many pages are read near the changed ones, and as many again from the whole repository."""
_VAULT_MARKS = (".obsidian", ".foam", ".zk")
"""With such a folder, a tool for notes marks the folder above it as its vault, in which it finds a note by name."""
_SITE_ROOT_MARKS = ("_sidebar.md", ".nojekyll")
"""docsify reads each link from the folder of these files."""
_SITE_ROOTS = ("", "static", "public", ".vuepress/public")
"""The folders whose files a site serves from its root, seen from a folder above the page."""
_MIN_SHARE_OF_HABIT = 0.2
_COUNT_OF_HABIT = 10
"""A way of linking is a habit if it has this share among the links that tell the ways apart, or so many links."""
_MIN_SHARE_OF_MISSING = 0.05
_MIN_REPETITIONS = 3
"""Fewer links may all be mistakes."""

_Sample = list[tuple[str, Link]]
"""Links of the base, each after the path of its page."""


class _Overlay(NamedTuple):
    """A ``folder`` whose files a site serves beside those of ``root``, as MkDocs does with ``theme.custom_dir``."""

    root: str
    folder: str


def choose_sample(base: FileTree, checked: Collection[str]) -> list[str]:
    """Choose the pages of ``base`` from which to learn the conventions for the pages ``checked``."""
    pages = sorted(filter(is_markdown, base.is_opaque_by_path))
    positions = sorted(bisect.bisect_left(pages, path) for path in checked)[:: len(checked) // _SAMPLE_PAGES + 1]
    reach = _SAMPLE_PAGES // (2 * len(positions))
    near = (page for position in positions for page in pages[max(position - reach, 0) : position + reach + 1])
    return list(dict.fromkeys((*near, *pages[:: len(pages) // _SAMPLE_PAGES + 1])))


class LinkConventions:
    """How the links of a repository resolve. Each rule is learned when a link first needs it."""

    def __init__(
        self,
        before: FileTree,
        after: FileTree,
        links_by_page: Mapping[str, Collection[Link]],
        check_time: Callable[[], None],
    ) -> None:
        """``links_by_page`` is a sample of ``before``. ``check_time`` is called often, and ends a search by raising."""
        self._before = before
        self._after = after
        self._sample = [(page, link) for page, links in links_by_page.items() for link in links]
        self._check_time = check_time
        self._count_links_from_root = cache(self._learn_site_root)
        self._find_vault = cache(self._search_vault)
        self._are_many_missing = cache(self._learn_missing)

    def leads_somewhere(self, tree: FileTree, page: str, link: Link) -> bool:
        """Return whether ``link`` in ``page`` leads to a file of ``tree``."""
        self._check_time()
        if not link.is_wiki and (
            _leads_on_any_site(tree, page, link.path) or self._leads_by_habit_of_site(tree, page, link.path, 1)
        ):
            return True
        return self._is_by_name(page, link) and any(self._iter_namesakes(tree, page, link.path))

    def follows_move(self, page: str, target: str, old_destination: str) -> bool:
        """Return whether ``target``, which no longer leads to its file as on GitHub, still does in another way.

        That takes a firm habit, and no file that was there before stands in for the one at ``old_destination``.
        """
        self._check_time()
        if self._leads_by_habit_of_site(self._after, page, target, _MIN_REPETITIONS):
            return True
        if self._get_vault(page) is None and self._count_of_links_by_name < _MIN_REPETITIONS:
            return False
        namesakes = self._iter_namesakes(self._after, page, target)
        return any(path == old_destination or not self._before.has_path(path) for path in namesakes)

    def may_lead_nowhere(self, page: str, link: Link) -> bool:
        """Return whether the base shows that a new ``link`` in ``page`` need not name a file."""
        vault = self._get_vault(page)
        if link.is_wiki and vault is None and not self._count_of_wiki_links:
            return True
        # A site may give a word a meaning, as that of a page from elsewhere.
        is_word = link.path.isalpha() and link.path.islower()
        if (is_word or self._is_by_name(page, link)) and _name_page(link) in self._missing_names:
            return True
        kind = self._classify(page, link)
        return bool(kind) and self._are_many_missing(vault, kind)

    def _classify(self, page: str, link: Link) -> str:
        """Name the kind of ``link``, if a repository may have many such that lead to no file."""
        if self._is_by_name(page, link):  # A note may be unwritten, and an attachment outside of git.
            return "attachment" if has_binary_suffix(link.path) else "note"
        is_address = link.path.startswith("/") or is_page_style(link.path)
        return "address" if is_address and self._after.has_site else ""  # A site may compute its addresses.

    def _is_by_name(self, page: str, link: Link) -> bool:
        return link.is_wiki or self._get_vault(page) is not None or self._count_of_links_by_name > 0

    def _get_vault(self, page: str) -> str | None:
        return self._find_vault(page.rpartition("/")[0])

    def _search_vault(self, start: str) -> str | None:
        """Return the nearest folder, from ``start`` upwards, that a tool for notes has marked as its own."""
        folders = (start, *list_parents(start))
        return next((folder for folder in folders if self._has_mark(folder, _VAULT_MARKS)), None)

    def _has_mark(self, folder: str, marks: Iterable[str]) -> bool:
        paths = [posixpath.join(folder, mark) for mark in marks]
        trees = (self._before, self._after)
        return any(path in tree.folders or path in tree.is_opaque_by_path for path in paths for tree in trees)

    def _leads_by_habit_of_site(self, tree: FileTree, page: str, target: str, min_count: int) -> bool:
        """Return whether ``target`` leads to a file in a way that at least ``min_count`` links of the base show."""
        return self._leads_from_site_root(tree, page, target, min_count) or any(
            self._count_of_links_by_overlay.get(overlay, 0) >= min_count
            for overlay in _find_overlays(tree, page, target)
        )

    def _leads_from_site_root(self, tree: FileTree, page: str, target: str, min_count: int) -> bool:
        roots = (root for root in list_parents(page)[1:] if _leads_from(root, tree, target))
        return any(
            self._has_mark(root, _SITE_ROOT_MARKS) or self._count_links_from_root(root) >= min_count for root in roots
        )

    def _iter_namesakes(self, tree: FileTree, page: str, target: str) -> Iterator[str]:
        """Yield the files of ``tree`` that ``target`` in ``page`` can mean if it is read as a name."""
        self._check_time()
        name = join_link(page, target) if target.startswith(("./", "../")) else target.strip("/")
        if (vault := self._get_vault(page)) is not None:
            return tree.iter_files_named(name, vault)
        if (
            " " in name
            and not any(self._before.iter_files_named(name, ""))
            and not any(tree.iter_files_named(name, ""))
        ):
            name = name.replace(" ", "-")  # That is how GitHub's wikis name their files.
        # Without a mark, each top folder may be a vault of its own, as for each language. So a namesake that another
        # one had before does not stand in for a note that has gone from the page's own.
        top_folder = page.partition("/")[0]
        paths = tree.iter_files_named(name, "")
        if any(self._before.iter_files_named(name, top_folder)):
            return (path for path in paths if path.startswith(f"{top_folder}/") or not self._before.has_path(path))
        return paths

    @cached_property
    def _links_outside_of_vaults(self) -> _Sample:
        return [(page, link) for page, link in self._sample if self._get_vault(page) is None]

    @cached_property
    def _stray_links(self) -> _Sample:
        """The Markdown links that need a habit to lead anywhere."""
        links = ((page, link) for page, link in self._links_outside_of_vaults if not link.is_wiki)
        return [(page, link) for page, link in links if not _leads_on_any_site(self._before, page, link.path)]

    def _iter_relative_links(self) -> Iterator[tuple[str, str]]:
        """Yield the page and the target of each link that leads from its page's folder to a file."""
        for page, (target, is_wiki) in self._links_outside_of_vaults:
            if not is_wiki and not target.startswith("/") and self._before.has_page(join_link(page, target)):
                yield page, target

    def _count_working_names(self, links: Iterable[tuple[str, Link]]) -> int:
        return sum(any(self._iter_namesakes(self._before, page, link.path)) for page, link in links)

    @cached_property
    def _count_of_wiki_links(self) -> int:
        """How many wiki links outside of marked vaults lead to a file."""
        return self._count_working_names((page, link) for page, link in self._links_outside_of_vaults if link.is_wiki)

    @cached_property
    def _count_of_links_by_name(self) -> int:
        """How many links lead to a file only by its bare name, or 0 if that is no habit."""
        if self._count_of_wiki_links >= _COUNT_OF_HABIT:
            return self._count_of_wiki_links
        count = self._count_working_names((page, link) for page, link in self._stray_links if "/" not in link.path)
        others = (target for _, target in self._iter_relative_links() if "/" in target.removeprefix("./"))
        return count if _is_habit(count, others) else 0

    @cached_property
    def _count_of_links_by_overlay(self) -> Mapping[_Overlay, int]:
        """How many links lead to a file only through each overlay, if that is no mistake of a few."""
        counts = Counter[_Overlay]()
        for page, link in self._stray_links:
            self._check_time()
            counts.update(_find_overlays(self._before, page, link.path))
        others = [target for _, target in self._iter_relative_links() if not is_markdown(target)]
        return {
            overlay: count
            for overlay, count in counts.items()
            if count >= _MIN_REPETITIONS or _is_habit(count, iter(others))
        }

    def _learn_site_root(self, root: str) -> int:
        """Return how many links lead to a file only from the folder ``root``, or 0 if that is no habit."""
        start = posixpath.join(root, "")
        base = self._before
        count = sum(page.startswith(start) and _leads_from(root, base, link.path) for page, link in self._stray_links)
        targets = (target for page, target in self._iter_relative_links() if page.startswith(start))
        return count if _is_habit(count, (target for target in targets if not _leads_from(root, base, target))) else 0

    def _learn_missing(self, vault: str | None, kind: str) -> bool:
        """Return whether many of the base's links of that ``kind`` in ``vault`` lead to no file."""
        links = [row for row in self._sample if self._get_vault(row[0]) == vault and self._classify(*row) == kind]
        dead = [link.path for page, link in links if not self.leads_somewhere(self._before, page, link)]
        return len(set(dead)) >= _MIN_REPETITIONS and len(dead) >= _MIN_SHARE_OF_MISSING * len(links)

    @cached_property
    def _missing_names(self) -> set[str]:
        """What the base links to although it has no such file."""
        return {_name_page(link) for page, link in self._sample if not self.leads_somewhere(self._before, page, link)}


def is_page_style(target: str) -> bool:
    """Return whether ``target`` looks like the address of a generated page."""
    return get_suffix(target) in ("", "html", "htm")


def _name_page(link: Link) -> str:
    return fold_name(link.path).removesuffix(".md")


def _is_habit(count: int, other_targets: Iterator[str]) -> bool:
    """Return whether ``count`` links that resolve in one way are a habit beside ``other_targets``, which do not."""
    return count >= _COUNT_OF_HABIT or (count > 0 and count >= _MIN_SHARE_OF_HABIT * (count + len([*other_targets])))


def _leads_from(root: str, tree: FileTree, target: str) -> bool:
    return tree.has_page(join_link(f"{root}/", target))


def _find_overlays(tree: FileTree, page: str, target: str) -> set[_Overlay]:
    """Return the overlays through which ``target`` in ``page`` would lead to a file that is no page."""
    if not tree.has_site or is_markdown(target):
        return set()
    overlays = set[_Overlay]()
    for root in list_parents(page):
        # A site may serve ``a.md`` as the folder ``a/``.
        starts = (f"{root}/",) if target.startswith("/") else (page, f"{posixpath.splitext(page)[0]}/")
        prefix = posixpath.join(root, "")
        for destination in (join_link(start, target.lstrip("/")) for start in starts):
            if destination.startswith(prefix):
                overlays.update(
                    _Overlay(root, folder) for folder in tree.iter_folders_with(destination.removeprefix(prefix))
                )
    return overlays


def _leads_on_any_site(tree: FileTree, page: str, target: str) -> bool:
    """Return whether ``target`` in ``page`` leads somewhere on GitHub, or as site generators commonly read it."""
    destination = join_link(page, target)
    if tree.has_page(destination):
        return True
    if target.startswith("/"):
        roots = (posixpath.join(folder, root) for folder in list_parents(page) for root in _SITE_ROOTS)
        return any(tree.has_page(posixpath.join(root, destination)) for root in roots)
    # A site may serve ``a.md`` as the folder ``a/``.
    may_start_in_page = is_page_style(target) or (not is_markdown(target) and tree.has_site)
    return may_start_in_page and tree.has_page(join_link(f"{posixpath.splitext(page)[0]}/", target))
