"""Tests that all draft commands accept their issue argument in the same forms."""

import pytest

from bot.commands.catalogue import format_canonical_command
from bot.commands.command import CommandMistake
from bot.commands.parser import parse_terminal_command
from bot.text.relations import build_grammar_settings


@pytest.mark.parametrize(
    ("line", "meant"),
    [
        ("docs --lines acme/web#7", "docs --lines --issue acme/web#7"),
        ("docs acme/web#7 --tick", "docs --tick --issue acme/web#7"),
        ("research acme/web#7", "research --papers-sync --issue acme/web#7"),
        ("undo split acme/web#7", "undo split from acme/web#7"),
        ("undo link acme/web#7", "undo link acme/web#7"),
        ("docs --lines acme/web#7 acme/web#8", None),
        ("split acme/web#7 merge N1, N2", "split --issue acme/web#7 merge N1, N2"),
        ("split drop --json --issue acme/web#7", "split --issue acme/web#7 drop --json"),
        ("split issue acme/web#7", "split --issue acme/web#7"),
        ("split issue N2 is too large", "split issue N2 is too large"),
        ("split acme/web#7 acme/web#8", None),
        ("split --isue acme/web#7", None),
        ("split 7", None),
        ("docs --lines --tick", None),
        ("docs --tick --lines", None),
    ],
)
def test_draft_commands_accept_a_positional_issue_and_never_drop_a_flag(line: str, meant: str | None) -> None:
    command = parse_terminal_command(line.split(), build_grammar_settings())

    found = None if isinstance(command, CommandMistake) else format_canonical_command(command).removeprefix("/ecos ")
    assert found == meant
