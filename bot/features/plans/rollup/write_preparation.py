"""Decides which text an item's roll-up should have, and when to write it."""

from collections.abc import Callable
from copy import replace
from functools import partial

from bot.basics.vocabulary import HOUR, Duration, Instant, IssueId, ItemKind, RepoId, Visibility
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT, RollUpWriteInput
from bot.features.plans.rollup.comment_pin import CommentPinEnded
from bot.features.plans.rollup.layout import render_roll_up
from bot.features.plans.rollup.suggestions import SuggestionsShown, list_suggestions_in_text
from bot.features.plans.rollup.texts import TEXTS
from bot.github.writes.marker import hash_text
from bot.github.writes.task import WriteTask
from bot.orchestrator.inputs import adoption
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.recovery import get_entry_time
from bot.orchestrator.say.adoption_draft import AdoptionScope, render_adoption_draft
from bot.orchestrator.say.audience import Audience
from bot.record.action import RefreshItemAspect
from bot.record.inbound import ItemRefreshSweepDue
from bot.state import imports, repo_settings
from bot.state.backlog import format_import_name
from bot.state.model import State
from bot.state.pending import WrittenAspect, is_beyond_clock_skew, is_recent
from bot.state.visibility import may_readers_know, may_readers_know_if_reachable
from bot.text.templates import Markdown

MAX_MASTERS_IN_PREVIEW = 10
"""The most master issues that the draft names as getting a roll-up. The others are only counted."""
IMPORT_CHECK_INTERVAL = Duration(2_000)
"""How often the draft checks whether the import has ended."""
GAP_AFTER_SLOW_RENDER = Duration(10_000)
"""The least time between a slow rendering of a roll-up and the next one.

A rendering may lead to no write, because the text is the same, GitHub refuses it, or a change replaces it.
"""
POSTPONEMENTS_PER_GAP = 6
"""A postponed roll-up waits this many times less than the gap between two of its edits."""
IMPORT_STALL_TIMEOUT = Duration(2 * HOUR)
"""How long the draft waits for the next page of an import. GitHub's rate limit may stop an import for an hour."""

RollUpRenderer = Callable[[WrittenAspect | None], str | None]
"""A function that renders the text of a roll-up, with the date of the given write or of today."""


def prepare_roll_up_task(task: WriteTask, action: RefreshItemAspect, audience: Audience) -> WriteTask:
    """Return ``task`` completed with the text of the roll-up and with whether to pin it.

    The task's ``anew`` is set if the comment named something that is hidden today.
    """
    own_comment = audience.state.written_aspects.get((action.item, action.aspect))
    render = choose_roll_up_renderer(action.item, audience)
    text = (_render_if_unchanged(action.item, audience.state, render) or render(None)) if render else None
    named_repos = {*task.names, *(own_comment.names if own_comment else ())}
    last_comment_pin = own_comment.details.get(CommentPinEnded) if own_comment else None
    shown_before = own_comment.details.get(SuggestionsShown) if own_comment else None
    write_input = RollUpWriteInput(
        wanted=_should_pin_comment(action.item, audience.state),
        known=last_comment_pin.end if last_comment_pin else None,
        listed=tuple(list_suggestions_in_text(text, action.item, audience)) if text else (),
        shown_before=shown_before or SuggestionsShown(),
    )
    return replace(
        task,
        text=text,
        comment=own_comment.comment if own_comment else None,
        anew=not all(_may_stay_in_edit_history(repo, action.item, audience) for repo in named_repos),
        write_input=write_input,
    )


def _may_stay_in_edit_history(repo: RepoId, item: IssueId, audience: Audience) -> bool:
    """Return whether earlier versions of the roll-up may go on naming ``repo``.

    The readers of a thread may still know of a private repository that is only out of reach. A public one
    that is out of reach may have become private.
    """
    state = audience.state
    if not state.is_out_of_reach(repo):
        return audience.can_name_repo(repo)
    was_private = state.repositories[repo].snapshot.visibility is Visibility.PRIVATE
    return was_private and may_readers_know_if_reachable(state, repo, item.repo)


def detect_outdated_roll_up(item: IssueId, audience: Audience) -> ItemRefreshSweepDue | None:
    """Return the inbound that has the roll-up of ``item`` refreshed, if that comment is missing or out of date."""
    state = audience.state
    if item not in audience.work.masters or (render := choose_roll_up_renderer(item, audience)) is None:
        return None
    if (item, ROLL_UP_ASPECT) in state.written_aspects:
        return None if _render_if_unchanged(item, state, render) else ItemRefreshSweepDue((item,))
    return ItemRefreshSweepDue((item,)) if render(None) else None


