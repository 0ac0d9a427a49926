"""Which paths belong to a workflow or a local action, and for which of them a token needs a right."""

import pytest

from bot.runner.git.workflows import needs_workflow_right, select_guarded_paths


@pytest.mark.parametrize(
    ("path", "is_guarded"),
    [
        (".github/workflows/run.sh", True),
        (".GitHub/Workflows/ci.yml", True),
        (".github/actions/ship/dist/index.js", True),
        (".github/Actions/ship", True),
        ("action.yml", True),
        ("tools/ship/action.yaml", True),
        ("tools/ship/ACTION.YML", True),
        (".github", True),
        (".github/actions", True),
        (".github/workflows", True),
        (".github/dependabot.yml", False),
        (".github/actions.md", False),
        (".git", False),
        ("docs/.github/actions/notes.md", False),
        ("transaction.yml", False),
        ("action.yml.txt", False),
        ("actions/ship.yml", False),
    ],
)
def test_workflows_and_local_actions_are_guarded_by_their_name_in_any_case(path, is_guarded):
    assert select_guarded_paths([path], [], {}) == ([path] if is_guarded else [])


@pytest.mark.parametrize(
    ("links", "guarded"),
    [
        ({}, []),
        ({".github/actions/ship": "../../ci"}, ["ci/run.sh", "ci/steps.yml"]),
        ({".github/actions": "../CI/"}, ["ci/run.sh", "ci/steps.yml"]),
        ({".github/workflows/a.yml": "../../ci/steps.yml"}, ["ci/steps.yml"]),
        ({"ship/action.yml": "../ci/steps.yml"}, ["ci/steps.yml"]),
        ({"action.yml": "alias/steps.yml", "alias": "./ci"}, ["alias", "ci/steps.yml"]),
        ({".github/actions/ship": "../../ci", "ci/run.sh": "../app.py"}, ["app.py", "ci/run.sh", "ci/steps.yml"]),
        ({"alias": "tools/ship"}, ["alias"]),
        ({"alias": "."}, ["alias"]),
        ({"alias": "ci"}, []),
        ({".github/actions/root": "../.."}, []),
        ({"action.yml": "alias", "alias": "action.yml"}, ["alias"]),
    ],
)
def test_link_is_guarded_with_what_it_leads_to_if_it_is_part_of_an_action(links, guarded):
    changed = ["alias", "app.py", "ci/run.sh", "ci/steps.yml"]
    assert select_guarded_paths(changed, [*changed, *links, "tools/ship/action.yml"], links) == guarded


def test_token_needs_its_right_only_for_the_folder_of_workflows():
    actions = ["action.yml", ".github/actions/ship/action.yml"]
    assert not needs_workflow_right(actions)
    assert needs_workflow_right([*actions, ".github/workflows/ci.yml"])
