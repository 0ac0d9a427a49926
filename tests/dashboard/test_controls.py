"""Each kind of need and of next step has its control on the page, but only for a viewer with the access to use it."""

import re
from collections.abc import Callable
from copy import replace
from dataclasses import dataclass
from types import SimpleNamespace

import pytest

from bot.basics.vocabulary import DraftId, IssueId
from bot.dashboard import cache, signals
from bot.dashboard.pages import home
from bot.features.agents.runs.bookings import limits
from bot.features.agents.runs.turn import Turn, TurnCause
from bot.features.oversight.awareness.needs import Entry, NeedKind
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.next_step.step import MergeProspect, NextStep, StepKind
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.record.policy import AgentRules
from bot.runner_api import agent_tools as tools
from tests.dashboard.visitor import URL, Visitor, parse_form_fields
from tests.features.agents.claims.harness import AgentHarness
from tests.features.agents.runs.consent.harness import LaptopHarness
from tests.features.agents.runs.run_harness import CHORE, POLICY, PROFILE, WAZAA, RunHarness

pytestmark = pytest.mark.slow

OWNER, READER = "anna", "rita"
COMMAND_PATTERN = re.compile(r"<code>/?ecos ")


def stop_run(harness: RunHarness) -> None:
    job = harness.job()
    harness.comment_and_settle(OWNER, harness.issue, "/ecos stop")
    harness.end(job, AgentAttemptEnding.STOPPED)


def pause_profile(harness: RunHarness) -> None:
    harness.end(harness.job(), AgentAttemptEnding.CRASHED)
    Visitor(harness, OWNER).post("/actions/pause", profile=PROFILE)


def label_manual_task(harness: RunHarness) -> None:
    harness.act_and_settle(acts.AddLabel, OWNER, CHORE, "manual-step")


def ask_for_draft(harness: RunHarness) -> None:
    harness.comment_and_settle(OWNER, CHORE, "Part of #29")
    harness.comment_and_settle(OWNER, "WAZAA#29", "/ecos docs --summary")


def ask_as_colleague(harness: LaptopHarness) -> None:
    harness.open_issue("sam", labelled_by="sam")
    harness.stay_connected()


@dataclass(frozen=True)
class Case:
    """What a page must show for one kind of need or step."""

    control: str | None
    """A part of the control's HTML. It is None if the remedy is in a file, on GitHub or on the runner's machine."""
    is_for_readers: bool = False
    """Whether the control only leads to a page that a reader may read too."""
    arrange: Callable[[RunHarness], None] | None = None
    """Brings the need about. Without it, the page gets a made-up entry, whose sentence advises a command."""
    cause: TurnCause | None = None
    build_harness: Callable[[], RunHarness] = RunHarness


NEED_CASES = {
    NeedKind.STANDS_BACK: Case(None),
    NeedKind.OUT_OF_REACH: Case(None),
    NeedKind.BRANCH_RED: Case('href="/revert/'),
    NeedKind.BRANCH_UNTESTED: Case('href="/revert/'),
    NeedKind.HALF_MERGED: Case('href="/review/', is_for_readers=True),
    NeedKind.PAUSED: Case('action="/actions/resume"', arrange=pause_profile),
    NeedKind.GATEWAY_DOWN: Case(None),
    NeedKind.STOPPED: Case('action="/actions/release"', arrange=stop_run),
    NeedKind.MANUAL_STEP: Case(">Close it on GitHub<", arrange=label_manual_task),
    NeedKind.STALLED: Case('action="/actions/split"', cause=TurnCause.UNSPLIT),
    NeedKind.REQUEST: Case('action="/actions/allow"', arrange=ask_as_colleague, build_harness=LaptopHarness),
    NeedKind.REPAIR: Case(None),
    NeedKind.PIN: Case('href="/review/', is_for_readers=True),
    NeedKind.REVIEW: Case('href="/review/', is_for_readers=True, arrange=lambda _: None),
    NeedKind.PROPOSAL: Case('href="/drafts/', arrange=ask_for_draft),
    NeedKind.RECURRING_CHANGE: Case('action="/actions/end-recurring-change"'),
    NeedKind.ROLL_UP_REFUSED: Case(None),
}
STALL_CONTROLS = {
    TurnCause.WORKFLOWS: 'href="/review/',
    TurnCause.UNVOUCHED: '/approve"',
    TurnCause.NO_LABEL: 'action="/actions/run"',
    TurnCause.PAUSED: 'action="/actions/resume"',
    TurnCause.OPEN_PULL_REQUESTS: 'action="/actions/set-limit"',
    TurnCause.BASE: 'href="/preflight"',
    TurnCause.WORK_REMOVED: 'href="/drop/',
    TurnCause.CYCLE: '#links"',
}
STEP_CASES = {
    StepKind.APPROVE: Case('href="/drafts/', cause=TurnCause.PROPOSAL),
    StepKind.UNBLOCK: Case('#needs"', cause=TurnCause.QUESTION),
    StepKind.REPAIR: Case('href="/review/'),
    StepKind.FIX: Case('href="/review/', is_for_readers=True),
    StepKind.MERGE: Case('href="/review/', is_for_readers=True),
    StepKind.CLOSE: Case('href="/merge/'),
    StepKind.WAIT: Case('href="/runs"', is_for_readers=True, cause=TurnCause.QUEUED),
    StepKind.NONE: Case(None),
}


