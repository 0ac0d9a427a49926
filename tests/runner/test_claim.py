"""What a runner reports of an attempt's time and cost, and how it obeys the answers to its heartbeats."""

import asyncio
from contextlib import nullcontext
from copy import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from bot.basics.errors import OperationFailed, Outage
from bot.record.clients import AgentAttemptEnding as Ending
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.log import add_to_log
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.attempt import claim as claim_module
from bot.runner.attempt.claim import AttemptClaim
from bot.runner.attempt.fingerprint_pages import HEARTBEATS_PER_REPETITION, FingerprintPages
from bot.runner.folder import Folder, SavedAttempt
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.result import AttemptResult
from bot.runner_api.runs import AttemptSpec, BeatResult, EndResult, PushedWork
from bot.text.fingerprints import MAX_FINGERPRINTS
from bot.text.secrets import SecretScanner

pytestmark = pytest.mark.anyio
ITEM = "acme/api#1"
USERS_TOKEN = "madeup4471902356q"


class ClaimHarness:
    """Makes claims whose bot gives the ``answers`` in turn."""

    def __init__(self, folder):
        for name in ("issues", "logs"):
            (folder / name).mkdir()
        self.answers = []
        self.requests = []
        self.events = []
        self.parts = RunnerParts(
            profile=AgentLaunchProfile("coder"),
            bot=SimpleNamespace(call=self.answer, call_with_retry=self.answer),
            folder=Folder(folder),
            pulls=SimpleNamespace(token=lambda: USERS_TOKEN),
            workspaces=None,
            environment={},
            report=self.events.append,
        )

    async def answer(self, _, request):
        self.requests.append(request)
        answer = self.answers.pop(0)
        if isinstance(answer, Exception):
            raise answer
        return answer

    def claim(self, **job):
        named = {"item": ITEM, "repository": "acme/api", "number": 1, "title": "", "url": "", "language": "en"}
        return AttemptClaim(self.parts, 1, AttemptSpec(**named, attempt=1, token=10, **job), lambda _: None)


@pytest.fixture
def harness(tmp_path):
    return ClaimHarness(tmp_path)


def run_agent(claim, seconds, dollars):
    claim.progress.on_start()
    claim.progress.alive = seconds
    claim.progress.dollars = dollars


@pytest.mark.parametrize(
    ("saved", "agent", "used"),
    [
        (SavedAttempt(9, "judge", seconds=90, dollars=9), None, (20, 1)),
        (SavedAttempt(10, "judge", seconds=90, dollars=9), None, (90, 9)),
        (SavedAttempt(10, "judge", seconds=5, dollars=0.5), None, (20, 1)),
        (SavedAttempt(10, "agent", seconds=90, dollars=None), None, (92, None)),
        (SavedAttempt(), (7, 2), (27, 3)),
        (SavedAttempt(), (0, None), (20.001, None)),
    ],
)
async def test_attempt_reports_all_that_the_bot_its_runner_or_its_agent_has_counted(harness, saved, agent, used):
    harness.parts.folder.get_issue_files(ITEM).save_attempt(saved)
    harness.answers += BeatResult(), EndResult("")
    claim = harness.claim(seconds=20, dollars=1)
    if agent:
        run_agent(claim, *agent)

    await claim.ensure_still_valid()
    await claim.end(AttemptResult(Ending.CRASHED, ""))

    assert [(request.seconds, request.dollars) for request in harness.requests] == [used, used]


@pytest.mark.parametrize(("of_mend", "dollars"), [(None, 5), (1, 3.5)])
async def test_restarted_runner_finds_what_the_agent_its_probe_and_its_mend_have_used(harness, of_mend, dollars):
    claim = harness.claim(seconds_left=60, dollars_left=4)
    run_agent(claim, 7, 2)
    claim.probe_progress.alive = 1
    claim.probe_progress.dollars = 0.5
    mend = claim.begin_fix(LaunchSpec(harness.parts.profile, "acme/api", *[Path()] * 4, {}))
    claim.progress.most_dollars = mend.dollars
    run_agent(claim, 3, of_mend)
    claim.begin_stage(claim.stage, claim.activity)
    killed_while_mending = harness.claim()
    claim.end_fix()

    resumed = harness.claim()

    assert (mend.minutes, resumed.seconds_used, resumed.dollars_spent) == (1, 11, dollars)
    assert killed_while_mending.dollars_spent == dollars


