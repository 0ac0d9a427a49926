"""Polls check runs and commit statuses, which GitHub lists only for one commit at a time.

Only those that ecos shows or acts on are read: of linked pull requests, and of default branches with work of a plan or
of agents. When a job of GitHub Actions has changed there, the commit's workflow runs are read too: the repository's
list does not show that a run far down was repeated.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any, NamedTuple, TypeVar

from bot.features.polling import webhooks
from bot.features.polling.repository import RepositoryPoll
from bot.features.polling.webhooks import Hook
from bot.frozen import dataclass, field
from bot.github import ci, reader
from bot.github.changes import ChangeList, Listed
from bot.github.objects import instant
from bot.github.port import Answer, Call
from bot.orchestrator.runtime.limits import PollingSettings
from bot.orchestrator.say.audience import get_other_end
from bot.orchestrator.sync.import_piece import RepositoryImport
from bot.state.feature_tables.repairs import REPAIRS, is_agent_pull
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.vocabulary import DAY, Instant, RepoId

T = TypeVar("T")
Result = ci.Check | ci.Status | ci.WorkflowRun
SLOWING = 10
"""A commit is read again after this fraction of the time for which nothing has changed there."""
FAIR_TURN = 3
"""In one of so many turns, the commits of agents have no priority."""


class Target(NamedTuple):
    """``commit`` is empty for the default branch."""

    repo: RepoId
    commit: str


@dataclass(slots=True)
class _Watch:
    """``changed``: when its results last changed. ``etags``: by the name of the list."""

    asked: Instant = Instant(0)
    changed: Instant = Instant(0)
    etags: dict[str, str] = field(default_factory=dict)
    runs_on: str = ""
    """The commit whose workflow runs are read until all of them have ended."""
    jobs: frozenset[tuple[int, str | None]] = frozenset()
    """The ids and conclusions of the jobs of GitHub Actions, as last read."""

    def note_jobs(self, checks: list[ci.Check]) -> None:
        """Have the workflow runs read if one of their jobs has changed."""
        jobs = frozenset((check.id, check.conclusion) for check in checks)
        if checks and jobs != self.jobs:
            self.jobs = jobs
            self.runs_on = checks[0].head_sha
            self.etags.pop(ci.ENDED_RUNS.name, None)


class ResultPoll:
    """``_refused``: until when a list of a repository is not asked for."""

    def __init__(self) -> None:
        self._watches: dict[Target, _Watch] = {}
        self._refused: dict[tuple[RepoId, str], Instant] = {}
        self._turn = 0

    def polled(self) -> Iterator[Instant]:
        """When each commit was last read."""
        return (watch.asked for watch in self._watches.values())

    def due(
        self,
        state: State,
        polls: Mapping[RepoId, RepositoryPoll],
        pace: PollingSettings,
        now: Instant,
    ) -> Target | None:
        """The one that has waited longest; those of agents first, but not always, or the others would starve."""
        self._turn += 1
        is_fair_turn = self._turn % FAIR_TURN == 0
        watches = dict[Target, _Watch]()
        due = []
        for target, changed, urgent in _targets(state, polls):
            watch = watches[target] = self._watches.get(target) or _Watch()
            quiet = (now - max(changed, watch.changed)) // SLOWING
            at = watch.asked + min(max(quiet, 2 * pace.active), pace.quiet_others)
            if at <= now or now < watch.asked:
                due.append((is_fair_turn or not urgent, at, target))
        self._watches = watches
        return min(due)[-1] if due else None

    async def read(self, work: RepositoryImport, poll: RepositoryPoll, target: Target) -> None:
        """Raises Outage."""
        watch = self._watches[target]
        now = work.context.now
        ref = target.commit or reader.segment(poll.default_branch)
        watch.asked = now
        await self._read_list(work, poll, target, ci.statuses_of(ref))
        checks = await self._read_list(work, poll, target, ci.checks_of(ref))
        watch.note_jobs([check for check in checks or () if check.app and check.app.is_actions])
        if now < self._refused.get((target.repo, ci.checks_of(ref).name), 0):
            # A fine-grained token may read no check runs. The workflow runs are asked for in their place.
            listing = ci.runs_of(ref) if target.commit else ci.runs_on_branch(poll.default_branch)
            await self._read_list(work, poll, target, listing)
        elif watch.runs_on:
            runs = await self._read_list(work, poll, target, ci.runs_of(watch.runs_on))
            if runs is not None and all(run.conclusion for run in runs):
                watch.runs_on = ""

    async def _read_list(
        self, work: RepositoryImport, poll: RepositoryPoll, target: Target, kind: ChangeList[T]
    ) -> list[T] | None:
        """Log the results in a list. Return its entries; ``None`` if it is unchanged or not shown."""
        if work.context.now < self._refused.get((target.repo, kind.name), 0):
            return None
        try:
            return await self._read_pages(work, poll, target, kind)
        except reader.NotOffered as refusal:
            self._refused[target.repo, kind.name] = Instant(work.context.now + DAY)
            what = f"polling of {kind.name} for {work.repository.snapshot.name.owner}"
            work.context.notices.note(what, str(refusal))
            return None

    async def _read_pages(
        self, work: RepositoryImport, poll: RepositoryPoll, target: Target, kind: ChangeList[Any]
    ) -> list[Any] | None:
        """Only a list with one page keeps its ETag. That of a branch's runs is cut after its first page."""
        watch = self._watches[target]
        branch = "" if target.commit else poll.default_branch
        known = watch.etags.get(kind.name, "")
        first = kind.call(work.installation, work.repository.snapshot.name)
        is_endless = "branch" in dict(kind.query)
        call: Call | None = replace(first, etag=known)
        entries = list[Listed[Any]]()
        hooks = list[Hook]()
        etags = []
        while call is not None:
            answer = reader.spoken(await work.send_request(call), kind.name)
            if answer.status in (304, 404, 409, 422):  # unchanged, or there is no such commit
                return None
            page = kind.page(answer)
            entries += page
            hooks += (_hook(entry, answer, branch) for entry in _select_results(page))
            etags.append(answer.headers.get("etag", ""))
            call = None if is_endless else reader.next_page(first, answer)
        await poll.log(work, hooks)
        watch.etags[kind.name] = etags[0] if len(etags) == 1 else ""
        if known:
            watch.changed = work.context.now
        return [entry.read for entry in entries]


