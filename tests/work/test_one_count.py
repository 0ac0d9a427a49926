"""Every view of a plan gives the same count, and none looks finished while a task is open."""

import re
from collections.abc import Callable, Iterator

import pytest

from bot.api.arguments import StatusArguments
from bot.basics.vocabulary import FOREVER, Visibility
from bot.cli.scan import screen
from bot.cli.scan.report import PlanReport
from bot.features.pulls.merging.request.selection import find_parts
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from tests.dashboard.visitor import Visitor
from tests.messaging.heard import make_user_grant, read_event_lines
from tests.replica.harness import parse_issue_name
from tests.work.plans import PLAN, STORE, PlanHarness
from tests.work.shapes import (
    PAGE,
    ask,
    hide_the_only_sub_issue,
    leave_a_pull_that_closes_the_plan,
    leave_a_task_beside_a_sub_issue,
    leave_an_issue_below_a_closed_one,
    leave_two_plain_steps,
    merge_pull,
    name_one_pull_in_several_sections,
    name_the_plan_in_an_open_pull_beside_finished_work,
    name_the_plan_in_titles,
    open_pull,
    revert_a_pull_that_names_the_plan_beside_finished_work,
    revert_an_issue_and_a_pull,
)

pytestmark = pytest.mark.slow

Count = tuple[int, int, int]
"""The done pieces, all pieces, and the open tasks beside them."""


def parse_count(text: str) -> Count:
    found = re.search(r"(\d+)(?: of |/)(\d+)(?: done)?(?:, plus (\d+) open task)?", text)
    assert found, text
    return int(found[1]), int(found[2]), int(found[3] or 0)


def read_counts(harness: PlanHarness) -> Iterator[tuple[str, Count]]:
    """Yield the name and the count of each view that has all three numbers."""
    visitor = Visitor(harness)
    audience = Audience(
        harness.state,
        harness.history.get_text,
        "",
        harness.state.repositories[harness.get_item_id(PLAN).repo].snapshot,
        harness.now,
    )
    scanned = PlanReport(audience, harness.state.repositories).build_roll_up(harness.get_item_id(PLAN))
    rows = {
        "tool": harness.call("ada", StatusArguments(f"gerivdb/{PLAN}"))["progress"],
        "scan": scanned,
        "page": visitor.json(PAGE)["summary"],
        "home": next(row for row in visitor.json("/")["masters"] if row["path"] == PAGE),
        "map": visitor.json("/map?plan=gerivdb/WAZAA/29")["plan"],
        "review": visitor.json("/review/gerivdb/WAZAA/29"),
    }
    for view, row in rows.items():
        yield view, (row["done"], row["total"], row["also_open"])
    yield "terminal's table", parse_count(screen._render_table_progress(scanned).plain)
    yield "page's text", parse_count(visitor.html(PAGE).partition('class="share"')[2])
    yield "status", parse_count(ask(harness, "/ecos status"))
    yield "summary", parse_count(ask(harness, "/ecos docs --summary").partition("This issue is")[2])


def read_last_event(harness: PlanHarness, login: str) -> str:
    return read_event_lines(harness, make_user_grant(harness, login), "type=plan.progressed")[-1].partition(f"{PLAN} ")[
        2
    ]


@pytest.mark.parametrize(
    ("prepare", "count"),
    [
        (name_one_pull_in_several_sections, (1, 1, 0)),
        (leave_a_task_beside_a_sub_issue, (1, 1, 1)),
        (leave_an_issue_below_a_closed_one, (1, 1, 1)),
        (leave_two_plain_steps, (1, 1, 2)),
        (name_the_plan_in_an_open_pull_beside_finished_work, (1, 1, 1)),
        (leave_a_pull_that_closes_the_plan, (1, 1, 1)),
        (name_the_plan_in_titles, (2, 3, 0)),
        (hide_the_only_sub_issue, (1, 1, 0)),
        (revert_an_issue_and_a_pull, (0, 2, 0)),
        (revert_a_pull_that_names_the_plan_beside_finished_work, (1, 1, 1)),
    ],
)
def test_all_views_give_the_same_count_and_fill_their_bars_only_if_nothing_is_open(
    prepare: Callable[[PlanHarness], object], count: Count
) -> None:
    harness = PlanHarness("")
    prepare(harness)
    done, total, also_open = count
    headline, *lines = harness.read_rollup().splitlines()
    rows = [line for line in lines if line.startswith("- ")]

    assert f"{done} of {total} done" in headline
    assert ("░" in headline) == (done < total + also_open)
    assert "· 0 " not in headline
    assert len(rows) == len(set(rows))
    assert read_last_event(harness, "stranger") == f"done={done} total={total}"
    assert Visitor(harness).json(PAGE)["summary"]["trend"][-1] == {"done": done, "total": total}
    for path in ("/", PAGE, "/map?plan=gerivdb/WAZAA/29"):
        assert f'<progress value="{100 * done // (total + also_open)}" max="100"' in Visitor(harness).html(path), path
    counts = dict(read_counts(harness))
    assert counts == dict.fromkeys(counts, count)


