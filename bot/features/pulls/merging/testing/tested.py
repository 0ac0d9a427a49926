"""Lets a merge go on only if its result has no new failure, in a test that checks all that was announced.

Its coroutines raise Outage.
"""

from collections.abc import Iterator, Sequence

from bot.basics.errors import Outage
from bot.basics.record import replace
from bot.basics.vocabulary import HOUR, IssueId, RepoId
from bot.features.pulls.merging.landings.before_plan import fetch_commits_before_plan
from bot.features.pulls.merging.pins.pin_coverage import judge_new_test_install
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository, find_remote_repository
from bot.features.pulls.merging.request.candidate import Halt, MergeCandidate
from bot.features.pulls.merging.request.dependencies import select_prerequisites
from bot.features.pulls.merging.testing.missed_base import find_missed_base
from bot.features.pulls.merging.testing.testers import must_test_later
from bot.findings.foreign_commits import has_foreign_commits
from bot.github.pulls import Send
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.merge_tests import (
    MergedFiles,
    MergeTest,
    MergeTestGap,
    MergeTestOutcome,
    find_fault_since,
    find_known_failure,
    find_last_test_entry,
    has_fault_since,
    list_finished_tests,
)
from bot.state.feature_tables.merges import (
    AnnouncedMergeTest,
    MergeCause,
    MergeNote,
    MergeStage,
    MergeTestRequest,
    RequestedPull,
)
from bot.state.feature_tables.pin_test_installs import has_test_install_on_other_branch
from bot.state.feature_tables.pull_tests import find_commit_result, find_pin_stage
from bot.work.graph import find_reachable

MAX_AGE_OF_EXCUSE = HOUR
"""For how long a test that has run the base too, and found the same failures there, counts for a later request."""


async def judge_merge_test(candidate: MergeCandidate, send: Send, base_commit: str = "") -> Halt | None:
    """Return the wait for the test of the candidate's merge or the stop after it, or ``None`` to go on.

    The candidate may be any waiting pull request: it is judged with what the merges of its dependencies will give.
    ``base_commit`` is the newest commit of its base, if the caller has read that. A runner gets the request for the
    test once the wait is stored as the candidate's own note.
    """
    requested = candidate.requested
    state = candidate.audience.state
    announced_test = requested.announced_test
    if candidate.request.skips_tests(requested):
        return None
    failure = find_known_failure(requested.pull, requested.head, state, requested.base_digest)
    known_stop = judge_outcome(failure) if failure else None
    if known_stop and not announced_test.profile:
        return known_stop  # No test will come that could pass.
    if not announced_test.job_owner:
        return None
    dependencies = _list_unmerged_dependencies(candidate)
    missed_bases = {other.pull: find_missed_base(other, requested, state) for other in dependencies}
    unmerged = [other for other in dependencies if not missed_bases[other.pull]]
    if must_test_later(requested, unmerged, state):
        return None  # That code may run only once it is merged, so the test comes then.
    if not unmerged and find_pin_stage(requested.pull, requested.head, state):
        return None  # Its pins halt the merge, and may bring another head.
    outlook = FilesAfterMerges(candidate, (*unmerged, requested), send, base_commit)
    for test in _list_valid_tests(candidate):
        if failure and test.entry < max(failure.entry, candidate.request.entry):
            break  # Only a new test can answer a known failure.
        if has_test_install_on_other_branch(test, (other.pull for other in unmerged), state):
            continue
        if (unmerged or not test.has_unmerged_libraries) and await outlook.matches(test):
            if await _may_excuse_harm_of_plan(test, candidate, send):
                continue
            return (
                judge_outcome(test)
                or known_stop
                or _judge_gap(test.gap, announced_test.gap)
                or _judge_doubts(test, announced_test)
                or judge_new_test_install(test.test_install, requested, unmerged)
            )
    if not announced_test.profile and await _may_skip_file_check(candidate, outlook):
        return None
    test_request = MergeTestRequest(
        heads=tuple((other.pull, other.head) for other in (*unmerged, requested)),
        after=find_last_test_entry(requested.pull, state),
        commits_before_plan=await fetch_commits_before_plan(candidate, send),
        missed_base=next(filter(None, missed_bases.values()), None),
    )
    has_fault = has_fault_since(requested.pull, candidate.request.entry, state)
    cause = MergeCause.TEST_FAULT if has_fault else MergeCause.TEST_DUE
    return Halt(MergeStage.WAITING, MergeNote(cause, (announced_test.job_owner,), test=test_request))


