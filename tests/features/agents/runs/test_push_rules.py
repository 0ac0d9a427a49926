"""What becomes of a push whose attempt fails or disappears afterwards."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import ItemKind, ItemState, Relation
from bot.features.agents.runs.facts import EndCalled
from bot.features.agents.runs.push_facts import PushAbandoned, PushCalled, PushedWorkFound
from bot.features.agents.runs.push_rules import decide_push, find_pull_for_pending_push
from bot.features.agents.runs.rules import decide_runner_call
from bot.features.agents.runs.shared_run_facts import MemberChanged
from bot.record.clients import AgentAttemptEnding as Ending
from bot.state.feature_tables.accounts import get_profile_account
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.bookings import Usage
from bot.state.feature_tables.claims import CLAIMS, Claim
from bot.state.feature_tables.pending_pushes import PENDING_PUSHES, PendingPush
from bot.state.feature_tables.pull_tests import UNDELIVERED_RESULTS, CommitResult, find_commit_result
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS, PushedCommit
from bot.state.feature_tables.repair_causes import list_open_repair_requests
from bot.state.feature_tables.repairs import REPAIRS
from bot.state.feature_tables.shared_runs import SharedRunMember
from tests.features.agents.runs.booking_harness import (
    LASTING,
    PROFILE,
    RUNNER,
    SLOT,
    TOKEN,
    add_pull_to_repair,
    book,
    build_account_row,
    build_running_state,
)
from tests.state.harness import (
    DOCS_ISSUE,
    ISSUE,
    NOW,
    OTHER_ISSUE,
    PULL,
    add_link,
    add_rows,
    apply_facts,
    build_situation,
    change_item,
)

RESULT = CommitResult("head", "base", PROFILE)
ANNOUNCEMENT = PushCalled(ISSUE, PROFILE, TOKEN, PushedCommit(ISSUE, "head"), RESULT)
FOUND = PushedWorkFound(ISSUE, TOKEN, PULL, "", has_commit=True)
VANISHED = EndCalled(ISSUE, PROFILE, TOKEN, Ending.VANISHED)
NEXT_ATTEMPT = build_account_row(profile="other", running=(book(token=11),))


def decide(state, *calls):
    for call in calls:
        rule = decide_runner_call if isinstance(call, EndCalled) else decide_push
        state = apply_facts(state, rule(call, build_situation(state)).facts)
    return state


@pytest.mark.parametrize(
    ("change", "is_noted"),
    [({}, True), ({"token": 11}, False), ({"profile": "other"}, False), ({"item": OTHER_ISSUE}, False)],
)
def test_only_the_running_attempt_of_an_issue_announces_its_push(change, is_noted):
    state = decide(build_running_state(), replace(ANNOUNCEMENT, **change))
    assert bool(PENDING_PUSHES.of(state)) == bool(UNDELIVERED_RESULTS.of(state)) == is_noted


@pytest.mark.parametrize(
    ("announced_by", "is_repair", "ending", "recorded", "is_pending"),
    [
        (TOKEN, False, "pull-request", "pull-request", False),
        (TOKEN, False, "stopped", "stopped", True),
        (TOKEN, False, "vanished", "push-failed", True),
        (9, False, "vanished", "vanished", True),
        (None, False, "vanished", "vanished", True),
        (None, False, "push-failed", "push-failed", True),
        (None, False, "bug-after-work", "bug-after-work", True),
        (None, True, "push-failed", "push-failed", False),
        (None, False, "crashed", "crashed", False),
    ],
)
def test_push_stays_pending_while_its_work_may_be_on_github(announced_by, is_repair, ending, recorded, is_pending):
    rows = [(PENDING_PUSHES, ISSUE, PendingPush(PROFILE, RUNNER, announced_by))] if announced_by else []
    state = add_rows(build_running_state(book(is_repair=is_repair)), *rows)

    state = decide(state, replace(VANISHED, ending=Ending(ending), pull=PULL))

    assert (AGENT_RUNS.of(state)[ISSUE].attempts[0].ending, ISSUE in PENDING_PUSHES.of(state)) == (recorded, is_pending)


@pytest.mark.parametrize("has_commit", [True, False])
def test_work_that_is_found_counts_as_a_success_and_has_its_proof_only_with_its_commit(has_commit):
    found = replace(FOUND, has_commit=has_commit)

    state = decide(build_running_state(), ANNOUNCEMENT, VANISHED, found, found)

    run = AGENT_RUNS.of(state)[ISSUE]
    account = get_profile_account(PROFILE, state)
    assert (run.attempts[0].ending, run.pull, run.used, run.total) == ("pull-request", PULL, Usage(1), Usage(1))
    assert (account.today, account.opened, account.backoffs) == (Usage(1), 1, ())
    assert PUSHED_COMMITS.of(state).get(ISSUE) == ((PushedCommit(PULL, "head"),) if has_commit else None)
    assert find_commit_result(PULL, "head", state) == RESULT


@pytest.mark.parametrize(("token", "rows"), [(11, ()), (TOKEN, (NEXT_ATTEMPT,))])
def test_found_work_completes_no_other_push_and_none_while_an_attempt_runs(token, rows):
    state = add_rows(decide(build_running_state(), ANNOUNCEMENT, VANISHED), *rows)
    assert not decide_push(replace(FOUND, token=token), build_situation(state)).facts


@pytest.mark.parametrize(("rows", "pull"), [((), PULL), ((NEXT_ATTEMPT,), None)])
def test_pull_request_of_a_pending_repair_is_looked_at_only_while_no_attempt_runs(rows, pull):
    push = PendingPush(PROFILE, RUNNER, TOKEN, repaired_pull=PULL)
    state = add_rows(decide(build_running_state(), VANISHED), (PENDING_PUSHES, ISSUE, push), *rows)
    assert find_pull_for_pending_push(ISSUE, state) == pull


@pytest.mark.parametrize(
    ("issue_state", "rows", "is_kept"), [("open", (), True), ("closed", (NEXT_ATTEMPT,), True), ("closed", (), False)]
)
def test_push_is_forgotten_only_once_its_issue_and_all_attempts_have_ended(issue_state, rows, is_kept):
    state = add_rows(decide(build_running_state(), ANNOUNCEMENT, VANISHED), *rows)
    state = decide(change_item(state, ISSUE, state=ItemState(issue_state)), PushAbandoned(ISSUE))
    assert (ISSUE in PENDING_PUSHES.of(state)) == (ISSUE in UNDELIVERED_RESULTS.of(state)) == is_kept


@pytest.mark.parametrize(("closer", "pull"), [(PULL, PULL), (DOCS_ISSUE, None)])
def test_pending_push_is_looked_for_only_in_a_pull_request_of_its_own_repository(closer, pull):
    state = change_item(decide(build_running_state(), ANNOUNCEMENT, VANISHED), closer, kind=ItemKind.PULL_REQUEST)
    assert find_pull_for_pending_push(ISSUE, add_link(state, closer, Relation.CLOSES, ISSUE)) == pull


@pytest.mark.parametrize("broke_off", [True, False])
def test_repair_that_is_found_uses_a_turn_and_answers_its_request_only_if_it_was_finished(broke_off):
    state = add_pull_to_repair(build_running_state(book(is_repair=True)))
    handed = replace(REPAIRS.of(state)[PULL], handed=("asked",))
    state = add_rows(state, (REPAIRS, PULL, handed), (CLAIMS, ISSUE, Claim(SLOT, TOKEN, LASTING, NOW, pull=PULL)))
    announcement = replace(ANNOUNCEMENT, pushed=PushedCommit(ISSUE, "head", is_repair=True, broke_off=broke_off))

    state = decide(state, announcement, VANISHED, FOUND)

    run = AGENT_RUNS.of(state)[ISSUE]
    assert (run.used, run.attempts[0].broke_off) == (Usage(repairs=1), broke_off)
    assert bool(list_open_repair_requests(PULL, state)) is broke_off


def test_attempt_that_has_counted_already_does_not_count_again_when_its_work_is_found():
    state = decide(build_running_state(), ANNOUNCEMENT, replace(VANISHED, ending=Ending.CRASHED), FOUND)
    assert AGENT_RUNS.of(state)[ISSUE].used == get_profile_account(PROFILE, state).today == Usage(1)


@pytest.mark.parametrize("needs", [(), (DOCS_ISSUE,)])
def test_found_work_that_builds_on_other_work_of_its_plan_is_tested_again(needs):
    push = PendingPush(PROFILE, RUNNER, TOKEN, member=SharedRunMember(OTHER_ISSUE, TOKEN, needs))
    state = add_rows(decide(build_running_state(), VANISHED), (PENDING_PUSHES, ISSUE, push))
    facts = decide_push(FOUND, build_situation(state)).facts
    assert next(fact for fact in facts if isinstance(fact, MemberChanged)).member.needs_retest is bool(needs)
