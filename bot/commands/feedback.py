"""Finds where the remarks of a comment begin and end. Feedback is the words that a command passes on to an agent."""

from collections.abc import Mapping, Sequence

from bot.basics.record import Record
from bot.commands.command import CommandText
from bot.text.mentions import ItemMention

LineBounds = tuple[int, int]
"""The start and the end of a command's line in its text."""
FeedbackOpening = tuple[ItemMention | None, CommandText | None]
"""The item that feedback's command names, and the words in the command's own line."""


class FeedbackSpan(Record):
    """The passage ``source[start:end]`` of a comment, which has a command and all words that belong to it."""

    target: ItemMention | None
    """The item that it is for, or None for the item of the thread."""
    words: CommandText | None
    start: int
    end: int


def find_feedback(
    source: str, command_lines: Sequence[LineBounds], openings: Mapping[LineBounds, FeedbackOpening]
) -> dict[LineBounds, FeedbackSpan]:
    """Return the feedback of each command that is in ``openings``. It goes on until the next one begins.

    If a comment's only command names an item, and no words follow, the feedback is the words above it.
    """
    feedback_items = {}
    limits = [*(start for start, _ in openings), len(source)][1:]
    for ((start, line_end), (target, first_words)), limit in zip(openings.items(), limits, strict=True):
        end = _find_end_of_words(source, limit, [line for line in command_lines if start < line[0] < limit])
        words = _strip_text(source, first_words.start if first_words else line_end, end)
        if target and not words and len(command_lines) == 1:
            words = _strip_text(source, 0, start)
        feedback_items[start, line_end] = FeedbackSpan(target, words, min(start, words.start) if words else start, end)
    return feedback_items


def _find_end_of_words(source: str, limit: int, other_commands: Sequence[LineBounds]) -> int:
    """Return where the text before ``limit`` ends, without the blanks and the ``other_commands`` at its end."""
    end = len(source[:limit].rstrip())
    for command_start, command_end in reversed(other_commands):
        if command_end >= end:
            end = len(source[:command_start].rstrip())
    return end


def _strip_text(source: str, start: int, end: int) -> CommandText | None:
    text = source[start:end]
    start += len(text) - len(text.lstrip())
    words = text.strip()
    return CommandText(words, start, start + len(words)) if words else None
