"""Tests the command catalogue, which has one row per command, and everything that is derived from it.

``REWRITE=1`` regenerates the reference page of commands.
"""

import os
import runpy
import sys
from pathlib import Path
from typing import Any

import pytest

from bot.basics.vocabulary import Permission
from bot.commands.arguments import ArgumentSlot, ParsedArguments
from bot.commands.catalogue import (
    find_command_spec,
    format_canonical_command,
    get_command_spec,
    list_command_specs,
)
from bot.commands.command import Help
from bot.commands.command_spec import CommandSpec
from bot.commands.parser import parse_commands, parse_terminal_line
from bot.features.plans.drafts.commands import Docs
from bot.features.plans.drafts.handlers import AUTO_UPDATE_PERMISSION
from bot.text.relations import build_grammar_settings, strip_accents
from tests.commands.commands_page import render_commands_page

PAGE = Path(__file__).parents[2] / "docs/reference/commands.md"
GRAMMAR = build_grammar_settings(aliases=("FLUENCE", "WAZAA"))

# Said twice on purpose, here and in the row, so that no right slips. Those of a new feature stand in its conversations.
RIGHTS = {
    **dict.fromkeys(("link", "unlink", "confirm", "track", "untrack", "docs", "research", "split"), Permission.TRIAGE),
    **dict.fromkeys(("claim", "release", "done", "stop", "repair", "approve-text", "session"), Permission.TRIAGE),
    **dict.fromkeys(("approve", "reject", "drop", "waive", "unwaive", "merge"), Permission.WRITE),
    **dict.fromkeys(("mute", "unmute", "adopt", "digest"), Permission.MAINTAIN),
    "doctor": Permission.MAINTAIN,  # it only answers, but how ecos is set up is not for everybody
}


def test_commands_with_side_effects_need_more_than_read_permission_except_agent() -> None:
    rights = {row.name: row.permission for row in list_command_specs()}

    assert rights | RIGHTS == rights
    assert [row.name for row in list_command_specs() if row.acting and Permission.READ.is_at_least(row.permission)] == [
        "agent"
    ], "it passes on no more than the own rights"


@pytest.mark.parametrize("row", list_command_specs(), ids=lambda spec: spec.name)
def test_catalogue_examples_parse_the_same_in_comments_cli_and_canonical_form(row: CommandSpec[Any]) -> None:
    for example in (*row.examples, *row.natural):
        lines = parse_commands(example, GRAMMAR)
        assert parse_terminal_line(example.split()[1:], GRAMMAR) == tuple(placed.command for placed in lines)
        for placed in lines:
            assert get_command_spec(placed.command) is row  # type: ignore[arg-type]
            assert parse_commands(f"/ecos {format_canonical_command(placed.command)}", GRAMMAR)[0].key == placed.key  # type: ignore[arg-type]


def test_exactly_eight_commands_are_marked_common_for_the_short_help() -> None:
    assert sum(row.common for row in list_command_specs()) == 8


def test_command_names_and_aliases_are_unique() -> None:
    names = [name for row in list_command_specs() for name in (row.name, *row.aliases, *row.french_names)]

    assert len({*map(strip_accents, names)}) == len(names)


def test_command_lookup_ignores_case_but_rejects_unicode_lookalikes() -> None:
    assert find_command_spec("HELP") is get_command_spec(Help())
    assert find_command_spec("lin\u212a") is None


def test_help_names_options_needing_a_higher_permission_than_their_command() -> None:
    docs = get_command_spec(Docs())

    assert not docs.permission.is_at_least(AUTO_UPDATE_PERMISSION)
    assert (
        docs.render_permission_note()
        == f"`--auto-update`, `--tick` and `--stop` need {AUTO_UPDATE_PERMISSION.name.lower()} access"
    )


def test_every_argument_slot_is_used_by_some_command() -> None:
    assert {slot for row in list_command_specs() for slot in row.slots} == set(ArgumentSlot)
    assert ParsedArguments().get_filled_slots() == frozenset()


def test_generated_commands_reference_page_is_up_to_date(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delitem(sys.modules, "tests.commands.commands_page")
    runpy.run_module("tests.commands.commands_page", run_name="__main__")
    if os.environ.get("REWRITE"):
        PAGE.write_text(render_commands_page(), "utf-8")

    assert PAGE.read_text("utf-8") == render_commands_page() == capsys.readouterr().out
