"""Implements ``runs.next`` and ``runs.preview``: waits until a slot has work, or says why it has none."""

import asyncio
from collections.abc import Sequence
from copy import replace

from bot.api.caller import Caller, build_caller
from bot.api.staleness import STALE_REASON
from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import Index
from bot.features.agents.claims.barriers import AgentBarrier, find_runner_barrier
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.service.attempt_spec import add_attempt_to_spec
from bot.features.agents.runs.service.consent import list_requesters
from bot.features.agents.runs.service.fallback_slots import FallbackSlot, build_fallback_slots
from bot.features.agents.runs.service.issue_selector import NOTHING_READY_REASONS, IssueSelector
from bot.features.agents.runs.service.issue_text import hash_stored_issue_text
from bot.features.agents.runs.service.known_runners import KnownRunners
from bot.features.agents.runs.service.requesting import validate_shared_run
from bot.features.agents.runs.service.shared_run_selection import build_preview_state
from bot.features.agents.runs.service.starting import (
    AttemptStarter,
    count_allowed_slots,
    list_chain,
    may_slot_start,
    simulate_start,
)
from bot.features.agents.runs.turns.live_facts import Runner
from bot.features.agents.split.filing_pace import Filing, estimate_filing
from bot.features.agents.tools.backlog import RankedBacklog
from bot.features.agents.tools.next_issue import RECHECK_INTERVAL_SECONDS
from bot.features.agents.tools.repairs import find_repairable_pull
from bot.features.agents.tools.waiting_calls import MIN_WAKE_INTERVAL_SECONDS
from bot.messaging.tokens import GrantIndex
from bot.orchestrator.runtime.freshness import StalenessSummary
from bot.record.clients import BASE_FAULTS
from bot.runner_api import runs as types
from bot.state.feature_tables.accounts import get_profile_account
from bot.state.feature_tables.standing_back import STANDING_BACK_MESSAGE, is_standing_back
from bot.state.fold.facts import apply_fact


