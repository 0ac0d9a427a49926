"""What `ecos why` says about things that have a name of their own and entries under several keys of the log."""

from collections.abc import Callable, Iterable

from bot.frozen import dataclass
from bot.log.history import Reading
from bot.orchestrator.say.log_text import LogText
from bot.record.entry import Entry
from bot.vocabulary import IssueId


@dataclass(frozen=True, slots=True)
class Traced:
    """The history of one thing: its entries, and the lines that people read."""

    entries: tuple[Entry, ...]
    lines: Iterable[str]


@dataclass(frozen=True, slots=True)
class Trace:
    """``named``: the history of the thing with this name, if there is one. ``at``: the lines about all at an item."""

    named: Callable[[str, Reading, LogText], Traced | None]
    at: Callable[[IssueId, Reading, LogText], Iterable[str]]
