"""The command ``ecos crewai``, which forms teams, assigns ready work, reports on the work, and installs CrewAI."""

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

import click
from click.core import ParameterSource
from msgspec.structs import asdict

from bot.api.arguments import JsonObject
from bot.basics.vocabulary import AssignmentAlgorithm
from bot.cli.agents import performance
from bot.cli.agents.crewai_install import run_install
from bot.cli.agents.team import EMPTY_ROSTER_MESSAGE, format_skills
from bot.cli.client.remote import call_as_operator
from bot.cli.output.formatting import (
    align_columns,
    collapse_whitespace,
    format_count,
    print_safe_text,
    show_json,
    truncate_to_minute,
)
from bot.cli.output.markdown import show_table
from bot.cli.terminal import Terminal, pass_settings
from bot.features.agents.teams.model import (
    AssignTasks,
    FormTeam,
    TeamCriteria,
    TeamGoal,
    TeamScoreWeights,
    UnassignedReason,
)
from bot.features.agents.teams.operations import ASSIGN, FORM

MAX_ITEMS_PER_REASON = 10
"""The number of unassigned items that are listed for each reason."""
MAX_TITLE_CHARACTERS = 50
"""The length at which the title of an item is cut off."""
OutputBlock = str | list[tuple[str, ...]]
"""One piece of output: a line of text, or a table as a list of rows with the header first."""
DEFAULT_WEIGHTS = asdict(TeamScoreWeights())
UNASSIGNED_REASON_TEXTS = {
    UnassignedReason.NO_ACCESS: "Nobody may work in the repository",
    UnassignedReason.NO_SKILL: "Nobody who may work there has a required skill",
    UnassignedReason.BARRED: "Those who fit are agents that gave it back, or see a blocker that its readers do not",
    UnassignedReason.NO_CAPACITY: "Those who fit have no capacity left",
}
_SCORE_LEGEND = """
skills         levels from 1 to 5; a skill without a number has 5
coverage       skills that the work requires and the team has; more of them beat any score
diversity      how evenly the team's levels are spread over these skills, from 0 to 1
communication  how far apart the members' repositories are, from 0 to 1
fit            how well the best member for an item fits it, from 0 to 1; the mean of all items

`ecos crewai --assign-tasks` shows who would do what."""


def _parse_size_option(context: click.Context, parameter: click.Parameter, text: str) -> int | None:
    """Parse ``--size`` into a number of team members, or None for "optimal"."""
    if not re.fullmatch("optimal|[1-9][0-9]{0,5}", text.lower()):
        raise click.BadParameter("write optimal, or a number of members such as 3")
    return int(text) if text.isdigit() else None


def _parse_weights_option(context: click.Context, parameter: click.Parameter, text: str | None) -> TeamScoreWeights:
    """Parse ``--weights``, a comma-separated list of numbers that are given by position or as ``name=number``."""
    weights: dict[str, float] = {}
    parts = text.split(",") if text else []
    for position, part in enumerate(parts):
        name, _, number = map(str.strip, part.rpartition("="))
        name = name or dict(enumerate(DEFAULT_WEIGHTS)).get(position, "")
        if name not in DEFAULT_WEIGHTS.keys() - weights or not re.fullmatch(r"\d{0,3}\.\d+|\d{1,3}", number):
            raise click.BadParameter(
                f"give {', '.join(DEFAULT_WEIGHTS)} a number from 0 to 999, each once: 0.8,0.2,0.9 or fit=1,size=0"
            )
        weights[name] = float(number)
    return TeamScoreWeights(**weights)


FORM_TEAM_OPTIONS = (
    click.Option(
        ["--skills"],
        type=click.Choice([mix.value for mix in TeamGoal], case_sensitive=False),
        default=TeamGoal.DIVERSE.value,
        help="Choose the team with the best score (diverse, the default), the fewest members "
        "(covering), or the best score without counting diversity (specialised).",
    ),
    click.Option(
        ["--size"],
        default="optimal",
        metavar="optimal|N",
        callback=_parse_size_option,
        help="The number of members of the team.",
    ),
    click.Option(
        ["--weights"],
        metavar="NAME=W,…",
        callback=_parse_weights_option,
        help=f"The weights of a team's score. "
        f"The default is {','.join(f'{name}={weight}' for name, weight in DEFAULT_WEIGHTS.items())}",
    ),
)
ASSIGN_TASKS_OPTIONS = (
    click.Option(
        ["--algorithm"],
        type=click.Choice([algorithm.value for algorithm in AssignmentAlgorithm], case_sensitive=False),
        default=AssignmentAlgorithm.HUNGARIAN.value,
        help="Find the best assignment overall (hungarian, the default), or assign one item after the other.",
    ),
    click.Option(
        ["--apply"],
        is_flag=True,
        help="Offer each item to its assignee for 24 hours, instead of only printing the result.",
    ),
)


