"""Tests the merge of a pull request before anybody has asked for it, since that test includes the
test install of its pins.
"""

from bot.runner.jobs.kinds.merge_test import run_job

__all__ = ["run_job"]
