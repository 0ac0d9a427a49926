"""Decides which repositories are meant. Pure."""

from collections.abc import Callable, Collection, Mapping, Sequence
from difflib import get_close_matches

from msgspec import field

from bot.basics.errors import UserMistake
from bot.basics.record import Record
from bot.basics.vocabulary import RepoId, Visibility
from bot.features.agents.split.choice.prose import read_prose_selectors
from bot.features.agents.split.choice.selectors import (
    ALL,
    LeftOutReason,
    LeftOutRepositories,
    Selector,
    SelectorKind,
    asks_for_users,
    has_only_names,
    list_searches,
    parse_selectors,
    reveals_code,
)
from bot.features.agents.split_drafts.names import can_file_issues
from bot.record.draft import MAX_CHOSEN_REPOSITORIES
from bot.record.policy import is_repository_excluded_by_name, matches_pattern
from bot.record.snapshots import RepositorySnapshot
from bot.state.feature_tables.uses import find_users, list_unread_repositories
from bot.state.model import State
from bot.state.visibility import may_show_code
from bot.text.plain import to_plain_line
from bot.text.searches import EXTENSIONS_BY_LANGUAGE, find_language
from bot.work.endings import find_obstacle_to_merges
from bot.work.reasons import ReasonKind

_MAX_SHOWN_CHARS = 140
_MIN_SIMILARITY_OF_TYPO = 0.8
_LEFT_OUT_REASONS = {
    ReasonKind.LEFT_OUT_ARCHIVED: LeftOutReason.ARCHIVED,
    ReasonKind.LEFT_OUT_NO_PULLS: LeftOutReason.NO_PULL_REQUESTS,
}


class ChoiceScope(Record):
    """The repositories that exist for a person, or for the readers of a thread. No answer depends on the others."""

    state: State
    visible: Collection[RepoId]
    resolve: Callable[[str], RepoId | None]
    own: RepoId | None = None
    """The repository of the thread, or of the terminal's folder."""
    is_operator: bool = False
    """Whether even private repositories that ecos does not serve may be named."""
    thread_repo: RepoId | None = None
    """The repository whose readers get the answer, unless only the person who asks does."""

    def get_name(self, repo: RepoId | None) -> str | None:
        return None if repo is None else str(self.state.repositories[repo].snapshot.name)


class ListedRepository(Record):
    """A repository with what only GitHub's list says of it."""

    snapshot: RepositorySnapshot
    is_fork: bool = False
    has_issues: bool = True
    topics: tuple[str, ...] = ()


class ChoiceFacts(Record):
    """What a choice needs besides the state, unless it has only names."""

    listed: Mapping[RepoId, ListedRepository] = field(default_factory=dict)
    failing: Collection[RepoId] = ()
    found: Mapping[RepoId, Collection[str]] = field(default_factory=dict)
    """The searches that match, for each repository that a runner has looked at."""


class RepositoryChoice(Record):
    repos: tuple[RepoId, ...] = ()
    left_out: tuple[LeftOutRepositories, ...] = ()
    without_users: tuple[RepoId, ...] = ()
    """The libraries whose users were asked for, and of which none is known."""
    unmatched_exceptions: tuple[str, ...] = ()
    """The words after a sentence's "except" that are no repository. They may be mistyped, or mean a folder."""
    considered: frozenset[RepoId] = frozenset()
    """All that a selector has matched, whether they were chosen, excepted or left out."""
    is_expanded: bool = False
    """Whether more than names was asked for, so that the person needs to see the list."""
    is_searched: bool = False


class ChoiceRefused(UserMistake):
    """Raised for a choice that cannot be followed. ``subject`` is the word or the number at fault."""

    def __init__(self, explanation: str, subject: str) -> None:
        super().__init__(explanation)
        self.subject = subject


class UnknownName(ChoiceRefused):
    """Raised for a name that means no repository in which ecos can file issues, or several."""


class NoMatch(ChoiceRefused):
    """Raised when a pattern or a topic matches nothing, or nothing is left of a choice."""


