"""Reads from the output of a failed command which program it could not find."""

import re

SEARCHED_LINES = 30
"""How near the end the message must be. npm, Node and PowerShell print a long report after it."""

_NAME = r"""[‘«'"`]?\s?(?P<name>[A-Za-z_][\w+-]{0,39}(?:\.\w{1,8}){0,2})\s?[’»'"`]?"""
_SHELL = r"(?:^|[\s/])(?:ba|da|z|k|a)?sh: "
_LINE_NUMBER = r": (?:line |ligne )?\d+\s?: "
_NO_FILE = r"(?:No such file or directory|Aucun fichier ou dossier de ce (?:type|nom))"
_PATTERNS = tuple(
    re.compile(pattern, re.MULTILINE)
    for pattern in (
        # Shells, and make when it needs none
        rf"(?:^|: ){_NAME}\s?: (?:[Cc]ommand not found|[Cc]ommande introuvable)\s*$",
        rf"(?:{_SHELL}|{_LINE_NUMBER})(?:\S+: )?{_NAME}: not found\s*$",
        rf"(?:command not found|commande introuvable)\s?: {_NAME}\s*$",
        rf"(?:^g?make(?:\[\d+\])?|(?:^|/)env|^xargs)\s?: {_NAME}\s?: {_NO_FILE}\s*$(?!\n.*(?:No rule to|Aucune règle))",
        rf"^process_begin: CreateProcess\(NULL, {_NAME}(?: .*)?, \.\.\.\) failed",
        # cmd.exe and PowerShell. Their code page may have garbled the accents and the quotes.
        rf"(?:^|The term ){_NAME} is not\s+recognized\s+as\s+(?:an\s+internal|(?:the|a)\s+name)",
        rf"(?:^|Le terme \W{{0,2}}){_NAME}\W{{0,2}} n.est\s+pas\s+reconnu\s+(?:en\s+tant\s+que\s+commande|comme)",
        # Node, Go and Python
        rf"\bspawn(?:Sync)? {_NAME} ENOENT\b",
        rf"{_NAME}(?<=\"): executable file not found in [$%]PATH",
        rf"in _execute_child\n(?:\s.*\n){{1,3}}FileNotFoundError: \[Errno 2\] {_NO_FILE}: {_NAME}\s*$",
    )
)
_MAX_LINE_CHARACTERS = 500


def read_missing_program(output: str) -> str:
    """Return the program that the end of ``output`` says was not found on the PATH, or "" if it names none."""
    lines = output.rstrip().rsplit("\n", SEARCHED_LINES)[-SEARCHED_LINES:]
    end = "\n".join(line[:_MAX_LINE_CHARACTERS].rstrip() for line in lines)
    matches = (match for pattern in _PATTERNS for match in pattern.finditer(end))
    last = max(matches, key=lambda match: match.start(), default=None)
    return last["name"] if last else ""


def explain_missing_program(program: str) -> str:
    """Return the clause that follows the words on how a command has ended. It is empty without a ``program``."""
    return f", since the program `{program}` is not installed" if program else ""
