"""Generates the reference page of commands from the command catalogue.

Run it as ``python -m tests.commands.commands_page > docs/reference/commands.md``.
"""

import sys
from typing import Any

from bot.commands.catalogue import list_command_specs
from bot.commands.command_spec import CommandPlace, CommandSpec
from bot.features.feature_list import register_features
from bot.text.relations import RELATION_WORDS, get_canonical_relation_word

_HEAD = """\
<!-- Written by `python -m tests.commands.commands_page`; a test fails when it is stale. -->

# Commands

This page describes the commands that you write in comments on GitHub, such as `/ecos status`. The commands of the
program `ecos` are in [Commands of the terminal](terminal.md). [Concepts](../concepts.md) explains the terms.

## In a comment

Write a command on a line of its own, in a comment or in the description of an issue or pull request
that you are opening. ecos ignores a command inside a quote, list, table, heading, folded section or
code block, and refuses a line that contains invisible characters. You can write `@ecos`, with the name
of your App, in place of `/ecos`. `/ecos` alone means `/ecos help`.

When you edit a comment, ecos runs only the command lines that your edit adds or changes. It runs them
with your rights, even if somebody else wrote the comment.

ecos replies at most 20 times an hour in one issue or pull request. Beyond that limit, commands that change
something still work, and ecos shows the result only as a reaction to your comment. When you repeat `status`,
`ready` or `why`, ecos folds its earlier reply as outdated.

In the commands below, `<item>` is an issue or pull request. Write it as `#12`, `api#12`, `api #12`,
`acme/api#12` or its URL. Square brackets mark what you can leave out. You can write an option without
dashes (`as uses`) or with them (`--as uses`, `--as=uses`). WAZAA and FLUENCE in the examples are
repositories of the demo.

`link`, `unlink` and `confirm` also take a list of up to 50 items, as in `/ecos blocked by #2, #3 and web#7`.
Separate them by commas, spaces, "and" or "et". A list counts like one line for each item: a wrong item gets its own
answer and the others are linked, and an edit runs only the items that it adds. `/ecos undo` takes back all links of
the comment's commands, and `/ecos undo link #3` one of them. To say that one of two items is enough, write "Blocked
by #2 or #3" without `/ecos`. `/ecos link #2 #3` is refused, since it can mean two things: write
`/ecos link #2 blocks #3` to link them to each other, or `/ecos link #2, #3` to link this item to both.

Each command needs one of GitHub's roles in the repository, or a higher one. From the lowest to the highest,
the roles are read, triage, write, maintain and admin.

A line may end in "please", "thanks", "stp", "svp", "s'il te plaît", "s'il vous plaît" or "merci", as in
`/ecos statut, merci !`. ecos ignores that, except where the command passes your words on, as `repair`, `split`,
`reject`, `waive` and a session's note do. The everyday commands also have [French names](#french-names).

For an unknown word, ecos suggests the nearest command. It suggests one that closes, opens a gate, approves or
merges only for an obvious typo, such as `mrege`. For a word that asks to read, such as `summary`, `résumé` or
`progress`, it names the command that shows this. For a command that only the terminal has, such as `brief`, it says
so.

## On the terminal

Most of these commands also work [on the terminal](terminal.md), as in `ecos status 'api#12'`. Run them on the
machine where the bot runs; there they need no role on GitHub. Commands that only read ecos's database, the
ledger, also work while the bot is stopped. An [agent](agents.md#add-an-agent) on another machine sets `ECOS_URL`
and `ECOS_TOKEN` to reach the bot.

On a terminal, the output has tables, colour and links. Set `NO_COLOR` to turn colour off. A pipe gets plain
lines, and a script should use [`--json`](scripts.md). [`ecos completion`](terminal.md#ecos-completion) lets your
shell complete commands and options.

In a git checkout, a bare number names an item of that repository, as in `ecos status 12`. ecos takes the
repository from the remote `upstream`, or from `origin` if there is no `upstream`.

While `ecos demo` runs, other commands talk to the demo, and say so on standard error. They do not if
`ECOS_DATA_DIR` or `ECOS_URL` is set, or if `.ecos` in the current folder is the data folder of a server. If two
demos run, commands use the newer one. If you have run `ecos scan` since that demo started, `status`, `ready`, `brief`,
`graph`, `plan`, `why` and `context` read the result of the scan instead.

These commands never use a demo: `serve`, `executor`, `mcp`, `scan`, `check`, `doctor`, `run` without a subcommand,
`erase`, `backup`, `rebuild`, `leave`, `setup`, `agent setup`, `group init`, `group add` and `group remove`.
"""

_FRENCH_NAMES = """
## French names

These names work in comments, whichever language ecos replies in, and need the same role as the English name. Case does
not matter, and you can leave out the accent. Options stay in English.

`annuler` takes back what ecos did last. To stop an agent, write `/ecos arrête`. To cancel a merge, write
`/ecos merge --cancel`. `ferme` is no command, since `ferme #3` also means "this closes #3".

| command | in French |
|---|---|
"""

_RELATIONS = """
## Relations

A relation says how two items are linked. Its words are a command by themselves: `/ecos blocked by #12` links
this item to #12. That does not hold for words that read as an order, such as `close` and `fix`.

The same words also state a link without any command. They can stand before a colon (`Depends on: #12, api#3`),
above a list, in a table, or in a sentence about the item itself (`this is blocked by #12`). Case, accents and
hyphens do not matter, and ecos understands other usual wordings in English and French too. Any other mention of
an item has the relation `relates`. [Links](links.md) has all the rules.

| relation | said of this item | said of the other item |
|---|---|---|
"""


def render_commands_page() -> str:
    """Render the documentation of all commands and all relation words as Markdown."""
    sections = "".join(map(_render_command_section, list_command_specs()))
    return _HEAD + sections + _FRENCH_NAMES + _render_french_name_rows() + _RELATIONS + _render_relation_rows()


def _render_french_name_rows() -> str:
    specs = (spec for spec in list_command_specs() if spec.french_names)
    return "".join(f"| [{spec.name}](#{spec.name}) | {', '.join(spec.french_names)} |\n" for spec in specs)


def _render_command_section(row: CommandSpec[Any]) -> str:
    examples = "".join(f"    {example}\n" for example in (*row.examples, *row.natural))
    exception = f" ({row.render_permission_note()})" if row.has_more else ""
    sentences = [f"This command needs the role {row.permission.name.lower()}{exception}."]
    if not row.acting:
        sentences.append("It only answers, and changes nothing.")
    if CommandPlace.TERMINAL in row.places:
        sentences.append(f"It also works [on the terminal](terminal.md#ecos-{row.name}).")
    return f"\n## {row.name}\n\n`{row.usage}`\n\n{row.render_help()}\n\n{' '.join(sentences)}\n\n{examples}"


def _render_relation_rows() -> str:
    words: dict[str, tuple[list[str], list[str]]] = {}
    for relation, inverse, wordings in RELATION_WORDS:
        words.setdefault(get_canonical_relation_word(relation, False), ([], []))[inverse].append(wordings)
    return "".join(
        f"| {relation} | {', '.join(direct)} | {', '.join(inverse)} |\n"
        for relation, (direct, inverse) in words.items()
    )


if __name__ == "__main__":
    register_features()
    sys.stdout.write(render_commands_page())
