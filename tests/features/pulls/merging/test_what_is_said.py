"""The warnings that a person gets before a merge, and the explanations when a merge is refused or cancelled."""

from copy import replace

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Language
from bot.cli.main import main
from bot.cli.plans import merge as cli
from bot.features.pulls.merging.request.arguments import ListMerge, MergeList, RequestMerge
from bot.lab.sandbox import acts
from bot.work.manual_steps import MANUAL_STEP_LABEL
from tests.choice import mark_long_except
from tests.dashboard.visitor import Visitor
from tests.features.agents.runs.joint_harness import API, WEB, JointHarness
from tests.features.pulls.merging.desk import FIRST, MERGE_ENABLED_POLICY, SECOND, THIRD, MergeHarness
from tests.features.pulls.merging.joint_runs_harness import request_merge
from tests.features.pulls.merging.pages_harness import locate
from tests.features.pulls.merging.talk_harness import TalkHarness
from tests.replica.harness import parse_issue_name


def list_warnings(harness):
    return [f"{row.item} {row.note}" for row in harness.ask(ListMerge(harness.plan)).warnings]


def test_merge_list_warns_of_requested_changes_a_running_repair_and_a_pending_retest():
    harness = TalkHarness()
    harness.add(WEB, harness.issue)
    harness.settle()
    first = harness.join(harness.job())
    harness.settle()
    second = harness.join(harness.job())
    harness.settle()
    assert list_warnings(harness) == []
    harness.comment_and_settle("anna", first, "/ecos repair round half to even")
    lines = list(cli.describe_merge_list(harness.ask(ListMerge(harness.plan))))
    assert lines[-1] == f"Warning: gerivdb/{first} has requested changes that are not made yet."
    repair, _ = harness.start_agent()
    (warning,) = list_warnings(harness)
    assert f"{first} is being repaired" in warning
    harness.join(repair)
    harness.settle()
    (warning,) = list_warnings(harness)
    assert f"{second} is to be tested again" in warning


@pytest.mark.slow
@pytest.mark.parametrize(
    ("language", "words"),
    [
        pytest.param(Language.ENGLISH, "belongs to the plan", marks=pytest.mark.long),
        (Language.FRENCH, "fait partie du plan"),
    ],
)
def test_merge_page_and_reply_warn_of_a_plan_issue_without_a_pull_request(language, words):
    desk = MergeHarness(policy=replace(MERGE_ENABLED_POLICY, language=language))
    missing = desk.create_issue("anna", "WAZAA", "One more part", f"Part of {desk.plan}")
    desk.settle()
    (warning,) = list_warnings(desk)
    assert warning.startswith(f"gerivdb/{missing} ")
    assert f"{missing}</a> {words}" in Visitor(desk, "anna").html(locate("merge", desk))
    desk.comment("anna", desk.plan, "/ecos merge")
    desk.settle()
    assert f"/issues/{parse_issue_name(missing).number}) {words}" in desk.read_thread()


@pytest.mark.slow
@pytest.mark.parametrize("squashes", mark_long_except([False, True], True))
def test_merging_a_joint_pull_request_also_closes_issues_missing_from_its_description(squashes):
    harness = JointHarness(polls=True)
    issues = [harness.issue, harness.add(API)]
    harness.settle()
    pull = harness.join(harness.job())
    harness.settle()
    harness.join(harness.job())
    ref = parse_issue_name(pull)
    harness.act(acts.EditIssue("anna", ref.repo, ref.number, body=harness.bodies[pull][0]))
    harness.settle()
    store = harness.world.store
    repo = replace(store.repository_named(ref.repo), needs_linear_history=squashes)
    harness.world.store = replace(store, repositories=store.repositories.set(repo.id, repo))
    request_merge(harness, harness.plan)
    harness.settle()
    store = harness.world.store
    assert not any(store.issues[harness.get_item_id(issue)].open for issue in issues)
    if squashes:
        message = store.commits[store.issues[harness.get_item_id(pull)].branch.merged].message
        assert message.splitlines()[2:] == [f"Closes #{parse_issue_name(issue).number}" for issue in issues]


