"""Runs the actions of the outbox, one at a time for each target, and writes their receipts to the log.

The start of an action is committed before its first call that writes. If the replica stops after that, the next leader
checks GitHub before it writes. An exception before a write fails the action and is parked: otherwise the next leader
would raise it too, and the other actions would never run.
"""

from collections.abc import Callable, Mapping
from copy import replace
from functools import partial
from typing import TypeGuard, assert_never, cast

from bot.basics.errors import Outage
from bot.basics.vocabulary import Instant, RepoId, Term, UserId
from bot.github.reader import BLOCKED_MESSAGE
from bot.github.writes.task import FinalCheckResult, GivenUp, WritePerformed, WritePostponed, WriteTask
from bot.log.errors import Stopped
from bot.orchestrator.act.action_queue import ActionQueue
from bot.orchestrator.act.action_run import (
    ActionRun,
    Superseded,
    WriteDelayed,
    compute_earliest_repeat_time,
    perform_task,
    settle_task,
)
from bot.orchestrator.act.opened_issue import build_opening_entry
from bot.orchestrator.act.refusal_retry import build_refusal, build_skipped_outcome, is_still_refused
from bot.orchestrator.act.task_builder import (
    IN_ARCHIVE,
    LEFT_TO_RIVAL,
    build_task,
    compute_earliest_write_time,
    render_task,
)
from bot.orchestrator.act.write_table import get_write_kind
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.correction import is_obsolete_reply
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.failures import park_failed_work
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.say.audience import Audience, SlowMessage
from bot.orchestrator.sync.import_worker import ImportWorker
from bot.record.action import Action, ActionId, ActionKind, Reply, get_action_kind, make_action_id
from bot.record.fact import RepositoryAccessChanged, RepositoryObserved, RepositoryRemoved, ThreadMuteChanged
from bot.record.inbound import ItemRefreshSweepDue
from bot.record.message import Message
from bot.record.payload import Decided, Done, Failed, PermanentWriteRefusal, Received
from bot.record.payload import RepeatedWriteChecked as SettledEntry
from bot.state.fold import evolve, refusals
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.state.reachability import is_action_out_of_reach
from bot.state.visibility import find_replies_naming_hidden_repos

ActionOutcome = WritePerformed | WritePostponed | GivenUp | FinalCheckResult
HELD_ANSWER_PAUSE_MS = 1_000
"""How often the answer to a question, such as ``/ecos status``, checks whether polling has caught up."""


