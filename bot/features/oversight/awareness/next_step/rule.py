"""Chooses the next step. No other code tells a person what comes next. Pure.

The merge's judge says what stops a pull request, and the turns say who moves. This only chooses among their answers.
"""

from collections.abc import Callable, Iterator, Sequence
from functools import partial

from bot.basics.record import Record, replace
from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.turn import Mover, Turn, TurnCause
from bot.features.oversight.awareness.next_step.step import MergeProspect, NextStep, StepKind
from bot.features.oversight.awareness.stage.position import STAGE_BY_CONDITION, PlanCondition, PlanPosition, PlanStage
from bot.features.pulls.merging.request.prediction_data import HaltedPull, LeftOut
from bot.features.pulls.merging.request.repair_advice import is_fixable_stop
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind
from bot.state.feature_tables.merges import MergeCause, MergeStage

_CAUSES_LEFT_TO_JUDGE = (
    TurnCause.REVIEW,
    TurnCause.CHECKS_PENDING,
    TurnCause.CI,
    TurnCause.MERGING,
    TurnCause.PIN,
    TurnCause.MERGE_STOPPED,
)
"""The causes at a pull request whose work is handed in. From then on, the judge of its merge says more."""
_STAGES_ABOUT_RIGHTS = (MergeStage.FORBIDDEN, MergeStage.NO_RIGHT, MergeStage.PUSHERS_UNKNOWN)
_CAUSES_AT_OTHER_PULL = (
    MergeCause.DEPENDENCY_STOPPED,
    MergeCause.DEPENDENT_STOPPED,
    MergeCause.DEPENDENT_BROKEN,
    MergeCause.DEPENDENT_DROPPED,
    MergeCause.PINS_FAILED,
)
REPAIRABLE_DOUBTS = (
    FindingKind.NEW_FAILURES,
    FindingKind.BROKEN_FILES,
    FindingKind.REVIEWER_OBJECTS,
    FindingKind.PLAN_REVIEWER_OBJECTS,
)
"""The doubts that name a fault. Any other may be about something that the person has wanted."""


class PullStanding(Record):
    """What the judge and the findings say of one open pull request."""

    pull: IssueId
    stop: HaltedPull | None = None
    """Where a new request would stop."""
    last_stop: HaltedPull | None = None
    """Where the last request has stopped, unless the cause is gone or a new request removes it."""
    omission: LeftOut | None = None
    wait: HaltedPull | None = None
    """What the request that is under way waits for."""
    is_being_tested: bool = False
    """Whether a test of its head is due or runs, as after GitHub's Re-run."""
    doubts: tuple[Finding, ...] = ()


class StepFacts(Record, kw_only=True):
    """All that decides the next step of ``item``."""

    item: IssueId
    position: PlanPosition | None = None
    """None unless ``item`` is a plan for agents."""
    turns: tuple[Turn, ...] = ()
    """The turns at ``item``, at its work, and at what that waits for."""
    pulls: tuple[PullStanding, ...] = ()
    """Its open pull requests, in merge order."""
    repairable: frozenset[IssueId] = frozenset()
    """The pull requests, and the plan, for which a request for a repair would be taken and has not been tried."""
    requested: IssueId | None = None
    """The plan or pull request whose request to merge is under way."""
    harmful_merge: IssueId | None = None
    """A pull request whose merge has left its default branch red or untested."""
    is_dropped: bool = False
    is_merged: bool = False
    is_reverted: bool = False
    can_close: bool = False


FindOtherStep = Callable[[IssueId], NextStep | None]
"""Returns the next step of a pull request, or of the one that implements an issue.

It returns None if that is not open or would lead round in a circle.
"""


def choose_next_step(facts: StepFacts, find_other_step: FindOtherStep) -> NextStep:
    """Return the next step of ``facts.item``. If it waits for another pull request, that may be the other's step."""
    chooser = _StepChooser(facts, find_other_step)
    step = next(step for step in chooser.iter_steps() if step)
    other_turns = tuple(turn for turn in chooser.list_turns_of_people() if turn not in step.turns)
    return replace(step, merge=chooser.prospect, other_turns=other_turns, is_elsewhere=step.scope != facts.item)


def sum_up_merge(facts: StepFacts) -> MergeProspect:
    taken = [row for row in facts.pulls if not (row.stop or row.omission)]
    has_stopped = any(row.last_stop for row in taken)
    return MergeProspect(
        pulls=tuple(row.pull for row in facts.pulls),
        mergeable=() if has_stopped else tuple(row.pull for row in taken),
        has_stopped=has_stopped,
        requested=facts.requested,
        is_merged=facts.is_merged,
        is_reverted=facts.is_reverted,
    )


