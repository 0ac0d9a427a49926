"""Agents mark issues as blocked, split them, ask questions, and report how they finished."""

from copy import replace

import pytest

from bot.basics.errors import UserMistake
from bot.lab.sandbox import acts
from bot.record.policy import Agent, AgentRules
from bot.runner_api.agent_tools import Ask, Block, Claim, Context, Discovered, Done, Inbox, Next, Release
from bot.state.feature_tables.holds import RELEASES
from tests.features.agents.claims.harness import AGENT_REPOS, AGENTS, MINUTE, AgentHarness
from tests.features.agents.claims.holds_harness import render_brief_lines
from tests.features.upkeep.polling.own_writes_harness import PollingAgentHarness
from tests.replica.harness import build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

CHORE, OTHER, SECRET = "WAZAA#31", "FLUENCE#20", "Vault#7"
INSIDER = Agent("eve", (*AGENT_REPOS, parse_issue_name(SECRET).repo))


def build_strict_harness() -> AgentHarness:
    rules = AgentRules(max_releases=3, check_pull_request=True, publish_done_note=True)
    return AgentHarness(replace(build_test_policy(), agents=(*AGENTS, INSIDER), agent_rules=rules))


def claim(harness: AgentHarness, item: str = CHORE, who: str = "ada") -> int:
    token: int = harness.call(who, Claim(item))["token"]
    return token


def build_harness_with_question(question: str = "UUID or token?") -> AgentHarness:
    harness = build_strict_harness()
    assert harness.call("ada", Ask(CHORE, question, claim(harness)))["work_status"] == "on hold"
    harness.settle()
    return harness


def read_questions(harness: AgentHarness, item: str = CHORE) -> list[tuple[str, str, str | None]]:
    rows = harness.call("bob", Context(item))["questions"]
    return [(row["kind"], row["origin"], row["text"]) for row in rows]


def list_links_on_github(harness: AgentHarness) -> set[tuple[str, str, str]]:
    links = (link for link, record in harness.state.links.items() if record.native.is_made_by_ecos)
    return {
        (harness.format_issue_name(link.source), link.relation, harness.format_issue_name(link.target))
        for link in links
    }


def test_block_creates_a_github_dependency_and_the_issue_is_ready_once_the_blocker_closes() -> None:
    harness = build_strict_harness()
    assert harness.call("ada", Block(CHORE, OTHER))["reason"] == "not-holder"
    answer = harness.call("ada", Block(CHORE, OTHER, claim(harness), "Needs the schema"))
    harness.settle()

    assert (answer["work_status"], answer["holder"]) == ("blocked", None)
    assert list_links_on_github(harness) == {(CHORE, "depends-on", OTHER)}
    harness.act_and_settle(acts.CloseIssue, "anna", OTHER)
    assert harness.call("ada", Next(repository="WAZAA"))["item"] == f"gerivdb/{CHORE}"


def test_one_of_two_concurrent_block_calls_that_form_a_cycle_is_refused() -> None:
    harness = build_strict_harness()
    first, second = claim(harness), claim(harness, OTHER, "bob")
    calls = (
        harness.start_call("ada", Block(CHORE, OTHER, first)),
        harness.start_call("bob", Block(OTHER, CHORE, second)),
    )

    assert {harness.wait_for_result(call).get("reason") for call in calls} == {None, "cycle"}
    assert len(harness.list_links()) == 1
    assert [harness.describe_holder(CHORE), harness.describe_holder(OTHER)].count("free") == 1


@pytest.mark.guard
def test_agent_tools_do_not_leak_private_references_into_a_public_repository() -> None:
    harness = build_strict_harness()
    token = claim(harness, who="eve")
    for call in (
        Block(CHORE, SECRET, token),
        Ask(CHORE, "As in vault#7?", token),
        Discovered("Keys", item=SECRET, repository="WAZAA"),
        Discovered("Keys", item=CHORE, relation="blocker", repository="Vault"),
        Discovered("As in gerivdb/Vault", item=CHORE, relation="part"),
    ):
        with pytest.raises(UserMistake, match=r"readers of .* may not"):
            harness.call("eve", call)
    with pytest.raises(UserMistake, match="may not work in"):
        harness.call("reno", Discovered("Keys", item=CHORE, repository="FLUENCE"))
    harness.call("eve", Done(CHORE, token, "By Vault#7"))
    harness.wait(120_000)

    assert "no note that can be shown" in harness.list_reply_texts(CHORE)[0]


def test_discovered_sub_issue_and_blocker_are_linked_on_github_and_join_the_plan() -> None:
    harness = build_strict_harness()
    harness.comment_and_settle("anna", CHORE, "Part of #29")
    token = claim(harness)
    part, blocker = (
        harness.call("ada", call)["item"].removeprefix("gerivdb/")
        for call in (Discovered("Half", relation="part", repository="FLUENCE"), Discovered("First", relation="blocker"))
    )
    assert harness.call("ada", Release(CHORE, token))["work_status"] == "blocked"
    harness.settle()

    assert harness.get_body(part).startswith(f"Filed by the agent `ada`. Found while working on gerivdb/{CHORE}.")
    assert list_links_on_github(harness) >= {
        (part, "part-of", CHORE),
        (CHORE, "depends-on", blocker),
        (blocker, "part-of", "WAZAA#29"),
    }
    assert harness.list_ready_issues(plan="WAZAA#29") == [blocker]


