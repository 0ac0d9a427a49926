"""A runner with an agent's token gets work only while that token and its user's rights last."""

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Permission
from bot.lab.sandbox import acts
from bot.messaging.tokens import GrantIndex
from tests.features.agents.claims.harness import MINUTE, build_grant
from tests.features.agents.runs.run_harness import RunHarness
from tests.replica.harness import parse_issue_name


def test_runner_neither_resumes_nor_starts_work_where_its_user_may_now_only_read():
    harness = RunHarness(parts=2)
    harness.comment_and_settle("tom", harness.plan, "/ecos agent toms")
    request = harness.build_next_request(lasting=3_600)
    assert harness.run(harness.request(build_grant("toms"), request)).job

    harness.act(acts.SetRole("anna", parse_issue_name(harness.issue).repo, "tom", Permission.READ))
    harness.wait(2 * MINUTE)
    assert harness.run(harness.request(build_grant("toms"), request)).job is None


def test_waiting_runner_is_refused_once_its_token_is_revoked(monkeypatch):
    grants = {"ada": build_grant("ada")}
    monkeypatch.setattr(GrantIndex, "find_by_name", lambda _, name: grants.pop(name, None))
    harness = RunHarness()
    harness.comment_and_settle("anna", harness.issue, "/ecos stop")
    with pytest.raises(UserMistake, match="revoked while this call waited"):
        harness.run(harness.request(build_grant("ada"), harness.build_next_request(wait=1)))


def test_runner_starts_no_issue_of_an_outsider_whose_rights_it_has_yet_to_learn():
    harness = RunHarness()
    wish = harness.create_issue("rita", "WAZAA", "A wish")
    harness.settle()
    assert harness.next(plan=None, issue=wish).job is None


def test_naming_an_issue_without_requesting_it_does_not_replace_its_label():
    harness = RunHarness(needs_label=True)
    assert harness.next(plan=None, issue=harness.issue).job is None


def test_repair_is_not_resumed_after_a_bot_edited_its_issue():
    harness = RunHarness()
    harness.deliver(harness.job())
    harness.comment_and_settle("anna", harness.issue, "/ecos repair")
    harness.job(lasting=3_600)
    harness.edit_body("renobot", harness.issue, harness.get_body(harness.issue) + "And more.")
    harness.settle()
    assert harness.next().job is None
