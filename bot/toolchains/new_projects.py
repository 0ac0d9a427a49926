"""Tells whether a command needs something that some work adds, so that it cannot run on that work's base."""

import posixpath
from collections.abc import Collection

from bot.toolchains.earlier_suite.trace import trace_commands
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.suites.calls import Call, UsedFiles, name_program
from bot.toolchains.suites.change import CommitFiles, FileRole
from bot.toolchains.table import TOOLCHAINS, is_manifest
from bot.toolchains.toolchain import ProjectFiles


def is_for_new_project(command: ProjectCommand, base: ProjectFiles, work: ProjectFiles) -> bool:
    """Return whether ``command``, which fails on ``base``, starts from something that only ``work`` has."""
    if _has_folder(work, command.folder) and not _has_folder(base, command.folder):
        return True
    if _has_manifest(work, command.folder) and not _has_manifest(base, command.folder):
        return True
    program = name_program(command.words[0])
    if not command.folder and any(
        row.name == program and row.is_used(work) and not row.is_used(base) for row in TOOLCHAINS
    ):
        return True
    return any(path in work.paths and path not in base.paths for path in _list_started_files(command, work))


def may_need_work(command: ProjectCommand, base: ProjectFiles, work: ProjectFiles, changed: Collection[str]) -> bool:
    """Return whether ``command``, which works on ``work``, may do so only because of the ``changed`` paths.

    A changed manifest or script may have a new task, extra or group.
    """
    return (
        any(map(is_manifest, changed))
        or not _list_started_files(command, work).isdisjoint(changed)
        or is_for_new_project(command, base, work)
    )


def _list_started_files(command: ProjectCommand, files: ProjectFiles) -> set[str]:
    call = Call(command.words, command.folder)
    started_files = {call.locate(word) for word in command.words}
    started_files.update(
        step.pattern
        for step in trace_commands([command], CommitFiles(files.paths))
        if isinstance(step, UsedFiles) and step.role in (FileRole.COMMAND, FileRole.UNTOLD)
    )
    return started_files


def _has_folder(files: ProjectFiles, folder: str) -> bool:
    return any(path.startswith(f"{folder}/") for path in files.paths)


def _has_manifest(files: ProjectFiles, folder: str) -> bool:
    return any(posixpath.dirname(path) == folder and is_manifest(path) for path in files.texts)
