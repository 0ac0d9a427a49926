"""Lists the pull requests that runners must test without stand-ins, and takes the results of their tests."""

from collections.abc import Iterable, Iterator

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.features.merging.dependencies import list_issues_of_pull
from bot.features.runs import pin_arguments as types
from bot.features.runs.pin_facts import PinsCalled
from bot.features.runs.service.questions import get_item_language
from bot.frozen import replace
from bot.github.writes.marker import hash_text
from bot.record.text import Text
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.landings import is_held_by_library_branch
from bot.state.feature_tables.merge_tests import UncheckedCommand
from bot.state.feature_tables.merges import LibraryPin, find_merge_request, is_awaiting_merge
from bot.state.feature_tables.pull_tests import (
    CommitResult,
    MovedPin,
    PinObstacle,
    UsedStandIn,
    find_pin_obstacle,
    find_pin_stage,
    find_result_with_stand_ins,
    get_pull_tests,
)
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.model import State
from bot.vocabulary import IssueId, PinStage, RepoId

_STAGES_WITH_JOB = (PinStage.DUE, PinStage.RELEASE, PinStage.FAULT)


def build_commit_result(
    calls: Calls, caller: Caller, item: IssueId, passed: types.PassedTests | None
) -> tuple[CommitResult | None, list[Text]]:
    """Convert a runner's test result for ``item`` to the form in which it is stored, and the texts that it needs."""
    if passed is None:
        return None, []
    unchecked, texts = build_unchecked_commands(calls, item, passed.unchecked_commands)
    siblings = [sibling for sibling in passed.siblings if sibling.id in caller.sees]
    result = CommitResult(
        commit=passed.commit,
        base=passed.base,
        profile=caller.holder.agent,
        siblings=tuple((RepoId(sibling.id), sibling.commit) for sibling in siblings),
        stand_ins=tuple(filter(None, map(_build_stand_in, siblings))),
        only_in_workspace=passed.only_in_workspace,
        has_old_failures=passed.has_old_failures,
        unchecked_commands=unchecked,
        commands_digest=passed.commands_digest,
    )
    return result, texts


def build_unchecked_commands(
    calls: Calls, item: IssueId, commands: Iterable[str]
) -> tuple[tuple[UncheckedCommand, ...], list[Text]]:
    """Return ``commands`` as the log has them, and their words as texts that are erased with ``item``."""
    texts = [calls.build_text(command, item) for command in commands]
    return tuple(UncheckedCommand(hash_text(text.content), text.id) for text in texts), texts


def _build_stand_in(sibling: types.SiblingCommit) -> UsedStandIn | None:
    package = sibling.stands_in_for
    if package is None:
        return None
    repo = RepoId(sibling.id)
    pin = LibraryPin(repo, package.toolchain, package.package, package.kind)
    return UsedStandIn(pin, tuple(IssueId(repo, number) for number in sibling.pull_requests))


def list_pin_jobs(caller: Caller, profile: str) -> Iterator[types.PinJob]:
    """Yield the jobs for the runners of ``profile``, or for all profiles if that is empty."""
    state = caller.state
    if is_standing_back(state):
        return
    for pull in sorted(state.head_commits):
        head = _find_newest_head(pull, state)
        result = find_result_with_stand_ins(pull, head, state)
        if result is None or profile not in ("", result.profile) or pull.repo not in caller.works:
            continue
        if is_held_by_library_branch(pull, state):
            continue
        stage = find_pin_stage(pull, head, state)
        if stage is not None and stage in _STAGES_WITH_JOB and not _is_under_repair(pull, state):
            yield _build_job(pull, head, stage, result, caller)


def _find_newest_head(pull: IssueId, state: State) -> str:
    """Return the commit that a request waits to merge, which ecos may not have polled yet, or else the head."""
    match find_merge_request(pull, state):
        case _, pinned if is_awaiting_merge(pull, state):
            return pinned.head
        case _:
            return state.head_commits.get(pull, "")


def _is_under_repair(pull: IssueId, state: State) -> bool:
    """Return whether an agent is about to push to ``pull``. None may while a request waits to merge it."""
    is_claimed = any(claim.is_repairing and claim.pull == pull for claim in CLAIMS.of(state).values())
    return is_claimed and not is_awaiting_merge(pull, state)


def _build_job(pull: IssueId, head: str, stage: PinStage, result: CommitResult, caller: Caller) -> types.PinJob:
    state = caller.state
    repository = state.repositories[pull.repo].snapshot.name
    merge = find_merge_request(pull, state)
    named_releases = {pin.repo: pin.release for pin in merge[1].pins} if merge else {}
    libraries = (
        types.PinJobLibrary(
            repository=str(state.repositories[stand_in.pin.repo].snapshot.name),
            id=stand_in.pin.repo,
            pull_requests=tuple(needed.number for needed in stand_in.pulls),
            release=named_releases.get(stand_in.pin.repo, ""),
        )
        for stand_in in result.stand_ins
        if stand_in.pin.repo in state.repositories
    )
    issues = (issue for issue in list_issues_of_pull(pull, state) if issue.repo == pull.repo)
    results = get_pull_tests(pull, state).results
    return types.PinJob(
        pull_request=f"{repository}#{pull.number}",
        repository=str(repository),
        number=pull.number,
        profile=result.profile,
        language=get_item_language(caller, pull).value,
        head=head,
        stage=stage,
        issues=tuple(sorted(issue.number for issue in issues)),
        libraries=tuple(libraries),
        tested_commit=result.commit,
        only_in_workspace=result.only_in_workspace,
        finished_commits=tuple(other.commit for other in results if not other.stand_ins),
        is_awaited=is_awaiting_merge(pull, state),
    )


async def record_pin_report(calls: Calls, caller: Caller, report: types.ReportPins) -> bool:
    """Record the outcome of a pin job, and return whether the caller still has that job. Raises UserMistake."""
    pull = caller.resolve_item(report.pull_request)
    jobs = list_pin_jobs(caller, caller.holder.agent)
    if not any(caller.resolve_item(job.pull_request) == pull for job in jobs):
        return False
    result, texts = build_commit_result(calls, caller, pull, report.passed)
    if result:
        if report.moved:
            moved_pins = tuple(MovedPin(moved.package, moved.target) for moved in report.moved)
            result = replace(result, moved_from=report.head, moved_pins=moved_pins)
        await calls.submit_and_await_decision(PinsCalled(pull, result=result), *texts)
    elif report.obstacle:
        await _record_obstacle(calls, caller, pull, PinStage(report.obstacle), report)
    return True


async def _record_obstacle(
    calls: Calls, caller: Caller, pull: IssueId, stage: PinStage, report: types.ReportPins
) -> None:
    """Write the obstacle into the log, unless it is the known one. A runner reports it again after each try."""
    libraries = tuple(RepoId(repo) for repo in report.unreleased if repo in caller.sees)
    known = find_pin_obstacle(pull, report.head, caller.state)
    if known and (known.stage, known.libraries) == (stage, libraries):
        known_command = known.command and caller.ports.history.get_text(known.command)
        if (known_command or "") == report.command:
            return
    texts = [calls.build_text(report.command, pull)] if report.command else []
    command = texts[0].id if texts else None
    obstacle = PinObstacle(report.head, stage, caller.ports.now(), libraries, command)
    await calls.submit_and_await_decision(PinsCalled(pull, obstacle=obstacle), *texts)
