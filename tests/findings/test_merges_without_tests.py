"""What a merge says before and after it, where an agent has worked in a repository without a test command."""

import pytest

from bot.features.pulls.merging.request.arguments import ListMerge, RequestMerge, ShownPull
from bot.lab.sandbox import acts
from bot.record.proof import CommitProof, FileCheck
from tests.features.agents.runs.head_tests.harness import take_job
from tests.features.agents.runs.run_harness import WAZAA
from tests.findings.harness import Night

pytestmark = pytest.mark.slow
DOCUMENTS = FileCheck(1, changes_only_documents=True)
NO_TEST_NEEDED = "Only documents and data change, which need no test."
ONLY_FILE_CHECK = "Without a test command, ecos only checks that the changed files still parse."


def push_without_tests(files):
    night = Night()
    night.push(CommitProof(files=files), tests=())
    take_job(night, has_tests=False)
    return night


def merge_and_read_test_step(night):
    (row,) = night.ask(ListMerge(night.plan)).pulls
    night.ask(RequestMerge(night.plan, (ShownPull(row.item, row.head, row.base, row.tester),)))
    night.wait(180_000)
    (requested,) = night.ask(ListMerge(night.plan)).request
    assert requested.stage == "merged"
    return requested.steps[0].words


@pytest.mark.parametrize(
    ("files", "announcement", "result"),
    [
        (DOCUMENTS, NO_TEST_NEEDED, "none needed for documents, files checked"),
        (FileCheck(1), ONLY_FILE_CHECK, "no test command, files checked"),
        (FileCheck(unchecked=("a.py",), unchecked_count=1), ONLY_FILE_CHECK, "no test command, not all files checked"),
    ],
)
def test_merge_reports_the_check_of_the_push_if_nothing_has_moved(files, announcement, result):
    night = push_without_tests(files)

    assert night.ask(ListMerge(night.plan)).pulls[0].test == announcement
    assert night.read_review().pull_requests[0].merge_test == announcement
    assert merge_and_read_test_step(night) == result


def test_later_push_that_no_runner_has_seen_counts_neither_as_documents_nor_as_checked():
    night = push_without_tests(DOCUMENTS)
    night.act(acts.Push("anna", WAZAA, night.get_item_id(night.pull).number, {"more.py": "pass"}))
    night.wait(4_000)

    assert night.ask(ListMerge(night.plan)).pulls[0].test == ONLY_FILE_CHECK
    assert merge_and_read_test_step(night) == "no test command, not all files checked"
