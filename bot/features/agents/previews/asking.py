"""Posts a preview as a job, and collects what its runner reports."""

from collections.abc import Sequence

from bot.basics.errors import UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import RepoId
from bot.orchestrator.jobs.job import Job
from bot.orchestrator.jobs.posted import ListRequests, PostedJob
from bot.orchestrator.jobs.poster import JobPoster
from bot.record.draft import CrewFault
from bot.record.previews import PREVIEW_KIND, ChangePreview, PreviewQuestion, Sighting
from bot.runner_api.previews import PreviewFailure, PreviewInput, PreviewReport, PreviewTarget
from bot.state.feature_tables.accounts import get_profile_account
from bot.state.feature_tables.job_waits import JobObstacle


class PreviewFailed(UserMistake):
    """Raised when a whole look cannot be made. Its words are for the operator, and a thread gets only ``reason``."""

    def __init__(self, reason: PreviewFailure, explanation: str) -> None:
        super().__init__(explanation)
        self.reason = reason


async def preview_change(
    repos: Sequence[RepoId],
    question: PreviewQuestion,
    ports: JobPoster,
    list_requests: ListRequests = lambda _: (),
    *,
    waits_for_consent: bool = True,
) -> ChangePreview:
    """Have a runner answer ``question`` for each of ``repos``, and return the sightings in that order.

    The caller decides who may ask this, and who may learn the answer. ``list_requests`` counts only for a script,
    since a search and a copy run no command. Raises PreviewFailed.
    """
    if not (repos or question.copy):
        return ChangePreview(())
    if not ports.is_leading:
        advice = "ask at the leader, or open an issue and write `/ecos split` there"
        raise PreviewFailed(
            PreviewFailure.NO_RUNNER, f"only the group's leader can have repositories looked at: {advice}"
        )
    asking = _Asking(repos, question, ports)
    if question.script:
        asking.require_consent(list_requests, waits=waits_for_consent)
    return await asking.wait_for_preview()


def build_preview_job(subject: str, repos: Sequence[RepoId], question: PreviewQuestion) -> Job:
    """Say who may look: for a script only its own profile, and otherwise any runner that takes others' jobs."""
    needed = frozenset((*repos, *([question.copy.repo] if question.copy else ())))
    owners = (question.script,) if question.script else ()
    return Job(
        kind=PREVIEW_KIND,
        subject=subject,
        owners=owners,
        is_personal=bool(owners),
        repos=needed,
        own_repos=needed,
    )


class _Asking:
    """One look, from its job to its answer."""

    def __init__(self, repos: Sequence[RepoId], question: PreviewQuestion, ports: JobPoster) -> None:
        self._question = question
        self._state = ports.state
        self._board = ports.job_board
        self._has_ended = ports.create_signal()
        self._repos = dict.fromkeys(repos)
        self._sightings: dict[RepoId, Sighting] = {}
        self._diffs: dict[str, str] = {}
        self._refusal: PreviewFailed | None = None
        self._posted = PostedJob(
            job=build_preview_job(self._board.name_subject(PREVIEW_KIND), repos, question),
            job_input=lambda _: self._build_input(),
            result_type=PreviewReport,
            on_change=self._note_change,
            uses_agent=bool(question.script),
            waits_for_runner=False,
        )

    def require_consent(self, list_requests: ListRequests, *, waits: bool) -> None:
        self._posted.list_requests = list_requests
        self._posted.waits_for_consent = waits

    async def wait_for_preview(self) -> ChangePreview:
        with self._board.post(self._posted):
            await self._has_ended.wait()
        if not self._is_complete:
            raise self._refusal or self._explain_failure()
        sightings = (self._sightings[repo] for repo in self._repos)
        with_diffs = (replace(sighting, diff=self._diffs.get(sighting.change, "")) for sighting in sightings)
        return ChangePreview(tuple(with_diffs), self._question.copy)

    @property
    def _is_complete(self) -> bool:
        copy = self._question.copy
        return len(self._sightings) == len(self._repos) and (copy is None or bool(copy.commit))

    def _build_input(self) -> PreviewInput:
        question = self._question
        left = (repo for repo in self._repos if repo not in self._sightings)
        return PreviewInput(
            question=question,
            targets=tuple(PreviewTarget(repo, self._get_name(repo)) for repo in left),
            source_name=self._get_name(question.copy.repo) if question.copy else "",
            slots=dict(get_profile_account(question.script, self._state).chosen).get("slots"),
        )

    def _get_name(self, repo: RepoId) -> str:
        return str(self._state.repositories[repo].snapshot.name)

    def _note_change(self) -> None:
        if report := self._posted.result:
            self._add_report(report)
        if self._is_complete or self._refusal or self._posted.failure:
            self._has_ended.set()

    def _add_report(self, report: PreviewReport) -> None:
        if report.failure:
            self._refusal = PreviewFailed(report.failure, report.detail)
        if report.source and (copy := self._question.copy):
            # A runner that takes over must compare with the same version.
            self._question = replace(self._question, copy=replace(copy, commit=report.source.commit))
        if (sighting := report.sighting) and sighting.repo in self._repos:
            self._sightings[sighting.repo] = sighting
            if sighting.change and sighting.diff:
                self._diffs.setdefault(sighting.change, sighting.diff)

    def _explain_failure(self) -> PreviewFailed:
        failure = self._posted.failure
        assert failure
        script = self._question.script
        match failure.fault:
            case CrewFault.NO_RUNNER if self._board.explain_wait(self._posted.job) is JobObstacle.NOT_ALLOWED:
                explanation = f"{script} does not work for whoever approved this: comment `/ecos run` there to allow it"
                return PreviewFailed(PreviewFailure.RUNNER_FAILED, explanation)
            case CrewFault.NO_RUNNER:
                command = f"ecos run --agent {script}" if script else "ecos run"
                advice = f"start `ecos up`, or `{command}` with a token for all of them"
                return PreviewFailed(
                    PreviewFailure.NO_RUNNER, f"no runner is there to look at the repositories: {advice}"
                )
            case CrewFault.AGENT_PAUSED | CrewFault.AGENT_LIMIT:
                explanation = (
                    f"the script {script} is paused, or has reached a daily limit: `ecos run status` says which"
                )
                return PreviewFailed(PreviewFailure.SCRIPT_PAUSED, explanation)
            case CrewFault.AGENT_FAILED if not self._posted.agent:  # The operator's machine cannot load the profile.
                return PreviewFailed(PreviewFailure.UNKNOWN_SCRIPT, failure.detail)
            case _:
                cause = failure.detail or "its runner has stopped"
                return PreviewFailed(PreviewFailure.RUNNER_FAILED, f"ecos could not look at the repositories: {cause}")
