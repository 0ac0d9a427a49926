"""Checks and tests the work in a workspace, has it reviewed, and publishes it."""

import time
from copy import replace

from bot.basics.errors import Outage
from bot.basics.vocabulary import Language
from bot.record.clients import AgentAttemptEnding
from bot.runner.attempt.branch_lock import PlanBranchLock
from bot.runner.attempt.claim import AttemptClaim
from bot.runner.attempt.kept_workflows import keep_workflows
from bot.runner.attempt.pin_repair import try_repaired_pins
from bot.runner.attempt.question import post_question
from bot.runner.attempt.refusals import Refusals
from bot.runner.attempt.reviewing.fix_chance import FixChance
from bot.runner.attempt.reviewing.reviewer import MAX_REVIEWS, WorkReviewer
from bot.runner.attempt.work_tests import PassedWork, WorkTester
from bot.runner.folder import Stage
from bot.runner.git.changes import CheckedChanges
from bot.runner.git.push_errors import ContentRefused, WorkflowsUnapproved
from bot.runner.git.workspace import Workspace
from bot.runner.github.pulls import PullRequest
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.parts import RunnerParts
from bot.runner.publishing.description import Report, get_earlier_unpublished
from bot.runner.publishing.pushed_work import (
    build_commit_message,
    build_report,
    describe_pushed_work,
    keep_report,
    open_or_update_pull,
)
from bot.runner.publishing.renaming import rename_pull
from bot.runner.publishing.unpublished import add_unpublished_list
from bot.runner.pushes.ownership import COPY_TRAILER
from bot.runner.result import AttemptResult
from bot.runner_api.agent_tools import ContextReport
from bot.runner_api.pins import PassedTests
from bot.text.templates import MessageTemplates

_TEXTS = MessageTemplates(__file__)
MAX_PUSH_TRIES = 3
"""How often the work is tested and a push is tried while people keep changing the branch."""
LONG_PUSH_SECONDS = 60
"""After a longer push the machine may have slept, so the issue is checked again before its pull request is opened."""
MAX_SHARED_PUSH_TRIES = 20
"""How often the work is tested and a push is tried on a plan's branch, to which other machines push too."""
FIX_TRIES = 2
"""The further tries for the author's chance to fix: one for its fix, and one for the work from before it."""


