"""Who may revert what, what the list says, and what a kill or a second request does."""

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Permission, RepoName
from bot.features.agents.reverts.tools.arguments import ListRevert, RequestRevert
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.record.reverts import REVERT_PROFILE
from bot.runner_api.runs import End, Enroll, Next, ScriptFailure
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.work.endings import is_dropped
from bot.work.status import build_work_for_readers
from tests.dashboard.visitor import Visitor, parse_form_fields
from tests.features.agents.claims.harness import build_grant
from tests.features.agents.reverts.harness import RevertHarness
from tests.features.agents.runs.run_harness import free_runners_from_label
from tests.features.agents.runs.waits_harness import read_brief
from tests.features.pulls.merging.desk import FIRST, MERGE_ENABLED_POLICY, PULLS, REPOSITORIES, SECOND, THIRD
from tests.replica.harness import build_test_policy
from tests.runner_calls import EVERYBODY

pytestmark = pytest.mark.slow

TITLES = [("WAZAA", 'Revert "A plan"'), *((name, "Revert pull request 900") for name in reversed(REPOSITORIES))]


def name_repo(name):
    return RepoName("gerivdb", name)


def list_dropped(harness):
    return [item for item in (*harness.issues, harness.plan) if is_dropped(harness.get_item_id(item), harness.state)]


def add_merged_part(harness, name, **options):
    issue = harness.create_issue("anna", name, "One more", f"Part of gerivdb/{harness.plan}")
    closes = f"Closes #{issue.partition('#')[2]}"
    harness.act(acts.OpenPull("anna", name_repo(name), "More", closes, 950, {"more.py": "1"}, **options))
    harness.settle()
    harness.do(acts.MergePull, f"{name}#950")
    harness.settle()
    return issue


def test_each_library_waits_for_the_revert_of_its_user_and_issues_are_dropped_as_those_merge():
    harness = RevertHarness()
    harness.tell("/ecos revert --yes")

    assert harness.list_revert_titles() == TITLES
    library, middle, user = reverts = harness.list_revert_issues()
    work = build_work_for_readers(harness.state, None)
    blockers = [[row.item for row in work.find_blockers(harness.get_item_id(issue))] for issue in reverts]
    assert blockers == [[harness.get_item_id(middle)], [harness.get_item_id(user)], []]
    harness.merge_revert(user)
    assert list_dropped(harness) == harness.issues[2:]
    harness.merge_revert(middle)
    harness.merge_revert(library)
    assert list_dropped(harness) == [*harness.issues, harness.plan]
    assert "counts as dropped" in harness.read_last_comment(harness.issues[0])

    harness.act_and_settle(acts.ReopenIssue, "anna", harness.issues[0])
    assert harness.issues[0] not in list_dropped(harness)


@pytest.mark.guard
def test_comment_needs_write_rights_in_each_repository():
    harness = RevertHarness()
    for name in REPOSITORIES[1:]:
        harness.act(acts.SetRole("anna", name_repo(name), "tom", Permission.WRITE))

    assert "would change DevTools, where you lack write access" in harness.tell("/ecos revert --yes", by="tom")
    assert harness.list_revert_titles() == []


@pytest.mark.guard
def test_comment_takes_only_what_its_readers_may_see_and_the_plan_is_then_not_dropped():
    harness = RevertHarness()
    hidden = add_merged_part(harness, "Vault")
    assert "gerivdb/Vault#950" in harness.ask(ListRevert(harness.plan)).pull_requests

    assert "Vault" not in harness.tell("/ecos revert --yes")
    assert harness.list_revert_titles() == TITLES
    for issue in harness.list_revert_issues():
        harness.merge_revert(issue)
    assert list_dropped(harness) == harness.issues
    assert not is_dropped(harness.get_item_id(hidden), harness.state)


@pytest.mark.guard
def test_edited_comment_and_words_after_the_command_revert_nothing():
    harness = RevertHarness()
    comment = harness.comment("anna", harness.plan, "Hm.")
    harness.settle()
    harness.edit_comment("anna", comment, "/ecos revert --yes")
    harness.tell("/ecos revert the index --yes")

    assert harness.list_revert_titles() == []


