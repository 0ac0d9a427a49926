"""Groups what needs the user into rows, for the home page and for a plan's page."""

from collections import defaultdict
from collections.abc import Callable, Sequence
from copy import replace

from bot.basics.vocabulary import DraftId, IssueId
from bot.dashboard.controls import may_take_step
from bot.dashboard.home.rows import FoundNeeds, Group, MergeRow, Needs, PlanToReview, ReviewRow, Reviews
from bot.dashboard.page import BotParts, Viewer, format_iso_time
from bot.dashboard.plan import PlanPresenter
from bot.dashboard.questions import describe_open_question
from bot.dashboard.runs.pages import build_run_rows, list_paused_profiles
from bot.dashboard.signals import DraftRow, build_draft_row, build_entry_row, offer_controls
from bot.features.oversight.awareness.needs import Entry, NeedKind, collect_needs, is_stopped
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.next_step.step import StepKind
from bot.features.oversight.awareness.next_step.wording import StepDescription, describe_step
from bot.features.oversight.awareness.ranking import list_need_signals
from bot.features.oversight.awareness.reviews import count_doubtful_issues
from bot.features.oversight.awareness.signal import AwarenessRuleId
from bot.features.oversight.review.issue_review import name_item
from bot.features.pulls.merging.request.check_waivers import find_requested_item
from bot.features.pulls.merging.texts import lay_out_stage
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_sequence import MergeStep, compute_merge_sequence, is_pull
from bot.state.feature_tables.ci_runs import has_only_unstarted_failures, list_failed_head_runs
from bot.state.feature_tables.merges import MergeCause, MergeStage, find_request_to_show
from bot.state.feature_tables.repair_causes import find_issue_for_repair
from bot.state.feature_tables.repairs import get_repair_state, is_agent_pull, name_pull_maker
from bot.text.advice import fit_on_one_line, get_fact
from bot.work.plan import find_contained_work

MAX_ROWS_PER_GROUP = 50
"""The most rows that are shown for each kind of need."""
NEED_GROUPS: dict[str, str] = {
    AwarenessRuleId.QUESTION: "questions",
    AwarenessRuleId.NOT_PLANNED: "questions",
    AwarenessRuleId.DROPPED: "dropped",
    NeedKind.STANDS_BACK: "stands_back",
    NeedKind.OUT_OF_REACH: "out_of_reach",
    NeedKind.PAUSED: "profiles",
    NeedKind.STOPPED: "stopped",
    NeedKind.REVIEW: "reviews",
    NeedKind.PROPOSAL: "drafts",
}
"""Maps a kind of need to the list of the page's data that has it. All other needs are in ``obstacles``."""
_CAUSES_THAT_PASS = (
    MergeCause.CHECKS_RUNNING,
    MergeCause.TURN,
    MergeCause.QUEUED,
    MergeCause.TEST_DUE,
    MergeCause.DEPENDENT_PENDING,
    MergeCause.BRANCH_UNREAD,
    MergeCause.BRANCH_PENDING,
)
"""The waits of a merge that end without a person."""


def group_needs(viewer: Viewer, entries: Sequence[Entry]) -> FoundNeeds:
    """Sort the ``entries`` of what needs the user into groups."""
    groups = defaultdict[str, list[Entry]](list)
    for entry in _leave_out_repeated_reviews(entries):
        groups[NEED_GROUPS.get(entry.rule, "obstacles")].append(entry)

    def build_group[Row](name: str, build_row: Callable[[Entry], Row | None]) -> Group[Row]:
        rows = map(build_row, groups[name][:MAX_ROWS_PER_GROUP])
        return Group([row for row in rows if row is not None], len(groups[name]))

    return FoundNeeds(
        questions=build_group("questions", lambda entry: entry.item),
        obstacles=build_group("obstacles", lambda entry: build_entry_row(entry, viewer)),
        profiles=[entry.name for entry in groups["profiles"]],
        stopped=build_group("stopped", lambda entry: entry.item),
        drafts=build_group("drafts", lambda entry: replace(build_draft_row(DraftId(entry.name), viewer), text=None)),
        dropped=build_group("dropped", lambda entry: build_entry_row(entry, viewer)),
        reviews=_describe_reviews(groups["reviews"], viewer),
    )


def _leave_out_repeated_reviews(entries: Sequence[Entry]) -> list[Entry]:
    """Leave out the review of an item whose obstacle has a row that leads to that review."""
    obstructed = {entry.item for entry in entries if entry.rule in (NeedKind.HALF_MERGED, NeedKind.PIN)}
    return [entry for entry in entries if entry.rule is not NeedKind.REVIEW or entry.item not in obstructed]


def group_plan_needs(plan: PlanPresenter) -> FoundNeeds:
    """Group the needs of the plan, of all that it waits for, and of the pull requests that close those."""
    audience = plan.audience
    planned = {plan.master, *plan.rollup.open}
    plan_signals = list_need_signals(planned, audience)
    return group_needs(
        plan.viewer, collect_needs(plan_signals, audience, plan.viewer.live, planned | _find_pulls(planned, audience))
    )


def find_open_pulls(plan: PlanPresenter) -> set[IssueId]:
    """Find the open pull requests among the plan's work, and those that solve it.

    A plan that has only those of other work, for which it waits, has nothing to review.
    """
    planned = {plan.master, *plan.rollup.open}
    pulls = _find_pulls(planned, plan.audience)
    if pulls and not _find_pulls({plan.master, *find_contained_work(plan.master, plan.audience.work)}, plan.audience):
        return set()
    return pulls


