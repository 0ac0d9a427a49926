"""Accepted commands stay with their repository, whatever its name is."""

from types import SimpleNamespace

import pytest

from bot.basics.errors import Misconfigured, Outage
from bot.runner.agents.accepted_tests import add_accepted_commands
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.profiles import load_accepted_tests, locate_accepted_tests, locate_unproven_commands
from bot.runner.profiles.renames import choose_new_names, follow_renames, follow_renames_of_bot
from bot.runner_api.repository_names import RepositoryNames
from bot.toolchains.project_command import ProjectCommand

MAKE = ProjectCommand(("make",))


@pytest.fixture
def environment(tmp_path):
    environment = {"XDG_CONFIG_HOME": str(tmp_path)}
    add_accepted_commands("me/old", RepositorySteps(test=(MAKE,)), environment)
    return environment


@pytest.mark.parametrize(
    ("ids", "current", "renames"),
    [
        ({"me/a": 1}, {"me/a": 1}, {}),
        ({"me/a": 1}, {}, {}),
        ({"me/a": 1}, {"you/b": 1}, {"me/a": "you/b"}),
        ({"me/a": 1}, {"me/b": 1, "me/a": 2}, {"me/a": "me/b"}),
        ({"me/a": 1}, {"me/a": 2}, {"me/a": "me/a.former-1"}),
        ({"me/a.former-1": 1}, {"me/a": 2, "me/b": 1}, {"me/a.former-1": "me/b"}),
        ({"me/a": 1, "me/b": 2}, {"me/a": 2, "me/b": 1}, {"me/a": "me/b", "me/b": "me/a"}),
        ({"me/a": 1, "me/b": 2}, {"me/b": 1}, {"me/a": "me/b", "me/b": "me/b.former-2"}),
        ({"me/a": 1, "me/b": 1}, {"me/b": 1}, {}),
    ],
)
def test_entry_goes_to_the_current_name_of_its_repository_and_to_no_other(ids, current, renames):
    assert choose_new_names(ids, RepositoryNames(current, {})) == renames


def test_commands_and_marks_leave_a_name_that_a_new_repository_has_taken(environment):
    file = locate_accepted_tests(environment)
    file.write_text(f"# Mine.\n{file.read_text()}")
    assert follow_renames(RepositoryNames({"me/old": 1}, {}), environment) == []

    sentences = follow_renames(RepositoryNames({"me/old": 2, "us/new": 1}, {}), environment)

    assert sentences == ["me/old is now us/new, and its accepted commands have followed it."]
    assert file.read_text() == "# Mine.\nus/new:\n  test:\n    - [make]\n"
    assert [locate_unproven_commands(environment).has(name, MAKE) for name in ("me/old", "us/new")] == [False, True]


def test_entry_of_an_earlier_release_follows_by_its_former_name(environment):
    follow_renames(RepositoryNames({"me/new": 1}, {"me/old": 1}), environment)

    assert [*load_accepted_tests(environment)] == ["me/new"]


def test_ids_of_another_github_move_nothing(environment):
    follow_renames(RepositoryNames({"me/old": 1}, {}), environment)
    simulated = {**environment, "ECOS_GITHUB_API_URL": "http://127.0.0.1:8030/api"}

    assert follow_renames(RepositoryNames({"noor/lib": 1}, {}), simulated) == []


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("error", "is_told"),
    [(Misconfigured("The token has expired"), True), (Outage("down"), False)],
)
async def test_refused_call_for_the_names_is_told_unless_the_bot_is_down(environment, error, is_told):
    async def refuse(*_):
        raise error

    told = []
    await follow_renames_of_bot(SimpleNamespace(call=refuse), environment, told.append)

    assert [str(error) in sentence for sentence in told] == [True] * is_told
