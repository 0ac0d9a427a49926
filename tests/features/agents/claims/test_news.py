"""Long polling with ``next``, inbox events for claim holders, expired claims, claimed paths, and agent instances."""

import asyncio

import pytest

from bot.api.arguments import JsonObject
from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import Permission
from bot.features.agents.claims.inbounds import WorkCalled, WorkCallVerb
from bot.features.agents.teams.model import AssignTasks
from bot.features.agents.tools.service import MAX_CLAIMS_PER_AGENT
from bot.features.agents.tools.waiting_calls import MAX_WAITING_CALLS_PER_AGENT
from bot.lab.sandbox import acts
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.clients import ApiTokenGrant
from bot.record.payload import Received
from bot.runner_api.agent_tools import Claim, Context, Done, Inbox, Next, Note, Release
from tests.choice import mark_long_except
from tests.features.agents.claims.harness import MINUTE, AgentHarness
from tests.features.agents.claims.news_harness import list_ready_event_causes
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

CHORE = "WAZAA#31"
WAITING = Next(repository="WAZAA", wait=600)


@pytest.fixture
def harness() -> AgentHarness:
    harness = AgentHarness()
    harness.comment_and_settle("tom", "WAZAA#29", "/ecos agent toms")
    return harness


def read_inbox_events(harness: AgentHarness, who: str) -> list[str]:
    return [event.get("status", event["type"]) for event in harness.call(who, Inbox())["events"]]


def list_claimed_issues(harness: AgentHarness, who: str) -> list[str]:
    claims = harness.call(who, Inbox())["claims"]
    return [claim["item"].removeprefix("gerivdb/") for claim in claims]


def count_claim_requests(harness: AgentHarness) -> int:
    calls = (entry.inbound for entry in harness.list_payloads() if isinstance(entry, Received))
    return sum(isinstance(call, WorkCalled) and call.verb is WorkCallVerb.CLAIM for call in calls)


def start_waiting_calls(harness: AgentHarness, *names: str) -> list[asyncio.Task[JsonObject]]:
    """Start a ``next`` call for each agent in ``names``. The calls wait, because a person has the only issue."""
    harness.act_and_settle(acts.Assign, "anna", CHORE, "anna")
    calls = [harness.start_call(name, WAITING) for name in names]
    harness.wait(1_000)
    assert not any(call.done() for call in calls)
    return calls


@pytest.mark.parametrize(
    "change", mark_long_except(["opened", "unassigned", "unblocked", "released", "expired"], "opened", "unblocked")
)
def test_waiting_next_call_returns_as_soon_as_an_issue_is_ready(harness: AgentHarness, change: str) -> None:
    chore, token = parse_issue_name(CHORE), None
    if change == "unblocked":
        harness.comment_and_settle("anna", CHORE, "Depends on FLUENCE#20")
    elif change in ("released", "expired"):
        token = harness.call("bob", Claim(CHORE, "8m"))["token"]
    else:
        harness.act_and_settle(acts.Assign, "anna", CHORE, "anna")
    call = harness.start_call("ada", WAITING)
    harness.wait(8 * MINUTE - 2_000)
    assert not call.done()

    if change == "opened":
        harness.create_issue("anna", "WAZAA", "New")
    elif change == "unassigned":
        harness.act(acts.Unassign("anna", chore.repo, chore.number, "anna"))
    elif change == "unblocked":
        harness.act(acts.CloseIssue("anna", parse_issue_name("FLUENCE#20").repo, 20))
    elif change == "released":
        harness.call("bob", Release(CHORE, token))
    harness.wait(1_500 if change != "expired" else 5_000)

    assert call.result()["holder"] == "ada"


def test_waiting_next_call_times_out_and_renews_the_agents_claims_meanwhile(harness: AgentHarness) -> None:
    harness.call("ada", Claim(CHORE, "2m"))
    start = harness.now

    assert harness.call("ada", WAITING)["reason"] == "nothing-ready"
    assert 10 * MINUTE <= harness.now - start < 11 * MINUTE
    assert harness.describe_holder(CHORE) == "claimed ada"


