"""Decides which links of a Markdown file newly lead nowhere: on GitHub, on a generated site, or among notes."""

import posixpath
import re
from collections.abc import Collection
from functools import cached_property

from bot.toolchains.file_checks.file_tree import INDEX_NAMES, FileTree, fold_name, join_link
from bot.toolchains.file_checks.link_conventions import LinkConventions, is_page_style
from bot.toolchains.file_checks.link_targets import Link, list_links
from bot.toolchains.file_checks.text_file import TextFile

_MAX_SEARCHED_WORDS = 20
"""Searching a text for more words takes longer than listing its links."""
_PLACEHOLDER = re.compile(r"[{}<>$*|]|^[@~:%]|\.\.\.|\u2026|^_?(?i:toc)_?$|^(?:\w+[_-])?(?i:url|link|path)$")
_GITHUB_FORM = re.compile(r"(?i)(?:^|/)(?:issue|pull_request)_template[./]")
_TEMPLATE = re.compile(r"(?i)(?:^|/)_?templates?/|(?:^|[/._-])template\.\w+$")
"""The text of such a form or template is shown at another address than the file."""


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
        return stems if stems.isdisjoint(map(fold_name, INDEX_NAMES)) else {*stems, "index"}

    @cached_property
    def gone_words(self) -> Collection[str]:
        """Words of which each link to what has gone has one, in any case and encoding. Any text has the empty one."""
        if self._gone_stems is None or len(self._gone_stems) > _MAX_SEARCHED_WORDS:
            return [""]
        # The Turkish capital İ has become an i and a dot.
        return {max(re.split(r"i\u0307|[^a-z0-9]", stem), key=len) for stem in self._gone_stems}

    def find_doubtful_links(self, old: TextFile | None, new: TextFile) -> dict[str, Link]:
        """Return the links in ``new`` that only the conventions can judge, by their target. Raises BeyondLimits."""
        if old == new and not any(word in new.text.lower() for word in self.gone_words):
            return {}
        links = list_links(new.text)
        if old == new and (stems := self._gone_stems) is not None:
            links = {target: link for target, link in links.items() if _get_stem(link.path) in stems}
        return {
            target: link
            for target, link in links.items()
            if link.is_wiki or not self._after.has_path(join_link(new.path, link.path))
        }

    def find_dead_targets(self, old: TextFile | None, new: TextFile, conventions: LinkConventions) -> set[str]:
        """Return the targets in ``new`` that lead nowhere, and were not dead in ``old``. Raises BeyondLimits.

        They may stand in code or comments.
        """
        missing = self.find_doubtful_links(old, new)
        if not missing:
            return set()
        old_path = old.path if old else new.path
        old_links = set(list_links(old.text).values()) if old else set()
        old_destinations = {_locate(old_path, link): link for link in old_links}
        dead = set()
        for target, link in missing.items():
            old_link = link if link in old_links else old_destinations.get(_locate(new.path, link))
            if old_link is None:
                is_dead = self._is_new_link_dead(new.path, link, conventions)
            else:
                is_dead = self._has_link_died(old_path, old_link, new.path, link, conventions)
            if is_dead:
                dead.add(target)
        return dead

    def _is_new_link_dead(self, path: str, link: Link, conventions: LinkConventions) -> bool:
        if not self._can_judge(path, link) or conventions.leads_somewhere(self._after, path, link):
            return False
        # A note that the work has removed is not one that is still to be written.
        return conventions.leads_somewhere(self._before, path, link) or not conventions.may_lead_nowhere(path, link)

    def _has_link_died(
        self, old_path: str, old_link: Link, path: str, link: Link, conventions: LinkConventions
    ) -> bool:
        after = self._after
        old_destination = join_link(old_path, old_link.path)
        if not link.is_wiki and self._before.has_path(old_destination):  # It worked on GitHub, which adds no suffix.
            works_on_site = after.has_page(join_link(path, link.path)) and after.has_site
            return not (works_on_site or conventions.follows_move(path, link.path, old_destination))
        worked_before = conventions.leads_somewhere(self._before, old_path, old_link)
        return worked_before and not conventions.leads_somewhere(after, path, link)

    def _can_judge(self, path: str, link: Link) -> bool:
        """Return whether the new ``link`` in the file ``path`` is meant to name a file of the repository."""
        destination = join_link(path, link.path)
        if destination.partition("/")[0] == ".." or _PLACEHOLDER.search(link.path):
            return False
        if _GITHUB_FORM.search(path) or (_TEMPLATE.search(path) and not self._after.has_site):
            return False
        if link.is_wiki or not is_page_style(link.path):
            return True
        # A site may have parts that come from elsewhere.
        if link.path.startswith("/"):
            return destination.partition("/")[0] in self._after.folders
        is_outside = (posixpath.dirname(destination) or ".") not in self._after.folders
        return not (link.path.startswith("../") and is_outside and self._after.has_site)


def _locate(path: str, link: Link) -> Link:
    """Return ``link`` of the file ``path`` in a form that stays the same if the file moves and the link follows."""
    return link if link.is_wiki else Link(join_link(path, link.path), is_wiki=False)


def _get_stem(path: str) -> str:
    return fold_name(path.rstrip("/.").rpartition("/")[2].partition(".")[0]).replace(" ", "-")
