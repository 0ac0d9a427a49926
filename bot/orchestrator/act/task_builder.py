"""Builds the task for an action of the outbox: where to write, what is known of earlier attempts, and the text.

The text is rendered from the current state, as late as possible, since what may be shown can change.
"""

from collections.abc import Mapping
from copy import replace
from operator import is_

from bot.basics.vocabulary import HOUR, Instant, RepoId, UserId
from bot.github.limits import MINUTE
from bot.github.writes.task import EarlierAttempts, WriteTask
from bot.orchestrator.act.earlier_comments import accept_earlier_words
from bot.orchestrator.act.write_kind import LateWriteHarm, WritePriority
from bot.orchestrator.act.write_table import get_write_kind
from bot.orchestrator.runtime.context import WorkerContext, has_many_links
from bot.orchestrator.runtime.recovery import find_time_if_before_term, get_entry_time
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action, ActionId, DesiredStateAction, RefreshItemAspect, Reply
from bot.record.message import Message
from bot.state.feature_tables.adoption import is_stopped_by_operator
from bot.state.feature_tables.silence import get_silence_end
from bot.state.feature_tables.standing_back import is_left_to_rival
from bot.state.model import State
from bot.state.pending import PendingAction, is_beyond_clock_skew
from bot.work.changes import get_state_parts_affecting_all_items

UPGRADE_POLL_INTERVAL_MS = 1_000
"""The time between two checks whether the upgrade of the log has ended, or whether a scan's rights are known."""
RIGHTS_TIMEOUT = 2 * HOUR
"""How long writes wait for the import that finds out the rights which a scan could not see.

After that, they go on without a repository whose import fails. GitHub's rate limit may stop an import for an
hour.
"""
RIGHTS_TIMEOUT_AFTER_RESTART = 10 * MINUTE
"""How long writes wait for that import again after ecos has started or the machine has slept."""

LEFT_TO_RIVAL = "it is left to another installation of ecos"
IN_ARCHIVE = "its repository is archived"


def build_task(action: ActionId, pending: PendingAction, own_user: UserId, context: WorkerContext) -> WriteTask | str:
    """Return the task for an action, still without its text, or a string that says why it cannot be done."""
    state = context.state
    repository = state.repositories.get(pending.action.item.repo)
    if repository is None:
        return "its repository is gone"
    if repository.installation is None:
        return "ecos is not installed in its repository"
    if all(_is_archived(repo, state) for repo in pending.action.required_repositories):
        return IN_ARCHIVE
    if is_left_to_rival(pending, state):
        return LEFT_TO_RIVAL
    return WriteTask(
        id=action,
        action=pending.action,
        repo=repository.snapshot.name,
        installation=repository.installation,
        me=own_user,
        as_of=state.applied_index,
        comment=pending.comment,
        names=pending.names,
        tries=_summarize_attempts(pending, context, state.get_installation_active_since(repository.installation)),
        timeouts=context.limits.timeouts,
    )


def _is_archived(repo: RepoId, state: State) -> bool:
    repository = state.repositories.get(repo)
    return repository is not None and repository.snapshot.archived


def compute_earliest_write_time(action: Action, context: WorkerContext) -> Instant:
    """Return the earliest time at which ``action`` may be written.

    A ``DesiredStateAction`` also waits while its thread is muted. Checks do not, since they notify nobody and
    merging may depend on them. Nothing waits for a mute after `ecos leave`.
    """
    write_kind = get_write_kind(action)
    obeys_mute = isinstance(action, DesiredStateAction) and write_kind.priority is not WritePriority.GATE
    threads_to_check = (
        action.affected_threads if obeys_mute and not is_stopped_by_operator(action.item.repo, context.state) else ()
    )
    is_held = _is_waiting_for_rights(context) or (context.is_upgrading and isinstance(action, DesiredStateAction))
    return max(
        write_kind.earliest_time(action, context),
        *(get_silence_end(thread, context.state) for thread in threads_to_check),
        Instant(context.now + UPGRADE_POLL_INTERVAL_MS if is_held else 0),
    )


