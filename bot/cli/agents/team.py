"""The command ``ecos team``, which shows and sets the skills and capacity of agents and people."""

from collections.abc import Mapping
from copy import replace

import click

from bot.api.arguments import NameArguments
from bot.cli.operations import register_operation_subcommand
from bot.cli.output.formatting import print_safe_text
from bot.cli.output.markdown import show_table
from bot.features.agents.teams.model import ProfileChange, RosterRow
from bot.features.agents.teams.operations import LIST, RESET, SET
from bot.messaging.jsonrpc import Nothing
from bot.record.policy import MAX_SKILL_LEVEL, WorkerSkillProfile

EMPTY_ROSTER_MESSAGE = (
    "There are no agents or people to give work to.\n"
    "  Add an agent: ecos agent add NAME --repositories A,B\n"
    "  Add a person: ecos team set @LOGIN --skills python,docs --capacity 2"
)


@click.group("team")
def team_command() -> None:
    """Set the skills and capacity that `ecos crewai` uses."""


def _split_skill_lists(change: ProfileChange) -> ProfileChange:
    """Return ``change`` with each comma-separated list of skills split into single skills."""
    skills = change.skills and tuple(filter(str.strip, ",".join(change.skills).split(",")))
    return replace(change, skills=skills)


@register_operation_subcommand(team_command, SET, _split_skill_lists)
def set_command(_: ProfileChange, now: WorkerSkillProfile) -> None:
    """Change the skills or the capacity of an agent, or of a person, whose NAME is @LOGIN.

    A person who is not in the team is added. Offers of issues follow the change, and existing claims stay.
    """
    print_safe_text(f"{now.name}: capacity {now.capacity}; skills: {format_skills(dict(now.skills))}")


@register_operation_subcommand(team_command, RESET)
def reset_command(_: NameArguments, message: str) -> None:
    """Set the skills and the capacity of NAME back to those in ecosystem.yml.

    A person who is not in that file is removed from the team.
    """
    print_safe_text(message)


@register_operation_subcommand(team_command, LIST)
def list_command(_: Nothing, roster: list[RosterRow]) -> None:
    """List agents and people, with how much they have to do."""
    header = ("name", "capacity", "holds", "offers", "repositories", "source")
    rows = [(*(str(row.get(key)) for key in header), format_skills(row["skills"])) for row in roster]
    if rows:
        show_table((*header, "skills"), rows)
    else:
        print_safe_text(EMPTY_ROSTER_MESSAGE)
    for row in roster:
        if row["trouble"]:
            print_safe_text(f"{row['name']} gets no work: {row['trouble']}")


def format_skills(skills: Mapping[str, int]) -> str:
    """Return the skills as a list such as "python, docs=3", where the top level has no number."""
    words = (name if level == MAX_SKILL_LEVEL else f"{name}={level}" for name, level in skills.items())
    return ", ".join(words) or "none"
