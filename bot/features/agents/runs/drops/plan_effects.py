"""Finds what dropping a whole plan would do. Its coroutines raise Outage."""

from collections.abc import Awaitable, Callable, Collection, Iterator, Sequence

from bot.basics.errors import Outage
from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, ItemKind, ItemState, RepoId
from bot.features.agents.runs.drops.facts import DropEffects, DroppedPart, DropRefusal, PlanEffects
from bot.features.agents.split_drafts.facts import SPLITS
from bot.features.pulls.merging.observed.dropped_work import list_stated_issues
from bot.features.pulls.merging.remote.remote_repository import fetch_pull
from bot.features.pulls.merging.request.dependencies import list_issues_of_pull
from bot.github.pulls import Send
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import TERMINAL_HOLDER, find_closing_items
from bot.state.feature_tables.landings import LANDINGS
from bot.state.feature_tables.repairs import get_repair_state, is_agent_pull, is_persons_pull
from bot.state.feature_tables.shared_runs import find_joined_pull, has_state
from bot.state.model import State
from bot.work.graph import find_reachable
from bot.work.plan import is_pull_request
from bot.work.status import WorkModel

RightsLookup = Callable[[Sequence[RepoId]], Awaitable[Collection[RepoId]]]
"""Returns those of the repositories in which a person may write."""


def is_whole_plan(issue: IssueId, work: WorkModel) -> bool:
    """Return whether ``issue`` has an open issue as a part, or was split into issues that a person has not undone."""
    state = work.state
    split = SPLITS.of(state).get(issue)
    if split and split.parts and not split.undone:
        return True
    parts = (part for part in work.find_parts(issue) if has_state(part, ItemState.OPEN, state))
    return any(state.items[part].kind is ItemKind.ISSUE for part in parts)


def can_be_closed(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is open on GitHub, in a repository where ecos can write."""
    repository = state.repositories.get(item.repo)
    if repository is None or repository.installation is None or repository.snapshot.archived:
        return False
    return has_state(item, ItemState.OPEN, state)


def list_pulls_of_runners(issue: IssueId, state: State) -> set[IssueId]:
    """List the pull requests that runners have reported for ``issue``. ecos may not have read them yet."""
    run = AGENT_RUNS.of(state).get(issue)
    reported = filter(None, (run.pull if run else None, find_joined_pull(issue, state)))
    return {pull for pull in reported if not is_persons_pull(pull, state)}


async def fetch_plan_effects(plan: IssueId, work: WorkModel, send: Send) -> DropEffects:
    """Return what dropping ``plan`` would do to the work that ``work`` sees, or why it is refused."""
    state = work.state
    issues = {plan, *_list_stated_parts(plan, work)}
    merged = set[IssueId]()
    of_people = set[IssueId]()
    closed_after: dict[IssueId, IssueId] = {}
    for issue in sorted(issues):
        for pull in sorted(_list_pulls(issue, work)):
            pull_state = await _fetch_pull_state(pull, state, send)
            if pull_state is ItemState.MERGED and pull in find_closing_items(issue, state):
                merged.add(issue)
            if pull_state is not ItemState.OPEN:
                continue
            if not _is_made_for_ecos(pull, issue, state):
                of_people.add(pull)
            elif _has_other_work(pull, issues, plan, work):
                return DropEffects(plan, DropRefusal.PLAN, pull)
            else:
                closed_after[pull] = issue
    open_issues = sorted(issue for issue in issues - merged - {plan} if can_be_closed(issue, state))
    pulls_by_issue: dict[IssueId, list[IssueId]] = {issue: [] for issue in (*open_issues, plan)}
    for pull, issue in closed_after.items():
        pulls_by_issue[issue if issue in pulls_by_issue else plan].append(pull)
    waiting = {item for issue in pulls_by_issue for item in work.list_items_blocked_by(issue)}
    return DropEffects(
        item=plan,
        pulls_to_close=tuple(pulls_by_issue[plan]),
        waiting_for_it=tuple(sorted(item for item in waiting - issues if not is_pull_request(item, work))),
        plan=PlanEffects(
            parts=tuple(DroppedPart(issue, tuple(pulls_by_issue[issue])) for issue in open_issues),
            pulls_of_people=tuple(sorted(of_people - closed_after.keys())),
            filing_in=_list_repos_of_filing(plan, state),
        ),
    )


async def check_rights(effects: DropEffects, state: State, list_writable: RightsLookup) -> DropEffects:
    """Return ``effects`` with the repositories of its plan's work in which the person may not write."""
    if effects.plan is None:
        return effects
    items = (*(part.issue for part in effects.plan.parts), *effects.list_all_pulls_to_close())
    repos = sorted({*(item.repo for item in items), *effects.plan.filing_in}.intersection(state.repositories))
    writable = await list_writable(repos)
    return replace(effects, plan=replace(effects.plan, forbidden=tuple(repo for repo in repos if repo not in writable)))


def _list_stated_parts(plan: IssueId, work: WorkModel) -> Iterator[IssueId]:
    """Yield the issues in ``plan`` at any depth. What is only inferred to be a part is never closed."""

    def list_direct_parts(whole: IssueId) -> Iterator[IssueId]:
        known = (part for part in work.find_parts(whole) if part in work.state.items)
        return (part for part in known if not is_pull_request(part, work) and whole in work.find_stated_parents(part))

    yield from find_reachable(plan, list_direct_parts)


def _list_pulls(issue: IssueId, work: WorkModel) -> set[IssueId]:
    """List the pull requests that have work of ``issue``, except those in archived repositories."""
    state = work.state
    linked = (*work.get_neighbours(issue).closing_or_implementing_items, *work.find_parts(issue))
    pulls = {item for item in linked if is_pull_request(item, work)} | list_pulls_of_runners(issue, state)
    repositories = state.repositories
    return {pull for pull in pulls if work.sees(pull.repo) and not repositories[pull.repo].snapshot.archived}


async def _fetch_pull_state(pull: IssueId, state: State, send: Send) -> ItemState | None:
    """Return the state of ``pull``, or None if it is gone. It may have been merged since ecos read it."""
    snapshot = state.items.get(pull)
    if pull in LANDINGS.of(state):
        return ItemState.MERGED
    if snapshot and snapshot.state is not ItemState.OPEN:
        return snapshot.state
    try:
        shown = await fetch_pull(pull, state, send)
    except Outage:  # One failing repository must not keep a person from giving up all others.
        return ItemState.OPEN
    if shown is None:
        return None
    if shown.merged_at:
        return ItemState.MERGED
    return ItemState.OPEN if shown.state == "open" else ItemState.CLOSED


def _is_made_for_ecos(pull: IssueId, issue: IssueId, state: State) -> bool:
    """Return whether an agent or a script has made the open ``pull``. It may be in a person's name."""
    if get_repair_state(pull, state).maker == TERMINAL_HOLDER.agent:
        return False
    return is_agent_pull(pull, state) or pull in list_pulls_of_runners(issue, state)


def _has_other_work(pull: IssueId, issues: set[IssueId], plan: IssueId, work: WorkModel) -> bool:
    """Return whether ``pull`` has work of another than ``issues``. To implement a plan above them is none."""
    wholes = set(work.find_ancestors(plan)) - list_issues_of_pull(pull, work.state)
    return not list_stated_issues(pull, work.state) <= issues | wholes


def _list_repos_of_filing(plan: IssueId, state: State) -> tuple[RepoId, ...]:
    split = SPLITS.of(state).get(plan)
    if split is None or split.undone or not split.underway:
        return ()
    return tuple(sorted({part.repo for part in split.parts if not part.is_left_out}))
