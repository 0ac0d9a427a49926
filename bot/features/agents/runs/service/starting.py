"""Implements ``runs.next`` and ``runs.preview``: starts an attempt in a slot, resumes a running one, or waits."""

import asyncio
from collections import Counter
from collections.abc import Sequence
from copy import replace as replace_fields

from msgspec.structs import replace as replace_struct

from bot.api.bugs import convert_bugs
from bot.api.caller import Caller, build_caller
from bot.api.calls import Calls
from bot.api.staleness import STALE_REASON
from bot.basics.errors import OperationFailed, Outage, UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import Duration, Index, IssueId
from bot.features.agents.claims.barriers import AgentBarrier, find_runner_barrier
from bot.features.agents.claims.inbounds import WorkCalled, WorkCallVerb
from bot.features.agents.claims.rules import find_status_refusal
from bot.features.agents.runs.bookings.limits import build_budget, is_requested_despite_failing_base
from bot.features.agents.runs.bookings.metering import estimate_lost_time
from bot.features.agents.runs.branches import is_runner_branch
from bot.features.agents.runs.facts import BeatCalled, StartCalled, prepare_run
from bot.features.agents.runs.fallbacks import has_free_slot
from bot.features.agents.runs.joint_lookup import JointRunLookup
from bot.features.agents.runs.joint_rules import find_open_pull
from bot.features.agents.runs.rules import decide_attempt_start, find_booking_claim
from bot.features.agents.runs.service.attempt_spec import add_attempt_to_spec, build_attempt_spec
from bot.features.agents.runs.service.batch_pacing import wait_for_room
from bot.features.agents.runs.service.consent import (
    fetch_unallowed,
    list_requesters,
    read_named_people,
    read_unseen_changes,
)
from bot.features.agents.runs.service.fallback_slots import FallbackSlot, build_fallback_slots
from bot.features.agents.runs.service.issue_selector import NOTHING_READY_REASONS, IssueSelector
from bot.features.agents.runs.service.issue_text import IssueChangeDetector, hash_stored_issue_text, is_text_trusted
from bot.features.agents.runs.service.joint_selection import build_preview_state
from bot.features.agents.runs.service.known_runners import KnownRunners, describe_runner
from bot.features.agents.runs.service.postponements import Postponements
from bot.features.agents.runs.service.pull_lookups import (
    ConflictPoller,
    fetch_pull_branch,
    fetch_push_refusal,
    was_closed_unmerged,
)
from bot.features.agents.runs.service.questions import build_question_texts
from bot.features.agents.runs.service.requesting import validate_joint_run
from bot.features.agents.runs.service.runner_calls import RunnerCalls
from bot.features.agents.runs.turns.live_facts import Runner
from bot.features.agents.runs.watcher import build_vanished_end_call
from bot.features.agents.split.filing_pace import Filing, estimate_filing
from bot.features.agents.tools.backlog import RankedBacklog
from bot.features.agents.tools.next_issue import RECHECK_INTERVAL_SECONDS
from bot.features.agents.tools.repairs import find_repairable_pull
from bot.features.agents.tools.waiting_calls import MIN_WAKE_INTERVAL_SECONDS
from bot.github.limits import LimitScope, describe_limit_wait
from bot.messaging.tokens import GrantIndex, generate_token, hash_token
from bot.orchestrator.runtime.freshness import StalenessSummary
from bot.record.clients import BASE_FAULTS
from bot.record.kind import Fact
from bot.record.text import Text
from bot.runner_api import runs as types
from bot.state.feature_tables.accounts import get_profile_account
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.feature_tables.bookings import AttemptBooking
from bot.state.feature_tables.claims import find_closing_pull
from bot.state.feature_tables.repairs import is_persons_pull
from bot.state.feature_tables.standing_back import STANDING_BACK_MESSAGE, is_standing_back
from bot.state.fold.facts import apply_fact
from bot.state.model import State
from bot.work.joint import can_begin_in_joint_run, list_unmerged_prerequisites


