"""Builds jobs and runners by hand. As they come, ``ada`` may take the job, which is hers, and ``bob`` may not."""

from bot.orchestrator.jobs.job import Job, Taker
from tests.state.harness import API, PULL, WEB


def build_job(**fields):
    usual = {
        "kind": "pin",
        "subject": "acme/api#9",
        "item": PULL,
        "owners": ("ada",),
        "repos": frozenset([API, WEB]),
        "own_repos": frozenset([API]),
    }
    return Job(**usual | fields)


def build_taker(agent="ada", **fields):
    """Return a runner with a token. The operator's runner may take all jobs."""
    usual = {
        "runner": "laptop",
        "profile": agent,
        "kinds": frozenset(["pin", "revert"]),
        "works": frozenset([API, WEB]),
        "takes_all_jobs": fields.get("is_operators", False),
    }
    return Taker(agent=agent, **usual | fields)
