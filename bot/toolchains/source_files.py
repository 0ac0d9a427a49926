"""Chooses the files of a library in which it may name a source, whichever tool reads them."""

import posixpath
import re
from collections.abc import Collection, Iterable, Iterator, Mapping

from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.project_folders import DOCUMENT_FOLDERS, is_inside, is_project_folder, list_parents

SET_UP = "its set-up commands"
"""The key among a library's settings that has the commands which the user has accepted for it."""
_SETTINGS_NAME = re.compile(
    r""".*\.(?:txt|in|pip|ini|cfg|conf|toml|ya?ml|lock|env|sh|ps1|bat|cmd|mk) | [^.]+ | Dockerfile\..*
    | \.(?:npmrc|yarnrc|env.*|pnpmfile\..*) | setup\.py | noxfile\.py
    | (?:package|package-lock|npm-shrinkwrap)\.json""",
    re.VERBOSE,
)
_OTHER_NAME = re.compile(r"(?i)(?:readme|change(?:s|log)|history|news|licen[cs]e|copying|notice|\.pre-commit).*")
_SETTINGS_FOLDER = re.compile(
    r"(?i)(?:[^/]*(?:requirements?|reqs|constraints|dependencies)|deps|\.?(?:pip|ci|cargo|config)|\.github/(?:workflows|actions))"
    r"(?:/.*)?|scripts|docker"
)
_SETTINGS_AT_ANY_DEPTH = re.compile(r"pip\.(?:conf|ini)|.*(?:requirements|constraints).*\.(?:txt|in)")
_INCLUDE = re.compile(
    r"""(?:^|[\s"'=])(?:-[rc]|--(?:requirem|cons|overr)[a-z]*|(?:PIP|UV)_\w*(?:CONSTRAINT|OVERRIDE):?)"""
    r"""["',= \t]*([^\s"',;]+)"""
)
_INSTALL_COMMAND = re.compile(
    r"""(?i:\bpip[\d.]*|\buv)\b (?:(?!\brun\b)[^|&;]){0,200}?
    (?:(?<=pip-)|(?<![\w-]))(?:install|sync|wheel|download|add|lock|compile)\b[^|&;]*
    | \.install\(.*""",
    re.VERBOSE,
)
_INSTALLER_SETTING = re.compile(
    r"""\b(?:PIP|UV)_\w+[:=?"', ]*(?:-.*|\S+)|^\s*(?:deps\s*=|-\s)?\s*(?:[\w,!-]+:\s*)?-[-a-z].*"""
)


def select_source_files(paths: Collection[str], folders: Iterable[str], texts: Mapping[str, str]) -> set[str]:
    """Return those of ``paths`` that may name a source for the packages in ``folders``.

    ``texts`` has the files that were read so far. Each may include others, so ask until there is no new one.
    """
    parents = {parent for folder in folders for parent in (folder, *list_parents(folder))}
    included = {get_file_name(name) for text in texts.values() for name in list_includes(text)}
    return {path for path in paths if posixpath.basename(path) in included or _may_name_source(path, parents)}


def _may_name_source(path: str, parents: Collection[str]) -> bool:
    folder, name = posixpath.split(path)
    if _OTHER_NAME.fullmatch(name) or not _SETTINGS_NAME.fullmatch(name):
        return False
    if folder in parents:
        return True
    below = folder.removeprefix(max((parent for parent in parents if is_inside(folder, parent)), key=len)).lstrip("/")
    if _SETTINGS_FOLDER.fullmatch(below):
        return True
    is_own = is_project_folder(below) and below.partition("/")[0] not in DOCUMENT_FOLDERS
    return is_own and _SETTINGS_AT_ANY_DEPTH.fullmatch(name) is not None


def iter_lines(text: str) -> Iterator[str]:
    """Yield the lines of a file of settings or a script, without comments and hashes. A backslash continues a line."""
    without_comments = re.sub(r"(?m)(?:^|[ \t])#.*|^[ \t]*;.*|--hash[= ]\w+:\w+", "", text.removeprefix("\ufeff"))
    for line in filter(str.strip, re.sub(r"\\\r?\n", "", without_comments).splitlines()):
        yield re.sub(r"[ \t]+", " ", line)


def list_includes(text: str) -> list[str]:
    """List the files of requirements and constraints that ``text`` gives to an installer, as it spells them."""
    parts = (part for line in iter_lines(text) for part in (*_INSTALLER_SETTING.findall(line), *list_installs(line)))
    return [name for part in parts for name in _INCLUDE.findall(part)]


def list_installs(line: str) -> list[str]:
    """List the commands in ``line`` with which pip or uv gets packages. What ``uv run`` starts is another program."""
    return _INSTALL_COMMAND.findall(line)


def get_file_name(path: str) -> str:
    """Return the last part of a path. The folder from which an installer reads the rest is not always known."""
    return re.split(r"[/\\]", path)[-1]


def format_set_up(commands: Iterable[ProjectCommand]) -> str:
    """Return ``commands`` with their variables as the lines of a script."""
    return "\n".join(" ".join((*map("=".join, command.variables), *command.words)) for command in commands)
