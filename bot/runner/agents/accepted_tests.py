"""Saves set-up and test commands in ``tests.yml``, the user's file of accepted commands.

The user edits that file too, so saving keeps its comments and the lines of other repositories.
"""

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from copy import replace
from itertools import pairwise
from pathlib import Path

import yaml

from bot.basics.errors import Misconfigured
from bot.config.document import Entry, parse_document
from bot.config.plain_text import read_text
from bot.runner.agents.profile_keys import RepositorySteps, parse_repositories
from bot.runner.agents.profiles import load_accepted_tests, locate_accepted_tests, locate_unproven_commands
from bot.system.files import is_missing, replace_file
from bot.text.flow_yaml import format_flow_yaml
from bot.toolchains.project_command import ProjectCommand, place_in_root

_Commands = tuple[ProjectCommand, ...] | None


def add_accepted_commands(repository: str, steps: RepositorySteps, environment: Mapping[str, str]) -> None:
    """Save the proposed commands of ``steps`` after those that ``repository`` has. Raises Misconfigured.

    A command is left out if one with its words and folder is accepted already.
    """
    accepted = load_accepted_tests(environment).get(repository.casefold(), RepositorySteps())
    combined = RepositorySteps(_append_new(accepted.setup, steps.setup), _append_new(accepted.test, steps.test))
    replace_accepted_commands(repository, combined, environment, is_proposal=True)


def replace_accepted_commands(
    repository: str, steps: RepositorySteps, environment: Mapping[str, str], *, is_proposal: bool = False
) -> None:
    """Make the set-up and test commands of ``steps`` the only ones of ``repository``. Raises Misconfigured.

    With ``is_proposal``, no person wrote the new ones among them, so they are unproven until they have worked.
    So are those that ecos has proposed or an agent has found, unless the person has changed them.
    """
    file = locate_accepted_tests(environment)
    if file is None:
        raise Misconfigured("There is no home folder in which to save the test commands: set HOME")
    name = repository.casefold()
    before = load_accepted_tests(environment)
    after = before | {name: replace(before.get(name, RepositorySteps()), setup=steps.setup, test=steps.test)}
    if after == before:
        return
    try:
        text = "" if is_missing(file) else read_text(file)
        new_text = next((edit for edit in _list_edits(text, name, after) if _is_read_as(edit, after)), None)
        if new_text is None:
            raise Misconfigured(
                f"The commands of {repository} were not saved, since {file} would not give them back as they are: "
                "check their words, folders and variables"
            )
        unproven = locate_unproven_commands(environment)
        new_commands, removed_commands = _compare_commands(before.get(name, RepositorySteps()), steps)
        unproven.discard(name, (*new_commands, *removed_commands))
        unproven.add(name, [row for row in new_commands if is_proposal or unproven.was_offered(name, row)])
        write_atomically(file, new_text)
    except OSError as error:
        raise Misconfigured(f"{file} cannot be written ({error.strerror}): fix this, and try again") from None


def rename_accepted_commands(renames: Mapping[str, str], environment: Mapping[str, str]) -> None:
    """Give entries the new names of ``renames``, all at once and with their marks. Raises Misconfigured and OSError."""
    file = locate_accepted_tests(environment)
    if file is None or not renames:
        return
    before = load_accepted_tests(environment)
    after = {renames.get(name, name): steps for name, steps in before.items()}
    text = read_text(file)
    for key, entry in reversed([*parse_document(text, "").iter_mapping("")]):
        if entry.key and (new_name := renames.get(key.casefold())):
            text = text[: entry.key.start_mark.index] + _format_key(new_name) + text[entry.key.end_mark.index :]
    if len(after) != len(before) or not _is_read_as(text, after):
        raise Misconfigured("the file would not give the commands back as they are")
    unproven = locate_unproven_commands(environment)
    marked = {old: [row for row in _gather_commands(before[old]) if unproven.has(old, row)] for old in renames}
    write_atomically(file, text)
    for old, new in renames.items():
        unproven.discard(old, marked[old])
        unproven.discard(new, _gather_commands(before[old]))
    for old, new in renames.items():
        unproven.add(new, marked[old])


def _gather_commands(steps: RepositorySteps) -> set[ProjectCommand]:
    return {*(steps.setup or ()), *(steps.test or ())}


def _compare_commands(
    before: RepositorySteps, after: RepositorySteps
) -> tuple[set[ProjectCommand], set[ProjectCommand]]:
    """Return the new commands and the removed ones. One that is typed again as it was shown is neither."""
    earlier, later = _gather_commands(before), _gather_commands(after)
    kept = {command for command in earlier if any(_is_retyped(command, typed) for typed in later)}
    return {typed for typed in later if not any(_is_retyped(command, typed) for command in kept)}, earlier - kept


