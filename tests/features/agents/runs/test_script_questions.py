"""What a person is asked and told when a script cannot do its work."""

import pytest

from bot.basics.vocabulary import RepoName, Visibility
from bot.cli.terminal import Terminal
from bot.cli.up.command_editor import LocalCommandEditor
from bot.features.agents.claims.of_repairs.facts import ConflictSeen
from bot.features.agents.repairs.plan_feedback import PlanFeedbackAccepted
from bot.features.agents.runs.comment.feature import render_run_comment
from bot.features.agents.runs.texts import quote_question
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from bot.orchestrator.say.replies import render_reply
from bot.record.clients import AgentAttemptEnding
from bot.record.inbound import TerminalCommandSubmitted
from bot.runner_api import runs
from bot.state.feature_tables.attempts import InterventionReason
from bot.state.feature_tables.holds import QUESTIONS, find_open_question
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.batch_harness import BatchHarness
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.oversight.awareness.needs_harness import read_needs, view
from tests.runner_calls import EVERYBODY

pytestmark = pytest.mark.slow
ISSUE = "shop-0#1"
REPOSITORY = RepoName("gerivdb", "shop-0")


def fail_repair(cause):
    """Return a harness in which the script could not repair its pull request, and has asked for work since."""
    harness = BatchHarness(1)
    harness.approve()
    name = harness.join(harness.job())
    harness.wait(MINUTE)
    pull = harness.get_item_id(name)
    if cause == "remark":
        harness.tell("/ecos repair Add an address.", name)
    elif cause == "check":
        harness.act(acts.SetStatus("anna", REPOSITORY, "lint", "failure", pull.number))
    else:
        harness.run(harness.log_calls.submit_and_await_decision(ConflictSeen(pull, harness.state.head_commits[pull])))
    harness.wait(3 * MINUTE)
    harness.end(harness.job(), AgentAttemptEnding.REFUSED if cause == "conflict" else AgentAttemptEnding.NO_CHANGE)
    for _ in range(2):
        assert harness.next().job is None
        harness.wait(MINUTE)
    return harness


@pytest.mark.parametrize("cause", ["remark", "check", "conflict"])
def test_failed_repair_asks_once_and_an_answer_runs_the_script_again(cause):
    harness = fail_repair(cause)
    issue = harness.get_item_id(ISSUE)

    assert [*QUESTIONS.of(harness.state)[issue]] == [find_open_question(issue, harness.state)]
    assert sum("/ecos drop" in comment.body for comment in harness.list_own_comments(ISSUE)) == 1
    assert f"The script `{PROFILE}` asks:" in "".join(harness.list_reply_texts(ISSUE))
    harness.tell("It is mended.", ISSUE)
    assert harness.job().repair_number


def test_review_points_to_the_question_and_an_agent_can_take_the_repair():
    harness = fail_repair("remark")

    assert "has a question." in Visitor(harness, "anna").html(f"/review/gerivdb/{harness.plan.replace('#', '/')}")
    harness.ask(runs.Enroll("other"))
    harness.act(acts.AddLabel("anna", REPOSITORY, 1, "agent-ready"))
    harness.tell("Do it by hand.", ISSUE)
    assert harness.ask(runs.Next("other", "desk", EVERYBODY, plan=harness.plan)).job.repair_number


def test_unrepaired_pull_request_can_be_merged_or_dropped():
    harness = fail_repair("remark")

    assert len(harness.ask(ListMerge(harness.plan)).pulls) == 1
    harness.tell("/ecos drop", ISSUE)
    assert harness.standing(ISSUE) == "dropped"


def test_failure_names_its_log_and_no_used_up_attempts():
    harness = BatchHarness(1)
    harness.approve()
    issue = harness.get_item_id(ISSUE)

    ended = harness.end(harness.job(), AgentAttemptEnding.CRASHED)

    assert "used up" not in ended.message + render_run_comment(issue, view(harness))
    assert f"`ecos run logs 'gerivdb/{ISSUE}'`" in view(harness).words(find_open_question(issue, harness.state).text)


def test_dashboard_of_ecos_up_approves_only_a_script_that_it_has(tmp_path):
    harness = BatchHarness(1)
    harness.preflight.editor = LocalCommandEditor(Terminal({"HOME": str(tmp_path)}))
    [(name, draft)] = OPEN_DRAFTS.of(harness.state).items()
    form = {"draft": name, "version": draft.body, "item": f"gerivdb/{harness.plan.replace('#', '/')}"}
    anna = Visitor(harness, "anna")

    assert "has no script of this name" in anna.post("/actions/approve", **form).text
    profiles = tmp_path / ".config/ecos/profiles.yml"
    profiles.parent.mkdir(parents=True)
    profiles.write_text(f"{PROFILE}: {{script: true, command: [fix]}}", "utf-8")
    assert anna.post("/actions/approve", **form).is_redirect


@pytest.mark.guard
def test_question_in_a_public_repository_has_the_exit_code_but_not_the_output():
    harness = BatchHarness(1)
    harness.approve()
    failure = runs.ScriptFailure(detail="a detail", exit_code=3, output="a private line")

    harness.end(harness.job(), AgentAttemptEnding.CRASHED, script_failure=failure)

    question = view(harness).words(find_open_question(harness.get_item_id(ISSUE), harness.state).text)
    assert "exit code 3" in question
    assert "private line" not in question
    assert "a detail" not in question


