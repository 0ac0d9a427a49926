"""Plays a day of runners against the real rules and folds, and keeps its own count of what their agents use.

The agents keep to the allowance that the log gives them, and often use all of it. Runners are killed, lose their
leases, and repeat their calls.
"""

import random
from collections import Counter
from dataclasses import dataclass
from itertools import count

from msgspec import UNSET

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.bookings.decisions import decide_booking_call
from bot.features.agents.runs.bookings.facts import JobStartCalled, JobUseCalled, ReviewStartCalled, ReviewUseCalled
from bot.features.agents.runs.bookings.metering import is_worth_logging
from bot.features.agents.runs.facts import BeatCalled, EndCalled, StartCalled
from bot.features.agents.runs.plan_review.facts import PlanReviewCalled
from bot.features.agents.runs.plan_review.rules import decide_plan_review
from bot.features.agents.runs.rules import apply_heartbeat, decide_runner_call
from bot.features.agents.runs.service.heartbeats import _should_log_heartbeat
from bot.features.agents.runs.watcher import build_lost_job_call, build_vanished_end_call
from bot.record.clients import AgentAttemptEnding
from bot.state.feature_tables.accounts import find_booking, find_job_booking, get_profile_account
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.plan_reviews import PlanReview, PlanReviewStage
from tests.features.agents.runs.booking_harness import LASTING, RUNNER, build_account_row
from tests.state.harness import API, ISSUE, NOW, build_situation, build_state

MINUTE = 60_000
PROFILES = ("coder", "judge")
AUTHORS = {IssueId(API, number): "coder" if number < 15 else "judge" for number in range(11, 17)}
"""The profile that works on each issue, and whose limits that issue has."""
PLAN = ISSUE


@dataclass(eq=False)
class Agent:
    """One started agent. ``time`` and ``cost`` are what it has really used."""

    kind: str
    profile: str
    name: str | int
    """The token of an attempt, the name of a review, or the lease of a job."""
    item: IssueId | None
    tells_cost: str
    """When it reports its cost: "always", "at the end" or "never"."""
    author: Agent | None = None
    time: int = 0
    cost: int = 0
    most_time: int = 0
    most_cost: int = 0
    largest_allowance: int = 0
    """The largest ``most_cost`` that it was ever told."""
    estimate: int | None = None
    """What its runner thinks that it has cost in all, during a mend that has reported nothing."""
    is_killed: bool = False


