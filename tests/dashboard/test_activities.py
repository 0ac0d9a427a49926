"""Tests that pages say which command or agent runs now, and to whom."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import RepoId
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs
from bot.runner_api.activity import Activity
from bot.runner_api.run_listing import List
from tests.dashboard.visitor import Visitor, sign_in_with_key
from tests.features.agents.runs.jobs.harness import JobHarness
from tests.features.agents.runs.run_harness import PROFILE, RunHarness

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("activity", "words"),
    [
        (Activity("command", 95, "make <all>"), "command running for 1 min 35 s <code>make &lt;all&gt;</code>"),
        (Activity("silence", 100), "agent silent for 1 min 40 s"),
        (Activity("outage", 20, "localhost:4000"), "gateway down, agent waiting for 20 s <code>localhost:4000</code>"),
    ],
)
def test_pages_show_what_an_attempt_waits_for_until_it_ends(activity: Activity, words: str) -> None:
    harness = RunHarness()
    job, anna = harness.job(), Visitor(harness, "anna")
    pages = "/", "/runs", f"/runs/gerivdb/WAZAA/{job.number}"
    harness.ask(runs.Beat(PROFILE, job.token, 1, activity=activity))
    assert all(words in anna.html(page) for page in pages)
    assert [row.activity for row in harness.ask(List()).runs] == [activity]
    harness.end(job, AgentAttemptEnding.TESTS_FAILED)
    assert not any(words in anna.html(page) for page in pages)


@pytest.mark.guard
def test_clock_moves_without_an_entry_and_the_command_needs_write_access() -> None:
    harness = RunHarness()
    job, tom = harness.job(), Visitor(harness, "tom")
    harness.ask(runs.Beat(PROFILE, job.token, 1))
    tom.json("/runs")
    entry_count = len([*harness.history.read()])
    for seconds in (3, 5):
        harness.ask(runs.Beat(PROFILE, job.token, 1, activity=Activity("command", seconds, "make all")))
        shown = tom.json(f"/runs/gerivdb/WAZAA/{job.number}")["run"]["activity"]
        assert shown == {"kind": "command", "seconds": seconds, "name": ""}
    assert len([*harness.history.read()]) == entry_count


@pytest.mark.guard
def test_pages_show_a_job_to_those_who_see_its_repositories_and_its_command_to_operators() -> None:
    harness = JobHarness()
    harness.comment_and_settle("anna", harness.plan, "/ecos track")
    harness.post()
    job = harness.take_job()
    harness.report_job(job, activity=Activity("command", 12, "make all"))
    plan = f"/masters/gerivdb/{harness.plan.replace('#', '/')}"
    operator = sign_in_with_key(harness)
    for page in ("/", "/runs", plan):
        assert "command running for 12 s <code>make all</code>" in operator.html(page)
    assert [row["activity"]["name"] for row in Visitor(harness, "tom").json("/runs")["jobs"]] == [""]
    lease = harness.board.leases[job.lease]
    lease.job = replace(lease.job, repos=lease.job.repos | {RepoId(1)})
    assert not Visitor(harness, "tom").json("/runs")["jobs"]
