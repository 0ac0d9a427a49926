"""After a start, a sleep or an outage, no work is given out or published before its repositories are read again."""

from copy import replace

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import HOUR, Duration, Instant
from bot.features.agents.teams.model import AssignTasks
from bot.github.port import GitHubAnswer
from bot.lab.sandbox import acts
from bot.lab.sandbox.direct import Port
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.orchestrator.say.wording import format_minute
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs
from bot.runner_api.agent_tools import Claim, Context, Done, Next, Ready
from bot.runner_api.inspection import Inspect
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.group import GroupHarness
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.run_harness import PROFILE, RunHarness
from tests.features.upkeep.polling.away_harness import fail_github_calls
from tests.replica.harness import build_seeded_store, parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

NIGHT = 10 * HOUR
BROKEN = GitHubAnswer(502, {}, None)


class Laptop(RunHarness):
    """One ready issue in a plan. ``token``: a user's. ``polls``: otherwise webhooks come."""

    def __init__(self, token="ghp_anna", polls=True):
        store = build_seeded_store()
        tokens = {f"ghp_{account.login}": account.id for account in store.users.values()}
        store = replace(store, user_tokens=store.user_tokens.update(tokens))
        limits = ReplicaLimits(polling=PollingSettings(), asleep=Duration(3 * MINUTE)) if polls else ReplicaLimits()
        super().__init__(course=SimulationSettings(limits=limits, token=token), store=store)

    def settle(self):
        self.wait(100_000 if self.course.limits.polling else 0).run_until_idle()

    def sleep(self, duration):
        self.now = Instant(self.now + duration)

    def close(self, item):
        self.act(acts.CloseIssue("anna", parse_issue_name(item).repo, parse_issue_name(item).number))

    def check_before_push(self, job):
        return self.ask(runs.Beat(PROFILE, job.token, 1, text_digest=job.text_digest))


@pytest.mark.parametrize("restarts", [False, True], ids=["sleep", "restart"])
def test_issue_closed_while_ecos_was_down_is_not_assigned_to_an_agent(restarts):
    laptop = Laptop()
    laptop.close(laptop.issue)
    laptop.sleep(NIGHT)
    if restarts:
        laptop.crash_and_restart()

    early = laptop.next()
    assert (early.job, early.reason, early.more) == (None, "stale", True)
    assert laptop.call("ada", Next(laptop.plan))["reason"] == "nothing-ready"
    late = laptop.next()
    assert (late.job, late.reason, late.more) == (None, "nothing-ready", False)


def test_waiting_agent_gets_an_issue_as_soon_as_the_repository_is_polled_after_a_sleep():
    laptop = Laptop()
    laptop.sleep(NIGHT)
    woke = laptop.now

    assert laptop.call("ada", Next(laptop.plan, wait=50))["token"]
    assert laptop.now - woke < 5_000


def test_issue_is_not_assigned_while_polls_of_its_closed_blockers_repository_fail():
    laptop = Laptop()
    blocker = laptop.create_issue("anna", "FLUENCE", "First")
    laptop.comment("anna", laptop.issue, f"Depends on gerivdb/{blocker}")
    laptop.close(blocker)
    laptop.settle()
    laptop.sleep(NIGHT)

    with fail_github_calls(BROKEN, "/FLUENCE/issues"):
        refused = laptop.call("ada", Claim(laptop.issue))
        assert refused["reason"] == "stale"
        assert "gerivdb/FLUENCE" in refused["message"]
        assert "502" in laptop.call("ada", Ready(laptop.plan))["stale"]
        assert "502" in laptop.call("ada", Context(laptop.issue))["stale"]
        assert laptop.call("ada", Claim("WAZAA#31"))["ok"]
        assert laptop.next().more
        given_up = laptop.wait(4 * MINUTE).next()
        assert (given_up.job, given_up.reason, given_up.more) == (None, "stale", False)

    assert laptop.wait(5 * MINUTE).job()
    assert "stale" not in laptop.call("ada", Ready())


@pytest.mark.guard
def test_runner_may_not_push_after_a_sleep_until_the_plan_is_polled_again():
    laptop = Laptop()
    job = laptop.job()
    plan = parse_issue_name(laptop.plan)
    laptop.act(acts.CloseIssue("anna", plan.repo, plan.number, completed=False))
    laptop.sleep(NIGHT)

    assert "not read again" in laptop.check_before_push(job).stale
    answer = laptop.wait(10_000).check_before_push(job)
    assert (answer.stale, answer.stop) == ("", AgentAttemptEnding.STOPPED)


def test_sleep_is_detected_when_only_the_machine_clock_has_jumped():
    laptop = Laptop()
    job = laptop.job()
    laptop.replica.freshness._machine_clock = lambda: laptop.now + NIGHT

    assert laptop.check_before_push(job).stale
    answer = laptop.wait(10_000).check_before_push(job)
    assert (answer.stale, answer.stop) == ("", None)


@pytest.mark.parametrize("away", [5_000, NIGHT])
def test_missed_webhooks_are_fetched_before_issues_are_assigned(away):
    laptop = Laptop(token=None, polls=False)
    laptop.close(laptop.issue)
    laptop.world.advance(laptop.now)
    for webhook in laptop.world.due_webhooks(Instant(laptop.now + 2_000)):
        laptop.world.delivered(webhook, 0, laptop.now)
    laptop.sleep(away)
    laptop.crash_and_restart()

    assert laptop.next().reason == "stale"
    assert laptop.call("ada", Next(laptop.plan, wait=50))["reason"] == "nothing-ready"


