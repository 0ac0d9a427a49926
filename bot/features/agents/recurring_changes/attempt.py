"""Tries one occurrence of a recurring change: checks the approver's rights, looks, and says what is to be proposed."""

from collections.abc import Callable

from bot.basics.errors import Outage
from bot.basics.record import replace
from bot.basics.vocabulary import OPERATOR, IssueId, Permission, RepoId, TextId
from bot.features.agents.previews.asking import PreviewFailed, preview_change
from bot.features.agents.recurring_changes import choice
from bot.features.agents.recurring_changes.facts import OccurrenceTried
from bot.features.agents.recurring_changes.words import OccurrenceWords, choose_words
from bot.features.plans.drafts.handlers import make_draft_id
from bot.github import reader
from bot.github.objects import GitHubRepository
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import Audience
from bot.record.previews import ChangePreview, PreviewQuestion
from bot.record.text import Place, Text, make_salted_text
from bot.state.feature_tables.consent import WorkRequest
from bot.state.feature_tables.recurring_changes import (
    NewOccurrence,
    OccurrenceOutcome,
    OccurrenceReport,
    OmissionReason,
    RecurringChange,
    RepoChange,
)
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.work.requests import build_recurring_change_request


class OccurrenceAttempt:
    """One try of the occurrence of ``order`` that is due. It writes nothing, so it can be repeated after a restart."""

    def __init__(
        self, plan: IssueId, recurring_change: RecurringChange, context: WorkerContext, salt: Callable[[], bytes]
    ) -> None:
        self.texts: list[Text] = []
        """The new texts that the result names."""
        self._plan = plan
        self._recurring_change = recurring_change
        self._context = context
        self._salt = salt
        self._omissions: dict[RepoId, OmissionReason] = {}
        self._fault: TextId | None = None

    async def run(self) -> OccurrenceTried:
        recurring_change = self._recurring_change
        rights = await self._fetch_rights()
        state = self._context.state
        if self._plan.repo not in state.repositories:
            return self._report(OccurrenceOutcome.NO_REPOSITORY)
        if choice.has_lost_rights(self._plan, recurring_change, rights):
            return self._report(OccurrenceOutcome.RIGHTS_LOST)
        if Permission.UNKNOWN in (rights.get(repo) for repo in self._list_essential_repos()):
            return self._report(OccurrenceOutcome.NO_GITHUB)
        if choice.find_open_occurrence(self._plan, recurring_change, state, self._context.words):
            return self._report(OccurrenceOutcome.SKIPPED)
        for repo in recurring_change.repos:
            if reason := choice.find_reason_to_skip_preview(repo, recurring_change, rights, state):
                self._omissions[repo] = reason
        repos = [repo for repo in recurring_change.repos if repo not in self._omissions]
        if not repos:
            has_outage = OmissionReason.FAILED in self._omissions.values()
            return self._report(OccurrenceOutcome.NO_GITHUB if has_outage else OccurrenceOutcome.NO_REPOSITORY)
        audience = Audience(state, self._context.words, "", state.repositories[self._plan.repo].snapshot)
        words = choose_words(self._plan, recurring_change, repos, audience)
        source = replace(recurring_change.copy, keeps_to_path=True) if recurring_change.copy else None
        question = PreviewQuestion(script=recurring_change.script, copy=source, task=str(words))
        try:
            # One order that waits for a person must not hold up the others.
            preview = await preview_change(repos, question, self._context, self._list_requests, waits_for_consent=False)
        except PreviewFailed as failure:
            self._fault = self._keep_text(str(failure), Place(self._plan.repo, self._plan.number))
            return self._report(OccurrenceOutcome.PREVIEW_FAILED)
        return await self._propose_changes(preview, words)

    def _list_requests(self, state: State) -> list[WorkRequest]:
        return [build_recurring_change_request(self._plan, self._recurring_change, state)]

    def _list_essential_repos(self) -> list[RepoId]:
        """List the repositories of the plan and of the source. An archived plan lets nobody write."""
        state = self._context.state
        own = [self._plan.repo] if choice.is_usable(self._plan.repo, state) else []
        source = self._recurring_change.copy
        return [*own, source.repo] if source and source.repo in state.repositories else own

    async def _fetch_rights(self) -> choice.Rights:
        """Ask GitHub for the approver's role in each repository that matters."""
        usable = [repo for repo in self._recurring_change.repos if choice.is_usable(repo, self._context.state)]
        return {repo: await self._fetch_role(repo) for repo in dict.fromkeys((*self._list_essential_repos(), *usable))}

    async def _fetch_role(self, repo: RepoId) -> Permission:
        approver = self._recurring_change.by
        if approver.by == OPERATOR:
            return Permission.ADMIN
        state = self._context.state
        repository = state.repositories.get(repo)
        if repository is None or repository.installation is None or state.is_inaccessible(repository):
            return Permission.UNKNOWN
        call = reader.build_permission_call(repository.installation, repository.snapshot.name, approver.login)
        try:
            return reader.read_permission(await self._context.send(call, background=True), approver.by, or_unknown=True)
        except Outage:
            return Permission.UNKNOWN

    async def _propose_changes(self, preview: ChangePreview, words: OccurrenceWords) -> OccurrenceTried:
        """Return the report of a round that has looked, with a new round if a repository is left that differs."""
        context = self._context
        rejected = choice.update_rejections(self._recurring_change, preview.sightings, context.state, context.words)
        changes: dict[RepoId, str] = {}
        for sighting in preview.sightings:
            if sighting.fault and self._fault is None:
                self._fault = self._keep_text(sighting.fault, Place(sighting.repo))
            reason = choice.find_reason_not_to_propose(sighting, rejected)
            if reason is None and sighting.change:
                reason = await self._find_reason_not_to_file(sighting.repo)
            if reason:
                self._omissions[sighting.repo] = reason
            elif sighting.change:
                changes[sighting.repo] = sighting.change
        new_occurrence = self._build_new_occurrence(changes, preview, words)
        return self._report(
            OccurrenceOutcome.OPENED if new_occurrence else OccurrenceOutcome.QUIET, rejected, new_occurrence
        )

    async def _find_reason_not_to_file(self, repo: RepoId) -> OmissionReason | None:
        """Ask GitHub whether ``repo`` has issues turned on, which the state does not know."""
        repository = self._context.state.repositories.get(repo)
        if repository is None or repository.installation is None:
            return OmissionReason.UNUSABLE
        call = reader.build_repository_call(repository.installation, repository.snapshot.name)
        try:
            found = reader.parse_if_present(await self._context.send(call), GitHubRepository, "a repository")
        except Outage:
            return OmissionReason.FAILED
        return OmissionReason.UNUSABLE if found is None or found.has_issues is False else None

    def _build_new_occurrence(
        self, changes: dict[RepoId, str], preview: ChangePreview, words: OccurrenceWords
    ) -> NewOccurrence | None:
        state = self._context.state
        differing = [repo for repo in changes if choice.is_usable(repo, state)]  # A preview can take minutes.
        if not differing:
            return None
        seen = (sighting.repo for sighting in preview.sightings if choice.is_usable(sighting.repo, state))
        home = choice.choose_home(self._plan, [*seen], differing, state)
        repos = [repo for repo in differing if may_readers_know(state, repo, home)]
        self._omissions |= {repo: OmissionReason.OTHER_READERS for repo in differing if repo not in repos}
        if not repos:
            return None
        return NewOccurrence(
            home=home,
            draft=make_draft_id(f"round@{self._recurring_change.due}", self._plan),
            proposal=self._keep_text(words.render_draft(), Place(home)),
            changes=tuple((repo, changes[repo]) for repo in repos),
            source=preview.source,
        )

    def _keep_text(self, words: str, place: Place) -> TextId:
        self.texts.append(make_salted_text(words, self._salt(), place))
        return self.texts[-1].id

    def _report(
        self,
        outcome: OccurrenceOutcome,
        rejected: tuple[RepoChange, ...] | None = None,
        new_round: NewOccurrence | None = None,
    ) -> OccurrenceTried:
        report = OccurrenceReport(outcome, self._context.now, tuple(sorted(self._omissions.items())), self._fault)
        return OccurrenceTried(self._plan, self._recurring_change.due, report, rejected, new_round)
