"""``/ecos undo`` beyond single threads: after a day, across crashes, and beside what people changed themselves."""

import pytest

from bot.record.inbound import OperatorSpoke
from bot.record.payload import Received
from bot.vocabulary import DAY, HOUR
from tests.conftest import LONG
from tests.features.drafts.sectioned import PLAN, WORDS, Sectioned
from tests.features.native.test_native import native, relate
from tests.replica.harness import Village
from tests.replica.virtual import Course

CHORE = "WAZAA#31"
WAITS = (CHORE, "depends-on", "FLUENCE#20")


def stated(course: Course | None = None, words: str = "Depends on FLUENCE#20") -> Village:
    village = Village(course)
    village.flow()
    village.say("tom", CHORE, words)
    village.flow()
    village.wait(2_000)
    return village


def undo(village: Village, what: str = "", by: str = "tom", where: str = CHORE) -> str:
    """The newest reply after ``/ecos undo``."""
    village.say(by, where, f"/ecos undo {what}")
    village.flow()
    return village.said(where)[-1]


def test_after_a_day_the_reply_has_the_command_that_removes_it() -> None:
    village = stated()
    village.wait(DAY)

    assert "`/ecos unlink FLUENCE#20 as depends-on from WAZAA#31`" in undo(village)
    assert village.links() == {WAITS}
    assert village.labels(CHORE) == ["blocked"]


def test_just_before_that_it_is_taken_back() -> None:
    village = stated()
    village.wait(DAY - HOUR)
    undo(village)

    assert (village.links(), village.labels(CHORE), native(village)) == (set(), [], set())


@pytest.mark.parametrize("what", ["", "label", "dependency"])
def test_a_crash_at_any_moment_takes_back_the_same_once(what: str) -> None:
    def end(crashes: frozenset[int] = frozenset()) -> tuple[object, int]:
        village = stated(Course(crashes=crashes))
        undo(village, what)
        shown = village.links(), village.labels(CHORE), native(village), village.said(CHORE)
        return shown, len(village.effects)

    begun, (calm, effects) = len(stated().effects), end()
    for nth in range(begun, effects, 1 if LONG else 5):
        assert end(frozenset({nth}))[0] == calm, f"after a crash before effect {nth}"


def test_what_people_made_on_github_stays() -> None:
    village = stated(words="Uses FLUENCE#20")
    relate(village, "part-of", CHORE, PLAN)

    assert "Link removed" in undo(village)
    assert "Nothing to undo" in undo(village)
    assert native(village) == {(CHORE, "part-of", PLAN)}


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
    village = Village()
    village.flow()
    village.say("anna", "Vault#7", "Depends on WAZAA#31")
    village.flow()

    assert "Vault" not in undo(village, "section")
    assert "Nothing to undo" in undo(village)
    assert village.links() == {("Vault#7", "depends-on", CHORE)}


def test_the_terminal_names_the_item() -> None:
    village = stated()
    for cause in ("terminal:1", "terminal:2"):
        village.propose(Received(OperatorSpoke("root", ("undo", "from", CHORE))), cause)
        village.flow()

    assert village.links() == set()
    assert [said.failed for told in village.told.values() for said in told] == [False, True]
