"""Sets keys in the policy file, as ecos offers to do on a laptop. The running bot follows the file."""

import re
from collections.abc import Callable, Mapping
from pathlib import Path

import yaml

from bot.basics.errors import Misconfigured
from bot.config.plain_text import NotTextError, decode_text
from bot.config.policy import read_policy
from bot.text.flow_yaml import format_flow_entries

_NULL_TAG = "tag:yaml.org,2002:null"


def turn_on_merging(file: Path) -> None:
    set_policy_flag(file, "merge", is_on=True)


def set_policy_flag(file: Path, key: str, *, is_on: bool) -> None:
    """Set ``key`` in ``file``, and keep the rest. Raises Misconfigured."""
    line = f"{key}: {str(is_on).lower()}"

    def set_line(text: str) -> str:
        text, count = re.subn(rf"(?m)^{key}[ \t]*:[^#\n]*?(?=[ \t]*(?:#|$))", line, text)
        return text if count else f"{text.rstrip()}\n{line}\n"

    _edit_policy(file, set_line, line)


def add_policy_entries(file: Path, entries: Mapping[str, dict[str, str]]) -> None:
    """Add entries to the mapping under each key in ``file``, and keep the rest. Raises Misconfigured."""

    def add_all(text: str) -> str:
        for key, added in entries.items():
            text = _add_entries(text, key, added)
        return text

    _edit_policy(file, add_all, format_flow_entries(entries))


def _add_entries(text: str, key: str, added: dict[str, str]) -> str:
    root = yaml.compose(text, yaml.SafeLoader)
    pairs = root.value if isinstance(root, yaml.MappingNode) else ()
    value = next((value for name, value in pairs if name.value == key), None)
    if value is None:
        return f"{text.rstrip()}\n\n{yaml.safe_dump({key: added}, allow_unicode=True)}"
    start = value.start_mark.index
    if not value.value or value.tag == _NULL_TAG:
        return f"{text[:start].rstrip(' ')} {{{format_flow_entries(added)}}}{text[value.end_mark.index :]}"
    if not isinstance(value, yaml.MappingNode):
        raise yaml.YAMLError(f"{key} has one value for all repositories")
    first_key = value.value[0][0].start_mark
    separator = ", " if value.flow_style else "\n" + " " * first_key.column
    inserted = "".join(format_flow_entries({name: entry}) + separator for name, entry in added.items())
    return text[: first_key.index] + inserted + text[first_key.index :]


def _edit_policy(file: Path, edit: Callable[[str], str], addition: str) -> None:
    """Change the text of ``file`` if the result is a valid policy. Otherwise ask the user to make the ``addition``."""
    manual_hint = f"add `{addition}` to {file} yourself"
    try:
        original_bytes = file.read_bytes()
        file.write_text(edit(decode_text(original_bytes)), "utf-8", newline="\r\n" if b"\r" in original_bytes else "\n")
        try:
            read_policy(file)
        except Misconfigured:
            file.write_bytes(original_bytes)
            raise Misconfigured(f"ecosystem.yml cannot take another line: {manual_hint}") from None
    except NotTextError as error:
        raise Misconfigured(f"{file} cannot be read: {error}") from None
    except yaml.YAMLError:
        raise Misconfigured(f"ecosystem.yml cannot take another line: {manual_hint}") from None
    except OSError as error:
        raise Misconfigured(f"ecosystem.yml cannot be changed ({error.strerror}): {manual_hint}") from None
