"""Builds the data that a person needs to review the pull requests of a plan, without the diffs.

``sections.py`` lays it out for the terminal, the comment and the page. The functions are pure.
"""

from collections.abc import Collection, Iterable, Sequence
from functools import partial

from bot.basics.vocabulary import IssueId, Language, RepoId
from bot.features.agents.batches.left_out import describe_left_out_repositories
from bot.features.agents.runs.head_tests.check import build_tests_check
from bot.features.agents.runs.plan_review.report import describe_plan_review
from bot.features.agents.runs.texts import describe_awaited_push
from bot.features.agents.runs.turns.finder import TurnFinder
from bot.features.agents.runs.turns.live_facts import LiveFacts
from bot.features.agents.runs.turns.texts import describe_turn
from bot.features.agents.split.plan_feedback.texts import describe_plan_feedback
from bot.features.oversight.review.conversation import describe_conversation
from bot.features.oversight.review.data import (
    AgentDecision,
    AwaitedItem,
    MergeProgress,
    MissingIssue,
    OutsideDependents,
    PinCommit,
    PinMove,
    PullReview,
    Review,
    ReviewWarning,
    UnchangedIssue,
)
from bot.features.oversight.review.followed_feedback import map_followed_feedback
from bot.features.oversight.review.groups import name_equal_diffs
from bot.features.oversight.review.issue_review import (
    describe_issues,
    describe_needless_issues,
    describe_test_result,
    judge_pull_without_issue,
    list_verdicts,
    map_standing_decisions,
    name_item,
    read_text,
)
from bot.features.oversight.review.pin_review import describe_pins
from bot.features.oversight.review.reverts import describe_reverts
from bot.features.pulls.checks.rendering import describe_dependency_state, find_head_commit
from bot.features.pulls.merging.comments.report import CommentReport
from bot.features.pulls.merging.findings.listing import (
    MergeScope,
    UsersFinding,
    find_pending_change,
    foresee_scope,
    list_warnings,
)
from bot.features.pulls.merging.findings.warnings import word_warnings
from bot.features.pulls.merging.guards.check_summary import summarize_stored_checks
from bot.features.pulls.merging.harms import describe_harmful_landings
from bot.features.pulls.merging.outside.texts import find_missing_issues
from bot.features.pulls.merging.pins.pin_test_install_texts import (
    PinReader,
)
from bot.features.pulls.merging.predicting.prediction import predict_from_state
from bot.features.pulls.merging.predicting.prediction_texts import ExplainedSequence, explain_sequence, explain_stop
from bot.features.pulls.merging.request.prediction_data import MergePrediction
from bot.features.pulls.merging.request.repair_advice import is_in_repair, may_offer_repair
from bot.features.pulls.merging.testing.tested_texts import announce_gap, announce_test
from bot.features.pulls.merging.testing.testers import find_last_gap, preview_merge_test
from bot.features.pulls.merging.texts import describe_stage
from bot.findings.finding import Finding
from bot.findings.foreign_commits import list_later_foreign_commits
from bot.findings.stored import has_untested_commits, list_delivered_commits
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.dependency_report import DependencyEntry
from bot.orchestrator.say.merge_sequence import MergeStep
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.feature_tables.branches import goes_into_side_branch
from bot.state.feature_tables.drops import DROPS
from bot.state.feature_tables.holds import find_unconfirmed_no_change
from bot.state.feature_tables.kept_workflows import find_approved_workflows
from bot.state.feature_tables.merges import find_request_to_show
from bot.state.feature_tables.pull_tests import (
    CommitResult,
    find_commit_result,
    get_pull_tests,
)
from bot.state.feature_tables.repair_causes import list_open_repair_requests
from bot.state.feature_tables.repairs import RepairReason, name_pull_maker
from bot.state.model import State
from bot.text.markdown.strip import strip_markdown
from bot.work.count import count_plan, list_open_entries_by_plan
from bot.work.endings import get_end_reason, is_left_out
from bot.work.plan import compute_progress, find_contained_work
from bot.work.pulls import list_issues_worked_on
from bot.work.reasons import TAKEN_STATUSES, ReasonKind
from bot.work.status import WorkModel
from bot.work.texts import render_reason