def test_new_issue_goes_to_the_longest_waiting_agent_with_a_single_claim_request(harness: AgentHarness) -> None:
    names = ("ada", "bob", "toms", "reno")
    first, *rest = start_waiting_calls(harness, *(f"{name}/{nth}" for nth in range(50) for name in names))
    item = harness.create_issue("anna", "WAZAA", "New")
    harness.wait(5_000)

    assert first.result()["item"] == f"gerivdb/{item}"
    assert not any(call.done() for call in rest)
    assert count_claim_requests(harness) == 1


def test_cancelled_next_call_claims_no_issue(harness: AgentHarness) -> None:
    gone, stays = start_waiting_calls(harness, "ada", "bob")
    gone.cancel()
    harness.create_issue("anna", "WAZAA", "New")

    assert harness.wait_for_result(stays)["holder"] == "bob"
    assert list_claimed_issues(harness, "ada") == []


@pytest.mark.guard
def test_waiting_next_call_respects_permission_changes(harness: AgentHarness) -> None:
    (call,), repo = start_waiting_calls(harness, "toms"), parse_issue_name(CHORE).repo
    harness.act(acts.SetRole("anna", repo, "tom", Permission.READ))
    harness.wait(2 * MINUTE)
    harness.create_issue("anna", "WAZAA", "New")
    harness.wait(2 * MINUTE)
    assert not call.done()
    harness.act(acts.SetRole("anna", repo, "tom", Permission.WRITE))
    harness.wait(2 * MINUTE)
    assert call.result()["holder"] == "toms"

    call = harness.start_call("toms", WAITING)
    harness.comment_and_settle("tom", "WAZAA#29", "/ecos agent toms --stop")
    with pytest.raises(UserMistake, match="has to comment"):
        call.result()


def test_number_of_waiting_next_calls_per_agent_is_limited(harness: AgentHarness) -> None:
    start_waiting_calls(harness, *(f"ada/{nth}" for nth in range(MAX_WAITING_CALLS_PER_AGENT)))

    with pytest.raises(Outage, match="wait already"):
        harness.call("ada/more", WAITING)
    assert not harness.call("bob", Next(repository="WAZAA", wait=1))["ok"]


def test_ready_event_fires_on_each_unblocking_and_ignores_blockers_hidden_from_the_reader(
    harness: AgentHarness,
) -> None:
    item = harness.create_issue("anna", "WAZAA", "New", "Depends on FLUENCE#20")
    harness.comment_and_settle("anna", "Vault#7", f"Needed-By: gerivdb/{item}")
    harness.act_and_settle(acts.CloseIssue, "anna", "FLUENCE#20")
    assert list_ready_event_causes(harness, ApiTokenGrant("ada", agent=True), item) == ["FLUENCE#20"]
    assert list_ready_event_causes(harness, OPERATOR_GRANT, item) == []

    harness.act_and_settle(acts.CloseIssue, "anna", "Vault#7")
    part = harness.create_issue("anna", "WAZAA", "A part", f"Part of {item}")
    harness.act_and_settle(acts.CloseIssue, "anna", part)
    harness.call("bob", Release(item, harness.call("bob", Claim(item))["token"]))

    assert list_ready_event_causes(harness, ApiTokenGrant("ada", agent=True), item) == ["FLUENCE#20", part, None]
    assert list_ready_event_causes(harness, OPERATOR_GRANT, item) == ["Vault#7", part, None]
    assert list_ready_event_causes(harness, OPERATOR_GRANT, part) == [None]
    assert list_ready_event_causes(harness, OPERATOR_GRANT, CHORE) == []


