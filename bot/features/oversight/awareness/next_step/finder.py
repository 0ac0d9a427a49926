"""Gathers from the state what decides the next step of an item. Pure."""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.head_tests.result import is_result_pending
from bot.features.agents.runs.turn import Turn, TurnCause
from bot.features.agents.runs.turns.live_facts import LiveFacts
from bot.features.agents.runs.turns.pulls import find_pull_cause
from bot.features.oversight.awareness.next_step.rule import PullStanding, StepFacts, choose_next_step
from bot.features.oversight.awareness.next_step.step import NextStep
from bot.features.oversight.awareness.stage.finder import StageFinder
from bot.features.oversight.awareness.stage.position import PlanCondition, PlanPosition
from bot.features.pulls.merging.findings.listing import PlanObjection, list_plan_objections
from bot.features.pulls.merging.harms import find_harmful_landings, is_visible
from bot.features.pulls.merging.predicting.listing import judge_completion
from bot.features.pulls.merging.predicting.prediction import predict_from_state
from bot.features.pulls.merging.progress.summary import summarize_merge
from bot.features.pulls.merging.request.check_waivers import find_requested_item
from bot.features.pulls.merging.request.ended_stops import ends_by_asking_again
from bot.features.pulls.merging.request.prediction_data import HaltedPull, MergePrediction
from bot.features.pulls.merging.request.repair_advice import is_in_repair, may_ask_agent
from bot.features.pulls.merging.request.selection import list_open_implementations, list_unmet_dependencies
from bot.findings.finding import Finding
from bot.findings.kinds import Weight
from bot.findings.stored import drop_outdated_objections, list_pull_findings
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_sequence import is_pull
from bot.state.feature_tables.landings import LANDINGS
from bot.state.feature_tables.merges import MergeStage, find_merge_request
from bot.state.feature_tables.plan_feedback import list_plan_feedback
from bot.state.feature_tables.repair_causes import find_issue_for_repair, is_repair_given_up, list_repair_causes
from bot.state.feature_tables.replies import list_standing_replies
from bot.state.model import State
from bot.work.merged_work import is_work_reverted
from bot.work.plan import find_remaining_items
from bot.work.plan_feedback import takes_plan_feedback
from bot.work.reasons import ReasonKind, WorkStatus

ListTurns = Callable[[IssueId, Collection[IssueId]], Sequence[Turn]]
"""Lists the turns that bear on an item, given its open pull requests."""


class StepFinder:
    """Finds next steps in one state. Use one for all items of a page, since they share the turns."""

    def __init__(self, audience: Audience, live: LiveFacts) -> None:
        self.audience = audience
        self.stages = StageFinder(audience, live)
        self._steps: dict[IssueId, NextStep] = {}

    def find_step(self, item: IssueId, prediction: MergePrediction | None = None) -> NextStep:
        """Return the next step of ``item``. Without a ``prediction`` from GitHub, the judge gets what ecos has read."""
        if prediction is not None:
            return self._compute_step(item, prediction)
        if item not in self._steps:
            self._steps[item] = self._compute_step(item, None)
        return self._steps[item]

    def _compute_step(self, item: IssueId, prediction: MergePrediction | None) -> NextStep:
        position = None if is_pull(item, self.audience) else self.stages.find_position(item)
        return _find_step(item, position, self.list_turns, self.audience, prediction=prediction, visited={item})

    def list_turns(self, item: IssueId, pulls: Collection[IssueId] = ()) -> list[Turn]:
        """List the turns at ``item`` and its work, as far as agents were asked to do that, and at ``pulls``."""
        turns = self.stages.turns
        issues = filter(None, (find_issue_for_repair(pull, self.audience.state) for pull in pulls))
        asked = turns.asked_work & {item, *find_remaining_items(item, self.audience.work), *issues}
        found = [*self.stages.list_draft_turns(item), *map(turns.find_turn, sorted(asked))]
        others = (pull for pull in pulls if all(turn.pull != pull for turn in found))
        return [*dict.fromkeys((*found, *map(turns.find_turn, others)))]


