"""Hides the Markdown pages that a plan quotes in a fence as short as the fences inside them."""

from collections.abc import Sequence

from bot.text.lazy_pattern import compile_lazily
from bot.text.units.names import SectionKind, read_section_name

_FENCE = compile_lazily(r"\s*(`{3,}|~{3,}) ?([^`]*)")
_UNIT_KINDS = (SectionKind.PHASE, SectionKind.TASK, SectionKind.STORY)


def blank_quoted_pages(lines: Sequence[str]) -> list[str]:
    """Return ``lines`` with each such page emptied. CommonMark would end it with its first block of code."""
    result = [*lines]
    outer_fence = ""
    start = depth = 0
    is_page = has_code = False
    for index, line in enumerate(lines):
        if match := _FENCE.fullmatch(line.rstrip()):
            fence, language = match.groups()
            if not depth:
                outer_fence, start, depth = fence, index, 1
                is_page, has_code = language in ("markdown", "md"), False
            elif language and is_page and fence == outer_fence:
                depth, has_code = depth + 1, True
            elif not language and fence.startswith(outer_fence):
                depth -= 1
                if has_code and not depth:
                    result[start : index + 1] = [""] * (index + 1 - start)
        elif has_code and _is_heading_of_unit(line):
            depth = 0  # The page may never be closed, and must not hide the next task.
    return result


def _is_heading_of_unit(line: str) -> bool:
    name = read_section_name(line.lstrip("# ")) if line.startswith(("#", "**")) else None
    return name is not None and name.kind in _UNIT_KINDS