async def _may_excuse_harm_of_plan(test: MergeTest, candidate: MergeCandidate, send: Send) -> bool:
    """Return whether the plan's libraries may have caused the old failures of ``test``. Only a merge's test tells."""
    if not test.has_old_failures or test.unrequested_at is None:
        return False
    return any(repo != candidate.requested.pull.repo for repo, _ in await fetch_commits_before_plan(candidate, send))


async def _may_skip_file_check(candidate: MergeCandidate, outlook: FilesAfterMerges) -> bool:
    """Return whether no runner is there to check the files, or one has checked these very files at its push."""
    requested = candidate.requested
    state = candidate.audience.state
    if find_fault_since(requested.pull, candidate.request.entry, state):
        return True
    if has_foreign_commits(requested.pull, requested.head, state):
        return False
    own_files = MergedFiles(requested.pull.repo, (requested.head,))
    return await outlook.matches(MergeTest(MergeTestOutcome.NO_COMMAND, (own_files,)))


def _judge_doubts(test: MergeTest, announced_test: AnnouncedMergeTest) -> Halt | None:
    """Return the stop after a test with a doubt that the list did not show."""
    if {*test.doubts} <= {*announced_test.doubts}:
        return None
    return Halt(MergeStage.CHECKS_FAILED, MergeNote(MergeCause.TEST_FAULT, commit=test.head, has_doubts=True))


def judge_outcome(test: MergeTest) -> Halt | None:
    """Return the stop after a test that has failed, or has met a conflict."""
    if test.outcome is MergeTestOutcome.FAILED:
        cause = MergeCause.PINS_FAILED if test.test_install else MergeCause.TEST_FAILED
        note = MergeNote(cause, failures=test.failures)
        if test.missed_base:
            note = replace(note, items=(test.missed_base.pull,), missed_base=test.missed_base.branch)
        return Halt(MergeStage.CHECKS_FAILED, note)
    if test.outcome is MergeTestOutcome.CONFLICT:
        return Halt(MergeStage.CONFLICT, MergeNote(MergeCause.TEST_CONFLICT))
    return None


def _judge_gap(gap: MergeTestGap | None, announced: MergeTestGap | None) -> Halt | None:
    """Return the stop after a test with ``gap``, unless the list has ``announced`` all of that."""
    if gap is None or gap.is_covered_by(announced):
        return None
    named = announced.keys if announced else frozenset()
    unnamed = tuple(command for command in gap.commands if command.digest not in named)
    return Halt(MergeStage.CHECKS_FAILED, MergeNote(MergeCause.TEST_FAULT, gap=replace(gap, commands=unnamed)))


def _list_unmerged_dependencies(candidate: MergeCandidate) -> list[RequestedPull]:
    """List the waiting pull requests whose merges will change the candidate's base or siblings first, in order."""
    requested = candidate.requested
    waiting = {other.pull: other for other in candidate.request.waiting_pulls}

    def list_direct_dependencies(pull: IssueId) -> tuple[IssueId, ...]:
        dependent = replace(candidate, requested=waiting[pull])
        return select_prerequisites(pull, dependent.list_waiting_ahead(), candidate.audience)

    needed = set(find_reachable(requested.pull, list_direct_dependencies))
    return [
        other
        for other in waiting.values()
        if other.pull in needed
        if other.pull.repo != requested.pull.repo or other.base == requested.base
    ]


def _list_valid_tests(candidate: MergeCandidate) -> Iterator[MergeTest]:
    """Yield the tests that count if nothing has moved since, newest first."""
    requested = candidate.requested
    state = candidate.audience.state
    for test in reversed(list_finished_tests(requested.pull, state)):
        if test.is_only_of_files and requested.announced_test.profile:
            continue
        if test.entry > candidate.request.entry or _is_lasting_pass(test, candidate):
            yield test
    result = find_commit_result(requested.pull, requested.head, state)
    if result and not result.only_in_workspace:
        own_files = MergedFiles(requested.pull.repo, (result.base, result.commit))
        siblings = (MergedFiles(repo, (commit,)) for repo, commit in result.siblings)
        test = MergeTest(
            outcome=MergeTestOutcome.PASSED,
            files=(own_files, *siblings),
            has_unmerged_libraries=bool(result.unmerged_libraries),
            has_old_failures=result.has_old_failures,
            unchecked_commands=result.unchecked_commands,
            commands_digest=result.commands_digest,
        )
        if _is_lasting_pass(test, candidate):
            yield test