def describe_review(
    plan: IssueId,
    audience: Audience,
    language: Language,
    live: LiveFacts,
    prediction: MergePrediction | None = None,
    *,
    scope: MergeScope | None = None,
    keeps_backticks: bool = False,
    with_feedback: bool = False,
) -> Review:
    """Return the open pull requests of ``plan`` in merge order, and the work that none of them covers.

    Without a ``prediction`` and a ``scope`` from GitHub, the merge is judged from what ecos has read.
    The sentences of ecos are plain text. With ``keeps_backticks``, a page can show the commands in them as code.
    ``with_feedback`` adds what each commit's agent was asked, which only the terminal may show.
    """
    prediction = prediction or predict_from_state(plan, audience)
    scope = scope or foresee_scope(plan, prediction, audience)
    pulls = _describe_pulls(plan, prediction, audience, language, keeps_backticks=keeps_backticks)
    if with_feedback:
        _add_feedback(pulls.values(), plan, scope.comments, audience)
    heads = {pull: row.head or "" for pull, row in pulls.items()}
    warnings = list_warnings(scope, audience)
    left_out = (pull for pull in heads if pull not in prediction.listed)
    warnings += filter(None, (find_pending_change(pull, audience.state) for pull in left_out))
    needless = describe_needless_issues(plan, audience)
    covered = {*pulls, *needless, *(issue for pull in pulls for issue in _list_issues_of_pull(pull, audience))}
    work = audience.work
    missing = _list_uncovered_work(plan, covered, work)
    finder = TurnFinder(work, live)
    unchanged = _describe_unconfirmed_issues(missing, audience)
    progress = compute_progress(plan, work)
    count = count_plan(plan, work)
    # Feedback on an issue may come from a terminal, and is not for the readers of the plan's thread.
    with_details = () if audience.where else (*covered, *missing)
    return Review(
        item=name_item(plan, audience),
        done=count.done,
        total=count.total,
        also_open=count.also_open,
        uncounted=len(progress.uncounted_tasks),
        uncounted_ticked=len(progress.ticked_uncounted_tasks),
        pull_requests=[*pulls.values()],
        equal_diffs=name_equal_diffs(heads, audience),
        verdicts=list_verdicts(pulls.values()),
        warnings=describe_warnings(plan, warnings, audience, language),
        wishes=describe_plan_feedback(plan, audience, language, issues=with_details, keeps_backticks=keeps_backticks),
        plan_review=describe_plan_review(plan, audience, language, keeps_backticks=keeps_backticks),
        harmed_branches=describe_harmful_landings(plan, audience, language, keeps_backticks=keeps_backticks),
        reverts=describe_reverts(plan, audience, language),
        outside_users=_list_outside_dependents(warnings, audience, language),
        conversation=describe_conversation(plan, scope.comments, audience),
        decisions=_list_decisions(pulls.values()),
        unchanged=[*unchanged.values()],
        needed_no_change=[*needless.values()],
        missing=[
            _describe_issue_without_pull(issue, audience, language, finder, keeps_backticks=keeps_backticks)
            for issue in missing
            if issue not in unchanged
        ],
        dropped=[
            name_item(issue, audience)
            for issue in find_contained_work(plan, work)
            if _is_given_up(issue, audience.state)
        ],
        left_out_repositories=[
            strip_markdown(phrase, keeps_backticks=keeps_backticks)
            for phrase in describe_left_out_repositories(plan, audience, language)
        ],
        lines_without_issue=[
            words
            for parent, tasks in list_open_entries_by_plan(plan, work).items()
            for words in audience.get_entry_texts(parent, tasks)
        ],
    )


def _describe_pulls(
    plan: IssueId, prediction: MergePrediction, audience: Audience, language: Language, *, keeps_backticks: bool
) -> dict[IssueId, PullReview]:
    """Describe the open pull requests of ``plan``, in merge order."""
    explained = explain_sequence(plan, prediction, audience, language)
    pulls = {}
    for step in (*explained.merged, *explained.sequence.free, *explained.sequence.stopped):
        row = _describe_pull(step, explained, prediction.listed, audience, language, keeps_backticks=keeps_backticks)
        row.verdict = None if row.issues else judge_pull_without_issue(step.item, plan, audience, language)
        pulls[step.item] = row
    return pulls


