"""Says whether a commit touches the tests, and how to put the earlier ones on its code."""

import posixpath
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from copy import replace
from dataclasses import dataclass, field

from bot.toolchains.earlier_suite.build_changes import is_build_extended
from bot.toolchains.earlier_suite.layout import SOURCE_SUFFIXES, Layout
from bot.toolchains.earlier_suite.lost_tests import WrittenTest, find_lost_tests, list_kept_tests, list_written_tests
from bot.toolchains.earlier_suite.trace import trace_commands
from bot.toolchains.suites.calls import Call, ManifestScript, StartedFile, Step, UsedFiles, name_program
from bot.toolchains.suites.change import Change, FileRole
from bot.toolchains.table import SUITES

_SUITE_ROLES = (FileRole.TEST, FileRole.CONFIGURATION, FileRole.COMMAND)
_TEST_LINE = re.compile(r"assert|expect\(|>>>|test\]|func Test|def test")
_COVERAGE_WORD = re.compile(r"\b(?:cov|c8|nyc)|coverage|fail.under", re.IGNORECASE)
_KNOWN_PROGRAMS = {"make", "just", "task", "echo", *(tool for suite in SUITES for tool in suite.tools)}
_MIXED_FILES = {name: restore for suite in SUITES for name, restore in suite.mixed_files.items()}


@dataclass(frozen=True, slots=True)
class EarlierSuite:
    """What a commit does to the tests, and what undoes that in its tree."""

    roles: Mapping[str, FileRole]
    """The role of each changed file."""
    changed_files: tuple[str, ...]
    """The files whose change may weaken the tests. Without any, the earlier tests need no run."""
    restored: tuple[str, ...]
    """The files to take from the parent."""
    removed: tuple[str, ...]
    """The files to delete. Added tests are among them, since they may need new helpers, or be renamed ones."""
    edits: Mapping[str, bytes]
    """The new version of each manifest with the earlier test settings, and of shared files with the earlier tests."""
    changes_code: bool
    adds_test: bool
    """Whether a file that may hold tests has a new line."""
    only_extends_build: bool
    """Whether scripts have changed, but only to build more. The earlier ones may fail to build the new code."""
    coverage_files: tuple[str, ...]
    """The changed settings and scripts that mention coverage anywhere. Only a run tells whether they demand less."""
    changes_started_file: bool
    """Whether a changed file runs as a program, which it may not do once an earlier step has failed."""
    presumed_files: tuple[str, ...] = ()
    """Those of ``untold_files`` that are in doubt only if a run shows that the project has tests."""
    written_tests: tuple[WrittenTest, ...] = ()
    """All earlier tests in the changed files."""
    lost_tests: tuple[WrittenTest, ...] = ()
    """The tests that the commit removes, and whose place no other takes."""
    kept_tests: tuple[WrittenTest, ...] = ()
    """The earlier tests that the changed files still have, under their name. Only a run shows that they are found."""
    report_names: Mapping[str, Collection[str]] = field(default_factory=dict)
    """For each new or edited file of tests, the names under which a run may report that it cannot load."""

    @property
    def untold_files(self) -> tuple[str, ...]:
        """The changed files in which tests cannot be told from code."""
        return tuple(path for path, role in self.roles.items() if role is FileRole.UNTOLD)

    def limit_to(self, paths: Sequence[str]) -> EarlierSuite:
        """Return a copy that undoes only the changes of ``paths``."""
        return replace(
            self,
            restored=tuple(path for path in self.restored if path in paths),
            removed=tuple(path for path in self.removed if path in paths),
            edits={path: content for path, content in self.edits.items() if path in paths},
        )


def list_unread_files(change: Change) -> list[str]:
    """Return the paths whose contents ``change`` still lacks. Add them and ask again: a script may name more."""
    prepare_earlier_suite(change)
    commits = (change.before, change.after)
    return sorted({path for files in commits for path in files.requested - files.contents.keys()})