class WorkDispatcher:
    """Answers the slots of runners that ask for work. Each caller is a slot, an instance of the profile's agent."""

    def __init__(self, starter: AttemptStarter, backlog: RankedBacklog, tokens: GrantIndex) -> None:
        self._starter = starter
        self._backlog = backlog
        self._tokens = tokens
        self.known_runners = KnownRunners()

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
                spec = await self._starter.resume_or_start(caller, params, fallbacks)
                if spec is not None or is_last_check:
                    return await self._build_next_result(caller, params, fallbacks, spec, staleness)
                next_poll_time = may_slot_start(caller, params) and self._starter.conflict_poller.find_next_poll_time(
                    caller
                )
                pause = (next_poll_time - caller.ports.now()) / 1000 if next_poll_time else RECHECK_INTERVAL_SECONDS
                await notifier.wait(
                    ring_count, max(MIN_WAKE_INTERVAL_SECONDS, min(deadline - clock(), pause, RECHECK_INTERVAL_SECONDS))
                )
                refreshed_caller = await build_caller(caller.grant, caller.access, caller.ports)
                caller = replace(refreshed_caller, for_terminal=caller.for_terminal)
                fallbacks = await build_fallback_slots(caller, params)
                if token and self._tokens.find_by_name(caller.grant.name) is not token:
                    raise UserMistake("the token was revoked while this call waited")
        raise Outage("ecos stops, and nothing was started: call again")

    async def _build_next_result(
        self,
        caller: Caller,
        params: types.Next,
        fallbacks: Sequence[FallbackSlot],
        spec: types.AttemptSpec | None,
        staleness: StalenessSummary | None,
    ) -> types.NextResult:
        """Return the answer to ``runs.next``: the spec, or else why there is none and whether more work may come."""
        slots = count_allowed_slots(caller, params)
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
        if may_slot_start(caller, params):
            reason, message = await self._explain_no_work(caller, params, list_chain(caller, params, fallbacks))
        busy = any(
            build_budget(name, caller.state, caller.ports.now()).is_busy or self._starter.starts_in_progress[name]
            for name in (profile, *(slot.request.profile for slot in fallbacks))
        )
        is_looking_for_work = self._is_looking_for_work(caller, params, reason)
        is_catching_up = staleness is not None and not staleness.is_lasting
        filing = _estimate_filing_for_runner(caller, params) if reason in NOTHING_READY_REASONS else None
        may_find_work_soon = is_looking_for_work and bool(
            is_catching_up
            or filing
            or self._starter.conflict_poller.find_next_poll_time(caller)
            or self._starter.postponements.may_start_soon(caller)
            or self._starter.issue_changes.list_issues_with_unread_changes(caller)
        )
        if is_looking_for_work:
            message = self._starter.postponements.explain_postponed_issues(caller, message)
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

    async def _explain_no_work(
        self, caller: Caller, params: types.Next, chain: Sequence[Runner] = (), *, is_preview: bool = False
    ) -> tuple[str, str]:
        """Return a reason code and a message that explain why the slot gets no work."""
        if is_standing_back(caller.state):
            return "stands-back", f"No work is started: {STANDING_BACK_MESSAGE}."
        selector = IssueSelector(caller, params, self._backlog, chain, is_preview=is_preview)
        explanation = selector.explain_no_work()
        if not is_preview:
            self.known_runners.note_passed_over(caller, params.runner, selector.passed_over)
        for repo, author in selector.presumed_outsiders.items():
            await self._backlog.screening.cache_author_rights(caller, author, repo)
        if selector.presumed_outsiders:
            explanation = IssueSelector(caller, params, self._backlog, chain, is_preview=is_preview).explain_no_work()
        if explanation[0] in NOTHING_READY_REASONS and (staleness := self.find_staleness(caller, params)):
            return STALE_REASON, f"Work waits, since {staleness.message}"
        return explanation

    def _is_looking_for_work(self, caller: Caller, params: types.Next, reason: str) -> bool:
        """Return whether the slot could start an issue, although it got none for this ``reason``."""
        return reason in (*NOTHING_READY_REASONS, STALE_REASON) or (
            reason in ("backoff", "paused")
            and not IssueSelector(caller, params, self._backlog).checker.find_runner_obstacle()
        )

    def find_staleness(self, caller: Caller, params: types.Next) -> StalenessSummary | None:
        """Return what ecos must still read from GitHub before it knows whether there is work for this
        request, or None.
        """
        reference = params.issue or params.plan
        repos = None if caller.works == caller.sees else caller.works
        return self._backlog.stale_work.check_plan(caller, caller.resolve_item(reference) if reference else None, repos)

    async def preview_attempts(self, caller: Caller, params: types.Next) -> types.DryRunResult:
        """Return the attempts that the runner would start now, without starting any.

        Each start is decided on a copy of the state, so that the next one sees how much of the limits it
        uses.
        """
        if params.plan and params.together:
            validate_shared_run(caller, caller.resolve_item(params.plan))
        chain = list_chain(caller, params, await build_fallback_slots(caller, params))
        state = build_preview_state(caller, params)
        now = caller.ports.now()
        specs = list[types.AttemptSpec]()
        tried = self._starter.postponements.list_postponed_issues(caller)
        while len(specs) < count_allowed_slots(caller, params):
            item = IssueSelector(caller, params, self._backlog, chain, is_preview=True).find_best_issue(tried)
            if item is None or is_standing_back(state):
                if specs:
                    break
                reason, message = await self._explain_no_work(caller, params, chain, is_preview=True)
                if self._is_looking_for_work(caller, params, reason):
                    message = self._starter.postponements.explain_postponed_issues(caller, message)
                return types.DryRunResult((), message)
            tried.add(item)
            if not await self._starter.check_text_trusted(caller, item):
                continue
            slot = replace(caller, holder=replace(caller.holder, instance=f"({len(specs)})"))
            pull = find_repairable_pull(caller, item)
            if (prepared_spec := await self._starter.prepare_spec(caller, item, pull)) is None:
                continue
            call, _ = self._starter.build_start_call(slot, params, item, pull, chain, is_preview=True)
            facts = simulate_start(caller, call, state) if call.need is None else ()
            if facts:
                for fact in facts:
                    apply_fact(fact, state, Index(state.applied_index + 1 + len(specs)), now)
                booking = get_profile_account(caller.holder.agent, state).running[-1]
                spec = add_attempt_to_spec(caller, state, prepared_spec, booking)
                digest = hash_stored_issue_text(caller, item)
                specs += [replace(spec, token=0, text_digest=digest)] if spec else []
        message = _explain_missing_label(caller, params) if specs else ""
        return types.DryRunResult(tuple(specs), message)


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
