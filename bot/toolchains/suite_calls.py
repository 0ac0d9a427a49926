"""Finds the test program that a command starts, and makes it run all tests and name them."""

import json
import re
import shlex
from contextlib import suppress
from dataclasses import dataclass

from bot.toolchains.project_command import Command
from bot.toolchains.suites.calls import name_program
from bot.toolchains.suites.conventions import OutputReader
from bot.toolchains.table import SUITES
from bot.toolchains.unchecked import as_table, get_text

READERS = {name: reader for suite in SUITES for name, reader in suite.readers.items()}
_LAUNCHERS = {
    **dict.fromkeys(("uv", "poetry", "pdm", "pipenv", "coverage"), ("run",)),
    **dict.fromkeys(("npm", "pnpm"), ("exec",)),
    **dict.fromkeys(("python", "py", "pypy", "uvx", "npx", "bunx", "node", "env", "cross-env"), ()),
}
"""The programs that start another one and hand it the remaining arguments, each with its subcommand."""
_OPTIONS_WITH_VALUE = (
    *("--with", "--with-requirements", "--with-editable", "--from", "--group", "--extra", "--python", "--package"),
    *("-p", "-W", "-X", "--source"),
)
_FOLDER_OPTIONS = ("--directory", "--prefix", "--dir", "-C", "--chdir")
_SCRIPT_CALL = re.compile(r"(?:npm|pnpm|yarn) (test)|(?:npm|pnpm|yarn|bun) run (\w\S*)")
_SHELL_SYNTAX = re.compile(r"[&|;<>()`$%#\n\\]")


@dataclass(frozen=True, slots=True)
class SuiteCall:
    """A command, and the test program in it whose arguments ecos can change."""

    words: Command
    reader: OutputReader
    arguments: Command = ()
    """The program's arguments, after its subcommand."""
    is_script: bool = False
    """Whether the program stands in a script of package.json, to which arguments can only be added."""
    is_hidden: bool = False
    """Whether the command may or may not start the program, so that only a variable can reach it."""

    @property
    def runs_alone(self) -> bool:
        """Whether the command starts the test program once, and nothing else."""
        return not self.is_script and not self.is_hidden

    def build_words(self, report_path: str) -> Command:
        """Return the command with the arguments that ask for names, and for a report unless its path is empty."""
        asking = self.reader.ask_for_names(self.arguments, report_path)
        if self.runs_alone:
            return (*self.words[: len(self.words) - len(self.arguments)], *asking)
        added = asking[len(self.arguments) :]
        if self.is_hidden or not added or (*self.arguments, *added) != asking:
            return self.words
        return (*self.words, *(["--"] if name_program(self.words[0]) == "npm" else []), *added)

    def build_variables(self, report_path: str) -> tuple[tuple[str, str], ...]:
        """Return the variable that asks a hidden program for names, with the options to add to its value."""
        if not self.is_hidden:
            return ()
        return ((self.reader.options_variable, shlex.join(self.reader.ask_for_names((), report_path))),)


def find_suite_call(words: Command, package_json: str = "") -> SuiteCall:
    """Return how ``words`` start tests. ``package_json`` is the text of that file in the command's folder."""
    if found := _find_program(words):
        return SuiteCall(words, *found)
    if found := _find_program(_read_plain_script(words, package_json)):
        return SuiteCall(words, *found, is_script=True)
    return SuiteCall(words, next(reader for reader in READERS.values() if reader.options_variable), is_hidden=True)


def _find_program(words: Command) -> tuple[OutputReader, Command] | None:
    """Return the reader and the arguments of the test program that ``words`` start, also through launchers."""
    if not words:
        return None
    program = name_program(re.sub(r"(node_modules.*)\.[cm]?js$", r"\1", words[0]))
    if reader := READERS.get("--test" if program == "node" and "--test" in words else program):
        if not reader.subcommand:
            return reader, words[1:]
        return (reader, words[2:]) if words[1:2] == (reader.subcommand,) else None
    subcommand = () if re.match(r"\w+=", words[0]) else _LAUNCHERS.get(program)
    if subcommand is None or words[1 : 1 + len(subcommand)] != subcommand:
        return None
    position = 1 + len(subcommand)
    while position < len(words) and words[position].startswith("-"):
        if words[position].partition("=")[0] in _FOLDER_OPTIONS:  # The path of a report would lead elsewhere.
            return None
        position += 2 if words[position] in _OPTIONS_WITH_VALUE else 1
    # npm keeps options for itself unless `--` comes before them.
    return None if program == "npm" and "--" not in words[:position] else _find_program(words[position:])


def _read_plain_script(words: Command, package_json: str) -> Command:
    """Return the words of the script that a command such as ``npm test`` runs, if that is a single call."""
    if words and (call := _SCRIPT_CALL.fullmatch(" ".join((name_program(words[0]), *words[1:])))):
        with suppress(ValueError, RecursionError):
            script = get_text(as_table(json.loads(package_json), "scripts"), call[1] or call[2])
            return () if _SHELL_SYNTAX.search(script) else tuple(shlex.split(script))
    return ()
