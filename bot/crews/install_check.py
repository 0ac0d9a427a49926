"""Finds the Python environment in which crews run, and says what to run if there is none.

CrewAI needs an older Python than ecos, so it has an environment of its own, which :mod:`bot.crews.installer` makes.
"""

import hashlib
import os
import subprocess
import sys
from contextlib import suppress
from dataclasses import dataclass
from enum import Enum, auto
from pathlib import Path

from bot import __version__
from bot.basics.errors import Misconfigured
from bot.crews.llm.providers import find_provider_library
from bot.crews.settings import EXTRACTIVE, CrewSettings
from bot.system.places import get_user_data_folder, get_venv_python
from bot.system.terminal import WINDOWS

CREW_PYTHON_VERSION = "3.13"
"""The newest version of Python on which CrewAI runs."""
LOCKS_FOLDER = Path(__file__).with_name("locks")
"""Has ``crewai.txt``, and for each provider's library a lock with the packages that it adds to those."""
INSTALL_COMMAND = "ecos crewai --install"
IMAGE_MARKER = "built-as-image"
"""The file that the Containerfile leaves in its installation."""
UNFINISHED_RECEIPT = "unfinished\n"
INTERPRETER_TIMEOUT_SECONDS = 30
"""How long the crews' interpreter may take to start."""
_FIND_CREWAI_SCRIPT = "import importlib.util, sys; sys.exit(importlib.util.find_spec('crewai') is None)"


class CrewaiMissing(Misconfigured):
    """Raised if no environment can run crews. The message is one line, which says what to run."""


class InstallState(Enum):
    MISSING = auto()
    UNFINISHED = auto()
    """The install was interrupted, has failed, or is still running."""
    OUTDATED = auto()
    """Another version of ecos installed it, or one with other locks."""
    COMPLETE = auto()
    SELF_MADE = auto()
    """The environment has no receipt, since the user has made it without ecos."""


@dataclass(frozen=True, slots=True)
class CrewEnvironment:
    """A virtual environment for crews, which may not exist yet."""

    folder: Path

    @property
    def python(self) -> Path:
        return get_venv_python(self.folder)

    @property
    def receipt_file(self) -> Path:
        """The file that says that an install has begun, and at its end, what was installed."""
        return self.folder / "ecos-receipt.txt"

    def get_path_file(self, library: str) -> Path:
        """Return the ``.pth`` file that puts a provider's library on the import path, once all of it is installed."""
        packages = "Lib/site-packages" if WINDOWS else f"lib/python{CREW_PYTHON_VERSION}/site-packages"
        return self.folder / packages / f"ecos-{library}.pth"

    def lacks_library(self, library: str | None) -> bool:
        return library is not None and not os.access(self.get_path_file(library), os.F_OK)

    def read_state(self) -> InstallState:
        has_python = os.access(self.python, os.F_OK)  # false, too, once the Python that it links to is removed
        try:
            receipt = self.receipt_file.read_text("utf-8", "replace")
        except FileNotFoundError:
            return InstallState.SELF_MADE if has_python else InstallState.MISSING
        except OSError:
            return InstallState.MISSING
        if not receipt.startswith("ecos "):
            return InstallState.UNFINISHED
        if receipt != build_receipt():
            return InstallState.OUTDATED
        return InstallState.COMPLETE if has_python else InstallState.MISSING


def build_receipt() -> str:
    """Return the text that marks an environment as completely installed by this version of ecos, from its locks."""
    locks = b"".join(lock.read_bytes() for lock in sorted(LOCKS_FOLDER.glob("*.txt")))
    return f"ecos {__version__}\nlocks {hashlib.sha256(locks).hexdigest()}\n"


def get_user_environment() -> CrewEnvironment:
    """Return the environment that ``ecos crewai --install`` makes. Raises OSError if the user has no home folder.

    No settings file has a say in its place, since such a file may have come with the working directory.
    """
    return CrewEnvironment(get_user_data_folder(os.environ) / "ecos-crewai")  # noqa: TID251


