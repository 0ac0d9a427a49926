"""Has a script or a copy tried in the chosen repositories, as far as a plan's readers may learn the result."""

from collections.abc import Sequence

from bot.basics.vocabulary import RepoId
from bot.features.agents.batches.survey import Survey
from bot.features.agents.previews.asking import preview_change
from bot.orchestrator.jobs.posted import ListRequests
from bot.orchestrator.jobs.poster import JobPoster
from bot.record.previews import ChangePreview, CopySource, CopyState, PreviewQuestion
from bot.state.model import State
from bot.state.visibility import may_show_code


def may_survey(repo: RepoId, source: CopySource | None, plan_repo: RepoId, state: State) -> bool:
    """Return whether the readers of a plan in ``plan_repo`` may see the diff in ``repo``, and its own readers too."""
    if not may_show_code(state, repo, plan_repo):
        return False
    return source is None or all(may_show_code(state, source.repo, readers) for readers in (repo, plan_repo))


async def make_survey(
    repos: Sequence[RepoId],
    question: PreviewQuestion,
    plan_repo: RepoId,
    ports: JobPoster,
    *,
    adds_copies: bool,
    list_requests: ListRequests = lambda _: (),
) -> Survey:
    """Look at ``repos`` for a plan in ``plan_repo``. Raises PreviewFailed.

    Without ``adds_copies``, a copy is only for the repositories that have its path.
    """
    source = question.copy
    targets = [repo for repo in repos if source is None or repo != source.repo]
    readable = [repo for repo in targets if may_show_code(ports.state, repo, plan_repo)]
    preview = await preview_change(readable, question, ports, list_requests)
    meant = [row for row in preview.sightings if adds_copies or row.copy_state is not CopyState.MISSING]
    # A repository that may not get the source is named only if the copy would have been for it.
    sightings = tuple(row for row in meant if may_survey(row.repo, source, plan_repo, ports.state))
    unseen = [repo for repo in targets if repo not in readable] + [row.repo for row in meant if row not in sightings]
    return Survey(
        ChangePreview(sightings, preview.source), tuple(unseen), is_for_existing_copies=bool(source) and not adds_copies
    )
