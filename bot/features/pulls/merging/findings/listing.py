"""Lists the findings about an issue, a pull request or a plan. No other code assembles them. Pure."""

from collections.abc import Collection, Iterable, Iterator, Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import ChangeReach, IssueId, RepoId
from bot.features.pulls.merging.comments.answers import list_answered_feedback
from bot.features.pulls.merging.comments.report import CommentReport
from bot.features.pulls.merging.findings.open_reverts import list_revert_findings
from bot.features.pulls.merging.findings.reviewed_heads import has_outdated_result
from bot.features.pulls.merging.observed.dropped_work import list_drop_findings
from bot.features.pulls.merging.observed.observed_findings import OBSERVED_KINDS, ObservedFinding, put_removals_first
from bot.features.pulls.merging.outside.texts import has_dependents_to_name, map_unread_repos
from bot.features.pulls.merging.predicting.listing import judge_completion
from bot.features.pulls.merging.predicting.prediction import foresee_requested_pulls
from bot.features.pulls.merging.request.prediction_data import LeftOut, MergePrediction
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind
from bot.findings.stored import list_issue_findings, read_plan_objections
from bot.orchestrator.inputs.reruns import needs_person_to_rerun
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.batches import is_being_closed_unchanged
from bot.state.feature_tables.ci_runs import CheckFailureCause, blame_failure, list_failed_head_runs
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.merges import RequestedPull
from bot.state.feature_tables.plan_feedback import PlanFeedbackStage
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS
from bot.state.feature_tables.pull_tests import list_unmoved_pins
from bot.state.feature_tables.removed_work import list_removed_issues
from bot.state.feature_tables.repair_causes import list_open_repair_requests, list_repair_causes
from bot.state.feature_tables.repairs import RepairReason, is_repair_running
from bot.state.feature_tables.replies import list_standing_replies
from bot.state.model import State
from bot.text.hidden_text import strip_invisible_characters
from bot.work.closing import is_closed_by_github
from bot.work.plan_feedback import list_plan_feedback_above
from bot.work.pulls import list_issues_worked_on
from bot.work.repairs import will_be_repaired
from bot.work.status import build_work_for_readers


class MergeScope(Record):
    """The pull requests that a merge of an item would take, and what is known of them beyond the state."""

    pulls: Sequence[RequestedPull]
    observed: Sequence[ObservedFinding] = ()
    comments: CommentReport | None = None
    """The comments as GitHub has just given them. Without them, only stored words are quoted."""


class UsersFinding(Finding):
    """The finding that a library has users which its merge does not adapt."""

    library: RequestedPull | None = None
    unread: tuple[RepoId, ...] = ()
    """The repositories whose manifests might name further users."""


class PlanObjection(Finding):
    """The finding that the reviewer of a plan objects."""

    is_outdated: bool = False


class OpenQuestion(Finding):
    """The finding that an agent waits for a person's word."""

    is_left_out: bool = False
    """Whether the merge leaves the issue undone, which then is no finding of its own."""


def foresee_scope(
    item: IssueId,
    prediction: MergePrediction,
    audience: Audience,
    observed: Sequence[ObservedFinding] = (),
    comments: CommentReport | None = None,
) -> MergeScope:
    """Return what a bare request to merge ``item`` would cover, from what ecos has read and from ``observed``."""
    state = audience.state
    pulls = build_known_requested_pulls(prediction.listed, audience, prediction.reaches)
    missing, _ = judge_completion(item, prediction.listed, prediction.left_out, audience)
    dropped = list_drop_findings((requested.pull for requested in pulls), state)
    removed = {issue for requested in pulls for issue in list_removed_issues(requested.pull, state)}
    return MergeScope(pulls, put_removals_first((*observed, *dropped, *missing), removed, state), comments)


def build_known_requested_pulls(
    listed: Iterable[IssueId], audience: Audience, reaches: Iterable[tuple[IssueId, ChangeReach]] = ()
) -> tuple[RequestedPull, ...]:
    """Return ``listed`` as a bare request would have them. GitHub may list one that ecos has not read yet."""
    known = [pull for pull in listed if pull in audience.state.items and audience.can_see_item(pull)]
    return foresee_requested_pulls(known, audience, reaches)


