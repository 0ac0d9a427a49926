"""Runs the actions of the outbox, one at a time for each target, and writes their receipts to the log.

The start of an action is committed before its first call that writes. If the replica stops after that, the next leader
checks GitHub before it writes. An exception before a write fails the action and is parked: otherwise the next leader
would raise it too, and the other actions would never run.
"""

from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial
from typing import TypeGuard, assert_never

from bot.errors import Outage
from bot.github.writes.task import GivenUp, Performed, Postponed, Settled, Task
from bot.log.outcome import Stopped
from bot.orchestrator.act.action_queue import ActionQueue
from bot.orchestrator.act.action_run import ActionRun, NotYet, Superseded, earliest, perform, settle
from bot.orchestrator.act.refusal_retry import left_undone, refusal_of, still_refused
from bot.orchestrator.act.task_builder import LEFT_TO_RIVAL, rested, task_of, worded
from bot.orchestrator.act.write_table import row_of
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.correction import outdated
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.failures import park
from bot.orchestrator.runtime.scheduler import Signal
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import wordings
from bot.orchestrator.sync.import_worker import ImportWorker
from bot.record.action import Action, ActionId, ActionKind, Reply, get_action_kind, make_action_id
from bot.record.fact import ReachChanged, RepositoryObserved, RepositoryRemoved, SilenceChanged
from bot.record.inbound import SweepDue
from bot.record.message import Message
from bot.record.payload import Decided, Done, Failed, Received, Refused
from bot.record.payload import Settled as SettledEntry
from bot.state.fold import evolve, refusals
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.state.reach import is_action_out_of_reach
from bot.state.visibility import find_replies_naming_hidden_repos
from bot.vocabulary import Instant, RepoId, Term, UserId

End = Performed | Postponed | GivenUp | Settled


