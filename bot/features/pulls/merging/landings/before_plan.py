"""Finds the commits that the base branches had before a plan's merges. Its coroutines raise Outage."""

from bot.basics.record import replace
from bot.basics.vocabulary import Index, IssueId, ItemState, RepoId
from bot.features.pulls.merging.landings.landing_inspection import inspect_landing
from bot.features.pulls.merging.request.candidate import MergeCandidate
from bot.features.pulls.merging.request.dependencies import select_prerequisites
from bot.features.pulls.merging.request.facts import RESULT_RETENTION
from bot.github.pulls import Send
from bot.orchestrator.say.dependency_report import list_dependencies
from bot.state.feature_tables.landings import LANDINGS, BranchObservation, Landing
from bot.state.feature_tables.shared_runs import has_state


async def fetch_commits_before_plan(candidate: MergeCandidate, send: Send) -> tuple[tuple[RepoId, str], ...]:
    """Fetch what each base branch was at before it got the candidate's dependencies or the rest of its plan."""
    pull = candidate.requested.pull
    landings = await _fetch_unwatched_landings(candidate, send)
    landings.update(LANDINGS.of(candidate.audience.state))
    oldest_first = sorted(landings, key=lambda merged: (landings[merged].at, landings[merged].entry))
    needed = select_prerequisites(pull, oldest_first, candidate.audience)
    commits: dict[RepoId, str] = {}
    for merged in oldest_first:
        landing = landings[merged]
        commit = landing.observation.landed_on or landing.judged_base
        if commit and (merged in needed or pull in landing.others):
            commits.setdefault(merged.repo, commit)
    return tuple(commits.items())


async def _fetch_unwatched_landings(candidate: MergeCandidate, send: Send) -> dict[IssueId, Landing]:
    """Fetch where those dependencies have landed that somebody has recently merged by hand."""
    audience = candidate.audience
    state = audience.state
    merged_pulls = {
        item
        for need in list_dependencies(candidate.requested.pull, audience)
        for item in (need.item, *audience.work.get_neighbours(need.item).closed_by)
        if has_state(item, ItemState.MERGED, state) and item not in LANDINGS.of(state)
    }
    landings = {}
    for pull in sorted(merged_pulls):
        landing = Landing(state.in_state_since.get(pull, candidate.now), Index(0), BranchObservation())
        if candidate.now < landing.at + RESULT_RETENTION:
            observation = await inspect_landing(pull, landing, state, send, candidate.now)
            landings[pull] = replace(landing, observation=observation)
    return landings
