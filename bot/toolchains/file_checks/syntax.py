"""Finds the first syntax error of a file. No parser runs the file's code or fetches anything.

A parser may hang or crash on a hostile file, so call this module in a process that has limits.
"""

import json
import re
import sys
import warnings
from collections.abc import Callable, Iterator
from typing import NamedTuple
from xml.parsers import expat

import yaml

from bot.basics.front_matter import find_front_matter
from bot.basics.toml import TomlError, load_toml
from bot.toolchains.file_checks.text_file import (
    BeyondLimits,
    FileLanguage,
    TextFile,
    get_language,
    get_suffix,
    is_markdown,
)

MAX_PYTHON_CHARS = 1_000_000
MAX_YAML_DEPTH = 200
"""The time of YAML's parser grows with the square of the depth."""
_USUALLY_COMMENTED_JSON = re.compile(
    r"""(?:^|/)(?: \.(?:vscode|devcontainer|zed)/.* | (?:[^/]*\.)?[tj]sconfig[^/]* | \.[^/]+
    | (?: (?:app|launch)settings | devcontainer | tslint | typedoc | api-extractor | deno | turbo | rush | cspell | nx
        | pyrightconfig | language-configuration | opencode | kilo | global | wrangler )(?:\.[^/]+)?\.json )$""",
    re.VERBOSE | re.IGNORECASE,
)
JSON_STRING = r'"(?:[^"\\\n]|\\.)*"'
_JSON_COMMENT = re.compile(rf"({JSON_STRING})|//.*|/\*(?s:.*?)\*/")
_TRAILING_COMMA = re.compile(rf"({JSON_STRING})|,(?=\s*[\]}}])")
_UNUSUAL_ANCHOR = re.compile(r"(?:^|[-:,\[{] )\s*&(?=\w)[-A-Za-z0-9_]*(?:[.:/]\w|[^\x00-\x7f])")
"""YAML allows dots, colons and accents in the name of an anchor, but PyYAML does not."""


class SyntaxFault(NamedTuple):
    """What a parser says about a file."""

    line: int
    message: str
    is_own_limit: bool = False
    """Whether the file's language allows what this parser has refused."""


def find_syntax_fault(file: TextFile, *, expects_front_matter: bool = False) -> SyntaxFault | None:
    """Return why ``file`` does not parse. Raises BeyondLimits.

    ``expects_front_matter`` says that a page had front matter before, so that a damaged one is recognized too.
    """
    try:
        if is_markdown(file.path):
            return _parse_front_matter(file, is_expected=expects_front_matter)
        language = get_language(file.path)
        return _PARSERS[language](file) if language else None
    except RecursionError, MemoryError:  # Python's parser raises the second for deep nesting too.
        raise BeyondLimits from None


def remove_json_extensions(file: TextFile) -> str:
    """Return the JSON of ``file`` with the same lines, but without those comments and commas that its tool allows."""
    if get_suffix(file.path) not in ("jsonc", "code-workspace") and not _USUALLY_COMMENTED_JSON.search(file.path):
        return file.text
    text = _JSON_COMMENT.sub(lambda match: match[1] or " " + "\n" * match[0].count("\n"), file.text)
    return _TRAILING_COMMA.sub(lambda match: match[1] or "", text) if text.strip() else "{}"


def iter_yaml_events(text: str) -> Iterator[yaml.Event]:
    """Read the events alone, so that no tag is looked up and no alias is expanded. Raises YAMLError."""
    yield from yaml.parse(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader))


def _parse_front_matter(file: TextFile, *, is_expected: bool) -> SyntaxFault | None:
    if (front_matter := find_front_matter(file.text, is_expected=is_expected)) is None:
        return None
    if front_matter.end_offset is None:
        return SyntaxFault(1, "the front matter has no closing line")
    return _PARSERS[FileLanguage(front_matter.suffix)](TextFile(file.path, f"\n{front_matter.text}"))


