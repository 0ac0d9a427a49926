"""Records the newest workflow runs, checks and statuses of bases, default branches and heads of pull requests.

Runs may arrive in any order, so passed runs are kept too: they override an older failed run that arrives
later.
"""

from collections.abc import Iterable, Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import DAY, Duration, Index, Instant, IssueId, ItemKind, ItemState, RepoId
from bot.features.pulls.ci.base_comparison import compare_with_base, list_base_runs, rank_run
from bot.features.pulls.ci.examination import RunExamined, examine_run
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.incoming_text import get_ordering_item
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import Fact, PullHeadObserved
from bot.record.inbound import CiRunEnded, CommentWritten, FeatureInbound, Inbound, ItemWritten, RunSnapshot
from bot.record.kind import kind
from bot.record.log_text import LogFormatter
from bot.state import keys
from bot.state.feature_tables.branches import goes_into_side_branch, list_base_pulls
from bot.state.feature_tables.ci_runs import (
    CI_RUNS,
    RunObserved,
    WorkflowSkipsPulls,
    WorkflowStopped,
    make_repository_item_id,
)
from bot.state.feature_tables.claims import list_issues_closed_by
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, find_last_dependency_merge_time, list_needed_pulls
from bot.state.fold.facts import fold
from bot.state.model import State

UNUSED_WORKFLOW_AGE = Duration(35 * DAY)
"""A workflow or check counts as removed if it has not run on the default branch for this long, while others have.

``stopped_workflows`` usually finds out sooner.
"""
MAX_UNMATCHED_RUNS_PER_REPO = 100
"""The maximum number of runs that a repository keeps for commits which belong to no known pull request."""


@kind("runs-outdated")
class RunsOutdated(Fact):
    """The fact that the stored CI runs of the pull request ``item`` no longer count.

    The pull request has a newer commit, or is closed.
    """

    item: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Move the outdated runs of a pull request to the entry of its repository.

        They are kept since the pull request may be reopened, or get that commit back.
        """
        for run in CI_RUNS.of(branch).get(self.item, ()):
            if not run.on_default:
                _store_run(branch, RunObserved(make_repository_item_id(self.item.repo), run), None, now)
        CI_RUNS.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        return f"earlier workflow runs for {log.format_item(self.item)} no longer count"


@kind("base-failure-outdated")
class BaseFailureOutdated(Fact):
    """The fact that a failed run on the default branch no longer counts at ``item``, since its workflow has stopped."""

    item: IssueId
    """A pull request or, with the number 0, a repository."""
    run: int

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Drop a failed run of the default branch, and blame no other run on it any longer."""
        kept_runs = []
        for run in CI_RUNS.of(branch).get(self.item, ()):
            if run.base_failure and run.base_failure.id == self.run:
                kept_runs.append(replace(run, base_failure=None, base_fix=None))
            elif run.id != self.run:
                kept_runs.append(run)
        if kept_runs:
            CI_RUNS.put(branch, self.item, tuple(kept_runs), index)
        else:
            CI_RUNS.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the failure of the run {self.run} no longer counts"


@kind("results-due")
class ResultsDue(FeatureInbound):
    """The inbound that says that the pull request ``item`` lacks CI results which are stored elsewhere.

    They are results for its commit, or for its base.
    """

    item: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"there are newer results of CI for {log.format_item(self.item)}"


