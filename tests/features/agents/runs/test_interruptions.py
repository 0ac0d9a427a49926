"""What stops a running attempt, so that it spends and pushes no more."""

from copy import replace

import pytest

from bot.basics.vocabulary import ItemKind, ItemState, Relation
from bot.features.agents.runs.service.interruptions import (
    explain_publishing_delay,
    find_interruption,
    find_stop_for_pending_merge,
)
from bot.features.agents.runs.service.issue_text import IssueChangeDetector, _describe_change, hash_issue_text
from bot.features.agents.runs.service.starting import AttemptStarter
from bot.github.objects import FetchedItem
from bot.lab.sandbox import acts
from bot.orchestrator.runtime.freshness import StalenessSummary
from bot.record.clients import AgentAttemptEnding as Ending
from bot.record.snapshots import Marks
from bot.state.feature_tables.accounts import ProfilePause
from bot.state.feature_tables.approvals import APPROVALS, EDITS, AgentWorkApproval, DescriptionEdit
from bot.state.feature_tables.attempts import AGENT_RUNS, InterventionReason, Run
from bot.state.feature_tables.claims import CLAIMS, Claim
from bot.state.feature_tables.holds import QUESTIONS, AgentQuestion
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeRequest, RequestedPull
from bot.state.feature_tables.removed_work import REMOVED_WORK, RemovedWork
from bot.state.feature_tables.run_requests import RUN_REQUESTS, RunRequest
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, SharedRunMember
from bot.state.feature_tables.standing_back import RIVAL, SINGLE_ROW_KEY, RivalInstallation
from bot.text.skills import hash_label_as_skill
from tests.api.caller_harness import AccessHarness, RecordingCalls, build_agent_rows
from tests.features.agents.runs.booking_harness import (
    LASTING,
    SLOT,
    book,
    build_account_row,
    build_run_row,
    build_running_state,
)
from tests.features.agents.runs.run_harness import NUMBER, WAZAA, RunHarness
from tests.state.harness import (
    ANNA,
    API,
    API_NAME,
    BOB,
    ISSUE,
    NOW,
    OTHER_ISSUE,
    PULL,
    WEB_ISSUE,
    WEB_NAME,
    add_link,
    add_rows,
    change_item,
)

pytestmark = pytest.mark.anyio
REQUESTED = (RUN_REQUESTS, ISSUE, RunRequest(ANNA))
EDITED = (EDITS, ISSUE, (DescriptionEdit(NOW),))


async def build_runner(rows, links=(), **issue):
    state = change_item(add_rows(build_running_state(), *build_agent_rows(), *rows), ISSUE, **issue)
    for link in links:
        state = add_link(state, *link)
    return await AccessHarness(state, {(ANNA, API): "triage", (BOB, API): "read"}).build_caller()


@pytest.mark.parametrize(
    ("rows", "issue", "message"),
    [
        ([], {}, None),
        ([], {"state": ItemState.CLOSED}, "the issue is closed or gone"),
        (build_agent_rows(user=BOB), {}, "the issue is closed or gone"),
        ([build_run_row(need=InterventionReason.STOPPED)], {}, "a person stopped it"),
        ([(CLAIMS, ISSUE, Claim(SLOT, 11, LASTING, NOW))], {}, "its claim has ended"),
        ([build_account_row(pause=ProfilePause())], {}, "the profile is paused"),
        ([(RIVAL, SINGLE_ROW_KEY, RivalInstallation(ISSUE, 0))], {}, "another installation of ecos goes on"),
        ([build_account_row(pause=ProfilePause(Ending.QUOTA, NOW + 1))], {}, None),
    ],
)
async def test_attempt_is_stopped_once_its_work_is_no_longer_wanted(rows, issue, message):
    assert find_interruption(await build_runner(rows, **issue), book()) == (message and (Ending.STOPPED, message))


@pytest.mark.parametrize(
    ("rows", "author", "given_digest", "is_stopped"),
    [
        ([REQUESTED], BOB, "", False),
        ([], ANNA, "", True),
        ([REQUESTED, EDITED], ANNA, "", False),
        ([REQUESTED, EDITED], BOB, "", True),
        ([REQUESTED, EDITED, (APPROVALS, ISSUE, AgentWorkApproval(ANNA, NOW))], BOB, "", False),
        ([REQUESTED, EDITED], ANNA, "of an earlier text", True),
    ],
)
async def test_attempt_is_stopped_without_its_label_after_an_outsiders_edit_and_before_an_outdated_push(
    rows, author, given_digest, is_stopped
):
    caller = await build_runner(rows, author=author)
    stop = await IssueChangeDetector().find_stop_for_change(caller, book(), given_digest)
    assert (stop and stop[0]) == (Ending.STOPPED if is_stopped else None)


