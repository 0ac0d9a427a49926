"""Splits on a laptop that polls, before a poll has brought the issues that it has just filed."""

import pytest

from bot.features.agents.runs.turns.finder import TurnFinder
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.facts import SPLITS
from bot.lab.sandbox import acts
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Received
from tests.features.agents.split.changed_plans_harness import FIRST, LAST, MIDDLE, PLAN
from tests.features.agents.split.split_harness import HERE, WAZAA, start_with_split_proposal
from tests.features.oversight.awareness.needs_harness import view
from tests.features.upkeep.polling.harness import PollingHarness

pytestmark = pytest.mark.slow


class Laptop(PollingHarness):
    def run(self, *words):
        self.propose(Received(TerminalCommandSubmitted("anna", words)), f"terminal:{self.now}")
        self.wait(1_500)

    def proposal(self):
        return [reply for reply in self.list_own_comments(HERE) if "Proposed issues" in reply.body][-1]


def propose_without_the_middle():
    laptop = Laptop("anna")
    laptop.edit_body("anna", HERE, PLAN)
    laptop.catch_up()
    laptop.run("split", HERE)
    proposal = laptop.proposal()
    laptop.edit_comment("anna", proposal.id, proposal.body.replace("[x] N2", "[ ] N2"))
    laptop.catch_up()
    return laptop


def test_line_whose_filed_issue_is_not_polled_yet_is_not_proposed_again():
    laptop = propose_without_the_middle()
    laptop.run("approve")
    laptop.wait(3_000)  # The second issue is filed after this gap.
    assert laptop.get_item_id(FIRST) in laptop.state.items

    laptop.run("split", HERE)

    issues = comment.parse_split_draft(laptop.proposal().body).issues
    assert [issue.title for issue in issues] == ["T2 Exposer le solde"]


@pytest.mark.long
def test_split_adds_a_dependency_on_a_new_issue_that_is_not_polled_yet():
    laptop = propose_without_the_middle()
    laptop.run("approve")
    laptop.catch_up()
    laptop.run("split", HERE)

    laptop.run("approve")

    assert laptop.get_item_id(MIDDLE) in laptop.state.items
    assert "now depends on" in laptop.list_own_comments(HERE)[-1].body
    laptop.catch_up()
    assert (LAST, "depends-on", MIDDLE) in laptop.list_links()


def test_split_approval_refuses_a_second_issue_for_the_same_plan_line():
    world = start_with_split_proposal(PLAN)
    world.change(("[x] N2", "[ ] N2"))
    world.tell("/ecos approve")
    world.tell("/ecos split")
    world.change(("lines: 6", "lines: 5"))

    reply = world.tell("/ecos approve")

    assert ("N1: It repeats" in reply, "#32" in reply) == (True, True), reply
    assert len(world.filed()) == 2


def test_plan_line_is_proposed_again_after_its_issue_is_deleted():
    world = start_with_split_proposal(PLAN)
    world.tell("/ecos approve")
    world.act(acts.DeleteIssue("anna", WAZAA, 32))

    proposal = world.tell("/ecos split")

    assert [issue.title for issue in comment.parse_split_draft(proposal).issues] == ["T1 Générer les codes"]


def test_plan_whose_issues_are_being_filed_is_not_the_persons_turn():
    laptop = propose_without_the_middle()
    laptop.propose(Received(TerminalCommandSubmitted("anna", ("approve",))), "terminal:approval")
    while not SPLITS.of(laptop.state):
        laptop.step()

    turn = TurnFinder(view(laptop).work, NO_LIVE_FACTS).find_turn(laptop.get_item_id(HERE))

    assert turn.cause == "catching-up"
