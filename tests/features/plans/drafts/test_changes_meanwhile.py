"""What happens to a draft when permissions, repositories, linked work or comments change in the meantime."""

from collections.abc import Callable
from copy import replace

import pytest

from bot.basics.vocabulary import Permission, RepoName, Visibility
from bot.features.plans.drafts.facts import DraftEndReason
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.plans.drafts.writers import draft_runner, theory_runner
from bot.lab.sandbox import acts
from bot.orchestrator.runtime.limits import ReplicaLimits
from tests.features.plans.drafts.drafts_harness import (
    DOCS,
    count_written_drafts,
    list_draft_endings,
    list_plan_proposals,
    read_theory_section,
    start_with_plan,
    start_with_proposal,
)
from tests.features.plans.drafts.model_harness import ScriptedModel
from tests.replica.harness import ReplicaHarness, parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

SLOW = SimulationSettings(drafting=120_000)
FLUENCE = parse_issue_name("FLUENCE#20")
WAZAA = RepoName("gerivdb", "WAZAA")
UNGROUNDED = "an issue that it had read was deleted or hidden meanwhile"


def underway() -> ReplicaHarness:
    """A crew drafts, and its report is far away."""
    harness = start_with_plan(SLOW)
    harness.comment("anna", "WAZAA#29", DOCS)
    while not harness.jobs:
        assert harness.step()
    return harness


def followed(course: SimulationSettings | None = None) -> ReplicaHarness:
    """A section that follows its facts."""
    harness = start_with_proposal(f"{DOCS} --auto-update", course)
    harness.comment("anna", "WAZAA#29", "/ecos approve")
    harness.run_until_idle()
    return harness


def redrafting() -> ReplicaHarness:
    """A model's section has new work, and a crew is at it."""
    harness = followed(replace(SLOW, crew=ScriptedModel()))
    harness.create_issue("anna", "DevTools", "A theory of everything", "Part of gerivdb/WAZAA#29")
    while len(harness.jobs) < 2:
        assert harness.step()
    return harness


def rest(harness: ReplicaHarness) -> None:
    harness.run_until_idle().wait(4 * ReplicaLimits().redraft)
    harness.run_until_idle()


GONE: dict[str, Callable[[ReplicaHarness], object]] = {
    "deleted": lambda harness: harness.act(acts.DeleteRepository("anna", FLUENCE.repo)),
    "hidden": lambda harness: harness.act(acts.ChangeVisibility("anna", FLUENCE.repo, Visibility.PRIVATE)),
}


@pytest.mark.parametrize("how", GONE)
@pytest.mark.parametrize("dies", [False, True], ids=["the same leads", "another leads"])
def test_running_draft_fails_when_a_cited_repository_is_deleted_or_made_private(how: str, dies: bool) -> None:
    harness = underway()
    GONE[how](harness)
    harness.wait(5_000)
    if dies:
        harness.crash_and_restart()
    harness.run_until_idle()

    assert list_draft_endings(harness) == [DraftEndReason.FAILED]
    assert UNGROUNDED in harness.list_reply_texts("WAZAA#29")[-1]
    assert len(harness.jobs) == 1, "what may not be told any more is not told to a crew again"


@pytest.mark.parametrize("what", ["brief", "theory"])
def test_exception_while_drafting_fails_the_draft_and_other_commands_still_run(
    what: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    def breaks(*_: object, **__: object) -> None:
        raise KeyError(29)

    harness = start_with_plan()
    if what == "brief":
        monkeypatch.setattr(draft_runner, "build_brief", breaks)
    else:
        monkeypatch.setattr(theory_runner, "render_item_results", breaks)
    harness.comment("anna", "WAZAA#29", DOCS)
    harness.comment("tom", "WAZAA#31", "/ecos help")
    harness.run_until_idle()

    assert list_draft_endings(harness) == [DraftEndReason.FAILED]
    assert "the agents stopped before they had finished" in harness.list_reply_texts("WAZAA#29")[-1]
    assert any("KeyError" in warning for warning in harness.warnings)
    assert len(harness.list_reply_texts("WAZAA#31")) == 1


@pytest.mark.long
def test_plan_with_many_long_emoji_titles_still_gets_a_proposal() -> None:
    words = "\N{GRINNING FACE}" * 250
    harness = start_with_plan()
    for _ in range(180):
        harness.create_issue("anna", "DevTools", words, f"Part of gerivdb/WAZAA#29\n\n{words}")
    harness.run_until_idle()
    harness.comment("anna", "WAZAA#29", DOCS)
    harness.run_until_idle()

    assert len(list_plan_proposals(harness)) == 1


def test_stop_command_during_a_redraft_leaves_the_section_unchanged() -> None:
    harness = redrafting()
    before = read_theory_section(harness)
    harness.comment("anna", "WAZAA#29", f"{DOCS} --stop")
    rest(harness)

    assert read_theory_section(harness) == before
    harness.act(acts.CloseIssue("anna", FLUENCE.repo, FLUENCE.number))
    rest(harness)
    assert read_theory_section(harness) == before
    assert len(harness.jobs) == 2


@pytest.mark.guard
def test_redraft_is_discarded_when_its_requester_loses_maintain_rights() -> None:
    harness = redrafting()
    before = read_theory_section(harness)
    harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.ADMIN))
    harness.act(acts.SetRole("tom", WAZAA, "anna", Permission.WRITE))
    rest(harness)

    assert read_theory_section(harness) == before
    assert "anna, who asked for it, no longer has maintain access here" in harness.list_reply_texts("WAZAA#29")[-1]
    assert not OPEN_DRAFTS.of(harness.state)


def test_draft_reporting_missing_work_becomes_stale_once_that_work_is_linked() -> None:
    harness = start_with_proposal()
    harness.create_issue("anna", "DevTools", "A theory of everything", "Part of gerivdb/WAZAA#29")
    harness.run_until_idle()
    harness.comment("anna", "WAZAA#29", "/ecos approve")
    harness.run_until_idle()

    assert list_draft_endings(harness) == [DraftEndReason.STALE]
    assert read_theory_section(harness) is None


@pytest.mark.long
def test_deleting_an_unrelated_comment_does_not_trigger_a_redraft() -> None:
    harness = followed()
    for nth in range(3):
        comment = harness.comment("stranger", "WAZAA#29", f"Hello {nth}")
        harness.run_until_idle()
        harness.act(acts.DeleteComment("stranger", comment))
        rest(harness)

    assert count_written_drafts(harness) == 1
