"""The reference of the terminal's commands is up to date, and each of its examples parses."""

import os
import re
import shlex

import click
import pytest

from bot.cli.client.ledger import get_app_or_default
from bot.cli.group import ecos
from bot.cli.index import COMMANDS_BY_NAME, COMMENT_COMMANDS_MODULE
from bot.commands.command import CommandMistake
from bot.commands.parser import parse_terminal_command
from bot.orchestrator.inputs import name_lookup
from bot.state.model import State
from tests.cli.terminal_page import iter_command_contexts, list_examples, render_terminal_page
from tests.tidy_harness import ROOT

PAGE = ROOT / "docs/reference/terminal.md"
EXAMPLES = [line for entry in COMMANDS_BY_NAME.values() for line in entry.list_example_lines()]
EXAMPLES += re.findall(r"(?m)^\$ (ecos .*?)(?: +# .*)?$", (ROOT / "README.md").read_text("utf-8"))


def test_generated_terminal_reference_is_up_to_date():
    if os.environ.get("REWRITE"):
        PAGE.write_text(render_terminal_page(), "utf-8")

    assert PAGE.read_text("utf-8") == render_terminal_page(), "If this is meant, run with REWRITE=1."


def test_every_command_has_a_description_an_example_and_help_for_each_option():
    missing = []
    for entry in COMMANDS_BY_NAME.values():
        for context in iter_command_contexts(entry):
            if not (context.command.help and list_examples(entry, context)):
                missing.append(context.command_path)
            missing += [
                f"{context.command_path} {option.opts[0]}"
                for option in context.command.params
                if isinstance(option, click.Option) and not (option.help or option.hidden)
            ]

    assert missing == []


def parse_with_click(command, name, words, parent):
    """Parse ``words`` as a call would, but run nothing. Return the context of the innermost command."""
    if isinstance(command, click.Group) and words and words[0] in command.commands:
        context = click.Context(command, parent, name)
        return parse_with_click(command.commands[words[0]], words[0], words[1:], context)
    return command.make_context(name, words, parent)


@pytest.mark.parametrize("example", EXAMPLES)
def test_example_parses(example, tmp_path, monkeypatch):
    _, name, *words = shlex.split(example)
    monkeypatch.chdir(tmp_path)
    for file in ("ecosystem.yml", "executor.yml", "opened.json", "cards.md"):
        (tmp_path / file).touch()
    root = click.Context(ecos, **ecos.context_settings)

    with parse_with_click(ecos.get_command(root, name), name, words, root) as context:
        assert context.args == []

    names_plan_file = any(word.endswith(".md") for word in words)
    if COMMANDS_BY_NAME[name].module == COMMENT_COMMANDS_MODULE and not names_plan_file:
        grammar = name_lookup.get_thread_grammar(State(), get_app_or_default(State()), None)
        with_owners = [re.sub(r"^(?=\w+#)", "acme/", word) for word in context.params["words"]]
        assert not isinstance(parse_terminal_command([name, *with_owners], grammar), CommandMistake)
