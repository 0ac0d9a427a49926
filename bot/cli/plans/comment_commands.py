"""Makes the commands of comments available on the terminal, one for each row of the catalogue.

Commands that act are sent to the running bot. Those that only answer read the ledger, so they work without it.
"""

import re
from collections.abc import Callable, Container, Mapping, Sequence
from dataclasses import replace
from typing import Any

import click

from bot.cli.client.checkout import NUMBER, complete_item
from bot.cli.client.ledger import app_of, opened_or_empty
from bot.cli.index import FIRST_STEPS, LOST_ITEM
from bot.cli.operations import exit_code
from bot.cli.output.formatting import show
from bot.cli.plans.drafting import Reply, docs, send, show_reply
from bot.cli.plans.review import show_review
from bot.cli.terminal import json_option, pass_environment
from bot.commands.arguments import DURATION_PATTERN, SLOTS_BY_KEYWORD, ArgumentSlot
from bot.commands.catalogue import list_command_specs
from bot.commands.command import Mistake
from bot.commands.parser import parse_terminal_command
from bot.commands.row import CommandPlace, CommandSpec
from bot.errors import UserMistake
from bot.features.checks.plan import PlanShown
from bot.features.checks.review import describe_review
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.command_answer import Speaker
from bot.orchestrator.inputs.quoted_input import (
    TERMINAL_LINE_ID,
    add_terminal_line,
    build_mistake_message,
)
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.rules.command_table import execute_command
from bot.orchestrator.say import replies
from bot.record.link import Provenance
from bot.record.message import Message, MistakeNoted
from bot.record.observed import Observed
from bot.system.clock import wall_clock
from bot.system.terminal import get_program_name, shell_join
from bot.vocabulary import Permission, UserId

_ITEMS = {ArgumentSlot.TARGET, ArgumentSlot.SOURCE, ArgumentSlot.ISSUE}
_ITEM_AND_STOP = re.compile(r"([#/][0-9]+)[.,;:!?]+$")
"""The end of an item, and what a sentence has behind it."""
_HERE = "WAZAA"
_PLACES = {ArgumentSlot.SOURCE: "from", ArgumentSlot.ISSUE: "--issue"}
"""The arguments that name an item in place of the thread's."""
_PLACEHOLDER = re.compile(r"<([^>]+)>")


def catalogue_command(name: str) -> click.Command | None:
    """The click command for the row with this name, if there is one."""
    for row in list_command_specs():
        if row.name == name:
            return _command(row) if CommandPlace.TERMINAL in row.places else _elsewhere(row)
    return None


def _elsewhere(row: CommandSpec[Any]) -> click.Command:
    """Says where a command belongs that means the thread it is written in."""
    where = f"`{row.name}` is for comments: write {row.examples[0]} in the issue or pull request that it is about"

    def refuse(words: Sequence[str]) -> None:
        raise UserMistake(where)

    words = click.Argument(["words"], nargs=-1, type=click.UNPROCESSED)
    return click.Command(
        row.name, callback=refuse, params=[words], help=f"{row.render_help()}\n\n{where}."
    )


def _command(row: CommandSpec[Any]) -> click.Command:
    def run(environment: Mapping[str, str], words: Sequence[str]) -> int:
        has_items = bool(_ITEMS & {*row.slots})
        words = _complete_items(environment, words, len(_ITEMS & {*row.slots}))
        line = (
            row.name,
            *(_ITEM_AND_STOP.sub(r"\1", word) if has_items else word for word in words),
        )
        act = docs if row.name in ("docs", "split") else send
        execute = act if row.acting else _answer
        code = exit_code(execute(environment, line), _show_answer)
        if code and has_items and not any("#" in word or "/" in word for word in words):
            click.echo(LOST_ITEM, err=True)
        return code

    usage = _PLACEHOLDER.sub(lambda found: found[1].upper(), row.usage.removeprefix("/ecos "))
    lines = (
        *(_typed(one, ()) for one in row.natural if one.split()[1] == row.name),
        *(_typed(one, row.slots) for one in row.examples),
    )
    examples = "\n".join(f"  {line}" for line in dict.fromkeys(lines))
    command = click.Command(
        row.name,
        callback=pass_environment(run),
        params=[click.Argument(["words"], nargs=-1, type=click.UNPROCESSED)],
        help=f"{row.render_help()}\n\n\b\n{get_program_name()} {usage}",
        epilog=f"\b\nExamples:\n{examples}",
        options_metavar="",
        context_settings={"ignore_unknown_options": True},
    )
    return json_option()(_accept_files(command, run) if row.name == "split" else command)


