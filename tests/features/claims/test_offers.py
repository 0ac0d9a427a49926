"""Skills, capacity and offers, on virtual time."""

from dataclasses import replace
from typing import Any

import pytest

from bot.agents import tools
from bot.agents.roster import ProfileChange
from bot.agents.staffing import AssignTasks, FormTeam
from bot.api.admin import Named
from bot.cli.agents.staffing import _team
from bot.config.policy import policy_hash
from bot.errors import Misconfigured, UserMistake
from bot.features.claims.offers import OFFERS, ROUNDS
from bot.features.claims.teams.fit import ordered
from bot.features.claims.teams.model import Task, Wanted
from bot.lab.sandbox import acts
from bot.orchestrator.decide.replay import Outcome, replay
from bot.record.policy import Policy
from bot.record.snapshots import Marks
from bot.vocabulary import DAY, HOUR
from tests.features.claims.harness import OPEN, Office
from tests.replica.harness import place, policy

CHORE, NET, CI, BOARD, ECO = "WAZAA#31", "FLUENCE#20", "DevTools#162", "Extension#1", "ECOYSTEM#236"
LABELS = {CHORE: "Docs", NET: "area/net", CI: "skill: Rust", BOARD: "python", ECO: "hush-hush"}
APPLY = AssignTasks(apply=True)
WHERE = {"repositories": [*map(str, OPEN)]}
ADA, BOB = WHERE | {"skills": ["python"]}, WHERE | {"skills": {"net": "4", "python": "2"}}
TEAM = policy(agents={"ada": ADA, "bob": BOB}, people={"Tom": {"skills": ["docs"]}})


@pytest.fixture
def office() -> Office:
    office = Office(TEAM)
    for item, label in LABELS.items():
        office.act(acts.AddLabel("anna", place(item).repo, place(item).number, label))
    office.says("anna", CHORE, "Part of #29")
    return office


def offers(office: Office) -> dict[str, str]:
    office.run(office.staffing.follow())
    return {office.written(item): one.worker for item, one in OFFERS.of(office.state).items()}


def news(office: Office, agent: str) -> list[str]:
    return [one["offer"] for one in office.call(agent, tools.Inbox())["events"]]


def test_items_go_to_those_with_rights_and_skills(office: Office) -> None:
    found = office.staff(AssignTasks())
    left = {one["item"]: (one["reason"], one["skills"]) for one in found["unassigned"]}

    assert {one["worker"]: one["fit"] for one in found["assigned"]} == {
        "@tom": 1,
        "bob": 0.8,
        "ada": 1,
    }
    assert left[f"gerivdb/{CI}"] == ("no-skill", ["rust"])
    assert left[f"gerivdb/{ECO}"] == ("no-capacity", [])
    assert left["gerivdb/Inner#3"] == ("no-access", [])
    assert not offers(office)
    assert not any(b"hush" in one.entry.payload for one in office.history.read())


def test_links_bring_a_team_closer(office: Office) -> None:
    apart = office.staff(FormTeam(Wanted(size=3)))
    office.says("stranger", NET, f"Uses {BOARD}")
    assert office.staff(FormTeam(Wanted(size=3))) == apart
    office.says("anna", NET, f"Uses {BOARD}")

    assert office.staff(FormTeam(Wanted(size=3)))["communication"] < apart["communication"]
    assert (apart["covered"], apart["missing"]) == (["docs", "net", "python"], ["rust"])


def test_offers_are_shown_and_block_nobody(office: Office) -> None:
    office.staff(APPLY)
    logged = office.state.applied
    office.staff(APPLY)
    assert office.state.applied == logged
    assert offers(office) == {CHORE: "@tom", NET: "bob", BOARD: "ada"}
    assert office.ready("ada")[0] == BOARD
    assert office.call("ada", tools.Inbox())["offers"][0]["item"] == f"gerivdb/{BOARD}"
    office.does(acts.AddLabel, "anna", CI, "P0")
    office.says("tom", ECO, "/ecos ready")
    assert "offered to `@tom`" in office.said(ECO)[-1].partition("\n2. ")[0]

    taken = [office.call("ada", tools.Next())["item"] for _ in range(4)]

    assert taken == [f"gerivdb/{one}" for one in (BOARD, CI, CHORE, NET)]
    assert (offers(office), news(office, "ada"), news(office, "bob")) == ({}, [], ["made", "taken"])
    outcomes = {one.outcome for one in replay(office.history.read(), office.history.text)}
    assert Outcome.DIFFERS not in outcomes


@pytest.mark.parametrize(
    ("end", "act"),
    [
        ("taken", (acts.Assign, "anna", NET, "anna")),
        ("closed", (acts.CloseIssue, "anna", NET)),
        ("blocked", (acts.Comment, "anna", NET, f"Depends on {CI}")),
    ],
)
def test_an_offer_ends(office: Office, end: str, act: Any) -> None:
    office.staff(APPLY)
    office.does(*act)

    assert {*offers(office)} == {CHORE, BOARD}
    assert news(office, "bob") == ["made", end]


