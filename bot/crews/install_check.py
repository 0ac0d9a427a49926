"""Says whether CrewAI is missing, and which command adds it to this kind of installation."""

import json
import subprocess
import sys
from contextlib import suppress
from importlib.metadata import PackageNotFoundError, distribution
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
INTERPRETER_TIMEOUT_SECONDS = 30
"""How long the crews' interpreter may take to start."""
_FIND_CREWAI_SCRIPT = "import importlib.util, sys; sys.exit(importlib.util.find_spec('crewai') is None)"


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
    except (OSError, subprocess.CalledProcessError):
        return explain_missing_crewai(settings.python)
    return None


def explain_missing_crewai(python: Path) -> str:
    """Say in one line how to get CrewAI. ``python`` is the interpreter in which crews were to run."""
    own_python = Path(sys.executable)
    if python in (own_python, get_venv_python(Path(f"{sys.prefix}-crew"))):
        return f"CrewAI is missing: stop ecos, run `{build_install_command(own_python)}`, and start it again"
    with suppress(OSError):
        if python.is_file():
            return f"CrewAI is missing in ECOS_CREW_PYTHON: run `{build_install_command(python)}`"
    return (
        "CrewAI is missing, and ECOS_CREW_PYTHON names no interpreter: unset it, stop ecos, "
        f"run `{build_install_command(own_python)}`, and start it again"
    )


def build_install_command(python: Path) -> str:
    """Return the command that adds CrewAI to the environment of ``python``, using the tool that created it."""
    folder = python.parent.parent
    if (folder / "pipx_metadata.json").exists():
        return shell_join(("pipx", "inject", folder.name, *CREW_REQUIREMENTS))
    is_own_tool = folder == Path(sys.prefix) and (folder / "uv-receipt.toml").exists()
    if is_own_tool and (source := _find_install_source()):
        version = f"{sys.version_info.major}.{sys.version_info.minor}"
        return shell_join(("uv", "tool", "install", "--python", version, f"ecos[crew] @ {source}"))
    if _is_made_by_uv(folder):  # it has no pip
        return shell_join(("uv", "pip", "install", "--python", str(python), *CREW_REQUIREMENTS))
    command = shell_join((str(python), "-m", "pip", "install", *CREW_REQUIREMENTS))
    return f"& {command}" if WINDOWS and command.startswith("'") else command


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
    except (PackageNotFoundError, OSError, ValueError, KeyError):
        return None
    return None if is_gone else url
