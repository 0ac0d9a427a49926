"""``ecos team``: the skills and capacity of agents and people."""

from collections.abc import Mapping

import click

from bot.api.handlers import Named
from bot.cli.client.remote import as_operator, with_long_deadline
from bot.cli.output.formatting import show, show_json
from bot.cli.output.markdown import show_table
from bot.cli.terminal import pass_settings
from bot.features.claims.teams.roster import LIST, RESET, SET, ProfileChange
from bot.messaging.jsonrpc import Nothing
from bot.record.policy import TOP_LEVEL

NOBODY = (
    "There are no agents or people to give work to.\n"
    "  Add an agent: ecos agent add NAME --repositories A,B\n"
    "  Add a person: ecos team set @LOGIN --skills python,docs --capacity 2"
)


@click.group("team")
def team_command() -> None:
    """Set the skills and capacity that `ecos crewai` uses."""


@team_command.command("set")
@click.argument("name")
@click.option(
    "--skills",
    multiple=True,
    metavar="A,B=LEVEL",
    help="All skills, named like labels; '' for none. Levels: 1 to 5, the default.",
)
@click.option("--capacity", metavar="N", help="Issues at a time; 0 for no offers. At first: 1.")
@pass_settings
def set_command(
    environment: Mapping[str, str], name: str, skills: tuple[str, ...], capacity: str | None
) -> None:
    """Change an agent, or add or change a person (@LOGIN). Offers follow, claims stay."""
    listed = tuple(filter(str.strip, ",".join(skills).split(","))) if skills else None
    now = as_operator(environment, SET, ProfileChange(name, listed, capacity))
    show(f"{now.name}: capacity {now.capacity}; skills: {skill_words(dict(now.skills))}")


@team_command.command("reset")
@click.argument("name")
@pass_settings
def reset_command(environment: Mapping[str, str], name: str) -> None:
    """Go back to ecosystem.yml. A person who is not in it is removed."""
    show(as_operator(environment, RESET, Named(name)))


@team_command.command("list")
@click.option("--json", "as_json", is_flag=True, help="One JSON array.")
@pass_settings
def list_command(environment: Mapping[str, str], as_json: bool) -> None:
    """List agents and people, with how much they have to do."""
    found = as_operator(with_long_deadline(environment), LIST, Nothing())
    head = ("name", "capacity", "holds", "offers", "repositories", "source")
    rows = [(*(str(one[key]) for key in head), skill_words(one["skills"])) for one in found]
    notes = (f"{one['name']} gets no work: {one['trouble']}" for one in found if one["trouble"])
    if as_json:
        show_json(found)
    elif not found:
        show(NOBODY)
    else:
        show_table((*head, "skills"), rows)
        for note in notes:
            show(note)


def skill_words(skills: Mapping[str, int]) -> str:
    words = (name if level == TOP_LEVEL else f"{name}={level}" for name, level in skills.items())
    return ", ".join(words) or "none"
