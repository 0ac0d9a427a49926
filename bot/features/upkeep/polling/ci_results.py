"""Polls check runs and commit statuses, which GitHub lists only for one commit at a time.

Only the results that ecos shows or acts on are read: those of linked pull requests, and those of the base and default
branches of repositories with work of a plan or of agents. When a job of GitHub Actions has changed there, the commit's
workflow runs are read too, since the repository's list does not show that a run far down was repeated.
While another CI fails on a default branch, the commits since then are read too, since a fix may report late.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from copy import replace
from typing import Any, NamedTuple

from msgspec import Struct, field

from bot.basics.vocabulary import DAY, Instant, RepoId
from bot.features.upkeep.polling import webhooks
from bot.features.upkeep.polling.repository import RepositoryPoll
from bot.features.upkeep.polling.webhooks import PolledWebhook
from bot.github import ci, reader
from bot.github.changes import ListEndpoint, ListEntry
from bot.github.files.comparison import CommitId
from bot.github.objects import to_instant
from bot.github.port import Call, GitHubAnswer
from bot.orchestrator.runtime.limits import PollingSettings
from bot.orchestrator.say.audience import get_other_end
from bot.orchestrator.sync.repository_import import RepositoryImport
from bot.record.snapshots import RunKind, hash_branch_name
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.ci_runs import list_branch_runs
from bot.state.feature_tables.repairs import REPAIRS, is_agent_pull
from bot.state.model import State
from bot.state.repo_settings import find_master_issues

CiResult = ci.Check | ci.RestCommitStatus | ci.WorkflowRun
QUIET_TIME_DIVISOR = 10
"""A commit is read again after the time for which nothing has changed there, divided by this number."""
FAIR_POLL_PERIOD = 3
"""In one of this many polls, the commits of agents have no priority."""
_LAST_COMMITS = ListEndpoint("commits", "commits", CommitId, size=10)


class PolledCommit(NamedTuple):
    """A commit whose CI results are polled."""

    repo: RepoId
    commit: str
    """The SHA of the commit, or an empty string for the newest commit of a branch."""
    other_base: str = ""
    """The name of that branch, unless it is the default branch."""


class _CommitPollState(Struct):
    """What is remembered between two polls of the CI results of one commit."""

    asked: Instant = Instant(0)
    """When the commit's results were last requested."""
    changed: Instant = Instant(0)
    """When the commit's results last changed."""
    etags: dict[str, str] = field(default_factory=dict)
    """The ETag of each list of results, by the name of the list."""
    runs_on: str = ""
    """The commit whose workflow runs are read until all of them have ended."""
    jobs: frozenset[tuple[int, str | None]] = frozenset()
    """The ids and conclusions of the jobs of GitHub Actions, as last read."""
    last_commits: tuple[str, ...] = ()
    """For a default branch on which another CI has failed, its last commits, newest first."""

    def record_actions_jobs(self, checks: list[ci.Check]) -> None:
        """Remember the commit's jobs of GitHub Actions, and have its workflow runs read if a job has changed."""
        jobs = frozenset((check.id, check.conclusion) for check in checks)
        if checks and jobs != self.jobs:
            self.jobs = jobs
            self.runs_on = checks[0].head_sha
            self.etags.pop(ci.COMPLETED_WORKFLOW_RUNS.name, None)


