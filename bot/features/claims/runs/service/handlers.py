"""The handlers of the operations for runners."""

from collections import deque
from contextlib import suppress
from dataclasses import replace as replace_fields
from functools import partial

from bot.api.caller import Caller, caller_of
from bot.api.calls import Calls
from bot.api.staleness import LONG_WAIT
from bot.config.values import quoted
from bot.errors import Outage, UserMistake
from bot.features.claims.inbounds import AgentChanged
from bot.features.claims.runs import arguments as types
from bot.features.claims.runs import rules
from bot.features.claims.runs.arguments import NEEDS
from bot.features.claims.runs.branches import is_runners
from bot.features.claims.runs.facts import BaseCalled, BeatCalled, EndCalled, LimitsCalled
from bot.features.claims.runs.joining import find_closed_pull
from bot.features.claims.runs.limits import budget_of
from bot.features.claims.runs.service import listing, requesting
from bot.features.claims.runs.service.merge_hold import WAITS_TO_MERGE, would_push_to_held_pull
from bot.features.claims.runs.service.pulls import branch_of
from bot.features.claims.runs.service.reports import Report, Reports
from bot.features.claims.runs.service.siblings import list_siblings
from bot.features.claims.runs.service.starting import Starter, question_for
from bot.features.claims.runs.service.units import cost_of, left, settings_of
from bot.features.claims.tools.arguments import Context
from bot.features.claims.tools.service import ClaimTools
from bot.frozen import replace
from bot.messaging.group import Group
from bot.messaging.tokens import OPERATOR, Grants
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.runtime.freshness import Staleness
from bot.record.clients import NOT_STARTED_ENDINGS, AttemptEnding, Grant
from bot.record.policy import AGENT_NAME_PATTERN, Agent
from bot.record.text import Text
from bot.state.feature_tables.agents import find_agent_by_name
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    MICROS_PER_DOLLAR,
    Booking,
    InterventionReason,
    ProfilePause,
    find_attempt,
    find_booking,
    find_intervention_reason,
)
from bot.state.feature_tables.claims import Holder, find_closing_pull
from bot.state.feature_tables.deliveries import Delivery
from bot.state.feature_tables.holds import QUESTIONS
from bot.state.feature_tables.joint_runs import JOINT_RUN_MEMBERS
from bot.state.feature_tables.run_requests import RunRequest
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.visibility import may_readers_know
from bot.vocabulary import Index, IssueId
from bot.work.reasons import Status
from bot.work.status import is_workable

COST_STEPS = 20
"""A beat is logged when the cost has grown by this part of the allowance."""