def test_offers_expire_and_follow_no_more(office: Office) -> None:
    office.staff(APPLY)
    office.wait(DAY)
    office.staff(ProfileChange("bob", capacity="5"))

    assert (offers(office), news(office, "bob")) == ({}, ["made", "expired"])
    assert not ROUNDS.of(office.state)


def test_offers_follow_and_claims_stay(office: Office) -> None:
    office.staff(APPLY)
    office.call("bob", tools.Next())
    office.staff(ProfileChange("ada", ("rust",)))
    assert offers(office) == {CHORE: "@tom", CI: "ada"}
    office.staff(Named("ada"))
    assert offers(office) == {CHORE: "@tom", BOARD: "ada"}

    office.policy = policy(agents={"bob": BOB | {"capacity": "2", "skills": ["python", "docs=1"]}})
    office.does(acts.CloseIssue, "anna", CHORE)
    office.die()
    office.settle()

    assert (offers(office), office.status(NET)) == ({BOARD: "bob"}, "claimed bob")


def test_offers_for_other_work_stay_and_count(office: Office) -> None:
    office.staff(replace(APPLY, issue=ECO))
    office.staff(replace(APPLY, issue="WAZAA#29"))
    assert offers(office) == {ECO: "@tom"}
    assert office.staff(FormTeam(issue="WAZAA#29"))["covered"] == ["docs"]
    office.staff(ProfileChange("@tom", capacity="2"))
    assert offers(office) == {ECO: "@tom", CHORE: "@tom"}


def test_skills_leave_consents_and_the_hash_of_other_files_alone() -> None:
    office = Office(policy(agents={"toms": {"as": "tom"}}))
    assert "tom has to comment" in office.staff(APPLY)["unavailable"]["toms"]
    office.says("tom", CHORE, "/ecos agent toms")
    token = office.call("toms", tools.Claim(CHORE))["token"]
    office.policy = policy(agents={"toms": {"as": "tom", "skills": ["docs"]}})
    office.die()
    office.settle()

    assert office.staff(ProfileChange("toms", capacity="0")).skills == (("docs", 5),)
    assert office.call("toms", tools.Claim(CHORE, token=token))["ok"]
    assert policy_hash(Policy(("a",))).startswith("198f410302484ed6")


def test_an_upgrade_reads_the_labels(monkeypatch: pytest.MonkeyPatch) -> None:
    before = Office()
    before.does(acts.AddLabel, "anna", CHORE, "docs")
    with monkeypatch.context() as older:
        older.setattr("bot.github.reader.marks_of", lambda issue: Marks())
        older.setattr("bot.orchestrator.decide.decision_worker.RULES_VERSION", 5)
        office = Office(TEAM, store=before.world.store)
    assert office.staff(FormTeam())["covered"] == []
    office.run(office.replica.upgrade())
    office.settle()

    assert office.staff(FormTeam())["covered"] == ["docs"]


def test_wrong_names_are_refused(office: Office) -> None:
    for name, words in (("tom", "write @LOGIN"), ("@nobody", "no user"), ("@a/b", "no person")):
        with pytest.raises(UserMistake, match=words):
            office.staff(ProfileChange(name))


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
def test_less_capacity_keeps_the_best_of_all_rounds(office: Office, urgent: str) -> None:
    office.does(acts.AddLabel, "anna", ECO, "docs")
    office.does(acts.AddLabel, "anna", urgent, "P0")
    office.staff(ProfileChange("@tom", capacity="2"))
    for item in (CHORE, ECO):
        office.staff(replace(APPLY, issue=item))
    office.staff(ProfileChange("@tom", capacity="1"))
    assert offers(office) == {urgent: "@tom"}


def test_too_many_skills_are_assigned_by_issue(
    office: Office, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.features.claims.teams.fit.MOST_SKILLS", 1)
    monkeypatch.setattr("bot.agents.staffing.MOST_SKILLS", 1)
    with pytest.raises(UserMistake, match="--issue"):
        ordered([], [Task("a", "b", frozenset({"docs", "net"}))])
    for item in (CHORE, NET):
        office.staff(replace(APPLY, issue=item))
    office.staff(ProfileChange("@tom", capacity="0"))
    assert offers(office) == {NET: "bob"}


def test_applying_again_renews(office: Office) -> None:
    office.staff(APPLY)
    first = max(one.until for one in OFFERS.of(office.state).values())
    office.wait(HOUR)
    assert office.staff(APPLY)["new_offers"] == 0
    ends = {one.until for one in OFFERS.of(office.state).values()}
    assert ends == {one.until for one in ROUNDS.of(office.state).values()}
    assert min(ends) >= first + HOUR
    assert news(office, "bob") == ["made"]


def test_who_is_full_loses_its_offers(office: Office) -> None:
    office.staff(APPLY)
    office.call("bob", tools.Claim(CI))
    assert offers(office) == {CHORE: "@tom", BOARD: "ada"}
    office.does(acts.Assign, "anna", ECO, "tom")
    assert offers(office) == {BOARD: "ada"}


def test_a_team_says_how_much_it_can_take(office: Office) -> None:
    assert "It can take at most 3 of them now." in _team(office.staff(FormTeam()), "")
