"""Moves the pins of a pull request to the merged work of its libraries, or tells the bot what that waits for."""

from contextlib import suppress
from copy import replace
from dataclasses import dataclass, field

from bot.basics.vocabulary import IssueRef, PinStage, RepoName
from bot.record.pins import KeptPin
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.log import add_to_log
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.git.author import SigningFailed, UserCommitMaker
from bot.runner.git.clone import ORIGIN_REF_PREFIX, PushRejected, is_passing_git_failure
from bot.runner.git.diff import read_diff
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.git.program import GitFailed
from bot.runner.git.record import WorkspaceRecord
from bot.runner.git.scratch_merge import try_merge
from bot.runner.github.remote import RemoteRepository
from bot.runner.jobs.pin_reports import PinReporter
from bot.runner.jobs.pull_head import fetch_pull_head, use_pull_files
from bot.runner.jobs.session import JobSession
from bot.runner.libraries.siblings import Sibling, SiblingFetcher, drop_pinned_libraries
from bot.runner.libraries.surroundings import Surroundings, gather_surroundings
from bot.runner.local_files.supply import supply_local_files
from bot.runner.parts import RunnerParts
from bot.runner.pins.goals import PinGoal, gather_for_goals
from bot.runner.pins.merged_libraries import OutdatedPin, describe_kept_pin, fetch_outdated_pins
from bot.runner.pins.moving import MovedPins, PinCommandFailed, PinMover
from bot.runner.pins.source_check import check_library_sources
from bot.runner.pins.stale_files import find_stale_files
from bot.runner.publishing.description import render_pin_subject
from bot.runner.testing.baselines import Baseline, run_suite_on_base
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.judging import CommitJudge, Judgement
from bot.runner.testing.results import SuiteRun
from bot.runner_api.pins import PassedTests, PinJob, PinTarget
from bot.toolchains.refusals import explain_refusal
from bot.toolchains.table import is_install_command


@dataclass(slots=True)
class EarlierTries:
    """What the earlier tries of a job have found for one head commit, so that a job that waits costs little."""

    head: str = ""
    failed_trees: set[str] = field(default_factory=set)
    """The ids of the files with which the tests have failed."""
    known_tags: list[tuple[RemoteRepository, dict[str, str]]] = field(default_factory=list)
    """Each library that lacked a release, with the tags that it had then."""


async def run_job(session: JobSession) -> None:
    """Look at the pins once, unless the pull request no longer needs that. Raises Outage and OSError."""
    parts = session.parts
    job = session.read_input(PinJob)
    tries = session.recall(EarlierTries)
    is_waiting = job.stage is PinStage.RELEASE and job.head == tries.head and tries.known_tags
    if is_waiting and not await _has_new_tags(parts, tries):
        return
    head = await fetch_pull_head(parts, job, job.issues)
    if head is None or head.commit in job.finished_commits:
        return
    # A person who asks again may have fixed what has held the job up.
    if tries.head != head.commit or job.stage is PinStage.DUE:
        tries.head = head.commit
        tries.failed_trees.clear()
    tries.known_tags.clear()
    async with use_pull_files(session, job):
        await _PinJobRun(session, job, head, await _take_base_in(parts, head), tries).run()


async def _take_base_in(parts: RunnerParts, head: CheckoutTarget) -> CheckoutTarget:
    """Return a scratch commit of ``head`` with its newest base, or ``head`` itself if no request would cover that.

    A pin that moved in the old files would conflict with each update beside it.
    """
    clone = parts.workspaces.get_clone(head.base.remote)
    tip = await clone.git("rev-parse", ORIGIN_REF_PREFIX + head.base.branch)
    base = replace(head.base, commit=tip.strip())
    ours = await read_diff(clone.git, head.base.commit, head.commit)
    theirs = await read_diff(clone.git, head.base.commit, base.commit)
    # The bot works the merge out again, and follows no rename or change of mode in a file that both have changed.
    shared = [path for path in ours.keys() & theirs.keys() if ours[path] != theirs[path]]
    if any(side[path].old_mode != side[path].new_mode for side in (ours, theirs) for path in shared):
        return head
    merged = await try_merge(parts.workspaces, base, [head.commit])
    return replace(head, commit=merged, base=base) if merged else head


