"""ecos edits the lines of a plan either by proposing a diff or by ticking checkboxes automatically."""

import re
from itertools import count

import pytest

from bot.basics.vocabulary import DAY, HOUR, Permission
from bot.features.plans.plan_lines import diff
from bot.features.plans.plan_lines.diff import LineEdit
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultSchedule, WebhookRates
from bot.text.section import set_section, strip_sections
from tests.features.plans.plan_lines.lines_harness import HERE, Plan
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

WAYS = pytest.mark.parametrize("polls", [False, pytest.param(True, marks=pytest.mark.long)])


def ticked(text: str, *words: str) -> str:
    for word in words:
        text = text.replace(f"[ ] {word}", f"[x] {word}", 1)
    return text


@WAYS
def test_approved_plan_diff_ticks_checkboxes_adds_issue_numbers_and_can_be_undone(polls: bool) -> None:
    plan = Plan(PollingHarness("anna") if polls else None)
    plan.close(plan.first, plan.cache)
    proposal = plan.say("docs --lines")
    cache, mail = f"#{parse_issue_name(plan.cache).number}", parse_issue_name(plan.mail)
    assert f"+- [x] Cache the compiled templates ({cache})" in proposal
    assert "Write files" not in proposal
    assert plan.now == plan.text

    plan.say("approve")
    wanted = ticked(plan.text, "Read", "Cache").replace("templates", f"templates ({cache})")
    assert plan.now == plan.known() == wanted.replace("by mail", f"by mail ({mail})")
    assert "Nothing to propose" in plan.say("docs --lines")

    assert "needs write access" in plan.say("undo lines", "tom")
    plan.say("undo lines")
    assert plan.now == plan.known() == plan.text


@WAYS
def test_auto_tick_checks_the_line_of_a_closed_issue_only_once(polls: bool) -> None:
    plan = Plan(PollingHarness("anna") if polls else None)
    assert "needs maintain access" in plan.say("docs --tick", "tom")
    plan.close(plan.first, plan.cache)
    plan.say("docs --tick")
    assert plan.now == ticked(plan.text, "Read")

    plan.write("More words.\r\n" + plan.text)
    plan.close(plan.second)
    assert plan.now == "More words.\r\n" + ticked(plan.text, "Write")


def test_auto_tick_skips_a_manually_unticked_checkbox_and_ends_with_stop() -> None:
    plan = Plan()
    plan.say("docs --tick")
    plan.write(ticked(plan.text, "Read"))
    plan.write(plan.text)
    plan.close(plan.first)
    plan.say("docs --tick --stop")
    plan.close(plan.second)
    assert plan.now == plan.text


@pytest.mark.long
def test_manually_unticked_checkbox_stays_when_a_line_for_the_same_issue_is_added_above() -> None:
    plan = Plan()
    plan.close(plan.first)
    plan.say("docs --tick")
    plan.write(plan.text)
    plan.write(text := plan.text.replace("## Tasks", f"## Tasks\r\n- [ ] Open ({plan.first})"))
    assert plan.now == text


@pytest.mark.long
def test_auto_tick_checks_a_new_line_for_an_already_closed_issue() -> None:
    plan = Plan()
    plan.close(plan.first)
    plan.say("docs --tick")
    plan.write(text := f"{plan.now}\r\n- [ ] Open ({plan.first})")
    assert plan.now == ticked(text, "Open")


@pytest.mark.long
def test_auto_tick_skips_a_line_whose_issue_from_a_split_is_still_open() -> None:
    plan = Plan()
    plan.write("- [ ] Translate the manual\n")
    plan.say("split")
    plan.say("approve")
    plan.write(text := f"- [ ] Translate the manual ({plan.first})\n")
    plan.close(plan.first)
    plan.say("docs --tick")
    assert plan.now == text


@pytest.mark.long
def test_undone_auto_tick_is_not_repeated() -> None:
    plan = Plan()
    plan.say("docs --tick")
    plan.close(plan.first)
    plan.say("undo")
    assert plan.now == plan.text
    plan.harness.wait(DAY)
    plan.say("help")
    assert plan.now == plan.text


