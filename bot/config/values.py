"""Parses numbers, addresses and paths in the environment. The caller names the variable, for the error."""

import re
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import ParamSpec, TypeVar, cast
from urllib.parse import urlsplit

from bot.config.plain_text import NotText, read_text
from bot.errors import Misconfigured

QUOTED = 60
"""Characters of a value that an error repeats, at most."""
_LONG_WORD = 16
_MAY_BE_SECRET = re.compile(rf"[@?]|\bsk-|(?![0-9]+\b)[\w+-]{{{_LONG_WORD}}}")
"""An address with a password, or a word so long that it may be a key; but not a number."""


def whole_number(name: str, text: str, least: int, most: int) -> int:
    """The number in the variable ``name``. Raises Misconfigured, which says what is allowed."""
    digits = text.lstrip("0") or text[-1:]
    # Python refuses to parse a number of thousands of digits, so its length is checked first.
    if digits.isascii() and digits.isdigit() and len(digits) <= len(str(most)):
        number = int(digits)
        if least <= number <= most:
            return number
    raise Misconfigured(
        f"{name} is {repeated(text)}: give a whole number from {least} to {most}, in digits alone"
    )


def http_address(name: str, text: str, such_as: str) -> str:
    """``text``, if it is the address of a server. Raises Misconfigured."""
    if not _leads_somewhere(text):
        raise Misconfigured(f"{name} is {repeated(text)}: give an address such as {such_as}")
    return text


def key_file(name: str, path: str, meant: str) -> str:
    """The contents of the file at ``path``; ``meant`` says which file that is. Raises Misconfigured.

    Some people give the key itself instead of its path, so an error repeats only what is surely a path.
    """
    try:
        return read_text(Path(path))
    except NotText as error:
        raise Misconfigured(
            f"{name}: cannot read {path}, which should be {meant}: {error}"
        ) from None
    except (OSError, ValueError) as error:
        reason = getattr(error, "strerror", None) or "it is no path"
    if is_path(path):
        raise Misconfigured(f"{name}: cannot read {path} ({reason}): name {meant}")
    raise Misconfigured(f"{name} names no file: give the path of {meant}, not the key itself")


def is_path(text: str) -> bool:
    """Whether ``text``, or a folder that it names, exists, so that it is no key."""
    try:
        path = Path(text)
        return path.exists() or any(folder.name and folder.is_dir() for folder in path.parents)
    except (OSError, ValueError):  # too long for a path
        return False


def repeated(text: str, *, path: bool = False) -> str:
    """``text`` as an error may repeat it: not if it may be a secret that belongs to another variable."""
    if _MAY_BE_SECRET.search(text[: QUOTED + _LONG_WORD]) and not (path and is_path(text)):
        return "(not shown, it may be a secret)"
    return text if path else quoted(text)


def quoted(text: str) -> str:
    """``text`` in one short line."""
    return repr(text if len(text) <= QUOTED else f"{text[:QUOTED]}…")


def _leads_somewhere(text: str) -> bool:
    try:
        parts = urlsplit(text)
        port = parts.port
    except ValueError:  # A bracket is not closed, or the port is invalid.
        return False
    plain = not (parts.query or parts.fragment or any(map(str.isspace, text)))
    return plain and parts.scheme in ("http", "https") and bool(parts.hostname) and port != 0


Given = ParamSpec("Given")
Read = TypeVar("Read")


class Faults:
    """Collects all mistakes in the settings, so that one error names them all.

    Call :meth:`end` before anything that was read is used.
    """

    def __init__(self) -> None:
        self._found: list[str] = []

    def of(self, read: Callable[Given, Read], *given: Given.args, **named: Given.kwargs) -> Read:
        """What ``read`` returns; nothing if it raises Misconfigured."""
        try:
            return read(*given, **named)
        except Misconfigured as wrong:
            self.add(str(wrong))
            return cast(Read, None)

    def add(self, fault: str) -> None:
        self._found.append(fault)

    def end(self, hints: Iterable[str] = ()) -> None:
        """Raises Misconfigured, with a line for each fault and for each of ``hints``, if there was a fault."""
        if self._found:
            raise Misconfigured("\n".join([*self._found, *hints]))


def yes_or_no(name: str, text: str) -> bool:
    if text not in ("yes", "no"):
        raise Misconfigured(f"{name} is {repeated(text)}: give yes or no")
    return text == "yes"
