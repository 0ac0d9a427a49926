"""Tests a pull request as for its merge, before anybody asks for that."""

from bot.runner.jobs.kinds.merge_test import run_job

__all__ = ["run_job"]
