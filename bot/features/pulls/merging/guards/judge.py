"""Decides what halts each pull request of a merge. No other code decides that. Pure.

``_iter_rulings`` applies the guards to one pull request, in order. The worker acts on the first ruling.
``judge_merge`` looks past the rulings that go away by themselves, and so says where the worker will end.
"""

from collections.abc import Iterator, Mapping
from itertools import takewhile

from bot.basics.record import Record, replace
from bot.basics.vocabulary import IssueId, PinStage
from bot.features.pulls.merging.guards.check_guard import (
    build_check_note,
    find_check_halt,
    is_push_settled,
    judge_merge_state,
    judge_merge_state_in_advance,
    list_final_failures,
    may_checks_appear,
)
from bot.features.pulls.merging.guards.pull_facts import FactGroup, MergeFacts, PullFacts
from bot.features.pulls.merging.guards.rule_guard import find_rule_halt, find_rule_stop, find_rule_stop_in_advance
from bot.features.pulls.merging.request.candidate import (
    WAIT,
    WAIT_FOR_GITHUB,
    Halt,
    MarkReady,
    Merged,
    NextMove,
    ReadyToMerge,
    UpdateBranch,
)
from bot.features.pulls.merging.request.facts import REQUEST_LIFETIME
from bot.state.feature_tables.landings import BranchHealth, Landing
from bot.state.feature_tables.merges import GitHubOnly, MergeCause, MergeNote, MergeStage


class Unread(Record):
    """The ruling that the next guard needs a ``reading`` of ``pull``."""

    pull: IssueId
    group: FactGroup


_Rulings = Iterator[NextMove | Unread | None]
"""``None`` comes from a guard that has no objection."""


def find_next_move(pull: IssueId, merge: MergeFacts) -> NextMove | Unread:
    """Return what is next for ``pull``. A judgement rests only on facts that were read."""
    return _take_first(_iter_rulings(merge.pulls[pull], merge, minds_related=True))


def judge_merge(merge: MergeFacts) -> dict[IssueId, Halt | None]:
    """Return for each waiting pull request, in order, where it will stop or what it will wait for.

    One without a halt merges, unless something changes, or a fact that was not read halts it.
    """
    own_halts = {
        requested.pull: _list_lasting_halts(requested.pull, merge) for requested in merge.request.waiting_pulls
    }
    halts = _find_stops(own_halts, merge)
    slow = [pull for pull, found in own_halts.items() if found and not _is_turn(found[0])]
    for pull, found in own_halts.items():
        if pull in halts:
            continue
        if own_wait := next((halt for halt in found if not _is_turn(halt)), None):
            halts[pull] = own_wait
        elif awaited := [other for other in merge.pulls[pull].awaited if other in halts]:
            halts[pull] = _build_halt(MergeStage.WAITING, MergeCause.TURN, *awaited)
        elif slow and (pending := [other for other in list_related_pulls(pull, merge) if other in slow]):
            halts[pull] = _build_halt(MergeStage.WAITING, MergeCause.DEPENDENT_PENDING, pending[0])
        if merge.pulls[pull].github_only:
            halts[pull] = _announce_merge_on_github(halts.get(pull), merge.pulls[pull])
    return {pull: halts.get(pull) for pull in own_halts}


def _announce_merge_on_github(wait: Halt | None, facts: PullFacts) -> Halt:
    """Add to the ``wait`` of a pull request, or to its turn, that a person must merge it after that."""
    note = (wait and wait.note) or MergeNote(MergeCause.TURN, items=facts.awaited)
    return Halt(MergeStage.WAITING, replace(note, github_only=facts.github_only))


def list_related_pulls(pull: IssueId, merge: MergeFacts) -> list[IssueId]:
    """List the other waiting pull requests whose stop would also stop ``pull``."""
    waiting = [requested.pull for requested in merge.request.waiting_pulls]
    families = [{other, *merge.pulls[other].dependents}.intersection(waiting) for other in waiting]
    related = {pull}
    while joining := [family for family in families if family & related and not family <= related]:
        related = related.union(*joining)
    return [other for other in waiting if other in related and other != pull]


