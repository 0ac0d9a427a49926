"""The life of a claim, from each way to get one to each way to lose it."""

import json
from itertools import permutations

import pytest

from bot.agents.tools import Claim, Context, Done, Inbox, Next, Note, Release
from bot.errors import Outage, UserMistake
from bot.github.port import Answer
from bot.lab.sandbox import acts
from bot.lab.sandbox.direct import Port
from bot.record.payload import Received
from bot.vocabulary import DAY, HOUR, DeliveryId
from bot.webhooks.translate import Texts, Translated, translate
from tests.features.claims.harness import MINUTE, Office
from tests.replica.harness import place

CHORE, PULL = "WAZAA#31", "WAZAA#30"


@pytest.fixture
def office() -> Office:
    office = Office()
    office.says("tom", CHORE, "Part of #29")
    office.says("tom", "WAZAA#29", "/ecos agent toms")
    return office


def news(office: Office, who: str) -> list[str]:
    return [one.get("status", one["type"]) for one in office.call(who, Inbox())["events"]]


def test_of_many_who_ask_at_once_one_gets_it(office: Office) -> None:
    tasks = [office.begin(who, Claim(CHORE)) for who in ("ada", "bob") * 500]
    won, *lost = sorted(map(office.result, tasks), key=lambda one: not one["ok"])
    office.settle()

    entry = office.history.entry(won["token"])
    assert entry is not None
    assert b"item-claimed" in entry.entry.payload
    assert {(one["ok"], one["holder"], one["next"]["item"]) for one in lost} == {
        (False, won["holder"], "gerivdb/FLUENCE#20")
    }
    assert (office.labels(CHORE), office.said(CHORE)) == (["claimed"], [])
    assert f"A chore · claimed by `{won['holder']}`" in office.shown("WAZAA#29")[0]


def test_next_gives_each_another_issue(office: Office) -> None:
    results = [*map(office.result, [office.begin("ada", Next()) for _ in range(5)])]

    assert len({one["item"] for one in results if one["ok"]}) == 4
    assert results[-1]["message"] == "Nothing is ready for ada: 4 taken or given back, 0 blocked."


def test_a_silent_holder_loses_it_and_is_refused_later(office: Office) -> None:
    token = office.call("ada", Claim(CHORE))["token"]
    office.call("ada", Note(CHORE, "half done", token))
    office.wait(59 * MINUTE)
    assert office.status(CHORE) == "claimed ada"
    office.wait(2 * MINUTE)
    assert (office.status(CHORE), office.labels(CHORE)) == ("free", [])
    assert "Notes from earlier work: 1" in office.call("bob", Next())["message"]

    assert office.call("bob", Context(CHORE))["notes"][0]["text"] == "half done"
    for late in (
        Done(CHORE, token),
        Release(CHORE, token),
        Claim(CHORE, token=token),
        Note(CHORE, "a", token),
    ):
        assert "it is claimed by `bob`" in office.call("ada", late)["message"]
    assert (news(office, "ada"), news(office, "ada")) == (["ending", "expired"], [])


def test_after_the_third_time_it_waits_for_a_person(office: Office) -> None:
    for _ in range(3):
        assert office.call("ada", Claim(CHORE, "10m"))["ok"]
        office.wait(11 * MINUTE)
    assert "waiting for a person" in office.call("bob", Claim(CHORE))["message"]
    assert "waiting for a person" in office.shown("WAZAA#29")[0]
    assert not office.call("bob", Release(CHORE))["ok"]
    office.says("tom", CHORE, "/ecos release")

    assert CHORE in office.ready()


def push(office: Office, by: str) -> None:
    home = office.state.repositories[office.id(CHORE).repo].snapshot
    owner = {"id": home.owner, "login": "gerivdb"}
    repository = {"id": home.id, "name": "WAZAA", "owner": owner, "private": False}
    body = {
        "ref": "refs/heads/fix/31-chore",
        "repository": repository,
        "sender": {"id": 1, "login": by},
    }
    pushed = translate("push", DeliveryId("p"), json.dumps(body).encode(), Texts(office.salt))
    assert isinstance(pushed, Translated)
    office.propose(Received(pushed.inbound), "push")


@pytest.mark.parametrize("by", ["tom", "anna"])
@pytest.mark.parametrize("sign", ["call", "comment", "push", "pull request"])
def test_only_the_holder_s_signs_of_life_renew(office: Office, sign: str, by: str) -> None:
    office.call("toms", Claim(CHORE))
    office.wait(50 * MINUTE)
    if sign == "call":
        office.ready("toms" if by == "tom" else "ada")
    elif sign == "comment":
        office.say(by, CHORE, "Any news?")
    elif sign == "push":
        push(office, by)
    else:
        office.rewrite(by, PULL, "See #31")
    office.wait(50 * MINUTE)

    assert office.status(CHORE) == ("claimed toms" if by == "tom" else "free")


