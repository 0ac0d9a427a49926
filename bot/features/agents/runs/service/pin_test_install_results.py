"""Converts a test install of pins to the form in which it is stored, and gives its lock files to later jobs."""

import json

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.record.plain import from_plain, to_plain
from bot.record.proof import clean_record
from bot.record.text import Text
from bot.runner_api.merge_tests import ReportMergeTest
from bot.runner_api.pins import MAX_PACKAGE_CHANGES, MAX_SIBLINGS_PER_RESULT, MAX_STALE_FILES, LockPatches
from bot.state.feature_tables.merge_tests import MergeTest, MergeTestOutcome, list_finished_tests


def add_test_install(
    test: MergeTest, report: ReportMergeTest, calls: Calls, caller: Caller, pull: IssueId
) -> tuple[MergeTest, list[Text]]:
    """Return ``test`` with the test install of ``report`` within its limits, and the texts that it needs."""
    if (test_install := report.test_install) is None:
        return test, []
    test_install = replace(
        test_install,
        has_failed=test.outcome is not MergeTestOutcome.PASSED,
        pins=tuple(
            clean_record(pin, str) for pin in test_install.pins[:MAX_SIBLINGS_PER_RESULT] if pin.repo in caller.sees
        ),
        changes=tuple(clean_record(change, str) for change in test_install.changes[:MAX_PACKAGE_CHANGES]),
        stale_files=tuple(clean_record(path, str) for path in test_install.stale_files[:MAX_STALE_FILES]),
    )
    if report.tried_locks == LockPatches():
        return replace(test, test_install=test_install), []
    text = calls.build_text(json.dumps(to_plain(report.tried_locks)), pull)
    agent = "" if caller.for_terminal else caller.holder.agent
    return replace(test, test_install=test_install, tried_locks=text.id, remote_agent=agent), [text]


def read_tried_locks(pull: IssueId, caller: Caller) -> LockPatches:
    """Return the lock files of the last test install of ``pull``, if the runner of ``caller`` may install from them."""
    test = next((test for test in reversed(list_finished_tests(pull, caller.state)) if test.test_install), None)
    if test is None or test.tried_locks is None:
        return LockPatches()
    # A lock file says which code is installed, so one token must not choose it for another's machine.
    if test.remote_agent and (caller.for_terminal or test.remote_agent != caller.holder.agent):
        return LockPatches()
    text = caller.ports.history.get_text(test.tried_locks)
    return from_plain(LockPatches, json.loads(text)) if text else LockPatches()
