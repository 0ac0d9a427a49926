"""Makes the look that ``/ecos split --look`` or ``--copy`` asks for, within the rights of the person who asks."""

from collections.abc import Sequence
from copy import replace
from functools import partial

from bot.basics.errors import Outage
from bot.basics.vocabulary import OPERATOR, Permission, RepoId
from bot.features.agents.batches.approval import is_script_name, resolve_source
from bot.features.agents.batches.survey import Survey
from bot.features.agents.batches.surveying import make_survey
from bot.features.agents.previews.asking import PreviewFailed
from bot.features.agents.split_drafts.repositories import list_given_repositories
from bot.features.plans.drafts.table import Draft
from bot.features.plans.drafts.writers.draft_writer import NoDraft, build_item_audience
from bot.github import reader
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import Audience
from bot.record.draft import CrewFault
from bot.record.link import Provenance
from bot.record.previews import CopySource, PreviewQuestion
from bot.record.text import Span
from bot.runner_api.previews import PreviewFailure
from bot.work.requests import list_split_requests


def is_for_existing_copies(draft: Draft, audience: Audience) -> bool:
    """Return whether ``draft`` is for a copy, and nobody has chosen its repositories."""
    return bool(draft.copy) and not (draft.repositories or list_given_repositories(draft.item, audience))


async def survey_for_draft(draft: Draft, task: str, repos: Sequence[RepoId], context: WorkerContext) -> Survey:
    """Look at ``repos`` for ``draft``, whose issues say ``task``. Raises NoDraft if nothing can be proposed."""
    audience = build_item_audience(draft.item, context)
    source = _read_source(draft.copy, audience) if draft.copy else None
    if source is None and not is_script_name(draft.script):
        raise _refuse(PreviewFailure.UNKNOWN_SCRIPT)
    forbidden = () if source else await _list_forbidden_repos(draft, repos, context)
    try:
        survey = await make_survey(
            [repo for repo in repos if repo not in forbidden],
            PreviewQuestion(script=draft.script, copy=source, task=task),
            draft.item.repo,
            context,
            adds_copies=not is_for_existing_copies(draft, audience),
            list_requests=partial(list_split_requests, draft.item, draft.by, draft.at),
        )
    except PreviewFailed as failure:
        raise _refuse(failure.reason, str(failure)) from failure
    _require_something_to_propose(survey, draft)
    return replace(survey, forbidden=forbidden)


def _require_something_to_propose(survey: Survey, draft: Draft) -> None:
    if survey.has_changes:
        return
    if survey.failures:
        raise _refuse(PreviewFailure.RUNNER_FAILED, survey.failures[0].fault)
    if not survey.repos:
        raise _refuse("unseen" if survey.unseen else "no-copies")
    if draft.every is None:
        raise _refuse("no-change")


def _read_source(value: Span | str, audience: Audience) -> CopySource:
    words = value if isinstance(value, str) else (audience.words(value.text) or "")[value.start : value.end]
    if (source := resolve_source(words, audience)) is None:
        raise _refuse(PreviewFailure.SOURCE_MISSING)
    return source


async def _list_forbidden_repos(draft: Draft, repos: Sequence[RepoId], context: WorkerContext) -> tuple[RepoId, ...]:
    """List the repositories in which the person could not have the script run by approving it. Raises NoDraft."""
    if draft.by.by == OPERATOR:
        return ()
    if not draft.by.right.is_at_least(Permission.WRITE):
        raise _refuse("may-not-look")
    try:
        forbidden = tuple([repo for repo in repos if not await _may_write(draft.by, repo, context)])
    except Outage as outage:
        raise _refuse("unlisted", str(outage)) from outage
    if len(forbidden) == len(repos):
        raise _refuse("may-not-look")
    return forbidden


async def _may_write(person: Provenance, repo: RepoId, context: WorkerContext) -> bool:
    repository = context.state.repositories[repo]
    if repository.installation is None:
        return False
    call = reader.build_permission_call(repository.installation, repository.snapshot.name, person.login)
    return reader.read_permission(await context.send(call), person.by, or_unknown=True).is_at_least(Permission.WRITE)


def _refuse(problem: str, trouble: str | None = None) -> NoDraft:
    return NoDraft(CrewFault.UNGROUNDED, trouble, choice_problem=str(problem))