def test_a_holder_gets_time_after_ecos_was_down(office: Office) -> None:
    token = office.call("ada", Claim(CHORE))["token"]
    office.ahead += 2 * HOUR
    office.die()
    office.settle()

    assert office.call("ada", Claim(CHORE, token=token))["ok"]


@pytest.mark.parametrize("merged", [True, False])
def test_a_pull_request_holds_it_until_it_ends(office: Office, merged: bool) -> None:
    token = office.call("toms", Claim(CHORE))["token"]
    office.call("toms", Done(CHORE, token))  # before the webhook of its pull request
    office.rewrite("tom", PULL, "Closes #31")
    office.wait(3 * HOUR)
    assert (office.status(CHORE), office.is_open(CHORE)) == ("in-review toms", True)
    assert "in review, work of `toms` · [WAZAA" in office.shown("WAZAA#29")[0]
    office.says("anna", PULL, "Why this?")
    office.does(acts.MergePull if merged else acts.CloseIssue, "anna", PULL)

    assert (CHORE in office.ready(), office.labels(CHORE)) == (not merged, [])
    assert "in review" not in office.shown("WAZAA#29")[0]
    assert news(office, "toms") == [
        "in-review",
        "claim.reviewed",
        "merged" if merged else "unmerged",
    ]


def test_the_token_of_an_earlier_claim_is_refused_for_the_same_holder(office: Office) -> None:
    old = office.call("ada", Claim(CHORE))["token"]
    office.call("ada", Release(CHORE, old))
    new = office.call("ada", Claim(CHORE))["token"]

    for late in (
        Done(CHORE, old),
        Release(CHORE, old),
        Claim(CHORE, token=old),
        Note(CHORE, "a", old),
    ):
        assert office.call("ada", late).get("reason") == "not-holder", late
    assert office.status(CHORE) == "claimed ada"
    assert office.call("ada", Release(CHORE, new))["ok"]


def test_done_closes_the_issue_and_frees_what_waits(office: Office) -> None:
    office.call("bob", Claim("FLUENCE#20"))
    office.says("anna", "FLUENCE#20", "Depends on WAZAA#31")
    token = office.call("ada", Claim(CHORE))["token"]
    assert office.call("ada", Done(CHORE))["reason"] == "no-token"
    assert office.call("bob", Done(CHORE, token))["reason"] == "not-holder"
    assert office.call("ada", Done(CHORE, token))["ok"]
    office.settle()

    assert (office.is_open(CHORE), office.status(CHORE), office.labels(CHORE)) == (
        False,
        "free",
        [],
    )
    assert [one.get("blocks") for one in office.call("bob", Inbox())["events"]] == [
        None,
        True,
        False,
    ]


def test_a_person_s_claim_is_an_assignment_that_ecos_takes_back(office: Office) -> None:
    office.says("tom", "WAZAA#29", "/ecos claim #31 for 31d")
    assert "30 days at most" in office.said("WAZAA#29")[-1]
    office.says("tom", CHORE, "/ecos claim for 2h")
    assert (office.assignees(CHORE), office.said(CHORE)) == (["tom"], [])
    office.says("anna", CHORE, "/ecos claim")
    assert "claimed by `@tom`. Next best: " in office.said(CHORE)[0]
    office.wait(2 * HOUR)

    assert (office.status(CHORE), office.assignees(CHORE)) == ("free", [])


def test_who_unassigns_the_holder_ends_the_claim(office: Office) -> None:
    office.says("tom", CHORE, "/ecos claim")
    office.does(acts.Unassign, "anna", CHORE, "tom")

    assert (office.status(CHORE), office.assignees(CHORE)) == ("free", [])


