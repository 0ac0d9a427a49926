"""``ecos crewai``: forms teams, assigns ready work, and reports on how the work went."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

import click
from click.core import ParameterSource

from bot.cli.agents import performance
from bot.cli.agents.staffing import ASSIGN_OPTIONS, FORM_OPTIONS, assign_tasks, form_team
from bot.cli.terminal import pass_settings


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
    mode, source = chosen[0], click.get_current_context().get_parameter_source
    for other in MODES:
        for option in other.options if other is not mode else ():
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
