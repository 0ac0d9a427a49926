"""Says what is wrong with a text that is no YAML, and what to do."""

import re

import yaml
from yaml.reader import ReaderError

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
A_COMMENT = "in YAML # begins a comment here, so {} is not read: quote the whole name or text"


def fault(error: yaml.YAMLError, text: str) -> tuple[int, str]:
    """The line and what is wrong there, without quoting more than one character."""
    if isinstance(error, ReaderError):
        line = text.count("\n", 0, error.position) + 1
        number = ord(text[error.position])
        return line, f"the character U+{number:04X} may not be in YAML: remove it"
    if not isinstance(error, yaml.MarkedYAMLError) or error.problem_mark is None:
        return 1, str(error)
    mark, context = error.problem_mark, error.context_mark
    rows = _BREAK.split(text)
    for nth in (mark.line, mark.line + 1):  # a value that begins with one ends in the next line
        if nth and _NO_BREAK.search(rows[nth - 1]):
            return nth, "there is a no-break space (U+00A0): type a plain one"
    here = mark.line + 1
    letter = text[mark.index : mark.index + 1]
    if letter == "\t":
        return here, "there is a tab where YAML needs spaces"
    if letter and letter in "`@%":
        return here, f"{letter} begins a value: quote the value, or remove what is not YAML"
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
        pass  # the error that is explained, or chr() for an escape after it
    return lines[0] if lines else None


def lost_number(node: yaml.Node) -> str | None:
    """``#3`` if that stands behind the unquoted value of ``node``, where YAML reads a comment."""
    mark = node.end_mark
    if not isinstance(node, yaml.ScalarNode) or node.style is not None or mark.buffer is None:
        return None
    found = _LOST.match(mark.buffer, mark.pointer)
    return found[1] if found else None
