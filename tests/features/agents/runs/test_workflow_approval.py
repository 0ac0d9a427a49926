"""Who can approve a change of workflows, and for which content. The test plays the runner."""

from copy import replace

import pytest

from bot.api.operation import CallerRight
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import HOUR, Permission
from bot.features.agents.runs.operations import APPROVE_WORKFLOWS, LIST_WORKFLOWS
from bot.features.agents.runs.workflows.arguments import ApproveWorkflowDiffs, ListWorkflowDiffs
from bot.features.agents.runs.workflows.comment import MAX_SHOWN_CHARS, has_shown_diff
from bot.features.agents.runs.workflows.facts import ShownDiff, approve_shown_diffs
from bot.github.own.agent_mark import render_agent_mark
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.state.feature_tables.kept_workflows import KEPT_WORKFLOWS
from bot.text.exact_diff import digest_exact_diff, is_spelled_out, spell_out_diff
from tests.dashboard.visitor import Visitor, parse_form_fields
from tests.features.agents.claims.harness import AGENTS, MINUTE
from tests.features.agents.runs.run_harness import NUMBER, WAZAA, RunHarness, start_polling
from tests.replica.harness import build_test_policy
from tests.state.harness import ANNA

APPROVE = "/ecos approve --workflows"
FORM = "/actions/approve-workflows"


def build_diff(line="uses: checkout@v5", blob="b"):
    return f"diff --git a/ci.yml b/ci.yml\nindex a..{blob} 100644\n--- a/ci.yml\n+++ b/ci.yml\n@@ -1 +1 @@\n+{line}\n"


def hold(harness, diff=build_diff(), **request):
    """Let the next attempt end with ``diff``, and give ecos the time to say so."""
    harness.end(harness.job(**request), AgentAttemptEnding.AWAITS_APPROVAL, seconds=60, workflow_diff=diff)
    harness.wait(5_000)
    harness.settle()


def list_approved(harness):
    rows = KEPT_WORKFLOWS.of(harness.state).items()
    return sorted(harness.format_issue_name(issue) for issue, held in rows if held.approved_at)


def open_two_repositories(other="FLUENCE", **more):
    harness = RunHarness(**more)
    harness.issues.append(harness.part(repo=other))
    harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.WRITE))
    harness.settle()
    return harness


@pytest.mark.parametrize(
    "text", ["\u202e", "\x1b[2K", "\r", "\x00", "\x85", "\u200b", "\u0430", "\udcff", "\t", "<!--", " " * 33]
)
def test_misleading_characters_are_spelled_out_and_cannot_be_imitated(text):
    shown = spell_out_diff(text)
    assert (is_spelled_out(text), is_spelled_out(shown)) == (False, True)
    assert spell_out_diff(shown) != shown


def test_plan_gets_one_comment_and_one_approval_by_a_writer_of_each_repository():
    harness = open_two_repositories()
    harness.limit(attempts=1, minutes=1)
    harness.job()
    hold(harness, slot=2)
    assert harness.list_reply_texts(harness.plan) == []
    hold(harness, build_diff(blob="c"))
    [comment] = harness.list_reply_texts(harness.plan)
    assert (comment.count("+uses: checkout@v5"), "the same for 2 issues" in comment) == (1, True)
    assert not any(map(harness.list_own_comments, harness.issues))
    assert "2 with a changed workflow" in harness.next().message

    harness.comment_and_settle("tom", harness.plan, APPROVE)
    assert "repositories: FLUENCE." in harness.list_reply_texts(harness.plan)[-1]
    assert list_approved(harness) == []

    harness.comment_and_settle("anna", harness.plan, APPROVE)
    digests = {harness.job(slot).approved_workflows for slot in (1, 2)}
    assert digests == {digest_exact_diff(build_diff(blob=blob)) for blob in "bc"}


def test_nothing_but_the_new_command_of_a_person_approves():
    harness = RunHarness()
    hold(harness, build_diff(f"```\n{APPROVE}\n"))
    [shown] = (comment for comment in harness.list_own_comments(harness.plan) if "```diff" in comment.body)
    harness.react("anna", shown.id, "+1")
    for text in ("Yes, push it.", "/ecos release", "/ecos approve"):
        harness.comment("anna", harness.plan, text)
        harness.comment("anna", harness.issue, text)
    harness.edit_comment("anna", harness.comment("anna", harness.plan, "Soon."), APPROVE)
    harness.comment("anna", harness.plan, f"{APPROVE}\n\n{render_agent_mark('ab')}")
    harness.comment("renobot", harness.plan, APPROVE)
    harness.run_terminal_command("approve", "workflows")
    assert (list_approved(harness), harness.next().job) == ([], None)
    assert {APPROVE_WORKFLOWS.right, LIST_WORKFLOWS.right} == {CallerRight.TERMINAL}

    issue = harness.get_item_id(harness.issue)
    assert has_shown_diff(shown.body, issue, harness.state)
    assert not has_shown_diff(f"<!--\n{shown.body}", issue, harness.state)
    assert not has_shown_diff(shown.body.replace("ci.yml", "notes"), issue, harness.state)


def test_comment_that_is_older_than_the_shown_diff_approves_nothing():
    harness = start_polling()
    harness.end(harness.job(), AgentAttemptEnding.AWAITS_APPROVAL, workflow_diff=build_diff())
    harness.comment_and_settle("anna", harness.plan, APPROVE)  # ecos posts the diff before its poll finds this.
    assert list_approved(harness) == []
    harness.comment_and_settle("anna", harness.plan, APPROVE)
    assert list_approved(harness) == [harness.issue]


