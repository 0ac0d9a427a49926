"""Reads from GitHub the facts that the judge asks for. Its coroutines raise Outage."""

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.checks.check_reports import fetch_pull_checks
from bot.features.pulls.merging.checks.ci_signs import may_get_checks
from bot.features.pulls.merging.checks.workflow_files import fetch_changed_workflows, fetch_workflows
from bot.features.pulls.merging.conflicts.reading import fetch_mutual_conflicts
from bot.features.pulls.merging.guards.base_queue import judge_queue
from bot.features.pulls.merging.guards.judge import Unread, find_next_move, list_related_pulls
from bot.features.pulls.merging.guards.pull_facts import FactGroup, MergeFacts, PullFacts, PullState
from bot.features.pulls.merging.guards.stored_facts import list_pin_obstacles
from bot.features.pulls.merging.landings.landing_inspection import inspect_landing
from bot.features.pulls.merging.observed.dropped_work import fetch_dropped_issues
from bot.features.pulls.merging.observed.later_words import judge_unread_words
from bot.features.pulls.merging.outside.guard import judge_dependent_tests
from bot.features.pulls.merging.pins.pin_commit import fetch_package_changes
from bot.features.pulls.merging.pins.pin_coverage import are_changes_covered
from bot.features.pulls.merging.remote.base_demands import fetch_base_demands
from bot.features.pulls.merging.remote.base_merge import merges_only_base
from bot.features.pulls.merging.remote.remote_repository import (
    MergeablePull,
    RemoteRepository,
    find_remote_repository,
    is_any_obstacle_unmet,
)
from bot.features.pulls.merging.remote.removed_commits import judge_removed_commits
from bot.features.pulls.merging.request.candidate import AnnouncedCommit, Halt, MergeCandidate, NextMove, UpdateBranch
from bot.features.pulls.merging.request.dependencies import (
    evaluate_gate_after,
    list_items_finished_by,
    list_merge_obstacles,
)
from bot.features.pulls.merging.testing.tested import judge_merge_test
from bot.github.objects import to_instant
from bot.github.pulls import Send
from bot.github.shared_reads import SharedReads, bypass_shared_reads
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.landings import BranchHealth
from bot.state.feature_tables.merges import GitHubOnly, MergeStage
from bot.state.feature_tables.pull_tests import find_commit_result


