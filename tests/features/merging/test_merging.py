"""One request merges the commits that a person saw, in order, and stops at whatever has changed."""

from dataclasses import replace

import pytest

from bot.api.operation import Right, Tool
from bot.errors import UserMistake
from bot.features.merging.arguments import ListMerge, RequestMerge
from bot.features.merging.operations import LIST_OPERATION, REQUEST_OPERATION
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, LateWrite, Rule, Status, TimeoutAfter, TimeoutBefore
from bot.lab.sandbox.journal import Requested
from bot.vocabulary import DAY, Permission
from tests.dashboard.visitor import Visitor
from tests.features.merging.desk import FIRST, MERGING, PULLS, SECOND, THIRD, Desk, build_store
from tests.replica.harness import place

ALL = list(PULLS)


def start_waiting(**options):
    """Return a desk whose request waits for the checks of all three."""
    desk = Desk(**options)
    desk.start_checks()
    desk.merge()
    return desk


@pytest.mark.parametrize("polls", [False, True])
def test_drafts_are_marked_ready_and_merged_in_order(polls):
    desk = Desk(polls=polls, draft=True)
    desk.end_checks()
    desk.merge()
    assert desk.list_merged() == ALL
    assert not any(map(desk.is_open, desk.issues))
    assert desk.read_thread().count("Merged:") == 1
    first, *_, last = desk.list_merges()
    assert last.at - first.at < 30_000, "it waits for no poll"


def test_merging_is_off_by_default_and_no_tool_of_agents():
    desk = Desk(policy=replace(MERGING, merge=False))
    with pytest.raises(UserMistake, match="merge: true"):
        desk.merge()
    desk.says("anna", desk.plan, "/ecos merge")
    desk.settle()
    assert "Merging is off" in desk.read_thread()
    assert desk.list_merged() == []
    assert LIST_OPERATION.right is REQUEST_OPERATION.right is Right.TERMINAL
    assert not isinstance(REQUEST_OPERATION, Tool)


def retarget(desk, pull):
    ref = place(pull)
    desk.act(acts.OpenPull("anna", ref.repo, "Side", "", None, {"s": "1"}, head="side"))
    desk.do(acts.EditIssue, pull, base="side")


CHANGES = {
    "new-commit": lambda desk: desk.do(acts.Push, SECOND),
    "retargeted": lambda desk: retarget(desk, SECOND),
    "closed": lambda desk: desk.do(acts.CloseIssue, SECOND),
    "checks-failed": lambda desk: desk.end_checks(SECOND, conclusion="failure"),
    "conflict": lambda desk: desk.act(acts.WriteFile("anna", place(SECOND).repo, "a.py", "2")),
}


@pytest.mark.parametrize("stage", CHANGES)
def test_a_change_stops_only_what_depends_on_it(stage):
    desk = start_waiting()
    CHANGES[stage](desk)
    desk.end_status()
    desk.settle()
    assert desk.list_merged() == [FIRST]
    assert desk.list_stages() == ["merged", stage, "dependency"]
    assert "Not merged:" in desk.read_last_comment()


def test_a_merge_into_a_side_branch_finishes_no_dependency():
    desk = Desk(polls=True)
    retarget(desk, FIRST)
    desk.merge()
    assert desk.list_merged() == [FIRST]


def test_a_request_is_refused_if_the_list_has_changed():
    desk = Desk()
    shown = desk.list_shown()
    desk.do(acts.Push, THIRD)
    with pytest.raises(UserMistake, match="has changed"):
        desk.ask(RequestMerge(desk.plan, shown))


def test_failed_checks_need_the_explicit_word():
    desk = Desk()
    desk.end_checks(conclusion="failure")
    desk.merge()
    assert desk.list_merged() == []
    desk.merge(despite_checks=True)
    assert desk.list_merged() == ALL


@pytest.mark.parametrize(
    ("name", "stage"), [("configuration", "checks-failed"), ("dependencies", "merged")]
)
def test_of_its_own_checks_it_judges_only_the_dependencies_afresh(name, stage):
    desk, ref = Desk(), place(FIRST)
    desk.act(acts.SetStatus("anna", ref.repo, f"ecos / {name}", "failure", ref.number))
    desk.merge(FIRST)
    assert desk.list_stages(FIRST) == [stage]


def test_no_checks_pass_only_where_other_pull_requests_have_none():
    desk = Desk()
    desk.end_checks("WAZAA#30")
    desk.merge()
    assert desk.list_merged() == [FIRST, SECOND]
    desk.now += DAY
    desk.die()
    desk.settle()
    assert desk.list_stages()[-1] == "expired"


@pytest.mark.parametrize("stage", ["protected", "behind"])
def test_an_administrators_token_passes_no_rule(stage):
    desk = Desk(polls=True, store=build_store(admins_pass=True, is_strict=True))
    repo = place(FIRST).repo
    if stage == "behind":
        desk.act(acts.WriteFile("anna", repo, "other.py", "1"))
    else:
        desk.act(acts.RequireCheck("anna", repo, "review"))
    desk.end_checks()
    desk.merge(despite_checks=True)
    assert desk.list_stages() == [stage, "dependency", "dependency"]


