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

Write a command on a line of its own, in a comment on an issue or pull request. This one stands in WAZAA#31:

```text
/ecos blocked by FLUENCE#20
```

> Linked: WAZAA#31 depends on FLUENCE#20.

`/ecos help`, or `/ecos` alone, lists the commands. Those of the program `ecos` are in
[Commands of the terminal](terminal.md).

| to | write `/ecos` and |
|---|---|
| follow a [plan](../concepts.md#plan-and-master-issue) | [`track`](#track), [`status`](#status), [`ready`](#ready) |
| [link](../concepts.md#link) items | [`link`](#link), [`unlink`](#unlink), [`why`](#why) |
| compare a plan with its work | [`docs --link-theory`](#docs) |
| get a [draft](../concepts.md#draft) of issues, and accept it | [`split`](#split), [`approve`](#approve) |
| steer the agents | [`run`](#run), [`repair`](#repair), [`stop`](#stop) |
| review and merge | [`plan`](#plan), [`merge`](#merge) |
| take something back | [`undo`](#undo), [`revert`](#revert) |

## In a comment

Each command needs one of [GitHub's roles](../concepts.md#who-may-do-what) in the repository, or a higher one.
From the lowest to the highest, the roles are read, triage, write, maintain and admin.

In the commands below, `<item>` is an issue or pull request. Write it as `#12`, `api#12`, `api #12`,
`acme/api#12` or its URL. Square brackets mark what you can leave out. You can write an option without
dashes (`as uses`) or with them (`--as uses`, `--as=uses`).

A command also works in the description of an issue or pull request that you are opening. You can write `@ecos`, with
the name of your App, in place of `/ecos`. The everyday commands have [French names](#french-names). If nothing
happens, see [the usual causes](#if-a-command-gets-no-reply).

## On the terminal

Most of these commands also work [on the terminal](terminal.md), as in `ecos status 'api#12'`. Run them on the
machine where the bot runs; there they need no role on GitHub. Commands that only read ecos's database, the
[database](../concepts.md#data-folder), also work while the bot is stopped. An [agent](agents.md#add-an-agent)
on another machine sets `ECOS_URL` and `ECOS_TOKEN` to reach the bot.

In a git checkout, a bare number names an item of that repository, as in `ecos status 12`. ecos takes the
repository from the remote `upstream`, or from `origin` if there is no `upstream`.

While `ecos demo` runs, [most commands talk to the demo](#while-a-demo-runs), and say so.
"""

_RARE_CASES = """
## Link several items at once

`link`, `unlink` and `confirm` also take a list of up to 50 items, as in `/ecos blocked by #2, #3 and web#7`.
Separate them by commas, spaces, "and" or "et". A list counts like one line for each item: a wrong item gets its own
answer and the others are linked, and an edit runs only the items that it adds. `/ecos undo` takes back all links of
the comment's commands, and `/ecos undo link #3` one of them. To say that one of two items is enough, write "Blocked
by #2 or #3" without `/ecos`.

## If a command gets no reply

ecos ignores a command inside a quote, list, table, heading, folded section or code block. It refuses a line that
contains invisible characters.

When you edit a comment, ecos runs only the command lines that your edit adds or changes. It runs them
with your access, even if somebody else wrote the comment.

ecos replies at most 20 times an hour in one issue or pull request. Beyond that limit, commands that change
something still work, and ecos shows the result only as a reaction to your comment. When you repeat `status`,
`ready` or `why`, ecos folds its earlier reply as outdated.

## While a demo runs

Commands on the terminal talk to a running demo, and say so on standard error. They do not if
`ECOS_DATA_DIR` or `ECOS_URL` is set, or if `.ecos` in the current folder is the data folder of a server. If two
demos run, commands use the newer one. If you have run `ecos scan` since that demo started, the commands that can read
a scan use that instead, and say so.

These commands never use a demo: `up`, `serve`, `executor`, `mcp`, `scan`, `check`, `doctor`, `run` without a
subcommand, `erase`, `backup`, `rebuild`, `leave`, `setup`, `agent setup`, `group init`, `group add` and `group remove`.
"""

_FRENCH_NAMES = """
## French names

These names work in comments, whichever language ecos replies in, and need the same role as the English name. Case does
not matter, and you can leave out the accent. Options stay in English. A line may end in a word such as "merci" or
"please", as in `/ecos statut, merci !`.

`annuler` takes back what ecos did last. To stop an agent, write `/ecos arrête`. To cancel a merge, write
`/ecos merge --cancel`. `ferme` is no command, since `ferme #3` also means "this closes #3".

| command | in French |
|---|---|
"""

_RELATIONS = """
## Relations

A relation says how two items are linked. Its words are a command by themselves: `/ecos blocked by #12` links
this item to #12. That does not hold for words that read as an instruction, such as `close` and `fix`.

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
    tables = _FRENCH_NAMES + _render_french_name_rows() + _RELATIONS + _render_relation_rows()
    return _HEAD + sections + tables + _RARE_CASES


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
