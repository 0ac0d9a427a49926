"""Parses YAML documents, with errors that name the file and the line. It knows nothing of policies and stories."""

import errno
import re
import sys
from collections.abc import Iterable, Iterator
from copy import replace
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path
from typing import Any, cast

import yaml
from yaml.constructor import SafeConstructor
from yaml.reader import ReaderError
from yaml.scanner import ScannerError

from bot.basics.errors import Misconfigured
from bot.config.plain_text import NotTextError, decode_text, strip_quotes
from bot.config.values import quote_for_error, quote_unless_secret
from bot.system import backslashes
from bot.system.small_files import read_small_file
from bot.text.lazy_pattern import compile_lazily

_MISPLACED_NO_BREAK_SPACE = compile_lazily(r"^[ -]*\u00a0|[:\-]\u00a0")
"""Matches a no-break space where YAML needs a plain one."""
_LINE_BREAK = compile_lazily("[\n\x85\u2028\u2029]")
"""Matches each character that ends a line in YAML."""
_NUMBER_AS_COMMENT = compile_lazily(r"[ \t]+(#[1-9][0-9]*)\b")
"""Matches an issue's number, such as ``#3``, that YAML reads as a comment because a space precedes it."""
_COMMENT_IN_BRACKETS = compile_lazily(
    r"""^(?:[^#"']|(?<![\s,[\]{}])(?<!^)#|"[^"]*"|'[^']*')*?"""
    r"(?:^|(?<=[\s,[\]{}]))(#(?:[1-9][0-9]*\b|[\w-]++(?=.*[\]}])))"
)
"""Matches an unintended comment between brackets: a number such as ``#3``, or a name that hides the closing bracket."""
_DOUBLE_QUOTED = compile_lazily(r'"((?:[^"\\]|\\.)*+)', re.DOTALL)
_ESCAPE_BEYOND_UNICODE = compile_lazily(r"\\U(?!000|0010)[0-9A-Fa-f]{8}")
UNINTENDED_COMMENT_ADVICE = "in YAML # begins a comment here, so {} is not read: quote the whole name or text"


def explain_yaml_error(error: yaml.YAMLError, text: str) -> tuple[int, str]:
    """Return the line of a YAML syntax error and a description of it, which quotes at most one character."""
    if isinstance(error, ReaderError):
        line = text.count("\n", 0, error.position) + 1
        code_point = ord(text[error.position])
        return line, f"the character U+{code_point:04X} may not be in YAML: remove it"
    if not isinstance(error, yaml.MarkedYAMLError) or error.problem_mark is None:
        return 1, str(error)
    mark = error.problem_mark
    context = error.context_mark
    lines = _LINE_BREAK.split(text)
    # A value that begins with a no-break space ends in the next line, so check the line before too.
    for line_number in (mark.line, mark.line + 1):
        if line_number and _MISPLACED_NO_BREAK_SPACE.search(lines[line_number - 1]):
            return line_number, "there is a no-break space (U+00A0): type a plain one"
    error_line = mark.line + 1
    character = text[mark.index : mark.index + 1]
    if character == "\t":
        return error_line, "there is a tab where YAML needs spaces"
    if character and character in "`@%":
        return (error_line, f"{character} begins a value: quote the value, or remove what is not YAML")
    if "alias" in f"{error.context} {error.problem}":
        return error_line, f'{error.problem}: if this is a pattern, quote it, as in "*-old"'
    bracket_line = _find_unclosed_bracket_line(text, mark.index)
    if bracket_line is not None:
        for line_number, line_text in enumerate(lines[bracket_line : mark.line + 1], start=bracket_line + 1):
            if comment := _COMMENT_IN_BRACKETS.match(line_text):
                return line_number, UNINTENDED_COMMENT_ADVICE.format(comment[1])
    context_note = f", {error.context} from line {context.line + 1}" if context else ""
    return error_line, f"{error.problem}{context_note}"


