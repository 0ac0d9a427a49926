"""Decides when to survey the App's installations on GitHub, and which causes wait for a survey.

A survey is made at the start of a term, when a webhook comes from an unknown installation, when GitHub
refuses or restores access to an installation, and regularly while an installation is suspended or its
repositories are not listed. A survey is also made when a repository leaves or returns, since the webhook that
said so may be late, and when the deadline of a repository that is out of reach has passed.

What a survey finds enters the log as inbounds of its own. A cause whose installation is unknown waits for
them, because they decide what a name like ``api#29`` means.
"""

from collections.abc import Callable, Iterator

from bot.basics.errors import Outage
from bot.basics.vocabulary import InstallationId, Instant
from bot.github.reader import NotOffered
from bot.orchestrator.inputs.admission import is_admitted, may_change_selection
from bot.orchestrator.inputs.incoming_text import get_inbound_source, is_from_removed_source
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.sync.survey import (
    Found,
    build_installation_changes,
    build_take_over_removals,
    mark_overdue_as_gone,
    require_app_for_token_owners,
    survey_installations,
)
from bot.record.inbound import Inbound, InstallationChange, InstallationChanged
from bot.record.payload import Received
from bot.state.model import State
from bot.state.reachability import list_retention_deadlines

SURVEY_WORK_NAME = "survey"
"""The survey's name in the log and among the delays."""
MAX_LIST_REFUSALS = 5
"""After this many refusals in a row, ecos goes on without an installation's list of repositories.

It retries before that, since GitHub may refuse the list of a new installation at first.
"""


def is_undecided_survey(cause: str, state: State) -> bool:
    """Return whether ``cause`` is a result of a survey that waits for its decision and is not parked."""
    waiting = state.waiting_causes.get(cause) if cause.startswith(f"{SURVEY_WORK_NAME}:") else None
    return waiting is not None and waiting.parked is None


