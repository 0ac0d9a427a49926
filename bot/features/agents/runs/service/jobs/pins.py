"""Lists the pull requests whose pins runners must move, and takes the results."""

from collections.abc import Iterator

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.record import replace
from bot.basics.vocabulary import Duration, Instant, IssueId, PinStage, RepoId
from bot.features.agents.runs.jobs.moving_merges import list_moving_pulls
from bot.features.agents.runs.pin_facts import PinsCalled
from bot.features.agents.runs.service.commit_results import build_commit_result
from bot.features.agents.runs.service.jobs.kind import JobKind
from bot.features.agents.runs.service.pin_test_install_results import read_tried_locks
from bot.features.agents.runs.service.questions import get_item_language
from bot.features.pulls.merging.request.dependencies import list_issues_of_pull
from bot.orchestrator.jobs.board import Lease
from bot.orchestrator.jobs.job import Job, JobView, Readiness
from bot.orchestrator.jobs.pull_jobs import describe_pull_job
from bot.record.proof import clean_record
from bot.runner_api import pins as types
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.landings import is_held_by_library_branch
from bot.state.feature_tables.merges import find_merge_request, is_awaiting_merge
from bot.state.feature_tables.pin_test_installs import find_last_test_install
from bot.state.feature_tables.pull_tests import (
    CommitResult,
    MovedPin,
    PinObstacle,
    are_old_pins_accepted,
    find_pin_obstacle,
    find_pin_result,
    find_pin_stage,
    find_result_with_unmerged_libraries,
    get_pull_tests,
    is_pinning_finished,
)
from bot.state.model import State
from bot.work.requests import list_test_requests

_STAGES_WITH_JOB = (PinStage.DUE, PinStage.RELEASE, PinStage.FAULT)
AWAITED_RELEASE_PAUSE = Duration(5_000)
"""The pause between two polls for a release while a merge waits."""
UNHURRIED_RELEASE_PAUSE = Duration(60_000)


class PinJobs(JobKind[types.ReportPins]):
    name = "pin"
    result_type = types.ReportPins

    def list_jobs(self, view: JobView) -> Iterator[Job]:
        state = view.state
        for pull in sorted(state.head_commits):
            if (due := _find_due_pins(pull, state)) is None:
                continue
            head, stage, result = due
            pause = AWAITED_RELEASE_PAUSE if is_awaiting_merge(pull, state) else UNHURRIED_RELEASE_PAUSE
            yield replace(
                describe_pull_job(self.name, pull, result.profile, state),
                version=repr(
                    (
                        head,
                        stage.value,
                        result.unmerged_libraries,
                        _map_named_releases(pull, state),
                        are_old_pins_accepted(pull, state),
                    )
                ),
                requests=tuple(list_test_requests(pull, state)),
                is_retry=stage is not PinStage.DUE,
                pause=pause if stage is PinStage.RELEASE else None,
                awaited_since=_find_start_of_wait(pull, result, state),
            )
        for _, requested in list_moving_pulls(state, view.now):
            coming = find_result_with_unmerged_libraries(requested.pull, requested.head, state)
            if coming and _find_due_pins(requested.pull, state) is None:
                job = describe_pull_job(self.name, requested.pull, coming.profile, state)
                yield replace(job, readiness=Readiness.COMING)

    async def build_input(self, caller: Caller, lease: Lease) -> types.PinJob | None:
        due = _find_due_pins(lease.item, caller.state)
        return _build_job(lease.item, *due, caller) if due else None

    async def record_result(self, caller: Caller, lease: Lease, result: types.ReportPins) -> bool:
        pull = lease.item
        if _find_due_pins(pull, caller.state) is None:
            return False
        passed, texts = build_commit_result(self.calls, caller, pull, result.passed)
        if passed:
            kept = tuple(clean_record(pin, str) for pin in result.kept if pin.repo in caller.sees)
            if kept and not are_old_pins_accepted(pull, caller.state):
                return False
            # After a merge of the base, the pins have moved already.
            earlier = None if result.moved else find_pin_result(pull, caller.state)
            stale_files = (
                earlier.stale_files if earlier else tuple(clean_record(path, str) for path in result.stale_files)
            )
            passed = replace(passed, kept_pins=kept, stale_files=stale_files)
            if result.moved:
                moved_pins = tuple(MovedPin(moved.package, moved.target) for moved in result.moved)
                passed = replace(passed, moved_from=result.head, moved_pins=moved_pins)
            await self.calls.submit_and_await_decision(PinsCalled(pull, result=passed), *texts)
        elif result.obstacle:
            await _record_obstacle(self.calls, caller, pull, PinStage(result.obstacle), result)
        elif find_pin_stage(pull, result.head, caller.state) is PinStage.RELEASE:
            await _record_obstacle(self.calls, caller, pull, PinStage.DUE, result)
        return True


