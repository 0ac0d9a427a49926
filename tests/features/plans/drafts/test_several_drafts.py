"""An issue has one open proposal for each purpose, and only open ones ask for approval."""

import pytest

from bot.features.plans.drafts.comment_closing import is_marked_closed
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.text.section import list_section_names
from tests.features.oversight.awareness.team import PLAN, Team
from tests.replica.harness import build_test_policy

pytestmark = pytest.mark.slow

SUMMARY, THEORY = "docs --summary", "docs --link-theory"


def planned(language: str = "en") -> Team:
    team = Team(policy=build_test_policy(language=language))
    team.edit_body("anna", PLAN, "- [ ] Protocols (FLUENCE#20)\n\nSee arXiv:1706.03762.")
    team.run_until_idle()
    return team


def asking(team: Team) -> list[str]:
    return [reply for reply in team.list_reply_texts(PLAN) if "/ecos approve" in reply]


@pytest.mark.parametrize(
    ("command", "language", "last_line", "still_open"),
    [
        ("approve", "en", "was approved.", 0),
        ("reject", "fr", "a été clos sans approbation.", 0),
        (SUMMARY, "en", "was replaced by", 1),
    ],
)
def test_closed_proposal_shows_its_outcome_in_the_footer_and_keeps_manual_edits(
    command: str, language: str, last_line: str, still_open: int
) -> None:
    team = planned(language)
    team.ask(SUMMARY, PLAN)
    body = team.list_own_comments(PLAN)[-1].body.replace("\n\n", "\n\nMy remark\n\n", 1)
    team.edit_comment("anna", f"{PLAN} last", body)
    team.wait(2_000)
    team.ask(command, PLAN)

    kept, _, last = team.list_reply_texts(PLAN)[0].rpartition("<sub>")
    assert kept == body.rpartition("<sub>")[0]
    assert last_line in last
    assert len(asking(team)) == still_open


def test_an_expired_proposal_does_not_ask_for_approval() -> None:
    team = planned()
    team.ask(SUMMARY, PLAN)
    team.skip(15)
    team.wait(60_000)

    assert "was closed without approval" in team.list_reply_texts(PLAN)[0]


@pytest.mark.parametrize(("first", "second"), [("link-theory", "summary"), ("summary", "link-theory")])
def test_drafts_of_different_kinds_coexist_and_approve_without_a_name_picks_the_newest(first: str, second: str) -> None:
    team = planned()
    for purpose in (first, second):
        team.ask(f"docs --{purpose}", PLAN)
    assert len(asking(team)) == 2

    team.ask("approve", PLAN)
    assert [*list_section_names(team.get_body(PLAN))] == [second]
    team.ask("approve", PLAN)
    assert {*list_section_names(team.get_body(PLAN))} == {first, second}


def test_single_comment_can_request_two_kinds_of_draft() -> None:
    team = planned()
    team.ask(f"{SUMMARY}\n/ecos {THEORY}", PLAN)
    _, newest = asking(team)

    assert "was discarded" in team.ask("reject", PLAN)
    (left,) = OPEN_DRAFTS.of(team.state)
    assert left not in newest


@pytest.mark.parametrize("command", ["approve", "reject"])
def test_command_for_a_replaced_proposal_names_the_open_one_and_leaves_it_open(command: str) -> None:
    team = planned()
    drafts = []
    for _ in range(3):
        team.ask(THEORY, PLAN)
        drafts += OPEN_DRAFTS.of(team.state)
    first, second, third = drafts

    team.ask(f"{command} {first}", PLAN)

    first_proposal, *_, reply = team.list_reply_texts(PLAN)
    assert f"Nothing was changed. Draft `{first}` was replaced by `{third}`." in reply
    assert f"Draft `{first}` was replaced by `{second}`." in first_proposal
    assert is_marked_closed(first, first_proposal)
    assert not is_marked_closed(second, first_proposal)
    assert [*OPEN_DRAFTS.of(team.state)] == [third]


def test_another_thread_is_not_told_what_has_replaced_a_proposal() -> None:
    team = planned()
    team.ask(THEORY, PLAN)
    (first,) = OPEN_DRAFTS.of(team.state)
    team.ask(THEORY, PLAN)

    team.ask(f"approve {first}", "FLUENCE#20")

    assert "knows no such open draft here" in team.list_reply_texts("FLUENCE#20")[-1]
