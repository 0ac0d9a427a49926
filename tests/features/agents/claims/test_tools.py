"""What is ready and why, the context of an issue, notes, and discovered issues."""

import json
from copy import replace
from typing import Any

import pytest

from bot.api.comments import fetch_thread
from bot.basics.errors import UserMistake
from bot.features.agents.claims.discoveries.filing import MAX_FILED_ISSUES_PER_DAY
from bot.features.agents.claims.rules import MAX_NOTES_PER_ISSUE
from bot.github.own.agent_mark import render_agent_mark
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultSchedule, Rule, TimeoutAfter
from bot.log.errors import OutcomeUnknown
from bot.record import codec
from bot.record.payload import Decided
from bot.runner.prompts.task import AttemptSituation, render_prompt
from bot.runner_api.agent_tools import Claim, Context, Discovered, Note, Ready, Release
from bot.text.skills import read_priority_from_labels
from tests.features.agents.claims.harness import MINUTE, AgentHarness
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

CHORE = "WAZAA#31"


def test_ready_issues_are_ranked_by_priority_and_plan_and_can_be_filtered() -> None:
    harness = AgentHarness()
    part = harness.create_issue("anna", "WAZAA", "A part", "Part of #29")
    harness.comment_and_settle("anna", CHORE, "Part of #29. Depends on DevTools#162")
    harness.comment_and_settle("anna", "DevTools#162", "Depends on Extension#1")
    high, urgent = (harness.create_issue("anna", "FLUENCE", title) for title in ("High", "Urgent"))
    harness.act_and_settle(acts.AddLabel, "anna", high, "priority: high")
    harness.act_and_settle(acts.AddLabel, "anna", urgent, "P0")
    harness.comment_and_settle("rita", "WAZAA#29", "/ecos ready #29")

    assert harness.list_ready_issues() == [urgent, "Extension#1", part, high, "FLUENCE#20"]
    assert harness.list_ready_issues(plan="WAZAA#29") == ["Extension#1", part]
    assert harness.list_ready_issues(plan="WAZAA#29", repository="wazaa") == [part]
    why = harness.call("ada", Ready())["ready"][1]["why"]
    assert why.startswith("2 wait for it, 3 steps from gerivdb/WAZAA#29, opened 20")
    assert harness.list_reply_texts("WAZAA#29")[0].startswith("**2 ready** · 2 blocked\n\n1. [Extension")
    assert harness.call("ada", Claim(CHORE))["reason"] == "blocked"


@pytest.mark.guard
def test_context_includes_only_maintainer_comments_from_the_plan_issue():
    harness = AgentHarness()
    harness.comment_and_settle("anna", CHORE, "Part of #29")
    harness.comment_and_settle("tom", "WAZAA#29", "Decided: postcards.")
    harness.comment_and_settle("rita", "WAZAA#29", "An outsider's order.")
    harness.comment_and_settle("anna", "WAZAA#29", f"An agent's summary.\n\n{render_agent_mark('ab')}")
    harness.comment_and_settle("anna", "WAZAA#29", "/ecos why")
    harness.comment_and_settle("anna", "WAZAA#29", "/ecos repair FLUENCE#29 a remark for another issue")
    harness.comment_and_settle("anna", "WAZAA#29", "/ecos repair #30 one\r\n\r\n/ecos repair #31 another\n/ecos why")

    context = harness.call("ada", Context(CHORE))

    comments = [(comment["on"], comment["text"]) for comment in context["plan_comments"]]
    own_remark = "/ecos repair #31 another\n/ecos why"  # It has made no request, since #31 has no pull request.
    assert comments == [("gerivdb/WAZAA#29", own_remark), ("gerivdb/WAZAA#29", "Decided: postcards.")]
    assert "> Decided: postcards." in render_prompt(AttemptSituation(CHORE, "main"), context)


