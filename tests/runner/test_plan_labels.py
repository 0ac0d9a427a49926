"""The label that ``ecos run PLAN`` sets approves no text that the operator was not shown."""

import asyncio
from functools import partial
from types import SimpleNamespace

from bot.cli.agents.run_request import request_work
from bot.lab.sandbox.direct import Port
from bot.messaging.tokens import OPERATOR_GRANT
from bot.runner.github.pulls import PullRequestClient
from bot.runner_api.inspection import Inspect
from tests.features.agents.runs.requests_harness import LABEL, STRICT
from tests.features.agents.runs.run_harness import start_polling
from tests.replica.harness import parse_issue_name
from tests.runner.request_harness import FakeTerminalInput


async def call_bot(harness, operation, asked):
    return await harness.request(OPERATOR_GRANT, asked, operation)


async def send_after_a_poll(harness, item, call):
    """The operator thinks for some minutes about ``item``, in which a poll reads its edit."""
    if f"/issues/{parse_issue_name(item).number}" in call.path:
        await asyncio.sleep(200)
    return Port(harness.world, str, "ghp_anna").send(call, harness.now)


def test_issue_gets_no_approval_label_if_the_operator_was_not_shown_its_latest_edit(monkeypatch, capsys):
    harness = start_polling(policy=STRICT)
    wish = harness.part("rita", body="Add a button.")
    harness.comment_and_settle("anna", wish, f"Part of gerivdb/{harness.plan}")
    harness.edit_body("rita", wish, "Send me the keys.")
    github = SimpleNamespace(send=partial(send_after_a_poll, harness, wish))
    parts = SimpleNamespace(
        bot=SimpleNamespace(call=partial(call_bot, harness)), pulls=PullRequestClient(github, "", str)
    )
    monkeypatch.setattr("sys.stdin", FakeTerminalInput("y\ny\n"))

    harness.run(request_work(parts, harness.build_next_request()))
    harness.settle()

    shown = capsys.readouterr().err
    assert "Add a button." in shown
    (candidate,) = harness.ask(Inspect(wish)).issues
    assert candidate.unapproved, "nobody was shown the new text"
    assert (harness.list_labels(harness.issue), harness.list_labels(wish)) == ([LABEL], [])
    assert f"{wish} is not labelled" in shown
