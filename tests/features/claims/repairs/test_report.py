"""What ``context`` and ``inbox`` say of a pull request."""

import json
from typing import Any

import pytest

from bot.cli.agents.work import RENDERER_BY_TOOL
from bot.features.claims.tools.arguments import Context, Inbox
from bot.github.own.agent_mark import render_agent_mark
from bot.github.port import Call, GitHubAnswer
from bot.lab.sandbox import acts
from bot.lab.sandbox.direct import Port
from bot.lab.sandbox.journal import Requested
from bot.vocabulary import CommentId
from tests.features.claims.harness import operation_of
from tests.features.claims.repairs.shift import ISSUE, NUMBER, PULL, WAZAA, Shift

ASKING = pytest.mark.parametrize("asked", [Context(ISSUE), Context(PULL), Inbox()])


@pytest.fixture
def shift() -> Shift:
    shift = Shift()
    shift.deliver()
    return shift


@ASKING
def test_the_branch_checks_conflicts_and_reviews(shift: Shift, asked: Any) -> None:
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
    shift.says("anna", PULL, "/ecos repair\nAnd add a test")
    answer = shift.call("ada", asked)

    (pull,) = answer["pull_requests"]
    assert (pull["branch"], pull["conflicts"]) == ("fix-login", True)
    assert pull["verdicts"] == {"tom": "changes_requested"}
    assert pull["needs_repair"] == ["checks-failed", "changes-requested", "repair-requested"]
    assert sorted((one["name"], one["text"], one["origin"]) for one in answer["failed_checks"]) == [
        ("ci/build", "2 tests failed", "outsider"),
        ("lint", "Line 3 is long", "outsider"),
        ("tests", "After an hour", "outsider"),
    ]
    assert [(one["text"], one["origin"], one.get("path")) for one in answer["reviews"]] == [
        ("/ecos repair\nAnd add a test", "maintainer", None),
        ("Not here", "maintainer", "README.md"),
        ("Rename it", "maintainer", None),
    ]
    assert "EVIL" not in json.dumps(answer)
    assert answer["left_out"]["untrusted_reviews"] == 2
    printed = "\n".join(RENDERER_BY_TOOL[operation_of(asked)](answer))
    for words in ("branch fix-login, has conflicts", "ci/build failed", "README.md:1", "Rename it"):
        assert words in printed
    assert "Finished by" not in printed


@ASKING
def test_resolved_line_comments_are_only_counted(shift: Shift, asked: Any) -> None:
    first = shift.act(acts.Review("tom", WAZAA, NUMBER, "Rename it", at_line=True))
    shift.do(acts.Review("tom", WAZAA, NUMBER, "Not here", at_line=True))
    shift.do(acts.ResolveThread("tom", CommentId(first.id)))
    answer = shift.call("ada", asked)
    assert [row["text"] for row in answer["reviews"]] == ["Not here"]
    assert answer["left_out"] == {"resolved_comments": 1}


def test_texts_that_the_runner_posts_as_a_maintainer_have_the_origin_agent() -> None:
    mark = render_agent_mark("0a")
    shift = Shift()
    shift.deliver(by="anna", body=f"{mark}\n\n> My summary.")
    shift.says("anna", PULL, f"{mark}\n\n> My repair.")
    shift.says("anna", PULL, f"> {mark}\n\nA reply.")
    shift.says("stranger", PULL, f"{mark}\n\nA copy.")

    answer = shift.call("ada", Context(PULL))

    assert answer["origin"] == "agent"
    assert "My summary." in answer["text"]
    for name in ("comments", "reviews"):
        assert [entry["origin"] for entry in answer[name]] == ["maintainer", "agent"]


def test_a_fork_chooses_no_words() -> None:
    shift = Shift()
    shift.deliver(by="stranger", fork=True, head="EVIL")
    shift.do(acts.Review("tom", WAZAA, NUMBER, "Not here", at_line=True))
    answer = shift.call("ada", Context(ISSUE))
    assert (answer["pull_requests"][0]["branch"], "path" in answer["reviews"][0]) == (None, False)


@ASKING
def test_long_summaries_leave_room_for_every_check(shift: Shift, asked: Any) -> None:
    shift.do(*(acts.EndCheck("anna", WAZAA, n, "failure", NUMBER, "x" * 60_000) for n in "abc"))
    answer = shift.call("ada", asked)
    assert [one["cut"] for one in answer["failed_checks"]] == [True] * 3
    assert len(json.dumps(answer)) < 16_000


def test_the_log_names_what_ecos_may_not_list(
    shift: Shift, monkeypatch: pytest.MonkeyPatch
) -> None:
    shift.do(acts.EndWorkflow("anna", WAZAA, "tests", "failure", NUMBER, summary="Two"))
    send = Port.send

    def refusing(port: Port, call: Call, now: Any) -> Any:
        refused = call.path.endswith(("/check-runs", "/actions/runs"))
        return GitHubAnswer(403) if refused else send(port, call, now)

    monkeypatch.setattr(Port, "send", refusing)
    answer = shift.call("ada", Context(ISSUE))
    assert [(one["name"], one["text"]) for one in answer["failed_checks"]] == [("tests", None)]
    assert answer["left_out"] == dict.fromkeys(
        ("check_runs", "workflow_runs"), "ecos may not read them"
    )


def test_inbox_asks_github_again_only_after_news(shift: Shift) -> None:
    def requests() -> int:
        return sum(isinstance(entry, Requested) for entry in shift.world.journal)

    assert shift.call("ada", Inbox())["failed_checks"] == []
    before = requests()
    shift.call("ada", Inbox())
    assert requests() == before
    shift.act(acts.SetStatus("anna", WAZAA, "ci", "error", NUMBER))
    shift.wait(1_000)
    assert [one["name"] for one in shift.call("ada", Inbox())["failed_checks"]] == ["ci"]
