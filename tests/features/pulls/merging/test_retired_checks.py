"""A merge waits only for those checks of earlier pull requests that the workflows can still bring."""

import pytest

from bot.features.pulls.merging.request.arguments import JudgeChecks, ListMerge
from bot.lab.sandbox import acts
from tests.features.pulls.merging.desk import FIRST, MergeHarness
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

REPO = parse_issue_name(FIRST).repo
CI, TESTS, SHARED = (f".github/workflows/{name}.yml" for name in ("ci", "tests", "shared"))
OLD = f"on: pull_request\njobs: {{old: {{uses: ./{SHARED}}}}}"
NEW = "on: pull_request\njobs: {new: {}}"
CALLED = "on: workflow_call"
CHANGES = {
    # The pull request's files, the workflow that has passed on it with the job "new", and what is not awaited.
    "job is renamed": ({CI: NEW}, "ci", ("old",)),
    "job of a called workflow is renamed": ({SHARED: f"{CALLED}\njobs: {{}}"}, "ci", ("old",)),
    "file is renamed": ({CI: None, TESTS: NEW}, "tests", ("ci", "old")),
    "file is deleted": ({CI: None}, None, ("ci", "old")),
    "workflow runs only on main": ({CI: "on: {push: {branches: [main]}}"}, None, ("ci", "old")),
    "changed workflow has not run": ({CI: NEW}, None, ()),
    "renamed file has not run": ({CI: None, TESTS: NEW}, None, ()),
    "another workflow is changed": ({TESTS: NEW}, "ci", ()),
    "no workflow is changed": ({"b.py": "1"}, "ci", ()),
}


def open_pull_after_one_with_the_old_job(files, of_main=None):
    """Return a desk and its new pull request. ``of_main`` is pushed to the default branch just before that opens."""
    desk = MergeHarness()
    desk.do(acts.CloseIssue, FIRST)
    for path, text in ((CI, OLD), (SHARED, CALLED)):
        desk.act(acts.WriteFile("anna", REPO, path, text))
    for number in range(901, 906):
        desk.act(acts.OpenPull("anna", REPO, "Earlier", "", number, {f"e{number}": "1"}, head=f"e{number}"))
        desk.act(acts.EndWorkflow("anna", REPO, "ci", "success", number, job="old"))
    desk.act(acts.MergePull("anna", REPO, 905))
    if of_main:
        desk.act(acts.WriteFile("anna", REPO, CI, of_main))
    desk.act(acts.OpenPull("anna", REPO, "New", "", 910, files, head="change/ci"))
    desk.wait(30_000)
    return desk, f"{REPO.name}#910"


@pytest.mark.parametrize(("files", "workflow", "retired"), CHANGES.values(), ids=list(CHANGES))
def test_check_is_not_awaited_once_the_files_show_that_it_cannot_come(files, workflow, retired):
    desk, pull = open_pull_after_one_with_the_old_job(files)
    if workflow:
        desk.act(acts.EndWorkflow("anna", REPO, workflow, "success", 910, job="new"))

    (summary,) = desk.ask(JudgeChecks((pull,))).summaries
    assert (summary.retired, bool(summary.missing)) == (retired, not retired)
    assert ("`old`" in desk.ask(ListMerge(pull)).pulls[0].unawaited_checks) == bool(retired)


@pytest.mark.parametrize("is_required", [False, True])
def test_next_pull_request_merges_without_the_job_that_main_has_lost_unless_a_rule_requires_it(is_required):
    desk, pull = open_pull_after_one_with_the_old_job({"b.py": "1"}, of_main=NEW)
    if is_required:
        desk.act(acts.RequireCheck("anna", REPO, "old"))
    desk.act(acts.EndWorkflow("anna", REPO, "ci", "success", 910, job="new"))
    desk.merge(pull)
    assert desk.list_merged() == [pull] * (not is_required)