@pytest.mark.guard
def test_only_the_built_in_script_gets_the_issue_of_a_revert():
    harness = RevertHarness(policy=free_runners_from_label(MERGE_ENABLED_POLICY))
    harness.tell("/ecos revert --yes", THIRD)
    (issue,) = harness.list_revert_issues()
    for profile in ("coder", REVERT_PROFILE):
        harness.ask(Enroll(profile))

    assert harness.ask(Next("coder", "laptop", EVERYBODY, issue=issue)).job is None
    with pytest.raises(UserMistake, match="the script that comes with ecos"):
        harness.ask(Next("own-script", "far", EVERYBODY, is_script=True), build_grant(REVERT_PROFILE))
    job = harness.ask(Next(REVERT_PROFILE, "laptop", EVERYBODY, is_script=True)).job
    assert [change.number for change in job.revert.changes] == [900]


@pytest.mark.guard
def test_terminal_confirmation_covers_only_the_list_that_was_shown():
    harness = RevertHarness()
    shown = harness.ask(ListRevert(harness.plan))
    add_merged_part(harness, "Extension")

    with pytest.raises(UserMistake, match="the work has changed"):
        harness.ask(RequestRevert(harness.plan, shown.version))
    assert harness.list_revert_titles() == []


@pytest.mark.guard
def test_button_needs_write_rights_everywhere_and_a_double_click_opens_one_plan():
    harness = RevertHarness()
    harness.act(acts.SetRole("anna", name_repo("WAZAA"), "tom", Permission.WRITE))
    path = f"gerivdb/{harness.plan.replace('#', '/')}"
    anna = Visitor(harness, "anna")
    assert f'href="/revert/{path}"' in anna.html(f"/issues/{path}")
    assert "/revert/" not in Visitor(harness, "rita").html(f"/issues/{path}")
    form = parse_form_fields(anna.html(f"/revert/{path}"), "/actions/revert")

    assert Visitor(harness, "tom").post("/actions/revert", **form).status_code == 403
    assert anna.post("/actions/revert", **form | {"version": "older"}).status_code == 400
    for _ in range(2):
        assert anna.post("/actions/revert", **form).status_code == 303
    harness.settle()

    assert harness.list_revert_titles() == TITLES
    assert "/revert/" not in anna.html(f"/issues/{path}")


def test_every_view_of_a_failed_revert_offers_the_repair_and_its_button_gives_it_to_an_agent():
    harness = RevertHarness(policy=free_runners_from_label(MERGE_ENABLED_POLICY))
    harness.tell("/ecos revert --yes", THIRD)
    (issue,) = harness.list_revert_issues()
    plan = harness.format_issue_name(BATCH_ISSUES.of(harness.state)[harness.get_item_id(issue)].plan)
    for profile in ("coder", REVERT_PROFILE):
        harness.ask(Enroll(profile))
    job = harness.ask(Next(REVERT_PROFILE, "laptop", EVERYBODY, is_script=True)).job
    failure = ScriptFailure(detail="the revert conflicts with later changes in a.py")
    harness.ask(End(REVERT_PROFILE, job.token, AgentAttemptEnding.REFUSED, script_failure=failure))
    harness.settle()

    comments = harness.world.store.comments_on(harness.get_item_id(issue))
    assert any("comment `/ecos repair` here" in comment.body for comment in comments)
    assert "A script" not in harness.read_thread(issue)
    brief = read_brief(harness)
    assert "later changes in a.py" in brief
    for view in (brief, harness.read_thread(plan), str(harness.ask(ListMerge(plan)).warnings)):
        assert ("ecos repair" in view, "ecos answer" in view, "Answer it" in view) == (True, False, False), view
    anna = Visitor(harness, "anna")
    drop_path = f"/drop/gerivdb/{issue.replace('#', '/')}"
    assert f'href="{drop_path}"' in anna.html("/")
    assert parse_form_fields(anna.html(drop_path), "/actions/drop")
    form = parse_form_fields(anna.html(f"/issues/gerivdb/{issue.replace('#', '/')}"), "/actions/send-comments")
    assert anna.post("/actions/send-comments", **form).status_code == 303
    harness.settle()
    assert harness.ask(Next("coder", "laptop", EVERYBODY, plan=plan)).job.revert


def test_plan_with_a_private_part_is_opened_where_all_of_it_may_be_named():
    harness = RevertHarness()
    add_merged_part(harness, "Vault")

    harness.ask(RequestRevert(harness.plan, harness.ask(ListRevert(harness.plan)).version))
    harness.settle()

    assert harness.list_revert_titles()[0] == ("Vault", 'Revert "A plan"')
    assert len(harness.list_revert_issues()) == 4
    store = harness.world.store
    public = [issue for issue in store.issues.values() if issue.at.repo != harness.get_item_id("Vault#7").repo]
    texts = (text for issue in public for text in (issue.body, *(row.body for row in store.comments_on(issue.at))))
    assert not [text for text in texts if "Vault" in (text or "")]


