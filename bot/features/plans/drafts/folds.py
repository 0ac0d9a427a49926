"""Applies the approval of a draft, and the posting of its proposal, to the state."""

from copy import replace

from bot.basics.vocabulary import Index, Instant, IssueId, RepoId
from bot.features.plans.drafts.approved import DraftApproved
from bot.features.plans.drafts.details import SECTION_ASPECTS, SectionEnd, SectionEnded
from bot.features.plans.drafts.facts import (
    mark_sources_handled,
    schedule_section_erasure,
)
from bot.features.plans.drafts.messages import DraftProposed
from bot.features.plans.drafts.purposes import get_purpose_definition
from bot.features.plans.drafts.table import (
    OPEN_DRAFTS,
    SECTION_TABLES,
    ApprovedSection,
    Draft,
)
from bot.record.action import Aspect, Reply
from bot.record.draft import DraftAuthorKind
from bot.record.payload import Done
from bot.state.fold.facts import fold
from bot.state.fold.receipts import ReceiptHandler
from bot.state.model import State
from bot.state.pending import PendingAction


@fold.register
def _fold_draft_approved(fact: DraftApproved, branch: State, index: Index, now: Instant) -> None:
    """Close the approved draft, and make it the section of its item if its purpose has a section."""
    draft = OPEN_DRAFTS.of(branch).get(fact.draft)
    if draft is None:
        return
    OPEN_DRAFTS.drop(branch, fact.draft, index)
    if draft.purpose not in SECTION_TABLES:
        return
    old_section = SECTION_TABLES[draft.purpose].of(branch).get(draft.item)
    old_auto = old_section.auto if old_section is not None else None
    section = ApprovedSection(
        fact.draft,
        fact.body,
        names=_list_other_cited_repos(draft),
        by_hand=not draft.anew,
        stands=draft.stands,
        auto=draft.by if draft.auto or (draft.anew and old_auto) else old_auto,
        asked=None if draft.unasked else draft.by,
        approved=fact.provenance,
        engine=draft.engine if fact.body == draft.body else fact.engine or DraftAuthorKind.CREW,
        steps=draft.steps if get_purpose_definition(draft.purpose).allows_auto_update else (),
        approved_draft=old_section.approved_draft if draft.anew and old_section else fact.draft,
    )
    schedule_section_erasure(branch, draft.item, draft.purpose, index)
    mark_sources_handled(branch, draft, index)
    SECTION_TABLES[draft.purpose].put(branch, draft.item, section, index)
    if section.by_hand:
        _forget_last_written_text(branch, draft.item, SECTION_ASPECTS[draft.purpose])


def _forget_last_written_text(branch: State, item: IssueId, aspect: Aspect) -> None:
    """Forget which text ecos last wrote into a section, since an approved text may replace whatever is there."""
    last_write = branch.written_aspects.get((item, aspect))
    if last_write is not None:
        # The notice that the section does not fit was about another text. This one may fit.
        did_not_fit = SectionEnded(SectionEnd.UNPLACED) in last_write.details
        details = last_write.details.without(SectionEnded) if did_not_fit else last_write.details
        branch.written_aspects = branch.written_aspects.set(
            (item, aspect), replace(last_write, text=None, details=details)
        )


def _list_other_cited_repos(draft: Draft) -> tuple[RepoId, ...]:
    """List the repositories, other than the draft's own, whose items ``draft`` cites.

    Names that a person added by editing the draft are not included.
    """
    return tuple(sorted({cited.item.repo for cited in draft.cites} - {draft.item.repo}))


def _record_draft_comment(branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
    """Record in which comment a draft was posted, so that reactions and edits are looked for there.

    No decision depends on this change.
    """
    if not isinstance(pending.action, Reply) or done.comment is None:
        return
    for message in pending.action.messages:
        draft = OPEN_DRAFTS.of(branch).get(message.draft) if isinstance(message, DraftProposed) else None
        if draft is not None and isinstance(message, DraftProposed):
            posted_draft = replace(draft, comment=done.comment, shown_at=now)
            OPEN_DRAFTS.put(branch, message.draft, posted_draft, index=None)


RECEIPTS = (ReceiptHandler(Reply, _record_draft_comment),)