class RunService:
    def __init__(self, calls: Calls, tools: ClaimTools, tokens: Grants, group: Group) -> None:
        self._calls = calls
        self._starter = Starter(calls, tools.backlog, tokens)
        self._context = tools.context
        self._stale = tools.backlog.stale
        self.folded = self._starter.conflicts.folded
        self.reports = Reports()
        self._report = group.at_all("runs.report", Report, self.reports.put)
        self._own_pulls = deque[tuple[IssueId, IssueId]](maxlen=1_000)

    async def enroll(self, caller: Caller, asked: types.Enroll) -> str:
        """An agent that exists keeps its rights."""
        if find_agent_by_name(_name(asked.profile), caller.state) is None:
            await self._calls.decide(AgentChanged(asked.profile, Agent(asked.profile)))
        return asked.profile

    async def is_plan(self, caller: Caller, asked: types.IsPlan) -> bool:
        """A runner asks once, so that a plan whose parts are removed never becomes its work."""
        item = await self._find_fresh_item(caller, asked.item)
        return requesting.is_plan(item, caller.work())

    async def inspect(self, caller: Caller, asked: types.Inspect) -> types.Inspection:
        item = await self._find_fresh_item(caller, asked.item)
        issues = requesting.list_issues_to_run(item, caller.work())
        candidates = [await requesting.describe_candidate(caller, issue) for issue in issues]
        return types.Inspection(caller.state.policy.agent_rules.label, tuple(candidates))

    async def _find_fresh_item(self, caller: Caller, words: str) -> IssueId:
        """Find the item once ecos has caught up with it: it may be new. Raises UserMistake or Outage."""

        def check() -> Staleness | None:
            try:
                return self._stale.check_plan(caller, caller.item(words))
            except UserMistake:
                return self._stale.check_plan(caller, None)

        staleness = await self._stale.wait(check, LONG_WAIT)
        if staleness and not staleness.is_lasting:
            raise Outage(f"{staleness.message} Try again in a minute")
        return caller.item(words)

    async def request(self, caller: Caller, asked: types.Request) -> str:
        """Only the terminal has this right. Returns the issue's name."""
        item = caller.item(asked.item)
        request = RunRequest(DASHBOARD_OPERATOR, asked.profile and _known(caller, asked.profile))
        await requesting.request_run(self._calls, caller, item, request, asked.approved)
        return str(caller.name(item))

    async def choose_together(self, caller: Caller, asked: types.Together) -> str:
        """Only the terminal has this right. Returns the plan's name."""
        plan = caller.item(asked.plan)
        await requesting.choose_together(
            self._calls, caller, plan, DASHBOARD_OPERATOR, asked.together
        )
        return str(caller.name(plan))

    async def next(self, caller: Caller, asked: types.Next) -> types.NextResult:
        slot = await _agent(caller, asked.profile, f"{asked.runner}-{asked.slot}")
        return await self._starter.next(slot, asked)

    async def preview(self, caller: Caller, asked: types.Next) -> types.Preview:
        caller = await _suppose_agent(caller, asked.profile)
        await self._stale.wait(partial(self._starter.find_staleness, caller, asked))
        found = await self._starter.preview(caller, asked)
        contexts = [
            {**await self._context(_child(caller, job), Context(job.item, types.CONTEXT_SIZE))}
            for job in found.jobs
        ]
        return types.Preview(found.jobs, found.message, tuple(contexts))

    async def listing(self, caller: Caller, asked: types.List) -> types.Listing:
        return listing.listing(caller, asked, self._starter.declared)

    async def siblings(self, caller: Caller, asked: types.ListSiblings) -> types.Siblings:
        return await list_siblings(await _suppose_agent(caller, asked.profile), asked)

    async def beat(self, caller: Caller, asked: types.Beat) -> types.BeatResult:
        caller = await _agent(caller, asked.profile)
        token = Index(asked.token)
        profile = caller.holder.agent
        time = round(asked.seconds * 1000)
        if booking := find_booking(profile, token, caller.state):
            call = BeatCalled(booking.item, profile, token, time, cost_of(asked.dollars))
            new = rules.reported(call, booking, caller.state, caller.ports.now())
            self._report(
                Report(
                    item=booking.item,
                    token=token,
                    time=new.time,
                    cost=new.cost,
                    output=asked.output,
                    fingerprints=asked.fingerprints,
                )
            )
            if _is_news(booking, new) and not _interruption(caller, booking):
                await self._calls.decide(call)
            if not asked.text_digest:
                # An older runner pushes after such a beat even if it is stale, and takes an error for a lost claim.
                await self._stale.wait(partial(self._stale.check_item, caller, booking.item))
            overtaken = await self._overtaken(caller, booking)
            staleness = self._stale.check_item(caller, booking.item)
            digest = "" if staleness else asked.text_digest
            changed = await self._starter.issue_changes.find_stop(caller, booking, digest)
            # The machine may have slept while GitHub was asked.
            staleness = staleness or self._stale.check_item(caller, booking.item)
            booking = find_booking(profile, token, caller.state)
        account = budget_of(profile, caller.state, caller.ports.now()).account
        slots = dict(account.chosen).get("slots")
        if booking is None:
            return types.BeatResult(
                slots=slots, stop=AttemptEnding.STOPPED, message="the attempt has ended"
            )
        booking = rules.reported(call, booking, caller.state, caller.ports.now())
        seconds = left(booking.most_time, booking.time, 1000)
        dollars = left(booking.most_cost, booking.cost, MICROS_PER_DOLLAR)
        overtaken = overtaken or _stop_for_merge(caller, booking)
        stop, message = _interruption(caller, booking) or overtaken or changed or (None, "")
        if stop is None and 0 in (seconds, dollars):
            stop = AttemptEnding.LIMIT
            message = f"its {'time' if seconds == 0 else 'money'} is used up"
        if (
            staleness
            and staleness.is_lasting
            and asked.text_digest
            and stop in (None, AttemptEnding.LIMIT)
        ):
            stop = AttemptEnding.PUSH_FAILED
            message = staleness.message.rstrip(".")
        return types.BeatResult(
            slots=slots,
            stop=stop,
            message=message,
            seconds_left=seconds,
            dollars_left=dollars,
            stale=_explain_wait(caller, booking, staleness),
        )

    async def _overtaken(
        self, caller: Caller, booking: Booking
    ) -> tuple[AttemptEnding, str] | None:
        """Somebody else has opened a pull request for the issue meanwhile."""
        item = booking.item
        pull = find_closing_pull(booking.item, caller.state)
        if booking.turn or pull is None or (item, pull.id) in self._own_pulls:
            return None
        if caller.work().get_status(item) is not Status.IN_REVIEW:
            return None  # An outsider's pull request that is idle does not count.
        with suppress(Outage):  # The next heartbeat asks again.
            if pull.id.repo != item.repo or not is_runners(
                await branch_of(caller, pull.id), item, caller.state
            ):
                return AttemptEnding.STOPPED, "somebody else's pull request closes the issue"
            self._own_pulls.append((item, pull.id))
        return None

    async def end(self, caller: Caller, asked: types.End) -> types.EndResult:
        caller = await _agent(caller, asked.profile)
        ending = asked.ending
        if (ending is AttemptEnding.PULL_REQUEST) and asked.pull_request is None:
            raise UserMistake("nothing was done: give the number of the pull request")
        profile = caller.holder.agent
        if (booking := find_booking(profile, Index(asked.token), caller.state)) is None:
            await self._charge_late(caller, asked)
            return types.EndResult("The attempt had ended already.")
        item = booking.item
        if ending not in (AttemptEnding.PULL_REQUEST, *NOT_STARTED_ENDINGS):
            stop = _interruption(caller, booking) or await self._overtaken(caller, booking)
            ending = stop[0] if stop else ending
        call = EndCalled(
            item=item,
            profile=profile,
            token=booking.token,
            ending=ending,
            time=round(asked.seconds * 1000),
            cost=cost_of(asked.dollars),
            pull=IssueId(item.repo, asked.pull_request) if asked.pull_request else None,
            broke_off=asked.broke_off,
            given_back=_find_attempts(caller, asked.give_back),
        )
        call, delivered_texts = self._add_delivery(caller, call, booking, asked.delivered)
        self._report(Report(item, call.token, call.time, call.cost, asked.output))
        need = rules.need_after(
            rules.charged(call, booking), booking, caller.state, caller.ports.now()
        )
        texts = question_for(self._calls, caller, item, need)
        await self._calls.decide(
            replace(call, need=need, question=texts[0].id if texts else None),
            *texts,
            *delivered_texts,
        )
        if need and find_intervention_reason(item, caller.state):
            return types.EndResult(f"It waits for a person: {NEEDS[need]}.", asked=True)
        return types.EndResult(
            "It is in review." if ending is AttemptEnding.PULL_REQUEST else "It is given back."
        )

    def _add_delivery(
        self, caller: Caller, call: EndCalled, booking: Booking, delivered: types.Delivered | None
    ) -> tuple[EndCalled, list[Text]]:
        """Return ``call`` with what was pushed, and the texts to store. They are erased with the issue."""
        if delivered is None or call.pull is None or call.ending is not AttemptEnding.PULL_REQUEST:
            return call, []
        summary, tests = (
            self._calls.text(words, call.item) if words else None
            for words in (delivered.summary, "\n".join(delivered.tests))
        )
        delivery = Delivery(
            call.pull,
            delivered.commit,
            summary.id if summary else None,
            tests.id if tests else None,
            is_repair=booking.turn,
            broke_off=call.broke_off,
        )
        # The name of any other branch has words of the issue's title, which must stay erasable.
        branch = delivered.branch if call.item in JOINT_RUN_MEMBERS.of(caller.state) else ""
        texts = [text for text in (summary, tests) if text]
        return replace(call, delivery=delivery, branch=branch), texts

    async def note_base(self, caller: Caller, asked: types.BaseReport) -> bool:
        """Record how the base of a waiting repository did. Returns whether the repository still waits."""
        caller = await _agent(caller, asked.profile)
        repo = await caller.access.repository(caller.grant, asked.repository)
        failure = AttemptEnding(asked.failure) if asked.failure else None
        await self._calls.decide(BaseCalled(caller.holder.agent, asked.runner, repo, failure))
        budget = budget_of(caller.holder.agent, caller.state, caller.ports.now())
        return budget.find_backoff(asked.runner, repo) is not None

    async def _charge_late(self, caller: Caller, asked: types.End) -> None:
        """A runner that was taken to be gone may come back, as a laptop does after sleep."""
        profile = caller.holder.agent
        token = Index(asked.token)
        runs = AGENT_RUNS.of(caller.state).items()
        if item := next((item for item, run in runs if find_attempt(run, profile, token)), None):
            call = EndCalled(item, profile, token, asked.ending, cost=cost_of(asked.dollars))
            if rules.charged_late(call, caller.state):
                await self._calls.decide(call)

    async def set(self, caller: Caller, asked: types.Set) -> types.ProfileRow:
        by_agent = caller.grant != OPERATOR
        profile = caller.holder.agent if by_agent else _known(caller, asked.profile)
        call = LimitsCalled(profile, settings_of(asked.limits), asked.unset, asked.paused, by_agent)
        if not rules.chosen(call, caller.state, caller.ports.now()):
            raise UserMistake(
                "an agent's token can only lower limits and pause: "
                "raise a limit or end a person's pause on the machine of ecos"
            )
        await self._calls.decide(call)
        return listing.profile_row(caller, profile, self._starter.declared.get(profile))