def read_needs(harness: AgentHarness, login: str) -> str:
    """Return the HTML of the home page up to the heading that follows "Needs you"."""
    before, _, after = Visitor(harness, login).html("/").partition('<h2 id="needs">')
    return after.partition("<h2")[0] if after else before


def show_only(entry: Entry, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(home, "collect_needs", lambda *_: [entry])


def assert_control(case: Case, owners_html: str, readers_html: str) -> None:
    assert case.control is not None
    assert case.control in owners_html
    assert not COMMAND_PATTERN.search(owners_html)
    assert (case.control in readers_html) is case.is_for_readers
    assert "<form" not in readers_html


@pytest.mark.parametrize("kind", NeedKind)
def test_need_has_its_control_only_for_a_viewer_with_access(kind: NeedKind, monkeypatch: pytest.MonkeyPatch) -> None:
    case = NEED_CASES[kind]
    harness = case.build_harness()
    if case.arrange:
        case.arrange(harness)
    else:
        item = harness.get_item_id(harness.issue)
        turns = (Turn(item, case.cause),) if case.cause else ()
        show_only(Entry("key", kind, item, turns=turns), monkeypatch)
        for module in (home, signals):
            monkeypatch.setattr(module, "describe_entry", lambda *_, **__: "It waits.\nFix: `ecos fix`")

    owners_html = read_needs(harness, OWNER)

    if case.control is None:
        assert COMMAND_PATTERN.search(owners_html)
    else:
        assert_control(case, owners_html, read_needs(harness, READER))


@pytest.mark.parametrize("cause", STALL_CONTROLS)
def test_stall_has_a_control_in_place_of_its_command(cause: TurnCause, monkeypatch: pytest.MonkeyPatch) -> None:
    harness = RunHarness()
    item = harness.get_item_id(harness.issue)
    show_only(Entry("key", NeedKind.STALLED, item, turns=(Turn(item, cause, profile=PROFILE),)), monkeypatch)

    assert_control(Case(STALL_CONTROLS[cause]), read_needs(harness, OWNER), read_needs(harness, READER))


@pytest.mark.parametrize("kind", StepKind)
def test_next_step_has_its_button_only_for_a_viewer_with_access(
    kind: StepKind, monkeypatch: pytest.MonkeyPatch
) -> None:
    case = STEP_CASES[kind]
    harness = RunHarness()
    harness.comment_and_settle(OWNER, harness.plan, "/ecos track")
    harness.job()

    def find_step(_: StepFinder, item: IssueId) -> NextStep:
        turns = (Turn(item, case.cause),) if case.cause else ()
        return NextStep(kind=kind, item=item, scope=item, merge=MergeProspect(), turns=turns, proposal=DraftId("d"))

    def read_stage_card(login: str) -> str:
        page = Visitor(harness, login).html(f"/masters/gerivdb/{harness.plan.replace('#', '/')}")
        return page.split('class="card plan-stage"')[1].partition("</section>")[0]

    monkeypatch.setattr(StepFinder, "find_step", find_step)

    if case.control is None:
        assert 'class="button' not in read_stage_card(OWNER)
    else:
        assert_control(case, read_stage_card(OWNER), read_stage_card(READER))


def test_issue_that_agents_gave_up_is_released_by_its_button_which_returns_to_the_list() -> None:
    harness = AgentHarness(replace(POLICY, agent_rules=AgentRules(max_releases=1)))
    harness.call("ada", tools.Release(CHORE, harness.call("ada", tools.Claim(CHORE))["token"], "Too hard"))
    anna = Visitor(harness, OWNER)
    assert_control(Case("/actions/release"), read_needs(harness, OWNER), read_needs(harness, READER))

    form = parse_form_fields(anna.html("/"), "/actions/release") | {"csrf": anna.csrf}
    response = anna.send("POST", "/actions/release", data=form, headers={"referer": f"{URL}/"})

    assert response.headers["location"] == "/#needs"
    assert anna.json("/")["obstacles"]["total"] == 0


def test_fault_of_the_runner_is_retried_by_its_button() -> None:
    harness = RunHarness()
    harness.end(harness.job(), AgentAttemptEnding.SETUP_FAILED)
    anna = Visitor(harness, OWNER)
    assert_control(Case("/actions/resume"), read_needs(harness, OWNER), read_needs(harness, READER))
    assert harness.next().job is None

    anna.post("/actions/resume", **parse_form_fields(anna.html("/"), "/actions/resume"))

    assert harness.next().job is not None


@pytest.mark.guard
def test_spent_daily_limit_is_raised_by_its_form_which_refuses_other_values() -> None:
    harness = RunHarness(parts=2)
    harness.limit(daily_attempts=1)
    harness.end(harness.job(), AgentAttemptEnding.CRASHED)
    anna = Visitor(harness, OWNER)
    assert_control(Case("/actions/set-limit"), read_needs(harness, OWNER), read_needs(harness, READER))
    form = parse_form_fields(anna.html("/"), "/actions/set-limit")

    for value in ("-1", "many", "nan", "null", "1e400"):
        assert anna.post("/actions/set-limit", **form | {"limit": "daily_dollars"}, value=value).status_code == 400
    assert Visitor(harness, "tom").post("/actions/set-limit", **form, value="5").status_code in (403, 404)
    assert harness.next().job is None
    anna.post("/actions/set-limit", **form, value="5")

    assert harness.next().job is not None


def test_need_is_hidden_by_its_button_and_shown_again_from_the_plan() -> None:
    harness = AgentHarness()
    harness.comment_and_settle(OWNER, CHORE, "Part of #29")
    harness.act(acts.OpenPull(OWNER, WAZAA, "Given up", ""))
    harness.edit_body(OWNER, CHORE, "Depends on #32")
    harness.act_and_settle(acts.CloseIssue, OWNER, "WAZAA#32")
    anna = Visitor(harness, OWNER)
    assert_control(Case('#links"'), read_needs(harness, OWNER), read_needs(harness, READER))

    anna.post("/actions/silence", **parse_form_fields(anna.html("/"), "/actions/silence"))
    assert anna.json("/")["dropped"]["total"] == 0
    plan_page = anna.html("/masters/gerivdb/WAZAA/29")
    anna.post("/actions/unsilence", **parse_form_fields(plan_page, "/actions/unsilence"))

    assert anna.json("/")["dropped"]["total"] == 1


def test_profile_with_capacity_0_gets_its_command_since_resume_would_not_help(monkeypatch: pytest.MonkeyPatch) -> None:
    harness = RunHarness()
    item = harness.get_item_id(harness.issue)
    turn = Turn(item, TurnCause.PAUSED, profile=PROFILE)
    show_only(Entry("key", NeedKind.STALLED, item, turns=(turn,)), monkeypatch)
    monkeypatch.setattr(limits, "build_roster", lambda _: {PROFILE: SimpleNamespace(capacity=0)})

    html = read_needs(harness, OWNER)

    assert "/actions/resume" not in html
    assert "ecos team" in html


def test_home_that_lags_behind_a_renamed_repository_is_still_found(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(cache, "LARGE_INSTALLATION_ITEMS", 0)
    harness = RunHarness()
    harness.end(harness.job(), AgentAttemptEnding.SETUP_FAILED)
    ask_for_draft(harness)
    anna = Visitor(harness, OWNER)
    anna.html("/")

    harness.act(acts.RenameRepository(OWNER, WAZAA, "Bazaar"))
    harness.wait(1_000)

    assert anna.get("/").status_code == 200
