"""Replaces a part of a description that a later commit has outdated, and keeps what a person has written there."""

import re
from enum import StrEnum

from bot.findings.marks import enclose_part, find_unedited_part, render_opening_mark


class RenewedPart(StrEnum):
    """The parts of a description, besides the verdict, that follow the work."""

    SUMMARY = "summary"
    DECISIONS = "decisions"
    """A description has this part only while there are decisions."""
    EVIDENCE = "evidence"
    """The tests and the model's review."""


def replace_part(description: str, part: RenewedPart, issue: int, text: str, note_on_edit: str) -> str:
    """Return ``description`` with ``text`` as the ``part`` of ``issue``, unless a person has removed that part.

    One that a person has edited stays below the new one, after ``note_on_edit``, and is never touched again.
    An empty ``text`` removes the part.
    """
    block = text and enclose_part(part, issue, text)
    if old := find_unedited_part(description, part, issue):
        rest = description[old.end() :]
        return description[: old.start()] + (block + rest if block else rest.lstrip("\r\n"))
    if opening := _find_opening(description, part, issue):
        heading = f"{block}\n\n{note_on_edit}" if block else note_on_edit
        return description[: opening.start()] + heading + description[opening.end() :]
    return description


def replace_decisions(description: str, issue: int, text: str, note_on_edit: str) -> str:
    """Return ``description`` with ``text`` as the decisions of ``issue``. The first ones go above its tests."""
    if not text or _find_opening(description, RenewedPart.DECISIONS, issue):
        return replace_part(description, RenewedPart.DECISIONS, issue, text, note_on_edit)
    evidence = _find_opening(description, RenewedPart.EVIDENCE, issue)
    if evidence is None:
        return description
    block = enclose_part(RenewedPart.DECISIONS, issue, text)
    return f"{description[: evidence.start()]}{block}\n\n{description[evidence.start() :]}"


def _find_opening(description: str, part: RenewedPart, issue: int) -> re.Match[str] | None:
    return re.search(f"^{re.escape(render_opening_mark(part, issue))}", description, re.MULTILINE)