def test_what_a_person_did_on_github_stays(office: Office) -> None:
    for command in ("claim", "release"):
        office.says("tom", CHORE, f"/ecos {command}")
    office.does(acts.AddLabel, "anna", CHORE, "claimed")
    office.call("ada", Claim(CHORE))
    office.settle()
    office.does(acts.Assign, "tom", CHORE, "tom")
    office.says("anna", CHORE, "/ecos release")
    office.wait(DAY // 4)

    assert (office.assignees(CHORE), office.labels(CHORE)) == (["tom"], ["claimed"])
    assert (office.status(CHORE), news(office, "ada")) == ("assigned @tom", ["assigned"])


@pytest.mark.parametrize("gap", [0, 2_000])
@pytest.mark.parametrize("order", [*permutations(range(3))])
@pytest.mark.each_choice(1)
def test_assignments_may_arrive_in_any_order(
    office: Office, order: tuple[int, ...], gap: int
) -> None:
    hooks, name = [], office.state.repositories[office.id(CHORE).repo].snapshot.name
    for act, login in ((acts.Assign, "anna"), (acts.Unassign, "anna"), (acts.Assign, "tom")):
        office.act(act("anna", name, 31, login))
        hooks += office.world.due_webhooks(office.now)
        office.wait(gap)
    for nth in order:
        office.receive(hooks[nth])
        office.wait(1_000)

    assert office.status(CHORE) == "assigned @tom"


def test_only_a_maintainer_releases_the_claim_of_another(office: Office) -> None:
    office.call("ada", Claim(CHORE))
    office.says("tom", CHORE, "/ecos release\n/ecos claim FLUENCE#20")
    assert (office.status(CHORE), office.status("FLUENCE#20")) == ("claimed ada", "free")
    office.says("anna", "FLUENCE#20", "/ecos release WAZAA#31")
    assert office.status(CHORE) == "free"


def test_a_registered_bot_gives_commands_in_its_repositories_alone(office: Office) -> None:
    for where in (CHORE, "FLUENCE#20"):
        office.says("renobot", where, "/ecos claim")

    assert (office.status(CHORE), office.status("FLUENCE#20")) == ("claimed reno", "free")
    assert office.said("FLUENCE#20") == []


def test_an_agent_has_a_user_s_rights_only_with_their_consent(office: Office) -> None:
    assert office.call("toms", Claim("Vault#7"))["ok"]
    with pytest.raises(UserMistake, match="may not work on gerivdb/FLUENCE#20"):
        office.call("toms", Claim("FLUENCE#20"))
    office.says("tom", CHORE, "/ecos agent toms --stop")
    office.says("anna", CHORE, "/ecos agent toms")

    assert office.status("Vault#7") == "free"
    with pytest.raises(UserMistake, match="tom has to comment `/ecos agent toms`"):
        office.ready("toms")
    with pytest.raises(UserMistake, match="not registered"):
        office.ready("nobody")


def test_next_goes_on_after_a_release_and_master_issues_are_no_work() -> None:
    office = Office()
    first = office.call("ada", Next())
    office.call("ada", Release(first["item"], first["token"]))

    assert office.call("ada", Next())["item"] != first["item"] == office.call("bob", Next())["item"]
    assert office.call("ada", Claim("WAZAA#29"))["reason"] == "master"


def test_who_gets_help_stays_assigned(office: Office) -> None:
    office.says("tom", CHORE, "/ecos claim")
    office.does(acts.Assign, "tom", CHORE, "anna")

    assert office.assignees(CHORE) == ["tom", "anna"]


def test_done_may_name_a_pull_request_that_the_readers_see(office: Office) -> None:
    token = office.call("toms", Claim(CHORE))["token"]
    office.act(acts.OpenPull("anna", place("Vault#7").repo, "Hidden", "Closes WAZAA#31"))
    office.settle()
    with pytest.raises(UserMistake, match="call done after the merge"):
        office.call("toms", Done(CHORE, token))
    office.call("toms", Done(CHORE, token, pull_request=PULL))
    office.wait(2 * HOUR)

    assert (office.status(CHORE), office.is_open(CHORE)) == ("in-review toms", True)


def test_a_call_renews_while_github_is_down(
    office: Office, monkeypatch: pytest.MonkeyPatch
) -> None:
    office.call("toms", Claim(CHORE, "10m"))
    monkeypatch.setattr(Port, "send", lambda *_: Answer(502))
    for _ in range(3):
        office.wait(6 * MINUTE)
        with pytest.raises(Outage):
            office.ready("toms")

    assert office.status(CHORE) == "claimed toms"


def test_what_github_does_not_close_is_not_forgotten(
    office: Office, monkeypatch: pytest.MonkeyPatch
) -> None:
    office.call("ada", Done(CHORE, office.call("ada", Claim(CHORE))["token"]))
    with monkeypatch.context() as refusing:
        refusing.setattr(Port, "send", lambda *_: Answer(422))
        office.settle()
    assert office.status(CHORE) == "done ada"
    office.wait(DAY)

    assert (office.status(CHORE), news(office, "ada")) == ("free", ["expired"])
