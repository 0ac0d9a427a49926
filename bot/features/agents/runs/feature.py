"""Registers the commands, tables, rules and workers of agent runs with the core."""

from bot.features.agents.runs import (
    commands,
    merge_test_facts,
    pin_facts,
    push_rules,
    requests,
    rules,
    shared_run_rules,
)
from bot.features.agents.runs.bookings import decisions as booking_decisions
from bot.features.agents.runs.jobs import waits
from bot.features.agents.runs.jobs.watcher import JobWatcher
from bot.features.agents.runs.plan_review import rules as plan_review_rules
from bot.features.agents.runs.push_watcher import PushWatcher
from bot.features.agents.runs.turns.request_watcher import RequestWatcher
from bot.features.agents.runs.watcher import LostLeaseWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.job_waits import JOB_WAITS, TOLD_REQUESTS
from bot.state.feature_tables.merge_tests import DEPENDENT_TESTS, MERGE_TEST_REGISTRATIONS, MERGE_TESTS
from bot.state.feature_tables.pending_pushes import PENDING_PUSHES
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS
from bot.state.feature_tables.pull_tests import PULL_TESTS, UNDELIVERED_RESULTS
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS
from bot.state.feature_tables.run_requests import RUN_REQUESTS
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, SHARED_RUNS

FEATURE = Feature(
    commands=(commands.COMMAND_SPEC,),
    command_handlers=(commands.COMMAND_HANDLER,),
    tables=(
        AGENT_RUNS,
        PROFILE_ACCOUNTS,
        RUN_REQUESTS,
        SHARED_RUNS,
        SHARED_RUN_MEMBERS,
        PUSHED_COMMITS,
        PULL_TESTS,
        MERGE_TESTS,
        DEPENDENT_TESTS,
        MERGE_TEST_REGISTRATIONS,
        UNDELIVERED_RESULTS,
        PENDING_PUSHES,
        PLAN_REVIEWS,
        JOB_WAITS,
        TOLD_REQUESTS,
    ),
    rules=(
        rules.decide_runner_call,
        requests.decide_run_request,
        requests.request_issues_from_feedback,
        shared_run_rules.decide_together,
        merge_test_facts.decide_merge_test,
        pin_facts.decide_test_report,
        push_rules.decide_push,
        plan_review_rules.decide_plan_review,
        booking_decisions.decide_booking_call,
        waits.decide_job_wait,
    ),
    decision_inputs=(
        rules.NEEDS,
        requests.NEEDS,
        merge_test_facts.NEEDS,
        pin_facts.NEEDS,
        push_rules.NEEDS,
        waits.NEEDS,
        booking_decisions.NEEDS,
        plan_review_rules.NEEDS,
    ),
    workers=(LostLeaseWatcher, JobWatcher, PushWatcher, RequestWatcher),
)
