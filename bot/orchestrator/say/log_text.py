"""How ``ecos why`` describes the contents of the log, for people on the terminal."""

from collections.abc import Callable, Iterable
from datetime import UTC, datetime
from typing import Generic, TypeVar

from bot.frozen import dataclass
from bot.github.objects import GHOST
from bot.log.history import Reading
from bot.orchestrator.say.audience import Audience
from bot.record.comment import describe_comment
from bot.record.detail import WriteDetail
from bot.record.entry import Entry
from bot.record.fact import Fact
from bot.record.inbound import FeatureInbound
from bot.record.link import Link, Origin, Provenance
from bot.record.text import Span
from bot.registry import Registry
from bot.text.escape import quoted
from bot.vocabulary import Instant, IssueId, Permission, RepoId, TextId


@dataclass(frozen=True, slots=True)
class LogText:
    """Names things for ``ecos why``, with current names and the texts of the side table."""

    audience: Audience

    def item(self, item: IssueId) -> str:
        known = self.audience.state.repositories.get(item.repo)
        name = known.snapshot.name.name if known else f"repository {item.repo} "
        return f"{name}#{item.number}"

    def repository(self, repo: RepoId) -> str:
        known = self.audience.state.repositories.get(repo)
        return str(known.snapshot.name) if known else f"repository {repo}"

    def place(self, origin: Origin) -> str:
        item = self.item(origin.item)
        return (
            f"{describe_comment(origin.comment)} of {item}"
            if origin.comment
            else f"the text of {item}"
        )

    def link(self, link: Link) -> str:
        return f"{self.item(link.source)} {link.relation.value} {self.item(link.target)}"

    def text(self, text: TextId | None) -> str:
        words = self.audience.words(text) if text else None
        return quoted(words) if words is not None else "(no text, or erased)"

    def words(self, span: Span) -> str:
        words = self.audience.words(span.text)
        return quoted(words[span.start : span.end]) if words is not None else "(erased)"


Found = TypeVar("Found", bound=Fact | WriteDetail | FeatureInbound)


@dataclass(frozen=True, slots=True)
class LogDescription(Generic[Found]):
    """``text`` describes a ``fact``, the end of a write, or an inbound of a feature."""

    fact: type[Found]
    text: Callable[[Found, LogText], str]


def when(instant: Instant) -> str:
    """``2026-11-05 20:00:00.000Z``."""
    stamp = datetime.fromtimestamp(instant / 1000, UTC)
    return f"{stamp:%Y-%m-%d %H:%M:%S}.{instant % 1000:03}Z"


def right_name(right: Permission) -> str:
    return "no" if right is Permission.NONE else right.name.lower()


def known_login(login: str) -> str:
    """Return ``login``, or nothing if it only stands in for an account that GitHub did not name."""
    return "" if login == GHOST.login else login


def who(by: Provenance) -> str:
    """``anna (admin rights)``, or ``somebody`` if GitHub did not say who."""
    if not known_login(by.login):
        return "somebody"
    return f"{by.login} ({right_name(by.right)} rights)"


@dataclass(frozen=True, slots=True)
class Traced:
    """The history of one thing: its entries, and the lines that people read."""

    entries: tuple[Entry, ...]
    lines: Iterable[str]


@dataclass(frozen=True, slots=True)
class Trace:
    """``named`` finds the history of a thing by its name. ``at`` describes all such things at an item."""

    named: Callable[[str, Reading, LogText], Traced | None]
    at: Callable[[IssueId, Reading, LogText], Iterable[str]]


TRACES = Registry[Trace]()