@pytest.mark.parametrize("token", ["ghp_anna", None], ids=["token", "App"])
def test_outage_blocks_task_assignment_and_marking_an_issue_done(token):
    laptop = Laptop(token)
    claim = laptop.call("ada", Claim(laptop.issue))
    with fail_github_calls():
        laptop.wait(2 * MINUTE)
        assert laptop.call("ada", Done(laptop.issue, claim["token"]))["reason"] == "stale"
        with pytest.raises(Outage, match="not caught up"):
            laptop.ask(AssignTasks(apply=True))

    assert laptop.wait(MINUTE).call("ada", Done(laptop.issue, claim["token"]))["ok"]


@pytest.mark.long
def test_issue_opened_during_a_sleep_can_be_inspected_right_after_waking():
    laptop = Laptop()
    new = laptop.create_issue("anna", "WAZAA", "New")
    laptop.sleep(NIGHT)

    (issue,) = laptop.ask(Inspect(new)).issues
    assert issue.title == "New"


@pytest.mark.guard
def test_agent_attempt_resumes_after_a_restart_only_once_its_repository_is_polled():
    laptop = Laptop()
    laptop.job()
    laptop.sleep(NIGHT)
    laptop.crash_and_restart()

    assert laptop.next().job is None
    assert laptop.job(wait=20).resumed


@pytest.mark.long
def test_dashboard_warns_of_stale_data_during_an_outage():
    laptop = Laptop()
    visitor = Visitor(laptop)
    with fail_github_calls():
        laptop.wait(2 * MINUTE)
        assert visitor.json("/")["stale"] is True
        assert "may be out of date: ecos has not caught up" in visitor.html("/")

    laptop.wait(MINUTE)
    assert "stale" not in visitor.json("/")


def test_follower_refuses_claims_until_its_leader_has_caught_up():
    group = GroupHarness()
    with fail_github_calls(BROKEN, "/app/hook/deliveries"):
        group.crash_and_restart()
        group.wait(5_000)
        refused = group.wait_for_result(group.begin_at(1, "ada", Claim("WAZAA#31")))
        assert (refused["reason"], "502" in refused["message"]) == ("stale", True)

    group.wait(MINUTE)
    assert group.wait_for_result(group.begin_at(1, "ada", Claim("WAZAA#31")))["ok"]


class Importing(Laptop):
    """It gets webhooks, and does not wait for the end of its imports."""

    def __init__(self):
        super().__init__(token=None, polls=False)

    def run_until_idle(self, until=None):
        return self.wait(MINUTE)


def test_issues_are_still_assigned_when_an_import_listing_returns_404():
    with fail_github_calls(GitHubAnswer(404, {}, {"message": "Not Found"}), "/WAZAA/pulls/comments"):
        laptop = Importing()
        assert laptop.get_item_id(laptop.issue).repo in laptop.state.imports
        assert laptop.next().job


@pytest.mark.long
def test_runner_is_told_to_stop_waiting_when_an_import_keeps_failing():
    with fail_github_calls(BROKEN, "/WAZAA/pulls/comments"):
        laptop = Importing()
        given_up = laptop.wait(4 * MINUTE).next()
        assert (given_up.job, given_up.reason, given_up.more) == (None, "stale", False)
        assert "502" in given_up.message

    assert laptop.wait(20 * MINUTE).next().job


def test_runner_is_told_the_reset_time_when_the_rate_limit_is_exhausted():
    laptop = Laptop()
    laptop.sleep(NIGHT)
    reset = Instant((laptop.now + HOUR // 2) // MINUTE * MINUTE)
    headers = {"x-ratelimit-remaining": "0", "x-ratelimit-reset": str(reset // 1000)}
    with fail_github_calls(GitHubAnswer(403, headers, {"message": "API rate limit exceeded"})):
        laptop.wait(MINUTE)

    assert f"rate limit lets ecos read again at {format_minute(reset)}" in laptop.next().message


def test_runner_is_told_when_polling_pauses_to_keep_the_rate_limit_reserve(monkeypatch):
    laptop, send = Laptop(), Port.send

    def send_with_little_left(port, call, now):
        left = {"limit": "5000", "remaining": "900", "reset": str((now + HOUR // 2) // 1000)}
        answer = send(port, call, now)
        headers = {f"x-ratelimit-{name}": value for name, value in left.items()}
        return replace(answer, headers={**answer.headers, **headers})

    monkeypatch.setattr(Port, "send", send_with_little_left)
    laptop.sleep(NIGHT)
    laptop.wait(MINUTE)

    assert "rate limit lets ecos read again at" in laptop.next().message


@pytest.mark.guard
def test_finished_work_is_not_pushed_if_ecos_cannot_catch_up_after_a_sleep():
    laptop = Laptop()
    job = laptop.job(lasting=3_600)
    laptop.sleep(NIGHT)

    with fail_github_calls(GitHubAnswer(404, {}, {"message": "Not Found"}), "/WAZAA/issues"):
        answer = laptop.wait(10 * MINUTE).check_before_push(job)

    assert answer.stop is AgentAttemptEnding.PUSH_FAILED
