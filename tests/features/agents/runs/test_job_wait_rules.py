"""When a job counts as one that no runner takes, and which merges a runner with ``--once`` waits for."""

from types import SimpleNamespace

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Language
from bot.features.agents.runs.jobs.moving_merges import MAX_SHORT_CI, list_moving_pulls
from bot.features.agents.runs.jobs.waits import GRACE_CHECKS, RETURN_CHECKS, _find_untold_request, settle_wait
from bot.features.pulls.merging.testing.job_wait_texts import TEXTS
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.record.policy import Agent
from bot.record.snapshots import Actor
from bot.state.feature_tables.agents import AGENTS
from bot.state.feature_tables.drops import DROPS
from bot.state.feature_tables.job_waits import (
    JOB_WAITS,
    TOLD_REQUESTS,
    JobObstacle,
    JobWait,
    is_waiting_only_for_runner,
)
from bot.state.feature_tables.landings import LANDINGS
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeCause, MergeNote, MergeRequest, RequestedPull
from bot.state.feature_tables.pull_tests import PULL_TESTS, is_run_with_token

ASKED_AT = 1_000
ABSENT = JobWait("merge_test", "kilo", ASKED_AT, JobObstacle.NO_RUNNER)
UNGRANTED = replace(ABSENT, obstacle=JobObstacle.NOT_GRANTED)
OTHER_UNGRANTED = replace(UNGRANTED, closest="second")
SERVED = replace(ABSENT, obstacle=None)
LATER = replace(ABSENT, since=ASKED_AT + 1)
LIBRARY, PROGRAM, OTHER = (IssueId(repo, 1) for repo in (1, 2, 3))


@pytest.mark.parametrize(
    ("stored", "seen", "settled"),
    [
        pytest.param(None, [SERVED] * GRACE_CHECKS, None, id="a runner is there"),
        pytest.param(None, [ABSENT] * (GRACE_CHECKS - 1), None, id="grace"),
        pytest.param(None, [SERVED] + [ABSENT] * (GRACE_CHECKS - 1), None, id="grace after a runner has left"),
        pytest.param(None, [ABSENT] * GRACE_CHECKS, ABSENT, id="no runner"),
        pytest.param(None, [ABSENT, UNGRANTED] * GRACE_CHECKS, UNGRANTED, id="only a runner that lacks something"),
        pytest.param(ABSENT, [ABSENT], ABSENT, id="new leader"),
        pytest.param(ABSENT, [SERVED], SERVED, id="a runner comes"),
        pytest.param(ABSENT, [ABSENT, UNGRANTED] * GRACE_CHECKS, ABSENT, id="another reason comes and goes"),
        pytest.param(ABSENT, [UNGRANTED] * GRACE_CHECKS, UNGRANTED, id="another reason stays"),
        pytest.param(UNGRANTED, [OTHER_UNGRANTED] * GRACE_CHECKS, OTHER_UNGRANTED, id="another agent lacks the same"),
        pytest.param(SERVED, [ABSENT] * (RETURN_CHECKS - 1), SERVED, id="the runner may come again"),
        pytest.param(SERVED, [ABSENT] * RETURN_CHECKS, ABSENT, id="the runner stays away"),
        pytest.param(ABSENT, [LATER], None, id="a new job has its own grace"),
        pytest.param(SERVED, [LATER] * GRACE_CHECKS, LATER, id="a new job has no runner"),
    ],
)
def test_wait_is_stored_only_once_it_lasts(stored, seen, settled):
    assert settle_wait(stored, seen) == settled


def build_state(notes, waits):
    """Return as much of a state as has one request, whose pull requests wait for ``notes``."""
    pulls = tuple(RequestedPull(pull, "head", "main", note=note) for pull, note in notes.items())
    request = MergeRequest(DASHBOARD_OPERATOR, ASKED_AT, pulls)
    tables = {MERGE_REQUESTS.name: {LIBRARY: request}, JOB_WAITS.name: waits, LANDINGS.name: {}, PULL_TESTS.name: {}}
    return SimpleNamespace(tables=tables, items=notes), request


TEST_DUE = MergeNote(MergeCause.TEST_DUE)
CHECKS = MergeNote(MergeCause.CHECKS_RUNNING)
AFTER_LIBRARY = MergeNote(MergeCause.TURN, items=(LIBRARY,))
AFTER_PROGRAM = MergeNote(MergeCause.DEPENDENT_PENDING, items=(PROGRAM,))


@pytest.mark.parametrize(
    ("notes", "waits", "is_waiting"),
    [
        ({}, {}, False),
        ({LIBRARY: TEST_DUE}, {}, False),
        ({LIBRARY: TEST_DUE}, {LIBRARY: SERVED}, False),
        ({LIBRARY: TEST_DUE}, {LIBRARY: LATER}, False),
        ({LIBRARY: TEST_DUE, PROGRAM: AFTER_LIBRARY}, {LIBRARY: ABSENT}, True),
        ({OTHER: AFTER_LIBRARY, LIBRARY: AFTER_PROGRAM, PROGRAM: TEST_DUE}, {PROGRAM: ABSENT}, True),
        ({LIBRARY: TEST_DUE, OTHER: CHECKS}, {LIBRARY: ABSENT}, False),
    ],
)
def test_request_waits_for_a_runner_only_if_nothing_else_of_it_can_go_on(notes, waits, is_waiting):
    state, request = build_state(notes, waits)

    assert is_waiting_only_for_runner(request, state) == is_waiting