def list_findings(scope: MergeScope, audience: Audience) -> list[Finding]:
    """List the findings about ``scope`` that ``audience`` may know of, the most doubtful first."""
    pulls = {requested.pull: requested for requested in scope.pulls if audience.can_see_item(requested.pull)}
    issues = {pull: sorted(list_issues_worked_on(pull, audience.state, with_inferred=True)) for pull in pulls}
    observed = [*_list_observed(scope, audience)]
    missing = [finding.item for finding in observed if finding.item and finding.kind is FindingKind.MISSING]
    taken = (*pulls, *(issue for pull in pulls for issue in issues[pull]))
    questions = [*_list_questions(taken, missing, audience)]
    asking = {finding.item for finding in questions}
    findings = [
        *(finding for pull in pulls for finding in _list_work_findings(pulls[pull], issues[pull], audience)),
        *list_plan_objections(pulls, audience),
        *questions,
        *filter(None, (find_pending_change(pull, audience.state) for pull in pulls)),
        *_list_open_plan_feedback(pulls, audience.state),
        *_list_answers_without_change(pulls, scope.comments, audience),
        *(finding for finding in observed if not (finding.kind is FindingKind.MISSING and finding.item in asking)),
        *filter(None, (find_rerun_by_hand(pull, audience.state) for pull in pulls)),
        *list_revert_findings(pulls, audience.work),
        *_list_new_sources(pulls.values()),
        *_list_outside_dependents(pulls.values(), audience),
    ]
    visible = (finding for finding in findings if finding.item and audience.can_see_item(finding.item))
    return sorted(dict.fromkeys(visible), key=lambda finding: finding.kind.weight.verdict.rank)


def list_warnings(scope: MergeScope, audience: Audience) -> list[Finding]:
    """Select the findings that a merge warns of. All that is worth a look is among them."""
    return [finding for finding in list_findings(scope, audience) if finding.kind.weight.is_warning]


def drop_repeated_omissions(
    warnings: Iterable[Finding], left_out: Iterable[LeftOut], audience: Audience
) -> list[Finding]:
    """Select the ``warnings`` to show beside ``left_out``, whose rows name some of the missing issues already."""
    named = {row.inferred_issue for row in left_out if audience.can_see_item(row.pull)}
    return [warning for warning in warnings if not (warning.kind is FindingKind.MISSING and warning.item in named)]


def find_pending_change(pull: IssueId, state: State) -> Finding | None:
    """Find why ``pull`` is still to be changed or tested, such as a running repair or requested changes."""
    if is_repair_running(pull, state):
        return Finding(FindingKind.REPAIR_RUNS, pull)
    requested = {request.flaw for request in list_open_repair_requests(pull, state)}
    if requested & {RepairReason.CHANGES, RepairReason.ASKED}:
        return Finding(FindingKind.CHANGES_REQUESTED, pull)
    if not (list_repair_causes(pull, state) and will_be_repaired(pull, build_work_for_readers(state, pull.repo))):
        return None
    return Finding(
        FindingKind.RETEST_DUE if RepairReason.DEPENDENCY_CHANGED in requested else FindingKind.REPAIR_DUE, pull
    )


def find_rerun_by_hand(pull: IssueId, state: State) -> Finding | None:
    """Find a check of ``pull`` that failed without its dependency, and that only a person can run again."""
    for run in list_failed_head_runs(pull, state):
        if not needs_person_to_rerun(pull, run, state):
            continue
        cause = blame_failure(run)
        if cause is CheckFailureCause.DEPENDENCY_MERGED:
            return Finding(FindingKind.RERUN_DUE, pull, page_path=run.page_path)
        # The commit that moves a pin starts CI by itself.
        has_pins = list_unmoved_pins(pull, state.head_commits.get(pull, ""), state)
        if cause is CheckFailureCause.DEPENDENCY_UNMERGED and not has_pins:
            return Finding(FindingKind.RERUN_LATER, pull, page_path=run.page_path)
    return None


def _list_work_findings(requested: RequestedPull, issues: Iterable[IssueId], audience: Audience) -> Iterator[Finding]:
    for issue in [*filter(audience.can_see_item, issues)] or [requested.pull]:
        yield from list_issue_findings(issue, requested.pull, audience.state, audience.words, requested.head)