@pytest.mark.guard
def test_agent_question_holds_the_issue_until_a_person_with_rights_answers() -> None:
    harness = build_harness_with_question("@anna @stranger @nobody-at-all: UUID or token?\n/ecos release")
    (posted,) = harness.list_reply_texts(CHORE)
    assert (posted.count("@anna"), posted.count("@stranger")) == (1, 0)
    assert render_brief_lines(harness)[0].endswith(
        f"UUID or token? /ecos release`.\nAnswer: `ecos answer '{CHORE}' TEXT`"
    )
    for by, words in (("stranger", "Token"), ("rita", "Token"), ("anna", "/ecos status")):
        harness.comment_and_settle(by, CHORE, words)
    assert harness.call("bob", Claim(CHORE))["reason"] == "not-ready"
    harness.act_and_settle(acts.AddLabel, "anna", OTHER, "P0")
    harness.comment_and_settle("tom", CHORE, "UUID")

    assert render_brief_lines(harness) == []
    assert [row[:2] for row in read_questions(harness)] == [("question", "agent"), ("answer", "maintainer")]
    assert read_questions(harness)[1][2] == "UUID"
    assert harness.call("ada", Inbox())["events"][-1]["type"].endswith("claim.answered")
    assert harness.call("ada", Next())["item"] == f"gerivdb/{CHORE}"


def test_deleting_an_answer_reopens_the_question_and_deleting_the_question_ends_the_hold() -> None:
    harness = build_harness_with_question()
    answer = harness.comment("anna", CHORE, "UUID")
    harness.settle()
    harness.edit_comment("anna", answer, "Token")
    harness.settle()
    assert read_questions(harness)[1][2] == "Token"
    harness.act(acts.DeleteComment("anna", answer))
    harness.settle()
    assert CHORE not in harness.list_ready_issues()
    harness.act(acts.DeleteComment("anna", harness.list_own_comments(CHORE)[0].id))
    harness.settle()

    assert CHORE in harness.list_ready_issues()


def test_agent_question_survives_an_issue_transfer_and_ends_on_release() -> None:
    harness, moved = build_harness_with_question(), "FLUENCE#21"
    harness.act_and_settle(acts.TransferIssue, "anna", CHORE, parse_issue_name(OTHER).repo)
    assert read_questions(harness, moved) == [("question", "agent", "UUID or token?")]
    assert moved not in harness.list_ready_issues()
    harness.comment_and_settle("anna", moved, "/ecos release")

    assert read_questions(harness, moved)[1] == ("released", "maintainer", None)
    assert moved in harness.list_ready_issues()


def test_question_posted_with_a_user_token_is_answered_only_by_the_users_own_comment() -> None:
    harness = PollingAgentHarness()
    harness.call("ada", Ask(CHORE, "UUID or token?", claim(harness)))
    harness.catch_up().catch_up()
    assert len(harness.list_own_comments(CHORE)) == 1
    assert CHORE not in harness.list_ready_issues()
    harness.comment("anna", CHORE, "UUID")
    harness.catch_up()

    assert read_questions(harness)[1] == ("answer", "maintainer", "UUID")


@pytest.mark.long
def test_polling_finds_that_a_question_was_deleted() -> None:
    harness = PollingAgentHarness()
    harness.call("ada", Ask(CHORE, "UUID or token?", claim(harness)))
    harness.catch_up().catch_up()
    harness.act(acts.DeleteComment("anna", harness.list_own_comments(CHORE)[0].id))
    harness.catch_up().catch_up()

    assert CHORE in harness.list_ready_issues()


@pytest.mark.parametrize("limited", [True, False])
def test_issue_released_three_times_waits_for_a_person_if_the_policy_sets_that_limit(limited: bool) -> None:
    harness = build_strict_harness() if limited else AgentHarness()
    harness.call("ada", Block(CHORE, OTHER, claim(harness)))
    harness.act_and_settle(acts.CloseIssue, "anna", OTHER)
    for who in ("ada", "bob", "reno"):
        released = harness.call(who, Release(CHORE, claim(harness, who=who)))

    assert ("now waits for a person" in released["message"]) is limited
    assert ("1 on hold" in harness.call("ada", Next(repository="WAZAA"))["message"]) is limited
    assert (CHORE not in harness.list_ready_issues()) is limited
    assert ["gave up 3 times" in line for line in render_brief_lines(harness)] == [True] * limited
    harness.comment_and_settle("tom", CHORE, "/ecos release")
    assert CHORE in harness.list_ready_issues()
    assert harness.call("ada", Next(repository="WAZAA"))["ok"]


def test_next_tool_tells_the_agent_that_its_question_was_answered() -> None:
    harness = build_harness_with_question()
    harness.comment_and_settle("anna", CHORE, "A token")
    assert "was answered" in harness.call("ada", Next(repository="WAZAA"))["message"]