@pytest.mark.long
@pytest.mark.parametrize("other", ["WAZAA#9999", "nowhere/else#3", "{second}"])
def test_auto_tick_skips_a_line_that_also_names_an_open_or_unknown_issue(other: str) -> None:
    plan = Plan()
    text = f"- [ ] Both ({plan.first}, {other.format(second=plan.second)})\n"
    plan.write(text)
    plan.say("docs --tick")
    plan.close(plan.first)
    assert plan.now == text


@pytest.mark.guard
def test_plan_line_saying_solved_by_an_issue_is_ticked_only_after_approval() -> None:
    plan = Plan()
    text = (
        f"- [ ] One (solved by {plan.first})\n- [ ] Two (partly solved by {plan.first})\n"
        f"- [ ] Three; fixed in {plan.first} and {plan.second}\n- [ ] Four, see {plan.first}\n"
    )
    plan.write(text)
    plan.close(plan.first)
    plan.say("docs --tick")
    assert plan.now == text
    plan.say("docs --lines")
    plan.say("approve")
    assert plan.now == ticked(text, "One")


@pytest.mark.guard
def test_auto_tick_ends_when_its_requester_loses_maintain_permission() -> None:
    plan = Plan()
    plan.say("docs --tick")
    plan.harness.act(acts.SetRole("anna", parse_issue_name(HERE).repo, "anna", Permission.WRITE))
    plan.close(plan.first)
    assert plan.now == plan.text
    assert "no longer has maintain access" in plan.harness.list_reply_texts(HERE)[-1]


@pytest.mark.guard
def test_approver_may_remove_edits_from_a_proposed_diff_but_not_reword_lines() -> None:
    plan = Plan()
    plan.close(plan.first)
    plan.say("docs --lines")
    plan.edit_proposal("+- [x] Read files", "+- [x] Delete files")
    assert "cannot be applied" in plan.say("approve")
    assert plan.now == plan.text

    plan.edit_proposal(f"+- [x] Delete files ({plan.first})\n", "")
    plan.say("approve")
    assert f"[ ] Read files ({plan.first})\r\n- [ ] Write" in plan.now
    assert f"by mail ({parse_issue_name(plan.mail)})" in plan.now


def test_line_edits_are_neither_applied_nor_undone_after_the_description_changed() -> None:
    plan = Plan()
    plan.say("docs --lines")
    plan.write("First.\r\n" + plan.text)
    assert "out of date" in plan.say("approve")

    plan.say("docs --lines")
    plan.say("approve")
    plan.write(later := plan.now + "Last.")
    assert "has changed meanwhile" in plan.say("undo lines")
    assert plan.now == later


def test_auto_tick_and_a_summary_section_do_not_overwrite_each_other() -> None:
    plan = Plan()
    plan.say("docs --tick")
    plan.close(plan.first)
    plan.say("docs --summary")
    plan.say("approve")
    before = plan.now
    plan.close(plan.second)
    plan.harness.wait(DAY)
    plan.settle()
    assert plan.now == ticked(before, "Write") != before
    assert not plan.harness.state.restored_edits


