"""Says which runners may plan."""

from bot.orchestrator.jobs.job import Job
from bot.record.readings import PLANNING_KIND


def build_planning_job(profile: str) -> Job:
    """Return what all jobs of the planner ``profile`` have in common."""
    return Job(kind=PLANNING_KIND, subject="", owners=(profile,), needs_grant=True, is_personal=True)