def test_claim_holder_is_notified_of_edits_and_comments_but_not_of_labels(harness: AgentHarness) -> None:
    harness.call("ada", Claim(CHORE))
    harness.act_and_settle(acts.AddLabel, "anna", CHORE, "P0")
    harness.comment_and_settle("anna", CHORE, "Any news?")
    assert read_inbox_events(harness, "ada") == ["claim.commented"]
    harness.edit_body("anna", CHORE, "Do something else")
    harness.settle()

    (event,) = harness.call("ada", Inbox())["events"]
    assert (event["type"], event["title"], event["body"]) == ("claim.edited", False, True)
    assert read_inbox_events(harness, "bob") == []


def test_context_shows_the_pull_request_and_last_note_of_a_finished_blocker(harness: AgentHarness) -> None:
    blocker = harness.create_issue("anna", "WAZAA", "First")
    harness.comment_and_settle("anna", CHORE, f"Depends on {blocker}")
    token = harness.call("bob", Claim(blocker))["token"]
    for text in ("Started", "The key is a UUID<!-- unseen -->"):
        harness.call("bob", Note(blocker, text, token))
    where = parse_issue_name(blocker)
    pull = harness.act(acts.OpenPull("tom", where.repo, "A fix", f"Closes #{where.number}")).number
    harness.settle()
    assert "last_note" not in harness.call("ada", Context(CHORE))["blockers"][0]
    harness.act_and_settle(acts.MergePull, "anna", f"WAZAA#{pull}")

    (told,) = harness.call("ada", Context(CHORE))["blockers"]
    assert told["pull_request"] == f"gerivdb/WAZAA#{pull}"
    note = told["last_note"]
    assert (note["by"], note["origin"], note["text"]) == ("bob", "agent", "The key is a UUID")


def test_expired_claim_can_be_resumed_by_its_holder_with_the_old_token(harness: AgentHarness) -> None:
    token = harness.call("ada", Claim(CHORE, "10m"))["token"]
    harness.wait(11 * MINUTE)
    assert "renews it" in harness.call("ada", Done(CHORE, token))["message"]
    assert not harness.call("bob", Claim(CHORE, token=token))["ok"]

    assert harness.call("ada", Claim(CHORE, token=token))["token"] == token
    assert harness.call("ada", Release(CHORE, token))["ok"]
    assert not harness.call("ada", Claim(CHORE, token=token))["ok"]


@pytest.mark.parametrize("since", ["another had it", "blocked", "third time"])
def test_expired_claim_cannot_be_resumed_after_another_claim_a_blocker_or_three_expiries(
    harness: AgentHarness, since: str
) -> None:
    token = harness.call("ada", Claim(CHORE, "10m"))["token"]
    harness.wait(11 * MINUTE)
    if since == "another had it":
        harness.call("bob", Release(CHORE, harness.call("bob", Claim(CHORE))["token"]))
    elif since == "blocked":
        harness.comment_and_settle("anna", CHORE, "Depends on FLUENCE#20")
    else:
        for _ in range(2):
            assert harness.call("ada", Claim(CHORE, token=token))["ok"]
            harness.wait(11 * MINUTE)

    assert not harness.call("ada", Claim(CHORE, token=token))["ok"]


def test_both_agents_are_told_of_overlapping_claimed_paths_using_their_own_paths(harness: AgentHarness) -> None:
    other = harness.create_issue("anna", "WAZAA", "Other")
    harness.settle()
    own = harness.call("ada", Claim(CHORE, paths=("src/cache/*.py", "README.md")))["token"]
    assert "overlaps" not in harness.call("bob", Claim("FLUENCE#20", paths=("README.md",)))
    first = harness.call("bob", Claim(other, paths=("src/cache.py", "docs")))
    assert ("overlaps" in first, read_inbox_events(harness, "ada")) == (False, [])

    for more in ("docs", "tests"):
        again = Claim(other, token=first["token"], paths=(".\\src\\cache\\key.py", more))
        assert harness.call("bob", again)["overlaps"] == [
            {"item": f"gerivdb/{CHORE}", "holder": "ada", "paths": ["src/cache/key.py"]}
        ]
    inbox = harness.call("ada", Inbox())
    assert [(event["type"], event["by"]) for event in inbox["events"]] == [("claim.overlap", "bob")]
    assert inbox["claims"][0]["overlaps"][0]["paths"] == ["src/cache"]

    harness.call("ada", Release(CHORE, own))
    harness.call("ada", Claim(CHORE))
    assert "overlaps" not in harness.call("bob", Claim(other, token=first["token"]))


