"""Maintains the outbox: the actions that are still to be done on GitHub, and their progress.

Decisions add actions, and receipts remove them. A newer ``DesiredStateAction`` replaces an older one that has not
been started.
"""

from collections.abc import Iterable, Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import DAY, HOUR, Duration, Index, Instant, IssueId
from bot.record.action import (
    Action,
    ActionId,
    Aspect,
    DesiredStateAction,
    RefreshItemAspect,
    Reply,
    Restore,
    WithdrawOwnComment,
    make_action_id,
)
from bot.record.message import HourlyReplyLimitReached
from bot.record.payload import Attempting, Done, Failed, RepeatedWriteChecked
from bot.state import graph
from bot.state.feature_tables.standing_back import keep_undone_answer
from bot.state.fold import refusals
from bot.state.fold.receipts import get_receipt_handlers
from bot.state.maintained_aspects import get_maintained_aspects
from bot.state.model import State
from bot.state.pending import PendingAction, PostedReply, WrittenAspect, is_recent, list_recent_replies

REPLY_BUDGET_WINDOW = HOUR
"""How long a reply counts against its thread's budget."""

RECENT_REPLY_WINDOW = Duration(90 * DAY)
"""How long a reply is also withdrawn when the mistakes that it explains are corrected."""

MAX_REMEMBERED_RESTORES = 8
"""How many restored edits are remembered for each item, so that their webhooks are not mistaken for more lost edits."""


MAX_REMEMBERED_CONTENT_WRITES = 500
"""How many writes that create content are remembered for each installation: as many as GitHub allows in an hour."""


def enqueue(branch: State, cause: str, actions: Iterable[Action], index: Index, now: Instant) -> None:
    """Add the actions of a decision that takes effect to the outbox, in order."""
    for ordinal, action in enumerate(actions):
        pending = PendingAction(cause, action, (index, ordinal), as_of=index)
        if isinstance(action, DesiredStateAction):
            pending = _supersede_waiting_action(branch, action, pending)
        if isinstance(action, Reply):
            _count_reply(branch, action, now)
            graph.bump_item_version(branch, action.item, index)
        if isinstance(action, Restore):
            earlier_restores = branch.restored_edits.get(action.item, ())
            branch.restored_edits = branch.restored_edits.set(
                action.item, (*earlier_restores, action)[-MAX_REMEMBERED_RESTORES:]
            )
            graph.bump_item_version(branch, action.item, index)
        _store_pending(branch, make_action_id(cause, ordinal), pending)


def list_recent_reply_times(state: State, item: IssueId, now: Instant) -> tuple[Instant, ...]:
    """Return the times of the replies that count against the budget of the item's thread, oldest first."""
    reply_times = state.reply_times.get(item, ())
    return tuple(replied_at for replied_at in reply_times if is_recent(replied_at, now, REPLY_BUDGET_WINDOW))


def _count_reply(branch: State, reply: Reply, now: Instant) -> None:
    """Count a reply against the budget of its thread.

    The "limit reached" notice does not count. Its time is stored in ``State.reply_limit_noticed_at`` instead.
    """
    if reply.messages == (HourlyReplyLimitReached(),):
        branch.reply_limit_noticed_at = branch.reply_limit_noticed_at.set(reply.item, now)
    else:
        recent = list_recent_reply_times(branch, reply.item, now)
        branch.reply_times = branch.reply_times.set(reply.item, (*recent, now))


def begin_attempt(branch: State, attempting: Attempting, now: Instant) -> None:
    """Mark an action as being attempted, and record the time if the write counts against GitHub's limit on content."""
    pending = branch.outbox.get(attempting.action)
    if pending is not None:
        begun = replace(
            pending,
            attempting=True,
            attempts=pending.attempts + 1,
            first_attempt=now if pending.first_attempt is None else pending.first_attempt,
            last_attempt=now,
            names=tuple(sorted({*pending.names, *attempting.names})),
            titles=tuple(sorted({*pending.titles, *attempting.titles})),
            retry_at=None,
        )
        _store_pending(branch, attempting.action, begun)
    repository = branch.repositories.get(pending.action.item.repo) if pending is not None else None
    if attempting.content and repository is not None and repository.installation is not None:
        write_times = (*branch.write_times.get(repository.installation, ()), now)
        branch.write_times = branch.write_times.set(
            repository.installation, write_times[-MAX_REMEMBERED_CONTENT_WRITES:]
        )