def _add_feedback(
    pulls: Iterable[PullReview], plan: IssueId, comments: CommentReport | None, audience: Audience
) -> None:
    feedback_by_commit = map_followed_feedback(plan, comments, audience)
    for pushed in (pushed for pull in pulls for issue in pull.issues for pushed in issue.deliveries):
        pushed.feedback = feedback_by_commit.get(pushed.commit, ())


def _list_uncovered_work(plan: IssueId, covered: Collection[IssueId], work: WorkModel) -> list[IssueId]:
    return [
        item
        for item in find_contained_work(plan, work)
        if work.counts_as_open(item) and item not in covered and not work.find_open_child_work_items(item)
    ]


def _describe_unconfirmed_issues(issues: Iterable[IssueId], audience: Audience) -> dict[IssueId, UnchangedIssue]:
    """Describe those ``issues`` that need no change, says an agent, and that nobody has confirmed."""
    return {
        issue: UnchangedIssue(item=name_item(issue, audience), agent_reason=read_text(question.text, audience))
        for issue in issues
        if (question := find_unconfirmed_no_change(issue, audience.state))
    }


def _is_given_up(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is an issue that was dropped, or that its batch has left out."""
    if item in BATCH_ISSUES.of(state) and is_left_out(item, state):
        return True
    return get_end_reason(item, state) is ReasonKind.NOT_PLANNED or item in DROPS.of(state)


def describe_warnings(
    plan: IssueId,
    warnings: Sequence[Finding],
    audience: Audience,
    language: Language,
    readable: Collection[RepoId] | None = None,
) -> list[ReviewWarning]:
    """Word ``warnings`` for the review of ``plan``. ``readable`` is that of ``word_warnings``."""
    return [
        ReviewWarning(
            kind=warning.kind,
            item=name_item(warning.item, audience),
            url=audience.format_item_url(warning.item) + warning.anchor if warning.anchor else "",
            words=warning.words,
            details=warning.details,
            is_in_verdict=warning.is_reason_in_review_of(plan),
        )
        for warning in word_warnings(warnings, audience, language, readable)
    ]


def _list_outside_dependents(
    warnings: Sequence[Finding], audience: Audience, language: Language
) -> list[OutsideDependents]:
    """List the warnings about libraries' dependents again, each with the issues that a split could add."""
    repositories = audience.state.repositories
    rows = []
    for warning in warnings:
        if not (isinstance(warning, UsersFinding) and (library := warning.library)):
            continue
        missing = find_missing_issues(library.outside_users, library.pull, audience)
        row = OutsideDependents(
            item=name_item(library.pull, audience),
            words=word_warnings([warning], audience, language)[0].words,
            plan=name_item(missing.plan, audience) if missing else None,
            without_issue=[str(repositories[repo].snapshot.name) for repo in missing.repos] if missing else [],
        )
        rows.append(row)
    return rows


def _list_decisions(pulls: Iterable[PullReview]) -> list[AgentDecision]:
    """List the agents' decisions that hold for each issue."""
    rows: dict[tuple[str, str], AgentDecision] = {}
    issues = (issue for pull in pulls for issue in pull.issues)
    for issue in issues:
        for decision, pushed in map_standing_decisions(issue).items():
            row = AgentDecision(
                item=issue.item, commit=pushed.commit, agent_decision=decision, is_from_repair=pushed.repair
            )
            rows.setdefault((issue.item.url, decision), row)
    return list(rows.values())


def _describe_pull(
    step: MergeStep,
    explained: ExplainedSequence,
    listed: Sequence[IssueId],
    audience: Audience,
    language: Language,
    *,
    keeps_backticks: bool,
) -> PullReview:
    """Return the review data of one pull request: its author, checks, dependencies and issues."""
    pull = step.item
    state = audience.state
    head = find_head_commit(pull, state)
    flaws = {request.flaw for request in list_open_repair_requests(pull, state)}
    delivered = list_delivered_commits(pull, state)
    is_untested = has_untested_commits(pull, head, state)
    is_stopped = step in explained.sequence.stopped
    stop = explain_stop(pull, explained, audience, language) if is_stopped else None
    issues = _list_issues_of_pull(pull, audience)
    own_check = build_tests_check(pull, audience)
    strip_markup = partial(strip_markdown, keeps_backticks=keeps_backticks)
    return PullReview(
        item=name_item(pull, audience),
        by=name_pull_maker(pull, state),
        head=head or None,
        has_untested_commits=is_untested,
        foreign_commits=list_later_foreign_commits(pull, state),
        head_tested=describe_test_result(find_commit_result(pull, head, state), audience),
        has_unread_push=any(head in commits and head != commits[-1] for commits in delivered),
        merge=_describe_merge_request(pull, audience, language, keeps_backticks=keeps_backticks),
        merge_test=strip_markup(announce_test(pull, head, preview_merge_test(pull, head, state), audience, language)),
        test_gap=strip_markup(announce_gap(find_last_gap(pull, head, state), audience, language)),
        pins=describe_pins(pull, listed, PinReader(audience, language), keeps_backticks=keeps_backticks),
        pin_commits=[
            _describe_pin_commit(result) for result in get_pull_tests(pull, state).results if result.moved_pins
        ],
        side_branch=goes_into_side_branch(pull, state),
        checks=summarize_stored_checks(pull, audience),
        own_check=own_check.title if own_check and own_check.commit == head else "",
        stopped=is_stopped,
        left_out=strip_markup(stop) if stop else None,
        waits_for=[_describe_dependency(wait, audience) for wait in step.waits],
        unknown_dependencies=step.unread,
        changes_requested=bool(flaws & {RepairReason.CHANGES, RepairReason.ASKED}),
        has_conflict=RepairReason.CONFLICTS in flaws,
        needs_retest=RepairReason.DEPENDENCY_CHANGED in flaws,
        repairable=may_offer_repair(pull, state),
        is_in_repair=is_in_repair(pull, state),
        issues=[*describe_issues(issues, pull, audience, language).values()],
    )


def _describe_merge_request(
    pull: IssueId, audience: Audience, language: Language, *, keeps_backticks: bool
) -> MergeProgress | None:
    """Return who asked to merge ``pull`` and how far that has got, or ``None`` if no request is to be shown."""
    merge = find_request_to_show(pull, audience.state)
    if merge is None:
        return None
    request, requested = merge
    stage = describe_stage(requested, audience, language, command="")  # The review itself has the details.
    words = strip_markdown(stage, keeps_backticks=keeps_backticks)
    return MergeProgress(by=request.by.login, stage=requested.stage, words=words)


def _describe_pin_commit(result: CommitResult) -> PinCommit:
    return PinCommit(
        commit=result.commit,
        moved=[PinMove(package=pin.package, to=pin.target) for pin in result.moved_pins],
        only_in_workspace=result.only_in_workspace,
    )


def _describe_dependency(dependency: DependencyEntry, audience: Audience) -> AwaitedItem:
    closers = sorted(audience.work.get_neighbours(dependency.item).closed_by)
    return AwaitedItem(
        item=name_item(dependency.item, audience),
        closed_by=[
            name_item(pull, audience).name
            for pull in closers
            if audience.is_open(pull) and audience.is_open(dependency.item)
        ],
        state=describe_dependency_state(dependency, audience) or "unknown",
    )


def _list_issues_of_pull(pull: IssueId, audience: Audience) -> list[IssueId]:
    """Return the issues whose work ``pull`` has, as far as the readers may see them."""
    return [
        issue
        for issue in sorted(list_issues_worked_on(pull, audience.state, with_inferred=True))
        if audience.can_see_item(issue) and issue in audience.state.items
    ]


def _describe_issue_without_pull(
    issue: IssueId, audience: Audience, language: Language, finder: TurnFinder, *, keeps_backticks: bool
) -> MissingIssue:
    standing = audience.work.explain_status(issue)
    reasons = [
        strip_markdown(render_reason(reason, audience.render_short_name, language), keeps_backticks=keeps_backticks)
        for reason in standing.reasons
    ]
    if not reasons and find_approved_workflows(issue, audience.state):
        reasons = [describe_awaited_push(language)]
    agent_run = AGENT_RUNS.of(audience.state).get(issue)
    is_unread = bool(agent_run and agent_run.pull and agent_run.pull not in audience.state.items)
    return MissingIssue(
        item=name_item(issue, audience),
        status=standing.status.value,
        reasons=reasons,
        has_unread_pull=is_unread and standing.status in TAKEN_STATUSES,
        turn=describe_turn(issue, finder, audience, language),
    )