def form_team(environment: Mapping[str, str], /, as_json: bool, **options: Any) -> None:
    """Ask the bot to form a team for the ready work, and print the team."""
    request = FormTeam(TeamCriteria(TeamGoal(options["skills"]), options["size"], options["weights"]), options["issue"])
    _print_result(call_as_operator(environment, FORM, request), _render_team, as_json)


def assign_tasks(environment: Mapping[str, str], /, as_json: bool, **options: Any) -> None:
    """Ask the bot to match the ready items with agents and people, and print the assignment."""
    request = AssignTasks(AssignmentAlgorithm(options["algorithm"]), options["issue"], options["apply"])
    _print_result(call_as_operator(environment, ASSIGN, request), _render_assignment, as_json)


def install(environment: Mapping[str, str], /, as_json: bool, issue: str | None) -> None:
    """Install CrewAI for this user. No bot is needed for that."""
    if issue is not None:
        raise click.UsageError("--issue does not go with --install.")
    run_install(environment, as_json=as_json)


def _print_result(
    result: JsonObject, render: Callable[[JsonObject, str], Iterator[OutputBlock]], as_json: bool
) -> None:
    """Print the bot's result as JSON, or as the lines and tables that ``render`` makes of it."""
    scope = f" of {result['issue']}" if result["issue"] else ""
    if as_json:
        show_json(result)
    elif not result["roster"]:
        print_safe_text(EMPTY_ROSTER_MESSAGE)
    elif not result["ready"]:
        print_safe_text(f"No work{scope} is ready: `ecos ready` shows how much is in progress or blocked.")
    else:
        for block in render(result, format_count(result["ready"], "ready item") + scope):
            if isinstance(block, str):
                print_safe_text(block)
            else:
                show_table(block[0], block[1:])
        for name, reason in result["unavailable"].items():
            print_safe_text(f"{name} gets no work: {reason}")
        if result["left_out"]:
            print_safe_text(f"Left out: {format_count(result['left_out'], 'item')} of lower rank. Use --issue.")
        if result.get("members"):
            print_safe_text(_SCORE_LEGEND)


def _render_team(team: JsonObject, work: str) -> Iterator[OutputBlock]:
    """Yield the lines and tables that show a team: its members, the terms of its score, and the skills that it covers.

    ``work`` describes the work that the team is for, such as "3 ready items".
    """
    members = team["members"]
    weights = team["weights"]
    if not members:
        yield f"No team for {work}: nobody has access, a skill and capacity for any."
        yield "`ecos crewai --assign-tasks` gives the reason for each."
        return
    yield f"A team of {len(members)} for {work}, from {format_count(team['candidates'], 'candidate')}"
    if (free := sum(member["free"] for member in members)) < team["ready"]:
        yield f"It can take at most {free:,} of them now."
    yield ""
    rows = ((member["name"], str(member["free"]), format_skills(member["skills"])) for member in members)
    yield [("member", "can take", "skills"), *rows]
    coverage_labels = {
        "covered": "Covered",
        "uncovered": "Only candidates outside the team have",
        "missing": "No candidate has",
    }
    required = sum(len(team[key]) for key in coverage_labels)
    terms = [("coverage", f"{len(team['covered'])} of {required}", "condition", "")]
    for name, sign in (("diversity", 1), ("communication", -1), ("fit", 1), ("size", -1)):
        value = team.get(name, len(members))
        terms.append((name, f"{value:.3g}", f"{weights[name]:g}", f"{sign * weights[name] * value or 0:+.3f}"))
    yield ""
    yield [("term", "value", "weight", "adds"), *terms, ("score", "", "", f"{team['score']:+.3f}")]
    yield ""
    yield from (f"{label}: {', '.join(team[key])}" for key, label in coverage_labels.items() if team[key])
    if not required:
        yield "No item requires a skill: label issues with the skills of `ecos team list`."
    yield (
        "Exact: no team is better."
        if team["exact"]
        else (
            f"Not all teams were tried. The best one scores at most {team['bound']:.3f}, covers at most "
            f"{format_count(team['most_covered'], 'skill')}, and has at least {format_count(team['fewest'], 'member')}."
        )
    )