def _find_attempts(caller: Caller, tokens: tuple[int, ...]) -> tuple[tuple[IssueId, Index], ...]:
    """Find the issue of each of the caller's attempts that has one of ``tokens``."""
    runs = AGENT_RUNS.of(caller.state).items() if tokens else ()
    found = (
        (item, attempt.token)
        for item, run in runs
        for attempt in run.attempts
        if attempt.token in tokens and attempt.profile == caller.holder.agent
    )
    return tuple(sorted(found))


def _name(profile: str) -> str:
    if not AGENT_NAME_PATTERN.fullmatch(profile):
        raise UserMistake(
            f"{quoted(profile)} is no name for a profile: use a to z, digits and '-', and not terminal or stop"
        )
    return profile


def _known(caller: Caller, profile: str) -> str:
    if find_agent_by_name(profile, caller.state) is None:
        raise UserMistake(f"there is no agent {quoted(profile)}; `ecos run --agent NAME` adds one")
    return profile


async def _agent(caller: Caller, profile: str, slot: str = "") -> Caller:
    """The terminal acts as the profile's agent, so that the rules for agents bind it."""
    is_terminal = caller.grant == OPERATOR
    name = _known(caller, profile) if is_terminal else caller.grant.name
    agent = await caller_of(Grant(name, agent=True, instance=slot), caller.access, caller.ports)
    return replace_fields(agent, for_terminal=is_terminal)


