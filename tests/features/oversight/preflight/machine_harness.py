"""Plays a runner that does the jobs of a preflight on its own machine."""

from bot.record.clients import ApiTokenGrant
from bot.record.plain import to_plain
from bot.runner_api.jobs import OfferedProfile, ReportJob, TakeJob
from tests.runner_calls import EVERYBODY

GRANTED = ApiTokenGrant("ada", agent=True, takes_all_jobs=True)


def take_job(harness, grant=GRANTED):
    """Ask for a job as a runner does whose profile is called kilo on its own machine."""
    profile = OfferedProfile(name="kilo", works_for=EVERYBODY, kinds=("preflight", "base_test", "command_search"))
    return harness.run(harness.request(grant, TakeJob(runner="far", profiles=(profile,)))).job


def do_job(harness, result):
    report = ReportJob(lease=take_job(harness).lease, result=to_plain(result), is_last=True)
    assert harness.run(harness.request(GRANTED, report)).is_recorded
