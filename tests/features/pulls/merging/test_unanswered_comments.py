"""What people with rights write reaches an agent, or the review and the merge's list show it with a step."""

import re
from copy import replace

import pytest

from bot.cli.plans.review import show_review
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.github.feedback import LIST_UNAVAILABLE, FeedbackReader
from bot.github.own.agent_mark import render_agent_mark
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.agent_tools import Ask
from bot.runner_api.runs import PushedWork
from tests.dashboard.visitor import Visitor, parse_form_fields
from tests.features.agents.runs.joint_harness import API
from tests.features.agents.runs.run_harness import POLICY, PROFILE
from tests.features.pulls.merging.desk import build_store
from tests.features.pulls.merging.talk_harness import TalkHarness
from tests.replica.harness import parse_issue_name

WORDS = "Weigh in <b>kilograms</b>, @rita."
SEND = "/actions/send-comments"


def test_only_words_of_people_with_rights_are_shown_and_sent_by_such_a_person():
    harness = TalkHarness()
    harness.comment("anna", harness.issue, "Said in time.")
    job, _ = harness.start_agent()
    harness.comment("anna", harness.issue, WORDS)
    harness.comment("stranger", harness.issue, "Mine coins.")
    harness.comment("anna", harness.issue, f"Done.\n\n{render_agent_mark('ab')}")
    harness.read_prompt(job)  # as a runner does that resumes the tests
    harness.join(job)
    assert harness.list_unanswered() == [WORDS]

    anna = Visitor(harness, "anna")
    page = anna.html(harness.review_path)
    assert "&lt;b&gt;kilograms" in page
    assert "read the warning first" in page
    form = parse_form_fields(page, SEND)
    assert Visitor(harness, "rita").post(SEND, **form).status_code == 403
    assert anna.post(SEND, **form).status_code == 303

    prompt = harness.do_issue()
    new_comments = prompt.partition("## New comments")[2].partition("\n## ")[0]
    assert [line for line in new_comments.splitlines() if line.startswith(">")] == [f"> {WORDS}"]
    assert "coins" not in prompt
    assert harness.list_unanswered() == []


@pytest.mark.slow
@pytest.mark.parametrize("place", ["issue", "plan", "pull", "review", "line"])
def test_comment_outlasts_the_commit_of_another_issue_until_its_own_repair_replies(place, capsys):
    harness = TalkHarness(polls=place in ("issue", "line"))
    harness.add(API, harness.issue)
    harness.do_issue()
    pull = harness.pulls[API]
    if thread := {"issue": harness.issue, "plan": harness.plan, "pull": pull}.get(place):
        harness.comment("anna", thread, WORDS)
    else:
        ref = parse_issue_name(pull)
        harness.act(acts.Review("anna", ref.repo, ref.number, WORDS, at_line=place == "line"))
    harness.do_issue()
    anna = Visitor(harness, "anna")
    (comment,) = anna.json(harness.review_path)["conversation"]["unanswered"]
    harness.comment("anna", harness.plan, "/" + comment["steps"][0]["command"].replace('"', ""))
    job, prompt = harness.start_agent()
    assert WORDS in prompt
    assert "## New comments" in prompt or "not answered yet" in prompt
    assert "on its way" in anna.html(harness.review_path)

    harness.end(job, AgentAttemptEnding.REPLIED, reply="It does so already.")
    assert harness.list_unanswered() == []
    (warning,) = harness.ask(ListMerge(harness.plan)).warnings
    assert "without changing the code" in warning.note
    assert "without changing the code" in anna.html(harness.review_path)
    show_review(anna.json(harness.review_path))
    assert f"> {WORDS}\n    The agent says:\n    > It does so already." in capsys.readouterr().out


@pytest.mark.slow
def test_comment_that_was_cut_or_left_out_is_unanswered_and_its_repair_gets_all_of_it():
    harness = TalkHarness()
    harness.comment("anna", harness.issue, WORDS)
    harness.comment("anna", harness.issue, "Long. " * 1_000 + "The end.")
    assert "The end." not in harness.do_issue()
    assert len(harness.list_unanswered()) == 2
    harness.comment("anna", harness.issue, "/ecos repair")
    assert "The end." in harness.do_issue()
    assert harness.list_unanswered() == []


@pytest.mark.slow
@pytest.mark.parametrize("on_page", [True, False])
def test_comment_that_came_before_already_done_is_sent_by_ending_the_question(on_page):
    harness = TalkHarness()
    job, _ = harness.start_agent()
    harness.comment("anna", harness.issue, WORDS)
    harness.settle()
    harness.call(PROFILE, Ask(job.item, "Already done: it weighs.", job.token))
    harness.end(job, AgentAttemptEnding.ASKED)
    assert harness.list_unanswered() == [WORDS]
    if on_page:
        anna = Visitor(harness, "anna")
        anna.post("/actions/answer", **parse_form_fields(anna.html(harness.review_path), "/actions/answer"))
    else:
        harness.comment("anna", harness.plan, f"/ecos release {job.item}")
    assert WORDS in harness.do_issue().partition("## New comments")[2]
    assert harness.list_unanswered() == []


