"""``runs.next`` and ``runs.preview``: starts an attempt in a slot, gives a running one back, or waits for work."""

import asyncio
from collections import Counter
from dataclasses import replace as replace_fields

from msgspec.structs import replace as replace_struct

from bot.api.caller import Caller, caller_of
from bot.api.calls import Calls
from bot.api.staleness import STALE
from bot.errors import Outage, UserMistake
from bot.features.claims.inbounds import Verb, WorkCalled
from bot.features.claims.rules import forbidden
from bot.features.claims.runs import arguments as types
from bot.features.claims.runs.branches import is_runners
from bot.features.claims.runs.facts import BeatCalled, StartCalled
from bot.features.claims.runs.limits import budget_of, is_requested_despite_base
from bot.features.claims.runs.rules import claim_of, prepare_run, started, time_until_lost
from bot.features.claims.runs.service.choice import Choice
from bot.features.claims.runs.service.issue_text import IssueChanges, digest_known_text, is_vouched
from bot.features.claims.runs.service.joint_choice import describe_joint, suppose_choice
from bot.features.claims.runs.service.pulls import Conflicts, branch_of
from bot.features.claims.runs.service.requesting import check_together
from bot.features.claims.runs.service.units import left, settings_of
from bot.features.claims.runs.texts import question
from bot.features.claims.runs.watcher import vanished
from bot.features.claims.tools.backlog import Backlog
from bot.features.claims.tools.next_issue import RECHECK
from bot.features.claims.tools.repairs import repairable
from bot.features.claims.tools.waiting import PAUSE
from bot.frozen import replace
from bot.messaging.tokens import Grants, digest_of, new_token
from bot.orchestrator.runtime.freshness import Staleness
from bot.record.clients import BASE_FAULTS
from bot.record.kind import Fact
from bot.record.text import Text
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    MICROS_PER_DOLLAR,
    Booking,
    InterventionReason,
    LimitSettings,
    get_profile_account,
)
from bot.state.feature_tables.claims import find_closing_pull
from bot.state.feature_tables.joint_runs import JOINT_RUN_MEMBERS
from bot.state.feature_tables.standing_back import STANDING_BACK_MESSAGE, is_standing_back
from bot.state.fold.facts import apply_fact
from bot.state.model import State
from bot.state.repo_settings import resolve_settings
from bot.state.visibility import may_readers_know
from bot.vocabulary import Duration, Index, Instant, IssueId, Language
from bot.work.joint import can_begin_in_joint_run, list_unmerged_prerequisites

MOST_DEPENDENCIES = 20
UNSHOWN_PAUSE = Duration(30_000)
"""A repair is passed over for so long after GitHub did not show its pull request."""


def language_at(caller: Caller, item: IssueId) -> Language:
    return resolve_settings(caller.state, caller.state.repositories[item.repo].snapshot).language


def question_for(
    calls: Calls, caller: Caller, item: IssueId, need: InterventionReason | None
) -> tuple[Text, ...]:
    return (calls.text(question(need, language_at(caller, item)), item),) if need else ()


