"""Lets an agent answer the tasks of a crew for a draft. That is a planning without checkouts and local files."""

from bot.runner.jobs.kinds.planning import run_job

__all__ = ["run_job"]
