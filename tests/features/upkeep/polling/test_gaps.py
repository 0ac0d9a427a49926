"""Polling loses no change when GitHub's responses are stale, fail or contradict each other."""

from unittest.mock import patch

import pytest

from bot.basics.vocabulary import DAY, HOUR, Instant
from bot.github.port import GRAPHQL_PATH, Call, GitHubAnswer, NoAnswer, Outcome
from bot.lab.sandbox import acts
from bot.lab.sandbox.direct import Port
from tests.choice import mark_long_except
from tests.features.upkeep.polling.away_harness import fail_github_calls
from tests.features.upkeep.polling.changes_harness import COMMAND, FLUENCE, USES, WAZAA
from tests.features.upkeep.polling.harness import POLL_ROUND_MS, PollingHarness

pytestmark = pytest.mark.slow

PLAN, CHORE = "WAZAA#29", "WAZAA#31"
LIST = "/installation/repositories"


@pytest.mark.parametrize("stopped", mark_long_except([False, True], True))
def test_command_written_while_github_answered_403_runs_once_access_returns(stopped: bool) -> None:
    """As when an organization takes requests only from its own network."""
    harness, send = PollingHarness(), Port.send
    refused = harness.state.repositories[harness.get_item_id(PLAN).repo].installation

    def outside(port: Port, call: Call, now: Instant) -> Outcome:
        return GitHubAnswer(403) if call.installation == refused else send(port, call, now)

    harness.comment("anna", PLAN, COMMAND)
    with patch.object(Port, "send", outside):
        harness.sleep(2 * HOUR)
        harness.wait(35 * 60_000)
        if stopped:
            harness.crash_and_restart()
            harness.wait(POLL_ROUND_MS)
    assert harness.catch_up().catch_up().list_links() == {USES}


def test_renamed_repository_is_still_polled_after_a_stale_listing_shows_its_old_name() -> None:
    harness, send = PollingHarness(), Port.send
    old: dict[Call, Outcome] = {}
    asked = 0

    def lagging(port: Port, call: Call, now: Instant) -> Outcome:
        nonlocal asked
        outcome = send(port, call, now)
        if call.path != LIST:
            return outcome
        before = old.setdefault(call, outcome)
        renamed = "FLOW" in repr(outcome)
        asked += renamed
        return before if renamed and asked == 2 else outcome

    with patch.object(Port, "send", lagging):
        harness.catch_up().act(acts.RenameRepository("anna", FLUENCE, "FLOW"))
        harness.comment("anna", "FLOW#20", "/ecos help")
        harness.catch_up().catch_up()
    assert len(harness.list_reply_texts("FLOW#20")) == 1


def test_a_comment_that_is_edited_again_during_a_poll_is_read_again() -> None:
    harness, send = PollingHarness(), Port.send
    comment = harness.comment("anna", CHORE, "Hello")
    harness.catch_up().edit_comment("anna", comment, "Hello again")
    harness.sleep(2_000)
    edits = [acts.EditComment("anna", comment, "Part of #29")]

    def editing(port: Port, call: Call, now: Instant) -> Outcome:
        if call.path == GRAPHQL_PATH and edits:
            harness.act(edits.pop())
        return send(port, call, now)

    with patch.object(Port, "send", editing):
        assert harness.catch_up().list_links() == {(CHORE, "part-of", PLAN)}


@pytest.mark.parametrize("error", [{"message": "Something went wrong"}, {"type": "RATE_LIMITED", "message": "Later"}])
def test_bot_edit_is_not_attributed_to_the_comment_author_while_graphql_fails(error: dict[str, str]) -> None:
    harness = PollingHarness()
    comment = harness.comment("anna", CHORE, "Hello")
    harness.catch_up().edit_comment("renobot", comment, "Part of #29")
    with fail_github_calls(GitHubAnswer(200, body={"data": None, "errors": [error]}), GRAPHQL_PATH):
        harness.wait(POLL_ROUND_MS)
    assert harness.catch_up().catch_up().list_links() == set()


def test_outage_warning_with_a_user_token_avoids_github_app_terms() -> None:
    harness = PollingHarness("anna")
    with fail_github_calls(GitHubAnswer(502)):
        (warning,) = harness.wait(POLL_ROUND_MS).warnings
    assert "when asked for the list of accounts" in warning


def test_outage_warning_without_a_network_says_what_to_check() -> None:
    harness = PollingHarness("anna")
    with fail_github_calls():
        (warning,) = harness.wait(POLL_ROUND_MS).warnings
    assert warning.startswith("cannot connect to GitHub: check the network; ecos keeps trying")


def test_title_change_is_detected_when_the_issue_also_got_a_comment_two_days_ago() -> None:
    harness = PollingHarness()
    harness.act(acts.EditIssue("anna", WAZAA, 31, title="Renamed"))
    harness.comment("anna", CHORE, "That is better")
    harness.sleep(2 * DAY)
    title = harness.catch_up().state.items[harness.get_item_id(CHORE)].title
    assert harness.proposed_texts[title] == "Renamed"


def test_links_are_kept_when_a_repository_disables_its_issues() -> None:
    harness, send = PollingHarness(), Port.send

    def turned_off(port: Port, call: Call, now: Instant) -> Outcome:
        if call.path == "/repos/gerivdb/FLUENCE/issues":
            return GitHubAnswer(200, body=[])
        if call.path == "/repos/gerivdb/FLUENCE/issues/20":
            return GitHubAnswer(410, body={"message": "Issues are disabled for this repo"})
        return send(port, call, now)

    harness.comment("anna", PLAN, COMMAND)
    harness.catch_up()
    with patch.object(Port, "send", turned_off):
        harness.comment("anna", PLAN, "Hello")
        harness.wait(2 * POLL_ROUND_MS)
    assert harness.list_links() == {USES}


def test_all_repositories_are_polled_right_after_an_outage_ends() -> None:
    """Refreshes wait for that."""
    harness = PollingHarness()
    harness.sleep(30 * DAY)
    harness.catch_up()
    with patch.object(Port, "send", lambda *_: NoAnswer("ConnectError", sent=False)):
        harness.wait(65_000)
    back = harness.now
    harness.wait(25_000)
    assert harness.replica.contact.read_until > back


def test_command_is_answered_when_a_later_request_of_the_same_poll_fails() -> None:
    harness = PollingHarness()
    harness.comment("anna", "WAZAA#30", "/ecos help")
    with fail_github_calls(GitHubAnswer(502), "/pulls/30"):
        harness.wait(POLL_ROUND_MS)
    assert harness.list_own_comments("WAZAA#30") == []

    harness.wait(5 * POLL_ROUND_MS)

    assert len(harness.list_own_comments("WAZAA#30")) == 1
