"""Runs the real commands of the terminal against the bot of a harness, on its virtual time."""

import json
import re
from contextlib import nullcontext, redirect_stderr, redirect_stdout
from dataclasses import dataclass
from io import StringIO
from types import SimpleNamespace

import httpx2

from bot.api.arguments import CommandLine
from bot.api.handlers import OperatorHandlers
from bot.cli.main import main
from bot.config.folder import get_dashboard_address_path
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.plain import to_plain
from tests.dashboard.visitor import URL
from tests.findings.surfaces import normalize

_ESCAPE_SEQUENCE = re.compile(r"\x1b(\[[0-9;]*m|\]8;.*?\x1b\\)")


class _Console(StringIO):
    def isatty(self):
        return True


def _press_ctrl_c(_seconds):
    raise KeyboardInterrupt


@dataclass(frozen=True)
class Output:
    exit_code: int
    text: str
    errors: str


class Terminal:
    """The operator's terminal, who agrees to all but closing a plan that has open work.

    Only the disk, the network and the clock are replaced. ``sleep`` is called while ``ecos merge`` waits.
    ``ecos plan`` is not left to wait for a test, so that reading takes no time.
    """

    def __init__(self, bot, sleep, monkeypatch, folder):
        self._bot = bot
        self._environment = {"ECOS_DATA_DIR": str(folder), "HOME": str(folder)}
        get_dashboard_address_path(folder).write_text(URL, "utf-8")
        replacements = {
            "cli.client.ledger._has_ledger_file": lambda _: True,
            "cli.client.ledger.open_ledger_reader": lambda _: nullcontext(bot.history),
            "cli.client.ledger.recover_state": lambda *_: bot.state,
            "cli.client.loopback.read_bot_address": lambda _: URL,
            "cli.client.loopback.read_terminal_token": lambda _: "",
            "cli.client.loopback.post_to_bot": self._answer_operator,
            "cli.client.remote.call_operation": self._call_operation,
            "cli.plans.merge._prepare_jobs": lambda *_: nullcontext(lambda: None),
            "cli.plans.merge.SleepGuard": lambda *_, **__: SimpleNamespace(is_enabled=False, close=lambda: None),
            "cli.plans.merge.time": SimpleNamespace(sleep=lambda _: sleep()),
            "cli.plans.head_test.time": SimpleNamespace(sleep=_press_ctrl_c),
            "system.clock.time": SimpleNamespace(time_ns=lambda: bot.now * 10**6, monotonic_ns=lambda: bot.now * 10**6),
        }
        for name, replacement in replacements.items():
            monkeypatch.setattr(f"bot.{name}", replacement)
        monkeypatch.setattr("sys.stdin", _Console())
        monkeypatch.setattr("click.confirm", lambda question, **_: not question.endswith("anyway?"))

    def _call_operation(self, _environment, operation, arguments):
        return self._bot.run(self._bot.request(OPERATOR_GRANT, arguments, operation))

    def _answer_operator(self, _url, body, *_):
        request = json.loads(body)
        if "report" in request:
            return httpx2.Response(202, json={"running": True, "turns": to_plain(self._bot.collect_live_facts())})
        return httpx2.Response(202, json=self._carry_out(request["words"]))

    def _carry_out(self, words):
        bot = self._bot
        handlers = OperatorHandlers(bot.replica, bot.log_calls.ports, "https://github.com", dict)
        return bot.run(handlers.run_command(None, CommandLine(words=tuple(words))))

    def run(self, *words):
        output = _Console()
        errors = _Console()
        with redirect_stdout(output), redirect_stderr(errors):
            exit_code = main(words, self._environment)
        return Output(exit_code, _ESCAPE_SEQUENCE.sub("", output.getvalue()), errors.getvalue())

    def read_text(self, *words):
        return normalize(self.run(*words).text)

    def read_json(self, *words):
        output = self.run(*words, "--json")
        assert output.text, output.errors
        return json.loads(output.text)