class AttemptStarter:
    """Finds work for the slots of runners, and starts or resumes their attempts.

    Each caller is a slot, which is an instance of the profile's agent.
    """

    def __init__(self, calls: Calls, backlog: RankedBacklog, tokens: GrantIndex) -> None:
        self._calls = calls
        self._backlog = backlog
        self._tokens = tokens
        self.runner_calls = RunnerCalls(calls)
        self.conflict_poller = ConflictPoller(calls)
        self.issue_changes = IssueChangeDetector()
        self._starts_in_progress = Counter[str]()
        self.known_runners = KnownRunners()
        self._postponements = Postponements(self.runner_calls, self.issue_changes)

    def _build_selector(
        self, caller: Caller, params: types.Next, chain: Sequence[Runner] = (), *, is_preview: bool = False
    ) -> IssueSelector:
        return IssueSelector(caller, params, self._backlog, chain, is_preview=is_preview)

    async def _explain_no_work(
        self, caller: Caller, params: types.Next, chain: Sequence[Runner] = (), *, is_preview: bool = False
    ) -> tuple[str, str]:
        """Return a reason code and a message that explain why the slot gets no work."""
        if is_standing_back(caller.state):
            return "stands-back", f"No work is started: {STANDING_BACK_MESSAGE}."
        selector = self._build_selector(caller, params, chain, is_preview=is_preview)
        explanation = selector.explain_no_work()
        if not is_preview:
            self.known_runners.note_passed_over(caller, params.runner, selector.passed_over)
        for repo, author in selector.presumed_outsiders.items():
            await self._backlog.screening.cache_author_rights(caller, author, repo)
        if selector.presumed_outsiders:
            explanation = self._build_selector(caller, params, chain, is_preview=is_preview).explain_no_work()
        if explanation[0] in NOTHING_READY_REASONS and (staleness := self.find_staleness(caller, params)):
            return STALE_REASON, f"Work waits, since {staleness.message}"
        return explanation

    def find_staleness(self, caller: Caller, params: types.Next) -> StalenessSummary | None:
        """Return what ecos must still read from GitHub before it knows whether there is work for this
        request, or None.
        """
        reference = params.issue or params.plan
        repos = None if caller.works == caller.sees else caller.works
        return self._backlog.stale_work.check_plan(caller, caller.resolve_item(reference) if reference else None, repos)

    async def wait_for_attempt(self, caller: Caller, params: types.Next) -> types.NextResult:
        """Resume or start an attempt in the caller's slot, waiting up to ``params.wait`` seconds for work.

        Each check for work uses the rights that the caller has at that time.
        """
        waiting_calls = self._backlog.waiting_calls
        clock = asyncio.get_running_loop().time
        deadline = clock() + params.wait
        token = self._tokens.find_by_name(caller.grant.name)
        fallbacks = await build_fallback_slots(caller, params)
        self.known_runners.note_request(caller, params, tuple(slot.runner for slot in fallbacks))
        with waiting_calls.join_queue(caller.holder.agent) as notifier:
            while not waiting_calls.closed:
                ring_count = notifier.notification_count
                is_last_check = clock() >= deadline
                # Read this before checking for work, since ecos may catch up just after that check.
                staleness = self.find_staleness(caller, params) if is_last_check else None
                spec = await self._resume_or_start(caller, params, fallbacks)
                if spec is not None or is_last_check:
                    return await self._build_next_result(caller, params, fallbacks, spec, staleness)
                next_poll_time = self._may_slot_start(caller, params) and self.conflict_poller.find_next_poll_time(
                    caller
                )
                pause = (next_poll_time - caller.ports.now()) / 1000 if next_poll_time else RECHECK_INTERVAL_SECONDS
                await notifier.wait(
                    ring_count, max(MIN_WAKE_INTERVAL_SECONDS, min(deadline - clock(), pause, RECHECK_INTERVAL_SECONDS))
                )
                refreshed_caller = await build_caller(caller.grant, caller.access, caller.ports)
                caller = replace_fields(refreshed_caller, for_terminal=caller.for_terminal)
                fallbacks = await build_fallback_slots(caller, params)
                if token and self._tokens.find_by_name(caller.grant.name) is not token:
                    raise UserMistake("the token was revoked while this call waited")
        raise Outage("ecos stops, and nothing was started: call again")

    async def _resume_or_start(
        self, caller: Caller, params: types.Next, fallbacks: Sequence[FallbackSlot]
    ) -> types.AttemptSpec | None:
        """Return the spec of the slot's running attempt, or else of a new one. Work that is handed over comes first."""
        members = [*((slot.caller, slot.request) for slot in fallbacks), (caller, params)]
        for member, _ in members:
            # A slot that is shutting down gets its attempt at once, so that it can give the attempt back.
            if self._may_slot_start(caller, params) and self._must_wait_to_resume(member):
                return None
            if spec := await self._resume_attempt(member, params):
                return spec
        chain = _list_chain(caller, params, fallbacks)
        for member, request in members:
            if self._may_slot_start(caller, params) and (spec := await self._start_best_issue(member, request, chain)):
                return spec
        return None

    def _must_wait_to_resume(self, caller: Caller) -> bool:
        """Return whether the slot's running attempt cannot be resumed yet, since ecos is behind on its issue."""
        if (booking := self._find_slot_booking(caller)) is None:
            return False
        return self._backlog.stale_work.is_stale(booking.item, caller.build_work_model())

    def _count_allowed_slots(self, caller: Caller, params: types.Next) -> int:
        """Return how many slots the runner may use. A runner that asks for no slots is shutting down, and gets none."""
        chosen_limits = dict(get_profile_account(caller.holder.agent, caller.state).chosen)
        return 0 if params.limits.slots == 0 else chosen_limits.get("slots", params.limits.slots or 1)

    def _may_slot_start(self, caller: Caller, params: types.Next) -> bool:
        """Return whether the number of the asking slot is within the runner's allowed number of slots."""
        return params.slot <= self._count_allowed_slots(caller, params)

    async def _build_next_result(
        self,
        caller: Caller,
        params: types.Next,
        fallbacks: Sequence[FallbackSlot],
        spec: types.AttemptSpec | None,
        staleness: StalenessSummary | None,
    ) -> types.NextResult:
        """Return the answer to ``runs.next``: the spec, or else why there is none and whether more work may come."""
        slots = self._count_allowed_slots(caller, params)
        profile = caller.holder.agent
        requesters = list_requesters(caller, profile)
        waiting_repositories = _list_waiting_repositories(caller, params.runner)
        for slot in fallbacks:
            waiting_repositories += _list_waiting_repositories(slot.caller, params.runner, slot.request.profile)
        if spec is not None:
            self.known_runners.note_passed_over(caller, params.runner, ())
            return types.NextResult(slots=slots, job=spec, waiting=waiting_repositories, requesters=requesters)
        reason = "no-slot"
        message = f"{profile} has {slots} slots."
        if self._may_slot_start(caller, params):
            reason, message = await self._explain_no_work(caller, params, _list_chain(caller, params, fallbacks))
        busy = any(
            build_budget(name, caller.state, caller.ports.now()).is_busy or self._starts_in_progress[name]
            for name in (profile, *(slot.request.profile for slot in fallbacks))
        )
        is_looking_for_work = self._is_looking_for_work(caller, params, reason)
        is_catching_up = staleness is not None and not staleness.is_lasting
        filing = _estimate_filing_for_runner(caller, params) if reason in NOTHING_READY_REASONS else None
        may_find_work_soon = is_looking_for_work and bool(
            is_catching_up
            or filing
            or self.conflict_poller.find_next_poll_time(caller)
            or self._postponements.may_start_soon(caller)
            or self.issue_changes.list_issues_with_unread_changes(caller)
        )
        if is_looking_for_work:
            message = self._postponements.explain_postponed_issues(caller, message)
        if filing:
            reason = types.FILING_REASON
            message = filing.describe(caller.ports.now()) or message
        return types.NextResult(
            slots=slots,
            reason=reason,
            message=message,
            more=bool(busy or may_find_work_soon),
            waiting=waiting_repositories,
            requesters=requesters,
        )

    def _is_looking_for_work(self, caller: Caller, params: types.Next, reason: str) -> bool:
        """Return whether the slot could start an issue, although it got none for this ``reason``."""
        return reason in (*NOTHING_READY_REASONS, STALE_REASON) or (
            reason in ("backoff", "paused") and not self._build_selector(caller, params).checker.find_runner_obstacle()
        )

    async def _prepare_spec(self, caller: Caller, item: IssueId, pull: IssueId | None) -> types.AttemptSpec | None:
        """Describe the spec for ``item``, and fetch the branch of ``pull`` if it is a repair.

        If GitHub does not answer for that pull request or has closed it, the repair is postponed and the
        result is None, so that other work goes on. So is an issue whose joint pull request was just closed,
        or whose spec meets a bug.
        """
        if pull is None and (closed_pull := await _find_just_closed_joint_pull(caller, item)):
            name = caller.format_item_name(closed_pull)
            self._postponements.postpone_start(caller, item, f"{name} was just closed, so its plan waits.")
            return None
        try:
            with convert_bugs(f"The start of {caller.format_item_name(item)}"):
                if item == pull and (refusal := await fetch_push_refusal(caller, item)):
                    self._postponements.postpone_start(caller, item, refusal, is_lasting=True)
                    return None
                branch = await fetch_pull_branch(caller, pull, must_be_open=True) if pull else None
                return await build_attempt_spec(caller, item, pull, branch)
        except OperationFailed as failure:
            self._postponements.postpone_start(caller, item, f"{failure}.", is_lasting=True)
            return None
        except Outage as outage:
            if pull is None:
                raise
            self._postponements.postpone_start(caller, item, f"{outage}, so its repair waits.")
            return None

    def _find_slot_booking(self, caller: Caller) -> AttemptBooking | None:
        """Return the attempt that is running in the caller's slot, or None."""
        running = get_profile_account(caller.holder.agent, caller.state).running
        return next((booking for booking in running if booking.slot == caller.holder.instance), None)

    async def _resume_attempt(self, caller: Caller, params: types.Next) -> types.AttemptSpec | None:
        """Return the spec of the slot's running attempt with a new access token, or None if there is none to resume.

        The attempt is handed back because its runner may know more than the log: the work may be finished.
        The attempt is ended instead if its text or a request since is not allowed, unless its pull request is
        already open.
        """
        if (booking := self._find_slot_booking(caller)) is None:
            return None
        item = booking.item
        profile = caller.holder.agent
        now = caller.ports.now()
        pull = (
            caller.state.items[item] if is_persons_pull(item, caller.state) else find_closing_pull(item, caller.state)
        )
        is_held = find_booking_claim(booking, caller.state) and item.repo in caller.works
        is_held = is_held and not is_standing_back(caller.state)
        if is_held and ((pull and not booking.is_repair) or await self._may_read_and_run(caller, params, item)):
            branch = await fetch_pull_branch(caller, pull.id) if pull else None
            spec = await build_attempt_spec(caller, item, pull.id if pull else None, branch)
            if booking.is_repair or pull is None or is_runner_branch(spec.branch or "", item, caller.state):
                secret = generate_token()
                time = estimate_lost_time(booking, now)
                await self.runner_calls.submit(
                    BeatCalled(
                        item=item, profile=profile, token=booking.token, time=time, cost=None, digest=hash_token(secret)
                    )
                )
                if resumed_spec := self._complete_spec(caller, spec, secret):
                    return replace_struct(resumed_spec, resumed=True)
                return None
        await self.runner_calls.submit(build_vanished_end_call(profile, booking, now))
        return None

    async def _start_best_issue(
        self, caller: Caller, params: types.Next, chain: Sequence[Runner]
    ) -> types.AttemptSpec | None:
        """Try the available issues, the best first, and return the spec of the first attempt that starts, or None."""
        if is_standing_back(caller.state):
            return None
        profile = caller.holder.agent
        tried = self._postponements.list_postponed_issues(caller)
        await self.conflict_poller.poll_due_pulls(caller)
        batch_issues = BATCH_ISSUES.of(caller.state)
        while self._has_room(caller, params, chain) and (
            item := self._build_selector(caller, params, chain).find_best_issue(tried)
        ):
            tried.add(item)
            self._starts_in_progress[profile] += 1
            try:
                with self._backlog.mark_claim_pending(item):
                    if item in batch_issues and (room_at := await wait_for_room(caller, item)):
                        reason = describe_limit_wait(LimitScope.CONTENT, room_at)
                        self._postponements.postpone_start(caller, item, reason, room_at)
                        tried.update(batch_issues)
                    elif spec := await self._try_start_attempt(caller, params, item, chain):
                        return spec
            finally:
                self._starts_in_progress[profile] -= 1
        return None

    def _has_room(self, caller: Caller, params: types.Next, chain: Sequence[Runner]) -> bool:
        """Return whether the caller's profile may use this slot. A fallback may use any, up to its own number."""
        for fallback in chain[1:]:
            if fallback.profile == caller.holder.agent:
                budget = build_budget(fallback.profile, caller.state, caller.ports.now(), fallback.declared_limits)
                return has_free_slot(budget, params.runner)
        return self._may_slot_start(caller, params)

    async def _is_text_trusted(self, caller: Caller, item: IssueId) -> bool:
        """Return whether a person with rights wrote or approved the issue's text, as :func:`is_text_trusted` does.

        If not, the author's rights are cached, so that lists of issues skip this issue.
        """
        author = caller.state.items[item].author
        if await is_text_trusted(caller, item):
            return True
        await self._backlog.screening.cache_author_rights(caller, author, item.repo)
        return False

    async def _may_read_and_run(self, caller: Caller, params: types.Next, item: IssueId) -> bool:
        """Return whether an agent may read ``item``, and the runner works for all whose words it would act on."""
        if not await self._is_text_trusted(caller, item):
            return False
        await read_unseen_changes(self._calls, caller, read_named_people(params.works_for), item)
        return await self._is_allowed(caller, params, item)

    async def _is_allowed(self, caller: Caller, params: types.Next, item: IssueId) -> bool:
        """Return whether the runner accepts all requests behind ``item``. If not, the people's rights are cached."""
        people = read_named_people(params.works_for)
        unallowed = await fetch_unallowed(caller, people, item, find_repairable_pull(caller, item))
        for request in unallowed:
            for person in people.list_possible_writers(request):
                await self._backlog.screening.cache_author_rights(caller, person, request.item.repo)
        return not unallowed

    async def _try_start_attempt(
        self, caller: Caller, params: types.Next, item: IssueId, chain: Sequence[Runner]
    ) -> types.AttemptSpec | None:
        """Try to start an attempt at ``item``, and return its spec or None.

        A start that the current state already refuses is not written to the log.
        """
        if not await self._may_read_and_run(caller, params, item):
            return None
        pull = find_repairable_pull(caller, item)
        secret = generate_token()
        # Ask GitHub before the claim is made, so that a slow answer does not delay the token.
        spec = await self._prepare_spec(caller, item, pull)
        if spec is None or self._backlog.stale_work.is_stale(item, caller.build_work_model()):
            return None
        if chain and not self._build_selector(caller, params, chain).has_turn_at(
            item, find_repairable_pull(caller, item)
        ):
            return None  # That has changed while GitHub was asked.
        if not await self._is_allowed(caller, params, item):
            return None  # So has this.
        call, texts = self._build_start_call(caller, params, item, pull, chain)
        if not _simulate_start(caller, call, caller.state):
            return None
        budget = build_budget(caller.holder.agent, caller.state, caller.ports.now())
        is_named = call.plan == item or is_requested_despite_failing_base(item, caller.state)
        if is_named and budget.find_backoff(params.runner, item.repo):
            spec = replace_struct(spec, despite_base=True)
        await self.runner_calls.submit(replace(call, digest=hash_token(secret)), *texts)
        return self._complete_spec(caller, spec, secret)

    def _build_start_call(
        self,
        caller: Caller,
        params: types.Next,
        item: IssueId,
        pull: IssueId | None,
        chain: Sequence[Runner] = (),
        *,
        is_preview: bool = False,
    ) -> tuple[StartCalled, tuple[Text, ...]]:
        """Return the call that starts an attempt at ``item``, and the text of the question if a person is needed."""
        selector = self._build_selector(caller, params, is_preview=is_preview)
        lasting = Duration(params.lasting * 1000)
        profiles = (
            *(first.profile for first in chain[:1]),
            *(other.profile for other in chain[1:] if other.works_in(item.repo)),
        )
        run = prepare_run(item, pull, caller.state, caller.ports.now()).continue_with(caller.holder.agent, profiles)
        need = selector.budget.find_need_for_person(run, is_repair=pull is not None)
        texts = build_question_texts(self._calls, caller, item, need)
        call = StartCalled(
            item=item,
            by=caller.holder,
            runner=params.runner,
            declared=selector.checker.runner.declared_limits or (),
            lasting=lasting,
            digest="",
            pull=pull,
            chain=profiles,
        )
        call = replace(
            call,
            closed=selector.checker.closed_pull_count,
            plan=selector.issue or selector.plan,
            skills=selector.checker.runner.skills,
        )
        if pull is None and (plan := selector.joint_runs.find_plan(item)):
            call = replace(call, joint=plan, basis=tuple(list_unmerged_prerequisites(item, caller.build_work_model())))
        return replace(call, need=need, question=texts[0].id if texts else None), texts

    def _complete_spec(self, caller: Caller, spec: types.AttemptSpec, secret: str) -> types.AttemptSpec | None:
        """Return ``spec`` completed with its access token and its attempt.

        The result is None if the log refused the call that had this ``secret``.
        """
        booking = self._find_slot_booking(caller)
        if booking is None or booking.digest != hash_token(secret):
            return None
        digest = hash_stored_issue_text(caller, booking.item)
        spec = replace_struct(spec, issue_token=secret, text_digest=digest)
        return add_attempt_to_spec(caller, caller.state, spec, booking)

    async def preview_attempts(self, caller: Caller, params: types.Next) -> types.DryRunResult:
        """Return the attempts that the runner would start now, without starting any.

        Each start is decided on a copy of the state, so that the next one sees how much of the limits it
        uses.
        """
        if params.plan and params.together:
            validate_joint_run(caller, caller.resolve_item(params.plan))
        chain = _list_chain(caller, params, await build_fallback_slots(caller, params))
        state = build_preview_state(caller, params)
        now = caller.ports.now()
        specs = list[types.AttemptSpec]()
        tried = self._postponements.list_postponed_issues(caller)
        while len(specs) < self._count_allowed_slots(caller, params):
            item = self._build_selector(caller, params, chain, is_preview=True).find_best_issue(tried)
            if item is None or is_standing_back(state):
                if specs:
                    break
                reason, message = await self._explain_no_work(caller, params, chain, is_preview=True)
                if self._is_looking_for_work(caller, params, reason):
                    message = self._postponements.explain_postponed_issues(caller, message)
                return types.DryRunResult((), message)
            tried.add(item)
            if not await self._is_text_trusted(caller, item):
                continue
            slot = replace_fields(caller, holder=replace(caller.holder, instance=f"({len(specs)})"))
            pull = find_repairable_pull(caller, item)
            if (prepared_spec := await self._prepare_spec(caller, item, pull)) is None:
                continue
            call, _ = self._build_start_call(slot, params, item, pull, chain, is_preview=True)
            facts = _simulate_start(caller, call, state) if call.need is None else ()
            if facts:
                for fact in facts:
                    apply_fact(fact, state, Index(state.applied_index + 1 + len(specs)), now)
                booking = get_profile_account(caller.holder.agent, state).running[-1]
                spec = add_attempt_to_spec(caller, state, prepared_spec, booking)
                digest = hash_stored_issue_text(caller, item)
                specs += [replace_struct(spec, token=0, text_digest=digest)] if spec else []
        message = _explain_missing_label(caller, params) if specs else ""
        return types.DryRunResult(tuple(specs), message)


