"""Says how far each step of a pull request's merge has got. A step counts as passed only on evidence."""

from bot.basics.vocabulary import IssueId, Language, PinStage
from bot.features.pulls.merging.guards.check_guard import CHECK_CAUSES
from bot.features.pulls.merging.request.arguments import MergeStepName, MergeStepRow, MergeStepState
from bot.findings.foreign_commits import has_foreign_commits
from bot.findings.stored import is_exempt_from_tests, read_pull_proofs
from bot.orchestrator.say.audience import Audience
from bot.record.snapshots import RunKind
from bot.record.text import TextLookup
from bot.state.feature_tables.ci_runs import CI_RUNS, make_repository_item_id
from bot.state.feature_tables.landings import LANDINGS, BranchHealth, is_held_by_library_branch
from bot.state.feature_tables.merge_tests import (
    MergeTest,
    MergeTestOutcome,
    find_fault_since,
    list_finished_tests,
    list_tests_of_head,
)
from bot.state.feature_tables.merges import MergeCause, MergeRequest, MergeStage, RequestedPull, UntestedReason
from bot.state.feature_tables.pull_tests import find_pin_stage, get_pull_tests
from bot.state.model import State
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)

_TEST_CAUSES = (MergeCause.TEST_DUE, MergeCause.TEST_FAULT, MergeCause.TEST_FAILED, MergeCause.TEST_CONFLICT)
_PIN_CAUSES = (MergeCause.PINS_FAILED, MergeCause.PINS_CHANGED)
_CAUSES_AFTER_CHECKS = (MergeCause.DEPENDENT_PENDING, MergeCause.NO_WORKFLOW_RIGHT)
_STATE_BY_HEALTH = {
    BranchHealth.UNREAD: MergeStepState.RUNNING,
    BranchHealth.PENDING: MergeStepState.RUNNING,
    BranchHealth.RED: MergeStepState.HELD,
    BranchHealth.UNTESTED: MergeStepState.HELD,
    BranchHealth.FINE: MergeStepState.PASSED,
}


def list_merge_steps(
    requested: RequestedPull, request: MergeRequest, audience: Audience, language: Language
) -> tuple[MergeStepRow, ...]:
    """List the steps that the merge of ``requested`` has, in their order."""
    state = audience.state
    finder = _StepFinder(requested, request, state)
    states = {
        MergeStepName.TESTS: finder.find_test_state(),
        MergeStepName.PIN: finder.find_pin_state(),
        MergeStepName.CHECKS: finder.find_check_state(),
        MergeStepName.MERGE: finder.find_merge_state(),
        MergeStepName.BRANCH: finder.find_branch_state(),
    }
    lacks_ci = states[MergeStepName.BRANCH] is MergeStepState.SKIPPED and not _has_known_ci(requested.pull, state)
    if lacks_ci and states[MergeStepName.CHECKS] is MergeStepState.PASSED:
        del states[MergeStepName.CHECKS], states[MergeStepName.BRANCH]
    texts = TEXTS[language]
    test = finder.find_own_test()
    last_test = finder.find_last_test()
    lacks_command = requested.announced_test.untested is UntestedReason.NO_COMMAND
    if lacks_command:
        needs_no_tests = is_exempt_from_tests(requested.pull, requested.head, state, audience.words)
    else:
        needs_no_tests = bool(last_test and last_test.needs_no_tests)
    are_files_checked = finder.are_files_checked(audience.words) if lacks_command or needs_no_tests else None
    return tuple(
        MergeStepRow(
            name=name,
            state=step_state,
            label=str(texts.step_label(name=name.value)),
            words=str(
                texts.step_words(
                    name=name.value,
                    state=step_state.value,
                    has_old_failures=bool(last_test and last_test.has_old_failures),
                    needs_no_tests=needs_no_tests,
                    has_unchecked_commands=bool(test and test.unchecked_commands),
                    lacks_command=lacks_command,
                    are_files_checked=are_files_checked,
                )
            ),
        )
        for name, step_state in states.items()
        if step_state
    )


def _has_known_ci(pull: IssueId, state: State) -> bool:
    """Return whether ecos has heard of a check of ``pull`` or its repository, which keeps those of a merged one."""
    runs = (run for item in (pull, make_repository_item_id(pull.repo)) for run in CI_RUNS.of(state).get(item, ()))
    return any(run.kind is not RunKind.GATE for run in runs)


