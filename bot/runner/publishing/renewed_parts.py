"""Replaces a part of a description that a later commit has outdated, and keeps what a person has written there."""

import re
from enum import StrEnum

from bot.findings.marks import enclose_part, find_unedited_part, render_opening_mark


class RenewedPart(StrEnum):
    """The parts of a description, besides the verdict, that follow the work."""

    SUMMARY = "summary"
    EVIDENCE = "evidence"
    """The tests and the model's review."""


def replace_part(description: str, part: RenewedPart, issue: int, text: str, note_on_edit: str) -> str:
    """Return ``description`` with ``text`` as the ``part`` of ``issue``, unless a person has removed that part.

    One that a person has edited stays below the new one, after ``note_on_edit``, and is never touched again.
    """
    block = enclose_part(part, issue, text)
    if old := find_unedited_part(description, part, issue):
        return description[: old.start()] + block + description[old.end() :]
    if opening := _find_opening(description, part, issue):
        return f"{description[: opening.start()]}{block}\n\n{note_on_edit}{description[opening.end() :]}"
    return description


def insert_above_part(description: str, part: RenewedPart, issue: int, text: str) -> str:
    """Return ``description`` with ``text`` above the ``part`` of ``issue``, if it has that part."""
    opening = _find_opening(description, part, issue)
    return f"{description[: opening.start()]}{text}\n\n{description[opening.start() :]}" if opening else description


def _find_opening(description: str, part: RenewedPart, issue: int) -> re.Match[str] | None:
    return re.search(f"^{re.escape(render_opening_mark(part, issue))}", description, re.MULTILINE)
