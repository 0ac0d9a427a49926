"""Finds the keys that stand twice in one mapping of YAML, JSON or front matter. Most parsers drop the first."""

import json
import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

import yaml

from bot.basics.front_matter import find_front_matter
from bot.toolchains.file_checks.syntax import JSON_STRING, find_syntax_fault, iter_yaml_events, remove_json_extensions
from bot.toolchains.file_checks.text_file import FileLanguage, TextFile, get_language, is_markdown

_JSON_TOKEN = re.compile(rf"({JSON_STRING})(\s*:)?|[{{}}]")
_COMMENT_KEY = re.compile(r"(?i)(?://|#|/\*).*|[_$]+comments?_*|_*")
"""JSON has no comments, so people write them under such a key, as often as they like."""
_MERGE_KEY = "<<"
_NO_TEXT = re.compile(r"(?i)[-+]?[\d.]+|true|false|null|~")
"""In YAML, such a key differs from the same one in quotes."""


class DoubledKey(NamedTuple):
    """The second place of a key."""

    name: str
    line: int
    parent: str
    """The key of the mapping in which it stands."""


@dataclass
class _Collection:
    """A mapping or a list that has begun and not yet ended."""

    parent: str
    is_mapping: bool = True
    keys: set[tuple[str, bool]] = field(default_factory=set)
    last_key: str = ""
    node_count: int = 0


def find_newly_doubled_keys(old: TextFile, new: TextFile) -> list[DoubledKey]:
    """List the keys that ``new`` doubles more often than ``old``, each once. Raises BeyondLimits.

    ``new`` must parse. If ``old`` does not, nobody can tell which keys it had.
    """
    doubled = list(_iter_doubled_keys(new))
    if not doubled or (old.text.strip() and find_syntax_fault(old)):
        return []
    earlier = list(_iter_doubled_keys(old))
    gained = Counter(key.name for key in doubled) - Counter(key.name for key in earlier)
    earlier_places = {(key.name, key.parent) for key in earlier}
    found: dict[str, DoubledKey] = {}
    for key in sorted(doubled, key=lambda key: (key.name, key.parent) in earlier_places):
        if key.name in gained:
            found.setdefault(key.name, key)
    return list(found.values())


def _iter_doubled_keys(file: TextFile) -> Iterator[DoubledKey]:
    language = get_language(file.path)
    if language in (FileLanguage.JSON, FileLanguage.JSON_LINES):
        yield from _iter_in_json(remove_json_extensions(file))
    elif language is FileLanguage.YAML:
        yield from _iter_in_yaml(file.text)
    elif is_markdown(file.path) and (block := find_front_matter(file.text)) and block.suffix == FileLanguage.YAML:
        yield from _iter_in_yaml(f"\n{block.text}")


def _iter_in_json(text: str) -> Iterator[DoubledKey]:
    objects = [_Collection("")]
    line, position = 1, 0
    for token in _JSON_TOKEN.finditer(text):
        current = objects[-1]
        if token[0] == "{":
            objects.append(_Collection(current.last_key))
        elif token[0] == "}":
            objects.pop()
        elif token[2]:
            name = current.last_key = json.loads(token[1]) if "\\" in token[1] else token[1][1:-1]
            if (name, True) in current.keys and not _COMMENT_KEY.fullmatch(name):
                line += text.count("\n", position, token.start())
                position = token.start()
                yield DoubledKey(token[1][1:-1], line, current.parent)
            current.keys.add((name, True))


def _iter_in_yaml(text: str) -> Iterator[DoubledKey]:
    collections = [_Collection("", is_mapping=False)]
    for event in iter_yaml_events(text):
        current = collections[-1]
        if isinstance(event, yaml.CollectionEndEvent):
            collections.pop()
        if not isinstance(event, yaml.NodeEvent):
            continue
        is_key = current.is_mapping and current.node_count % 2 == 0
        current.node_count += 1
        if isinstance(event, yaml.CollectionStartEvent):
            is_mapping = isinstance(event, yaml.MappingStartEvent)
            collections.append(_Collection(current.last_key or current.parent, is_mapping))
        elif is_key and isinstance(event, yaml.ScalarEvent) and event.value != _MERGE_KEY:
            current.last_key = event.value
            key = f"{event.tag or ''}{event.value}", bool(event.style) or not _NO_TEXT.fullmatch(event.value)
            if key in current.keys:
                yield DoubledKey(event.value, event.start_mark.line + 1 if event.start_mark else 0, current.parent)
            current.keys.add(key)
