"""Installs the crews' environment with uv, from the locks that ship with ecos.

``python -m bot.crews.installer FOLDER`` installs it in that folder, for ``make setup``.
"""

import os
import subprocess
import sys
from collections import deque
from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

from uv import find_uv_bin

from bot.basics.errors import EcosError, Misconfigured, Outage
from bot.crews.install_check import (
    CREW_PYTHON_VERSION,
    INSTALL_COMMAND,
    LOCKS_FOLDER,
    UNFINISHED_RECEIPT,
    CrewEnvironment,
    InstallState,
    build_receipt,
    has_crewai,
)
from bot.system.files import remove_tree, replace_file
from bot.system.locks import FileLock
from bot.system.places import PROXY_VARIABLES, SYSTEM_VARIABLES, USER_VARIABLES
from bot.system.terminal import WINDOWS, shell_join

CREWAI_MEGABYTES = 750
"""The disk space that the packages of ``crewai.txt`` take on Linux."""
MEGABYTES_BY_LIBRARY = {"anthropic": 3, "bedrock": 40, "litellm": 200}
"""The disk space that each provider's library adds."""
MAX_ERROR_LINES = 12

_LOCK_FILE_NAME = "ecos-install.lock"
_INHERITED_VARIABLES = frozenset(
    (
        *USER_VARIABLES,
        *SYSTEM_VARIABLES,
        *PROXY_VARIABLES,
        *("SSL_CERT_FILE", "SSL_CERT_DIR", "SSL_CLIENT_CERT", "NETRC"),
        *("XDG_CACHE_HOME", "XDG_CONFIG_DIRS", "PYENV_ROOT", "LD_LIBRARY_PATH"),
    )
)
_PROJECT_VARIABLES = ("UV_PROJECT", "UV_WORKING_DIR", "UV_CONSTRAINT", "UV_OVERRIDE", "UV_EXCLUDE", "UV_VENV_CLEAR")
"""The settings of uv that are meant for the project in which the user works."""
_TOKEN_PREFIXES = ("UV_GITHUB_", "UV_PUBLISH_")


def estimate_megabytes(environment: CrewEnvironment, library: str | None) -> int:
    """Return how much disk space an install into ``environment`` would still take."""
    library_megabytes = MEGABYTES_BY_LIBRARY[library] if library else 0
    if environment.read_state() is InstallState.COMPLETE and environment.lacks_library(library):
        return library_megabytes
    return CREWAI_MEGABYTES + library_megabytes


def install_crewai(environment: CrewEnvironment, library: str | None, report: Callable[[str], None]) -> bool:
    """Install whatever ``environment`` lacks of CrewAI and of the provider's ``library``, and return whether it
    lacked anything.

    ``report`` gets lines on the progress. Raises Outage if uv fails, and Misconfigured if the folder cannot be written.
    """
    try:
        environment.folder.mkdir(mode=0o755, parents=True, exist_ok=True)
        with closing(_take_lock(environment.folder / _LOCK_FILE_NAME, report)) as lock:
            return _Installer(environment, lock, report).install_missing(library)
    except OSError as error:
        raise Misconfigured(
            f"CrewAI cannot be installed in {environment.folder} ({error.strerror}): see that you may write there, "
            f"that the disk has room and that no other ecos uses it. Then run `{INSTALL_COMMAND}`"
        ) from None


def _take_lock(path: Path, report: Callable[[str], None]) -> FileLock:
    try:
        return FileLock(path)
    except BlockingIOError:
        report("Waiting for another install of CrewAI to end")
        return FileLock(path, wait=True)


def _select_uv_variables() -> dict[str, str]:
    """Return the environment for uv: the user's settings of uv, proxy and certificates, and no secret of ecos."""
    # Like ecos, uv is to trust the system's authorities, unless the user has chosen others.
    defaults = {"UV_PREVIEW_FEATURES": "system-certs-default"}
    variables = os.environ  # noqa: TID251 a settings file may have come with the working directory
    inherited = {name: value for name, value in variables.items() if _is_for_uv(name)}
    # pyenv hides a version unless it is asked for.
    return {**defaults, **inherited, "PYENV_VERSION": CREW_PYTHON_VERSION, "NO_COLOR": "1"}


def _is_for_uv(name: str) -> bool:
    if name.startswith("UV_"):
        return name not in _PROJECT_VARIABLES and not name.startswith(_TOKEN_PREFIXES)
    return name in _INHERITED_VARIABLES


