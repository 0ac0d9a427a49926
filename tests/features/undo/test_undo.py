"""``/ecos undo`` beyond single threads: after a day, across crashes, and beside what people changed themselves."""

import pytest

from bot.record.inbound import OperatorSpoke
from bot.record.payload import Received
from bot.vocabulary import DAY, HOUR
from tests.conftest import LONG
from tests.features.drafts.sectioned import PLAN, WORDS, Sectioned
from tests.features.native.test_native import native, relate
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import Course

CHORE = "WAZAA#31"
WAITS = (CHORE, "depends-on", "FLUENCE#20")


def stated(course: Course | None = None, words: str = "Depends on FLUENCE#20") -> ReplicaHarness:
    harness = ReplicaHarness(course)
    harness.flow()
    harness.say("tom", CHORE, words)
    harness.flow()
    harness.wait(2_000)
    return harness


def undo(harness: ReplicaHarness, what: str = "", by: str = "tom", where: str = CHORE) -> str:
    """The newest reply after ``/ecos undo``."""
    harness.say(by, where, f"/ecos undo {what}")
    harness.flow()
    return harness.said(where)[-1]


def test_after_a_day_the_reply_has_the_command_that_removes_it() -> None:
    harness = stated()
    harness.wait(DAY)

    assert "`/ecos unlink FLUENCE#20 as depends-on from WAZAA#31`" in undo(harness)
    assert harness.links() == {WAITS}
    assert harness.labels(CHORE) == ["blocked"]


def test_just_before_that_it_is_taken_back() -> None:
    harness = stated()
    harness.wait(DAY - HOUR)
    undo(harness)

    assert (harness.links(), harness.labels(CHORE), native(harness)) == (set(), [], set())


@pytest.mark.long
@pytest.mark.parametrize("what", ["", "label", "dependency"])
def test_a_crash_at_any_moment_takes_back_the_same_once(what: str) -> None:
    def end(crashes: frozenset[int] = frozenset()) -> tuple[object, int]:
        harness = stated(Course(crashes=crashes))
        undo(harness, what)
        shown = harness.links(), harness.labels(CHORE), native(harness), harness.said(CHORE)
        return shown, len(harness.effects)

    begun, (calm, effects) = len(stated().effects), end()
    for nth in range(begun, effects, 1 if LONG else 5):
        assert end(frozenset({nth}))[0] == calm, f"after a crash before effect {nth}"


def test_what_people_made_on_github_stays() -> None:
    harness = stated(words="Uses FLUENCE#20")
    relate(harness, "part-of", CHORE, PLAN)

    assert "Link removed" in undo(harness)
    assert "Nothing to undo" in undo(harness)
    assert native(harness) == {(CHORE, "part-of", PLAN)}


def test_a_section_that_somebody_edited_stays() -> None:
    made = Sectioned()
    made.flow()
    made.approve("one")
    made.flow()
    made.write(made.body.replace("one", "one, and mine"))
    made.flow()
    undo(made, by="anna", where=PLAN)

    assert "one, and mine" in made.body
    assert made.people == WORDS


def test_what_readers_may_not_see_is_neither_taken_back_nor_named() -> None:
    harness = ReplicaHarness()
    harness.flow()
    harness.say("anna", "Vault#7", "Depends on WAZAA#31")
    harness.flow()

    assert "Vault" not in undo(harness, "section")
    assert "Nothing to undo" in undo(harness)
    assert harness.links() == {("Vault#7", "depends-on", CHORE)}


def test_the_terminal_names_the_item() -> None:
    harness = stated()
    for cause in ("terminal:1", "terminal:2"):
        harness.propose(Received(OperatorSpoke("root", ("undo", "from", CHORE))), cause)
        harness.flow()

    assert harness.links() == set()
    assert [said.failed for told in harness.told.values() for said in told] == [False, True]
