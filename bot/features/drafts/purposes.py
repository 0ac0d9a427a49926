"""What differs between drafts: one row for each purpose.

The purpose's value is the option of `/ecos docs` and the name of its section. Its wording is the entry with this name
in the macros ``section_name`` and ``stale``.
"""

from collections.abc import Callable

from bot.features.drafts import quoting, stamps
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
class Effect:
    """What approving does, for a purpose without a section.

    ``approve``: the facts that follow ``DraftApproved``, or a message that says why the draft stays open. ``latest``:
    the draft that was approved last at an item.
    """

    approve: Callable[[DraftApproved, Situation], tuple[Fact, ...] | Message]
    latest: Callable[[IssueId, State], DraftId | None]


@dataclass(frozen=True, slots=True)
class PurposeRow:
    """``writer`` makes the text. ``is_stale``: whether a draft is out of date. ``undo``: the section's name
    for `/ecos undo`. ``updated``: it takes `--auto-update`. ``of_sessions``: it shows notes of sessions, so closed
    sessions wait for it, and its texts are erased once they are not needed.
    """

    writer: type[DraftWriter]
    is_stale: Callable[[Draft, State], bool]
    undo: str
    updated: bool = False
    of_sessions: bool = False
    effect: Effect | None = None


PURPOSES = {
    DraftPurpose.LINK_THEORY: PurposeRow(CrewRunner, stamps.is_stale, "section", updated=True),
    DraftPurpose.FINDINGS: PurposeRow(
        FindingsWriter, quoting.is_stale, "findings", of_sessions=True
    ),
    DraftPurpose.UPDATES: PurposeRow(CrewRunner, stamps.others_changed, "updates"),
    DraftPurpose.SPLIT: PurposeRow(
        CrewRunner, split.is_stale, "split", effect=Effect(split.approve, split.latest)
    ),
    DraftPurpose.SUMMARY: PurposeRow(CrewRunner, stamps.cites_changed, "summary"),
    DraftPurpose.CHANGELOG: PurposeRow(CrewRunner, stamps.cites_changed, "changelog"),
    DraftPurpose.BIBLIOGRAPHY: PurposeRow(PapersWriter, stamps.cites_changed, "bibliography"),
    DraftPurpose.LINES: PurposeRow(
        CrewRunner, stamps.cites_changed, "lines", effect=Effect(lines.approve, lines.latest)
    ),
}
