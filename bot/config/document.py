"""Reads a YAML document; an error names the file and the line. Knows nothing of policies and stories."""

import errno
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, TypeVar

import yaml
from yaml.reader import ReaderError

from bot.config.plain_text import NotText, decoded, unquoted
from bot.config.values import quoted, repeated
from bot.errors import Misconfigured
from bot.system import backslashes
from bot.system.small_files import read_small_file

_NO_BREAK = re.compile(r"^[ -]*\u00a0|[:\-]\u00a0")
"""A no-break space where YAML needs a plain one."""
_BREAK = re.compile("[\n\x85\u2028\u2029]")
"""What ends a line for YAML."""
_LOST = re.compile(r"[ \t]+(#[1-9][0-9]*)\b")
_LOST_IN_ROW = re.compile(
    r"""^(?:[^#"']|(?<![\s,[\]{}])(?<!^)#|"[^"]*"|'[^']*')*?"""
    r"(?:^|(?<=[\s,[\]{}]))(#(?:[1-9][0-9]*\b|[\w-]++(?=.*[\]}])))"
)
"""A number in a comment between brackets, or a name in one that hides the closing bracket."""
_DOUBLE_QUOTED = re.compile(r'"((?:[^"\\]|\\.)*+)', re.DOTALL)
A_COMMENT = "in YAML # begins a comment here, so {} is not read: quote the whole name or text"


def fault(error: yaml.YAMLError, text: str) -> tuple[int, str]:
    """The line and what is wrong there, without quoting more than one character."""
    if isinstance(error, ReaderError):
        line = text.count("\n", 0, error.position) + 1
        number = ord(text[error.position])
        return line, f"the character U+{number:04X} may not be in YAML: remove it"
    if not isinstance(error, yaml.MarkedYAMLError) or error.problem_mark is None:
        return 1, str(error)
    mark = error.problem_mark
    context = error.context_mark
    rows = _BREAK.split(text)
    # A value that begins with a no-break space ends in the next line, so check the line before too.
    for nth in (mark.line, mark.line + 1):
        if nth and _NO_BREAK.search(rows[nth - 1]):
            return nth, "there is a no-break space (U+00A0): type a plain one"
    here = mark.line + 1
    letter = text[mark.index : mark.index + 1]
    if letter == "\t":
        return here, "there is a tab where YAML needs spaces"
    if letter and letter in "`@%":
        return here, f"{letter} begins a value: quote the value, or remove what is not YAML"
    if "alias" in f"{error.context} {error.problem}":
        return here, f'{error.problem}: if this is a pattern, quote it, as in "*-old"'
    first = _unclosed(text, mark.index)
    if first is not None:
        for nth, row in enumerate(rows[first : mark.line + 1], start=first + 1):
            if lost := _LOST_IN_ROW.match(row):
                return nth, A_COMMENT.format(lost[1])
    began = f", {error.context} from line {context.line + 1}" if context else ""
    return here, f"{error.problem}{began}"


def _unclosed(text: str, end: int) -> int | None:
    """The line of the first bracket that is still open at ``end``, counted from 0."""
    lines: list[int] = []
    try:
        for token in yaml.scan(text):
            if token.start_mark.index > end:
                break
            if isinstance(token, yaml.FlowSequenceStartToken | yaml.FlowMappingStartToken):
                lines.append(token.start_mark.line)
            elif isinstance(token, yaml.FlowSequenceEndToken | yaml.FlowMappingEndToken) and lines:
                lines.pop()
    except (yaml.YAMLError, ValueError, OverflowError):
        pass  # This is the error that is being explained, or chr() failing for a later escape.
    return lines[0] if lines else None


def lost_number(node: yaml.Node) -> str | None:
    """``#3`` if that stands behind the unquoted value of ``node``, where YAML reads a comment."""
    mark = node.end_mark
    if not isinstance(node, yaml.ScalarNode) or node.style is not None or mark.buffer is None:
        return None
    found = _LOST.match(mark.buffer, mark.pointer)
    return found[1] if found else None


T = TypeVar("T", bound=str)
MOST_REPEATED = 1_000_000
"""Characters that the aliases of a document may stand for. A few lines of nested ones can fill any memory."""
_NO_CHARACTER = r"an escape such as \ud800 stands for no character: write the character itself"
_FLAGS = {"true": True, "yes": True, "on": True, "false": False, "no": False, "off": False}


class Mistake(Misconfigured):
    """What is wrong in a document: ``words`` about its ``line``; 0 if it was not read from a file."""

    def __init__(self, text: str, line: int, words: str) -> None:
        super().__init__(text)
        self.line = line
        self.words = words


class Mistakes(Misconfigured):
    """All that is wrong in a document; once, even if aliases repeat it."""

    def __init__(self, found: Iterable[Mistake]) -> None:
        self.found = tuple(
            sorted({str(one): one for one in found}.values(), key=lambda one: one.line)
        )
        super().__init__("\n".join(map(str, self.found)))


