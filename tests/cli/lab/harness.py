"""Helpers that ``test_auditor.py`` shares with other tests."""

from collections.abc import Iterator

from tests.cli.played import JournalLine, PlayedStory


def iter_requests_with_effect(lines: list[JournalLine], kind: str) -> Iterator[JournalLine]:
    return (
        line
        for line in lines
        if line["type"] == "request" and line["effect"] and line["effect"]["kind"] == kind
    )


def format_audit_failures(played: PlayedStory) -> str:
    return "\n".join(played.audit().failures)