class ActionWorker:
    """Runs the actions of the outbox on GitHub, and logs their outcomes.

    ``on_repository_lost`` is called when GitHub does not find a repository by its known name.
    """

    def __init__(
        self,
        context: WorkerContext,
        dependencies: GatherDependencies,
        import_worker: ImportWorker,
        on_repository_lost: Callable[[], None],
    ) -> None:
        self._context = context
        self._dependencies = dependencies
        self._on_repository_lost = on_repository_lost
        self._queue = ActionQueue(lambda: context.state, context.limits.acting, self._should_delay_refreshes)
        self._import_worker = import_worker
        self._wake_signal = WakeSignal(context.scheduler)
        self._warned: set[tuple[ActionKind, str]] = set()
        import_worker.on_progress = context.on_caught_up = self.wake
        self._queue.rebuild()

    async def run(self) -> None:
        """Keep starting the actions that are due: replies to people first, then in log order, one for each target.

        No action starts while ecos is offline.
        """
        contact = self._context.contact
        while True:
            wake_at = None
            if (
                (own_user := self._get_own_user_id()) is not None
                and not contact.is_offline
                and self._knows_reachable_repositories()
            ):
                while (action := self._queue.take(self._context.now)) is not None:
                    self._context.scheduler.start(self._run_action(action, own_user))
                    # if the pacer holds this one back, no text is rendered for the next of its kind
                    await self._context.scheduler.yield_control()
                wait_ends = filter(None, [self._context.freshness.find_end_of_polling_wait()])
                wake_at = min(
                    (*self._queue.list_wake_times(), *self._import_worker.list_stall_deadlines(), *wait_ends),
                    default=None,
                )
            await contact.wait_or_reconnect(self._wake_signal, wake_at)

    def wake(self) -> None:
        """Wake the worker, since an action may be due."""
        self._wake_signal.set()

    def enqueue_decision(self, decided: Decided) -> None:
        """Queue the actions of a committed decision, if it took effect."""
        for ordinal in range(len(decided.actions)):
            self._queue.add(make_action_id(decided.cause, ordinal))
        for fact in decided.facts:
            if isinstance(fact, ThreadMuteChanged):
                self._queue.reschedule_thread(fact.item)
            elif isinstance(fact, (RepositoryAccessChanged, RepositoryObserved, RepositoryRemoved)):
                self._queue.resume_set_aside()
        self.wake()

    def finish_action(self, action: ActionId) -> None:
        """Let the next action of the same target run, now that the result of ``action`` is in the log."""
        self._queue.finish_action(action)
        self.wake()

    def _knows_reachable_repositories(self) -> bool:
        """Return whether it is known which repositories ecos can reach.

        A user's token may be a new one at each start, so a survey must first find out what it reaches.
        """
        return self._context.has_surveyed or not self._context.as_user

    def _get_own_user_id(self) -> UserId | None:
        app = self._dependencies.app or self._context.state.app
        return app.user if app else None

    def _should_delay_refreshes(self, repo: RepoId) -> bool:
        """Return whether the refreshes in ``repo`` must wait, because ecos is catching up or is importing it."""
        return bool(self._context.freshness.find_end_of_polling_wait()) or self._import_worker.should_delay_refresh(
            repo
        )

    async def _run_action(self, action: ActionId, own_user: UserId) -> None:
        """Run one action that is due, and log how it ended."""
        state = self._context.state
        pending = state.outbox.get(action)
        if pending is None:  # a newer refresh replaced it since it was taken
            self._queue.release(action)
            return
        if is_action_out_of_reach(pending, state):
            self._queue.set_aside(action)
            return
        try:
            await self._check_readers(pending)
            prepared = await self._prepare_task(
                action, pending, own_user, await self._load_render_inputs(pending.action)
            )
        except Exception as error:  # noqa: BLE001 whatever it is, the other actions go on
            park_failed_work(self._context, error, "rendering a write", pending.action.item)
            prepared = GivenUp(_describe_bug(error), pending.uncertain)
        match prepared:
            case _ if action not in self._context.state.outbox:  # replaced while it was rendered
                self._queue.release(action)
            case WriteTask():
                await self._perform_and_log(prepared, pending)
            case int():
                self._queue.postpone(action, prepared)
            case _:  # no call was made, so GitHub would still refuse what it refused
                refused = refusals.find_last_refusal(state, pending.action)
                await self._log_outcome(action, pending, prepared, refused)
        self.wake()

    async def _check_readers(self, pending: PendingAction) -> None:
        """Ask GitHub for new collaborators before the text of a due action is rendered."""
        context = self._context
        action = pending.action
        if context.check_readers is None or not context.state.policy.trust_same_readers:
            return
        if action.item.repo not in context.state.repositories:
            return
        if pending.settle_at is not None or compute_earliest_write_time(action, context) <= context.now:
            await context.check_readers(item.repo for item in (action.item, *action.affected_threads))

    async def _load_render_inputs(self, action: Action) -> dict[Message, object]:
        """Load the sessions that a reply shows and run its searches, and return the results by message.

        An unreadable session is reported, and not waited for.
        """
        inputs = dict[Message, object]()
        context = self._context
        if not isinstance(action, Reply):
            return inputs
        for message in action.messages:
            if context.session and message.session_to_read:
                try:
                    inputs[message] = await context.session(*message.session_to_read)
                except Outage as error:
                    context.warn(f"a reply shows only a part of a session: {error}")
            repository = context.state.repositories.get(action.item.repo)
            if isinstance(message, SlowMessage) and repository and message not in inputs:
                read_text = context.history.get_text  # the cache of texts is not thread-safe
                audience = Audience(context.state, read_text, context.pages, repository.snapshot, context.now)
                inputs[message] = await context.run_in_thread(partial(message.prepare, audience))
        return inputs

    async def _prepare_task(
        self, action: ActionId, pending: PendingAction, own_user: UserId, inputs: Mapping[Message, object]
    ) -> WriteTask | Instant | ActionOutcome:
        """Return the task to perform with its text, or the time to try again, or the outcome if no call is needed."""
        context = self._context
        state = self._context.state
        task = build_task(action, pending, own_user, context)
        if isinstance(task, str):
            return GivenUp(task, pending.uncertain)
        settling = pending.settle_at is not None
        due_at = pending.get_due_time(context.now)
        if not settling:
            due_at = max(
                due_at, compute_earliest_repeat_time(task), compute_earliest_write_time(pending.action, context)
            )
            if _is_answer_to_question(pending.action) and context.freshness.find_end_of_polling_wait():
                due_at = max(due_at, Instant(context.now + HELD_ANSWER_PAUSE_MS))
        if due_at > context.now:
            return due_at
        if (rendered := await render_task(task, context, inputs)) is None:
            return context.now
        task = rendered
        if settling:
            return task
        receipt = get_write_kind(task.action).skip_if_unneeded(task, state)
        if receipt is not None:
            return receipt
        return build_skipped_outcome(task) if is_still_refused(task, state) else task

    async def _perform_and_log(self, task: WriteTask, pending: PendingAction) -> None:
        """Make the calls of ``task`` and log the outcome, unless the pacer or a newer action prevents it."""
        context = self._context
        state_before = self._context.state
        settling = pending.settle_at is not None
        background = get_write_kind(task.action).priority.is_background
        run = ActionRun(
            context=context,
            task=task,
            cause=pending.cause,
            settling=settling,
            background=background,
            lost=self._on_repository_lost,
        )
        task = replace(task, send=run.send, run_concurrently=context.scheduler.run_concurrently)
        outcome: ActionOutcome
        awake_since = context.active_since
        try:
            outcome = await settle_task(task) if settling else await perform_task(task)
            if isinstance(outcome, WritePerformed) and _may_have_unlogged_attempt(task) and not run.began:
                await run.log_start(content=False)
        except WriteDelayed as delay:
            self._queue.throttle_group(task.id, delay.until)
            return
        except Stopped:  # this replica ends; the action stays for the next leader
            raise
        except Superseded:
            self._queue.release(task.id)
            return
        except Exception as error:  # noqa: BLE001 whatever it is, the other actions go on
            park_failed_work(context, error, "writing", task.action.item)
            outcome = GivenUp(_describe_bug(error), run.began)
            refused = None
        else:
            if isinstance(outcome, GivenUp) and outcome.status is None and context.active_since > awake_since:
                outcome = WritePostponed(outcome.reason, context.now, outcome.uncertain)  # the machine slept meanwhile
            refused = None if settling else _extract_refusal(task, state_before, outcome)
        await self._log_outcome(task.id, pending, outcome, refused)
        if isinstance(task.action, Reply):
            await self._request_sweep_if_outdated(task)

    async def _request_sweep_if_outdated(self, task: WriteTask) -> None:
        """Request a sweep if something was hidden or corrected while the reply was being sent."""
        item = task.action.item
        state = self._context.state
        hidden = (task.names or task.titles) and find_replies_naming_hidden_repos(item, state)
        if hidden or is_obsolete_reply(task.action, state):
            await self._context.propose(Received(ItemRefreshSweepDue((item,))), f"told:{task.id}")

    async def _log_outcome(
        self, action: ActionId, pending: PendingAction, outcome: ActionOutcome, refused: PermanentWriteRefusal | None
    ) -> None:
        """Log how the action ended. It counts as running until that is committed."""
        context = self._context
        if _may_have_moved(outcome, pending, context):
            self._on_repository_lost()
            retry_at = Instant(context.now + context.limits.renamed)
            outcome = WritePostponed("404: its repository may have moved", retry_at, outcome.uncertain)
            refused = None
        if isinstance(outcome, GivenUp) and outcome.reason not in (LEFT_TO_RIVAL, IN_ARCHIVE):
            self._warn_once(action, pending, outcome.reason, context.warn)
        elif isinstance(outcome, WritePostponed) and not outcome.usual:
            self._warn_once(action, pending, outcome.reason, context.contact.warn_of_failure)
        elif isinstance(outcome, WritePerformed) and outcome.refusal is not None:
            self._warn_once(action, pending, outcome.refusal, context.warn)
        entry = _build_outcome_entry(action, pending.cause, context.term, outcome)
        if not isinstance(entry, SettledEntry):
            entry = cast("Done | Failed", replace(entry, at=context.now, refused=refused))
        batch = [context.payload_cache.encode(entry, pending.cause, ())]
        opened = outcome.opened if isinstance(outcome, WritePerformed) else None
        if opened and (opening := build_opening_entry(opened, context.state, self._dependencies.salt)):
            batch.append(opening)
        with context.locks.lock_keys(evolve.predict_written_keys(context.state, entry)):
            await context.commit(*batch)

    def _warn_once(self, action: ActionId, pending: PendingAction, reason: str, warn: Callable[[str], None]) -> None:
        """Warn only once for each kind of action and reason, since a feature that a GitHub server lacks fails
        each time.
        """
        warning = (get_action_kind(pending.action), reason)
        if warning not in self._warned:
            self._warned.add(warning)
            warn(f"action {action}: {reason}; see `ecos why {action}`")


