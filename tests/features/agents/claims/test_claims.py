"""The life cycle of a claim: each way to get one, and each way to lose it."""

import json
from itertools import permutations

import pytest

from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import DAY, HOUR, DeliveryId
from bot.github.port import GitHubAnswer
from bot.lab.sandbox import acts
from bot.lab.sandbox.direct import Port
from bot.lab.sandbox.endpoints import events
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.record.payload import Received
from bot.runner_api.agent_tools import Claim, Context, Done, Inbox, Next, Note, Release
from bot.webhooks.translate import Texts, TranslatedDelivery, translate
from tests.choice import mark_long_except
from tests.features.agents.claims.agent_rules_harness import harness_with, wait_for_poll
from tests.features.agents.claims.harness import MINUTE, AgentHarness
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

CHORE, PULL = "WAZAA#31", "WAZAA#30"


@pytest.fixture
def harness() -> AgentHarness:
    harness = AgentHarness()
    harness.comment_and_settle("tom", CHORE, "Part of #29")
    harness.comment_and_settle("tom", "WAZAA#29", "/ecos agent toms")
    return harness


def read_inbox_events(harness: AgentHarness, who: str) -> list[str]:
    return [event.get("status", event["type"]) for event in harness.call(who, Inbox())["events"]]


@pytest.mark.parametrize("rounds", mark_long_except([10, 500], 10))
def test_exactly_one_of_many_concurrent_claims_on_an_issue_succeeds(harness: AgentHarness, rounds: int) -> None:
    tasks = [harness.start_call(who, Claim(CHORE)) for who in ("ada", "bob") * rounds]
    won, *lost = sorted(map(harness.wait_for_result, tasks), key=lambda result: not result["ok"])
    harness.settle()

    entry = harness.history.get_entry(won["token"])
    assert entry is not None
    assert b"item-claimed" in entry.entry.payload
    assert {(result["ok"], result["holder"], result["next"]["item"]) for result in lost} == {
        (False, won["holder"], "gerivdb/FLUENCE#20")
    }
    assert (harness.list_labels(CHORE), harness.list_reply_texts(CHORE)) == (["claimed"], [])
    assert f"A chore · claimed by `{won['holder']}`" in harness.list_roll_up_texts("WAZAA#29")[0]


def test_concurrent_next_calls_get_different_issues(harness: AgentHarness) -> None:
    results = [*map(harness.wait_for_result, [harness.start_call("ada", Next()) for _ in range(5)])]

    assert len({result["item"] for result in results if result["ok"]}) == 4
    assert results[-1]["message"] == "Nothing is ready for ada: 4 taken or given up, 0 blocked."


@pytest.mark.guard
def test_claim_of_an_inactive_agent_expires_and_its_later_calls_are_refused(harness: AgentHarness) -> None:
    token = harness.call("ada", Claim(CHORE))["token"]
    harness.call("ada", Note(CHORE, "half done", token))
    harness.wait(59 * MINUTE)
    assert harness.describe_holder(CHORE) == "claimed ada"
    harness.wait(2 * MINUTE)
    assert (harness.describe_holder(CHORE), harness.list_labels(CHORE)) == ("free", [])
    assert "Notes from earlier work: 1" in harness.call("bob", Next())["message"]

    assert harness.call("bob", Context(CHORE))["notes"][0]["text"] == "half done"
    for late in (Done(CHORE, token), Release(CHORE, token), Claim(CHORE, token=token), Note(CHORE, "a", token)):
        assert "it is claimed by `bob`" in harness.call("ada", late)["message"]
    assert (read_inbox_events(harness, "ada"), read_inbox_events(harness, "ada")) == (["ending", "expired"], [])


def test_issue_waits_for_a_person_after_three_expired_claims(harness: AgentHarness) -> None:
    for _ in range(3):
        assert harness.call("ada", Claim(CHORE, "10m"))["ok"]
        harness.wait(11 * MINUTE)
    assert "waiting for a person" in harness.call("bob", Claim(CHORE))["message"]
    assert "waiting for a person" in harness.list_roll_up_texts("WAZAA#29")[0]
    assert not harness.call("bob", Release(CHORE))["ok"]
    harness.comment_and_settle("tom", CHORE, "/ecos release")

    assert CHORE in harness.list_ready_issues()


