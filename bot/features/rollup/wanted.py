"""The text of an item's roll-up, and when to write it."""

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from bot.features.rollup.comment import ROLL_UP
from bot.features.rollup.layout import roll_up
from bot.features.rollup.pin import Pin, PinEnded
from bot.features.rollup.texts import TEXTS
from bot.github.writes.marker import digest
from bot.github.writes.task import Task
from bot.orchestrator.inputs import adoption
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.recovery import get_entry_time
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.proposal import AdoptionScope, render_adoption_proposal
from bot.record.action import Refresh
from bot.record.inbound import SweepDue
from bot.state import imports, repo_settings
from bot.state.backlog import format_import_name
from bot.state.model import State
from bot.state.pending import is_beyond_clock_skew, is_recent
from bot.state.visibility import may_readers_know, may_readers_know_if_reachable
from bot.text.templates import Markdown
from bot.vocabulary import HOUR, Duration, Instant, IssueId, ItemKind, RepoId, Visibility

NAMED = 10
"""Roll-ups that are named in the proposal; the others are counted."""
LOOK_AGAIN = Duration(2_000)
"""How often the proposal checks whether the import has ended."""
RENDER_GAP = Duration(10_000)
"""After a slow rendering. It may lead to no write: the text is the same, GitHub refuses it, or a change replaces it."""
STALLED = Duration(2 * HOUR)
"""The proposal's timeout for the next page of an import. GitHub's rate limit may stop an import for an hour."""

Render = Callable[[Instant | None], str | None]
"""Renders the text, dated with the given time or now."""


def worded(task: Task, action: Refresh, audience: Audience) -> Task:
    """``task`` with its text and its pin; ``anew`` if the comment named something that is hidden today."""
    own = audience.state.own.get((action.item, action.aspect))
    render = renderer(action.item, audience)
    text = (_as_before(action.item, audience.state, render) or render(None)) if render else None
    named = {*task.names, *(own.names if own else ())}
    ended = own.details.get(PinEnded) if own else None
    return replace(
        task,
        text=text,
        comment=own.comment if own else None,
        anew=not all(_may_stay_in_history(repo, action.item, audience) for repo in named),
        plan=Pin(_pins(action.item, audience.state), ended.end if ended else None),
    )


def _may_stay_in_history(repo: RepoId, item: IssueId, audience: Audience) -> bool:
    """Whether earlier versions of the roll-up may go on naming ``repo``.

    The readers of a thread may still know of a private repository that is only out of reach. A public one that is out
    of reach may have become private.
    """
    state = audience.state
    if not state.is_out_of_reach(repo):
        return audience.can_name_repo(repo)
    was_private = state.repositories[repo].snapshot.visibility is Visibility.PRIVATE
    return was_private and may_readers_know_if_reachable(state, repo, item.repo)


def outdated(item: IssueId, audience: Audience) -> SweepDue | None:
    state = audience.state
    if item not in audience.work.masters or (render := renderer(item, audience)) is None:
        return None
    if (item, ROLL_UP) in state.own:
        return None if _as_before(item, state, render) else SweepDue((item,))
    return SweepDue((item,)) if render(None) else None


def rested(action: Refresh, context: Context) -> Instant:
    """Leaves a gap after the last write, so that further changes are written together."""
    own = context.state.own.get((action.item, action.aspect))
    rendered = context.rendered_at.get(action)
    if own is None and _awaits_import(action.item, context):
        return Instant(context.now + LOOK_AGAIN)
    gaps = (own.at if own else None, context.limits.roll_up_gap), (rendered, RENDER_GAP)
    ends = (
        at + gap for at, gap in gaps if at is not None and not is_beyond_clock_skew(at, context.now)
    )
    return Instant(max(ends, default=0))


def _awaits_import(item: IssueId, context: Context) -> bool:
    """Whether the proposal must wait for an import: GitHub emails only its first text, which should be complete.

    It does not wait for an import that GitHub keeps refusing, or that has stalled.
    """
    state = context.state
    now = context.now
    if not state.imports or item != adoption.find_proposal_issue(state):
        return False
    at = state.repositories[item.repo].installation
    delays = context.delays.list_active(now)
    running = [
        repo
        for repo in imports.find_repos_in_first_import(state)
        if state.repositories[repo].installation == at
        and not ((delay := delays.get(format_import_name(repo))) and delay.planned)
    ]
    if not any(may_readers_know(state, repo, item.repo) for repo in running):
        return False
    read = (known.at for repo in running if (known := imports.get_import_progress(state, repo)))
    begun = get_entry_time(context.history, max(state.imports[repo] for repo in running))
    return any(is_recent(one, now, STALLED) for one in (begun, context.active_since, *read))


def _pins(item: IssueId, state: State) -> bool:
    """Proposals are not pinned, and GitHub pins nothing in pull requests."""
    known = state.items.get(item)
    is_issue = known is not None and known.kind is ItemKind.ISSUE
    return is_issue and adoption.is_adopted(item.repo, state)


def renderer(item: IssueId, audience: Audience) -> Render | None:
    """Where ecos only observes, one master issue shows its roll-up with the proposal, and all others nothing."""
    state = audience.state
    if adoption.is_adopted(item.repo, state):
        return (
            partial(roll_up, item, audience)
            if item in repo_settings.find_master_issues(state)
            else None
        )
    if item != adoption.find_proposal_issue(state):
        return None
    return partial(roll_up, item, audience, proposal=render_adoption_proposal(item, audience))


def _as_before(item: IssueId, state: State, render: Render) -> str | None:
    """The text of the last write, with its old date, if nothing else has changed."""
    own = state.own.get((item, ROLL_UP))
    text = render(own.at) if own is not None else None
    return text if own is not None and text is not None and digest(text) == own.text else None


def preview(reach: AdoptionScope) -> Markdown:
    """The master issues that would get a roll-up."""
    audience = reach.audience
    masters = [
        one
        for one in repo_settings.list_masters_in_order(audience.state)
        if any(reach.shows(one, link) for link in audience.state.list_links_in_effect(one))
    ]
    names = Markdown(", ").join(audience.render_item_link(one) for one in masters[:NAMED])
    more = max(0, len(masters) - NAMED)
    return TEXTS[audience.language].preview(count=len(masters), names=names, more=more)
