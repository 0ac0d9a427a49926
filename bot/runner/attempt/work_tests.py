"""Sets the workspace of an attempt up, and tests the commit that would publish its work."""

import asyncio
import time
from collections.abc import Sequence
from copy import replace
from dataclasses import dataclass
from functools import partial

from bot.basics.vocabulary import Language
from bot.findings.wording import word_file_faults
from bot.record.clients import AgentAttemptEnding
from bot.record.proof import CommitProof, EarlierTestsCheck, FileCheck
from bot.runner.agents.call_secrets import build_secret_variables
from bot.runner.agents.installed_programs import is_installed_in
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.log import add_to_log
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.attempt.claim import AttemptClaim
from bot.runner.attempt.work_files import check_work_files
from bot.runner.blame.failure_judge import FailureJudge
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.git.work_folder import name_test_checkout
from bot.runner.git.workspace import Workspace
from bot.runner.libraries.builds import BuildFailed, SiblingBuilder
from bot.runner.libraries.checkout import prepare_checkout
from bot.runner.libraries.siblings import SiblingFetcher
from bot.runner.libraries.surroundings import Surroundings, gather_surroundings
from bot.runner.parts import RunnerParts
from bot.runner.result import AttemptResult
from bot.runner.testing.baselines import (
    Baseline,
    prepare_base,
    prepare_base_before_plan,
    recall_base,
    try_proposals_on_base,
)
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.comparison import NewFailure, compare_runs, makes_work_wait
from bot.runner.testing.earlier_tests.runs import ExtraRuns
from bot.runner.testing.earlier_tests.work_check import WorkChecker
from bot.runner.testing.judging import CommitJudge, Judgement
from bot.runner.testing.results import SuiteRun
from bot.runner.testing.set_up import SetUpRun, run_set_up
from bot.runner.testing.uncovered_folders import read_uncovered_folders
from bot.runner.testing.wording import describe_known_failures, describe_new_failures, join_outputs
from bot.toolchains.suites.conventions import RunReport


@dataclass(frozen=True, slots=True)
class PassedWork:
    """Says that the work has no new failure, or that the profile has no tests for it."""

    surroundings: Surroundings
    judgement: Judgement = Judgement(SuiteRun())
    only_in_workspace: bool = False
    proof: CommitProof = CommitProof()
    """What the tests have shown. It lacks the earlier tests if a repair has no commit to publish."""


@dataclass(frozen=True, slots=True)
class WorkspaceSetUp:
    """A workspace after its set-up, with the ``launch_spec`` that starts its agent, script or commands."""

    launch_spec: LaunchSpec
    surroundings: Surroundings
    failure: SetUpFailure | None = None
    """What has ended the set-up early, so that packages and links may be missing."""
    result: AttemptResult | None = None
    """Whose failure that is. That of a proposal which has never worked is nobody's."""