class Starter:
    """Its callers are slots: instances of the profile's agent."""

    def __init__(self, calls: Calls, backlog: Backlog, tokens: Grants) -> None:
        self._calls = calls
        self._backlog = backlog
        self._tokens = tokens
        self.conflicts = Conflicts(calls)
        self.issue_changes = IssueChanges()
        self._starting = Counter[str]()
        self.declared: dict[str, LimitSettings] = {}
        """By profile: the limits of the runner that asked last. The log has only those of the last start."""
        self._unshown: dict[tuple[str, IssueId], tuple[Instant, str]] = {}
        """By profile and issue: until when its repair is passed over, and why."""

    def _choice(self, caller: Caller, asked: types.Next, *, is_preview: bool = False) -> Choice:
        return Choice(caller, asked, self._backlog, is_preview=is_preview)

    async def _why_nothing(
        self, caller: Caller, asked: types.Next, *, is_preview: bool = False
    ) -> tuple[str, str]:
        if is_standing_back(caller.state):
            return "stands-back", f"No work is started: {STANDING_BACK_MESSAGE}."
        choice = self._choice(caller, asked, is_preview=is_preview)
        why = choice.why_nothing()
        for repo, author in choice.outsiders.items():
            await self._backlog.screening.learn_right(caller, author, repo)
        if choice.outsiders:
            why = self._choice(caller, asked, is_preview=is_preview).why_nothing()
        if why[0] == "nothing-ready" and (staleness := self.find_staleness(caller, asked)):
            return STALE, f"Work waits, since {staleness.message}"
        return why

    def find_staleness(self, caller: Caller, asked: types.Next) -> Staleness | None:
        """Find what ecos must read before it knows whether there is work for this request."""
        named = asked.issue or asked.plan
        repos = None if caller.works == caller.sees else caller.works
        return self._backlog.stale.check_plan(caller, caller.item(named) if named else None, repos)

    async def next(self, caller: Caller, asked: types.Next) -> types.NextResult:
        """Each look has the caller's present rights."""
        waiting = self._backlog.waiting
        clock = asyncio.get_running_loop().time
        end = clock() + asked.wait
        token = self._tokens.named(caller.grant.name)
        if asked.limits.slots != 0:
            self.declared[caller.holder.agent] = settings_of(asked.limits)
        with waiting.joined(caller.holder.agent) as turn:
            while not waiting.closed:
                rung = turn.notification_count
                job = None
                is_last_look = clock() >= end
                # Read this before checking for work, since ecos may catch up just after that check.
                staleness = self.find_staleness(caller, asked) if is_last_look else None
                if not self._must_wait_to_resume(caller, asked):
                    job = await self._resumed(caller) or await self._start(caller, asked)
                if job is not None or is_last_look:
                    return await self._result(caller, asked, job, staleness)
                look = self._may_start(caller, asked) and self.conflicts.next_look(caller)
                pause = (look - caller.ports.now()) / 1000 if look else RECHECK
                await turn.wait(rung, max(PAUSE, min(end - clock(), pause, RECHECK)))
                renewed = await caller_of(caller.grant, caller.access, caller.ports)
                caller = replace_fields(renewed, for_terminal=caller.for_terminal)
                if token and self._tokens.named(caller.grant.name) is not token:
                    raise UserMistake("the token was revoked while this call waited")
        raise Outage("ecos stops, and nothing was started: call again")

    def _must_wait_to_resume(self, caller: Caller, asked: types.Next) -> bool:
        """A slot that is leaving gets its attempt at once, to give it back."""
        booking = self._booking(caller)
        if booking is None or not self._may_start(caller, asked):
            return False
        return self._backlog.stale.is_stale(booking.item, caller.work())

    def _slots(self, caller: Caller, asked: types.Next) -> int:
        """A runner that asks for none is leaving."""
        chosen = dict(get_profile_account(caller.holder.agent, caller.state).chosen)
        return 0 if asked.limits.slots == 0 else chosen.get("slots", asked.limits.slots or 1)

    def _may_start(self, caller: Caller, asked: types.Next) -> bool:
        return asked.slot <= self._slots(caller, asked)

    async def _result(
        self, caller: Caller, asked: types.Next, job: types.Job | None, staleness: Staleness | None
    ) -> types.NextResult:
        slots = self._slots(caller, asked)
        profile = caller.holder.agent
        if job is not None:
            waiting = _list_waiting_repositories(caller, asked.runner)
            return types.NextResult(slots=slots, job=job, waiting=waiting, takes_can_join=True)
        reason = "no-slot"
        message = f"{profile} has {slots} slots."
        if self._may_start(caller, asked):
            reason, message = await self._why_nothing(caller, asked)
        busy = get_profile_account(profile, caller.state).running or self._starting[profile]
        looks = reason in ("nothing-ready", STALE) or (
            reason in ("backoff", "paused")
            and not self._choice(caller, asked).budget.obstacle(asked.runner)
        )
        is_catching_up = staleness is not None and not staleness.is_lasting
        unsure = looks and (is_catching_up or bool(self.conflicts.next_look(caller)))
        if looks and (unshown := self._passed_over(caller)):
            message = f"{message} {min(unshown.values())}, so its repair waits."
            unsure = True
        if looks and (unread := self.issue_changes.list_unread(caller)):
            message = f"{caller.name(unread[0])} has changed on GitHub, and waits until ecos has read that."
            unsure = True
        return types.NextResult(
            slots=slots,
            reason=reason,
            message=message,
            more=bool(busy or unsure),
            takes_can_join=True,
            waiting=_list_waiting_repositories(caller, asked.runner),
        )

    def _passed_over(self, caller: Caller) -> dict[IssueId, str]:
        now = caller.ports.now()
        own = caller.holder.agent
        self._unshown = {key: entry for key, entry in self._unshown.items() if now < entry[0]}
        return {item: why for (name, item), (_, why) in self._unshown.items() if name == own}

    def _list_postponed(self, caller: Caller) -> set[IssueId]:
        return {*self._passed_over(caller), *self.issue_changes.list_unread(caller)}

    async def _offered(
        self, caller: Caller, item: IssueId, pull: IssueId | None
    ) -> types.Job | None:
        """``None`` for a repair that GitHub does not answer for or has closed, so that other work goes on."""
        try:
            branch = await branch_of(caller, pull, must_be_open=True) if pull else None
            return await self._describe_job(caller, item, pull, branch)
        except Outage as outage:
            if pull is None:
                raise
            until = Instant(caller.ports.now() + UNSHOWN_PAUSE)
            self._unshown[caller.holder.agent, item] = until, str(outage)
            return None

    def _booking(self, caller: Caller) -> Booking | None:
        running = get_profile_account(caller.holder.agent, caller.state).running
        return next(
            (booking for booking in running if booking.slot == caller.holder.instance), None
        )

    async def _resumed(self, caller: Caller) -> types.Job | None:
        """The slot's attempt with a new token. Its runner may know more than the log: the work may be finished.

        It ends if nobody vouches for its text any more, unless its pull request is open already.
        """
        if (booking := self._booking(caller)) is None:
            return None
        item = booking.item
        profile = caller.holder.agent
        now = caller.ports.now()
        pull = find_closing_pull(item, caller.state)
        held = claim_of(booking, caller.state) and item.repo in caller.works
        held = held and not is_standing_back(caller.state)
        if held and ((pull and not booking.turn) or await self._vouched(caller, item)):
            branch = await branch_of(caller, pull.id) if pull else None
            job = await self._describe_job(caller, item, pull.id if pull else None, branch)
            if booking.turn or pull is None or is_runners(job.branch or "", item, caller.state):
                secret = new_token()
                time = time_until_lost(booking, now)
                await self._calls.decide(
                    BeatCalled(
                        item=item,
                        profile=profile,
                        token=booking.token,
                        time=time,
                        cost=None,
                        digest=digest_of(secret),
                    )
                )
                if resumed := self._job(caller, job, secret):
                    return replace_struct(resumed, resumed=True)
                return None
        await self._calls.decide(vanished(profile, booking, now))
        return None

    async def _start(self, caller: Caller, asked: types.Next) -> types.Job | None:
        if is_standing_back(caller.state):
            return None
        profile = caller.holder.agent
        tried = self._list_postponed(caller)
        if self._may_start(caller, asked):
            await self.conflicts.look(caller)
        while self._may_start(caller, asked) and (item := self._choice(caller, asked).best(tried)):
            tried.add(item)
            self._starting[profile] += 1
            try:
                with self._backlog.asking(item):
                    if job := await self._try(caller, asked, item):
                        return job
            finally:
                self._starting[profile] -= 1
        return None

    async def _vouched(self, caller: Caller, item: IssueId) -> bool:
        """As :func:`is_vouched`. The author's right is remembered, so that lists skip the issue."""
        author = caller.state.items[item].author
        if await is_vouched(caller, item):
            return True
        await self._backlog.screening.learn_right(caller, author, item.repo)
        return False

    async def _try(self, caller: Caller, asked: types.Next, item: IssueId) -> types.Job | None:
        """What the state refuses already is not logged."""
        if not await self._vouched(caller, item):
            return None
        pull = repairable(caller, item)
        secret = new_token()
        # Ask GitHub before the claim is made, so that a slow answer does not delay the token.
        job = await self._offered(caller, item, pull)
        if job is None or self._backlog.stale.is_stale(item, caller.work()):
            return None
        call, texts = self._call(caller, asked, item, pull)
        if (call.joint and not asked.can_join) or not _decide_start(caller, call, caller.state):
            return None
        budget = budget_of(caller.holder.agent, caller.state, caller.ports.now())
        is_named = call.plan == item or is_requested_despite_base(item, caller.state)
        if is_named and budget.find_backoff(asked.runner, item.repo):
            job = replace_struct(job, despite_base=True)
        await self._calls.decide(replace(call, digest=digest_of(secret)), *texts)
        return self._job(caller, job, secret)

    def _call(
        self,
        caller: Caller,
        asked: types.Next,
        item: IssueId,
        pull: IssueId | None,
        *,
        is_preview: bool = False,
    ) -> tuple[StartCalled, tuple[Text, ...]]:
        choice = self._choice(caller, asked, is_preview=is_preview)
        lasting = Duration(asked.lasting * 1000)
        run = prepare_run(item, pull, caller.state, caller.ports.now())
        need = choice.budget.need(run, turn=pull is not None)
        texts = question_for(self._calls, caller, item, need)
        call = StartCalled(
            item=item,
            by=caller.holder,
            runner=asked.runner,
            declared=choice.declared,
            lasting=lasting,
            digest="",
            pull=pull,
        )
        call = replace(
            call, closed=choice.closed, plan=choice.issue or choice.plan, skills=choice.skills
        )
        if pull is None and (plan := choice.joint.find_plan(item)):
            call = replace(
                call, joint=plan, basis=tuple(list_unmerged_prerequisites(item, caller.work()))
            )
        return replace(call, need=need, question=texts[0].id if texts else None), texts

    async def _describe_job(
        self, caller: Caller, item: IssueId, pull: IssueId | None, branch: str | None
    ) -> types.Job:
        """The job without what the log decides. A waived dependency is left out: it would hold the pull request."""
        row = await caller.titled(item)
        work = caller.work()
        state = caller.state
        name = str(caller.name(item))
        unmerged = [
            issue
            for issue in list_unmerged_prerequisites(item, work)
            if issue.repo != item.repo and issue in JOINT_RUN_MEMBERS.of(state)
        ]
        met = [
            dependency.item
            for dependency in work.find_direct_dependencies(item)
            if not dependency.order and work.is_dependency_met(item, dependency)
        ]
        needed = (
            str(caller.name(blocker))
            for blocker in (*unmerged, *met)
            if may_readers_know(state, blocker.repo, item.repo)
        )
        return types.Job(
            item=name,
            repository=name.partition("#")[0],
            number=item.number,
            title=row["title"] or "",
            url=row.get("url", ""),
            language=language_at(caller, item).value,
            attempt=0,
            pull_request=pull.number if pull else None,
            branch=branch,
            depends_on=tuple(needed)[:MOST_DEPENDENCIES],
        )

    def _job(self, caller: Caller, job: types.Job, secret: str) -> types.Job | None:
        """``None`` if the log refused the call that had this ``secret``."""
        booking = self._booking(caller)
        if booking is None or booking.digest != digest_of(secret):
            return None
        digest = digest_known_text(caller, booking.item)
        job = replace_struct(job, issue_token=secret, takes_fingerprints=True, text_digest=digest)
        return _add_attempt_to_job(caller, caller.state, job, booking)

    async def preview(self, caller: Caller, asked: types.Next) -> types.Preview:
        """Each start is decided on a copy of the state, so that the next one sees its use of the limits."""
        if asked.plan and asked.together:
            check_together(caller, caller.item(asked.plan))
        state = suppose_choice(caller, asked)
        now = caller.ports.now()
        jobs = list[types.Job]()
        tried = self._list_postponed(caller)
        while len(jobs) < self._slots(caller, asked):
            item = self._choice(caller, asked, is_preview=True).best(tried)
            if item is None or is_standing_back(state):
                if jobs:
                    break
                _, message = await self._why_nothing(caller, asked, is_preview=True)
                return types.Preview((), message)
            tried.add(item)
            if not await self._vouched(caller, item):
                continue
            slot = replace_fields(caller, holder=replace(caller.holder, instance=f"({len(jobs)})"))
            pull = repairable(caller, item)
            if (offered := await self._offered(caller, item, pull)) is None:
                continue
            call, _ = self._call(slot, asked, item, pull, is_preview=True)
            facts = _decide_start(caller, call, state) if call.need is None else ()
            if facts:
                for fact in facts:
                    apply_fact(state, fact, Index(state.applied + 1 + len(jobs)), now)
                booking = get_profile_account(caller.holder.agent, state).running[-1]
                job = _add_attempt_to_job(caller, state, offered, booking)
                jobs += [replace_struct(job, token=0)] if job else []
        return types.Preview(tuple(jobs))


