"""A scan counts the issues that ecos itself created in the same way as the bot does."""

from copy import replace

import pytest

from bot.basics.vocabulary import Duration, RepoName
from bot.lab.sandbox import acts
from bot.work.count import count_plan
from bot.work.status import build_work_for_readers
from tests.dashboard.plan_files_harness import start, write
from tests.dashboard.visitor import parse_form_fields, sign_in_with_key
from tests.features.agents.runs.run_harness import start_polling
from tests.lab.sandbox.client import person

WAZAA = RepoName("gerivdb", "WAZAA")
PLAN = """# Gift cards

## Tasks

- [ ] T001 Store the cards
- [ ] T002 Show the balance (depends on T001)
- [ ] T003 Print a voucher (depends on T002)
- [ ] gerivdb/WAZAA#29

## Acceptance criteria

- [ ] A card can be used twice
"""


@pytest.mark.long
@pytest.mark.parametrize("has_token", [False, pytest.param(True, marks=pytest.mark.long)])
def test_scan_reports_same_progress_as_bot_for_master_issue_created_from_plan_file(run, hub, has_token):
    harness = start_polling() if has_token else start()
    write(harness, WAZAA, "PRD/cards.md", PLAN)
    limits = replace(harness.course.limits, finds_plan_files=True)
    harness.course = replace(harness.course, limits=limits)
    harness.crash_and_restart()
    harness.settle()
    operator = sign_in_with_key(harness)
    (row,) = operator.json("/plan-files")["files"]["rows"]
    form = parse_form_fields(operator.html(row["split"]), "/actions/split-file")
    page = operator.post("/actions/split-file", **form).headers["location"]
    harness.settle()
    number = int(page.rpartition("/")[2])
    master = f"gerivdb/WAZAA#{number}"
    hub.world = harness.world
    person(hub.world, "anna")

    def count_pieces():
        return count_plan(harness.get_item_id(f"WAZAA#{number}"), build_work_for_readers(harness.state, None)).total

    def scan():
        found = run.scan_into_new_folder("gerivdb/WAZAA")
        (plan,) = (plan for plan in found["plans"] if plan["item"] == master)
        ready = [issue["title"] for issue in found["ready"] if int(issue["item"][14:]) >= number]
        return plan["done"], plan["total"], ready

    assert scan() == (0, count_pieces(), [])

    harness.comment("anna", f"WAZAA#{number}", "/ecos approve")
    harness.wait(Duration(120_000))
    harness.act(acts.CloseIssue("anna", WAZAA, number + 1))
    harness.settle()

    assert scan() == (1, count_pieces(), ["T002 Show the balance (depends on T001)"])
