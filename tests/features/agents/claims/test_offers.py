"""Skills, capacity and offers, on virtual time."""

from copy import replace
from typing import Any

import pytest

from bot.api.arguments import NameArguments
from bot.basics.errors import Misconfigured, UserMistake
from bot.basics.vocabulary import DAY, HOUR
from bot.cli.agents.crewai import _render_team
from bot.config.policy import compute_policy_hash
from bot.features.agents.claims.offers import APPLIED_ASSIGNMENTS, OFFERS
from bot.features.agents.teams.fit import validate_and_sort_input
from bot.features.agents.teams.model import AssignableTask, AssignTasks, FormTeam, ProfileChange, TeamCriteria
from bot.lab.sandbox import acts
from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.record.policy import Policy
from bot.record.snapshots import Marks
from bot.runner_api import agent_tools as tools
from tests.features.agents.claims.harness import AGENT_REPOS, AgentHarness
from tests.replica.harness import build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

CHORE, NET, CI, BOARD, ECO = "WAZAA#31", "FLUENCE#20", "DevTools#162", "Extension#1", "ECOYSTEM#236"
LABELS = {CHORE: "Docs", NET: "area/net", CI: "skill: Rust", BOARD: "python", ECO: "hush-hush"}
APPLY = AssignTasks(apply=True)
WHERE = {"repositories": [*map(str, AGENT_REPOS)]}
ADA, BOB = WHERE | {"skills": ["python"]}, WHERE | {"skills": {"net": "4", "python": "2"}}
TEAM = build_test_policy(agents={"ada": ADA, "bob": BOB}, people={"Tom": {"skills": ["docs"]}})


@pytest.fixture
def harness() -> AgentHarness:
    harness = AgentHarness(TEAM)
    for item, label in LABELS.items():
        harness.act(acts.AddLabel("anna", parse_issue_name(item).repo, parse_issue_name(item).number, label))
    harness.comment_and_settle("anna", CHORE, "Part of #29")
    return harness


def list_offers(harness: AgentHarness) -> dict[str, str]:
    harness.run(harness.staffing.update_offers())
    return {harness.format_issue_name(item): offer.worker for item, offer in OFFERS.of(harness.state).items()}


def read_offer_events(harness: AgentHarness, agent: str) -> list[str]:
    return [event["offer"] for event in harness.call(agent, tools.Inbox())["events"]]


def test_issues_are_assigned_only_to_workers_with_access_skills_and_capacity(harness: AgentHarness) -> None:
    found = harness.request_staffing(AssignTasks())
    left = {row["item"]: (row["reason"], row["skills"]) for row in found["unassigned"]}

    assert {row["worker"]: row["fit"] for row in found["assigned"]} == {"@tom": 1, "bob": 0.8, "ada": 1}
    assert left[f"gerivdb/{CI}"] == ("no-skill", ["rust"])
    assert left[f"gerivdb/{ECO}"] == ("no-capacity", [])
    assert left["gerivdb/Inner#3"] == ("no-access", [])
    assert not list_offers(harness)
    assert not any(b"hush" in committed.entry.payload for committed in harness.history.read())


def test_confirmed_links_lower_the_communication_cost_of_a_team(harness: AgentHarness) -> None:
    apart = harness.request_staffing(FormTeam(TeamCriteria(size=3)))
    harness.comment_and_settle("stranger", NET, f"Uses {BOARD}")
    assert harness.request_staffing(FormTeam(TeamCriteria(size=3))) == apart
    harness.comment_and_settle("anna", NET, f"Uses {BOARD}")

    assert harness.request_staffing(FormTeam(TeamCriteria(size=3)))["communication"] < apart["communication"]
    assert (apart["covered"], apart["missing"]) == (["docs", "net", "python"], ["rust"])


