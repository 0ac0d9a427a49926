"""Edits and closes issues in a replica harness, so that it publishes events."""

from bot.lab.sandbox import acts
from tests.replica.harness import ReplicaHarness, build_test_policy, parse_issue_name


def close_issue(harness: ReplicaHarness, where: str) -> None:
    harness.act(acts.CloseIssue("anna", parse_issue_name(where).repo, parse_issue_name(where).number))
    harness.run_until_idle()


def make_harness_with_bodies(*texts: tuple[str, str]) -> ReplicaHarness:
    """Return a harness in which each given item has been edited to have the given body, in order."""
    harness = ReplicaHarness(policy=build_test_policy(checks="gate"))
    harness.run_until_idle()
    for where, text in texts:
        harness.edit_body("anna", where, text)
        harness.run_until_idle()
    return harness
