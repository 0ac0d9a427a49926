"""Generates the reference page of commands from the command catalogue.

Run it as ``python -m tests.commands.commands_page > docs/reference/commands.md``.
"""

import sys
from typing import Any

from bot.commands.catalogue import list_command_specs
from bot.commands.command_spec import CommandPlace, CommandSpec
from bot.feature_list import register_features
from bot.text.relations import RELATION_WORDS, get_canonical_relation_word

_HEAD = """\
<!-- Written by `python -m tests.commands.commands_page`; a test fails when it is stale. -->

# Commands

This page lists the commands for comments, such as `/ecos status`. Most also work on the terminal, as in
`ecos status 'api#12'`. `ecos --help` lists all commands of the terminal, and `ecos help serve` explains one.

## In a comment

Write a command as a line of its own in a comment, or in the body of an issue or pull request when
you open it. A line in a quote, list, table, heading, folded section or code block is not a command.
`@ecos …` (with the App's own name) works like `/ecos …`, and `/ecos` alone like `/ecos help`. Editing
a comment runs only the command lines that the edit adds or changes, with the rights of whoever edits.
A line with invisible characters is refused. A thread gets 20 replies an hour; past them, commands that
change something still work, and their reactions show it. When `status`, `ready` or `why` is repeated,
the earlier reply is folded as outdated.

An `<item>` is an issue or pull request: `#12`, `api#12`, `api #12`, `acme/api#12` or its URL. WAZAA and
FLUENCE in the examples are repositories of the demo. Options may be written bare (`as uses`) or with
dashes (`--as uses`, `--as=uses`).

## On the terminal

Commands run on the machine of `ecos serve`, and need no rights on GitHub. Those that only read the
ledger also work while it is stopped. [Agents](../agents.md#add-an-agent) on other machines set
`ECOS_URL` and `ECOS_TOKEN`.

On a terminal, output has tables, colour and links; `NO_COLOR` turns colour off. A pipe gets plain lines,
and scripts should use [`--json`](scripts.md). For shell completion, add
`eval "$(ecos completion bash)"` to `~/.bashrc`;
`ecos help completion` has the lines for zsh, fish and PowerShell.

In a git checkout, `12` means that issue of its remote `upstream`, or else `origin`: `ecos status 12`.

While `ecos demo` runs, commands use it and say so on standard error, unless `ECOS_DATA_DIR` or `ECOS_URL`
is set, or `.ecos` is a server's folder. Of two demos they use the newer. After a scan that is newer
still, `status`, `ready`, `brief`, `graph`, `plan`, `why` and `context` read the scan.
These never use a demo: `serve`, `executor`, `mcp`, `scan`, `check`, `doctor`, `run` without a subcommand, `erase`,
`backup`, `rebuild`, `leave`, `setup`, `agent setup`, and `group init`, `add` and `remove`.
"""

_RELATIONS = """
## Relations

A relation is a command by itself (`/ecos blocked by #12`), unless it reads as an order, as `close` and `fix` do.
The same words state a link without a command: as a label (`Depends on: #12, ALIAS#3`), over a list or in a
table, or said of the item itself in a sentence (`this is blocked by #12`). Case, accents and hyphens do not
matter, and other usual wordings in English and French are understood. Other mentions *relate*.
[Links](../links.md) has the rules.

| relation | said of this item | said of the other item |
|---|---|---|
"""


def render_commands_page() -> str:
    """Render the documentation of all commands and all relation words as Markdown."""
    return (
        _HEAD
        + "".join(map(_render_command_section, list_command_specs()))
        + _RELATIONS
        + _render_relation_rows()
    )


def _render_command_section(row: CommandSpec[Any]) -> str:
    examples = "".join(f"    {example}\n" for example in (*row.examples, *row.natural))
    places = " and ".join(place.value for place in CommandPlace if place in row.places)
    more = f"{row.render_permission_note()}; " if row.has_more else ""
    return (
        f"\n## {row.name}\n\n`{row.usage}`\n\n{row.render_help()}\n\n"
        f"Needs {row.permission.name.lower()}; {more}{'acts' if row.acting else 'only answers'}; "
        f"in {places}.\n\n{examples}"
    )


def _render_relation_rows() -> str:
    words: dict[str, tuple[list[str], list[str]]] = {}
    for relation, inverse, wordings in RELATION_WORDS:
        words.setdefault(get_canonical_relation_word(relation, False), ([], []))[inverse].append(
            wordings
        )
    return "".join(
        f"| {relation} | {', '.join(direct)} | {', '.join(inverse)} |\n"
        for relation, (direct, inverse) in words.items()
    )


if __name__ == "__main__":
    register_features()
    sys.stdout.write(render_commands_page())
