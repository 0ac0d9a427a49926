"""Reads the sessions of nox from the text of its file, which is never run. Conditions are not evaluated."""

import ast
import re
from collections.abc import Iterator, Mapping

from bot.toolchains.project_command import Command
from bot.toolchains.python.environments import UNKNOWN, Environment, add_possible_rewrite

NOX_FILE = "noxfile.py"
_MAX_DEPTH = 4
_MAX_WORDS = 100


def read_nox_sessions(text: str) -> dict[str, Environment]:
    """Return the sessions by their name. A malformed file has none."""
    try:
        module = ast.parse(text.removeprefix("\ufeff"))
    except SyntaxError, ValueError, RecursionError, MemoryError:
        return {}
    functions = {node.name: node for node in module.body if isinstance(node, ast.FunctionDef)}
    constants = dict(pair for node in module.body for pair in _list_assignments(node))
    sessions = {}
    for function in functions.values():
        for decorator in function.decorator_list:
            if _get_name(decorator) == "session":
                keywords = decorator.keywords if isinstance(decorator, ast.Call) else []
                names = [word for item in keywords if item.arg == "name" for word in _list_words(item.value, constants)]
                sessions[names[0] if names else function.name] = _read_session(function, functions, constants)
    return sessions


def _read_session(
    session: ast.FunctionDef, functions: Mapping[str, ast.FunctionDef], constants: Mapping[str, ast.expr]
) -> Environment:
    commands: list[Command] = []
    requirements: list[str] = []
    variables: dict[str, str] = {}
    reached = [session]
    for function in reached:
        nodes = [*ast.walk(function)]
        values = {**constants, **dict(pair for node in nodes for pair in _list_assignments(node))}
        for call in sorted((node for node in nodes if isinstance(node, ast.Call)), key=lambda node: node.lineno):
            name = _get_name(call)
            words = _list_words(ast.List(call.args), values)
            if isinstance(call.func, ast.Name) and name in functions and functions[name] not in reached:
                reached.append(functions[name])
            elif name == "install":
                requirements += words
            elif name == "notify":
                commands.append(("nox", "-s", *words[:1]))
            elif name == "session":
                required = (item.value for item in call.keywords if item.arg == "requires")
                commands += (("nox", "-s", word) for value in required for word in _list_words(value, values))
            elif name in ("run", "run_always", "run_install") and words:
                commands.append(words)
                variables = _read_variables(call, values) | variables
    written = {node.value for function in reached for node in ast.walk(function) if isinstance(node, ast.Constant)}
    return Environment(add_possible_rewrite(commands, written), tuple(requirements), variables=variables)


def _get_name(node: ast.expr) -> str:
    """Return the last name of what ``node`` calls or names, such as ``run`` for ``session.run()``."""
    named = node.func if isinstance(node, ast.Call) else node
    return str(getattr(named, "attr", getattr(named, "id", "")))


def _list_assignments(node: ast.AST) -> Iterator[tuple[str, ast.expr]]:
    if isinstance(node, ast.Assign | ast.AnnAssign) and node.value:
        targets = node.targets if isinstance(node, ast.Assign) else [node.target]
        yield from ((target.id, node.value) for target in targets if isinstance(target, ast.Name))


def _read_variables(call: ast.Call, values: Mapping[str, ast.expr]) -> dict[str, str]:
    given = next((item.value for item in call.keywords if item.arg == "env"), None)
    table = values.get(given.id) if isinstance(given, ast.Name) else given
    pairs = zip(table.keys, table.values, strict=True) if isinstance(table, ast.Dict) else ()
    return {"".join(_list_words(key, values)): "".join(_list_words(value, values)) for key, value in pairs if key}


def _list_words(node: ast.expr, values: Mapping[str, ast.expr], depth: int = 0) -> Command:
    """Return the words that an expression stands for, if nox is started without arguments."""

    def join(*parts: ast.expr, step: int = 0) -> Command:
        words = (word for part in parts[:_MAX_WORDS] for word in _list_words(part, values, depth + step))
        return tuple(words)[:_MAX_WORDS]

    match node:
        case ast.Constant(value=str(text)):
            return (text,)
        case ast.Name() | ast.Attribute() if re.search("posargs", _get_name(node)):
            return ()
        case ast.Name(id=name) if name in values and depth < _MAX_DEPTH:
            return join(values[name], step=1)
        case ast.Starred(value=inner):
            return join(inner)
        case ast.List(elts=items) | ast.Tuple(elts=items):
            return join(*items)
        case ast.BoolOp(op=ast.Or(), values=choices):
            return next(filter(None, map(join, choices)), ())
        case ast.IfExp(test=condition, orelse=other) if not join(condition):
            return join(other)
        case ast.Call(args=[_, *groups]) if _get_name(node) == "dependency_groups":
            return tuple(f"--group={name}" for name in join(*groups))
    return (UNKNOWN,)
