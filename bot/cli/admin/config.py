"""``ecos config check``: says what is wrong in a configuration file, before ecos reads it."""

from dataclasses import dataclass
from pathlib import Path

import click

from bot.basics.vocabulary import RepoName
from bot.cli.output.formatting import show_result
from bot.cli.terminal import json_option
from bot.config.document import ConfigMistake, ConfigMistakes, read_config_bytes, read_document
from bot.config.file_keys import NO_REPOSITORY
from bot.config.policy import find_policy_warnings, parse_policy
from bot.config.repository_file import parse_config_file
from bot.record.policy import CONFIG_FILE_PATHS, OWNER_CONFIG_REPOSITORY, FileKind

_FILE_KIND_DESCRIPTIONS = {
    FileKind.SERVER: "the bot's own file",
    FileKind.OWNER: "an owner's file",
    FileKind.REPOSITORY: "a repository's file",
}


@dataclass(frozen=True, slots=True)
class ConfigDiagnostic:
    """One error or warning about a configuration file."""

    line: int
    """The line that the message is about, or 0 if it is about the whole file."""
    level: str
    """Either ``error`` or ``warning``."""
    message: str

    def format_line(self, file: Path) -> str:
        """Return this diagnostic as ``FILE:LINE: LEVEL: MESSAGE``, without the line if it is 0."""
        return f"{file}{f':{self.line}' if self.line else ''}: {self.level}: {self.message}"


@click.group("config")
def config_command() -> None:
    """Check configuration files: ecosystem.yml and .github/ecos.yml."""


@config_command.command("check")
@click.argument("file", type=click.Path(path_type=Path))
@click.option(
    "--kind",
    type=click.Choice([kind.value for kind in FileKind]),
    help="Whose configuration FILE is. Without this option, its name and folder decide.",
)
@click.option(
    "--repository",
    metavar="OWNER/NAME",
    help="The repository that FILE is in. With it, the names in the file are checked too.",
)
@json_option()
def check_command(file: Path, kind: str | None, repository: str | None) -> int:
    """Say what is wrong in FILE, with the line and what to write instead. The exit code is 1 if there are errors."""
    file_kind = FileKind(kind) if kind else infer_file_kind(file)
    diagnostics = list_diagnostics(file, file_kind, _parse_repository_option(repository))
    has_errors = any(diagnostic.level == "error" for diagnostic in diagnostics)
    lines = [diagnostic.format_line(file) for diagnostic in diagnostics]
    if not has_errors:
        lines.append(f"{file}: no errors (checked as {_FILE_KIND_DESCRIPTIONS[file_kind]})")
    show_result({"file": file, "kind": file_kind, "valid": not has_errors, "remarks": diagnostics}, lines)
    return int(has_errors)


def infer_file_kind(file: Path) -> FileKind:
    """Infer the kind of a configuration file from its name and folder. Raises UsageError if they do not tell."""
    path = file.absolute()
    if path.stem.casefold() == "ecos":
        return FileKind.REPOSITORY
    if path.stem.casefold() == "ecosystem":
        return FileKind.OWNER if path.parent.name == OWNER_CONFIG_REPOSITORY else FileKind.SERVER
    raise click.UsageError(
        f"the name {file.name} does not say which kind of file this is: add --kind server, owner or repository"
    )


def list_diagnostics(file: Path, kind: FileKind, own_repository: RepoName = NO_REPOSITORY) -> list[ConfigDiagnostic]:
    """Return all errors and warnings about a configuration file, in the order of its lines."""
    if kind is not FileKind.SERVER:
        mistakes = parse_config_file(read_config_bytes(file), kind, own_repository).mistakes
        return [*_check_file_name(file, kind), *map(_convert_mistake, mistakes)]
    try:
        policy = parse_policy(read_document(file))
    except ConfigMistakes as error:
        return [_convert_mistake(mistake) for mistake in error.found]
    except ConfigMistake as error:
        return [_convert_mistake(error)]
    return [ConfigDiagnostic(0, "warning", warning) for warning in find_policy_warnings(policy)]


def _convert_mistake(mistake: ConfigMistake) -> ConfigDiagnostic:
    return ConfigDiagnostic(mistake.line, "error", mistake.words)


def _check_file_name(file: Path, kind: FileKind) -> list[ConfigDiagnostic]:
    """Return a warning if ecos would not read a file of this name, and an empty list otherwise."""
    path = CONFIG_FILE_PATHS[kind]
    if file.name == Path(path).name:
        return []
    return [ConfigDiagnostic(0, "warning", f"ecos reads this file only under the name {path}")]


def _parse_repository_option(repository: str | None) -> RepoName:
    if repository is None:
        return NO_REPOSITORY
    owner, _, name = repository.partition("/")
    if not owner or not name or "/" in name:
        raise click.BadParameter(f"{repository!r} is not owner/name", param_hint="--repository")
    return RepoName(owner, name)
