"""Defines the operations that runners call.

Their handlers belong to features, so ``bot/features/agents/runs/service/bindings.py`` names them.
"""

from bot.api.arguments import Outcome
from bot.api.operation import CallerRight, Operation, OperationEffect, Tool
from bot.messaging.jsonrpc import Nothing
from bot.runner_api import agent_tools, consent, jobs, pins, reviews, runs
from bot.runner_api.repository_names import RepositoryNames
from bot.runner_api.run_listing import List, ProfileRow, RunListing, Set
from bot.runner_api.siblings import ListSiblings, SiblingRepositories

READS = OperationEffect.READS
IDEMPOTENT = OperationEffect.IDEMPOTENT
RUNNER = CallerRight.RUNNER

ENROLL = Operation("runs.enroll", runs.Enroll, str, effect=IDEMPOTENT)
SET = Operation("runs.set", Set, ProfileRow, effect=IDEMPOTENT, right=RUNNER)
LIST = Operation("runs.list", List, RunListing, effect=READS, right=RUNNER)
NEXT = Operation("runs.next", runs.Next, runs.NextResult, effect=IDEMPOTENT, right=RUNNER)
BEAT = Operation("runs.beat", runs.Beat, runs.BeatResult, effect=IDEMPOTENT, right=RUNNER)
APPEND_TRANSCRIPT = Operation("runs.append_transcript", runs.AppendTranscript, bool, effect=IDEMPOTENT, right=RUNNER)
END = Operation("runs.end", runs.End, runs.EndResult, effect=IDEMPOTENT, right=RUNNER)
BASE = Operation("runs.base", runs.BaseReport, bool, effect=IDEMPOTENT, right=RUNNER)
REPORT_RATE_LIMIT = Operation("runs.report_rate_limit", runs.ReportRateLimit, bool, effect=IDEMPOTENT, right=RUNNER)
SIBLINGS = Operation("runs.siblings", ListSiblings, SiblingRepositories, effect=READS, right=RUNNER)
PRIVATE_DEPENDENCIES = Operation(
    "runs.private_dependencies",
    pins.ListPrivateDependencies,
    tuple[pins.PrivateDependency, ...],
    effect=READS,
    right=RUNNER,
)
REPOSITORY_NAMES = Operation("runs.repository_names", Nothing, RepositoryNames, effect=READS, right=RUNNER)
BASE_BRANCHES = Operation("runs.base_branches", Nothing, runs.BaseBranches, effect=READS, right=RUNNER)
BEGIN_REVIEW = Operation(
    "runs.begin_review", reviews.BeginReview, reviews.ReviewAllowance, effect=IDEMPOTENT, right=RUNNER
)
REPORT_REVIEW = Operation("runs.report_review", reviews.ReportReview, bool, effect=IDEMPOTENT, right=RUNNER)
CHECK_PUSHES = Operation("runs.check_pushes", consent.CheckPushes, str, effect=IDEMPOTENT, right=RUNNER)
READ_CONTEXT = Operation(
    "runs.read_context", consent.ReadContext, agent_tools.ContextReport, effect=READS, right=RUNNER, slow=True
)
CHECK_WORDS = Operation("runs.check_words", consent.CheckWords, str, effect=IDEMPOTENT, right=RUNNER)
TAKE_JOB = Operation("runs.take_job", jobs.TakeJob, jobs.TakeResult, effect=IDEMPOTENT, right=RUNNER)
REPORT_JOB = Operation("runs.report_job", jobs.ReportJob, jobs.ReportResult, effect=IDEMPOTENT, right=RUNNER)

# The handlers of these two tools build on those of runners.
CONTEXT = Tool(
    name="work.context",
    params=agent_tools.Context,
    result=agent_tools.ContextReport,
    effect=READS,
    slow=True,
    title="Read an issue",
    open_world=True,
    for_runs=True,
)
ASK = Tool("work.ask", agent_tools.Ask, Outcome, title="Ask a person", for_runs=True)
