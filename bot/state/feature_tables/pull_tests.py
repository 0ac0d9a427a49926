"""The table of the tests that runners have passed on the commits of pull requests, and what follows for their pins.

A sibling *stands in* if the tests used its code in place of the version that the commit pins. Such a pull
request must have that pin moved, and pass without the unmerged library, before it is merged.
``features/agents/runs`` writes the table.
"""

from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import Index, Instant, IssueId, ItemState, PinStage, RepoId, TextId
from bot.record.pins import KeptPin
from bot.state.feature_tables.agents import find_agent_by_name
from bot.state.feature_tables.merge_tests import UncheckedCommand
from bot.state.feature_tables.merges import MERGE_REQUESTS, LibraryPin, find_merge_request, is_awaiting_merge
from bot.state.model import State
from bot.state.tables import FeatureTable

MAX_RESULTS_PER_PULL = 200


class UsedUnmergedLibrary(Record):
    """A library whose code took the place of a pinned package."""

    pin: LibraryPin
    pulls: tuple[IssueId, ...]
    """The library's pull requests that the work needs, and that the pinned version lacks."""


class MovedPin(Record):
    package: str
    target: str
    """The version or commit that the package is pinned to now."""


class CommitResult(Record):
    """The fact that the tests of ``profile`` found no new failure on ``commit``, with ``base`` merged in."""

    commit: str
    base: str
    profile: str
    siblings: tuple[tuple[RepoId, str], ...] = ()
    """The repositories that lay beside the checkout, each with its commit."""
    unmerged_libraries: tuple[UsedUnmergedLibrary, ...] = field(default=(), name="stand_ins")
    only_in_workspace: bool = False
    """Whether the tests passed only in the agent's workspace, since even the base fails in a fresh checkout."""
    moved_from: str = ""
    """The head before ``commit``, if a runner made that commit to move pins. A merge of the base may lie between."""
    moved_pins: tuple[MovedPin, ...] = ()
    has_old_failures: bool = False
    """Whether a failure was excused, since the base had it too."""
    unchecked_commands: tuple[UncheckedCommand, ...] = ()
    commands_digest: str = ""
    """The digest of the commands that ran. Older entries lack it."""
    has_wrapper: bool | None = None
    """Whether they ran in a wrapper. Older entries lack it."""
    is_remote: bool = False
    """Whether the runner had only an agent's token."""
    kept_pins: tuple[KeptPin, ...] = ()
    """The pins that had an unmerged library, and have not moved."""
    stale_files: tuple[str, ...] = ()
    """The files that still name the old version of a moved pin."""


class PinObstacle(Record):
    """The reason why a runner could not make the commit ``head`` pass without its unmerged libraries."""

    head: str
    stage: PinStage
    at: Instant
    libraries: tuple[RepoId, ...] = ()
    """The libraries that lack a release, or whose pins ecos cannot move."""
    command: TextId | None = None
    """The command that failed."""
    entry: Index = Index(0)
    do_old_pins_pass: bool = False
    """Whether the tests pass without the release or the move that it waits for. A request may then keep the pin."""


class PullTests(Record):
    results: tuple[CommitResult, ...] = ()
    """The newest result of each tested commit, oldest first. One with kept pins follows that with unmerged code."""
    obstacle: PinObstacle | None = None


PULL_TESTS = FeatureTable("pull-tests", IssueId, PullTests)
"""The test results of each pull request. The runners of earlier releases report none."""
UNDELIVERED_RESULTS = FeatureTable("undelivered-results", IssueId, CommitResult)
"""For an issue, the result of the commit that its runner was about to push.

The runner may never report the end of that attempt, although the commit reaches a pull request.
"""


def get_pull_tests(pull: IssueId, state: State) -> PullTests:
    return PULL_TESTS.of(state).get(pull) or PullTests()


def find_commit_result(pull: IssueId, commit: str, state: State) -> CommitResult | None:
    results = get_pull_tests(pull, state).results
    return next((result for result in reversed(results) if result.commit == commit), None)


def is_run_with_token(name: str, state: State) -> bool:
    """Return whether the runner of the agent ``name`` has a token, so that its profile may have any name."""
    agent = find_agent_by_name(name, state)
    if agent and (agent.repositories or agent.user):
        return True
    results = (result for tests in PULL_TESTS.of(state).values() for result in tests.results)
    return any(result.is_remote and result.profile == name for result in results)