class FactReader:
    """Renews the facts of ``merge`` in place. Like its shared reads, it is kept only for a moment."""

    def __init__(self, merge: MergeFacts, audience: Audience, reads: SharedReads) -> None:
        self._merge = merge
        self._audience = audience
        self._reads = reads

    async def fetch_next_move(self, pull: IssueId) -> NextMove:
        """Read no more than is needed to say what is next for ``pull``, and return that."""
        while isinstance(step := find_next_move(pull, self._merge), Unread):
            await self.read(step.pull, step.group)
        return step

    async def read(self, pull: IssueId, group: FactGroup, *, with_history: bool = True) -> None:
        """Renew one ``group`` of facts, unless that was done. The usual checks are read only ``with_history``."""
        facts = self._merge.pulls[pull]
        if group in facts.read:
            return
        remote = find_remote_repository(pull.repo, self._audience.state, self._reads)
        remote_pull = await remote.fetch_pull(pull.number) if remote else None
        if remote and remote_pull and pull in self._audience.state.items:
            facts = await self._renew(facts, group, remote, remote_pull, with_history=with_history)
        else:
            facts = replace(facts, shown=replace(facts.shown, is_open=False))
        self._merge.pulls[pull] = replace(facts, read=facts.read | {group})

    async def ask_again_if_unsure(self, pull: IssueId) -> None:
        """Read ``pull`` once more if GitHub has not said whether it can be merged. The first read has it find out."""
        facts = self._merge.pulls[pull]
        remote = find_remote_repository(pull.repo, self._audience.state, self._reads)
        is_unsure = facts.shown.mergeable is None or facts.demands.methods.is_undecided(facts.shown.rebaseable)
        if remote is None or not facts.shown.is_open or not is_unsure:
            return
        remote_pull = await remote.fetch_pull(pull.number, again=True)
        if remote_pull and (remote_pull.head_commit, remote_pull.base_name) == (facts.shown.head, facts.shown.base):
            self._merge.pulls[pull] = replace(facts, shown=_convert_pull(remote_pull))

    async def _renew(
        self,
        facts: PullFacts,
        group: FactGroup,
        remote: RemoteRepository,
        remote_pull: MergeablePull,
        *,
        with_history: bool,
    ) -> PullFacts:
        requested = facts.requested
        candidate = MergeCandidate(self._merge.request, requested, self._audience, self._merge.now)
        state = self._audience.state
        match group:
            case FactGroup.PULL:
                return replace(facts, shown=_convert_pull(remote_pull))
            case FactGroup.NEW_COMMIT:
                return replace(facts, announced=await _find_announced_commit(facts.shown.head, candidate, remote))
            case FactGroup.OBSTACLES:
                return replace(facts, has_unmet_obstacle=await _has_unmet_obstacle(candidate, self._reads))
            case FactGroup.DROPPED_WORK:
                dropped = await fetch_dropped_issues(requested.pull, facts.shown.head, state, self._reads)
                return replace(facts, dropped=tuple(dropped))
            case FactGroup.RIGHTS:
                github_only = await _find_github_only(remote_pull, remote) if state.policy.merge else None
                refusal = await _find_refusal(candidate, remote)
                demands = await fetch_base_demands(requested.pull, remote_pull, remote, state)
                facts = replace(facts, refusal=refusal, github_only=github_only, demands=demands)
                if not (facts.awaited and state.policy.merge):
                    return facts
                return replace(facts, lacks_workflow_right=await _lacks_workflow_right(remote_pull, remote))
            case FactGroup.REMOVED_COMMITS:
                return replace(
                    facts, removed_commits=await judge_removed_commits(requested.head, requested.base, remote)
                )
            case FactGroup.LANDINGS:
                return await _renew_red_landings(facts, candidate, self._reads)
            case FactGroup.MUTUAL_CONFLICTS:
                return replace(facts, mutual_conflicts=await fetch_mutual_conflicts(candidate, remote))
            case FactGroup.TEST:
                base_commit = await remote.fetch_branch_tip(requested.base)
                test = await _judge_tests(candidate, self._reads, base_commit)
                return replace(facts, base_commit=base_commit, test=test)
            case FactGroup.QUEUE:
                related = list_related_pulls(requested.pull, self._merge)
                return replace(facts, queue=judge_queue(candidate, facts.test or UpdateBranch(), related))
            case FactGroup.DEPENDENCIES:
                is_unsure = _has_unread_description(candidate, remote_pull)
                is_open = is_unsure or await _has_open_dependency(candidate, self._reads)
                return replace(facts, has_open_dependency=is_open)
            case FactGroup.CI_SIGNS:
                return replace(facts, lacks_ci=not await may_get_checks(remote_pull, remote, self._reads))
            case FactGroup.CHECKS:
                checks = await fetch_pull_checks(remote_pull, remote, with_history=with_history)
                return replace(facts, checks=checks)
            case FactGroup.LATER_WORDS:
                return replace(facts, later_word=await judge_unread_words(candidate, remote))
            case FactGroup.LAST_READ:
                return await _read_once_more(facts, candidate, _bypass_shared_reads(remote))


def _bypass_shared_reads(remote: RemoteRepository) -> RemoteRepository:
    return replace(remote, send=bypass_shared_reads(remote.send))


def _convert_pull(remote_pull: MergeablePull) -> PullState:
    return PullState(
        head=remote_pull.head_commit,
        base=remote_pull.base_name,
        is_open=remote_pull.state == "open",
        merge_commit=(remote_pull.merge_commit_sha or "") if remote_pull.merged_at else None,
        is_draft=bool(remote_pull.draft),
        mergeable=remote_pull.mergeable,
        rebaseable=remote_pull.rebaseable,
        mergeable_state=remote_pull.mergeable_state,
        updated_at=to_instant(remote_pull.updated_at),
    )


async def _judge_tests(candidate: MergeCandidate, send: Send, base_commit: str) -> Halt | None:
    own_halt = await judge_merge_test(candidate, send, base_commit)
    return own_halt or await judge_dependent_tests(candidate, send, base_commit)


async def _read_once_more(facts: PullFacts, candidate: MergeCandidate, remote: RemoteRepository) -> PullFacts:
    requested = facts.requested
    remote_pull = await remote.fetch_pull(requested.pull.number)
    return replace(
        facts,
        shown=_convert_pull(remote_pull) if remote_pull else replace(facts.shown, is_open=False),
        test=await _judge_tests(candidate, remote.send, facts.base_commit),
        has_base_moved=await remote.fetch_branch_tip(requested.base) != facts.base_commit,
    )


async def _find_announced_commit(
    commit: str, candidate: MergeCandidate, remote: RemoteRepository
) -> AnnouncedCommit | None:
    """Return the step that covers the new head ``commit``, if it has only what the requester was told of."""
    requested = candidate.requested
    remote = _bypass_shared_reads(remote)  # The commit may be newer than the shared answers.
    if await _is_announced_pin(commit, candidate, remote):
        return AnnouncedCommit(commit)
    if requested.may_update and await merges_only_base(remote, requested.head, commit, requested.base):
        return AnnouncedCommit(commit, merges_base=True)
    return None