def prepare_earlier_suite(change: Change) -> EarlierSuite:
    """Return what ``change`` does to the tests. It must have no unread files."""
    # Only the parent's scripts are followed: else a commit could declare its code a script, and have it put back.
    steps = trace_commands(change.commands, change.before)
    finder = _RoleFinder(change, steps)
    roles = {path: finder.find_role(path) for path in change.changed}
    edits: dict[str, bytes] = {}
    for path in change.changed:
        content = None
        if roles[path] is not FileRole.TEST and posixpath.basename(path) in _MIXED_FILES:
            roles[path], content = _restore_settings(path, change, steps)
        elif roles[path] in (FileRole.CODE, FileRole.NEITHER):
            roles[path], content = finder.restore_inline_tests(path, roles[path])
        if content is not None:
            edits[path] = content
    adds_test = _adds_test(change, roles)
    changes_code = any(
        role in (FileRole.CODE, FileRole.SHARED, FileRole.UNTOLD) and path.endswith(SOURCE_SUFFIXES)
        for path, role in roles.items()
    )
    test_files = {path: role for path, role in roles.items() if role in (FileRole.TEST, FileRole.SHARED)}
    presumed_files: list[str] = []
    if not finder.knows_tests():
        roles |= {
            path: FileRole.UNTOLD
            for path, role in roles.items()
            if role is FileRole.CODE and path in change.before.paths and not finder.would_see_tests(path)
        }
        if not _calls_unread_tests(steps):
            started = {step.path.lower() for step in steps if isinstance(step, StartedFile)}
            presumed_files = [path for path in roles if roles[path] is FileRole.UNTOLD and path.lower() not in started]
    suite_files = [path for path, role in roles.items() if role in _SUITE_ROLES or path in edits]
    whole_files = [path for path in suite_files if path not in edits]
    settings = [path for path in suite_files if path not in test_files]
    return EarlierSuite(
        roles=roles,
        changed_files=tuple(path for path in suite_files if path in change.before.paths or path not in test_files),
        restored=tuple(path for path in whole_files if path in change.before.paths),
        removed=tuple(path for path in whole_files if path not in change.before.paths),
        edits=edits,
        changes_code=changes_code,
        adds_test=adds_test,
        only_extends_build=bool(settings)
        and all(is_build_extended(path, change, edits.get(path)) for path in settings),
        coverage_files=tuple(path for path in settings if _mentions_coverage(path, change)),
        changes_started_file=any(isinstance(step, StartedFile) and step.path in suite_files for step in steps),
        presumed_files=tuple(presumed_files),
        written_tests=tuple(list_written_tests(change, test_files)),
        lost_tests=tuple(find_lost_tests(change, test_files, finder.list_unchanged_tests())),
        kept_tests=tuple(list_kept_tests(change, test_files)),
        report_names={path: _list_report_names(path, change) for path in test_files if path in change.after.paths},
    )


