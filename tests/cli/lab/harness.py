"""Reads the requests and the audit failures of a played story."""

from collections.abc import Iterator

from tests.cli.played import JournalLine, PlayedStory


def iter_requests_with_effect(lines: list[JournalLine], kind: str) -> Iterator[JournalLine]:
    return (line for line in lines if line["type"] == "request" and line["effect"] and line["effect"]["kind"] == kind)


def format_audit_failures(played: PlayedStory) -> str:
    return "\n".join(played.audit().failures)