def _list_lasting_halts(pull: IssueId, merge: MergeFacts) -> list[Halt]:
    """List the halts of ``pull`` itself that last longer than a moment."""
    facts = merge.pulls[pull]
    rulings = takewhile(lambda found: not isinstance(found, Merged), _iter_rulings(facts, merge, minds_related=False))
    # The wait for pins has no note, although it takes a test, and may take a release.
    is_at_pins = facts.pin_stage not in (None, PinStage.UNMERGED) and not facts.awaited
    passing = (WAIT_FOR_GITHUB,) if is_at_pins else (WAIT_FOR_GITHUB, WAIT)
    return [halt for halt in rulings if isinstance(halt, Halt) and halt not in passing]


def _find_stops(own_halts: Mapping[IssueId, list[Halt]], merge: MergeFacts) -> dict[IssueId, Halt]:
    """Find the pull requests that will stop, for a cause of their own or because another does."""
    stops: dict[IssueId, Halt] = {}
    further = {pull: next((halt for halt in found if not halt.is_wait), None) for pull, found in own_halts.items()}
    while any(further.values()):
        stops.update((pull, stop) for pull, stop in further.items() if stop)
        stages = {pull: stop.stage for pull, stop in stops.items()}
        further = {pull: _judge_stopped_others(merge.pulls[pull], stages) for pull in own_halts if pull not in stops}
    return stops


def _iter_rulings(facts: PullFacts, merge: MergeFacts, *, minds_related: bool) -> _Rulings:
    """Apply all guards to a pull request. The last ruling is that it can merge, or waits only for its turn.

    Every stop comes before that wait, since its dependencies merge once they see it.
    """
    yield from _iter_endings(facts, merge)
    if facts.dropped:
        yield from _iter_dropped_work(facts)
    yield _require(facts, FactGroup.RIGHTS)
    yield Halt(facts.refusal) if facts.refusal else None
    yield _require(facts, FactGroup.REMOVED_COMMITS)
    yield facts.removed_commits  # No option overrides this.
    yield None if facts.github_only else find_rule_stop(facts)
    if facts.shown.is_draft:
        # Whoever made it a draft again does not want it merged.
        yield Halt(MergeStage.DRAFT) if facts.requested.ready_at else MarkReady()
    # A test with a library whose branch is red would start a repair of correct code.
    yield _require(facts, FactGroup.LANDINGS)
    landing_halts = (_judge_landing(pull, landing, facts, merge) for pull, landing in facts.landings)
    yield min(filter(None, landing_halts), key=lambda halt: halt.is_wait, default=None)
    yield from _iter_mutual_conflicts(facts, merge)
    # ecos first merges what it needs, and moves its pins. So this stop holds back no library.
    if facts.github_only and not (facts.awaited or facts.pin_stage):
        yield from _iter_handover_rulings(facts, merge, facts.github_only)
    # The test comes before the other waits, since the pull requests that it depends on wait for it too.
    yield _require(facts, FactGroup.TEST)
    if facts.test and facts.test.is_wait:
        yield _require(facts, FactGroup.QUEUE)
    if facts.test and not _is_turn(facts.queue):
        yield facts.queue or facts.test
    if may_checks_appear(facts, facts.requested.ready_at, merge.now):
        yield _require_ci_signs(facts, merge)
        yield WAIT
    yield from _iter_content_rulings(facts)
    yield from _iter_check_rulings(facts, merge)
    yield from _iter_left_out_dependents(facts, merge)
    turn = _build_halt(MergeStage.WAITING, MergeCause.TURN, *facts.awaited) if facts.awaited else facts.queue
    if minds_related and not turn:
        yield from _iter_related_rulings(facts, merge)
    yield from _iter_dropped_work(facts)
    yield _require(facts, FactGroup.LATER_WORDS)
    yield facts.later_word
    yield from _iter_rulings_in_advance(facts, merge, turn) if turn else _iter_last_rulings(facts, merge)