@pytest.mark.parametrize("is_terminal", [True, False])
def test_figures_beside_a_count_on_the_terminal_are_its_parts(
    is_terminal: bool, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(screen, "is_stdout_terminal", lambda: is_terminal)
    monkeypatch.setenv("COLUMNS", "120")
    harness = PlanHarness("- [ ] #32\n- [ ] #33\n- [ ] Write the manual")
    harness.create_issue("anna", "WAZAA", "Buy a till", "Blocks #32")
    harness.create_issue("anna", "WAZAA", "Print the cards", "Part of #33")
    harness.settle()
    report = PlanReport(Audience(harness.state, harness.history.get_text, ""), harness.state.repositories)
    plan = report.build_roll_up(harness.get_item_id(PLAN))

    screen.show_roll_up(plan)
    screen.show_plans([plan], unfold=True, are_detected=False)

    shown = capsys.readouterr().out
    figures = re.findall(r"0(?: of 3 done|/3)(.*?)(?:http|/gerivdb|$)", shown, re.MULTILINE)
    assert [sum(map(int, re.findall(r" (\d+)\b(?! suggestion)", line))) for line in figures] == [3, 3]
    assert re.search("1 open subtask.*1 blocker outside", shown)


def test_progress_event_counts_titles_only_for_readers_who_see_no_other_work() -> None:
    harness = PlanHarness("")
    harness.act(acts.ChangeVisibility("anna", parse_issue_name("FLUENCE#20").repo, Visibility.PRIVATE))
    hide_the_only_sub_issue(harness)
    harness.comment_and_settle("anna", "FLUENCE#20", f"Part of gerivdb/{PLAN}")

    events = read_event_lines(harness, query="type=plan.progressed")

    counts = [event.partition(f"{PLAN} ")[2] for event in events]
    assert counts[-3:] == ["done=2 total=2", "done=0 total=1", "done=0 total=2"]
    assert read_last_event(harness, "stranger") == "done=1 total=1"


def test_open_pull_request_that_counts_by_its_title_is_in_progress_but_no_part_of_a_merge() -> None:
    harness = PlanHarness("")
    pull = open_pull(harness, "Move the invoices (#29)")
    plan = harness.get_item_id(PLAN)

    assert "0 of 1 done · 1 in review · changed" in harness.read_rollup()
    assert [row["item"]["name"] for row in Visitor(harness).json(PAGE)["tree"]["rows"]] == [pull]
    assert find_parts(plan, Audience(harness.state, harness.history.get_text, ""), FOREVER) == {plan}


def test_summary_lists_open_tasks_and_the_pull_requests_that_do_not_count() -> None:
    harness = PlanHarness("")
    leave_a_task_beside_a_sub_issue(harness)

    summary = ask(harness, "/ecos docs --summary")

    assert "**Open tasks without an issue**\n\n- “Warn before a card expires”" in summary
    assert re.search(r"outside the total\*\*\n\n- .*Keep the cards.* · merged", summary)


@pytest.mark.parametrize(
    "body", ["## Tasks\n- #32\n- Write the manual", "## Étapes\n1. Stocker #32\n2. Écrire le manuel"]
)
def test_open_goal_is_open_work_for_the_bar_and_the_forecast(body: str) -> None:
    harness = PlanHarness("")
    harness.edit_body("anna", PLAN, body)
    harness.close(STORE)

    summary = Visitor(harness).json(PAGE)["summary"]

    assert (summary["done"], summary["total"], summary["also_open"]) == (1, 1, 1)
    assert "Open tasks that are not in the total: 1." in summary["forecast"]["details"]


def test_plan_can_be_closed_in_no_view_until_the_pull_request_with_its_name_has_ended() -> None:
    harness = PlanHarness("")
    pull = name_the_plan_in_an_open_pull_beside_finished_work(harness)
    summary = Visitor(harness).json(PAGE)["summary"]

    assert "Not in the total: 1 open task" in harness.read_rollup()
    assert "can be closed" not in harness.read_rollup() + ask(harness, "/ecos status") + Visitor(harness).html("/")
    assert not summary["can_be_closed"]
    assert "Open tasks that are not in the total: 1." in summary["forecast"]["details"]

    harness.merge(pull)

    assert "can be closed" in harness.read_rollup()
    assert "can be closed" in ask(harness, "/ecos status")
    assert Visitor(harness).json(PAGE)["summary"]["can_be_closed"]


@pytest.mark.parametrize("relation", ["Implements", "Part of"])
def test_merged_pull_request_for_the_whole_plan_is_listed_beside_the_total(relation: str) -> None:
    harness = PlanHarness("- [ ] #32\n- [ ] #33")
    pull = merge_pull(harness, "Gift cards", f"{relation} #29. It began in #32 and in #33. See #29 for the reasons.")

    rollup = harness.read_rollup().replace("\\", "")

    assert "0 of 2 done" in rollup
    assert f"outside the total: 1</summary>\n\n- [{pull}]" in rollup
    assert "Related" not in rollup


def test_related_item_is_shown_with_its_stated_relation_and_not_as_a_mention() -> None:
    harness = PlanHarness("- [ ] #32")
    for number in range(4):
        till = harness.create_issue("anna", "WAZAA", f"Till {number}", "See #29 for the reasons.")
        harness.comment_and_settle("anna", till, "/ecos link #29 as uses")

    rollup = harness.read_rollup()

    assert "Related: 4" in rollup
    assert "relates to" not in rollup