def _find_due_pins(pull: IssueId, state: State) -> tuple[str, PinStage, CommitResult] | None:
    """Return the head of ``pull``, its stage and its last result with stand-ins, if a runner must look at its pins."""
    head = _find_newest_head(pull, state)
    result = find_result_with_unmerged_libraries(pull, head, state)
    if result is None or pull not in state.head_commits or is_held_by_library_branch(pull, state):
        return None
    if pull in AGENT_RUNS.of(state) and not is_awaiting_merge(pull, state):
        return None  # It is a person's. Its repair is over, and only a request to merge allows another push.
    stage = find_pin_stage(pull, head, state)
    if stage is None or stage not in _STAGES_WITH_JOB or _is_under_repair(pull, state):
        return None
    return head, stage, result


def _find_start_of_wait(pull: IssueId, result: CommitResult, state: State) -> Instant:
    """Return the time of the request that waits to merge ``pull``, or else that of its last library's merge."""
    if is_awaiting_merge(pull, state) and (merge := find_merge_request(pull, state)):
        return merge[0].at
    needed_pulls = (needed for unmerged_library in result.unmerged_libraries for needed in unmerged_library.pulls)
    return max((state.in_state_since.get(needed, Instant(0)) for needed in needed_pulls), default=Instant(0))


def _map_named_releases(pull: IssueId, state: State) -> dict[RepoId, str]:
    merge = find_merge_request(pull, state)
    return {pin.repo: pin.release for pin in merge[1].pins if pin.release} if merge else {}


def _find_newest_head(pull: IssueId, state: State) -> str:
    """Return the commit that a request waits to merge, which ecos may not have polled yet, or else the head."""
    match find_merge_request(pull, state):
        case _, requested if is_awaiting_merge(pull, state):
            return requested.head
        case _:
            return state.head_commits.get(pull, "")


def _is_under_repair(pull: IssueId, state: State) -> bool:
    """Return whether an agent is about to push to ``pull``. None may while a request waits to merge it."""
    is_claimed = any(claim.is_repairing and claim.pull == pull for claim in CLAIMS.of(state).values())
    return is_claimed and not is_awaiting_merge(pull, state)


def _build_job(pull: IssueId, head: str, stage: PinStage, result: CommitResult, caller: Caller) -> types.PinJob:
    state = caller.state
    repository = state.repositories[pull.repo].snapshot.name
    named_releases = _map_named_releases(pull, state)
    libraries = (
        types.PinJobLibrary(
            repository=str(state.repositories[unmerged_library.pin.repo].snapshot.name),
            id=unmerged_library.pin.repo,
            pull_requests=tuple(needed.number for needed in unmerged_library.pulls),
            release=named_releases.get(unmerged_library.pin.repo, ""),
            tested_commit=dict(result.siblings).get(unmerged_library.pin.repo, ""),
        )
        for unmerged_library in result.unmerged_libraries
        if unmerged_library.pin.repo in state.repositories
    )
    issues = (issue for issue in list_issues_of_pull(pull, state) if issue.repo == pull.repo)
    results = get_pull_tests(pull, state).results
    test_install = find_last_test_install(pull, head, state)
    return types.PinJob(
        pull_request=f"{repository}#{pull.number}",
        repository=str(repository),
        number=pull.number,
        profile=result.profile,
        language=get_item_language(caller, pull).value,
        head=head,
        stage=stage,
        issues=tuple(sorted(issue.number for issue in issues)),
        libraries=tuple(dict.fromkeys(libraries)),
        tested_commit=result.commit,
        only_in_workspace=result.only_in_workspace,
        finished_commits=tuple(other.commit for other in results if is_pinning_finished(pull, other, state)),
        is_awaited=is_awaiting_merge(pull, state),
        accepts_old_pins=are_old_pins_accepted(pull, state),
        have_old_pins_failed=test_install is not None and test_install.do_old_pins_pass is False,
        tried_locks=read_tried_locks(pull, caller),
    )


async def _record_obstacle(
    calls: Calls, caller: Caller, pull: IssueId, stage: PinStage, report: types.ReportPins
) -> None:
    """Write the obstacle into the log, unless it is the known one. A runner reports it again after each try."""
    libraries = tuple(RepoId(repo) for repo in report.unreleased if repo in caller.sees)
    known = find_pin_obstacle(pull, report.head, caller.state)
    if known and (known.stage, known.libraries, known.do_old_pins_pass) == (stage, libraries, report.do_old_pins_pass):
        known_command = known.command and caller.ports.history.get_text(known.command)
        if (known_command or "") == report.command:
            return
    texts = [calls.build_text(report.command, pull)] if report.command else []
    command = texts[0].id if texts else None
    obstacle = PinObstacle(
        report.head, stage, caller.ports.now(), libraries, command, do_old_pins_pass=report.do_old_pins_pass
    )
    await calls.submit_and_await_decision(PinsCalled(pull, obstacle=obstacle), *texts)