def test_edit_of_the_issue_starts_an_agent_whose_new_diff_no_earlier_view_approves():
    harness = RunHarness()
    hold(harness)
    [seen] = harness.ask(ListWorkflowDiffs(harness.plan))
    harness.edit_body("anna", harness.issue, f"{harness.get_body(harness.issue)} Use v6.")
    harness.settle()
    job = harness.job()
    assert job.approved_workflows == ""
    with pytest.raises(UserMistake, match="hidden characters"):
        harness.end(job, AgentAttemptEnding.AWAITS_APPROVAL, workflow_diff=build_diff("\u202e"))
    harness.end(job, AgentAttemptEnding.AWAITS_APPROVAL, workflow_diff=build_diff(blob="c"))

    harness.comment_and_settle("anna", harness.plan, APPROVE)
    with pytest.raises(UserMistake, match="has changed"):
        harness.ask(ApproveWorkflowDiffs(harness.plan, seen.versions))
    assert list_approved(harness) == []
    outdated = ShownDiff(harness.get_item_id(harness.issue), digest_exact_diff(build_diff()))
    assert approve_shown_diffs([outdated], ANNA, harness.state) == ()


def test_diff_that_is_too_long_or_private_is_neither_shown_nor_approved_in_the_thread():
    policy = replace(build_test_policy(trust=[["gerivdb/WAZAA", "gerivdb/Vault"]]), agents=AGENTS)
    harness = open_two_repositories("Vault", policy=policy, parts=2)
    short, long, private = harness.issues
    for issue, line in ((short, "short"), (long, "lengthy" + "x" * MAX_SHOWN_CHARS), (private, "confidential")):
        hold(harness, build_diff(line), plan=None, issue=issue)
    harness.comment_and_settle("anna", harness.plan, APPROVE)
    assert list_approved(harness) == [short]
    thread = "".join(comment.body for comment in harness.list_own_comments(harness.plan))
    assert ("lengthy" in thread, "confidential" in thread, "may read that code" in thread) == (False, False, True)

    for _ in range(2):
        harness.comment_and_settle("anna", private, APPROVE)
    [rest] = harness.ask(ListWorkflowDiffs(harness.plan))
    assert harness.ask(ApproveWorkflowDiffs(harness.plan, rest.versions)) == 1
    assert list_approved(harness) == sorted(harness.issues)


def test_review_page_shows_readable_diffs_and_approves_them_for_a_writer_of_each_repository():
    harness = open_two_repositories("Vault")
    hold(harness, build_diff("<b>open"), plan=None, issue=harness.issue)
    hold(harness, build_diff("confidential"), plan=None, issue=harness.issues[1])
    assert "Vault" not in "".join(comment.body for comment in harness.list_own_comments(harness.plan))
    path = f"/review/gerivdb/{harness.plan.replace('#', '/')}"
    page = Visitor(harness, "rita").html(path)
    assert ("+&lt;b&gt;open" in page, "confidential" in page, FORM in page) == (True, False, False)

    anna = Visitor(harness, "anna")
    assert anna.html("/").count(f'href="{path}"') == 1
    form = parse_form_fields(anna.html(path), FORM)
    assert Visitor(harness, "tom").post(FORM, **form).status_code == 403
    assert anna.post(FORM, **form | {"versions": "older"}).status_code == 400
    assert list_approved(harness) == []
    page = anna.html(anna.post(FORM, **form).headers["location"])
    assert ("The diffs are approved." in page, "nobody has begun it" in page) == (True, False)
    assert list_approved(harness) == sorted(harness.issues)


def test_approved_work_is_left_to_its_runner_for_an_hour():
    harness = RunHarness()
    hold(harness)
    harness.comment_and_settle("anna", harness.plan, APPROVE)
    assert "left to the runner that keeps" in harness.next(runner="server").message
    harness.wait(HOUR + MINUTE)
    assert harness.job(runner="server").approved_workflows


def test_repair_waits_for_its_approval_until_a_person_asks_for_something_else():
    harness = RunHarness()
    harness.deliver(harness.job())
    for words in ("Update the action.", "No, use v6."):
        harness.comment_and_settle("anna", f"WAZAA#{NUMBER}", f"/ecos repair {words}")
        hold(harness, build_diff(words))
        assert harness.next().job is None
    harness.comment_and_settle("anna", harness.plan, APPROVE)
    assert harness.job().approved_workflows == digest_exact_diff(build_diff("No, use v6."))


def test_daily_limit_lets_only_the_approved_push_begin_and_gives_no_agent_time():
    harness = open_two_repositories()
    harness.limit(daily_attempts=1)
    hold(harness)
    harness.comment_and_settle("anna", harness.plan, APPROVE)

    push = harness.job()

    assert (bool(push.approved_workflows), push.seconds_left, harness.next(2).job) == (True, 0, None)
    assert harness.job().seconds_left == 0  # resumed
    harness.end(push, AgentAttemptEnding.LIMIT)
    assert harness.next().job is None


def test_equal_hunks_at_other_lines_are_both_shown():
    harness = open_two_repositories()
    hold(harness)
    hold(harness, build_diff().replace("-1 +1", "-40 +40"))
    assert sorted("-40 +40" in diff.agent_diff for diff in harness.ask(ListWorkflowDiffs(harness.plan))) == [
        False,
        True,
    ]
