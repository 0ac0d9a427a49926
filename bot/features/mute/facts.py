"""The facts about muted threads, and their table in the state."""

from bot.record.fact import SilenceChanged
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import FOREVER, Index, Instant, IssueId

MUTED = FeatureTable("muted", IssueId, Instant)
"""Until when ecos writes nothing in a thread. Expired entries are not removed."""


@kind("thread-muted")
class ThreadMuted(SilenceChanged):
    """ecos writes nothing in the thread of ``item`` before ``until``."""

    provenance: Provenance
    until: Instant = FOREVER


@kind("thread-unmuted")
class ThreadUnmuted(SilenceChanged):
    provenance: Provenance


def _mute(branch: State, fact: ThreadMuted, index: Index, now: Instant) -> None:
    MUTED.put(branch, fact.item, fact.until, index)


def _unmute(branch: State, fact: ThreadUnmuted, index: Index, now: Instant) -> None:
    MUTED.drop(branch, fact.item, index)


FOLDS = (Fold(ThreadMuted, _mute), Fold(ThreadUnmuted, _unmute))