def _is_waiting_for_rights(context: WorkerContext) -> bool:
    """Return whether links from a scan have yet to be decided again. Until then, what ecos writes would lack them."""
    imports = context.state.imports
    import_indexes = [imports[repo] for repo in context.unknown_rights if repo in imports]
    if not import_indexes:
        return False
    began_at = get_entry_time(context.history, max(import_indexes))
    return context.now < max(began_at + RIGHTS_TIMEOUT, context.active_since + RIGHTS_TIMEOUT_AFTER_RESTART)


async def render_task(task: WriteTask, context: WorkerContext, inputs: Mapping[Message, object]) -> WriteTask | None:
    """Return ``task`` with the text to write now, and with the repositories and titles that the text shows.

    Return ``None`` if it must be rendered again, since what may be shown changed meanwhile.
    """
    state = context.state
    item = task.action.item
    repository = state.repositories[item.repo].snapshot
    audience = Audience(state, context.words, context.pages, repository, context.now, prepared=inputs)
    if not isinstance(task.action, RefreshItemAspect):
        return _render_for_audience(task, audience)
    shown_state = context.earlier_comments.get(task.action)
    if not context.is_slow_to_render(item):
        if has_many_links(item, state):
            context.rendered_at[task.action] = context.now
        return _render_for_audience(task, audience, shown_state)
    rendered = await context.render_in_thread(
        lambda words: _render_for_audience(task, replace(audience, words=words), shown_state)
    )
    if not all(
        map(
            is_,
            get_state_parts_affecting_all_items(state),
            get_state_parts_affecting_all_items(context.state),
            strict=False,
        )
    ):
        return None
    context.rendered_at[task.action] = context.now
    return rendered


def _render_for_audience(task: WriteTask, audience: Audience, shown_state: State | None = None) -> WriteTask:
    """Render the text of ``task`` for ``audience``, and record which other repositories and which titles it shows.

    ``shown_state`` is given for a comment that has the words of an earlier release.
    """
    prepared = get_write_kind(task.action).render(task, task.action, audience)
    if shown_state is not None:
        prepared = accept_earlier_words(prepared, shown_state, audience)
    titles = audience.titled if isinstance(task.action, Reply) else ()
    return replace(
        prepared, names=tuple(sorted(audience.named - {task.action.item.repo})), titles=tuple(sorted(titles))
    )


def _is_written_once(action: Action) -> bool:
    """Return whether ``action`` posts a text that must not appear twice.

    A ``DesiredStateAction`` does not count, since ecos searches for its text on GitHub anyway.
    """
    return get_write_kind(action).late_write_harm is LateWriteHarm.TWIN and not isinstance(action, DesiredStateAction)


def _summarize_attempts(pending: PendingAction, context: WorkerContext, unsuspended_at: Instant) -> EarlierAttempts:
    """Return what is known about the earlier attempts of an action.

    An unfinished attempt is an earlier leader's, so its write was sent before this term began. So was an
    attempt that a clock which was ahead dated in the future; the time of the first attempt is then unknown.
    """
    first_attempt = pending.first_attempt
    last_attempt = pending.last_attempt
    if last_attempt is not None and (pending.attempting or is_beyond_clock_skew(last_attempt, context.now)):
        last_attempt = (
            context.active_since
            if is_beyond_clock_skew(last_attempt, context.now)
            else max(last_attempt, context.active_since)
        )
    failing_since = pending.since or first_attempt
    if failing_since is not None and is_beyond_clock_skew(failing_since, context.now):
        failing_since = context.active_since
    return EarlierAttempts(
        count=pending.attempts,
        first=None if first_attempt is None or is_beyond_clock_skew(first_attempt, context.now) else first_attempt,
        last=last_attempt,
        uncertain=pending.attempting or pending.uncertain,
        postponed=pending.postponed,
        since=None
        if failing_since is None
        else min(context.now, max(failing_since, unsuspended_at, context.active_since)),
        unlogged=find_time_if_before_term(context.history, pending.cause, context.term, context.active_since)
        if _is_written_once(pending.action)
        else None,
    )
