"""Parses the filters in a page's URL, and decides which items pass them. ``templates/filters.html`` has their form."""

import re
from collections.abc import Callable, Iterable, Mapping
from copy import replace
from dataclasses import asdict, dataclass, fields
from typing import TypedDict

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import IssueId, ItemKind, RepoId
from bot.dashboard.translation import message
from bot.orchestrator.say.audience import Audience
from bot.record.snapshots import ItemSnapshot
from bot.state.feature_tables.approvals import has_label
from bot.state.feature_tables.claims import CLAIMS, MARKS, get_stored_marks, list_issues_closed_by
from bot.state.feature_tables.taken import find_taken_reason
from bot.state.model import State
from bot.text.relations import strip_accents
from bot.text.skills import hash_label_as_skill
from bot.work.ranking import prefilter_by_status
from bot.work.reasons import WorkStatus
from bot.work.status import WorkModel

MAX_FILTER_LENGTH = 300
MAX_SEARCH_WORDS = 20
STATUS_CHOICES = tuple(status.value for status in reversed(WorkStatus))
_ITEM_NUMBER_PATTERN = re.compile(r"(?:([\w./-]*)#)?([0-9]{1,11})")
_ITEM_URL_PATTERN = re.compile(r"https?://[^/]+/([^/]+/[^/]+)/(?:issues|pull)/([0-9]{1,11})(?:[/?#].*)?")


class FilterForm(TypedDict):
    """The chosen filters, and what their form offers."""

    q: str
    repository: str
    label: str
    status: str
    worker: str
    query: dict[str, str]
    repositories: list[str]
    statuses: list[str]


def normalize_for_search(text: str) -> str:
    """Return ``text`` in lower case and without accents, so that a search ignores both."""
    return strip_accents(text).casefold().replace("œ", "oe").replace("\u2019", "'")


@dataclass(frozen=True, slots=True)
class SearchTerm:
    """One word of a search, with the items and repositories that the word names.

    It matches the items whose title contains ``word``, the items in ``names``, and all items of ``repos``.
    """

    word: str
    names: frozenset[IssueId]
    repos: frozenset[RepoId]

    def matches(self, item: IssueId, normalized_title: str) -> bool:
        return self.word in normalized_title or item in self.names or item.repo in self.repos


@dataclass(frozen=True, slots=True)
class ItemFilters:
    """The filters that a visitor has chosen for a list of items.

    An empty filter lets all items pass. The object is false if all filters are empty. It can be part of a
    cache key.
    """

    q: str = ""
    """The search text."""
    repository: str = ""
    label: str = ""
    status: str = ""
    worker: str = ""

    @classmethod
    def from_query(cls, query: Mapping[str, str]) -> ItemFilters:
        """Parse the filters from the query of a URL. Raises UserMistake if one is too long or the status is unknown."""
        filters = cls(*(" ".join(query.get(filter_field.name, "").split()) for filter_field in fields(cls)))
        filters = replace(filters, status=filters.status.casefold())
        if len(filters.q.split()) > MAX_SEARCH_WORDS or any(
            len(value) > MAX_FILTER_LENGTH for value in filters.query.values()
        ):
            raise UserMistake(message("This search is too long. Use fewer words."))
        if filters.status not in ("", *STATUS_CHOICES):
            raise UserMistake(
                message("The status must be ready, in progress, in review, blocked, on hold, dropped or done.")
            )
        return filters

    def __bool__(self) -> bool:
        return bool(self.query)

    @property
    def query(self) -> dict[str, str]:
        """The filters that are set, as query parameters for links that keep them."""
        return {name: value for name, value in asdict(self).items() if value}

    def build_form_data(self, audience: Audience, offered_repos: Iterable[RepoId]) -> FilterForm:
        """Return the data for the filter form, which the template macro ``bar`` renders."""
        repositories = audience.state.repositories
        names = sorted({str(repositories[repo].snapshot.name) for repo in offered_repos}, key=str.casefold)
        chosen = self.find_repositories(audience.state) if self.repository else ()
        full_name = str(repositories[min(chosen)].snapshot.name) if len(chosen) == 1 else self.repository
        return {
            "q": self.q,
            "repository": full_name,
            "label": self.label,
            "status": self.status,
            "worker": self.worker,
            "query": self.query,
            "repositories": names,
            "statuses": [*STATUS_CHOICES],
        }

    def find_repositories(self, state: State) -> frozenset[RepoId]:
        """Return the repositories whose items can pass the repository filter."""
        return _find_repositories_by_name(self.repository, state)

    @property
    def words(self) -> list[str]:
        """The normalized words of the search text, without the quotation marks and commas around them."""
        return [*dict.fromkeys(word.strip('"“”«»,;') or word for word in normalize_for_search(self.q).split())]

    def build_search_terms(self, state: State) -> list[SearchTerm]:
        return [
            SearchTerm(word, parse_item_reference(word, state), _find_repositories_by_name(word, state))
            for word in self.words
        ]

    def find_candidates(self, work: WorkModel) -> Iterable[ItemSnapshot]:
        """Return a superset of the items that pass the filters. This ignores the search text.

        It is much faster than testing each item.
        """
        state = work.state
        items: Iterable[ItemSnapshot] = state.items.values()
        if self.label:
            label = hash_label_as_skill(self.label)
            marks = MARKS.of(state).items()
            ids = (item_id for item_id, row in marks if label in row.marks.labels + row.marks.skills)
            items = filter(None, map(state.items.get, ids))
        elif self.worker:
            items = filter(None, map(state.items.get, _find_candidates_of_worker(_normalize_login(self.worker), state)))
        if self.repository:
            repos = self.find_repositories(state)
            items = (snapshot for snapshot in items if snapshot.id.repo in repos)
        return prefilter_by_status(WorkStatus(self.status), items, work) if self.status else items

    def build_predicate(self, audience: Audience) -> Callable[[IssueId], bool]:
        """Return a function that tells whether an item passes the filters.

        An item that the audience does not know fails, unless no filter is set.
        """
        if not self:
            return lambda _: True
        state = audience.state
        label = hash_label_as_skill(self.label)
        repos = self.find_repositories(state)
        terms = self.build_search_terms(state)
        worker = _normalize_login(self.worker)

        def matches_all_terms(item: IssueId) -> bool:
            title = normalize_for_search(audience.get_title_text(item) or "")
            return all(term.matches(item, title) for term in terms)

        return lambda item: (
            item.repo in repos
            and item in state.items
            and (not self.label or has_label(item, label, state))
            and (not self.worker or worker in _list_worker_logins(item, state))
            and (not self.status or audience.work.get_status(item) == self.status)
            and (not terms or matches_all_terms(item))
        )


