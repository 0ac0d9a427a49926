"""Names the handler of each operation that runners call."""

from bot.api.caller import Caller
from bot.api.operation import HandlerBinding, bind_handler
from bot.features.agents.runs.repository_names import list_repository_names
from bot.features.agents.runs.service.batch_pacing import record_runner_limit
from bot.features.agents.runs.service.handlers import RunService
from bot.features.agents.tools.service import ClaimTools
from bot.messaging.jsonrpc import Nothing
from bot.runner_api import operations
from bot.runner_api.repository_names import RepositoryNames
from bot.runner_api.runs import BaseBranches
from bot.state.base_branches import map_configured_bases


def bind_runner_operations(runs: RunService, claims: ClaimTools) -> list[HandlerBinding]:
    return [
        bind_handler(operations.ENROLL, runs.enroll_profile),
        bind_handler(operations.SET, runs.set_limits),
        bind_handler(operations.LIST, runs.list_runs),
        bind_handler(operations.NEXT, runs.get_next_attempt),
        bind_handler(operations.BEAT, runs.heartbeats.handle_heartbeat),
        bind_handler(operations.APPEND_TRANSCRIPT, runs.append_transcript),
        bind_handler(operations.END, runs.ender.end_attempt),
        bind_handler(operations.BASE, runs.record_base_result),
        bind_handler(operations.REPORT_RATE_LIMIT, record_runner_limit),
        bind_handler(operations.REPOSITORY_NAMES, _list_visible_names),
        bind_handler(operations.BASE_BRANCHES, _list_visible_bases),
        bind_handler(operations.SIBLINGS, runs.list_sibling_repositories),
        bind_handler(operations.PRIVATE_DEPENDENCIES, runs.list_private_dependencies),
        bind_handler(operations.BEGIN_REVIEW, runs.begin_review),
        bind_handler(operations.REPORT_REVIEW, runs.record_review_use),
        bind_handler(operations.CHECK_PUSHES, runs.check_pushes),
        bind_handler(operations.READ_CONTEXT, runs.read_context_for_prompt),
        bind_handler(operations.CHECK_WORDS, runs.check_words),
        bind_handler(operations.TAKE_JOB, runs.take_job),
        bind_handler(operations.REPORT_JOB, runs.report_job),
        bind_handler(operations.CONTEXT, runs.read_context_for_agent),
        bind_handler(operations.ASK, claims.holds.ask_question),
    ]


async def _list_visible_names(caller: Caller, _: Nothing) -> RepositoryNames:
    return list_repository_names(caller.state, caller.sees)


async def _list_visible_bases(caller: Caller, _: Nothing) -> BaseBranches:
    bases = map_configured_bases(caller.state)
    return BaseBranches({repo: branch for repo, branch in bases.items() if repo in caller.sees})