async def _suppose_agent(caller: Caller, profile: str) -> Caller:
    """As ``_agent``, for what a dry run asks too. That does not register its profile."""
    if caller.grant == OPERATOR and find_agent_by_name(profile, caller.state) is None:
        return replace_fields(caller, holder=Holder(_name(profile)), for_terminal=True)
    return await _agent(caller, profile)


def _child(caller: Caller, job: types.Job) -> Caller:
    """As with the token for the job's issue. The agent need not be registered yet."""
    item = caller.item(job.item)
    state = caller.state
    sees = frozenset(repo for repo in caller.sees if may_readers_know(state, repo, item.repo))
    grant = Grant(caller.holder.agent, agent=True, only=item)
    return replace_fields(caller, grant=grant, sees=sees, works=caller.works & sees)


def _is_news(old: Booking, new: Booking) -> bool:
    """Whether a beat belongs in the log: it renews the claim, or a killed runner would be charged too little."""
    grown = (new.cost or 0) - (old.cost or 0)
    return (
        not 0 <= new.seen - old.seen < rules.gap(old)
        or (new.most_time, new.most_cost) != (old.most_time, old.most_cost)
        or (bool(new.time), new.cost is None) != (bool(old.time), old.cost is None)
        or (new.most_cost is not None and grown * COST_STEPS > new.most_cost)
    )


