"""The newest workflow runs, checks and statuses: on the default branch, and on the newest commit of each pull request.

Runs may arrive in any order, so passed runs are kept too: they override an older failed run that arrives later.
"""

from collections.abc import Iterable, Iterator

from bot.features.ci.base import compare_with_base, has_side_base, list_base_runs, rank_run
from bot.features.ci.examination import RunExamined, examine_failure
from bot.frozen import replace
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.incoming_text import get_ordering_item
from bot.orchestrator.inputs.needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import Fact, HeadObserved
from bot.record.inbound import (
    CommentWritten,
    FeatureInbound,
    Inbound,
    ItemWritten,
    RunSnapshot,
    WorkflowRan,
)
from bot.record.kind import kind
from bot.state import keys
from bot.state.feature_tables.branches import list_base_pulls
from bot.state.feature_tables.claims import list_issues_closed_by
from bot.state.feature_tables.joint_runs import (
    JOINT_RUN_MEMBERS,
    find_last_dependency_merge_time,
    list_needed_pulls,
)
from bot.state.feature_tables.runs import CI_RUNS, RunObserved, make_repository_item_id
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.vocabulary import DAY, Duration, Index, Instant, IssueId, ItemKind, ItemState, RepoId

UNUSED = Duration(35 * DAY)
"""A workflow that has not run on the default branch for this long, while others have, counts as removed."""
EARLY = 100
"""The most runs on commits of no known pull request that are kept per repository."""


@kind("runs-outdated")
class RunsOutdated(Fact):
    """The pull request ``item`` has a newer commit, or is closed."""

    item: IssueId


@kind("results-due")
class ResultsDue(FeatureInbound):
    """The pull request ``item`` lacks results that are known elsewhere: of its commit, or of its base."""

    item: IssueId


def _store_run(branch: State, fact: RunObserved, index: Index | None, now: Instant) -> None:
    item = fact.item
    run = fact.run
    known = CI_RUNS.of(branch).get(item, ())
    newest = [run, *(other for other in known if _line(other) != _line(run))]
    if item.number:
        newest = [other for other in newest if other.commit == run.commit]
    else:
        on_default = [other for other in newest if other.on_default]
        last = max((other.at for other in on_default), default=0)
        early = sorted((other for other in newest if not other.on_default), key=lambda run: run.at)
        newest = [*(other for other in on_default if other.at > last - UNUSED), *early[-EARLY:]]
    CI_RUNS.put(branch, item, tuple(sorted(newest, key=_line)), index)


def _drop_runs(branch: State, fact: RunsOutdated, index: Index, now: Instant) -> None:
    """Move the runs to the repository: the pull request may be reopened, or get that commit back."""
    for run in CI_RUNS.of(branch).get(fact.item, ()):
        if not run.on_default:
            _store_run(branch, RunObserved(make_repository_item_id(fact.item.repo), run), None, now)
    CI_RUNS.drop(branch, fact.item, index)


FOLDS = (Fold(RunObserved, _store_run), Fold(RunsOutdated, _drop_runs))


def record_results(inbound: Inbound, situation: Situation) -> Decision:
    """Note a run that is the newest of its workflow. At a new commit, drop the runs on the one before."""
    if isinstance(inbound, WorkflowRan):
        examined = situation.observed.details.get(RunExamined)
        run = examined.run if examined else inbound.run
        return Decision(tuple(_place_run(run, inbound, situation.known))) if run else EMPTY_DECISION
    if isinstance(inbound, CommentWritten) and inbound.item.kind is ItemKind.ISSUE:
        return EMPTY_DECISION
    item = get_ordering_item(inbound)
    facts = () if item is None else update_results(item, situation.known)
    return Decision(facts) if facts else EMPTY_DECISION


def _place_run(run: RunSnapshot, ran: WorkflowRan, state: State) -> Iterator[Fact]:
    for item in _find_places(ran, state):
        if item in state.items and item not in state.heads:
            yield HeadObserved(item, run.commit)
        if _is_newer(run, CI_RUNS.of(state).get(item, ())):
            yield RunObserved(item, _adapt_to_pull(run, item, state) if item.number else run)


