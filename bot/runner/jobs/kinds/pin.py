"""Makes one pull request pass without its stand-ins, or tells the bot what that waits for."""

from dataclasses import dataclass, field, replace

from bot.features.runs.pin_arguments import PassedTests, PinJob
from bot.runner.agents.launch import CannotStart
from bot.runner.agents.log import add_to_log
from bot.runner.git.author import SigningFailed, UserCommitMaker
from bot.runner.git.clone import PushRejected, is_passing_git_failure
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.git.program import GitFailed
from bot.runner.git.project_files import read_project_files
from bot.runner.git.record import WorkspaceRecord
from bot.runner.github.remote import RemoteRepository
from bot.runner.jobs.pins.moving import MergedLibrary, PinCommandFailed, PinMover
from bot.runner.jobs.pins.reporting import PinReporter
from bot.runner.jobs.pull_head import fetch_pull_head, use_pull_files
from bot.runner.jobs.session import JobSession
from bot.runner.libraries.history import LibraryHistory
from bot.runner.libraries.siblings import Sibling, SiblingFetcher, drop_pinned_libraries
from bot.runner.libraries.stand_ins import find_pin_for_profile
from bot.runner.libraries.surroundings import Surroundings, gather_surroundings
from bot.runner.parts import RunnerParts
from bot.runner.publishing.description import render_pin_subject
from bot.runner.testing.baselines import Baseline, run_suite_on_base
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.judging import CommitJudge, Judgement
from bot.runner.testing.results import SetUpFailure, SuiteRun
from bot.toolchains.table import find_pin, is_install_command
from bot.vocabulary import IssueRef, PinKind, PinStage, RepoName


@dataclass(slots=True)
class EarlierTries:
    """What the earlier tries of a job have found for one head commit, so that a job that waits costs little."""

    head: str = ""
    fails_unchanged: bool = False
    failed_targets: set[tuple[str, ...]] = field(default_factory=set)
    """The combinations of targets with which the tests have failed."""
    known_tags: list[tuple[RemoteRepository, dict[str, str]]] = field(default_factory=list)
    """Each library that lacked a release, with the tags that it had then."""


async def run_job(session: JobSession) -> None:
    """Look at the pins once, unless the pull request no longer needs that. Raises Outage and OSError."""
    parts = session.parts
    job = session.read_order(PinJob)
    tries = session.recall(EarlierTries)
    is_waiting = job.stage is PinStage.RELEASE and job.head == tries.head and tries.known_tags
    if is_waiting and not await _has_new_tags(parts, tries):
        return
    head = await fetch_pull_head(parts, job, job.issues)
    if head is None or head.commit in job.finished_commits:
        return
    # A person who asks again may have mended what has held the job up.
    if tries.head != head.commit or job.stage is PinStage.DUE:
        tries.head = head.commit
        tries.fails_unchanged = job.stage is PinStage.RELEASE and job.head == head.commit
        tries.failed_targets.clear()
    tries.known_tags.clear()
    async with use_pull_files(session, job):
        await _PinJobRun(session, job, head, tries).run()


async def _has_new_tags(parts: RunnerParts, tries: EarlierTries) -> bool:
    """Ask git alone, since a wait of hours would use up the rate limit of GitHub's API."""
    for remote, tags in tries.known_tags:
        if await parts.workspaces.get_mirror(remote).list_remote_tags(remote) != tags:
            return True
    return False


