"""``ecos demo`` without options: the printed URLs show what the demo announces, and the suggested steps work."""

import re
import signal
from time import sleep

import httpx2
import pytest

from bot.cli.lab.stories import SHOWCASE_STORY, read_story, resolve_story_path
from tests.end_to_end.demo.demo_harness import parse_demo_report
from tests.end_to_end.demo.demo_harness import run_demo as demo
from tests.end_to_end.demo.showcase_harness import run_demo

pytestmark = pytest.mark.slow


@pytest.mark.long
def test_urls_printed_by_the_demo_show_a_working_rollup_gate_draft_and_dashboard() -> None:
    with run_demo() as shown:
        start, plan, gate, draft, dashboard = shown.addresses
        shown.wait()

        assert shown.printed.startswith(f"1. Open {start}, ")
        page, roll_up = shown.opened(plan)
        assert page.endswith("/gerivdb/WAZAA/issues/29")
        assert "19 of 28 done" in roll_up
        assert set(re.findall(r"claimed by <code>(\w+)", roll_up)) == {"wazaa", "fluence", "kiva"}
        assert shown.visitor.get(dashboard).text.count("likely by") == 5
        assert "“devtools” asks:" in shown.visitor.get(dashboard).text

        pull, checks = shown.opened(gate)
        merge = {"as": "gerivdb", "do": "merge"}
        assert "Waits for FLUENCE#47" in checks
        refused = shown.visitor.post(f"{pull}/checks", data=merge)
        assert (refused.status_code, "rule violations" in refused.text) == (422, True)
        shown.visitor.post(pull.replace("KIVA/pull/58", "FLUENCE/pull/47/checks"), data=merge)
        shown.until(pull, "This can be merged")

        issue, proposal = shown.opened(draft)
        assert re.search(r"is ticked, but <a [^>]*>KIVA#51", proposal)
        thumb = re.findall(r'formaction="([^"]+/reactions)"', proposal)[0]
        shown.visitor.post(httpx2.URL(issue).join(thumb), data={"as": "gerivdb", "content": "+1"})
        shown.until(issue, "Plan and progress")

        shown.process.send_signal(signal.SIGINT)
        assert shown.process.communicate() == ("", "")
        assert shown.process.returncode == 0


@pytest.mark.long
def test_closing_the_master_issue_suggested_by_the_demo_proposes_an_update() -> None:
    with run_demo() as shown:
        shown.wait()
        plan, _ = shown.opened(shown.addresses[1])
        assert "Close the plan FLUENCE#20" in shown.printed
        assert "Updates from linked master issues" not in shown.visitor.get(plan).text

        linked_master = plan.replace("WAZAA/issues/29", "FLUENCE/issues/20")
        shown.visitor.post(linked_master, data={"as": "gerivdb", "do": "close"}).raise_for_status()

        while "Updates from linked master issues" not in (page := shown.visitor.get(plan).text):
            assert shown.process.poll() is None
            sleep(0.2)
        assert re.search(r"FLUENCE#20</a>.* is now <strong>closed</strong>", page)


def test_showcase_story_has_22_repositories_and_about_150_distinct_items() -> None:
    ecosystem = read_story(resolve_story_path(SHOWCASE_STORY)).ecosystem
    items = [item for repo in ecosystem.repositories for item in repo.items]

    assert [owner.organization for owner in ecosystem.owners] == [False]
    assert len(ecosystem.repositories) == 22
    assert len({item.title for item in items}) == len({item.body for item in items}) == len(items)
    assert 140 <= len(items) <= 160


@pytest.mark.long
def test_ctrl_c_exits_the_demo_cleanly_during_loading() -> None:
    with run_demo() as shown:
        shown.process.send_signal(signal.SIGINT)
        _, err = shown.process.communicate()

    assert shown.process.returncode == 0
    assert "Traceback" not in err


@pytest.mark.long
def test_the_showcase_passes_the_audit() -> None:
    ended = demo("--once", "--json", "--port", "0", "--story", SHOWCASE_STORY)

    assert (parse_demo_report(ended)["failures"], ended.returncode) == ([], 0)
