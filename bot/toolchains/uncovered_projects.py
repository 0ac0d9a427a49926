"""Finds the projects that a commit changes, and that none of the test commands works on."""

import posixpath
import re
from collections import defaultdict, deque
from collections.abc import Iterable, Iterator
from copy import replace
from fnmatch import fnmatchcase
from itertools import pairwise

from bot.toolchains.earlier_suite.layout import Layout
from bot.toolchains.earlier_suite.trace import MAX_STEPS, follow_call, follow_script
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.project_folders import DOCUMENT_FOLDERS
from bot.toolchains.suites.calls import Call, StartedFile, name_program
from bot.toolchains.suites.change import CommitFiles
from bot.toolchains.suites.conventions import SuiteConventions
from bot.toolchains.table import SUITES, is_install_command, is_manifest

_DOCUMENT = re.compile(r".*\.(?:md|rst|adoc|txt)|(?:licen[cs]e|copying|notice|authors|readme)[\w-]*", re.IGNORECASE)
_COPY_FOLDER = re.compile(r"node_modules|vendor|third[_-]?party|(?:.*[_-])?(?:fixtures?|templates?)|\..*")
_IDLE_PROGRAM = re.compile(
    r"echo|printf|write-\w+|set|setlocal|export|exit|true|:|rm|del|cp|copy|mv|mkdir|touch|cat|ls|pwd|sleep|git"
    r"|if|then|else|fi|for|do|done|[{}]|[\w$:]+=.*"
)
_EXCLUDING_OPTION = re.compile(r"--(?:ignore|exclude|deselect|skip)[\w-]*")
_PATH_ENDING = re.compile(r"::.*|(?:^|/)(?:\.\.\.|[^/]*[*?{].*)$")


def list_uncovered_folders(
    commands: Iterable[ProjectCommand], files: CommitFiles, changed: Iterable[str]
) -> tuple[str, ...]:
    """Return the folders of the projects with a ``changed`` path that none of ``commands`` covers. The root's is ``.``.

    While ``files`` lacks the content of a requested file, add that and ask again.
    """
    projects = _Projects(files)
    reach = _Reach(files)
    languages_by_folder = defaultdict[str, set[SuiteConventions | None]](set)
    for command in commands:
        for path, language in reach.list_paths(command):
            languages_by_folder[projects.find_folder(path)].add(language)
    uncovered = set()
    for path in changed:
        folder = projects.find_folder(path)
        needed = projects.list_languages_to_check(path, folder)
        if needed and languages_by_folder[folder].isdisjoint((None, *needed)):
            uncovered.add(folder or ".")
    return tuple(sorted(uncovered))


def _find_source_language(path: str) -> SuiteConventions | None:
    return next((suite for suite in SUITES if path.endswith(suite.source_suffixes)), None)


def _find_manifest_language(path: str) -> SuiteConventions | None:
    name = posixpath.basename(path)
    return next((suite for suite in SUITES for pattern in suite.package_manifests if fnmatchcase(name, pattern)), None)


def _is_document(path: str) -> bool:
    """Return whether no test can be expected to depend on ``path``, as for a manual or the settings of git."""
    *folders, name = path.split("/")
    if name.startswith(".git") or ".github" in folders:
        return True
    if any(folder.lower() in DOCUMENT_FOLDERS for folder in folders):
        # Only a site that is built with JavaScript has code of its own there.
        return not re.search(r"\.(?:[cm]?[jt]sx?|vue|svelte)$|^package\.json$", name)
    return _DOCUMENT.fullmatch(name) is not None and not is_manifest(path) and name != "CMakeLists.txt"


