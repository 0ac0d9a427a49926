"""Finds where a template chooses its words by a value, and follows a value through those choices.

A *switch* is a chain of ``if`` and ``elif``, a conditional expression, or a look-up in a table, that compares one
value with words such as ``"merged"``. A single ``if`` without an ``else`` only asks a question, and is no switch.
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from jinja2 import Environment, nodes

import bot
from bot.basics.vocabulary import Language

BOT = Path(bot.__file__).parent
PAGES = BOT / "dashboard/templates"
UNKNOWN_VALUE = "a value that no template knows"
_PARSER = Environment(autoescape=True, trim_blocks=True, lstrip_blocks=True, extensions=["jinja2.ext.i18n"])
_TRANSLATING_FUNCTIONS = ("_", "gettext", "ngettext")


@dataclass(frozen=True)
class Switch:
    """All that one macro chooses by one value."""

    subject: str
    """The value as the template writes it, such as ``run.state``."""
    body: tuple[nodes.Node, ...]
    """The statements of the macro, or those of a page outside its macros."""
    tables: Mapping[str, nodes.Dict]
    """The tables that the template has given a name."""

    def list_cases(self) -> set[object]:
        """Return the values that the macro names."""
        cases: set[object] = set()
        for node in _descend(*self.body):
            if (comparison := _read_comparison(node)) and comparison.subject == self.subject:
                cases |= comparison.values
            if (lookup := _read_lookup(node, self.tables)) and lookup.subject == self.subject:
                cases |= lookup.list_keys()
        return cases

    def can_fail(self, value: str) -> bool:
        """Return whether the macro fails for ``value``, with any values of its other arguments."""
        return any(self._can_fail_in(node, value) for node in self.body)

    def _can_fail_in(self, node: nodes.Node, value: str) -> bool:
        if _is_call_of(node, "unknown_case"):
            return _name_subject(node.args[0]) == self.subject
        lookup = _read_lookup(node, self.tables)
        if lookup and lookup.subject == self.subject and not lookup.has_default and value not in lookup.list_keys():
            return True
        is_chain = isinstance(node, nodes.If | nodes.CondExpr)
        children = self._follow_chain(node, value) if is_chain else node.iter_child_nodes()
        return any(self._can_fail_in(child, value) for child in children)

    def _follow_chain(self, chain: nodes.Node, value: str) -> Iterator[nodes.Node]:
        """Yield the contents of each branch that ``value`` can reach."""
        branches, otherwise = _split_chain(chain)
        for test, contents in branches:
            holds = self._evaluate(test, value)
            if holds is not False:
                yield from contents
            if holds:
                return
        yield from otherwise

    def _evaluate(self, test: nodes.Node, value: str) -> bool | None:
        """Return whether ``test`` holds for ``value``, or None if that depends on something else."""
        if _name_subject(test) == self.subject:
            return bool(value)
        if (comparison := _read_comparison(test)) and comparison.subject == self.subject:
            return (value in comparison.values) != comparison.is_negated
        if isinstance(test, nodes.Not):
            holds = self._evaluate(test.node, value)
            return None if holds is None else not holds
        if isinstance(test, nodes.And | nodes.Or):
            decisive = isinstance(test, nodes.Or)
            sides = {self._evaluate(test.left, value), self._evaluate(test.right, value)}
            if decisive in sides:
                return decisive
            return None if None in sides else not decisive
        return None


@dataclass(frozen=True)
class _Comparison:
    """A test such as ``stage == "merged"`` or ``stage not in ("waiting", "merged")``."""

    subject: str
    values: set[object]
    is_negated: bool


@dataclass(frozen=True)
class _Lookup:
    """An expression such as ``{"met": "Met"}[status]`` or ``WORDS.get(status, "Other")``."""

    subject: str
    table: nodes.Dict
    has_default: bool

    def list_keys(self) -> set[object]:
        return {pair.key.as_const() for pair in self.table.items}


@cache
def find_all_switches(language: Language) -> dict[str, Switch]:
    """Return the switches of all templates, by names such as ``work:reason:why``: place, macro and value.

    The place is the folder of a text below ``bot/``, or the file of a page.
    """
    places = {file.parent.relative_to(BOT).as_posix(): file for file in BOT.rglob(f"texts.{language.value}.md")}
    places |= {file.relative_to(PAGES).as_posix(): file for file in PAGES.rglob("*.html")}
    return {
        f"{place}:{name}": switch
        for place, file in places.items()
        for name, switch in _find_switches_of_file(file).items()
    }


@cache
def _find_switches_of_file(file: Path) -> dict[str, Switch]:
    return find_switches(file.read_text("utf-8"), is_page=file.suffix == ".html")


def find_switches(source: str, *, is_page: bool = False) -> dict[str, Switch]:
    """Return the switches of a template, by macro and value. On a page, only those count that choose words."""
    template = _PARSER.parse(source)
    assignments = template.find_all(nodes.Assign)
    tables = {_name_subject(found.target): found.node for found in assignments if isinstance(found.node, nodes.Dict)}
    bodies = {macro.name: tuple(macro.body) for macro in template.find_all(nodes.Macro)}
    bodies[""] = tuple(node for node in template.body if not isinstance(node, nodes.Macro))
    return {
        f"{macro}:{subject}": Switch(subject, body, tables)
        for macro, body in bodies.items()
        for node in _descend(*body)
        for subject in _list_subjects(node, tables, is_page=is_page)
        if subject
    }


def _list_subjects(node: nodes.Node, tables: Mapping[str, nodes.Dict], *, is_page: bool) -> Iterator[str]:
    """Yield the values on which ``node`` itself switches."""
    if (lookup := _read_lookup(node, tables)) and (not is_page or _has_translation(lookup.table)):
        yield lookup.subject
    if not isinstance(node, nodes.If | nodes.CondExpr):
        return
    branches, otherwise = _split_chain(node)
    if is_page and not _has_translation(node):
        return
    compared = [_list_compared_subjects(test) for test, _ in branches]
    counts = Counter(subject for subjects in compared for subject in subjects)
    # A branch such as `elif outcome` takes all values that are left.
    counts.update(subject for test, _ in branches[1:] if (subject := _name_subject(test)) in counts)
    yield from (subject for subject, count in counts.items() if count > 1)
    is_else_empty = all(isinstance(part, nodes.Const) and not part.value for part in otherwise)
    if not is_else_empty:
        yield from compared[-1]


def _list_compared_subjects(test: nodes.Node) -> set[str]:
    """Return the values that ``test`` compares with a word. A number or a path that is written as a string is none."""
    comparisons = filter(None, map(_read_comparison, _descend(test)))
    return {found.subject for found in comparisons if any(re.match("[a-z]", str(value)) for value in found.values)}


def _split_chain(chain: nodes.Node) -> tuple[list[tuple[nodes.Node, list[nodes.Node]]], list[nodes.Node]]:
    """Return the test and the contents of each branch, and the contents of the ``else``."""
    if isinstance(chain, nodes.CondExpr):
        return [(chain.test, [chain.expr1])], [chain.expr2] if chain.expr2 else []
    return [(branch.test, branch.body) for branch in (chain, *chain.elif_)], chain.else_


def _read_comparison(node: nodes.Node) -> _Comparison | None:
    if not isinstance(node, nodes.Compare):
        return None
    operand = node.ops[0]
    items = operand.expr.items if isinstance(operand.expr, nodes.Tuple | nodes.List) else [operand.expr]
    values = {item.value for item in items if isinstance(item, nodes.Const) and isinstance(item.value, str)}
    return _Comparison(_name_subject(node.expr), values, operand.op in ("ne", "notin")) if values else None


def _read_lookup(node: nodes.Node, tables: Mapping[str, nodes.Dict]) -> _Lookup | None:
    if isinstance(node, nodes.Getitem):
        container, key = node.node, node.arg
    elif isinstance(node, nodes.Call) and isinstance(node.node, nodes.Getattr) and node.node.attr == "get":
        container, key = node.node.node, node.args[0]
    else:
        return None
    table = container if isinstance(container, nodes.Dict) else tables.get(_name_subject(container))
    return _Lookup(_name_subject(key), table, has_default=isinstance(node, nodes.Call)) if table else None


def _name_subject(node: nodes.Node) -> str:
    """Return a variable or its field as ``run.state``, and an empty string for any other expression."""
    if isinstance(node, nodes.Getattr):
        return f"{_name_subject(node.node)}.{node.attr}"
    if isinstance(node, nodes.Getitem) and isinstance(node.arg, nodes.Const):
        return f"{_name_subject(node.node)}.{node.arg.value}"
    return node.name if isinstance(node, nodes.Name) else ""


def _has_translation(node: nodes.Node) -> bool:
    return any(_is_call_of(part, *_TRANSLATING_FUNCTIONS) for part in _descend(node))


def _is_call_of(node: nodes.Node, *functions: str) -> bool:
    return isinstance(node, nodes.Call) and _name_subject(node.node) in functions


def _descend(*roots: nodes.Node) -> Iterator[nodes.Node]:
    for root in roots:
        yield root
        yield from root.find_all(nodes.Node)