@pytest.mark.parametrize(("first", "mend_seconds", "dollars"), [(1, 5, 2), (1, 25, 4), (1, 500, 5), (0, 5, 4)])
async def test_mend_without_a_cost_is_estimated_from_the_first_run_up_to_its_allowance(
    harness, first, mend_seconds, dollars
):
    claim = harness.claim(dollars_left=4)
    run_agent(claim, 10, first)
    mend = claim.begin_fix(LaunchSpec(harness.parts.profile, "acme/api", *[Path()] * 4, {}))
    claim.progress.most_dollars = mend.dollars
    run_agent(claim, mend_seconds, None)

    claim.end_fix()

    assert claim.dollars_spent == dollars
    assert f"assumes ${dollars - first:.2f}" in harness.events[-1].detail


@pytest.mark.guard
@pytest.mark.parametrize(("of_mend", "told"), [(None, (None, 4)), (0.5, (1.5, None))])
async def test_heartbeat_has_an_estimate_until_the_mend_reports_its_cost(harness, of_mend, told):
    harness.answers.append(BeatResult())
    claim = harness.claim(dollars_left=4)
    run_agent(claim, 10, 1)
    mend = claim.begin_fix(LaunchSpec(harness.parts.profile, "acme/api", *[Path()] * 4, {}))
    claim.progress.most_dollars = mend.dollars
    run_agent(claim, 25, of_mend)

    await claim.ensure_still_valid()

    (beat,) = harness.requests
    assert (beat.dollars, beat.estimated_dollars) == told


@pytest.mark.guard
async def test_heartbeat_has_the_estimate_for_a_restart_after_an_outage(harness):
    harness.answers.append(BeatResult())
    claim = harness.claim(seconds=20, dollars=2)
    run_agent(claim, 30, 1)
    claim.progress.estimate_dollars = lambda: 3

    await claim.ensure_still_valid()

    (beat,) = harness.requests
    assert (beat.dollars, beat.estimated_dollars) == (3, 5)


@pytest.mark.guard
@pytest.mark.parametrize(("before", "allowance", "estimate"), [(1, 4, 5), (0, 4, None), (1, None, None)])
async def test_resumed_agent_without_a_cost_is_estimated_at_its_allowance(harness, before, allowance, estimate):
    harness.answers.append(BeatResult())
    claim = harness.claim(seconds=20, dollars=before)
    claim.progress.most_dollars = allowance
    run_agent(claim, 3, None)

    await claim.ensure_still_valid()

    assert harness.requests[0].estimated_dollars == estimate


@pytest.mark.parametrize(
    ("dollars", "answer", "limits", "may_run_again"),
    [
        (2, BeatResult(), (None, None), True),
        (2, BeatResult(seconds_left=30, dollars_left=1), (37, 3), True),
        (2, BeatResult(seconds_left=0, dollars_left=1), (0, 3), False),
        (2, BeatResult(seconds_left=30, dollars_left=0), (37, 0), False),
        (None, BeatResult(dollars_left=1), (None, 1), False),
        (None, BeatResult(), (None, None), True),
    ],
)
async def test_agent_may_use_what_the_last_heartbeat_has_left(harness, dollars, answer, limits, may_run_again):
    harness.answers.append(answer)
    claim = harness.claim()
    run_agent(claim, 7, dollars)

    await claim.ensure_still_valid()

    assert (claim.progress.most_seconds, claim.progress.most_dollars) == limits
    assert claim.may_run_agent_again is may_run_again


@pytest.mark.parametrize(
    ("stage", "job", "stop", "raised"),
    [
        ("agent", {}, Ending.LIMIT, asyncio.CancelledError),
        ("judge", {}, Ending.LIMIT, None),
        ("prepare", {"dollars_left": 0}, Ending.LIMIT, None),
        ("prepare", {"seconds_left": 0}, Ending.LIMIT, None),
        ("push", {}, Ending.STOPPED, asyncio.CancelledError),
        ("push", {}, Ending.PUSH_FAILED, Outage),
        ("judge", {}, Ending.PUSH_FAILED, None),
    ],
)
async def test_bots_stop_ends_an_attempt_but_a_limit_spares_finished_work(harness, stage, job, stop, raised):
    harness.answers.append(BeatResult(stop=stop))
    claim = harness.claim(**job)
    claim.begin_stage(stage, "")

    with pytest.raises(raised) if raised else nullcontext():
        await claim.ensure_still_valid()


