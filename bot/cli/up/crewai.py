"""Offers to install CrewAI when a command has a language model, and nothing to run it in."""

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


def offer_crewai(
    settings: Mapping[str, str],
    *,
    is_model_new: bool,
    says_yes: bool,
    has_agreed: bool = False,
    remembers_no: bool = True,
) -> None:
    """Install CrewAI if the model needs it, and the user agrees on the terminal or with ``--yes``.

    ``has_agreed`` says that the install was part of an earlier question. With ``remembers_no``, the data folder keeps
    a no until the user names a model again. The caller goes on in any case, and then says what is missing.
    """
    model = validate_model_name(read_variables_with_defaults(settings)["ECOS_LLM"])
    declined_file = get_declined_crewai_path(get_data_dir(settings))
    if is_model_new or has_agreed:
        remove_file(declined_file)
    if not (says_yes or has_terminal()) or not _needs_install(settings) or _read_declined_model(declined_file) == model:
        return
    library = find_provider_library(model)
    try:
        target = choose_install_target()
        if not has_agreed:
            print_safe_text(f"\nThe model needs {name_packages(library)}: {describe_install(target, library)}")
        if has_agreed or says_yes or click.confirm("Install it now?", default=True):
            install_with_progress(target, library)
            print_safe_text(f"{name_packages(library)} is now installed.")
        elif remembers_no:
            write_private_file(declined_file, model)
    except (Outage, Misconfigured) as error:
        print_safe_text(f"{error}\nUntil then, ecos works without the model.", err=True)


def describe_needed_install(settings: Mapping[str, str]) -> str | None:
    """Say what must be installed for the model in ``settings``, if anything. Raises Misconfigured if it cannot be."""
    if not _needs_install(settings):
        return None
    library = find_provider_library(settings["ECOS_LLM"])
    return f"{name_packages(library)}: {describe_install(choose_install_target(), library)}"


def _needs_install(settings: Mapping[str, str]) -> bool:
    variables = read_variables_with_defaults(settings)
    if variables["ECOS_LLM"] == EXTRACTIVE or variables["ECOS_CREW_PYTHON"]:
        return False
    try:
        find_crew_environment(find_provider_library(variables["ECOS_LLM"]))
    except CrewaiMissing:
        return True
    return False


def _read_declined_model(file: Path) -> str | None:
    try:
        return file.read_text("utf-8", "replace")
    except OSError:
        return None
