"""Performs one action against the sandbox's GitHub in virtual time, as the main loop would, with crashes on demand.

Only what the log would know about the action survives a crash.
"""

from collections.abc import Coroutine, Generator
from copy import replace
from dataclasses import dataclass, field
from functools import cache
from types import coroutine
from typing import Any
from urllib.parse import unquote

from bot.basics.vocabulary import CommentId, Index, Instant, IssueId, RepoName
from bot.github.app_permissions import PERMISSIONS
from bot.github.port import Call, GitHubAnswer, NoAnswer, Outcome
from bot.github.writes.marker import strip_marker
from bot.github.writes.task import (
    EarlierAttempts,
    FinalCheckResult,
    GivenUp,
    TimedOutcome,
    WritePerformed,
    WritePostponed,
    WriteTask,
)
from bot.lab.sandbox.faults import FaultSchedule
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.records import Token
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.json import decode, encode
from bot.lab.sandbox.stories.seed import Identity, seed
from bot.lab.sandbox.stories.story import parse_story
from bot.lab.sandbox.wire import Answered, Observer, Request
from bot.lab.sandbox.world import World
from bot.orchestrator.act.action_run import compute_earliest_repeat_time, perform_task, settle_task
from bot.record.action import Action, ActionId
from tests.lab.sandbox.client import app_jwt, public_key

START = Instant(1_772_442_000_000)
REPOSITORY_NAME = RepoName("gerivdb", "WAZAA")
TOKEN = "ghs_for_ever"
CLIENT_TIMEOUT, ROUND_TRIP, RESTART = 10_000, 100, 1_000
STORY = """
name: one issue
ecosystem:
  app: ecos
  owners: {gerivdb: {}}
  users: {anna: {}}
  repositories:
    gerivdb/WAZAA:
      visibility: public
      roles: {anna: admin}
      issues: [{number: 29, by: anna, title: The plan}]
acts: [{at: 2026-03-02T09:00:00Z, by: anna, comment: "WAZAA#29", body: hello}]
expect: []
"""


class Crash(Exception):
    """A simulated crash of the process. The requests that it has already sent still take effect."""


@cache
def build_store_with_one_issue() -> Store:
    """Return the sandbox's data with one repository and one issue, and with ``TOKEN`` as a valid installation token."""
    store = seed(parse_story(STORY, "one issue"), Identity(1, public_key(), "secret"))
    (installation,) = store.installations
    token = Token(TOKEN, installation, None, PERMISSIONS, Instant(START * 2))
    return replace(store, tokens=store.tokens.set(TOKEN, token))


@dataclass
class AttemptHistory:
    """What the log would know about the attempts at one action."""

    tries: EarlierAttempts = field(default_factory=EarlierAttempts)
    dangling: bool = False
    """Whether an attempt has begun to write and its end has not been recorded yet."""

    def record_write_attempt(self, at: Instant) -> None:
        """Count an attempt that is about to write, unless the current attempt has been counted already."""
        if not self.dangling:
            first = at if self.tries.first is None else self.tries.first
            self.tries = replace(self.tries, count=self.tries.count + 1, first=first, last=at)
            self.dangling = True

    def record_failed_attempt(self, uncertain: bool, at: Instant) -> None:
        """Record that the current attempt was postponed, and whether a write may have taken effect."""
        self.dangling = False
        self.tries = replace(self.tries, uncertain=uncertain, since=self.tries.since or at)

    def record_process_restart(self, at: Instant) -> None:
        """Record a restart, which makes the result of an unfinished attempt uncertain."""
        if self.dangling:
            self.tries = replace(self.tries, last=at, uncertain=True)
            self.dangling = False


@dataclass(frozen=True)
class ActionEnding:
    """How an action ended: its result, the result of its later recheck if there was one, and its attempts."""

    result: WritePerformed | GivenUp
    settled: FinalCheckResult | None
    tries: EarlierAttempts

    @property
    def twins_removed(self) -> int:
        """The number of duplicates that the action and its recheck have deleted."""
        done = self.result.twins_removed if isinstance(self.result, WritePerformed) else 0
        return done + (self.settled.twins_removed if self.settled else 0)


@coroutine
def yield_call(call: Call) -> Generator[Call, Any, Any]:
    """Yield ``call`` to the code that drives the coroutine by hand, and return the value that it sends back."""
    return (yield call)