class NothingFound(NoMatch):
    """Raised when a search for a file, a language or a text matches nothing."""


class UnknownLanguage(ChoiceRefused):
    """Raised for a language whose files ecos cannot tell. ``subject`` is the nearest one that it can."""


class TooManyMatches(ChoiceRefused):
    """Raised when more repositories are chosen than a plan can have."""


def read_selectors(given: Sequence[str], text: str, scope: ChoiceScope) -> list[Selector]:
    """Return what the values of ``--repository`` ask for, or else what ``text`` does."""
    return parse_selectors(given) or read_prose_selectors(
        text, lambda word: scope.get_name(scope.resolve(word)), scope.get_name(scope.own)
    )


def list_repositories_to_search(selectors: Sequence[Selector], scope: ChoiceScope, facts: ChoiceFacts) -> list[RepoId]:
    """List the repositories that only a search can still rule out. Raises ChoiceRefused."""
    for search in list_searches(selectors):
        _require_valid_search(search)
    candidates = _Candidates(selectors, scope, facts)
    return [repo for repo, reason in candidates.reasons.items() if reason is LeftOutReason.NOT_SEARCHED]


def choose_repositories(selectors: Sequence[Selector], scope: ChoiceScope, facts: ChoiceFacts) -> RepositoryChoice:
    """Return the repositories that ``selectors`` mean, in their order. Raises ChoiceRefused."""
    candidates = _Candidates(selectors, scope, facts)
    searches = list_searches(selectors)
    usable = [repo for repo, reason in candidates.reasons.items() if reason is None]
    left_out = candidates.list_left_out()
    details = "".join(f" ({group.reason}: {group.shown_names})" for group in left_out)
    for search in searches:
        if not any(str(search) in facts.found.get(repo, ()) for repo in usable):
            word = to_plain_line(str(search), _MAX_SHOWN_CHARS)
            raise NothingFound(f'"{word}" finds nothing on the base branches{details}', word)
    chosen = tuple(
        repo for repo in usable if repo in candidates.named_in_prose or _passes(searches, facts.found.get(repo, ()))
    )
    if not chosen and not all(selector.is_from_prose for selector in selectors):
        words = to_plain_line(", ".join(map(str, searches or candidates.wanted or selectors)), _MAX_SHOWN_CHARS)
        raise NoMatch(f'of "{words}", no repository is left that can get an issue{details}', words)
    if len(chosen) > MAX_CHOSEN_REPOSITORIES:
        problem = f"{len(chosen)} repositories are meant, and a plan can have {MAX_CHOSEN_REPOSITORIES}"
        raise TooManyMatches(f"{problem}. Divide them by patterns or topics", str(len(chosen)))
    libraries_with_dependents = (
        repos for selector, repos in candidates.wanted.items() if selector.kind is SelectorKind.USERS
    )
    return RepositoryChoice(
        repos=chosen,
        left_out=left_out,
        without_users=tuple(repos[0] for repos in libraries_with_dependents if len(repos) == 1),
        unmatched_exceptions=tuple(selector.value for selector, repos in candidates.exceptions.items() if not repos),
        considered=frozenset((*candidates.reasons, *candidates.excepted)),
        is_expanded=not has_only_names(selectors),
        is_searched=bool(searches),
    )


def _require_valid_search(search: Selector) -> None:
    if search.kind is SelectorKind.LANGUAGE and find_language(search.value) is None:
        word = to_plain_line(search.value, _MAX_SHOWN_CHARS)
        nearest = get_close_matches(word.lower(), EXTENSIONS_BY_LANGUAGE, 1, cutoff=0)[0]
        advice = f'The nearest name is "{nearest}". For another, name its files, as in "file:*.ext"'
        raise UnknownLanguage(f'ecos knows no language "{word}". {advice}', nearest)
    if not search.value:
        raise NothingFound(f'"{search}" needs something to look for after its colon', str(search))


