"""Writes a fence as arguments of ``bwrap``, and words what to do if that fails."""

import os
import posixpath
import subprocess
import sys
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path

from bot.runner.agents.environment import select_base_variables
from bot.runner.agents.fence.disk import LocalDisk, is_within, trace_path
from bot.runner.agents.fence.mounts import Fence, FenceRequest, build_fence
from bot.system.places import find_command

PROGRAM = "bwrap"
NOT_INSTALLED = "its program bwrap is not on the PATH. Install the package bubblewrap, which only Linux has"
_ECOS_PACKAGE = Path(__file__).parents[3]
_VARIABLES_WITH_PRIVATE_PATHS = ("ECOS_DATA_DIR", "ECOS_PRIVATE_KEY_PATH", "ECOS_LLM_KEY_FILE", "GH_CONFIG_DIR")
_ORIGINALS_FOLDER = "/run/ecos-settings"
"""Where the files that are copied lie inside the fence."""
_LOADER_VARIABLE_PREFIXES = ("LD_", "GCONV_PATH")
TRIAL_SECONDS = 30


def build_base_request(environment: Mapping[str, str]) -> FenceRequest:
    """Return what each program needs that a runner with this ``environment`` starts."""
    private_paths = filter(None, map(environment.get, _VARIABLES_WITH_PRIVATE_PATHS))
    return FenceRequest(
        home=posixpath.join("/", environment.get("HOME") or "nonexistent"),
        variables=environment,
        search_path=tuple(os.get_exec_path(select_base_variables(environment))),
        ecos_installations=(sys.base_prefix, sys.prefix),
        ecos_package=str(_ECOS_PACKAGE),
        private=tuple(str(Path(path).absolute()) for path in private_paths),
    )


def find_program(environment: Mapping[str, str], writable: Iterable[str] = ()) -> str | None:
    """Find ``bwrap`` on the runner's own PATH. One that a program may have left in ``writable`` does not count."""
    disk = LocalDisk()
    writable = [trace_path(path, disk).end for path in writable]
    programs = (find_command(PROGRAM, [folder]) for folder in os.get_exec_path(select_base_variables(environment)))
    for program in filter(None, programs):
        if not any(is_within(stop, *writable) for stop in trace_path(program, disk).stops):
            return program
    return None


def is_loader_variable(name: str) -> bool:
    """Return whether the variable could make ``bwrap`` itself load a repository's code, so that it is set inside."""
    return name.startswith(_LOADER_VARIABLE_PREFIXES)


def iter_arguments(fence: Fence, home: str, working_folder: str) -> Iterator[str]:
    """Yield the words between ``bwrap`` and a command. The network stays, for the agent's model and for ecos."""
    yield from ("--unshare-all", "--share-net", "--die-with-parent", "--cap-drop", "ALL")
    yield from ("--proc", "/proc", "--dev", "/dev")
    yield from ("--tmpfs", "/tmp", "--setenv", "TMPDIR", "/tmp")  # noqa: S108 the fence's own /tmp
    for path, access in fence.mounts.items():
        match access:
            case "read":
                yield from ("--ro-bind-try", path, path)
            case "write":
                yield from ("--bind-try", path, path)
            case "copy":
                yield from ("--ro-bind", path, _ORIGINALS_FOLDER + path)
            case "empty-folder":
                yield from ("--tmpfs", path)
            case "empty-file":
                yield from ("--dev-bind", "/dev/null", path)
    for path, target in fence.links.items():
        yield from ("--symlink", target, path)
    yield from ("--dir", trace_path(home, LocalDisk()).end, "--chdir", working_folder, "--")
    if "copy" in fence.mounts.values():
        yield from ("/bin/sh", "-c", 'command -p cp -R "$0/." / && exec "$@"', _ORIGINALS_FOLDER)


def explain_failed_start(errors: str) -> str:
    """Return bubblewrap's own complaint among ``errors``, and what usually helps."""
    complaints = [line for line in errors.splitlines() if line.startswith(f"{PROGRAM}: ")]
    complaint = complaints[-1].strip().removesuffix(".") if complaints else "it has failed"
    return f"{complaint}. It needs user namespaces: see docs/reference/profiles.md#if-bubblewrap-does-not-start"


def find_start_problem(environment: Mapping[str, str]) -> str | None:
    """Start ecos's own Python in a fence, and return why that fails, if it does."""
    request = build_base_request(environment)
    program = find_program(environment)
    if program is None:
        return NOT_INSTALLED
    arguments = iter_arguments(build_fence(request, LocalDisk()), request.home, "/")
    try:
        trial = subprocess.run(  # noqa: S603 the system's own program
            (program, *arguments, sys.executable, "-c", ""),
            env=select_base_variables(environment),
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=TRIAL_SECONDS,
            check=False,
        )
    except OSError, subprocess.TimeoutExpired:
        return explain_failed_start("")
    return explain_failed_start(trial.stderr.decode(errors="replace")) if trial.returncode else None