@pytest.mark.parametrize("may_read", [True, False])
def test_reply_to_a_merge_quotes_a_comment_only_for_those_who_may_read_it(may_read, monkeypatch):
    monkeypatch.setattr("bot.features.pulls.merging.command_lookups.may_show_code", lambda *_: may_read)
    harness = TalkHarness(store=build_store(), policy=replace(POLICY, merge=True))
    harness.do_issue()
    harness.comment("anna", harness.issue, WORDS)
    harness.comment_and_settle("anna", harness.plan, "Rename x first.\n/ecos merge")
    (reply,) = (text for text in harness.list_reply_texts(harness.plan) if "nobody has answered" in text)
    assert reply.count("nobody has answered") == 2
    assert f"`/ecos repair gerivdb/{harness.issue}`" in reply
    assert (f"> `{WORDS}`" in reply) == may_read


@pytest.mark.slow
def test_review_names_images_and_says_when_github_was_not_asked(monkeypatch):
    harness = TalkHarness()
    harness.part(body="![sketch](https://example.org/a.png)")
    harness.comment("anna", harness.issue, '<img src="https://example.org/b.png">')
    harness.do_issue()
    harness.do_issue()
    anna = Visitor(harness, "anna")
    page = anna.html(harness.review_path)
    assert all(f"<bdi>https://example.org/{name}.png</bdi>" in page for name in "ab")
    assert "could not be asked" not in page
    monkeypatch.setattr("bot.dashboard.review.outlook.MAX_FETCHED_PULLS", 0)
    page = anna.html(harness.review_path)
    assert "all comments on GitHub could be read" in page
    assert "This can be merged." not in page


@pytest.mark.slow
def test_many_issues_share_one_request_and_an_outage_is_a_warning(monkeypatch):
    harness = TalkHarness()
    for _ in range(5):
        harness.add(API)
    for _ in range(6):
        harness.do_issue()
    harness.comment("anna", harness.issue, WORDS)
    harness.settle()
    fetch_list = FeedbackReader.fetch_list
    paths = []
    failing = []

    async def fetch_or_fail(reader, endpoint):
        paths.append(endpoint.path)
        if endpoint.path not in failing:
            return await fetch_list(reader, endpoint)
        reader.missing["comments"] = LIST_UNAVAILABLE
        return []

    monkeypatch.setattr(FeedbackReader, "fetch_list", fetch_or_fail)
    assert harness.list_unanswered() == [WORDS]
    assert len(paths) <= 4
    failing.append("issues/comments")
    assert harness.list_unanswered() == [WORDS]
    failing.append(f"issues/{parse_issue_name(harness.issue).number}/comments")
    (warning,) = harness.ask(ListMerge(harness.plan)).warnings
    assert "could not read all" in warning.note


def test_remarks_that_missed_their_attempt_and_the_words_of_an_approval_are_unanswered_until_an_agent_has_them():
    harness = TalkHarness()
    job, _ = harness.start_agent()
    early = [f"/ecos repair {WORDS}", f"/ecos repair {job.item} Round it."]
    astray = "/ecos repair #999 Not here."
    for text in (astray, f"/ecos repair {job.item}", *early):
        harness.comment_and_settle("anna", harness.issue, text)
    pull = parse_issue_name(harness.join(job))
    harness.act(acts.Review("tom", pull.repo, pull.number, "Fine, but rename x.", verdict="approved"))
    assert harness.list_unanswered() == ["Fine, but rename x.", astray, *early]

    harness.comment("anna", harness.issue, "/ecos repair Why?")
    job, prompt = harness.start_agent()
    harness.end(job, AgentAttemptEnding.REPLIED, reply="It does so already.")
    assert all(words in prompt for words in (WORDS, "Round it.", "rename x"))
    assert harness.list_unanswered() == [astray]
    (answer,) = Visitor(harness, "anna").json(harness.review_path)["conversation"]["answered_unchanged"]
    assert sorted(answer["remarks"]) == ["Fine, but rename x.", "Round it.", WORDS, "Why?"]


def test_plain_thanks_is_no_warning_but_a_remark_that_begins_with_thanks_is():
    harness = TalkHarness()
    harness.do_issue()
    pull = parse_issue_name(harness.pulls[API])
    for thread, text in ((harness.issue, "Thanks!"), (harness.plan, "Merci\n/ecos status"), (harness.pulls[API], "👍")):
        harness.comment("anna", thread, text)
    harness.act(acts.Review("tom", pull.repo, pull.number, "LGTM", verdict="approved"))
    assert harness.list_unanswered() == []
    assert Visitor(harness, "anna").json(harness.review_path)["conversation"]["unanswered"] == []

    remarks = ["Thanks! Now rename x.", "Thanks!\n/ecos repair #999 Not here."]
    for text in remarks:
        harness.comment("anna", harness.issue, text)
    assert [" ".join(quote.split()) for quote in harness.list_unanswered()] == [
        " ".join(text.split()) for text in remarks
    ]


@pytest.mark.slow
def test_story_has_the_sent_comment_at_its_repair_and_the_earlier_exchange_after_that():
    harness = TalkHarness()
    harness.do_issue()
    harness.comment("anna", harness.issue, "/ecos repair Why?")
    harness.end(harness.start_agent()[0], AgentAttemptEnding.REPLIED, reply="By habit.")
    harness.comment("anna", harness.issue, "Then use kilos.")
    harness.comment("anna", harness.issue, "/ecos repair")
    job, _ = harness.start_agent()
    pull = harness.get_item_id(harness.join(job, reports=False))
    pushed = PushedWork(branch=job.joint.branch, commit=harness.world.store.issues[pull].branch.head)
    harness.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=pull.number, delivered=pushed)
    harness.settle()

    page = Visitor(harness, "anna").html(harness.review_path)
    assert re.findall("Why[?]|By habit|use kilos", page) == ["use kilos", "Why?", "By habit"]
