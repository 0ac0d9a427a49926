"""The actions to do on GitHub, and their progress: added by decisions, removed by receipts.

A newer ``Desired`` action replaces an older one that nobody has begun.
"""

from collections.abc import Iterable

from bot.frozen import replace
from bot.record.action import (
    Action,
    ActionId,
    Aspect,
    Desired,
    Refresh,
    Reply,
    Restore,
    Withdraw,
    action_id,
)
from bot.record.message import LimitReached
from bot.record.payload import Attempting, Done, Failed, Settled
from bot.state import graph
from bot.state.feature_tables.standing_back import keep_answer
from bot.state.fold import refusals
from bot.state.fold.receipts import receipts
from bot.state.kept import kept
from bot.state.model import State
from bot.state.pending import Own, Pending, PostedReply, is_recent
from bot.vocabulary import DAY, HOUR, Duration, Index, Instant, IssueId

BUDGET_WINDOW = HOUR
"""How long a reply counts against its thread's budget."""

SPOKEN_WINDOW = Duration(90 * DAY)
"""How long ecos tracks a reply that it may have to withdraw."""

RESTORES = 8
"""How many restored edits of an item are remembered, so that their webhooks are not taken for more lost edits."""


WRITTEN = 500
"""How many writes of content are remembered for each installation: as many as GitHub allows in an hour."""


def enqueue(
    branch: State, cause: str, actions: Iterable[Action], index: Index, now: Instant
) -> None:
    """Add the actions of a decision that takes effect to the outbox, in order."""
    for ordinal, action in enumerate(actions):
        pending = Pending(cause, action, (index, ordinal), as_of=index)
        if isinstance(action, Desired):
            pending = _superseding(branch, action, pending)
        if isinstance(action, Reply):
            _count(branch, action, now)
            graph.touch(branch, action.item, index)
        if isinstance(action, Restore):
            before = branch.restores.get(action.item, ())
            branch.restores = branch.restores.set(action.item, (*before, action)[-RESTORES:])
            graph.touch(branch, action.item, index)
        _put(branch, action_id(cause, ordinal), pending)


def recent_replies(state: State, item: IssueId, now: Instant) -> tuple[Instant, ...]:
    """The times of the replies that count against the budget of the item's thread, oldest first."""
    every = state.replies.get(item, ())
    return tuple(at for at in every if is_recent(at, now, BUDGET_WINDOW))


def _count(branch: State, reply: Reply, now: Instant) -> None:
    """Count a reply against the budget. The "limit reached" notice does not count; ``limited`` stores its time."""
    if reply.messages == (LimitReached(),):
        branch.limited = branch.limited.set(reply.item, now)
    else:
        recent = recent_replies(branch, reply.item, now)
        branch.replies = branch.replies.set(reply.item, (*recent, now))


def begin(branch: State, attempting: Attempting, now: Instant) -> None:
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
        _put(branch, attempting.action, begun)
    home = branch.repositories.get(pending.action.item.repo) if pending is not None else None
    if attempting.content and home is not None and home.installation is not None:
        written = (*branch.written.get(home.installation, ()), now)
        branch.written = branch.written.set(home.installation, written[-WRITTEN:])


def finish(branch: State, done: Done, index: Index, now: Instant) -> None:
    """Apply a receipt. A second one for the same action has no effect."""
    pending = branch.outbox.get(done.action)
    if pending is None or pending.settle_at is not None:
        return
    refusals.keep(branch, pending.action, done.refused)
    if isinstance(pending.action, Refresh):
        _keep_own(branch, pending, done, index, now)
    else:
        _keep_spoken(branch, pending, done, index)
    for row in receipts(pending.action):
        row.done(branch, pending, done, index, now)
    if done.settle_at is None:
        _drop(branch, done.action)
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
        _put(branch, done.action, settling)


def settle(branch: State, settled: Settled, index: Index) -> None:
    pending = branch.outbox.get(settled.action)
    if pending is None:
        return
    action = pending.action
    if isinstance(action, Refresh) and settled.rewritten and _place(action) in branch.own:
        own = branch.own[_place(action)]
        at = own.at if settled.text == own.text else branch.recorded_at
        branch.own = branch.own.set(_place(action), replace(own, text=settled.text, at=at))
        graph.touch(branch, action.item, index)
    _drop(branch, settled.action)


