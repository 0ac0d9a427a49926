"""An agent's words settle a remark, and are posted where the remark was made."""

import pytest

from bot.basics.errors import UserMistake
from bot.features.agents.repairs.replies import choose_reply_thread
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.record.proof import CommitProof, UnpublishedChange, UnpublishedReason
from bot.runner_api import agent_tools as tools
from bot.runner_api.runs import PushedWork
from bot.state.feature_tables.attempts import AGENT_RUNS, MAX_REPAIRS
from bot.state.feature_tables.replies import list_replies, list_standing_replies
from tests.features.agents.runs.joint_harness import JointHarness
from tests.replica.harness import parse_issue_name

REPLY = "A list keeps the order."


def join_issue(**more):
    harness = JointHarness(**more)
    pull = harness.join(harness.job())
    harness.settle()
    return harness, pull


def reply(harness, words=REPLY, job=None):
    harness.end(job or harness.job(), AgentAttemptEnding.REPLIED, reply=words)
    harness.settle()


def count_replies(harness, thread):
    return sum("keeps the order" in text for text in harness.list_reply_texts(thread))


def test_reply_is_posted_where_the_person_asked_and_uses_up_no_repair():
    harness, pull = join_issue()
    harness.comment_and_settle("anna", harness.issue, "/ecos repair Why a list?")

    reply(harness)

    assert (count_replies(harness, harness.issue), count_replies(harness, pull)) == (1, 0)
    assert (harness.next().job, harness.standing(harness.issue)) == (None, "in review")
    assert AGENT_RUNS.of(harness.state)[harness.get_item_id(harness.issue)].used.repairs == 0
    (row,) = harness.listing().runs
    assert (row.ending, row.needs) == ("replied", None)


def test_reply_in_the_name_of_the_user_is_no_command_and_mentions_nobody():
    harness, pull = join_issue(polls=True)
    harness.comment_and_settle("anna", pull, "/ecos repair Why a list?")

    reply(harness, f"{REPLY}\n\n/ecos repair again\n@bob <b>")

    posted = harness.world.store.comments_on(harness.get_item_id(pull))[-1].body
    assert "keeps the order" in posted
    assert not any(words in posted for words in ("\n/ecos", "@bob", "<b>"))
    assert harness.next().job is None


@pytest.mark.slow
def test_reply_settles_a_review_but_no_remark_that_came_meanwhile():
    harness, pull = join_issue()
    ref = parse_issue_name(pull)
    harness.act(acts.Review("tom", ref.repo, ref.number, "Why a list?", verdict="changes_requested"))
    harness.settle()
    job = harness.job()
    harness.comment_and_settle("anna", pull, "/ecos repair Sort it.")

    reply(harness, job=job)

    assert count_replies(harness, pull) == 1
    assert harness.job().needs_repair == ("repair-requested",)


@pytest.mark.slow
def test_person_who_insists_gets_an_agent_that_knows_the_remark_and_the_reply():
    harness, pull = join_issue()
    pull_id = harness.get_item_id(pull)
    harness.run_terminal_command("repair", f"gerivdb/{harness.issue}", "Use a set.")
    reply(harness)
    assert len(list_standing_replies(pull_id, harness.state)) == 1

    harness.comment_and_settle("anna", harness.issue, "/ecos repair")
    job = harness.job()
    rows = harness.call("terminal", tools.Context(harness.issue))["reviews"]
    harness.join(job)

    assert [(row["origin"], row["text"]) for row in rows] == [("agent", REPLY), ("maintainer", "Use a set.")]
    assert (len(list_replies(pull_id, harness.state)), list_standing_replies(pull_id, harness.state)) == (1, [])


@pytest.mark.slow
def test_reply_without_words_is_refused():
    harness, pull = join_issue()
    harness.comment_and_settle("anna", pull, "/ecos repair Why a list?")

    with pytest.raises(UserMistake, match="give the agent's reply"):
        reply(harness, " ")


def test_reply_about_private_code_is_not_posted_in_a_public_thread():
    harness = JointHarness()
    public, private = map(harness.get_item_id, ("WAZAA#30", "Vault#7"))

    assert choose_reply_thread(public, private, harness.state) == private
    assert choose_reply_thread(private, public, harness.state) == private


def test_replies_to_another_agent_count_toward_the_repair_limit():
    harness, pull = join_issue()
    for _ in range(MAX_REPAIRS):
        harness.comment_and_settle("renobot", pull, "/ecos repair Why a list?")
        reply(harness)

    harness.comment_and_settle("renobot", pull, "/ecos repair But why?")

    assert harness.next().job is None


@pytest.mark.slow
def test_reply_settles_no_failed_check():
    harness, pull = join_issue()
    ref = parse_issue_name(pull)
    harness.act(acts.SetStatus("anna", ref.repo, "tests", "failure", ref.number))
    harness.comment_and_settle("anna", pull, "/ecos repair Why a list?")

    reply(harness)

    assert harness.job().needs_repair == ("checks-failed",)


def test_changes_that_a_reply_leaves_unpublished_join_the_proof_of_the_last_commit():
    harness, pull = join_issue()
    harness.comment_and_settle("anna", pull, "/ecos repair Sort it.")
    work = PushedWork(commit="a" * 40, branch="b", proof=CommitProof(test_output="1 passed"))
    number = parse_issue_name(pull).number
    harness.end(harness.job(), AgentAttemptEnding.PULL_REQUEST, pull_request=number, delivered=work)
    harness.comment_and_settle("anna", pull, "/ecos repair Add the settings.")
    changes = (UnpublishedChange("local.py", UnpublishedReason.IGNORED),)

    harness.end(harness.job(), AgentAttemptEnding.REPLIED, reply="Added.", unpublished=changes)

    harness.comment_and_settle("anna", pull, "/ecos repair Where are they?")
    assert harness.job().judged_commits[-1].proof == CommitProof(test_output="1 passed", unpublished=changes)
