"""Gives commands the environment, the data folder and its settings file, ``--json``, and confirmation prompts."""

from collections.abc import Callable, Mapping
from functools import wraps
from typing import Concatenate

import click

from bot.basics.errors import UserMistake
from bot.cli.client.checkout import ITEM_PARAMETERS, complete_item
from bot.cli.client.running_demo import COMMANDS_PREFERRING_SCAN, redirect_to_demo
from bot.cli.output.logs import configure_logs
from bot.cli.output.redaction import SecretRedactor, list_secret_settings
from bot.config.installation import add_installation_to_environment
from bot.config.normalization import normalize_environment
from bot.config.settings_file import load_settings, read_settings_file
from bot.config.variables import KEEP_AWAKE_VARIABLE, get_data_dir, read_variables_with_defaults
from bot.runner_api.preflight.reported_causes import ReportedCauses
from bot.system.optional_packages import hide_packages
from bot.system.terminal import has_terminal

COMMANDS_WITH_OWN_FOLDER = frozenset(("up", "demo", "sandbox", "mcp", "executor", "group init"))
"""The commands that do not use the user's remembered installation.

``scan``, ``init``, ``setup`` and ``orchestrate`` do not use it either.
"""
_BOT_IDENTITY_VARIABLES = ("ECOS_APP_ID", "ECOS_ECOSYSTEM", "ECOS_GITHUB_API_URL")


class Terminal:
    """Holds the environment and the settings of one command, and hides their secrets in errors and logs."""

    def __init__(self, environment: Mapping[str, str], *, has_data_folder: bool = False) -> None:
        self.environment: Mapping[str, str] = normalize_environment(environment)
        """The environment variables, without those of the settings file."""
        self.reported_causes = ReportedCauses()
        self._has_data_folder = has_data_folder
        self._demo_variables: Mapping[str, str] = {}
        self._settings = self.environment
        self._redaction: SecretRedactor | None = None

    def load_settings(self) -> Mapping[str, str]:
        """Return the environment merged with the settings file. Raises Misconfigured if that file cannot be used."""
        self._settings = load_settings(self.environment)
        if self._redaction is not None:
            self._redaction.add_settings(self._settings)
        return self._settings

    def choose_data_folder(self, command: str) -> Mapping[str, str]:
        """Have ``command`` use the user's remembered installation, unless something else takes precedence.

        A running demo takes precedence. This then returns the variables for using the demo's folder, whose
        settings are not read. Otherwise it returns an empty mapping. Only the first call chooses.
        """
        if not self._has_data_folder:
            self._demo_variables = self._use_demo_or_installation(command)
            self._has_data_folder = True
        return self._demo_variables

    def _use_demo_or_installation(self, command: str) -> Mapping[str, str]:
        with_demo = redirect_to_demo(self.environment, command)
        if with_demo is not self.environment:
            self.environment = {**with_demo, KEEP_AWAKE_VARIABLE: "no"}
            return self.environment
        self.use_installation(command)
        return {}

    def use_installation(self, command: str) -> None:
        """Add the user's installation to the environment, unless ``command`` is to make a folder of its own."""
        if command in COMMANDS_WITH_OWN_FOLDER:
            return
        extended_environment = add_installation_to_environment(
            self.environment, may_read_scan=command in COMMANDS_PREFERRING_SCAN
        )
        if command != "serve" or not _describes_other_bot(extended_environment):
            self.environment = normalize_environment(extended_environment)

    @property
    def redaction(self) -> SecretRedactor:
        """The filter that hides secrets in output. It knows the secrets of all settings that were read."""
        if self._redaction is None:
            self._redaction = SecretRedactor(list_secret_settings(self.environment))
            self._redaction.add_settings(self._settings)
        return self._redaction

    def start_logs(self) -> None:
        # structlog loads rich if it finds it, for tracebacks that ecos does not show.
        with hide_packages(("rich",)):
            configure_logs(self.redaction)


def pass_environment[**CommandParams, CommandResult](
    command: Callable[Concatenate[Mapping[str, str], CommandParams], CommandResult],
) -> Callable[CommandParams, CommandResult]:
    """Decorate ``command`` so that it gets the environment, without the settings file, as its first argument.

    This is for commands that need only the data folder.
    """
    return _inject_environment(lambda terminal: terminal.environment, command)


def pass_settings[**CommandParams, CommandResult](
    command: Callable[Concatenate[Mapping[str, str], CommandParams], CommandResult],
) -> Callable[CommandParams, CommandResult]:
    """Decorate ``command`` so that it gets the result of :meth:`Terminal.load_settings` as its first argument."""
    return _inject_environment(Terminal.load_settings, command)


def json_option[Decorated: Callable[..., object]](
    help_text: str = "Print the result as one JSON object.",
) -> Callable[[Decorated], Decorated]:
    """Return a decorator that adds the option ``--json`` to a command.

    The command gets no argument for it: the functions that print results look up in click's context whether
    it was given.
    """
    return click.option(
        "--json",
        is_flag=True,
        expose_value=False,
        callback=lambda context, _, is_set: context.meta.update(json=is_set),
        help=help_text,
    )


def confirm_erasure() -> None:
    require_confirmation("Erase them permanently?", "erased")


def require_confirmation(question: str, done: str) -> None:
    """Ask ``question`` on the terminal, and return only if the answer is yes.

    Otherwise, or if there is no terminal, this raises UserMistake, which says that nothing was ``done``.
    """
    if not has_terminal():
        raise UserMistake(
            f"Nothing was {done}: there is no terminal to ask on. Check what is listed above, then add --yes."
        )
    if not click.confirm(question, err=True):
        raise UserMistake(f"Nothing was {done}.")


def _describes_other_bot(environment: Mapping[str, str]) -> bool:
    """Return whether the variables name another App, policy or GitHub than the settings file of the data
    folder does.
    """
    saved = read_variables_with_defaults(read_settings_file(get_data_dir(environment)))
    configured = {name: environment.get(name, "").strip().rstrip("/") for name in _BOT_IDENTITY_VARIABLES}
    return any(text not in ("", saved[name]) for name, text in configured.items())


def _inject_environment[**CommandParams, CommandResult](
    get_environment: Callable[[Terminal], Mapping[str, str]],
    command: Callable[Concatenate[Mapping[str, str], CommandParams], CommandResult],
) -> Callable[CommandParams, CommandResult]:
    """Wrap ``command`` so that it gets an environment as its first argument, and the names of items in full."""

    @wraps(command)
    def run_with_environment(*args: CommandParams.args, **kwargs: CommandParams.kwargs) -> CommandResult:
        context = click.get_current_context()
        demo_variables = context.obj.choose_data_folder(context.command_path.partition(" ")[2])
        environment = demo_variables or get_environment(context.obj)
        for name in ITEM_PARAMETERS:
            if isinstance(item_text := kwargs.get(name), str):
                kwargs[name] = complete_item(item_text, environment)
        return command(environment, *args, **kwargs)

    return run_with_environment
