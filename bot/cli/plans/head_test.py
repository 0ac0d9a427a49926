"""Has the pull request of ``ecos plan`` tested, if its verdict lacks that."""

import time
from collections.abc import Mapping
from contextlib import suppress

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.basics.vocabulary import IssueId
from bot.cli.caller import require_own_process
from bot.cli.client.ledger import open_ledger_view_or_empty
from bot.cli.client.remote import call_as_operator
from bot.cli.output.formatting import print_safe_text
from bot.cli.output.summary import is_read_by_person
from bot.features.agents.runs.head_tests.arguments import AskForHeadTest
from bot.features.agents.runs.operations import TEST_HEAD
from bot.findings.finding import HeadTestOutlook
from bot.findings.foreign_commits import find_test_outlook
from bot.state.feature_tables.merge_tests import MERGE_TEST_REGISTRATIONS
from bot.state.model import State
from bot.state.views import get_issue_ref

POLL_SECONDS = 2
MAX_WAIT_SECONDS = 300


def ask_for_test(item: IssueId, state: State, environment: Mapping[str, str]) -> bool:
    """Ask the bot for a test of ``item``, and return whether one was due. Only a person's terminal waits for it."""
    snapshot = state.items.get(item)
    if not (snapshot and snapshot.is_open_pull and MERGE_TEST_REGISTRATIONS.of(state)):
        return False
    name = str(get_issue_ref(state, item))
    try:
        is_due = call_as_operator(environment, TEST_HEAD, AskForHeadTest(name))
    except Outage, Misconfigured, UserMistake:
        return False  # The verdict says what to do. The bot may be stopped.
    if is_due and is_read_by_person():
        require_own_process()
        print_safe_text(f"A runner tests {name}. Press Ctrl-C to see its review without that.", err=True)
        with suppress(KeyboardInterrupt):
            _wait_for_result(item, environment)
    return is_due


def _wait_for_result(pull: IssueId, environment: Mapping[str, str]) -> None:
    for _ in range(MAX_WAIT_SECONDS // POLL_SECONDS):
        time.sleep(POLL_SECONDS)
        with open_ledger_view_or_empty(environment) as ledger:
            head = ledger.state.head_commits.get(pull, "")
            if find_test_outlook(pull, head, ledger.state) is not HeadTestOutlook.DUE:
                return
