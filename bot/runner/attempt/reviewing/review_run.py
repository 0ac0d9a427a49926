"""Lets a reviewer's agent examine one commit in a checkout of its own, and takes its answer."""

from copy import replace
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from bot.basics.vocabulary import Language
from bot.record.proof import MAX_PROOF_ROWS, ModelReview
from bot.runner.agents.known_secrets import gather_secrets
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.attempt.reviewing.agent_files import reset_agent_files
from bot.runner.attempt.reviewing.asking import ask_until_valid, name_answer_file
from bot.runner.attempt.reviewing.change import ReviewedChange, copy_without_message, count_lines, read_change
from bot.runner.attempt.reviewing.prompt import DIFF_FILE, ReviewMaterial, render_review_prompt
from bot.runner.attempt.work_tests import PassedWork
from bot.runner.git.fresh_checkout import BaseCommit, CheckoutTarget
from bot.runner.git.program import Git
from bot.runner.git.work_folder import name_test_checkout
from bot.runner.git.workspace import Workspace
from bot.runner.local_files.supply import withhold_secret_variables
from bot.runner.parts import RunnerParts
from bot.runner.reading.agent import ReadingAgent
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.set_up import run_set_up
from bot.runner_api.agent_tools import ContextReport
from bot.runner_api.runs import AttemptSpec
from bot.system.files import remove_tree
from bot.text.agent_reports import read_agent_report
from bot.text.criteria import list_criteria

MAX_DECISION_CHARS = 1_000


def hand_to_reviewer(launch_spec: LaunchSpec, reviewer: AgentLaunchProfile) -> LaunchSpec:
    """Return an author's ``launch_spec`` for ``reviewer``: without a token, and without the summary's folder."""
    return replace(
        launch_spec,
        profile=reviewer,
        folder=launch_spec.folder / "review",
        variables={},
        tokens=tuple(
            gather_secrets(
                launch_spec.profile, launch_spec.environment, launch_spec.tokens, launch_spec.public_words
            ).values
        ),
    )


@dataclass(frozen=True, slots=True, kw_only=True)
class ReviewRun:
    """One review of ``commit``, which has the files of ``workspace``."""

    parts: RunnerParts
    spec: AttemptSpec
    reviewer: AgentLaunchProfile
    workspace: Workspace
    commit: str
    passed: PassedWork
    context: ContextReport
    first_review: ModelReview | None

    @property
    def _git(self) -> Git:
        return self.parts.workspaces.get_clone(self.workspace.remote).git

    async def run(self, agent: ReadingAgent) -> ModelReview:
        """Return the review, with verified places. Raises NotReviewed, CannotStart, Outage and OSError."""
        workspace = self.workspace
        surroundings = self.passed.surroundings
        change = await read_change(self._git, workspace, self.commit, is_shared=bool(self.spec.joint))
        base = BaseCommit(self.spec.repository, workspace.remote, workspace.base, workspace.base_commit)
        base = await withhold_secret_variables(
            self.parts, base, workspace.head_commit, surroundings.siblings, self.reviewer
        )
        copy = await copy_without_message(self._git, self.commit)
        target = CheckoutTarget(name_test_checkout(self.spec.number), workspace.branch, copy, base)
        files = self.parts.folder.get_issue_files(self.spec.item)
        tester = CommitTester(self.parts, files, files.log)
        async with tester.check_out(target, surroundings) as (checkout, set_up_spec):
            launch_spec = hand_to_reviewer(set_up_spec, self.reviewer)
            set_up = await run_set_up(set_up_spec, surroundings)
            reset_files = await reset_agent_files(checkout)
            _write_diff(launch_spec.workspace / DIFF_FILE, launch_spec.secrets.mask(change.diff))
            material = replace(
                self._gather_material(change, set_up_spec),
                is_set_up=set_up.first_failure is None,
                reset_files=reset_files[:MAX_PROOF_ROWS],
            )
            return await ask_until_valid(
                agent,
                launch_spec,
                task=render_review_prompt(material),
                answer_file=material.answer_file,
                criteria=material.criteria,
                count_lines=partial(count_lines, self._git, change),
            )

    def _gather_material(self, change: ReviewedChange, set_up_spec: LaunchSpec) -> ReviewMaterial:
        return ReviewMaterial(
            item=self.spec.item,
            context=self.context,
            criteria=list_criteria(self.spec.title, self.context.get("text") or "")[:MAX_PROOF_ROWS],
            diff=change.diff,
            start=change.start,
            tests="; ".join(set_up_spec.describe_test_commands()),
            proof=self.passed.proof,
            passing_output="\n".join(run.output for run in self.passed.judgement.run.commands if run.has_passed),
            decisions=[set_up_spec.secrets.mask(decision)[:MAX_DECISION_CHARS] for decision in self._list_decisions()],
            siblings=self.passed.surroundings.describe_for_agent(),
            first_review=self.first_review,
            answer_file=name_answer_file(),
            language=Language(self.spec.language),
        )

    def _list_decisions(self) -> list[str]:
        """List what the author has decided for this issue. The summary of a repair repeats what still holds."""
        report = self.parts.get_agent_summary(self.spec).read_report(self.spec.repair_number)
        covers_all = not self.spec.repair_number or (
            bool(report.summary or report.decisions) and not self.spec.is_persons_pull
        )
        own_work = () if covers_all else self.context.get("own_work", ())
        reports = [*(read_agent_report(entry.get("text") or "") for entry in own_work), report]
        return [*dict.fromkeys(decision for report in reports for decision in report.decisions)][-MAX_PROOF_ROWS:]


def _write_diff(path: Path, diff: str) -> None:
    remove_tree(path.parent)  # The author may have committed a link there.
    path.parent.mkdir()
    path.write_bytes(diff.encode(errors="replace"))
