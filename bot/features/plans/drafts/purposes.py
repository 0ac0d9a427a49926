"""Defines what differs between the kinds of drafts, in one row for each purpose.

A purpose's value is the option of `/ecos docs` and the name of its section. Its wording is the entry with
this name in the macros ``section_name`` and ``stale``. A feature above this one adds a purpose with a row in
``PURPOSES`` and a worker that is a ``DraftWriter``.
"""

from collections.abc import Callable

from bot.basics.record import Record
from bot.basics.registry import Registry
from bot.basics.vocabulary import DraftId, IssueId
from bot.features.plans.drafts import session_quotes, stamps
from bot.features.plans.drafts.approved import DraftApproved
from bot.features.plans.drafts.table import Draft
from bot.orchestrator.inputs.command_answer import CommandAnswer
from bot.orchestrator.inputs.situation import Situation
from bot.record.draft import DraftPurpose
from bot.record.fact import Fact
from bot.record.link import Provenance
from bot.record.message import Message
from bot.state.model import State


class ApprovalEffect(Record):
    """What an approval does, for a purpose whose draft does not become a section."""

    approve: Callable[[DraftApproved, Situation], tuple[Fact, ...] | Message]
    """Returns the facts that follow ``DraftApproved``, or a message that says why the draft stays open."""
    find_last_approved: Callable[[IssueId, State], DraftId | None]
    """Returns the draft that was approved last at an item."""


class PurposeDefinition(Record):
    """Describes how the drafts of one purpose become out of date and take effect."""

    purpose: DraftPurpose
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
    switch_ticking: Callable[[IssueId, Provenance | None, State], CommandAnswer] | None = None
    """Handles `--tick` on behalf of a person, or `--stop` if it gets None, for a purpose that ticks boxes."""


PURPOSES = Registry[PurposeDefinition]()


def get_purpose_definition(purpose: DraftPurpose) -> PurposeDefinition:
    return next(definition for definition in PURPOSES.rows if definition.purpose is purpose)


SECTION_DEFINITIONS = (
    PurposeDefinition(DraftPurpose.LINK_THEORY, stamps.is_link_theory_stale, "section", allows_auto_update=True),
    PurposeDefinition(DraftPurpose.FINDINGS, session_quotes.is_notes_draft_stale, "findings", shows_session_notes=True),
    PurposeDefinition(DraftPurpose.UPDATES, stamps.has_other_cited_item_changed, "updates"),
    PurposeDefinition(DraftPurpose.SUMMARY, stamps.has_cited_item_changed, "summary"),
    PurposeDefinition(DraftPurpose.CHANGELOG, stamps.has_cited_item_changed, "changelog"),
    PurposeDefinition(DraftPurpose.BIBLIOGRAPHY, stamps.has_cited_item_changed, "bibliography"),
)
"""The purposes whose drafts become a section of an issue's body."""