def find_step_without_runners(
    item: IssueId,
    audience: Audience,
    position: PlanPosition | None = None,
    turns: Sequence[Turn] = (),
    prediction: MergePrediction | None = None,
) -> NextStep:
    """Return the next step of ``item`` for a text that must follow from the log alone, such as a comment.

    The log does not say which runners are there. So this has only the turns at pull requests, and the stored
    ``position`` and ``turns`` of a plan.
    """

    def list_turns(subject: IssueId, pulls: Collection[IssueId]) -> list[Turn]:
        stored = [turn for turn in turns if subject in (item, turn.pull)]
        others = (pull for pull in pulls if all(turn.pull != pull for turn in stored))
        return [*stored, *(Turn(pull, find_pull_cause(pull, audience.work), pull) for pull in others)]

    return _find_step(item, position, list_turns, audience, prediction=prediction, visited={item})


def _find_step(
    item: IssueId,
    position: PlanPosition | None,
    list_turns: ListTurns,
    audience: Audience,
    *,
    prediction: MergePrediction | None = None,
    visited: set[IssueId],
) -> NextStep:
    def find_other_step(other: IssueId) -> NextStep | None:
        pulls = (other, *list_open_implementations(other, audience))
        pull = next((pull for pull in pulls if pull not in visited and _is_unmerged_pull(pull, audience)), None)
        if pull is None:
            return None
        return _find_step(_walk_to_first_pull(pull, audience, visited), None, list_turns, audience, visited=visited)

    facts = _gather_facts(
        item, position, list_turns, audience, prediction or predict_from_state(item, audience, is_alone=True)
    )
    return choose_next_step(facts, find_other_step)


def _walk_to_first_pull(pull: IssueId, audience: Audience, visited: set[IssueId]) -> IssueId:
    """Return the pull request that must merge first in the chain that ends at ``pull``, and mark all as ``visited``."""
    while True:
        visited.add(pull)
        awaited = (other for other in list_unmet_dependencies(pull, [], audience) if other not in visited)
        earlier = next((other for other in awaited if _is_unmerged_pull(other, audience)), None)
        if earlier is None:
            return pull
        pull = earlier


def _gather_facts(
    item: IssueId, position: PlanPosition | None, list_turns: ListTurns, audience: Audience, prediction: MergePrediction
) -> StepFacts:
    state = audience.state
    predicted = [*prediction.listed, *(row.pull for row in prediction.left_out)]
    pulls = [pull for pull in predicted if _is_unmerged_pull(pull, audience)]
    just_merged = [pull for pull in predicted if _is_just_merged(pull, state)]
    found_turns = (
        *_name_pulls_in_repair(list_turns(item, pulls), pulls, state),
        # The turn at its issue says only that such a pull request is in review.
        *(Turn(pull, TurnCause.DROPPED) for pull in pulls if _waits_for_dropped_work(pull, audience)),
    )
    turns = tuple(turn for turn in dict.fromkeys(found_turns) if not _is_ended_by_merge(turn, state))
    objections = [found for found in list_plan_objections(pulls, audience) if _is_current_objection(found, item)]
    standings = tuple(_judge_pull(pull, prediction, objections, audience) for pull in pulls)
    waiting = next((row.pull for row in standings if row.wait), None)
    is_merged = not pulls and (
        (position is not None and position.condition is PlanCondition.MERGED)
        or judge_completion(item, (), (), audience, just_merged)[1]
    )
    summary = summarize_merge(item, audience) if is_merged else None
    return StepFacts(
        item=item,
        position=position,
        turns=turns,
        pulls=standings,
        repairable=frozenset(_iter_repairable_items(item, pulls, turns, audience)),
        requested=find_requested_item(waiting, audience) if waiting else None,
        harmful_merge=next((pull for pull, _ in find_harmful_landings(audience, {item})), None),
        is_dropped=audience.work.get_final_status(item) is WorkStatus.DROPPED,
        is_merged=is_merged,
        is_reverted=is_work_reverted(item, audience.work),
        # What is left of a plan for agents has turns, which come first. A plan of people has none.
        can_close=summary is not None and summary.can_close and not (summary.still_open and position is None),
    )


