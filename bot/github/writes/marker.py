"""The hidden last line by which ecos recognises its own comments.

It reveals nothing: a reply contains the id of its action (a digest of what nobody can guess), a comment that is kept
up to date its aspect and the digest of the text above it. It never contains an index of the log, which would show how
much happens in private.
"""

import re
from collections.abc import Sequence
from hashlib import sha256

from bot.record.action import ActionId

_MARKER = re.compile(r"<!-- ecos:(?:reply [0-9a-f]+|(?:links|run) v1 [0-9a-f]+) -->")
FAILURE_MARK = "<!-- ecos:failed -->"
"""Follows the marker of a reply to a command that did not run, since ecos may stop before it has given 😕."""
_COUNTED = re.compile(r"<!-- ecos:counted((?: [0-9a-f]{16})+) -->")


def digest(text: str) -> str:
    """The hash of a written text, as in receipts and markers."""
    return sha256(text.encode("utf-8", "surrogatepass")).hexdigest()[:20]


def reply_marker(action: ActionId) -> str:
    return f"<!-- ecos:reply {action} -->"


def write_counted(commands: Sequence[str]) -> str:
    """Write the mark with the digests of the commands that count although their text gets 😕."""
    return f"<!-- ecos:counted {' '.join(commands)} -->" if commands else ""


def read_counted(body: str) -> list[str]:
    """Read the digests that follow the marker of a reply."""
    marker = marker_of(body)
    found = _COUNTED.search(body.rpartition(marker)[2]) if marker else None
    return found[1].split() if found else []


def remove_counted(body: str) -> str:
    """Blank the mark out. Deleting it could join the text around it to a new one."""
    return _COUNTED.sub("<!-- -->", body)


def kept_marker(aspect: str, text: str) -> str:
    return f"<!-- ecos:{aspect} v1 {digest(text)} -->"


def signed(text: str, marker: str) -> str:
    """``text`` with its marker, as it is posted."""
    return f"{text}\n\n{marker}"


def marker_of(body: str) -> str | None:
    """The last marker in ``body``: ours is always written last, whatever people have written or quoted above it."""
    found = _MARKER.findall(body)
    return found[-1] if found else None


def text_of(body: str) -> str:
    """What :func:`signed` was given: the body without its marker."""
    marker = marker_of(body)
    return body if marker is None else body.rpartition(marker)[0].removesuffix("\n\n")


def marks_kept(marker: str | None, *aspects: str) -> bool:
    """Whether it marks a comment that is kept up to date: one of ``aspects``, or any if none is given."""
    found = marker.split()[1].removeprefix("ecos:") if marker else "reply"
    return found in aspects if aspects else found != "reply"


def marks_roll_up(marker: str | None) -> bool:
    return marks_kept(marker, "links")


def same_body(one: str, other: str) -> bool:
    """Whether two bodies are equal except for line ends and outer blanks, which a web form may change."""
    return one.replace("\r\n", "\n").strip() == other.replace("\r\n", "\n").strip()
