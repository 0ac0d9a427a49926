"""Prepares ``ecos up``: runs the steps of ``ecos init``, and lets the user choose agent, model and tests."""

from collections.abc import Mapping
from copy import replace
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from bot.cli.init.command import UPDATES_HINT, set_up_installation
from bot.cli.init.files import POLICY_FILE_NAME, save_settings
from bot.cli.init.options import Options
from bot.cli.notify.address import choose_addresses
from bot.cli.output.formatting import print_safe_text
from bot.cli.output.questions import prompt_until_valid
from bot.cli.terminal import Terminal
from bot.cli.up.agent import parse_agent_choice
from bot.cli.up.bubblewrap import offer_bubblewrap
from bot.cli.up.conventions.offer import offer_conventions
from bot.cli.up.data_folder import is_set_up
from bot.cli.up.drafts import ask_who_writes_drafts, find_agent_model
from bot.cli.up.first_run import prepare_agent, prepare_reviewer
from bot.cli.up.model import EXAMPLE_MODEL_LINE, NO_MODEL, decide_code_access, parse_model_choice
from bot.cli.up.pull_request_tests import offer_pull_request_tests
from bot.config.crews import KEY_FILE_VARIABLE, KEY_VARIABLE
from bot.config.folder import make_data_folder
from bot.config.settings import read_settings
from bot.config.settings_file import read_settings_file
from bot.config.variables import (
    AGENT_VARIABLE,
    NO_AGENT,
    NOTIFY_VARIABLE,
    PLANNER_DRAFTS_VARIABLE,
    PLANNER_VARIABLE,
    get_data_dir,
    is_in_sandbox,
    read_variables_with_defaults,
)
from bot.crews.settings import EXTRACTIVE
from bot.features.agents.split.planner_choice import choose_planning_profile
from bot.system.terminal import has_terminal

_MODEL_VARIABLES = ("ECOS_LLM", "ECOS_LLM_BASE_URL", KEY_VARIABLE, KEY_FILE_VARIABLE)


@dataclass(frozen=True, slots=True)
class StartChoices:
    """What the user has chosen for this start."""

    agent: str | None
    """The profile to run, if any."""
    untried_repositories: tuple[str, ...] = ()
    """The repositories whose commands were just accepted."""
    installs_crewai: bool = False
    """Whether the user has already agreed to install CrewAI."""


def prepare_start(
    terminal: Terminal,
    options: Options,
    agent: str | None,
    model: str | None,
    *,
    notify: bool | None = None,
    is_tutorial: bool = False,
) -> StartChoices:
    """Set up and save whatever is missing or newly given as an option, and return what the start is to do."""
    model_settings = _validate_agent_and_model(terminal.load_settings(), agent, model)
    may_ask = has_terminal() and not options.yes
    notify_settings = _choose_notify_settings(terminal, notify, may_ask=may_ask)
    is_policy_new = options.replace or not is_set_up(terminal.load_settings())
    if is_policy_new:
        _run_init_steps(terminal, options)
    elif replace(options, yes=False) != Options(command="up"):
        print_safe_text("ecos is set up already, so the options of `ecos init` count only with --replace.")
    _save_model(terminal, model_settings)
    _save_and_apply_settings(terminal, notify_settings)
    if not is_in_sandbox(terminal.environment):  # Before the test commands, which are proposed from the base.
        offer_conventions(terminal, may_ask=may_ask, is_policy_new=is_policy_new)
    is_first_time = not terminal.load_settings().get(AGENT_VARIABLE)
    accepted: list[str] = []
    if agent or (may_ask and is_first_time):
        name, accepted = prepare_agent(terminal, agent and agent.strip().casefold(), may_ask=may_ask)
        if may_ask:
            _save_and_apply_settings(terminal, offer_bubblewrap(name, terminal.load_settings()))
        _save_planner(terminal, name, may_ask=may_ask)
        reviewer_settings = prepare_reviewer(terminal.load_settings(), name, may_ask=may_ask)
        _save_and_apply_settings(terminal, {AGENT_VARIABLE: name, **reviewer_settings})
    elif options.yes:
        name = NO_MODEL
    else:
        name = read_variables_with_defaults(terminal.load_settings())[AGENT_VARIABLE] or NO_MODEL
    installs_crewai = False
    if may_ask and not is_in_sandbox(terminal.environment):
        installs_crewai = _choose_draft_writer(
            terminal, name, is_first_time=is_first_time, has_model_option=bool(model)
        )
    if may_ask and name != NO_MODEL and not is_tutorial:
        settings = terminal.load_settings()
        offer_pull_request_tests(read_settings(settings, complete=False).policy_file, name, settings)
    return StartChoices(None if name == NO_MODEL else name, tuple(accepted), installs_crewai)


def _validate_agent_and_model(settings: Mapping[str, str], agent: str | None, model: str | None) -> dict[str, str]:
    """Validate ``--agent`` and ``--model``, and return the model's settings.

    This happens before the scan, which may take minutes.
    """
    if agent:
        parse_agent_choice(agent, settings)
    return parse_model_choice(model, settings) if model else {}


def _choose_notify_settings(terminal: Terminal, notify: bool | None, *, may_ask: bool) -> dict[str, str]:
    """Return the settings to save for ``--notify`` or ``--no-notify``. Raises Misconfigured."""
    if notify is None:
        return {}
    if notify:
        addresses = choose_addresses(terminal.environment, terminal.load_settings(), may_ask=may_ask)
        print_safe_text("You get a message when it is your turn. --no-notify turns that off.")
        return {NOTIFY_VARIABLE: addresses}
    if terminal.load_settings().get(NOTIFY_VARIABLE, "").strip():
        print_safe_text("ecos sends no more messages.")
    if terminal.environment.get(NOTIFY_VARIABLE, "").strip():
        print_safe_text(f"Unset {NOTIFY_VARIABLE}, or the next start sends them again.")
    return {NOTIFY_VARIABLE: ""}