@pytest.mark.parametrize(
    "paths", [("/etc",), ("C:\\a",), ("a/../b",), ("",), ("a\nb",), ("\ud83d",), (*map(str, range(101)),)]
)
def test_claim_with_invalid_paths_is_refused(harness: AgentHarness, paths: tuple[str, ...]) -> None:
    with pytest.raises(UserMistake, match="nothing was done"):
        harness.call("ada", Claim(CHORE, paths=paths))
    assert harness.describe_holder(CHORE) == "free"


def test_each_agent_instance_has_its_own_claims_and_inbox(harness: AgentHarness) -> None:
    harness.call("ada/left", Claim(CHORE))
    harness.call("ada/right", Claim("FLUENCE#20"))
    assert harness.call("ada/right", Claim(CHORE))["instance"] == "left"
    assert "instance" not in harness.call("bob", Claim(CHORE))
    assert [list_claimed_issues(harness, who) for who in ("ada/left", "ada")] == [[CHORE], []]
    for _ in range(2):
        harness.wait(40 * MINUTE)
        assert (read_inbox_events(harness, "ada/right"), read_inbox_events(harness, "ada")) == ([], [])

    assert (harness.describe_holder(CHORE), harness.describe_holder("FLUENCE#20")) == ("free", "claimed ada")
    assert read_inbox_events(harness, "ada/left") == ["ending", "expired"]


@pytest.mark.guard
def test_a_claim_moves_to_the_instance_that_uses_its_token(harness: AgentHarness) -> None:
    token = harness.call("ada", Claim(CHORE))["token"]
    assert not harness.call("ada/new", Release(CHORE))["ok"]
    assert not harness.call("bob/new", Note(CHORE, "Mine", token))["ok"]

    assert harness.call("ada/new", Note(CHORE, "In a worktree now", token))["ok"]
    assert [list_claimed_issues(harness, who) for who in ("ada", "ada/new")] == [[], [CHORE]]


def test_renewal_by_the_old_agent_instance_does_not_move_a_claim_back(harness: AgentHarness) -> None:
    token = harness.call("ada", Claim(CHORE))["token"]
    harness.wait(2 * MINUTE)
    harness.start_call("ada/new", Note(CHORE, "In a worktree now", token))
    harness.call("ada", Context(CHORE))

    assert [list_claimed_issues(harness, who) for who in ("ada", "ada/new")] == [[], [CHORE]]


def test_offers_claim_limit_and_consent_are_shared_by_all_instances_of_an_agent(harness: AgentHarness) -> None:
    harness.request_staffing(AssignTasks(apply=True))
    assert read_inbox_events(harness, "ada/left") == read_inbox_events(harness, "ada/right") == ["offer.changed"]
    items = [harness.create_issue("anna", "WAZAA", f"Step {nth}") for nth in range(MAX_CLAIMS_PER_AGENT)]
    harness.settle()
    assert all(harness.call(f"toms/{nth}", Claim(item))["ok"] for nth, item in enumerate(items))
    with pytest.raises(UserMistake, match="other instances"):
        harness.call("toms/more", Claim(CHORE))

    harness.comment_and_settle("tom", "WAZAA#29", "/ecos agent toms --stop")
    assert {*map(harness.describe_holder, items)} == {"free"}
