"""The commands that ask for and approve a section of findings, and a function that posts them."""

from bot.basics.vocabulary import CommentId
from tests.replica.harness import ReplicaHarness

HERE, AGAIN, APPROVE = "WAZAA#29", "/ecos docs --findings", "/ecos approve"


def say(harness: ReplicaHarness, *comments: str) -> list[CommentId]:
    said = []
    for comment in comments:
        harness.wait(2_000)
        said.append(harness.comment("anna", HERE, comment))
        harness.run_until_idle()
    return said
