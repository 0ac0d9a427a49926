"""Rules that follow up on a decision: they refresh sections, and close or delete the proposals of ended drafts.

A section is refreshed if it must change, or if it did not fit into its issue and may fit now.
"""

from collections.abc import Iterator
from operator import itemgetter

from bot.basics.vocabulary import DraftId, IssueId, TextId
from bot.features.plans.drafts.comment_closing import CloseDraftComment
from bot.features.plans.drafts.details import SECTION_ASPECTS, SectionEnd, SectionEnded
from bot.features.plans.drafts.handlers import is_draft_stale
from bot.features.plans.drafts.purposes import get_purpose_definition
from bot.features.plans.drafts.table import OPEN_DRAFTS, SECTION_TABLES, Draft, find_successor, get_seen_marks
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Action, RefreshItemAspect, WithdrawOwnComment
from bot.record.draft import DraftAuthorKind, DraftPurpose
from bot.record.inbound import Inbound, InstallationChanged, ItemTransferred, RepositoryChanged
from bot.state import table
from bot.state.model import State
from bot.state.visibility import may_readers_know


def refresh_affected_sections(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield a ``RefreshItemAspect`` for each section that the decision's ``changes`` affect."""
    old_state = before.known
    new_state = changes.after
    changed_items = sorted(table.find_changed_keys(old_state.items, new_state.items))
    edited_items = [item for item in changed_items if _get_body_id(old_state, item) != _get_body_id(new_state, item)]
    readers_may_differ = isinstance(inbound, (RepositoryChanged, InstallationChanged, ItemTransferred))
    if not (edited_items or readers_may_differ or changes.again) and old_state.tables is new_state.tables:
        return
    for purpose in SECTION_TABLES:
        affected = _list_affected_items(purpose, changes, edited_items)
        if readers_may_differ:
            affected += _list_items_naming_hidden_repos(purpose, new_state)
        if readers_may_differ and not isinstance(inbound, ItemTransferred):
            affected += _list_items_with_changed_readers(purpose, changes)
        for item in affected:
            yield RefreshItemAspect(item, SECTION_ASPECTS[purpose])


def close_ended_draft_comments(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield an action that closes or deletes the proposal comment of each draft that has just ended.

    The draft is deleted if it may show an erased note, or if its content will be proposed anew.
    """
    after = changes.after
    for draft_id in sorted(OPEN_DRAFTS.find_changed_keys(before.known, after)):
        ended_draft = None if draft_id in OPEN_DRAFTS.of(after) else OPEN_DRAFTS.of(before.known).get(draft_id)
        if ended_draft is None or ended_draft.body is None:
            continue
        is_unedited_update = ended_draft.is_master_issue_update and ended_draft.engine is not DraftAuthorKind.PERSON
        is_news_still_pending = get_seen_marks(ended_draft.item, before.known) == get_seen_marks(
            ended_draft.item, after
        )
        current_item = (
            ended_draft.item if ended_draft.item in after.items else after.transferred_to.get(ended_draft.item)
        )
        if ended_draft.comment and (
            (is_unedited_update and is_news_still_pending) or (ended_draft.quotes and is_draft_stale(draft_id, before))
        ):
            yield WithdrawOwnComment(ended_draft.item, ended_draft.comment)
        elif current_item is not None:
            was_approved = _was_approved(draft_id, ended_draft, after)
            draft = ended_draft.comment if current_item == ended_draft.item else None
            successor = None if was_approved else find_successor(draft_id, after)
            yield CloseDraftComment(current_item, draft_id, ended_draft.purpose, was_approved, draft, successor)


def _was_approved(draft_id: DraftId, ended_draft: Draft, state: State) -> bool:
    """Return whether the draft that has just ended did so by being approved."""
    if (effect := get_purpose_definition(ended_draft.purpose).effect) is not None:
        return effect.find_last_approved(ended_draft.item, state) == draft_id
    section = SECTION_TABLES[ended_draft.purpose].of(state).get(ended_draft.item)
    return section is not None and section.draft == draft_id


def _list_affected_items(purpose: DraftPurpose, changes: DecisionChanges, edited_items: list[IssueId]) -> list[IssueId]:
    """List the issues whose section for ``purpose`` has changed, must be checked again, or may fit now.

    ``edited_items`` are the issues whose body changed. An approved section that did not fit may fit there
    now.
    """
    before = changes.before
    after = changes.after
    sections = SECTION_TABLES[purpose]
    aspect = SECTION_ASPECTS[purpose]
    affected = [item for item in changes.again if item in sections.of(after) or (item, aspect) in after.written_aspects]
    if changed := sorted(sections.find_changed_keys(before, after)):
        affected += (
            item
            for item in changed
            if _get_section_content(purpose, before, item) != _get_section_content(purpose, after, item)
        )
    for item in edited_items:
        last_write = after.written_aspects.get((item, aspect))
        if last_write and SectionEnded(SectionEnd.UNPLACED) in last_write.details:
            affected.append(item)
    return affected


def _list_items_naming_hidden_repos(purpose: DraftPurpose, state: State) -> Iterator[IssueId]:
    """Yield the issues whose written section names a repository that their readers may no longer know of."""
    for item, section in sorted(SECTION_TABLES[purpose].of(state).items(), key=itemgetter(0)):
        if (item, SECTION_ASPECTS[purpose]) in state.written_aspects and not all(
            may_readers_know(state, repo, item.repo) for repo in section.names
        ):
            yield item


def _get_section_content(purpose: DraftPurpose, state: State, item: IssueId) -> object:
    """Return a value by which two versions of the section of ``item`` can be compared.

    The value leaves out who keeps the section up to date, since the section does not show that.
    """
    section = SECTION_TABLES[purpose].of(state).get(item)
    return section and (section.body, section.by_hand)


def _get_body_id(state: State, item: IssueId) -> TextId | None:
    """Return the id of the body text of ``item``, or None if the item is unknown or has no body."""
    snapshot = state.items.get(item)
    return snapshot.body if snapshot is not None else None


def _list_items_with_changed_readers(purpose: DraftPurpose, changes: DecisionChanges) -> list[IssueId]:
    """List the issues whose section may name a repository that became hidden from their readers, or visible again."""
    state = changes.after
    repos_by_item = {item: {item.repo, *section.names} for item, section in SECTION_TABLES[purpose].of(state).items()}
    for (item, aspect), last_write in state.written_aspects.items():
        if aspect == SECTION_ASPECTS[purpose]:
            repos_by_item.setdefault(item, {item.repo}).update(last_write.names)
    return sorted(item for item, repos in repos_by_item.items() if changes.readers.reported & repos)
