"""Says what a job on a pull request needs of its runner: repositories, a wrapper, and commands. Pure."""

from collections.abc import Iterable, Sequence

from bot.basics.vocabulary import IssueId
from bot.orchestrator.jobs.job import CodeOrigin, Job, TestedCommands
from bot.record.clients import AgentAttemptEnding
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS
from bot.state.feature_tables.attempts import AGENT_RUNS, AgentAttempt
from bot.state.feature_tables.merge_tests import MERGE_TEST_REGISTRATIONS
from bot.state.feature_tables.pull_tests import get_pull_tests
from bot.state.feature_tables.repairs import get_repair_state
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.work.pulls import list_issues_worked_on


def describe_pull_job(kind: str, pull: IssueId, owner: str, state: State, dependencies: Sequence[IssueId] = ()) -> Job:
    """Describe a job of ``owner`` that tests ``pull``, together with the code of its unmerged ``dependencies``."""
    pulls = (pull, *dependencies)
    results = get_pull_tests(pull, state).results
    siblings = {repo for result in results for repo, _ in result.siblings}
    repository = str(state.repositories[pull.repo].snapshot.name)
    runners = frozenset(attempt.slot.rpartition("-")[0] for attempt in _list_attempts(pull, state))
    return Job(
        kind=kind,
        subject=str(get_issue_ref(state, pull)),
        item=pull,
        owners=(owner,),
        repos=frozenset(other.repo for other in pulls) | siblings,
        own_repos=frozenset([pull.repo]),
        code=tuple(origin for other in pulls for origin in _list_code_origins(other, state)),
        commands=TestedCommands(repository, results[-1].commands_digest, runners) if results else None,
    )


def _list_attempts(pull: IssueId, state: State) -> list[AgentAttempt]:
    runs = map(AGENT_RUNS.of(state).get, {pull, *list_issues_worked_on(pull, state, with_inferred=True)})
    return [attempt for run in runs if run for attempt in run.attempts]


def _list_code_origins(pull: IssueId, state: State) -> list[CodeOrigin]:
    """List the profile that made or repaired ``pull``, and any other that has added wrapped or remote work.

    A person's own work has none.
    """
    authors = {attempt.profile for attempt in _list_attempts(pull, state)}
    others = {
        result.profile
        for result in get_pull_tests(pull, state).results
        if result.has_wrapper or (result.is_remote and result.profile in authors)
    }
    repairs = run.attempts if (run := AGENT_RUNS.of(state).get(pull)) else ()
    others.update(attempt.profile for attempt in repairs if attempt.ending is AgentAttemptEnding.PULL_REQUEST)
    profiles = {get_repair_state(pull, state).maker, *others}.intersection(PROFILE_ACCOUNTS.of(state))
    return [find_code_origin(profile, [pull], state) for profile in sorted(profiles)]


def find_code_origin(profile: str, pulls: Iterable[IssueId], state: State) -> CodeOrigin:
    """Return whether the work of ``profile`` in ``pulls`` has run in a wrapper."""
    results = [
        result
        for pull in pulls
        for result in get_pull_tests(pull, state).results
        if result.profile == profile and result.has_wrapper is not None
    ]
    if results:
        was_wrapped = any(result.has_wrapper for result in results)
        return CodeOrigin(profile, was_wrapped, is_remote=any(result.is_remote for result in results))
    # Of work without a test, and of an older runner's, only the offers tell.
    wrappers = {
        registration.has_wrapper
        for registration in MERGE_TEST_REGISTRATIONS.of(state).values()
        if registration.profile == profile
    }
    return CodeOrigin(profile, False if wrappers == {False} else None)
