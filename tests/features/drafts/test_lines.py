"""Edits of a plan's own lines: proposed as a diff, or ticks without asking."""

from itertools import count

import pytest

from bot.features.drafts.lines import diff
from bot.features.drafts.lines.diff import LineEdit
from bot.lab.sandbox import acts
from bot.text.section import set_section, strip_sections
from bot.vocabulary import DAY, Permission
from tests.features.polling.harness import ROUND, PollingHarness
from tests.replica.harness import ReplicaHarness, place

HERE = "WAZAA#29"
PROPOSAL = "<!-- ecos:section draft "
WAYS = pytest.mark.parametrize("polls", [False, pytest.param(True, marks=pytest.mark.long)])


class Plan:
    """Four issues: two that the plan names, two that only say that they are part of it."""

    def __init__(self, harness: ReplicaHarness | None = None) -> None:
        self.harness = harness = harness or ReplicaHarness()
        self.first = harness.open("anna", "WAZAA", "Parser")
        self.second = harness.open("anna", "WAZAA", "Printer")
        self.cache = harness.open("anna", "WAZAA", "Cache compiled templates", f"Part of {HERE}")
        self.mail = harness.open("anna", "FLUENCE", "Send reminders by mail", f"Part of {HERE}")
        self.text = (
            "Our plan.  \r\n\r\n## Tasks\r\n"
            f"- [ ] Read files ({self.first})\r\n"
            f"- [ ] Write files ({self.second})\r\n"
            "- [ ] Cache the compiled templates  \r\n"
            "- [ ] Reminders by mail\r\n"
            f"\r\n```\r\n- [ ] Read files ({self.first})\r\n```\r\n"
        )
        self.write(self.text)

    @property
    def now(self) -> str:
        return self.harness.text(HERE)

    def settle(self) -> None:
        self.harness.flow()
        self.harness.wait(ROUND)
        self.harness.flow()

    def write(self, text: str) -> None:
        self.harness.rewrite("anna", HERE, text)
        self.settle()

    def say(self, words: str, by: str = "anna") -> str:
        self.harness.say(by, HERE, f"/ecos {words}")
        self.settle()
        return self.harness.said(HERE)[-1]

    def close(self, *items: str) -> None:
        for item in map(place, items):
            self.harness.act(acts.CloseIssue("anna", item.repo, item.number))
        self.settle()

    def edit_proposal(self, old: str, new: str) -> None:
        comment = [one for one in self.harness.own_comments(HERE) if PROPOSAL in one.body][-1]
        assert old in comment.body
        self.harness.edit("anna", comment.id, comment.body.replace(old, new))
        self.settle()

    def known(self) -> str | None:
        body = self.harness.state.items[self.harness.id(HERE)].body
        return self.harness.history.get_text(body) if body else None


def ticked(text: str, *words: str) -> str:
    for word in words:
        text = text.replace(f"[ ] {word}", f"[x] {word}", 1)
    return text


@WAYS
def test_an_approved_diff_changes_boxes_and_numbers_and_can_be_undone(polls: bool) -> None:
    plan = Plan(PollingHarness("anna") if polls else None)
    plan.close(plan.first, plan.cache)
    proposal = plan.say("docs --lines")
    cache, mail = f"#{place(plan.cache).number}", place(plan.mail)
    assert f"+- [x] Cache the compiled templates ({cache})" in proposal
    assert "Write files" not in proposal
    assert plan.now == plan.text

    plan.say("approve")
    wanted = ticked(plan.text, "Read", "Cache").replace("templates", f"templates ({cache})")
    assert plan.now == plan.known() == wanted.replace("by mail", f"by mail ({mail})")
    assert "Nothing to propose" in plan.say("docs --lines")

    assert "needs write rights" in plan.say("undo lines", "tom")
    plan.say("undo lines")
    assert plan.now == plan.known() == plan.text


@WAYS
def test_tick_ticks_named_work_once(polls: bool) -> None:
    plan = Plan(PollingHarness("anna") if polls else None)
    assert "needs maintain rights" in plan.say("docs --tick", "tom")
    plan.close(plan.first, plan.cache)
    plan.say("docs --tick")
    assert plan.now == ticked(plan.text, "Read")

    plan.write("More words.\r\n" + plan.text)
    plan.close(plan.second)
    assert plan.now == "More words.\r\n" + ticked(plan.text, "Write")


@pytest.mark.long
def test_a_box_that_a_person_ticked_and_unticked_stays_and_stop_ends_all() -> None:
    plan = Plan()
    plan.say("docs --tick")
    plan.write(ticked(plan.text, "Read"))
    plan.write(plan.text)
    plan.close(plan.first)
    plan.say("docs --tick --stop")
    plan.close(plan.second)
    assert plan.now == plan.text