def _accept_files(
    command: click.Command, split_item: Callable[[Mapping[str, str], Sequence[str]], int]
) -> click.Command:
    """Let ``ecos split`` take a plan file in place of an item."""
    from bot.cli.plans import split_file  # noqa: PLC0415 no other command needs them
    from bot.cli.plans.file_argument import names_file  # noqa: PLC0415

    def run(
        environment: Mapping[str, str], words: Sequence[str], repository: str | None, yes: bool
    ) -> int:
        if words and names_file(words[0]):
            reply = split_file.split_file(environment, words, repository, yes=yes)
            return exit_code(reply, show_reply)
        if repository is not None:
            raise UserMistake("Nothing was written: --repository needs a file that exists")
        return split_item(environment, words)

    command.callback = pass_environment(run)
    command.params += split_file.OPTIONS
    command.help = f"{command.help}\n\n{split_file.HELP}"
    return command


def _complete_items(environment: Mapping[str, str], words: Sequence[str], most: int) -> list[str]:
    """Put the checkout's repository before the bare numbers among the first ``most`` items.

    A number after an alias or an option such as ``for``, before a unit, or in the text after the items, is no item.
    """
    completed = [*words]
    if not (most and any(map(NUMBER.fullmatch, words))):
        return completed
    with opened_or_empty(environment) as found:
        aliases = name_lookup.get_thread_grammar(found.state, app_of(found.state), None).aliases
    items = 0
    for place, word in enumerate(words):
        before = words[place - 1].lstrip("-").casefold() if place else ""
        is_value = before in SLOTS_BY_KEYWORD and SLOTS_BY_KEYWORD[before] not in _ITEMS
        is_duration = DURATION_PATTERN.fullmatch(" ".join(words[place : place + 2]))
        is_named_later = most == 1 and "--issue" in words[place:]
        if items == most or is_value or is_duration or is_named_later:
            continue
        if before not in aliases:
            completed[place] = complete_item(word, environment)
        items += bool(NUMBER.fullmatch(word)) or "#" in word or "/" in word
    return completed


def _typed(example: str, slots: Container[ArgumentSlot]) -> str:
    """An example of a comment as it is written on a terminal: there is no thread, and shells read ``#`` and ``*``."""
    words = [f"{_HERE}{word}" if word[0] == "#" else word for word in example.split()[1:]]
    for slot, place in _PLACES.items():
        if slot in slots and place not in words:
            words += [place, f"{_HERE}#29"]
    return shell_join((get_program_name(), *words))


def _show_answer(reply: Reply) -> None:
    show_reply(reply)
    if "review" in reply:
        show_review(reply["review"])


def _answer(environment: Mapping[str, str], words: Sequence[str]) -> Reply:
    with opened_or_empty(environment) as found:
        app = app_of(found.state)
        meant = parse_terminal_command(
            words, name_lookup.get_thread_grammar(found.state, app, None)
        )
        message: Message | None
        if isinstance(meant, Mistake):
            message = build_mistake_message(meant, TERMINAL_LINE_ID)
        else:
            observed = Observed(wall_clock(), app)
            situation = Situation("terminal", observed, found.state)
            by = Provenance(UserId(0), "operator", Permission.ADMIN)
            speaker = Speaker(by, observed.at, TERMINAL_LINE_ID)
            message = execute_command(meant, speaker, situation).message
        assert message is not None, "what only answers says something"
        audience = replace(found.audience(), words=add_terminal_line(words, found.history.text))
        reply: Reply = {
            "ok": not message.failed,
            "message": replies.render_reply((message,), audience),
        }
        if isinstance(message, MistakeNoted):
            reply["reason"] = message.kind.value
        if isinstance(message, PlanShown):
            reply["review"] = describe_review(message.item, audience, audience.language)
        if not found.state.applied:
            show(f"ecos has no data here: {FIRST_STEPS}.", err=True)
        return reply