class SurveyWorker:
    """Surveys the installations on GitHub whenever that is due, and holds back the causes that need the result."""

    def __init__(self, context: WorkerContext) -> None:
        self._context = context
        self.opened: Callable[[], None] = lambda: None
        """A callback that is called when causes that waited for a survey may continue."""
        self._wake_up = context.watch_state(lambda state: state.installations)
        context.watch_state(lambda state: state.removed_repos, self._wake_up)
        # Wake up when the machine resumes, since timers stand still while it sleeps.
        context.watch_state(lambda _: context.active_since, self._wake_up)
        self._left_at_last_survey = context.state.removed_repos
        """The value of ``state.removed_repos`` at the start of the last survey."""
        self._is_survey_requested = True
        self._delays_all_causes = True
        """Whether all causes must wait: during the first survey, and while the results of a survey are being
        decided.
        """
        self._installations_not_found: set[InstallationId] = set()
        self._unknown_installations: set[InstallationId] = set()
        self._lost_installations: set[InstallationId] = set()
        """The lost installations of which the operator has been warned."""
        self._last_survey_at = Instant(0)
        self._refusals = 0
        """How often in a row GitHub has refused to show a list of repositories."""

    async def run(self) -> None:
        """Make a survey whenever one is due and log its results. Back off while GitHub does not answer."""
        context = self._context
        failures = 0
        context.on_token_refused = self.on_token_refused
        context.request_survey = self._request_survey
        while True:
            while not self._is_survey_due():
                await self._wake_up.wait(self._find_next_survey_time())
            self._is_survey_requested = False
            self._left_at_last_survey = context.state.removed_repos
            try:
                complete = self._refusals < MAX_LIST_REFUSALS
                results = await survey_installations(lambda: context.state, context.send, complete=complete)
                if not context.as_user:
                    require_app_for_token_owners(results, context.state)
            except Outage as outage:
                self._refusals += isinstance(outage, NotOffered)
                retry_at = context.postpone_work(SURVEY_WORK_NAME, str(outage), failures)
                failures = failures + 1
                self._is_survey_requested = True
                self._delays_all_causes = False
                self.opened()
                await context.wait_for_retry(retry_at)
                continue
            failures = 0
            self._last_survey_at = context.now
            for result in results:
                notice_name = f"list of repositories for {result.installation.account.login}"
                context.notices.record_availability(notice_name, result.unlisted)
            if all(result.unlisted is None for result in results):
                self._refusals = 0
            await self._log_survey_results(results)
            self._warn_of_lost_installations(results)

    def is_blocked(self, installation: InstallationId | None) -> bool:
        """Return whether a cause of ``installation`` must wait, and request a survey if the installation is unknown.

        The results of a survey are decided first, since a name may belong to any installation. While GitHub
        does not answer, causes of known installations do not wait.
        """
        if self._delays_all_causes or installation in self._unknown_installations:
            return True
        if self._context.state.is_suspended(installation):
            return True
        return self.request_survey_if_unknown(installation)

    def request_survey_if_unknown(self, installation: InstallationId | None) -> bool:
        """Request a survey if ``installation`` is unknown and no survey has looked for it. Return whether one
        was requested.
        """
        if installation is None or installation in self._context.state.installations:
            return False
        if installation in self._installations_not_found:
            return False
        self._unknown_installations.add(installation)
        self._request_survey()
        return True

    def on_inbound_received(self, inbound: Inbound) -> None:
        """Request a survey if ``inbound`` suggests that the installations or their repositories have changed.

        That is so if an installation was suspended or unsuspended, since no webhooks came meanwhile; if its
        account was renamed, since all its repositories have other names then; if the webhook is from a
        repository that left, since it may have returned; and if the policy may select other repositories now.
        """
        suspension_may_differ = (
            isinstance(inbound, InstallationChanged) and inbound.change is InstallationChange.CHANGED
        )
        state = self._context.state
        repositories_may_differ = is_from_removed_source(inbound, state) or may_change_selection(inbound, state)
        if suspension_may_differ or repositories_may_differ or self._is_owner_renamed(inbound):
            self._request_survey()

    def on_token_refused(self, installation: InstallationId) -> None:
        """Request a survey to learn whether ``installation``, which gets no token, is suspended, unless one
        was just made.
        """
        was_just_surveyed = self._context.now < self._last_survey_at + self._context.limits.longest_retry
        if not was_just_surveyed and not self._context.state.is_suspended(installation):
            self._request_survey()

    def on_policy_adopted(self) -> None:
        """Request a survey, since a new policy may list more owners.

        In a group, a policy is adopted without a restart of the leader.
        """
        self._request_survey()

    def on_repository_not_found(self) -> None:
        """Request a survey to learn the new name of a repository that GitHub does not find, unless one was
        just made.
        """
        if self._context.now >= self._last_survey_at + self._context.limits.renamed:
            self._request_survey()

    def _request_survey(self) -> None:
        self._is_survey_requested = True
        self._wake_up.set()

    def _is_survey_due(self) -> bool:
        """Return whether a survey was requested, a repository has left or returned, or the time for a repeat has come.

        Surveys are repeated because the webhook that ends a suspension may be lost, and a list that was
        refused may be shown later.
        """
        next_survey_at = self._find_next_survey_time()
        has_left_changed = self._context.state.removed_repos is not self._left_at_last_survey
        return (
            self._is_survey_requested
            or has_left_changed
            or (next_survey_at is not None and next_survey_at <= self._context.now)
        )

    def _find_next_survey_time(self) -> Instant | None:
        """Return when a survey is due without a request, or None if there is no reason to repeat it."""
        state = self._context.state
        deadlines = list_retention_deadlines(state).values()
        is_overdue = any(deadline <= self._last_survey_at for deadline in deadlines)
        is_suspended = any(account.suspended for account in state.installations.values())
        if self._refusals or is_suspended or is_overdue:
            return Instant(self._last_survey_at + self._context.limits.suspended)
        return min(deadlines, default=None)

    def _is_owner_renamed(self, inbound: Inbound) -> bool:
        """Return whether a webhook names the owner of a known installation by a login that the state does not know."""
        source = get_inbound_source(inbound)
        if source is None or source.repository is None or source.installation is None:
            return False
        account = self._context.state.installations.get(source.installation)
        return (
            account is not None
            and account.id == source.repository.owner
            and not account.has_or_had_login(source.repository.name.owner)
        )

    async def _log_survey_results(self, results: tuple[Found, ...]) -> None:
        """Log the changes and wait for their decisions. Then release waiting causes, unless another survey is due."""
        context = self._context
        self._delays_all_causes = True
        cause_prefix = f"{SURVEY_WORK_NAME}:{context.term}:{context.now}"
        changes = {f"{cause_prefix}:{number}": change for number, change in enumerate(self._list_changes(results))}
        await context.scheduler.run_concurrently([self._log_change(cause, change) for cause, change in changes.items()])
        for number, change in enumerate(build_take_over_removals(context.state, as_user=context.as_user), len(changes)):
            await self._log_change(f"{cause_prefix}:{number}", change)
        self._delays_all_causes = False
        context.has_surveyed = True
        context.on_caught_up()
        if not self._is_survey_requested:
            self._installations_not_found |= self._unknown_installations - set(context.state.installations)
            self._unknown_installations.clear()
        self.opened()

    def _warn_of_lost_installations(self, results: tuple[Found, ...]) -> None:
        """Warn once of each lost installation that no other has replaced."""
        for installation in (result.installation for result in results if result.is_lost):
            if installation.id in self._context.state.installations and installation.id not in self._lost_installations:
                self._lost_installations.add(installation.id)
                self._context.warn(
                    f"the App is not installed for {installation.account.login}: install it there, "
                    "or take that owner out of ecosystem.yml"
                )

    async def _log_change(self, cause: str, change: InstallationChanged) -> None:
        """Log one change of an installation, and wait for its decision."""
        await self._context.propose(Received(change), cause)
        await self._context.wait_for_decision(cause)

    def _list_changes(self, results: tuple[Found, ...]) -> Iterator[InstallationChanged]:
        """Yield the changes of installations that the survey has found.

        If another webhook determined the first owner meanwhile, other owners are left out.
        """
        state = self._context.state
        for result in results:
            for change in build_installation_changes(mark_overdue_as_gone(result, state, self._last_survey_at), state):
                if is_admitted(change, state):
                    yield change