class CiResultPoll:
    """Chooses the commit whose CI results are read next, reads them, and logs them as webhooks."""

    def __init__(self) -> None:
        self._commit_states: dict[PolledCommit, _CommitPollState] = {}
        self._refused_until: dict[tuple[RepoId, str], Instant] = {}
        """Until when a list that GitHub refused is not asked for, by repository and name of the list."""
        self._poll_count = 0

    def list_poll_times(self) -> Iterator[Instant]:
        """Return the time at which the results of each commit were last read."""
        return (watch.asked for watch in self._commit_states.values())

    def pick_next_commit(
        self, state: State, polls: Mapping[RepoId, RepositoryPoll], pace: PollingSettings, now: Instant
    ) -> PolledCommit | None:
        """Return the due commit that has waited longest, or ``None`` if no commit is due.

        The commits of agents come first, but not in every poll, or the others would starve.
        """
        self._poll_count += 1
        is_fair_poll = self._poll_count % FAIR_POLL_PERIOD == 0
        watches = dict[PolledCommit, _CommitPollState]()
        candidates = []
        for target, changed_at, is_from_agent in _list_commits_to_poll(state, polls, self._commit_states):
            watch = watches[target] = self._commit_states.get(target) or _CommitPollState()
            interval = (now - max(changed_at, watch.changed)) // QUIET_TIME_DIVISOR
            due_at = watch.asked + min(max(interval, 2 * pace.active), pace.quiet_others)
            if due_at <= now or now < watch.asked:
                candidates.append((is_fair_poll or not is_from_agent, due_at, target))
        self._commit_states = watches
        return min(candidates)[-1] if candidates else None

    async def poll_commit(self, repo_import: RepositoryImport, poll: RepositoryPoll, target: PolledCommit) -> None:
        """Read the statuses and check runs of a commit, and its workflow runs if needed, and log them. Raises
        Outage.
        """
        watch = self._commit_states[target]
        now = repo_import.context.now
        branch = target.other_base or poll.default_branch
        ref = target.commit or reader.quote_path_segment(branch)
        watch.asked = now
        if not target.commit and _list_commits_failed_by_other_ci(target, repo_import.context.state):
            await _read_last_commits(repo_import, target, watch)
        await self._poll_list_unless_refused(repo_import, poll, target, ci.build_statuses_endpoint(ref))
        checks = await self._poll_list_unless_refused(repo_import, poll, target, ci.build_check_runs_endpoint(ref))
        watch.record_actions_jobs([check for check in checks or () if check.app and check.app.is_actions])
        if now < self._refused_until.get((target.repo, ci.build_check_runs_endpoint(ref).name), 0):
            # A fine-grained token may read no check runs. The workflow runs are asked for in their place.
            listing = (
                ci.build_commit_workflow_runs_endpoint(ref)
                if target.commit
                else ci.build_branch_workflow_runs_endpoint(branch)
            )
            await self._poll_list_unless_refused(repo_import, poll, target, listing)
        elif watch.runs_on:
            runs = await self._poll_list_unless_refused(
                repo_import, poll, target, ci.build_commit_workflow_runs_endpoint(watch.runs_on)
            )
            if runs is not None and all(run.conclusion for run in runs):
                watch.runs_on = ""

    async def _poll_list_unless_refused[T](
        self, repo_import: RepositoryImport, poll: RepositoryPoll, target: PolledCommit, kind: ListEndpoint[T]
    ) -> list[T] | None:
        """Read one list of CI results, log them, and return its entries.

        Return ``None`` if the list is unchanged or GitHub does not show it. A refused list is not asked for
        again for a day.
        """
        if repo_import.context.now < self._refused_until.get((target.repo, kind.name), 0):
            return None
        try:
            return await self._read_and_log_pages(repo_import, poll, target, kind)
        except reader.NotOffered as refusal:
            self._refused_until[target.repo, kind.name] = Instant(repo_import.context.now + DAY)
            activity = f"polling of {kind.name} for {repo_import.repository.snapshot.name.owner}"
            repo_import.context.notices.record_availability(activity, str(refusal))
            return None

    async def _read_and_log_pages(
        self, repo_import: RepositoryImport, poll: RepositoryPoll, target: PolledCommit, kind: ListEndpoint[Any]
    ) -> list[Any] | None:
        """Fetch the pages of a list of CI results, log them, and return the entries, or ``None`` if there is
        nothing new.

        Only a list with one page keeps its ETag. The list of a branch's workflow runs is cut after its first
        page.
        """
        watch = self._commit_states[target]
        known_etag = watch.etags.get(kind.name, "")
        first_call = kind.build_call(repo_import.installation, repo_import.repository.snapshot.name)
        is_endless = "branch" in dict(kind.query)
        call: Call | None = replace(first_call, etag=known_etag)
        entries = list[ListEntry[Any]]()
        hooks = list[PolledWebhook]()
        etags = []
        while call is not None:
            answer = reader.require_answer(await repo_import.send_request(call), kind.name)
            if answer.status in (304, 404, 409, 422):  # unchanged, or there is no such commit
                return None
            page = kind.parse_page(answer)
            entries += page
            hooks += (
                _build_result_webhook(entry, answer, target, poll.default_branch)
                for entry in _select_finished_results(page)
            )
            etags.append(answer.headers.get("etag", ""))
            call = None if is_endless else reader.build_next_page_call(first_call, answer)
        await poll.log_webhooks(repo_import, hooks)
        watch.etags[kind.name] = etags[0] if len(etags) == 1 else ""
        if known_etag:
            watch.changed = repo_import.context.now
        return [entry.read for entry in entries]


async def _read_last_commits(repo_import: RepositoryImport, tip: PolledCommit, watch: _CommitPollState) -> None:
    listing = replace(_LAST_COMMITS, query=(("sha", tip.other_base),)) if tip.other_base else _LAST_COMMITS
    call = listing.build_call(repo_import.installation, repo_import.repository.snapshot.name)
    answer = await repo_import.send_request(replace(call, etag=watch.etags.get(_LAST_COMMITS.name, "")))
    if isinstance(answer, GitHubAnswer) and answer.status == 200:
        watch.last_commits = tuple(entry.read.sha for entry in _LAST_COMMITS.parse_page(answer))
        watch.etags[_LAST_COMMITS.name] = answer.headers.get("etag", "")


