"""The figures of a plan add up, and its page, board, forecast and roll-up give the same ones."""

import re
from collections import Counter
from collections.abc import Callable

import pytest

from tests.dashboard.visitor import Visitor
from tests.work import shapes
from tests.work.plans import PLAN, SELL, STORE, PlanHarness

pytestmark = pytest.mark.slow

PLACES = ("counted", "beside", "nested", "outside")


def nest_work_and_block_it_from_outside(harness: PlanHarness) -> None:
    harness.edit_body("anna", PLAN, "- [ ] #32\n- [ ] #33\n- [ ] Announce it\n- [x] Think")
    done, _ = (harness.create_issue("anna", "WAZAA", title, "Part of #32") for title in ("Schema", "Backup"))
    harness.close(done)
    harness.edit_body("anna", SELL, "Depends on gerivdb/FLUENCE#20")


def name_two_issues_in_one_task(harness: PlanHarness) -> None:
    harness.edit_body("anna", PLAN, "- [ ] Cards: #32, #33")
    harness.comment_and_settle("anna", SELL, "/ecos claim")


def leave_tasks_in_an_inner_plan(harness: PlanHarness) -> None:
    harness.edit_body("anna", PLAN, "- [ ] #32")
    harness.edit_body("anna", STORE, "- [ ] #33\n- [ ] Choose a printer")
    harness.comment_and_settle("anna", STORE, "/ecos track")


def put_one_issue_in_review(harness: PlanHarness) -> None:
    harness.edit_body("anna", PLAN, "- [ ] #32\n- [ ] #33")
    shapes.open_pull(harness, "Store the cards", "Closes #32")
    harness.comment_and_settle("anna", SELL, "/ecos claim")


@pytest.mark.parametrize(
    ("prepare", "open_counts"),
    [
        (nest_work_and_block_it_from_outside, (3, 0, 1, 1)),
        (name_two_issues_in_one_task, (1, 0, 1, 0)),
        (leave_tasks_in_an_inner_plan, (1, 0, 2, 0)),
        (put_one_issue_in_review, (2, 0, 0, 0)),
        (shapes.leave_a_task_beside_a_sub_issue, (0, 1, 0, 0)),
        (shapes.leave_an_issue_below_a_closed_one, (0, 1, 0, 0)),
        (shapes.leave_a_pull_that_closes_the_plan, (0, 1, 0, 0)),
        (shapes.name_the_plan_in_titles, (1, 0, 0, 0)),
    ],
)
def test_parts_sum_to_their_totals_in_every_view(
    prepare: Callable[[PlanHarness], object], open_counts: tuple[int, ...]
) -> None:
    harness = PlanHarness("")
    prepare(harness)
    harness.settle()
    visitor = Visitor(harness)
    page = visitor.json(f"{shapes.PAGE}?view=board")
    summary = page["summary"]
    columns = {column["status"]: column for column in page["board"]["columns"]}
    parts = {place: Counter[str | None]() for place in PLACES}
    for group in page["counts"]["groups"]:
        parts[group["place"]].update({part["status"]: part["count"] for part in group["parts"]})
        assert parts[group["place"]].total() == group["count"]

    assert tuple(parts[place].total() for place in PLACES) == open_counts
    assert open_counts[:2] == (summary["total"] - summary["done"], summary["also_open"])

    assert columns.pop("done")["places"]["counted"] == summary["done"]
    assert columns.pop("dropped")["places"]["counted"] == summary["dropped"]
    cards = [(card["place"], status) for status, column in columns.items() for card in column["rows"]]
    assert Counter(cards) == {(place, status): count for place in PLACES for status, count in parts[place].items()}

    headline, _, apart, *_ = harness.read_rollup().splitlines()
    shown = re.findall(r"· (\d+) (blocked|in progress|in review|ready|on hold|not filed yet)", headline)
    assert {status: int(count) for count, status in shown} == {
        status or "not filed yet": count for status, count in parts["counted"].items()
    }
    assert [*map(int, re.findall(r"(\d+) (?:open|blocker)", apart))] == [*filter(None, open_counts[1:])]

    forecast_counts = re.findall(r"(?:tasks|total|plan): (\d+)\.", " ".join(summary["forecast"]["details"]))
    assert [*map(int, forecast_counts)] == [*filter(None, open_counts)]
    assert f"<b>{next(filter(None, open_counts))} open" in visitor.html(shapes.PAGE)
