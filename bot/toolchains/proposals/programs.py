"""Finds the program that a call is about, behind wrappers such as ``npx`` and ``uv run``."""

import re

from bot.toolchains.suites.calls import VERBS_BY_WRAPPER, WRAPPERS, Call, name_program

NODE_MANAGERS = ("npm", "pnpm", "yarn", "bun")
PYTHONS = ("python", "py", "pypy")
_ASSIGNMENT = re.compile(r"\w+=")
_OPTIONS_WITH_VALUE = {
    *("--with", "--group", "--extra", "--python", "--package", "--from", "--env-file", "--project", "--directory"),
    *("--filter", "-F", "--prefix", "-C", "--dir", "--cwd", "--workspace", "--source", "--reporter", "-e", "-p", "-n"),
    *("-f", "--hook-stage"),
}
FOLDER_OPTIONS = ("--directory", "--prefix", "-C", "--dir", "--cwd")


def unwrap_call(call: Call) -> Call:
    """Return the call of the innermost program. Its first word is that program's name, or the path of a script."""
    while (position := _find_inner_program(call)) is not None:
        folder = Call(call.words[:position], call.folder).enter_folder(FOLDER_OPTIONS).folder
        call = Call(call.words[position:], folder)
    return call


def get_program(call: Call) -> str:
    """Return the name of the program of ``call``, without a version such as the one in ``eslint@9``."""
    name = name_program(re.sub(r"(?<=\w)@.*", "", call.words[0]))
    return "pre-commit" if name in ("pre_commit", "prek") else name


def list_operands(call: Call) -> list[str]:
    return call.list_operands(_OPTIONS_WITH_VALUE)


def _find_inner_program(call: Call) -> int | None:
    """Return the position of the program that ``call`` starts, if it is a wrapper."""
    words = call.words
    if _ASSIGNMENT.match(words[0]):
        return 1 if words[1:] else None
    program = get_program(call)
    operands = [
        position
        for position, word in enumerate(words[1:], 1)
        if not re.match(r"-|\d|\w+=", word) and words[position - 1] not in _OPTIONS_WITH_VALUE
    ]
    if not operands:
        return None
    if program in WRAPPERS or (program in PYTHONS and words[operands[0] - 1] == "-m"):
        return operands[0]
    return operands[1] if operands[1:] and words[operands[0]] in VERBS_BY_WRAPPER.get(program, ()) else None
