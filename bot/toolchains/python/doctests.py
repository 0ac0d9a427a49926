"""Puts the earlier doctests back into a module or a document."""

import ast
import doctest
import warnings
from collections import Counter
from collections.abc import Iterator
from itertools import accumulate

_Owner = ast.Module | ast.ClassDef | ast.FunctionDef | ast.AsyncFunctionDef
_DECORATORS_WITHOUT_DOCSTRING = ("overload", ".setter", ".deleter")


def restore_document(earlier: str, new: str) -> str | None:
    """Return the earlier document, or ``None`` if the new one has its examples. Raises ValueError."""
    return None if _keeps_examples(earlier, new) else earlier


def restore_docstrings(earlier: str, new: str) -> str | None:
    """Return the module ``new`` with the earlier docstrings whose examples it changes, or ``None`` without any.

    Raises ValueError if one of them has no place left.
    """
    if "__test__" in earlier + new:
        raise ValueError("The module chooses its doctests itself.")
    new_owners = _map_owners(new)
    source = new.encode()
    line_starts = [0, *accumulate(map(len, source.splitlines(keepends=True)))]
    edits = []
    for key, owner in _map_owners(earlier).items():
        new_owner = new_owners.get(key)
        if _keeps_examples(_get_docstring(owner), _get_docstring(new_owner)):
            continue
        if new_owner is None or not new_owner.body:
            raise ValueError("What the docstring describes is gone.")
        literal = (ast.get_source_segment(earlier, owner.body[0]) or "").encode()
        first = new_owner.body[0]
        start = line_starts[first.lineno - 1] + first.col_offset
        if _get_docstring(new_owner):
            edits.append((start, line_starts[(first.end_lineno or 1) - 1] + (first.end_col_offset or 0), literal))
        else:
            margin = source[start - first.col_offset : start]
            edits.append((start, start, literal + (b"; " if margin.strip() else b"\n" + margin)))
    for start, end, literal in sorted(edits, reverse=True):
        source = source[:start] + literal + source[end:]
    if not edits:
        return None
    restored = source.decode()
    _parse(restored)  # A docstring cannot stand between a decorator and its function.
    return restored


def list_doctests(module: str) -> Iterator[tuple[str, str]]:
    """Yield the name and the examples of each docstring that has any. Raises ValueError."""
    for (name, _), owner in _map_owners(module).items():
        if examples := _list_examples(_get_docstring(owner)):
            yield name.removeprefix("."), "".join(examples)


def _keeps_examples(earlier: str, new: str) -> bool:
    examples = _list_examples(earlier)
    # A new example before an earlier one could redefine what that tries.
    return not examples or _list_examples(new)[: len(examples)] == examples


def _list_examples(text: str) -> list[str]:
    return [example.source + example.want for example in doctest.DocTestParser().get_examples(text)]


def _get_docstring(owner: _Owner | None) -> str:
    return (owner and ast.get_docstring(owner, clean=False)) or ""


def _parse(module: str) -> ast.Module:
    try:
        with warnings.catch_warnings(action="ignore"):
            return ast.parse(module)
    except (SyntaxError, MemoryError) as error:
        raise ValueError(str(error)) from error


def _map_owners(module: str) -> dict[tuple[str, int], _Owner]:
    """Return what can have a doctest, by its name and the number of later definitions of that name."""
    owners = {}
    counts = Counter[str]()
    tree = _parse(module)
    for name, owner in reversed([("", tree), *_list_definitions(tree, "")]):
        owners[name, counts[name]] = owner
        counts[name] += 1
    return owners


def _list_definitions(parent: ast.AST, prefix: str) -> Iterator[tuple[str, _Owner]]:
    for node in ast.iter_child_nodes(parent):
        if isinstance(node, ast.ClassDef):
            yield f"{prefix}.{node.name}", node
            yield from _list_definitions(node, f"{prefix}.{node.name}")
        elif isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
            if not any(ast.unparse(row).endswith(_DECORATORS_WITHOUT_DOCSTRING) for row in node.decorator_list):
                yield f"{prefix}.{node.name}", node
        elif not isinstance(node, ast.expr):
            yield from _list_definitions(node, prefix)