def _parse_python(file: TextFile) -> SyntaxFault | None:
    if len(file.text) > MAX_PYTHON_CHARS:
        raise BeyondLimits
    try:
        with warnings.catch_warnings(action="ignore"):
            compile(file.text, "", "exec", dont_inherit=True)
    except SyntaxError as error:
        if error.msg.startswith("too many "):  # "too many nested parentheses", and the like
            raise BeyondLimits from None
        return SyntaxFault(error.lineno or 0, "{} (Python {}.{})".format(error.msg, *sys.version_info))
    return None


def _parse_json(file: TextFile) -> SyntaxFault | None:
    return _parse_strict_json(remove_json_extensions(file))


def _parse_strict_json(text: str) -> SyntaxFault | None:
    try:
        # No value is kept. And ``int`` would refuse a long number.
        json.loads(text, parse_int=bool, object_pairs_hook=bool)
    except json.JSONDecodeError as error:
        return SyntaxFault(error.lineno, error.msg.removesuffix(" at").removesuffix(" starting"))
    return None


def _parse_json_lines(file: TextFile) -> SyntaxFault | None:
    for number, line in enumerate(file.text.split("\n"), 1):
        if line.strip() and (fault := _parse_strict_json(line)):
            return SyntaxFault(number, fault.message)
    return None


def _parse_yaml(file: TextFile) -> SyntaxFault | None:
    anchors: set[str | None] = set()
    depth = 0
    try:
        for event in iter_yaml_events(file.text):
            if isinstance(event, yaml.AliasEvent) and event.anchor not in anchors:
                line = event.start_mark.line + 1 if event.start_mark else 0
                return SyntaxFault(line, f"found undefined alias {event.anchor}")
            if isinstance(event, yaml.NodeEvent):
                anchors.add(event.anchor)
            elif isinstance(event, yaml.DocumentEndEvent):
                anchors.clear()
            depth += isinstance(event, yaml.CollectionStartEvent) - isinstance(event, yaml.CollectionEndEvent)
            if depth > MAX_YAML_DEPTH:
                raise BeyondLimits
    except yaml.MarkedYAMLError as error:
        if error.problem == "exceeded maximum nesting depth":  # A newer libyaml reads ahead up to its own limit.
            raise BeyondLimits from None
        return _describe_yaml_error(error, file.text)
    except yaml.reader.ReaderError as error:
        return SyntaxFault(file.text.count("\n", 0, file.text.find(chr(error.character))) + 1, error.reason)
    return None


def _describe_yaml_error(error: yaml.MarkedYAMLError, text: str) -> SyntaxFault:
    # For a quote that is not closed or a key without a colon, the parser stops far below the mistake.
    is_scanning = error.context_mark and (error.context or "").startswith("while scanning")
    mark = error.context_mark if is_scanning else error.problem_mark
    if mark is None:
        return SyntaxFault(0, error.problem or "")
    lines = text.rstrip().split("\n")
    line = min(mark.line + 1, len(lines))
    return SyntaxFault(line, error.problem or "", is_own_limit=bool(_UNUSUAL_ANCHOR.search(lines[line - 1])))


def _parse_toml(file: TextFile) -> SyntaxFault | None:
    try:
        load_toml(file.text)
    except TomlError as error:
        return SyntaxFault(error.line, error.reason)
    return None


def _parse_xml(file: TextFile) -> SyntaxFault | None:
    """Without handlers, expat reads no external entity. It limits the expansion of the others."""
    try:
        expat.ParserCreate().Parse(file.text, True)
    except expat.ExpatError as error:
        message = expat.ErrorString(error.code)
        if "amplification" in message or "memory" in message:
            raise BeyondLimits from None
        return SyntaxFault(error.lineno, message)
    return None


_PARSERS: dict[FileLanguage, Callable[[TextFile], SyntaxFault | None]] = {
    FileLanguage.PYTHON: _parse_python,
    FileLanguage.JSON: _parse_json,
    FileLanguage.JSON_LINES: _parse_json_lines,
    FileLanguage.YAML: _parse_yaml,
    FileLanguage.TOML: _parse_toml,
    FileLanguage.XML: _parse_xml,
}
