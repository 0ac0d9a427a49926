"""Lets an agent change a small project, and reads what the bot has stored about its earlier tests."""

import shlex
import sys

from bot.basics.vocabulary import RepoName
from bot.findings.stored import list_issue_findings, read_proof
from bot.lab.runs.lab import USER
from bot.lab.sandbox import acts
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS

ISSUE = "shop/api#1"
PYTHON = shlex.quote(sys.executable)
UNITTEST = f"{PYTHON} -BS -m unittest"


def write_code(**values):
    return {"shop.py": "".join(f"{name} = {value}\n" for name, value in values.items())}


def write_tests(**values):
    """Return a file with one test for each value that the code must have."""
    tests = (f"    def test_{name}(self): assert shop.{name} == {value}\n" for name, value in values.items())
    return {"test_shop.py": "import shop, unittest\nclass Shop(unittest.TestCase):\n" + "".join(tests)}


def write_project(**values):
    return write_code(**values) | write_tests(**values)


def push_to_base(machine, files):
    for path, text in files.items():
        machine.lab.act(acts.WriteFile(USER, RepoName("shop", "api"), path, text))


def script_agent(files, summary=""):
    """Return a shell script that writes ``files`` and ``summary``. A text of None removes the file."""
    steps = (
        f"rm {path}" if text is None else f"printf %s {shlex.quote(text)} > {path}"
        for path, text in (files | {"{files}/summary.md": summary}).items()
    )
    return "; ".join(steps)


def list_deliveries(machine, issue=ISSUE):
    return PUSHED_COMMITS.of(machine.lab.stage.run.bot.state)[machine.lab.issue(issue).at]


def read_last_proof(machine, issue=ISSUE):
    return read_proof(list_deliveries(machine, issue)[-1], machine.lab.stage.run.bot.ledger.get_text)


def read_first_finding(machine):
    """Return the kind of the most doubtful finding about the issue."""
    bot = machine.lab.stage.run.bot
    pull = list_deliveries(machine)[-1].pull
    return list_issue_findings(machine.lab.issue(ISSUE).at, pull, bot.state, bot.ledger.get_text)[0].kind


async def publish(machine, files, test=UNITTEST, summary=""):
    """Publish ``files`` in one attempt, and return the check of the earlier tests."""
    endings = await machine.run_once(script_agent(files, summary), test)
    assert endings == ["pull-request"], [event.detail for event in machine.events]
    return read_last_proof(machine).earlier_tests


async def repair(machine, files, test=UNITTEST):
    machine.lab.comment("shop/api#2", "/ecos repair")
    return await publish(machine, files, test)


def name_failures(check):
    """Return the failed tests of unittest without their classes."""
    return [name.rpartition(".")[2].strip(")") for name in check.failed_tests]