def get_neighbouring_environment() -> CrewEnvironment:
    """Return the environment beside that of ecos, such as ``.venv-crew`` of ``make setup``."""
    return CrewEnvironment(Path(f"{sys.prefix}-crew"))


def find_crew_environment(library: str | None = None) -> CrewEnvironment:
    """Return an environment that has CrewAI, SciPy and the provider's ``library``. Raises CrewaiMissing."""
    neighbour = get_neighbouring_environment()
    states = {neighbour: neighbour.read_state()}
    with suppress(OSError):
        own = get_user_environment()
        states[own] = own.read_state()
    for environment, state in states.items():
        if state is InstallState.COMPLETE and not environment.lacks_library(library):
            return environment
    if states[neighbour] is InstallState.SELF_MADE:
        return neighbour
    if InstallState.UNFINISHED in states.values():
        problem = "The last install of CrewAI did not complete"
    elif InstallState.COMPLETE in states.values():
        problem = f"CrewAI is installed without {library}, which this model needs"
    elif InstallState.OUTDATED in states.values():
        problem = "CrewAI was installed by another version of ecos"
    else:
        problem = "CrewAI is not installed"
    raise CrewaiMissing(f"{problem}: {advise_installing_crewai()}")


def select_crew_python(settings: CrewSettings) -> Path:
    """Return the interpreter in which to start crews now. Raises CrewaiMissing."""
    if settings.python is not None:
        return settings.python
    library = None if settings.model.replay else find_provider_library(settings.model.name)
    return find_crew_environment(library).python


def check_crewai(settings: CrewSettings | None) -> str | None:
    """Return a line with the remedy if a model is set and CrewAI is missing, and else None. CrewAI is not imported."""
    if settings is None or settings.model.name == EXTRACTIVE:
        return None
    try:
        python = select_crew_python(settings)
    except CrewaiMissing as error:
        return str(error)
    return None if has_crewai(python, dict(settings.environment)) else explain_missing_crewai(settings)


def has_crewai(python: Path, variables: dict[str, str]) -> bool:
    """Return whether the interpreter ``python`` starts with the environment ``variables``, and finds CrewAI."""
    try:
        subprocess.run(  # noqa: S603 the crews' interpreter
            [python, "-I", "-c", _FIND_CREWAI_SCRIPT],
            env=variables,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=INTERPRETER_TIMEOUT_SECONDS,
            check=True,
        )
    except subprocess.TimeoutExpired:
        return True  # The machine is busy. If CrewAI is missing, the first crew run will report it.
    except OSError, subprocess.CalledProcessError:
        return False
    return True


def explain_missing_crewai(settings: CrewSettings) -> str:
    """Say in one line how to get CrewAI, after the interpreter that ``settings`` lead to has turned out to lack it."""
    if settings.python is None:
        problem = "CrewAI is missing"
    elif os.access(settings.python, os.F_OK):
        problem = "CrewAI is missing in ECOS_CREW_PYTHON"
    else:
        problem = "CrewAI is missing, and ECOS_CREW_PYTHON names no interpreter"
    return f"{problem}: {advise_installing_crewai(is_named=settings.python is not None)}"


def advise_installing_crewai(*, is_named: bool = False) -> str:
    """Say what gives crews the right CrewAI. ``is_named`` says whether ``ECOS_CREW_PYTHON`` is set."""
    advice = f"run `{INSTALL_COMMAND}`"
    if is_container_image():
        advice = (
            "run `docker build -f Containerfile --build-arg CREWS=yes --build-arg ECOS_LLM=PROVIDER/MODEL -t ecos .` "
            "in a clone of ecos, and make a new container with the same volume"
        )
    return f"unset ECOS_CREW_PYTHON, {advice}, and restart ecos" if is_named else advice


def is_container_image() -> bool:
    """Return whether the Containerfile has built this installation, which then cannot be changed."""
    return Path(sys.prefix, IMAGE_MARKER).exists()