@pytest.mark.long
@pytest.mark.parametrize("dies", [False, True])
def test_auto_tick_survives_a_crash_and_keeps_a_concurrent_edit_at_any_step(dies: bool) -> None:
    for steps in count():
        plan = Plan()
        harness, item = plan.harness, parse_issue_name(plan.first)
        plan.say("docs --tick")
        harness.act(acts.CloseIssue("anna", item.repo, item.number))
        for _ in range(steps):
            harness.step()
        is_last = harness.is_simulation_idle() and plan.now != plan.text
        if dies:
            harness.crash_and_restart()
        else:
            harness.edit_body("anna", HERE, plan.now + "Mine.")
        plan.settle()
        assert plan.now == plan.known(), steps
        if dies:
            assert plan.now == ticked(plan.text, "Read"), steps
        else:
            assert plan.now.replace("[x]", "[ ]") == plan.text + "Mine.", steps
        if is_last:
            break


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("- [ ] a", "- [x] a (#3)"),
        ("  12) [\u00a0]\ta [ ] b  ", "  12) [x]\ta [ ] b (#3)  "),
        ("* - [ ] a (#1)\\", "* - [x] a (#1) (#3)\\"),
        ("- [ ] ``` a  \\", "- [x] ``` a (#3)  \\"),
    ],
)
def test_rendered_line_diff_parses_back_and_a_tampered_diff_is_rejected(old: str, new: str) -> None:
    edit, text = LineEdit(3, tick=True, names="#3"), f"a\rb\r\n{old}\nc"
    assert diff.apply_line_edits(text, [edit]) == f"a\rb\r\n{new}\nc"
    shown = f"````diff\n{diff.render_hunk(edit, old, 'A title')}\n````"
    assert diff.parse_line_edits(shown, text) == [edit]
    assert diff.parse_line_edits(shown.replace("@@ 3", "@@ 2"), text) is None
    assert diff.parse_line_edits(shown.replace("#3", "@all"), text) is None


def test_line_edit_keeps_a_section_in_the_middle_of_the_body_in_place() -> None:
    body = set_section("- [ ] a", "summary", "Words") + "\n\n- [ ] a\r\n"
    old = strip_sections(body)
    new = diff.apply_line_edits(old, [LineEdit(3, tick=True)])
    assert diff.replace_text_in_body(body, old, new) == body.removesuffix("[ ] a\r\n") + "[x] a\r\n"
    assert diff.replace_text_in_body(body + "b", old, new) is None


@pytest.mark.parametrize(
    "steps",
    [
        ("docs --tick", "docs --summary", "approve", "first", "second"),
        ("first", "docs --lines", "approve", "undo lines", "docs --summary", "approve"),
    ],
)
def test_edits_that_only_ecos_has_made_are_never_taken_for_a_lost_edit(steps: tuple[str, ...]) -> None:
    plan = Plan()
    # A webhook of ecos's own write may come after ecos has noted the write.
    plan.harness.world.faults = FaultSchedule(webhooks=WebhookRates(delayed=1))

    for step in steps:
        if step in ("first", "second"):
            plan.close(getattr(plan, step))
        else:
            plan.say(step)
        plan.harness.wait(HOUR)
        plan.settle()

    assert plan.now != plan.text
    assert not plan.harness.state.restored_edits


@pytest.mark.long
def test_edit_that_crosses_the_write_of_a_section_is_kept_after_ecos_has_edited_lines() -> None:
    restored_count = 0
    for steps in count():
        plan = Plan()
        harness = plan.harness
        plan.close(plan.first)
        for command in ("docs --lines", "approve", "undo lines", "docs --summary"):
            plan.say(command)
        harness.comment("anna", HERE, "/ecos approve")
        for _ in range(steps):
            harness.step()
        if plan.now != plan.text:
            break
        harness.edit_body("anna", HERE, plan.text + "Mine.")
        plan.settle()
        assert "Mine." in plan.now, steps
        restored_count += bool(harness.state.restored_edits)
    assert restored_count


def test_approval_of_lines_names_the_section_that_it_outdates() -> None:
    plan = Plan()
    plan.close(plan.first)
    plan.say("docs --link-theory")
    assert "The section does not follow later changes" in plan.say("approve")
    assert re.search(r"## Plan and progress, as of \d{4}-\d\d-\d\d\r\n", plan.now)

    plan.say("docs --lines")

    assert "“Plan and progress”, which still shows the old lines: `/ecos docs --link-theory`" in plan.say("approve")


def test_section_that_updates_itself_has_no_date_and_is_not_called_outdated() -> None:
    plan = Plan()
    plan.close(plan.first)
    plan.say("docs --link-theory --auto-update")
    assert "--link-theory" not in plan.say("approve")
    assert "## Plan and progress\r\n" in plan.now

    plan.say("docs --lines")

    assert "--link-theory" not in plan.say("approve")
