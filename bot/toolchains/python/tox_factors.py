"""Expands the factors of tox's settings in TOML into environments, and decides the conditions on them."""

import ast
from collections.abc import Iterator, Mapping, Sequence
from itertools import islice, product

from msgspec import field

from bot.basics.record import Record
from bot.toolchains.unchecked import Table, as_list, as_table

MAX_NAMES = 200
MACHINE_FACTORS = ("linux", "darwin", "win32", "cygwin", "x86_64", "amd64", "arm64", "aarch64")
"""The factors that tox adds to each environment on a machine of that kind."""
_MAX_CONDITION_LENGTH = 300


class Variant(Record):
    """One environment, and how it came about."""

    name: str
    template: str = ""
    """The name of the table in ``env_base`` that has generated it."""
    factors_by_label: Mapping[str, str] = field(default_factory=dict)
    """The values of ``{factor:LABEL}``. Each group also has its position as a label."""


def list_variants(settings: Table) -> dict[str, Variant]:
    """Return the environments that the settings name or generate, by their name."""
    variants = {variant.name: variant for variant in islice(_iter_listed(settings), MAX_NAMES)}
    variants |= {name: Variant(name) for name in as_table(settings, "env") if name not in variants}
    variants |= {variant.name: variant for variant in islice(_iter_generated(settings), MAX_NAMES)}
    return dict(islice(variants.items(), MAX_NAMES))


def _iter_listed(settings: Table) -> Iterator[Variant]:
    for item in as_list(settings.get("env_list")):
        if isinstance(item, str):
            yield Variant(item)
        elif table := as_table(item):
            variants = _combine_groups(as_list(table.get("product", [table])))
            yield from (variant for variant in variants if variant.name not in as_list(table.get("exclude")))


def _iter_generated(settings: Table) -> Iterator[Variant]:
    for template, table in as_table(settings, "env_base").items():
        factors = as_list(as_table(table).get("factors"))
        is_one_group = all(isinstance(factor, str) for factor in factors)
        yield from _combine_groups([factors] if is_one_group else factors, template)


def _combine_groups(groups: Sequence[object], template: str = "") -> Iterator[Variant]:
    labels = [next(iter(as_table(group)), "") for group in groups]
    for factors in islice(product(*map(_list_factors, groups)), MAX_NAMES if groups else 0):
        by_position = {str(position): factor for position, factor in enumerate(factors)}
        yield Variant(
            name="-".join((template, *factors) if template else factors),
            template=template,
            factors_by_label=by_position | dict(zip(labels, factors, strict=True)),
        )


def _list_factors(group: object) -> list[str]:
    """Return the factors of a list or a range, which may stand below a label."""
    if len(as_table(group)) == 1:
        (group,) = as_table(group).values()
    table = as_table(group)
    if "prefix" not in table:
        return [factor for factor in as_list(table.get("values", group)) if isinstance(factor, str)]
    # Where an open range ends depends on the version of tox, so only its stated end is sure to exist.
    ends = [end for end in (table.get("start"), table.get("stop")) if isinstance(end, int)]
    numbers = range(min(ends), max(ends) + 1) if ends else range(0)
    return [f"{table['prefix']}{number}" for number in numbers[:MAX_NAMES]]


def decide_condition(condition: str, name: str) -> bool | None:
    """Return whether ``condition`` holds in the environment ``name``, or None if that depends on more than its name."""
    if len(condition) > _MAX_CONDITION_LENGTH:
        return None
    try:
        return bool(_evaluate(ast.parse(condition, mode="eval").body, name))
    except SyntaxError, ValueError:
        return None


def _evaluate(node: ast.expr, name: str) -> str | bool:
    """Return the value of a part of a condition. Raises ValueError if it is unknown."""
    match node:
        case ast.BoolOp(operator, operands):
            values = [_evaluate(operand, name) for operand in operands]
            return all(values) if isinstance(operator, ast.And) else any(values)
        case ast.UnaryOp(ast.Not(), operand):
            return not _evaluate(operand, name)
        case ast.Compare(left, [ast.Eq() | ast.NotEq() as comparison], [right]):
            return (_evaluate(left, name) == _evaluate(right, name)) == isinstance(comparison, ast.Eq)
        case ast.Constant(str(text)):
            return text
        case ast.Name("env_name"):
            return name
        case ast.Attribute(ast.Name("factor"), factor) | ast.Subscript(
            ast.Name("factor"), ast.Constant(str(factor))
        ) if factor not in MACHINE_FACTORS:
            return factor in name.split("-")
        case _:
            raise ValueError("the condition depends on the machine")
