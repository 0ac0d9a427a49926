"""Finds the first syntax error of a file. No parser runs the file's code or fetches anything.

A parser may hang or crash on a hostile file, so call this module in a process that has limits.
"""

import json
import re
import sys
import tomllib
import warnings
from collections.abc import Callable
from typing import NamedTuple
from xml.parsers import expat

import yaml

from bot.basics.front_matter import find_front_matter
from bot.toolchains.file_checks.text_file import BeyondLimits, TextFile, get_suffix, is_markdown

MAX_PYTHON_CHARS = 1_000_000
MAX_YAML_DEPTH = 200
"""The time of YAML's parser grows with the square of the depth."""
_USUALLY_COMMENTED_JSON = re.compile(
    r"""(?:^|/)(?: \.(?:vscode|devcontainer|zed)/.* | (?:[^/]*\.)?[tj]sconfig[^/]* | \.[^/]+
    | (?: (?:app|launch)settings | devcontainer | tslint | typedoc | api-extractor | deno | turbo | rush | cspell | nx
        | pyrightconfig | language-configuration | opencode | kilo | global | wrangler )(?:\.[^/]+)?\.json )$""",
    re.VERBOSE | re.IGNORECASE,
)
_JSON_STRING = r'"(?:[^"\\\n]|\\.)*"'
_JSON_COMMENT = re.compile(rf"({_JSON_STRING})|//.*|/\*(?s:.*?)\*/")
_TRAILING_COMMA = re.compile(rf"({_JSON_STRING})|,(?=\s*[\]}}])")
_SYNTAX_OF_PYTHON_3_12 = re.compile(r"\s*(?:type \w+(?:\[.*\])? *=|(?:async def|def|class) \w+\[)")


class SyntaxFault(NamedTuple):
    """What a parser says about a file."""

    line: int
    message: str
    is_newer_python: bool = False
    """Whether the line is known to be right for a later version of Python than this one."""


def find_new_syntax_fault(old: TextFile | None, new: TextFile) -> SyntaxFault | None:
    """Return why ``new`` does not parse, unless ``old`` did not parse either. Raises BeyondLimits."""
    if not new.text.strip() and not (old and old.text.strip()):
        return None
    had_front_matter = old is not None and find_front_matter(old.text) is not None
    fault = _find_fault(new, had_front_matter=had_front_matter)
    if fault and old and old.text.strip() and _find_fault(old, had_front_matter=True):
        return None
    if fault and fault.is_newer_python:
        raise BeyondLimits
    return fault


def _find_fault(file: TextFile, *, had_front_matter: bool) -> SyntaxFault | None:
    try:
        if is_markdown(file.path):
            return _parse_front_matter(file, is_expected=had_front_matter)
        parse = _PARSERS_BY_SUFFIX.get(get_suffix(file.path))
        return parse(file) if parse else None
    except (RecursionError, MemoryError):  # Python's parser raises the second for deep nesting too.
        raise BeyondLimits from None


def _parse_front_matter(file: TextFile, *, is_expected: bool) -> SyntaxFault | None:
    if (front_matter := find_front_matter(file.text, is_expected=is_expected)) is None:
        return None
    if front_matter.end_offset is None:
        return SyntaxFault(1, "the front matter has no closing line")
    return _PARSERS_BY_SUFFIX[front_matter.suffix](TextFile(file.path, f"\n{front_matter.text}"))


def _parse_python(file: TextFile) -> SyntaxFault | None:
    if len(file.text) > MAX_PYTHON_CHARS:
        raise BeyondLimits
    try:
        with warnings.catch_warnings(action="ignore"):
            compile(file.text, "", "exec", dont_inherit=True)
    except SyntaxError as error:
        if error.msg.startswith("too many "):  # "too many nested parentheses", and the like
            raise BeyondLimits from None
        is_newer = sys.version_info < (3, 12) and bool(_SYNTAX_OF_PYTHON_3_12.match(error.text or ""))
        return SyntaxFault(error.lineno or 0, "{} (Python {}.{})".format(error.msg, *sys.version_info), is_newer)
    return None


def _parse_json(file: TextFile) -> SyntaxFault | None:
    text = file.text
    if get_suffix(file.path) != "json" or _USUALLY_COMMENTED_JSON.search(file.path):
        text = _JSON_COMMENT.sub(lambda match: match[1] or " " + "\n" * match[0].count("\n"), text)
        text = _TRAILING_COMMA.sub(lambda match: match[1] or "", text) if text.strip() else "{}"
    return _parse_strict_json(file._replace(text=text))


def _parse_strict_json(file: TextFile) -> SyntaxFault | None:
    try:
        # No value is kept. And ``int`` would refuse a long number.
        json.loads(file.text, parse_int=bool, object_pairs_hook=bool)
    except json.JSONDecodeError as error:
        return SyntaxFault(error.lineno, error.msg.removesuffix(" at").removesuffix(" starting"))
    return None


def _parse_json_lines(file: TextFile) -> SyntaxFault | None:
    for number, line in enumerate(file.text.split("\n"), 1):
        if line.strip() and (fault := _parse_strict_json(TextFile(file.path, line))):
            return SyntaxFault(number, fault.message)
    return None


def _parse_yaml(file: TextFile) -> SyntaxFault | None:
    """Read the events alone, so that no tag is looked up and no alias is expanded."""
    anchors: set[str | None] = set()
    depth = 0
    try:
        for event in yaml.parse(file.text, getattr(yaml, "CSafeLoader", yaml.SafeLoader)):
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
        # For a quote that is not closed or a key without a colon, the parser stops far below the mistake.
        is_scanning = error.context_mark and (error.context or "").startswith("while scanning")
        mark = error.context_mark if is_scanning else error.problem_mark
        return SyntaxFault(min(mark.line + 1, file.text.rstrip().count("\n") + 1) if mark else 0, error.problem or "")
    except yaml.reader.ReaderError as error:
        return SyntaxFault(file.text.count("\n", 0, file.text.find(chr(error.character))) + 1, error.reason)
    return None


def _parse_toml(file: TextFile) -> SyntaxFault | None:
    try:
        tomllib.loads(file.text)
    except ValueError as error:
        message, _, place = str(error).partition(" (at ")
        line = re.match(r"line (\d+)", place)
        return SyntaxFault(int(line[1]) if line else file.text.rstrip().count("\n") + 1, message)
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


_PARSERS_BY_SUFFIX: dict[str, Callable[[TextFile], SyntaxFault | None]] = {
    **dict.fromkeys(("py", "pyi", "pyw"), _parse_python),
    **dict.fromkeys(("json", "jsonc", "code-workspace"), _parse_json),
    **dict.fromkeys(("ipynb", "geojson"), _parse_strict_json),
    **dict.fromkeys(("jsonl", "ndjson"), _parse_json_lines),
    **dict.fromkeys(("yaml", "yml", "cff"), _parse_yaml),
    "toml": _parse_toml,
    **dict.fromkeys(("xml", "xsd", "xsl", "xslt", "svg", "xaml", "resx", "csproj", "ps1xml"), _parse_xml),
}