def _list_chain(caller: Caller, params: types.Next, fallbacks: Sequence[FallbackSlot]) -> tuple[Runner, ...]:
    return (describe_runner(caller, params), *(slot.runner for slot in fallbacks)) if fallbacks else ()


def _estimate_filing_for_runner(caller: Caller, params: types.Next) -> Filing | None:
    """Estimate the filing of the issues that may become work for this runner."""
    if params.issue:
        return None
    own_plan = caller.resolve_item(params.plan) if params.plan else None
    return estimate_filing(
        caller.state,
        caller.ports.pacer,
        caller.ports.now(),
        lambda plan: plan.repo in caller.sees and own_plan in (None, plan),
    )


def _explain_missing_label(caller: Caller, params: types.Next) -> str:
    """Return a note if the issue of a dry run starts only because it was named, or else an empty string."""
    if not params.issue:
        return ""
    issue = caller.resolve_item(params.issue)
    if find_runner_barrier(issue, caller.state, caller.holder.agent) is not AgentBarrier.NO_LABEL:
        return ""
    return (
        f"{caller.format_item_name(issue)} would start only because you named it. "
        f"A runner that waits for work takes it only with the label {caller.state.policy.agent_rules.runner_label}."
    )


async def _find_just_closed_joint_pull(caller: Caller, item: IssueId) -> IssueId | None:
    """Return the pull request that ``item`` would join, if it was closed unmerged and ecos has yet to read that."""
    plan = JointRunLookup(caller.build_work_model()).find_plan(item)
    pull = find_open_pull(plan, item.repo, caller.state) if plan else None
    return pull if pull and await was_closed_unmerged(caller, pull) else None