@dataclass
class ActionHarness:
    """A simulated GitHub with one issue, and one process that performs actions on it and may crash."""

    observer: Observer | None = None
    crashes: tuple[int, ...] = ()
    """The steps at which the process crashes. There is one step before and one after each request."""
    lost_answers: int = 0
    """The number of further writes that take effect but are answered with 502."""
    now: Instant = START
    step: int = 0
    settles: bool = True
    """Whether an action that asks for a later recheck gets one."""
    calls: list[Call] = field(default_factory=list)
    """The requests that were sent, in order."""
    crashed_at: list[Call] = field(default_factory=list)
    """The requests before or after which the process has crashed."""

    def __post_init__(self) -> None:
        self.world = World(build_store_with_one_issue(), observer=self.observer)
        self.me = self.world.store.app.user
        (self.installation,) = self.world.store.installations
        repo = self.world.store.repository_named(REPOSITORY_NAME)
        assert repo is not None
        self.item = IssueId(repo.id, 29)
        self.other: IssueId | None = None

    def inject_faults(self, plan: FaultSchedule, lost_answers: int = 0, crashes: tuple[int, ...] = ()) -> None:
        """Apply these faults, lost responses and crashes from now on, and reset the step count and recorded
        requests.
        """
        self.world.faults, self.lost_answers = plan, lost_answers
        self.step, self.crashes = 0, crashes
        self.calls.clear()

    def task(self, action: Action, **more: Any) -> WriteTask:
        """Return a task for ``action`` in the test repository. ``more`` sets further fields of the task."""
        return WriteTask(
            ActionId("abc123"), action, REPOSITORY_NAME, self.installation, self.me, Index(7), send=yield_call, **more
        )

    def do(self, task: WriteTask) -> ActionEnding:
        """Retry ``task`` until it is done or given up, run its recheck, and wait until no late write can land
        any more.
        """
        life = AttemptHistory(task.tries)
        result: object = None
        while not isinstance(result, WritePerformed | GivenUp):
            now = replace(task, tries=life.tries)
            self.now = Instant(max(self.now, compute_earliest_repeat_time(now)))
            result = self._run_attempt_with_recovery(perform_task(now), life)
        settled = self._run_recheck(task, result, life) if isinstance(result, WritePerformed) else None
        self.now = Instant(self.now + 60_000)
        self.world.advance(self.now)
        return ActionEnding(result, settled, life.tries)

    def send(self, call: Call) -> TimedOutcome:
        """Send one request to the simulated GitHub, advance the clock by its duration, and return the outcome."""
        self.calls.append(call)
        token = app_jwt(self.now, iss=str(self.world.store.app.id)) if call.path.startswith("/app/") else TOKEN
        headers = {"authorization": f"Bearer {token}"}
        request = Request(call.method, unquote(call.path), dict(call.query), headers, encode(call.body))
        answer = self.world.handle(request, self.now)
        took = ROUND_TRIP
        outcome: Outcome
        if isinstance(answer, Answered):
            response = answer.response
            outcome = GitHubAnswer(response.status, response.headers, decode(response.body))
            if call.is_write and self.lost_answers:
                self.lost_answers -= 1
                outcome = GitHubAnswer(502)
        else:
            took = ROUND_TRIP if answer.kind == "broken-late" else CLIENT_TIMEOUT
            outcome = NoAnswer(answer.kind, sent=True)
        self.now = Instant(self.now + took)
        return TimedOutcome(outcome, self.now)

    def comments(self) -> list[str]:
        """Return the texts of the App's comments on the issue, oldest first and without their markers."""
        store = self.world.store
        return [strip_marker(c.body) for c in store.comments_on(self.item) if c.author == self.me]

    def comment_ids(self) -> list[CommentId]:
        """Return the ids of the App's comments on the issue, oldest first."""
        return [c.id for c in self.world.store.comments_on(self.item) if c.author == self.me]

    def reactions(self, comment: CommentId | None = None) -> list[str]:
        """Return the App's reactions on ``comment``, or on the issue if no comment is given."""
        store = self.world.store
        target = self.item if comment is None else comment
        return [r.content for r in store.reactions_on(target) if r.author == self.me]

    def labels(self) -> list[str]:
        """Return the names of the issue's labels."""
        store = self.world.store
        return [store.labels[label_id].name for label_id in store.issues[self.item].labels]

    def count_created_comments(self) -> int:
        """Count the comments that the App has ever created, including those that were deleted since."""
        return sum(
            isinstance(entry, Requested)
            and entry.effect is not None
            and entry.method == "POST"
            and entry.path.endswith("/comments")
            for entry in self.world.journal
        )

    def _run_recheck(self, task: WriteTask, done: WritePerformed, history: AttemptHistory) -> FinalCheckResult | None:
        """Run the recheck that ``done`` asks for until it succeeds. Return None if none is asked for or allowed."""
        if done.settle_at is None or not self.settles:
            return None
        self.now = Instant(max(self.now, done.settle_at))
        result: object = None
        while not isinstance(result, FinalCheckResult):
            comment_id = task.comment if done.comment is None else done.comment
            result = self._run_attempt_with_recovery(
                settle_task(replace(task, tries=history.tries, comment=comment_id)), history, settling=True
            )
            assert not isinstance(result, GivenUp), result
        return result

    def _run_attempt_with_recovery(
        self, performance: Coroutine[Call, TimedOutcome | None, Any], history: AttemptHistory, *, settling: bool = False
    ) -> object:
        """Run one attempt and return its result, or None if the process crashed.

        The clock advances past the restart or to the time of the retry. Outside a recheck, ``history``
        records the failure.
        """
        try:
            result = self._drive_attempt(performance, history, settling=settling)
        except Crash:
            self.now = Instant(self.now + RESTART)
            if not settling:
                history.record_process_restart(self.now)
            return None
        if isinstance(result, WritePostponed):
            if not settling:
                history.record_failed_attempt(result.uncertain, self.now)
            self.now = Instant(max(self.now, result.retry_at))
        return result

    def _drive_attempt(
        self, performance: Coroutine[Call, TimedOutcome | None, Any], history: AttemptHistory, *, settling: bool
    ) -> object:
        """Send each request that the coroutine yields, pass the outcome back to it, and return its result."""
        try:
            call = performance.send(None)
            while True:
                if call.is_write and not settling:
                    history.record_write_attempt(self.now)
                self._crash_if_scheduled(call)
                outcome = self.send(call)
                self._crash_if_scheduled(call)
                call = performance.send(outcome)
        except StopIteration as end:
            return end.value

    def _crash_if_scheduled(self, call: Call) -> None:
        """Count one step, and raise ``Crash`` if it is one of ``crashes``."""
        self.step += 1
        if self.step in self.crashes:
            self.crashed_at.append(call)
            raise Crash