def _list_commits_failed_by_other_ci(tip: PolledCommit, state: State) -> list[str]:
    runs = list_branch_runs(tip.repo, hash_branch_name(tip.other_base), state)
    return [run.commit for run in runs if run.failed and run.kind in (RunKind.CHECK, RunKind.STATUS)]


def _select_commits_since(failed: Collection[str], last_commits: Sequence[str]) -> Sequence[str]:
    """Select those of ``last_commits`` from the oldest that has ``failed``, without the newest one."""
    if not failed:
        return ()
    end = max(last_commits.index(commit) if commit in last_commits else len(last_commits) for commit in failed)
    return last_commits[1 : end + 1]


def _list_commits_to_poll(
    state: State, polls: Mapping[RepoId, RepositoryPoll], watches: Mapping[PolledCommit, _CommitPollState]
) -> Iterator[tuple[PolledCommit, Instant, bool]]:
    """Yield each commit whose CI results matter, with the time of its last change and whether it is an agent's."""
    for pull, commit in state.head_commits.items():
        if pull.repo in polls and pull in state.links_of and pull in state.items:
            yield (PolledCommit(pull.repo, commit), state.items[pull].updated_at, is_agent_pull(pull, state))
    links = ((link, master) for master in find_master_issues(state) for link in state.links_of.get(master, ()))
    repos = {get_other_end(*pair).repo for pair in links}
    repos.update(pull.repo for pull in REPAIRS.of(state) if is_agent_pull(pull, state))
    for repo in sorted(repos & polls.keys()):
        for tip in _list_branch_tips(repo, polls[repo].default_branch, state):
            yield tip, polls[repo].changed_at, False
            last_commits = watches.get(tip, _CommitPollState()).last_commits
            for commit in _select_commits_since(_list_commits_failed_by_other_ci(tip, state), last_commits):
                yield PolledCommit(repo, commit), polls[repo].changed_at, False


def _list_branch_tips(repo: RepoId, default_branch: str, state: State) -> list[PolledCommit]:
    """List the tips of the default branch and of another base, or none until the default branch is known."""
    if not default_branch:
        return []
    base = find_configured_base(state, repo)
    return [PolledCommit(repo, ""), *([PolledCommit(repo, "", base)] if base and base != default_branch else [])]


def _select_finished_results(page: list[ListEntry[CiResult]]) -> Iterator[ListEntry[CiResult]]:
    """Yield the entries that have ended, without workflow runs that a newer one on the page overrides."""
    decided_workflows = set[tuple[int, str]]()
    for entry in page:
        result = entry.read
        conclusion = result.state if isinstance(result, ci.RestCommitStatus) else result.conclusion
        if not isinstance(result, ci.WorkflowRun):
            if conclusion in ci.IS_FAILURE_BY_CONCLUSION:
                yield entry
        elif conclusion is not None and (result.workflow_id, result.event) not in decided_workflows:
            yield entry
            if conclusion in ci.IS_FAILURE_BY_CONCLUSION:
                decided_workflows.add((result.workflow_id, result.event))


def _build_result_webhook(
    entry: ListEntry[CiResult], page: GitHubAnswer, target: PolledCommit, default_branch: str
) -> PolledWebhook:
    """Build the webhook that GitHub would have sent for a commit status, a check run or a workflow run."""
    branch = "" if target.commit else target.other_base or default_branch
    result = entry.read
    if isinstance(result, ci.WorkflowRun):
        return webhooks.build_workflow_run_webhook(ListEntry(result, entry.json))
    # A result of a pull request's commit is news again when that commit becomes the tip of the branch.
    name_suffix = f"/{hash_branch_name(target.other_base) or 'default'}" if branch else ""
    if isinstance(result, ci.RestCommitStatus):
        commit = {"sha": page.body.get("sha")}
        branches = [{"name": branch, "commit": commit}] if branch else []
        payload = entry.json | commit | {"branches": branches, "sender": None}
        return PolledWebhook(f"status/{result.id}{name_suffix}", to_instant(result.updated_at), "status", payload)
    completed_at = to_instant(result.completed_at) if result.completed_at else Instant(0)
    check = entry.json | {"check_suite": {"head_branch": branch or None}}
    name = f"check/{result.id}@{completed_at}/{result.conclusion}{name_suffix}"
    return PolledWebhook(name, completed_at, "check_run", {"action": "completed", "check_run": check})
