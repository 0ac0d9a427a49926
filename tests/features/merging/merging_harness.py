"""Starts a request to merge that waits for checks, and changes the base branch of a pull request."""

from bot.lab.sandbox import acts
from tests.features.merging.desk import MergeHarness
from tests.replica.harness import parse_issue_name


def start_waiting(**options):
    """Return a desk whose request waits for the checks of all three."""
    desk = MergeHarness(**options)
    desk.start_checks()
    desk.merge()
    return desk


def retarget(desk, pull):
    ref = parse_issue_name(pull)
    desk.act(acts.OpenPull("anna", ref.repo, "Side", "", None, {"s": "1"}, head="side"))
    desk.do(acts.EditIssue, pull, base="side")
