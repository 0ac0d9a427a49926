"""Finds which of a runner's profiles has the turn at an issue: its own, or a fallback."""

from collections.abc import Sequence

from bot.basics.vocabulary import IssueId
from bot.features.agents.claims.of_repairs.rules import may_take_repair
from bot.features.agents.runs.facts import prepare_run
from bot.features.agents.runs.fallbacks import can_run_soon, choose_profile
from bot.features.agents.runs.turns.live_facts import Runner
from bot.features.agents.runs.turns.start import StartChecker
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import ClaimHolder


def choose_in_chain(chain: Sequence[StartChecker], issue: IssueId, pull: IssueId | None) -> Runner:
    """Return the member of ``chain`` that takes ``issue`` next. ``pull`` is the pull request to repair."""
    state = chain[0].budget.state
    now = chain[0].budget.now
    run = AGENT_RUNS.of(state).get(issue)
    # A person's answer renews all limits, so the work begins again with the first profile.
    if len(chain) == 1 or run is None or run.need:
        return chain[0].runner
    checkers = {checker.runner.profile: checker for checker in chain}

    def can_work(profile: str) -> bool:
        checker = checkers[profile]
        if not checker.runner.works_in(issue.repo) or checker.eligibility.find_obstacle(issue):
            return False
        if pull and not may_take_repair(ClaimHolder(profile), issue, pull, state, now):
            return False
        return can_run_soon(checker.budget, checker.runner.name)

    budgets = [checker.budget for checker in chain]
    chosen = choose_profile(prepare_run(issue, pull, state, now), budgets, can_work, is_repair=bool(pull))
    return checkers[chosen].runner
