"""Reads and renders the settings file in the data folder. Ecos parses its ``NAME=value`` lines as a shell does."""

import errno
import re
import shlex
from collections.abc import Iterator, Mapping
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.config.folder import get_settings_path
from bot.config.normalization import PATH_VARIABLES, normalize_environment
from bot.config.plain_text import NotTextError, read_text
from bot.config.programs import refuse_git_tracked_folder
from bot.config.variables import PRIVATE_KEY_PATH_VARIABLE, PRIVATE_KEY_VARIABLE, get_data_dir
from bot.system.private_files import (
    format_change_owner_command,
    format_restrict_command,
    format_run_as_owner_hint,
    has_trusted_owner,
    is_exposed,
    was_made_private,
)
from bot.system.terminal import WINDOWS
from bot.text.lazy_pattern import compile_lazily

_FILE_HEADER = """\
# Settings of ecos, which reads them from this file in its data folder. What the environment sets comes first.
# Relative paths start at this folder.
"""
_ASSIGNMENT_START = r"(?:export[^\S\n]+)?([A-Za-z_][A-Za-z0-9_]*)="
_ASSIGNMENT = compile_lazily(rf"{_ASSIGNMENT_START}(.*)", re.DOTALL)
_LOGICAL_LINE = compile_lazily(rf"""^[^\S\n]*{_ASSIGNMENT_START}(?:'[^']*'|"(?:[^"\\]|\\.)*").*|^.*""", re.MULTILINE)
"""Matches one line, together with the following lines up to the end of a quoted value that begins in it."""
_SETTING_INSIDE_VALUE = compile_lazily(r"\n\s*(?:export\s+)?[A-Za-z]+_\w+=")
"""Matches a setting inside a quoted value, which shows that a quote was not closed.

A key in PEM does not match, since none of its lines has an underscore.
"""
_SHELL_WORD = r"""(?:[^\s'"\\]|\\.|'[^']*'|"(?:[^"\\]|\\.)*")*"""
_VALUE = compile_lazily(rf"({_SHELL_WORD})(?:\s+#.*)?")
"""Matches a value: one word of a shell, optionally followed by a comment."""
_QUOTED_TEXT_OR_BACKSLASH = compile_lazily(r"""'[^']*'|"[^"]*"|\\""")


def load_settings(environment: Mapping[str, str]) -> dict[str, str]:
    """Return ``environment`` and the settings file together, with normalized values. Raises Misconfigured."""
    return normalize_environment(merge_settings_file(environment))


def merge_settings_file(environment: Mapping[str, str]) -> Mapping[str, str]:
    """Return ``environment`` plus the variables that only the settings file sets.

    Raises Misconfigured if that file cannot be used.
    """
    folder = get_data_dir(environment)
    refuse_git_tracked_folder(folder)
    file_settings = read_settings_file(folder)
    if not file_settings:
        return environment
    non_empty = {name: value for name, value in environment.items() if value.strip()}
    for name in _list_superseded_settings(file_settings, non_empty):
        file_settings.pop(name, None)
    # The file may have been copied with its folder, so always use the ledger that is beside it.
    return {**environment, **file_settings, **non_empty, "ECOS_DATA_DIR": str(folder)}


def _list_superseded_settings(file_settings: Mapping[str, str], given: Mapping[str, str]) -> list[str]:
    """List the settings that must not come from the file, since the environment sets another in their place."""
    superseded = []
    if PRIVATE_KEY_VARIABLE in given or PRIVATE_KEY_PATH_VARIABLE in given:
        superseded += [PRIVATE_KEY_VARIABLE, PRIVATE_KEY_PATH_VARIABLE]
    saved_address, given_address = (
        settings.get("ECOS_LLM_BASE_URL", "").strip().rstrip("/") for settings in (file_settings, given)
    )
    if saved_address and given_address not in ("", saved_address):
        # The model's key was named for the saved address.
        superseded += ["ECOS_LLM_KEY_VARIABLE", "ECOS_LLM_KEY_FILE"]
    return superseded


def read_settings_file(folder: Path) -> dict[str, str]:
    """Return the settings in the file of ``folder``, with relative paths made absolute, or none if there is no file.

    A file that other users may read or write is refused: it has a secret, or came with a folder that somebody
    else filled, and its settings name programs to run.
    """
    path = get_settings_path(folder)
    settings: dict[str, str] = {}
    for line_number, (name, value) in _parse_settings(_read_logical_lines(folder), path):
        if name in settings:
            raise Misconfigured(f"{path}, line {line_number}: {name} is set a second time: keep one line")
        is_relative_path = name in PATH_VARIABLES and value and not value.startswith("~")
        settings[name] = str(folder.absolute() / value) if is_relative_path else value
    return settings