def _is_retyped(command: ProjectCommand, typed: ProjectCommand) -> bool:
    has_same_variables = dict(typed.variables) in (dict(command.variables), dict(command.as_proposed().variables))
    return has_same_variables and (typed.folder, typed.words) == (command.folder, command.words)


def _append_new(accepted: _Commands, added: _Commands) -> _Commands:
    known = {(command.words, command.folder) for command in accepted or ()}
    new = tuple(command for command in added or () if (command.words, command.folder) not in known)
    return (*(accepted or ()), *new) if new else accepted


def _is_read_as(text: str, expected: Mapping[str, RepositorySteps]) -> bool:
    with suppress(Misconfigured):
        return parse_repositories(parse_document(text, "")) == expected
    return False


def write_atomically(file: Path, text: str) -> None:
    # The file may be a link into the user's repository of settings.
    target = file.resolve()
    target.parent.mkdir(parents=True, exist_ok=True)
    temporary_file = target.with_name(f"{target.name}.{os.getpid()}.new")
    temporary_file.write_text(text, "utf-8")
    replace_file(temporary_file, target)


def _list_edits(text: str, name: str, steps_by_name: Mapping[str, RepositorySteps]) -> Iterator[str]:
    """Yield texts that may give the repository ``name`` its new steps, beginning with the smallest change."""
    text = text if text.endswith("\n") or not text else f"{text}\n"
    entries = {key.casefold(): entry for key, entry in parse_document(text, "").iter_mapping("")}
    entry = entries.get(name)
    if entry is None:
        yield text + _format_entry(name, steps_by_name[name])
    elif entry.key and entry.node:
        yield _extend_lists(text, entry, steps_by_name[name])
        start, end = entry.key.start_mark.index, _find_end_of_last_line(text, entry.node)
        comments = _collect_comments(text, start, end)
        yield text[:start] + comments + _format_entry(name, steps_by_name[name]) + text[end:]
    # In a file that is written as JSON, or that uses aliases, one entry cannot change alone.
    yield _collect_comments(text, 0, len(text)) + "".join(
        map(_format_entry, steps_by_name, steps_by_name.values(), strict=True)
    )


def _extend_lists(text: str, entry: Entry, steps: RepositorySteps) -> str:
    """Add a line for each further command to those lists of ``entry`` that have one command on each line."""
    commands_by_key = {"setup": steps.setup, "test": steps.test}
    for key, setting in reversed([*entry.iter_mapping("")]):
        if isinstance(setting.node, yaml.SequenceNode) and not setting.node.flow_style:
            further = (commands_by_key.get(key) or ())[len(setting.value) :]
            end = _find_end_of_last_line(text, setting.node)
            text = text[:end] + _format_commands(further, indent=setting.node.start_mark.column) + text[end:]
    return text


def _find_end_of_last_line(text: str, node: yaml.Node) -> int:
    """Return the offset after the last line of ``node``. YAML itself counts the comments below a block to it."""
    while isinstance(node, yaml.CollectionNode) and not node.flow_style:
        node = node.value[-1][1] if isinstance(node, yaml.MappingNode) else node.value[-1]
    return text.index("\n", node.end_mark.index - 1) + 1


def _collect_comments(text: str, start: int, end: int) -> str:
    """Return the comments between two offsets of ``text``, each on a line."""
    gaps = (
        text[max(token.end_mark.index, start) : min(following.start_mark.index, end)]
        for token, following in pairwise(yaml.scan(text))
        if token.end_mark and following.start_mark
    )
    return "".join(f"{comment}\n" for gap in gaps for comment in re.findall("#.*", gap))


def _format_entry(name: str, steps: RepositorySteps) -> str:
    commands_by_key = {
        "setup": steps.setup,
        "test": steps.test,
        "link": steps.link and place_in_root(*steps.link),
        "pin": steps.pin and place_in_root(*steps.pin),
    }
    text = f"{_format_key(name)}:\n"
    for key, commands in commands_by_key.items():
        if commands is not None:
            text += f"  {key}:\n{_format_commands(commands, indent=4)}" if commands else f"  {key}: []\n"
    if steps.siblings is not None:
        text += f"  siblings: {format_flow_yaml(list(steps.siblings))}\n"
    return text


def _format_commands(commands: Sequence[ProjectCommand], indent: int) -> str:
    lines = []
    for command in commands:
        settings = {"run": list(command.words), "folder": command.folder, "environment": dict(command.variables)}
        long_form = {key: value for key, value in settings.items() if value}
        lines.append(f"{' ' * indent}- {format_flow_yaml(long_form if len(long_form) > 1 else settings['run'])}\n")
    return "".join(lines)


def _format_key(name: str) -> str:
    return format_flow_yaml([name])[1:-1]
