"""Who may take a look, and how the bot puts its reports together."""

import asyncio
from types import SimpleNamespace

import pytest

from bot.basics.vocabulary import RepoName, Visibility
from bot.features.agents.previews.asking import PreviewFailed, build_preview_job, preview_change
from bot.orchestrator.jobs.board import JobBoard
from bot.orchestrator.jobs.job import Taker
from bot.orchestrator.jobs.rights import find_job_obstacle
from bot.record.previews import PREVIEW_KIND, CopySource, PreviewQuestion, Sighting
from bot.record.snapshots import RepositorySnapshot
from bot.runner_api.previews import PreviewReport
from bot.state.model import Repository, State
from tests.state.harness import APP, INSTALLATION, OWNER

SEARCH = PreviewQuestion(searches=("text:x",))
SCRIPT = PreviewQuestion(script="fix")
COPY = PreviewQuestion(copy=CopySource(3, "hook"))


@pytest.mark.parametrize(
    ("question", "agent", "works", "has_grant", "obstacle"),
    [
        (SEARCH, "kilo", {1, 2}, True, None),
        (SEARCH, "kilo", {1}, True, "repositories"),
        (SEARCH, "kilo", {1, 2}, False, "not-granted"),
        (COPY, "kilo", {1, 2}, True, "repositories"),
        (SCRIPT, "fix", {1, 2}, False, None),
        (SCRIPT, "fix", {1}, False, "repositories"),
        (SCRIPT, "kilo", {1, 2}, True, "no-runner"),
    ],
)
def test_runner_must_cover_all_that_it_looks_at_and_only_a_script_tries_itself(
    question, agent, works, has_grant, obstacle
):
    taker = Taker(
        agent=agent, runner="far", profile=agent, kinds={PREVIEW_KIND}, works=frozenset(works), takes_all_jobs=has_grant
    )

    assert find_job_obstacle(build_preview_job("look 1", (1, 2), question), taker) == obstacle


def build_poster(*, is_leading=True):
    state = State(app=APP)
    for repo in (1, 2, 3):
        snapshot = RepositorySnapshot(repo, RepoName("acme", f"r{repo}"), OWNER.id, Visibility.PRIVATE)
        state.repositories = state.repositories.set(repo, Repository(snapshot, INSTALLATION))
    return SimpleNamespace(state=state, job_board=JobBoard(), is_leading=is_leading, create_signal=asyncio.Event)


@pytest.mark.anyio
async def test_runner_that_takes_over_gets_the_rest_and_the_same_source_and_a_stray_sighting_is_dropped():
    poster = build_poster()
    asking = asyncio.create_task(preview_change((1, 2), COPY, poster))
    await asyncio.sleep(0)
    (posted,) = poster.job_board.posted

    def report(**fields):
        posted.result = PreviewReport(**fields)
        posted.on_change()

    report(source=CopySource(3, "hook", "abc"))
    report(sighting=Sighting(2, change="same", diff="+x"))
    report(sighting=Sighting(3))
    order = posted.build_input()
    report(sighting=Sighting(1, change="same"))

    assert ([target.name for target in order.targets], order.question.copy.commit) == (["acme/r1"], "abc")
    assert [(row.repo, row.diff) for row in (await asking).sightings] == [(1, "+x"), (2, "+x")]


@pytest.mark.anyio
async def test_member_of_a_group_that_does_not_lead_refuses_at_once():
    with pytest.raises(PreviewFailed, match="leader"):
        await preview_change((1,), SEARCH, build_poster(is_leading=False))
