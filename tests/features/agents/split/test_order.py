"""The order of a split survives when issues are dropped or unticked, and an approval tracks the plan."""

from copy import replace

import pytest

from bot.basics.vocabulary import FactId
from bot.cli.plans.draft_table import show_draft
from bot.crews.port import Finished
from bot.crews.split_draft import SplitDraft
from bot.features.agents.split_drafts import comment
from bot.features.agents.split_drafts.inheritance import inherit_needs
from bot.record.draft import DraftAuthorKind
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Received
from bot.state.repo_settings import find_master_issues
from tests.features.agents.split.split_harness import (
    BODY,
    FIRST,
    HERE,
    SplitHarness,
    start_with_crew_answer,
    start_with_split_proposal,
)

long = pytest.mark.long


def test_blockers_are_inherited_through_omitted_issues_without_creating_a_cycle():
    absent = {"N2": ("N1", "api#7"), "N3": ("N2",)}
    assert inherit_needs({"N1": (), "N4": ("N3", "N1")}, absent) == {"N1": (), "N4": ("N1", "api#7")}
    assert inherit_needs({"N1": ("N4",), "N4": ("N3",)}, absent) == {"N1": ("N4",), "N4": ("api#7",)}


def test_proposed_issue_inherits_the_blockers_of_dropped_issues_and_their_plan_lines():
    mentioning = replace(FIRST, key="N2", title="Ask @rita", needs=("N1", "WAZAA#999"), lines=(FactId("T2"),))
    hiding = replace(FIRST, key="N3", title="Keys", body=f"{BODY}\n\n```\n<!-- a -->\n```", needs=("N2",))
    last = replace(FIRST, key="N4", title="Page somebody", needs=("N3",))
    proposal = SplitDraft((FIRST, mentioning, hiding, last), ())

    world = start_with_crew_answer(Finished((), DraftAuthorKind.CREW, proposal=proposal))

    issues = comment.parse_split_draft(world.proposal().body).issues
    assert {issue.key: issue.needs for issue in issues} == {"N1": (), "N4": ("N1", "FLUENCE#20")}


@long
def test_dependency_on_a_dropped_duplicate_is_redirected_to_the_existing_issue():
    repeating = replace(FIRST, title="Measure the load of agents")
    last = replace(FIRST, key="N2", title="Page somebody", needs=("N1",))
    world = start_with_crew_answer(Finished((), DraftAuthorKind.CREW, proposal=SplitDraft((repeating, last), ())))
    existing = world.create_issue("anna", "FLUENCE", repeating.title, "")

    (issue,) = comment.parse_split_draft(world.tell("/ecos split")).issues

    assert issue.needs == (existing,)


@long
def test_filed_issue_inherits_the_blockers_of_an_unticked_dependency():
    world = start_with_split_proposal()
    world.change(
        ("needs: FLUENCE#20", "needs: N1, FLUENCE#20, N9"),
        ("needs:\nlines: 6", "needs: N2\nlines: 6"),
        ("[x] N2", "[ ] N2"),
    )
    assert "N3, `N9`: That is neither a key" in world.tell("/ecos approve")
    world.change((", N9", ""))
    world.tell("/ecos approve")

    blockers = {link[2] for link in world.list_links() if link[:2] == ("WAZAA#33", "depends-on")}
    assert blockers == {"WAZAA#32", "FLUENCE#20"}


def test_terminal_approval_tracks_the_plan_and_does_not_reveal_the_local_username():
    world = SplitHarness()
    plan = world.create_issue("anna", "WAZAA", "Speed", "- [ ] Load tests")
    world.tell("/ecos split", where=plan)
    assert world.get_item_id(plan) not in find_master_issues(world.state)

    world.propose(Received(TerminalCommandSubmitted("Familyname", ("approve",))), "terminal:1")
    world.run_until_idle()

    assert world.get_item_id(plan) in find_master_issues(world.state)
    assert any("0 of 1 done" in said.body for said in world.list_own_comments(plan))
    issue = world.format_issue_name(world.filed()[0].at)
    assert "approved by whoever runs ecos." in world.get_body(issue)
    assert "Familyname" not in world.tell("/ecos why", where=issue)


@long
def test_terminal_shows_a_split_proposal_with_a_table_instead_of_the_mermaid_graph(capsys):
    show_draft(start_with_split_proposal().list_reply_texts(HERE)[-1].replace("[x] N3", "[ ] N3"))

    printed = capsys.readouterr().out
    assert "N2               WAZAA       FLUENCE#20  Latency report" in printed
    assert "N3 (not ticked)  WAZAA                   Alerts on slow agents" in printed
    assert not any(word in printed for word in ("mermaid", "flowchart", "arrow"))
    assert not any(word in printed for word in ("needs:", "[x] N1", "Edit this comment"))
