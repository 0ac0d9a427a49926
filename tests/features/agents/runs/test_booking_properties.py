"""For any mix of attempts, reviews and jobs, each agent is charged once, and no limit is exceeded."""

from collections import Counter
from functools import partial

import pytest

from bot.features.agents.runs.bookings.limits import list_running_bookings
from bot.state.feature_tables.accounts import get_profile_account, list_job_bookings
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.bookings import Usage
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS
from bot.state.feature_tables.planning_usage import PLANNING_USAGE
from tests.features.agents.runs.metered_day import AUTHORS, MINUTE, PLAN, PROFILES, MeteredDay

pytestmark = pytest.mark.guard
SEEDS = range(30)
STEPS = 120


def read_totals(state):
    """Return each total that agents are charged to."""
    runs = AGENT_RUNS.of(state)
    review = PLAN_REVIEWS.of(state).get(PLAN)
    totals = {profile: get_profile_account(profile, state).today for profile in PROFILES}
    totals |= {item: runs[item].total if item in runs else Usage() for item in AUTHORS}
    totals["job"] = PLANNING_USAGE.of(state).get(PLAN, Usage())
    totals["plan review"] = review.total if review else Usage()
    return totals


def list_charged_to(total, agents):
    return [agent for agent in agents if total in (agent.profile, agent.kind, agent.item)]


def compute_due_cost(agent):
    """Return the cost of ``agent``, or its estimate or its allowance if it ran and the log never learns it."""
    if agent.is_killed and agent.estimate:
        return agent.estimate
    is_unknown = agent.tells_cost == "never" or (agent.is_killed and agent.tells_cost == "at the end")
    return agent.largest_allowance if agent.time and is_unknown else agent.cost


def bound_unlogged_cost(agents):
    """Return how much of their cost the log may lack, since it skips the small steps of an attempt."""
    return sum(agent.largest_allowance // 20 for agent in agents if agent.kind == "attempt" and agent.is_killed)


def check_charges(before, after, ended):
    """Check that each total has grown by what the agents in ``ended`` have used, and by nothing else."""
    for total in after:
        agents = list_charged_to(total, ended)
        time = sum(agent.time for agent in agents)
        cost = sum(map(compute_due_cost, agents))
        most_estimated_time = sum(MINUTE for agent in agents if agent.is_killed and agent.time)
        assert time <= after[total].time - before[total].time <= time + most_estimated_time, total
        assert cost - bound_unlogged_cost(agents) <= after[total].cost - before[total].cost <= cost, total


def sum_promises(day, profile):
    """Return what the agents of ``profile`` will have used today if each running one uses all that it may."""
    promised = sum_use(list_charged_to(profile, day.ended))
    for agent in list_charged_to(profile, day.running):
        if agent.author and agent.author.profile == profile:
            continue  # It is counted with its author, who rests meanwhile.
        review = day.find_review(agent)
        time, cost = (review.most_time, review.most_cost) if review and review.profile == profile else (0, 0)
        promised += Usage(time=max(agent.most_time, agent.time + time), cost=max(agent.most_cost, agent.cost + cost))
    return promised


def sum_use(agents):
    return sum((Usage(time=agent.time, cost=agent.cost) for agent in agents), Usage())


def check_limits(day):
    for profile, limits in day.limits.items():
        ended = list_charged_to(profile, day.ended)
        promised = sum_promises(day, profile)
        assert promised.time <= limits["daily_minutes"], profile
        assert promised.cost <= limits["daily_dollars"] + bound_unlogged_cost(ended), profile
        started = [*(agent for agent in ended if agent.time), *list_charged_to(profile, day.running)]
        assert sum(agent.kind in ("attempt", "job") for agent in started) <= limits["daily_attempts"], profile
    for item, author in AUTHORS.items():
        agents = list_charged_to(item, (*day.ended, *day.running))
        used = sum_use(agents)
        assert used.time <= day.limits[author]["minutes"], item
        assert used.cost <= day.limits[author]["dollars"] + bound_unlogged_cost(agents), item


def take_checked_step(day, step):
    before = read_totals(day.state)
    ended_count = len(day.ended)
    step()
    check_charges(before, read_totals(day.state), day.ended[ended_count:])
    check_limits(day)


@pytest.mark.parametrize("seed", SEEDS)
def test_each_agent_is_charged_once_and_no_limit_is_exceeded_despite_kills_and_repeated_calls(seed):
    day = MeteredDay(seed)
    for _ in range(STEPS):
        take_checked_step(day, day.take_step)
    while day.running:
        take_checked_step(day, partial(day.end_as_lost, day.running[0]))
    assert list_running_bookings(day.state) == list_job_bookings(day.state) == []

    # The runners of the lost attempts come back, and tell what these have really cost.
    for agent in day.ended:
        if agent.kind == "attempt" and agent.is_killed:
            agent.is_killed = False
            day.report_end(agent)

    for name, total in read_totals(day.state).items():
        assert total.cost == sum(map(compute_due_cost, list_charged_to(name, day.ended))), name


def test_seeds_bring_each_kind_of_agent_to_each_kind_of_end():
    seen = Counter()
    for seed in SEEDS:
        day = MeteredDay(seed)
        for _ in range(STEPS):
            day.take_step()
        seen += day.seen
    assert len(seen) == 10
    assert min(seen.values()) >= 3