async def _is_announced_pin(commit: str, candidate: MergeCandidate, remote: RemoteRepository) -> bool:
    """Return whether a runner made and tested ``commit`` to move the pins that the requester was told of.

    The runner's word is not enough, since it may have an agent's token. So ecos reads the diff itself.
    """
    requested = candidate.requested
    result = find_commit_result(requested.pull, commit, candidate.audience.state)
    if result is None or result.moved_from != requested.head or not requested.pins:
        return False
    packages = [(pin.toolchain, pin.package) for pin in requested.pins]
    changes = await fetch_package_changes(remote, requested.head, commit, packages, requested.base)
    return changes is not None and await are_changes_covered(changes, requested, candidate.audience.state, remote.send)


async def _has_unmet_obstacle(candidate: MergeCandidate, send: Send) -> bool:
    audience = candidate.audience
    expected_merges = [*candidate.list_merged_pulls(), *candidate.list_waiting_ahead()]
    obstacles = list_merge_obstacles(candidate.requested.pull, expected_merges, audience)
    return await is_any_obstacle_unmet([*obstacles, *list_pin_obstacles(candidate)], audience.state, send)


async def _find_refusal(candidate: MergeCandidate, remote: RemoteRepository) -> MergeStage | None:
    """Return why the requester could not merge the candidate by hand, or ecos may not, if there is a reason."""
    requester = candidate.request.by
    if not await remote.may_write(requester):
        return MergeStage.NO_RIGHT
    state = candidate.audience.state
    # While merging is off, the views show the order to people who merge by hand.
    if state.policy.merge and await remote.is_app_forbidden_to_merge():
        return MergeStage.FORBIDDEN
    as_user = state.app is not None and state.app.as_user
    if state.policy.merge and as_user and (await remote.fetch_merge_settings()).is_read_only:
        return MergeStage.FORBIDDEN
    return await remote.find_push_refusal(requester, candidate.requested.base, as_user=as_user)


async def _lacks_workflow_right(remote_pull: MergeablePull, remote: RemoteRepository) -> bool:
    """Return whether the pull request adds or changes a workflow, and ecos is known to lack the right for that."""
    changed = await fetch_changed_workflows(remote_pull, remote)
    if not changed or changed.isdisjoint(await fetch_workflows(remote_pull.head_commit, remote)):
        return False
    return await remote.is_forbidden_to_write_workflows()


async def _find_github_only(remote_pull: MergeablePull, remote: RemoteRepository) -> GitHubOnly | None:
    """Return why a person must merge the pull request on GitHub, if GitHub shows a reason."""
    if remote_pull.stack is not None:
        return GitHubOnly.STACK
    return GitHubOnly.QUEUE if await remote.needs_merge_queue(remote_pull.base_name) else None


async def _renew_red_landings(facts: PullFacts, candidate: MergeCandidate, send: Send) -> PullFacts:
    """Look again at the red base branches, which may have been fixed just before the request."""
    landings = dict(facts.landings)
    for merged, landing in facts.landings:
        if landing.observation.health is BranchHealth.RED and not candidate.request.waives_ci(facts.requested):
            observation = await inspect_landing(merged, landing, candidate.audience.state, send, candidate.now)
            landings[merged] = replace(landing, observation=observation)
    return replace(facts, landings=tuple(landings.items()))


def _has_unread_description(candidate: MergeCandidate, remote_pull: MergeablePull) -> bool:
    """Tell whether the description may state a dependency that ecos has yet to read."""
    snapshot = candidate.audience.state.items[candidate.requested.pull]
    if to_instant(remote_pull.updated_at) < snapshot.updated_at:
        return False
    description = candidate.audience.words(snapshot.body) if snapshot.body else ""
    return description is not None and description.split() != (remote_pull.body or "").split()


async def _has_open_dependency(candidate: MergeCandidate, send: Send) -> bool:
    """Return whether a dependency is open, even if it was reopened and ecos has yet to hear of that."""
    audience = candidate.audience
    merged = candidate.list_merged_pulls()
    gate = evaluate_gate_after(candidate.requested.pull, merged, audience)
    if not gate.can_merge:
        return True
    finished = list_items_finished_by(merged, audience)
    for item in (dependency.item for dependency in gate.done):
        remote = find_remote_repository(item.repo, audience.state, send)
        if remote is None or item in finished or audience.is_open(item):
            continue
        if await remote.is_item_open(item.number):
            return True
    return False
