"""Turns merging on in the policy file, for the offer at the first merge on a laptop."""

import re
from pathlib import Path

from bot.config.plain_text import NotText, decoded
from bot.config.policy import read_policy
from bot.errors import Misconfigured

_KEY = re.compile(r"^merge[ \t]*:[^#\n]*?(?=[ \t]*(?:#|$))", re.MULTILINE)


def turn_on_merging(file: Path) -> None:
    """Set ``merge: true`` in ``file``, and keep the rest. The running bot follows the file. Raises Misconfigured."""
    by_hand = f"add `merge: true` to {file} yourself"
    try:
        before = file.read_bytes()
        text, count = _KEY.subn("merge: true", decoded(before))
        if not count:
            text = f"{text.rstrip()}\nmerge: true\n"
        file.write_text(text, "utf-8", newline="\r\n" if b"\r" in before else "\n")
        try:
            read_policy(file)
        except Misconfigured:
            file.write_bytes(before)
            raise Misconfigured(f"the policy cannot take another line: {by_hand}") from None
    except NotText:
        raise Misconfigured(f"the policy is no plain text: {by_hand}") from None
    except OSError as error:
        raise Misconfigured(f"the policy cannot be changed ({error.strerror}): {by_hand}") from None