def _is_lasting_pass(test: MergeTest, candidate: MergeCandidate) -> bool:
    """Return whether ``test`` counts for a request that it did not run for."""
    announced_test = candidate.requested.announced_test
    if not (test.outcome is MergeTestOutcome.PASSED or test.is_only_of_files):
        return False
    # A list shows only the doubts of the newest test.
    if test.unchecked_commands or test.lacks_python or _judge_doubts(test, announced_test):
        return False
    # The result of the base that excused a failure may be old. A second request may follow a fixed machine.
    is_excuse_new = test.unrequested_at is not None and candidate.request.at - test.unrequested_at < MAX_AGE_OF_EXCUSE
    if test.has_old_failures and not is_excuse_new:
        return False
    if test.has_unmerged_libraries and test.test_install is None:
        return False
    are_commands_known = bool(test.commands_digest and announced_test.commands_digest)
    return not are_commands_known or test.commands_digest == announced_test.commands_digest


class FilesAfterMerges:
    """The files that the repositories will have after the merges of ``pulls``, which include the candidate.

    A runner takes each sibling from its repository's base, unless its last pull request goes into the default branch.
    In a test of a user, the candidate ``is_sibling`` too.
    """

    def __init__(
        self,
        candidate: MergeCandidate,
        pulls: Sequence[RequestedPull],
        send: Send,
        base_commit: str,
        *,
        is_sibling: bool = False,
    ) -> None:
        self._requested = candidate.requested
        self._pulls = pulls
        self._state = candidate.audience.state
        self._send = send
        repo = candidate.requested.pull.repo
        has_lost_base = (
            self._requested.is_for_other_base and find_configured_base(self._state, repo) != self._requested.base
        )
        self._own_repo = None if is_sibling and has_lost_base else repo
        self._tips = {repo: base_commit} if base_commit and self._own_repo else {}

    async def matches(self, test: MergeTest) -> bool:
        """Return whether ``test`` had exactly these files."""
        for files in test.files:
            remote = find_remote_repository(files.repo, self._state, self._send)
            if remote is None or not await self._has_files(files, remote):
                return False
        return True

    async def _has_files(self, tested: MergedFiles, remote: RemoteRepository) -> bool:
        heads = (requested.head for requested in self._pulls if requested.pull.repo == tested.repo)
        commits = (await self._fetch_tip(tested.repo, remote), *heads)
        if commits == tested.commits:
            return True
        # A merge gives the same files another commit.
        tree = await _fetch_merged_tree(commits, remote)
        return bool(tree) and tree == (tested.tree or await _fetch_merged_tree(tested.commits, remote))

    def _choose_branch(self, repo: RepoId) -> str | None:
        """Return the branch from which a runner takes ``repo``, or ``None`` for its default branch."""
        if repo == self._own_repo:
            return self._requested.base
        pulls = [requested for requested in self._pulls if requested.pull.repo == repo]
        is_for_default_branch = bool(pulls) and not pulls[-1].base_digest
        return None if is_for_default_branch else find_configured_base(self._state, repo)

    async def _fetch_tip(self, repo: RepoId, remote: RemoteRepository) -> str:
        if repo not in self._tips:
            branch = self._choose_branch(repo) or (await remote.fetch_merge_settings()).default_branch
            self._tips[repo] = await remote.fetch_branch_tip(branch)
        if not self._tips[repo]:
            raise Outage(f"GitHub does not show the newest commit of {remote.name}")
        return self._tips[repo]


async def _fetch_merged_tree(commits: Sequence[str], remote: RemoteRepository) -> str:
    """Fetch the id of the files that merging ``commits`` gives, or return "" if only a real merge could tell."""
    *earlier, last = commits
    for commit in earlier:
        if await remote.fetch_merge_base(last, commit) != commit:
            return ""
    return await remote.fetch_tree_id(last)
