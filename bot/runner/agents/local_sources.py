"""Reads the local files of a profile from this machine."""

import errno
import os
from collections.abc import Mapping
from pathlib import Path

from bot.config.plain_text import NotTextError
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.secret_files import read_secret_file
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.git.local_files import MAX_SOURCE_BYTES, FileContent, LocalFile, LocalFiles, UnplacedFile
from bot.toolchains.project_command import ProjectCommand


def read_local_files(profile: AgentLaunchProfile, repository: str, environment: Mapping[str, str]) -> LocalFiles:
    """Read the files that ``profile`` lists for ``repository``. One that cannot be used has a problem."""
    sources = profile.local_files_for(repository).items()
    located = {path: locate_file(source, profile, environment) for path, source in sources}
    return LocalFiles(tuple(LocalFile(path, source, _read_source(source)) for path, source in located.items()))


def read_all_sources(profile: AgentLaunchProfile, environment: Mapping[str, str]) -> list[Path]:
    """Read the sources of the profile's local files, for whichever repository, and list them."""
    names = {source for steps in profile.repositories.values() for source in (steps.local_files or {}).values()}
    sources = [locate_file(name, profile, environment) for name in sorted(names)]
    for source in sources:
        _read_source(source)
    return sources


def describe_unplaced_file(unplaced: UnplacedFile) -> SetUpFailure:
    """Return the failure of a set-up that lacks a local file. Only its output names a folder of this machine."""
    file = unplaced.file
    detail = f"the local file {file.path} cannot be placed, since {unplaced.problem}"
    output = f"{detail}. Its source is {file.source}"
    command = ProjectCommand(("local_files", file.path))
    return SetUpFailure(command, f"local_files: {file.path}", detail, output, printed=output, local_file=file.path)


def locate_file(path: str, profile: AgentLaunchProfile, environment: Mapping[str, str]) -> Path:
    """Return where a ``path`` of the profile is, which may begin with ``~/`` or ``{profiles}/``."""
    if path.startswith("~"):
        return Path(environment.get("USERPROFILE") or environment.get("HOME") or Path.home(), path[2:])
    return Path(path.replace("{profiles}", str(profile.profiles_folder)))


def _read_source(source: Path) -> FileContent:
    try:
        if source.exists() and not source.is_file():  # A pipe would block for ever.
            return FileContent(problem="its source is a folder or a device: list single files")
        data = read_secret_file(source, MAX_SOURCE_BYTES)
    except FileNotFoundError, NotADirectoryError:
        return FileContent(problem="its source does not exist: create it, or correct the profile")
    except OSError as error:
        if error.errno == errno.EFBIG:
            return FileContent(problem="its source is larger than 1 MiB: let a set-up command copy it")
        return FileContent(problem=f"its source cannot be read: {error.strerror}")
    except NotTextError as error:
        return FileContent(problem=f"its source cannot be read for its secrets: {error}")
    return FileContent(data, is_executable=os.access(source, os.X_OK))