def push(harness: AgentHarness, by: str) -> None:
    home = harness.state.repositories[harness.get_item_id(CHORE).repo].snapshot
    owner = {"id": home.owner, "login": "gerivdb"}
    repository = {"id": home.id, "name": "WAZAA", "owner": owner, "private": False}
    body = {"ref": "refs/heads/fix/31-chore", "repository": repository, "sender": {"id": 1, "login": by}}
    pushed = translate("push", DeliveryId("p"), json.dumps(body).encode(), Texts(harness.generate_salt))
    assert isinstance(pushed, TranslatedDelivery)
    harness.propose(Received(pushed.inbound), "push")


@pytest.mark.each_choice(1)
@pytest.mark.parametrize("by", ["tom", "anna"])
@pytest.mark.parametrize("sign", ["call", "comment", "push", "pull request"])
def test_only_activity_of_the_holder_renews_a_claim(harness: AgentHarness, sign: str, by: str) -> None:
    harness.call("toms", Claim(CHORE))
    harness.wait(50 * MINUTE)
    if sign == "call":
        harness.list_ready_issues("toms" if by == "tom" else "ada")
    elif sign == "comment":
        harness.comment(by, CHORE, "Any news?")
    elif sign == "push":
        push(harness, by)
    else:
        harness.edit_body(by, PULL, "See #31")
    harness.wait(50 * MINUTE)

    assert harness.describe_holder(CHORE) == ("claimed toms" if by == "tom" else "free")


def test_claim_gets_a_grace_period_after_ecos_was_down(harness: AgentHarness) -> None:
    token = harness.call("ada", Claim(CHORE))["token"]
    harness.clock_ahead_ms += 2 * HOUR
    harness.crash_and_restart()
    harness.settle()

    assert harness.call("ada", Claim(CHORE, token=token))["ok"]


@pytest.mark.parametrize("merged", [True, False])
def test_claimed_issue_stays_in_review_until_its_pull_request_is_merged_or_closed(
    harness: AgentHarness, merged: bool
) -> None:
    token = harness.call("toms", Claim(CHORE))["token"]
    harness.call("toms", Done(CHORE, token))  # before the webhook of its pull request
    harness.edit_body("tom", PULL, "Closes #31")
    harness.wait(3 * HOUR)
    assert (harness.describe_holder(CHORE), harness.is_open(CHORE)) == ("in-review toms", True)
    assert "in review, work of `toms` · [WAZAA" in harness.list_roll_up_texts("WAZAA#29")[0]
    harness.comment_and_settle("anna", PULL, "Why this?")
    harness.act_and_settle(acts.MergePull if merged else acts.CloseIssue, "anna", PULL)

    assert (CHORE in harness.list_ready_issues(), harness.list_labels(CHORE)) == (not merged, [])
    assert "in review" not in harness.list_roll_up_texts("WAZAA#29")[0]
    assert read_inbox_events(harness, "toms") == ["in-review", "claim.reviewed", "merged" if merged else "unmerged"]


@pytest.mark.guard
def test_the_token_of_an_earlier_claim_is_refused_for_the_same_holder(harness: AgentHarness) -> None:
    old = harness.call("ada", Claim(CHORE))["token"]
    harness.call("ada", Release(CHORE, old))
    new = harness.call("ada", Claim(CHORE))["token"]

    for late in (Done(CHORE, old), Release(CHORE, old), Claim(CHORE, token=old), Note(CHORE, "a", old)):
        assert harness.call("ada", late).get("reason") == "not-holder", late
    assert harness.describe_holder(CHORE) == "claimed ada"
    assert harness.call("ada", Release(CHORE, new))["ok"]