@dataclass(frozen=True, slots=True)
class _Installer:
    """Changes one environment, while it holds that environment's lock."""

    environment: CrewEnvironment
    lock: FileLock
    report: Callable[[str], None]

    def install_missing(self, library: str | None) -> bool:
        is_complete = self.environment.read_state() is InstallState.COMPLETE and self._finds_crewai()
        if not is_complete:
            self._install_anew()
        if library is None or not self.environment.lacks_library(library):
            return not is_complete
        self._add_library(library)
        return True

    def _install_anew(self) -> None:
        """Replace all that the folder has. Until the last step, the receipt says that the install is unfinished."""
        folder = self.environment.folder
        receipt_file = self.environment.receipt_file
        names = {entry.name for entry in folder.iterdir()} - {_LOCK_FILE_NAME, f"{receipt_file.name}.new"}
        if names and names.isdisjoint((receipt_file.name, "pyvenv.cfg")):
            raise Misconfigured(
                f"CrewAI is not installed, since {folder} has other files. Move them away, and run `{INSTALL_COMMAND}`"
            )
        _write_atomically(receipt_file, UNFINISHED_RECEIPT)
        for entry in list(folder.iterdir()):
            if entry.name not in (receipt_file.name, _LOCK_FILE_NAME):
                remove_tree(entry)
        # uv runs in this folder. Without this file, it would look for a project's settings in all folders above.
        (folder / "pyproject.toml").write_text("[tool.uv.workspace]\n", "utf-8")

        self.report(f"Looking for Python {CREW_PYTHON_VERSION}, which is downloaded if this machine has none")
        self._run_uv(
            ("venv", "--quiet", "--no-project", "--allow-existing", "--python", _name_python(), folder),
            problem=f"CrewAI needs Python {CREW_PYTHON_VERSION}, which uv could neither find nor download",
            remedy=(
                "Install it with your system's installer, and put it on the PATH. Or correct your connection or "
                f"UV_PYTHON_INSTALL_MIRROR, and try `{_format_python_download()}`"
            ),
        )
        self._install_lock("crewai")
        if not self._finds_crewai():
            raise Outage(f"uv did not install CrewAI in {folder}: check your uv.toml, and run `{INSTALL_COMMAND}`")
        _write_atomically(receipt_file, build_receipt())

    def _add_library(self, library: str) -> None:
        """Install a provider's library in a folder of its own, so that half of it harms no crew that runs."""
        target = self.environment.folder / library
        remove_tree(target)
        self._install_lock(library, "--target", target)
        path_file = self.environment.get_path_file(library)
        _write_atomically(path_file, f"{target.relative_to(path_file.parent, walk_up=True)}\n")

    def _install_lock(self, name: str, *options: str | Path) -> None:
        self.report(f"Installing the packages for {name}")
        # uv splits the path of a requirements file at spaces, and a home folder may have one.
        lock_copy = self.environment.folder / f"{name}.txt"
        lock_copy.write_bytes((LOCKS_FOLDER / lock_copy.name).read_bytes())
        locked = ("--no-deps", "--require-hashes", "--only-binary", ":all:", "--requirements", lock_copy.name)
        self._run_uv(
            ("pip", "install", "--python", self.environment.python, *locked, *options),
            problem=f"uv could not install the packages for {name}",
            remedy="Check your connection and the room on your disk. If you use a mirror, name it in UV_DEFAULT_INDEX",
        )

    def _run_uv(self, arguments: tuple[str | Path, ...], *, problem: str, remedy: str) -> None:
        """Run uv, and report its downloads. Raises Outage, with the end of its output, if it fails."""
        last_lines: deque[str] = deque(maxlen=MAX_ERROR_LINES)
        with subprocess.Popen(  # noqa: S603 ecos's own dependency
            [find_uv_bin(), *arguments],
            cwd=self.environment.folder,
            env=_select_uv_variables(),
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            encoding="utf-8",
            errors="replace",
            pass_fds=self.lock.inheritable_descriptors,  # If ecos alone is killed, the next install waits for uv.
        ) as process:
            assert process.stdout is not None
            try:
                for line in process.stdout:
                    if line.lstrip().startswith("Download"):
                        self.report(line.strip())
                    else:
                        last_lines.append(f"  {line.rstrip()}")
            except BaseException:
                process.kill()
                raise
        if process.returncode != 0:
            raise Outage("\n".join((f"{problem}:", *last_lines, f"{remedy}. Then run `{INSTALL_COMMAND}`.")))

    def _finds_crewai(self) -> bool:
        return has_crewai(self.environment.python, _select_uv_variables())


def _name_python() -> str:
    """Return the crews' Python as uv names it. Windows for ARM lacks wheels, but runs programs for x86-64."""
    return f"cpython-{CREW_PYTHON_VERSION}-windows-x86_64-none" if WINDOWS else f"cpython-{CREW_PYTHON_VERSION}"


def _format_python_download() -> str:
    """Return the command that downloads the crews' Python. The user may have no uv on the PATH."""
    line = shell_join((sys.executable, "-m", "uv", "python", "install", _name_python()))
    # PowerShell takes a quoted path for a text unless & calls it.
    return f"& {line}" if WINDOWS and line.startswith("'") else line


def _write_atomically(path: Path, text: str) -> None:
    new_file = path.with_name(f"{path.name}.new")
    new_file.write_text(text, "utf-8")
    replace_file(new_file, path)


if __name__ == "__main__":
    try:
        install_crewai(CrewEnvironment(Path(sys.argv[1]).absolute()), None, print)
    except EcosError as failure:
        sys.exit(str(failure).replace(INSTALL_COMMAND, "make setup"))
