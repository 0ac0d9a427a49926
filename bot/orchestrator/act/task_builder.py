"""Makes the task for an action of the outbox: where to write, what is known of earlier tries, and the text.

The text is rendered from the current state, as late as possible, since what may be shown can change.
"""

from collections.abc import Mapping
from dataclasses import replace
from operator import is_

from bot.github.limits import MINUTE
from bot.github.writes.task import Task, Tries
from bot.orchestrator.act.write_kind import Harm, Urgency
from bot.orchestrator.act.write_table import row_of
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.recovery import happened_before, recorded_at
from bot.orchestrator.say.audience import Audience
from bot.record.action import (
    Action,
    ActionId,
    DesiredAction,
    Refresh,
    Reply,
)
from bot.record.message import Message
from bot.state.feature_tables.adoption import is_stopped_by_operator
from bot.state.feature_tables.silence import get_silence_end
from bot.state.feature_tables.standing_back import is_left_to_rival
from bot.state.pending import PendingAction, is_beyond_clock_skew
from bot.vocabulary import HOUR, Instant, UserId
from bot.work.changes import get_global_inputs

UPGRADE_PAUSE = 1_000
"""Milliseconds between two checks whether the upgrade of the log has ended, or a scan's rights are known."""
RIGHTS_TIMEOUT = 2 * HOUR
"""After this, writes go on without a repository whose import fails. GitHub's rate limit may stop one for an hour."""
RIGHTS_RETRY = 10 * MINUTE
"""After a start or a sleep, such an import gets this long again."""

LEFT_TO_RIVAL = "it is left to another installation of ecos"


def task_of(action: ActionId, pending: PendingAction, me: UserId, context: Context) -> Task | str:
    """The task without its text, or why it cannot be done."""
    state = context.state
    repository = state.repositories.get(pending.action.item.repo)
    if repository is None:
        return "its repository is gone"
    if repository.installation is None:
        return "ecos is not installed in its repository"
    if is_left_to_rival(pending, state):
        return LEFT_TO_RIVAL
    return Task(
        id=action,
        action=pending.action,
        repo=repository.snapshot.name,
        installation=repository.installation,
        me=me,
        as_of=state.applied,
        comment=pending.comment,
        names=pending.names,
        tries=_tries(pending, context, state.get_access_start_time(repository.installation)),
        timeouts=context.limits.timeouts,
    )


def rested(action: Action, context: Context) -> Instant:
    """The earliest time for ``action``. A ``DesiredAction`` action also waits while its thread is muted.

    Checks do not: they notify nobody, and merging may depend on them. Nor does anything after `ecos leave`.
    """
    row = row_of(action)
    waits = isinstance(action, DesiredAction) and row.urgency is not Urgency.GATE
    silent = (
        action.threads
        if waits and not is_stopped_by_operator(action.item.repo, context.state)
        else ()
    )
    held = _awaits_rights(context) or (context.upgrading and isinstance(action, DesiredAction))
    return max(
        row.rested(action, context),
        *(get_silence_end(one, context.state) for one in silent),
        Instant(context.now + UPGRADE_PAUSE if held else 0),
    )


def _awaits_rights(context: Context) -> bool:
    """Whether links from a scan are yet to be decided again. Until then, what ecos writes would lack them."""
    imports = context.state.imports
    due = [imports[repo] for repo in context.unknown_rights if repo in imports]
    if not due:
        return False
    began = recorded_at(context.history, max(due))
    return context.now < max(began + RIGHTS_TIMEOUT, context.since + RIGHTS_RETRY)


async def worded(task: Task, context: Context, inputs: Mapping[Message, object]) -> Task | None:
    """``task`` with the text to write now, and the repositories and titles that it shows.

    ``None`` if it must be rendered again, since what may be shown changed meanwhile.
    """
    state = context.state
    item = task.action.item
    where = state.repositories[item.repo].snapshot
    audience = Audience(state, context.words, context.pages, where, context.now, prepared=inputs)
    if not (isinstance(task.action, Refresh) and context.is_slow(item)):
        return _worded(task, audience)
    rendered = await context.rendered(lambda words: _worded(task, replace(audience, words=words)))
    if not all(map(is_, get_global_inputs(state), get_global_inputs(context.state))):
        return None
    context.rendered_at[task.action] = context.now
    return rendered


def _worded(task: Task, audience: Audience) -> Task:
    prepared = row_of(task.action).worded(task, task.action, audience)
    titles = audience.titled if isinstance(task.action, Reply) else ()
    return replace(
        prepared,
        names=tuple(sorted(audience.named - {task.action.item.repo})),
        titles=tuple(sorted(titles)),
    )


def _is_written_once(action: Action) -> bool:
    """Whether it posts a text that must not appear twice. What is kept up to date is searched for anyway."""
    return row_of(action).late_duplicate is Harm.TWIN and not isinstance(action, DesiredAction)


def _tries(pending: PendingAction, context: Context, let_in: Instant) -> Tries:
    """An unfinished attempt is an earlier leader's, so its write was sent before this term began. So was an attempt
    dated in the future by a clock that was ahead; the time of the first attempt is then unknown.
    """
    first = pending.first_attempt
    last = pending.last_attempt
    if last is not None and (pending.attempting or is_beyond_clock_skew(last, context.now)):
        last = (
            context.since if is_beyond_clock_skew(last, context.now) else max(last, context.since)
        )
    since = pending.since or first
    if since is not None and is_beyond_clock_skew(since, context.now):
        since = context.since
    return Tries(
        count=pending.attempts,
        first=None if first is None or is_beyond_clock_skew(first, context.now) else first,
        last=last,
        uncertain=pending.attempting or pending.uncertain,
        postponed=pending.postponed,
        since=None if since is None else min(context.now, max(since, let_in, context.since)),
        unlogged=happened_before(context.history, pending.cause, context.term, context.since)
        if _is_written_once(pending.action)
        else None,
    )
