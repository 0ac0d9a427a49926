"""Starts an attempt in a runner's slot, or resumes the one that is running there."""

from collections import Counter
from collections.abc import Sequence
from copy import replace

from bot.api.bugs import convert_bugs
from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.errors import OperationFailed, Outage
from bot.basics.vocabulary import Duration, IssueId
from bot.features.agents.claims.inbounds import WorkCalled, WorkCallVerb
from bot.features.agents.claims.rules import find_status_refusal
from bot.features.agents.runs.bookings.limits import build_budget, is_requested_despite_failing_base
from bot.features.agents.runs.bookings.metering import assume_cost, estimate_lost_time
from bot.features.agents.runs.branches import is_runner_branch
from bot.features.agents.runs.facts import BeatCalled, StartCalled, prepare_run
from bot.features.agents.runs.fallbacks import has_free_slot
from bot.features.agents.runs.rules import decide_attempt_start, find_booking_claim
from bot.features.agents.runs.service.attempt_spec import add_attempt_to_spec, build_attempt_spec
from bot.features.agents.runs.service.batch_pacing import wait_for_room
from bot.features.agents.runs.service.consent import fetch_unallowed, read_named_people, read_unseen_changes
from bot.features.agents.runs.service.fallback_slots import FallbackSlot
from bot.features.agents.runs.service.issue_selector import IssueSelector
from bot.features.agents.runs.service.issue_text import IssueChangeDetector, hash_stored_issue_text, is_text_trusted
from bot.features.agents.runs.service.known_runners import describe_runner
from bot.features.agents.runs.service.postponements import Postponements
from bot.features.agents.runs.service.pull_lookups import (
    ConflictPoller,
    fetch_pull_branch,
    fetch_push_refusal,
    was_closed_unmerged,
)
from bot.features.agents.runs.service.questions import build_question_texts
from bot.features.agents.runs.service.runner_calls import RunnerCalls
from bot.features.agents.runs.shared_run_lookup import SharedRunLookup
from bot.features.agents.runs.shared_run_rules import find_open_pull
from bot.features.agents.runs.turns.live_facts import Runner
from bot.features.agents.runs.watcher import build_vanished_end_call
from bot.features.agents.tools.backlog import RankedBacklog
from bot.features.agents.tools.repairs import find_repairable_pull
from bot.github.limits import LimitScope, describe_limit_wait
from bot.messaging.tokens import generate_token, hash_token
from bot.record.kind import Fact
from bot.record.text import Text
from bot.runner_api import runs as types
from bot.state.feature_tables.accounts import get_profile_account
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.feature_tables.bookings import AttemptBooking
from bot.state.feature_tables.claims import find_closing_pull
from bot.state.feature_tables.repairs import is_persons_pull
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.model import State
from bot.work.shared_runs import can_begin_in_shared_run, list_unmerged_prerequisites