@pytest.mark.parametrize(
    ("note", "waits", "elapsed", "is_moving"),
    [
        (None, {}, MAX_SHORT_CI, True),
        (TEST_DUE, {}, MAX_SHORT_CI, True),
        (TEST_DUE, {LIBRARY: ABSENT}, 0, False),
        (CHECKS, {}, MAX_SHORT_CI - 1, True),
        (CHECKS, {}, MAX_SHORT_CI, False),
        (MergeNote(MergeCause.TEST_FAULT), {}, 0, False),
        (MergeNote(MergeCause.CHECKS_MISSING), {}, 0, False),
    ],
)
def test_chain_moves_only_while_its_library_needs_no_person_and_no_long_ci(note, waits, elapsed, is_moving):
    state, _ = build_state({LIBRARY: note, PROGRAM: AFTER_LIBRARY}, waits)

    moving = [requested.pull for _, requested in list_moving_pulls(state, ASKED_AT + elapsed)]

    assert moving == [LIBRARY, PROGRAM] * is_moving


def word_wait(language, kind, obstacle, *, has_token=False, closest=""):
    names = {"profile": "kilo", "has_token": has_token, "closest": closest, "is_sandbox": False}
    return TEXTS[language].job_wait(kind=kind, obstacle=obstacle.value, **names)


@pytest.mark.parametrize("language", [Language.ENGLISH, Language.FRENCH])
def test_each_kind_and_obstacle_has_its_own_words_and_none_advises_to_skip_a_test(language):
    words = {
        (kind, obstacle): word_wait(language, kind, obstacle)
        for kind in ("merge_test", "pin", "revert")
        for obstacle in JobObstacle
    }

    assert len({*words.values()}) == len(words)
    for (_, obstacle), text in words.items():
        assert "`ecos run --agent kilo`" in text
        assert ("--jobs" in text) == (obstacle is JobObstacle.NOT_GRANTED)
        assert ("`ECOS_BUBBLEWRAP=yes`" in text) == (obstacle is JobObstacle.WRAPPER)
        assert "--despite-checks" not in text


@pytest.mark.parametrize(
    ("agent", "is_remote", "has_token"),
    [
        (None, False, False),
        (Agent("kilo"), False, False),
        (Agent("kilo"), True, True),
        (Agent("kilo", user="anna"), False, True),
        (Agent("kilo", repositories=("shop/api",)), False, True),
    ],
)
def test_agent_has_a_token_if_it_was_added_or_has_reported_with_one(agent, is_remote, has_token):
    tests = SimpleNamespace(results=[SimpleNamespace(profile="kilo", is_remote=is_remote)])
    tables = {AGENTS.name: {"kilo": agent}, PULL_TESTS.name: {LIBRARY: tests}}
    state = SimpleNamespace(tables=tables, policy=SimpleNamespace(agents=()))

    assert is_run_with_token("kilo", state) == has_token
    assert not is_run_with_token("other", state)


@pytest.mark.parametrize("language", [Language.ENGLISH, Language.FRENCH])
@pytest.mark.parametrize("obstacle", JobObstacle)
def test_advice_for_an_agent_with_a_token_names_no_profile_and_no_command_of_the_operator(language, obstacle):
    text = word_wait(language, "revert", obstacle, has_token=True)

    assert "`kilo`" in text
    assert not any(command in text for command in ("--agent", "ecos up", "ecos drop"))


@pytest.mark.parametrize("language", [Language.ENGLISH, Language.FRENCH])
def test_advice_names_the_agent_of_the_connected_runner_and_where_the_commands_are(language):
    for obstacle in {*JobObstacle} - {JobObstacle.NO_RUNNER}:
        assert "`second`" in word_wait(language, "pin", obstacle, closest="second")
    assert "`ecos agent add second --jobs`" in word_wait(language, "pin", JobObstacle.NOT_GRANTED, closest="second")
    assert "description" in word_wait(language, "pin", JobObstacle.COMMANDS)


@pytest.mark.parametrize(("may_name", "thread"), [(True, OTHER), (False, None)])
def test_thread_of_a_request_hears_only_of_a_pull_request_that_it_may_name(monkeypatch, may_name, thread):
    monkeypatch.setattr("bot.features.agents.runs.jobs.waits.may_name_repository", lambda *_: may_name)
    request = MergeRequest(Actor(7, "anna"), ASKED_AT, (RequestedPull(LIBRARY, "head", "main"),))
    tables = {MERGE_REQUESTS.name: {OTHER: request}, DROPS.name: {}, TOLD_REQUESTS.name: {}}
    repositories = {item.repo: SimpleNamespace(snapshot=None) for item in (LIBRARY, OTHER)}
    state = SimpleNamespace(tables=tables, items={LIBRARY, OTHER}, repositories=repositories, policy=None)

    assert _find_untold_request(LIBRARY, ABSENT, state) == thread
    assert _find_untold_request(LIBRARY, LATER, state) is None