def _iter_endings(facts: PullFacts, merge: MergeFacts) -> _Rulings:
    """Find what has ended the merge of a pull request since the request."""
    requested = facts.requested
    shown = facts.shown
    yield _require(facts, FactGroup.PULL)
    if shown.base != requested.base:  # Also a merge into that branch finishes nothing.
        yield Halt(MergeStage.RETARGETED)
    if shown.merge_commit is not None:
        yield Merged(shown.merge_commit)
    if not shown.is_open:
        yield Halt(MergeStage.CLOSED)
    if shown.head != requested.head:
        yield _require(facts, FactGroup.NEW_COMMIT)
        yield facts.announced or Halt(MergeStage.NEW_COMMIT)
    if shown.mergeable is False:
        yield Halt(MergeStage.CONFLICT)
    if requested.stage is not MergeStage.WAITING:
        yield Halt(requested.stage, requested.note)
    if not merge.is_on:
        yield Halt(MergeStage.TURNED_OFF)
    if merge.now >= merge.request.at + REQUEST_LIFETIME:
        yield Halt(MergeStage.EXPIRED, requested.note)
    if facts.is_overruled:
        yield Halt(MergeStage.CHANGES_REQUESTED)
    if facts.repair_at:
        yield _build_halt(MergeStage.CHANGES_REQUESTED, MergeCause.REPAIR_PENDING, facts.repair_at)
    yield _judge_stopped_others(facts, merge.stopped_stages)
    yield _require(facts, FactGroup.OBSTACLES)
    if facts.has_unmet_obstacle:
        yield Halt(MergeStage.DEPENDENCY)


def _judge_stopped_others(facts: PullFacts, stopped: Mapping[IssueId, MergeStage]) -> Halt | None:
    """Stop a pull request if one that depends on it has stopped, or one that it needs will not merge first."""
    if dependents := [pull for pull in stopped if pull in facts.dependents]:
        cause = min(dependents, key=lambda pull: stopped[pull] is MergeStage.DEPENDENCY)
        return _build_halt(MergeStage.DEPENDENCY, MergeCause.DEPENDENT_STOPPED, cause)
    needed = [pull for pull in facts.needs if pull in stopped or pull not in facts.awaited]
    return _build_halt(MergeStage.DEPENDENCY, MergeCause.DEPENDENCY_STOPPED, *needed) if needed else None


def _iter_dropped_work(facts: PullFacts) -> _Rulings:
    yield _require(facts, FactGroup.DROPPED_WORK)
    if facts.dropped:  # No option overrides this.
        yield _build_halt(MergeStage.CANCELLED, MergeCause.DROPPED_WORK, *facts.dropped)


def _iter_handover_rulings(facts: PullFacts, merge: MergeFacts, reason: GitHubOnly) -> _Rulings:
    """Stop a pull request that a person must merge. They are not sent to merge one that is known to fail."""
    yield _require(facts, FactGroup.TEST)
    yield _require(facts, FactGroup.CHECKS)
    yield from (halt for halt in (facts.test, find_check_halt(facts, merge)) if halt and not halt.is_wait)
    yield Halt(MergeStage.PROTECTED, MergeNote(MergeCause.GITHUB_REFUSED, (reason.value,), github_only=reason))


def _judge_landing(merged: IssueId, landing: Landing, facts: PullFacts, merge: MergeFacts) -> Halt | None:
    """Halt a pull request until the base branch into which its dependency was ``merged`` is fine."""
    observation = landing.observation

    def build_halt(stage: MergeStage, cause: MergeCause) -> Halt:
        return Halt(
            stage, MergeNote(cause, observation.checks, (merged,), observation.commit, unstarted=observation.unstarted)
        )

    if observation.health is BranchHealth.UNREAD:
        return WAIT
    if merge.request.skips_tests(facts.requested):
        return None
    minds_ci = not merge.request.waives_ci(facts.requested)
    if minds_ci and observation.health is BranchHealth.RED:
        return build_halt(MergeStage.DEPENDENCY, MergeCause.BRANCH_RED)
    if landing.was_overtaken and merge.request.entry < landing.entry:
        return build_halt(MergeStage.DEPENDENCY, MergeCause.BRANCH_UNTESTED)
    if minds_ci and observation.health is BranchHealth.PENDING:
        return build_halt(MergeStage.WAITING, MergeCause.BRANCH_PENDING)
    return None