@pytest.mark.guard
@pytest.mark.parametrize(
    ("output", "source", "is_shown"),
    [("a line", None, True), ("a line", 999_999, False), ("a line of gerivdb/Vault", None, False)],
)
def test_question_has_no_output_that_may_tell_of_a_hidden_repository(output, source, is_shown):
    harness = BatchHarness(1)
    harness.approve()
    job = harness.job()
    harness.act(acts.ChangeVisibility("anna", REPOSITORY, Visibility.PRIVATE))
    harness.settle()
    failure = runs.ScriptFailure(exit_code=3, output=output, sources=(source,) if source else ())

    harness.end(job, AgentAttemptEnding.CRASHED, script_failure=failure)

    question = view(harness).words(find_open_question(harness.get_item_id(ISSUE), harness.state).text)
    assert ("a line" in question) == is_shown


def delete_question(harness, _pull):
    question = find_open_question(harness.get_item_id(ISSUE), harness.state)
    harness.act(acts.DeleteComment("anna", question.comment))


ENDS_OF_QUESTION = {
    "consent": lambda harness, _: harness.tell("Overwrite.", ISSUE),
    "refusal": lambda harness, _: harness.tell("No, I will do it myself.", ISSUE),
    "conflict resolved": lambda harness, pull: harness.act(acts.Push("anna", REPOSITORY, pull.number)),
    "release": lambda harness, _: harness.tell("/ecos release", ISSUE),
    "repair of the plan": lambda harness, _: harness.tell("/ecos repair The script is mended."),
    "question deleted": delete_question,
}


@pytest.mark.guard
@pytest.mark.parametrize("end", ENDS_OF_QUESTION)
def test_only_the_answer_overwrite_lets_a_script_replace_a_persons_commits(end):
    harness = BatchHarness(1)
    harness.approve()
    pull = harness.get_item_id(harness.join(harness.job()))
    harness.wait(MINUTE)
    head = harness.state.head_commits[pull]
    harness.run(harness.log_calls.submit_and_await_decision(ConflictSeen(pull, head)))
    harness.wait(3 * MINUTE)
    harness.end(harness.job(), AgentAttemptEnding.FOREIGN_COMMITS, foreign_head=head)
    harness.wait(MINUTE)

    ENDS_OF_QUESTION[end](harness, pull)
    harness.wait(MINUTE)

    issue = harness.get_item_id(ISSUE)
    assert find_open_question(issue, harness.state) is None
    if end == "conflict resolved":
        harness.tell("/ecos repair", ISSUE)
    assert harness.job().replaceable_heads == ((head,) if end == "consent" else ())


def test_brief_quotes_the_end_of_a_failed_scripts_output():
    harness = BatchHarness(1)
    harness.approve()
    job = harness.job()
    harness.act(acts.ChangeVisibility("anna", REPOSITORY, Visibility.PRIVATE))
    harness.settle()
    output = "Traceback (most recent call last):\n" + '  File "fix.py", line 3\n\n' * 9 + "KeyError: 'name'\n"

    harness.end(job, AgentAttemptEnding.CRASHED, script_failure=runs.ScriptFailure(exit_code=1, output=output))

    brief = " ".join(describe_entry(entry, view(harness)) for entry in read_needs(harness))
    assert "exit code 1" in brief
    assert "KeyError: 'name'" in brief


def test_output_is_quoted_under_any_heading_but_only_from_a_question_of_ecos():
    question = f"It failed.\n\nA heading of another version:\n{'line ' * 99}KeyError\n\nWhat now?"

    assert "KeyError" in quote_question(question, InterventionReason.ATTEMPTS)
    assert "KeyError" not in quote_question(question, None)


@pytest.mark.parametrize("is_script", [True, False])
def test_repair_of_a_plan_says_that_its_script_runs_again(is_script):
    harness = BatchHarness(1, is_script=is_script)
    harness.approve()
    harness.end(harness.job(), AgentAttemptEnding.CRASHED)

    reply = render_reply((PlanFeedbackAccepted(harness.get_item_id(harness.plan)),), view(harness))

    assert ("script runs again" in reply) == is_script


@pytest.mark.parametrize(("is_script", "has_pull"), [(True, True), (True, False), (False, True)])
def test_repair_of_one_issue_on_the_terminal_says_that_its_script_runs_again(is_script, has_pull):
    harness = BatchHarness(1, is_script=is_script)
    harness.approve()
    if has_pull:
        harness.join(harness.job())
    else:
        harness.end(harness.job(), AgentAttemptEnding.CRASHED)
    harness.wait(MINUTE)

    command = TerminalCommandSubmitted(operator="anna", words=("repair", f"gerivdb/{ISSUE}", "Add an address."))
    _, messages = harness.run(harness.log_calls.submit_and_await_decision(command))

    assert ("script runs again" in render_reply(messages, view(harness))) == is_script
    assert harness.job()
