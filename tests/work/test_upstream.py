"""Dependencies in public repositories of other owners."""

import pytest

from bot.basics.vocabulary import HOUR, RepoName, Visibility
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.orchestrator.inputs import upstream
from bot.runner_api import agent_tools as tools
from tests.work.gate import GateHarness

pytestmark = pytest.mark.slow


def asked(gate: GateHarness) -> list[Requested]:
    return [record for record in gate.world.journal if isinstance(record, Requested) and "/far/" in record.path]


def test_upstream_blocker_is_polled_hourly_with_get_requests_only() -> None:
    gate = GateHarness()
    gate.comment_and_settle("anna", "WAZAA#31", "This is blocked on far/lib#2")
    assert gate.list_labels("WAZAA#31") == ["blocked"]
    context = gate.call("ada", tools.Context("WAZAA#31"))
    assert [(blocker["item"], blocker["title"]) for blocker in context["blockers"]] == [("far/lib#2", None)]

    applied = gate.state.applied_index
    gate.wait(HOUR)
    assert not any(committed.entry.key.startswith("look") for committed in gate.history.read(applied))
    gate.act_and_settle(acts.CloseIssue, "anna", "far/lib#2")
    assert gate.list_labels("WAZAA#31") == ["blocked"]
    gate.wait(HOUR)

    assert gate.list_labels("WAZAA#31") == []
    assert {request.method for request in asked(gate)} == {"GET"}
    gate.act_and_settle(acts.CloseIssue, "anna", "WAZAA#31")
    count = len(asked(gate))
    gate.wait(HOUR)
    assert len(asked(gate)) == count


def test_upstream_issue_is_fetched_only_if_an_open_issue_depends_on_it() -> None:
    gate = GateHarness()
    gate.comment_and_settle("anna", "WAZAA#31", "See far/lib#2. Part of far/lib#3. Blocks far/lib#4.")
    gate.act_and_settle(acts.CloseIssue, "anna", "WAZAA#31")
    gate.comment_and_settle("anna", "WAZAA#31", "Blocked by far/lib#5")
    assert not asked(gate)

    gate.act_and_settle(acts.ReopenIssue, "anna", "WAZAA#31")

    assert gate.list_links() == {("WAZAA#31", "depends-on", "lib#5")}


def test_upstream_dependencies_per_text_are_capped_with_separate_limit_for_outsiders() -> None:
    gate = GateHarness()
    text = "Depends-On: " + ", ".join(f"far/lib#{number}" for number in range(2, 31))
    pull = gate.pull(text, by="stranger", fork=True)
    assert len([*upstream.list_followed_items(gate.state)]) == upstream.MAX_ITEMS_PER_OUTSIDER_TEXT
    assert "over the limit of upstream items" in gate.summary(pull)
    gate.pull(text)
    assert (
        len([*upstream.list_followed_items(gate.state)])
        == upstream.MAX_ITEMS_PER_OUTSIDER_TEXT + upstream.MAX_NEW_ITEMS_PER_TEXT
    )


def test_upstream_repository_turning_private_hides_title_and_keeps_gate_failing() -> None:
    gate = GateHarness()
    by_text, by_command = gate.pull("Needs far/lib#1"), gate.pull()
    gate.comment_and_settle("anna", "WAZAA#31", "Blocked by far/lib#1")
    closing = gate.pull("Closes #31")
    gate.comment_and_settle("anna", by_command, "/ecos link far/lib#1 as depends-on")
    assert "(https://redirect.github.com/far/lib/issues/1) Faster parser: open upstream" in gate.summary(by_command)

    gate.act(acts.ChangeVisibility("anna", RepoName("far", "lib"), Visibility.PRIVATE))
    gate.wait(HOUR)

    for pull in (by_text, by_command, closing):
        assert not gate.passes(pull)
        assert "Faster" not in gate.summary(pull)