def _may_have_unlogged_attempt(task: WriteTask) -> bool:
    """Return whether the reply may be on GitHub although the log has no attempt, as after a backup was restored."""
    return task.tries.unlogged is not None and not task.tries.count


def _may_have_moved(outcome: ActionOutcome, pending: PendingAction, context: WorkerContext) -> TypeGuard[GivenUp]:
    """Return whether a 404 may mean that the repository has moved, so that the action should be retried.

    That is so for the first attempt of a reply, and for any write if a user's token may have lost access.
    A block of the repository counts like a 404.
    """
    if not isinstance(outcome, GivenUp):
        return False
    if outcome.status != 404 and BLOCKED_MESSAGE not in outcome.reason:
        return False
    if not context.as_user:
        return isinstance(pending.action, Reply) and not pending.postponed
    is_failing = any(repo in context.contact.poll_failures for repo in pending.action.required_repositories)
    return not pending.postponed or is_failing or is_action_out_of_reach(pending, context.state)


def _is_answer_to_question(action: Action) -> bool:
    """Return whether ``action`` is a reply that shows how things stand, in any repository, as a roll-up does."""
    return isinstance(action, Reply) and any(message.answered_question_key for message in action.messages)


def _describe_bug(error: Exception) -> str:
    """Return the reason that is logged when an exception in ecos ends an action."""
    return f"{type(error).__name__} on the way to the write; that is a mistake in ecos"


