"""Builds terminal commands from operations.

A command's options come from the fields of the operation's arguments, and its ``--json`` output from the
result.
"""

import sys
from collections.abc import Callable, Iterator, Mapping
from inspect import signature
from types import UnionType
from typing import Annotated, Any, Union, get_args, get_origin, get_type_hints

import click

from bot.api.arguments import CommandLineOption, build_failure
from bot.api.operation import Operation
from bot.basics.errors import Outage, UserMistake
from bot.cli.client.remote import call_as_operator
from bot.cli.output.formatting import show_json, wants_json
from bot.cli.terminal import json_option, pass_settings
from bot.config.lenient_text import decode_leniently
from bot.record.plain import from_plain, to_plain

MAX_INPUT_CHARS = 30_000
"""The largest number of characters that is accepted from standard input. It is more than any text may have."""


def build_click_parameters(params: type) -> Iterator[click.Parameter]:
    """Yield a click argument or option for each field of ``params`` that is required or a ``CommandLineOption``."""
    hints = get_type_hints(params, include_extras=True)
    for name, field in signature(params).parameters.items():
        kind, annotations = _unwrap_type_hint(hints[name])
        option = next((annotation for annotation in annotations if isinstance(annotation, CommandLineOption)), None)
        required = field.default is field.empty
        if option is None and not required:
            continue
        option = option or CommandLineOption()
        settings: dict[str, Any] = {"metavar": option.metavar, "type": _choose_click_type(kind, option, annotations)}
        if option.stdin:
            settings["callback"] = lambda _, __, value: value and read_text_argument(value)
        if required or option.positional:
            yield click.Argument([name], required=required, **settings)
        else:
            flag = option.flag or f"--{name.replace('_', '-')}"
            # With is_flag=False, click would make the value optional.
            settings |= {"is_flag": kind is bool or None, "multiple": get_origin(kind) is tuple}
            yield click.Option([flag, name], help=option.help, **settings)


def _unwrap_type_hint(hint: Any) -> tuple[Any, list[object]]:
    """Return the type in ``hint`` without ``| None`` and ``Annotated``, together with its annotations."""
    origin = get_origin(hint)
    if origin not in (Annotated, Union, UnionType):
        return hint, []
    first, *rest = get_args(hint)
    kind, annotations = _unwrap_type_hint(first)
    return kind, annotations + rest if origin is Annotated else annotations


def _choose_click_type(kind: type, option: CommandLineOption, annotations: list[Any]) -> Any:
    if kind is int:
        limits = next((annotation for annotation in annotations if hasattr(annotation, "ge")), None)
        return click.IntRange(limits.ge, limits.le) if limits else int
    return click.Choice(option.choices) if option.choices else None


def read_text_argument(value: str) -> str:
    """Return ``value``, or the text on standard input if it is ``-``. Raises UserMistake if the text is too long."""
    text = decode_leniently(sys.stdin.buffer.read(4 * MAX_INPUT_CHARS + 4)) if value == "-" else value
    if len(text) > MAX_INPUT_CHARS:
        raise UserMistake(f"nothing was done: this text has over {MAX_INPUT_CHARS:,} characters; send a summary")
    return text


def build_operation_arguments[Params](params: type[Params], parsed_values: Mapping[str, Any]) -> Params:
    """Build an instance of ``params`` from the values that click parsed. Raises UsageError."""
    try:
        return from_plain(params, {name: value for name, value in parsed_values.items() if value not in (None, ())})
    except ValueError as error:
        raise click.UsageError(str(error)) from None


def show_and_get_exit_code[ResultMapping: Mapping[str, Any]](
    result: ResultMapping, show_text: Callable[[ResultMapping], None]
) -> int:
    """Print ``result`` as JSON or as text, and return the exit code: 0 if its ``ok`` is true, and 1 otherwise."""
    (show_json if wants_json() else show_text)(result)
    return 0 if result["ok"] else 1


def call_tool_and_show_result[ResultMapping: Mapping[str, Any]](
    request: Callable[[], ResultMapping], show_text: Callable[[ResultMapping], None]
) -> int:
    """Call a tool through ``request``, print its result, and return the exit code.

    With ``--json``, an error is printed as a refusal, as it would be sent over MCP.
    """
    try:
        result = request()
    except (UserMistake, Outage) as error:
        if not wants_json():
            raise
        show_json(build_failure(error))
        return 1
    return show_and_get_exit_code(result, show_text)


def register_operation_subcommand[Params, Result](
    group: click.Group,
    operation: Operation[Params, Result],
    prepare: Callable[[Params], Params] = lambda asked: asked,
    key: str = "message",
) -> Callable[[Callable[[Params, Result], None]], click.Command]:
    """Return a decorator that adds one of the operator's operations to ``group`` as a subcommand.

    The decorated function prints the result, and its docstring is the command's help. ``prepare`` checks or
    changes the arguments. If the result is a text, ``key`` is the field that holds it in the JSON object.
    """
    json_kind = "array" if get_origin(operation.result) is list else "object"

    def add_command(show_text: Callable[[Params, Result], None]) -> click.Command:
        def run_operation(environment: Mapping[str, str], /, **parsed_values: Any) -> None:
            operation_arguments = prepare(build_operation_arguments(operation.params, parsed_values))
            result = call_as_operator(environment, operation, operation_arguments)
            if wants_json():
                show_json({key: result} if isinstance(result, str) else to_plain(result))
            else:
                show_text(operation_arguments, result)

        name = operation.name.rpartition(".")[2]
        params = [*build_click_parameters(operation.params)]
        command = group.command(name, params=params, help=show_text.__doc__)(pass_settings(run_operation))
        return json_option(f"Print the result as one JSON {json_kind}.")(command)

    return add_command