def test_done_by_the_holder_closes_the_issue_and_unblocks_its_dependents(harness: AgentHarness) -> None:
    harness.call("bob", Claim("FLUENCE#20"))
    harness.comment_and_settle("anna", "FLUENCE#20", "Depends on WAZAA#31")
    token = harness.call("ada", Claim(CHORE))["token"]
    assert harness.call("ada", Done(CHORE))["reason"] == "no-token"
    assert harness.call("bob", Done(CHORE, token))["reason"] == "not-holder"
    assert harness.call("ada", Done(CHORE, token))["ok"]
    harness.settle()

    assert (harness.is_open(CHORE), harness.describe_holder(CHORE), harness.list_labels(CHORE)) == (False, "free", [])
    assert [event.get("blocks") for event in harness.call("bob", Inbox())["events"]] == [None, True, False]


def test_claim_by_a_person_assigns_them_until_the_claim_expires(harness: AgentHarness) -> None:
    harness.comment_and_settle("tom", "WAZAA#29", "/ecos claim #31 for 31d")
    assert "30 days at most" in harness.list_reply_texts("WAZAA#29")[-1]
    harness.comment_and_settle("tom", CHORE, "/ecos claim for 2h")
    assert (harness.list_assignees(CHORE), harness.list_reply_texts(CHORE)) == (["tom"], [])
    harness.comment_and_settle("anna", CHORE, "/ecos claim")
    assert "claimed by `@tom`. Next best: " in harness.list_reply_texts(CHORE)[0]
    harness.wait(2 * HOUR)

    assert (harness.describe_holder(CHORE), harness.list_assignees(CHORE)) == ("free", [])


def test_unassigning_the_holder_ends_the_claim(harness: AgentHarness) -> None:
    harness.comment_and_settle("tom", CHORE, "/ecos claim")
    harness.act_and_settle(acts.Unassign, "anna", CHORE, "tom")

    assert (harness.describe_holder(CHORE), harness.list_assignees(CHORE)) == ("free", [])


