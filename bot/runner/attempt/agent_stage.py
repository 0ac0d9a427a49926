"""Runs the agent of an attempt, and decides what it has left: work to judge, a reply, a question or a failure."""

from collections.abc import Sequence
from contextlib import suppress
from copy import replace
from functools import partial

from bot.basics.errors import Outage
from bot.basics.vocabulary import Language
from bot.record.clients import FAILURES_OF_WORK, FEEDBACK_REASONS, AgentAttemptEnding
from bot.record.proof import clean_record
from bot.runner.agents.log import add_to_log
from bot.runner.agents.output import SUMMARY_END_MARKER
from bot.runner.agents.supervised_program import ProgramEnding
from bot.runner.attempt.claim import AttemptClaim
from bot.runner.attempt.intent import apply_lone_title, record_summary, record_task
from bot.runner.attempt.judge import WorkJudge
from bot.runner.attempt.question import find_question, post_question
from bot.runner.attempt.refusals import Refusals
from bot.runner.attempt.work_tests import WorkspaceSetUp, WorkTester
from bot.runner.blame.agent_errors import has_ended_well, may_be_outage, reads_like_outage
from bot.runner.blame.failure_judge import FailureJudge
from bot.runner.gateway.resuming import run_agent_through_outages
from bot.runner.git.workspace import Workspace
from bot.runner.parts import RunnerParts
from bot.runner.prompts.task import QUESTION_PREFIX, KeptWork
from bot.runner.publishing.description import get_earlier_unpublished
from bot.runner.publishing.pushed_work import sanitize_text
from bot.runner.publishing.unpublished import add_unpublished_list
from bot.runner.result import AttemptResult
from bot.runner_api import runs
from bot.runner_api.agent_tools import ContextReport
from bot.text.templates import MessageTemplates

_TEXTS = MessageTemplates(__file__)
_INTERRUPTED_MESSAGE = "the agent was interrupted"
_ASKED = AttemptResult(AgentAttemptEnding.ASKED, "it asked a person")
_ENDINGS_THAT_NEED_A_CHANGE = (AgentAttemptEnding.NO_CHANGE, AgentAttemptEnding.TESTS_FAILED)
_ENDINGS_THAT_A_REFUSAL_MAY_CAUSE = FAILURES_OF_WORK - {AgentAttemptEnding.LIMIT, AgentAttemptEnding.REFUSED}
_ENDINGS_THAT_A_MISSING_KEY_MAY_CAUSE = _ENDINGS_THAT_A_REFUSAL_MAY_CAUSE | {
    AgentAttemptEnding.AGENT_FAILED,
    AgentAttemptEnding.SIGN_IN,
}
_WHY_WITHHELD = "since the work has commits that are not known to be yours"
_ENDINGS_BY_INTERRUPTION = {
    "limit": AgentAttemptEnding.LIMIT,
    "sign-in": AgentAttemptEnding.SIGN_IN,
    "quota": AgentAttemptEnding.QUOTA,
}


