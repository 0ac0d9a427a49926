"""Follows calls of make and just into the recipes that they run."""

import re
from collections.abc import Iterator, Sequence

from bot.toolchains.suites.calls import Call, Step, UsedFiles, split_calls
from bot.toolchains.suites.change import CommitFiles, FileRole

MAKEFILE_NAMES = ("GNUmakefile", "makefile", "Makefile")
"""The names of a Makefile, in the order in which make tries them."""
_JUSTFILE_NAMES = ("justfile", "Justfile", "JUSTFILE", ".justfile")
_FILE_OPTIONS = ("-f", "--file", "--makefile", "--justfile")
_FOLDER_OPTIONS = ("-C", "--directory", "--working-directory")
_INCLUDE = re.compile(r"^(?:[-s]?include|import\??) +(.+)", re.MULTILINE)
_RULE = re.compile(
    r"^@?([^\s:#][^:\n]*)::?(?!:?=)(.*)((?:\n(?:[ \t#].*|ifn?(?:eq|def).*|else.*|endif|$))*)", re.MULTILINE
)
_ASSIGNMENT = re.compile(r"^[ \t]*(?:export |set \"?|\$)?(\w+) *[:?]*= *(.{1,300})$", re.MULTILINE)
_VARIABLE = re.compile(r"\$[({](\w+)[)}]|\$(\w+)|\{\{ *(\w+) *\}\}|%(\w+)%")


def follow_make(call: Call, files: CommitFiles) -> Iterator[Step]:
    return _follow_recipes(call, files, MAKEFILE_NAMES)


def follow_just(call: Call, files: CommitFiles) -> Iterator[Step]:
    return _follow_recipes(call, files, _JUSTFILE_NAMES)


def expand_variables(text: str) -> str:
    """Put in the value of each variable that a Makefile or script sets without running a command."""
    values = {"MAKE": "make", "PYTHON": "python", "SHELL": "sh"}

    def get_value(match: re.Match[str]) -> str:
        return values.get(match[match.lastindex or 0], match[0])

    for name, written in _ASSIGNMENT.findall(text):
        value = _VARIABLE.sub(get_value, written).strip("\"' ")
        if "$" not in value:
            values[name] = value[:300]
    return _VARIABLE.sub(get_value, text)


def _follow_recipes(call: Call, files: CommitFiles, names: Sequence[str]) -> Iterator[Step]:
    call = call.enter_folder(_FOLDER_OPTIONS)
    paths = [call.locate(name) for name in call.list_values(_FILE_OPTIONS) or names]
    for path in paths:
        yield UsedFiles(path, FileRole.COMMAND)
        included = " ".join(_INCLUDE.findall(expand_variables(files.read_text(path)))).split()
        paths.extend(sorted({call.locate(name.strip("\"'")) for name in included} - set(paths)))
    text = "\n".join(map(files.read_text, paths)).replace("\\\n", " ")
    rules = _RULE.findall(expand_variables(text))
    operands = call.list_operands((*_FILE_OPTIONS, *_FOLDER_OPTIONS))
    targets = [operand for operand in operands if "=" not in operand]
    if not targets:
        targets = [head.split()[0] for head, _, _ in rules if not head.startswith(".")][:1]
    for target in targets:
        for head, rest, recipe in rules:
            if target in head.split():
                prerequisites, _, first_line = rest.partition("#")[0].partition(";")
                targets.extend(sorted(set(prerequisites.split()) - set(targets)))
                for line in (first_line, *recipe.splitlines()):
                    yield from split_calls(line, call.folder)
