"""``ecos config check``: says what is wrong in a configuration file, before ecos reads it."""

from dataclasses import dataclass
from pathlib import Path

import click

from bot.cli.output.formatting import show_result
from bot.cli.terminal import json_option
from bot.config.document import ConfigMistake, ConfigMistakes, read_config_bytes, read_document
from bot.config.file_keys import NO_REPOSITORY
from bot.config.policy import find_policy_warnings, parse_policy
from bot.config.repository_file import parse_config_file
from bot.record.policy import CONFIG_FILE_PATHS, OWNER_CONFIG_REPOSITORY, FileKind
from bot.vocabulary import RepoName

_ABOUT = {
    FileKind.SERVER: "the file of the server",
    FileKind.OWNER: "the file of an owner",
    FileKind.REPOSITORY: "the file of a repository",
}


@dataclass(frozen=True, slots=True)
class Remark:
    """``line``: 0 if it is about the whole file. ``level``: ``error`` or ``warning``."""

    line: int
    level: str
    message: str

    def text(self, file: Path) -> str:
        return f"{file}{f':{self.line}' if self.line else ''}: {self.level}: {self.message}"


@click.group("config")
def config_command() -> None:
    """Check configuration files: ecosystem.yml and .github/ecos.yml."""


@config_command.command("check")
@click.argument("file", type=click.Path(path_type=Path))
@click.option(
    "--kind",
    type=click.Choice([kind.value for kind in FileKind]),
    help="Where ecos will read it. Without this option, its name and folder decide.",
)
@click.option(
    "--repository", metavar="OWNER/NAME", help="The repository that it is in, to check names, too."
)
@json_option()
def check_command(file: Path, kind: str | None, repository: str | None) -> int:
    """Say what is wrong in FILE, with the line and what to write instead. The exit code is 1 if there are errors."""
    meant = FileKind(kind) if kind else kind_of(file)
    found = remarks(file, meant, _home(repository))
    wrong = any(one.level == "error" for one in found)
    lines = [remark.text(file) for remark in found]
    if not wrong:
        lines.append(f"{file}: no errors, read as {_ABOUT[meant]}")
    show_result({"file": file, "kind": meant, "valid": not wrong, "remarks": found}, lines)
    return int(wrong)


def kind_of(file: Path) -> FileKind:
    """From its name and folder. Raises UsageError if they do not say it."""
    path = file.absolute()
    if path.stem.casefold() == "ecos":
        return FileKind.REPOSITORY
    if path.stem.casefold() == "ecosystem":
        return FileKind.OWNER if path.parent.name == OWNER_CONFIG_REPOSITORY else FileKind.SERVER
    raise click.UsageError(
        f"the name {file.name} does not say which kind of file this is: add --kind server, owner or repository"
    )


def remarks(file: Path, kind: FileKind, home: RepoName = NO_REPOSITORY) -> list[Remark]:
    """Everything to say about the file, in the order of its lines."""
    if kind is not FileKind.SERVER:
        mistakes = parse_config_file(read_config_bytes(file), kind, home).mistakes
        return [*_misnamed(file, kind), *map(_error, mistakes)]
    try:
        policy = parse_policy(read_document(file))
    except ConfigMistakes as wrong:
        return [_error(one) for one in wrong.found]
    except ConfigMistake as wrong:
        return [_error(wrong)]
    return [Remark(0, "warning", doubt) for doubt in find_policy_warnings(policy)]


def _error(mistake: ConfigMistake) -> Remark:
    return Remark(mistake.line, "error", mistake.words)


def _misnamed(file: Path, kind: FileKind) -> list[Remark]:
    path = CONFIG_FILE_PATHS[kind]
    if file.name == Path(path).name:
        return []
    return [Remark(0, "warning", f"ecos reads this file only under the name {path}")]


def _home(repository: str | None) -> RepoName:
    if repository is None:
        return NO_REPOSITORY
    owner, _, name = repository.partition("/")
    if not owner or not name or "/" in name:
        raise click.BadParameter(f"{repository!r} is not owner/name", param_hint="--repository")
    return RepoName(owner, name)