def _render_assignment(result: JsonObject, work: str) -> Iterator[OutputBlock]:
    """Yield the lines and tables that show who gets which item, why other items stay unassigned, and which
    offers change.
    """
    assigned = result["assigned"]
    total = sum(row["fit"] for row in assigned)
    yield f"{len(assigned):,} of {work} assigned by {result['algorithm']}; total fit {total:.2f}"
    if result["trouble"]:
        yield f"hungarian was not used: {result['trouble']}"
    if assigned:
        rows = ((row["worker"], f"{row['fit']:.2f}", *_format_item_cells(row)) for row in assigned)
        yield ""
        yield [("to", "fit", "item", "requires", "title"), *rows]
    for reason, heading in UNASSIGNED_REASON_TEXTS.items():
        if unassigned := [row for row in result["unassigned"] if row["reason"] == reason]:
            yield f"\n{heading}: {len(unassigned):,}"
            yield from (
                f"  {line}" for line in align_columns([*map(_format_item_cells, unassigned[:MAX_ITEMS_PER_REASON])])
            )
            if unassigned[MAX_ITEMS_PER_REASON:]:
                yield f"  … and {len(unassigned[MAX_ITEMS_PER_REASON:]):,} more (--json)"
    new_offers = format_count(result["new_offers"], "offer")
    withdrawn = result["withdrawn_offers"]
    if not (result["new_offers"] or withdrawn):
        yield ("\nThese are offered already: --apply only renews them." if assigned else "\nNothing to offer.")
    elif result["applied"]:
        yield f"\n{new_offers} made, {withdrawn} withdrawn. Whoever claims an item gets it."
    else:
        yield f"\nNothing was changed. --apply makes {new_offers} and withdraws {withdrawn}."
    if result["applied"] and (offer_ends := [*filter(None, (row["offered_until"] for row in assigned))]):
        yield f"The offers end by {truncate_to_minute(max(offer_ends))}."


def _format_item_cells(row: JsonObject) -> tuple[str, str, str]:
    """Return the table cells for an item: its name, its required skills and its shortened title."""
    title = collapse_whitespace(row["title"] or "")
    return (
        row["item"],
        ", ".join(row["skills"]) or "-",
        title[:MAX_TITLE_CHARACTERS] + ("…" if title[MAX_TITLE_CHARACTERS:] else ""),
    )


@dataclass(frozen=True, slots=True)
class CrewaiMode:
    """One mode of ``ecos crewai``, which a flag such as ``--form-team`` selects."""

    flag: str
    about: str
    """The help text of the flag."""
    run: Callable[..., None]
    """Carries out the mode. It gets the environment, ``issue``, ``as_json`` and the values of ``options``."""
    options: tuple[click.Option, ...]
    """The options that are allowed only in this mode."""


MODES: tuple[CrewaiMode, ...] = (
    CrewaiMode("--form-team", "Choose agents and people for the ready work.", form_team, FORM_TEAM_OPTIONS),
    CrewaiMode("--assign-tasks", "Match ready items with agents and people.", assign_tasks, ASSIGN_TASKS_OPTIONS),
    CrewaiMode(
        "--monitor-performance",
        "Report how the work went, from the database.",
        performance.report_performance,
        performance.OPTIONS,
    ),
    CrewaiMode(
        "--install", "Install CrewAI, SciPy and the library for the model in ECOS_LLM, for this user.", install, ()
    ),
)
SHARED_OPTIONS = (
    click.Option(["--issue"], metavar="REF", help="Consider only the work of this plan, such as 'api#12'."),
    click.Option(["--json", "as_json"], is_flag=True, help="Print the result as one JSON object."),
)


def _run_selected_mode(environment: Mapping[str, str], /, **options: Any) -> None:
    """Run the one mode whose flag is set. Raises a usage error if an option of another mode is given."""
    chosen = [candidate for candidate in MODES if options[candidate.flag.removeprefix("--").replace("-", "_")]]
    if len(chosen) != 1:
        raise click.UsageError(f"Give one of {', '.join(candidate.flag for candidate in MODES)}.")
    mode = chosen[0]
    get_source = click.get_current_context().get_parameter_source
    for other_mode in MODES:
        if other_mode is mode:
            continue
        for option in other_mode.options:
            if get_source(str(option.name)) is ParameterSource.COMMANDLINE:
                raise click.UsageError(f"{option.opts[0]} goes with {other_mode.flag}.")
    names = (str(accepted_option.name) for accepted_option in (*SHARED_OPTIONS, *mode.options))
    mode.run(environment, **{name: options[name] for name in names})


@click.pass_obj
def _run_with_settings(terminal: Terminal, /, **options: Any) -> None:
    if options["install"]:  # It installs for the user's own model, so a running demo has no part in it.
        terminal.use_installation("crewai")
        _run_selected_mode(terminal.load_settings(), **options)
    else:
        pass_settings(_run_selected_mode)(**options)


crewai_command = click.Command(
    "crewai",
    callback=_run_with_settings,
    params=[
        *(
            option
            for mode in MODES
            for option in (click.Option([mode.flag], is_flag=True, help=mode.about), *mode.options)
        ),
        *SHARED_OPTIONS,
    ],
    help="Form a team, assign ready work, report on how the work went, or install CrewAI.",
)
