"""Says whether CrewAI is missing, and which command adds it to this kind of installation."""

import json
import re
import subprocess
import sys
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from importlib.metadata import PackageNotFoundError, distribution
from importlib.util import find_spec
from pathlib import Path
from urllib.parse import urlsplit
from urllib.request import url2pathname  # noqa: TID251 it only converts a path

from bot.crews.settings import EXTRACTIVE, CrewSettings
from bot.system.places import get_venv_python
from bot.system.terminal import WINDOWS, shell_join

CREW_REQUIREMENTS = ("crewai>=1.15.30,<1.16", "scipy>=1.15,<2")
"""The requirements of the extra ``crew`` in ``pyproject.toml``.

No install command may name ``ecos[crew]`` alone, since a package index has another project called ecos.
"""
NEWEST_CREWAI_PYTHON = (3, 13)
"""The newest version of Python on which CrewAI can be installed."""
SERVICE_FOLDER = Path("/opt/ecos")
"""The folder in which the service's guide installs ecos, as root and from the locked requirements."""
IMAGE_MARKER = "built-as-image"
"""The file that the Containerfile leaves in its installation."""
INTERPRETER_TIMEOUT_SECONDS = 30
"""How long the crews' interpreter may take to start."""
_FIND_CREWAI_SCRIPT = "import importlib.util, sys; sys.exit(importlib.util.find_spec('crewai') is None)"


@dataclass(frozen=True, slots=True)
class Installation:
    """An installation of ecos, as far as it decides how CrewAI is added."""

    folder: Path
    python: Path
    python_version: tuple[int, int]
    source: str | None = None
    """The address that ecos was installed from, or None if that is unknown or gone."""
    has_bus: bool = False
    """Whether it has the extra ``bus``, which a new installation must keep."""

    @property
    def crew_folder(self) -> Path:
        """The environment beside this one, in which ecos looks for CrewAI by itself."""
        return Path(f"{self.folder}-crew")

    @property
    def is_image(self) -> bool:
        """Whether the Containerfile has built it."""
        return (self.folder / IMAGE_MARKER).exists()

    @property
    def is_too_new(self) -> bool:
        """Whether CrewAI cannot be installed on its Python."""
        return self.python_version > NEWEST_CREWAI_PYTHON

    def is_own_interpreter(self, python: Path) -> bool:
        """Return whether crews run in ``python`` without any setting."""
        return python in (self.python, get_venv_python(self.crew_folder))


def inspect_own_installation() -> Installation:
    """Describe the installation that this process runs from."""
    return Installation(
        folder=Path(sys.prefix),
        python=Path(sys.executable),
        python_version=sys.version_info[:2],
        source=_find_install_source(),
        has_bus=find_spec("redis") is not None,
    )


def check_crewai(settings: CrewSettings | None) -> str | None:
    """Return a line with the remedy if a model is set and CrewAI is missing, and else None. CrewAI is not imported."""
    if settings is None or settings.model.name == EXTRACTIVE:
        return None
    try:
        subprocess.run(  # noqa: S603 the interpreter that the settings name
            [settings.python, "-I", "-c", _FIND_CREWAI_SCRIPT],
            env=dict(settings.environment),
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=INTERPRETER_TIMEOUT_SECONDS,
            check=True,
        )
    except subprocess.TimeoutExpired:
        return None  # The machine is busy. If CrewAI is missing, the first crew run will report it.
    except OSError, subprocess.CalledProcessError:
        return explain_missing_crewai(settings.python)
    return None


def explain_missing_crewai(python: Path) -> str:
    """Say in one line how to get CrewAI. ``python`` is the interpreter in which crews were to run."""
    installation = inspect_own_installation()
    advice = advise_installing_crewai(python, installation)
    if installation.is_own_interpreter(python):
        return f"CrewAI is missing: {advice}"
    if _is_file(python):
        return f"CrewAI is missing in ECOS_CREW_PYTHON: {advice}"
    return f"CrewAI is missing, and ECOS_CREW_PYTHON names no interpreter: {advice}"


def advise_installing_crewai(python: Path, installation: Installation | None = None) -> str:
    """Say what to do so that crews get the right CrewAI. ``python`` is the interpreter in which they were to run."""
    installation = installation or inspect_own_installation()
    own_advice = _advise_for_installation(installation)
    if installation.is_own_interpreter(python):
        return own_advice
    if not _is_file(python):
        return f"unset it; then {own_advice}"
    if _is_too_new_for_crewai(python):
        newest = _format_version(NEWEST_CREWAI_PYTHON)
        return f"unset ECOS_CREW_PYTHON, since crews need Python {newest}; then {own_advice}"
    return f"run {_format_commands(_build_addition(python))}"


