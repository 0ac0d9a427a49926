"""Lays out the opening of a roll-up. It is read on phones, so it has no table, and the next step comes first. Pure."""

from collections.abc import Iterable, Iterator, Sequence

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.turn import Mover, Turn, TurnCause
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.awareness.need_texts import describe_equal_turns
from bot.features.oversight.awareness.next_step.finder import find_step_without_runners
from bot.features.oversight.awareness.next_step.step import NextStep, StepKind
from bot.features.oversight.awareness.next_step.wording import render_step
from bot.features.oversight.awareness.stage.description import describe_position
from bot.features.oversight.awareness.stage.finder import StageFinder
from bot.features.oversight.awareness.stage.outlook import PLAN_OUTLOOKS, PlanOutlook
from bot.features.oversight.awareness.stage.position import STAGE_BY_CONDITION, PlanCondition, PlanPosition, PlanStage
from bot.features.oversight.awareness.stalls import CAUSES_OF_RUNNERS
from bot.features.oversight.review.builder import describe_review
from bot.features.oversight.review.data import Review
from bot.features.oversight.review.plan_comment.rendering import (
    MAX_LONG_SECTION_CHARS,
    TEXTS,
    render_list,
    render_sections,
)
from bot.features.pulls.merging.findings.in_thread import render_warnings
from bot.features.pulls.merging.findings.listing import MergeScope, foresee_scope, list_warnings
from bot.features.pulls.merging.harms import find_harmful_landings, is_visible
from bot.features.pulls.merging.predicting.prediction import predict_from_state
from bot.features.pulls.merging.replies import MergeAccepted, foresee_halts, render_merge_list, say_how_to_close
from bot.features.pulls.merging.request.selection import find_open_pulls
from bot.features.pulls.merging.texts import TEXTS as MERGE_TEXTS
from bot.features.pulls.merging.texts import describe_harm, describe_stage
from bot.features.pulls.merging.thread_lists import render_details_once
from bot.findings.kinds import FindingKind, Verdict, Weight
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import render_item_names
from bot.state.feature_tables.merges import MERGE_REQUESTS, drop_outdated_stop
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReviewStage
from bot.text.templates import Markdown

MAX_TURNS = 50
MAX_NEXT_TURNS = 3
MAX_MERGE_LIST_CHARS = 25_000
_STAGES_BEFORE_REVIEW = (PlanStage.PROPOSED, PlanStage.WORK)
_KINDS_SHOWN_AS_WORK = (FindingKind.MISSING, FindingKind.MANUAL_STEP)
_KINDS_SHOWN_AS_TURN = (FindingKind.QUESTION, FindingKind.NO_CHANGE)


def select_turns(step: NextStep) -> tuple[Turn, ...]:
    """Select the turns that an outlook stores. The same ``step`` follows from them, and the comment shows them."""
    own_turns = step.turns[: MAX_TURNS if step.mover is Mover.PERSON else MAX_NEXT_TURNS]
    # The list of a merge says what that waits for.
    shown_turns = () if step.merge.requested and step.kind is StepKind.WAIT else own_turns
    return (*shown_turns, *step.other_turns)[:MAX_TURNS]


def find_shown_outlook(plan: IssueId, audience: Audience) -> PlanOutlook | None:
    """Return the outlook of ``plan``, if it was made for ``audience`` and names nothing that was hidden since."""
    outlook = PLAN_OUTLOOKS.of(audience.state).get(plan)
    if outlook is None or audience.where is None or audience.where.id != plan.repo or not audience.is_open(plan):
        return None
    named = [outlook.position.merge, outlook.position.awaited, *(turn.item for turn in outlook.turns)]
    pulls = (turn.pull for turn in outlook.turns if turn.pull)
    is_shown = all(is_visible(item, audience) for item in named if item) and all(map(audience.can_see_item, pulls))
    return _follow_merge(plan, outlook, audience) if is_shown else None


