"""The approval and ``ecos doctor`` name the base of each repository, and say if it does not exist."""

import pytest

from bot.basics.vocabulary import Language
from bot.cli.checkup.base_branches import check_base_branches
from bot.features.oversight.preflight.in_draft.texts import render_preflight
from bot.runner_api.preflight.report import ExpectedBase, Preflight, PreflightObstacle, Problem
from bot.runner_api.preflight.texts import describe_settings
from bot.text.escape import format_inline_code
from tests.features.agents.claims.harness import AgentHarness
from tests.replica.harness import build_test_policy


@pytest.mark.parametrize(
    ("branches", "beginnings"),
    [
        (("main", "main", "main"), ["Work starts from `main`"]),
        (("main", "develop", "main"), ["Work in o/b starts from `develop`", "Other work starts from `main`"]),
        (("main", "main"), ["Work in o/a, o/b starts from `main`"]),
    ],
    ids=["same", "different", "one unread"],
)
def test_approval_names_repositories_only_where_their_bases_may_differ(branches, beginnings):
    names = ("o/a", "o/b", "o/c")
    preflight = Preflight(names, bases=tuple(map(ExpectedBase, names, branches, strict=False)))
    assert describe_settings(preflight) == [f"{beginning}, and is merged into it." for beginning in beginnings]


@pytest.mark.parametrize("language", Language)
def test_name_of_a_branch_stays_text_in_a_proposal(language):
    branch = "`@anna`"
    missing = PreflightObstacle(Problem.NO_BASE, "o/a", branch)
    note = render_preflight(Preflight(("o/a",), findings=(missing,), bases=(ExpectedBase("o/a", branch),)), language)
    assert note.count(str(format_inline_code(branch))) == 2


@pytest.mark.slow
@pytest.mark.parametrize(
    ("status", "words"), [(200, "starts from rel/1"), (404, "no branch rel/1"), (502, "cannot be")]
)
def test_doctor_asks_github_for_each_base(status, words):
    harness = AgentHarness(policy=build_test_policy(base_branches={"gerivdb/WAZAA": "rel/1", "gerivdb/gone": "next"}))
    harness.create_issue("anna", "WAZAA", "Something")
    harness.settle()
    answers = {"/repos/gerivdb/WAZAA/branches/rel%2F1": {"status": status}}
    (diagnosis,) = check_base_branches(lambda path, _: answers[path], harness.state)
    assert words in repr(diagnosis)