def update_results(pull: IssueId, state: State) -> tuple[Fact, ...]:
    """Return the facts that bring the results of ``pull`` up to date with its newest commit and its base."""
    table = CI_RUNS.of(state)
    head = state.heads.get(pull)
    stored = table.get(pull, ())
    facts: list[Fact] = []
    if stored and stored[0].commit != head:
        facts.append(RunsOutdated(pull))
        stored = ()
    if head is None:
        return tuple(facts)
    runs = {_line(run): run for run in stored}
    for holder in (make_repository_item_id(pull.repo), *_find_pulls(pull.repo, head, state)):
        for run in table.get(holder, ()):
            if run.commit == head and _is_newer(run, runs.values()):
                runs[_line(run)] = _adapt_to_pull(run, pull, state)
    base_runs = list_base_runs(pull, state)
    compared = (
        compare_with_base(_note_basis(run, pull, state), base_runs) for run in runs.values()
    )
    return (*facts, *(RunObserved(pull, run) for run in compared if run not in stored))


def _adapt_to_pull(run: RunSnapshot, pull: IssueId, state: State) -> RunSnapshot:
    """Compare a run that is new for ``pull`` with its base. So far it was compared with the default branch."""
    if has_side_base(pull, state):
        run = replace(run, base_failure=None, base_fix=None)
    return compare_with_base(_note_basis(run, pull, state), list_base_runs(pull, state))


def _note_basis(run: RunSnapshot, pull: IssueId, state: State) -> RunSnapshot:
    """Note in a failure when the pull requests were merged that ``pull`` was built on."""
    return replace(run, basis=find_last_dependency_merge_time(pull, state)) if run.failed else run


def _is_newer(run: RunSnapshot, known: Iterable[RunSnapshot]) -> bool:
    return all(rank_run(other) < rank_run(run) for other in known if _line(other) == _line(run))


def _find_pulls(repo: RepoId, commit: str, state: State) -> list[IssueId]:
    """Find the open pull requests with this newest commit."""
    heads = state.heads.items()
    return sorted(pull for pull, head in heads if head == commit and pull.repo == repo)


def _find_places(ran: WorkflowRan, state: State) -> list[IssueId]:
    """The pull requests with this newest commit; the repository, if there are none or it is the default branch.

    Those from forks are found by commit alone. GitHub names the others, whose newest commit may be unknown.
    """
    if ran.source.repository is None:
        return []
    repo = ran.source.repository.id
    pulls = _find_pulls(repo, ran.run.commit, state)
    for pull in (IssueId(repo, number) for number in ran.pulls):
        item = state.items.get(pull)
        if pull not in state.heads and item is not None and item.state is ItemState.OPEN:
            pulls.append(pull)
    return pulls if pulls and not ran.run.on_default else [*pulls, make_repository_item_id(repo)]


def _line(run: RunSnapshot) -> tuple[int, bool, str]:
    """The key under which only the newest run counts. One commit may have runs for the push and the pull request."""
    return run.workflow, run.of_pull, "" if run.on_default else run.commit


def _list_keys(inbound: Inbound, state: State) -> Iterator[str]:
    read: list[IssueId] = []
    match inbound:
        case WorkflowRan():
            for place in _find_places(inbound, state):
                read += place, make_repository_item_id(place.repo), *list_base_pulls(place, state)
        case ItemWritten(item=item, head=str(head)) if state.heads.get(item.id) != head:
            read.append(make_repository_item_id(item.id.repo))
        case ResultsDue(pull):
            twins = _find_pulls(pull.repo, state.heads.get(pull, ""), state)
            read += make_repository_item_id(pull.repo), *twins, *list_base_pulls(pull, state)
        case _:
            pass
    if JOINT_RUN_MEMBERS.of(state):  # Only pull requests of joint runs build on others.
        for pull in filter(None, (get_ordering_item(inbound), *read)):
            if needed := list_needed_pulls(pull, state):
                read += *needed, *list_issues_closed_by(pull, state)
    return map(keys.make_item_key, read)


NEEDS = DecisionNeeds(_list_keys, ask=examine_failure)
