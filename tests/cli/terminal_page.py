"""Generates docs/reference/terminal.md from the commands of the terminal."""

import inspect
import re
from collections.abc import Iterator

import click

from bot.cli.group import ecos
from bot.cli.index import COMMANDS_BY_HEADING, Entry

_HEAD = """\
<!-- Written by `REWRITE=1 pytest tests/cli/test_terminal_page.py`, which otherwise fails when it is stale. -->

# Commands of the terminal

This page describes every command of the program `ecos`, with its options and examples. `ecos help COMMAND`
prints the same text for one command, and `ecos help --all` lists all of them. These take a
[plan](../concepts.md#plan-and-master-issue) to its merge:

```sh
ecos up                                      # runs until Ctrl-C; type the others in a second terminal
ecos split "add dark mode to web and api"    # opens the plan, here api#1, and proposes its issues
ecos approve                                 # files them, and the agents start
ecos brief                                   # says what needs you
ecos plan 'api#1'                            # shows the review
ecos merge 'api#1'
```

An *item* is an issue or a pull request. Write it as `'api#12'`, as `'acme/api#12'` or as its URL. The quotes
keep a shell from taking `#` for the start of a comment. [Concepts](../concepts.md) explains the other terms.

[Commands](commands.md) has the commands that you write in comments on GitHub, and says [which bot a command on
the terminal talks to](commands.md#on-the-terminal). [Scripts](scripts.md) has the exit codes and the JSON.

On a terminal, the output has tables, colour and links, and `NO_COLOR` turns colour off. A pipe gets plain lines.
A command whose usage ends with `[--json]` can print its result as one JSON object.
[`ecos completion`](#ecos-completion) lets your shell complete commands and options.
"""
_USUAL_JSON_OPTION = ("--json", "Print the result as one JSON object.")
_CODE_SPAN = re.compile(r"(`[^`]*`)")
_OPTION_NAME = re.compile(r"(?<![\w-])--[a-z][a-z-]*")
_MANUAL_PATH = re.compile(r"docs/([\w/-]+\.md(?:#[\w-]+)?)")


def render_terminal_page() -> str:
    """Render the documentation of all commands and subcommands as Markdown."""
    blocks = [_HEAD.rstrip(), _render_contents()]
    for heading, entries in COMMANDS_BY_HEADING.items():
        blocks.append(f"## {heading}")
        for entry in entries:
            for context in iter_command_contexts(entry):
                blocks += _render_command(entry, context)
    return "\n\n".join(blocks) + "\n"


def iter_command_contexts(entry: Entry) -> Iterator[click.Context]:
    """Yield the context of the command of ``entry``, and then that of each of its subcommands."""
    root = click.Context(ecos, info_name="ecos", **ecos.context_settings)
    command = ecos.get_command(root, entry.name)
    assert command is not None
    context = click.Context(command, root, entry.name)
    yield context
    if isinstance(command, click.Group):
        for name, subcommand in sorted(command.commands.items()):
            yield click.Context(subcommand, context, name)


def list_examples(entry: Entry, context: click.Context) -> list[str]:
    """Return the examples that the help of the command of ``context`` shows."""
    is_subcommand = context.command_path != f"ecos {entry.name}"
    return entry.list_example_lines(context.info_name if is_subcommand else None)


def _render_contents() -> str:
    rows = ["| group | commands |", "|---|---|"]
    for heading, entries in COMMANDS_BY_HEADING.items():
        links = ", ".join(f"[{entry.name}](#ecos-{entry.name})" for entry in entries)
        rows.append(f"| {heading} | {links} |")
    return "\n".join(rows)


def _render_command(entry: Entry, context: click.Context) -> Iterator[str]:
    command, path = context.command, context.command_path
    yield f"{'#' * (len(path.split()) + 1)} {path}"
    records = (option.get_help_record(context) for option in command.params if isinstance(option, click.Option))
    options = [*filter(None, records)]
    usage = [path, *(piece for piece in command.collect_usage_pieces(context) if piece != "[OPTIONS]")]
    if _USUAL_JSON_OPTION in options:
        options.remove(_USUAL_JSON_OPTION)
        usage.append("[--json]")
    yield f"`{' '.join(usage)}`"
    for paragraph in inspect.cleandoc(command.help or "").split("\n\n"):
        if paragraph.startswith("\b\n"):  # Click's mark for lines that stay as they are.
            yield "```text\n" + paragraph.removeprefix("\b\n") + "\n```"
        else:
            yield _format_prose(paragraph)
    if options:
        yield "\n".join(f"- `{name}`: {_format_prose(meaning)}" for name, meaning in options)
    yield "\n".join(("```sh", *list_examples(entry, context), "```"))


def _format_prose(text: str) -> str:
    """Turn a paragraph of help into one line of Markdown, with options as code and pages as links."""
    parts = _CODE_SPAN.split(" ".join(text.split()))
    return "".join(part if part.startswith("`") else _format_plain_text(part) for part in parts)


def _format_plain_text(text: str) -> str:
    escaped = text.replace("*", "\\*").replace("<", "&lt;")
    with_options = _OPTION_NAME.sub(r"`\g<0>`", escaped)
    return _MANUAL_PATH.sub(r"[\g<0>](../\1)", with_options)
