"""Parses numbers, addresses and paths in environment variables. The caller passes the variable's name for the error."""

import re
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import cast
from urllib.parse import urlsplit

from bot.basics.errors import Misconfigured
from bot.config.plain_text import NotTextError, read_text

MAX_QUOTED_CHARS = 60
"""The largest number of characters of a value that an error message repeats."""
_MIN_SECRET_LENGTH = 16
_MAY_BE_SECRET = re.compile(rf"[@?]|\bsk-|(?![0-9]+\b)[\w+-]{{{_MIN_SECRET_LENGTH}}}")
"""Matches an address with a password, or a word so long that it may be a key. It does not match a number."""


def parse_whole_number(name: str, text: str, minimum: int, maximum: int) -> int:
    """Parse the value of the variable ``name`` as a whole number from ``minimum`` to ``maximum``.

    Raises Misconfigured, which says what is allowed.
    """
    digits = text.lstrip("0") or text[-1:]
    # Python refuses to parse a number of thousands of digits, so its length is checked first.
    if digits.isascii() and digits.isdigit() and len(digits) <= len(str(maximum)):
        number = int(digits)
        if minimum <= number <= maximum:
            return number
    raise Misconfigured(
        f"{name} is {quote_unless_secret(text)}: give a whole number from {minimum} to {maximum}, in digits alone"
    )


def validate_http_url(name: str, text: str, example: str) -> str:
    """Return ``text`` if it is the HTTP or HTTPS address of a server, and raise Misconfigured otherwise."""
    if not _is_http_url(text):
        raise Misconfigured(f"{name} is {quote_unless_secret(text)}: give an address such as {example}")
    return text


def read_key_file(name: str, path: str, description: str) -> str:
    """Return the contents of the key file at ``path``. Raises Misconfigured, which calls the file ``description``.

    Some people give the key itself instead of its path, so an error repeats only what is surely a path.
    """
    try:
        return read_text(Path(path))
    except NotTextError as error:
        raise Misconfigured(f"{name}: cannot read {path}, which should be {description}: {error}") from None
    except (OSError, ValueError) as error:
        reason = getattr(error, "strerror", None) or "it is no path"
    if is_plausible_path(path):
        raise Misconfigured(f"{name}: cannot read {path} ({reason}): name {description}")
    raise Misconfigured(f"{name} names no file: give the path of {description}, not the key itself")


def is_plausible_path(text: str) -> bool:
    """Return whether ``text``, or one of its parent folders, exists, which shows that it is a path and not a key."""
    try:
        path = Path(text)
        return path.exists() or any(folder.name and folder.is_dir() for folder in path.parents)
    except OSError, ValueError:  # too long for a path
        return False


def quote_unless_secret(text: str, *, path: bool = False) -> str:
    """Return ``text`` for use in an error message, or a placeholder if it may be a secret in the wrong variable.

    With ``path``, the text is neither quoted nor shortened, and a plausible path is never hidden.
    """
    if _MAY_BE_SECRET.search(text[: MAX_QUOTED_CHARS + _MIN_SECRET_LENGTH]) and not (path and is_plausible_path(text)):
        return "(not shown, it may be a secret)"
    return text if path else quote_for_error(text)


def quote_for_error(text: str) -> str:
    """Return ``text`` in quotes, shortened and escaped so that it fits on one short line."""
    return repr(text if len(text) <= MAX_QUOTED_CHARS else f"{text[:MAX_QUOTED_CHARS]}…")


def _is_http_url(text: str) -> bool:
    try:
        parts = urlsplit(text)
        port = parts.port
    except ValueError:  # A bracket is not closed, or the port is invalid.
        return False
    is_plain = not (parts.query or parts.fragment or any(map(str.isspace, text)))
    return is_plain and parts.scheme in ("http", "https") and bool(parts.hostname) and port != 0


class SettingErrors:
    """Collects all mistakes in the settings, so that one error names them all.

    Call :meth:`raise_if_any` before using any value that :meth:`try_parse` returned.
    """

    def __init__(self) -> None:
        self._messages: list[str] = []

    def try_parse[**ParserParams, ParsedValue](
        self, parser: Callable[ParserParams, ParsedValue], *args: ParserParams.args, **kwargs: ParserParams.kwargs
    ) -> ParsedValue:
        """Call ``parser`` and return its result. If it raises Misconfigured, record the error and return None."""
        try:
            return parser(*args, **kwargs)
        except Misconfigured as error:
            self.add(str(error))
            return cast(ParsedValue, None)

    def add(self, message: str) -> None:
        self._messages.append(message)

    def raise_if_any(self, hints: Iterable[str] = ()) -> None:
        """Raise Misconfigured if any error was recorded, with a line for each error and for each of ``hints``."""
        if self._messages:
            raise Misconfigured("\n".join([*self._messages, *hints]))


def parse_yes_or_no(name: str, text: str) -> bool:
    if text not in ("yes", "no"):
        raise Misconfigured(f"{name} is {quote_unless_secret(text)}: give yes or no")
    return text == "yes"