def _store_run(branch: State, fact: RunObserved, index: Index | None, now: Instant) -> None:
    """Store a CI run in place of the older one of its workflow, and drop the runs that no longer count."""
    item = fact.item
    run = fact.run
    stored_runs = CI_RUNS.of(branch).get(item, ())
    if any(_is_doubted_predecessor(other, run) for other in stored_runs):
        run = replace(run, was_doubted=True)
    newest = [run, *(other for other in stored_runs if _build_workflow_key(other) != _build_workflow_key(run))]
    if item.number:
        newest = [other for other in newest if other.commit == run.commit]
    else:
        on_default = [other for other in newest if other.on_default]
        last_run_at = {other.branch: other.at for other in sorted(on_default, key=lambda run: run.at)}
        unmatched = sorted((other for other in newest if not other.on_default), key=lambda run: run.at)
        newest = [
            *(other for other in on_default if other.at > last_run_at[other.branch] - UNUSED_WORKFLOW_AGE),
            *unmatched[-MAX_UNMATCHED_RUNS_PER_REPO:],
        ]
    CI_RUNS.put(branch, item, tuple(sorted(newest, key=_build_workflow_key)), index)


def _is_doubted_predecessor(earlier: RunSnapshot, run: RunSnapshot) -> bool:
    """Return whether ``run`` follows ``earlier`` on the same commit, after an agent has found nothing to fix."""
    return (
        bool(earlier.doubted_at or earlier.was_doubted)
        and earlier.commit == run.commit
        and _build_workflow_key(earlier) == _build_workflow_key(run)
        and rank_run(earlier) < rank_run(run)
    )


def record_results(inbound: Inbound, situation: Situation) -> Decision:
    """Record a CI run that is the newest of its workflow, and keep the stored runs of a pull request up to date.

    When a pull request gets a new commit, the runs on the previous one are dropped.
    """
    if isinstance(inbound, CiRunEnded):
        examined = situation.observed.details.get(RunExamined)
        run = examined.run if examined else inbound.run
        return Decision(tuple(_build_run_facts(run, inbound, situation.known))) if run else EMPTY_DECISION
    if isinstance(inbound, WorkflowStopped):
        return Decision((BaseFailureOutdated(inbound.item, inbound.run),))
    if isinstance(inbound, WorkflowSkipsPulls):
        runs = (run for run in CI_RUNS.of(situation.known).get(inbound.item, ()) if run.id == inbound.run)
        return Decision(tuple(RunObserved(inbound.item, replace(run, skips_pulls=True)) for run in runs))
    if isinstance(inbound, CommentWritten) and inbound.item.kind is ItemKind.ISSUE:
        return EMPTY_DECISION
    item = get_ordering_item(inbound)
    if item is None or item == make_repository_item_id(item.repo):
        return EMPTY_DECISION
    facts = build_result_update_facts(item, situation.known)
    return Decision(facts) if facts else EMPTY_DECISION


def _build_run_facts(run: RunSnapshot, event: CiRunEnded, state: State) -> Iterator[Fact]:
    """Yield the facts that store ``run`` at each pull request or repository that it belongs to, if it is newer."""
    for item in _find_run_owners(replace(event, run=run), state):
        if item in state.items and item not in state.head_commits:
            yield PullHeadObserved(item, run.commit)
        if _is_newest_of_workflow(run, CI_RUNS.of(state).get(item, ())):
            yield RunObserved(item, _compare_with_base_of_pull(run, item, state) if item.number else run)


def build_result_update_facts(pull: IssueId, state: State) -> tuple[Fact, ...]:
    """Return the facts that bring the results of ``pull`` up to date with its newest commit and its base."""
    table = CI_RUNS.of(state)
    head = state.head_commits.get(pull)
    stored = table.get(pull, ())
    facts: list[Fact] = []
    if stored and stored[0].commit != head:
        facts.append(RunsOutdated(pull))
        stored = ()
    if head is None:
        return tuple(facts)
    runs = {_build_workflow_key(run): run for run in stored}
    for owner in (make_repository_item_id(pull.repo), *_find_pulls_with_head(pull.repo, head, state)):
        for run in table.get(owner, ()):
            if run.commit == head and _is_newest_of_workflow(run, runs.values()):
                runs[_build_workflow_key(run)] = _compare_with_base_of_pull(run, pull, state)
    base_runs = list_base_runs(pull, state)
    compared = (compare_with_base(_add_dependency_merge_time(run, pull, state), base_runs) for run in runs.values())
    return (*facts, *(RunObserved(pull, run) for run in compared if run not in stored))


