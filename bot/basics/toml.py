"""Reads TOML 1.1, in which an inline table may span lines. Python's own parser knows only 1.0 before Python 3.15."""

import re
import tomllib

_MAX_NEWER_CHARS = 200_000
"""A longer text would take tomlkit many seconds. People write no such file by hand, and tools write TOML 1.0."""


class TomlError(ValueError):
    """A text is no TOML."""

    def __init__(self, reason: str, line: int) -> None:
        super().__init__(f"{reason} (at line {line})" if line else reason)
        self.reason = reason
        self.line = line
        """It counts from 1, and is 0 if it is not known."""


def load_toml(text: str) -> dict[str, object]:
    """Return the tables of ``text``. Raises TomlError, and RecursionError for deep nesting."""
    try:
        return tomllib.loads(text)
    except ValueError as error:
        reason, _, place = str(error).partition(" (at ")
        line = re.match(r"line (\d+)", place)
        refusal = TomlError(reason, int(line[1]) if line else text.rstrip().count("\n") + 1)
    is_about_second_value = refusal.reason.startswith(("Cannot", "Duplicate"))  # No version allows one for a key.
    if is_about_second_value or len(text) > _MAX_NEWER_CHARS:
        raise refusal
    return _load_newer_toml(text, refusal)


def _load_newer_toml(text: str, refusal: TomlError) -> dict[str, object]:
    """Read ``text`` with tomlkit, which is far slower. If that fails too, the parser that got further is right."""
    import tomlkit  # noqa: PLC0415 it takes long to import, and few files need it

    try:
        return tomlkit.parse(text).unwrap()
    except tomlkit.exceptions.ParseError as error:
        if error.line > refusal.line:
            raise TomlError(str(error).rpartition(" at line ")[0], error.line) from None
        raise refusal from None
    except (tomlkit.exceptions.TOMLKitError, ValueError) as error:
        raise TomlError(str(error), 0) from None