def _follow_merge(plan: IssueId, outlook: PlanOutlook, audience: Audience) -> PlanOutlook:
    """Return ``outlook`` with the merges since it was stored, which the rest of the roll-up shows already."""
    if outlook.position.condition is not PlanCondition.MERGING:
        return outlook
    position = StageFinder(audience, NO_LIVE_FACTS).find_position(plan)
    if position and position.condition in (PlanCondition.MERGING, PlanCondition.MERGED):
        return replace(outlook, position=position)
    return outlook


def render_stored_opening(plan: IssueId, audience: Audience) -> str:
    outlook = find_shown_outlook(plan, audience)
    return render_opening(plan, outlook, audience) if outlook else ""


def render_opening(plan: IssueId, outlook: PlanOutlook, audience: Audience) -> str:
    """Render the stage of ``plan`` and whose turn it is, and its review once it is ready."""
    step = find_step_without_runners(plan, audience, outlook.position, outlook.turns)
    status = (_render_turns(outlook.turns, audience), _render_merges(plan, outlook.position, audience))
    if outlook.has_review:
        summary, *review = _render_review(plan, outlook, step, audience)
        blocks = [summary, *status, *review]
    elif step.kind is StepKind.CLOSE:
        blocks = [say_how_to_close(plan, audience), *status]
    elif STAGE_BY_CONDITION[outlook.position.condition] in _STAGES_BEFORE_REVIEW:
        blocks = [_render_own_step(step, audience), *status, _render_early_warnings(plan, outlook, audience)]
    else:
        blocks = [_render_own_step(step, audience), *status]
    return join_blocks((_render_heading(plan, outlook.position, audience), *blocks))


def _render_own_step(step: NextStep, audience: Audience) -> str:
    """Render the words of ``step``, unless it consists of turns or of the wait for a merge, which have sections."""
    is_in_section = step.kind in (StepKind.APPROVE, StepKind.UNBLOCK, StepKind.WAIT)
    return "" if is_in_section else render_step(step, audience, audience.language)


def render_stage(plan: IssueId, audience: Audience) -> str:
    """Render only the stage of ``plan`` and whose turn it is, if agents work for it."""
    outlook = find_shown_outlook(plan, audience)
    if outlook is None:
        return ""
    return join_blocks((_render_heading(plan, outlook.position, audience), _render_turns(outlook.turns, audience)))


def join_blocks(blocks: Iterable[str]) -> str:
    return "\n\n".join(str(block).strip() for block in blocks if block)


def _render_heading(plan: IssueId, position: PlanPosition, audience: Audience) -> str:
    stage = describe_position(plan, position, audience, audience.language)
    # The plan may have further work, which the readers of this thread may not know of.
    has_counts = position.counts.total and stage.stage is not PlanStage.PROPOSED
    headline = TEXTS[audience.language].of_listed_work(counts=stage.headline) if has_counts else stage.headline
    return f"### {stage.label}\n\n{' · '.join((headline, *stage.details))}"


def _render_turns(turns: Sequence[Turn], audience: Audience) -> str:
    title = TEXTS[audience.language].turns(is_yours=any(turn.mover is Mover.PERSON for turn in turns))
    groups: dict[object, list[Turn]] = {}
    for turn in turns:
        groups.setdefault((turn.cause, turn.profile) if turn.cause in CAUSES_OF_RUNNERS else turn, []).append(turn)
    rows = [describe_equal_turns(group, audience, audience.language) for group in groups.values()]
    return render_list(title, rows, audience)


def _render_merges(plan: IssueId, position: PlanPosition, audience: Audience) -> str:
    """Render how far each pull request of a request has got, and the default branches that a merge has harmed."""
    language = audience.language
    request = MERGE_REQUESTS.of(audience.state).get(position.merge) if position.merge else None
    current = (
        [drop_outdated_stop(requested_pull, request, audience.state) for requested_pull in request.pulls]
        if request
        else []
    )
    requested = [requested_pull for requested_pull in current if is_visible(requested_pull.pull, audience)]
    words = {pull: describe_harm(pull, audience, language) for pull, _ in find_harmful_landings(audience, {plan})}
    words |= {requested_pull.pull: describe_stage(requested_pull, audience, language) for requested_pull in requested}
    rows = render_details_once([(pull, stage) for pull, stage in words.items() if stage], audience)
    return render_list(
        TEXTS[language].merges(condition=position.condition.value), rows, audience, MAX_LONG_SECTION_CHARS
    )


