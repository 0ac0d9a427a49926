"""Which items should have the label, and when to check that again."""

from collections.abc import Iterator
from dataclasses import replace

from bot.github.writes.label import Label, stands
from bot.github.writes.task import Task
from bot.orchestrator.inputs import adoption
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.inputs.visibility import get_link_repos
from bot.orchestrator.say.audience import Audience, get_other_end
from bot.orchestrator.say.proposal import AdoptionScope
from bot.record.action import BLOCKED_LABEL, Action, Refresh
from bot.record.inbound import Inbound, SweepDue
from bot.record.payload import Done
from bot.state import table
from bot.state.feature_tables.claims import MARKS, get_stored_marks
from bot.state.fold.receipts import ReceiptHandler
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.state.repo_settings import get_blocked_label, resolve_settings
from bot.state.visibility import may_readers_know_if_reachable
from bot.text.skills import label_digest
from bot.text.templates import Markdown, Texts
from bot.vocabulary import Index, Instant, IssueId, Relation
from bot.work.references import find_items_with_references

TEXTS = Texts(__file__)


def worded(task: Task, action: Refresh, audience: Audience) -> Task:
    """``task`` with the label, and whether it should be there."""
    wanted = get_blocked_label(audience.state, action.item.repo)
    own = audience.state.own.get((action.item, action.aspect))
    former = own.text if own is not None and own.text != wanted else None
    adopted = adoption.is_adopted(action.item.repo, audience.state)
    present = wanted is not None and adopted and _labelled(action.item, audience)
    return replace(task, plan=Label(wanted, former), present=present)


def shown(action: Refresh, audience: Audience) -> str:
    """The wanted label as text, for a preview."""
    label = get_blocked_label(audience.state, action.item.repo)
    shown = label is not None and _labelled(action.item, audience)
    return f"(label {label} {'on' if shown else 'off'})" if label else "(no label)"


def _labelled(item: IssueId, audience: Audience) -> bool:
    """Whether ``item`` has a blocker, other than those for which a person undid the label."""
    work = audience.work
    links = audience.state.include_unreachable_repos().links
    blockers = (*work.find_blockers(item), *work.list_unreachable_blockers(item))
    return any(links[one.link].may_cause_blocked_label for one in blockers) or bool(
        work.list_unresolved_references(item)
    )


def outdated(item: IssueId, audience: Audience) -> SweepDue | None:
    """A sweep if the label of ``item`` is out of date. A label that a person set never is."""
    state = audience.state
    label = get_blocked_label(audience.state, item.repo)
    if label is None or not adoption.is_adopted(item.repo, state):
        return None
    ours = (item, BLOCKED_LABEL) in state.own
    wanted = _labelled(item, audience)
    shown = ours or (wanted and label_digest(label) in get_stored_marks(item, state).marks.labels)
    return None if shown is wanted else SweepDue((item,))


def _written(branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
    """Drop a label that ecos removed from the marks now, or it would count as a hold until its webhook arrives."""
    action = pending.action
    if action == Refresh(action.item, BLOCKED_LABEL) and stands(done) is False:
        known = get_stored_marks(action.item, branch)
        gone = label_digest(get_blocked_label(branch, action.item.repo) or "")
        if gone in known.marks.labels:
            marks = replace(
                known.marks, labels=tuple(one for one in known.marks.labels if one != gone)
            )
            MARKS.put(branch, action.item, replace(known, marks=marks), index)


RECEIPT = ReceiptHandler(Refresh, _written)


def preview(reach: AdoptionScope) -> Markdown | None:
    """The number of items that would get the label."""
    audience = reach.audience
    label = resolve_settings(audience.state, audience.where).blocked_label
    blocked = {
        item
        for item in {*audience.state.links_of, *find_items_with_references(audience.state)}
        if audience.can_see_item(item) and get_blocked_label(audience.state, item.repo) == label
        if any(reach.shows(item, one.link) for one in audience.work.find_blockers(item))
        or (reach.covers(item) and audience.work.list_unresolved_references(item))
    }
    if label is None:
        return None
    return TEXTS[audience.language].preview(count=len(blocked), label=label)


def due(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Every item whose blockers may have changed."""
    after = changes.after
    for item in changes.again:
        named = get_blocked_label(after, item.repo) is not None
        if (named and _may_be_blocked(item, after)) or (item, BLOCKED_LABEL) in after.own:
            yield Refresh(item, BLOCKED_LABEL)
    for item in sorted({*_dependants(changes)}):
        if get_blocked_label(after, item.repo) is not None:
            yield Refresh(item, BLOCKED_LABEL)


def _may_be_blocked(item: IssueId, state: State) -> bool:
    """Whether ``item`` states a blocker, or has a link that its readers see: any such link may pass one on."""
    if any(state.statements[origin].blockers for origin in state.origins_of.get(item, ())):
        return True
    others = (get_other_end(link, item) for link in state.list_links_in_effect(item))
    return any(may_readers_know_if_reachable(state, one.repo, item.repo) for one in others)


def _dependants(changed: DecisionChanges) -> Iterator[IssueId]:
    """The items that wait, or waited, for what changed. A new link affects only its waiting end."""
    for link in table.find_changed_keys(changed.before.links, changed.after.links):
        records = (state.links.get(link) for state in (changed.before, changed.after))
        was, now = (record is not None and record.may_cause_blocked_label for record in records)
        if (
            was is not now
            and link.relation is Relation.DEPENDS_ON
            and changed.readers.can_see_all(get_link_repos(link), link.source.repo)
        ):
            yield link.source
    for moved in changed.moved:
        sources = {moved.item} if moved.waits else set()
        if moved.face:
            for link in changed.list_dependency_links(moved.item):
                if changed.readers.can_see_all(get_link_repos(link), link.source.repo):
                    sources.add(link.source)
        for source in sources:
            if changed.is_visible_at(moved, source) and source.repo in changed.after.repositories:
                yield source
