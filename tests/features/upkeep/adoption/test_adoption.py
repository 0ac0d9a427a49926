"""``/ecos adopt --stop`` or ``/ecos undo`` ends an adoption, and ecos removes its roll-ups, labels and sub-issues."""

import pytest

from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Received
from bot.state.snapshot import deserialize_state, serialize_state
from tests.features.oversight.awareness.team import PLAN, Team
from tests.replica.harness import build_test_policy

pytestmark = pytest.mark.slow

ALL, NOTHING = (1, ["blocked"], 1), (0, list[str](), 0)


def build_linked_team(*adopted: str) -> Team:
    team = Team(policy=build_test_policy(adopted=[*adopted]))
    team.comment("anna", "WAZAA#31", f"Part of {PLAN}\nDepends on FLUENCE#20")
    team.wait(5_000)
    team.run_until_idle()
    return team


def read_automatic_writes(team: Team) -> tuple[int, list[str], int]:
    """Return the number of roll-ups, the labels of the linked issue, and the number of sub-issue relations."""
    return (len(team.list_roll_up_texts(PLAN)), team.list_labels("WAZAA#31"), len(team.world.store.relations.parents))


@pytest.mark.parametrize("command", ["adopt --stop", "undo"])
def test_ending_an_adoption_removes_rollup_label_and_sub_issue_until_readopted(command: str) -> None:
    team = build_linked_team()
    team.ask("adopt", "WAZAA#31")
    assert read_automatic_writes(team) == ALL
    assert "maintain access" in team.ask(command, "WAZAA#31", "tom")
    assert deserialize_state(serialize_state(team.state)).tables == team.state.tables

    assert "I only answer commands" in team.ask(command, "WAZAA#31")
    team.crash_and_restart()
    team.run_until_idle()
    assert read_automatic_writes(team) == NOTHING
    assert len(team.list_links()) == 2
    assert "Nothing to do" in team.ask("adopt --stop")

    team.ask("adopt")
    assert read_automatic_writes(team) == ALL


def test_undo_reverts_a_newer_link_first_and_refuses_an_adoption_older_than_a_day() -> None:
    team = build_linked_team()
    team.ask("adopt", "WAZAA#31")
    team.wait(2_000)
    team.comment("anna", "WAZAA#31", "Uses: DevTools#162")
    team.run_until_idle()
    team.ask("undo", "WAZAA#31")
    assert (len(team.list_links()), read_automatic_writes(team)) == (2, ALL)

    team.skip(2)
    assert "`/ecos adopt --stop` stops" in team.ask("undo adopt", "WAZAA#31")


@pytest.mark.guard
def test_only_the_operator_can_stop_an_adoption_listed_in_the_policy() -> None:
    team = build_linked_team("gerivdb")
    assert "lists this owner under `adopted`" in team.ask("adopt --stop")
    assert read_automatic_writes(team) == ALL

    for words, then in ((("adopt", "--stop"), NOTHING), (("adopt",), ALL)):
        team.propose(Received(TerminalCommandSubmitted("root", words)), f"terminal:{len(words)}")
        team.run_until_idle()
        assert read_automatic_writes(team) == then


def test_claim_expiry_posts_no_comment_before_adoption() -> None:
    team = build_linked_team()
    team.ask("claim --for 2h", "WAZAA#31")
    said = team.list_reply_texts("WAZAA#31")
    team.wait(3 * 3_600_000)

    assert team.list_reply_texts("WAZAA#31") == said
