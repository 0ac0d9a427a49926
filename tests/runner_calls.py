"""Plays the calls with which a runner takes one job and reports on it, for tests that run no real runner."""

from contextlib import asynccontextmanager

from bot.record.plain import from_plain, to_plain
from bot.runner_api.consent import WorksFor
from bot.runner_api.drops import RevertJob
from bot.runner_api.jobs import OfferedProfile, ReportJob, TakeJob
from bot.runner_api.merge_tests import MergeTestJob
from bot.runner_api.operations import REPORT_JOB, TAKE_JOB
from bot.runner_api.pins import PinJob
from bot.runner_api.verdicts import VerdictJob

EVERYBODY = WorksFor(
    logins=("anna", "helper[bot]", "marie", "paul", "renobot", "rita", "stranger", "tom"), includes_writers=True
)
"""Names the usual people of the simulated GitHubs, for tests that are not about whom a runner works for."""
_INPUT_TYPES = {"merge_test": MergeTestJob, "pin": PinJob, "revert": RevertJob, "verdicts": VerdictJob}


def build_merge_test_offer(profile, patterns, *, runner="laptop", has_wrapper=True):
    """Build the request with which ``runner`` registers for the tests of merges. It takes no job."""
    offered = OfferedProfile(
        name=profile, works_for=EVERYBODY, kinds=("merge_test",), patterns=patterns, has_wrapper=has_wrapper
    )
    return TakeJob(runner=runner, profiles=(offered,), only=("no subject",))


class VisitingRunner:
    """A runner that connects for one job at a time, and signs off after it. It leaves no registration.

    ``call`` takes an operation and its arguments. ``offer`` has fields of an ``OfferedProfile``. Without a ``name``,
    the runner has the profile whose job it is.
    """

    def __init__(self, call, **offer):
        self._call = call
        self._offer = {"works_for": EVERYBODY, "has_wrapper": True} | offer

    async def list_inputs(self, kind):
        """List the inputs of the jobs of ``kind`` that this runner would get now."""
        inputs = []
        for job in await self._list_waiting(kind):
            async with self._lease(job) as leased:
                if leased:
                    inputs.append(from_plain(_INPUT_TYPES[kind], leased.order.content))
        return inputs

    async def report(self, kind, subject, result):
        """Take the job of ``kind`` for ``subject``, and return whether the bot has recorded ``result``."""
        for job in await self._list_waiting(kind):
            if job.subject.endswith(subject):
                async with self._lease(job) as leased:
                    report = leased and ReportJob(lease=leased.lease, result=to_plain(result))
                    return bool(report) and (await self._call(REPORT_JOB, report)).is_recorded
        return False

    async def _list_waiting(self, kind):
        # The bot tells a token only of the jobs of the profiles that it offers.
        profiles = (OfferedProfile(**self._offer),) if "name" in self._offer else ()
        answer = await self._call(TAKE_JOB, TakeJob(runner="visitor", profiles=profiles, stays=False))
        await self._sign_off()
        return [job for job in answer.waiting if job.kind == kind]

    @asynccontextmanager
    async def _lease(self, job):
        profile = OfferedProfile(**{"name": job.profile, "kinds": (job.kind,)} | self._offer)
        request = TakeJob(runner="visitor", profiles=(profile,), only=(job.subject,), stays=False)
        leased = (await self._call(TAKE_JOB, request)).job
        try:
            yield leased
        finally:
            if leased:
                await self._call(REPORT_JOB, ReportJob(lease=leased.lease, is_last=True))
            await self._sign_off()

    async def _sign_off(self):
        await self._call(TAKE_JOB, TakeJob(runner="visitor", stays=False))
