"""Gives commands the environment, the data folder and its settings file, ``--json``, and the answer to a question."""

from collections.abc import Callable, Mapping
from functools import wraps
from typing import TYPE_CHECKING, Concatenate, ParamSpec, TypeVar

import click

from bot.cli.client.checkout import ITEM_PARAMETERS, complete_item
from bot.cli.client.running_demo import beside_demo
from bot.config.given import normalize_environment
from bot.config.installation import add_installation_to_environment
from bot.config.saved import merge_settings_file, read_settings_file
from bot.config.variables import get_data_dir, read_variables_with_defaults
from bot.errors import UserMistake
from bot.system.terminal import has_terminal

if TYPE_CHECKING:
    from bot.cli.output.redaction import Redaction

Given = ParamSpec("Given")
Result = TypeVar("Result")
Decorated = TypeVar("Decorated", bound=Callable[..., object])

OWN_FOLDER = frozenset(("up", "demo", "sandbox", "check", "mcp", "executor", "group init"))
"""They do not get the user's installation. Nor do ``scan``, ``init``, ``setup`` and ``orchestrate``."""
_OF_ONE_BOT = ("ECOS_APP_ID", "ECOS_ECOSYSTEM", "ECOS_GITHUB_API_URL")


class Terminal:
    """``environment``: without the settings file. What errors and logs need is imported when there is one."""

    def __init__(self, environment: Mapping[str, str]) -> None:
        self.environment: Mapping[str, str] = normalize_environment(environment)
        self._settings = self.environment
        self._redaction: Redaction | None = None

    def settings(self) -> Mapping[str, str]:
        """The environment and the settings file. Raises Misconfigured if that file cannot be used."""
        self._settings = normalize_environment(merge_settings_file(self.environment))
        if self._redaction is not None:
            self._redaction.add_settings(self._settings)
        return self._settings

    def choose_data_folder(self, command: str) -> Mapping[str, str]:
        """Have ``command`` use the user's installation, if nothing comes first.

        A running demo does. Then this returns the variable that names its folder, whose settings are not read.
        """
        with_demo = beside_demo(self.environment, command)
        if with_demo is not self.environment:
            return {"ECOS_DATA_DIR": with_demo["ECOS_DATA_DIR"]}
        self.use_installation(command)
        return {}

    def use_installation(self, command: str) -> None:
        """Add the user's installation to the environment, unless ``command`` is to make a folder of its own."""
        if command in OWN_FOLDER:
            return
        found = add_installation_to_environment(self.environment)
        if command != "serve" or not _describes_other_bot(found):
            self.environment = normalize_environment(found)

    @property
    def redaction(self) -> "Redaction":
        """It knows the secrets of all settings that were read."""
        if self._redaction is None:
            from bot.cli.output.redaction import Redaction, secrets_of  # noqa: PLC0415

            self._redaction = Redaction(secrets_of(self.environment))
            self._redaction.add_settings(self._settings)
        return self._redaction

    def start_logs(self) -> None:
        from bot.cli.output.logs import configure_logs  # noqa: PLC0415

        configure_logs(self.redaction)


def pass_environment(
    command: Callable[Concatenate[Mapping[str, str], Given], Result],
) -> Callable[Given, Result]:
    """Call ``command`` with the environment as its first argument: it needs only the data folder."""
    return _passing(lambda terminal: terminal.environment, command)


def pass_settings(
    command: Callable[Concatenate[Mapping[str, str], Given], Result],
) -> Callable[Given, Result]:
    """Call ``command`` with :meth:`Terminal.settings` as its first argument."""
    return _passing(Terminal.settings, command)


def json_option(help_text: str = "One JSON object.") -> Callable[[Decorated], Decorated]:
    """``--json``. The command gets no argument: ``show_result`` and ``wants_json`` know whether it was given."""
    return click.option(
        "--json",
        is_flag=True,
        expose_value=False,
        callback=lambda context, _, given: context.meta.update(json=given),
        help=help_text,
    )


def confirm_erasure() -> None:
    confirm("Erase them permanently?", "erased")


def confirm(question: str, done: str) -> None:
    """Return if the answer is yes. Raises UserMistake, which says that nothing was ``done``."""
    if not has_terminal():
        raise UserMistake(
            f"Nothing was {done}: there is no terminal to ask on. Check what is listed above, then add --yes."
        )
    if not click.confirm(question, err=True):
        raise UserMistake(f"Nothing was {done}.")


def _describes_other_bot(environment: Mapping[str, str]) -> bool:
    """Whether the variables name another App, policy or GitHub than the settings file of the data folder does."""
    saved = read_variables_with_defaults(read_settings_file(get_data_dir(environment)))
    given = {name: environment.get(name, "").strip().rstrip("/") for name in _OF_ONE_BOT}
    return any(text not in ("", saved[name]) for name, text in given.items())


def _passing(
    first: Callable[[Terminal], Mapping[str, str]],
    command: Callable[Concatenate[Mapping[str, str], Given], Result],
) -> Callable[Given, Result]:
    @wraps(command)
    def run(*given: Given.args, **named: Given.kwargs) -> Result:
        context = click.get_current_context()
        demo = context.obj.choose_data_folder(context.command_path.partition(" ")[2])
        environment = {**first(context.obj), **demo}
        for name in ITEM_PARAMETERS:
            if isinstance(words := named.get(name), str):
                named[name] = complete_item(words, environment)
        return command(environment, *given, **named)

    return run
