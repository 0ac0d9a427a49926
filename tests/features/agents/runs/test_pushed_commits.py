"""What a runner reports about a commit reaches the record from which verdicts and warnings are made."""

from types import SimpleNamespace

import pytest

from bot.features.agents.runs.service.commit_results import build_commit_result
from bot.features.agents.runs.service.pushed_commits import build_pushed_commit, list_commits_to_judge
from bot.record.codec import encode_document
from bot.record.proof import (
    MAX_PROOF_TEXT_CHARS,
    MAX_TEST_OUTPUT_CHARS,
    CommitProof,
    EarlierTestsCheck,
    EarlierTestsOutcome,
    SuiteCounts,
    UnpublishedChange,
    UnpublishedReason,
    clean_proof,
)
from bot.runner_api.pins import PassedTests, SiblingCommit
from bot.runner_api.runs import PushedWork
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS, PushedCommit
from bot.state.feature_tables.removed_work import REMOVED_WORK, RemovedWork
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, SharedRunMember
from tests.api.caller_harness import AccessHarness, RecordingCalls, build_agent_rows
from tests.features.agents.runs.booking_harness import TOKEN, add_pull_to_repair, book
from tests.state.harness import ISSUE, OTHER_ISSUE, PULL, WEB, WEB_ISSUE, build_state

pytestmark = pytest.mark.anyio
FLAGS = (
    "is_repair",
    "broke_off",
    "fails_earlier_tests",
    "ignores_failures",
    "has_uncovered_folders",
    "lacks_work",
    "starts_over",
    "repairs_whole_pull",
)
REMOVED = (REMOVED_WORK, ISSUE, RemovedWork(PULL))
JOINED = [(SHARED_RUN_MEMBERS, issue, SharedRunMember(WEB_ISSUE, TOKEN, pull=PULL)) for issue in (ISSUE, OTHER_ISSUE)]


def prove(outcome="pass", **fields):
    return CommitProof(EarlierTestsCheck(EarlierTestsOutcome(outcome), **fields))


async def build_caller(*rows):
    state = add_pull_to_repair(build_state(*build_agent_rows(), *rows))
    return await AccessHarness(state, texts={"failing": encode_document(prove("fail")).decode()}).build_caller()


async def deliver(proof=None, rows=(), *, is_repair=False, broke_off=False):
    work = PushedWork(branch="work", commit="head", proof=proof)
    caller = await build_caller(*rows)
    return build_pushed_commit(
        RecordingCalls(), caller, book(is_repair=is_repair), work, pull=PULL, broke_off=broke_off
    )[0]


@pytest.mark.parametrize(
    ("report", "flags"),
    [
        ({"proof": prove(after=SuiteCounts(3))}, []),
        ({"broke_off": True}, ["broke_off"]),
        ({"proof": prove("fail")}, ["fails_earlier_tests"]),
        ({"proof": prove(ignored_failures=("test_a",))}, ["ignores_failures"]),
        ({"proof": prove(after=SuiteCounts(3, failed=1))}, ["ignores_failures"]),
        ({"proof": CommitProof(uncovered_folders=("web",))}, ["has_uncovered_folders"]),
        ({"proof": CommitProof(unpublished=(UnpublishedChange("a", UnpublishedReason.STASHED),))}, ["lacks_work"]),
        ({"proof": CommitProof(unpublished=(UnpublishedChange("a", UnpublishedReason.BY_PRODUCT),))}, []),
        ({"rows": [REMOVED]}, ["starts_over"]),
        ({"rows": [REMOVED], "is_repair": True}, ["is_repair"]),
        ({"rows": JOINED}, []),
        ({"rows": JOINED, "is_repair": True}, ["is_repair", "repairs_whole_pull"]),
    ],
)
async def test_pushed_commit_has_each_doubt_about_its_own_commit(report, flags):
    delivery = await deliver(**report)
    assert [flag for flag in FLAGS if getattr(delivery, flag)] == flags


async def test_pushed_commit_names_only_known_commits_as_restored():
    rows = [(PUSHED_COMMITS, ISSUE, (PushedCommit(PULL, "known"),))]
    assert (await deliver(prove(restored_commits=("known", "any words")), rows)).restored_commits == ("known",)


async def test_repair_is_told_of_the_commit_with_which_another_issue_has_weakened_the_tests():
    weakening = PushedCommit(PULL, "weakening", proof="failing", fails_earlier_tests=True)
    caller = await build_caller((PUSHED_COMMITS, OTHER_ISSUE, (weakening,)))
    commits = list_commits_to_judge(SimpleNamespace(pull_request=PULL.number), ISSUE, caller)
    assert "weakening" in [judged.commit for judged in commits]


async def test_result_of_a_commit_keeps_all_that_makes_a_merge_test_it_again():
    passed = PassedTests(
        commit="head",
        base="base",
        siblings=(SiblingCommit(WEB, "web"),),
        only_in_workspace=True,
        has_old_failures=True,
        unchecked_commands=("lint",),
        commands_digest="digest",
        has_wrapper=True,
    )

    result, _ = build_commit_result(RecordingCalls(), await build_caller(), ISSUE, passed)

    assert (result.commit, result.base, result.siblings) == ("head", "base", ((WEB, "web"),))
    assert (result.commands_digest, [command.words for command in result.unchecked_commands]) == ("digest", ["lint"])
    assert all((result.only_in_workspace, result.has_old_failures, result.has_wrapper, result.is_remote))


def test_secret_in_a_proof_is_masked_before_a_cut_can_halve_it():
    proof = CommitProof(
        test_output="SECRET" + "." * (MAX_TEST_OUTPUT_CHARS - 3),
        uncovered_folders=("." * (MAX_PROOF_TEXT_CHARS - 4) + "SECRET",),
    )

    cleaned = clean_proof(proof, lambda text: text.replace("SECRET", "*"))

    assert (cleaned.test_output.strip("."), cleaned.uncovered_folders[0].strip(".")) == ("*", "*")
