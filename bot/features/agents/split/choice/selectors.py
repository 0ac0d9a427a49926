"""Defines the syntax in which a person chooses repositories. The terminal imports it, so it needs no state."""

from collections.abc import Iterable
from enum import Enum, StrEnum, auto

from bot.basics.record import Record, replace
from bot.features.agents.split.choice.words import is_except_word, split_repository_names, unquote

MAX_NAMES_LEFT_OUT = 50
"""The most repositories that a text names for one reason. An account may have hundreds of forks."""


class SelectorKind(Enum):
    NAME = auto()
    PATTERN = auto()
    TOPIC = auto()
    USERS = auto()
    """A library and its users, at any depth."""
    VISIBILITY = auto()
    """The public or the private repositories. Only a sentence can ask for these."""
    FILE = auto()
    LANGUAGE = auto()
    TEXT = auto()


SEARCH_KINDS = (SelectorKind.FILE, SelectorKind.LANGUAGE, SelectorKind.TEXT)
"""The kinds that narrow what the others have added, for which a runner looks at the files."""
_KIND_BY_PREFIX = {kind.name.lower(): kind for kind in (SelectorKind.TOPIC, SelectorKind.USERS, *SEARCH_KINDS)}


class Selector(Record):
    """One part of a choice, which adds repositories, narrows them or takes them out."""

    kind: SelectorKind
    value: str
    is_exception: bool = False
    is_from_prose: bool = False
    """Whether it is a word of a sentence, which need not be a repository that can get issues."""

    @property
    def is_search(self) -> bool:
        return self.kind in SEARCH_KINDS

    def __str__(self) -> str:
        return f"{self.kind.name.lower()}:{self.value}" if self.kind in _KIND_BY_PREFIX.values() else self.value


ALL = Selector(SelectorKind.PATTERN, "*")


class LeftOutReason(StrEnum):
    ARCHIVED = "archived"
    FORK = "fork"
    NO_ISSUES = "no-issues"
    NO_PULL_REQUESTS = "no-pull-requests"
    FAILING = "failing"
    UNREAD = "unread"
    """Users were asked for, and it may be one, since its manifests are not read yet."""
    NOT_SEARCHED = "not-searched"
    """A search was asked for, and the runner could not look at it."""
    HIDDEN_CODE = "hidden-code"
    """A search was asked for, and the readers of the answer may know of it, but not of its files."""


class LeftOutRepositories(Record):
    """The repositories that match a choice, but get no work for one reason."""

    reason: LeftOutReason
    names: tuple[str, ...]

    @property
    def shown_names(self) -> str:
        rest = self.names[MAX_NAMES_LEFT_OUT:]
        return ", ".join(self.names[:MAX_NAMES_LEFT_OUT]) + (f" (+{len(rest)})" if rest else "")


def parse_selectors(values: Iterable[str]) -> list[Selector]:
    """Parse the values of ``--repository``. All that follows the word "except" is taken out.

    Searches that have nothing else to narrow begin with all repositories.
    """
    selectors = []
    is_exception = False
    for word in split_repository_names(*values):
        if is_except_word(word):
            is_exception = True
        else:
            selectors.append(replace(_parse_word(word), is_exception=is_exception))
    if list_searches(selectors) and all(selector.is_search or selector.is_exception for selector in selectors):
        return [ALL, *selectors]
    return selectors


def _parse_word(word: str) -> Selector:
    prefix, colon, value = word.partition(":")
    if word.lower() in ("all", "tous"):
        return ALL
    if colon and (kind := _KIND_BY_PREFIX.get(prefix.lower())):
        return Selector(kind, unquote(value))
    return Selector(SelectorKind.PATTERN if "*" in word or "?" in word else SelectorKind.NAME, word)


def find_word_position(subject: str, values: Iterable[str]) -> int:
    """Return which word of the values of ``--repository`` has ``subject``, counted from 1, or 0 if none does."""
    for position, word in enumerate(split_repository_names(*values), start=1):
        forms = (word, word.removeprefix("users:"), str(_parse_word(word)))
        if subject.lower() in map(str.lower, forms):
            return position
    return 0


def list_searches(selectors: Iterable[Selector]) -> list[Selector]:
    return [selector for selector in selectors if selector.is_search]


def reveals_code(selectors: Iterable[Selector]) -> bool:
    """Return whether the choice would tell which files a repository has, or what they say."""
    return any(selector.kind in (SelectorKind.FILE, SelectorKind.TEXT) for selector in selectors)


def has_only_names(selectors: Iterable[Selector]) -> bool:
    return all(selector.kind is SelectorKind.NAME for selector in selectors)


def asks_for_users(selectors: Iterable[Selector]) -> bool:
    return any(selector.kind is SelectorKind.USERS for selector in selectors)