class WorkTester:
    """Runs the set-up and the tests of one attempt."""

    def __init__(self, parts: RunnerParts, claim: AttemptClaim, blame: FailureJudge) -> None:
        self._parts = parts
        self._claim = claim
        self._blame = blame
        self._spec = claim.spec
        files = parts.folder.get_issue_files(claim.spec.item)
        self._commit_tester = CommitTester(parts, files, files.log)
        is_retest = "dependency-changed" in claim.spec.needs_repair
        self._siblings = SiblingFetcher(parts, claim.spec.repository, merges_bases=is_retest)
        self._persons_failures: dict[str, AttemptResult | None] = {}

    async def place_surroundings(self, workspace: Workspace) -> Surroundings:
        """Fetch what the workspace's files need of other repositories, and put the siblings beside it."""
        siblings = await self._siblings.fetch(workspace.issues)
        surroundings = await gather_surroundings(
            self._parts, self._spec.repository, workspace.remote, workspace.commit_to_set_up, siblings
        )
        await workspace.place_siblings(siblings, [row.sibling for row in surroundings.unmerged_libraries])
        await self._blame.choose_local_files(workspace, siblings)
        return surroundings

    async def set_up_workspace(self, workspace: Workspace, surroundings: Surroundings) -> WorkspaceSetUp:
        """Prepare the workspace, and run the set-up and the links if that is due."""
        self._claim.activity = "setting up"
        base = self._blame.get_base(workspace)
        launch_spec = self._parts.build_launch_spec(self._spec, workspace)
        prepare = partial(prepare_checkout, workspace, launch_spec, surroundings, base.local_files)
        try:
            launch_spec = await prepare(SiblingBuilder(self._parts, base, surroundings).provide_archives)
        except BuildFailed as error:
            launch_spec = await prepare()  # The agent starts all the same if the failure is the work's.
            set_up = SetUpRun(error.failure)
        else:
            set_up = await _run_set_up_if_due(workspace, launch_spec, surroundings)
        launch_spec = replace(
            launch_spec, variables={**launch_spec.variables, **build_secret_variables(launch_spec, base.local_files)}
        )
        result = None
        if failure := set_up.failure:
            result = await self._blame.judge_set_up(workspace, failure, surroundings.files) or _blame_set_up(failure)
        return WorkspaceSetUp(launch_spec, surroundings, set_up.last_failure, result)

    async def describe_old_failures(self, workspace: Workspace) -> str:
        """Say what is known to fail before the work and need not pass, and why it fails. Nothing is run."""
        # After a failed test of the merge, what the plan has broken on the base must pass too.
        if self._parts.profile.tests_first or self._spec.commits_before_plan:
            return ""
        # What a person's commits have broken is no old failure.
        tip = None if self._spec.is_persons_pull else self._find_branch_tip(workspace)
        run = await self._recall_start(workspace, tip)
        return describe_known_failures(run) if run and not makes_work_wait(run) else ""

    async def describe_persons_faults(self, workspace: Workspace, surroundings: Surroundings) -> str:
        """Say which tests and files a person's pull request has broken, as far as that can be found out now."""
        if not self._has_only_persons_work(workspace):
            return ""
        failure = await self.find_failure_of_persons_work(workspace, surroundings)
        lines = [failure.detail, failure.output] if failure else []
        for remark in word_file_faults((await self.check_files(workspace, workspace.commit)).broken, Language.ENGLISH):
            lines += (remark.words, *remark.names)
        return "\n".join(lines)

    def _has_only_persons_work(self, workspace: Workspace) -> bool:
        """Return whether the files are a person's pull request with its base, without conflicts or an agent's work."""
        is_untouched = not workspace.has_unpublished_commit and workspace.commit_to_set_up == workspace.commit
        return self._spec.is_persons_pull and is_untouched

    async def find_failure_of_persons_work(
        self, workspace: Workspace, surroundings: Surroundings
    ) -> AttemptResult | None:
        """Test a person's pull request with its base merged in, and return a result if something newly fails."""
        if not self._has_only_persons_work(workspace):
            return None
        commit = workspace.commit
        if commit not in self._persons_failures:
            self._claim.activity = "testing"
            result = await self.test_commit(workspace, commit, surroundings, is_built=False)
            has_failed = isinstance(result, AttemptResult) and result.ending is AgentAttemptEnding.TESTS_FAILED
            self._persons_failures[commit] = result if isinstance(result, AttemptResult) and has_failed else None
        return self._persons_failures[commit]

    async def test_commit(
        self, workspace: Workspace, commit: str, surroundings: Surroundings, *, is_built: bool
    ) -> PassedWork | AttemptResult:
        """Test ``commit``, which has the workspace's files, in a fresh checkout. Return a result if that fails."""
        profile = self._parts.profile
        repository = self._spec.repository
        if not (profile.setup_commands_for(repository) or profile.test_commands_for(repository)):
            return PassedWork(surroundings)
        target = self.build_target(workspace, commit)
        if not profile.tests_first:
            await try_proposals_on_base(self._commit_tester, target.base)
        judgement = await CommitJudge(
            self._commit_tester,
            target,
            surroundings,
            must_pass=profile.tests_first,
            other_baselines=(
                partial(self._prepare_branch_tip, workspace, surroundings),
                partial(
                    prepare_base_before_plan,
                    self._parts,
                    target.base,
                    self._commit_tester.log,
                    dict(self._spec.commits_before_plan),
                ),
            ),
        ).judge()
        run = judgement.run
        extra_runs = ExtraRuns(self._commit_tester, target, surroundings, workspace, is_built=is_built)
        if run.has_passed:
            return await self._describe_pass(judgement, extra_runs)
        await self._claim.ensure_still_valid()
        if failure := run.set_up_failure:
            return await self._blame.judge_set_up(workspace, failure, surroundings.files) or _blame_set_up(failure)
        if await self._may_need_workspace(judgement, extra_runs) and (
            result := await self._test_in_workspace(extra_runs)
        ):
            return result
        new_failures = judgement.comparison.new_failures
        if judgement.is_acceptable:
            return await self._describe_pass(judgement, extra_runs)
        if not new_failures and judgement.base_run:
            fault = await self._blame.judge_base_without_result(workspace, judgement.base_run)
            return fault or _blame_tests(compare_runs(SuiteRun(), run).new_failures)
        return _blame_tests(new_failures)

    async def check_files(self, workspace: Workspace, commit: str) -> FileCheck:
        """Hold the files that ``commit`` changes against their earlier versions."""
        return await check_work_files(self._parts, self._spec, self.build_target(workspace, commit))

    def build_target(self, workspace: Workspace, commit: str) -> CheckoutTarget:
        base = self._blame.get_base(workspace)
        return CheckoutTarget(name_test_checkout(self._spec.number), workspace.branch, commit, base)

    def _find_branch_tip(self, workspace: Workspace) -> CheckoutTarget | None:
        """Return the published commit that the work adds to, unless the base or a revert comes in with the work."""
        tip = workspace.head_commit
        if tip in ("", workspace.base_commit) or workspace.merges_base or workspace.issue_to_revert:
            return None
        return self.build_target(workspace, tip)

    async def _prepare_branch_tip(self, workspace: Workspace, surroundings: Surroundings) -> Baseline | None:
        """Return the branch's tip as a baseline, so that what earlier commits have fixed stays fixed."""
        tip = self._find_branch_tip(workspace)
        return Baseline(self._commit_tester, tip, surroundings, f"{tip.branch} before this work") if tip else None

    async def _recall_start(self, workspace: Workspace, tip: CheckoutTarget | None) -> SuiteRun | None:
        """Return the last known result of the branch's ``tip``, or else that of the base."""
        known = await self._commit_tester.open_memory(tip).recall_last() if tip else None
        return known.run if known else await recall_base(self._commit_tester, self._blame.get_base(workspace))

    async def _may_need_workspace(self, judgement: Judgement, extra_runs: ExtraRuns) -> bool:
        """Return whether a fresh checkout passes nothing through no fault of the work, and the workspace may help."""
        run = judgement.run
        if any(command.checks_something for command in run.commands):
            return False
        if run.is_settled and not run.lacks_links:
            programs = [command.missing_program for command in run.commands if command.missing_program]
            is_in_workspace = partial(is_installed_in, extra_runs.workspace.path)
            if not await asyncio.to_thread(any, map(is_in_workspace, programs)):
                return False
        if not self._parts.profile.tests_first:
            return not judgement.comparison.new_failures
        now = time.time()
        baseline = await prepare_base(self._parts, extra_runs.target.base, self._commit_tester.log)
        return not any(command.checks_something for command in (await baseline.run(not_before=now)).commands)

    async def _test_in_workspace(self, extra_runs: ExtraRuns) -> PassedWork | AttemptResult | None:
        """Test the work where the agent did it, since the tests may need what it installed, or ignored files.

        Return ``None`` if they fail there too.
        """
        workspace = extra_runs.workspace
        surroundings = extra_runs.surroundings
        add_to_log(self._commit_tester.log, "=== the agent's workspace, since nothing passes in a fresh checkout")
        set_up = await self.set_up_workspace(workspace, surroundings)
        if set_up.result:
            return set_up.result
        self._claim.activity = "testing"
        launch_spec = set_up.launch_spec
        async with workspace.discard_test_writes():
            run = await self._commit_tester.run_in_workspace(extra_runs.target, launch_spec)
        if not run.has_passed:
            return None
        judgement = Judgement(run, withheld_files=extra_runs.target.base.local_files.withheld_names)
        return await self._describe_pass(judgement, replace(extra_runs, workspace_spec=launch_spec))

    async def _describe_pass(self, judgement: Judgement, extra_runs: ExtraRuns) -> PassedWork:
        """Return the result of acceptable work, together with what the earlier tests say."""
        only_in_workspace = extra_runs.workspace_spec is not None
        # On a plan's branch, what earlier issues have fixed is not this one's merit.
        tip = self._find_branch_tip(extra_runs.workspace) if self._spec.joint and not self._spec.repair_number else None
        start = None if only_in_workspace else await self._recall_start(extra_runs.workspace, tip)
        check = await self._check_earlier_tests(judgement.run, extra_runs)
        if check and check.changed_files and not check.agent_reason:
            summary = self._parts.get_agent_summary(self._spec)
            check = replace(check, agent_reason=summary.read_reason_for_changed_tests(self._spec.repair_number))
        proof = CommitProof(
            earlier_tests=check,
            test_output=judgement.run.output,
            comparison=judgement.summarize_for_review(start),
            uncovered_folders=await self._find_uncovered_folders(extra_runs) if check else (),
        )
        return PassedWork(extra_runs.surroundings, judgement, only_in_workspace=only_in_workspace, proof=proof)

    async def _find_uncovered_folders(self, extra_runs: ExtraRuns) -> tuple[str, ...]:
        workspace = extra_runs.workspace
        return await read_uncovered_folders(
            git=self._parts.workspaces.get_clone(workspace.remote).git,
            commit=extra_runs.target.commit if extra_runs.is_built else workspace.published_commit,
            commands=self._parts.profile.test_commands_for(self._spec.repository),
        )

    async def _check_earlier_tests(self, run: SuiteRun, extra_runs: ExtraRuns) -> EarlierTestsCheck | None:
        spec = self._spec
        workspace = extra_runs.workspace
        if not self._parts.profile.test_commands_for(spec.repository):
            return None
        report = run.report_without_failed
        if extra_runs.is_built:
            return await WorkChecker(spec, extra_runs, extra_runs.target.commit, run, report).check()
        # No commit was built, since GitHub has the work already.
        commit = workspace.published_commit
        push = spec.earlier_push if spec.earlier_push and spec.earlier_push.commit == commit else None
        if push and push.proof and push.proof.earlier_tests:
            return push.proof.earlier_tests
        if spec.repair_number and not push:
            return None
        is_tested = commit == workspace.commit  # Other issues may have joined since.
        report = report if is_tested or report.had_no_test else RunReport()
        return await WorkChecker(spec, extra_runs, commit, run, report).check()


