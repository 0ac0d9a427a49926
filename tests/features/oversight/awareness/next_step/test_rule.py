"""Which step follows from what the judge and the turns say."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.turn import Mover, Turn, TurnCause
from bot.features.oversight.awareness.next_step.rule import PullStanding, StepFacts, choose_next_step
from bot.features.oversight.awareness.next_step.step import StepKind
from bot.features.oversight.awareness.stage.position import PlanCondition, PlanPosition, StageCounts
from bot.features.oversight.review.plan_comment.opening import select_turns
from bot.features.pulls.merging.request.prediction_data import HaltedPull, LeftOut, OmissionReason
from bot.findings.finding import Finding
from bot.findings.kinds import FindingKind
from bot.state.feature_tables.merges import MergeCause, MergeNote, MergeStage

PLAN, ISSUE, OTHER_ISSUE, LIBRARY, APP, FOREIGN = (IssueId(1, number) for number in range(1, 7))
FAILED_TEST = HaltedPull(APP, MergeStage.CHECKS_FAILED, MergeNote(MergeCause.TEST_FAILED))
STOPPED_BY_APP = HaltedPull(LIBRARY, MergeStage.DEPENDENCY, MergeNote(MergeCause.DEPENDENT_STOPPED, items=(APP,)))
RIVALRY = HaltedPull(APP, MergeStage.CONFLICT, MergeNote(MergeCause.TEST_CONFLICT, items=(LIBRARY,)))
RETESTED = replace(FAILED_TEST, note=MergeNote(MergeCause.TEST_FAILED, is_tested_again=True))
STOPPED_BY_PINS = HaltedPull(LIBRARY, MergeStage.DEPENDENCY, MergeNote(MergeCause.PINS_FAILED, items=(FOREIGN,)))
IN_REVIEW = Turn(ISSUE, TurnCause.REVIEW, APP)
QUESTION = Turn(OTHER_ISSUE, TurnCause.QUESTION)


def make_facts(*pulls, condition=None, turns=(), repairable=(APP,), **more):
    position = PlanPosition(PlanCondition(condition), StageCounts(), proposal="d1") if condition else None
    return StepFacts(item=PLAN, position=position, turns=turns, pulls=pulls, repairable=frozenset(repairable), **more)


def make_doubt(kind):
    return (Finding(kind, item=APP, issue=ISSUE, act_on=(ISSUE,)),)


def choose(facts):
    """Choose the step, where each other pull request is ready for its merge."""

    def find_other_step(pull):
        return choose_next_step(StepFacts(item=pull, pulls=(PullStanding(pull),)), lambda _: None)

    return choose_next_step(facts, find_other_step)


CASES = {
    "sound pull request": (make_facts(PullStanding(APP), turns=(IN_REVIEW,)), "merge", PLAN, True),
    "failed test": (make_facts(PullStanding(APP, stop=FAILED_TEST)), "repair", APP, False),
    "failed test that no agent may repair": (
        make_facts(PullStanding(APP, stop=FAILED_TEST), repairable=()),
        "mend",
        APP,
        False,
    ),
    "failed test beside a sound pull request": (
        make_facts(PullStanding(LIBRARY), PullStanding(APP, stop=FAILED_TEST)),
        "repair",
        APP,
        True,
    ),
    "library that stops with its user": (
        make_facts(PullStanding(LIBRARY, stop=STOPPED_BY_APP), PullStanding(APP, stop=FAILED_TEST)),
        "repair",
        APP,
        False,
    ),
    "library whose user outside fails with its new version": (
        make_facts(PullStanding(LIBRARY, stop=STOPPED_BY_PINS)),
        "merge",
        FOREIGN,
        False,
    ),
    "failed test that runs again": (
        make_facts(PullStanding(APP, stop=RETESTED, is_being_tested=True)),
        "wait",
        APP,
        False,
    ),
    "conflict with a pull request that merges first": (
        make_facts(PullStanding(LIBRARY), PullStanding(APP, stop=RIVALRY)),
        "merge",
        PLAN,
        True,
    ),
    "conflict with a pull request that is merged": (
        make_facts(PullStanding(APP, last_stop=RIVALRY)),
        "repair",
        APP,
        False,
    ),
    "dropped plan": (make_facts(PullStanding(APP), is_dropped=True), "none", PLAN, True),
    "stop that no commit removes": (
        make_facts(PullStanding(APP, stop=HaltedPull(APP, MergeStage.PROTECTED))),
        "mend",
        APP,
        False,
    ),
    "refusal that only a new request can show to be gone": (
        make_facts(PullStanding(APP, last_stop=HaltedPull(APP, MergeStage.REFUSED))),
        "mend",
        APP,
        False,
    ),
    "missing right beside a failed test": (
        make_facts(PullStanding(APP, stop=FAILED_TEST, last_stop=HaltedPull(APP, MergeStage.FORBIDDEN))),
        "mend",
        APP,
        False,
    ),
    "objection": (
        make_facts(PullStanding(APP, doubts=make_doubt(FindingKind.REVIEWER_OBJECTS))),
        "repair",
        ISSUE,
        True,
    ),
    "objection that a repair has answered": (
        make_facts(PullStanding(APP, doubts=make_doubt(FindingKind.REVIEWER_OBJECTS)), repairable=()),
        "merge",
        PLAN,
        True,
    ),
    "doubt that names no fault": (
        make_facts(PullStanding(APP, doubts=make_doubt(FindingKind.FEWER_TESTS))),
        "merge",
        PLAN,
        True,
    ),
    "repair that runs": (
        make_facts(PullStanding(APP, stop=FAILED_TEST), turns=(Turn(ISSUE, TurnCause.RUNNING, APP),)),
        "wait",
        ISSUE,
        False,
    ),
    "repair without a runner": (
        make_facts(PullStanding(APP), turns=(Turn(ISSUE, TurnCause.NO_RUNNER, APP),)),
        "unblock",
        ISSUE,
        True,
    ),
    "merge under way": (
        make_facts(PullStanding(APP, wait=HaltedPull(APP, MergeStage.WAITING)), requested=PLAN),
        "wait",
        APP,
        True,
    ),
    "merge that waits for a release": (
        make_facts(
            PullStanding(APP, wait=HaltedPull(APP, MergeStage.WAITING)),
            requested=PLAN,
            turns=(Turn(ISSUE, TurnCause.PIN, APP),),
        ),
        "mend",
        APP,
        True,
    ),
    "merge that waits for a runner": (
        make_facts(
            PullStanding(APP, wait=HaltedPull(APP, MergeStage.WAITING)),
            requested=PLAN,
            turns=(Turn(ISSUE, TurnCause.UNTAKEN_JOB, APP),),
        ),
        "unblock",
        ISSUE,
        True,
    ),
    "dependency on a pull request outside": (
        make_facts(PullStanding(APP, omission=LeftOut(APP, OmissionReason.WAITS, (FOREIGN,)))),
        "merge",
        FOREIGN,
        False,
    ),
    "dependency on an issue at which an agent works": (
        make_facts(
            PullStanding(APP, omission=LeftOut(APP, OmissionReason.WAITS)),
            turns=(Turn(OTHER_ISSUE, TurnCause.RUNNING),),
        ),
        "wait",
        OTHER_ISSUE,
        False,
    ),
    "dependency at which nobody works": (
        make_facts(PullStanding(APP, omission=LeftOut(APP, OmissionReason.WAITS))),
        "mend",
        APP,
        False,
    ),
    "pull request of an outsider": (
        make_facts(PullStanding(APP, omission=LeftOut(APP, OmissionReason.OUTSIDER))),
        "merge",
        APP,
        False,
    ),
    "proposal": (make_facts(condition="proposed"), "approve", PLAN, False),
    "agent at work": (
        make_facts(condition="at-work", turns=(Turn(OTHER_ISSUE, TurnCause.BLOCKED), Turn(ISSUE, TurnCause.RUNNING))),
        "wait",
        ISSUE,
        False,
    ),
    "question while an agent works": (
        make_facts(condition="at-work", turns=(Turn(ISSUE, TurnCause.RUNNING), QUESTION)),
        "unblock",
        OTHER_ISSUE,
        False,
    ),
    "own pull request of an issue while an agent works": (
        make_facts(PullStanding(APP), condition="at-work", turns=(IN_REVIEW, Turn(OTHER_ISSUE, TurnCause.RUNNING))),
        "merge",
        APP,
        True,
    ),
    "review beside a question": (
        make_facts(PullStanding(APP), condition="review", turns=(IN_REVIEW, QUESTION)),
        "merge",
        PLAN,
        True,
    ),
    "merged plan": (
        make_facts(condition="merged", turns=(Turn(PLAN, TurnCause.NOT_CLOSED),), is_merged=True, can_close=True),
        "close",
        PLAN,
        False,
    ),
    "merged plan with a manual step": (
        make_facts(condition="merged", turns=(Turn(ISSUE, TurnCause.MANUAL_STEP),), is_merged=True, can_close=True),
        "unblock",
        ISSUE,
        False,
    ),
    "red default branch": (make_facts(PullStanding(APP), harmful_merge=LIBRARY), "mend", LIBRARY, True),
    "issue of people": (make_facts(), "none", PLAN, False),
}


@pytest.mark.parametrize("name", CASES)
def test_step_follows_from_the_judge_and_the_turns(name):
    facts, kind, item, can_merge = CASES[name]

    step = choose(facts)

    assert (step.kind, step.item, step.can_merge) == (kind, item, can_merge)


def test_cases_have_each_kind_of_step():
    assert {kind for _, kind, _, _ in CASES.values()} == set(StepKind)


def test_turn_of_a_person_that_the_merge_does_not_end_is_named_beside_it():
    step = choose(CASES["review beside a question"][0])

    assert (step.mover, step.other_turns) == (Mover.PERSON, (QUESTION,))


@pytest.mark.parametrize("name", CASES)
def test_same_step_follows_from_the_turns_that_a_plans_comment_stores(name):
    facts = CASES[name][0]
    step = choose(facts)

    again = choose(replace(facts, turns=select_turns(step)))

    assert (again.kind, again.item) == (step.kind, step.item)
