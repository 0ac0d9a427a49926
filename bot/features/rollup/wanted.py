"""The text of an item's roll-up, and when to write it."""

from dataclasses import replace

from bot.features.rollup.comment import ROLL_UP
from bot.features.rollup.layout import roll_up
from bot.features.rollup.pin import Pin, PinEnded
from bot.features.rollup.texts import TEXTS
from bot.github.marker import digest
from bot.github.task import Task
from bot.orchestrator import adoption
from bot.orchestrator.audience import Audience
from bot.orchestrator.context import Context
from bot.orchestrator.proposal import Reach, proposal
from bot.record.action import Refresh
from bot.record.inbound import SweepDue
from bot.state import repo_settings
from bot.state.clock import is_ahead
from bot.state.model import State
from bot.text.templates import Markdown
from bot.vocabulary import Instant, IssueId, ItemKind

NAMED = 10
"""Roll-ups that are named in the proposal; the others are counted."""


def worded(task: Task, action: Refresh, audience: Audience) -> Task:
    """``task`` with its text and its pin; ``anew`` if the comment named something that is hidden today."""
    own = audience.state.own.get((action.item, action.aspect))
    text = _text(action.item, audience)
    named = {*task.names, *(own.names if own else ())}
    ended = own.details.get(PinEnded) if own else None
    return replace(
        task,
        text=text,
        comment=own.comment if own else None,
        anew=not all(map(audience.may_name, named)),
        plan=Pin(_pins(action.item, audience.state), ended.end if ended else None),
    )


def outdated(item: IssueId, audience: Audience) -> SweepDue | None:
    state = audience.state
    if item not in audience.work.masters or not adoption.adopted(item.repo, state):
        return None
    if (item, ROLL_UP) in state.own:
        return None if _as_before(item, audience) else SweepDue((item,))
    return SweepDue((item,)) if roll_up(item, audience) else None


def rested(action: Refresh, context: Context) -> Instant:
    """Leaves a gap after the last write, so that further changes are written together."""
    own = context.state.own.get((action.item, action.aspect))
    if own is None or is_ahead(own.at, context.now):
        return Instant(0)
    return Instant(own.at + context.limits.roll_up_gap)


def _pins(item: IssueId, state: State) -> bool:
    """Proposals are not pinned, and GitHub pins nothing in pull requests."""
    known = state.items.get(item)
    is_issue = known is not None and known.kind is ItemKind.ISSUE
    return is_issue and adoption.adopted(item.repo, state)


def _text(item: IssueId, audience: Audience) -> str | None:
    """Where ecos only observes, one master issue shows the proposal, and all others show nothing."""
    if not adoption.adopted(item.repo, audience.state):
        return proposal(item, audience) if item == adoption.proposal(audience.state) else None
    if item not in repo_settings.masters(audience.state):
        return None  # an earlier policy named it
    return _as_before(item, audience) or roll_up(item, audience)


def _as_before(item: IssueId, audience: Audience) -> str | None:
    """The text of the last write, with its date, if all else is the same."""
    own = audience.state.own.get((item, ROLL_UP))
    text = roll_up(item, audience, own.at) if own is not None else None
    return text if own is not None and text is not None and digest(text) == own.text else None


def preview(reach: Reach) -> Markdown:
    """The master issues that would get a roll-up."""
    audience = reach.audience
    masters = [
        one
        for one in repo_settings.masters_in_order(audience.state)
        if any(reach.shows(one, link) for link in audience.state.links_at(one))
    ]
    names = Markdown(", ").join(audience.name(one) for one in masters[:NAMED])
    more = max(0, len(masters) - NAMED)
    return TEXTS[audience.language].preview(count=len(masters), names=names, more=more)