def compute_earliest_write_time(action: RefreshItemAspect, context: WorkerContext) -> Instant:
    """Return the earliest time at which the roll-up may be written.

    A gap is left after the last write, so that further changes are written together.
    """
    own_comment = context.state.written_aspects.get((action.item, action.aspect))
    rendered_at = context.rendered_at.get(action)
    if own_comment is None and _must_wait_for_import(action.item, context):
        return Instant(context.now + IMPORT_CHECK_INTERVAL)
    gaps = (
        (own_comment.at if own_comment else None, context.limits.roll_up_gap),
        (rendered_at, GAP_AFTER_SLOW_RENDER),
        (context.postponed_at.get(action), _compute_postponement(context)),
    )
    gap_ends = (
        started_at + gap
        for started_at, gap in gaps
        if started_at is not None and not is_beyond_clock_skew(started_at, context.now)
    )
    return Instant(max(gap_ends, default=0))


def postpone_roll_up(item: IssueId, context: WorkerContext) -> None:
    """Let the roll-up of ``item`` wait a moment, so that a change that is about to be logged is written with it."""
    action = RefreshItemAspect(item, ROLL_UP_ASPECT)
    postponed_at = context.postponed_at.get(action)
    # Otherwise a stream of changes would put the write off for ever.
    if postponed_at is None or not is_recent(postponed_at, context.now, Duration(2 * _compute_postponement(context))):
        context.postponed_at[action] = context.now


def _compute_postponement(context: WorkerContext) -> Duration:
    return Duration(context.limits.roll_up_gap // POSTPONEMENTS_PER_GAP)


def _must_wait_for_import(item: IssueId, context: WorkerContext) -> bool:
    """Return whether the draft at ``item`` must wait for an import to end.

    GitHub emails only the first text of a comment, so that text should be complete. The draft does not
    wait for an import that GitHub keeps refusing, or that has stalled.
    """
    state = context.state
    now = context.now
    if not state.imports or item != adoption.find_adoption_issue(state):
        return False
    installation = state.repositories[item.repo].installation
    delays = context.delays.list_active(now)
    importing_repos = [
        repo
        for repo in imports.find_repos_in_first_import(state)
        if state.repositories[repo].installation == installation
        and not state.is_out_of_reach(repo)
        and not ((delay := delays.get(format_import_name(repo))) and delay.planned)
    ]
    if not any(may_readers_know(state, repo, item.repo) for repo in importing_repos):
        return False
    page_times = (
        import_progress.at for repo in importing_repos if (import_progress := imports.get_import_progress(state, repo))
    )
    started_at = get_entry_time(context.history, max(state.imports[repo] for repo in importing_repos))
    return any(
        is_recent(activity_at, now, IMPORT_STALL_TIMEOUT)
        for activity_at in (started_at, context.active_since, *page_times)
    )


def _should_pin_comment(item: IssueId, state: State) -> bool:
    """Return whether the roll-up of ``item`` should be pinned. Drafts are not, and pull requests have no pins."""
    snapshot = state.items.get(item)
    is_issue = snapshot is not None and snapshot.kind is ItemKind.ISSUE
    return is_issue and adoption.is_adopted(item.repo, state)


def choose_roll_up_renderer(item: IssueId, audience: Audience) -> RollUpRenderer | None:
    """Return the function that renders the roll-up of ``item``, or ``None`` if the item gets no roll-up.

    Where ecos only observes, one master issue shows its roll-up with the draft, and all others show
    nothing.
    """
    state = audience.state
    if adoption.is_adopted(item.repo, state):
        return partial(render_roll_up, item, audience) if item in repo_settings.find_master_issues(state) else None
    if item != adoption.find_adoption_issue(state):
        return None
    return partial(render_roll_up, item, audience, draft=render_adoption_draft(item, audience))


def render_undated_roll_up(action: RefreshItemAspect, audience: Audience) -> str | None:
    """Render the roll-up with the date of its last write."""
    render = choose_roll_up_renderer(action.item, audience)
    return render(audience.state.written_aspects.get((action.item, action.aspect))) if render else None


def _render_if_unchanged(item: IssueId, state: State, render: RollUpRenderer) -> str | None:
    """Return the text of the last write, with its old date, if nothing else has changed. Otherwise return ``None``."""
    own_comment = state.written_aspects.get((item, ROLL_UP_ASPECT))
    text = render(own_comment) if own_comment is not None else None
    return text if own_comment is not None and text is not None and hash_text(text) == own_comment.text else None


def render_roll_up_preview(reach: AdoptionScope) -> Markdown:
    """Render the draft's line that names the master issues that would get a roll-up."""
    audience = reach.audience
    masters = [
        master
        for master in repo_settings.list_sorted_masters(audience.state)
        if any(reach.shows(master, link) for link in audience.state.list_links_in_effect(master))
    ]
    names = Markdown(", ").join(audience.render_item_link(master) for master in masters[:MAX_MASTERS_IN_PREVIEW])
    more = max(0, len(masters) - MAX_MASTERS_IN_PREVIEW)
    return TEXTS[audience.language].preview(count=len(masters), names=names, more=more)
