"""Defines what differs between the kinds of drafts, in one row for each purpose.

A purpose's value is the option of `/ecos docs` and the name of its section. Its wording is the entry with
this name in the macros ``section_name`` and ``stale``.
"""

from collections.abc import Callable

from bot.features.drafts import session_quotes, stamps
from bot.features.drafts.facts import DraftApproved
from bot.features.drafts.lines import rules as lines
from bot.features.drafts.split import approval as split
from bot.features.drafts.split.runner import CrewRunner
from bot.features.drafts.table import Draft
from bot.features.drafts.writers.draft_writer import DraftWriter
from bot.features.drafts.writers.findings_writer import FindingsWriter
from bot.features.drafts.writers.papers_writer import PapersWriter
from bot.frozen import dataclass
from bot.orchestrator.inputs.situation import Situation
from bot.record.draft import DraftPurpose
from bot.record.fact import Fact
from bot.record.message import Message
from bot.state.model import State
from bot.vocabulary import DraftId, IssueId


@dataclass(frozen=True, slots=True)
class ApprovalEffect:
    """What an approval does, for a purpose whose draft does not become a section."""

    approve: Callable[[DraftApproved, Situation], tuple[Fact, ...] | Message]
    """Returns the facts that follow ``DraftApproved``, or a message that says why the draft stays open."""
    find_last_approved: Callable[[IssueId, State], DraftId | None]
    """Returns the draft that was approved last at an item."""


@dataclass(frozen=True, slots=True)
class PurposeDefinition:
    """Describes how the drafts of one purpose are written, become out of date, and take effect."""

    writer: type[DraftWriter]
    """The worker that writes the text."""
    is_stale: Callable[[Draft, State], bool]
    """Returns whether a draft is out of date."""
    undo_name: str
    """The name of the section in `/ecos undo`."""
    allows_auto_update: bool = False
    """Whether the purpose takes the option `--auto-update`."""
    shows_session_notes: bool = False
    """Whether its drafts show notes of sessions.

    Then closed sessions wait for such a draft, and its texts are erased once they are not needed.
    """
    effect: ApprovalEffect | None = None


PURPOSES = {
    DraftPurpose.LINK_THEORY: PurposeDefinition(
        CrewRunner, stamps.is_link_theory_stale, "section", allows_auto_update=True
    ),
    DraftPurpose.FINDINGS: PurposeDefinition(
        FindingsWriter, session_quotes.is_findings_draft_stale, "findings", shows_session_notes=True
    ),
    DraftPurpose.UPDATES: PurposeDefinition(
        CrewRunner, stamps.has_other_cited_item_changed, "updates"
    ),
    DraftPurpose.SPLIT: PurposeDefinition(
        CrewRunner,
        split.is_split_stale,
        "split",
        effect=ApprovalEffect(split.approve_split, split.get_last_approved_split_draft),
    ),
    DraftPurpose.SUMMARY: PurposeDefinition(CrewRunner, stamps.has_cited_item_changed, "summary"),
    DraftPurpose.CHANGELOG: PurposeDefinition(
        CrewRunner, stamps.has_cited_item_changed, "changelog"
    ),
    DraftPurpose.BIBLIOGRAPHY: PurposeDefinition(
        PapersWriter, stamps.has_cited_item_changed, "bibliography"
    ),
    DraftPurpose.LINES: PurposeDefinition(
        CrewRunner,
        stamps.has_cited_item_changed,
        "lines",
        effect=ApprovalEffect(lines.approve_line_edits, lines.get_last_approved_lines_draft),
    ),
}
