"""Picks from the output of a test program the lines that say why its tests fail. No result depends on them."""

import re

MAX_LINES = 30
MAX_LINES_PER_TEST = 4
MAX_LINE_CHARACTERS = 200

_TEST_HEADING = re.compile(
    r"_+ \S.* _+$"  # pytest
    r"|(?:FAIL|ERROR): \w"  # unittest
    r"|--- FAIL: |---- .* stdout ----"  # Go, cargo
    r"|(?:●|✖|FAIL|not ok \d+|\d+\)|\[-\]) "  # Jest, Node, Vitest, Mocha, Pester
)
_ERROR = re.compile(
    r"E {2,}\S"  # pytest
    r"|\[?[\w.]*(?:Error|Exception)\b(?: \[\w+\])?(?::|$)"
    r"|(?:Expected|Received|expected|actual|error|left|right)[: ]|assertion .*failed|thread '.* panicked"
    r"|\w+_test\.go:\d+: "
)


def list_error_lines(output: str) -> list[str]:
    """List the heading of each failed test with its first errors, which warnings often push out of a tail."""
    error_lines: list[str] = []
    heading: list[str] = []
    errors: list[str] = []
    for whole_line in output.splitlines():
        line = whole_line.strip()[:MAX_LINE_CHARACTERS]
        if _TEST_HEADING.match(line) and line.strip("_ "):
            heading = [line.strip("_ ")]
            errors = []
        elif _ERROR.match(line) and line not in errors and len(errors) < MAX_LINES_PER_TEST:
            errors.append(line)
            error_lines += (*heading, f"  {line}")
            heading = []
    return error_lines[:MAX_LINES]