def _find_unclosed_bracket_line(text: str, end: int) -> int | None:
    """Return the line, counted from 0, of the first bracket that is still open at the offset ``end``, or None."""
    lines: list[int] = []
    try:
        for token in yaml.scan(text):
            if token.start_mark is None or token.start_mark.index > end:
                break
            if isinstance(token, yaml.FlowSequenceStartToken | yaml.FlowMappingStartToken):
                lines.append(token.start_mark.line)
            elif isinstance(token, yaml.FlowSequenceEndToken | yaml.FlowMappingEndToken) and lines:
                lines.pop()
    except yaml.YAMLError, ValueError, OverflowError:
        pass  # This is the error that is being explained, or chr() failing for a later escape.
    return lines[0] if lines else None


def find_number_read_as_comment(node: yaml.Node) -> str | None:
    """Return a number such as ``#3`` that follows the unquoted value of ``node``, where YAML reads it as a comment."""
    mark = node.end_mark
    if not isinstance(node, yaml.ScalarNode) or node.style is not None or mark.buffer is None or mark.pointer is None:
        return None
    number_match = _NUMBER_AS_COMMENT.match(mark.buffer, mark.pointer)
    return number_match[1] if number_match else None


MAX_ALIAS_EXPANSION_CHARS = 1_000_000
"""How many characters the aliases of a document may expand to. A few lines of nested aliases can fill any memory."""
_INVALID_ESCAPE_ADVICE = r"an escape such as \ud800 stands for no character: write the character itself"
_BOOLEAN_WORDS = {"true": True, "yes": True, "on": True, "false": False, "no": False, "off": False}


class ConfigMistake(Misconfigured):
    """One mistake in a YAML document, with the line that it is on."""

    def __init__(
        self, message: str, line: int, problem: str, cause: str = "", subject: str = "", *, keys: str = ""
    ) -> None:
        super().__init__(message)
        self.line = line
        """The line of the mistake, or 0 if the document was not read from a file."""
        self.words = problem
        """The description of what is wrong, without the file and the line."""
        self.cause = cause
        """Chooses the French words in the check on GitHub. Without it, the check quotes ``words``."""
        self.subject = subject
        """The name, value or example that the French words show."""
        self.keys = keys
        """The keys that lead to the wrong value."""


class ConfigMistakes(Misconfigured):
    """All mistakes in a YAML document, sorted by line. Each is listed once, even if aliases repeat it."""

    def __init__(self, mistakes: Iterable[ConfigMistake]) -> None:
        self.found = tuple(
            sorted({str(mistake): mistake for mistake in mistakes}.values(), key=lambda mistake: mistake.line)
        )
        super().__init__("\n".join(map(str, self.found)))


def _check_quotes_and_aliases(text: str, *, forbid_aliases: bool, is_prose: bool) -> None:
    """Raise ConfigMistake for a wrong backslash between double quotes, or an alias that may not be expanded."""
    aliases = _AliasCounter(forbid_aliases=forbid_aliases)
    position = 0
    try:
        for event in yaml.parse(text, yaml.SafeLoader):
            start, end = cast("tuple[yaml.Mark, yaml.Mark]", (event.start_mark, event.end_mark))
            position = end.index
            if isinstance(event, yaml.ScalarEvent) and event.style == '"':
                _refuse_windows_path(text, text.index('"', start.index), is_prose=is_prose)
            if isinstance(event, yaml.AliasEvent) and not aliases.is_defined(event.anchor):
                return  # It is probably a pattern such as *-old, which composing reports.
            aliases.count_event(event, start, end)
    except ScannerError as error:
        # A path such as "C:\Users" has an unknown escape, and one such as "C:\temp\" has no end.
        if error.context_mark and error.problem_mark:
            _refuse_windows_path(text, error.context_mark.index, is_prose=is_prose)
            if "escape" in str(error.problem):
                raise _build_line_mistake(error.problem_mark.line + 1, backslashes.BACKSLASH_ADVICE) from None
        raise
    except ValueError, OverflowError:  # chr() raises these for an escape beyond Unicode.
        escape = _ESCAPE_BEYOND_UNICODE.search(text, position)
        line = _find_line(text, escape.start() if escape else position)
        raise _build_line_mistake(line, _INVALID_ESCAPE_ADVICE) from None


