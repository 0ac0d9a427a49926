"""What ``ecos up`` does before it starts: the steps of ``ecos init``, and the choice of agent, model and tests.

A later start imports none of the steps that it does not need.
"""

from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from pathlib import Path

from bot.cli.init.files import NAME, save_settings
from bot.cli.init.options import Options
from bot.cli.output.formatting import show
from bot.cli.output.questions import ask
from bot.cli.terminal import Terminal
from bot.cli.up.model import EXAMPLE, NONE, decide_on_code, read_model
from bot.cli.up.place import is_set_up
from bot.config.folder import make_data_folder
from bot.config.variables import get_data_dir, read_variables_with_defaults
from bot.system.terminal import has_terminal, substitute_program_name

AGENT = "ECOS_AGENT"


def prepare(
    terminal: Terminal, options: Options, agent: str | None, model: str | None
) -> str | None:
    """Set up and save what is missing or given anew. Returns the profile to run, if any."""
    given = _read_given(terminal.settings(), agent, model)
    if options.replace or not is_set_up(terminal.settings()):
        _set_up(terminal, options)
    elif replace(options, yes=False) != Options(command="up"):
        show("ecos is set up already, so the options of `ecos init` count only with --replace.")
    _save_model(terminal, given)
    may_ask = has_terminal() and not options.yes
    is_first_time = not terminal.settings().get(AGENT)
    if agent or (may_ask and is_first_time):
        from bot.cli.up.first_run import prepare_agent  # noqa: PLC0415

        name = prepare_agent(terminal, agent and agent.strip().casefold(), may_ask=may_ask)
        if may_ask and is_first_time and not terminal.settings().get("ECOS_LLM"):
            _save_model(terminal, _ask_for_model(terminal.settings()))
        _save(terminal, {AGENT: name})
    elif options.yes:
        name = NONE
    else:
        name = read_variables_with_defaults(terminal.settings())[AGENT] or NONE
    return None if name == NONE else name


def _read_given(
    settings: Mapping[str, str], agent: str | None, model: str | None
) -> dict[str, str]:
    """Check both options before the scan, which may take minutes. Returns the model's settings."""
    if agent:
        from bot.cli.up.agent import read_agent  # noqa: PLC0415

        read_agent(agent, settings)
    return read_model(model, settings) if model else {}


def _set_up(terminal: Terminal, options: Options) -> None:
    from bot.cli.init.command import set_up  # noqa: PLC0415

    folder = get_data_dir(terminal.environment)
    if options.file is None and not terminal.settings().get("ECOS_ECOSYSTEM"):
        make_data_folder(folder)
        options = replace(options, file=folder / NAME)
    elif options.file is None:
        options = replace(options, file=Path(terminal.settings()["ECOS_ECOSYSTEM"]))
    outcome = set_up(terminal, options)
    show(f"Your choices are in {outcome.file}")
    for warning in outcome.warnings:
        show(f"Now {warning}.")
    if not outcome.answers.adopted:
        show(substitute_program_name("To adopt ecos later, run `ecos adopt` while it runs."))


def _ask_for_model(settings: Mapping[str, str]) -> dict[str, str]:
    show("\nWith a language model, ecos splits plans in prose. Checklists need none.")
    show("It gets the plan, its comments and the code that it asks for.")
    show(f"Write its address, its name and the variable that holds its key: {EXAMPLE}")
    return ask("Which model?", NONE, partial(read_model, environment=settings))


def _save_model(terminal: Terminal, model: Mapping[str, str]) -> None:
    """Save a model that the user has just named, and say what it will be sent."""
    if not model:
        return
    consent, notice = decide_on_code(model, terminal.settings())
    if notice:
        show(notice)
    _save(terminal, {**model, **consent})


def _save(terminal: Terminal, saved: Mapping[str, str]) -> None:
    """Save these settings. For this start, they also come before those of the environment."""
    if saved:
        make_data_folder(get_data_dir(terminal.environment))
        save_settings(get_data_dir(terminal.environment), saved)
        kept = {name: text for name, text in terminal.environment.items() if name not in saved}
        terminal.environment = kept