@pytest.mark.parametrize(
    ("rows", "links", "ending"),
    [
        ([(QUESTIONS, ISSUE, (AgentQuestion(SLOT, NOW, "question"),))], [], Ending.ASKED),
        ([(QUESTIONS, ISSUE, (AgentQuestion(SLOT, NOW, "question", settled=True),))], [], None),
        ([], [(ISSUE, Relation.DEPENDS_ON, OTHER_ISSUE)], Ending.BLOCKED),
        (
            [(AGENT_RUNS, OTHER_ISSUE, Run(NOW, need=InterventionReason.STOPPED))],
            [(ISSUE, Relation.PART_OF, OTHER_ISSUE)],
            Ending.STOPPED,
        ),
    ],
)
async def test_attempt_ends_at_a_question_a_new_blocker_or_the_stop_of_its_plan(rows, links, ending):
    interruption = find_interruption(await build_runner(rows, links), book())
    assert (interruption and interruption[0]) == ending


@pytest.mark.parametrize(
    ("to_merge", "staleness", "is_stopped", "is_delayed"),
    [
        (OTHER_ISSUE, None, False, False),
        (PULL, None, True, True),
        (OTHER_ISSUE, StalenessSummary("behind"), False, True),
        (OTHER_ISSUE, StalenessSummary("behind", is_lasting=True), False, False),
    ],
)
async def test_nothing_is_pushed_while_a_merge_waits_or_ecos_catches_up(to_merge, staleness, is_stopped, is_delayed):
    request = MergeRequest(ANNA, NOW, (RequestedPull(to_merge, "head", "main"),))
    caller = await build_runner([(MERGE_REQUESTS, to_merge, request)], [(PULL, Relation.CLOSES, ISSUE)])

    assert bool(find_stop_for_pending_merge(caller, book())) is is_stopped
    assert bool(explain_publishing_delay(caller, book(), staleness)) is is_delayed


@pytest.mark.parametrize(
    ("change", "word"),
    [
        ({"body": "- [x] One\r\n<!-- unseen -->"}, None),
        ({"body": "- [ ] Two"}, "edited"),
        ({"title": "Other"}, "edited"),
        ({"marks": Marks()}, "label"),
        ({"state": ItemState.CLOSED}, "closed"),
    ],
)
def test_issue_that_github_shows_as_edited_unlabelled_or_closed_gets_no_push(change, word):
    marks = Marks(labels=(hash_label_as_skill("ready"),))
    issue = FetchedItem(API_NAME, 1, ItemKind.ISSUE, ItemState.OPEN, "Title", "- [ ] One", ANNA, 0, 0, marks=marks)
    description = _describe_change(replace(issue, **change), "ready", hash_issue_text(issue.title, issue.body))
    assert word in description if word else description is None


async def test_attempt_is_stopped_once_the_pull_request_of_its_plan_is_closed():
    members = {
        ISSUE: SharedRunMember(WEB_ISSUE, 1),
        OTHER_ISSUE: SharedRunMember(WEB_ISSUE, 2, pull=PULL, branch="plan"),
    }
    rows = ((SHARED_RUN_MEMBERS, *member) for member in members.items())
    state = change_item(add_rows(build_running_state(), *build_agent_rows(), *rows), PULL, state=ItemState.CLOSED)
    interruption = find_interruption(await AccessHarness(state).build_caller(), book())
    assert interruption == (Ending.STOPPED, "the pull request of its plan was closed")


async def test_attempt_is_stopped_once_its_issue_is_on_hold():
    caller = await build_runner([(REMOVED_WORK, ISSUE, RemovedWork(PULL))])
    assert find_interruption(caller, book()) == (Ending.STOPPED, "the issue is on hold")


def test_heartbeat_stops_an_attempt_whose_issue_somebody_elses_pull_request_closes():
    harness = RunHarness()
    job = harness.job()
    harness.act(acts.OpenPull("anna", WAZAA, "Fix", f"Closes #{job.number}", NUMBER, {"a.py": "1"}))
    harness.settle()
    assert harness.beat(job).stop is Ending.STOPPED


@pytest.mark.parametrize(
    "rows", [build_agent_rows(WEB_NAME), [(RIVAL, SINGLE_ROW_KEY, RivalInstallation(ISSUE, 0))]], ids=["right", "rival"]
)
async def test_attempt_is_ended_and_not_resumed_if_it_could_not_start_now(rows):
    caller = replace(await build_runner([REQUESTED, *rows]), holder=SLOT)
    calls = RecordingCalls(caller.state)

    assert await AttemptStarter(calls, None)._resume_attempt(caller, None) is None
    assert [call.ending for call in calls.submitted] == [Ending.VANISHED]