def test_offered_issues_are_ranked_first_but_other_agents_can_still_claim_them(harness: AgentHarness) -> None:
    harness.request_staffing(APPLY)
    logged = harness.state.applied_index
    harness.request_staffing(APPLY)
    assert harness.state.applied_index == logged
    assert list_offers(harness) == {CHORE: "@tom", NET: "bob", BOARD: "ada"}
    assert harness.list_ready_issues("ada")[0] == BOARD
    assert harness.call("ada", tools.Inbox())["offers"][0]["item"] == f"gerivdb/{BOARD}"
    harness.act_and_settle(acts.AddLabel, "anna", CI, "P0")
    harness.comment_and_settle("tom", ECO, "/ecos ready")
    assert "offered to `@tom`" in harness.list_reply_texts(ECO)[-1].partition("\n2. ")[0]

    taken = [harness.call("ada", tools.Next())["item"] for _ in range(4)]

    assert taken == [f"gerivdb/{issue}" for issue in (BOARD, CI, CHORE, NET)]
    assert (list_offers(harness), read_offer_events(harness, "ada"), read_offer_events(harness, "bob")) == (
        {},
        [],
        ["made", "taken"],
    )
    outcomes = {decision.outcome for decision in replay_decisions(harness.history.read(), harness.history.get_text)}
    assert ReplayOutcome.DIFFERS not in outcomes


@pytest.mark.parametrize(
    ("end", "act"),
    [
        ("taken", (acts.Assign, "anna", NET, "anna")),
        ("closed", (acts.CloseIssue, "anna", NET)),
        ("blocked", (acts.Comment, "anna", NET, f"Depends on {CI}")),
    ],
)
def test_offer_ends_when_its_issue_is_taken_closed_or_blocked(harness: AgentHarness, end: str, act: Any) -> None:
    harness.request_staffing(APPLY)
    harness.act_and_settle(*act)

    assert {*list_offers(harness)} == {CHORE, BOARD}
    assert read_offer_events(harness, "bob") == ["made", end]


def test_offers_expire_after_a_day_and_are_no_longer_recomputed(harness: AgentHarness) -> None:
    harness.request_staffing(APPLY)
    harness.wait(DAY)
    harness.request_staffing(ProfileChange("bob", capacity="5"))

    assert (list_offers(harness), read_offer_events(harness, "bob")) == ({}, ["made", "expired"])
    assert not APPLIED_ASSIGNMENTS.of(harness.state)


def test_profile_changes_recompute_offers_but_keep_claims(harness: AgentHarness) -> None:
    harness.request_staffing(APPLY)
    harness.call("bob", tools.Next())
    harness.request_staffing(ProfileChange("ada", ("rust",)))
    assert list_offers(harness) == {CHORE: "@tom", CI: "ada"}
    harness.request_staffing(NameArguments("ada"))
    assert list_offers(harness) == {CHORE: "@tom", BOARD: "ada"}

    harness.policy = build_test_policy(agents={"bob": BOB | {"capacity": "2", "skills": ["python", "docs=1"]}})
    harness.act_and_settle(acts.CloseIssue, "anna", CHORE)
    harness.crash_and_restart()
    harness.settle()

    assert (list_offers(harness), harness.describe_holder(NET)) == ({BOARD: "bob"}, "claimed bob")


def test_earlier_offers_for_other_issues_are_kept_and_use_up_capacity(harness: AgentHarness) -> None:
    harness.request_staffing(replace(APPLY, issue=ECO))
    harness.request_staffing(replace(APPLY, issue="WAZAA#29"))
    assert list_offers(harness) == {ECO: "@tom"}
    assert harness.request_staffing(FormTeam(issue="WAZAA#29"))["covered"] == ["docs"]
    harness.request_staffing(ProfileChange("@tom", capacity="2"))
    assert list_offers(harness) == {ECO: "@tom", CHORE: "@tom"}


def test_adding_skills_keeps_user_consent_and_the_hash_of_policies_without_skills() -> None:
    harness = AgentHarness(build_test_policy(agents={"toms": {"as": "tom"}}))
    assert "tom has to comment" in harness.request_staffing(APPLY)["unavailable"]["toms"]
    harness.comment_and_settle("tom", CHORE, "/ecos agent toms")
    token = harness.call("toms", tools.Claim(CHORE))["token"]
    harness.policy = build_test_policy(agents={"toms": {"as": "tom", "skills": ["docs"]}})
    harness.crash_and_restart()
    harness.settle()

    assert harness.request_staffing(ProfileChange("toms", capacity="0")).skills == (("docs", 5),)
    assert harness.call("toms", tools.Claim(CHORE, token=token))["ok"]
    assert compute_policy_hash(Policy(("a",))).startswith("198f410302484ed6")