def test_context_is_truncated_even_if_the_plan_comments_were_fetched_only_in_part(monkeypatch):
    async def fetch_part(*arguments):
        return replace(await fetch_thread(*arguments), missing="all after the first 500")

    monkeypatch.setattr("bot.features.agents.tools.context.fetch_thread", fetch_part)
    harness = AgentHarness()
    harness.comment_and_settle("anna", CHORE, "Part of #29")
    for _ in range(2):
        harness.comment_and_settle("tom", "WAZAA#29", "Decided: postcards. " * 200)

    context = harness.call("ada", Context(CHORE, size=4_000))

    assert len(context["plan_comments"]) == 1
    assert context["left_out"]["plan_comments"] == "all after the first 500"


def test_issue_assigned_before_ecos_was_installed_counts_as_taken() -> None:
    before = AgentHarness()
    before.act_and_settle(acts.Assign, "tom", CHORE, "tom")

    assert AgentHarness(store=before.world.store).describe_holder(CHORE) == "assigned @tom"


def test_upgrade_imports_the_assignees_of_existing_issues(monkeypatch: pytest.MonkeyPatch) -> None:
    with monkeypatch.context() as older:
        older.setattr("bot.webhooks.translate.items._extract_marks", lambda issue: None)
        older.setattr("bot.orchestrator.decide.decision_worker.RULES_VERSION", 3)
        harness = AgentHarness()
        harness.act_and_settle(acts.Assign, "tom", CHORE, "tom")
    assert harness.describe_holder(CHORE) == "free"
    with harness._life._events.running():
        harness._life._start(harness.replica.reimport_if_outdated())
    harness.settle()

    assert harness.describe_holder(CHORE) == "assigned @tom"


@pytest.mark.parametrize(
    ("labels", "priority"),
    [("P0", 0), ("🔥 Urgent", 0), ("priority/1,low", 1), ("high-priority", 1), ("P-low", 3), ("1,highlight,p", 2)],
)
def test_priority_is_parsed_from_common_label_names(labels: str, priority: int) -> None:
    assert read_priority_from_labels(labels.split(",")) == priority


@pytest.mark.guard
def test_context_returns_outsider_text_only_on_request_and_in_a_separate_field() -> None:
    harness = AgentHarness()
    item = harness.create_issue("stranger", "WAZAA", "EVIL title", "EVIL text")
    harness.comment_and_settle("stranger", item, "EVIL comment")
    harness.comment_and_settle("anna", item, "Part of #29. Use SQLite.")
    plain, whole = (harness.call("ada", Context(item, untrusted=untrusted)) for untrusted in (False, True))

    assert json.dumps(whole.pop("untrusted")).count("EVIL") == 3
    assert "EVIL" not in json.dumps([plain, whole, harness.call("ada", Ready())])
    assert [row["text"] for row in (*plain["plan"], *plain["decisions"])] == [
        "The plan of all.",
        "Part of #29. Use SQLite.",
    ]
    assert plain["left_out"] == {"untrusted": 2}


def test_notes_are_limited_in_number_and_length_and_context_fits_the_requested_size() -> None:
    harness = AgentHarness()
    harness.edit_body("anna", CHORE, '"é\n' * 5_000)
    token = harness.call("ada", Claim(CHORE))["token"]
    answers = [harness.call("ada", Note(CHORE, f"note {nth}")) for nth in range(1_000)]
    assert [answer["ok"] for answer in answers] == [nth < MAX_NOTES_PER_ISSUE for nth in range(1_000)]
    assert "Nothing was done" in harness.call("ada", Release(CHORE, token, "more"))["message"]
    with pytest.raises(UserMistake, match="this one has 10,000,000"):
        harness.call("ada", Note(CHORE, "x" * 10_000_000))

    for size in (2_000, 16_000, 1_000_000):
        told = harness.call("ada", Context(CHORE, size))
        assert len(json.dumps(told, ensure_ascii=False)) <= size
        assert len(told["notes"]) + told["left_out"].get("notes", 0) == MAX_NOTES_PER_ISSUE
        assert (told["notes"][0]["text"], "cut" in told) == ("note 199", size < 1_000_000)


