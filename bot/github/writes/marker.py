"""Builds and parses markers, the hidden last lines by which ecos recognises its own comments.

A marker reveals nothing. The marker of a reply contains the id of its action, which is a digest of something
that nobody can guess. The marker of a comment that is kept up to date contains its aspect and the digest of
the text above it. A marker never contains an index of the log, which would show how much happens in private.
"""

import re
from collections.abc import Sequence
from hashlib import sha256

from bot.record.action import ActionId

_MARKER = re.compile(r"<!-- ecos:(?:reply [0-9a-f]+|(?:links|run) v1 [0-9a-f]+) -->")
FAILURE_MARK = "<!-- ecos:failed -->"
"""The hidden mark that follows the marker of a reply to a command that did not run.

The reply itself records the failure, since ecos may stop before it has reacted with 😕.
"""
_COUNTED_COMMANDS_MARK = re.compile(r"<!-- ecos:counted((?: [0-9a-f]{16})+) -->")


def hash_text(text: str) -> str:
    """Return the short hash by which receipts and markers identify a text that ecos wrote."""
    return sha256(text.encode("utf-8", "surrogatepass")).hexdigest()[:20]


def build_reply_marker(action: ActionId) -> str:
    """Return the marker for the reply or the issue that ``action`` posts."""
    return f"<!-- ecos:reply {action} -->"


def build_counted_commands_mark(commands: Sequence[str]) -> str:
    """Return the hidden mark that lists the digests of the commands that count although their text gets 😕.

    The mark is empty if there are no such commands.
    """
    return f"<!-- ecos:counted {' '.join(commands)} -->" if commands else ""


def parse_counted_commands_mark(body: str) -> list[str]:
    """Return the digests of commands that are listed in the hidden mark after the marker of a reply."""
    marker = find_marker(body)
    mark = _COUNTED_COMMANDS_MARK.search(body.rpartition(marker)[2]) if marker else None
    return mark[1].split() if mark else []


def blank_counted_commands_mark(body: str) -> str:
    """Replace each mark of counted commands in ``body`` with an empty HTML comment.

    Simply deleting a mark could join the text around it into a new one.
    """
    return _COUNTED_COMMANDS_MARK.sub("<!-- -->", body)


def build_kept_comment_marker(aspect: str, text: str) -> str:
    """Return the marker for a comment that ecos keeps up to date and that now contains ``text``."""
    return f"<!-- ecos:{aspect} v1 {hash_text(text)} -->"


def append_marker(text: str, marker: str) -> str:
    """Return the body to post: ``text``, a blank line and ``marker``."""
    return f"{text}\n\n{marker}"


def find_marker(body: str) -> str | None:
    """Return the last marker in ``body``, or None if it has none.

    The marker of ecos is always written last, whatever people have written or quoted above it.
    """
    markers = _MARKER.findall(body)
    return markers[-1] if markers else None


def strip_marker(body: str) -> str:
    """Return ``body`` without its marker. This is the inverse of :func:`append_marker`."""
    marker = find_marker(body)
    return body if marker is None else body.rpartition(marker)[0].removesuffix("\n\n")


def is_kept_comment_marker(marker: str | None, *aspects: str) -> bool:
    """Return whether ``marker`` belongs to a comment that ecos keeps up to date.

    If ``aspects`` are given, the comment must have one of them.
    """
    marker_kind = marker.split()[1].removeprefix("ecos:") if marker else "reply"
    return marker_kind in aspects if aspects else marker_kind != "reply"


def is_roll_up_marker(marker: str | None) -> bool:
    return is_kept_comment_marker(marker, "links")


def is_same_body(body: str, other_body: str) -> bool:
    """Return whether two bodies are equal except for line ends and outer whitespace, which a web form may change."""
    return body.replace("\r\n", "\n").strip() == other_body.replace("\r\n", "\n").strip()