def test_one_pull_request_goes_alone_and_the_list_names_what_was_built_on_it():
    harness = RevertHarness()

    preview = harness.ask(ListRevert(SECOND))

    assert (preview.pull_requests, preview.issues) == ((f"gerivdb/{SECOND}",), (f"gerivdb/{harness.issues[1]}",))
    assert f"These depend on the work, and are not reverted: {harness.issues[2]}." in preview.sentences
    assert harness.ask(ListRevert(harness.issues[1])).pull_requests == preview.pull_requests


def test_check_of_a_dependent_pull_request_fails_although_github_still_shows_the_issue_as_completed():
    harness = RevertHarness(policy=build_test_policy(checks="gate"))
    needs = f"Depends on gerivdb/{harness.issues[2]}"
    harness.act(acts.OpenPull("anna", name_repo("Extension"), "Later", needs, 77, {"later.py": "1"}))
    harness.tell("/ecos revert --yes", THIRD)
    head = harness.world.store.issues[harness.get_item_id("Extension#77")].branch.head
    assert harness.world.store.checks_of(head)[-1].conclusion == "success"

    harness.merge_revert(*harness.list_revert_issues())

    assert harness.world.store.checks_of(head)[-1].conclusion != "success"


def test_pull_request_is_taken_by_one_revert_until_that_is_given_up():
    harness = RevertHarness()
    harness.tell("/ecos revert --yes", THIRD)
    (first_revert,) = harness.list_revert_issues()

    assert "Being reverted already" in harness.tell("/ecos revert --yes", THIRD)
    assert harness.ask(ListRevert(harness.plan)).pull_requests == (f"gerivdb/{SECOND}", f"gerivdb/{FIRST}")
    harness.act_and_settle(acts.CloseIssue, "anna", first_revert)
    assert len(harness.ask(ListRevert(harness.plan)).pull_requests) == len(PULLS)
    assert list_dropped(harness) == []


def test_plan_with_unfinished_work_stays_open_and_work_without_a_merge_is_refused():
    harness = RevertHarness()
    unfinished = harness.create_issue("anna", "WAZAA", "Not begun", f"Part of gerivdb/{harness.plan}")
    harness.settle()

    preview = harness.ask(ListRevert(harness.plan))

    assert f"gerivdb/{harness.plan}" not in preview.issues
    assert f"This unfinished work stays open, unless you drop it: {unfinished}." in preview.sentences
    assert "has no merged work" in harness.tell("/ecos revert --yes", unfinished)


def test_list_says_that_work_in_an_archived_repository_cannot_be_taken_back():
    harness = RevertHarness()
    harness.act(acts.ArchiveRepository("anna", name_repo("DevTools")))
    harness.settle()

    preview = harness.ask(ListRevert(harness.plan))

    assert f"gerivdb/{FIRST}" not in preview.pull_requests
    assert any(sentence.startswith("Cannot be reverted") and FIRST in sentence for sentence in preview.sentences)
    assert any(FIRST in sentence and "Unarchive it" in sentence for sentence in preview.sentences)


def count_effects(step):
    harness = RevertHarness()
    count = len(harness.effects)
    step(harness)
    return len(harness.effects) - count


def revert_and_merge(harness):
    harness.comment("anna", harness.plan, "/ecos revert --yes")
    harness.wait(600_000)
    for issue in harness.list_revert_issues():
        harness.merge_revert(issue)
    harness.wait(600_000)


@pytest.mark.parametrize("stride", [17, pytest.param(1, marks=pytest.mark.long)])
def test_kill_of_the_bot_at_any_step_loses_and_doubles_nothing(stride):
    for nth in range(1, count_effects(revert_and_merge), stride):
        harness = RevertHarness()
        harness.crash_at_effect(nth)
        revert_and_merge(harness)

        assert harness.crashes == 1, nth
        assert harness.list_revert_titles() == TITLES, nth
        assert list_dropped(harness) == [*harness.issues, harness.plan], nth
        assert [harness.read_thread(issue).count("counts as dropped") for issue in harness.issues] == [1, 1, 1], nth
