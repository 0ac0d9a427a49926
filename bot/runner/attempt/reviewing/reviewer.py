"""Decides whether a tested commit needs a review, and remembers the reviews until the work is published."""

from contextlib import suppress
from copy import replace

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.record.proof import ModelReview, ReviewFailure
from bot.runner.agents import supervise
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.log import add_to_log
from bot.runner.attempt.branch_lock import PlanBranchLock
from bot.runner.attempt.claim import AttemptClaim
from bot.runner.attempt.reviewing.booking import BookedReview, NotReviewed
from bot.runner.attempt.reviewing.carrying import carry_review_over
from bot.runner.attempt.reviewing.change import get_start
from bot.runner.attempt.reviewing.prompt import list_complaints
from bot.runner.attempt.reviewing.review_run import ReviewRun, hand_to_reviewer
from bot.runner.attempt.work_tests import PassedWork
from bot.runner.blame.probe import prepare_probe
from bot.runner.git.changes import CheckedChanges
from bot.runner.git.workspace import Workspace
from bot.runner.libraries.builds import BuildFailed
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.saved_reviews import SavedReviews
from bot.runner_api.agent_tools import ContextReport

MAX_REVIEWS = 3
"""The reviews of one attempt: one before the author's chance, one after it, and one after a person's push."""


class WorkReviewer:
    """Has the work of one attempt reviewed. No failure of the reviewer ends the attempt."""

    def __init__(self, parts: RunnerParts, claim: AttemptClaim, branch_lock: PlanBranchLock) -> None:
        self._parts = parts
        self._claim = claim
        self._branch_lock = branch_lock
        self._spec = claim.spec
        self._files = parts.folder.get_issue_files(claim.spec.item)
        self._review_count = 0

    async def end_leftover_processes(self, workspace: Workspace) -> None:
        """End a reviewer that a killed runner has left."""
        profile = self._parts.profile.reviewer_profile or self._parts.profile
        launch_spec = hand_to_reviewer(self._parts.build_launch_spec(self._spec, workspace), profile)
        with suppress(CannotStart):
            await supervise.end_leftover_processes(launch_spec)
            await supervise.end_leftover_processes(prepare_probe(launch_spec))

    async def review_commit(
        self, workspace: Workspace, changes: CheckedChanges, context: ContextReport, *, commit: str, passed: PassedWork
    ) -> ModelReview | None:
        """Return the review of ``commit``, which has ``changes``, or None if none is due.

        If a reviewer must start, the plan's branch is left to other work.
        """
        reviewer = self._parts.profile.reviewer_profile
        if reviewer is None:
            return None
        git = self._parts.workspaces.get_clone(workspace.remote).git
        tree = (await git("rev-parse", changes.tree)).strip()
        saved = self._read_reviews()
        start = get_start(workspace, is_shared=bool(self._spec.joint))
        with suppress(Outage):  # Git may have removed the reviewed files since.
            if changes.edited and (carried := await carry_review_over(git, saved, start=start, tree=tree)):
                saved = replace(saved, newest=carried, tree=tree, start=start)
                self._files.update_attempt(reviews=saved)
                add_to_log(self._files.log, "=== the branch has moved, but the change is the one that was reviewed")
        if saved.tree != tree or saved.is_objection_unread:
            if not changes.edited:  # No agent wrote a clean merge of the base.
                return None
            review_run = ReviewRun(
                parts=self._parts,
                spec=self._spec,
                reviewer=reviewer,
                workspace=workspace,
                commit=commit,
                passed=passed,
                context=context,
                first_review=saved.answered,
            )
            await self._branch_lock.release_for_review()
            await self._review_and_save(review_run, saved, start=start, tree=tree)
        objection = saved.answered.objection if saved.answered else ""
        return saved.newest and replace(
            saved.newest,
            objection=objection,
            had_round=saved.answered is not None,
            seconds=saved.seconds,
            dollars=saved.dollars or None,
        )

    def _read_reviews(self) -> SavedReviews:
        saved = self._files.read_saved_attempt().reviews
        if saved and (saved.turn, saved.text_digest) == (self._spec.repair_number, self._spec.text_digest):
            return saved
        return SavedReviews(self._spec.repair_number, self._spec.text_digest)

    async def _review_and_save(self, review_run: ReviewRun, saved: SavedReviews, *, start: str, tree: str) -> None:
        await self._claim.ensure_still_valid()
        # The work has passed, so an attempt after a stop needs no author for it.
        self._files.update_attempt(unpushed_turn=self._spec.repair_number, failure="", output="")
        self._claim.activity = "reviewing"
        add_to_log(self._files.log, f"=== {review_run.reviewer.name} reviews {review_run.commit[:12]}")
        booked = BookedReview(self._parts, self._claim, review_run.reviewer)
        # A reviewer without a wrapper can find the workspace.
        async with review_run.workspace.discard_test_writes():
            try:
                review = await self._try_review(booked, review_run)
                # If only an objection was to be read, a failure leaves the first verdict standing.
                if not (review.failure and saved.tree == tree):
                    saved.newest = review
                saved.tree = tree
                saved.start = start
                saved.is_objection_unread = False
            finally:
                saved.seconds += booked.agent.seconds_used
                spent = booked.agent.dollars_to_charge
                saved.dollars = None if spent is None or saved.dollars is None else saved.dollars + spent
                self._files.update_attempt(reviews=saved)

    async def _try_review(self, booked: BookedReview, review_run: ReviewRun) -> ModelReview:
        """Return the review, or why there is none."""
        self._review_count += 1
        if self._review_count > MAX_REVIEWS:
            return self._report_failure(review_run, ReviewFailure.LIMIT, "its branch moves after each review")
        try:
            review = await booked.run(review_run.run)
        except NotReviewed as error:
            return self._report_failure(review_run, error.failure, str(error))
        except (BuildFailed, Misconfigured, Outage, UserMistake, OSError) as error:
            return self._report_failure(review_run, ReviewFailure.FAILED, str(error))
        complaints = "\n".join(list_complaints(review)) or "none"
        add_to_log(self._files.log, f"--- the reviewer's complaints:\n{complaints}")
        return review

    def _report_failure(self, review_run: ReviewRun, failure: ReviewFailure, reason: str) -> ModelReview:
        detail = f"{review_run.reviewer.name} has not reviewed {self._spec.item}: {reason}"
        add_to_log(self._files.log, self._parts.gather_secrets(self._spec).mask(detail))
        self._claim.report_event(RunnerEvent(event="notice", detail=detail))
        return ModelReview(review_run.reviewer.name, failure)
