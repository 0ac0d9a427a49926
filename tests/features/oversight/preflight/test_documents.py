"""The approval of a copy or a script misses no tests where its look has found that only documents change."""

from copy import replace

import pytest

from bot.basics.vocabulary import Language
from bot.features.oversight.preflight.in_draft.texts import render_preflight
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.plain import to_plain
from bot.record.previews import CopyState
from bot.runner_api.jobs import MACHINE_PROFILE, OfferedProfile, ReportJob, TakeJob
from bot.runner_api.preflight.jobs import MachineReport
from bot.runner_api.preflight.report import (
    BaseTest,
    CommandOutcome,
    CommandResult,
    Preflight,
    PreflightObstacle,
    PreflightRequest,
    Problem,
)
from tests.features.agents.batches.harness import COPY, LOOK, LookHarness, sight_change, sight_copy
from tests.features.agents.runs.run_harness import PROFILE
from tests.runner_calls import EVERYBODY

NAMES = ("gerivdb/shop-0", "gerivdb/shop-1")
OWN_FAILURE = CommandResult("make", is_set_up=False, outcome=CommandOutcome.CHECKS_NOTHING)
FAILED_PROPOSAL = replace(OWN_FAILURE, is_unproven=True)


def propose(command):
    """Return a harness whose proposal changes only documents in the first of ``NAMES``, and code in the second."""
    change = sight_copy(CopyState.BEHIND, "+a") if command == COPY else sight_change("+a")
    harness = LookHarness({"shop-0": replace(change, changes_only_documents=True), "shop-1": change})
    harness.tell(command)
    return harness


def check_without_commands(harness):
    request = PreflightRequest(harness.plan)
    harness.run(harness.request(OPERATOR_GRANT, request))
    job = harness.ask(
        TakeJob(
            runner="up", profiles=(OfferedProfile(name=MACHINE_PROFILE, works_for=EVERYBODY, kinds=("preflight",)),)
        )
    ).job
    report = MachineReport(findings=tuple(PreflightObstacle(Problem.NO_TESTS, name) for name in NAMES))
    harness.ask(ReportJob(lease=job.lease, result=to_plain(report), is_last=True))
    harness.settle()
    return harness.run(harness.request(OPERATOR_GRANT, request))


def list_untested(preflight):
    return tuple(row.subject for row in preflight.findings if row.problem is Problem.NO_TESTS)


@pytest.mark.slow
@pytest.mark.parametrize("command", [COPY, LOOK])
def test_approval_warns_of_a_missing_test_command_only_where_code_changes(command):
    preflight = check_without_commands(propose(command))

    assert list_untested(preflight) == NAMES[1:]
    comment = render_preflight(preflight, Language.ENGLISH)
    assert [f"`{name}` has no test command" in comment for name in NAMES] == [False, True]


@pytest.mark.slow
@pytest.mark.parametrize(("command", "old", "new"), [(COPY, "hooks/pre-commit", "run.py"), (LOOK, PROFILE, "other")])
def test_approval_warns_again_once_the_proposal_has_another_source_or_script(command, old, new):
    harness = propose(command)

    harness.edit_proposal(old, new)

    assert list_untested(check_without_commands(harness)) == NAMES


@pytest.mark.parametrize(
    ("fields", "has_problem"),
    [
        ({"outcome": "no-test"}, False),
        ({"outcome": "failed", "commands": (FAILED_PROPOSAL,), "fails_only_proposals": True}, False),
        ({"outcome": "failed", "commands": (FAILED_PROPOSAL,), "can_be_compared": True}, False),
        ({"outcome": "failed", "commands": (FAILED_PROPOSAL, OWN_FAILURE), "can_be_compared": True}, True),
        ({"outcome": "failed", "commands": (OWN_FAILURE,)}, True),
        ({"outcome": "not-run"}, True),
    ],
)
def test_base_is_a_problem_for_documents_only_if_they_would_wait_or_be_not_checked(fields, has_problem):
    tests = tuple(BaseTest("kilo", name, "main", **fields) for name in NAMES)

    preflight = Preflight(NAMES, base_tests=tests).limit_to_documents(NAMES[:1])

    assert [test.has_problem for test in preflight.base_tests] == [has_problem, True]
