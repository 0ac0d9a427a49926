"""Long polling with ``next`` and inbox events for claim holders, at a follower and without webhooks."""

from copy import replace

import pytest

from bot.basics.vocabulary import HOUR
from bot.features.agents.sessions.yjs.store import EditStore
from bot.features.agents.tools import next_issue
from bot.lab.sandbox import acts
from bot.runner_api.agent_tools import Ask, Claim, Inbox, Next, Release
from tests.features.agents.claims.group import GroupHarness
from tests.features.agents.claims.harness import AGENTS, MINUTE, AgentHarness
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.harness import build_test_policy, parse_issue_name

CHORE, BLOCKER = "WAZAA#31", "FLUENCE#20"
WAITING = Next(repository="WAZAA", wait=600)


@pytest.fixture(autouse=True)
def only_woken(monkeypatch: pytest.MonkeyPatch) -> None:
    """A waiting call does not look again by itself."""
    monkeypatch.setattr(next_issue, "RECHECK_INTERVAL_SECONDS", HOUR / 1_000)


def test_waiting_next_call_at_a_follower_is_woken_and_survives_a_leader_crash() -> None:
    group = GroupHarness()
    token = group.call("reno", Claim(CHORE))["token"]
    calls = [group.begin_at(1, "ada", WAITING), group.begin_at(2, "bob", WAITING)]
    group.wait(MINUTE)
    group.begin_at(0, "reno", Release(CHORE, token))
    group.wait(2_000)
    (served,), (left,) = ([call for call in calls if call.done() is done] for done in (True, False))
    assert served.result()["item"] == f"gerivdb/{CHORE}"

    group.crash_and_restart()
    item = group.create_issue("anna", "WAZAA", "New")
    group.wait(MINUTE)

    assert left.result()["item"] == f"gerivdb/{item}"


class Polled(PollingHarness, AgentHarness):
    def __init__(self, user: str | None) -> None:
        self._edits = EditStore(None)
        PollingHarness.__init__(self, user, policy=replace(build_test_policy(), agents=AGENTS))


@pytest.fixture(params=["anna", None], ids=["token", "App"])
def polled(request: pytest.FixtureRequest) -> Polled:
    return Polled(request.param)


@pytest.mark.long
@pytest.mark.parametrize("change", ["opened", "unblocked", "answered"])
def test_change_found_by_polling_wakes_a_waiting_next_call(polled: Polled, change: str) -> None:
    item = CHORE
    if change == "answered":
        polled.call("ada", Ask(CHORE, "Which?", polled.call("ada", Claim(CHORE))["token"]))
    else:
        polled.comment("anna", CHORE, f"Depends on {BLOCKER}")
    call = polled.catch_up().start_call("ada", WAITING)
    polled.catch_up()
    assert not call.done()

    if change == "opened":
        item = polled.create_issue("anna", "WAZAA", "New")
    elif change == "unblocked":
        polled.act(acts.CloseIssue("anna", parse_issue_name(BLOCKER).repo, parse_issue_name(BLOCKER).number))
    else:
        polled.comment("anna", CHORE, "The first")
    polled.catch_up()

    assert call.result()["item"] == f"gerivdb/{item}"


@pytest.mark.long
def test_polling_notifies_the_claim_holder_once_of_each_issue_edit(polled: Polled) -> None:
    def edits() -> list[tuple[bool, bool]]:
        events = polled.catch_up().catch_up().call("ada", Inbox())["events"]
        edited = (event for event in events if event["type"] == "claim.edited")
        return [(event["title"], event["body"]) for event in edited]

    chore = parse_issue_name(CHORE)
    polled.call("ada", Claim(CHORE))
    polled.act(acts.AddLabel("tom", chore.repo, chore.number, "P0"))
    assert edits() == []
    polled.edit_body("anna", CHORE, "Do something else")
    assert edits() == [(False, True)]
    polled.act(acts.EditIssue("tom", chore.repo, chore.number, title="Another chore"))
    assert edits() == [(True, False)]
    polled.comment("tom", CHORE, "Any news?")
    polled.restart(polled.course.token and "anna")
    assert edits() == []
