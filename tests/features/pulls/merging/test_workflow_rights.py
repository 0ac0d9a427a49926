"""GitHub merges a change of a workflow only with a right of its own, and ecos names that right."""

from copy import replace

import pytest

from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from tests.features.pulls.merging.desk import FIRST, PULLS, SECOND, MergeHarness, build_store

WORKFLOW = ".github/workflows/tests.yml"


def merge_workflow_change(token, pull=SECOND, *, has_right):
    """Merge a plan in which ``pull`` adds a workflow, with ``token`` or else as the App."""
    store = build_store()
    if has_right:
        permissions = {**store.app.permissions, "workflows": "write"}
        store = replace(store, app=replace(store.app, permissions=permissions))
    else:
        store = replace(store, token_scopes=("repo",))
    if token:
        store = replace(store, user_tokens=store.user_tokens.set(token, store.logins["anna"]))
    desk = MergeHarness(polls=bool(token), token=token, store=store)
    desk.do(acts.Push, pull, files={WORKFLOW: "on: workflow_dispatch\n"})
    desk.end_checks()
    desk.settle()
    desk.merge()
    return desk


@pytest.mark.parametrize(
    ("token", "token_kind", "right"),
    [
        ("ghp_anna", "a Personal Access Token", "`workflow` scope"),
        pytest.param("gho_anna", "an OAuth App", "`workflow` scope", marks=pytest.mark.long),
        pytest.param(None, "a GitHub App", "`workflows` permission", marks=pytest.mark.long),
    ],
)
def test_merge_of_a_workflow_without_the_right_stops_and_names_it(token, token_kind, right):
    desk = merge_workflow_change(token, FIRST, has_right=False)

    assert desk.list_merged() == []
    note = desk.ask(ListMerge(desk.plan)).request[0].note
    assert f"{token_kind} to create or update workflow `{WORKFLOW}` without {right}" in note
    assert "gh auth refresh --scopes workflow" in note


@pytest.mark.slow
@pytest.mark.parametrize("token", ["ghp_anna", None])
def test_library_is_not_merged_without_the_right_that_its_dependent_needs(token):
    desk = merge_workflow_change(token, has_right=False)

    assert desk.list_merged() == []
    listed = desk.ask(ListMerge(desk.plan))
    assert "gh auth refresh --scopes workflow" in listed.request[1].note
    assert "gh auth refresh --scopes workflow" in str(listed.pulls)


@pytest.mark.parametrize("token", [pytest.param("ghp_anna", marks=pytest.mark.long), None])
def test_change_of_a_workflow_is_merged_with_the_right(token):
    assert merge_workflow_change(token, has_right=True).list_merged() == [*PULLS]
