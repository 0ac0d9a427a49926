"""An adoption ends with `/ecos adopt --stop` or `/ecos undo`, and what it led to is removed."""

import pytest

from bot.record.inbound import OperatorSpoke
from bot.record.payload import Received
from bot.state.snapshot import deserialize_state, serialize_state
from tests.features.awareness.team import PLAN, Team
from tests.replica.harness import policy

ALL, NOTHING = (1, ["blocked"], 1), (0, list[str](), 0)


def linked(*adopted: str) -> Team:
    team = Team(policy=policy(adopted=[*adopted]))
    team.say("anna", "WAZAA#31", f"Part of {PLAN}\nDepends on FLUENCE#20")
    team.wait(5_000)
    team.flow()
    return team


def kept(team: Team) -> tuple[int, list[str], int]:
    return len(team.shown(PLAN)), team.labels("WAZAA#31"), len(team.world.store.relations.parents)


@pytest.mark.parametrize("command", ["adopt --stop", "undo"])
def test_what_an_adoption_led_to_is_removed_and_comes_back_with_the_next(command: str) -> None:
    team = linked()
    team.ask("adopt", "WAZAA#31")
    assert kept(team) == ALL
    assert "maintain rights" in team.ask(command, "WAZAA#31", "tom")
    assert deserialize_state(serialize_state(team.state)).tables == team.state.tables

    assert "I only answer commands" in team.ask(command, "WAZAA#31")
    team.die()
    team.flow()
    assert kept(team) == NOTHING
    assert len(team.links()) == 2
    assert "Nothing to do" in team.ask("adopt --stop")

    team.ask("adopt")
    assert kept(team) == ALL


def test_undo_takes_a_newer_link_first_and_no_adoption_after_a_day() -> None:
    team = linked()
    team.ask("adopt", "WAZAA#31")
    team.wait(2_000)
    team.say("anna", "WAZAA#31", "Uses: DevTools#162")
    team.flow()
    team.ask("undo", "WAZAA#31")
    assert (len(team.links()), kept(team)) == (2, ALL)

    team.skip(2)
    assert "`/ecos adopt --stop` ends" in team.ask("undo adopt", "WAZAA#31")


def test_only_the_operator_overrides_the_policy() -> None:
    team = linked("gerivdb")
    assert "lists this owner under `adopted`" in team.ask("adopt --stop")
    assert kept(team) == ALL

    for words, then in ((("adopt", "--stop"), NOTHING), (("adopt",), ALL)):
        team.propose(Received(OperatorSpoke("root", words)), f"terminal:{len(words)}")
        team.flow()
        assert kept(team) == then


def test_the_end_of_a_claim_is_not_announced_without_an_adoption() -> None:
    team = linked()
    team.ask("claim --for 2h", "WAZAA#31")
    said = team.said("WAZAA#31")
    team.wait(3 * 3_600_000)

    assert team.said("WAZAA#31") == said
