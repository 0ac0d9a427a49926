"""Provides the types and helpers with which ``ecos why`` describes the contents of the log on the terminal."""

from collections.abc import Callable, Iterable
from datetime import UTC, datetime

from bot.basics.record import Record
from bot.basics.registry import Registry
from bot.basics.vocabulary import OPERATOR_LOGIN, Instant, IssueId, Permission, RepoId, TextId
from bot.github.objects import GHOST
from bot.log.history import HistoryReader
from bot.orchestrator.inputs.command_answer import OPERATOR
from bot.orchestrator.say.audience import Audience
from bot.record.comment import describe_comment
from bot.record.detail import WriteOutcomeDetail
from bot.record.entry import Entry
from bot.record.fact import Fact
from bot.record.inbound import FeatureInbound
from bot.record.link import Link, Origin, Provenance
from bot.record.text import Span
from bot.text.escape import quote_as_code


class LogFormatter(Record):
    """Formats items, links and texts for ``ecos why``, using current names and the texts of the side table."""

    audience: Audience

    def format_item(self, item: IssueId) -> str:
        repository = self.audience.state.repositories.get(item.repo)
        name = repository.snapshot.name.name if repository else f"repository {item.repo} "
        return f"{name}#{item.number}"

    def format_repository(self, repo: RepoId) -> str:
        repository = self.audience.state.repositories.get(repo)
        return str(repository.snapshot.name) if repository else f"repository {repo}"

    def format_origin(self, origin: Origin) -> str:
        """Return a phrase that names the comment or the description at ``origin``."""
        item = self.format_item(origin.item)
        return f"{describe_comment(origin.comment)} of {item}" if origin.comment else f"the text of {item}"

    def format_link(self, link: Link) -> str:
        return f"{self.format_item(link.source)} {link.relation.value} {self.format_item(link.target)}"

    def quote_text(self, text: TextId | None) -> str:
        words = self.audience.words(text) if text else None
        return quote_as_code(words) if words is not None else "(no text, or erased)"

    def quote_span(self, span: Span) -> str:
        words = self.audience.words(span.text)
        return quote_as_code(words[span.start : span.end]) if words is not None else "(erased)"


class LogDescription[AnyLogged: Fact | WriteOutcomeDetail | FeatureInbound](Record):
    """Says how ``ecos why`` describes one class of fact, end of a write, or inbound of a feature."""

    fact: type[AnyLogged]
    """The class that is described."""
    text: Callable[[AnyLogged, LogFormatter], str]
    """Returns the description of an instance of that class."""


def format_timestamp(instant: Instant) -> str:
    """Format ``instant`` in UTC with milliseconds, such as ``2026-11-05 20:00:00.000Z``."""
    stamp = datetime.fromtimestamp(instant / 1000, UTC)
    return f"{stamp:%Y-%m-%d %H:%M:%S}.{instant % 1000:03}Z"


def format_permission(right: Permission) -> str:
    """Return the name of ``right`` as it is written before the word "rights", such as "admin" or "no"."""
    return "no" if right is Permission.NONE else right.name.lower()


def hide_ghost_login(login: str) -> str:
    """Return ``login``, or an empty string if it only stands in for an account that GitHub did not name."""
    return "" if login == GHOST.login else login


def format_provenance(provenance: Provenance) -> str:
    """Format a person and their right as ``anna (admin rights)``, or as ``somebody`` if GitHub did not say
    who it was. The operator's name is that of an account on their machine, so it is not shown as a login.
    """
    if provenance.by == OPERATOR and provenance.right is Permission.ADMIN:
        account = "" if provenance.login == OPERATOR_LOGIN else f" (system account {provenance.login})"
        return f"the person who runs ecos{account}"
    if not hide_ghost_login(provenance.login):
        return "somebody"
    return f"{provenance.login} ({format_permission(provenance.right)} rights)"


class TracedHistory(Record):
    """The history of one named thing for ``ecos why``: its log entries, and the lines that describe it to people."""

    entries: tuple[Entry, ...]
    lines: Iterable[str]


class HistoryTracer(Record):
    """Lets ``ecos why`` find the history of a feature's things that have a name of their own."""

    named: Callable[[str, HistoryReader, LogFormatter], TracedHistory | None]
    """Finds the history of a thing by its name."""
    at: Callable[[IssueId, HistoryReader, LogFormatter], Iterable[str]]
    """Describes all such things at an item."""


HISTORY_TRACERS = Registry[HistoryTracer]()