async def test_push_waits_until_the_bot_has_caught_up_and_checked_the_text_that_the_agent_got(harness, monkeypatch):
    monkeypatch.setattr(claim_module, "STALE_POLL_INTERVAL_SECONDS", 0)
    harness.answers += BeatResult(stale="behind"), BeatResult(stale="behind"), BeatResult()
    harness.parts.folder.get_issue_files(ITEM).save_attempt(SavedAttempt(text_digest="given"))
    claim = harness.claim(text_digest="newer")
    claim.begin_stage("push", "")

    await claim.ensure_still_valid()

    assert [request.text_digest for request in harness.requests] == ["given"] * 3


async def test_tokens_are_masked_in_events_and_reach_the_bot_only_as_fingerprints(harness):
    harness.answers.append(BeatResult())
    claim = harness.claim(issue_token="of-the-issue-7c41d")

    claim.report_event(RunnerEvent(event="notice", detail=f"{USERS_TOKEN} of-the-issue-7c41d"))
    await claim.ensure_still_valid()

    assert harness.events[0].detail == "*** ***"
    assert len(harness.requests[0].fingerprints) == 2


async def test_fingerprints_beyond_one_heartbeat_are_sent_once_and_again_after_the_bot_has_lost_them(harness):
    keys = {f"KEY_{number}": f"madeup-447190235-{number}" for number in range(2 * MAX_FINGERPRINTS - 1)}
    harness.parts = replace(harness.parts, profile=AgentLaunchProfile("coder", environment=keys))
    claim = harness.claim()
    counts_at_bot = (300, 600, 600, 600, 300, 600, 600)
    harness.answers += (BeatResult(fingerprint_count=count) for count in counts_at_bot)

    for _ in range(3):
        await claim.ensure_still_valid()

    assert [request.fingerprint_offset for request in harness.requests] == [0, 300, 600, 0, 0, 300, 600]
    assert len({fingerprint for request in harness.requests[:3] for fingerprint in request.fingerprints}) == 600


def test_further_fingerprints_are_repeated_for_a_restarted_member_that_is_not_the_one_that_answers():
    pages = FingerprintPages(SecretScanner(f"madeup-447190235-{number}" for number in range(310)))

    offsets = [[offset for offset, _ in pages.iter_due_pages(310)] for _ in range(HEARTBEATS_PER_REPETITION + 1)]

    assert offsets == [[300], *[[]] * (HEARTBEATS_PER_REPETITION - 1), [300]]


async def test_push_is_announced_and_once_begun_is_not_stopped(harness):
    harness.answers.append(BeatResult())
    claim = harness.claim()
    work = PushedWork(branch="ecos/1", commit="head")
    push = AttemptResult(Ending.PULL_REQUEST, "", delivered=work, passed="passed", leaves_requests_open=True)

    await claim.ensure_still_valid(push)
    claim.is_publishing = True
    claim.stop(Ending.STOPPED, "too late")

    (beat,) = harness.requests
    assert (beat.pushing, beat.passed, beat.broke_off) == (work, "passed", True)
    assert not claim.stopped.done()


async def test_token_that_reached_the_log_is_masked_in_the_transcript(harness):
    harness.answers += True, True
    transcript = harness.claim().transcript
    with transcript.follow_log():
        add_to_log(harness.parts.folder.get_issue_files(ITEM).log, f"pushed with {USERS_TOKEN}")

    await transcript.send_rest(timeout_seconds=600)

    assert "pushed with ***" in harness.requests[-1].text


async def test_end_that_the_bot_cannot_record_still_charges_time_and_cost(harness):
    claim = harness.claim()
    run_agent(claim, 9, 2)
    harness.answers = [OperationFailed("runs.end has met a bug"), EndResult("It is released.")]

    await claim.end(AttemptResult(Ending.NO_CHANGE, "nothing was changed"))

    last = harness.requests[-1]
    assert (last.ending, last.seconds, last.dollars) == (Ending.VANISHED, 9, 2)


async def test_failed_heartbeat_allows_no_push(harness):
    claim = harness.claim()
    claim.begin_stage("push", "pushing")
    harness.answers = [OperationFailed("runs.beat has met a bug")]

    with pytest.raises(OperationFailed) as raised:
        await claim.ensure_still_valid()

    assert claim.describe_failed_call(raised.value).ending is Ending.BUG_AFTER_WORK


@pytest.mark.parametrize(("stage", "ending"), [("agent", "bug"), ("judge", "bug-after-work")])
async def test_ending_by_a_bug_says_whether_the_work_was_done(harness, stage, ending):
    claim = harness.claim()
    claim.begin_stage(stage, "working")
    harness.answers = [EndResult("It is released.")]

    await claim.end(claim.describe_failed_call(OperationFailed("runs.beat has met a bug")))

    assert (harness.requests[-1].ending, harness.events[-1].ending) == (ending, ending)
