"""What becomes of a draft while rights, repositories, work and words change around it."""

from collections.abc import Callable

import pytest

from bot.features.drafts.facts import Ending
from bot.features.drafts.table import OPEN_DRAFTS
from bot.features.drafts.writers import draft_runner, theory
from bot.lab.sandbox import acts
from bot.orchestrator.runtime.limits import Limits
from bot.vocabulary import Permission, RepoName, Visibility
from tests.features.drafts.test_drafts import DOCS, drafted, ended, planned, proposals, section
from tests.replica.harness import ReplicaHarness, place
from tests.replica.virtual import Course

SLOW = Course(drafting=120_000)
FLUENCE = place("FLUENCE#20")
WAZAA = RepoName("gerivdb", "WAZAA")
UNGROUNDED = "the issues it was based on no longer exist"


def underway() -> ReplicaHarness:
    """A crew drafts, and its report is far away."""
    harness = planned(SLOW)
    harness.say("anna", "WAZAA#29", DOCS)
    while not harness.jobs:
        assert harness.step()
    return harness


def followed(course: Course | None = None) -> ReplicaHarness:
    """A section that follows its facts."""
    harness = drafted(f"{DOCS} --auto-update", course)
    harness.say("anna", "WAZAA#29", "/ecos approve")
    harness.flow()
    return harness


def redrafting() -> ReplicaHarness:
    """The facts of a section have changed, and a crew is at it."""
    harness = followed(SLOW)
    harness.act(acts.CloseIssue("anna", FLUENCE.repo, FLUENCE.number))
    while len(harness.jobs) < 2:
        assert harness.step()
    return harness


def rest(harness: ReplicaHarness) -> None:
    harness.flow().wait(4 * Limits().redraft)
    harness.flow()


GONE: dict[str, Callable[[ReplicaHarness], object]] = {
    "deleted": lambda harness: harness.act(acts.DeleteRepository("anna", FLUENCE.repo)),
    "hidden": lambda harness: harness.act(
        acts.ChangeVisibility("anna", FLUENCE.repo, Visibility.PRIVATE)
    ),
}


@pytest.mark.parametrize("how", GONE)
@pytest.mark.parametrize("dies", [False, True], ids=["the same leads", "another leads"])
def test_where_a_repository_goes_the_draft_that_knows_it_ends(how: str, dies: bool) -> None:
    harness = underway()
    GONE[how](harness)
    harness.wait(5_000)
    if dies:
        harness.die()
    harness.flow()

    assert ended(harness) == [Ending.FAILED]
    assert UNGROUNDED in harness.said("WAZAA#29")[-1]
    assert len(harness.jobs) == 1, "what may not be told any more is not told to a crew again"


@pytest.mark.parametrize("what", ["brief", "theory"])
def test_a_draft_that_breaks_us_ends_and_the_others_go_on(
    what: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    def breaks(*_: object) -> None:
        raise KeyError(29)

    harness = planned()
    if what == "brief":
        monkeypatch.setattr(draft_runner, "build_brief", breaks)
    else:
        monkeypatch.setattr(theory, "render_comparison_section", breaks)
    harness.say("anna", "WAZAA#29", DOCS)
    harness.say("tom", "WAZAA#31", "/ecos help")
    harness.flow()

    assert ended(harness) == [Ending.FAILED]
    assert "the agents stopped before they had finished" in harness.said("WAZAA#29")[-1]
    assert any("KeyError" in warning for warning in harness.warnings)
    assert len(harness.said("WAZAA#31")) == 1


@pytest.mark.long
def test_a_plan_with_much_work_in_emoji_is_drafted() -> None:
    words = "\N{GRINNING FACE}" * 250
    harness = planned()
    for _ in range(180):
        harness.open("anna", "DevTools", words, f"Part of gerivdb/WAZAA#29\n\n{words}")
    harness.flow()
    harness.say("anna", "WAZAA#29", DOCS)
    harness.flow()

    assert len(proposals(harness)) == 1


def test_who_says_stop_while_it_is_drafted_anew_is_heeded() -> None:
    harness = redrafting()
    before = section(harness)
    harness.say("anna", "WAZAA#29", f"{DOCS} --stop")
    rest(harness)

    assert section(harness) == before
    harness.act(acts.ReopenIssue("anna", FLUENCE.repo, FLUENCE.number))
    rest(harness)
    assert len(harness.jobs) == 2


def test_who_loses_the_right_while_it_is_drafted_anew_changes_nothing_any_more() -> None:
    harness = redrafting()
    before = section(harness)
    harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.ADMIN))
    harness.act(acts.SetRole("tom", WAZAA, "anna", Permission.WRITE))
    rest(harness)

    assert section(harness) == before
    assert (
        "anna, who asked for it, no longer has maintain rights here" in harness.said("WAZAA#29")[-1]
    )
    assert not OPEN_DRAFTS.of(harness.state)


def test_nobody_approves_that_something_is_missing_once_there_is_work() -> None:
    harness = drafted()
    harness.open("anna", "DevTools", "A theory of everything", "Part of gerivdb/WAZAA#29")
    harness.flow()
    harness.say("anna", "WAZAA#29", "/ecos approve")
    harness.flow()

    assert ended(harness) == [Ending.STALE]
    assert section(harness) is None


def test_a_comment_that_goes_changes_nothing_that_a_draft_rests_on() -> None:
    harness = followed()
    for nth in range(3):
        comment = harness.say("stranger", "WAZAA#29", f"Hello {nth}")
        harness.flow()
        harness.act(acts.DeleteComment("stranger", comment))
        rest(harness)

    assert len(harness.jobs) == 1
