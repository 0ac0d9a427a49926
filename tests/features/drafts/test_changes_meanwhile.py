"""What becomes of a draft while rights, repositories, work and words change around it."""

from collections.abc import Callable

import pytest

from bot.features.drafts.facts import Ending
from bot.features.drafts.table import OPEN
from bot.features.drafts.writers import draft_runner, theory
from bot.lab.sandbox import acts
from bot.orchestrator.runtime.limits import Limits
from bot.vocabulary import Permission, RepoName, Visibility
from tests.features.drafts.test_drafts import DOCS, drafted, ended, planned, proposals, section
from tests.replica.harness import Village, place
from tests.replica.virtual import Course

SLOW = Course(drafting=120_000)
FLUENCE = place("FLUENCE#20")
WAZAA = RepoName("gerivdb", "WAZAA")
UNGROUNDED = "the issues it was based on no longer exist"


def underway() -> Village:
    """A crew drafts, and its report is far away."""
    village = planned(SLOW)
    village.say("anna", "WAZAA#29", DOCS)
    while not village.jobs:
        assert village.step()
    return village


def followed(course: Course | None = None) -> Village:
    """A section that follows its facts."""
    village = drafted(f"{DOCS} --auto-update", course)
    village.say("anna", "WAZAA#29", "/ecos approve")
    village.flow()
    return village


def redrafting() -> Village:
    """The facts of a section have changed, and a crew is at it."""
    village = followed(SLOW)
    village.act(acts.CloseIssue("anna", FLUENCE.repo, FLUENCE.number))
    while len(village.jobs) < 2:
        assert village.step()
    return village


def rest(village: Village) -> None:
    village.flow().wait(4 * Limits().redraft)
    village.flow()


GONE: dict[str, Callable[[Village], object]] = {
    "deleted": lambda village: village.act(acts.DeleteRepository("anna", FLUENCE.repo)),
    "hidden": lambda village: village.act(
        acts.ChangeVisibility("anna", FLUENCE.repo, Visibility.PRIVATE)
    ),
}


@pytest.mark.parametrize("how", GONE)
@pytest.mark.parametrize("dies", [False, True], ids=["the same leads", "another leads"])
def test_where_a_repository_goes_the_draft_that_knows_it_ends(how: str, dies: bool) -> None:
    village = underway()
    GONE[how](village)
    village.wait(5_000)
    if dies:
        village.die()
    village.flow()

    assert ended(village) == [Ending.FAILED]
    assert UNGROUNDED in village.said("WAZAA#29")[-1]
    assert len(village.jobs) == 1, "what may not be told any more is not told to a crew again"


@pytest.mark.parametrize("what", ["brief", "theory"])
def test_a_draft_that_breaks_us_ends_and_the_others_go_on(
    what: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    def breaks(*_: object) -> None:
        raise KeyError(29)

    village = planned()
    if what == "brief":
        monkeypatch.setattr(draft_runner, "brief", breaks)
    else:
        monkeypatch.setattr(theory, "section", breaks)
    village.say("anna", "WAZAA#29", DOCS)
    village.say("tom", "WAZAA#31", "/ecos help")
    village.flow()

    assert ended(village) == [Ending.FAILED]
    assert "the agents stopped before they had finished" in village.said("WAZAA#29")[-1]
    assert any("KeyError" in warning for warning in village.warnings)
    assert len(village.said("WAZAA#31")) == 1


@pytest.mark.long
def test_a_plan_with_much_work_in_emoji_is_drafted() -> None:
    words = "\N{GRINNING FACE}" * 250
    village = planned()
    for _ in range(180):
        village.open("anna", "DevTools", words, f"Part of gerivdb/WAZAA#29\n\n{words}")
    village.flow()
    village.say("anna", "WAZAA#29", DOCS)
    village.flow()

    assert len(proposals(village)) == 1


def test_who_says_stop_while_it_is_drafted_anew_is_heeded() -> None:
    village = redrafting()
    before = section(village)
    village.say("anna", "WAZAA#29", f"{DOCS} --stop")
    rest(village)

    assert section(village) == before
    village.act(acts.ReopenIssue("anna", FLUENCE.repo, FLUENCE.number))
    rest(village)
    assert len(village.jobs) == 2


def test_who_loses_the_right_while_it_is_drafted_anew_changes_nothing_any_more() -> None:
    village = redrafting()
    before = section(village)
    village.act(acts.SetRole("anna", WAZAA, "tom", Permission.ADMIN))
    village.act(acts.SetRole("tom", WAZAA, "anna", Permission.WRITE))
    rest(village)

    assert section(village) == before
    assert (
        "anna, who asked for it, no longer has maintain rights here" in village.said("WAZAA#29")[-1]
    )
    assert not OPEN.of(village.state)


def test_nobody_approves_that_something_is_missing_once_there_is_work() -> None:
    village = drafted()
    village.open("anna", "DevTools", "A theory of everything", "Part of gerivdb/WAZAA#29")
    village.flow()
    village.say("anna", "WAZAA#29", "/ecos approve")
    village.flow()

    assert ended(village) == [Ending.STALE]
    assert section(village) is None


def test_a_comment_that_goes_changes_nothing_that_a_draft_rests_on() -> None:
    village = followed()
    for nth in range(3):
        comment = village.say("stranger", "WAZAA#29", f"Hello {nth}")
        village.flow()
        village.act(acts.DeleteComment("stranger", comment))
        rest(village)

    assert len(village.jobs) == 1
