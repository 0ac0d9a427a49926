"""Makes commands from operations: their options from the fields of the arguments, ``--json`` from the result."""

import sys
from collections.abc import Callable, Iterator, Mapping
from inspect import signature
from types import UnionType
from typing import Annotated, Any, TypeVar, Union, get_args, get_origin, get_type_hints

import click

from bot.api.arguments import Option, failure
from bot.api.operation import Operation, Params, Result
from bot.cli.client.remote import as_operator
from bot.cli.output.formatting import show_json, wants_json
from bot.cli.terminal import json_option, pass_settings
from bot.config.plain_text import decode_leniently
from bot.errors import Outage, UserMistake
from bot.record.plain import from_plain, to_plain

Answer = TypeVar("Answer", bound=Mapping[str, Any])

READ = 30_000
"""Characters that are read from standard input; more than any text may have."""


def parameters(params: type) -> Iterator[click.Parameter]:
    hints = get_type_hints(params, include_extras=True)
    for name, field in signature(params).parameters.items():
        kind, notes = _unwrapped(hints[name])
        option = next((note for note in notes if isinstance(note, Option)), None)
        required = field.default is field.empty
        if option is None and not required:
            continue
        option = option or Option()
        settings: dict[str, Any] = {"metavar": option.metavar, "type": _type(kind, option, notes)}
        if option.stdin:
            settings["callback"] = lambda _, __, value: value and read_text(value)
        if required or option.positional:
            yield click.Argument([name], required=required, **settings)
        else:
            flag = option.flag or f"--{name.replace('_', '-')}"
            # With is_flag=False, click would make the value optional.
            settings |= {"is_flag": kind is bool or None, "multiple": get_origin(kind) is tuple}
            yield click.Option([flag, name], help=option.help, **settings)


def _unwrapped(hint: Any) -> tuple[Any, list[object]]:
    """The type without ``| None``, and its annotations."""
    origin = get_origin(hint)
    if origin not in (Annotated, Union, UnionType):
        return hint, []
    first, *rest = get_args(hint)
    kind, notes = _unwrapped(first)
    return kind, notes + rest if origin is Annotated else notes


def _type(kind: type, option: Option, notes: list[Any]) -> Any:
    if kind is int:
        limits = next((note for note in notes if hasattr(note, "ge")), None)
        return click.IntRange(limits.ge, limits.le) if limits else int
    return click.Choice(option.choices) if option.choices else None


def read_text(value: str) -> str:
    """``value``, or standard input for ``-``."""
    text = decode_leniently(sys.stdin.buffer.read(4 * READ + 4)) if value == "-" else value
    if len(text) > READ:
        raise UserMistake(
            f"nothing was done: this text has over {READ:,} characters; send a summary"
        )
    return text


def arguments(params: type[Params], given: Mapping[str, Any]) -> Params:
    """From what click parsed. Raises UsageError."""
    try:
        return from_plain(
            params, {name: one for name, one in given.items() if one not in (None, ())}
        )
    except ValueError as error:
        raise click.UsageError(str(error)) from None


def exit_code(result: Answer, show_text: Callable[[Answer], None]) -> int:
    """Prints ``result``, which has ``ok``."""
    (show_json if wants_json() else show_text)(result)
    return 0 if result["ok"] else 1


def answer(request: Callable[[], Answer], show_text: Callable[[Answer], None]) -> int:
    """As :func:`exit_code`, for a tool: in its JSON an error is a refusal, as over MCP."""
    try:
        result = request()
    except (UserMistake, Outage) as error:
        if not wants_json():
            raise
        show_json(failure(error))
        return 1
    return exit_code(result, show_text)


def subcommand(
    group: click.Group,
    operation: Operation[Params, Result],
    prepare: Callable[[Params], Params] = lambda asked: asked,
    key: str = "message",
) -> Callable[[Callable[[Params, Result], None]], click.Command]:
    """Add an operation of the operator to ``group``. It decorates what prints the result, whose docstring is the help.

    ``prepare`` checks or changes the arguments. ``key``: the field of the JSON object for a result that is a text.
    """
    kind = "array" if get_origin(operation.result) is list else "object"

    def add(show_text: Callable[[Params, Result], None]) -> click.Command:
        def run(environment: Mapping[str, str], /, **given: Any) -> None:
            asked = prepare(arguments(operation.params, given))
            result = as_operator(environment, operation, asked)
            if wants_json():
                show_json({key: result} if isinstance(result, str) else to_plain(result))
            else:
                show_text(asked, result)

        name = operation.name.rpartition(".")[2]
        params = [*parameters(operation.params)]
        command = group.command(name, params=params, help=show_text.__doc__)(pass_settings(run))
        return json_option(f"One JSON {kind}.")(command)

    return add