def _passes(searches: Sequence[Selector], found: Collection[str]) -> bool:
    """Return whether a repository has one of the wanted searches of each kind, and none of the excepted ones."""
    matching = [search for search in searches if str(search) in found]
    wanted_kinds = {search.kind for search in searches if not search.is_exception}
    return not any(search.is_exception for search in matching) and wanted_kinds <= {search.kind for search in matching}


class _Candidates:
    """What the selectors match before their searches narrow it. Raises ChoiceRefused."""

    def __init__(self, selectors: Sequence[Selector], scope: ChoiceScope, facts: ChoiceFacts) -> None:
        matcher = self._matcher = _Matcher(scope, facts)
        matches = {selector: matcher.match(selector) for selector in selectors if not selector.is_search}
        self.wanted = {selector: repos for selector, repos in matches.items() if not selector.is_exception}
        self.exceptions = {selector: repos for selector, repos in matches.items() if selector.is_exception}
        self.excepted = {repo for repos in self.exceptions.values() for repo in repos}
        self.named_in_prose = {
            repo for selector, repos in self.wanted.items() if selector.is_from_prose for repo in repos
        }
        """Those that a sentence names beside a search, as in "api and all my Python repositories"."""
        by_name = (SelectorKind.NAME, SelectorKind.USERS)
        named = {repo for selector, repos in self.wanted.items() if selector.kind in by_name for repo in repos[:1]}
        self.reasons = {
            repo: matcher.find_reason_to_leave_out(repo, is_named=repo in named)
            for repos in self.wanted.values()
            for repo in repos
            if repo not in self.excepted
        }
        """Why each is left out, or None if it can be chosen."""
        if list_searches(selectors):
            self._leave_out_unknown(scope, facts, is_about_code=reveals_code(selectors))
        if asks_for_users(self.wanted):
            unread = {*list_unread_repositories(scope.state)}.difference(self.reasons, self.excepted)
            self.reasons |= {repo: LeftOutReason.UNREAD for repo in matcher.candidates if repo in unread}

    def _leave_out_unknown(self, scope: ChoiceScope, facts: ChoiceFacts, *, is_about_code: bool) -> None:
        """Leave out the repositories for which a search has no answer, or none that may be told."""
        for repo in [repo for repo, reason in self.reasons.items() if reason is None]:
            if is_about_code and scope.thread_repo and not may_show_code(scope.state, repo, scope.thread_repo):
                self.reasons[repo] = LeftOutReason.HIDDEN_CODE
            elif repo not in facts.found:
                self.reasons[repo] = LeftOutReason.NOT_SEARCHED

    def list_left_out(self) -> tuple[LeftOutRepositories, ...]:
        names = {repo: str(self._matcher.candidates[repo].snapshot.name) for repo in self.reasons}
        return tuple(
            LeftOutRepositories(reason, group)
            for reason in LeftOutReason
            if (group := tuple(names[repo] for repo in self.reasons if self.reasons[repo] is reason))
        )