def _simulate_start(caller: Caller, call: StartCalled, state: State) -> tuple[Fact, ...]:
    """Return the facts that the log would add for ``call``, or no facts if it would refuse the call."""
    claim_call = WorkCalled(call.item, WorkCallVerb.CLAIM, call.by, pull=call.pull)
    is_unblocked = call.joint and can_begin_in_joint_run(call.item, call.joint, caller.build_work_model())
    if not is_unblocked and find_status_refusal(claim_call, caller.build_work_model(), is_runner=True):
        return ()
    return decide_attempt_start(call, state, caller.ports.now()).facts


def _list_waiting_repositories(caller: Caller, runner: str, fallback: str = "") -> tuple[types.WaitingRepository, ...]:
    """Return the repositories in which ``runner`` starts nothing because their base branch has failed."""
    state = caller.state
    now = caller.ports.now()
    return tuple(
        types.WaitingRepository(
            name=str(state.repositories[backoff.repo].snapshot.name),
            faults=backoff.faults,
            is_due=backoff.until <= now,
            fallback=fallback,
        )
        for backoff in get_profile_account(caller.holder.agent, state).backoffs
        if backoff.runner == runner and backoff.cause in BASE_FAULTS and backoff.is_in_force(now)
        if backoff.repo in caller.works and backoff.repo in state.repositories
    )
