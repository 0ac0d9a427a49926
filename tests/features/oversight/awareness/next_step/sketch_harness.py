"""A plan that is drawn without a bot. The real judge says what stops it, and each step has a plain effect on it."""

from copy import replace
from dataclasses import dataclass
from itertools import takewhile

from bot.basics.vocabulary import IssueId, ItemKind, ItemState
from bot.features.agents.runs.turn import Mover, Turn, TurnCause
from bot.features.oversight.awareness.next_step.rule import PullStanding, StepFacts, choose_next_step
from bot.features.oversight.awareness.next_step.step import StepKind
from bot.features.oversight.awareness.stage.position import PlanCondition, PlanPosition, StageCounts
from bot.features.pulls.merging.guards.judge import judge_merge
from bot.features.pulls.merging.request.prediction_data import HaltedPull
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind
from bot.record.fact import ItemObserved
from bot.record.snapshots import ItemSnapshot
from bot.state.feature_tables.merges import MergeStage
from tests.features.pulls.merging.canned_harness import LONG_AGO, CannedDesk
from tests.features.pulls.merging.judge_harness import (
    ANNA,
    APP,
    LIB,
    OTHER,
    SITE,
    make_checks,
    make_merge,
    make_pull,
    stop,
)

PLAN = IssueId(LIB.repo, 1)
UNBEGUN_ISSUE = IssueId(LIB.repo, 2)
ISSUE_BY_PULL = {pull: IssueId(pull.repo, 3) for pull in (LIB, APP, SITE)}
FACTS_BY_FLAW = {
    "": {},
    "conflict": {"shown": {"mergeable": False}},
    "failed test": {"test": stop("checks-failed", "test-failed")},
    "failed check": {"checks": make_checks(tests="failed"), "state": "unstable"},
    "no right": {"refusal": MergeStage.FORBIDDEN},
}
FLAWS_OF_CODE = ("conflict", "failed test", "failed check")
DOUBTS = (None, None, FindingKind.REVIEWER_OBJECTS, FindingKind.FEWER_TESTS)
CAUSES_BEFORE_WORK = (TurnCause.QUESTION, TurnCause.NO_RUNNER, TurnCause.STOPPED, TurnCause.QUEUED, TurnCause.RUNNING)
CAUSES_IN_REPAIR = (TurnCause.NO_RUNNER, TurnCause.QUEUED, TurnCause.RUNNING)


@dataclass(frozen=True)
class SketchedPull:
    pull: IssueId
    flaw: str = ""
    doubt: FindingKind | None = None
    needs_previous: bool = False
    may_be_repaired: bool = True
    repair: TurnCause | None = None
    """Why it is somebody's turn at its repair, if one was asked for."""


@dataclass(frozen=True)
class Sketch:
    pulls: tuple[SketchedPull, ...]
    unbegun: TurnCause | None = None
    """Why it is somebody's turn at an issue without a pull request, if there is one."""
    is_proposed: bool = False
    is_requested: bool = False
    is_harmed: bool = False
    is_closed: bool = False


def draw_sketch(dice):
    pulls = tuple(
        SketchedPull(
            pull,
            flaw=dice.choice(("", "", *FACTS_BY_FLAW)),
            doubt=dice.choice(DOUBTS),
            needs_previous=dice.random() < 0.5,
            may_be_repaired=dice.random() < 0.7,
            repair=dice.choice(CAUSES_IN_REPAIR) if dice.random() < 0.15 else None,
        )
        for pull in (LIB, APP, SITE)[: dice.randrange(4)]
    )
    return Sketch(
        pulls,
        unbegun=dice.choice(CAUSES_BEFORE_WORK) if dice.random() < 0.4 else None,
        is_proposed=not pulls and dice.random() < 0.5,
        is_harmed=dice.random() < 0.1,
    )


def build_desk():
    """Return a desk whose state has all items of a sketch, so that their steps can be worded."""
    desk = CannedDesk()
    for issue in (PLAN, UNBEGUN_ISSUE, *ISSUE_BY_PULL.values()):
        snapshot = ItemSnapshot(issue, ItemKind.ISSUE, ItemState.OPEN, "title", None, ANNA, LONG_AGO, LONG_AGO)
        desk.tell(ItemObserved(snapshot))
    return desk


def judge(pulls):
    """Return the judge's stop, or None, for each of ``pulls`` in one request."""
    facts = []
    for index, row in enumerate(pulls):
        needs = (pulls[index - 1].pull,) if index and row.needs_previous else ()
        dependents = frozenset(later.pull for later in _list_dependents(pulls[index + 1 :]))
        facts.append(make_pull(row.pull, needs=needs, awaited=needs, dependents=dependents, **FACTS_BY_FLAW[row.flaw]))
    halts = judge_merge(make_merge(*facts))
    return {
        pull: HaltedPull(pull, halt.stage, halt.note) if halt and not halt.is_wait else None
        for pull, halt in halts.items()
    }


def _list_dependents(later_pulls):
    return takewhile(lambda row: row.needs_previous, later_pulls)


