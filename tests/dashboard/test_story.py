"""The story of an issue on the page of a review."""

import pytest

from bot.features.agents.claims.of_repairs.facts import ConflictSeen
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.record.proof import CommitProof, CriterionAnswer, CriterionStatus, ModelReview
from bot.runner_api import runs
from tests.dashboard.night_harness import NightHarness, Work, play_night
from tests.dashboard.visitor import Visitor
from tests.features.agents.runs.run_harness import WAZAA

pytestmark = pytest.mark.slow

PLAN_FEEDBACK = "round <i>half</i> to even"
ESCAPED_WISH = "round &lt;i&gt;half&lt;/i&gt; to even"


def read_issue(night, position=0):
    return Visitor(night, "anna").json(night.path)["pull_requests"][0]["issues"][position]


def push(night, job, review=None):
    pull = night.get_item_id(night.join(job, reports=False))
    commit = night.world.store.issues[pull].branch.head
    work = runs.PushedWork(branch=job.joint.branch, commit=commit, proof=CommitProof(review=review))
    night.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=pull.number, delivered=work)
    night.settle()
    return commit


def test_story_has_the_description_each_criterion_and_the_answered_question():
    night = NightHarness([Work("Sum", body=f"{PLAN_FEEDBACK}\n\n## Acceptance criteria\n- Adds\n- Rounds")])
    night.limit(attempts=1)
    night.end(night.job(), AgentAttemptEnding.NO_CHANGE)
    night.settle()
    night.comment_and_settle("anna", night.issue, "Use <u>decimals</u>.")
    answer = CriterionAnswer("Rounds", CriterionStatus.NOT_MET, "a b.py:7", "It <u>cuts</u>.")
    commit = push(night, night.job(), ModelReview("critic", criteria=(answer,)))

    story = read_issue(night)["story"]
    page = Visitor(night, "anna").html(night.path)

    assert [(row["criterion"], row["status"]) for row in story["criteria"]] == [("Adds", None), ("Rounds", "not-met")]
    for words in (ESCAPED_WISH, f"/blob/{commit}/a%20b.py#L7", "anna answered:", "&gt;decimals"):
        assert words in page
    assert "Criterion not met: <q>" in page
    assert "<u>" not in page


@pytest.mark.parametrize(
    "way", ["pull", *(pytest.param(way, marks=pytest.mark.long) for way in ("issue", "review", "check", "conflict"))]
)
def test_request_waits_and_then_stands_with_the_repair_that_answers_it(way):
    night = play_night([Work("Sum")])
    [pull_name] = night.pulls.values()
    pull = night.get_item_id(pull_name)
    if way == "review":
        night.act(acts.Review("tom", WAZAA, pull.number, PLAN_FEEDBACK, verdict="changes_requested"))
    elif way == "check":
        night.act(acts.SetStatus("anna", WAZAA, PLAN_FEEDBACK, "failure", pull.number))
    elif way == "conflict":
        night.run(night.log_calls.submit_and_await_decision(ConflictSeen(pull, night.state.head_commits[pull])))
    else:
        night.comment_and_settle("anna", pull_name if way == "pull" else night.issue, f"/ecos repair {PLAN_FEEDBACK}")
    night.settle()
    [request] = read_issue(night)["story"]["waiting_requests"]

    job = night.job()
    for words in ("later", "last"):
        night.comment_and_settle("anna", pull_name, f"/ecos repair {words}")
    assert read_issue(night)["story"]["requests_in_repair"] == [request]
    push(night, job)

    issue = read_issue(night)
    assert [delivery["requests"] for delivery in issue["deliveries"]] == [[], [request]]
    assert [row["text"].split()[-1] for row in issue["story"]["waiting_requests"]] == ["later", "last"]
    assert issue["story"]["is_review_outdated"]
    words = "A conflict with" if way == "conflict" else ESCAPED_WISH
    assert words in Visitor(night, "anna").html(night.path)


@pytest.mark.long
def test_request_stands_with_its_own_issue_and_loses_its_words_with_its_comment():
    night = play_night([Work("Sum"), Work("Round")])
    comment = night.act(
        acts.Comment("anna", WAZAA, night.get_item_id(night.issues[1]).number, f"/ecos repair {PLAN_FEEDBACK}")
    )
    night.settle()
    assert read_issue(night)["story"]["waiting_requests"] == []
    push(night, night.job())
    assert read_issue(night, 1)["deliveries"][1]["requests"][0]["text"] == PLAN_FEEDBACK
    assert ESCAPED_WISH not in Visitor(night).html(night.path)

    night.act(acts.DeleteComment("anna", comment.id))
    night.settle()

    assert read_issue(night, 1)["deliveries"][1]["requests"][0]["text"] is None


def test_description_shows_code_as_code_and_says_that_it_was_edited_after_the_work():
    night = play_night([Work("Sum")])
    anna = Visitor(night, "anna")
    assert "edited since" not in anna.html(night.path)
    body = f"Part of gerivdb/{night.plan}\n\nCall `a<b` or ``c`d``.\nOne ` stays.\n```js\n`e`\n```\n<sub>f</sub>"
    night.act(acts.EditIssue("anna", WAZAA, night.get_item_id(night.issue).number, body=body))
    night.settle()

    page = anna.html(night.path)
    assert "```</code>\nf<" in page
    assert "edited since the agent began" in page
    assert "<code>a&lt;b</code> or <code>c`d</code>.\nOne ` stays.\n<code>```js\n`e`" in page


@pytest.mark.long
def test_stories_of_a_page_share_its_room_for_text(monkeypatch):
    monkeypatch.setattr("bot.dashboard.review.story.MAX_PAGE_CHARS", 500)
    night = play_night([Work(title, body="word " * 200) for title in "AB"])
    first, second = (read_issue(night, position)["story"] for position in (0, 1))
    assert (first["is_asked_cut"], second["is_asked_cut"], len(second["asked"])) == (False, True, 301)
