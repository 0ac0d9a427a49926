"""In a joint run, an issue that needs no change lets its dependents go on, and a person confirms it later."""

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Language
from bot.cli.plans.review import show_review
from bot.features.agents.runs.turns.texts import render_turn
from bot.features.agents.tools import holds
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import NeedKind, list_needs
from bot.features.pulls.merging.comments.sending import format_sending_command
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.agent_tools import Answer, Ask
from bot.state.feature_tables.holds import find_unconfirmed_no_change
from bot.state.feature_tables.shared_runs import list_needed_pulls
from bot.work.shared_runs import list_unmerged_prerequisites
from tests.dashboard.visitor import Visitor, parse_form_fields
from tests.features.agents.runs.joint_harness import API, APP, WEB, JointHarness, get_short_item_name
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.oversight.awareness.needs_harness import find_turn, read_needs, view

pytestmark = pytest.mark.slow

REASON = "Already done: <b>round()</b> does it."


def ask_in_next_job(harness, text=REASON):
    harness.settle()
    job = harness.job()
    assert harness.call(PROFILE, Ask(job.item, text, job.token))["ok"]
    harness.end(job, AgentAttemptEnding.ASKED)
    harness.settle()


def run_past_unchanged_issue(repo=WEB, **more):
    """Return a harness whose first issue needs no change, and the pull request that its dependent has joined."""
    harness = JointHarness(**more)
    harness.add(repo, harness.issue)
    ask_in_next_job(harness)
    pull = harness.join(harness.job())
    harness.settle()
    harness.check_board()
    return harness, pull


@pytest.mark.parametrize(("repo", "polls"), [(API, False), (WEB, True)])
def test_dependent_of_an_unchanged_issue_joins_and_can_merge_after_the_confirmation(repo, polls):
    harness, _ = run_past_unchanged_issue(repo, polls=polls)
    audience = view(harness)
    needs = "\n".join(describe_entry(entry, audience) for entry in list_needs(audience, harness.collect_live_facts()))
    assert f"ecos answer '{harness.issue}' --confirm" in needs
    for language in Language:
        assert "--confirm" in render_turn(find_turn(harness, harness.issue), audience, language)
    listing = harness.ask(ListMerge(harness.plan))
    assert not listing.pulls
    assert "--confirm" in listing.warnings[0].note + listing.warnings[-1].note

    assert "closed as completed" in harness.ask(Answer(harness.issue, confirm=True))

    listing = harness.ask(ListMerge(harness.plan))
    assert (len(listing.pulls), listing.left_out) == (1, ())
    harness.settle()
    assert harness.standing(harness.issue) == "done"
    assert harness.next().job is None


def test_plan_with_an_unchanged_issue_is_ready_for_review_until_a_person_disagrees():
    harness, pull = run_past_unchanged_issue()
    harness.connect_runner()

    [review] = (entry for entry in read_needs(harness) if entry.pulls)
    assert (review.item, review.pulls) == (harness.get_item_id(harness.plan), (harness.get_item_id(pull),))
    assert review.unfinished_count == 0
    assert NeedKind.STALLED not in {entry.rule for entry in read_needs(harness)}

    harness.ask(Answer(harness.issue, "It must round half to even."))
    assert not any(entry.pulls for entry in read_needs(harness))


def test_close_command_with_words_beside_it_confirms_an_unchanged_issue():
    harness, _ = run_past_unchanged_issue()

    harness.comment("anna", harness.issue, "Agreed.\n/ecos close")
    harness.settle()

    assert harness.standing(harness.issue) == "done"


def test_answer_gives_an_unchanged_issue_back_to_an_agent():
    harness, _ = run_past_unchanged_issue()
    harness.add(APP, harness.issue)
    harness.settle()

    harness.ask(Answer(harness.issue, "It must round half to even."))

    harness.check_board()
    assert get_short_item_name(harness.job()) == harness.issue
    assert harness.next(slot=2).job is None


@pytest.mark.parametrize("is_confirmed", [False, True])
def test_dependent_of_an_unchanged_issue_builds_on_the_blockers_of_that_issue(is_confirmed):
    harness = JointHarness()
    unchanged = harness.add(WEB, harness.issue)
    harness.add(APP, unchanged)
    harness.settle()
    library = harness.join(harness.job())
    ask_in_next_job(harness)
    if is_confirmed:
        harness.ask(Answer(unchanged, confirm=True))
        harness.settle()

    job = harness.job()

    assert f"gerivdb/{harness.issue}" in job.depends_on
    pull = harness.join(job)
    assert list_needed_pulls(harness.get_item_id(pull), harness.state) == [harness.get_item_id(library)]