def test_repeated_discovered_call_reports_the_issue_as_already_filed() -> None:
    harness = build_strict_harness()
    call = Discovered("Add the column", item=CHORE, token=claim(harness))
    first, again = (harness.call("ada", call)["message"].split(" as ")[0] for _ in range(2))
    assert (first, again) == ("Filed", "Already filed")


def test_agent_that_released_an_issue_and_later_asked_about_it_gets_the_issue_again() -> None:
    harness = AgentHarness()
    harness.call("ada", Release(CHORE, claim(harness)))
    harness.call("ada", Ask(CHORE, "UUID or token?", claim(harness)))
    harness.comment_and_settle("tom", CHORE, "/ecos release")

    assert harness.call("ada", Next())["item"] == f"gerivdb/{CHORE}"


def test_comment_with_text_and_a_release_command_counts_as_an_answer() -> None:
    harness = build_harness_with_question()
    harness.comment_and_settle("tom", CHORE, "UUID\n/ecos release")

    assert read_questions(harness)[1] == ("answer", "maintainer", "UUID\n/ecos release")
    (event,) = harness.call("ada", Inbox())["events"]
    assert event["comment"]


def test_block_and_ask_on_an_expired_claim_explain_how_to_continue() -> None:
    harness = build_strict_harness()
    token = claim(harness)
    harness.wait(70 * MINUTE)

    assert "renews it" in harness.call("ada", Ask(CHORE, "UUID?", token))["message"]
    assert "note was not stored" in harness.call("ada", Block(CHORE, OTHER, token, "A"))["message"]


def test_worktree_instance_can_split_an_issue_claimed_in_the_main_checkout() -> None:
    harness = build_strict_harness()
    claim(harness, OTHER, "ada/right")
    token = claim(harness)
    assert "another instance" in harness.call("ada/left", Claim(CHORE))["message"]
    assert CHORE in harness.call("ada/left", Discovered("Half", relation="part"))["message"]
    harness.call("ada/left", Release(CHORE, token))

    assert not RELEASES.of(harness.state)


def test_filing_a_blocker_for_a_closed_issue_is_refused() -> None:
    harness = build_strict_harness()
    harness.act_and_settle(acts.CloseIssue, "anna", CHORE)
    with pytest.raises(UserMistake, match="is closed, so it gets no blocker"):
        harness.call("ada", Discovered("First", item=CHORE, relation="blocker"))


def test_done_note_is_posted_only_in_private_repositories_by_default() -> None:
    harness = AgentHarness(replace(build_test_policy(), agents=(INSIDER,)))
    public, private = (
        harness.call("eve", Done(item, claim(harness, item, "eve"), "On host db7"))["message"]
        for item in (CHORE, SECRET)
    )
    harness.wait(120_000)

    assert ("publish_done_note" in public, "publish_done_note" in private) == (True, False)
    assert "`eve` finished" in harness.list_reply_texts(CHORE)[0]
    assert ["db7" in harness.list_reply_texts(item)[0] for item in (CHORE, SECRET)] == [False, True]


def test_done_without_a_pull_request_closes_the_issue_and_posts_the_agents_note() -> None:
    harness = build_strict_harness()
    harness.call("ada", Done(CHORE, claim(harness), "Fixed in the settings, @anna"))
    harness.wait(120_000)
    (posted,) = harness.list_reply_texts(CHORE)

    assert not harness.is_open(CHORE)
    assert posted.startswith("The agent `ada` finished this issue without a pull request:\n\n> Fixed in the settings")
    assert "@anna" not in posted


def test_done_as_not_planned_leaves_the_issue_open_for_a_person_to_confirm() -> None:
    harness = build_strict_harness()
    token = claim(harness)
    with pytest.raises(UserMistake, match="give a note with the reason"):
        harness.call("ada", Done(CHORE, token, not_planned=True))
    harness.call("ada", Done(CHORE, token, "Obsolete", not_planned=True))
    harness.settle()
    harness.comment_and_settle("anna", CHORE, "Perhaps")
    assert harness.is_open(CHORE)
    assert "To confirm, close it as not planned" in harness.list_reply_texts(CHORE)[0]
    assert "close it as not planned" in render_brief_lines(harness)[0]
    harness.act_and_settle(acts.CloseIssue, "anna", CHORE)
    harness.act_and_settle(acts.ReopenIssue, "anna", CHORE)

    assert CHORE in harness.list_ready_issues()


def test_done_refuses_a_pull_request_that_closes_only_other_issues() -> None:
    def finish(harness: AgentHarness, description: str) -> object:
        opened = harness.act(acts.OpenPull("tom", parse_issue_name(CHORE).repo, "A fix", description))
        harness.settle()
        return harness.call("ada", Done(CHORE, claim(harness), pull_request=f"WAZAA#{opened.number}"))["status"]

    with pytest.raises(UserMistake, match="closes gerivdb/FLUENCE#20, not gerivdb/WAZAA#31"):
        finish(build_strict_harness(), f"Closes gerivdb/{OTHER}")
    assert finish(build_strict_harness(), "A fix") == finish(AgentHarness(), f"Closes gerivdb/{OTHER}") == "in-review"
