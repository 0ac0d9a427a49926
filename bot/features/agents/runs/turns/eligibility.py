"""Checks whether an issue is meant for a runner at all: by its label, its text and the skills that it needs."""

from collections.abc import Callable, Mapping

from bot.basics.vocabulary import IssueId, RepoId
from bot.features.agents.claims.barriers import RunnerBarrierChecker, collect_required_skills, collect_roster_skills
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.live_facts import Runner
from bot.orchestrator.decide.writer_rights import PermissionCache
from bot.orchestrator.decide.writer_trust import are_rights_hidden, is_known_untrusted
from bot.state.feature_tables.claims import GIVEN_BACK_BY, ClaimHolder
from bot.state.feature_tables.run_requests import find_copy_task, find_script
from bot.state.model import State
from bot.state.visibility import may_show_code


class Eligibility:
    """Finds what keeps one runner from an issue until a person changes the issue or the profile."""

    def __init__(
        self,
        state: State,
        runner: Runner,
        find_text_obstacle: Callable[[IssueId], TurnCause | None],
        issue_to_request: IssueId | None = None,
    ) -> None:
        """``issue_to_request`` is the issue of a dry run, which would need no label in the real run."""
        self._state = state
        self._runner = runner
        self._find_text_obstacle = find_text_obstacle
        self._known_skills = {*collect_roster_skills(state), *runner.skills}
        granted_skills = runner.skills if runner.is_operators else ()
        self.barriers = RunnerBarrierChecker(ClaimHolder(runner.profile), state, granted_skills, issue_to_request)

    def find_obstacle(self, issue: IssueId) -> TurnCause | None:
        """Return why ``issue`` is not for this runner, or None if it is."""
        runner = self._runner
        if find_script(issue, self._state) != runner.script:
            return TurnCause.OTHER_PROFILE
        if task := find_copy_task(issue, self._state):
            if not may_show_code(self._state, task.source.repo, issue.repo):
                return TurnCause.HIDDEN_SOURCE
            if not runner.sees(task.source.repo):
                return TurnCause.UNSEEN_SOURCE
        if barrier := self.barriers.find_barrier(issue):
            return TurnCause(barrier.value)
        if text_obstacle := self._find_text_obstacle(issue):
            return text_obstacle
        if runner.skills:
            required = collect_required_skills(issue, self._known_skills, self._state)
            if required and required.isdisjoint(runner.skills):
                return TurnCause.NO_SKILL
        was_given_back = runner.profile in GIVEN_BACK_BY.of(self._state).get(issue, ())
        return TurnCause.DECLINED if was_given_back else None


def find_text_obstacle(state: State, rights: Mapping[RepoId, PermissionCache], issue: IssueId) -> TurnCause | None:
    """Return why no agent may read the text of ``issue``, as far as the known ``rights`` tell, or None."""
    repository_rights = rights.get(issue.repo)
    if not is_known_untrusted(issue, state, repository_rights, trust_agents=False):
        return None
    if are_rights_hidden(repository_rights):
        return TurnCause.HIDDEN_RIGHTS
    is_by_outsider = is_known_untrusted(issue, state, repository_rights, trust_agents=True)
    return TurnCause.UNVOUCHED if is_by_outsider else TurnCause.UNAPPROVED
