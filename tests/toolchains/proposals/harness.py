"""Makes a proposal from the texts of files, which it hands over only when they are asked for."""

import json

from bot.runner.agents.launch import format_command
from bot.toolchains.proposals.projects import list_needed_paths
from bot.toolchains.proposals.selection import CommandList, select_commands
from bot.toolchains.toolchain import ProjectFiles

ALL_PROGRAMS = "git npm pnpm yarn bun uv uvx poetry cargo go make just task pre-commit pwsh"
NOTHING_ACCEPTED = CommandList()


def select(*branches, programs=ALL_PROGRAMS, accepted=NOTHING_ACCEPTED, submodules=()):
    given = [
        ProjectFiles({path.split("/")[0] for path in texts}, {}, dict.fromkeys(submodules, "a" * 40), {*texts})
        for texts in branches
    ]
    wanted = {path for files in given for path in list_needed_paths(files)}
    while True:
        for files, texts in zip(given, branches, strict=True):
            files.texts.update({path: texts[path] for path in wanted if path in texts})
        selection = select_commands(given, programs.split().__contains__, accepted)
        if not (wanted := selection.unread_paths):
            return selection


def propose(*branches, **options):
    return select(*branches, **options).commands


def list_tests(*branches, **options):
    return [*map(format_command, propose(*branches, **options).test)]


def list_setup(*branches, **options):
    return [*map(format_command, propose(*branches, **options).setup)]


def write_package(scripts, **keys):
    return json.dumps({"scripts": scripts, **keys})