def test_upgrade_imports_skill_labels_of_existing_issues(monkeypatch: pytest.MonkeyPatch) -> None:
    before = AgentHarness()
    before.act_and_settle(acts.AddLabel, "anna", CHORE, "docs")
    with monkeypatch.context() as older:
        older.setattr("bot.github.objects.IssueWithLabels.extract_marks", lambda issue: Marks())
        older.setattr("bot.orchestrator.decide.decision_worker.RULES_VERSION", 5)
        harness = AgentHarness(TEAM, store=before.world.store)
    assert harness.request_staffing(FormTeam())["covered"] == []
    harness.run(harness.replica.reimport_if_outdated())
    harness.settle()

    assert harness.request_staffing(FormTeam())["covered"] == ["docs"]


def test_profile_change_for_an_invalid_worker_name_is_refused(harness: AgentHarness) -> None:
    for name, words in (("tom", "write @LOGIN"), ("@nobody", "no user"), ("@a/b", "no person")):
        with pytest.raises(UserMistake, match=words):
            harness.request_staffing(ProfileChange(name))


@pytest.mark.parametrize(
    ("row", "words"),
    [
        ({"skills": {"docs": "0.5"}}, "from 1 to 5"),
        ({"skills": ["docs:2"]}, "docs=2"),
        ({"skills": ["docs", "area/Docs"]}, "twice"),
        ({"skills": "docs"}, "must be a list"),
        ({"capacity": "-1"}, "from 0 to 20"),
    ],
)
def test_invalid_skills_or_capacity_in_the_policy_are_rejected(row: dict[str, Any], words: str) -> None:
    with pytest.raises(Misconfigured, match=f"people: tom: .*{words}"):
        build_test_policy(people={"tom": row})


@pytest.mark.parametrize("urgent", [CHORE, ECO])
def test_lowering_capacity_keeps_the_most_urgent_offer_across_assignment_rounds(
    harness: AgentHarness, urgent: str
) -> None:
    harness.act_and_settle(acts.AddLabel, "anna", ECO, "docs")
    harness.act_and_settle(acts.AddLabel, "anna", urgent, "P0")
    harness.request_staffing(ProfileChange("@tom", capacity="2"))
    for item in (CHORE, ECO):
        harness.request_staffing(replace(APPLY, issue=item))
    harness.request_staffing(ProfileChange("@tom", capacity="1"))
    assert list_offers(harness) == {urgent: "@tom"}


def test_assignment_over_the_skill_limit_is_refused_but_works_per_issue(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.features.agents.teams.fit.MAX_SKILLS", 1)
    monkeypatch.setattr("bot.features.agents.teams.staffing.MAX_SKILLS", 1)
    with pytest.raises(UserMistake, match="--issue"):
        validate_and_sort_input([], [AssignableTask("a", "b", frozenset({"docs", "net"}))])
    for item in (CHORE, NET):
        harness.request_staffing(replace(APPLY, issue=item))
    harness.request_staffing(ProfileChange("@tom", capacity="0"))
    assert list_offers(harness) == {NET: "bob"}


def test_applying_the_same_assignment_again_extends_the_offers(harness: AgentHarness) -> None:
    harness.request_staffing(APPLY)
    first = max(offer.until for offer in OFFERS.of(harness.state).values())
    harness.wait(HOUR)
    assert harness.request_staffing(APPLY)["new_offers"] == 0
    ends = {offer.until for offer in OFFERS.of(harness.state).values()}
    assert ends == {assignment_round.until for assignment_round in APPLIED_ASSIGNMENTS.of(harness.state).values()}
    assert min(ends) >= first + HOUR
    assert read_offer_events(harness, "bob") == ["made"]


def test_worker_at_full_capacity_loses_its_offers(harness: AgentHarness) -> None:
    harness.request_staffing(APPLY)
    harness.call("bob", tools.Claim(CI))
    assert list_offers(harness) == {CHORE: "@tom", BOARD: "ada"}
    harness.act_and_settle(acts.Assign, "anna", ECO, "tom")
    assert list_offers(harness) == {BOARD: "ada"}


def test_formed_team_reports_how_many_issues_it_can_take(harness: AgentHarness) -> None:
    assert "It can take at most 3 of them now." in _render_team(harness.request_staffing(FormTeam()), "")
