"""``ecos team``: the skills and capacity of agents and people."""

from collections.abc import Mapping
from dataclasses import replace

import click

from bot.api.arguments import Named
from bot.cli.operations import subcommand
from bot.cli.output.formatting import show
from bot.cli.output.markdown import show_table
from bot.features.claims.teams.model import ProfileChange, RosterRow
from bot.features.claims.teams.operations import LIST, RESET, SET
from bot.messaging.jsonrpc import Nothing
from bot.record.policy import MAX_SKILL_LEVEL, Profile

NOBODY = (
    "There are no agents or people to give work to.\n"
    "  Add an agent: ecos agent add NAME --repositories A,B\n"
    "  Add a person: ecos team set @LOGIN --skills python,docs --capacity 2"
)


@click.group("team")
def team_command() -> None:
    """Set the skills and capacity that `ecos crewai` uses."""


def _split(change: ProfileChange) -> ProfileChange:
    skills = change.skills and tuple(filter(str.strip, ",".join(change.skills).split(",")))
    return replace(change, skills=skills)


@subcommand(team_command, SET, _split)
def set_command(_: ProfileChange, now: Profile) -> None:
    """Change an agent, or add or change a person (@LOGIN). Offers follow, claims stay."""
    show(f"{now.name}: capacity {now.capacity}; skills: {skill_words(dict(now.skills))}")


@subcommand(team_command, RESET)
def reset_command(_: Named, message: str) -> None:
    """Go back to ecosystem.yml. A person who is not in it is removed."""
    show(message)


@subcommand(team_command, LIST)
def list_command(_: Nothing, roster: list[RosterRow]) -> None:
    """List agents and people, with how much they have to do."""
    head = ("name", "capacity", "holds", "offers", "repositories", "source")
    rows = [(*(str(row.get(key)) for key in head), skill_words(row["skills"])) for row in roster]
    if rows:
        show_table((*head, "skills"), rows)
    else:
        show(NOBODY)
    for row in roster:
        if row["trouble"]:
            show(f"{row['name']} gets no work: {row['trouble']}")


def skill_words(skills: Mapping[str, int]) -> str:
    words = (
        name if level == MAX_SKILL_LEVEL else f"{name}={level}" for name, level in skills.items()
    )
    return ", ".join(words) or "none"