class _RoleFinder:
    """Tells a file's role from its path, its use by the test commands, and its content."""

    def __init__(self, change: Change, steps: Sequence[Step]) -> None:
        self._change = change
        self._layout = Layout({*change.before.paths, *change.after.paths})
        self._calls = [step for step in steps if isinstance(step, Call)]
        uses = [step for step in steps if isinstance(step, UsedFiles)]
        # Windows and macOS ignore the case of names.
        self._roles_by_path = {use.pattern.lower(): use.role for use in reversed(uses)}
        self._patterns = [use for use in uses if "*" in use.pattern]
        self._inline_tests = {
            suite.source_suffixes: suite.inline_tests
            for suite in SUITES
            if suite.inline_tests and suite.inline_tests.are_run(change.before, self._calls)
        }

    def find_role(self, path: str) -> FileRole:
        role = self._find_role_without_content(path)
        for suite in SUITES:
            if suite.refine_role:
                role = suite.refine_role(path, role, self._change, self._calls)
        return role

    def restore_inline_tests(self, path: str, role: FileRole) -> tuple[FileRole, bytes | None]:
        """Return the role of code or a document, and its content with the earlier tests if it has changed any."""
        for inline_tests in self._inline_tests.values():
            if inline_tests.are_in_file(path, self._change):
                try:
                    text = inline_tests.restore(path, self._change)
                except ValueError, RecursionError:
                    return FileRole.UNTOLD, None
                if path not in self._change.before.paths:
                    # A new document may be a renamed one, whose tests would count twice. The build may need the file.
                    text = None if path.endswith(SOURCE_SUFFIXES) else ""
                return FileRole.SHARED, None if text is None else text.encode("utf-8", "surrogateescape")
        return role, None

    def would_see_tests(self, path: str) -> bool:
        """Return whether it is known how tests look in the code of the language of ``path``."""
        return any(map(path.endswith, self._inline_tests))

    def list_unchanged_tests(self) -> Iterator[str]:
        for path in {*self._change.before.paths}.difference(self._change.changed):
            if path.endswith(SOURCE_SUFFIXES) and self._find_role_without_content(path) is FileRole.TEST:
                yield path

    def knows_tests(self) -> bool:
        """Return whether any file of the project is known to be a test, or a script that stands for one."""
        for path in (*self._change.before.paths, *self._change.changed):
            role = self._find_role_without_content(path)
            if role is FileRole.TEST or (role is FileRole.COMMAND and path.endswith(SOURCE_SUFFIXES)):
                return True
        return False

    def _find_role_without_content(self, path: str) -> FileRole:
        role = self._layout.find_role(path)
        matches = (use.role for use in self._patterns if use.includes(path))
        used_as = self._roles_by_path.get(path.lower()) or next(matches, None)
        if used_as is None or role is FileRole.CONFIGURATION:
            return role
        return role if role is FileRole.TEST and path in self._change.before.paths else used_as


def _calls_unread_tests(steps: Sequence[Step]) -> bool:
    """Return whether a call such as ``zig build test`` runs tests, of which its output may show nothing."""
    calls = (step for step in steps if isinstance(step, Call) and "test" in step.words[1:])
    return any(name_program(call.words[0]) not in _KNOWN_PROGRAMS for call in calls)


def _list_report_names(path: str, change: Change) -> list[str]:
    parts = path.split("/")
    # A report may name a file from a folder further down, unless that is the path of another file.
    endings = ("/".join(parts[start:]) for start in range(1, len(parts)))
    names = [path, *(ending for ending in endings if ending not in change.after.paths)]
    return names + [name for suite in SUITES for name in suite.name_test_file(path, change.after)]


def _restore_settings(path: str, change: Change, steps: Sequence[Step]) -> tuple[FileRole, bytes | None]:
    """Return the role of a mixed file's change, and its content for the earlier tests unless a commit has that."""
    restore = _MIXED_FILES[posixpath.basename(path)]
    scripts = [step.pattern for step in steps if isinstance(step, ManifestScript) and step.manifest == path]
    try:
        text = restore(change.before.read_text(path), change.after.read_text(path), scripts)
        if text is None:
            return FileRole.NEITHER, None
        content = text.encode("utf-8", "surrogateescape")
    except ValueError, RecursionError:
        return FileRole.UNTOLD, None
    is_whole_file = path not in change.after.paths or (not text.strip() and path not in change.before.paths)
    return FileRole.CONFIGURATION, None if is_whole_file else content


def _mentions_coverage(path: str, change: Change) -> bool:
    texts = (path, change.before.read_text(path), change.after.read_text(path))
    return any(map(_COVERAGE_WORD.search, texts))


def _adds_test(change: Change, roles: Mapping[str, FileRole]) -> bool:
    """Return whether a test has new data, or a line that has not only moved there."""
    earlier_lines: set[str] = set()
    test_lines: set[str] = set()
    for path, role in roles.items():
        if not path.endswith(SOURCE_SUFFIXES):
            if role is FileRole.TEST and path in change.after.paths:
                return True
        elif role not in (FileRole.CODE, FileRole.NEITHER):
            earlier_lines.update(change.before.read_text(path).splitlines())
            lines = change.after.read_text(path).splitlines()
            test_lines.update(lines if role is FileRole.TEST else filter(_TEST_LINE.search, lines))
    return any(line.strip() for line in test_lines - earlier_lines)