def _decide_start(caller: Caller, call: StartCalled, state: State) -> tuple[Fact, ...]:
    """Return the facts that the log would add for ``call``: none if it is refused."""
    claiming = WorkCalled(call.item, Verb.CLAIM, call.by, pull=call.pull)
    is_unblocked = call.joint and can_begin_in_joint_run(call.item, call.joint, caller.work())
    if not is_unblocked and forbidden(claiming, caller.work(), is_runner=True):
        return ()
    return started(call, state, caller.ports.now()).facts


def _list_waiting_repositories(caller: Caller, runner: str) -> tuple[types.WaitingRepository, ...]:
    state = caller.state
    now = caller.ports.now()
    return tuple(
        types.WaitingRepository(
            name=str(state.repositories[backoff.repo].snapshot.name),
            faults=backoff.faults,
            is_due=backoff.until <= now,
        )
        for backoff in get_profile_account(caller.holder.agent, state).backoffs
        if backoff.runner == runner and backoff.cause in BASE_FAULTS and backoff.is_in_force(now)
        if backoff.repo in caller.works and backoff.repo in state.repositories
    )


def _add_attempt_to_job(
    caller: Caller, state: State, job: types.Job, booking: Booking
) -> types.Job | None:
    if (run := AGENT_RUNS.of(state).get(booking.item)) is None:
        return None
    attempt = run.attempts[-1]
    budget = budget_of(attempt.profile, state, booking.seen, booking.declared)
    after_failure = replace(run, used=run.used + booking.usage)
    member = JOINT_RUN_MEMBERS.of(state).get(booking.item)
    return replace_struct(
        job,
        joint=describe_joint(caller, booking.item, member.plan) if member else None,
        takes_delivery=True,
        attempt=attempt.number,
        turn=run.total.turns + 1 if booking.turn else 0,
        token=booking.token,
        seconds=booking.time / 1000,
        dollars=None
        if booking.time and booking.cost is None
        else (booking.cost or 0) / MICROS_PER_DOLLAR,
        seconds_left=left(booking.most_time, booking.time, 1000),
        dollars_left=left(booking.most_cost, booking.cost, MICROS_PER_DOLLAR),
        needs_repair=attempt.repairs,
        is_last=budget.need(after_failure, turn=booking.turn) is not None,
        is_last_today=not budget.has_attempts_today,
    )