def _compare_with_base_of_pull(run: RunSnapshot, pull: IssueId, state: State) -> RunSnapshot:
    """Return ``run``, which is new for ``pull``, compared with the base branch of ``pull``.

    Until now it has only been compared with the repository's base or default branch.
    """
    if goes_into_side_branch(pull, state):
        run = replace(run, base_failure=None, base_fix=None)
    return compare_with_base(_add_dependency_merge_time(run, pull, state), list_base_runs(pull, state))


def _add_dependency_merge_time(run: RunSnapshot, pull: IssueId, state: State) -> RunSnapshot:
    """Return a failed ``run`` with the time at which the last pull request that ``pull`` builds on was merged."""
    return replace(run, basis=find_last_dependency_merge_time(pull, state)) if run.failed else run


def _is_newest_of_workflow(run: RunSnapshot, stored_runs: Iterable[RunSnapshot]) -> bool:
    return all(
        rank_run(other) < rank_run(run)
        for other in stored_runs
        if _build_workflow_key(other) == _build_workflow_key(run)
    )


def _find_pulls_with_head(repo: RepoId, commit: str, state: State) -> list[IssueId]:
    """Return the open pull requests of ``repo`` whose newest commit is ``commit``."""
    heads = state.head_commits.items()
    return sorted(pull for pull, head in heads if head == commit and pull.repo == repo)


def _find_run_owners(event: CiRunEnded, state: State) -> list[IssueId]:
    """Return the keys under which a CI run is stored: the pull requests whose newest commit it ran on.

    The repository's own key is added if there are none, or if the run is on the default branch. Pull requests
    from forks are found by their commit alone. GitHub names the others, whose newest commit may be unknown.
    """
    if event.source.repository is None:
        return []
    repo = event.source.repository.id
    pulls = _find_pulls_with_head(repo, event.run.commit, state)
    for pull in (IssueId(repo, number) for number in event.pulls):
        item = state.items.get(pull)
        if pull not in state.head_commits and item is not None and item.state is ItemState.OPEN:
            pulls.append(pull)
    return pulls if pulls and not event.run.on_default else [*pulls, make_repository_item_id(repo)]


def _build_workflow_key(run: RunSnapshot) -> tuple[int, bool, str]:
    """Return the key that groups CI runs, such that only the newest run of each group counts.

    One commit may have separate runs for the push and for the pull request.
    """
    return run.workflow, run.of_pull, run.branch if run.on_default else run.commit


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    """Return the state keys that a decision about CI results reads."""
    items: list[IssueId] = []
    match inbound:
        case CiRunEnded():
            for owner in _find_run_owners(inbound, state):
                items += owner, make_repository_item_id(owner.repo), *list_base_pulls(owner, state)
        case ItemWritten(item=item, head=str(head)) if state.head_commits.get(item.id) != head:
            items.append(make_repository_item_id(item.id.repo))
        case ResultsDue(pull):
            same_head = _find_pulls_with_head(pull.repo, state.head_commits.get(pull, ""), state)
            items += make_repository_item_id(pull.repo), *same_head, *list_base_pulls(pull, state)
        case WorkflowStopped(owner) | WorkflowSkipsPulls(owner):
            items.append(owner)
        case _:
            pass
    if SHARED_RUN_MEMBERS.of(state):  # Only pull requests of shared runs build on others.
        for pull in filter(None, (get_ordering_item(inbound), *items)):
            if needed_pulls := list_needed_pulls(pull, state):
                items += *needed_pulls, *list_issues_closed_by(pull, state)
    return map(keys.make_item_key, items)


NEEDS = DecisionNeeds(_list_read_keys, ask=examine_run)


@fold.register
def _fold_run_observed(fact: RunObserved, branch: State, index: Index, now: Instant) -> None:
    _store_run(branch, fact, index, now)
