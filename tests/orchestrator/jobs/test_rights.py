"""Which runner may take which job."""

import pytest

from bot.orchestrator.jobs import job as types
from bot.orchestrator.jobs.job import CodeOrigin, TakerReviewer
from bot.orchestrator.jobs.rights import find_job_obstacle
from bot.record.merge_tests import RepositoryPattern
from tests.orchestrator.jobs.harness import build_job, build_taker
from tests.state.harness import API, ISSUE, PULL, WEB

GRANTED = {"agent": "bob", "takes_all_jobs": True}
OPERATORS = {"agent": "bob", "is_operators": True}
REVIEWER = TakerReviewer("judge", (), has_wrapper=False)
WRAPPED_REVIEWER = TakerReviewer("judge", (), has_wrapper=True)


@pytest.mark.parametrize(
    ("job", "taker", "is_there"),
    [
        ({}, {}, True),
        ({"kind": "planning"}, {}, False),
        ({}, {"only": {"acme/api#9"}}, True),
        ({}, {"only": {"acme/api#8"}}, False),
        ({}, {"plan": ISSUE}, True),
        ({"is_review": True}, {}, False),
        ({"is_review": True}, {"reviewer": REVIEWER}, True),
        ({"is_review": True}, {"reviewer": REVIEWER, "plan": PULL}, True),
        ({"is_review": True}, {"reviewer": REVIEWER, "plan": ISSUE}, False),
        ({"is_personal": True}, {"profile": "claude"}, True),
        ({"is_personal": True}, GRANTED, False),
        ({"is_personal": True}, OPERATORS, False),
        ({"is_personal": True}, GRANTED | {"profile": "ada"}, True),
        ({"needs_owner": True}, {}, True),
        ({"needs_owner": True}, GRANTED | {"profile": "ada"}, False),
    ],
)
def test_runner_gets_only_the_jobs_that_it_asks_for_and_never_stands_in_for_a_chosen_profile(job, taker, is_there):
    assert find_job_obstacle(build_job(**job), build_taker(**taker)) == (None if is_there else "no-runner")


@pytest.mark.parametrize(
    ("job", "taker", "obstacle"),
    [
        ({}, {"agent": "bob"}, "not-granted"),
        ({}, {"agent": "bob", "profile": "ada"}, "not-granted"),
        ({"owners": ()}, {}, "not-granted"),
        ({"owners": ("ada", "bob")}, {"agent": "bob"}, None),
        ({}, GRANTED, None),
        ({}, OPERATORS, None),
        ({"needs_grant": True}, {}, "not-granted"),
        ({"needs_grant": True}, {"takes_all_jobs": True}, None),
        ({}, {"works": {API}}, None),
        ({}, {"works": {WEB}}, "repositories"),
        ({}, GRANTED | {"works": {API}}, "repositories"),
        ({}, OPERATORS | {"works": {API}}, "repositories"),
        ({"needs_grant": True}, {"takes_all_jobs": True, "works": {API}}, "repositories"),
        ({"needs_grant": True}, {"is_operators": True, "works": {API}}, None),
    ],
)
def test_token_takes_its_own_jobs_and_with_a_grant_those_whose_repositories_it_covers(job, taker, obstacle):
    assert find_job_obstacle(build_job(**job), build_taker(**taker)) == obstacle


@pytest.mark.parametrize(
    ("code", "taker", "may_run"),
    [
        ([CodeOrigin("ada", False)], {}, True),
        ([CodeOrigin("ada", None)], {}, True),
        ([CodeOrigin("ada", True)], {}, False),
        ([CodeOrigin("ada", True)], {"has_wrapper": True}, True),
        ([CodeOrigin("ada", True)], {"reviewer": WRAPPED_REVIEWER}, False),
        ([CodeOrigin("ada", False)], GRANTED, True),
        ([CodeOrigin("ada", None)], GRANTED, False),
        ([CodeOrigin("ada", None)], GRANTED | {"profile": "ada"}, False),
        ([CodeOrigin("ada", True)], GRANTED, False),
        ([CodeOrigin("ada", True)], GRANTED | {"has_wrapper": True}, True),
        ([CodeOrigin("ada", False)], OPERATORS, True),
        ([CodeOrigin("ada", False, is_remote=True)], GRANTED, True),
        ([CodeOrigin("ada", False, is_remote=True)], OPERATORS, False),
        ([CodeOrigin("ada", False, is_remote=True)], OPERATORS | {"has_wrapper": True}, True),
        ([CodeOrigin("ada", False), CodeOrigin("eve", True)], {}, False),
    ],
)
def test_code_runs_without_a_wrapper_only_if_it_is_known_to_have_had_none(code, taker, may_run):
    assert find_job_obstacle(build_job(code=code), build_taker(**taker)) == (None if may_run else "wrapper")


@pytest.mark.parametrize(
    ("taker", "may_review"),
    [
        ({"reviewer": REVIEWER}, False),
        ({"reviewer": REVIEWER, "has_wrapper": True}, True),
        (GRANTED | {"reviewer": REVIEWER, "has_wrapper": True}, False),
        (GRANTED | {"reviewer": WRAPPED_REVIEWER}, True),
    ],
)
def test_wrapped_work_is_reviewed_in_a_wrapper_or_by_the_reviewer_of_its_wrapped_author(taker, may_review):
    job = build_job(is_review=True, code=[CodeOrigin("ada", True)])

    assert find_job_obstacle(job, build_taker(**taker)) == (None if may_review else "wrapper")


@pytest.mark.parametrize(
    ("tested", "offered", "taker", "may_test"),
    [
        ("same", "same", {}, True),
        ("same", "same", GRANTED, True),
        ("old", "new", {}, False),
        ("old", "new", GRANTED, False),
        ("old", "new", OPERATORS, False),
        ("old", "new", {"runner": "desktop"}, True),
        ("old", "new", GRANTED | {"runner": "desktop"}, False),
        ("old", "new", {"is_operators": True}, True),
        ("", "new", {}, True),
        ("", "", GRANTED, False),
        ("old", "", {"patterns": None}, True),
        ("same", "", GRANTED | {"patterns": [RepositoryPattern("acme/web", True, "same")]}, False),
        ("same", "", GRANTED | {"patterns": ()}, False),
    ],
)
def test_runner_needs_the_commands_that_tested_the_work_unless_a_person_changed_them(tested, offered, taker, may_test):
    job = build_job(commands=types.TestedCommands("acme/api", tested, frozenset(["desktop"])))
    runner = build_taker(**{"patterns": [RepositoryPattern("acme/*", True, offered)]} | taker)

    assert find_job_obstacle(job, runner) == (None if may_test else "commands")


def test_script_takes_no_job_on_a_pull_request_of_another_profile():
    job = build_job()

    assert find_job_obstacle(job, build_taker(**OPERATORS)) is None
    assert find_job_obstacle(job, build_taker(**OPERATORS, is_script=True)) is not None
    assert find_job_obstacle(job, build_taker(is_script=True)) is None
