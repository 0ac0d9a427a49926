"""Saving accepted commands in a file that the user edits too."""

from copy import replace

import pytest

from bot.basics.errors import Misconfigured
from bot.runner.agents.accepted_tests import add_accepted_commands, replace_accepted_commands
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.profiles import load_accepted_tests, locate_unproven_commands
from bot.toolchains.project_command import ProjectCommand, place_in_root

LINT = ProjectCommand(("npm", "run", "lint"), "web", (("CI", "true"),))
LINT_LINE = "- {run: [npm, run, lint], folder: web, environment: {CI: 'true'}}"


@pytest.fixture
def environment(tmp_path):
    return {"XDG_CONFIG_HOME": str(tmp_path)}


@pytest.fixture
def file(tmp_path):
    (tmp_path / "ecos").mkdir()
    return tmp_path / "ecos/tests.yml"


def test_added_command_gets_a_line_and_all_other_lines_stay(file, environment):
    above = "# Mine.\nAcme/App:\n  test:\n  # Slow.\n  - [make,   test]  # All.\n"
    below = "\n# The library.\nacme/lib: {test: [tox]}\n"
    file.write_text(above + below)
    again = ProjectCommand(("make", "test"), variables=LINT.variables)

    add_accepted_commands("acme/app", RepositorySteps(test=(again, LINT)), environment)

    assert file.read_text() == f"{above}  {LINT_LINE}\n{below}"


def test_entry_on_one_line_is_spread_out_and_keeps_its_comment(file, environment):
    file.write_text("acme/app: {test: [grep, '# no comment'], siblings: [acme/lib]} # Mine.\n# Next.\nacme/lib: {}")

    add_accepted_commands("acme/app", RepositorySteps(test=(LINT,)), environment)

    assert file.read_text() == (
        f"# Mine.\nacme/app:\n  test:\n    - [grep, '# no comment']\n    {LINT_LINE}\n  siblings: [acme/lib]\n"
        "# Next.\nacme/lib: {}\n"
    )


@pytest.mark.parametrize(
    "text",
    [
        "# Mine.",
        "acme/app: # Mine.\nacme/lib: {test: [tox]}",
        '{"acme/app": {"test": ["tox"], "pin": ["bump"]}, "acme/*": {"test": []}} # Mine.',
        "acme/app: &usual {test: [tox]} # Mine.\nacme/lib: *usual",
        "acme/lib: &usual\n  test:\n  - [tox] # Mine.\nacme/app: *usual",
        "acme/app:\n  setup: [[a], [b]]\n  test:\n    - tox # Mine.\n    - -q\n  link: []\n",
    ],
)
def test_replacing_commands_changes_nothing_else_however_the_file_is_written(file, environment, text):
    file.write_text(text)
    before = load_accepted_tests(environment)

    replace_accepted_commands("acme/app", RepositorySteps(test=(LINT,)), environment)

    expected = replace(before.get("acme/app", RepositorySteps()), setup=None, test=(LINT,))
    assert load_accepted_tests(environment) == before | {"acme/app": expected}
    assert file.read_text().count("# Mine.") == 1


@pytest.mark.parametrize("folder", ["mon appli/é", "ab: c, #d", "null", "2024", "[x]", "*y", "it's"])
def test_odd_folder_name_is_read_back_unchanged(environment, folder):
    steps = RepositorySteps(place_in_root(("true",)), (replace(LINT, folder=folder),))

    add_accepted_commands("acme/app", steps, environment)

    assert load_accepted_tests(environment) == {"acme/app": steps}


def test_command_that_could_not_be_loaded_again_is_refused(file, environment):
    with pytest.raises(Misconfigured, match="were not saved"):
        add_accepted_commands("acme/app", RepositorySteps(test=(replace(LINT, folder="../up"),)), environment)

    assert not file.exists()


def test_typed_command_is_a_proposal_only_if_it_is_exactly_what_the_agent_has_found(environment):
    unproven = locate_unproven_commands(environment)
    unproven.remember_offered("acme/App", (LINT, replace(LINT, folder="api")))
    typed = (LINT, replace(LINT, folder="api", variables=()), ProjectCommand(("make",)))

    replace_accepted_commands("acme/app", RepositorySteps(test=typed), environment)

    assert [unproven.has("acme/app", command) for command in typed] == [True, False, False]