def are_old_pins_accepted(pull: IssueId, state: State) -> bool:
    """Return whether a person's request merges ``pull`` without waiting for the pins that need them."""
    merge = find_merge_request(pull, state)
    return merge is not None and not (merge[1].has_stopped or merge[1].awaits_pins)


def is_pinning_finished(pull: IssueId, result: CommitResult, state: State) -> bool:
    """Return whether the commit of ``result`` may merge with its pins. Each request decides anew on kept ones."""
    return not result.unmerged_libraries and (not result.kept_pins or are_old_pins_accepted(pull, state))


def may_fail_for_old_pins(pull: IssueId, state: State) -> bool:
    """Return whether the head of ``pull`` may need code that only its unmerged libraries had, and that CI lacks."""
    head = state.head_commits.get(pull, "")
    own_result = find_commit_result(pull, head, state)
    return bool(own_result.unmerged_libraries if own_result else list_unmerged_libraries(pull, head, state))


def find_result_with_unmerged_libraries(pull: IssueId, head: str, state: State) -> CommitResult | None:
    """Return the newest result of ``pull`` that needed unmerged libraries, unless the pins of ``head`` are settled.

    While there is one, ``head`` may pin an old version of a library. No other code decides that.
    """
    own_result = find_commit_result(pull, head, state)
    if own_result is not None and is_pinning_finished(pull, own_result, state):
        return None
    return find_last_result_with_unmerged_libraries(pull, state)


def find_last_result_with_unmerged_libraries(pull: IssueId, state: State) -> CommitResult | None:
    newest_first = reversed(get_pull_tests(pull, state).results)
    return next((result for result in newest_first if result.unmerged_libraries), None)


def list_unmerged_libraries(pull: IssueId, head: str, state: State) -> tuple[UsedUnmergedLibrary, ...]:
    """List the unmerged libraries without which ``head`` has not passed yet."""
    result = find_result_with_unmerged_libraries(pull, head, state)
    return result.unmerged_libraries if result else ()


def list_unmoved_pins(pull: IssueId, head: str, state: State) -> tuple[LibraryPin, ...]:
    """List the pins that a new request to merge ``head`` is about, also those that the running one has kept."""
    own_result = find_commit_result(pull, head, state)
    has_moved_all = own_result is not None and not (own_result.unmerged_libraries or own_result.kept_pins)
    result = None if has_moved_all else find_last_result_with_unmerged_libraries(pull, state)
    return tuple(unmerged_library.pin for unmerged_library in result.unmerged_libraries) if result else ()


def find_pin_obstacle(pull: IssueId, head: str, state: State) -> PinObstacle | None:
    """Return what keeps ``head`` from passing without its unmerged libraries. A new request to merge retries."""
    obstacle = get_pull_tests(pull, state).obstacle
    if obstacle is None or obstacle.head != head or not list_unmerged_libraries(pull, head, state):
        return None
    is_asked_again = any(
        request.entry > obstacle.entry and requested.pull == pull
        for request in MERGE_REQUESTS.of(state).values()
        for requested in request.waiting_pulls
    )
    return None if is_asked_again else obstacle


def find_pin_stage(pull: IssueId, head: str, state: State) -> PinStage | None:
    """Return how far ``head`` is from passing without unmerged libraries, or ``None`` if it needs none."""
    unmerged_libraries = list_unmerged_libraries(pull, head, state)
    if not unmerged_libraries:
        return None
    needed_pulls = (
        state.items.get(needed) for unmerged_library in unmerged_libraries for needed in unmerged_library.pulls
    )
    needed_states = {needed.state if needed else ItemState.OPEN for needed in needed_pulls}
    # After a rejection, only a person's request says that the work is wanted all the same.
    is_rejected = ItemState.CLOSED in needed_states and not is_awaiting_merge(pull, state)
    if is_rejected or ItemState.OPEN in needed_states:
        return PinStage.UNMERGED
    obstacle = find_pin_obstacle(pull, head, state)
    return obstacle.stage if obstacle else PinStage.DUE


def find_pin_result(pull: IssueId, state: State) -> CommitResult | None:
    """Return the newest result of ``pull`` if it had no unmerged libraries. It says which pins have moved or stayed."""
    results = get_pull_tests(pull, state).results
    return results[-1] if results and not results[-1].unmerged_libraries else None
