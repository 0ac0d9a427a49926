"""Lists the kinds of jobs that follow from the state, in the order in which they are done."""

from typing import Any

from bot.features.agents.runs.service.jobs.dependent_tests import DependentTestJobs
from bot.features.agents.runs.service.jobs.head_tests import HeadTestJobs
from bot.features.agents.runs.service.jobs.kind import JobKind
from bot.features.agents.runs.service.jobs.merge_tests import MergeTestJobs
from bot.features.agents.runs.service.jobs.pin_test_installs import PinTestInstallJobs
from bot.features.agents.runs.service.jobs.pins import PinJobs
from bot.features.agents.runs.service.jobs.plan_reviews import PlanReviewJobs
from bot.features.agents.runs.service.jobs.reverts import RevertJobs
from bot.features.agents.runs.service.jobs.verdicts import VerdictJobs

JOB_KINDS: tuple[type[JobKind[Any]], ...] = (
    VerdictJobs,
    RevertJobs,
    PinJobs,
    MergeTestJobs,
    DependentTestJobs,
    PinTestInstallJobs,
    PlanReviewJobs,
    HeadTestJobs,
)
