"""Plays the calls with which runners take jobs and report on them."""

from copy import replace

from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.jobs.job import Job
from bot.orchestrator.jobs.posted import PostedJob
from bot.runner.jobs.offered_profiles import ALL_KINDS
from bot.runner_api.jobs import OfferedProfile, OfferedReviewer, ReportJob, TakeJob
from bot.runner_api.runs import ProfileLimits
from bot.state.feature_tables.accounts import get_profile_account
from tests.features.agents.claims.harness import build_grant
from tests.features.agents.runs.plan_review_harness import PlanHarness
from tests.features.agents.runs.run_harness import PROFILE
from tests.runner_calls import EVERYBODY

ADA = build_grant("ada")
"""A token without ``--jobs``."""
GRANTED_ADA, GRANTED_BOB, GRANTED_RENO = (
    replace(build_grant(name), takes_all_jobs=True) for name in ("ada", "bob", "reno")
)
"""The tokens of ``ecos agent add --jobs``. ``reno`` works only in the plan's repository."""
REVIEWER = OfferedReviewer("judge", ProfileLimits(dollars=900), has_wrapper=True)


class JobHarness(PlanHarness):
    """A joint run, with runners that speak the protocol for jobs. Without a token, they are the operator's."""

    @property
    def board(self):
        return self.log_calls.ports.job_board

    def get_account(self, profile=PROFILE):
        return get_profile_account(profile, self.state)

    def post(self, *repos, **fields):
        """Post a job with an agent for the plan. It needs the code of the plan's repository, and of ``repos``."""
        plan = self.get_item_id(self.plan)
        needed = {plan.repo, *(self.get_item_id(f"{name}#1").repo for name in repos)}
        usual = {"owners": (PROFILE,), "repos": frozenset(needed), "needs_grant": True}
        job = Job(kind="planning", subject="draft", item=plan, **usual | fields)
        posted = PostedJob(job=job, job_input={"step": 1}, result_type=dict, on_change=lambda: None, uses_agent=True)
        self.board.posted.append(posted)
        return posted

    def ask_for_job(self, grant=OPERATOR_GRANT, *, runner="laptop", held=(), stays=True, **profile):
        usual = {"name": PROFILE, "works_for": EVERYBODY, "kinds": ALL_KINDS, "has_wrapper": True}
        offered_profile = OfferedProfile(**usual | profile)
        return self.run(
            self.request(grant, TakeJob(runner=runner, profiles=(offered_profile,), held=held, stays=stays))
        )

    def take_job(self, grant=OPERATOR_GRANT, **fields):
        return self.ask_for_job(grant, **fields).job

    def report_job(self, job, grant=OPERATOR_GRANT, **fields):
        return self.run(self.request(grant, ReportJob(lease=job.lease, **fields)))