def list_plan_objections(pulls: Collection[IssueId], audience: Audience) -> Iterator[PlanObjection]:
    """Yield the objections to each plan whose review covers one of ``pulls``, also outdated ones."""
    for plan, review in sorted(PLAN_REVIEWS.of(audience.state).items(), key=lambda row: row[0]):
        if not review.findings or all(pull not in pulls for pull, _ in review.heads):
            continue
        if not all(map(audience.can_name_repo, review.quotable_repos)):  # Its objections may be about hidden work.
            continue
        if objections := read_plan_objections(review, audience.words):
            yield PlanObjection(
                FindingKind.PLAN_REVIEWER_OBJECTS,
                plan,
                version=review.findings,
                objections=objections,
                sources=review.quotable_repos,
                act_on=(plan,),
                is_outdated=has_outdated_result(plan, review, audience.state, audience.words),
            )


def _list_questions(taken: Iterable[IssueId], missing: Collection[IssueId], audience: Audience) -> Iterator[Finding]:
    for item in (*taken, *missing):
        if audience.now is not None and is_being_closed_unchanged(item, audience.state, audience.now):
            continue
        if audience.is_open(item) and (question := find_open_question(item, audience.state)):
            kind = FindingKind.NO_CHANGE if question.unchanged_in else FindingKind.QUESTION
            words = strip_invisible_characters(audience.words(question.text) or "")
            yield OpenQuestion(
                kind, item, version=question.text, agent_words=words, act_on=(item,), is_left_out=item in missing
            )


def _list_open_plan_feedback(pulls: Collection[IssueId], state: State) -> Iterator[Finding]:
    for plan, feedback in list_plan_feedback_above(pulls, state):
        if feedback.is_with_planner:
            yield Finding(FindingKind.PLAN_FEEDBACK_WITH_PLANNER, plan)
        elif feedback.stage is PlanFeedbackStage.PROPOSED:
            yield Finding(FindingKind.PLAN_FEEDBACK_PROPOSED, plan)
        elif feedback.is_unanswered or feedback.pending:
            yield Finding(FindingKind.PLAN_FEEDBACK_UNANSWERED, plan)


def _list_answers_without_change(
    pulls: Iterable[IssueId], report: CommentReport | None, audience: Audience
) -> Iterator[Finding]:
    """Yield the remarks that an agent has answered with words alone."""
    for pull in pulls:
        for reply in list_standing_replies(pull, audience.state):
            item = reply.issue if reply.issue.repo == pull.repo else pull
            # A remark from the terminal may never have been on GitHub.
            details = [] if audience.where else list_answered_feedback(reply, pull, report, audience)
            words = audience.words(reply.attempt.reply) if reply.attempt.reply else None
            yield Finding(
                FindingKind.ANSWERED_UNCHANGED,
                item,
                person_words=tuple(details),
                agent_words=strip_invisible_characters(words or ""),
                act_on=(item,),
            )


def _list_observed(scope: MergeScope, audience: Audience) -> Iterator[Finding]:
    fresh_words = {comment.id: comment.text for comment in scope.comments.comments} if scope.comments else {}
    for observed in scope.observed:
        if observed.why not in OBSERVED_KINDS:
            continue
        if (cited := observed.comment) is None:
            holds_up_merge = observed.why is FindingKind.WORK_REMOVED and any(
                is_closed_by_github(requested.pull, observed.item, audience.state) for requested in scope.pulls
            )
            yield Finding(observed.why, observed.item, holds_up_merge=holds_up_merge)
            continue
        words = fresh_words.get(cited.id) or (audience.words(cited.text) if cited.text else None)
        yield Finding(
            observed.why,
            observed.item,
            comment=cited.id,
            version=str(cited.id),
            login=cited.login,
            person_words=(words,) if words else (),
            act_on=cited.send_to,
        )


def _list_new_sources(pulls: Iterable[RequestedPull]) -> Iterator[Finding]:
    for requested in pulls:
        if requested.test_install and any(change.has_new_source for change in requested.test_install.changes):
            yield Finding(FindingKind.NEW_SOURCE, requested.pull)


def _list_outside_dependents(pulls: Iterable[RequestedPull], audience: Audience) -> Iterator[Finding]:
    libraries = [requested for requested in pulls if not requested.is_for_side_branch]
    unread_by_pull = map_unread_repos([requested.pull for requested in libraries], audience)
    for requested in libraries:
        unread = unread_by_pull.get(requested.pull, ()) if requested.reach is ChangeReach.ALL_USERS else ()
        if unread or has_dependents_to_name(requested, audience):
            yield UsersFinding(FindingKind.OUTSIDE_DEPENDENTS, requested.pull, library=requested, unread=tuple(unread))
