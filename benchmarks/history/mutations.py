"""Breaks a file in ways that fit any project, so that a planted break is described without the project's code."""

import ast
import re
from dataclasses import dataclass
from pathlib import Path

_OPEN_BRACKETS = "{[\n"
"""A line that is wrong in Python, JSON, YAML and TOML."""


@dataclass(frozen=True, slots=True)
class Mutation:
    change: str
    path: str
    function: str = ""


def apply_mutation(mutation: Mutation, checkout: Path) -> None:
    """Change a file of ``checkout``. Raises ValueError if the mutation does not fit it."""
    file = checkout / mutation.path
    if mutation.change == "delete-file":
        file.unlink()
    elif mutation.change == "move-file":
        file.rename(file.with_stem(f"{file.stem}-moved"))
    else:
        content = file.read_bytes()
        mutated = _mutate_text(mutation, content.decode())
        if mutated == content:
            raise ValueError(f"{mutation.change} changes nothing in {mutation.path}")
        file.write_bytes(mutated)


def _mutate_text(mutation: Mutation, text: str) -> bytes:
    match mutation.change:
        case "encode-twice":
            # Windows keeps the five bytes that its code page lacks, as Latin-1 does.
            return "".join(bytes([byte]).decode("cp1252", "ignore") or chr(byte) for byte in text.encode()).encode()
        case "save-as-windows-1252":
            return text.encode("cp1252", "replace")
        case "add-dead-link":
            return f"{text}\nSee [the notes](planted-notes.md).\n".encode()
        case "open-bracket" if mutation.path.endswith(".md"):
            return re.sub(r"\A---\n", f"---\n{_OPEN_BRACKETS}", text).encode()
        case "open-bracket":
            return f"{text}\n{_OPEN_BRACKETS}".encode()
        case _:
            mutate = _mutate_python if mutation.path.endswith(".py") else _mutate_javascript
            return mutate(mutation, text).encode()


def _mutate_python(mutation: Mutation, text: str) -> str:
    functions = {node.name: node for node in ast.walk(ast.parse(text)) if isinstance(node, ast.FunctionDef)}
    if mutation.function not in functions:
        raise ValueError(f"{mutation.path} has no function {mutation.function!r}")
    function, lines = functions[mutation.function], text.split("\n")
    start = min((node.lineno for node in function.decorator_list), default=function.lineno) - 1
    match mutation.change:
        case "break-function":
            statement = function.body[1 if ast.get_docstring(function) else 0]
            lines.insert(statement.lineno - 1, " " * statement.col_offset + "raise RuntimeError")
        case "skip-test":
            lines.insert(start, " " * function.col_offset + '@__import__("unittest").skip("planted")')
        case "delete-test":
            end = function.end_lineno
            lines = ["\n".join(lines[:start]).rstrip(), *lines[end:]]
        case _:
            raise ValueError(f"{mutation.change} is no change of Python")
    return "\n".join(lines)


def _mutate_javascript(mutation: Mutation, text: str) -> str:
    match mutation.change:
        case "break-function":
            head = rf"(?s)(\bfunction {re.escape(mutation.function)}\(.*?\{{\n)([ \t]*)"
            return re.sub(head, r"\1\2throw new Error(String(Date.now()));\n\2", text, count=1)
        case "skip-test":
            return re.sub(r"(?m)^([ \t]*(?:it|test))\(", r"\1.skip(", text, count=1)
        case _:
            raise ValueError(f"{mutation.change} is no change of JavaScript")
