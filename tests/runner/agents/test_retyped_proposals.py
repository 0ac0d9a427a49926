"""A proposal that a person saves unchanged stays a proposal, for which no work waits."""

from contextlib import nullcontext

import pytest

from bot.basics.vocabulary import RepoName
from bot.runner.agents.launch import format_proposed_command
from bot.runner.agents.profiles import load_profile, locate_unproven_commands
from bot.runner.folder import Folder
from bot.runner.profiles import proposed_tests
from bot.runner.profiles.saved_commands import describe_commands, save_change, save_typed_commands
from bot.runner_api.preflight.report import CommandChange, CommandLines
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.proposals.selection import CommandList, Selection

NAME = "acme/app"
SETUP = ProjectCommand(("npm", "ci"), "web", (("CI", "true"),))
TEST = ProjectCommand(("npm", "test"), "web", (("TZ", "UTC"), ("CI", "true")))


@pytest.fixture
def environment(tmp_path):
    return dict.fromkeys(("HOME", "APPDATA", "LOCALAPPDATA", "XDG_CONFIG_HOME"), str(tmp_path))


@pytest.fixture
def proposals(environment, monkeypatch):
    async def fetch_proposal(*_):
        return Selection(CommandList((SETUP,), (TEST,)), (), (), (), ())

    monkeypatch.setattr(proposed_tests, "fetch_proposal", fetch_proposal)
    return proposed_tests.propose_tests([RepoName("acme", "app")], (), environment, nullcontext)


def type_in_terminal(environment, setup, test):
    save_typed_commands(load_profile("claude", None, environment), NAME, environment, setup=setup, test=test)


def type_in_form(environment, setup, test):
    change = CommandChange("", NAME, None, CommandLines(tuple(setup), tuple(test)))
    save_change(change, Folder(locate_unproven_commands(environment).folder.parent / "runner"), environment)


def list_marks(environment):
    """Say of each saved command whether it counts as a proposal that has never worked."""
    profile = load_profile("claude", None, environment)
    commands = (*profile.setup_commands_for(NAME), *profile.test_commands_for(NAME))
    return [profile.is_unproven(NAME, command) for command in commands]


@pytest.mark.parametrize("save", [type_in_terminal, type_in_form])
@pytest.mark.parametrize("is_accepted", [False, True])
@pytest.mark.parametrize(
    ("line", "is_proposal"),
    [
        (format_proposed_command(TEST), True),
        ("cd web && TZ=UTC npm test", True),
        ("cd web && CI=true TZ=UTC npm test", True),
        ("cd web && CI=false TZ=UTC npm test", False),
        ("cd web && TZ=UTC npm test --silent", False),
        ("TZ=UTC npm test", False),
    ],
)
def test_typed_line_is_a_proposal_unless_it_was_changed(
    environment, proposals, *, save, is_accepted, line, is_proposal
):
    if is_accepted:
        proposals.accept(environment)

    save(environment, [format_proposed_command(SETUP)], [line])

    assert list_marks(environment) == [True, is_proposal]


def test_accepted_proposal_stays_one_if_the_form_only_adds_a_line(environment, proposals):
    proposals.accept(environment)
    lines = describe_commands(load_profile("claude", None, environment), NAME, environment).lines

    type_in_form(environment, lines.setup, [*lines.test, "make"])

    assert list_marks(environment) == [True, True, False]


def test_proposal_that_has_worked_stays_proven_if_it_is_typed_again(environment, proposals):
    proposals.accept(environment)
    locate_unproven_commands(environment).discard(NAME, (TEST,))

    type_in_terminal(environment, None, [format_proposed_command(TEST)])

    assert list_marks(environment) == [True, False]