class ActionWorker:
    """Runs the outbox. ``lost`` is called when GitHub does not find a repository by its known name."""

    def __init__(
        self,
        context: Context,
        around: GatherDependencies,
        importing: ImportWorker,
        lost: Callable[[], None],
    ) -> None:
        self._context = context
        self._around = around
        self._lost = lost
        self._agenda = ActionQueue(lambda: context.state, context.limits.acting, self._is_held)
        self._importing = importing
        self._due = Signal(context.scheduler)
        self._warned: set[tuple[ActionKind, str]] = set()
        importing.moved = context.caught_up = self.look
        self._agenda.fill()

    async def run(self) -> None:
        """Start the due actions: replies to people first, then in log order, one for each target; none offline."""
        contact = self._context.contact
        while True:
            wake = None
            if (me := self._me()) is not None and not contact.offline and self._knows_reach():
                while (action := self._agenda.take(self._context.now)) is not None:
                    self._context.scheduler.start(self._act(action, me))
                    # if the pacer holds this one back, no text is rendered for the next of its kind
                    await self._context.scheduler.let_others_go()
                behind = filter(None, [self._context.freshness.find_end_of_hold()])
                wake = min(
                    (*self._agenda.wakes(), *self._importing.stalls(), *behind), default=None
                )
            await contact.rest(self._due, wake)

    def look(self) -> None:
        """Wake the worker, since an action may be due."""
        self._due.set()

    def decided(self, decided: Decided) -> None:
        """Queue the actions of a committed decision, if it took effect."""
        for ordinal in range(len(decided.actions)):
            self._agenda.add(make_action_id(decided.cause, ordinal))
        for fact in decided.facts:
            if isinstance(fact, SilenceChanged):
                self._agenda.reconsider(fact.item)
            elif isinstance(fact, (ReachChanged, RepositoryObserved, RepositoryRemoved)):
                self._agenda.take_up()
        self.look()

    def settled(self, action: ActionId) -> None:
        """Called when the result of ``action`` is in the log."""
        self._agenda.settled(action)
        self.look()

    def _knows_reach(self) -> bool:
        """A user's token may be a new one at each start, so the survey must first say what it reaches."""
        return self._context.surveyed or not self._context.as_user

    def _me(self) -> UserId | None:
        app = self._around.app or self._context.state.app
        return app.user if app else None

    def _is_held(self, repo: RepoId) -> bool:
        return bool(self._context.freshness.find_end_of_hold()) or self._importing.busy(repo)

    async def _act(self, action: ActionId, me: UserId) -> None:
        """Run one action that is due, and log how it ended."""
        state = self._context.state
        pending = state.outbox.get(action)
        if pending is None:  # a newer refresh replaced it since it was taken
            self._agenda.drop(action)
            return
        if is_action_out_of_reach(pending, state):
            self._agenda.set_aside(action)
            return
        try:
            await self._check_readers(pending)
            found = await self._prepared(action, pending, me, await self._inputs(pending.action))
        except Exception as error:  # noqa: BLE001 whatever it is, the other actions go on
            park(self._context, error, "rendering a write", pending.action.item)
            found = GivenUp(_broke(error), pending.uncertain)
        match found:
            case _ if action not in self._context.state.outbox:  # replaced while it was rendered
                self._agenda.drop(action)
            case Task():
                await self._perform(found, pending)
            case int():
                self._agenda.postpone(action, found)
            case _:  # no call was made, so GitHub would still refuse what it refused
                refused = refusals.find_last_refusal(state, pending.action)
                await self._write_down(action, pending, found, refused)
        self.look()

    async def _check_readers(self, pending: PendingAction) -> None:
        """Learn of new collaborators before the text of a due action is rendered."""
        context = self._context
        action = pending.action
        if context.check_readers is None or not context.state.policy.trust_same_readers:
            return
        if action.item.repo not in context.state.repositories:
            return
        if pending.settle_at is not None or rested(action, context) <= context.now:
            await context.check_readers(item.repo for item in (action.item, *action.threads))

    async def _inputs(self, action: Action) -> dict[Message, object]:
        """The sessions that a reply shows, and its searches. An unreadable session is reported, not waited for."""
        found = dict[Message, object]()
        context = self._context
        if not isinstance(action, Reply):
            return found
        for message in action.messages:
            row = wordings()[type(message)]
            if context.session and row.session:
                try:
                    found[message] = await context.session(*row.session(message))
                except Outage as error:
                    context.warn(f"a reply shows only a part of a session: {error}")
            home = context.state.repositories.get(action.item.repo)
            if row.search and home and message not in found:
                words = context.history.text  # the cache of texts is not thread-safe
                audience = Audience(context.state, words, context.pages, home.snapshot, context.now)
                found[message] = await context.in_thread(partial(row.search, message, audience))
        return found

    async def _prepared(
        self, action: ActionId, pending: PendingAction, me: UserId, inputs: Mapping[Message, object]
    ) -> Task | Instant | End:
        """The task to perform, the time to try again, or the result if no call is needed."""
        context = self._context
        state = self._context.state
        task = task_of(action, pending, me, context)
        if isinstance(task, str):
            return GivenUp(task, pending.uncertain)
        settling = pending.settle_at is not None
        due = pending.get_due_time(context.now)
        if not settling:
            due = max(due, earliest(task), rested(pending.action, context))
        if due > context.now:
            return due
        if (rendered := await worded(task, context, inputs)) is None:
            return context.now
        task = rendered
        if settling:
            return task
        done = row_of(task.action).idle(task, state)
        if done is not None:
            return done
        return left_undone(task) if still_refused(task, state) else task

    async def _perform(self, task: Task, pending: PendingAction) -> None:
        """Make the calls, unless the pacer or a newer action prevents it."""
        context = self._context
        known = self._context.state
        settling = pending.settle_at is not None
        background = row_of(task.action).urgency.background
        run = ActionRun(
            context=context,
            task=task,
            cause=pending.cause,
            settling=settling,
            background=background,
            lost=self._lost,
        )
        task = replace(task, send=run.send)
        end: End
        since = context.since
        try:
            end = await settle(task) if settling else await perform(task)
            if isinstance(end, Performed) and _was_restored(task) and not run.began:
                await run.log_start(content=False)
        except NotYet as held:
            self._agenda.shut(task.id, held.until)
            return
        except Stopped:  # this replica ends; the action stays for the next leader
            raise
        except Superseded:
            self._agenda.drop(task.id)
            return
        except Exception as error:  # noqa: BLE001 whatever it is, the other actions go on
            park(context, error, "writing", task.action.item)
            end = GivenUp(_broke(error), run.began)
            refused = None
        else:
            if isinstance(end, GivenUp) and end.status is None and context.since > since:
                end = Postponed(
                    end.reason, context.now, end.uncertain
                )  # the machine slept meanwhile
            refused = None if settling else _refused(task, known, end)
        await self._write_down(task.id, pending, end, refused)
        if isinstance(task.action, Reply):
            await self._swept_if_outdated(task)

    async def _swept_if_outdated(self, task: Task) -> None:
        """Request a sweep if something was hidden or corrected while the reply was being sent."""
        item = task.action.item
        state = self._context.state
        hidden = (task.names or task.titles) and find_replies_naming_hidden_repos(item, state)
        if hidden or outdated(task.action, state):
            await self._context.propose(Received(SweepDue((item,))), f"told:{task.id}")

    async def _write_down(
        self, action: ActionId, pending: PendingAction, end: End, refused: Refused | None
    ) -> None:
        """Log how the action ended. It counts as running until that is committed."""
        context = self._context
        if _may_have_moved(end, pending, context):
            self._lost()
            again = Instant(context.now + context.limits.renamed)
            end = Postponed("404: its repository may have moved", again, end.uncertain)
            refused = None
        if isinstance(end, GivenUp) and end.reason != LEFT_TO_RIVAL:
            self._warn(action, pending, end.reason, context.warn)
        elif isinstance(end, Postponed) and not end.usual:
            self._warn(action, pending, end.reason, context.contact.warn)
        elif isinstance(end, Performed) and end.refusal is not None:
            self._warn(action, pending, end.refusal, context.warn)
        entry = _entry(action, pending.cause, context.term, end)
        if not isinstance(entry, SettledEntry):
            entry = replace(entry, at=context.now, refused=refused)
        with context.locks.held(evolve.predict_written_keys(context.state, entry)):
            await context.propose(entry, pending.cause)

    def _warn(
        self, action: ActionId, pending: PendingAction, reason: str, warn: Callable[[str], None]
    ) -> None:
        """Warn once for each kind of action and reason: a feature that a GitHub server lacks fails each time."""
        warning = (get_action_kind(pending.action), reason)
        if warning not in self._warned:
            self._warned.add(warning)
            warn(f"action {action}: {reason}; see `ecos why {action}`")