class _Loader(yaml.SafeLoader):
    """The loader of all YAML that people write. Only null is no text. ``whole``: aliases are refused."""

    def __init__(self, text: str, *, whole: bool, is_prose: bool) -> None:
        super().__init__(text)
        self._text = text
        self._is_prose = is_prose
        self._whole = whole
        self._repeated = 0
        self._lengths: dict[str, int] = {}
        """Of each part that has an anchor, with the aliases in it written out."""

    def scan_flow_scalar(self, style: str) -> Any:
        """Refuses a path of Windows in double quotes, which YAML would garble or fail to read."""
        if style != '"':
            return super().scan_flow_scalar(style)
        line = self.line + 1
        written = _DOUBLE_QUOTED.match(self._text, self.index)
        if written and backslashes.has_windows_path(written[1], is_prose=self._is_prose):
            raise _at(line, backslashes.BACKSLASH_ADVICE)
        try:
            return super().scan_flow_scalar(style)
        except yaml.MarkedYAMLError as error:
            if "escape" in str(error.problem):
                raise _at(self.line + 1, backslashes.BACKSLASH_ADVICE) from None
            raise

    def compose_node(self, parent: yaml.Node | None, index: int) -> yaml.Node | None:
        event = self.peek_event()  # type: ignore[no-untyped-call]
        before = self._repeated
        anchor = event.anchor
        line = event.start_mark.line + 1
        node = super().compose_node(parent, index)
        if isinstance(event, yaml.AliasEvent):
            self._repeat(anchor, line)
        elif node is not None and anchor is not None:
            written = node.end_mark.index - node.start_mark.index
            self._lengths[anchor] = written + self._repeated - before
        return node

    def _repeat(self, anchor: str, line: int) -> None:
        if self._whole:
            raise _at(line, f"*{anchor} refers to another part of the file: write that part out")
        if anchor not in self._lengths:
            raise _at(line, f"*{anchor} is inside the part that it refers to: remove it")
        self._repeated += self._lengths[anchor]
        if self._repeated > MOST_REPEATED:
            words = f"with *{anchor}, aliases repeat more than {MOST_REPEATED:,} characters"
            raise _at(line, f"{words}: use fewer, and do not nest them")

    def compose_scalar_node(self, anchor: dict[Any, Any]) -> yaml.ScalarNode:
        r"""Joins the halves of a character that is escaped as in JSON, such as ``"\ud83d\ude00"``."""
        node = super().compose_scalar_node(anchor)
        try:
            node.value = node.value.encode("utf-16", "surrogatepass").decode("utf-16")
        except UnicodeDecodeError:
            raise _at(node.start_mark.line + 1, _NO_CHARACTER) from None
        return node

    def construct_mapping(self, node: yaml.MappingNode, deep: bool = False) -> dict[Any, Any]:
        """Refuses duplicate keys, of which YAML silently takes the last."""
        seen = set()
        # With a tag, as in `!!map [x]`, the node may be of another kind.
        pairs = node.value if isinstance(node, yaml.MappingNode) else ()
        for key, _ in pairs:
            line = key.start_mark.line + 1
            if not isinstance(key, yaml.ScalarNode):
                raise _at(line, "a list or a mapping is no key: write a name")
            name = unquoted(key.value)
            if name in seen:
                raise _at(line, f"{name} is given twice: keep one")
            seen.add(name)
        return super().construct_mapping(node, deep=deep)


def _at(line: int, words: str) -> Mistake:
    return Mistake(f"line {line}: {words}", line, words)


def _as_written(loader: _Loader, node: yaml.ScalarNode) -> str:
    """A name such as 007, no or 2026-11-29, which YAML takes for another type."""
    return str(loader.construct_scalar(node))


for _tag in ("bool", "int", "float", "timestamp"):
    _Loader.add_constructor(f"tag:yaml.org,2002:{_tag}", _as_written)