class _StepChooser:
    def __init__(self, facts: StepFacts, find_other_step: FindOtherStep) -> None:
        self._facts = facts
        self._find_other_step = find_other_step
        self.prospect = sum_up_merge(facts)
        self._build_step = partial(NextStep, scope=facts.item, merge=self.prospect)

    def iter_steps(self) -> Iterator[NextStep | None]:
        """Yield the candidates, the most urgent first. The last one always applies."""
        facts = self._facts
        if facts.harmful_merge:
            yield self._build_step(kind=StepKind.FIX, item=facts.harmful_merge, is_harm=True)
        if facts.requested:
            yield self._follow_request()
        if facts.position and STAGE_BY_CONDITION[facts.position.condition] in (PlanStage.PROPOSED, PlanStage.WORK):
            yield self._ask_for_approval(facts.position)
            yield self._follow_turns(facts.turns)
        yield self._follow_turns(self._list_turns_that_change_pulls())
        yield self._remove_stop()
        yield self._repair_doubt()
        yield self._ask_for_merge()
        yield self._close_plan()
        remaining = [turn for turn in facts.turns if not self._is_left_to_judge(turn)]
        yield self._follow_turns([turn for turn in remaining if turn.mover is not Mover.OTHER_WORK])
        yield self._remove_omission()
        yield self._follow_turns(remaining)
        yield self._build_step(kind=StepKind.NONE, item=facts.item)

    def list_turns_of_people(self) -> list[Turn]:
        """List the turns of a person that neither a merge nor the closing of the plan ends."""
        is_closing_later = self._facts.can_close or bool(self._facts.pulls)
        return [
            turn
            for turn in self._facts.turns
            if turn.mover is Mover.PERSON and not self._is_left_to_judge(turn)
            if not (turn.item == self._facts.item and turn.cause is TurnCause.NOT_CLOSED and is_closing_later)
        ]

    def _is_left_to_judge(self, turn: Turn) -> bool:
        return turn.cause in _CAUSES_LEFT_TO_JUDGE and turn.pull in self.prospect.pulls

    def _list_turns_that_change_pulls(self) -> list[Turn]:
        """List the turns that come before the review of a pull request, such as its repair."""
        return [
            turn for turn in self._facts.turns if turn.pull in self.prospect.pulls and not self._is_left_to_judge(turn)
        ]

    def _ask_for_approval(self, position: PlanPosition) -> NextStep | None:
        """Return the step of a plan whose issues are yet to be filed."""
        plan = self._facts.item
        if position.condition is PlanCondition.PROPOSED:
            turns = (Turn(plan, TurnCause.PROPOSAL),)
            return self._build_step(kind=StepKind.APPROVE, item=plan, turns=turns, proposal=position.proposal)
        if position.condition in (PlanCondition.PLANNING, PlanCondition.FILING):
            return self._build_step(kind=StepKind.WAIT, item=plan, turns=(Turn(plan, TurnCause.CATCHING_UP),))
        return None

    def _follow_request(self) -> NextStep:
        """Return the step while a request to merge is under way: to wait, unless it waits for a person."""
        waits = {row.pull: row.wait for row in self._facts.pulls if row.wait}
        for turn in self._facts.turns:
            if turn.pull in waits and turn.cause is TurnCause.PIN:
                return self._build_step(kind=StepKind.FIX, item=turn.pull, turns=(turn,), halt=waits[turn.pull])
            if turn.pull in waits and turn.cause in (TurnCause.UNTAKEN_JOB, TurnCause.DROPPED_WORK):
                return self._unblock(turn, self._facts.turns)
        pull, wait = next(iter(waits.items()))
        return self._build_step(kind=StepKind.WAIT, item=pull, turns=(Turn(pull, TurnCause.MERGING, pull),), halt=wait)

    def _follow_turns(self, turns: Sequence[Turn]) -> NextStep | None:
        """Return the step at the first of ``turns`` that is a person's, or else the wait for whoever moves next."""
        for turn in turns:
            if turn.mover is Mover.PERSON and (step := self._take_turn(turn, turns)):
                return step
        movers = {turn.mover for turn in turns} - {Mover.PERSON}
        if not movers:
            return None
        mover = min(movers, key=list(Mover).index)
        # The turn at a part says more than that its plan waits for it.
        moving = sorted((turn for turn in turns if turn.mover is mover), key=lambda turn: turn.item == self._facts.item)
        awaited = self._facts.position.awaited if self._facts.position and mover is Mover.OTHER_WORK else None
        return self._build_step(kind=StepKind.WAIT, item=awaited or moving[0].item, turns=tuple(moving))

    def _take_turn(self, turn: Turn, turns: Sequence[Turn]) -> NextStep | None:
        if turn.cause in _CAUSES_LEFT_TO_JUDGE and turn.pull:
            step = self._find_other_step(turn.pull)
            # A pull request that waits for other work is no step yet.
            return replace(step, turns=(turn,)) if step and step.mover is Mover.PERSON and not step.omission else None
        return self._unblock(turn, turns)

    def _unblock(self, turn: Turn, turns: Sequence[Turn]) -> NextStep:
        """Return the step at ``turn``, with those of ``turns`` that have the same remedy."""
        alike = tuple(other for other in turns if other.cause is turn.cause and other != turn)
        return self._build_step(kind=StepKind.UNBLOCK, item=turn.item, turns=(turn, *alike))

    def _remove_stop(self) -> NextStep | None:
        """Return the step at the first pull request that stops for a cause of its own."""
        stops = [stop for row in self._facts.pulls if not row.omission and (stop := _choose_stop(row))]
        own_stops = [stop for stop in stops if not _is_caused_by_other_pull(stop)]
        if not stops or (own_stops and all(map(self._awaits_merge_of_rival, own_stops))):
            return None
        stop = next((stop for stop in own_stops if not self._awaits_merge_of_rival(stop)), stops[0])
        if (
            stop.note
            and stop.note.is_tested_again
            and any(row.is_being_tested for row in self._facts.pulls if row.pull == stop.pull)
        ):
            turn = Turn(stop.pull, TurnCause.CHECKS_PENDING, stop.pull)
            return self._build_step(kind=StepKind.WAIT, item=stop.pull, turns=(turn,))
        if _is_caused_by_other_pull(stop) and stop.note and (step := self._follow_pulls(stop.note.items)):
            return step
        is_repairable = stop.pull in self._facts.repairable and is_fixable_stop(stop.stage, stop.note)
        return self._build_step(kind=StepKind.REPAIR if is_repairable else StepKind.FIX, item=stop.pull, halt=stop)

    def _awaits_merge_of_rival(self, stop: HaltedPull) -> bool:
        """Return whether ``stop`` is a conflict that can be resolved only once another pull request has merged."""
        rivals = stop.note.items if stop.note and stop.note.cause is MergeCause.TEST_CONFLICT else ()
        return any(rival in self.prospect.mergeable for rival in rivals)

    def _list_doubts(self) -> list[Finding]:
        return [doubt for row in self._facts.pulls if row.pull in self.prospect.mergeable for doubt in row.doubts]

    def _repair_doubt(self) -> NextStep | None:
        for doubt in self._list_doubts():
            if doubt.kind in REPAIRABLE_DOUBTS and doubt.item in self._facts.repairable:
                return self._build_step(kind=StepKind.REPAIR, item=doubt.act_on[0], doubt=doubt)
        return None

    def _ask_for_merge(self) -> NextStep | None:
        if not self.prospect.mergeable or self._facts.is_dropped:
            return None
        doubt = next((doubt for doubt in self._list_doubts() if doubt.item in self._facts.repairable), None)
        return self._build_step(kind=StepKind.MERGE, item=self._facts.item, doubt=doubt)

    def _close_plan(self) -> NextStep | None:
        facts = self._facts
        if facts.is_merged and facts.can_close and not self.list_turns_of_people():
            return self._build_step(kind=StepKind.CLOSE, item=facts.item)
        return None

    def _remove_omission(self) -> NextStep | None:
        """Return the step for the first pull request that a merge leaves out."""
        omission = next((row.omission for row in self._facts.pulls if row.omission), None)
        if omission is None:
            return None
        others = (omission.pull,) if omission.needs_own_request else omission.waits_for
        return self._follow_pulls(others) or self._build_step(kind=StepKind.FIX, item=omission.pull, omission=omission)

    def _follow_pulls(self, pulls: Sequence[IssueId]) -> NextStep | None:
        steps = filter(None, map(self._find_other_step, pulls))
        return next((step for step in steps if step.kind is not StepKind.NONE), None)


def _choose_stop(row: PullStanding) -> HaltedPull | None:
    """Return the stop to name. A missing right comes first, as for the judge, and only a request shows it to all."""
    lacks_right = row.last_stop is not None and row.last_stop.stage in _STAGES_ABOUT_RIGHTS
    return row.last_stop if lacks_right else row.stop or row.last_stop


def _is_caused_by_other_pull(stop: HaltedPull) -> bool:
    return stop.stage is MergeStage.DEPENDENCY and stop.note is not None and stop.note.cause in _CAUSES_AT_OTHER_PULL