def _targets(
    state: State, polls: Mapping[RepoId, RepositoryPoll]
) -> Iterator[tuple[Target, Instant, bool]]:
    """Each with the time of its last change, and whether it is an agent's."""
    for pull, commit in state.heads.items():
        if pull.repo in polls and pull in state.links_of and pull in state.items:
            yield (
                Target(pull.repo, commit),
                state.items[pull].updated_at,
                is_agent_pull(pull, state),
            )
    links = (
        (link, master)
        for master in find_master_issues(state)
        for link in state.links_of.get(master, ())
    )
    repos = {get_other_end(*pair).repo for pair in links}
    repos.update(pull.repo for pull in REPAIRS.of(state) if is_agent_pull(pull, state))
    for repo in sorted(repos & polls.keys()):
        if polls[repo].default_branch:
            yield Target(repo, ""), polls[repo].changed, False


def _select_results(page: list[Listed[Result]]) -> Iterator[Listed[Result]]:
    """Select the entries that have ended, without workflow runs that a newer one on the page overrides."""
    decided = set[tuple[int, str]]()
    for entry in page:
        result = entry.read
        end = result.state if isinstance(result, ci.Status) else result.conclusion
        if not isinstance(result, ci.WorkflowRun):
            if end in ci.FAILED:
                yield entry
        elif end is not None and (result.workflow_id, result.event) not in decided:
            yield entry
            if end in ci.FAILED:
                decided.add((result.workflow_id, result.event))


def _hook(entry: Listed[Result], page: Answer, branch: str) -> Hook:
    """``branch``: the one whose newest commit it is, if that is the default branch."""
    result = entry.read
    if isinstance(result, ci.WorkflowRun):
        return webhooks.run(Listed(result, entry.json))
    # A result of a pull request's commit is news again when that commit becomes the default branch.
    where = "/default" if branch else ""
    if isinstance(result, ci.Status):
        commit = {"sha": page.body.get("sha")}
        branches = [{"name": branch, "commit": commit}] if branch else []
        payload = entry.json | commit | {"branches": branches, "sender": None}
        return Hook(f"status/{result.id}{where}", instant(result.updated_at), "status", payload)
    at = instant(result.completed_at) if result.completed_at else Instant(0)
    check = entry.json | {"check_suite": {"head_branch": branch or None}}
    name = f"check/{result.id}@{at}/{result.conclusion}{where}"
    return Hook(name, at, "check_run", {"action": "completed", "check_run": check})
