"""Sets a key in the policy file, as ecos offers to do on a laptop for merges and for tests of pull requests."""

import re
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.config.plain_text import NotTextError, decode_text
from bot.config.policy import read_policy


def turn_on_merging(file: Path) -> None:
    set_policy_flag(file, "merge", is_on=True)


def set_policy_flag(file: Path, key: str, *, is_on: bool) -> None:
    """Set ``key`` in ``file``, and keep the rest. The running bot follows the file. Raises Misconfigured."""
    line = f"{key}: {str(is_on).lower()}"
    manual_hint = f"add `{line}` to {file} yourself"
    try:
        original_bytes = file.read_bytes()
        text, count = re.subn(rf"(?m)^{key}[ \t]*:[^#\n]*?(?=[ \t]*(?:#|$))", line, decode_text(original_bytes))
        if not count:
            text = f"{text.rstrip()}\n{line}\n"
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