def _interruption(caller: Caller, booking: Booking) -> tuple[AttemptEnding, str] | None:
    """Why the attempt cannot go on, through no failure of its agent."""
    item = booking.item
    state = caller.state
    if is_standing_back(state):
        return AttemptEnding.STOPPED, "another installation of ecos goes on"
    if item.repo not in caller.works or not is_workable(item, state):
        return AttemptEnding.STOPPED, "the issue is closed or gone"
    if find_intervention_reason(item, state) is InterventionReason.STOPPED:
        return AttemptEnding.STOPPED, "a person stopped it"
    questions = QUESTIONS.of(state).get(item)
    work = caller.work()
    if questions and not questions[-1].settled:
        return AttemptEnding.ASKED, "it asked a person"
    if work.get_status(item) is Status.ON_HOLD:
        return AttemptEnding.STOPPED, "the issue is on hold"
    if work.get_status(item) is Status.BLOCKED:
        return AttemptEnding.BLOCKED, "the issue is blocked"
    member = JOINT_RUN_MEMBERS.of(state).get(item)
    if member and find_closed_pull(member.plan, item.repo, state):
        return AttemptEnding.STOPPED, "the pull request of its plan was closed"
    if rules.claim_of(booking, state) is None:
        return AttemptEnding.STOPPED, "its claim has ended"
    if budget_of(caller.holder.agent, state, caller.ports.now()).pause == ProfilePause():
        return AttemptEnding.STOPPED, "the profile is paused"
    return None


def _stop_for_merge(caller: Caller, booking: Booking) -> tuple[AttemptEnding, str] | None:
    """Stop an attempt whose pull request waits to be merged. One in a joint run waits instead."""
    is_joint = booking.item in JOINT_RUN_MEMBERS.of(caller.state)
    if is_joint or not would_push_to_held_pull(booking.item, caller.state, caller.work()):
        return None
    return AttemptEnding.STOPPED, WAITS_TO_MERGE


def _explain_wait(caller: Caller, booking: Booking, staleness: Staleness | None) -> str:
    """Say why the attempt must publish nothing for now; empty if it may."""
    if staleness and not staleness.is_lasting:
        return staleness.message
    return (
        WAITS_TO_MERGE if would_push_to_held_pull(booking.item, caller.state, caller.work()) else ""
    )