class AgentStage:
    """The part of one attempt that begins with the start of its agent."""

    def __init__(
        self, parts: RunnerParts, claim: AttemptClaim, blame: FailureJudge, tester: WorkTester, judge: WorkJudge
    ) -> None:
        self._parts = parts
        self._claim = claim
        self._blame = blame
        self._tester = tester
        self._judge = judge
        self._spec = claim.spec
        self._files = parts.folder.get_issue_files(claim.spec.item)
        self._summary = parts.get_agent_summary(claim.spec)
        self._refusals = Refusals(parts, claim.spec)
        self._withheld_names = ""
        """The local files and secret variables that the agent does without, as people see them."""

    async def run(
        self, workspace: Workspace, set_up: WorkspaceSetUp, context: ContextReport, conflicts: Sequence[str]
    ) -> AttemptResult:
        """Run the agent, then check, test and push its changes."""
        # This heartbeat gives the bot the fingerprints of the secrets before the agent's first call.
        await self._claim.ensure_still_valid()
        commit_before = workspace.commit
        earlier_refusals = self._refusals.calls
        try:
            agent_exit = await self._run_agent(workspace, set_up, context, conflicts)
            self._refusals.record(workspace, agent_exit.refused_calls)
        finally:
            if self._claim.was_given_back:  # The agent has told a person itself what holds it up.
                self._refusals.forget()
        if self._claim.stopped.done():
            return self._claim.stopped.result()
        await self._parts.renew_publish_rules(self._spec, workspace)  # The agent's sign-in may have renewed itself.
        result = await self._judge_ending(workspace, context, agent_exit, commit_before)
        if self._refusals.calls and result.ending in _ENDINGS_THAT_A_REFUSAL_MAY_CAUSE:
            is_repeated = bool(earlier_refusals and agent_exit.refused_calls)
            result = await self._blame_refusals(workspace, result, is_repeated=is_repeated)
        has_failed = agent_exit.kind != "exited" or result.ending is AgentAttemptEnding.NO_CHANGE
        if self._withheld_names and has_failed and result.ending in _ENDINGS_THAT_A_MISSING_KEY_MAY_CAUSE:
            note = f"The agent ran without {self._withheld_names}, {_WHY_WITHHELD}"
            return result._replace(detail=f"{result.detail.rstrip('.')}. {note}")
        return result

    async def _blame_refusals(self, workspace: Workspace, result: AttemptResult, *, is_repeated: bool) -> AttemptResult:
        """Ask a person for the refused permission, unless the fallback or one more attempt may do without it."""
        calls = ", ".join(f"`{call}`" for call in self._refusals.calls)
        result = result._replace(detail=f"{result.detail}, and the agent was refused a permission: {calls}")
        is_stuck = result.ending is AgentAttemptEnding.NO_CHANGE or is_repeated or self._is_last_attempt
        if self._spec.has_fallback or not is_stuck:
            return result
        words = self._files.read_saved_attempt().last_words
        if not await self._ask_person(workspace, words, do_tests_fail=result.ending is AgentAttemptEnding.TESTS_FAILED):
            return result
        self._files.update_attempt(failure=result.detail, output=result.output)
        self._files.save_failed_output(result.whole_output)
        return _ASKED._replace(detail=f"{result.detail}, so a person was asked")

    async def _judge_ending(
        self, workspace: Workspace, context: ContextReport, agent_exit: ProgramEnding, commit_before: str
    ) -> AttemptResult:
        """Decide what an agent that was not stopped has left."""
        if agent_exit.kind in _ENDINGS_BY_INTERRUPTION:
            return AttemptResult(_ENDINGS_BY_INTERRUPTION[agent_exit.kind], agent_exit.detail)
        if agent_exit.kind == "looped":
            await workspace.collect_changes()
            return AttemptResult(AgentAttemptEnding.LOOPED, agent_exit.detail)
        if result := await self._act_on_words(workspace, context, agent_exit):
            return result
        return await self._judge_changes(workspace, context, agent_exit, commit_before)

    async def _act_on_words(
        self, workspace: Workspace, context: ContextReport, agent_exit: ProgramEnding
    ) -> AttemptResult | None:
        """Return a result if the agent has replied or asked, or if it calls work finished that it has put aside."""
        has_finished = agent_exit.kind == "exited"
        words = self._summary.read_text(self._spec.repair_number)
        if clean_words := self._clean_words(workspace, words):
            add_to_log(self._files.log, f"--- its summary:\n{clean_words}")
            self._files.update_attempt(last_words=clean_words)
        if has_finished:
            if returned := await self._return_shelved_work(workspace, words):
                return returned
            if self._spec.repair_number and workspace.get_intent(self._spec.repair_number).title:
                await self._claim.ensure_still_valid()
                words = f"{words}\n\n{await apply_lone_title(self._parts, self._spec, workspace, context)}".strip()
            if words and await self._has_left_feedback_unchanged(workspace):
                return await self._accept_reply(workspace, context, agent_exit, words)
        question = await find_question(words, self._spec, workspace, has_finished=has_finished)
        return _ASKED if question and await self._ask_person(workspace, question) else None

    async def _judge_changes(
        self, workspace: Workspace, context: ContextReport, agent_exit: ProgramEnding, commit_before: str
    ) -> AttemptResult:
        """Have the work tested and published, unless the agent has failed or the next one must finish it."""
        has_finished = agent_exit.kind == "exited"
        if agent_exit.kind != "silent":
            self._claim.begin_stage("judge", "testing")
        changes = await workspace.collect_changes()
        did_work = changes.edited and changes.commit != commit_before
        if not (changes.edited or changes.problems):
            self._claim.unpublished_work_path = ""
        is_idle = has_finished and not did_work
        must_ask = is_idle and self._has_had_its_chances
        has_work = did_work or (changes.edited and self._has_finished_with_model(workspace, agent_exit))
        if fault := await self._detect_profile_fault(workspace, agent_exit, did_work=has_work, is_decisive=must_ask):
            return fault
        if agent_exit.kind == "silent":
            return AttemptResult(AgentAttemptEnding.SILENT, agent_exit.detail)
        if unfinished := await self.detect_unfinished_work(workspace):
            await self._claim.ensure_still_valid()
            return unfinished
        if has_finished:
            self._files.update_attempt(misses_edit=False, was_idle=is_idle)
        elif self._files.read_saved_attempt().misses_edit:
            detail = f"{agent_exit.detail}, so the work may not fit the edited issue or the new feedback"
            return AttemptResult(AgentAttemptEnding.CRASHED, detail)
        if changes.edited and self._parts.profile.test_commands_for(self._spec.repository):
            await self._claim.ensure_still_valid()  # After an edit or feedback, the tests would be in vain.
        result = await self._judge.judge_work(workspace, context, changes, may_merge=has_finished)
        if result.ending not in _ENDINGS_THAT_NEED_A_CHANGE:
            return result
        if agent_exit.kind == "crashed":
            detail = f"{agent_exit.detail}, and {result.detail}"
            return result._replace(ending=AgentAttemptEnding.CRASHED, detail=detail)
        if is_idle and self._has_feedback and not self._summary.read_text(self._spec.repair_number):
            # Plain output has what tools printed, so it is never posted. The next prompt has this detail.
            result = result._replace(detail=f"{result.detail}, and no answer was in the summary's file or marks")
        return await self._give_up(workspace, result) if must_ask else result

    async def _give_up(self, workspace: Workspace, result: AttemptResult) -> AttemptResult:
        """Leave work that this agent does not change to the fallback, or else ask the person in the agent's words."""
        if self._spec.has_fallback:  # The bot hands the work over after this ending.
            return result._replace(ending=AgentAttemptEnding.NO_CHANGE)
        if words := self._files.read_saved_attempt().last_words:
            note = _TEXTS[Language(self._spec.language)].idle(
                do_tests_fail=result.ending is AgentAttemptEnding.TESTS_FAILED
            )
            words = f"{words}\n\n{note}"
        return _ASKED if await self._ask_person(workspace, words) else result

    async def _return_shelved_work(self, workspace: Workspace, words: str) -> AttemptResult | None:
        """Return a result if the next attempt must look at what the agent has left in a stash or on another branch."""
        if QUESTION_PREFIX in words and not self._has_feedback:
            return None  # The agent that gets the answer may still bring it back.
        # The last attempt uses up the return too, so that it costs no later feedback a start.
        if not await workspace.take_return_of_shelved_work(self._spec.repair_number) or self._is_last_attempt:
            return None
        await self._claim.ensure_still_valid()
        return AttemptResult(AgentAttemptEnding.REFUSED, "work was left in a git stash or on another branch")

    async def _ask_person(self, workspace: Workspace, words: str, *, do_tests_fail: bool = False) -> bool:
        """Post ``words`` as the agent's question, with what it was refused, and return whether they were posted."""
        words = self._refusals.add_note(words, do_tests_fail=do_tests_fail)
        question = await add_unpublished_list(self._parts, self._spec, workspace, words)
        is_posted = await post_question(self._parts, self._spec, workspace, question)
        if is_posted:
            self._files.update_attempt(was_idle=False, last_words="", refused_calls=())
        return is_posted

    def _clean_words(self, workspace: Workspace, words: str) -> str:
        return sanitize_text(self._parts, self._spec, workspace, words)[: runs.MAX_SUMMARY_CHARS]

    def _is_answer_of_model(self, agent_exit: ProgramEnding) -> bool:
        """Return whether the agent's words show by themselves that it has reached its model."""
        is_in_asked_form = self._is_in_asked_form(agent_exit)
        return not may_be_outage(self._summary.read_text(self._spec.repair_number), is_in_asked_form=is_in_asked_form)

    def _has_finished_with_model(self, workspace: Workspace, agent_exit: ProgramEnding) -> bool:
        """Return whether the agent has reached its model and ended well, so that kept work counts as its own."""
        is_answer = self._is_answer_of_model(agent_exit)
        progress = self._claim.progress
        has_reached_model = is_answer or progress.has_called_tool or bool(progress.dollars)
        launch_spec = self._parts.build_launch_spec(self._spec, workspace)
        return has_reached_model and has_ended_well(agent_exit, launch_spec, is_answer_of_model=is_answer)

    def _is_in_asked_form(self, agent_exit: ProgramEnding) -> bool:
        return self._summary.file.is_file() or SUMMARY_END_MARKER in agent_exit.output

    @property
    def _has_feedback(self) -> bool:
        return not FEEDBACK_REASONS.isdisjoint(self._spec.needs_repair)

    async def _has_left_feedback_unchanged(self, workspace: Workspace) -> bool:
        """Return whether this repair is for somebody's feedback, and has nothing of an agent to publish."""
        if not self._has_feedback:
            return False
        changes = await workspace.collect_changes()
        return not (changes.edited or changes.problems)

    async def _accept_reply(
        self, workspace: Workspace, context: ContextReport, agent_exit: ProgramEnding, words: str
    ) -> AttemptResult:
        """Take ``words`` for the answer to the remarks, unless they turn out to tell of an outage."""
        self._claim.unpublished_work_path = ""
        self._claim.begin_stage("judge", "testing")
        did_work = self._is_answer_of_model(agent_exit)
        if fault := await self._detect_profile_fault(workspace, agent_exit, did_work=did_work, is_decisive=True):
            return fault
        if reads_like_outage(words) and not self._is_in_asked_form(agent_exit):  # It was over before the probe.
            result = AttemptResult(AgentAttemptEnding.NO_CHANGE, "the agent answered with an error message")
            must_ask = self._has_had_its_chances
            self._files.update_attempt(before="", was_idle=True)
            return await self._give_up(workspace, result) if must_ask else result
        words = await add_unpublished_list(self._parts, self._spec, workspace, self._refusals.add_note(words))
        reply = self._clean_words(workspace, words)
        self._files.update_attempt(before="", misses_edit=False, reply=reply, refused_calls=())
        self._summary.begin(self._spec.repair_number)  # The reply must not become the summary of a merge too.
        return await self.finish_reply(workspace, context)

    async def finish_reply(self, workspace: Workspace, context: ContextReport) -> AttemptResult:
        """End the attempt of an agent that has replied. A merge of a newer base is published, as it may be the wish."""
        if workspace.merges_base:
            return await self._judge.judge_work(workspace, context, passed_before=True)
        if self._spec.is_persons_pull:  # Words fix no test.
            surroundings = await self._tester.place_surroundings(workspace)
            if failure := await self._tester.find_failure_of_persons_work(workspace, surroundings):
                return failure
        self._claim.begin_stage("push", "ending")
        result = AttemptResult(AgentAttemptEnding.REPLIED, "the agent answered, and left the code unchanged")
        with suppress(Outage):  # A damaged workspace must not cost the words.
            changes = await workspace.list_unpublished(get_earlier_unpublished(self._spec))
            result = result._replace(unpublished=clean_record(changes, partial(self._clean_words, workspace)))
        return result

    async def _run_agent(
        self, workspace: Workspace, set_up: WorkspaceSetUp, context: ContextReport, conflicts: Sequence[str]
    ) -> ProgramEnding:
        """Run the agent, and return how it ended. Until it has finished, the saved state says that it was
        interrupted.
        """
        self._summary.begin(self._spec.repair_number, continues_work=workspace.has_unpublished_commit)
        await record_task(self._spec, workspace, context)
        new_failures = await self._tester.describe_persons_faults(workspace, set_up.surroundings)
        kept_paths = await workspace.list_kept_paths()
        prompt = self._parts.build_prompt(
            self._spec,
            context,
            workspace.base,
            conflicts,
            set_up.surroundings.describe_for_agent(),
            unpublished=await workspace.list_unpublished(get_earlier_unpublished(self._spec)),
            kept_work=KeptWork(workspace.start_commit, kept_paths) if kept_paths else None,
            old_failures=await self._tester.describe_old_failures(workspace),
            new_failures=new_failures,
            set_up_failure=set_up.failure,
        )
        self._files.update_attempt(
            before=workspace.commit,
            error=_INTERRUPTED_MESSAGE,
            unpushed_turn=None,
            is_announced=False,
            before_mend=None,
            text_digest=self._spec.text_digest,
            misses_edit=self._files.read_saved_attempt().is_outdated(self._spec.text_digest),
        )
        self._claim.unpublished_work_path = str(workspace.path)
        self._claim.begin_stage("agent", "working")
        launch_spec = set_up.launch_spec
        withheld_variables = (f"${name}" for name in launch_spec.grant_variables(agent=True).withheld)
        self._withheld_names = ", ".join((*launch_spec.withheld_files, *withheld_variables))
        if self._withheld_names:
            add_to_log(self._files.log, f"--- the agent runs without {self._withheld_names}, {_WHY_WITHHELD}")
        agent_exit = await run_agent_through_outages(launch_spec, prompt, self._claim.progress)
        self._files.update_attempt(error="" if agent_exit.kind == "exited" else agent_exit.detail)
        if has_ended_well(agent_exit, launch_spec, is_answer_of_model=self._is_answer_of_model(agent_exit)):
            self._files.update_attempt(broke_off=False)  # Even without a change: it has found nothing left to do.
        await record_summary(self._parts, self._spec, workspace)
        return agent_exit

    async def _detect_profile_fault(
        self, workspace: Workspace, agent_exit: ProgramEnding, *, did_work: bool, is_decisive: bool
    ) -> AttemptResult | None:
        """Return a result if the agent has failed because of a fault of its profile, and None otherwise."""
        if not did_work:
            await self._claim.ensure_still_valid()  # It may have asked a question.
        launch_spec = self._parts.build_launch_spec(self._spec, workspace)
        progress = self._claim.progress
        if progress.most_seconds is not None:
            launch_spec = replace(launch_spec, minutes=(progress.most_seconds - progress.alive) / 60)
        if launch_spec.dollars is not None:
            launch_spec = replace(launch_spec, dollars=launch_spec.dollars - (progress.dollars or 0))
        # Some agents exit normally in an outage. That must not count as having handled an edit of the issue.
        accepts_edit = agent_exit.kind == "exited" and self._files.read_saved_attempt().misses_edit
        fault = await self._blame.judge_agent(
            launch_spec, agent_exit, did_work=did_work, is_decisive=is_decisive or self._is_last_attempt or accepts_edit
        )
        if fault:  # The agent has not finished, even if it seemed to end well.
            self._files.update_attempt(last_words="", error=agent_exit.detail)
        if fault and not did_work and progress.dollars is None:
            # It did not reach its model, and must not be charged its whole allowance.
            progress.dollars = 0
        return fault

    @property
    def _has_had_its_chances(self) -> bool:
        """Whether an agent that changes nothing now gets no further attempt."""
        return self._files.read_saved_attempt().was_idle or self._is_last_attempt

    @property
    def _is_last_attempt(self) -> bool:
        """Whether no further attempt can follow this one.

        That is also so if the agent reports no cost, since it is then charged the whole budget that the issue
        has left.
        """
        return self._spec.is_last or (self._claim.dollars_spent is None and self._spec.dollars_left is not None)

    async def detect_unfinished_work(self, workspace: Workspace) -> AttemptResult | None:
        """Record whether the last agent left its work unfinished, and return a result if the next attempt
        must continue it.

        That is so after an agent that changed something and broke off, unless no attempt and no fallback is left.
        """
        saved = self._files.read_saved_attempt()
        # Usually neither this agent nor an earlier one broke off. Then there is no need to look for changes.
        has_changed = (saved.error or saved.broke_off) and await workspace.has_changed_since(saved.before)
        if saved.error:
            broke_off = bool(has_changed) or workspace.has_unpublished_commit
        else:
            broke_off = saved.broke_off and not has_changed
        self._files.update_attempt(before="", broke_off=broke_off)
        is_for_fallback = self._spec.has_fallback and (has_changed or saved.broke_off)
        if saved.error and (is_for_fallback or (has_changed and not self._is_last_attempt)):
            return AttemptResult(AgentAttemptEnding.CRASHED, f"{saved.error}, so the work may be unfinished")
        return None