async def _has_new_tags(parts: RunnerParts, tries: EarlierTries) -> bool:
    """Ask git alone, since a wait of hours would use up the rate limit of GitHub's API."""
    for remote, tags in tries.known_tags:
        if await parts.workspaces.get_mirror(remote).list_remote_tags(remote) != tags:
            return True
    return False


@dataclass(frozen=True, slots=True)
class _TestedMove:
    """A move, and the result of its commit if that has no new failure."""

    move: MovedPins
    passed: PassedTests | None


class _PinJobRun:
    """One try of a pin job for the commit ``head``. The pins move on ``start``, which has the base merged in."""

    def __init__(
        self, session: JobSession, job: PinJob, head: CheckoutTarget, start: CheckoutTarget, tries: EarlierTries
    ) -> None:
        self._parts = parts = session.parts
        self._job = job
        self._head = head
        self._start = start
        self._tries = tries
        self._clone = parts.workspaces.get_clone(head.base.remote)
        files = parts.folder.get_issue_files(job.pull_request)
        self._tester = CommitTester(parts, files, files.log)
        self._reporter = PinReporter(session, job, head.commit)
        self._all_siblings: list[Sibling] = []
        self._base_without_result: SuiteRun | None = None
        """The run of the base, if the last test could not be compared with it."""

    async def run(self) -> None:
        try:
            await self._move_or_wait()
        except PinCommandFailed as failure:
            if refusal := explain_refusal(failure.output):
                add_to_log(self._tester.log, f"`{failure.command}` fails, since {refusal}")
            await self._reporter.report_obstacle("fault", command=failure.command)
        except CannotStart as error:
            add_to_log(self._tester.log, str(error))
            await self._reporter.report_obstacle("fault", command=error.program or self._parts.profile.name)
        except SigningFailed as error:
            add_to_log(self._tester.log, str(error))
            await self._reporter.report_obstacle("fault", command="git commit -S")

    async def _move_or_wait(self) -> None:
        job = self._job
        fetcher = SiblingFetcher(self._parts, job.repository, is_quiet=True)
        self._all_siblings = await fetcher.fetch(job.issues)
        base = await supply_local_files(self._parts, self._start.base, self._head.commit, self._all_siblings)
        self._start = replace(self._start, base=base)
        outdated = await fetch_outdated_pins(self._parts, self._start, job.libraries)
        unreleased = [row for row in outdated if not row.targets]
        if job.stage is PinStage.RELEASE and not unreleased:
            await self._reporter.report_released()
        try:
            tested = await self._try_targets(outdated)
        except PinCommandFailed:
            if not unreleased:  # Otherwise another library's new version may require that release.
                raise
            await self._wait_for_releases(unreleased, do_old_pins_pass=False)
            return
        passed = tested.passed
        staying = [*(row.pinned for row in unreleased), *(goal.pinned for goal in tested.move.unmovable)]
        if passed and job.have_old_pins_failed and self._head.commit != job.tested_commit:
            # Only the tests tell that a person has moved a pin which no toolchain reads.
            staying = [row for row in staying if row.pin.toolchain]
        kept = [*map(describe_kept_pin, staying)]
        if passed and (job.accepts_old_pins or not kept):
            await self._publish(tested.move, passed, kept)
        elif not (passed or (kept and await self._passes_with_unmerged_libraries())):
            await self._report_failing_tests()
        elif unreleased:
            await self._wait_for_releases(unreleased, do_old_pins_pass=bool(passed))
        else:
            libraries = [pin.repo for pin in kept]
            await self._reporter.report_obstacle("fault", libraries=libraries, do_old_pins_pass=bool(passed))

    async def _wait_for_releases(self, unreleased: list[OutdatedPin], *, do_old_pins_pass: bool) -> None:
        libraries = [row.pinned.sibling.remote.id for row in unreleased]
        await self._reporter.report_obstacle("release", libraries=libraries, do_old_pins_pass=do_old_pins_pass)
        self._tries.known_tags = [(row.pinned.sibling.remote, row.history.tags) for row in unreleased]

    async def _report_failing_tests(self) -> None:
        """Report that no pin makes the tests pass. Raises PinCommandFailed if nothing can be compared with the base.

        The cause may then be this process, which may lack a variable that the runner had.
        """
        if self._base_without_result and not self._parts.profile.tests_first:
            run = self._base_without_result
            raise PinCommandFailed((run.set_up_failure or run.failed_commands[0]).label)
        await self._reporter.report_obstacle("fails")

    @property
    def _siblings(self) -> list[Sibling]:
        """The siblings that stay beside the checkout: not those that stood in, unless the profile names them."""
        stood_in = {library.id for library in self._job.libraries}
        return drop_pinned_libraries(self._all_siblings, stood_in, self._parts.profile, self._job.repository)

    async def _gather_without_unmerged_libraries(self, commit: str) -> Surroundings:
        base = self._head.base
        return await gather_surroundings(
            self._parts, base.repository, base.remote, commit, self._siblings, with_unmerged_libraries=False
        )

    async def _gather_with_unmerged_libraries(self) -> Surroundings:
        base = self._head.base
        return await gather_surroundings(
            self._parts, base.repository, base.remote, self._start.commit, self._all_siblings
        )

    async def _prepare_head_with_unmerged_libraries(self) -> Baseline:
        """Return the baseline that shows what the libraries' new code has fixed. The pins must keep that."""
        return Baseline(
            self._tester, self._start, await self._gather_with_unmerged_libraries(), "the head with unmerged libraries"
        )

    async def _test(self, commit: str) -> PassedTests | None:
        """Test ``commit`` without stand-ins, and return ``None`` if it has a new failure. Raises PinCommandFailed."""
        surroundings = await self._gather_without_unmerged_libraries(commit)
        target = replace(self._start, commit=commit)
        judgement = await self._judge(
            CommitJudge(
                self._tester, target, surroundings, other_baselines=(self._prepare_head_with_unmerged_libraries,)
            )
        )
        if not judgement.is_acceptable:
            return None
        return self._describe_pass(judgement, surroundings, commit)

    def _describe_pass(
        self, judgement: Judgement, surroundings: Surroundings, commit: str, *, only_in_workspace: bool = False
    ) -> PassedTests:
        """Return the result of ``commit``. If no pin has moved, it is that of the head with the base merged in."""
        named = self._head.commit if commit == self._start.commit else commit
        return judgement.describe_pass(
            surroundings, named, self._start.base.commit, only_in_workspace=only_in_workspace
        )

    async def _judge(self, judge: CommitJudge) -> Judgement:
        """Return the judgement of ``judge``, and note whether the base was of any use. Raises PinCommandFailed."""
        judgement = await judge.judge()
        self._base_without_result = None if judgement.comparison.is_possible else judgement.base_run
        if failure := judgement.run.set_up_failure:
            await self._raise_if_set_up_is_broken(failure, judge.target.commit)
        return judgement

    async def _raise_if_set_up_is_broken(self, failure: SetUpFailure, commit: str) -> None:
        """Raise PinCommandFailed if the set-up fails for a reason that no pin fixes, as when a registry is down.

        A build that is part of the set-up may fail for a pin, so the base must fail too.
        """
        is_install_of_move = commit != self._start.commit and is_install_command(failure.command.words)
        if is_install_of_move or failure.unreadable or explain_refusal(failure.output):
            raise PinCommandFailed(failure.label, failure.output)
        base_run = await run_suite_on_base(self._parts, self._start.base, self._tester.log, with_tests=False)
        if base_run.set_up_failure:
            raise PinCommandFailed(failure.label, failure.output)

    async def _passes_with_unmerged_libraries(self) -> bool:
        """Return whether the old pins are the head's only fault. A person may have added a commit since its test."""
        if self._head.commit == self._job.tested_commit or self._job.only_in_workspace:
            return True
        judgement = await self._judge(
            CommitJudge(self._tester, self._start, await self._gather_with_unmerged_libraries())
        )
        return judgement.is_acceptable

    async def _accept_untestable(self, commit: str) -> PassedTests | None:
        """Accept the failing ``commit`` if the tests never passed outside of a workspace, not even on the base."""
        if not (self._job.only_in_workspace and self._base_without_result):
            return None
        surroundings = await self._gather_without_unmerged_libraries(commit)
        return self._describe_pass(Judgement(SuiteRun()), surroundings, commit, only_in_workspace=True)

    async def _try_targets(self, outdated: list[OutdatedPin]) -> _TestedMove:
        """Move the pins to their first targets, then to their next ones, until the tests pass.

        Raises PinCommandFailed if the last targets could not be tried.
        """
        movable = [row for row in outdated if row.targets]
        is_complete = len(movable) == len(outdated)
        last = max((len(row.targets) - 1 for row in movable), default=0)
        for position in range(last):
            with suppress(PinCommandFailed):  # A tag may be for a release that failed.
                goals = [row.choose_goal(position) for row in movable]
                if (tested := await self._move_and_test(goals, is_complete=is_complete)).passed:
                    return tested
        return await self._move_and_test([row.choose_goal(last) for row in movable], is_complete=is_complete)

    async def _move_and_test(self, goals: list[PinGoal], *, is_complete: bool) -> _TestedMove:
        """Build and test the commit that moves pins to ``goals``. These are all unless a release is missing."""
        job = self._job
        start = self._start
        # The bot may have stopped sharing a library's code since it stood in.
        shared = {sibling.remote.id for sibling in self._all_siblings}
        served = [goal for goal in goals if goal.pinned.sibling.remote.id in shared]
        surroundings = await gather_for_goals(self._parts, job.repository, start, self._siblings, served)
        # A library that was merged by hand may have had no test install.
        if failure := await check_library_sources(self._tester, start, surroundings, [goal.pinned for goal in served]):
            raise PinCommandFailed(failure.label, failure.output)
        patch = job.tried_locks.all_moved if is_complete else job.tried_locks.some_kept
        move = await PinMover(self._tester, start, surroundings, patch).move_pins(goals)
        if not move.moved:
            move = replace(move, commit=start.commit)
        tree = (await self._clone.git("rev-parse", f"{move.commit}^{{tree}}")).strip()
        if tree in self._tries.failed_trees:
            return _TestedMove(move, None)
        commit = start.commit if move.commit == start.commit else await self._build_commit(tree, move)
        passed = await self._test(commit)
        if passed is None and is_complete and not move.unmovable:
            passed = await self._accept_untestable(commit)
        if passed is None and not self._base_without_result:
            self._tries.failed_trees.add(tree)
        return _TestedMove(move, passed)

    async def _build_commit(self, tree: str, move: MovedPins) -> str:
        """Build the commit with the files ``tree``. The base gets a merge of its own, so the bot can check each."""
        base = self._start.base
        author = UserCommitMaker(self._parts.workspaces.git, self._clone.path, base.remote.clone_url)
        parent = self._head.commit
        if self._start.commit != parent:
            merged_tree = f"{self._start.commit}^{{tree}}"
            parent = await author.create_commit(merged_tree, [parent, base.commit], f"Merge branch '{base.branch}'")
        return await author.create_commit(tree, [parent], render_pin_subject(self._job.language, _name_moves(move)))

    async def _publish(self, move: MovedPins, passed: PassedTests, kept: list[KeptPin]) -> None:
        if passed.commit == self._head.commit:
            await self._reporter.report_pass(passed, (), kept, ())
            return
        base = self._start.base
        # A forced push during the tests may have removed what the commit has merged in. The next try starts anew.
        if not await self._clone.is_ancestor(base.commit, await self._clone.fetch_tip(base.remote, base.branch)):
            return
        moved = _name_moves(move)
        stale_files = await find_stale_files(self._clone.git, passed.commit, move.moved)
        # The bot must know the commit first, or it would take it for somebody's new work and stop the merge.
        if await self._reporter.report_pass(passed, moved, kept, stale_files) and await self._push(passed.commit):
            self._reporter.announce_push(passed.commit, moved)

    async def _push(self, commit: str) -> bool:
        """Push ``commit``. Return False if the branch has moved meanwhile. Raises PinCommandFailed and Outage."""
        head = self._head
        pull = IssueRef(RepoName(*self._job.repository.split("/")), self._job.number)
        record = WorkspaceRecord(pull, head.base.remote, head.branch, pushed=head.commit)
        try:
            await self._clone.push(self._parts.workspaces.git, record, commit)
        except GitFailed as failure:
            if isinstance(failure, PushRejected) and failure.is_stale:
                return False
            if is_passing_git_failure(failure):  # The job is tried again, and needs no person.
                raise
            add_to_log(self._tester.log, self._parts.gather_secrets().mask(str(failure)))
            raise PinCommandFailed("git push") from None
        return True


def _name_moves(move: MovedPins) -> list[PinTarget]:
    return [PinTarget(goal.pin.package, goal.target) for goal in move.moved]
