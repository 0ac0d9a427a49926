"""What a reviewer gets, and what is kept of its answer. No agent starts."""

import json
from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from bot.record.draft import CrewFault
from bot.record.readings import ReadingResult
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.attempt.reviewing import review_run
from bot.runner.attempt.reviewing.agent_files import is_agent_file
from bot.runner.attempt.reviewing.booking import NotReviewed
from bot.runner.attempt.reviewing.change import ReviewedChange
from bot.runner.attempt.reviewing.review_run import ReviewRun
from bot.runner.attempt.work_tests import PassedWork
from bot.runner.testing.commit_tests import CommitTester
from tests.runner.scripted.attempt import JOB
from tests.runner.scripted.repository import TOKEN, returning

pytestmark = pytest.mark.anyio


class ScriptedReviewer:
    """Reviews a change that has a secret of the author's profile, and gives the ``results`` in turn."""

    def __init__(self, attempt, monkeypatch, folder):
        self.attempt = attempt
        self.results = []
        self.jobs = []
        self.prompts = []
        author = AgentLaunchProfile("coder", environment={"MODEL_KEY": TOKEN})
        job = LaunchSpec(author, "acme/api", folder, folder, folder, folder / "log", {}, {"ECOS_TOKEN": "of-the-issue"})
        monkeypatch.setattr(CommitTester, "check_out", lambda *_: nullcontext((None, job)))
        monkeypatch.setattr(review_run, "read_change", returning(ReviewedChange("work", "base", f"+key = {TOKEN}")))
        monkeypatch.setattr(review_run, "copy_without_message", returning("copy"))
        monkeypatch.setattr(review_run, "reset_agent_files", returning(["web/CLAUDE.md"]))
        monkeypatch.setattr(review_run, "count_lines", returning({"a.py": 3}))

    async def review(self, *results):
        self.results = [*results]
        job = ReviewRun(
            parts=self.attempt.repository.parts,
            spec=JOB,
            reviewer=AgentLaunchProfile("judge"),
            workspace=self.attempt.workspace,
            commit="work",
            passed=PassedWork(SimpleNamespace(describe_for_agent=list, siblings=())),
            context={"text": "## Acceptance criteria\n- [ ] It rounds"},
            first_review=None,
        )
        return await RUN_REVIEW(job, self)

    async def ask(self, job, order, answer_file):
        self.jobs.append(job)
        self.prompts.append(order.prompt)
        return self.results.pop(0)


RUN_REVIEW = ReviewRun.run
"""The real method, which the fixture ``attempt`` replaces."""


@pytest.fixture
def reviewer(attempt, monkeypatch, tmp_path):
    return ScriptedReviewer(attempt, monkeypatch, tmp_path)


def call_met(place):
    answer = {"criteria": [{"number": 1, "status": "met", "place": place}], "findings": [{"problem": TOKEN}]}
    return ReadingResult(0, json.dumps(answer))


async def test_reviewer_gets_no_token_no_secret_and_not_the_authors_instructions(reviewer, tmp_path):
    review = await reviewer.review(call_met("a.py:1"))

    (job,), (prompt,) = reviewer.jobs, reviewer.prompts
    assert (job.profile.name, job.variables) == ("judge", {})
    assert (tmp_path / review_run.DIFF_FILE).read_text("utf-8") == "+key = ***"
    assert TOKEN not in prompt
    assert "web/CLAUDE.md" in prompt
    assert review.findings[0].text == "***"


@pytest.mark.parametrize(
    ("second", "status"),
    [(call_met("a.py:3"), "met"), (call_met("a.py:4"), "cannot-tell"), (ReadingResult(1, "{"), "cannot-tell")],
)
async def test_criterion_without_a_place_is_asked_for_once_more_and_is_not_met(reviewer, second, status):
    assert (await reviewer.review(call_met("gone.py:1"), second)).criteria[0].status == status


async def test_reviewer_that_has_crashed_is_not_asked_again(reviewer):
    with pytest.raises(NotReviewed):
        await reviewer.review(ReadingResult(0, fault=CrewFault.AGENT_FAILED))


def test_files_that_instruct_an_agent_are_recognised_in_any_folder_and_case():
    paths = ["AGENTS.md", "web/CLAUDE.md", ".kilocode/rules/a.md", ".mcp.json", ".github/copilot-instructions.md"]
    assert [*filter(is_agent_file, [*paths, "docs/my-agents.md", ".github/CODEOWNERS"])] == paths