class AttemptStarter:
    """Finds work for the slots of runners, and starts or resumes their attempts.

    Each caller is a slot, which is an instance of the profile's agent.
    """

    def __init__(self, calls: Calls, backlog: RankedBacklog) -> None:
        self._calls = calls
        self._backlog = backlog
        self.runner_calls = RunnerCalls(calls)
        self.conflict_poller = ConflictPoller(calls)
        self.issue_changes = IssueChangeDetector()
        self.starts_in_progress = Counter[str]()
        self.postponements = Postponements(self.runner_calls, self.issue_changes)

    async def resume_or_start(
        self, caller: Caller, params: types.Next, fallbacks: Sequence[FallbackSlot]
    ) -> types.AttemptSpec | None:
        """Return the spec of the slot's running attempt, or else of a new one. Work that is handed over comes first."""
        members = [*((slot.caller, slot.request) for slot in fallbacks), (caller, params)]
        for member, _ in members:
            # A slot that is shutting down gets its attempt at once, so that it can give the attempt back.
            if may_slot_start(caller, params) and self._must_wait_to_resume(member):
                return None
            if spec := await self._resume_attempt(member, params):
                return spec
        chain = list_chain(caller, params, fallbacks)
        for member, request in members:
            if may_slot_start(caller, params) and (spec := await self._start_best_issue(member, request, chain)):
                return spec
        return None

    def _must_wait_to_resume(self, caller: Caller) -> bool:
        """Return whether the slot's running attempt cannot be resumed yet, since ecos is behind on its issue."""
        if (booking := self._find_slot_booking(caller)) is None:
            return False
        return self._backlog.stale_work.is_stale(booking.item, caller.build_work_model())

    async def prepare_spec(self, caller: Caller, item: IssueId, pull: IssueId | None) -> types.AttemptSpec | None:
        """Describe the spec for ``item``, and fetch the branch of ``pull`` if it is a repair.

        If GitHub does not answer for that pull request or has closed it, the repair is postponed and the
        result is None, so that other work goes on. So is an issue whose shared pull request was just closed,
        or whose spec meets a bug.
        """
        if pull is None and (closed_pull := await _find_just_closed_shared_pull(caller, item)):
            name = caller.format_item_name(closed_pull)
            self.postponements.postpone_start(caller, item, f"{name} was just closed, so its plan waits.")
            return None
        try:
            with convert_bugs(f"The start of {caller.format_item_name(item)}"):
                if item == pull and (refusal := await fetch_push_refusal(caller, item)):
                    self.postponements.postpone_start(caller, item, refusal, is_lasting=True)
                    return None
                branch = await fetch_pull_branch(caller, pull, must_be_open=True) if pull else None
                return await build_attempt_spec(caller, item, pull, branch)
        except OperationFailed as failure:
            self.postponements.postpone_start(caller, item, f"{failure}.", is_lasting=True)
            return None
        except Outage as outage:
            if pull is None:
                raise
            self.postponements.postpone_start(caller, item, f"{outage}, so its repair waits.")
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
                cost = assume_cost(booking) if booking.estimated_cost else None  # That run will never report one.
                await self.runner_calls.submit(
                    BeatCalled(
                        item=item, profile=profile, token=booking.token, time=time, cost=cost, digest=hash_token(secret)
                    )
                )
                if resumed_spec := self._complete_spec(caller, spec, secret):
                    return replace(resumed_spec, resumed=True)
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
        tried = self.postponements.list_postponed_issues(caller)
        await self.conflict_poller.poll_due_pulls(caller)
        batch_issues = BATCH_ISSUES.of(caller.state)
        while self._has_room(caller, params, chain) and (
            item := IssueSelector(caller, params, self._backlog, chain).find_best_issue(tried)
        ):
            tried.add(item)
            self.starts_in_progress[profile] += 1
            try:
                with self._backlog.mark_claim_pending(item):
                    if item in batch_issues and (room_at := await wait_for_room(caller, item)):
                        reason = describe_limit_wait(LimitScope.CONTENT, room_at)
                        self.postponements.postpone_start(caller, item, reason, room_at)
                        tried.update(batch_issues)
                    elif spec := await self._try_start_attempt(caller, params, item, chain):
                        return spec
            finally:
                self.starts_in_progress[profile] -= 1
        return None

    def _has_room(self, caller: Caller, params: types.Next, chain: Sequence[Runner]) -> bool:
        """Return whether the caller's profile may use this slot. A fallback may use any, up to its own number."""
        for fallback in chain[1:]:
            if fallback.profile == caller.holder.agent:
                budget = build_budget(fallback.profile, caller.state, caller.ports.now(), fallback.declared_limits)
                return has_free_slot(budget, params.runner)
        return may_slot_start(caller, params)

    async def check_text_trusted(self, caller: Caller, item: IssueId) -> bool:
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
        if not await self.check_text_trusted(caller, item):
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
        spec = await self.prepare_spec(caller, item, pull)
        if spec is None or self._backlog.stale_work.is_stale(item, caller.build_work_model()):
            return None
        if chain and not IssueSelector(caller, params, self._backlog, chain).has_turn_at(
            item, find_repairable_pull(caller, item)
        ):
            return None  # That has changed while GitHub was asked.
        if not await self._is_allowed(caller, params, item):
            return None  # So has this.
        call, texts = self.build_start_call(caller, params, item, pull, chain)
        if not simulate_start(caller, call, caller.state):
            return None
        budget = build_budget(caller.holder.agent, caller.state, caller.ports.now())
        is_named = call.plan == item or is_requested_despite_failing_base(item, caller.state)
        if is_named and budget.find_backoff(params.runner, item.repo):
            spec = replace(spec, despite_base=True)
        await self.runner_calls.submit(replace(call, digest=hash_token(secret)), *texts)
        return self._complete_spec(caller, spec, secret)

    def build_start_call(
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
        selector = IssueSelector(caller, params, self._backlog, is_preview=is_preview)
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
        if pull is None and (plan := selector.shared_runs.find_plan(item)):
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
        spec = replace(spec, issue_token=secret, text_digest=digest)
        return add_attempt_to_spec(caller, caller.state, spec, booking)


def count_allowed_slots(caller: Caller, params: types.Next) -> int:
    """Return how many slots the runner may use. A runner that asks for no slots is shutting down, and gets none."""
    chosen_limits = dict(get_profile_account(caller.holder.agent, caller.state).chosen)
    return 0 if params.limits.slots == 0 else chosen_limits.get("slots", params.limits.slots or 1)


def may_slot_start(caller: Caller, params: types.Next) -> bool:
    """Return whether the number of the asking slot is within the runner's allowed number of slots."""
    return params.slot <= count_allowed_slots(caller, params)


def list_chain(caller: Caller, params: types.Next, fallbacks: Sequence[FallbackSlot]) -> tuple[Runner, ...]:
    return (describe_runner(caller, params), *(slot.runner for slot in fallbacks)) if fallbacks else ()


async def _find_just_closed_shared_pull(caller: Caller, item: IssueId) -> IssueId | None:
    """Return the pull request that ``item`` would join, if it was closed unmerged and ecos has yet to read that."""
    plan = SharedRunLookup(caller.build_work_model()).find_plan(item)
    pull = find_open_pull(plan, item.repo, caller.state) if plan else None
    return pull if pull and await was_closed_unmerged(caller, pull) else None


def simulate_start(caller: Caller, call: StartCalled, state: State) -> tuple[Fact, ...]:
    """Return the facts that the log would add for ``call``, or no facts if it would refuse the call."""
    claim_call = WorkCalled(call.item, WorkCallVerb.CLAIM, call.by, pull=call.pull)
    is_unblocked = call.joint and can_begin_in_shared_run(call.item, call.joint, caller.build_work_model())
    if not is_unblocked and find_status_refusal(claim_call, caller.build_work_model(), is_runner=True):
        return ()
    return decide_attempt_start(call, state, caller.ports.now()).facts