async def _run_set_up_if_due(workspace: Workspace, launch_spec: LaunchSpec, surroundings: Surroundings) -> SetUpRun:
    if launch_spec.local_files_failure or not (workspace.needs_setup and launch_spec.setup_commands):
        return SetUpRun(launch_spec.local_files_failure)
    await workspace.begin_set_up()
    set_up = await run_set_up(launch_spec, surroundings)
    if set_up.failure:
        await workspace.undo_set_up()
    else:
        await workspace.finish_set_up(must_run_again=set_up.lacks_links)
    return set_up


def _blame_set_up(failure: SetUpFailure) -> AttemptResult:
    detail = failure.detail + failure.cause
    return AttemptResult(
        AgentAttemptEnding.TESTS_FAILED,
        detail,
        failure.output,
        printed=failure.printed,
        cause="set-up",
        subject=failure.label,
    )


def _blame_tests(failures: Sequence[NewFailure]) -> AttemptResult:
    return AttemptResult(
        AgentAttemptEnding.TESTS_FAILED,
        f"{failures[0].run.detail} (`{failures[0].run.label}`)",
        describe_new_failures(failures),
        whole_output=join_outputs(failures),
        printed="\n".join(failure.run.output for failure in failures),
        failed_tests=tuple(test for failure in failures for test in failure.tests),
        cause="test",
        subject=failures[0].run.label,
    )
