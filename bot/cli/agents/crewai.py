"""``ecos crewai``: forms teams, assigns ready work, and reports on how the work went."""

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import asdict, dataclass
from typing import Any

import click
from click.core import ParameterSource

from bot.api.arguments import JsonObject
from bot.cli.agents import performance
from bot.cli.agents.team import NOBODY, skill_words
from bot.cli.client.remote import as_operator
from bot.cli.output.formatting import columns, counted, minute, one_line, show, show_json
from bot.cli.output.markdown import show_table
from bot.cli.terminal import pass_settings
from bot.features.claims.teams.model import (
    Algorithm,
    AssignTasks,
    FormTeam,
    Mix,
    TeamCriteria,
    UnassignedReason,
    Weights,
)
from bot.features.claims.teams.operations import ASSIGN, FORM

ROWS = 10
TITLE = 50
"""Items that are listed for each reason, and characters of a title."""
Part = str | list[tuple[str, ...]]
"""A line, or a table with its head."""
WEIGHTS = asdict(Weights())
REASONS = {
    UnassignedReason.NO_ACCESS: "Nobody may work in the repository",
    UnassignedReason.NO_SKILL: "Nobody who may work there has a required skill",
    UnassignedReason.BARRED: "Those who fit are agents that gave it back, or see a blocker that its readers do not",
    UnassignedReason.NO_CAPACITY: "Those who fit have no capacity left",
}
_TERMS = """
skills         levels from 1 to 5; a skill without a number has 5
coverage       skills that the work requires and the team has; more of them beat any score
diversity      how evenly the team's levels are spread over these skills, from 0 to 1
communication  how far apart the members' repositories are, from 0 to 1
fit            how well the best member for an item fits it, from 0 to 1; the mean of all items

`ecos crewai --assign-tasks` shows who would do what."""


def _size(context: click.Context, parameter: click.Parameter, words: str) -> int | None:
    if not re.fullmatch("optimal|[1-9][0-9]{0,5}", words.lower()):
        raise click.BadParameter("write optimal, or a number of members such as 3")
    return int(words) if words.isdigit() else None


def _weights(context: click.Context, parameter: click.Parameter, words: str | None) -> Weights:
    found: dict[str, float] = {}
    parts = words.split(",") if words else []
    for nth, part in enumerate(parts):
        name, _, number = map(str.strip, part.rpartition("="))
        name = name or dict(enumerate(WEIGHTS)).get(nth, "")
        if name not in WEIGHTS.keys() - found or not re.fullmatch(r"\d{0,3}\.\d+|\d{1,3}", number):
            raise click.BadParameter(
                f"give {', '.join(WEIGHTS)} a number from 0 to 999, each once: 0.8,0.2,0.9 or fit=1,size=0"
            )
        found[name] = float(number)
    return Weights(**found)


FORM_OPTIONS = (
    click.Option(
        ["--skills"],
        type=click.Choice([one.value for one in Mix], case_sensitive=False),
        default=Mix.DIVERSE.value,
        help="The best score (default), the fewest members, or the best score without diversity.",
    ),
    click.Option(
        ["--size"], default="optimal", metavar="optimal|N", callback=_size, help="Members."
    ),
    click.Option(
        ["--weights"],
        metavar="NAME=W,…",
        callback=_weights,
        help=f"Default: {','.join(f'{name}={one}' for name, one in WEIGHTS.items())}",
    ),
)
ASSIGN_OPTIONS = (
    click.Option(
        ["--algorithm"],
        type=click.Choice([one.value for one in Algorithm], case_sensitive=False),
        default=Algorithm.HUNGARIAN.value,
        help="The best assignment (default), or one item after the other.",
    ),
    click.Option(["--apply"], is_flag=True, help="Offer the items, for 24 hours."),
)


def form_team(environment: Mapping[str, str], /, as_json: bool, **given: Any) -> None:
    asked = FormTeam(
        TeamCriteria(Mix(given["skills"]), given["size"], given["weights"]), given["issue"]
    )
    _print(as_operator(environment, FORM, asked), _team, as_json)


def assign_tasks(environment: Mapping[str, str], /, as_json: bool, **given: Any) -> None:
    asked = AssignTasks(Algorithm(given["algorithm"]), given["issue"], given["apply"])
    _print(as_operator(environment, ASSIGN, asked), _assignment, as_json)


def _print(
    result: JsonObject, parts: Callable[[JsonObject, str], Iterator[Part]], as_json: bool
) -> None:
    scope = f" of {result['issue']}" if result["issue"] else ""
    if as_json:
        show_json(result)
    elif not result["roster"]:
        show(NOBODY)
    elif not result["ready"]:
        show(f"No work{scope} is ready: `ecos ready` shows how much is taken or blocked.")
    else:
        for part in parts(result, counted(result["ready"], "ready item") + scope):
            if isinstance(part, str):
                show(part)
            else:
                show_table(part[0], part[1:])
        for name, why in result["unavailable"].items():
            show(f"{name} gets no work: {why}")
        if result["left_out"]:
            show(f"Left out: {counted(result['left_out'], 'item')} of lower rank. Use --issue.")
        if result.get("members"):
            show(_TERMS)


