"""Lists the merges that runners must test, and takes their offers and results."""

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.errors import UserMistake
from bot.features.merging.dependencies import list_issues_of_pull
from bot.features.merging.testers import has_vouched_for
from bot.features.runs import merge_test_arguments as types
from bot.features.runs.merge_test_facts import MergeTestCalled, MergeTestOfferCalled
from bot.features.runs.service.pins import build_unchecked_commands
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.merge_tests import MergeTestOffer
from bot.state.feature_tables.merge_tests import (
    MERGE_TEST_OFFERS,
    MergedFiles,
    MergeTest,
    MergeTestOutcome,
    NamedFailures,
    find_last_test_entry,
    has_fault_since,
)
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeRequest, MergeTestOrder, PinnedPull, find_merge_request
from bot.state.feature_tables.pull_tests import get_pull_tests
from bot.vocabulary import Index, IssueId, RepoId


def map_merge_test_jobs(caller: Caller, profile: str) -> dict[IssueId, types.MergeTestJob]:
    """Return the jobs for the runners of ``profile``, or for all profiles if that is empty, by pull request."""
    state = caller.state
    jobs = {}
    for _, request in sorted(MERGE_REQUESTS.of(state).items()):
        for pinned in request.waiting_pulls:
            order = pinned.note.test if pinned.note else None
            if order is None or order.after != find_last_test_entry(pinned.pull, state):
                continue
            if _is_remote(caller) and not has_vouched_for(profile, pinned.pull, state):
                continue
            if profile in ("", pinned.test_plan.profile) and pinned.pull.repo in caller.works:
                jobs[pinned.pull] = _build_job(request, pinned, order, caller)
    return jobs


def _is_remote(caller: Caller) -> bool:
    return not caller.for_terminal and caller.grant != OPERATOR_GRANT


def _build_job(request: MergeRequest, pinned: PinnedPull, order: MergeTestOrder, caller: Caller) -> types.MergeTestJob:
    state = caller.state
    pull = pinned.pull
    repository = state.repositories[pull.repo].snapshot.name
    items = (pull, *list_issues_of_pull(pull, state))
    results = get_pull_tests(pull, state).results
    libraries = {used.pin.repo for result in results for used in result.stand_ins}
    return types.MergeTestJob(
        pull_request=f"{repository}#{pull.number}",
        repository=str(repository),
        number=pull.number,
        profile=pinned.test_plan.profile,
        base=pinned.base,
        heads=tuple(
            types.PullHead(other.repo, other.number, head) for other, head in order.heads if other.repo in caller.sees
        ),
        issues=tuple(sorted(item.number for item in items if item.repo == pull.repo)),
        pinned_libraries=tuple(sorted(libraries & caller.sees)),
        order=max(request.entry, order.after),
        commits_before_plan=tuple(row for row in order.commits_before_plan if row[0] in caller.sees),
    )


async def record_merge_test(calls: Calls, caller: Caller, report: types.ReportMergeTest) -> bool:
    """Record the outcome of a job, and return whether the caller still had that job. Raises UserMistake."""
    pull = caller.resolve_item(report.pull_request)
    if report.files.repository_id != pull.repo:
        raise UserMistake(f"`files` must be those of the repository of {report.pull_request}")
    job = map_merge_test_jobs(caller, caller.holder.agent).get(pull)
    if job is None or job.order != report.order:
        return False
    outcome = MergeTestOutcome(report.outcome)
    if outcome is MergeTestOutcome.FAULT and has_fault_since(pull, Index(job.order), caller.state):
        return False  # A runner reports it again after each try.
    files = tuple(
        MergedFiles(RepoId(row.repository_id), row.commits, row.tree or "")
        for row in (report.files, *report.siblings)
        if row.repository_id in caller.sees
    )
    unchecked, texts = build_unchecked_commands(calls, pull, report.unchecked_commands)
    names = [calls.build_text(name, pull) for name in report.new_failures]
    failures = NamedFailures(
        names=tuple(name.id for name in names),
        count=max(report.new_failure_count, len(names)),
        sources=tuple(row.repo for row in files),
    )
    request = find_merge_request(pull, caller.state)
    test = MergeTest(
        outcome=outcome,
        files=files,
        has_stand_ins=report.has_stand_ins,
        has_old_failures=report.has_old_failures,
        unchecked_commands=unchecked,
        commands_digest=request[1].test_plan.commands_digest if request else "",
        commits_before_plan=tuple(
            (RepoId(repo), commit) for repo, commit in job.commits_before_plan if outcome is MergeTestOutcome.FAILED
        ),
        failures=failures if names else None,
    )
    await calls.submit_and_await_decision(MergeTestCalled(pull, test), *texts, *names)
    return True


async def record_offer(calls: Calls, caller: Caller, params: types.OfferMergeTests) -> bool:
    """Record a runner's offer, and return whether it is new."""
    profile = caller.holder.agent
    is_remote = _is_remote(caller)
    # An agent's token must not replace or withdraw the offer of the operator's runner.
    runner = f"{profile}/{params.runner}" + (" (remote)" if is_remote else "")
    has_wrapper = params.has_wrapper or is_remote  # Only the operator can say that code needs none.
    offer = MergeTestOffer(profile, params.patterns, is_remote, has_wrapper) if params.patterns else None
    if MERGE_TEST_OFFERS.of(caller.state).get(runner) == offer:
        return False
    await calls.submit_and_await_decision(MergeTestOfferCalled(runner, offer))
    return True