def _extract_refusal(task: WriteTask, state: State, outcome: ActionOutcome) -> PermanentWriteRefusal | None:
    """Return the record of the refusal if ``outcome`` is one that GitHub would repeat, or else ``None``."""
    match outcome:
        case GivenUp(status=int(status)) | WritePerformed(status, refused=True):
            return build_refusal(task, state, status)
        case _:
            return None


def _build_outcome_entry(
    action: ActionId, cause: str, term: Term, outcome: ActionOutcome
) -> Done | Failed | SettledEntry:
    """Convert the outcome of an action to the log entry that records it."""
    match outcome:
        case WritePerformed():
            return Done(
                cause=cause,
                action=action,
                term=term,
                status=outcome.status,
                comment=outcome.comment,
                text=outcome.text,
                as_of=outcome.as_of,
                already=outcome.already,
                twins_removed=outcome.twins_removed,
                request_id=outcome.request_id,
                settle_at=outcome.settle_at,
                details=outcome.details,
            )
        case WritePostponed(reason, retry_at, uncertain):
            return Failed(cause, action, reason, retry_at, uncertain)
        case GivenUp(reason, uncertain):
            return Failed(cause, action, reason, None, uncertain)
        case FinalCheckResult(twins_removed, rewritten, text, as_of):
            return SettledEntry(
                cause=cause,
                action=action,
                term=term,
                twins_removed=twins_removed,
                rewritten=rewritten,
                text=text,
                as_of=as_of,
            )
        case _:
            assert_never(outcome)
