"""The home page: what needs a person's attention, and the order of the plans."""

import re
from copy import replace
from typing import Any

import pytest

from bot.basics.vocabulary import Language
from bot.dashboard.home import needs
from bot.dashboard.render import get_template_environment
from bot.features.oversight.awareness.signal import AwarenessRuleId
from bot.lab.sandbox import acts
from bot.record.draft import DraftPurpose
from bot.runner_api import agent_tools as tools
from tests.dashboard.visitor import Visitor, parse_form_fields
from tests.features.agents.claims.harness import AGENTS, AgentHarness
from tests.properties.all_pages import populate_agent_runs
from tests.replica.harness import build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

PLAN = "WAZAA#29"
WAZAA = parse_issue_name(PLAN).repo


def names(rows: list[Any]) -> list[str]:
    return [row["item"]["name"] for row in rows]


def ask(harness: AgentHarness, item: str, question: str) -> None:
    claim: Any = harness.call("ada", tools.Claim(item))
    harness.call("ada", tools.Ask(item, question, claim["token"]))


def test_french_home_page_lists_questions_reviews_drafts_and_dropped_dependencies(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    harness = AgentHarness(replace(build_test_policy(language="fr"), agents=AGENTS))
    harness.act(acts.OpenPull("anna", WAZAA, "Newer, but later", "Depends on #30"))
    harness.act(acts.OpenPull("anna", WAZAA, "Left behind", ""))
    harness.act(acts.OpenPull("anna", WAZAA, "Given up", ""))
    harness.edit_body("anna", "WAZAA#33", "Depends on #34")
    harness.act_and_settle(acts.CloseIssue, "anna", "WAZAA#34")
    harness.comment_and_settle("anna", "WAZAA#31", "Part of #29")
    ask(harness, "WAZAA#31", "Tabs or <spaces>?")
    harness.comment_and_settle("anna", PLAN, "/ecos docs --summary")
    visitor = Visitor(harness)
    page, html = visitor.json("/"), visitor.html("/")

    assert names(page["questions"]["rows"]) == ["WAZAA#31"]
    assert names(page["reviews"]["rows"]) == ["WAZAA#30", "WAZAA#32"]
    assert names(page["drafts"]["rows"]) == [PLAN]
    assert names(page["dropped"]["rows"]) == ["WAZAA#33"]
    assert f'"/drafts/{page["drafts"]["rows"][0]["draft"]}"' in Visitor(harness, "anna").html("/")
    assert "Tabs or &lt;spaces&gt;?" in html
    assert re.search("WAZAA#34.*abandonné", html)
    assert re.search("WAZAA#34.*dropped", page["dropped"]["rows"][0]["text"])

    monkeypatch.setattr(needs, "MAX_ROWS_PER_GROUP", 1)
    harness.comment_and_settle("anna", "WAZAA#31", "Spaces.")
    page = visitor.json("/")
    assert page["questions"]["total"] == 0
    assert (names(page["reviews"]["rows"]), page["reviews"]["total"]) == (["WAZAA#30"], 2)


def test_home_page_lists_a_pull_request_only_while_awaiting_review_or_merge() -> None:
    harness = AgentHarness()

    def listed() -> list[bool]:
        harness.settle()
        return [row["approved"] for row in Visitor(harness).json("/")["reviews"]["rows"][:-1]]

    harness.act(acts.OpenPull("tom", WAZAA, "Not yet", draft=True))
    assert listed() == []
    harness.act(acts.MarkReady("tom", WAZAA, 32))
    assert listed() == [False]
    harness.act(acts.Review("anna", WAZAA, 32, "Fine", verdict="approved"))
    assert listed() == [True]
    assert 'href="/review/gerivdb/WAZAA/32">Review<' in Visitor(harness, "anna").html("/")
    harness.act(acts.Review("anna", WAZAA, 32, "But", verdict="changes_requested"))
    assert listed() == []
    harness.act(acts.Push("tom", WAZAA, 32, {"a": "b"}))
    assert listed() == [False]


def test_home_page_shows_working_agents_and_accepts_an_answer_to_their_question() -> None:
    harness = AgentHarness()
    harness.call("ada", tools.Claim("WAZAA#31"))
    harness.comment_and_settle("anna", "FLUENCE#20", "/ecos claim")
    populate_agent_runs(harness, "Which port?")
    anna, guest = Visitor(harness, "anna"), Visitor(harness)

    page = guest.json("/")
    assert (len(page["running"]), names(page["claims"]["rows"])) == (1, ["WAZAA#31"])
    assert "$0.25" in anna.html("/")
    assert "$0.25" not in guest.html("/")
    assert "Answer on GitHub" in guest.html("/")

    form = parse_form_fields(anna.html("/"), "/actions/answer")
    assert anna.post("/actions/answer", text="8040", **form).status_code == 303
    assert anna.json("/")["questions"] == {"rows": [], "total": 0}


@pytest.mark.long
def test_home_page_lists_a_manual_step_among_the_needs() -> None:
    harness = AgentHarness()
    harness.act_and_settle(acts.AddLabel, "anna", "WAZAA#31", "manual-step")
    visitor = Visitor(harness)

    assert names(visitor.json("/")["obstacles"]["rows"]) == ["WAZAA#31"]
    assert "Manual task" in visitor.html("/")


def test_plan_without_startable_work_is_listed_as_stuck() -> None:
    harness = AgentHarness()
    plan = harness.create_issue("anna", "WAZAA", "Second plan")
    part = harness.create_issue("anna", "WAZAA", "Part", f"Part of {plan}")
    harness.comment_and_settle("anna", plan, "/ecos track")
    harness.comment_and_settle("anna", "WAZAA#31", "Part of #29")
    assert "nothing can start" not in Visitor(harness).html("/")

    ask(harness, part, "How?")
    risks = {row["item"]["name"]: row["risk"] for row in Visitor(harness).json("/")["masters"]}
    assert risks == {plan: "stuck", "WAZAA#29": None}
    assert "nothing can start" in Visitor(harness).html("/")


def test_each_warning_kind_and_draft_purpose_has_a_unique_display_label() -> None:
    signals, ui = (
        vars(get_template_environment(Language.FRENCH).get_template(name).module)
        for name in ("signals.html", "macros.html")
    )
    words = [*map(signals["label"], AwarenessRuleId), *map(ui["purpose"], DraftPurpose)]
    assert all(re.match("[A-ZÀÉ]", label) for label in words)
    assert len({*words}) == len(words)
