"""Reads TOML 1.1, in which an inline table may span lines."""

import tomllib


class TomlError(ValueError):
    """A text is no TOML."""

    def __init__(self, reason: str, line: int) -> None:
        super().__init__(f"{reason} (at line {line})")
        self.reason = reason
        self.line = line
        """It counts from 1."""


def load_toml(text: str) -> dict[str, object]:
    """Return the tables of ``text``. Raises TomlError, and RecursionError for deep nesting."""
    try:
        return tomllib.loads(text)
    except tomllib.TOMLDecodeError as error:
        # An error at the end of the text belongs to its last line that has words.
        raise TomlError(error.msg, min(error.lineno, text.rstrip().count("\n") + 1)) from None
    except ValueError as error:  # an integer with too many digits
        raise TomlError(str(error), text.rstrip().count("\n") + 1) from None