def _render_early_warnings(plan: IssueId, outlook: PlanOutlook, audience: Audience) -> str:
    """Render the warnings of a merge before the review, except those that the roll-up shows as work or as a turn.

    They are not marked as shown, so a merge of the unfinished plan gives its whole list first.
    """
    prediction = predict_from_state(plan, audience)
    if all(map(prediction.will_stop, prediction.listed)):
        return ""
    asking = {turn.item for turn in outlook.turns if turn.cause in (TurnCause.QUESTION, TurnCause.NO_CHANGE)}
    warnings = [
        finding
        for finding in list_warnings(foresee_scope(plan, prediction, audience, outlook.comment_findings), audience)
        if finding.item and is_visible(finding.item, audience)
        if finding.kind not in _KINDS_SHOWN_AS_WORK
        if not (finding.kind in _KINDS_SHOWN_AS_TURN and finding.item in asking)
    ]
    return render_warnings(warnings, audience)


def summarize_doubts(item: IssueId, review: Review, audience: Audience) -> Markdown:
    """Return the sentences that count what deserves a look in the work on ``item``."""
    # A review also has the other pull requests of the merge order.
    own_urls = {audience.format_item_url(pull) for pull in find_open_pulls(item, audience)}
    verdicts = [row for row in review.list_kept_verdicts() if row.pull_request.url in own_urls]
    results = [row.verdict.result for row in verdicts]
    report = review.plan_review
    stored = PLAN_REVIEWS.of(audience.state).get(item)
    return TEXTS[audience.language].doubts(
        doubtful=results.count(Verdict.WORTH_A_LOOK),
        unchecked=results.count(Verdict.NOT_CHECKED),
        has_findings=bool(report and report.findings),
        is_outdated=bool(report and report.is_outdated),
        is_under_review=bool(stored and stored.stage is PlanReviewStage.RUNNING),
        is_pull=len(verdicts) == 1 and verdicts[0].item == verdicts[0].pull_request,
    )


def _render_review(plan: IssueId, outlook: PlanOutlook, step: NextStep, audience: Audience) -> Iterator[str]:
    """Yield the summary of the review, and then its sections."""
    say = TEXTS[audience.language]
    prediction = predict_from_state(plan, audience)
    scope = foresee_scope(plan, prediction, audience, outlook.comment_findings)
    pulls = foresee_halts(scope.pulls, prediction.halted)
    observed = tuple(finding for finding in scope.observed if is_visible(finding.item, audience))
    # The summary counts the doubts of verdicts by themselves.
    warnings = [
        finding
        for finding in list_warnings(MergeScope(pulls, observed), audience)
        if finding.kind.weight is Weight.UNFINISHED
    ]
    review = describe_review(plan, audience, audience.language, NO_LIVE_FACTS, prediction, scope=scope)
    is_on = audience.state.policy.merge
    is_merge_next = step.kind is StepKind.MERGE and not step.is_elsewhere
    yield say.summary(
        doubts=summarize_doubts(plan, review, audience),
        warnings=len(warnings),
        taken=len(step.merge.mergeable),
        total=len(step.merge.pulls),
        has_stopped=step.merge.has_stopped,
        offers_merge=is_on and is_merge_next,
        step="" if is_merge_next else _render_own_step(step, audience),
    )
    sections = join_blocks(render_sections(review, audience))
    yield sections
    merge = MergeAccepted(pulls, prediction.left_out, observed)
    listed = render_merge_list(
        MERGE_TEXTS[audience.language].foreseen(without_ci=False), merge, audience, review_of=plan, review_text=sections
    )
    yield listed if len(listed) <= MAX_MERGE_LIST_CHARS else say.long_list()
    with_old_pins = [requested.pull for requested in pulls if requested.pins]
    names = render_item_names(with_old_pins, audience) if with_old_pins else ""
    yield say.commands(can_merge=step.can_merge, is_on=is_on, with_old_pins=names)
