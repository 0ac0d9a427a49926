"""Decides which items should have the "blocked" label, and when to check that again."""

from collections.abc import Iterator
from copy import replace

from bot.basics.vocabulary import Index, Instant, IssueId, Relation
from bot.github.writes.label import Label, is_own_label_present
from bot.github.writes.task import WriteTask
from bot.orchestrator.inputs import adoption
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.inputs.visibility import get_link_repos
from bot.orchestrator.say.adoption_draft import AdoptionScope
from bot.orchestrator.say.audience import Audience, get_other_end
from bot.record.action import BLOCKED_LABEL, Action, RefreshItemAspect
from bot.record.inbound import Inbound, ItemRefreshSweepDue
from bot.record.payload import Done
from bot.state import table
from bot.state.feature_tables.claims import MARKS, get_stored_marks
from bot.state.fold.receipts import ReceiptHandler
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.state.repo_settings import get_blocked_label, resolve_settings
from bot.state.visibility import may_readers_know_if_reachable
from bot.text.skills import hash_label_as_skill
from bot.text.templates import Markdown, MessageTemplates
from bot.work.references import find_items_whose_texts_state_blockers

TEXTS = MessageTemplates(__file__)


def attach_label(task: WriteTask, action: RefreshItemAspect, audience: Audience) -> WriteTask:
    """Return ``task`` with the name of the "blocked" label, and with whether the item should have it."""
    label = get_blocked_label(audience.state, action.item.repo)
    own_label = audience.state.written_aspects.get((action.item, action.aspect))
    former_label = own_label.text if own_label is not None and own_label.text != label else None
    adopted = adoption.is_adopted(action.item.repo, audience.state)
    present = label is not None and adopted and _needs_label(action.item, audience)
    return replace(task, write_input=Label(label, former_label), present=present)


def describe_label_write(action: RefreshItemAspect, audience: Audience) -> str:
    """Return a short text for a preview, which says whether the item's label should be on or off."""
    label = get_blocked_label(audience.state, action.item.repo)
    is_on = label is not None and _needs_label(action.item, audience)
    return f"(label {label} {'on' if is_on else 'off'})" if label else "(no label)"


def _needs_label(item: IssueId, audience: Audience) -> bool:
    """Return whether ``item`` has a blocker, other than those for which a person undid the label."""
    work = audience.work
    links = audience.state.include_unreachable_repos().links
    blockers = (*work.find_blockers(item), *work.list_blockers_in_unreachable_repos(item))
    return any(links[blocker.link].may_cause_blocked_label for blocker in blockers) or bool(
        work.list_unresolved_blocker_references(item)
    )


def request_sweep_if_outdated(item: IssueId, audience: Audience) -> ItemRefreshSweepDue | None:
    """Return a request to sweep ``item`` if its "blocked" label is out of date.

    A label that a person set never counts as out of date.
    """
    state = audience.state
    label = get_blocked_label(audience.state, item.repo)
    if label is None or not adoption.is_adopted(item.repo, state):
        return None
    is_own_label = (item, BLOCKED_LABEL) in state.written_aspects
    needs_label = _needs_label(item, audience)
    has_label = is_own_label or (
        needs_label and hash_label_as_skill(label) in get_stored_marks(item, state).marks.labels
    )
    return None if has_label is needs_label else ItemRefreshSweepDue((item,))


def _record_label_removal(branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
    """Remove a label that ecos has just taken off an item from the item's stored marks.

    Otherwise the label would count as a hold until its webhook arrives.
    """
    action = pending.action
    if action == RefreshItemAspect(action.item, BLOCKED_LABEL) and is_own_label_present(done) is False:
        item_marks = get_stored_marks(action.item, branch)
        removed_digest = hash_label_as_skill(get_blocked_label(branch, action.item.repo) or "")
        if removed_digest in item_marks.marks.labels:
            marks = replace(
                item_marks.marks, labels=tuple(digest for digest in item_marks.marks.labels if digest != removed_digest)
            )
            MARKS.put(branch, action.item, replace(item_marks, marks=marks), index)


RECEIPT = ReceiptHandler(RefreshItemAspect, _record_label_removal)


def render_label_preview(reach: AdoptionScope) -> Markdown | None:
    """Render the line that says how many items would get the "blocked" label if ecos were adopted."""
    audience = reach.audience
    label = resolve_settings(audience.state, audience.where).blocked_label
    blocked = {
        item
        for item in {*audience.state.links_of, *find_items_whose_texts_state_blockers(audience.state)}
        if audience.can_see_item(item) and get_blocked_label(audience.state, item.repo) == label
        if any(reach.shows(item, blocker.link) for blocker in audience.work.find_blockers(item))
        or (reach.covers(item) and audience.work.list_unresolved_blocker_references(item))
    }
    if label is None:
        return None
    return TEXTS[audience.language].preview(count=len(blocked), label=label)


def list_label_refreshes(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield an action that refreshes the label of each item whose blockers a decision may have changed."""
    after = changes.after
    for item in changes.again:
        has_label_setting = get_blocked_label(after, item.repo) is not None
        if (has_label_setting and _may_be_blocked(item, after)) or (item, BLOCKED_LABEL) in after.written_aspects:
            yield RefreshItemAspect(item, BLOCKED_LABEL)
    for item in sorted({*_list_affected_dependants(changes)}):
        if get_blocked_label(after, item.repo) is not None:
            yield RefreshItemAspect(item, BLOCKED_LABEL)


def _may_be_blocked(item: IssueId, state: State) -> bool:
    """Return whether ``item`` states a blocker, or has any link that its readers see, since that may pass a
    blocker on.
    """
    if any(state.statements[origin].blockers for origin in state.origins_of.get(item, ())):
        return True
    others = (get_other_end(link, item) for link in state.list_links_in_effect(item))
    return any(may_readers_know_if_reachable(state, other.repo, item.repo) for other in others)


def _list_affected_dependants(changes: DecisionChanges) -> Iterator[IssueId]:
    """Yield the items that wait, or waited, for something that changed. A new link affects only its waiting end."""
    for link in table.find_changed_keys(changes.before.links, changes.after.links):
        records = (state.links.get(link) for state in (changes.before, changes.after))
        was_labelled, is_labelled = (record is not None and record.may_cause_blocked_label for record in records)
        if (
            was_labelled is not is_labelled
            and link.relation is Relation.DEPENDS_ON
            and changes.readers.can_see_all(get_link_repos(link), link.source.repo)
        ):
            yield link.source
    for moved in changes.moved:
        sources = {moved.item} if moved.waits else set()
        if moved.face:
            for link in changes.list_dependency_links(moved.item):
                if changes.readers.can_see_all(get_link_repos(link), link.source.repo):
                    sources.add(link.source)
        for source in sources:
            if changes.is_visible_at(moved, source) and source.repo in changes.after.repositories:
                yield source
