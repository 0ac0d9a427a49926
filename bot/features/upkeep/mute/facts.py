"""The facts about muted threads, and their table in the state."""

from bot.basics.vocabulary import FOREVER, Index, Instant, IssueId
from bot.record.fact import ThreadMuteChanged
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.state.fold.facts import FactFold
from bot.state.model import State
from bot.state.tables import FeatureTable

MUTED_UNTIL = FeatureTable("muted", IssueId, Instant)
"""For each muted thread, the time until which ecos writes nothing there. Expired entries are not removed."""


@kind("thread-muted")
class ThreadMuted(ThreadMuteChanged):
    """The fact that somebody muted the thread of ``item``: ecos writes nothing there before ``until``."""

    provenance: Provenance
    until: Instant = FOREVER


@kind("thread-unmuted")
class ThreadUnmuted(ThreadMuteChanged):
    """The fact that somebody ended the mute of the thread of ``item``."""

    provenance: Provenance


def _store_mute(branch: State, fact: ThreadMuted, index: Index, now: Instant) -> None:
    MUTED_UNTIL.put(branch, fact.item, fact.until, index)


def _remove_mute(branch: State, fact: ThreadUnmuted, index: Index, now: Instant) -> None:
    MUTED_UNTIL.drop(branch, fact.item, index)


FOLDS = (FactFold(ThreadMuted, _store_mute), FactFold(ThreadUnmuted, _remove_mute))