def finish_action(branch: State, done: Done, index: Index, now: Instant) -> None:
    """Apply the receipt of an action, and remove the action from the outbox unless it needs a final check.

    A second receipt for the same action has no effect.
    """
    pending = branch.outbox.get(done.action)
    if pending is None or pending.settle_at is not None:
        return
    refusals.record_refusal(branch, pending.action, done.refused)
    if isinstance(pending.action, RefreshItemAspect):
        _record_refresh_result(branch, pending, done, index, now)
    else:
        _track_posted_reply(branch, pending, done, index)
    pending.action.fold_done(branch, pending, done, index, now)
    for handler in get_receipt_handlers(pending.action):
        handler.done(branch, pending, done, index, now)
    if done.settle_at is None:
        _remove_pending(branch, done.action)
    else:
        settling = replace(
            pending,
            attempting=False,
            settle_at=done.settle_at,
            set_at=now,
            comment=done.comment,
            postponed=0,
            since=None,
        )
        _store_pending(branch, done.action, settling)


def settle_action(branch: State, settled: RepeatedWriteChecked, index: Index) -> None:
    """Remove an action from the outbox after its final check, and record the text if the check wrote it again."""
    pending = branch.outbox.get(settled.action)
    if pending is None:
        return
    action = pending.action
    if (
        isinstance(action, RefreshItemAspect)
        and settled.rewritten
        and _get_aspect_key(action) in branch.written_aspects
    ):
        own = branch.written_aspects[_get_aspect_key(action)]
        written_at = own.at if settled.text == own.text else branch.recorded_at
        branch.written_aspects = branch.written_aspects.set(
            _get_aspect_key(action), replace(own, text=settled.text, at=written_at)
        )
        graph.bump_item_version(branch, action.item, index)
    _remove_pending(branch, settled.action)


def record_failure(branch: State, failed: Failed, index: Index, now: Instant) -> None:
    """Schedule a retry of a failed action, or give the action up.

    If a newer refresh of the same thing is waiting, it replaces the failed one and inherits its progress.
    """
    pending = branch.outbox.get(failed.action)
    if pending is None:
        return
    if failed.retry_at is None:
        if failed.refused is not None:
            refusals.record_refusal(branch, pending.action, failed.refused)
            pending.action.fold_refusal(branch, failed.reason, index)
        keep_undone_answer(branch, failed.action, index)
        _remove_pending(branch, failed.action)
        return
    failing_since = now if pending.since is None else pending.since
    postponed = replace(pending, postponed=pending.postponed + 1, since=failing_since, set_at=now)
    if pending.settle_at is not None:
        _store_pending(branch, failed.action, replace(postponed, settle_at=failed.retry_at))
        return
    postponed = replace(postponed, attempting=False, uncertain=failed.uncertain, retry_at=failed.retry_at)
    newer_id = _find_waiting_action(branch, pending.action)
    if newer_id is None or newer_id == failed.action:
        _store_pending(branch, failed.action, postponed)
    else:
        _remove_pending(branch, failed.action)
        _store_pending(branch, newer_id, _inherit_progress(postponed, branch.outbox[newer_id]))


def _store_pending(branch: State, action: ActionId, pending: PendingAction) -> None:
    """Store ``pending`` in the outbox, and list it in ``State.unstarted_updates`` until it is started."""
    branch.outbox = branch.outbox.set(action, pending)
    if not pending.attempting and pending.settle_at is None:
        _set_waiting_action(branch, pending.action, action)
    elif _find_waiting_action(branch, pending.action) == action:
        _set_waiting_action(branch, pending.action, None)


def _remove_pending(branch: State, action: ActionId) -> None:
    """Remove an action from the outbox and from ``State.unstarted_updates``."""
    pending = branch.outbox[action]
    branch.outbox = branch.outbox.delete(action)
    if _find_waiting_action(branch, pending.action) == action:
        _set_waiting_action(branch, pending.action, None)


def _set_waiting_action(branch: State, desired: Action, waiting_id: ActionId | None) -> None:
    """Record ``waiting_id`` as the action that waits to reach the same state as ``desired``; ``None`` clears
    the record.
    """
    if isinstance(desired, DesiredStateAction):
        key = (desired.item, desired.updated_property_key)
        table = branch.unstarted_updates
        branch.unstarted_updates = table.delete(key) if waiting_id is None else table.set(key, waiting_id)


