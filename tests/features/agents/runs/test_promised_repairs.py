"""ecos promises a repair only if a runner takes it, and offers one only if asking leads to work."""

import re

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import Language
from bot.features.agents.claims.of_repairs.facts import ConflictSeen
from bot.features.agents.runs.head_tests.check import render_tests_check
from bot.features.agents.runs.head_tests.result import HeadOutcome, HeadResult
from bot.features.agents.runs.turn import Mover, Turn, TurnCause
from bot.features.agents.runs.turns.texts import render_turn
from bot.features.pulls.merging.findings.listing import find_pending_change
from bot.features.pulls.merging.observed.dropped_work import build_drop_note
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.features.pulls.merging.request.repair_advice import is_in_repair, may_offer_repair
from bot.features.pulls.merging.texts import describe_stage, lay_out_note
from bot.lab.sandbox import acts
from bot.state.feature_tables.merges import MergeStage, RequestedPull
from tests.features.agents.recurring_changes.harness import SCRIPT, OrderHarness
from tests.features.agents.repairs.persons_harness import PULL, Desk
from tests.features.agents.runs.run_harness import NUMBER, WAZAA, RunHarness
from tests.features.agents.runs.waits_harness import read_brief
from tests.features.oversight.awareness.needs_harness import find_turn, view

pytestmark = pytest.mark.slow
STARTS_REAL_ECOS = re.compile(r"`ecos (up|run)\b")
PROMISE = "A runner has an agent resolve it."


class Conflict(RunHarness):
    """An agent's pull request for an issue with the label has a conflict."""

    def __init__(self):
        super().__init__(needs_label=True)
        self.number = self.get_item_id(self.issue).number
        self.act(acts.AddLabel("anna", WAZAA, self.number, "agent-ready"))
        self.settle()
        self.deliver(self.job())
        self.pull = self.get_item_id(PULL)
        self.run(self.log_calls.submit_and_await_decision(ConflictSeen(self.pull, self.state.head_commits[self.pull])))

    def describe(self, language=Language.ENGLISH):
        return str(describe_stage(RequestedPull(self.pull, "", "", MergeStage.CONFLICT), view(self), language))


CHANGES = {
    "nothing": lambda harness: None,
    "issue closed": lambda harness: harness.act(acts.CloseIssue("anna", WAZAA, harness.number)),
    "issue stopped": lambda harness: harness.comment("anna", harness.issue, "/ecos stop"),
    "plan stopped": lambda harness: harness.comment("anna", harness.plan, "/ecos stop"),
    "plan on hold": lambda harness: harness.act(
        acts.AddLabel("anna", WAZAA, harness.get_item_id(harness.plan).number, "on hold")
    ),
    "plan dropped": lambda harness: harness.act(
        acts.CloseIssue("anna", WAZAA, harness.get_item_id(harness.plan).number, completed=False)
    ),
    "label removed": lambda harness: harness.act(acts.RemoveLabel("anna", WAZAA, harness.number, "agent-ready")),
    "on hold": lambda harness: harness.act(acts.AddLabel("anna", WAZAA, harness.number, "blocked")),
    "blocked": lambda harness: harness.comment("anna", harness.issue, f"/ecos link {harness.part()} as depends-on"),
    "assigned": lambda harness: harness.act(acts.Assign("anna", WAZAA, harness.number, "anna")),
}


@pytest.mark.parametrize("change", CHANGES)
def test_conflict_is_promised_a_runner_only_if_one_takes_it(change):
    harness = Conflict()
    CHANGES[change](harness)
    harness.settle()

    is_promised = PROMISE in harness.describe()
    assert is_promised == (change == "nothing")
    assert ("Un runner" in harness.describe(Language.FRENCH)) == is_promised
    assert bool(find_pending_change(harness.pull, harness.state)) == is_promised
    assert bool(harness.next(plan=None).job) == is_promised


