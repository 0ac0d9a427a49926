"""Which items should have the label, and when to check that again."""

from collections.abc import Iterator
from dataclasses import replace

from bot.github.label import Label
from bot.github.task import Task
from bot.orchestrator import adoption
from bot.orchestrator.audience import Audience
from bot.orchestrator.changes import Changes
from bot.orchestrator.proposal import Reach
from bot.orchestrator.readers import ends
from bot.orchestrator.situation import Situation
from bot.record.action import Action, Aspect, Refresh
from bot.record.inbound import Inbound
from bot.state import window
from bot.state.model import State
from bot.state.repo_settings import label_of, settings_for
from bot.state.visibility import may_know
from bot.text.templates import Markdown, Texts
from bot.vocabulary import IssueId, Relation

BLOCKED_LABEL = Aspect("blocked-label")
TEXTS = Texts(__file__)


def worded(task: Task, action: Refresh, audience: Audience) -> Task:
    """``task`` with the label, and whether it should be there."""
    wanted = label_of(audience.state, action.item.repo)
    own = audience.state.own.get((action.item, action.aspect))
    former = own.text if own is not None and own.text != wanted else None
    adopted = adoption.adopted(action.item.repo, audience.state)
    present = wanted is not None and adopted and _labelled(action.item, audience)
    return replace(task, plan=Label(wanted, former), present=present)


def shown(action: Refresh, audience: Audience) -> str:
    """The same for people."""
    label = label_of(audience.state, action.item.repo)
    shown = label is not None and _labelled(action.item, audience)
    return f"(label {label} {'on' if shown else 'off'})" if label else "(no label)"


def _labelled(item: IssueId, audience: Audience) -> bool:
    """Whether something blocks ``item``, beyond what did when a person took back the label."""
    return any(audience.state.links[link].labelled for link in audience.blockers(item))


def preview(reach: Reach) -> Markdown | None:
    """The number of items that would get the label."""
    audience = reach.audience
    label = settings_for(audience.state, audience.where).blocked_label
    blocked = {
        link.source
        for link in reach.confirmed()
        if link.relation is Relation.DEPENDS_ON
        and reach.shows(link.source, link)
        and audience.open(link.target)
        and label_of(audience.state, link.source.repo) == label
    }
    if label is None:
        return None
    return TEXTS[audience.language].preview(count=len(blocked), label=label)


def due(inbound: Inbound, before: Situation, changes: Changes) -> Iterator[Action]:
    """Every item whose blockers may have changed."""
    after = changes.after
    for item in changes.again:
        named = label_of(after, item.repo) is not None
        if (named and _waits(item, after)) or (item, BLOCKED_LABEL) in after.own:
            yield Refresh(item, BLOCKED_LABEL)
    for item in sorted({*_dependants(changes)}):
        if label_of(after, item.repo) is not None:
            yield Refresh(item, BLOCKED_LABEL)


def _waits(item: IssueId, state: State) -> bool:
    return any(
        link.source == item
        and link.relation is Relation.DEPENDS_ON
        and may_know(state, link.target.repo, item.repo)
        for link in state.links_at(item)
    )


def _dependants(changed: Changes) -> Iterator[IssueId]:
    """The items that wait, or waited, for what changed. A new link affects only the item that waits by it."""
    for link in window.changed(changed.before.links, changed.after.links):
        records = (state.links.get(link) for state in (changed.before, changed.after))
        was, now = (record is not None and record.labelled for record in records)
        if (
            was is not now
            and link.relation is Relation.DEPENDS_ON
            and changed.readers.know(ends(link), link.source.repo)
        ):
            yield link.source
    for moved in changed.moved:
        sources = {moved.item} if moved.waits else set()
        for link in changed.waits_at(moved.item) if moved.face else ():
            if changed.readers.know(ends(link), link.source.repo):
                sources.add(link.source)
        for source in sources:
            if changed.shows(moved, source) and source.repo in changed.after.repositories:
                yield source