def _read_logical_lines(folder: Path) -> list[str]:
    """Return each setting or other line of the settings file, or an empty list if there is no file.

    Raises Misconfigured if the file cannot be read, or if it is not private to this user.
    """
    path = get_settings_path(folder)
    try:
        text = read_text(path)
        is_owned = has_trusted_owner(path)
        exposed = is_exposed(path)
        may_be_foreign = not was_made_private(path)
    except FileNotFoundError, NotADirectoryError:
        return []
    except NotTextError as error:
        raise Misconfigured(f"{path}: {error}") from None
    except OSError as error:
        if error.errno == errno.EFBIG:
            raise Misconfigured(f"{path}: {error.strerror}: remove what is no setting") from None
        raise Misconfigured(
            f"{path} cannot be read ({error.strerror}): run ecos as the user to whom the file belongs, "
            f"or give the folder to ecos's user with `{format_change_owner_command(folder)}`"
        ) from None
    if not is_owned:
        raise Misconfigured(f"{path} belongs to another user: run ecos as that user, {format_run_as_owner_hint(path)}")
    if exposed:
        raise Misconfigured(
            f"{path} can be read by other users: if these are your settings, run `{format_restrict_command(path)}`"
        )
    if may_be_foreign:
        raise Misconfigured(
            f"{path} may have come with a download or a checkout: "
            f"if these are your settings, run `{format_restrict_command(path)}`"
        )
    return [line_match[0] for line_match in _LOGICAL_LINE.finditer(text)]


def render_settings_file(settings: Mapping[str, str]) -> str:
    """Return the text of a new settings file that contains ``settings``."""
    return _FILE_HEADER + _render_assignments(settings)


def render_updated_settings_file(folder: Path, settings: Mapping[str, str]) -> str:
    """Return the text of the settings file of ``folder``, updated with ``settings``.

    The old lines for the App's private key and for ``ECOS_DATA_DIR`` are dropped. All other lines stay.
    """
    replaced_names = {PRIVATE_KEY_VARIABLE, "ECOS_DATA_DIR", *settings}
    kept_text = "\n".join(
        line for line in _read_logical_lines(folder) if _parse_setting_name(line) not in replaced_names
    )
    return (f"{kept_text.rstrip()}\n" if kept_text.strip() else _FILE_HEADER) + _render_assignments(settings)


def _render_assignments(settings: Mapping[str, str]) -> str:
    return "".join(f"{name}={shlex.quote(value)}\n" for name, value in settings.items())


def _parse_setting_name(line: str) -> str | None:
    assignment = _ASSIGNMENT.fullmatch(line.strip())
    return assignment and assignment[1]


def _parse_settings(logical_lines: list[str], path: Path) -> Iterator[tuple[int, tuple[str, str]]]:
    """Yield the line number, name and value of each setting. Blank lines and comments are skipped."""
    line_number = 1
    for logical_line in logical_lines:
        if (line := logical_line.strip()) and not line.startswith("#"):
            yield line_number, _parse_setting(line, f"{path}, line {line_number}")
        line_number += logical_line.count("\n") + 1


def _escape_backslashes(part: re.Match[str]) -> str:
    """Double the backslashes in a match that is not in single quotes.

    On Windows a backslash belongs to a path, and escapes nothing.
    """
    return part[0] if part[0].startswith("'") else part[0].replace("\\", "\\\\")


def _parse_setting(line: str, location: str) -> tuple[str, str]:
    """Parse one ``NAME=value`` line into its name and value.

    Raises Misconfigured, whose message does not repeat the line, since that may contain a secret.
    """
    assignment = _ASSIGNMENT.fullmatch(_QUOTED_TEXT_OR_BACKSLASH.sub(_escape_backslashes, line) if WINDOWS else line)
    if assignment is None:
        raise Misconfigured(f"{location} is no setting: write NAME=value, or # before a comment")
    if _SETTING_INSIDE_VALUE.search(assignment[2]):
        raise Misconfigured(f"{location}: a quotation mark is not closed before the next setting")
    value = _VALUE.fullmatch(assignment[2])
    if value is None:
        try:
            shlex.split(assignment[2])
        except ValueError:
            raise Misconfigured(f"{location}: a quotation mark is not closed") from None
        raise Misconfigured(f"{location}: put the value of {assignment[1]} in quotes")
    return assignment[1], "".join(shlex.split(value[1]))