def _supersede_waiting_action(branch: State, desired: DesiredStateAction, newer: PendingAction) -> PendingAction:
    """Remove the action that waits for the same desired state, if there is one, and return ``newer`` with its
    progress.
    """
    older_id = _find_waiting_action(branch, desired)
    if older_id is None:
        return newer
    successor = _inherit_progress(branch.outbox[older_id], newer)
    _remove_pending(branch, older_id)
    branch.saved_edit_count += (
        isinstance(desired, RefreshItemAspect) and get_maintained_aspects()[desired.aspect].comment
    )
    return successor


def _find_waiting_action(branch: State, action: Action) -> ActionId | None:
    """Return the id of the unstarted action in the outbox that has the same desired state as ``action``, if any."""
    if not isinstance(action, DesiredStateAction):
        return None
    return branch.unstarted_updates.get((action.item, action.updated_property_key))


def _get_aspect_key(refresh: RefreshItemAspect) -> tuple[IssueId, Aspect]:
    """Return the key under which ``State.written_aspects`` stores what ``refresh`` writes."""
    return refresh.item, refresh.aspect


def _inherit_progress(older: PendingAction, newer: PendingAction) -> PendingAction:
    """Return ``newer`` with the progress of ``older``: what may be on GitHub already, and when to retry."""
    return replace(older, cause=newer.cause, place=newer.place, as_of=newer.as_of)


def _track_posted_reply(branch: State, pending: PendingAction, done: Done, index: Index) -> None:
    """Track a posted reply that may have to be withdrawn later, and forget a reply that was withdrawn."""
    item = pending.action.item
    now = branch.recorded_at
    earlier_replies = branch.posted_replies.get(item, ())
    withdrawn_comment = pending.action.comment if isinstance(pending.action, WithdrawOwnComment) else None
    replies = tuple(posted for posted in _age_replies(earlier_replies, now) if posted.comment != withdrawn_comment)
    if isinstance(pending.action, Reply) and done.comment is not None:
        reply = PostedReply(done.comment, pending.names, now, pending.titles, pending.action.mistaken)
        if reply.names or reply.titles or reply.mistaken:
            replies = (*replies, reply)
    if replies != earlier_replies:
        branch.posted_replies = (
            branch.posted_replies.set(item, replies) if replies else branch.posted_replies.delete(item)
        )
    if list_recent_replies(replies) != list_recent_replies(earlier_replies):
        graph.bump_item_version(branch, item, index)


def _age_replies(replies: Iterable[PostedReply], now: Instant) -> Iterator[PostedReply]:
    """Yield the recent replies, and as old those others that may still come to show something hidden."""
    for reply in replies:
        if reply.at > now - RECENT_REPLY_WINDOW:
            yield reply
        elif reply.names or reply.titles:  # An item with that title may yet be transferred to a hidden repository.
            yield replace(reply, mistaken=(), is_old=True)


def _record_refresh_result(branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
    """Update ``State.written_aspects`` from the receipt of a refresh."""
    refresh = pending.action
    assert isinstance(refresh, RefreshItemAspect)
    key = _get_aspect_key(refresh)
    exists = get_maintained_aspects()[refresh.aspect].stands(done)
    previous = branch.written_aspects.get(key)
    details = previous.details | done.details if previous else done.details
    if exists is None and done.details:
        unchanged = previous or WrittenAspect(None, None, Index(0), now)
        branch.written_aspects = branch.written_aspects.set(key, replace(unchanged, details=details))
    elif exists:
        # If a new text was on GitHub already, an attempt that got no response wrote it, so it counts as written now.
        written_at = previous.at if previous and done.already and done.text == previous.text else now
        edited = previous is not None and previous.comment == done.comment
        names = {*pending.names, *(previous.names if previous and edited else ())}
        as_of = done.as_of or Index(0)
        sorted_names = tuple(sorted(names))
        own = WrittenAspect(
            comment=done.comment, text=done.text, as_of=as_of, at=written_at, names=sorted_names, details=details
        )
        branch.written_aspects = branch.written_aspects.set(key, own)
    elif exists is False and key in branch.written_aspects:
        branch.written_aspects = branch.written_aspects.delete(key)
    graph.bump_item_version(branch, refresh.item, index)