def _iter_mutual_conflicts(facts: PullFacts, merge: MergeFacts) -> _Rulings:
    """Stop a pull request that conflicts with an earlier one, once it is clear that this one can merge."""
    yield _require(facts, FactGroup.MUTUAL_CONFLICTS)
    for conflict in facts.mutual_conflicts:
        rulings = [found for found in _iter_rulings(merge.pulls[conflict.pull], merge, minds_related=False) if found]
        if isinstance(rulings[0], Unread):
            yield rulings[0]
        if any(isinstance(found, Halt) and not found.is_wait for found in rulings):
            yield WAIT  # The other one is about to stop.
            continue
        if not (isinstance(rulings[0], ReadyToMerge) or _is_turn(rulings[0])):
            yield _build_halt(MergeStage.WAITING, MergeCause.QUEUED, conflict.pull)
        yield Halt(MergeStage.CONFLICT, MergeNote(MergeCause.TEST_CONFLICT, conflict.paths, (conflict.pull,)))
        return


def _iter_content_rulings(facts: PullFacts) -> _Rulings:
    """Find what halts a pull request in its description, its commits and its pins."""
    if not facts.awaited:
        yield _require(facts, FactGroup.DEPENDENCIES)
        yield WAIT if facts.has_open_dependency else None
    if facts.is_head_unread:
        yield _build_halt(MergeStage.WAITING, MergeCause.BRANCH_UNREAD)
    if facts.emptied_issues:
        yield _build_halt(MergeStage.WAITING, MergeCause.WORK_REMOVED, *facts.emptied_issues)
    # Not even --despite-checks merges a commit that may pin a version without the code that it uses.
    if facts.awaits_pin_repair and facts.awaited:
        yield _build_halt(MergeStage.CHECKS_FAILED, MergeCause.PINS_FAILED)
    if facts.pin_stage is PinStage.FAILS:
        yield Halt(MergeStage.DEPENDENCY)
    if facts.pin_stage and not facts.awaited:
        yield WAIT


def _iter_check_rulings(facts: PullFacts, merge: MergeFacts) -> _Rulings:
    """Find which checks halt a pull request, and whether its branch is to be updated."""
    if facts.awaited and facts.is_built_on_unseen_code:
        return
    yield _require(facts, FactGroup.CHECKS)
    check_halt = find_check_halt(facts, merge)
    if check_halt == WAIT:
        yield _require_ci_signs(facts, merge)
    is_update_due = facts.requested.may_update and facts.shown.mergeable_state == "behind" and not facts.awaited
    # An update would hide a failed check, if CI does not start on the new commit.
    if is_update_due and (check_halt is None or check_halt.is_wait):
        yield _require(facts, FactGroup.QUEUE)
        if not _is_turn(facts.queue):
            yield facts.queue or UpdateBranch()
        elif check_halt:  # The pull request ahead waits for a check that may come only with the update.
            yield UpdateBranch()
    yield check_halt


