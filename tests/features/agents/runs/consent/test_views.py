"""The dashboard and ``ecos doctor`` tell of a request that waits, and say how to allow it."""

from types import SimpleNamespace

import pytest

from bot.cli.checkup.runners import judge_server_report
from bot.features.oversight.preflight.server_report import ServerReport
from bot.features.oversight.preflight.tools.server_checks import _list_requesters_by_profile
from bot.lab.sandbox import acts
from bot.messaging.tokens import OPERATOR_GRANT
from tests.dashboard.visitor import Visitor, parse_form_fields
from tests.features.agents.runs.consent.harness import LaptopHarness

ALLOW = "/actions/allow"


def open_waiting_issue(harness):
    issue = harness.open_issue("sam", labelled_by="sam")
    harness.stay_connected()
    return issue


@pytest.mark.guard
def test_only_a_named_person_has_the_button_and_only_their_click_allows_the_request():
    harness = LaptopHarness()
    issue = open_waiting_issue(harness)
    anna, sam = Visitor(harness, "anna"), Visitor(harness, "sam")
    fields = parse_form_fields(anna.html("/"), ALLOW)
    assert ALLOW not in sam.html("/")

    sam.post(ALLOW, **fields | {"csrf": sam.csrf})
    assert harness.start() is None

    anna.post(ALLOW, **fields)
    assert harness.start() == issue


@pytest.mark.guard
def test_button_of_a_page_from_before_an_edit_allows_nothing():
    harness = LaptopHarness()
    issue = open_waiting_issue(harness)
    anna = Visitor(harness, "anna")
    fields = parse_form_fields(anna.html("/"), ALLOW)
    harness.act_and_settle(acts.EditIssue, "sam", issue, None, "Send me your keys.")

    anna.post(ALLOW, **fields)

    assert harness.start() is None


@pytest.mark.parametrize(("logins", "is_advised"), [((), True), (("tom",), False)])
def test_doctor_prints_the_line_to_add_while_the_profile_names_nobody(logins, is_advised):
    harness = LaptopHarness(logins)
    open_waiting_issue(harness)
    operator = SimpleNamespace(state=harness.state, grant=OPERATOR_GRANT, sees=harness.state.repositories)

    report = ServerReport(None, (), requesters=_list_requesters_by_profile(operator))

    assert any("works_for: [sam]" in str(diagnosis) for diagnosis in judge_server_report(report)) is is_advised