class _StepFinder:
    """Finds the state of each step of one pull request. None means that it has no such step."""

    def __init__(self, requested: RequestedPull, request: MergeRequest, state: State) -> None:
        self._requested = requested
        self._request = request
        self._state = state
        self._cause = requested.note.cause if requested.note else None
        self._is_merged = requested.stage is MergeStage.MERGED
        is_merged_by_hand = self._is_merged and not requested.judged_base
        self._skips_tests = request.skips_tests(requested) or is_merged_by_hand
        self._skips_checks = request.waives_ci(requested) or is_merged_by_hand
        self._pin_stage = find_pin_stage(requested.pull, requested.head, state)
        self._unfinished = MergeStepState.HELD if requested.has_stopped else MergeStepState.RUNNING

    def find_own_test(self) -> MergeTest | None:
        """Return the last test that ran for this request."""
        tests = list_finished_tests(self._requested.pull, self._state)
        return tests[-1] if tests and tests[-1].entry > self._request.entry else None

    def find_last_test(self) -> MergeTest | None:
        """Return the request's own test, or else one from before the request, which may still count."""
        tests_of_head = list_tests_of_head(self._requested.pull, self._requested.head, self._state)
        return self.find_own_test() or next(iter(tests_of_head), None)

    def are_files_checked(self, get_text: TextLookup) -> bool | None:
        """Return whether all changed files of the merge were checked, or None if that is open or unknown."""
        pull = self._requested.pull
        head = self._requested.head
        if self._skips_tests or self._cause in _TEST_CAUSES:
            return None
        if find_fault_since(pull, self._request.entry, self._state):
            return False
        if test := self.find_last_test():
            return not test.has_unchecked_files
        if not (self._is_merged and self._requested.announced_test.file_checker) or has_foreign_commits(
            pull, head, self._state
        ):
            return None
        # Nothing had moved, so the merge has relied on the checks at the runner's pushes.
        checks = [proof.files for proof in read_pull_proofs(pull, self._state, get_text).values()]
        return all(files and not files.unchecked_count for files in checks) if any(checks) else None

    def find_test_state(self) -> MergeStepState:
        requested = self._requested
        if self._cause in _TEST_CAUSES:
            return MergeStepState.HELD if self._cause is MergeCause.TEST_FAULT else self._unfinished
        if self._skips_tests or not requested.announced_test.profile:
            return MergeStepState.SKIPPED
        if test := self.find_own_test():
            if test.gap:
                return MergeStepState.SKIPPED
            if test.outcome is MergeTestOutcome.PASSED:
                return MergeStepState.PASSED
        # The checks are judged only once an earlier pass has been found to hold still.
        is_past_test = self._cause in (*CHECK_CAUSES, *_CAUSES_AFTER_CHECKS)
        if self._is_merged or (is_past_test and not requested.announced_test.comes_late):
            return MergeStepState.PASSED
        return MergeStepState.PENDING

    def find_pin_state(self) -> MergeStepState | None:
        requested = self._requested
        if self._cause in _PIN_CAUSES and requested.stage is MergeStage.CHECKS_FAILED:
            return MergeStepState.HELD
        if self._pin_stage is None:
            if any(result.moved_pins for result in get_pull_tests(requested.pull, self._state).results):
                return MergeStepState.PASSED
            return MergeStepState.SKIPPED if requested.pins else None
        if self._is_merged:
            return MergeStepState.SKIPPED
        if self._pin_stage not in (PinStage.UNMERGED, PinStage.DUE):
            return MergeStepState.HELD
        is_due = self._pin_stage is PinStage.DUE and not requested.has_stopped
        if is_due and not is_held_by_library_branch(requested.pull, self._state):
            return MergeStepState.RUNNING
        return MergeStepState.PENDING

    def find_check_state(self) -> MergeStepState:
        if self._cause in CHECK_CAUSES:
            return self._unfinished
        if self._skips_checks:
            return MergeStepState.SKIPPED
        if self._is_merged or self._cause in _CAUSES_AFTER_CHECKS:
            return MergeStepState.PASSED
        is_elsewhere = self._cause or self._pin_stage or self._requested.has_stopped
        return MergeStepState.PENDING if is_elsewhere else MergeStepState.RUNNING

    def find_merge_state(self) -> MergeStepState:
        if self._is_merged:
            return MergeStepState.PASSED
        return MergeStepState.HELD if self._requested.has_stopped else MergeStepState.PENDING

    def find_branch_state(self) -> MergeStepState | None:
        if landing := LANDINGS.of(self._state).get(self._requested.pull):
            if landing.observation.health is BranchHealth.FINE and not landing.observation.checks:
                return MergeStepState.SKIPPED
            return _STATE_BY_HEALTH[landing.observation.health]
        is_unwatched = self._is_merged or self._requested.is_for_side_branch
        return None if is_unwatched else MergeStepState.PENDING
