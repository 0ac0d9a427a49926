"""The filters in a page's address, and which items pass them. ``templates/filters.html`` has their form."""

import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import asdict, dataclass, fields, replace

from bot.dashboard.page import Data
from bot.dashboard.translation import message
from bot.errors import UserMistake
from bot.orchestrator.say.audience import Audience
from bot.record.snapshots import ItemSnapshot
from bot.state.feature_tables.approvals import has_label
from bot.state.feature_tables.claims import (
    CLAIMS,
    MARKS,
    find_taken_reason,
    get_stored_marks,
    list_issues_closed_by,
)
from bot.state.model import State
from bot.text.relations import strip_accents
from bot.text.skills import hash_label
from bot.vocabulary import IssueId, ItemKind, RepoId
from bot.work.order import prefilter_by_status
from bot.work.reasons import Status
from bot.work.status import Work

LONGEST = 300
MOST_WORDS = 20
STATUSES = tuple(one.value for one in reversed(Status))
_NUMBER = re.compile(r"(?:([\w./-]*)#)?([0-9]{1,11})")
_ADDRESS = re.compile(r"https?://[^/]+/([^/]+/[^/]+)/(?:issues|pull)/([0-9]{1,11})(?:[/?#].*)?")


def searchable(text: str) -> str:
    """``text`` without case and accents."""
    return strip_accents(text).casefold().replace("œ", "oe").replace("\u2019", "'")


@dataclass(frozen=True, slots=True)
class Term:
    """A word of a search. It finds the titles that contain it, the items that it ``names``, and all in ``repos``."""

    word: str
    names: frozenset[IssueId]
    repos: frozenset[RepoId]


@dataclass(frozen=True, slots=True)
class Filters:
    """An empty one lets all items pass. It is false if all are empty, and can be part of a cache's key."""

    q: str = ""
    repository: str = ""
    label: str = ""
    status: str = ""
    worker: str = ""

    @classmethod
    def of(cls, query: Mapping[str, str]) -> "Filters":
        """Raises UserMistake."""
        found = cls(*(" ".join(query.get(one.name, "").split()) for one in fields(cls)))
        found = replace(found, status=found.status.casefold())
        if len(found.q.split()) > MOST_WORDS or any(
            len(one) > LONGEST for one in found.query.values()
        ):
            raise UserMistake(message("This search is too long. Use fewer words."))
        if found.status not in ("", *STATUSES):
            raise UserMistake(
                message(
                    "The status must be ready, in progress, in review, blocked, on hold, dropped or done."
                )
            )
        return found

    def __bool__(self) -> bool:
        return bool(self.query)

    @property
    def query(self) -> dict[str, str]:
        """For links that keep the filters."""
        return {name: value for name, value in asdict(self).items() if value}

    def data(self, audience: Audience, offered: Iterable[RepoId]) -> Data:
        """For the macro ``bar``."""
        known = audience.state.repositories
        names = sorted({str(known[one].snapshot.name) for one in offered}, key=str.casefold)
        chosen = self.repositories(audience.state) if self.repository else ()
        full = str(known[min(chosen)].snapshot.name) if len(chosen) == 1 else self.repository
        return {
            **asdict(self),
            "repository": full,
            "query": self.query,
            "repositories": names,
            "statuses": [*STATUSES],
        }

    def repositories(self, state: State) -> frozenset[RepoId]:
        """Those whose items may pass."""
        return _named(self.repository, state)

    @property
    def words(self) -> list[str]:
        """The words of ``q``, without the quotation marks and commas around them."""
        return [*dict.fromkeys(one.strip('"“”«»,;') or one for one in searchable(self.q).split())]

    def terms(self, state: State) -> list[Term]:
        return [Term(one, items_named(one, state), _named(one, state)) for one in self.words]

    def candidates(self, work: Work) -> Iterable[ItemSnapshot]:
        """All items that may pass. It is much faster than to test each; it does not look at ``q``."""
        state = work.state
        items: Iterable[ItemSnapshot] = state.items.values()
        if self.label:
            label = hash_label(self.label)
            marks = MARKS.of(state).items()
            ids = (one for one, its in marks if label in its.marks.labels + its.marks.skills)
            items = filter(None, map(state.items.get, ids))
        elif self.worker:
            items = filter(None, map(state.items.get, _touched_by(_login(self.worker), state)))
        if self.repository:
            repos = self.repositories(state)
            items = (one for one in items if one.id.repo in repos)
        return prefilter_by_status(Status(self.status), items, work) if self.status else items

    def passes(self, audience: Audience) -> Callable[[IssueId], bool]:
        """The test for an item. An item that the audience does not know fails, unless there is no filter."""
        if not self:
            return lambda _: True
        state = audience.state
        label = hash_label(self.label)
        repos = self.repositories(state)
        terms = self.terms(state)
        worker = _login(self.worker)

        def has_terms(item: IssueId) -> bool:
            title = searchable(audience.get_title_text(item) or "")
            return all(
                one.word in title or item in one.names or item.repo in one.repos for one in terms
            )

        return lambda item: (
            item.repo in repos
            and item in state.items
            and (not self.label or has_label(item, label, state))
            and (not self.worker or worker in _workers(item, state))
            and (not self.status or audience.work.get_status(item) == self.status)
            and (not terms or has_terms(item))
        )


def _named(name: str, state: State) -> frozenset[RepoId]:
    """The repositories for ``api`` or ``acme/api``; all without a name."""
    wanted = name.casefold()
    return frozenset(
        repo
        for repo, one in state.repositories.items()
        if wanted in ("", one.snapshot.name.name.casefold(), str(one.snapshot.name).casefold())
    )


def items_named(word: str, state: State) -> frozenset[IssueId]:
    """The items for ``12``, ``#12``, ``api#12``, ``acme/api#12``, or an address on GitHub."""
    if (found := _NUMBER.fullmatch(word) or _ADDRESS.fullmatch(word)) is None:
        return frozenset()
    return frozenset(IssueId(repo, int(found[2])) for repo in _named(found[1] or "", state))


def _workers(item: IssueId, state: State) -> set[str]:
    """Whoever has taken it, its assignees, and the author of a pull request."""
    known = state.items[item]
    held = find_taken_reason(item, state)
    names = [*get_stored_marks(item, state).marks.assignees]
    names += [held.by] if held and held.by else []
    names += [known.author.login] if known.kind is ItemKind.PULL_REQUEST else []
    return {*map(_login, names)}


def _touched_by(worker: str, state: State) -> set[IssueId]:
    """At least the items that have ``worker`` among their :func:`_workers`."""
    marks = MARKS.of(state).items()
    found = {one for one, its in marks if worker in map(_login, its.marks.assignees)}
    for one in state.items.values():
        if one.kind is ItemKind.PULL_REQUEST and _login(one.author.login) == worker:
            found.update((one.id, *list_issues_closed_by(one.id, state)))
    return found.union(CLAIMS.of(state))


def _login(name: str) -> str:
    return name.removeprefix("@").casefold()