def _refuse_windows_path(text: str, start: int, *, is_prose: bool) -> None:
    """Raise ConfigMistake if a Windows path in double quotes, which YAML would garble, begins at ``start``."""
    quoted_match = _DOUBLE_QUOTED.match(text, start)
    if quoted_match and backslashes.has_windows_path(quoted_match[1], is_prose=is_prose):
        raise _build_line_mistake(_find_line(text, start), backslashes.BACKSLASH_ADVICE)


def _find_line(text: str, offset: int) -> int:
    return len(_LINE_BREAK.findall(text, 0, offset)) + 1


class _AliasCounter:
    """Follows the events of a document, and counts the characters that its aliases expand to."""

    def __init__(self, *, forbid_aliases: bool) -> None:
        self._forbid_aliases = forbid_aliases
        self._expanded_chars = 0
        self._open_parts: list[tuple[str | None, int]] = []
        """The anchor of each part that has not ended yet, and where it starts in the expanded text."""
        self._length_by_anchor: dict[str, int] = {}
        """The length of each part that has an anchor, with the aliases in it expanded."""

    def is_defined(self, anchor: str | None) -> bool:
        return anchor in self._length_by_anchor or any(anchor == name for name, _ in self._open_parts)

    def count_event(self, event: yaml.Event, start: yaml.Mark, end: yaml.Mark) -> None:
        """Raises ConfigMistake for an alias that is forbidden, recursive or exceeds the limit."""
        if isinstance(event, yaml.AliasEvent):
            self._count_alias(str(event.anchor), start.line + 1)
        if isinstance(event, yaml.ScalarEvent | yaml.CollectionStartEvent):
            self._open_parts.append((event.anchor, start.index + self._expanded_chars))
        if isinstance(event, yaml.ScalarEvent | yaml.CollectionEndEvent):
            anchor, expanded_start = self._open_parts.pop()
            if anchor is not None:
                self._length_by_anchor[anchor] = end.index + self._expanded_chars - expanded_start
        if len(self._open_parts) > sys.getrecursionlimit():
            raise RecursionError  # Composing would raise it too, and parsing a million brackets first takes minutes.

    def _count_alias(self, anchor: str, line: int) -> None:
        if self._forbid_aliases:
            raise _build_line_mistake(line, f"*{anchor} refers to another part of the file: write that part out")
        if anchor not in self._length_by_anchor:
            raise _build_line_mistake(line, f"*{anchor} is inside the part that it refers to: remove it")
        self._expanded_chars += self._length_by_anchor[anchor]
        if self._expanded_chars > MAX_ALIAS_EXPANSION_CHARS:
            problem = f"with *{anchor}, aliases repeat more than {MAX_ALIAS_EXPANSION_CHARS:,} characters"
            raise _build_line_mistake(line, f"{problem}: use fewer, and do not nest them")


def _check_node(node: yaml.Node) -> None:
    """Join the surrogate pairs in ``node`` and below. Raises ConfigMistake for half a pair, or a wrong key."""
    if isinstance(node, yaml.ScalarNode):
        try:
            # JSON escapes an emoji as two halves, such as "\ud83d\ude00".
            node.value = node.value.encode("utf-16", "surrogatepass").decode("utf-16")
        except UnicodeDecodeError:
            raise _build_line_mistake(node.start_mark.line + 1, _INVALID_ESCAPE_ADVICE) from None
    elif isinstance(node, yaml.SequenceNode):
        for element in node.value:
            _check_node(element)
    else:
        for key, value in node.value:
            _check_node(key)
            _check_node(value)
        _check_keys(node)


def _check_keys(mapping: yaml.Node) -> None:
    """Raise ConfigMistake for a key that is no name, or a duplicate, of which YAML would silently take the last."""
    seen_keys = set()
    for key, _ in mapping.value:
        line = key.start_mark.line + 1
        if not isinstance(key, yaml.ScalarNode):
            raise _build_line_mistake(line, "a list or a mapping is no key: write a name")
        name = strip_quotes(key.value)
        if name in seen_keys:
            raise _build_line_mistake(line, f"{name} is given twice: keep one", "twice", name)
        seen_keys.add(name)


