"""Runs whole attempts with a scripted agent, reviewer, bot and workspace. No program starts."""

from contextlib import nullcontext
from copy import replace
from types import SimpleNamespace

import pytest
from msgspec import structs

from bot.basics.vocabulary import IssueRef, RepoName
from bot.record.proof import BrokenFile, FileCheck, FileFault, ModelReview, ReviewFailure, ReviewObjection
from bot.runner.agents import supervise
from bot.runner.agents.supervised_program import ProgramEnding
from bot.runner.attempt import judge, work_tests
from bot.runner.attempt.executor import AttemptExecutor
from bot.runner.attempt.reviewing.review_run import ReviewRun
from bot.runner.blame import failure_judge
from bot.runner.git.changes import CheckedChanges
from bot.runner.git.check import PathProblem, PublishRules
from bot.runner.git.push_errors import ContentRefused
from bot.runner.git.record import WorkspaceRecord
from bot.runner.git.workspace import Workspace
from bot.runner.github.pulls import PullRequest
from bot.runner_api.reviews import BeginReview, ReportReview, ReviewAllowance
from bot.runner_api.runs import AttemptSpec, Beat, BeatResult, End, EndResult
from tests.runner.scripted.repository import REMOTE, returning

ITEM = "acme/api#1"
JOB = AttemptSpec(
    item=ITEM,
    repository="acme/api",
    number=1,
    title="Totals",
    url="",
    language="en",
    attempt=1,
    token=10,
    text_digest="text",
)


class ScriptedWorkspace(Workspace):
    """A workspace that has only its record.

    The check refuses the work `secret`, and GitHub refuses `unwanted`.
    """

    place_siblings = place_local_files = write_dependency_files = returning(None)
    begin_set_up = finish_set_up = undo_set_up = returning(None)
    rebase_onto_newest_tip = returning(value=False)
    take_return_of_shelved_work = returning(value=False)
    read_pull_template = returning("")

    def __init__(self, clone):
        ref = IssueRef(RepoName("acme", "api"), 1)
        self.record = WorkspaceRecord(ref, REMOTE, "ecos/1", commit="base", base="base", start="base")
        super().__init__(clone, None, self.record, PublishRules())
        self.pushes = []

    def begin_at(self, tip, *, is_behind=False):
        """Give the branch the commit ``tip``. If it ``is_behind``, the work starts from a merge of the base."""
        self.record.pushed = tip
        self.record.commit = self.record.start = "merge" if is_behind else tip

    async def prepare(self, *, keeps_result):
        return tuple(self.record.conflicts)

    async def collect_changes(self):
        path = "a.py"
        return CheckedChanges(
            commit=self.commit,
            files=() if self.commit == "base" else (path,),
            unpublished=(path,) if self.has_unpublished_commit else (),
            edited=self.has_unpublished_commit,
            problems={path: PathProblem.SECRET} if self.commit == "secret" else {},
        )

    async def save_intent(self, intent):
        self.record.intent = intent

    async def list_unpublished(self, earlier=()):
        return self.record.unpublished.list_changes({}, earlier, ())

    async def list_kept_paths(self):
        return ("a.py",) if self.has_unpublished_commit else ()

    async def has_changed_since(self, commit):
        return commit != self.commit

    async def return_to(self, earlier):
        self.record.commit = earlier.commit

    async def build_commit(self, changes, message, trailer):
        return f"built {changes.commit}" if changes.edited or self.merges_base else ""

    async def publish(self, changes, commit):
        if changes.commit == "unwanted":
            raise ContentRefused("GitHub refused the push")
        if commit:
            self.pushes.append(changes.commit)
            self.begin_at(commit)
        return True

    def discard_test_writes(self, commit=""):
        return nullcontext()

    def lock_plan_branch(self, first_name):
        return nullcontext()


class ScriptedAttempt:
    """Runs attempts on one issue of ``repository``, and keeps what the bot was told."""

    def __init__(self, repository, monkeypatch):
        self.repository = repository
        self.workspace = ScriptedWorkspace(repository.clone)
        self.files = repository.parts.folder.get_issue_files(ITEM)
        self.turns = []
        """What the agent still does, as `WORK`, `WORK ENDING` or `WORK ENDING SUMMARY`. The work `-` is none."""
        self.dollars_per_turn = None
        self.output = ""
        self.refused_calls = ()
        self.reviews = []
        """What the reviewer still answers: a finding, nothing, or `fails`."""
        self.answers = {
            Beat: BeatResult(),
            End: EndResult(""),
            BeginReview: ReviewAllowance(seconds=60),
            ReportReview: True,
        }
        self.requests = []
        self.prompts = []
        repository.parts.folder.get_failures_path("coder").parent.mkdir(exist_ok=True)
        bot = SimpleNamespace(call=self.answer, call_with_retry=self.answer, url="")
        repository.parts = replace(repository.parts, bot=bot)
        repository.parts.workspaces.open_for_issue = returning(self.workspace)
        repository.parts.pulls.was_closed_unmerged = returning(value=True)
        monkeypatch.setattr(supervise, "run_agent", self.run_agent)
        monkeypatch.setattr(supervise, "end_leftover_processes", returning(None))
        monkeypatch.setattr(failure_judge, "run_probe", returning(None))
        monkeypatch.setattr(ReviewRun, "run", self.review)
        monkeypatch.setattr(judge, "open_or_update_pull", returning(PullRequest(2, "open")))
        monkeypatch.setattr(work_tests, "read_uncovered_folders", self.read_uncovered_folders)
        monkeypatch.setattr(work_tests, "check_work_files", self.check_work_files)

    async def run(self, *turns, **job):
        """Run an attempt in which the agent has these ``turns``, and return its result."""
        self.turns = [*turns]
        self.job = structs.replace(JOB, **job)
        executor = AttemptExecutor(self.repository.parts, 1, self.job, lambda _: None)
        result = await executor.run()
        await executor.claim.end(result)
        assert not self.turns
        return result

    @property
    def announced(self):
        """The last heartbeat that told the bot of a push."""
        return [request for request in self.requests if isinstance(request, Beat) and request.pushing][-1]

    @property
    def ended(self):
        return self.requests[-1]

    async def answer(self, _, request, *token):
        self.requests.append(request)
        return self.answers.get(type(request), {})

    async def run_agent(self, job, prompt, progress):
        self.prompts.append(prompt)
        work, _, rest = self.turns.pop(0).partition(" ")
        kind, _, summary = rest.partition(" ")
        progress.dollars = self.dollars_per_turn
        if work != "-":
            self.workspace.record.commit = work
        self.repository.parts.get_agent_summary(self.job).save_message(summary)
        return ProgramEnding(
            kind or "exited",
            f"the agent has {kind}",
            self.output,
            printed=self.output,
            refused_calls=self.refused_calls,
        )

    async def review(self, agent):
        words = self.reviews.pop(0)
        if words == "fails":
            return ModelReview("judge", ReviewFailure.FAILED)
        return ModelReview("judge", findings=(ReviewObjection(words),) if words else ())

    async def check_work_files(self, parts, job, target):
        """Find a fault in the work `broken`."""
        broken = (BrokenFile("a.json", FileFault.DOES_NOT_PARSE, 2),) if "broken" in target.commit else ()
        return FileCheck(1, broken, len(broken))

    async def read_uncovered_folders(self, git, commit, commands):
        return (f"folder of {commit}",)


@pytest.fixture
def attempt(repository, monkeypatch):
    return ScriptedAttempt(repository, monkeypatch)