def _find_pulls(planned: set[IssueId], audience: Audience) -> set[IssueId]:
    solving = {pull for item in planned for pull in audience.work.get_neighbours(item).closing_or_implementing_items}
    return {item for item in planned | solving if audience.is_open(item) and is_pull(item, audience)}


async def add_viewer_actions(found: FoundNeeds, viewer: Viewer, parts: BotParts) -> Needs:
    """Complete ``found`` with the rows of questions, stopped runs and paused profiles, and the viewer's controls."""
    questions = [row for item in found.questions.rows if (row := await describe_open_question(viewer, item))]
    still_stopped = (item for item in found.stopped.rows if is_stopped(item, viewer.audience.state))
    runs = await build_run_rows(viewer, parts, still_stopped)
    paused = await list_paused_profiles(viewer, parts) if found.profiles else []
    profiles = [row for row in paused if row.name in found.profiles]
    return Needs(
        questions=Group(questions, len(questions) + found.questions.omitted_count),
        obstacles=replace(found.obstacles, rows=await offer_controls(found.obstacles.rows, viewer, parts)),
        profiles=Group(profiles, len(profiles)),
        stopped=Group(runs, len(runs) + found.stopped.omitted_count),
        drafts=replace(found.drafts, rows=[await _offer_approval(row, viewer) for row in found.drafts.rows]),
        dropped=replace(found.dropped, rows=await offer_controls(found.dropped.rows, viewer, parts)),
        reviews=replace(
            found.reviews,
            rows=[await _offer_step(row, viewer) for row in found.reviews.rows],
            plans=[await _offer_step(row, viewer) for row in found.reviews.plans],
        ),
    )


async def _offer_approval(row: DraftRow, viewer: Viewer) -> DraftRow:
    return replace(row, may_approve=await may_take_step(StepKind.APPROVE, row.item, viewer))


async def _offer_step[Row: (ReviewRow, PlanToReview)](row: Row, viewer: Viewer) -> Row:
    return replace(row, may_take_step=await may_take_step(row.next_step.kind, row.item, viewer))


def _describe_reviews(entries: Sequence[Entry], viewer: Viewer) -> Reviews:
    pulls = list_pulls_to_review(entries)
    pulls_in_plans = {pull for entry in entries for pull in entry.pulls}
    shown_pulls = pulls[:MAX_ROWS_PER_GROUP]
    sequence = compute_merge_sequence(shown_pulls, viewer.audience)
    steps = {step.item: step for step in (*sequence.free, *sequence.stopped)}
    finder = StepFinder(viewer.audience, viewer.live)

    def describe_next_step(item: IssueId) -> StepDescription:
        return describe_step(finder.find_step(item), viewer.audience, viewer.audience.state.policy.language)

    rows = [
        _build_review_row(steps[pull], describe_next_step(pull), viewer, in_plan=pull in pulls_in_plans)
        for pull in shown_pulls
    ]
    plans = [
        PlanToReview(
            item=name_item(entry.item, viewer.audience),
            pull_requests=len(entry.pulls),
            worth_a_look=count_doubtful_issues(entry.pulls, viewer.audience),
            next_step=describe_next_step(entry.item),
        )
        for entry in entries
        if entry.item and entry.pulls
    ]
    return Reviews(rows=rows, total=len(pulls), plans=plans)


def list_pulls_to_review(entries: Sequence[Entry]) -> list[IssueId]:
    reviews = (entry for entry in entries if entry.rule is NeedKind.REVIEW)
    return [pull for entry in reviews for pull in entry.pulls or [entry.item] if pull]


def _build_review_row(step: MergeStep, next_step: StepDescription, viewer: Viewer, *, in_plan: bool) -> ReviewRow:
    state = viewer.audience.state
    pull = step.item
    issue = find_issue_for_repair(pull, state) if is_agent_pull(pull, state) else None
    return ReviewRow(
        item=name_item(pull, viewer.audience),
        issue=name_item(issue, viewer.audience) if issue and viewer.audience.can_see_item(issue) else None,
        by=name_pull_maker(pull, state),
        since=format_iso_time(state.items[pull].created_at),
        waits_for=[name_item(prerequisite, viewer.audience) for prerequisite in step.first[:2]],
        waits=len(step.first),
        unread=step.unread,
        failing=bool(list_failed_head_runs(pull, state)),
        never_started=has_only_unstarted_failures(pull, state),
        approved=bool(get_repair_state(pull, state).approvers),
        merge=_describe_merge_request(pull, viewer),
        in_plan=in_plan,
        worth_a_look=count_doubtful_issues([pull], viewer.audience),
        next_step=next_step,
    )


def _describe_merge_request(pull: IssueId, viewer: Viewer) -> MergeRow | None:
    """Describe what has become of the request to merge ``pull``, or return None if there is no request."""
    state = viewer.audience.state
    found = find_request_to_show(pull, state)
    if found is None:
        return None
    request, requested = found
    lines = lay_out_stage(requested, viewer.audience, state.policy.language)
    return MergeRow(
        by=request.by.login,
        stage=requested.stage.value,
        words=str(fit_on_one_line(lines)),
        fact=str(get_fact(lines)),
        asked_for=viewer.describe_item(find_requested_item(pull, viewer.audience)),
        needs_nobody=requested.stage is MergeStage.WAITING
        and (not requested.note or requested.note.cause in _CAUSES_THAT_PASS),
    )