class WorkJudge:
    """Checks, tests and publishes the work of one attempt."""

    def __init__(
        self, parts: RunnerParts, claim: AttemptClaim, tester: WorkTester, branch_lock: PlanBranchLock
    ) -> None:
        self._parts = parts
        self._claim = claim
        self._tester = tester
        self._branch_lock = branch_lock
        self._spec = claim.spec
        self._files = parts.folder.get_issue_files(claim.spec.item)
        self._reviewer = WorkReviewer(parts, claim, branch_lock)
        self._fix_chance = FixChance(parts, claim, tester)

    async def clean_up_interrupted_review(self, workspace: Workspace) -> None:
        """End the reviewer, or take back the half-done fix, that a stopped or killed runner has left."""
        await self._reviewer.end_leftover_processes(workspace)
        await self._fix_chance.take_back_if_interrupted(workspace)

    async def judge_work(
        self,
        workspace: Workspace,
        context: ContextReport,
        collected: CheckedChanges | None = None,
        *,
        passed_before: bool = False,
        may_merge: bool = True,
    ) -> AttemptResult:
        """Check, test and publish the work, and start over if the branch changes on GitHub meanwhile.

        ``passed_before`` means that the work needs no agent, and may be on GitHub already. With
        ``may_merge``, a repair that changed nothing publishes a clean merge of a newer base.
        """
        stage: Stage = "push" if passed_before else "judge"
        self._claim.begin_stage(stage, "testing")
        if collected:
            self._branch_lock.note_end_of_agent()
        tries = MAX_SHARED_PUSH_TRIES if self._spec.joint else MAX_PUSH_TRIES
        if self._parts.profile.reviewer_profile:
            tries = max(tries, MAX_REVIEWS + 1)  # The last try needs no review, in which the branch could move again.
        try:
            while tries + self._fix_chance.count * FIX_TRIES > 0:
                tries -= 1
                await self._branch_lock.acquire(workspace)
                self._claim.begin_stage(stage, "testing")
                changes = collected or await workspace.collect_changes()
                collected = None
                result = await self._judge_changes(
                    workspace, context, changes, passed_before=passed_before, may_merge=may_merge
                )
                if result:
                    return result
        except ContentRefused as refusal:
            self._claim.is_publishing = False
            await self._claim.ensure_still_valid()
            return AttemptResult(AgentAttemptEnding.REFUSED, str(refusal), cause="content")
        except WorkflowsUnapproved as refusal:
            return await keep_workflows(self._parts, self._spec, refusal)
        finally:
            await self._branch_lock.release()
        raise Outage(f"cannot push {workspace.branch}: it changes on GitHub all the time")

    async def _judge_changes(
        self,
        workspace: Workspace,
        context: ContextReport,
        changes: CheckedChanges,
        *,
        passed_before: bool,
        may_merge: bool,
    ) -> AttemptResult | None:
        """Check, test and publish ``changes`` once, and return the result.

        Return None if the work was fixed or carried over to a newer tip of the branch, and must be judged again.
        """
        spec = self._spec
        self._claim.unpublished_work_path = str(workspace.path) if changes.edited or changes.problems else ""
        workspace.raise_for_problems(changes)
        is_idle = bool(spec.repair_number) and not (changes.edited or passed_before)
        has_work = bool(changes.files)
        if spec.joint and not spec.repair_number:
            # The files on the plan's branch may all be those of other issues.
            has_work = changes.edited or spec.number in workspace.joined_issues
        if spec.repair_number and changes.edited and not (changes.files or spec.issue_to_revert):
            await self._claim.ensure_still_valid()
            return await self._ask_about_undone_pull(workspace)
        if not has_work or (is_idle and not (may_merge and workspace.merges_base)):
            await self._claim.ensure_still_valid()  # it may have asked a question
            return AttemptResult(AgentAttemptEnding.NO_CHANGE, "nothing was changed")
        try:
            if spec.joint and self._may_take_long_to_check() and await workspace.rebase_onto_newest_tip():
                return None
        except Outage as outage:  # The work has passed its check, so the agent is not the cause.
            return AttemptResult(AgentAttemptEnding.PUSH_FAILED, str(outage))
        return await self._test_and_publish(workspace, changes, context, is_idle=is_idle)

    def _may_take_long_to_check(self) -> bool:
        """Return whether a fetch before the checks can save work. The push fetches the branch in any case."""
        profile = self._parts.profile
        is_checked = profile.reviewer_profile or profile.test_commands_for(self._spec.repository)
        return bool(is_checked or self._spec.repair_number or not profile.script)

    async def _ask_about_undone_pull(self, workspace: Workspace) -> AttemptResult:
        """Ask the person about a repair that leaves nothing to merge. The next agent starts from the branch again."""
        note = _TEXTS[Language(self._spec.language)].undoes_all()
        question = f"{note}\n\n{self._files.read_saved_attempt().last_words}".strip()
        question = await add_unpublished_list(self._parts, self._spec, workspace, question)
        if not workspace.had_conflicts:  # Their markers would come back, and no record would name them.
            await workspace.discard_work()
            self._claim.unpublished_work_path = ""
        is_posted = await post_question(self._parts, self._spec, workspace, question)
        self._files.update_attempt(was_idle=False, last_words="")
        ending = AgentAttemptEnding.ASKED if is_posted else AgentAttemptEnding.REFUSED
        return AttemptResult(ending, "the repair would undo all of the pull request")

    async def _test_and_publish(
        self, workspace: Workspace, changes: CheckedChanges, context: ContextReport, *, is_idle: bool
    ) -> AttemptResult | None:
        """Build the commit, test it, have it reviewed and push it. Return None if the work must be judged again."""
        spec = self._spec
        surroundings = await self._tester.place_surroundings(workspace)
        unpublished = await workspace.list_unpublished(get_earlier_unpublished(spec))
        needs_only_tests = self._needs_only_tests(changes)
        message = build_commit_message(self._parts, spec, workspace)
        trailer = COPY_TRAILER if self._parts.profile.makes_copies else ""
        commit = "" if needs_only_tests else await workspace.build_commit(changes, message, trailer)
        passed = await self._test_commit(workspace, commit or changes.commit, surroundings, is_built=bool(commit))
        if isinstance(passed, AttemptResult):
            return None if await self._fix_chance.take_back(workspace, passed.detail) else passed
        self._fix_chance.keep_fix()
        if needs_only_tests:
            return AttemptResult(
                AgentAttemptEnding.PULL_REQUEST,
                f"{spec.repository}#{spec.pull_request} needs no change for its changed dependency",
                pull_request=spec.pull_request,
                passed=self._describe_pass(workspace, workspace.head_commit, passed),
            )
        review = await self._reviewer.review_commit(workspace, changes, context, commit=commit, passed=passed)
        own_commit = commit or workspace.published_commit
        files = await self._tester.check_files(workspace, own_commit) if own_commit else None
        if changes.edited and (complaints := await self._fix_chance.find_due_complaints(review, files)):
            await self._branch_lock.release()
            await self._fix_chance.run(workspace, surroundings, context, complaints)
            return None
        if await self._branch_lock.acquire(workspace):  # Other work may have joined during the review.
            self._claim.begin_stage("push", "pushing")
            if await workspace.rebase_onto_newest_tip():
                return None
        is_clean_merge = commit and not changes.edited and workspace.issue_to_revert is None
        saved = self._files.read_saved_attempt()
        proof = replace(
            passed.proof,
            broke_off=saved.broke_off,
            refused_calls=Refusals(self._parts, spec).list_for_proof(is_edited=changes.edited),
            overwritten_paths=saved.overwritten_paths if self._parts.profile.makes_copies else None,
            removed_paths=saved.removed_paths if self._parts.profile.makes_copies else (),
            source_authors=saved.source_authors if self._parts.profile.makes_copies else (),
            paths_given_bit=saved.paths_given_bit if self._parts.profile.makes_copies else (),
            paths_given_lf=saved.paths_given_lf if self._parts.profile.makes_copies else (),
            unpublished=unpublished,
            review=review,
            files=files and self._fix_chance.add_answer(files),
            merged_onto=workspace.head_commit if is_clean_merge else "",
            parent=workspace.head_commit if commit else "",
            diff_digest=await workspace.read_diff_digest(own_commit),
        )
        return await self._deliver(workspace, changes, context, commit, replace(passed, proof=proof), is_idle=is_idle)

    async def _test_commit(
        self, workspace: Workspace, commit: str, surroundings: Surroundings, *, is_built: bool
    ) -> PassedWork | AttemptResult:
        """Test ``commit``, and also with moved pins if the attempt asks for that. Return a result if either fails."""
        passed = await self._tester.test_commit(workspace, commit, surroundings, is_built=is_built)
        if self._spec.tries_pins and isinstance(passed, PassedWork):
            target = self._tester.build_target(workspace, commit)
            return await try_repaired_pins(self._parts, self._spec, target, surroundings) or passed
        return passed

    async def _deliver(
        self,
        workspace: Workspace,
        changes: CheckedChanges,
        context: ContextReport,
        commit: str,
        passed: PassedWork,
        *,
        is_idle: bool,
    ) -> AttemptResult | None:
        """Tell the bot of the work that has ``passed``, and publish it. Return None if it must be judged again."""
        spec = self._spec
        report = build_report(
            self._parts,
            spec,
            workspace,
            passed.proof,
            commit=commit or workspace.published_commit,
            unmerged_libraries=passed.surroundings.unmerged_libraries,
            only_in_workspace=passed.only_in_workspace,
        )
        result = AttemptResult(
            AgentAttemptEnding.PULL_REQUEST,
            detail="",
            leaves_requests_open=passed.proof.broke_off or is_idle or self._repeats_idle_push(workspace, changes),
            delivered=describe_pushed_work(self._parts, spec, workspace, report),
            passed=self._describe_pass(workspace, commit or workspace.head_commit, passed),
        )
        await self._announce_push(result)
        keep_report(self._parts, spec, context, report)
        pull = await self._publish(workspace, changes, commit, context, report)
        return result._replace(detail=self._word_success(pull, report), pull_request=pull.number) if pull else None

    def _describe_pass(self, workspace: Workspace, commit: str, passed: PassedWork) -> PassedTests | None:
        if not self._parts.profile.test_commands_for(self._spec.repository):
            return None
        return passed.judgement.describe_pass(
            passed.surroundings, commit, workspace.base_commit, only_in_workspace=passed.only_in_workspace
        )

    def _repeats_idle_push(self, workspace: Workspace, changes: CheckedChanges) -> bool:
        """Return whether this repair has no change or reply to add to an earlier push that answered no request."""
        push = self._spec.earlier_push
        if not (self._spec.repair_number and push and push.broke_off and push.commit == workspace.published_commit):
            return False
        return not (changes.edited or self._files.read_saved_attempt().reply)

    def _needs_only_tests(self, changes: CheckedChanges) -> bool:
        """Return whether only a dependency has changed, and no agent has worked since the last report."""
        has_agent_worked = changes.edited or bool(self._files.read_saved_attempt().text_digest)
        return self._spec.needs_repair == ("dependency-changed",) and not has_agent_worked

    async def _announce_push(self, result: AttemptResult) -> None:
        """Make sure that the work is still wanted, and tell the bot the ``result`` that its push will have.

        The bot must know of the work before the push, since it may never hear how this attempt ends.
        """
        self._claim.begin_stage("push", "pushing")
        await self._claim.ensure_still_valid(result)
        self._files.update_attempt(is_announced=True)

    async def _publish(
        self, workspace: Workspace, changes: CheckedChanges, commit: str, context: ContextReport, report: Report
    ) -> PullRequest | None:
        """Push ``commit``, which is empty if GitHub has the work, and open or update the pull request.

        Return None if the branch has changed on GitHub or a refused fix was taken back: tests are due again.
        """
        self._claim.is_publishing = True  # From here on, stop() lets the push finish.
        checked_at = time.time()
        await rename_pull(self._parts, self._spec, workspace, context)
        try:
            is_pushed = await workspace.publish(changes, commit)
        except ContentRefused as refusal:
            if not await self._fix_chance.take_back_refused(workspace, str(refusal)):
                raise
            is_pushed = False
        if not is_pushed:
            self._claim.is_publishing = False
            return None
        if time.time() - checked_at > LONG_PUSH_SECONDS:
            self._claim.is_publishing = False
            await self._claim.ensure_still_valid()
            self._claim.is_publishing = True
        return await open_or_update_pull(self._parts, self._spec, workspace, context, report)

    def _word_success(self, pull: PullRequest, report: Report) -> str:
        detail = f"{'opened' if pull.created else 'updated'} {self._spec.repository}#{pull.number}"
        if report.proof.broke_off:
            detail += ", although the agent exited with an error"
        if report.only_in_workspace:
            detail += (
                ". It was tested only in the agent's workspace, since the base branch fails in a fresh checkout too"
            )
        return detail