def _find_repositories_by_name(name: str, state: State) -> frozenset[RepoId]:
    """Return the repositories that match a name such as ``api`` or ``acme/api``. An empty name matches all."""
    folded_name = name.casefold()
    return frozenset(
        repo
        for repo, repository in state.repositories.items()
        if folded_name in ("", repository.snapshot.name.name.casefold(), str(repository.snapshot.name).casefold())
    )


def parse_item_reference(word: str, state: State) -> frozenset[IssueId]:
    """Return the ids that ``word`` may refer to, if it is ``12``, ``#12``, ``api#12``, ``acme/api#12`` or a
    URL on GitHub.
    """
    if (match := _ITEM_NUMBER_PATTERN.fullmatch(word) or _ITEM_URL_PATTERN.fullmatch(word)) is None:
        return frozenset()
    return frozenset(IssueId(repo, int(match[2])) for repo in _find_repositories_by_name(match[1] or "", state))


def find_named_item(word: str, here: IssueId, state: State) -> IssueId | None:
    """Return the item that ``word`` names in the thread of ``here``, where a bare number is in the same repository."""
    named = parse_item_reference(word, state)
    if word.removeprefix("#").isdecimal():
        named = frozenset(item for item in named if item.repo == here.repo)
    owner = state.repositories[here.repo].snapshot.owner
    known = sorted(item for item in named if item in state.items)
    return min(known, key=lambda item: state.repositories[item.repo].snapshot.owner != owner, default=None)


def _list_worker_logins(item: IssueId, state: State) -> set[str]:
    """Return the logins of whoever has taken ``item``, of its assignees, and of its author if it is a pull request."""
    snapshot = state.items[item]
    taken_by = find_taken_reason(item, state)
    names = [*get_stored_marks(item, state).marks.assignees]
    names += [taken_by.by] if taken_by and taken_by.by else []
    names += [snapshot.author.login] if snapshot.kind is ItemKind.PULL_REQUEST else []
    return {*map(_normalize_login, names)}


def _find_candidates_of_worker(worker: str, state: State) -> set[IssueId]:
    """Return a superset of the items that have ``worker`` among their :func:`_list_worker_logins`."""
    marks = MARKS.of(state).items()
    candidates = {item for item, row in marks if worker in map(_normalize_login, row.marks.assignees)}
    for snapshot in state.items.values():
        if snapshot.kind is ItemKind.PULL_REQUEST and _normalize_login(snapshot.author.login) == worker:
            candidates.update((snapshot.id, *list_issues_closed_by(snapshot.id, state)))
    return candidates.union(CLAIMS.of(state))


def _normalize_login(name: str) -> str:
    return name.removeprefix("@").casefold()