def _was_restored(task: Task) -> bool:
    """Whether the reply may be on GitHub although the log has no attempt, as after restoring a backup."""
    return task.tries.unlogged is not None and not task.tries.count


def _may_have_moved(end: End, pending: PendingAction, context: Context) -> TypeGuard[GivenUp]:
    """Whether a reply got a 404 at its first attempt, or any write where a user's token may have lost its reach."""
    if not isinstance(end, GivenUp) or end.status != 404:
        return False
    if not context.as_user:
        return isinstance(pending.action, Reply) and not pending.postponed
    is_failing = any(repo in context.contact.failing for repo in pending.action.repositories)
    return not pending.postponed or is_failing or is_action_out_of_reach(pending, context.state)


def _broke(error: Exception) -> str:
    return f"{type(error).__name__} on the way to the write; that is a mistake in ecos"


def _refused(task: Task, known: State, end: End) -> Refused | None:
    """The refusal that GitHub would repeat, if any."""
    match end:
        case GivenUp(status=int(status)) | Performed(status, refused=True):
            return refusal_of(task, known, status)
        case _:
            return None


def _entry(action: ActionId, cause: str, term: Term, end: End) -> Done | Failed | SettledEntry:
    match end:
        case Performed():
            return Done(
                cause=cause,
                action=action,
                term=term,
                status=end.status,
                comment=end.comment,
                text=end.text,
                as_of=end.as_of,
                already=end.already,
                twins_removed=end.twins_removed,
                request_id=end.request_id,
                settle_at=end.settle_at,
                details=end.details,
            )
        case Postponed(reason, retry_at, uncertain):
            return Failed(cause, action, reason, retry_at, uncertain)
        case GivenUp(reason, uncertain):
            return Failed(cause, action, reason, None, uncertain)
        case Settled(twins, rewritten, text, as_of):
            return SettledEntry(
                cause=cause,
                action=action,
                term=term,
                twins_removed=twins,
                rewritten=rewritten,
                text=text,
                as_of=as_of,
            )
        case _:
            assert_never(end)