def fail(branch: State, failed: Failed, index: Index, now: Instant) -> None:
    """Schedule a retry, or give the action up. A refresh that had begun is replaced by a newer one that waits."""
    pending = branch.outbox.get(failed.action)
    if pending is None:
        return
    if failed.retry_at is None:
        if failed.refused is not None:
            refusals.keep(branch, pending.action, failed.refused)
            for row in receipts(pending.action):
                row.refused(branch, pending.action, failed.reason, index)
        keep_answer(branch, failed.action, index)
        _drop(branch, failed.action)
        return
    since = now if pending.since is None else pending.since
    again = replace(pending, postponed=pending.postponed + 1, since=since, set_at=now)
    if pending.settle_at is not None:
        _put(branch, failed.action, replace(again, settle_at=failed.retry_at))
        return
    again = replace(again, attempting=False, uncertain=failed.uncertain, retry_at=failed.retry_at)
    newer = _waiting(branch, pending.action)
    if newer is None or newer == failed.action:
        _put(branch, failed.action, again)
    else:
        _drop(branch, failed.action)
        _put(branch, newer, _heir(again, branch.outbox[newer]))


def _put(branch: State, action: ActionId, pending: Pending) -> None:
    """Store ``pending``, and list it in ``desired`` while nobody has begun it."""
    branch.outbox = branch.outbox.set(action, pending)
    if not pending.attempting and pending.settle_at is None:
        _await(branch, pending.action, action)
    elif _waiting(branch, pending.action) == action:
        _await(branch, pending.action, None)


def _drop(branch: State, action: ActionId) -> None:
    pending = branch.outbox[action]
    branch.outbox = branch.outbox.delete(action)
    if _waiting(branch, pending.action) == action:
        _await(branch, pending.action, None)


def _await(branch: State, wanted: Action, action: ActionId | None) -> None:
    """Record ``action`` as the pending action for ``wanted``; ``None`` if there is none."""
    if isinstance(wanted, Desired):
        key = (wanted.item, wanted.what)
        table = branch.desired
        branch.desired = table.delete(key) if action is None else table.set(key, action)


def _superseding(branch: State, wanted: Desired, newer: Pending) -> Pending:
    """Replace the action that waits for the same desired state, if there is one."""
    older = _waiting(branch, wanted)
    if older is None:
        return newer
    heir = _heir(branch.outbox[older], newer)
    _drop(branch, older)
    branch.saved += isinstance(wanted, Refresh) and kept()[wanted.aspect].comment
    return heir


def _waiting(branch: State, action: Action) -> ActionId | None:
    """The pending action for the same desired state, if it has not begun."""
    if not isinstance(action, Desired):
        return None
    return branch.desired.get((action.item, action.what))


def _place(refresh: Refresh) -> tuple[IssueId, Aspect]:
    return refresh.item, refresh.aspect


def _heir(older: Pending, newer: Pending) -> Pending:
    """``newer`` with the progress of ``older``: what may be on GitHub already, and when to retry."""
    return replace(older, cause=newer.cause, place=newer.place, as_of=newer.as_of)


def _keep_spoken(branch: State, pending: Pending, done: Done, index: Index) -> None:
    """Track a reply that may have to be withdrawn, for :data:`SPOKEN_WINDOW`; forget a withdrawn one."""
    item = pending.action.item
    now = branch.recorded_at
    before = branch.spoken.get(item, ())
    gone = pending.action.comment if isinstance(pending.action, Withdraw) else None
    kept = tuple(one for one in before if one.comment != gone and one.at > now - SPOKEN_WINDOW)
    if isinstance(pending.action, Reply) and done.comment is not None:
        reply = PostedReply(
            done.comment, pending.names, now, pending.titles, pending.action.mistaken
        )
        if reply.names or reply.titles or reply.mistaken:
            kept = (*kept, reply)
    if kept != before:
        branch.spoken = branch.spoken.set(item, kept) if kept else branch.spoken.delete(item)
        graph.touch(branch, item, index)


def _keep_own(branch: State, pending: Pending, done: Done, index: Index, now: Instant) -> None:
    refresh = pending.action
    assert isinstance(refresh, Refresh)
    place = _place(refresh)
    stands = kept()[refresh.aspect].stands(done)
    before = branch.own.get(place)
    details = before.details | done.details if before else done.details
    if stands is None and done.details:
        left = before or Own(None, None, Index(0), now)
        branch.own = branch.own.set(place, replace(left, details=details))
    elif stands:
        # If a new text was on GitHub already, an attempt that got no response wrote it, so it counts as written now.
        at = before.at if before and done.already and done.text == before.text else now
        edited = before is not None and before.comment == done.comment
        names = {*pending.names, *(before.names if before and edited else ())}
        as_of = done.as_of or Index(0)
        named = tuple(sorted(names))
        own = Own(
            comment=done.comment, text=done.text, as_of=as_of, at=at, names=named, details=details
        )
        branch.own = branch.own.set(place, own)
    elif stands is False and place in branch.own:
        branch.own = branch.own.delete(place)
    graph.touch(branch, refresh.item, index)
