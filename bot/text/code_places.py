"""Reads a place in code as a reviewer writes it, such as ``src/cart.py:12``."""

import re

_PLACE = re.compile(r"(?P<path>.+?)(?:(?::|#L)(?P<line>[0-9]{1,9})(?:[-:]L?[0-9]{1,9})?)?")


def split_place(place: str) -> tuple[str, int | None]:
    """Return the path of ``place`` as git writes it, and its first line if it names one."""
    match = _PLACE.fullmatch(place.strip("` \n").replace("\\", "/").removeprefix("./"))
    if match is None:
        return "", None
    return match["path"], int(match["line"]) if match["line"] else None