def test_ending_a_claim_keeps_labels_and_assignees_that_people_set(harness: AgentHarness) -> None:
    for command in ("claim", "release"):
        harness.comment_and_settle("tom", CHORE, f"/ecos {command}")
    harness.act_and_settle(acts.AddLabel, "anna", CHORE, "claimed")
    harness.call("ada", Claim(CHORE))
    harness.settle()
    harness.act_and_settle(acts.Assign, "tom", CHORE, "tom")
    harness.comment_and_settle("anna", CHORE, "/ecos release")
    harness.wait(DAY // 4)

    assert (harness.list_assignees(CHORE), harness.list_labels(CHORE)) == (["tom"], ["claimed"])
    assert (harness.describe_holder(CHORE), read_inbox_events(harness, "ada")) == ("assigned @tom", ["assigned"])


@pytest.mark.long
@pytest.mark.parametrize("gap", [0, 2_000])
@pytest.mark.parametrize("order", [*permutations(range(3))])
@pytest.mark.each_choice(1)
def test_assignee_is_correct_for_any_order_of_assignment_webhooks(
    harness: AgentHarness, order: tuple[int, ...], gap: int
) -> None:
    hooks, name = [], harness.state.repositories[harness.get_item_id(CHORE).repo].snapshot.name
    for act, login in ((acts.Assign, "anna"), (acts.Unassign, "anna"), (acts.Assign, "tom")):
        harness.act(act("anna", name, 31, login))
        hooks += harness.world.due_webhooks(harness.now)
        harness.wait(gap)
    for nth in order:
        harness.receive(hooks[nth])
        harness.wait(1_000)

    assert harness.describe_holder(CHORE) == "assigned @tom"


@pytest.mark.guard
def test_only_a_maintainer_can_release_someone_elses_claim(harness: AgentHarness) -> None:
    harness.call("ada", Claim(CHORE))
    harness.comment_and_settle("tom", CHORE, "/ecos release\n/ecos claim FLUENCE#20")
    assert (harness.describe_holder(CHORE), harness.describe_holder("FLUENCE#20")) == ("claimed ada", "free")
    harness.comment_and_settle("anna", "FLUENCE#20", "/ecos release WAZAA#31")
    assert harness.describe_holder(CHORE) == "free"


@pytest.mark.guard
def test_registered_bot_can_give_commands_only_in_its_own_repositories(harness: AgentHarness) -> None:
    for where in (CHORE, "FLUENCE#20"):
        harness.comment_and_settle("renobot", where, "/ecos claim")

    assert (harness.describe_holder(CHORE), harness.describe_holder("FLUENCE#20")) == ("claimed reno", "free")
    assert harness.list_reply_texts("FLUENCE#20") == []


@pytest.mark.guard
def test_an_agent_has_a_user_s_rights_only_with_their_consent(harness: AgentHarness) -> None:
    assert harness.call("toms", Claim("Vault#7"))["ok"]
    with pytest.raises(UserMistake, match="may not work on gerivdb/FLUENCE#20"):
        harness.call("toms", Claim("FLUENCE#20"))
    harness.comment_and_settle("tom", CHORE, "/ecos agent toms --stop")
    harness.comment_and_settle("anna", CHORE, "/ecos agent toms")

    assert harness.describe_holder("Vault#7") == "free"
    with pytest.raises(UserMistake, match="tom has to comment `/ecos agent toms`"):
        harness.list_ready_issues("toms")
    with pytest.raises(UserMistake, match="not registered"):
        harness.list_ready_issues("nobody")


def test_next_skips_an_issue_the_agent_released_and_master_issues_cannot_be_claimed() -> None:
    harness = AgentHarness()
    first = harness.call("ada", Next())
    harness.call("ada", Release(first["item"], first["token"]))

    assert harness.call("ada", Next())["item"] != first["item"] == harness.call("bob", Next())["item"]
    assert harness.call("ada", Claim("WAZAA#29"))["reason"] == "master"


def test_next_skips_a_released_issue_after_a_restart_until_a_person_releases_it() -> None:
    harness = AgentHarness()
    first = harness.call("ada", Next())
    harness.call("ada", Release(first["item"], first["token"]))
    harness.crash_and_restart()
    harness.settle()
    assert harness.call("ada", Next())["item"] != first["item"]

    harness.comment_and_settle("anna", first["item"], "/ecos release")
    assert harness.call("ada", Next())["item"] == first["item"]


@pytest.mark.parametrize("during_claim", [False, True])
def test_ending_a_claim_keeps_an_assignment_whose_webhook_has_not_arrived(
    harness: AgentHarness, during_claim: bool
) -> None:
    repo = parse_issue_name(CHORE).repo
    if during_claim:
        harness.comment_and_settle("tom", CHORE, "/ecos claim for 1h")
        harness.act(acts.Unassign("anna", repo, 31, "tom"))
    harness.act(acts.Assign("anna", repo, 31, "tom"))
    late_webhooks = harness.world.due_webhooks(harness.now)
    if not during_claim:
        harness.comment_and_settle("tom", CHORE, "/ecos claim for 1h")
    harness.comment_and_settle("tom", CHORE, "/ecos release")
    assert harness.list_assignees(CHORE) == ["tom"]

    for webhook in late_webhooks:
        harness.receive(webhook)
    harness.settle()
    assert (harness.describe_holder(CHORE), harness.list_assignees(CHORE)) == ("assigned @tom", ["tom"])


@pytest.mark.guard
@pytest.mark.parametrize("by_hand", [False, True])
def test_with_a_token_ecos_removes_its_own_assignment_but_not_that_of_the_tokens_user(by_hand: bool) -> None:
    harness = harness_with({}, polls=True)
    harness.comment_and_settle("tom", CHORE, "/ecos claim")
    assert wait_for_poll(harness).list_assignees(CHORE) == ["tom"]
    if by_hand:
        for act in (acts.Unassign, acts.Assign):
            harness.act(act("anna", parse_issue_name(CHORE).repo, 31, "tom"))
    harness.call("terminal", Release(CHORE))

    assert wait_for_poll(harness).list_assignees(CHORE) == (["tom"] if by_hand else [])
    assert harness.describe_holder(CHORE) == ("assigned @tom" if by_hand else "free")


def test_ending_a_claim_removes_the_assignment_if_github_refuses_to_list_the_events(harness: AgentHarness) -> None:
    harness.comment_and_settle("tom", CHORE, "/ecos claim")
    harness.world.faults = FaultSchedule((Rule(ErrorStatus(404), "GET", "/issues/31/events", times=99),))
    harness.comment_and_settle("tom", CHORE, "/ecos release")
    assert (harness.describe_holder(CHORE), harness.list_assignees(CHORE)) == ("free", [])


def test_ending_a_claim_removes_the_assignment_despite_an_event_of_an_unknown_shape(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    harness.comment_and_settle("tom", CHORE, "/ecos claim")
    build_event = events._event
    odd_fields = {"sub_issue": {"number": 7, "repository": None}}
    monkeypatch.setattr(events, "_event", lambda *args: build_event(*args) | odd_fields)
    harness.comment("tom", CHORE, "/ecos release")
    harness.wait(5 * MINUTE)
    assert harness.list_assignees(CHORE) == []


def test_comment_that_claims_and_finishes_an_issue_closes_it(harness: AgentHarness) -> None:
    harness.comment_and_settle("tom", CHORE, "/ecos claim\n/ecos done")
    harness.wait(5 * MINUTE)
    assert (harness.is_open(CHORE), harness.list_assignees(CHORE)) == (False, ["tom"])


def test_claim_holder_stays_assigned_when_a_second_assignee_is_added(harness: AgentHarness) -> None:
    harness.comment_and_settle("tom", CHORE, "/ecos claim")
    harness.act_and_settle(acts.Assign, "tom", CHORE, "anna")

    assert harness.list_assignees(CHORE) == ["tom", "anna"]


@pytest.mark.guard
def test_done_refuses_a_private_pull_request_but_accepts_a_named_public_one(harness: AgentHarness) -> None:
    token = harness.call("toms", Claim(CHORE))["token"]
    harness.act(acts.OpenPull("anna", parse_issue_name("Vault#7").repo, "Hidden", "Closes WAZAA#31"))
    harness.settle()
    with pytest.raises(UserMistake, match="call done after the merge"):
        harness.call("toms", Done(CHORE, token))
    harness.call("toms", Done(CHORE, token, pull_request=PULL))
    harness.wait(2 * HOUR)

    assert (harness.describe_holder(CHORE), harness.is_open(CHORE)) == ("in-review toms", True)


def test_agent_call_renews_the_claim_while_github_is_down(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    harness.call("toms", Claim(CHORE, "10m"))
    monkeypatch.setattr(Port, "send", lambda *_: GitHubAnswer(502))
    for _ in range(3):
        harness.wait(6 * MINUTE)
        with pytest.raises(Outage):
            harness.list_ready_issues("toms")

    assert harness.describe_holder(CHORE) == "claimed toms"


def test_finished_issue_that_github_refuses_to_close_becomes_free_again(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    harness.call("ada", Done(CHORE, harness.call("ada", Claim(CHORE))["token"]))
    with monkeypatch.context() as refusing:
        refusing.setattr(Port, "send", lambda *_: GitHubAnswer(422))
        harness.settle()
    assert harness.describe_holder(CHORE) == "done ada"
    harness.wait(DAY)

    assert (harness.describe_holder(CHORE), read_inbox_events(harness, "ada")) == ("free", ["expired"])


def test_status_reply_says_in_review_once_and_each_linked_item_once(harness: AgentHarness) -> None:
    token = harness.call("toms", Claim(CHORE))["token"]
    harness.edit_body("tom", PULL, "Closes #31")
    harness.call("toms", Done(CHORE, token))
    harness.comment_and_settle("anna", CHORE, "See #30, and see FLUENCE#20.")
    harness.comment_and_settle("anna", CHORE, "/ecos status")

    reply = harness.list_reply_texts(CHORE)[-1]

    assert "Status: **in review** (submitted by `toms` in [WAZAA" in reply
    assert [row for row in reply.splitlines() if row.startswith("- relates to") and "/30)" in row] == []
    assert reply.count("- relates to [FLUENCE") == 1