@dataclass(frozen=True, slots=True)
class Entry:
    """A value of a document; ``keys`` lead to it. If it was read from a file, ``node`` knows its line, and ``key`` that
    of its key in a mapping.
    """

    value: Any
    source: str
    keys: str = ""
    node: yaml.Node | None = None
    key: yaml.Node | None = None

    @property
    def line(self) -> int:
        """0 if it was not read from a file."""
        return self.node.start_mark.line + 1 if self.node else 0

    def mistake(self, words: str) -> Mistake:
        """The error that says where this value is, and whether YAML took a number behind it for a comment."""
        line = f", line {self.line}" if self.line else ""
        lost = lost_number(self.node) if self.node else None
        if lost:
            why = A_COMMENT.format(lost)
            words = f"{words}; {why}" if self.value else why
        keys = f"{self.keys}: " if self.keys else ""
        words = f"{keys}{words}"
        return Mistake(f"{self.source}{line}: {words}", self.line, words)

    def misplaced(self, words: str) -> Mistake:
        """The same for an entry whose key is wrong."""
        return replace(self, node=self.key or self.node).mistake(words)

    def named(self, such_as: str) -> Iterator[tuple[str, "Entry"]]:
        """The rows of a mapping; none if it is empty."""
        if self._is_empty():
            return
        if not isinstance(self.value, dict) or not all(isinstance(key, str) for key in self.value):
            raise self.mistake(f"must be a mapping of names, such as {such_as}")
        pairs = self.node.value if isinstance(self.node, yaml.MappingNode) else ()
        nodes = {key.value: (node, key) for key, node in pairs}
        for key, value in self.value.items():
            keys = f"{self.keys}: {key}" if self.keys else key
            yield unquoted(key), Entry(value, self.source, keys, *nodes.get(key, (self.node,)))

    def rows(self, such_as: str) -> Iterator["Entry"]:
        """The rows of a list; none if it is empty."""
        if self._is_empty():
            return
        if not isinstance(self.value, list):
            raise self.mistake(f"must be a list, such as {such_as}")
        nodes = self.node.value if isinstance(self.node, yaml.SequenceNode) else []
        for place, value in enumerate(self.value):
            node = nodes[place] if nodes else self.node
            yield Entry(value, self.source, self.keys, node)

    def text(self) -> str:
        """A name, without typographic quotes, which are none for YAML."""
        name = self.value.strip() if isinstance(self.value, str) else ""
        if isinstance(self.node, yaml.ScalarNode) and self.node.style is None:
            name = unquoted(name)
        if not name:
            given = "an empty row" if self.value in (None, "") else quoted(repr(self.value))
            raise self.mistake(f"{given} is not a name: remove it, or write a name and quote it")
        self.refuse_garbled_name()
        return name

    def refuse_garbled_name(self) -> None:
        """Raise if this name or path has a control character from an escape, such as a line break."""
        if not isinstance(self.node, yaml.ScalarNode) or self.node.style != '"':
            return
        if backslashes.is_garbled(self.node.value.strip()):
            raise self.mistake(backslashes.BACKSLASH_ADVICE)

    def one_of(self, known: Iterable[T]) -> T:
        """The known name that this is, in whatever case."""
        for name in known:
            if unquoted(str(self.value)).casefold() == name.casefold():
                return name
        raise self.mistake(f"must be one of {', '.join(known)}")

    def flag(self) -> bool:
        return _FLAGS[self.one_of(_FLAGS)]

    def is_flag(self) -> bool:
        """Whether YAML reads true or false: ``no``, but not ``"no"``."""
        return self.node is not None and self.node.tag == "tag:yaml.org,2002:bool"

    def _is_empty(self) -> bool:
        if not self.value and self.node is not None and lost_number(self.node):
            raise self.mistake("is empty")
        return not self.value


def contents(path: Path) -> bytes:
    """What the file at ``path`` contains. Raises Misconfigured."""
    try:
        return read_small_file(path)
    except OSError as error:
        is_large = error.errno == errno.EFBIG
        remedy = "shorten it, or name another" if is_large else "name a file that the bot may read"
        raise Misconfigured(
            f"cannot read {repeated(str(path), path=True)} ({error.strerror}): {remedy}"
        ) from None


def read_document(path: Path) -> Entry:
    """The contents of the file at ``path``. Raises Misconfigured."""
    try:
        text = decoded(contents(path))
    except NotText as error:
        raise Mistake(f"{path}: {error}", error.line, str(error)) from None
    return parse_document(text, str(path))


def parse_document(text: str, source: str, *, whole: bool = False, is_prose: bool = False) -> Entry:
    """The contents of ``text``; ``source`` names its file. Raises Mistake.

    ``whole``: references within the file are refused, since it comes from people who may not be trusted.
    ``is_prose``: its values are texts with escaped line breaks, rather than names and commands.
    """
    try:
        loader = _Loader(text, whole=whole, is_prose=is_prose)
        node = _composed(loader)
        return Entry(loader.construct_document(node) if node else None, source, node=node)
    except Mistake as error:
        raise Mistake(f"{source}, {error}", error.line, error.words) from None
    except yaml.YAMLError as error:
        line, words = fault(error, text)
        raise Mistake(f"{source} is not valid YAML: line {line}: {words}", line, words) from None
    except RecursionError:
        words = "is nested too deeply: check brackets and spaces"
        raise Mistake(f"{source} {words}", 1, f"the file {words}") from None


def _composed(loader: _Loader) -> yaml.Node | None:
    try:
        return loader.get_single_node()
    except (ValueError, OverflowError):  # chr() raises these for an escape beyond Unicode.
        raise _at(loader.line + 1, _NO_CHARACTER) from None
