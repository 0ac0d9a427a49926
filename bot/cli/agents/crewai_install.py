"""Installs CrewAI, for ``ecos crewai --install`` and for ``ecos up``, and shows the progress."""

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from functools import partial

from rich.progress import Progress, SpinnerColumn, TextColumn, TimeElapsedColumn

from bot.basics.errors import Misconfigured
from bot.cli.output.formatting import print_safe_text, replace_hidden_characters, show_json
from bot.cli.output.styled import create_console
from bot.config.crews import validate_model_name
from bot.config.variables import read_variables_with_defaults
from bot.crews.install_check import (
    CrewEnvironment,
    InstallState,
    advise_installing_crewai,
    get_neighbouring_environment,
    get_user_environment,
    is_container_image,
)
from bot.crews.installer import estimate_megabytes, install_crewai
from bot.crews.llm.providers import find_provider_library


def run_install(environment: Mapping[str, str], *, as_json: bool) -> None:
    """Install CrewAI with the library for the model in ``ECOS_LLM``, unless both are installed already."""
    variables = read_variables_with_defaults(environment)
    library = find_provider_library(validate_model_name(variables["ECOS_LLM"]))
    target = choose_install_target()
    has_changed = install_with_progress(target, library)
    if as_json:
        show_json({"python": str(target.python), "library": library, "changed": has_changed})
    else:
        state = "is now installed" if has_changed else "is installed already"
        print_safe_text(f"{name_packages(library)} {state} in {target.folder}")
    if variables["ECOS_CREW_PYTHON"]:
        print_safe_text("ecos uses it once you unset ECOS_CREW_PYTHON, and restart ecos.", err=True)


def choose_install_target() -> CrewEnvironment:
    """Return the user's environment, unless ``make setup`` has made one for this ecos. Raises Misconfigured."""
    if is_container_image():
        raise Misconfigured(f"Nothing can be installed in a container of ecos: {advise_installing_crewai()}")
    neighbour = get_neighbouring_environment()
    if neighbour.read_state() is InstallState.COMPLETE:
        return neighbour
    try:
        return get_user_environment()
    except OSError as error:
        raise Misconfigured(f"CrewAI is installed in your home folder, but {error}") from None


def name_packages(library: str | None) -> str:
    return f"CrewAI with {library}" if library else "CrewAI"


def describe_install(target: CrewEnvironment, library: str | None) -> str:
    """Say what an install takes, such as ``about 750 MB in ~/.local/share/ecos-crewai``."""
    return f"about {estimate_megabytes(target, library)} MB in {target.folder}"


def install_with_progress(target: CrewEnvironment, library: str | None) -> bool:
    """Install what ``target`` lacks, and return whether it lacked anything. Raises Outage or Misconfigured."""
    with _show_progress() as report:
        return install_crewai(target, library, report)


@contextmanager
def _show_progress() -> Iterator[Callable[[str], None]]:
    """Yield a function that shows a step on standard error. On a terminal, each step replaces the one before."""
    console = create_console(err=True)
    if not console.is_interactive:
        yield partial(print_safe_text, err=True)
        return
    columns = (SpinnerColumn(), TimeElapsedColumn(), TextColumn("{task.description}", markup=False))
    with Progress(*columns, console=console, transient=True, refresh_per_second=4) as progress:
        task = progress.add_task("Checking CrewAI", total=None)
        yield lambda line: progress.update(task, description=replace_hidden_characters(line))