@pytest.mark.parametrize("draft", [False, True])
def test_an_app_needs_to_write_contents(draft):
    desk = Desk(store=build_store("read"), draft=draft)
    desk.merge(FIRST)
    assert desk.list_stages(FIRST) == ["forbidden"]
    assert "contents: write" in desk.read_last_comment(FIRST)


@pytest.mark.parametrize(
    "settings", [{"merge_methods": ("squash", "rebase")}, {"needs_linear_history": True}]
)
def test_without_merge_commits_it_squashes_with_both_texts(settings):
    desk = Desk(store=build_store(**settings))
    desk.merge(FIRST)
    store = desk.world.store
    made = store.commits[store.issues[desk.id(FIRST)].branch.merged]
    assert made.message == f"Work (#900)\n\nCloses #{place(desk.issues[0]).number}"


@pytest.mark.parametrize("fault", [TimeoutAfter(), TimeoutBefore(), LateWrite(12_000)])
def test_after_a_lost_answer_it_looks_before_it_repeats(fault):
    desk = Desk(plan=FaultPlan(rules=(Rule(fault, "PUT", "/merge"),)))
    desk.merge()
    assert desk.list_stages() == ["merged"] * 3
    sent = {e.number for e in desk.world.journal if isinstance(e, Requested) and e.method == "PUT"}
    assert len(sent) == 3 + isinstance(fault, TimeoutBefore)


@pytest.mark.each_choice(1)
@pytest.mark.long
@pytest.mark.parametrize("fault", [Status(502), TimeoutAfter(), LateWrite(12_000)])
@pytest.mark.parametrize("steps", range(0, 60, 3))
def test_a_kill_at_any_step_of_a_merge_merges_each_once_and_in_order(fault, steps):
    desk = Desk(draft=True, plan=FaultPlan(rules=(Rule(fault, "PUT", "/merge"),)))
    desk.ask(RequestMerge(desk.plan, desk.list_shown()))
    for _ in range(steps):
        desk.step()

    desk.die()
    desk.settle()
    desk.settle()

    assert desk.list_merged() == ALL
    assert desk.list_stages() == ["merged"] * 3


def test_it_goes_on_after_a_restart_until_it_is_cancelled():
    desk = start_waiting()
    desk.die()
    desk.end_status(FIRST)
    desk.settle()
    assert desk.ask(RequestMerge(desk.plan, cancel=True))
    desk.end_status(SECOND, THIRD)
    desk.settle()
    assert desk.list_stages() == ["merged", "cancelled", "cancelled"]


def test_a_new_dependency_stops_it():
    desk = start_waiting(polls=True)
    desk.rewrite("anna", FIRST, f"{desk.text(FIRST)}\n\nDepends on gerivdb/WAZAA#31")
    desk.end_status()
    desk.settle()
    assert desk.list_stages() == ["dependency"] * 3


def test_an_outsiders_pull_request_must_be_named_alone():
    desk = Desk()
    issue = desk.open("anna", "WAZAA", "More", f"Part of {desk.plan}")
    closes = f"Closes #{place(issue).number}"
    desk.act(acts.OpenPull("tom", place(issue).repo, "Mine", closes, 950, {"b": "1"}, fork=True))
    desk.settle()
    assert [row.item for row in desk.ask(ListMerge(desk.plan)).left_out] == ["gerivdb/WAZAA#950"]
    desk.merge()
    assert desk.list_merged() == ALL
    desk.merge("WAZAA#950")
    assert desk.list_merged() == [*ALL, "WAZAA#950"]


def test_the_right_of_who_asked_is_read_before_each_merge():
    desk = Desk()
    repo = place(FIRST).repo
    desk.act(acts.SetRole("anna", repo, "tom", Permission.WRITE))
    desk.start_checks()
    desk.say("tom", FIRST, "/ecos merge")
    desk.settle()
    desk.act(acts.SetRole("anna", repo, "tom", Permission.TRIAGE))
    desk.end_status()
    desk.settle()
    assert desk.list_stages(FIRST) == ["no-right"]


def test_the_page_merges_what_it_showed():
    desk = Desk()
    page = f"/merge/gerivdb/{desk.plan.replace('#', '/')}"
    anna = Visitor(desk, "anna")
    shown = anna.json(page)["shown"]
    assert "To merge, in this order" in anna.html(page)
    assert Visitor(desk, "tom").post(page, shown=shown).status_code == 403
    desk.act(acts.SetRole("anna", place(THIRD).repo, "rita", Permission.WRITE))
    assert Visitor(desk, "rita").post(page, shown=shown).status_code == 400
    assert anna.post(page, shown="[1]").status_code == 400
    desk.do(acts.Push, THIRD)
    assert anna.post(page, shown=shown).status_code == 400
    desk.start_checks(THIRD)
    assert anna.post(page, shown=anna.json(page)["shown"]).status_code == 303
    desk.settle()
    assert "Cancel the merge" in anna.html(page)
    anna.post(page, do="cancel")
    assert desk.list_stages() == ["merged", "merged", "cancelled"]
