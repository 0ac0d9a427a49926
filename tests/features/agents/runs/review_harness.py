"""Plays the calls with which a runner books the reviews of an issue."""

from bot.runner_api.reviews import BeginReview, ReportReview
from bot.runner_api.runs import ProfileLimits
from tests.features.agents.runs.run_harness import PROFILE


def begin_review(harness, job, **fields):
    defaults = {"name": "first", "reviewer": PROFILE, "limits": ProfileLimits(), "seconds": 60, "dollars": None}
    return harness.ask(BeginReview(PROFILE, job.token, **defaults | fields))


def report_review(harness, job, seconds, dollars=None, *, is_last=True):
    return harness.ask(ReportReview(PROFILE, job.token, "first", seconds, dollars, is_last))


def get_profile_row(harness, name=PROFILE):
    return next(row for row in harness.listing().profiles if row.name == name)
