"""Finds the command lines that an edit added. Only those are run, with the rights of the editor.

Somebody else wrote the other lines, perhaps without the right to run them.
"""

from collections import Counter

from bot.commands.parser import ParsedLine
from bot.text.bot_address import strip_hidden_characters


def find_added_commands(commands: tuple[ParsedLine, ...], source: str, before: str) -> tuple[ParsedLine, ...]:
    """Return those ``commands`` that have a line in ``source`` which is not in the earlier text ``before``.

    Lines are compared as written, wherever they are, so removing a code fence adds no command.
    """
    old_lines = {_normalize_line(line) for line in before.splitlines()}
    return tuple(
        command
        for command in commands
        if any(_normalize_line(line) not in old_lines for line in source[command.start : command.end].splitlines())
    )


def drop_items_listed_before(
    added: tuple[ParsedLine, ...], commands_before: tuple[ParsedLine, ...]
) -> tuple[ParsedLine, ...]:
    """Return the ``added`` commands without those that were there before, and whose list of items has only changed.

    A list counts like one line for each item, so an edit runs the items that it adds.
    """
    old_keys = {command.key for command in commands_before}
    listed_keys = _find_keys_of_listed_items(added) | _find_keys_of_listed_items(commands_before)
    return tuple(command for command in added if command.key not in old_keys or command.key not in listed_keys)


def _find_keys_of_listed_items(commands: tuple[ParsedLine, ...]) -> set[str]:
    count_by_line = Counter(command.start for command in commands)
    return {command.key for command in commands if count_by_line[command.start] > 1}


def find_reworded_feedback(commands: tuple[ParsedLine, ...], before: tuple[ParsedLine, ...]) -> tuple[ParsedLine, ...]:
    """Return those ``commands`` that were there ``before``, and whose remark now has other words."""
    old_keys = {command.key for command in before}
    old_feedback = {_identify_feedback(command) for command in before}
    return tuple(
        command for command in commands if command.key in old_keys and _identify_feedback(command) not in old_feedback
    )


def _identify_feedback(command: ParsedLine) -> tuple[str, str]:
    words = command.remark.words if command.remark else None
    return command.key, _normalize_line(words.words) if words else ""


def _normalize_line(line: str) -> str:
    """Return ``line`` case-folded, and without hidden characters and extra white space."""
    return " ".join(strip_hidden_characters(line).casefold().split())
