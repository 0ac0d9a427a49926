"""Decides how a test command is asked for the names of its tests, and reads the report file that it writes."""

import os
import re
import secrets
import shlex
from contextlib import suppress
from copy import replace
from dataclasses import dataclass
from pathlib import Path

from bot.runner.agents.launch import LaunchSpec
from bot.system.files import is_link, remove_file
from bot.system.small_files import read_small_file
from bot.toolchains.node.package_json import MANIFEST
from bot.toolchains.project_command import Command, ProjectCommand
from bot.toolchains.suite_calls import SuiteCall, find_suite_call
from bot.toolchains.suites.conventions import ReportFormat, RunReport

MAX_REPORT_BYTES = 64_000_000
_EXPANDED_CHARACTERS = re.compile(r'[&|<>^%!"${]')
"""What cmd.exe, pytest or a profile's placeholders would interpret in a path."""
_REFUSAL = r"(?i:unrecogni[sz]ed|unknown|unexpected|invalid|no such|bad) (?i:argument|option|flag|parameter)"
_WRITE_ERROR = re.compile(r'_pytest[/\\]junitxml\.py"|(?:Error|EACCES|EROFS)\b.*\becos-report-')


@dataclass(frozen=True, slots=True)
class NamesRequest:
    """The way in which a test command is run. Without a ``call``, it runs as it was accepted."""

    words: Command
    call: SuiteCall | None = None
    added_options: tuple[tuple[str, str], ...] = ()
    report_path: Path | None = None
    folder: Path = Path()
    """The folder in which the command runs."""

    def read_report(self) -> RunReport | None:
        """Return what the report file says, or ``None`` if there is none. A faulty one has no names."""
        path = self.report_path
        report_format = self.call and self.call.reader.report
        if path is None or not report_format or not os.path.lexists(path):
            return None
        with suppress(OSError, ValueError):
            # A link could lead to a file that the wrapper hides, and a pipe would never end.
            if not is_link(path) and path.is_file() and path.stat().st_size <= MAX_REPORT_BYTES:
                with path.open("rb") as file:
                    report = report_format.read(file)
                return self._rebase_paths(report, report_format.path_end) if report_format.path_end else report
        return RunReport()

    def _rebase_paths(self, report: RunReport, path_end: str) -> RunReport:
        """Return ``report`` with paths that start at the command's folder, as those in the output do."""
        paths = {name.partition(path_end)[0] for name in (*report.failing, *report.passing)}
        # The settings are in a folder of the tests that the arguments name, or above it.
        operands = [word.partition(path_end)[0] for word in self.call.arguments] if self.call else []
        named = [self.folder / word for word in operands if not word.startswith("-")]
        roots = dict.fromkeys(
            (self.folder, *(root for path in (*named, self.folder) for root in (path, *path.parents)))
        )
        root = next((root for root in roots if any(os.path.isfile(root / path) for path in paths)), self.folder)  # noqa: PTH113 it raises nothing
        if root == self.folder:
            return report
        rebased = {path: Path(os.path.relpath(root / path, self.folder)).as_posix() for path in paths}

        def rebase(names: tuple[str, ...]) -> tuple[str, ...]:
            parts = (name.partition(path_end) for name in names)
            return tuple(rebased[path] + separator + test for path, separator, test in parts)

        return replace(report, failing=rebase(report.failing), passing=rebase(report.passing))

    def remove_report(self) -> None:
        if self.report_path:
            with suppress(OSError):  # a container wrote there as root
                remove_file(self.report_path)

    def shorten_output(self, output: str) -> str:
        """Return ``output`` without the lines that the request has added."""
        is_changed = self.call and (self.added_options or self.words != self.call.words)
        return self.call.reader.shorten_output(output) if self.call and is_changed else output

    def may_have_caused(self, output: str, report: RunReport) -> bool:
        """Return whether the command may have failed only because of the request."""
        if self.call is None:
            return False
        added = [word for word in self.words if word not in self.call.words]
        added += [word for _, options in self.added_options for word in shlex.split(options)]
        names = "|".join(re.escape(word.partition("=")[0]) for word in added if word != "--")
        if names and re.search(rf"{_REFUSAL}.*(?<![\w-])(?:{names})\b", output):
            return True
        if self.report_path is None:
            return False
        # A later step of a script may miss the report that settings in another folder ask for.
        misses_own_report = self.call.is_hidden and report.has_names and not report.failing and ".xml" in output
        return misses_own_report or bool(_WRITE_ERROR.search(output))


def build_names_request(launch_spec: LaunchSpec, command: ProjectCommand) -> NamesRequest:
    """Return how to run ``command`` so that it goes on after a failure, and names its tests. Raises CannotStart."""
    folder = launch_spec.workspace / command.folder
    call = find_suite_call(command.words, _read_settings(folder / MANIFEST))
    report_format = call.reader.report
    path = None
    given_path = ""
    if report_format and not _has_own_report(launch_spec, command, call, report_format):
        # With a new name for each run, no earlier run can have left the file.
        name = f"ecos-report-{secrets.token_hex(8)}{report_format.suffix}"
        git_folder = launch_spec.workspace / ".git"
        if not call.is_hidden and git_folder.is_dir():
            # This path has no blank for a batch file to split, and is right inside each wrapper.
            path = git_folder / name
            given_path = Path(os.path.relpath(path.resolve(), folder.resolve())).as_posix()
        elif _can_write_to_files_folder(launch_spec):
            path = launch_spec.agent_files_folder / name
            given_path = str(path)
    return NamesRequest(call.build_words(given_path), call, call.build_variables(given_path), path, folder)


def _has_own_report(
    launch_spec: LaunchSpec, command: ProjectCommand, call: SuiteCall, report_format: ReportFormat
) -> bool:
    """Return whether the project asks for a report itself, which a later step may need, or forbids one."""
    variables = launch_spec.prepare_for(command).build_environment(agent=False)
    texts = [*call.words, *call.arguments, variables.get(call.reader.options_variable, "")]
    for folder in {launch_spec.workspace, launch_spec.workspace / command.folder}:
        texts += (_read_settings(folder / name) for name in report_format.settings_files)
    return any(re.search(report_format.own_report_pattern, text) for text in texts)


def _can_write_to_files_folder(launch_spec: LaunchSpec) -> bool:
    wrapper = launch_spec.profile.wrapper
    is_shared = not wrapper or any("{files}" in word for word in wrapper)
    return is_shared and not _EXPANDED_CHARACTERS.search(str(launch_spec.agent_files_folder))


def _read_settings(path: Path) -> str:
    with suppress(OSError):
        if path.is_file() and not is_link(path):
            return read_small_file(path).decode("utf-8-sig", "replace")
    return ""
