"""Helpers that ``test_findings.py`` shares with other tests."""

from bot.vocabulary import CommentId
from tests.replica.harness import ReplicaHarness

HERE, AGAIN, APPROVE = "WAZAA#29", "/ecos docs --findings", "/ecos approve"


def say(harness: ReplicaHarness, *comments: str) -> list[CommentId]:
    said = []
    for comment in comments:
        harness.wait(2_000)
        said.append(harness.say("anna", HERE, comment))
        harness.run_until_idle()
    return said
