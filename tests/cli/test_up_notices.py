"""``ecos up`` tells the user once of each thing that needs them."""

import pytest

from bot.cli.up.needs import NeedsTracker
from bot.features.pulls.merging.request.arguments import RequestMerge
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.pins import FailedCommand
from tests.features.agents.runs.run_harness import NUMBER, WAZAA, RunHarness
from tests.features.oversight.awareness.needs_harness import view
from tests.features.pulls.merging.desk import FIRST, MergeHarness
from tests.features.pulls.merging.merging_harness import start_waiting

pytestmark = pytest.mark.slow

PULL = f"WAZAA#{NUMBER}"


def read_notices(tracker, harness):
    lines = tracker.describe_new_needs(view(harness), harness.collect_live_facts(), harness.state.repositories)
    return [line for line in lines if line.startswith(PULL)]


def test_review_is_announced_again_only_for_a_new_commit():
    harness, tracker = RunHarness(), NeedsTracker()
    harness.deliver(harness.job())
    assert len(read_notices(tracker, harness)) == 1

    harness.act(acts.EndWorkflow("anna", WAZAA, "build", "never_started", NUMBER))
    harness.settle()
    assert read_notices(tracker, harness) == []
    harness.act(acts.EndWorkflow("anna", WAZAA, "build", "success", NUMBER))
    harness.settle()
    assert read_notices(tracker, harness) == []

    harness.act(acts.Push("anna", WAZAA, NUMBER, {"b.py": "pass"}))
    harness.settle()
    (notice,) = read_notices(tracker, harness)
    assert "waits for your review" in notice


def test_repair_is_announced_only_once_no_runner_is_connected():
    harness, tracker = RunHarness(), NeedsTracker()
    harness.deliver(harness.job())

    harness.comment_and_settle("anna", PULL, "/ecos repair round half to even")
    harness.connect_runner()
    assert read_notices(tracker, harness) == []

    harness.settle()
    (notice,) = read_notices(tracker, harness)
    assert "needs a repair" in notice
    assert read_notices(tracker, harness) == []


@pytest.mark.parametrize(("programs", "count"), [(("uv", "uv"), 1), (("uv", "npm"), 2)])
def test_repositories_that_wait_for_one_program_are_announced_once(programs, count):
    harness, tracker = RunHarness(), NeedsTracker()
    harness.part(repo="FLUENCE")
    harness.settle()
    lines = []
    for program in programs:
        failed = FailedCommand("bwrap", hidden_program=program)
        harness.end(harness.job(), AgentAttemptEnding.NO_PROGRAM, failed_command=failed)
        lines += tracker.describe_new_needs(view(harness), harness.collect_live_facts(), harness.state.repositories)

    assert sum("hides the program" in line for line in lines) == count


def test_merge_that_only_waits_is_not_announced():
    desk = start_waiting()
    live = desk.collect_live_facts()
    lines = NeedsTracker().describe_new_needs(view(desk), live, desk.state.repositories)
    assert not [line for line in lines if "asked for a merge" in line]


def test_merged_pull_request_needs_nobody_before_the_next_poll():
    desk = MergeHarness(polls=True)
    desk.ask(RequestMerge(FIRST, desk.list_shown(FIRST)))
    for _ in range(300):
        if desk.list_stages(FIRST) == ["merged"]:
            break
        desk.wait(100)
    assert desk.list_merged() == [FIRST]
    assert desk.state.items[desk.get_item_id(FIRST)].is_open_pull
    live = desk.collect_live_facts()
    lines = NeedsTracker().describe_new_needs(view(desk), live, desk.state.repositories)
    assert not [line for line in lines if FIRST in line]


def test_commit_that_follows_a_stopped_merge_is_announced():
    desk = MergeHarness()
    tracker = NeedsTracker()
    desk.end_checks(FIRST, conclusion="failure")
    desk.merge(FIRST)
    tracker.describe_new_needs(view(desk), desk.collect_live_facts(), desk.state.repositories)
    desk.do(acts.Push, FIRST)
    desk.settle()
    (line,) = tracker.describe_new_needs(view(desk), desk.collect_live_facts(), desk.state.repositories)
    assert "waits for your review" in line


@pytest.mark.parametrize("ending", [AgentAttemptEnding.SETUP_FAILED, AgentAttemptEnding.BASE_FAILED])
def test_repository_whose_base_fails_without_its_env_file_is_announced_with_local_files(ending):
    harness = RunHarness()
    harness.end(harness.job(), ending, failed_command=FailedCommand("make test", unlisted_env_file="web/.env"))

    lines = NeedsTracker().describe_new_needs(view(harness), harness.collect_live_facts(), harness.state.repositories)

    (notice,) = (line for line in lines if "may need `web/.env`" in line)
    assert "`local_files`" in notice
