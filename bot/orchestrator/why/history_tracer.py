"""Lets ``ecos why`` find the history of things that a feature names, such as drafts."""

from collections.abc import Callable, Iterable

from bot.basics.record import Record
from bot.basics.registry import Registry
from bot.basics.vocabulary import IssueId
from bot.log.history import HistoryReader
from bot.orchestrator.why.log_describer import LogDescriber
from bot.record.entry import Entry


class TracedHistory(Record):
    """The history of one named thing for ``ecos why``: its log entries, and the lines that describe it to people."""

    entries: tuple[Entry, ...]
    lines: Iterable[str]


class HistoryTracer(Record):
    """Lets ``ecos why`` find the history of a feature's things that have a name of their own."""

    named: Callable[[str, HistoryReader, LogDescriber], TracedHistory | None]
    """Finds the history of a thing by its name."""
    at: Callable[[IssueId, HistoryReader, LogDescriber], Iterable[str]]
    """Describes all such things at an item."""


HISTORY_TRACERS = Registry[HistoryTracer]()
