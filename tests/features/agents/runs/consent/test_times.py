"""What a word allows does not depend on clocks, or on when a commit first came to GitHub."""

from bot.basics.vocabulary import Instant, Permission
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.record.link import Provenance
from bot.runner_api.consent import CheckPushes, ReportedPush
from bot.work.named_people import NamedPeople
from bot.work.requests import list_split_requests
from tests.features.agents.runs.consent.harness import LaptopHarness
from tests.features.agents.runs.run_harness import PROFILE


def test_operators_split_allows_a_plan_that_seems_newer_since_the_clock_is_behind():
    harness = LaptopHarness()
    plan = harness.get_item_id(harness.open_issue("renobot"))
    asker = Provenance(DASHBOARD_OPERATOR.id, DASHBOARD_OPERATOR.login, Permission.ADMIN)
    asked_at = Instant(harness.state.items[plan].created_at - 5_000)

    requests = list_split_requests(plan, asker, asked_at, harness.state)

    assert NamedPeople().list_unallowed(requests, lambda *_: False) == []


def test_label_does_not_allow_an_older_push_to_a_branch_that_no_pull_request_shows():
    harness = LaptopHarness()
    pushed_at = harness.now
    harness.settle()
    issue = harness.open_issue("anna", labelled_by="anna")
    repo = harness.get_item_id(issue).repo
    push = ReportedPush(repository_id=repo, account=harness.get_account("sam"), at=pushed_at, branches=("aside",))
    check = CheckPushes(PROFILE, harness.works_for, issue, (push,))
    assert "`sam` pushed commits" in harness.ask(check)

    harness.settle()
    harness.comment_and_settle("anna", issue, "/ecos run")
    assert harness.ask(check) == ""