class _Matcher:
    """Matches selectors against the repositories of one scope."""

    def __init__(self, scope: ChoiceScope, facts: ChoiceFacts) -> None:
        self._scope = scope
        self._failing = facts.failing
        stored = scope.state.repositories
        self._served = {repo for repo in scope.visible if stored[repo].installation is not None}
        rows = [facts.listed.get(repo) or ListedRepository(stored[repo].snapshot) for repo in self._served]
        rows += filter(self._is_unserved_but_expected, facts.listed.values())
        rows.sort(key=lambda row: (row.snapshot.id != scope.own, str(row.snapshot.name).casefold()))
        self.candidates = {row.snapshot.id: row for row in rows}

    def _is_unserved_but_expected(self, row: ListedRepository) -> bool:
        """Tell whether ``row`` is a fork or an archive that may be named. The usual policy serves neither."""
        repo = row.snapshot.id
        return (
            repo not in self._served
            and (repo in self._scope.visible or repo not in self._scope.state.repositories)
            and (row.is_fork or row.snapshot.archived)
            and (self._scope.is_operator or row.snapshot.visibility is Visibility.PUBLIC)
            and not is_repository_excluded_by_name(self._scope.state.policy.selection, row.snapshot.name)
        )

    def match(self, selector: Selector) -> list[RepoId]:
        """List what ``selector`` matches, a library before its users. Raises ChoiceRefused."""
        if selector.kind is SelectorKind.NAME:
            return self._match_name(selector)
        if selector.kind is SelectorKind.USERS:
            library = self._match_name(selector)
            return library + find_users(self._scope.state, library, among=self._served)
        repos = [repo for repo, row in self.candidates.items() if _does_match(selector, row)]
        if not (repos or selector.is_from_prose):
            word = "all" if selector == ALL else to_plain_line(str(selector), _MAX_SHOWN_CHARS)
            raise NoMatch(f'"{word}" matches no repository that ecos serves', word)
        return repos

    def _match_name(self, selector: Selector) -> list[RepoId]:
        repo = self._scope.resolve(selector.value)
        needs_issues = selector.kind is SelectorKind.NAME and not (selector.is_exception or selector.is_from_prose)
        if repo is not None and repo in self.candidates:
            is_left_out_later = self.candidates[repo].snapshot.archived
            if self._is_usable(repo) or is_left_out_later or not needs_issues:
                return [repo]
        namesakes = [other for other, row in self.candidates.items() if _does_match(selector, row)]
        if namesakes and selector.is_exception:
            return namesakes
        word = to_plain_line(selector.value, _MAX_SHOWN_CHARS)
        usable = (row.snapshot.name for other, row in self.candidates.items() if self._is_usable(other))
        names = [form.casefold() for name in usable for form in (str(name), name.name)]
        if selector.is_from_prose and (repo or not _is_mistyped(word, names)):
            return []
        is_ambiguous = word.casefold() in names
        advice = "Write OWNER/NAME as on GitHub"
        if not is_ambiguous and (similar := get_close_matches(word.casefold(), names, 1)):
            advice = f'The nearest name is "{similar[0]}"'
        problem = "several repositories" if is_ambiguous else "no repository"
        raise UnknownName(f'ecos knows {problem} "{word}" in which it can file issues. {advice}', word)

    def _is_usable(self, repo: RepoId) -> bool:
        return repo in self._served and can_file_issues(repo, self._scope.state)

    def find_reason_to_leave_out(self, repo: RepoId, *, is_named: bool) -> LeftOutReason | None:
        row = self.candidates[repo]
        if reason := find_reason_against_pulls(row.snapshot):
            return reason
        if is_named and self._is_usable(repo):
            return None
        if row.is_fork:
            return LeftOutReason.FORK
        if not row.has_issues:
            return LeftOutReason.NO_ISSUES
        return LeftOutReason.FAILING if repo in self._failing or not self._is_usable(repo) else None


def find_reason_against_pulls(repository: RepositorySnapshot) -> LeftOutReason | None:
    """Return why no pull request can be merged in ``repository``, as the reason that a choice gives."""
    reason = find_obstacle_to_merges(repository)
    return _LEFT_OUT_REASONS[reason] if reason else None


def _is_mistyped(word: str, names: Sequence[str]) -> bool:
    """Tell whether ``word`` is nearly one of ``names``. Two swapped letters make a short name look unlike itself."""
    swapped = {f"{word[:at]}{word[at + 1]}{word[at]}{word[at + 2 :]}" for at in range(len(word) - 1)}
    return bool(swapped.intersection(names) or get_close_matches(word, names, 1, _MIN_SIMILARITY_OF_TYPO))


def _does_match(selector: Selector, row: ListedRepository) -> bool:
    value = selector.value.casefold()
    if selector.kind is SelectorKind.TOPIC:
        return value in row.topics
    if selector.kind is SelectorKind.VISIBILITY:
        return (row.snapshot.visibility is Visibility.PUBLIC) == (value == "public")
    return matches_pattern(value, row.snapshot.name)
