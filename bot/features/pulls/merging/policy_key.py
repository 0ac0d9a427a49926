"""Turns merging on in the policy file, which ecos offers to do at the first merge on a laptop."""

import re
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.config.plain_text import NotTextError, decode_text
from bot.config.policy import read_policy

_MERGE_SETTING = re.compile(r"^merge[ \t]*:[^#\n]*?(?=[ \t]*(?:#|$))", re.MULTILINE)


def turn_on_merging(file: Path) -> None:
    """Set ``merge: true`` in ``file``, and keep the rest. The running bot follows the file. Raises Misconfigured."""
    manual_hint = f"add `merge: true` to {file} yourself"
    try:
        original_bytes = file.read_bytes()
        text, count = _MERGE_SETTING.subn("merge: true", decode_text(original_bytes))
        if not count:
            text = f"{text.rstrip()}\nmerge: true\n"
        file.write_text(text, "utf-8", newline="\r\n" if b"\r" in original_bytes else "\n")
        try:
            read_policy(file)
        except Misconfigured:
            file.write_bytes(original_bytes)
            raise Misconfigured(f"the policy cannot take another line: {manual_hint}") from None
    except NotTextError:
        raise Misconfigured(f"the policy is no plain text: {manual_hint}") from None
    except OSError as error:
        raise Misconfigured(f"the policy cannot be changed ({error.strerror}): {manual_hint}") from None
