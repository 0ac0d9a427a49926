"""Skills, capacity and offers, on virtual time."""

from dataclasses import replace
from typing import Any

import pytest

from bot.api.arguments import Named
from bot.cli.agents.crewai import _render_team
from bot.config.policy import compute_policy_hash
from bot.errors import Misconfigured, UserMistake
from bot.features.claims.teams.fit import validate_and_sort_input
from bot.features.claims.teams.model import AssignTasks, FormTeam, ProfileChange, Task, TeamCriteria
from bot.features.claims.teams.offers import OFFER_ROUNDS, OFFERS
from bot.features.claims.tools import arguments as tools
from bot.lab.sandbox import acts
from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.record.policy import Policy
from bot.record.snapshots import Marks
from bot.vocabulary import DAY, HOUR
from tests.features.claims.harness import OPEN, AgentHarness
from tests.replica.harness import place, policy

CHORE, NET, CI, BOARD, ECO = "WAZAA#31", "FLUENCE#20", "DevTools#162", "Extension#1", "ECOYSTEM#236"
LABELS = {CHORE: "Docs", NET: "area/net", CI: "skill: Rust", BOARD: "python", ECO: "hush-hush"}
APPLY = AssignTasks(apply=True)
WHERE = {"repositories": [*map(str, OPEN)]}
ADA, BOB = WHERE | {"skills": ["python"]}, WHERE | {"skills": {"net": "4", "python": "2"}}
TEAM = policy(agents={"ada": ADA, "bob": BOB}, people={"Tom": {"skills": ["docs"]}})


@pytest.fixture
def harness() -> AgentHarness:
    harness = AgentHarness(TEAM)
    for item, label in LABELS.items():
        harness.act(acts.AddLabel("anna", place(item).repo, place(item).number, label))
    harness.says("anna", CHORE, "Part of #29")
    return harness


def offers(harness: AgentHarness) -> dict[str, str]:
    harness.run(harness.staffing.update_offers())
    return {harness.written(item): one.worker for item, one in OFFERS.of(harness.state).items()}


def news(harness: AgentHarness, agent: str) -> list[str]:
    return [one["offer"] for one in harness.call(agent, tools.Inbox())["events"]]


def test_items_go_to_those_with_rights_and_skills(harness: AgentHarness) -> None:
    found = harness.staff(AssignTasks())
    left = {one["item"]: (one["reason"], one["skills"]) for one in found["unassigned"]}

    assert {one["worker"]: one["fit"] for one in found["assigned"]} == {
        "@tom": 1,
        "bob": 0.8,
        "ada": 1,
    }
    assert left[f"gerivdb/{CI}"] == ("no-skill", ["rust"])
    assert left[f"gerivdb/{ECO}"] == ("no-capacity", [])
    assert left["gerivdb/Inner#3"] == ("no-access", [])
    assert not offers(harness)
    assert not any(b"hush" in one.entry.payload for one in harness.history.read())


def test_links_bring_a_team_closer(harness: AgentHarness) -> None:
    apart = harness.staff(FormTeam(TeamCriteria(size=3)))
    harness.says("stranger", NET, f"Uses {BOARD}")
    assert harness.staff(FormTeam(TeamCriteria(size=3))) == apart
    harness.says("anna", NET, f"Uses {BOARD}")

    assert harness.staff(FormTeam(TeamCriteria(size=3)))["communication"] < apart["communication"]
    assert (apart["covered"], apart["missing"]) == (["docs", "net", "python"], ["rust"])


def test_offers_are_shown_and_block_nobody(harness: AgentHarness) -> None:
    harness.staff(APPLY)
    logged = harness.state.applied
    harness.staff(APPLY)
    assert harness.state.applied == logged
    assert offers(harness) == {CHORE: "@tom", NET: "bob", BOARD: "ada"}
    assert harness.ready("ada")[0] == BOARD
    assert harness.call("ada", tools.Inbox())["offers"][0]["item"] == f"gerivdb/{BOARD}"
    harness.does(acts.AddLabel, "anna", CI, "P0")
    harness.says("tom", ECO, "/ecos ready")
    assert "offered to `@tom`" in harness.said(ECO)[-1].partition("\n2. ")[0]

    taken = [harness.call("ada", tools.Next())["item"] for _ in range(4)]

    assert taken == [f"gerivdb/{one}" for one in (BOARD, CI, CHORE, NET)]
    assert (offers(harness), news(harness, "ada"), news(harness, "bob")) == (
        {},
        [],
        ["made", "taken"],
    )
    outcomes = {
        one.outcome for one in replay_decisions(harness.history.read(), harness.history.get_text)
    }
    assert ReplayOutcome.DIFFERS not in outcomes


@pytest.mark.parametrize(
    ("end", "act"),
    [
        ("taken", (acts.Assign, "anna", NET, "anna")),
        ("closed", (acts.CloseIssue, "anna", NET)),
        ("blocked", (acts.Comment, "anna", NET, f"Depends on {CI}")),
    ],
)
def test_an_offer_ends(harness: AgentHarness, end: str, act: Any) -> None:
    harness.staff(APPLY)
    harness.does(*act)

    assert {*offers(harness)} == {CHORE, BOARD}
    assert news(harness, "bob") == ["made", end]


def test_offers_expire_and_follow_no_more(harness: AgentHarness) -> None:
    harness.staff(APPLY)
    harness.wait(DAY)
    harness.staff(ProfileChange("bob", capacity="5"))

    assert (offers(harness), news(harness, "bob")) == ({}, ["made", "expired"])
    assert not OFFER_ROUNDS.of(harness.state)