class MeteredDay:
    """The runners of two profiles, whose limits and steps follow from ``seed``."""

    def __init__(self, seed):
        self._random = random.Random(seed)
        self.limits = {profile: self._draw_limits() for profile in PROFILES}
        self.state = build_state(*(build_account_row(self.limits[profile], profile) for profile in PROFILES))
        for item in AUTHORS:
            self.state.items = self.state.items.set(item, replace(self.state.items[ISSUE], id=item))
        self.now = NOW
        self.running = []
        """The agents that are not charged yet, also the killed ones."""
        self.ended = []
        self.seen = Counter()
        """How often each kind of agent has come to each kind of end."""
        self._names = count(1)
        self._old_calls = []

    def _draw_limits(self):
        choice = self._random.choice
        return {
            "slots": choice([2, 4]),
            "attempts": 9,
            "minutes": choice([3, 10]) * MINUTE,
            "dollars": choice([2_000, 6_000]),
            "daily_attempts": choice([6, 30]),
            "daily_minutes": choice([8, 60]) * MINUTE,
            "daily_dollars": choice([9_000, 40_000]),
        }

    def take_step(self):
        """Let one thing happen. It ends at most one attempt or job, and one review."""
        self.now += self._random.randrange(2_000)
        action = self._random.choice(["start"] * 2 + ["work"] * 6 + ["review"] * 2 + ["end", "kill", "repeat"])
        if action == "repeat" and self._old_calls:
            self._decide(self._random.choice(self._old_calls))
        elif action == "start" or not self.running:
            self._random.choice([self._start_attempt] * 2 + [self._start_job, self._start_plan_review])()
        else:
            attempts = [agent for agent in self.running if agent.kind == "attempt" and action == "review"]
            self._let_act(self._random.choice(attempts or self.running), action)

    def _let_act(self, agent, action):
        review = self.find_review(agent)
        if agent.is_killed:
            self.end_as_lost(agent)
        elif action == "kill":
            for killed in filter(None, (agent, review, agent.author)):
                killed.is_killed = True
        elif action == "review" and agent.kind == "attempt":
            self._start_review(agent)
        elif review:  # Its author rests, and only sends heartbeats.
            self._report(agent)
        elif action == "end":
            self._end(agent)
        else:
            self._work(agent)

    def _decide(self, call):
        situation = build_situation(self.state)
        situation = replace(situation, observed=replace(situation.observed, at=self.now))
        rules = decide_runner_call, decide_plan_review, decide_booking_call
        facts = tuple(fact for rule in rules for fact in rule(call, situation).facts)
        self.state = situation.with_facts_applied(facts).known
        self.state.applied_index += 1

    def _submit(self, call):
        """Decide ``call``, and sometimes again, as if its answer was lost."""
        for _ in range(self._random.choice([1, 1, 2])):
            self._decide(call)

    def _submit_end(self, call):
        self._submit(call)
        self._old_calls.append(call)

    def find_review(self, attempt):
        return next((agent for agent in self.running if agent.author is attempt), None)

    def _find_booking(self, agent):
        if agent.kind == "attempt":
            return find_booking(agent.profile, agent.name, self.state)
        if agent.kind == "review":
            return self._find_booking(agent.author).review
        job = find_job_booking(agent.name, self.state)
        return job and job.use

    def _start_if_booked(self, kind, profile, name, item=None, author=None):
        tells_cost = self._random.choice(["always"] * 3 + ["at the end", "never"])
        agent = Agent(kind, profile, name, item, tells_cost, author)
        if self._find_booking(agent):
            self._read_allowance(agent)
            self.running.append(agent)

    def _read_allowance(self, agent):
        booking = self._find_booking(agent)
        agent.most_time = booking.most_time
        agent.most_cost = booking.most_cost
        agent.largest_allowance = max(agent.largest_allowance, agent.most_cost)

    def _start_attempt(self):
        item, profile = self._random.choice([*AUTHORS.items()])
        slot = ClaimHolder(profile, instance=f"{RUNNER}-{next(self._names)}")
        self._submit(StartCalled(item, slot, RUNNER, (), LASTING, "digest"))
        for booking in get_profile_account(profile, self.state).running:
            if booking.slot == slot.instance:
                self._start_if_booked("attempt", profile, booking.token, booking.item)

    def _start_review(self, author):
        if earlier := self.find_review(author):  # Its last report got lost.
            earlier.is_killed = True
            self._note_end(earlier)
        if author.tells_cost == "at the end":  # Its first run has ended, and the runner estimates later ones.
            author.tells_cost = "always"
        author.estimate = None
        self._report(author)
        name = f"review-{next(self._names)}"
        reviewer = self._random.choice(PROFILES)
        cost = self._tell_cost(author)
        self._submit(ReviewStartCalled(author.item, author.profile, author.name, name, reviewer, (), author.time, cost))
        self._read_allowance(author)
        self._start_if_booked("review", reviewer, name, author.item, author)

    def _start_job(self):
        profile = self._random.choice(PROFILES)
        lease = f"lease-{next(self._names)}"
        self._submit(JobStartCalled(profile, lease, (), split_plan=PLAN))
        self._start_if_booked("job", profile, lease, PLAN)

    def _start_plan_review(self):
        number = next(self._names)
        heads = ((IssueId(API, 100 + number), "head"),)
        review = PlanReview(self._random.choice(PROFILES), PlanReviewStage.RUNNING, heads, (API,), f"lease-{number}")
        self._submit(PlanReviewCalled(PLAN, PROFILES[0], review, ()))
        self._start_if_booked("plan review", review.profile, review.name, PLAN)

    def _tell_cost(self, agent, *, has_ended=False):
        is_told = agent.tells_cost != "never" if has_ended else agent.tells_cost == "always" and not agent.estimate
        return agent.cost if is_told else None

    def _work(self, agent):
        agent.estimate = None
        self._report(agent)
        time_left = agent.most_time - agent.time
        cost_left = agent.most_cost - agent.cost
        if time_left <= 0 or cost_left <= 0:
            self._end(agent)
            return
        time = min(time_left, self._random.choice([2_000, 20_000, 2 * MINUTE]))
        self.now += time
        agent.time += time
        agent.cost += cost_left // self._random.choice([1, 3, 10, 30])
        self._report(agent)
        if agent.kind == "attempt" and agent.tells_cost == "always" and self._random.random() < 0.5:
            self._start_mend(agent)

    def _start_mend(self, agent):
        """Let ``agent`` run again. It reports no cost until its next step."""
        agent.estimate = max(agent.cost, min(2 * agent.cost, agent.most_cost))
        self._report(agent)

    def _report(self, agent):
        """Report the use of ``agent``. As in the handlers, only some reports reach the log."""
        booking = self._find_booking(agent)
        cost = self._tell_cost(agent)
        if agent.kind == "attempt":
            call = BeatCalled(
                agent.item, agent.profile, agent.name, agent.time, cost, estimated_cost=agent.estimate or UNSET
            )
            if _should_log_heartbeat(booking, apply_heartbeat(call, booking, self.state, self.now)):
                self._submit(call)
            self._read_allowance(agent)
        elif is_worth_logging(booking, agent.time, cost):
            self._submit(self._build_use_call(agent, has_ended=False))

    def _build_use_call(self, agent, *, has_ended):
        cost = self._tell_cost(agent, has_ended=has_ended)
        if author := agent.author:
            return ReviewUseCalled(agent.item, author.profile, author.name, agent.name, agent.time, cost, has_ended)
        return JobUseCalled(agent.profile, agent.name, agent.time, cost, has_ended)

    def report_end(self, agent):
        if agent.kind == "attempt":
            cost = self._tell_cost(agent, has_ended=True)
            call = EndCalled(agent.item, agent.profile, agent.name, AgentAttemptEnding.CRASHED, agent.time, cost)
        else:
            call = self._build_use_call(agent, has_ended=True)
        self._submit_end(call)

    def _end(self, agent):
        self.report_end(agent)
        self._note_end(agent)
        if agent.author:
            self._read_allowance(agent.author)

    def end_as_lost(self, agent):
        """End ``agent`` with the call of the watcher. A review ends with its attempt."""
        agent = agent.author or agent
        if agent.kind == "attempt":
            call = build_vanished_end_call(agent.profile, self._find_booking(agent), self.now)
        else:
            call = build_lost_job_call(find_job_booking(agent.name, self.state), self.now)
        self._submit_end(call)
        for lost in filter(None, (agent, self.find_review(agent))):
            lost.is_killed = True
            self._note_end(lost)
            if lost.kind != "attempt":  # Its runner may have slept, and report the end when it wakes.
                self._old_calls.append(self._build_use_call(lost, has_ended=True))

    def _note_end(self, agent):
        self.running.remove(agent)
        self.ended.append(agent)
        self.seen[agent.kind, "lost" if agent.is_killed else "reported"] += bool(agent.time)
        self.seen["mend", "lost" if agent.is_killed else "reported"] += bool(agent.estimate)
