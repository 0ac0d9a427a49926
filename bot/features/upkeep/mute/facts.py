"""The facts about muted threads, and their table in the state."""

from bot.basics.vocabulary import FOREVER, Index, Instant, IssueId
from bot.record.fact import ThreadMuteChanged
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.record.log_text import LogFormatter, format_provenance, format_timestamp
from bot.state.model import State
from bot.state.tables import FeatureTable

MUTED_UNTIL = FeatureTable("muted", IssueId, Instant)
"""For each muted thread, the time until which ecos writes nothing there. Expired entries are not removed."""


@kind("thread-muted")
class ThreadMuted(ThreadMuteChanged):
    """The fact that somebody muted the thread of ``item``: ecos writes nothing there before ``until``."""

    provenance: Provenance
    until: Instant = FOREVER

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        MUTED_UNTIL.put(branch, self.item, self.until, index)

    def describe(self, log: LogFormatter) -> str:
        end = "" if self.until == FOREVER else f" until {format_timestamp(self.until)}"
        return f"{format_provenance(self.provenance)} muted {log.format_item(self.item)}{end}"


@kind("thread-unmuted")
class ThreadUnmuted(ThreadMuteChanged):
    """The fact that somebody ended the mute of the thread of ``item``."""

    provenance: Provenance

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        MUTED_UNTIL.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} unmuted {log.format_item(self.item)}"