def list_turns(sketch):
    turns = [Turn(UNBEGUN_ISSUE, sketch.unbegun)] if sketch.unbegun else []
    for row in sketch.pulls:
        cause = TurnCause.MERGING if sketch.is_requested else row.repair or TurnCause.REVIEW
        turns.append(Turn(ISSUE_BY_PULL[row.pull], cause, row.pull))
    return tuple(turns or ([] if sketch.is_closed or sketch.is_proposed else [Turn(PLAN, TurnCause.NOT_CLOSED)]))


def find_condition(sketch):
    movers = {turn.mover for turn in list_turns(sketch)}
    conditions = {
        PlanCondition.PROPOSED: sketch.is_proposed,
        PlanCondition.MERGING: sketch.is_requested,
        PlanCondition.AT_WORK: not movers.isdisjoint((Mover.AGENT, Mover.RUNNER)),
        PlanCondition.REVIEW: bool(sketch.pulls) and not any(row.repair for row in sketch.pulls),
        PlanCondition.STANDS_STILL: bool(sketch.pulls or sketch.unbegun),
        PlanCondition.MERGED: True,
    }
    return next(condition for condition, holds in conditions.items() if holds)


def _build_standings(pulls, is_requested):
    stops = judge(pulls)
    return tuple(
        PullStanding(
            row.pull,
            stop=stops[row.pull],
            wait=HaltedPull(row.pull, MergeStage.WAITING) if is_requested and not stops[row.pull] else None,
            doubts=(_build_doubt(row),) if row.doubt else (),
        )
        for row in pulls
    )


def _build_doubt(row):
    issue = ISSUE_BY_PULL[row.pull]
    return Finding(row.doubt, item=row.pull, issue=issue, act_on=(issue,))


def find_step(sketch, turns=None):
    """Return the plan's step. ``turns`` replace those of the sketch."""
    condition = find_condition(sketch)
    facts = StepFacts(
        item=PLAN,
        position=PlanPosition(condition, StageCounts(), proposal="d1"),
        turns=list_turns(sketch) if turns is None else turns,
        pulls=_build_standings(sketch.pulls, sketch.is_requested),
        repairable=frozenset(row.pull for row in sketch.pulls if row.may_be_repaired),
        requested=PLAN if sketch.is_requested else None,
        harmful_merge=OTHER if sketch.is_harmed else None,
        is_merged=condition is PlanCondition.MERGED,
        can_close=condition is PlanCondition.MERGED and not sketch.is_closed,
    )

    def find_other_step(pull):
        alone = _build_standings([row for row in sketch.pulls if row.pull == pull], is_requested=False)
        own_turns = tuple(turn for turn in facts.turns if turn.pull == pull)
        own_facts = StepFacts(item=pull, turns=own_turns, pulls=alone, repairable=facts.repairable)
        return choose_next_step(own_facts, lambda _: None)

    return choose_next_step(facts, find_other_step)


def find_pull(sketch, item):
    """Return the pull request that ``item`` is, or whose issue it is."""
    return next(row for row in sketch.pulls if item in (row.pull, ISSUE_BY_PULL[row.pull]))


def _change_pull(sketch, item, **changes):
    changed = find_pull(sketch, item)
    return replace(sketch, pulls=tuple(replace(row, **changes) if row is changed else row for row in sketch.pulls))


def _merge(sketch, pulls):
    return replace(sketch, pulls=tuple(row for row in sketch.pulls if row.pull not in pulls), is_requested=False)


def _pass_turn(sketch, turn):
    """Let whoever has ``turn`` move. A person gives the work to a runner, which starts an agent, which does it."""
    cause = {Mover.PERSON: TurnCause.QUEUED, Mover.RUNNER: TurnCause.RUNNING, Mover.AGENT: None}[turn.mover]
    if turn.item == UNBEGUN_ISSUE:
        return replace(sketch, unbegun=cause)
    if cause:
        return _change_pull(sketch, turn.item, repair=cause)
    flaw = find_pull(sketch, turn.item).flaw
    return _change_pull(sketch, turn.item, repair=None, doubt=None, flaw="" if flaw in FLAWS_OF_CODE else flaw)


def take_step(sketch, step):
    """Return what ``sketch`` is once ``step`` is done."""
    match step.kind:
        case StepKind.APPROVE:
            return replace(sketch, is_proposed=False, unbegun=TurnCause.QUEUED)
        case StepKind.WAIT if step.cause is TurnCause.MERGING:
            return _merge(sketch, step.merge.mergeable)
        case StepKind.UNBLOCK | StepKind.WAIT:
            return _pass_turn(sketch, step.turns[0])
        case StepKind.REPAIR:
            return _change_pull(sketch, step.item, repair=TurnCause.QUEUED)
        case StepKind.FIX if step.is_harm:
            return replace(sketch, is_harmed=False)
        case StepKind.FIX:
            return _change_pull(sketch, step.item, flaw="")
        case StepKind.MERGE if step.item == PLAN:
            return replace(sketch, is_requested=True)
        case StepKind.MERGE:
            return _merge(sketch, (step.item,))
        case StepKind.CLOSE:
            return replace(sketch, is_closed=True)
        case _:
            raise AssertionError(f"Nothing is known of the effect of {step.kind}.")