def _run_init_steps(terminal: Terminal, options: Options) -> None:
    folder = get_data_dir(terminal.environment)
    if options.file is None and not terminal.load_settings().get("ECOS_ECOSYSTEM"):
        make_data_folder(folder)
        options = replace(options, file=folder / POLICY_FILE_NAME)
    elif options.file is None:
        options = replace(options, file=Path(terminal.load_settings()["ECOS_ECOSYSTEM"]))
    outcome = set_up_installation(terminal, options)
    print_safe_text(f"Your choices are in {outcome.file}")
    if outcome.answers.masters:
        print_safe_text(UPDATES_HINT)
    for warning in outcome.warnings:
        print_safe_text(f"Now {warning}.")
    if outcome.answers.adopted:
        return
    if outcome.answers.masters:
        print_safe_text("The dashboard offers to keep your plan's progress up to date on GitHub.")
    else:
        print_safe_text("Once you have a plan, the dashboard offers to keep its progress up to date on GitHub.")


def _save_planner(terminal: Terminal, agent: str, *, may_ask: bool) -> None:
    if planner := choose_planner_setting(terminal.load_settings(), agent, may_ask=may_ask):
        print_safe_text(f"{planner} also splits your plans, within its limits. {PLANNER_VARIABLE}=none turns that off.")
    if planner is not None:
        _change_planner(terminal, planner)


def _change_planner(terminal: Terminal, planner: str) -> None:
    """Save another planner, who does not inherit the consent to write drafts."""
    changes = {PLANNER_VARIABLE: planner}
    saved = read_settings_file(get_data_dir(terminal.environment))
    if saved.get(PLANNER_DRAFTS_VARIABLE, "no") != "no":
        changes[PLANNER_DRAFTS_VARIABLE] = ""
    _save_and_apply_settings(terminal, changes)


def choose_planner_setting(settings: Mapping[str, str], agent: str, *, may_ask: bool) -> str | None:
    """Return the planner to save now that ``agent`` is chosen, an empty text for none, or None for no change.

    Planning costs money, so only a person who picks a new agent turns it on.
    """
    earlier_agent = settings.get(AGENT_VARIABLE, "")
    planner = settings.get(PLANNER_VARIABLE, "")
    if agent == earlier_agent or planner == NO_AGENT or planner not in ("", earlier_agent):
        return None
    has_model = settings.get("ECOS_LLM", "").strip() not in ("", EXTRACTIVE)
    if may_ask and agent != NO_AGENT and (planner or not has_model):
        return agent
    return "" if planner else None


def _choose_draft_writer(terminal: Terminal, agent: str, *, is_first_time: bool, has_model_option: bool) -> bool:
    """Ask once who writes drafts, and save the answer. Return whether the user has agreed to install CrewAI."""
    settings = terminal.load_settings()
    model = settings.get("ECOS_LLM", "").strip()
    if model not in ("", EXTRACTIVE) or settings.get(PLANNER_DRAFTS_VARIABLE, "").strip():
        return False
    # At the next start, the shell's variables would overrule the saved ones.
    is_model_chosen = has_model_option or any(terminal.environment.get(name, "").strip() for name in _MODEL_VARIABLES)
    agent_model = None if is_model_chosen or agent == NO_AGENT else find_agent_model(agent, settings)
    planner = choose_planning_profile(settings.get(PLANNER_VARIABLE, "").strip(), "")
    if agent_model or planner:
        choice = ask_who_writes_drafts(agent_model, planner, settings, is_first_time=is_first_time)
        _save_model(terminal, choice.named_model)
        _save_and_apply_settings(terminal, choice.settings)
        return choice.installs_crewai
    if is_first_time and not model:
        _save_model(terminal, _ask_for_model(settings))
    return False


def _ask_for_model(settings: Mapping[str, str]) -> dict[str, str]:
    print_safe_text("\nWith a language model, ecos splits plans in prose, and writes drafts. Checklists need none.")
    print_safe_text("It gets the plan, its comments and the code that it asks for.")
    print_safe_text(f"Write its address, its name and the variable that holds its key: {EXAMPLE_MODEL_LINE}")
    return prompt_until_valid("Which model?", NO_MODEL, partial(parse_model_choice, environment=settings))


def _save_model(terminal: Terminal, model: Mapping[str, str]) -> None:
    """Save a model that the user has just named, and say what it will be sent."""
    if not model:
        return
    consent, notice = decide_code_access(model, terminal.load_settings())
    if notice:
        print_safe_text(notice)
    if model["ECOS_LLM"] != EXTRACTIVE and terminal.load_settings().get(PLANNER_VARIABLE):
        _change_planner(terminal, "")
    _save_and_apply_settings(terminal, {**model, **consent})


def _save_and_apply_settings(terminal: Terminal, changes: Mapping[str, str]) -> None:
    """Save ``changes`` in the settings file, and let them override the environment for this start."""
    if changes:
        make_data_folder(get_data_dir(terminal.environment))
        save_settings(get_data_dir(terminal.environment), changes)
        remaining = {name: text for name, text in terminal.environment.items() if name not in changes}
        terminal.environment = remaining