@pytest.mark.long
def test_an_unticked_box_stays_when_a_line_for_the_same_work_is_put_above_it() -> None:
    plan = Plan()
    plan.close(plan.first)
    plan.say("docs --tick")
    plan.write(plan.text)
    plan.write(text := plan.text.replace("## Tasks", f"## Tasks\r\n- [ ] Open ({plan.first})"))
    assert plan.now == text


@pytest.mark.long
def test_a_further_line_for_work_that_is_done_is_ticked() -> None:
    plan = Plan()
    plan.close(plan.first)
    plan.say("docs --tick")
    plan.write(text := f"{plan.now}\r\n- [ ] Open ({plan.first})")
    assert plan.now == ticked(text, "Open")


@pytest.mark.long
def test_a_line_is_not_ticked_while_the_issue_that_a_split_filed_for_it_is_open() -> None:
    plan = Plan()
    plan.write("- [ ] Translate the manual\n")
    plan.say("split")
    plan.say("approve")
    plan.write(text := f"- [ ] Translate the manual ({plan.first})\n")
    plan.close(plan.first)
    plan.say("docs --tick")
    assert plan.now == text


@pytest.mark.long
def test_an_undone_tick_is_not_made_again() -> None:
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
def test_a_line_with_other_work_that_is_not_done_is_not_ticked(other: str) -> None:
    plan = Plan()
    text = f"- [ ] Both ({plan.first}, {other.format(second=plan.second)})\n"
    plan.write(text)
    plan.say("docs --tick")
    plan.close(plan.first)
    assert plan.now == text


@pytest.mark.long
def test_solved_by_is_ticked_only_with_approval() -> None:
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


@pytest.mark.long
def test_ticks_end_with_the_right_of_who_asked() -> None:
    plan = Plan()
    plan.say("docs --tick")
    plan.harness.act(acts.SetRole("anna", place(HERE).repo, "anna", Permission.WRITE))
    plan.close(plan.first)
    assert plan.now == plan.text
    assert "no longer has maintain rights" in plan.harness.said(HERE)[-1]


@pytest.mark.long
def test_a_person_can_leave_edits_out_but_add_no_words() -> None:
    plan = Plan()
    plan.close(plan.first)
    plan.say("docs --lines")
    plan.edit_proposal("+- [x] Read files", "+- [x] Delete files")
    assert "cannot be applied" in plan.say("approve")
    assert plan.now == plan.text

    plan.edit_proposal(f"+- [x] Delete files ({plan.first})\n", "")
    plan.say("approve")
    assert f"[ ] Read files ({plan.first})\r\n- [ ] Write" in plan.now
    assert f"by mail ({place(plan.mail)})" in plan.now


@pytest.mark.long
def test_nothing_is_written_into_a_description_that_changed() -> None:
    plan = Plan()
    plan.say("docs --lines")
    plan.write("First.\r\n" + plan.text)
    assert "out of date" in plan.say("approve")

    plan.say("docs --lines")
    plan.say("approve")
    plan.write(later := plan.now + "Last.")
    assert "has changed meanwhile" in plan.say("undo lines")
    assert plan.now == later


@pytest.mark.long
def test_a_section_and_ticks_leave_each_other_alone() -> None:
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
    assert not plan.harness.state.restores


@pytest.mark.long
@pytest.mark.parametrize("dies", [False, True])
def test_no_edit_is_lost_and_no_crash_matters_at_any_moment(dies: bool) -> None:
    for steps in count():
        plan = Plan()
        harness, item = plan.harness, place(plan.first)
        plan.say("docs --tick")
        harness.act(acts.CloseIssue("anna", item.repo, item.number))
        for _ in range(steps):
            harness.step()
        is_last = harness.quiet() and plan.now != plan.text
        if dies:
            harness.die()
        else:
            harness.rewrite("anna", HERE, plan.now + "Mine.")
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
def test_a_diff_is_read_back(old: str, new: str) -> None:
    edit, text = LineEdit(3, tick=True, names="#3"), f"a\rb\r\n{old}\nc"
    assert diff.apply_line_edits(text, [edit]) == f"a\rb\r\n{new}\nc"
    shown = f"````diff\n{diff.render_hunk(edit, old, 'A title')}\n````"
    assert diff.parse_line_edits(shown, text) == [edit]
    assert diff.parse_line_edits(shown.replace("@@ 3", "@@ 2"), text) is None
    assert diff.parse_line_edits(shown.replace("#3", "@all"), text) is None


def test_a_section_in_the_middle_keeps_its_place() -> None:
    body = set_section("- [ ] a", "summary", "Words") + "\n\n- [ ] a\r\n"
    old = strip_sections(body)
    new = diff.apply_line_edits(old, [LineEdit(3, tick=True)])
    assert diff.replace_text_in_body(body, old, new) == body.removesuffix("[ ] a\r\n") + "[x] a\r\n"
    assert diff.replace_text_in_body(body + "b", old, new) is None
