"""Reports a runner's check of the base branch to the bot."""

from bot.runner_api import runs
from tests.features.agents.runs.run_harness import PROFILE


def report_base(harness, failure):
    """Report the runner's check of the base branch: the name of a failure, or None if it passed."""
    return harness.ask(runs.BaseReport(PROFILE, "laptop", "gerivdb/WAZAA", failure))
