"""Defines the syntax in which a person chooses repositories. The terminal imports it, so it needs no state."""

import re
from collections.abc import Iterable
from enum import Enum, StrEnum, auto

from bot.basics.frozen import dataclass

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


_KIND_BY_PREFIX = {"topic": SelectorKind.TOPIC, "users": SelectorKind.USERS}


@dataclass(frozen=True, slots=True)
class Selector:
    """One part of a choice, which adds repositories or takes them out."""

    kind: SelectorKind
    value: str
    is_exception: bool = False
    is_from_prose: bool = False
    """Whether it is a word of a sentence, which need not be a repository that can get issues."""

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


@dataclass(frozen=True, slots=True)
class LeftOutRepositories:
    """The repositories that match a choice, but get no work for one reason."""

    reason: LeftOutReason
    names: tuple[str, ...]

    @property
    def shown_names(self) -> str:
        rest = self.names[MAX_NAMES_LEFT_OUT:]
        return ", ".join(self.names[:MAX_NAMES_LEFT_OUT]) + (f" (+{len(rest)})" if rest else "")


def parse_selectors(values: Iterable[str]) -> list[Selector]:
    """Parse the values of ``--repository``. All that follows the word "except" is taken out."""
    selectors = []
    is_exception = False
    for word in split_repository_names(" ".join(values)):
        prefix, colon, value = word.partition(":")
        if word.lower() in ("except", "sauf"):
            is_exception = True
        elif word.lower() in ("all", "tous"):
            selectors.append(Selector(ALL.kind, ALL.value, is_exception))
        elif colon and (kind := _KIND_BY_PREFIX.get(prefix.lower())):
            selectors.append(Selector(kind, value, is_exception))
        else:
            is_pattern = "*" in word or "?" in word
            selectors.append(Selector(SelectorKind.PATTERN if is_pattern else SelectorKind.NAME, word, is_exception))
    return selectors


def split_repository_names(names: str) -> tuple[str, ...]:
    """Split the names that a person has typed with commas, semicolons or spaces between them.

    Quotes are dropped, which a Windows shell may pass on, and so are the marks of Markdown.
    """
    words = names.replace("\\*", "*").replace(",", " ").replace(";", " ").split()
    return tuple(filter(None, (word.strip("`'\"“”„«»‘’").rstrip(".!") for word in words)))


def join_repository_names(words: Iterable[str]) -> str:
    """Join split names as a person writes them, with no comma around "except"."""
    return re.sub(r"(?i)(?:^|, )(except|sauf), ", r" \1 ", ", ".join(words)).strip()


def find_word_position(subject: str, values: Iterable[str]) -> int:
    """Return which word of the values of ``--repository`` has ``subject``, counted from 1, or 0 if none does."""
    words = enumerate(split_repository_names(" ".join(values).lower()), start=1)
    return next((position for position, word in words if subject.lower() in (word, word.removeprefix("users:"))), 0)


def has_only_names(selectors: Iterable[Selector]) -> bool:
    return all(selector.kind is SelectorKind.NAME for selector in selectors)


def asks_for_users(selectors: Iterable[Selector]) -> bool:
    return any(selector.kind is SelectorKind.USERS for selector in selectors)