def _iter_left_out_dependents(facts: PullFacts, merge: MergeFacts) -> _Rulings:
    """Stop a pull request if a dependent that was left out has dropped work or a conflict, or fails."""
    for pull in facts.requested.dependents:
        if pull in merge.stages:
            continue
        other = merge.pulls[pull]
        yield _require(other, FactGroup.PULL)
        if not other.shown.is_open:
            continue
        yield _require(other, FactGroup.DROPPED_WORK)
        if other.dropped:
            yield _build_halt(MergeStage.DEPENDENCY, MergeCause.DEPENDENT_DROPPED, pull)
        if other.awaits_pin_repair:
            yield _build_halt(MergeStage.DEPENDENCY, MergeCause.PINS_FAILED, pull)
        if other.shown.mergeable is None:
            yield WAIT_FOR_GITHUB
        if other.shown.mergeable is False:
            yield _build_halt(MergeStage.DEPENDENCY, MergeCause.DEPENDENT_BROKEN, pull)
        if not (other.is_built_on_unseen_code or merge.request.despite_checks):
            yield _require(other, FactGroup.CHECKS)
            failed = list_final_failures(other.checks.report, other.dependency_merged_at)
            if merge.request.without_ci:  # The list does not name its checks, so a real failure still counts.
                failed = [check for check in failed if check.why_unstarted is None]
            if failed:
                yield Halt(MergeStage.DEPENDENCY, build_check_note(MergeCause.DEPENDENT_BROKEN, failed, pull))


def _iter_related_rulings(facts: PullFacts, merge: MergeFacts) -> _Rulings:
    """Halt a pull request until its dependents are clear, and so is all else of the request that they need.

    One that has failed only causes a wait here. Its own judgement stops it, which then stops this one.
    """
    for pull in list_related_pulls(facts.requested.pull, merge):
        other = merge.pulls[pull]
        if merge.was_just_judged:
            ruling = next((found for found in _iter_endings(other, merge) if found), None)
            is_clear = ruling is None and not other.shown.is_draft
        else:
            ruling = _take_first(_iter_rulings(other, merge, minds_related=False))
            is_clear = isinstance(ruling, ReadyToMerge) or _is_turn(ruling)
        if isinstance(ruling, Unread):
            yield ruling
        elif not is_clear:
            yield _build_halt(MergeStage.WAITING, MergeCause.DEPENDENT_PENDING, pull)


def _iter_rulings_in_advance(facts: PullFacts, merge: MergeFacts, turn: Halt) -> _Rulings:
    """End the rulings of a pull request that must wait for the merge of another."""
    if facts.shown.mergeable is None:
        yield WAIT_FOR_GITHUB
    if facts.shown.mergeable_state == "blocked":
        yield _require(facts, FactGroup.CHECKS)
    if objection := judge_merge_state_in_advance(facts, merge):
        yield _require(facts, FactGroup.LAST_READ)  # GitHub's state may be from before a check passed.
        yield objection
    if facts.awaited and not facts.github_only:
        yield find_rule_stop_in_advance(facts) or find_rule_halt(facts)
    yield turn
    if facts.is_built_on_unseen_code:  # This wait comes after its turn, and so holds up no dependency.
        yield find_check_halt(facts, merge)


def _iter_last_rulings(facts: PullFacts, merge: MergeFacts) -> _Rulings:
    yield _require(facts, FactGroup.LAST_READ)
    yield judge_merge_state(facts, merge)
    yield find_rule_halt(facts)
    yield WAIT if facts.has_base_moved else ReadyToMerge(facts.base_commit)


def _take_first(rulings: _Rulings) -> NextMove | Unread:
    return next(ruling for ruling in rulings if ruling)


def _require(facts: PullFacts, group: FactGroup) -> Unread | None:
    return None if group in facts.read else Unread(facts.requested.pull, group)


def _require_ci_signs(facts: PullFacts, merge: MergeFacts) -> Unread | None:
    """Ask whether there is any CI, if the answer could end the wait for checks to appear. It takes many reads."""
    return _require(facts, FactGroup.CI_SIGNS) if is_push_settled(facts, merge.now) else None


def _is_turn(ruling: NextMove | Unread | None) -> bool:
    return isinstance(ruling, Halt) and ruling.note is not None and ruling.note.cause is MergeCause.TURN


def _build_halt(stage: MergeStage, cause: MergeCause, *items: IssueId) -> Halt:
    return Halt(stage, MergeNote(cause, items=items))
