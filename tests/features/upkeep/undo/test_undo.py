"""``/ecos undo`` beyond single threads: after a day, across crashes, and beside what people changed themselves."""

import pytest

from bot.basics.vocabulary import DAY, HOUR
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Received
from tests.conftest import LONG
from tests.features.plans.drafts.sectioned import PLAN, WORDS, SectionHarness
from tests.features.plans.native.native_harness import add_native_relation, list_native_relations
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

CHORE = "WAZAA#31"
WAITS = (CHORE, "depends-on", "FLUENCE#20")


def stated(course: SimulationSettings | None = None, words: str = "Depends on FLUENCE#20") -> ReplicaHarness:
    harness = ReplicaHarness(course)
    harness.run_until_idle()
    harness.comment("tom", CHORE, words)
    harness.run_until_idle()
    harness.wait(2_000)
    return harness


def undo(harness: ReplicaHarness, what: str = "", by: str = "tom", where: str = CHORE) -> str:
    """The newest reply after ``/ecos undo``."""
    harness.comment(by, where, f"/ecos undo {what}")
    harness.run_until_idle()
    return harness.list_reply_texts(where)[-1]


def test_undo_after_a_day_keeps_the_link_and_suggests_the_unlink_command() -> None:
    harness = stated()
    harness.wait(DAY)

    assert "`/ecos unlink WAZAA#31 depends-on FLUENCE#20`" in undo(harness)
    assert harness.list_links() == {WAITS}
    assert harness.list_labels(CHORE) == ["blocked"]


def test_undo_within_a_day_removes_the_link_label_and_github_dependency() -> None:
    harness = stated()
    harness.wait(DAY - HOUR)
    undo(harness)

    assert (harness.list_links(), harness.list_labels(CHORE), list_native_relations(harness)) == (set(), [], set())


@pytest.mark.long
@pytest.mark.parametrize("what", ["", "label", "dependency"])
def test_undo_has_the_same_result_after_a_crash_at_any_step(what: str) -> None:
    def end(crashes: frozenset[int] = frozenset()) -> tuple[object, int]:
        harness = stated(SimulationSettings(crashes=crashes))
        undo(harness, what)
        shown = (
            harness.list_links(),
            harness.list_labels(CHORE),
            list_native_relations(harness),
            harness.list_reply_texts(CHORE),
        )
        return shown, len(harness.effects)

    begun, (calm, effects) = len(stated().effects), end()
    for nth in range(begun, effects, 1 if LONG else 5):
        assert end(frozenset({nth}))[0] == calm, f"after a crash before effect {nth}"


def test_undo_keeps_a_sub_issue_relation_that_a_person_created() -> None:
    harness = stated(words="Uses FLUENCE#20")
    add_native_relation(harness, "part-of", CHORE, PLAN)

    assert "Link removed" in undo(harness)
    assert "Nothing to undo" in undo(harness)
    assert list_native_relations(harness) == {(CHORE, "part-of", PLAN)}


def test_undo_keeps_an_issue_section_that_a_person_edited() -> None:
    made = SectionHarness()
    made.run_until_idle()
    made.approve("one")
    made.run_until_idle()
    made.write(made.body.replace("one", "one, and mine"))
    made.run_until_idle()
    undo(made, by="anna", where=PLAN)

    assert "one, and mine" in made.body
    assert made.people == WORDS


def test_undo_neither_removes_nor_reveals_a_link_from_a_private_repository() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.comment("anna", "Vault#7", "Depends on WAZAA#31")
    harness.run_until_idle()

    assert "Vault" not in undo(harness, "section")
    assert "Nothing to undo" in undo(harness)
    assert harness.list_links() == {("Vault#7", "depends-on", CHORE)}


def test_undo_from_the_terminal_works_on_the_named_issue_and_fails_when_repeated() -> None:
    harness = stated()
    for cause in ("terminal:1", "terminal:2"):
        harness.propose(Received(TerminalCommandSubmitted("root", ("undo", "from", CHORE))), cause)
        harness.run_until_idle()

    assert harness.list_links() == set()
    assert [said.failed for told in harness.answers_by_cause.values() for said in told] == [False, True]


def test_undo_after_unlinking_a_commanded_link_says_how_to_link_again() -> None:
    harness = stated(words="/ecos link FLUENCE#20 as depends-on")
    harness.comment("tom", CHORE, "/ecos unlink FLUENCE#20")
    harness.run_until_idle()
    harness.wait(2_000)

    assert "/ecos link WAZAA#31 depends-on FLUENCE#20" in undo(harness)
    assert harness.list_links() == set()