@pytest.mark.parametrize("by_comment", [False, True])
def test_cancelling_a_plans_merge_also_cancels_a_merge_requested_on_its_pull_request(by_comment):
    desk = MergeHarness()
    desk.start_checks()
    desk.merge(FIRST)
    if by_comment:
        desk.comment("anna", desk.plan, "/ecos merge --cancel")
    else:
        assert desk.ask(RequestMerge(desk.plan, cancel=True))
    desk.settle()
    assert desk.list_stages(FIRST) == ["cancelled"]


@pytest.mark.long
def test_merge_cancellation_gets_one_reply_listing_the_already_merged_pull_requests():
    desk = MergeHarness()
    desk.start_checks(SECOND, THIRD)
    desk.merge()
    desk.do(acts.MergePull, FIRST)
    desk.settle()
    desk.comment("anna", desk.plan, "/ecos merge --cancel")
    desk.settle()
    replies = desk.read_thread().partition("/ecos merge --cancel")[2]
    assert replies.count("Merged:") == 1
    assert "Cancelled." in desk.read_last_comment()
    assert "Merged:" in desk.read_last_comment()


def test_merge_refusal_names_the_unmerged_dependency_or_the_changed_pull_request():
    desk = MergeHarness()
    (row,) = desk.ask(ListMerge(SECOND)).left_out
    assert row.note.startswith(f"depends on {FIRST},")
    assert f"`ecos plan 'gerivdb/{SECOND}'`" in row.note
    shown = desk.list_shown()
    desk.do(acts.Push, SECOND)
    with pytest.raises(UserMistake, match=f": gerivdb/{SECOND} has changed"):
        desk.ask(RequestMerge(desk.plan, shown))


@pytest.mark.long
def test_page_reply_and_cli_report_when_everything_is_already_merged(monkeypatch, capfd):
    desk = MergeHarness()
    assert not desk.ask(ListMerge(desk.plan)).is_merged
    desk.merge()
    assert desk.ask(ListMerge(FIRST)).is_merged
    assert "Merged 3 of 3 pull requests" in Visitor(desk, "anna").html(locate("merge", desk))
    desk.comment("anna", desk.plan, "/ecos merge")
    desk.settle()
    assert "merged already" in desk.read_last_comment()
    monkeypatch.setattr(cli, "call_as_operator", lambda environment, operation, asked: desk.ask(asked))
    assert main(("merge", desk.plan), {}) == 0
    assert "merged already" in capfd.readouterr().out


def test_prompt_to_enable_merging_shows_a_normalized_config_path(tmp_path, monkeypatch):
    questions = []
    monkeypatch.setattr("click.confirm", lambda question, err: questions.append(question))
    (tmp_path / "data").mkdir()
    (tmp_path / "ecosystem.yml").write_text("owners: [gerivdb]\n")
    environment = {"ECOS_ECOSYSTEM": str(tmp_path / "data" / ".." / "ecosystem.yml")}
    listed = MergeList("WAZAA#1", False, True, (), (), (), False)
    with pytest.raises(UserMistake, match="Merging is off"):
        cli._offer_to_enable_merging(environment, listed, (), may_ask=True)
    assert questions == [f"Set `merge: true` in {tmp_path / 'ecosystem.yml'}?"]


@pytest.mark.slow
def test_french_merge_page_names_the_dependency_and_the_changed_pull_request():
    desk = MergeHarness(policy=replace(MERGE_ENABLED_POLICY, language=Language.FRENCH))
    anna, page = Visitor(desk, "anna"), locate("merge", desk)
    assert f"dépend de {FIRST}," in anna.html(f"/merge/gerivdb/{SECOND.replace('#', '/')}")
    shown = anna.json(page)["shown"]
    desk.do(acts.Push, SECOND)
    assert f"changement dans gerivdb/{SECOND}" in anna.post(page, shown=shown).text


@pytest.mark.slow
def test_merge_list_says_that_a_manual_step_is_the_persons_own():
    harness = JointHarness()
    step = harness.add(API, harness.issue)
    harness.act_and_settle(acts.AddLabel, "anna", step, MANUAL_STEP_LABEL)
    harness.join(harness.job())
    harness.settle()

    [warning] = list_warnings(harness)

    assert warning.startswith(f"gerivdb/{step} is a manual task.")