def test_offers_follow_and_claims_stay(harness: AgentHarness) -> None:
    harness.staff(APPLY)
    harness.call("bob", tools.Next())
    harness.staff(ProfileChange("ada", ("rust",)))
    assert offers(harness) == {CHORE: "@tom", CI: "ada"}
    harness.staff(Named("ada"))
    assert offers(harness) == {CHORE: "@tom", BOARD: "ada"}

    harness.policy = policy(agents={"bob": BOB | {"capacity": "2", "skills": ["python", "docs=1"]}})
    harness.does(acts.CloseIssue, "anna", CHORE)
    harness.die()
    harness.settle()

    assert (offers(harness), harness.status(NET)) == ({BOARD: "bob"}, "claimed bob")


def test_offers_for_other_work_stay_and_count(harness: AgentHarness) -> None:
    harness.staff(replace(APPLY, issue=ECO))
    harness.staff(replace(APPLY, issue="WAZAA#29"))
    assert offers(harness) == {ECO: "@tom"}
    assert harness.staff(FormTeam(issue="WAZAA#29"))["covered"] == ["docs"]
    harness.staff(ProfileChange("@tom", capacity="2"))
    assert offers(harness) == {ECO: "@tom", CHORE: "@tom"}


def test_skills_leave_consents_and_the_hash_of_other_files_alone() -> None:
    harness = AgentHarness(policy(agents={"toms": {"as": "tom"}}))
    assert "tom has to comment" in harness.staff(APPLY)["unavailable"]["toms"]
    harness.says("tom", CHORE, "/ecos agent toms")
    token = harness.call("toms", tools.Claim(CHORE))["token"]
    harness.policy = policy(agents={"toms": {"as": "tom", "skills": ["docs"]}})
    harness.die()
    harness.settle()

    assert harness.staff(ProfileChange("toms", capacity="0")).skills == (("docs", 5),)
    assert harness.call("toms", tools.Claim(CHORE, token=token))["ok"]
    assert compute_policy_hash(Policy(("a",))).startswith("198f410302484ed6")


def test_an_upgrade_reads_the_labels(monkeypatch: pytest.MonkeyPatch) -> None:
    before = AgentHarness()
    before.does(acts.AddLabel, "anna", CHORE, "docs")
    with monkeypatch.context() as older:
        older.setattr("bot.github.objects.MarkedIssue.marks", lambda issue: Marks())
        older.setattr("bot.orchestrator.decide.decision_worker.RULES_VERSION", 5)
        harness = AgentHarness(TEAM, store=before.world.store)
    assert harness.staff(FormTeam())["covered"] == []
    harness.run(harness.replica.reimport_if_outdated())
    harness.settle()

    assert harness.staff(FormTeam())["covered"] == ["docs"]


def test_wrong_names_are_refused(harness: AgentHarness) -> None:
    for name, words in (("tom", "write @LOGIN"), ("@nobody", "no user"), ("@a/b", "no person")):
        with pytest.raises(UserMistake, match=words):
            harness.staff(ProfileChange(name))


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
def test_wrong_profiles_are_refused(row: dict[str, Any], words: str) -> None:
    with pytest.raises(Misconfigured, match=f"people: tom: .*{words}"):
        policy(people={"tom": row})


@pytest.mark.parametrize("urgent", [CHORE, ECO])
def test_less_capacity_keeps_the_best_of_all_rounds(harness: AgentHarness, urgent: str) -> None:
    harness.does(acts.AddLabel, "anna", ECO, "docs")
    harness.does(acts.AddLabel, "anna", urgent, "P0")
    harness.staff(ProfileChange("@tom", capacity="2"))
    for item in (CHORE, ECO):
        harness.staff(replace(APPLY, issue=item))
    harness.staff(ProfileChange("@tom", capacity="1"))
    assert offers(harness) == {urgent: "@tom"}


def test_too_many_skills_are_assigned_by_issue(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.features.claims.teams.fit.MAX_SKILLS", 1)
    monkeypatch.setattr("bot.features.claims.teams.staffing.MAX_SKILLS", 1)
    with pytest.raises(UserMistake, match="--issue"):
        validate_and_sort_input([], [Task("a", "b", frozenset({"docs", "net"}))])
    for item in (CHORE, NET):
        harness.staff(replace(APPLY, issue=item))
    harness.staff(ProfileChange("@tom", capacity="0"))
    assert offers(harness) == {NET: "bob"}


def test_applying_again_renews(harness: AgentHarness) -> None:
    harness.staff(APPLY)
    first = max(one.until for one in OFFERS.of(harness.state).values())
    harness.wait(HOUR)
    assert harness.staff(APPLY)["new_offers"] == 0
    ends = {one.until for one in OFFERS.of(harness.state).values()}
    assert ends == {one.until for one in OFFER_ROUNDS.of(harness.state).values()}
    assert min(ends) >= first + HOUR
    assert news(harness, "bob") == ["made"]


def test_who_is_full_loses_its_offers(harness: AgentHarness) -> None:
    harness.staff(APPLY)
    harness.call("bob", tools.Claim(CI))
    assert offers(harness) == {CHORE: "@tom", BOARD: "ada"}
    harness.does(acts.Assign, "anna", ECO, "tom")
    assert offers(harness) == {BOARD: "ada"}


def test_a_team_says_how_much_it_can_take(harness: AgentHarness) -> None:
    assert "It can take at most 3 of them now." in _render_team(harness.staff(FormTeam()), "")