def _name_pulls_in_repair(turns: Iterable[Turn], pulls: Iterable[IssueId], state: State) -> Iterator[Turn]:
    """Yield ``turns``. One at an issue whose pull request is to be repaired, such as a question, gets that ``pull``."""
    in_repair = (pull for pull in pulls if is_in_repair(pull, state) or list_repair_causes(pull, state))
    pull_by_issue = {find_issue_for_repair(pull, state): pull for pull in in_repair}
    return (replace(turn, pull=turn.pull or pull_by_issue.get(turn.item)) for turn in turns)


def _waits_for_dropped_work(pull: IssueId, audience: Audience) -> bool:
    return any(reason.why is ReasonKind.WAITS_FOR_DROPPED for reason in audience.work.explain_status(pull).reasons)


def _is_unmerged_pull(item: IssueId, audience: Audience) -> bool:
    state = audience.state
    return is_visible(item, audience) and state.items[item].is_open_pull and not _is_just_merged(item, state)


def _is_just_merged(pull: IssueId, state: State) -> bool:
    """Return whether ecos knows of the merge of ``pull``, which the next poll may yet have to show."""
    found = find_merge_request(pull, state)
    return pull in LANDINGS.of(state) or (found is not None and found[1].stage is MergeStage.MERGED)


def _is_ended_by_merge(turn: Turn, state: State) -> bool:
    if turn.pull is None or turn.pull not in state.items:
        return False
    return state.items[turn.pull].is_open_pull and _is_just_merged(turn.pull, state)


def _is_current_objection(finding: Finding, plan: IssueId) -> bool:
    return finding.item == plan and not (isinstance(finding, PlanObjection) and finding.is_outdated)


def _judge_pull(
    pull: IssueId, prediction: MergePrediction, plan_objections: Sequence[Finding], audience: Audience
) -> PullStanding:
    state = audience.state
    _, requested = find_merge_request(pull, state) or (None, None)
    last = HaltedPull(pull, requested.stage, requested.note) if requested else None
    halted = next((halted for halted in prediction.halted if halted.pull == pull), None)
    head = state.head_commits.get(pull, "")
    findings = drop_outdated_objections(list_pull_findings(pull, state, audience.words), pull, head, state)
    doubts = (
        finding
        for finding in findings
        if finding.kind.weight is Weight.DOUBT and all(is_visible(item, audience) for item in finding.act_on)
    )
    is_still_stopped = (
        requested and requested.has_stopped and not (requested.is_fixed or ends_by_asking_again(requested))
    )
    return PullStanding(
        pull,
        stop=halted if prediction.will_stop(pull) else None,
        last_stop=last if is_still_stopped else None,
        omission=next((row for row in prediction.left_out if row.pull == pull), None),
        wait=last if requested and requested.stage is MergeStage.WAITING else None,
        is_being_tested=is_result_pending(pull, state),
        doubts=(*doubts, *plan_objections),
    )


def _iter_repairable_items(
    item: IssueId, pulls: Iterable[IssueId], turns: Collection[Turn], audience: Audience
) -> Iterator[IssueId]:
    """Yield the pull requests, and the plan ``item``, whose repair would be taken and has not been tried in vain."""
    state = audience.state
    for pull in pulls:
        is_fault_of_ci = any(turn.pull == pull and turn.cause is TurnCause.CI for turn in turns)
        was_tried = list_standing_replies(pull, state) or is_repair_given_up(pull, state)
        if may_ask_agent(pull, state) and not (is_fault_of_ci or was_tried):
            yield pull
    if not is_pull(item, audience) and takes_plan_feedback(item, state) and not list_plan_feedback(item, state):
        yield item
