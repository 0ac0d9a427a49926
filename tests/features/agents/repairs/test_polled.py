"""Repairs without webhooks, as an App and with a user's token."""

from copy import replace
from typing import Any

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import HOUR
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.checks import add_status
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.commits import tip
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.runner_api.agent_tools import Context, Done, Inbox
from bot.state.feature_tables.ci_runs import list_latest_failed_runs, make_repository_item_id
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.repairs.harness import PolledShift
from tests.features.agents.repairs.repair_harness import ISSUE, NUMBER, PULL, WAZAA, RepairHarness
from tests.replica.harness import build_seeded_store
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow


@pytest.fixture(params=["ghp_anna", None], ids=["token", "App"])
def shift(request: pytest.FixtureRequest) -> RepairHarness:
    store = build_seeded_store()
    tokens = {f"ghp_{account.login}": account.id for account in store.users.values()}
    store = replace(store, user_tokens=store.user_tokens.update(tokens))
    shift = PolledShift(
        course=SimulationSettings(limits=ReplicaLimits(polling=PollingSettings()), token=request.param), store=store
    )
    shift.deliver()
    return shift


@pytest.mark.long
@pytest.mark.parametrize("report", [acts.SetStatus, acts.EndCheck, acts.EndWorkflow])
def test_polled_ci_failure_starts_a_repair_and_a_passing_rerun_ends_the_repair(
    shift: RepairHarness, report: Any
) -> None:
    shift.do(report("anna", WAZAA, "build", "failure", NUMBER, summary="Two"))
    assert shift.repairs() == ["checks-failed"]
    (check,) = shift.call("ada", Context(ISSUE))["failed_checks"]
    assert check["text"].splitlines()[0] == "Two"
    shift.do(report("anna", WAZAA, "build", "success", NUMBER))
    assert "until" not in shift.call("ada", Context(ISSUE))
    assert shift.warnings == []


@pytest.mark.long
def test_polling_finds_change_requests_dismissals_and_the_repair_command(shift: RepairHarness) -> None:
    def needs() -> Any:
        return shift.call("ada", Context(ISSUE))["pull_requests"][0]["needs_repair"]

    shift.act(acts.Push("anna", WAZAA, NUMBER))
    review = shift.review("tom", "changes_requested")
    assert needs() == ["changes-requested"]
    shift.wait(HOUR)
    shift.do(acts.DismissReview("anna", review))
    assert needs() == []
    shift.act(acts.Push("anna", WAZAA, NUMBER))
    shift.comment_and_settle("anna", PULL, "/ecos repair")
    assert shift.repairs() == ["repair-requested"]


def test_rollup_shows_a_polled_failing_status_of_the_default_branch(shift: RepairHarness) -> None:
    shift.comment_and_settle("anna", ISSUE, "Part of #29")
    shift.do(acts.SetStatus("anna", WAZAA, "ci/deploy", "error"))
    shift.settle()
    assert any("ci/deploy" in comment.body for comment in shift.world.store.comments_on(shift.get_item_id("WAZAA#29")))


def test_polling_finds_the_success_of_a_fix_that_reports_after_a_later_commit(shift: RepairHarness) -> None:
    repo = shift.get_item_id(ISSUE).repo
    shift.comment_and_settle("anna", ISSUE, "Part of #29")
    shift.do(acts.WriteFile("anna", WAZAA, "a.txt", "broken"), acts.SetStatus("anna", WAZAA, "preview", "failure"))
    shift.settle()
    assert list_latest_failed_runs(shift.state, make_repository_item_id(repo))
    (failure,) = shift.world.store.statuses_of(tip(shift.world.store, repo))
    shift.do(acts.WriteFile("anna", WAZAA, "a.txt", "mended"))
    fix = tip(shift.world.store, repo)
    shift.do(acts.WriteFile("anna", WAZAA, "NOTES.md", "skipped by CI"))

    status = replace(failure, sha=fix, state="success", at=shift.now)
    shift.world.store = add_status(shift.world.store, status).store
    shift.wait(20 * MINUTE)

    assert not list_latest_failed_runs(shift.state, make_repository_item_id(repo))


@pytest.mark.long
def test_polling_ci_of_many_pull_requests_uses_few_api_requests(shift: RepairHarness) -> None:
    shift.do(*(acts.OpenPull("anna", WAZAA, "More", "Part of #29") for _ in range(60)))
    began = shift.wait(HOUR).now
    shift.fail()
    assert shift.wait(5 * MINUTE).repairs() == ["checks-failed"]
    journal = shift.wait(HOUR).world.journal
    reads = [e for e in journal if isinstance(e, Requested) and e.at >= began and "/commits/" in e.path]
    assert 60 < len(reads) <= 12 * (shift.now - began) / MINUTE
    counted = sum(request.status != 304 for request in reads)
    assert counted <= (5 if shift.course.token else 200), "an App loses its ETags each hour"


def test_done_with_a_pull_request_not_yet_polled_tells_the_agent_to_retry(shift: RepairHarness) -> None:
    (claim,) = shift.call("ada", Inbox())["claims"]
    number = shift.act(acts.OpenPull("anna", WAZAA, "Another fix", "")).number
    done = Done(ISSUE, claim["token"], pull_request=f"WAZAA#{number}")
    with pytest.raises(UserMistake, match="call again"):
        shift.call("ada", done)
    shift.settle()
    assert shift.call("ada", done)["ok"]


@pytest.mark.long
@pytest.mark.parametrize("at_line", [False, True])
def test_polling_finds_a_repair_command_in_a_review(shift: RepairHarness, at_line: bool) -> None:
    shift.do(acts.Review("anna", WAZAA, NUMBER, "/ecos repair rename it", at_line=at_line))
    assert shift.repairs() == ["repair-requested"]
