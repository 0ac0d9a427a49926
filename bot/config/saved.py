"""The settings file in the data folder: lines ``NAME=value``, which ecos reads as a shell does."""

import errno
import re
import shlex
from collections.abc import Iterator, Mapping
from pathlib import Path

from bot.config.folder import settings_in
from bot.config.given import PATHS
from bot.config.plain_text import NotText, read_text
from bot.config.programs import refuse_tracked
from bot.config.variables import KEY, KEY_PATH, data_dir
from bot.errors import Misconfigured
from bot.system.private_files import (
    format_change_owner_command,
    format_restrict_command,
    format_run_as_owner_hint,
    has_trusted_owner,
    is_exposed,
    was_made_private,
)
from bot.system.terminal import WINDOWS

_HEAD = """\
# Settings of ecos, which reads them from this file in its data folder. What the environment sets comes first.
# Relative paths start at this folder.
"""
_NAME = r"(?:export[^\S\n]+)?([A-Za-z_][A-Za-z0-9_]*)="
_LINE = re.compile(rf"{_NAME}(.*)", re.DOTALL)
_ROW = re.compile(rf"""^[^\S\n]*{_NAME}(?:'[^']*'|"(?:[^"\\]|\\.)*").*|^.*""", re.MULTILINE)
"""A line, with the next ones up to the end of a value that is in quotes."""
_SWALLOWED = re.compile(r"\n\s*(?:export\s+)?[A-Za-z]+_\w+=")
"""A setting within such a value. No line of a key in PEM has an underscore."""
_WORD = r"""(?:[^\s'"\\]|\\.|'[^']*'|"(?:[^"\\]|\\.)*")*"""
_VALUE = re.compile(rf"({_WORD})(?:\s+#.*)?")
"""One word of a shell, and perhaps a comment behind it."""
_BACKSLASHES = re.compile(r"""'[^']*'|"[^"]*"|\\""")


def with_saved(environment: Mapping[str, str]) -> Mapping[str, str]:
    """``environment``, and what only the settings file sets. Raises Misconfigured if that file cannot be used."""
    folder = data_dir(environment)
    refuse_tracked(folder)
    saved = read_saved(folder)
    if not saved:
        return environment
    given = {name: value for name, value in environment.items() if value.strip()}
    if KEY in given or KEY_PATH in given:
        saved = {name: value for name, value in saved.items() if name not in (KEY, KEY_PATH)}
    # The file may have been copied with its folder, so always use the ledger that is beside it.
    return {**environment, **saved, **given, "ECOS_DATA_DIR": str(folder)}


def read_saved(folder: Path) -> dict[str, str]:
    """The settings in the file, with whole paths. Empty if there is no file.

    A file that other users may read or write is refused: it has a secret, or came with a folder that somebody else
    filled, and its settings name programs to run.
    """
    path = settings_in(folder)
    found: dict[str, str] = {}
    for number, (name, value) in _settings(_rows(folder), path):
        if name in found:
            raise Misconfigured(
                f"{path}, line {number}: {name} is set a second time: keep one line"
            )
        relative = name in PATHS and value and not value.startswith("~")
        found[name] = str(folder.absolute() / value) if relative else value
    return found


def _rows(folder: Path) -> list[str]:
    """Each setting or other line of the file, if any. Raises Misconfigured if it cannot be read, or others can."""
    path = settings_in(folder)
    try:
        text = read_text(path)
        own = has_trusted_owner(path)
        exposed = is_exposed(path)
        foreign = not was_made_private(path)
    except (FileNotFoundError, NotADirectoryError):
        return []
    except NotText as error:
        raise Misconfigured(f"{path}: {error}") from None
    except OSError as error:
        if error.errno == errno.EFBIG:
            raise Misconfigured(f"{path}: {error.strerror}: remove what is no setting") from None
        raise Misconfigured(
            f"{path} cannot be read ({error.strerror}): run ecos as the user to whom the file belongs, "
            f"or give the folder to ecos's user with `{format_change_owner_command(folder)}`"
        ) from None
    if not own:
        raise Misconfigured(
            f"{path} belongs to another user: run ecos as that user, {format_run_as_owner_hint(path)}"
        )
    if exposed:
        raise Misconfigured(
            f"{path} can be read by other users: if these are your settings, run `{format_restrict_command(path)}`"
        )
    if foreign:
        raise Misconfigured(
            f"{path} may have come with a download or a checkout: if these are your settings, run `{format_restrict_command(path)}`"
        )
    return [row[0] for row in _ROW.finditer(text)]


def saved_text(settings: Mapping[str, str]) -> str:
    return _HEAD + _written(settings)


def renewed_text(folder: Path, settings: Mapping[str, str]) -> str:
    """The text of the settings file of ``folder`` with ``settings``, and without a key in it. All other lines stay."""
    replaced = {KEY, "ECOS_DATA_DIR", *settings}
    kept = "\n".join(row for row in _rows(folder) if _name(row) not in replaced)
    return (f"{kept.rstrip()}\n" if kept.strip() else _HEAD) + _written(settings)


def _written(settings: Mapping[str, str]) -> str:
    return "".join(f"{name}={shlex.quote(value)}\n" for name, value in settings.items())


def _name(line: str) -> str | None:
    found = _LINE.fullmatch(line.strip())
    return found and found[1]


def _settings(rows: list[str], path: Path) -> Iterator[tuple[int, tuple[str, str]]]:
    number = 1
    for row in rows:
        if (line := row.strip()) and not line.startswith("#"):
            yield number, _setting(line, f"{path}, line {number}")
        number += row.count("\n") + 1


def _doubled(part: re.Match[str]) -> str:
    """On Windows a backslash belongs to a path, and escapes nothing."""
    return part[0] if part[0].startswith("'") else part[0].replace("\\", "\\\\")


def _setting(line: str, where: str) -> tuple[str, str]:
    """The errors do not repeat the line, which may contain a secret."""
    found = _LINE.fullmatch(_BACKSLASHES.sub(_doubled, line) if WINDOWS else line)
    if found is None:
        raise Misconfigured(f"{where} is no setting: write NAME=value, or # before a comment")
    if _SWALLOWED.search(found[2]):
        raise Misconfigured(f"{where}: a quotation mark is not closed before the next setting")
    value = _VALUE.fullmatch(found[2])
    if value is None:
        try:
            shlex.split(found[2])
        except ValueError:
            raise Misconfigured(f"{where}: a quotation mark is not closed") from None
        raise Misconfigured(f"{where}: put the value of {found[1]} in quotes")
    return found[1], "".join(shlex.split(value[1]))
