"""A person's text is never lost when the person edits an issue body while ecos writes its section there.

GitHub has no conditional write. So ecos learns from the webhook of its own edit what that edit overwrote, and
restores it.
"""

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from bot.basics.vocabulary import Duration, Language
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, LateWrite, Rule, TimeoutAfter, WebhookRates
from bot.orchestrator.inputs import edit_conflict
from bot.orchestrator.say.wording import TEXTS
from bot.text.section import SectionContent
from tests.conftest import LONG
from tests.features.plans.drafts.sectioned import PLAN, WORDS, SectionHarness
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

CROSSED = str(TEXTS[Language.ENGLISH].edits_crossed())
LATE = WebhookRates(delayed=0.5, reordered=0.3, duplicated=0.3)
LOST = WebhookRates(dropped=0.5)
LATE_TWICE = "late twice"
WAITS = range(1, 6) if LONG else (2, 5)
"""Steps between an edit and the next one."""
PLANS = {
    "none": FaultSchedule(),
    "lost answer": FaultSchedule(rules=(Rule(TimeoutAfter(), "PATCH", "/issues/29"),)),
    "late write": FaultSchedule(rules=(Rule(LateWrite(Duration(8_000)), "PATCH", "/issues/29"),)),
    LATE_TWICE: FaultSchedule(rules=(Rule(LateWrite(Duration(15_000)), "PATCH", "/29", times=2),)),
    "refused": FaultSchedule(rules=(Rule(ErrorStatus(502), "PATCH", "/issues/29", times=2),)),
    "late news": FaultSchedule(webhooks=LATE, seed=7),
    "lost news": FaultSchedule(webhooks=LOST, seed=5),
}


def begun(plan: FaultSchedule, *, replaced: bool) -> SectionHarness:
    """A section is about to be written, or to be written anew."""
    harness = SectionHarness(SimulationSettings())
    harness.run_until_idle()
    if replaced:
        harness.approve("before")
        harness.run_until_idle()
    harness.world.faults = plan
    harness.approve("now")
    return harness


def edited(plan: FaultSchedule, moments: tuple[int, ...], *, replaced: bool = False) -> SectionHarness:
    """A line is added after so many steps, the next one so many steps later."""
    harness = begun(plan, replaced=replaced)
    for nth, wait in enumerate(moments):
        for _ in range(wait):
            harness.step()
        harness.add(f"line {nth}")
    harness.run_until_idle()
    harness.world.faults = FaultSchedule()
    harness.wait(20 * 60_000)  # so that news that was lost is found missing and asked for
    harness.run_until_idle()
    return harness


def survives(harness: SectionHarness, lines: int, plan: str) -> bool:
    """Every line stands, or somebody was told that edits crossed.

    The last one stands in any case, unless a second write of ours lands when nobody counted on it any more.
    """
    missing = [nth for nth in range(lines) if f"line {nth}" not in harness.people]
    told = harness.list_reply_texts(PLAN)
    assert set(told) <= {CROSSED}
    assert lines - 1 not in missing or plan == LATE_TWICE
    return not missing or bool(told)


@pytest.mark.each_choice(1)
@pytest.mark.parametrize("replaced", [False, True], ids=["new", "replaced"])
@pytest.mark.parametrize("plan", PLANS)
@pytest.mark.long
def test_user_edit_racing_with_section_write_is_kept_along_with_the_section(plan: str, replaced: bool) -> None:
    crossings = 0
    for moment in range(0, steps(PLANS[plan], replaced), 1 if LONG else 3):
        harness = edited(PLANS[plan], (moment,), replaced=replaced)

        assert harness.people == f"{WORDS}\n\nline 0", moment
        assert harness.standing == SectionContent("now", intact=True), moment
        assert harness.list_reply_texts(PLAN) == [], moment
        crossings += restored(harness)
    assert crossings > 0, "an edit came between"


@settings(max_examples=settings().max_examples // 4)
@given(st.sampled_from(sorted(PLANS)), st.lists(st.integers(0, 12), min_size=2, max_size=4).map(tuple), st.booleans())
@example("late write", (6, 6), True)
@example(LATE_TWICE, (10, 2), False)
@example("late news", (3, 4), True)
@example("late news", (7, 12), True)
def test_user_edits_racing_with_section_write_are_kept_or_conflict_is_reported(
    plan: str, moments: tuple[int, ...], replaced: bool
) -> None:
    assert survives(edited(PLANS[plan], moments, replaced=replaced), len(moments), plan)


@pytest.mark.long
def test_later_user_edit_is_kept_and_overwritten_edit_gets_one_conflict_notice() -> None:
    told = [
        harness
        for moment in range(steps(FaultSchedule(), replaced=False))
        for wait in WAITS
        if (harness := edited(FaultSchedule(), (moment, wait))).list_reply_texts(PLAN)
    ]

    assert told
    for harness in told:
        assert harness.list_reply_texts(PLAN) == [CROSSED]
        assert harness.people == f"{WORDS}\n\nline 1"


@pytest.mark.long
@pytest.mark.parametrize("plan", ["none", "late write"])
def test_racing_user_edit_is_lost_when_restore_is_disabled(plan: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(edit_conflict, "find_lost_edits", lambda *_: ())
    lost = [
        moment
        for moment in range(steps(PLANS[plan], replaced=False))
        if "line 0" not in edited(PLANS[plan], (moment,)).people
    ]

    assert lost


@pytest.mark.long
def test_body_restore_loops_when_earlier_restores_are_not_tracked(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(edit_conflict, "_list_deliberate_restores", lambda *_: [])
    with pytest.raises(AssertionError, match="a quarrel"):
        quarrel()


def quarrel() -> None:
    """Two edits within one second, of which GitHub does not tell which is the last, and a write of ours in between."""
    for moment in range(steps(FaultSchedule(), replaced=False)):
        harness = begun(FaultSchedule(), replaced=False)
        for nth in range(moment + 300):
            if nth in (moment, moment + 2):
                harness.add(f"line {nth - moment}")
            harness.step()
        assert restored(harness) < 4, "a quarrel"


def steps(plan: FaultSchedule, replaced: bool) -> int:
    """How many things happen until the section stands and nothing is owed."""
    harness, count = begun(plan, replaced=replaced), 0
    while not harness.is_simulation_idle() and harness.step():
        count += 1
    return count


def restored(harness: SectionHarness) -> int:
    """How many of our writes gave a person's words back."""
    ours = (effect for effect in harness.iter_app_writes() if effect.kind == "issue-edited")
    return sum("line 0" in effect.content for effect in ours)
