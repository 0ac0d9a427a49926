"""Offers to install CrewAI when ``ecos up`` has a language model, and nothing to run it in."""

from collections.abc import Mapping
from pathlib import Path

import click

from bot.basics.errors import Misconfigured, Outage
from bot.cli.agents.crewai_install import choose_install_target, describe_install, install_with_progress, name_packages
from bot.cli.output.formatting import print_safe_text
from bot.config.crews import validate_model_name
from bot.config.folder import get_declined_crewai_path
from bot.config.variables import get_data_dir, read_variables_with_defaults
from bot.crews.install_check import CrewaiMissing, find_crew_environment
from bot.crews.llm.providers import find_provider_library
from bot.crews.settings import EXTRACTIVE
from bot.system.files import remove_file
from bot.system.private_files import write_private_file
from bot.system.terminal import has_terminal


def offer_crewai(settings: Mapping[str, str], *, is_model_new: bool, says_yes: bool) -> None:
    """Install CrewAI if the model needs it, and the user agrees on the terminal or with ``--yes``.

    A no is remembered until the user names a model again. The bot starts in any case, and then says what is missing.
    """
    variables = read_variables_with_defaults(settings)
    model = validate_model_name(variables["ECOS_LLM"])
    declined_file = get_declined_crewai_path(get_data_dir(settings))
    if is_model_new:
        remove_file(declined_file)
    if model == EXTRACTIVE or variables["ECOS_CREW_PYTHON"] or not (says_yes or has_terminal()):
        return
    library = find_provider_library(model)
    if _is_installed(library) or _read_declined_model(declined_file) == model:
        return
    try:
        target = choose_install_target()
        print_safe_text(f"\nThe model needs {name_packages(library)}: {describe_install(target, library)}")
        if says_yes or click.confirm("Install it now?", default=True):
            install_with_progress(target, library)
            print_safe_text(f"{name_packages(library)} is now installed.")
        else:
            write_private_file(declined_file, model)
    except (Outage, Misconfigured) as error:
        print_safe_text(f"{error}\nUntil then, ecos works without the model.", err=True)


def _is_installed(library: str | None) -> bool:
    try:
        find_crew_environment(library)
    except CrewaiMissing:
        return False
    return True


def _read_declined_model(file: Path) -> str | None:
    try:
        return file.read_text("utf-8", "replace")
    except OSError:
        return None