def _advise_for_installation(installation: Installation) -> str:
    """Say how to add CrewAI to ``installation``, with the tool that made it."""
    folder = installation.folder
    version = _format_version(min(installation.python_version, NEWEST_CREWAI_PYTHON))
    if installation.is_image:
        build = _format_commands(
            ("docker", "build", "-f", "Containerfile", "--build-arg", "CREWS=yes", "-t", "ecos", ".")
        )
        return f"run {build} in a clone of ecos, and make a new container with the same volume"
    if (folder / "uv-receipt.toml").exists():
        step = _advise_uv_tool(installation, version)
    elif (folder / "pipx_metadata.json").exists():
        reinstall = ("pipx", "reinstall", "--python", version, folder.name)
        first_commands = [reinstall] if installation.is_too_new else []
        step = f"run {_format_commands(*first_commands, _build_addition(installation.python))}"
    elif folder == SERVICE_FOLDER:
        crew_folder = installation.crew_folder
        locked = ("--no-deps", "--require-hashes", "-r", "requirements/crew.txt")
        commands = _format_commands(
            ("sudo", f"python{version}", "-m", "venv", "--clear", str(crew_folder)),
            ("sudo", str(crew_folder / "bin/pip"), "install", *locked),
        )
        step = f"run {commands} in a clone of ecos"
    elif folder.name == ".venv" and (folder.parent / "requirements/crew.txt").exists() and not WINDOWS:
        step = f"run {_format_commands(('make', '-C', str(folder.parent), 'setup'))}"
    elif not installation.is_too_new:
        step = f"run {_format_commands(_build_addition(installation.python))}"
    elif (folder / "pyvenv.cfg").exists():
        step = f"run {_format_commands(*_build_crew_environment(installation, version))}"
    else:  # Beside a system's own Python, such as /usr, is no place for an environment.
        step = _advise_uv_tool(installation, version)
    first = f"install Python {version} if you lack it, " if installation.is_too_new else ""
    return f"{first}stop ecos, {step}, and start it again"


def _advise_uv_tool(installation: Installation, version: str) -> str:
    """Say how to install ecos with crews as a tool of uv, on that ``version`` of Python."""
    extras = "[crew,bus]" if installation.has_bus else "[crew]"
    package = f"ecos{extras} @ {installation.source}" if installation.source else f".{extras}"
    command = _format_commands(("uv", "tool", "install", "--python", version, package))
    return f"run {command}" if installation.source else f"run {command} in a clone of ecos"


def _build_addition(python: Path) -> Sequence[str]:
    """Return the command that adds CrewAI to the environment of ``python``, using the tool that created it."""
    folder = python.parent.parent
    if (folder / "pipx_metadata.json").exists():
        return "pipx", "inject", folder.name, *CREW_REQUIREMENTS
    if _is_made_by_uv(folder):  # it has no pip
        return "uv", "pip", "install", "--python", str(python), *CREW_REQUIREMENTS
    return str(python), "-m", "pip", "install", *CREW_REQUIREMENTS


def _build_crew_environment(installation: Installation, version: str) -> Sequence[Sequence[str]]:
    """Return the commands that make an environment with CrewAI beside ``installation``, on that Python ``version``."""
    folder = str(installation.crew_folder)
    python = str(get_venv_python(installation.crew_folder))
    if _is_made_by_uv(installation.folder):
        return (
            ("uv", "venv", "--clear", "--python", version, folder),
            ("uv", "pip", "install", "--python", python, *CREW_REQUIREMENTS),
        )
    older_python = ("py", f"-{version}") if WINDOWS else (f"python{version}",)
    return (*older_python, "-m", "venv", "--clear", folder), (python, "-m", "pip", "install", *CREW_REQUIREMENTS)


def _format_commands(*commands: Sequence[str]) -> str:
    """Return ``commands`` as one line for the user's shell, between backticks."""
    lines = [shell_join(command) for command in commands]
    if not WINDOWS:
        return f"`{' && '.join(lines)}`"
    # PowerShell takes a quoted path for a text unless & calls it, and its version 5 has no &&.
    return "`" + "; ".join(f"& {line}" if line.startswith("'") else line for line in lines) + "`"


def _format_version(version: tuple[int, int]) -> str:
    return f"{version[0]}.{version[1]}"


def _is_file(path: Path) -> bool:
    with suppress(OSError):  # A folder on the way may be closed to this user.
        return path.is_file()
    return False


def _is_too_new_for_crewai(python: Path) -> bool:
    """Return whether the interpreter ``python`` reports a version on which CrewAI cannot be installed."""
    try:
        process = subprocess.run(  # noqa: S603 the interpreter that the settings name
            [python, "--version"],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=INTERPRETER_TIMEOUT_SECONDS,
            check=False,
        )
    except OSError, subprocess.TimeoutExpired:
        return False
    version = re.match(rb"Python (\d+)\.(\d+)", process.stdout)
    return version is not None and (int(version[1]), int(version[2])) > NEWEST_CREWAI_PYTHON


def _is_made_by_uv(folder: Path) -> bool:
    try:
        lines = (folder / "pyvenv.cfg").read_text("utf-8", "replace").splitlines()
    except OSError:
        return False
    return any(line.partition("=")[0].strip() == "uv" for line in lines)


def _find_install_source() -> str | None:
    """Return the address that ecos was installed from, unless that was a file or folder which is gone."""
    try:
        origin = json.loads(distribution("ecos").read_text("direct_url.json") or "")
        url: str = origin["url"]
        if git := origin.get("vcs_info"):
            return f"git+{url}@{git['commit_id']}"
        parts = urlsplit(url)
        is_gone = parts.scheme == "file" and not Path(url2pathname(parts.path)).exists()
    except PackageNotFoundError, OSError, ValueError, KeyError:
        return None
    return None if is_gone else url