@pytest.mark.parametrize("change", CHANGES)
def test_repair_is_offered_only_if_the_request_starts_an_agent(change):
    harness = Conflict()
    CHANGES[change](harness)
    harness.settle()

    is_offered = may_offer_repair(harness.pull, harness.state)
    assert ("ecos repair" in harness.describe()) == (change == "issue stopped")
    harness.comment_and_settle("anna", PULL, "/ecos repair")
    assert bool(harness.next(plan=None).job) == is_offered


def test_agents_pull_request_of_a_closed_issue_is_a_persons_turn_until_it_is_closed():
    harness = Conflict()
    harness.act_and_settle(acts.CloseIssue, "anna", harness.issue)

    assert harness.is_open(PULL)
    assert "close the pull request" in harness.describe()
    turn = find_turn(harness, PULL)
    assert (turn.cause, turn.mover) == (TurnCause.UNFINISHED_PULL, Mover.PERSON)
    assert "or close it" in read_brief(harness)

    harness.act_and_settle(acts.CloseIssue, "anna", PULL)
    assert f"#{NUMBER}" not in read_brief(harness)


@pytest.mark.parametrize("has_other_work", [False, True])
def test_drop_is_advised_for_an_issue_closed_as_not_planned_only_if_it_ends_the_pull_request(has_other_work):
    harness = Conflict()
    if has_other_work:
        other = harness.get_item_id(harness.part()).number
        harness.act(acts.EditIssue("anna", WAZAA, NUMBER, body=f"Closes #{harness.number}\nCloses #{other}"))
    harness.act(acts.CloseIssue("anna", WAZAA, harness.number, completed=False))
    harness.settle()

    note = build_drop_note([harness.get_item_id(harness.issue)])
    words = lay_out_note(note, harness.pull, view(harness), Language.ENGLISH)
    turn = render_turn(find_turn(harness, PULL), view(harness), Language.ENGLISH)
    harness.comment_and_settle("anna", harness.issue, "/ecos drop")
    assert harness.is_open(PULL) == has_other_work
    assert ("ecos drop" in words, "ecos drop" in turn) == (not has_other_work, not has_other_work)


def test_persons_blocked_pull_request_is_not_in_repair_and_gets_no_offer():
    desk = Desk()
    desk.request_repair()
    assert is_in_repair(desk.pull, desk.state)

    desk.comment_and_settle("anna", PULL, f"/ecos link {desk.issue} as depends-on")
    assert desk.next().job is None
    assert not is_in_repair(desk.pull, desk.state)
    assert not may_offer_repair(desk.pull, desk.state)


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("cause", [TurnCause.NO_RUNNER, TurnCause.NO_SCRIPT, TurnCause.PASSED_OVER])
def test_turn_in_a_practice_names_no_command_that_starts_the_real_installation(cause, language):
    harness = RunHarness()
    turn = Turn(harness.get_item_id(harness.issue), cause, profile="coder")
    assert STARTS_REAL_ECOS.search(render_turn(turn, view(harness), language))

    audience = view(harness)
    audience.state.app = replace(audience.state.app, is_sandbox=True)
    assert not STARTS_REAL_ECOS.search(render_turn(turn, audience, language))


@pytest.mark.parametrize(("change", "is_advised"), [("nothing", True), ("issue closed", False)])
def test_failed_check_advises_a_repair_only_if_an_agent_would_take_it(change, is_advised):
    harness = Conflict()
    CHANGES[change](harness)
    harness.settle()

    check = render_tests_check(harness.pull, "head", HeadResult(HeadOutcome.FAILED), view(harness))
    assert ("/ecos repair" in check.summary, "push a fix" in check.summary) == (is_advised, not is_advised)


def test_unanswered_comment_on_a_scripts_pull_request_is_not_to_be_sent_to_an_agent():
    harness = OrderHarness(SCRIPT, changes={"shop-0": "first"})
    harness.pass_weeks()
    pull = harness.open_pull()
    harness.comment_and_settle("anna", pull, "Use metres.")

    (warning,) = (row for row in harness.ask(ListMerge(pull)).warnings if row.quote)
    assert "Send it to an agent" not in str(warning)
