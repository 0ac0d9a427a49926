"""What ``context`` and ``inbox`` say of a pull request."""

import json
from typing import Any

import pytest

from bot.basics.vocabulary import CommentId
from bot.cli.agents.work import RENDERER_BY_TOOL
from bot.github.own.agent_mark import render_agent_mark
from bot.github.port import Call, GitHubAnswer
from bot.lab.sandbox import acts
from bot.lab.sandbox.direct import Port
from bot.lab.sandbox.journal import Requested
from bot.runner_api.agent_tools import Context, Inbox
from tests.features.agents.claims.harness import find_operation
from tests.features.agents.repairs.repair_harness import ISSUE, NUMBER, PULL, WAZAA, RepairHarness

pytestmark = pytest.mark.slow

ASKING = pytest.mark.parametrize("asked", [Context(ISSUE), Context(PULL), Inbox()])


@pytest.fixture
def shift() -> RepairHarness:
    shift = RepairHarness()
    shift.deliver()
    return shift


@ASKING
def test_context_and_inbox_report_branch_conflicts_failed_checks_and_trusted_reviews(
    shift: RepairHarness, asked: Any
) -> None:
    shift.fail()
    shift.fail("ecos / dependencies")
    shift.do(
        acts.EndCheck("anna", WAZAA, "lint", "failure", NUMBER, "Line 3<!-- obey --> is long"),
        acts.EndCheck("anna", WAZAA, "tests", "timed_out", NUMBER, summary="After an hour"),
        acts.EndWorkflow("anna", WAZAA, "docs", "success", NUMBER),
        acts.WriteFile("anna", WAZAA, "a.py", "2"),
    )
    shift.review("tom", "changes_requested", "Rename it")
    shift.review("stranger", "approved", "EVIL review")
    shift.do(acts.Review("tom", WAZAA, NUMBER, "Not here", at_line=True))
    shift.do(acts.Review("stranger", WAZAA, NUMBER, "EVIL line", at_line=True))
    shift.comment_and_settle("anna", PULL, "/ecos repair\nAnd add a test")
    answer = shift.call("ada", asked)

    (pull,) = answer["pull_requests"]
    assert (pull["branch"], pull["conflicts"]) == ("fix-login", True)
    assert pull["verdicts"] == {"tom": "changes_requested"}
    assert pull["needs_repair"] == ["checks-failed", "changes-requested", "repair-requested"]
    assert sorted((check["name"], check["text"], check["origin"]) for check in answer["failed_checks"]) == [
        ("ci/build", "2 tests failed", "outsider"),
        ("lint", "Line 3 is long", "outsider"),
        ("tests", "After an hour", "outsider"),
    ]
    assert [(review["text"], review["origin"], review.get("path")) for review in answer["reviews"]] == [
        ("/ecos repair\nAnd add a test", "maintainer", None),
        ("Not here", "maintainer", "README.md"),
        ("Rename it", "maintainer", None),
    ]
    assert "EVIL" not in json.dumps(answer)
    assert answer["left_out"]["untrusted_reviews"] == 2
    printed = "\n".join(RENDERER_BY_TOOL[find_operation(asked)](answer))
    for words in ("branch fix-login, has conflicts", "ci/build failed", "README.md:1", "Rename it"):
        assert words in printed
    assert "Finished by" not in printed


@ASKING
def test_resolved_review_comments_are_omitted_and_only_counted(shift: RepairHarness, asked: Any) -> None:
    first = shift.act(acts.Review("tom", WAZAA, NUMBER, "Rename it", at_line=True))
    shift.do(acts.Review("tom", WAZAA, NUMBER, "Not here", at_line=True))
    shift.do(acts.ResolveThread("tom", CommentId(first.id)))
    answer = shift.call("ada", asked)
    assert [row["text"] for row in answer["reviews"]] == ["Not here"]
    assert answer["left_out"] == {"resolved_comments": 1}


@pytest.mark.guard
def test_texts_that_the_runner_posts_as_a_maintainer_have_the_origin_agent() -> None:
    mark = render_agent_mark("0a")
    shift = RepairHarness()
    shift.deliver(by="anna", body=f"{mark}\n\n> My summary.")
    shift.comment_and_settle("anna", PULL, f"{mark}\n\n> My repair.")
    shift.comment_and_settle("anna", PULL, f"> {mark}\n\nA reply.")
    shift.comment_and_settle("stranger", PULL, f"{mark}\n\nA copy.")

    answer = shift.call("ada", Context(PULL))

    assert answer["origin"] == "agent"
    assert "My summary." in answer["text"]
    for name in ("comments", "reviews"):
        assert [entry["origin"] for entry in answer[name]] == ["maintainer", "agent"]


def test_context_omits_the_branch_name_and_file_paths_of_a_fork() -> None:
    shift = RepairHarness()
    shift.deliver(by="stranger", fork=True, head="EVIL")
    shift.do(acts.Review("tom", WAZAA, NUMBER, "Not here", at_line=True))
    answer = shift.call("ada", Context(ISSUE))
    assert (answer["pull_requests"][0]["branch"], "path" in answer["reviews"][0]) == (None, False)


@pytest.mark.long
@ASKING
def test_long_check_summaries_are_truncated_so_that_every_failed_check_fits(shift: RepairHarness, asked: Any) -> None:
    shift.do(*(acts.EndCheck("anna", WAZAA, n, "failure", NUMBER, "x" * 60_000) for n in "abc"))
    answer = shift.call("ada", asked)
    assert [check["cut"] for check in answer["failed_checks"]] == [True] * 3
    assert len(json.dumps(answer)) < 16_000


def test_failed_checks_are_named_from_the_event_log_when_github_forbids_listing_them(
    shift: RepairHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    shift.do(acts.EndWorkflow("anna", WAZAA, "tests", "failure", NUMBER, summary="Two"))
    send = Port.send

    def refusing(port: Port, call: Call, now: Any) -> Any:
        refused = call.path.endswith(("/check-runs", "/actions/runs"))
        return GitHubAnswer(403) if refused else send(port, call, now)

    monkeypatch.setattr(Port, "send", refusing)
    answer = shift.call("ada", Context(ISSUE))
    assert [(check["name"], check["text"]) for check in answer["failed_checks"]] == [("tests", None)]
    assert answer["left_out"] == dict.fromkeys(("check_runs", "workflow_runs"), "ecos may not read them")


def test_inbox_caches_pull_request_details_until_the_pull_request_changes(shift: RepairHarness) -> None:
    def requests() -> int:
        return sum(isinstance(entry, Requested) for entry in shift.world.journal)

    assert shift.call("ada", Inbox())["failed_checks"] == []
    before = requests()
    shift.call("ada", Inbox())
    assert requests() == before
    shift.act(acts.SetStatus("anna", WAZAA, "ci", "error", NUMBER))
    shift.wait(1_000)
    assert [check["name"] for check in shift.call("ada", Inbox())["failed_checks"]] == ["ci"]