@pytest.mark.parametrize("question", [None, "Is this already done?"])
def test_agent_that_does_nothing_or_only_asks_lets_no_dependent_begin(question):
    harness = JointHarness()
    harness.add(WEB, harness.issue)
    harness.settle()
    if question:
        ask_in_next_job(harness, question)
    else:
        harness.limit(attempts=1)
        assert harness.end(harness.job(), AgentAttemptEnding.NO_CHANGE).asked

    assert harness.next().job is None
    with pytest.raises(UserMistake, match="nothing to confirm"):
        harness.ask(Answer(harness.issue, confirm=True))


def test_repair_that_is_said_to_be_done_is_an_ordinary_question():
    harness = JointHarness()
    pull = harness.join(harness.job())
    harness.settle()
    harness.comment_and_settle("anna", pull, "/ecos repair round half to even")
    ask_in_next_job(harness)
    assert find_unconfirmed_no_change(harness.get_item_id(harness.issue), harness.state) is None


@pytest.mark.long
def test_unchanged_issues_do_not_count_against_the_limit_of_open_questions():
    count = holds.MAX_OPEN_QUESTIONS_PER_AGENT + 1
    harness = JointHarness(parts=count + 1)
    for _ in range(count):
        ask_in_next_job(harness)
    ask_in_next_job(harness, "Grams or kilograms?")


@pytest.mark.guard
def test_review_quotes_the_reason_and_lets_only_a_person_with_rights_confirm(capsys):
    harness, _ = run_past_unchanged_issue()
    path = f"/review/gerivdb/{harness.plan.replace('#', '/')}"
    anna = Visitor(harness, "anna")
    review = anna.json(path)
    assert review["missing"] == []
    show_review(review)
    assert f"> {REASON}" in capsys.readouterr().out
    page = anna.html(path)
    assert "&lt;b&gt;round()" in page
    form = parse_form_fields(page, "/actions/confirm")

    assert Visitor(harness, "rita").post("/actions/confirm", **form).status_code == 403
    assert anna.post("/actions/confirm", **form | {"version": "older"}).status_code == 400
    assert anna.post("/actions/confirm", **form).status_code == 303

    harness.settle()
    assert harness.standing(harness.issue) == "done"


def test_pull_request_that_went_ahead_is_tested_again_once_the_issue_has_a_commit_after_all():
    harness, dependent_pull = run_past_unchanged_issue()
    harness.ask(Answer(harness.issue, "It must round half to even."))

    pull = harness.join(harness.job())
    harness.settle()

    assert list_needed_pulls(harness.get_item_id(dependent_pull), harness.state) == [harness.get_item_id(pull)]
    assert harness.job().needs_repair == ("dependency-changed",)


@pytest.mark.long
def test_waiver_frees_two_pull_requests_that_a_late_commit_makes_wait_for_each_other():
    harness = JointHarness()
    unchanged = harness.add(WEB, harness.issue)
    harness.add(API, unchanged)
    first_pull = harness.join(harness.job())
    ask_in_next_job(harness)
    harness.join(harness.job())
    harness.ask(Answer(unchanged, "It must round half to even."))
    harness.join(harness.job())
    harness.settle()
    assert not harness.ask(ListMerge(harness.plan)).pulls

    harness.comment_and_settle("anna", first_pull, "/ecos waive")

    assert len(harness.ask(ListMerge(harness.plan)).pulls) == 2


def test_already_done_after_an_attempt_that_left_work_is_an_ordinary_question():
    harness = JointHarness()
    harness.end(harness.job(), AgentAttemptEnding.TESTS_FAILED)
    ask_in_next_job(harness)
    assert find_unconfirmed_no_change(harness.get_item_id(harness.issue), harness.state) is None


def test_issue_passes_on_its_blockers_only_while_it_is_said_to_need_no_change():
    harness = JointHarness()
    harness.join(harness.job())
    middle = harness.add(WEB, harness.issue)
    last = harness.add(APP, middle)

    def list_prerequisites():
        harness.settle()
        issues = list_unmerged_prerequisites(harness.get_item_id(last), view(harness).work)
        return [*map(harness.format_issue_name, issues)]

    ask_in_next_job(harness)
    assert list_prerequisites() == [harness.issue]
    outside = harness.create_issue("anna", API, "Outside")
    text = harness.get_body(middle)
    harness.edit_body("anna", middle, f"{text}\nDepends on gerivdb/{outside}")
    assert list_prerequisites() == [harness.issue]
    harness.edit_body("anna", middle, text)
    harness.ask(Answer(middle, "No, it is missing."))
    assert list_prerequisites() == [middle]
    ask_in_next_job(harness, "Which colour?")
    harness.act_and_settle(acts.CloseIssue, "anna", middle)
    assert list_prerequisites() == []


def test_suggested_answer_has_no_quotes_that_cmd_would_post():
    harness, _ = run_past_unchanged_issue()

    command = format_sending_command(harness.get_item_id(harness.issue), view(harness))

    assert command == f"ecos answer 'gerivdb/{harness.issue}' See the comments."