def _team(team: JsonObject, work: str) -> Iterator[Part]:
    members = team["members"]
    weights = team["weights"]
    if not members:
        yield f"No team for {work}: nobody has rights, a skill and capacity for any."
        yield "`ecos crewai --assign-tasks` gives the reason for each."
        return
    yield f"A team of {len(members)} for {work}, from {counted(team['candidates'], 'candidate')}"
    if (free := sum(one["free"] for one in members)) < team["ready"]:
        yield f"It can take at most {free:,} of them now."
    yield ""
    rows = ((one["name"], str(one["free"]), skill_words(one["skills"])) for one in members)
    yield [("member", "can take", "skills"), *rows]
    kinds = {
        "covered": "Covered",
        "uncovered": "Only candidates outside the team have",
        "missing": "No candidate has",
    }
    required = sum(len(team[key]) for key in kinds)
    terms = [("coverage", f"{len(team['covered'])} of {required}", "condition", "")]
    for name, sign in (("diversity", 1), ("communication", -1), ("fit", 1), ("size", -1)):
        value = team.get(name, len(members))
        terms.append(
            (
                name,
                f"{value:.3g}",
                f"{weights[name]:g}",
                f"{sign * weights[name] * value or 0:+.3f}",
            )
        )
    yield ""
    yield [("term", "value", "weight", "adds"), *terms, ("score", "", "", f"{team['score']:+.3f}")]
    yield ""
    yield from (f"{words}: {', '.join(team[key])}" for key, words in kinds.items() if team[key])
    if not required:
        yield "No item requires a skill: label issues with the skills of `ecos team list`."
    yield (
        "Exact: no team is better."
        if team["exact"]
        else (
            f"Not all teams were tried. The best one scores at most {team['bound']:.3f}, covers at most "
            f"{counted(team['most_covered'], 'skill')}, and has at least {counted(team['fewest'], 'member')}."
        )
    )


def _assignment(result: JsonObject, work: str) -> Iterator[Part]:
    assigned = result["assigned"]
    total = sum(one["fit"] for one in assigned)
    yield f"{len(assigned):,} of {work} assigned by {result['algorithm']}; total fit {total:.2f}"
    if result["trouble"]:
        yield f"hungarian was not used: {result['trouble']}"
    if assigned:
        rows = ((one["worker"], f"{one['fit']:.2f}", *_item(one)) for one in assigned)
        yield ""
        yield [("to", "fit", "item", "requires", "title"), *rows]
    for reason, words in REASONS.items():
        if left := [one for one in result["unassigned"] if one["reason"] == reason]:
            yield f"\n{words}: {len(left):,}"
            yield from (f"  {line}" for line in columns([*map(_item, left[:ROWS])]))
            if left[ROWS:]:
                yield f"  … and {len(left[ROWS:]):,} more (--json)"
    new = counted(result["new_offers"], "offer")
    withdrawn = result["withdrawn_offers"]
    if not (result["new_offers"] or withdrawn):
        yield (
            "\nThese are offered already: --apply only renews them."
            if assigned
            else "\nNothing to offer."
        )
    elif result["applied"]:
        yield f"\n{new} made, {withdrawn} withdrawn. Whoever claims an item gets it."
    else:
        yield f"\nNothing was changed. --apply makes {new} and withdraws {withdrawn}."
    if result["applied"] and (ends := [*filter(None, (one["offered_until"] for one in assigned))]):
        yield f"The offers end by {minute(max(ends))}."


def _item(one: JsonObject) -> tuple[str, str, str]:
    title = one_line(one["title"] or "")
    return (
        one["item"],
        ", ".join(one["skills"]) or "-",
        title[:TITLE] + ("…" if title[TITLE:] else ""),
    )


@dataclass(frozen=True, slots=True)
class Mode:
    """One thing that the command does. ``run`` gets the environment, ``issue``, ``as_json`` and its ``options``."""

    flag: str
    about: str
    run: Callable[..., None]
    options: tuple[click.Option, ...]


MODES: tuple[Mode, ...] = (
    Mode("--form-team", "Choose agents and people for the ready work.", form_team, FORM_OPTIONS),
    Mode(
        "--assign-tasks", "Match ready items with agents and people.", assign_tasks, ASSIGN_OPTIONS
    ),
    Mode(
        "--monitor-performance",
        "Report how the work went, from the ledger.",
        performance.monitor,
        performance.OPTIONS,
    ),
)
SHARED = (
    click.Option(["--issue"], metavar="REF", help="Only work for this issue, such as 'WAZAA#29'."),
    click.Option(["--json", "as_json"], is_flag=True, help="One JSON object."),
)


def _run(environment: Mapping[str, str], /, **given: Any) -> None:
    chosen = [one for one in MODES if given[one.flag.removeprefix("--").replace("-", "_")]]
    if len(chosen) != 1:
        raise click.UsageError(f"Give one of {', '.join(one.flag for one in MODES)}.")
    mode = chosen[0]
    source = click.get_current_context().get_parameter_source
    for other in MODES:
        if other is mode:
            continue
        for option in other.options:
            if source(str(option.name)) is ParameterSource.COMMANDLINE:
                raise click.UsageError(f"{option.opts[0]} goes with {other.flag}.")
    names = (str(one.name) for one in (*SHARED, *mode.options))
    mode.run(environment, **{name: given[name] for name in names})


crewai_command = click.Command(
    "crewai",
    callback=pass_settings(_run),
    params=[
        *(
            option
            for mode in MODES
            for option in (click.Option([mode.flag], is_flag=True, help=mode.about), *mode.options)
        ),
        *SHARED,
    ],
    help="Form a team, assign ready work, or report on how the work went.",
)
