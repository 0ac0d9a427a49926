"""Defines the fact that a draft was approved. ``purposes.py`` names it, so its fold is in ``folds.py``, above both."""

from bot.basics.vocabulary import DraftId, Instant, TextId
from bot.record.draft import DraftAuthorKind
from bot.record.fact import Fact
from bot.record.kind import kind
from bot.record.link import Provenance
from bot.record.log_text import LogFormatter, format_provenance


@kind("draft-approved")
class DraftApproved(Fact):
    """Records that a draft was approved. The approval holds for the text ``body`` and no other.

    That is the draft's text, or else ``DraftCommentSeen.trimmed``.
    """

    draft: DraftId
    body: TextId
    provenance: Provenance
    at: Instant
    together: bool | None = None
    """Whether the approver asked that the issues of a split run together. It is None if they did not choose."""
    engine: DraftAuthorKind | None = None
    """Who wrote ``body``, if that is not the draft's own text. Older entries lack it, and there a crew did."""

    def describe(self, log: LogFormatter) -> str:
        return f"{format_provenance(self.provenance)} approved draft {self.draft}"