def _build_line_mistake(line: int, problem: str, cause: str = "", subject: str = "") -> ConfigMistake:
    return ConfigMistake(f"line {line}: {problem}", line, problem, cause, subject)


class _TextConstructor(SafeConstructor):
    """Reads each scalar but null as a string, since YAML takes names such as 007, no or 2026-11-29 for other types."""


for _tag in ("bool", "int", "float", "timestamp"):
    _TextConstructor.add_constructor(f"tag:yaml.org,2002:{_tag}", SafeConstructor.construct_scalar)  # type: ignore[type-var]


@dataclass(frozen=True, slots=True)
class Entry:
    """A value in a YAML document together with its location, so that errors can name the file, line and keys."""

    value: Any
    source: str
    """The name of the document's file, for error messages."""
    keys: str = ""
    """The keys that lead to this value, joined by colons."""
    node: yaml.Node | None = None
    """The node of the value, which knows its line. It is None if the value was not read from a file."""
    key: yaml.Node | None = None
    """The node of the value's key, which knows its line, if the value was read from a mapping in a file."""

    @property
    def line(self) -> int:
        """The line of this value, or 0 if it was not read from a file."""
        return self.node.start_mark.line + 1 if self.node else 0

    def build_mistake(self, problem: str, cause: str = "", subject: str = "") -> ConfigMistake:
        """Return an error that reports ``problem`` at the location of this value.

        If YAML took a number after the value for a comment, the error says so.
        """
        line_suffix = f", line {self.line}" if self.line else ""
        lost_issue_number = find_number_read_as_comment(self.node) if self.node else None
        if lost_issue_number:
            advice = UNINTENDED_COMMENT_ADVICE.format(lost_issue_number)
            problem = f"{problem}; {advice}" if self.value else advice
            cause, subject = "comment", lost_issue_number
        key_prefix = f"{self.keys}: " if self.keys else ""
        problem = f"{key_prefix}{problem}"
        return ConfigMistake(
            f"{self.source}{line_suffix}: {problem}", self.line, problem, cause, subject, keys=self.keys
        )

    def build_key_mistake(self, problem: str, cause: str = "", subject: str = "") -> ConfigMistake:
        """Return an error that reports ``problem`` at the line of this value's key, for a key that is wrong."""
        return replace(self, node=self.key or self.node).build_mistake(problem, cause, subject)

    def iter_mapping(self, example: str) -> Iterator[tuple[str, Entry]]:
        """Yield each key of this mapping with its entry. An empty value yields nothing.

        Raises ConfigMistake, which shows ``example``, if the value is not a mapping of names.
        """
        if self._is_empty():
            return
        if not isinstance(self.value, dict) or not all(isinstance(key, str) for key in self.value):
            raise self.build_mistake(f"must be a mapping of names, such as {example}", "mapping", example)
        pairs = self.node.value if isinstance(self.node, yaml.MappingNode) else ()
        nodes = {key.value: (node, key) for key, node in pairs}
        for key, value in self.value.items():
            keys = f"{self.keys}: {key}" if self.keys else key
            yield strip_quotes(key), Entry(value, self.source, keys, *nodes.get(key, (self.node,)))

    def iter_list(self, example: str) -> Iterator[Entry]:
        """Yield an entry for each element of this list. An empty value yields nothing.

        Raises ConfigMistake, which shows ``example``, if the value is not a list.
        """
        if self._is_empty():
            return
        if not isinstance(self.value, list):
            raise self.build_mistake(f"must be a list, such as {example}", "list", example)
        nodes = self.node.value if isinstance(self.node, yaml.SequenceNode) else []
        for position, value in enumerate(self.value):
            node = nodes[position] if nodes else self.node
            yield Entry(value, self.source, self.keys, node)

    def parse_name(self) -> str:
        """Return this value as a non-empty name. Raises ConfigMistake if it is not one.

        Typographic quotes around the name are removed, since YAML does not treat them as quotes.
        """
        name = self.value.strip() if isinstance(self.value, str) else ""
        if isinstance(self.node, yaml.ScalarNode) and self.node.style is None:
            name = strip_quotes(name)
        if not name:
            description = "an empty row" if self.value in (None, "") else quote_for_error(repr(self.value))
            raise self.build_mistake(f"{description} is not a name: remove it, or write a name and quote it", "name")
        self.refuse_garbled_name()
        return name

    def refuse_garbled_name(self) -> None:
        """Raise ConfigMistake if an escape has put a control character, such as a line break, into this name
        or path.
        """
        if not isinstance(self.node, yaml.ScalarNode) or self.node.style != '"':
            return
        if backslashes.is_garbled(self.node.value.strip()):
            raise self.build_mistake(backslashes.BACKSLASH_ADVICE)

    def parse_choice[T: str](self, choices: Iterable[T]) -> T:
        """Return the member of ``choices`` that this value names, ignoring case. Raises ConfigMistake if
        there is none.
        """
        for name in choices:
            if strip_quotes(str(self.value)).casefold() == name.casefold():
                return name
        names = ", ".join(choices)
        raise self.build_mistake(f"must be one of {names}", "choice", names)

    def parse_boolean(self) -> bool:
        return _BOOLEAN_WORDS[self.parse_choice(_BOOLEAN_WORDS)]

    def is_boolean(self) -> bool:
        """Return whether YAML reads this value as true or false, as it does for ``no`` but not for ``"no"``."""
        return isinstance(self.value, bool) if self.node is None else self.node.tag == "tag:yaml.org,2002:bool"

    def _is_empty(self) -> bool:
        """Return whether the value is empty. Raises ConfigMistake if that is because YAML took a number for a
        comment.
        """
        if not self.value and self.node is not None and find_number_read_as_comment(self.node):
            raise self.build_mistake("is empty")
        return not self.value


