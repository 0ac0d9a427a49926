"""Reads the local files of a profile from this machine, and knows their secrets."""

import hashlib
import os
from collections.abc import Mapping
from pathlib import Path

from bot.runner.agents.profiles import AgentLaunchProfile
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.git.local_files import MAX_SOURCE_BYTES, FileContent, LocalFile, LocalFiles, UnplacedFile
from bot.text.file_secrets import extract_secrets_from_file
from bot.text.fingerprints import MIN_SECRET_CHARS
from bot.text.secrets import MIN_SECRET_LENGTH
from bot.toolchains.project_command import ProjectCommand

MAX_SECRETS_PER_FILE = 1_000
"""Each line of each log is searched for each secret."""


_secrets_by_source: dict[Path, dict[bytes, set[str]]] = {}
"""The secrets of each version of each source that this process has read. A workspace may still have an old one."""


def read_local_files(profile: AgentLaunchProfile, repository: str, environment: Mapping[str, str]) -> LocalFiles:
    """Read the files that ``profile`` lists for ``repository``. One that cannot be used has a problem."""
    sources = profile.local_files_for(repository).items()
    located = {path: _locate_source(source, profile, environment) for path, source in sources}
    return LocalFiles(tuple(LocalFile(path, source, _read_source(source)) for path, source in located.items()))


def list_local_secrets(profile: AgentLaunchProfile, environment: Mapping[str, str]) -> set[str]:
    """List the secrets that the profile's local files have or had, for whichever repository."""
    names = {source for steps in profile.repositories.values() for source in (steps.local_files or {}).values()}
    secrets = set[str]()
    for source in (_locate_source(name, profile, environment) for name in names):
        _read_source(source)
        versions = tuple(_secrets_by_source.get(source, {}).values())
        secrets.update(*(values for values in versions if len(values) <= MAX_SECRETS_PER_FILE))
    return secrets


def build_secret_variables(files: LocalFiles) -> dict[str, str]:
    """Return variables with those secrets of the given ``files`` that are too short for the bot to get their hashes.

    The ``ecos`` command of an agent masks them in its calls, as it does the keys in its other variables.
    """
    secrets = {secret for file in files.given for secret in extract_secrets_from_file(file.content.data)}
    short = sorted(secret for secret in secrets if MIN_SECRET_LENGTH <= len(secret) < MIN_SECRET_CHARS)
    return {f"ECOS_LOCAL_SECRET_{number}": secret for number, secret in enumerate(short, start=1)}


def describe_unplaced_file(unplaced: UnplacedFile) -> SetUpFailure:
    """Return the failure of a set-up that lacks a local file. Only its output names a folder of this machine."""
    file = unplaced.file
    detail = f"the local file {file.path} cannot be placed, since {unplaced.problem}"
    output = f"{detail}. Its source is {file.source}"
    command = ProjectCommand(("local_files", file.path))
    return SetUpFailure(command, f"local_files: {file.path}", detail, output, printed=output, local_file=file.path)


def _locate_source(source: str, profile: AgentLaunchProfile, environment: Mapping[str, str]) -> Path:
    if source.startswith("~"):
        return Path(environment.get("USERPROFILE") or environment.get("HOME") or Path.home(), source[2:])
    return Path(source.replace("{profiles}", str(profile.profiles_folder)))


def _read_source(source: Path) -> FileContent:
    try:
        if source.exists() and not source.is_file():  # A pipe would block for ever.
            return FileContent(problem="its source is a folder or a device: list single files")
        with source.open("rb") as file:
            data = file.read(MAX_SOURCE_BYTES + 1)
    except (FileNotFoundError, NotADirectoryError):
        return FileContent(problem="its source does not exist: create it, or correct the profile")
    except OSError as error:
        return FileContent(problem=f"its source cannot be read: {error.strerror}")
    if len(data) > MAX_SOURCE_BYTES:
        return FileContent(problem="its source is larger than 1 MiB: let a set-up command copy it")
    versions = _secrets_by_source.setdefault(source, {})
    digest = hashlib.sha256(data).digest()
    if digest not in versions:
        versions[digest] = extract_secrets_from_file(data)
    if len(versions[digest]) > MAX_SECRETS_PER_FILE:
        return FileContent(problem="its source has too many values to mask: let a set-up command copy it")
    return FileContent(data, is_executable=os.access(source, os.X_OK))