class _Projects:
    """The root of a commit, and its folders with a manifest of their own. One may have several languages."""

    def __init__(self, files: CommitFiles) -> None:
        layout = Layout(files.paths)
        self._languages: dict[str, list[SuiteConventions]] = {"": []}
        for path in files.paths:
            folder = posixpath.dirname(path)
            language = _find_manifest_language(path)
            if language is None or _is_document(path) or layout.belongs_to_tests(folder):
                continue
            if not any(map(_COPY_FOLDER.fullmatch, folder.split("/"))):
                self._languages.setdefault(folder, []).append(language)

    def find_folder(self, path: str) -> str:
        """Return the folder of the innermost project that has the file or folder ``path``."""
        while path not in self._languages:
            path = path.rpartition("/")[0]
        return path

    def list_languages_to_check(self, path: str, folder: str) -> list[SuiteConventions]:
        """List the languages of which one must be checked in ``folder`` after ``path`` has changed, if any must."""
        of_project = self._languages[folder]
        of_file = _find_manifest_language(path) or _find_source_language(path)
        if _is_document(path):
            return []
        if not of_project:
            # A root without a manifest is a project only by its code.
            return [*SUITES] if _find_source_language(path) else []
        if of_file is None:
            return of_project
        return [of_file] if of_file in of_project else [of_file, *of_project]


class _Reach:
    """Follows a command to the files and folders that its programs work on."""

    def __init__(self, files: CommitFiles) -> None:
        self._files = files
        self._folders = {""}
        for path in files.paths:
            while (path := posixpath.dirname(path)) not in self._folders:
                self._folders.add(path)

    def list_paths(self, command: ProjectCommand) -> set[tuple[str, SuiteConventions | None]]:
        """Return each path with the language that is checked there, or ``None`` for a program that may check any."""
        pending = deque([Call(command.words, command.folder)])
        seen: set[Call] = set()
        paths: set[tuple[str, SuiteConventions | None]] = set()
        while pending and len(seen) < MAX_STEPS:
            call = pending.popleft()
            if call in seen:
                continue
            seen.add(call)
            program = name_program(call.words[0])
            language = next((suite for suite in SUITES if program in suite.tools), None)
            for reached in self._follow(call, program, language):
                if isinstance(reached, str):
                    paths.add((reached, language))
                elif (
                    reached.words and not reached.is_guess and (folder := self._find_folder(reached.folder)) is not None
                ):
                    pending.append(replace(reached, folder=folder))
        return paths or {(command.folder, None)}

    def _follow(self, call: Call, program: str, language: SuiteConventions | None) -> list[Call | str]:
        """List the calls that ``call`` starts, or else the paths that it works on itself."""
        is_install = is_install_command(call.words) or (language and {"install", "ci", "sync"} & set(call.words[1:]))
        find_reach = next((suite.reach[program] for suite in SUITES if program in suite.reach), None)
        if find_reach and not is_install and (reached := [*find_reach(call, self._files)]):
            return reached
        if started := [*self._list_started(call, language)]:
            return started
        if is_install or _IDLE_PROGRAM.fullmatch(call.words[0].lower()):
            return []
        return [*self._list_named_paths(call)]

    def _list_started(self, call: Call, language: SuiteConventions | None) -> Iterator[Call | str]:
        for step in follow_call(call, self._files):
            if isinstance(step, Call):
                yield step
            elif isinstance(step, StartedFile) and step.path in self._files.paths:
                inner_steps = follow_script(step.path, step.folder, self._files)
                yield from (inner for inner in inner_steps if isinstance(inner, Call))
                if language and step.path.endswith(language.source_suffixes):
                    yield step.path

    def _list_named_paths(self, call: Call) -> Iterator[str]:
        """Yield the paths among the arguments of ``call``, and its folder unless they are all within that."""
        words = [part for word in call.words for part in word.split("=", 1)]
        arguments = (word for previous, word in pairwise(words) if not _EXCLUDING_OPTION.fullmatch(previous))
        located = (call.locate(_PATH_ENDING.sub("", word)) for word in arguments)
        paths = [path for path in located if path in self._files.paths or path in self._folders]
        yield from paths
        if not paths or not all(posixpath.commonpath([call.folder, path]) == call.folder for path in paths):
            yield call.folder

    def _find_folder(self, folder: str) -> str | None:
        """Return ``folder``, or the end of it that exists: ``cd $ROOT/api`` is read as a step from the last folder."""
        while folder not in self._folders:
            folder = folder.partition("/")[2]
            if not folder:
                return None
        return folder
