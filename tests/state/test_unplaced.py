"""Tests of how approving a new draft affects a section that did not fit into the issue's body, or that a
person edited.
"""

import pytest

from bot.basics.vocabulary import DraftId, Index, Instant, IssueId, Permission, RepoId, TextId, UserId
from bot.features.plans.drafts.approved import DraftApproved
from bot.features.plans.drafts.details import LINK_THEORY_ASPECT, SectionEnd, SectionEnded
from bot.features.plans.drafts.facts import DraftAsked, DraftTextRecorded
from bot.record.detail import Details
from bot.record.draft import DraftAuthorKind, DraftPurpose
from bot.record.link import Provenance
from bot.state.fold.facts import apply_fact
from bot.state.model import State
from bot.state.pending import WrittenAspect

PLAN = IssueId(RepoId(1), 29)
PLACE = (PLAN, LINK_THEORY_ASPECT)
UNPLACED, THEIRS = SectionEnded(SectionEnd.UNPLACED), SectionEnded(SectionEnd.THEIRS)


def approve(own: WrittenAspect, *, by_hand: bool) -> WrittenAspect:
    """What is known of the section, which was ``own``, once another text is approved."""
    branch = State()
    branch.written_aspects = branch.written_aspects.set(PLACE, own)
    name, body, at = DraftId("1f0c7a2e"), TextId("text"), Instant(1)
    anna = Provenance(UserId(5), "anna", Permission.MAINTAIN)
    asked = DraftAsked(name, PLAN, DraftPurpose.LINK_THEORY, anna, at, anew=not by_hand)
    for fact in (asked, DraftTextRecorded(name, DraftAuthorKind.CREW, body), DraftApproved(name, body, anna, at)):
        apply_fact(fact, branch, Index(1), at)
    return branch.written_aspects[PLACE]


@pytest.mark.parametrize(("by_hand", "end"), [(True, None), (False, UNPLACED)])
def test_only_manual_draft_approval_resets_section_does_not_fit_notice(by_hand: bool, end: SectionEnded | None) -> None:
    told = WrittenAspect(None, None, Index(0), Instant(0), details=Details(UNPLACED))

    assert approve(told, by_hand=by_hand).details.get(SectionEnded) == end


def test_section_stays_marked_as_human_edited_after_new_draft_is_approved() -> None:
    theirs = WrittenAspect(None, "digest", Index(0), Instant(0), details=Details(THEIRS))
    known = approve(theirs, by_hand=True)

    assert known.details.get(SectionEnded) == THEIRS
    assert known.text is None