class _PinJobRun:
    """One try of a pin job on the commit ``head``."""

    def __init__(self, session: JobSession, job: PinJob, head: CheckoutTarget, tries: EarlierTries) -> None:
        self._parts = parts = session.parts
        self._job = job
        self._head = head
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
            await self._pass_or_move_pins()
        except PinCommandFailed as failure:
            await self._reporter.report_obstacle("fault", command=failure.command)
        except CannotStart as error:
            add_to_log(self._tester.log, str(error))
            await self._reporter.report_obstacle("fault", command=error.program or self._parts.profile.name)
        except SigningFailed as error:
            add_to_log(self._tester.log, str(error))
            await self._reporter.report_obstacle("fault", command="git commit -S")

    async def _pass_or_move_pins(self) -> None:
        job = self._job
        fetcher = SiblingFetcher(self._parts, job.repository, is_quiet=True)
        self._all_siblings = await fetcher.fetch(job.issues)
        libraries = await self._fetch_libraries()
        if not (self._tries.fails_unchanged or await self._has_pin_to_unmerged_commit(libraries)):
            if passed := await self._test(self._head.commit):
                await self._reporter.report_unchanged_pass(passed)
                return
            if not await self._passes_with_stand_ins():
                await self._report_failing_tests()
                return
            self._tries.fails_unchanged = True
        outdated = [row for row in libraries if await row.is_pin_outdated(row.pin)]
        if not outdated and (accepted := await self._accept_untestable(self._head.commit)):
            await self._reporter.report_unchanged_pass(accepted)
            return
        self._require_pin_commands(outdated)
        candidates = [(library, await library.list_targets()) for library in outdated]
        if await self._try_targets([pair for pair in candidates if pair[1]]):
            return
        unreleased = [library for library, targets in candidates if not targets]
        if not unreleased:
            await self._report_failing_tests()
            return
        await self._reporter.report_obstacle("release", unreleased=tuple(row.id for row in unreleased))
        self._tries.known_tags = [(row.remote, row.history.tags) for row in unreleased]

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

    async def _fetch_libraries(self) -> list[MergedLibrary]:
        """Fetch the libraries that the head pins. One that pins another comes first, since it brings that along."""
        parts = self._parts
        files = await read_project_files(self._clone.git, self._head.commit)
        libraries = []
        for row in self._job.libraries:
            remote = await parts.pulls.fetch_repository(RepoName(*row.repository.split("/")))
            history = await LibraryHistory.fetch(parts, row.repository, remote, row.pull_requests)
            library = await history.read_library()
            if pin := find_pin_for_profile(parts.profile, self._job.repository, files, library):
                libraries.append(MergedLibrary(row.id, remote, history, library, pin, row.release))

        def count_pinned_others(merged: MergedLibrary) -> int:
            others = (other.library for other in libraries if other is not merged)
            return sum(find_pin(merged.library.files, other) is not None for other in others)

        return sorted(libraries, key=count_pinned_others, reverse=True)

    async def _has_pin_to_unmerged_commit(self, libraries: list[MergedLibrary]) -> bool:
        """Return whether the pull request has moved a pin to a commit that the library's default branch lacks.

        Its tests may pass, but only as long as GitHub keeps that commit.
        """
        base_files = await read_project_files(self._clone.git, self._head.base.commit)
        for row in libraries:
            if row.pin.kind is not PinKind.COMMIT or not (row.pin.current and row.history.merged_commit):
                continue
            is_new = row.pin != find_pin(base_files, row.library)
            if is_new and not await row.history.is_on_default_branch(row.pin.current):
                return True
        return False

    async def _gather_without_stand_ins(self, commit: str) -> Surroundings:
        base = self._head.base
        return await gather_surroundings(
            self._parts, base.repository, base.remote, commit, self._siblings, with_stand_ins=False
        )

    async def _gather_with_stand_ins(self) -> Surroundings:
        base = self._head.base
        return await gather_surroundings(
            self._parts, base.repository, base.remote, self._head.commit, self._all_siblings
        )

    async def _prepare_head_with_stand_ins(self) -> Baseline:
        """Return the baseline that shows what the libraries' new code has mended. The pins must keep that."""
        return Baseline(self._tester, self._head, await self._gather_with_stand_ins(), "the head with its stand-ins")

    async def _test(self, commit: str) -> PassedTests | None:
        """Test ``commit`` without stand-ins, and return ``None`` if it has a new failure. Raises PinCommandFailed."""
        surroundings = await self._gather_without_stand_ins(commit)
        target = replace(self._head, commit=commit)
        judgement = await self._judge(
            CommitJudge(self._tester, target, surroundings, other_baselines=(self._prepare_head_with_stand_ins,))
        )
        if not judgement.is_acceptable:
            return None
        return judgement.describe_pass(surroundings, commit, self._head.base.commit)

    async def _judge(self, judge: CommitJudge) -> Judgement:
        """Return the judgement of ``judge``, and note whether the base was of any use. Raises PinCommandFailed."""
        judgement = await judge.judge()
        self._base_without_result = None if judgement.comparison.is_possible else judgement.base_run
        if failure := judgement.run.set_up_failure:
            await self._raise_if_set_up_is_broken(failure, judge.target.commit)
        return judgement

    async def _raise_if_set_up_is_broken(self, failure: SetUpFailure, commit: str) -> None:
        """Raise PinCommandFailed if the set-up fails for a reason that no pin mends, as when a registry is down.

        On the head, a build that is part of the set-up may fail for the old pin, so the base must fail too.
        """
        if commit == self._head.commit:
            base_run = await run_suite_on_base(self._parts, self._head.base, self._tester.log, with_tests=False)
            is_broken = not base_run.has_passed
        else:
            is_broken = is_install_command(failure.command.words)
        if is_broken or failure.unreadable:
            raise PinCommandFailed(failure.label)

    async def _passes_with_stand_ins(self) -> bool:
        """Return whether the old pins are the head's only fault. A person may have added a commit since its test."""
        if self._head.commit == self._job.tested_commit or self._job.only_in_workspace:
            return True
        judgement = await self._judge(CommitJudge(self._tester, self._head, await self._gather_with_stand_ins()))
        return judgement.is_acceptable

    async def _accept_untestable(self, commit: str) -> PassedTests | None:
        """Accept the failing ``commit`` if the tests never passed outside of a workspace, not even on the base."""
        if not (self._job.only_in_workspace and self._base_without_result):
            return None
        surroundings = await self._gather_without_stand_ins(commit)
        return Judgement(SuiteRun()).describe_pass(surroundings, commit, self._head.base.commit, only_in_workspace=True)

    def _require_pin_commands(self, libraries: list[MergedLibrary]) -> None:
        """Raise PinCommandFailed if ecos has no command for one of the pins, so that a person must move it."""
        profile = self._parts.profile
        commands = profile.pin_commands_for(self._job.repository)
        for library in libraries:
            if commands == () or not (commands or library.pin.toolchain):
                advice = f"Move the pin of {library.pin.package} yourself, or give the profile {profile.name} a `pin`."
                add_to_log(self._tester.log, advice)
                raise PinCommandFailed("")

    async def _try_targets(self, candidates: list[tuple[MergedLibrary, list[str]]]) -> bool:
        """Move the pins to their first targets, then to their next ones, until the tests pass and that is pushed.

        Return whether they have passed. Raises PinCommandFailed if the last targets could not be tried.
        """
        failure = None
        for position in range(max((len(targets) for _, targets in candidates), default=0)):
            chosen = [(row, targets[min(position, len(targets) - 1)]) for row, targets in candidates]
            key = tuple(target for _, target in chosen)
            try:
                if key not in self._tries.failed_targets and await self._move_test_and_push(chosen):
                    return True
            except PinCommandFailed as error:  # A tag may be for a release that failed.
                failure = error
            else:
                failure = None
                self._tries.failed_targets.add(key)
        if failure:
            raise failure
        return False

    async def _move_test_and_push(self, targets: list[tuple[MergedLibrary, str]]) -> bool:
        """Build and test the commit that moves the pins to ``targets``, and push it if it passes."""
        head = self._head
        scratch, moved = await PinMover(self._tester, head, self._siblings).move_pins(targets)
        if scratch == head.commit:
            add_to_log(self._tester.log, "The pin command has changed nothing.")
            return False
        author = UserCommitMaker(self._parts.workspaces.git, self._clone.path, head.base.remote.clone_url)
        subject = render_pin_subject(self._job.language, moved)
        commit = await author.create_commit(f"{scratch}^{{tree}}", [head.commit], subject)
        passed = await self._test(commit) or await self._accept_untestable(commit)
        if passed is None:
            return False
        # The bot must know the commit first, or it would take it for somebody's new work and stop the merge.
        if await self._reporter.report_pass(passed, moved) and await self._push(commit):
            self._reporter.announce_push(commit, moved)
        return True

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