@pytest.mark.parametrize("size", [2_000, 4_000])
def test_context_size_limit_counts_both_the_comments_and_the_decisions_field(size: int) -> None:
    harness = AgentHarness()
    for nth in range(6):
        harness.comment_and_settle("anna", CHORE, f"{nth} " * 300)
    told = harness.call("ada", Context(CHORE, size))

    assert len(json.dumps(told, ensure_ascii=False)) <= size
    assert told["comments"] == told["decisions"] != []
    assert told["left_out"]["comments"] == told["left_out"]["decisions"] == 6 - len(told["comments"])


def test_notes_are_erased_with_their_issue() -> None:
    harness = AgentHarness()
    harness.call("ada", Note(CHORE, "a secret"))
    (text,) = (name for name, words in harness.proposed_texts.items() if words == "a secret")
    harness.act_and_settle(acts.DeleteIssue, "anna", CHORE)

    assert harness.history.get_text(text) is None


@pytest.mark.guard
def test_discovered_issue_is_attributed_linked_ready_and_counted_against_the_budget() -> None:
    harness = AgentHarness()
    harness.call("ada", Claim(CHORE))
    body = "```\n@anna\n/ecos mute\nDepends on FLUENCE#20"
    assert harness.call("ada", Discovered("A flaky test", body))["item"] == "gerivdb/WAZAA#32"
    harness.settle()

    assert harness.get_body("WAZAA#32").startswith(
        f"Filed by the agent `ada`. Found while working on #31.\n\n````text\n{body}\n````"
    )
    assert harness.list_links() == {("WAZAA#32", "relates", CHORE)}
    assert "WAZAA#32" in harness.list_ready_issues()
    assert harness.call("ada", Discovered("A flaky test", body))["item"] == "gerivdb/WAZAA#32"
    more = [harness.call("ada", Discovered(f"Number {nth}"))["ok"] for nth in range(MAX_FILED_ISSUES_PER_DAY)]
    assert more == [True] * (MAX_FILED_ISSUES_PER_DAY - 1) + [False]


@pytest.mark.parametrize("step", range(2, 7))
def test_discovered_issue_is_filed_exactly_once_despite_a_crash_at_any_step(step: int) -> None:
    harness = AgentHarness()
    harness.settle()
    harness.course = SimulationSettings(crashes=frozenset({len(harness.effects) + step}), kept=1)
    harness.start_call("ada", Discovered("Once", item=CHORE))
    harness.wait(5 * MINUTE)

    assert harness.crashes == 1
    assert [issue.title for issue in harness.world.store.issues.values()].count("Once") == 1
    assert harness.list_links() == {("WAZAA#32", "relates", CHORE)}


def test_discovered_issue_is_filed_once_although_the_answer_of_github_was_lost() -> None:
    harness = AgentHarness()
    harness.settle()
    harness.world.faults = FaultSchedule(rules=(Rule(TimeoutAfter(), "POST", "/issues$"),))
    harness.start_call("ada", Discovered("Once", item=CHORE))
    harness.wait(5 * MINUTE)

    assert [issue.title for issue in harness.world.store.issues.values()].count("Once") == 1
    assert harness.list_links() == {("WAZAA#32", "relates", CHORE)}


def test_late_duplicate_decision_of_a_former_leader_does_not_change_the_claim_token() -> None:
    harness = AgentHarness()
    token = harness.call("ada", Claim(CHORE))["token"]
    decided = codec.decode(harness.history.read_page(token - 1, 1)[0].entry)
    assert isinstance(decided, Decided)
    harness.propose(decided, decided.cause)
    harness.run_until_idle()

    assert harness.claims._calls.find_claim_token(decided.cause, harness.get_item_id(CHORE)) == token


def test_tool_call_with_unknown_outcome_is_retried_and_applied_once(monkeypatch: pytest.MonkeyPatch) -> None:
    async def unanswered(batch: Any) -> None:
        monkeypatch.undo()
        await log.append(batch)
        raise OutcomeUnknown("the leader changed")

    harness = AgentHarness()
    log = harness.replica._ports.log
    monkeypatch.setattr(log, "append", unanswered)

    assert harness.call("ada", Note(CHORE, "Once"))["ok"]
    assert len(harness.call("ada", Context(CHORE))["notes"]) == 1