def read_config_bytes(path: Path) -> bytes:
    """Return the bytes of the file at ``path``. Raises Misconfigured if it cannot be read or is too large."""
    try:
        return read_small_file(path)
    except OSError as error:
        is_large = error.errno == errno.EFBIG
        remedy = "shorten it, or name another" if is_large else "name a file that the bot may read"
        raise Misconfigured(
            f"cannot read {quote_unless_secret(str(path), path=True)} ({error.strerror}): {remedy}"
        ) from None


def read_document(path: Path) -> Entry:
    """Read and parse the YAML file at ``path``. Raises Misconfigured."""
    try:
        text = decode_text(read_config_bytes(path))
    except NotTextError as error:
        raise ConfigMistake(f"{path}: {error}", error.line, str(error)) from None
    return _parse_file_text(text, str(path))


@lru_cache(maxsize=16)
def _parse_file_text(text: str, source: str) -> Entry:
    # `ecos up` reads the profiles every two seconds, and parsing them is what takes the time.
    return parse_document(text, source)


def parse_document(text: str, source: str, *, forbid_aliases: bool = False, is_prose: bool = False) -> Entry:
    """Parse ``text`` as YAML, and return its root entry. Raises ConfigMistake, which names the file ``source``.

    Set ``forbid_aliases`` to refuse references within a file that comes from people who may not be trusted.
    Set ``is_prose`` if its values are texts with escaped line breaks, rather than names and commands.
    """
    try:
        if "\\" in text or "*" in text:  # the check parses the text a second time
            _check_quotes_and_aliases(text, forbid_aliases=forbid_aliases, is_prose=is_prose)
        node = yaml.compose(text, yaml.SafeLoader)
        if node is None:
            return Entry(None, source)
        _check_node(node)
        return Entry(_TextConstructor().construct_document(node), source, node=node)
    except ConfigMistake as error:
        raise ConfigMistake(f"{source}, {error}", error.line, error.words, error.cause, error.subject) from None
    except yaml.YAMLError as error:
        line, problem = explain_yaml_error(error, text)
        raise ConfigMistake(f"{source} is not valid YAML: line {line}: {problem}", line, problem) from None
    except ValueError:  # int() raises it for thousands of digits.
        problem = "the version after %YAML is too long: remove that line"
        raise ConfigMistake(f"{source} is not valid YAML: line 1: {problem}", 1, problem) from None
    except RecursionError:
        problem = "is nested too deeply: check brackets and spaces"
        raise ConfigMistake(f"{source} {problem}", 1, f"the file {problem}") from None
