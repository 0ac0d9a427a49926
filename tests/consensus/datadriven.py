"""Parses test files in the data-driven format of etcd/raft.

A case has a command with arguments, optional input, a line of four dashes, and the expected output.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from tests.data_folders import require_outside_data

_ARGUMENT_PATTERN = re.compile(r"([\w-]+)(?:=(\([^)]*\)|\"[^\"]*\"|[^\s]+))?|(\"[^\"]*\"|[^\s]+)")


@dataclass(frozen=True)
class Case:
    """One test case of a data-driven file: a command, its input and the expected output."""

    where: str
    """The file name and line number of the case."""
    command: str
    words: tuple[str, ...]
    """The arguments that have no value."""
    arguments: dict[str, tuple[str, ...]]
    """The values of the ``name=value`` arguments, by name."""
    lines: tuple[str, ...]
    """The input lines between the command and the dashes."""
    expected: tuple[str, ...]


def find_case_folder(name: str) -> Path:
    """Return the folder of etcd/raft's cases called ``name``. If it is missing, skip the test with an explanation."""
    return require_outside_data(f"raft/{name}")


def read_cases(file: Path) -> Iterator[Case]:
    lines = file.read_text("utf-8").split("\n")
    position = 0
    while position < len(lines):
        if not lines[position] or lines[position].startswith("#"):
            position += 1
            continue
        start = position
        dashes = lines.index("----", position)
        head, *input_lines = lines[start:dashes]
        position = dashes + 1
        terminator = "----" if lines[position : position + 1] == ["----"] else ""
        end = next((n for n in range(position, len(lines)) if lines[n] == terminator), len(lines))
        expected = lines[position:end]
        position = end + 1
        yield _parse_case(f"{file.name}:{start + 1}", head, input_lines, expected)


def _parse_case(where: str, head: str, input_lines: list[str], expected: list[str]) -> Case:
    command, _, rest = head.partition(" ")
    words: list[str] = []
    arguments: dict[str, tuple[str, ...]] = {}
    for name, value, bare in _ARGUMENT_PATTERN.findall(rest):
        if bare or not value:
            words.append(bare or name)
        else:
            inside = value.strip("()")
            arguments[name] = tuple(re.split(r",\s*", inside)) if inside else ()
    return Case(where, command, tuple(words), arguments, tuple(input_lines), tuple(expected))
