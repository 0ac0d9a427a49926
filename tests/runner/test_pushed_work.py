"""What the runner posts after a push."""

from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

import pytest
from msgspec import structs

from bot.basics.vocabulary import IssueRef, RepoName
from bot.github.own.agent_mark import has_agent_mark
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.lab.runs.lab import run_lab
from bot.lab.runs.scripts import Step
from bot.record.proof import CommitProof, ModelReview, ReviewObjection, UnpublishedChange, UnpublishedReason
from bot.runner.folder import Folder
from bot.runner.git.intent import WorkIntent
from bot.runner.github.pulls import PullRequestClient
from bot.runner.parts import RunnerParts
from bot.runner.publishing import pushed_work
from bot.runner.publishing.pushed_work import build_commit_message, build_report, open_or_update_pull
from bot.runner.publishing.shared_description import JoinedIssues
from bot.runner_api.runs import AttemptSpec, SharedBranchTarget
from tests.runner.agents.jobs import build_agent_job
from tests.runner.scripted.repository import returning

pytestmark = pytest.mark.anyio
KEY = "k3Zq8vLw#7'r2Xm@t9Bd"
SITE = "https://git.example"
JOB = AttemptSpec(item="acme/api#1", repository="acme/api", number=1, title="Totals", url="", language="en", attempt=1)
REPAIR = structs.replace(JOB, repair_number=1)


class Scene:
    """A runner's parts, and a GitHub that keeps what they post."""

    def __init__(self, folder: Path) -> None:
        self.pulls: list[Any] = []
        self.comments: list[Any] = []
        self.status = 201
        launch = build_agent_job(folder, command=["agent"], test=["check", KEY], variables=["MODEL_KEY"])
        ref = IssueRef(RepoName("acme", "api"), 1)
        self.workspace: Any = SimpleNamespace(
            ref=ref, branch="ecos/1", base="main", path=launch.workspace, get_intent=WorkIntent
        )
        self.parts = RunnerParts(
            profile=launch.profile,
            bot=cast("Any", None),
            folder=Folder(folder),
            pulls=PullRequestClient(self, SITE, str),
            workspaces=cast("Any", None),
            environment={**launch.environment, "MODEL_KEY": KEY},
            report=print,
        )

    async def send(self, call: Call) -> Outcome:
        texts = self.comments if call.path.endswith("/comments") else self.pulls
        if call.method == "PATCH":
            texts[0] |= cast("Any", call.body)
            return GitHubAnswer(200, body=texts[0])
        if call.method != "GET":
            texts.append({**cast("Any", call.body), "number": 2, "state": "open", "base": {"ref": "main"}})
            return GitHubAnswer(self.status, body=texts[-1])
        if call.path.endswith("/api"):
            return GitHubAnswer(200, body={"id": 7, "clone_url": SITE, "default_branch": "main"})
        return GitHubAnswer(200, body=texts[0] if call.path.endswith("/2") else texts)

    def write_summary(self, job: AttemptSpec, text: str) -> None:
        self.parts.get_agent_summary(job).begin(job.repair_number)
        file = self.parts.get_agent_summary(job).file
        assert str(file) in self.parts.build_prompt(job, {}, "main")
        file.parent.mkdir(exist_ok=True)
        file.write_text(text, "utf-8")

    async def deliver(self, job: AttemptSpec, issue: str = "", template: str = "", **proof: Any) -> None:
        self.workspace.read_pull_template = returning(template)
        report = build_report(self.parts, job, self.workspace, CommitProof(**proof), commit="a" * 40)
        await open_or_update_pull(self.parts, job, self.workspace, {"text": issue}, report)


async def test_pull_request_body_has_all_sections_but_no_secret_or_local_path(tmp_path: Path) -> None:
    scene = Scene(tmp_path)
    job = structs.replace(JOB, title=f"Replace {KEY}")
    scene.write_summary(job, f"{scene.workspace.path}/a.py and {tmp_path / 'home'}/b had {KEY}")

    await scene.deliver(
        job,
        f"## Criteria\n- Drop {KEY}",
        unpublished=(UnpublishedChange(f"lib/{KEY}.py", UnpublishedReason.IGNORED),),
        template=f"Risks {KEY}",
        review=ModelReview("judge", findings=(ReviewObjection(KEY),)),
    )

    body = scene.pulls[0]["body"]
    for words in ("> ./a.py and ~/b had", "> - Drop", "- Ignored by git: `lib/", "- `check", "\nRisks"):
        assert words in body
    assert has_agent_mark(body)
    assert KEY[:8] not in f"{scene.pulls} {build_commit_message(scene.parts, job, scene.workspace)}"


async def test_subject_and_title_of_an_agent_have_no_secret(tmp_path: Path) -> None:
    scene = Scene(tmp_path)
    scene.workspace.get_intent = lambda turn: WorkIntent(turn, subject=f"fix: drop {KEY}", title=f"feat: hide {KEY}")

    await scene.deliver(JOB)

    assert build_commit_message(scene.parts, JOB, scene.workspace) == "fix: drop ***"
    assert scene.pulls[0]["title"] == "feat: hide ***"


async def test_pull_request_of_a_plan_has_no_secret_of_its_title(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr(pushed_work, "read_joined_issues", returning(JoinedIssues({})))
    scene = Scene(tmp_path)

    await scene.deliver(structs.replace(JOB, joint=SharedBranchTarget(branch="ecos/1", title=f"Replace {KEY}")))

    assert "Replace" in scene.pulls[0]["title"]
    assert KEY[:8] not in str(scene.pulls)


async def test_repeated_delivery_and_repair_without_an_agent_post_no_extra_pull_or_comment(tmp_path: Path) -> None:
    scene = Scene(tmp_path)
    scene.write_summary(JOB, "Rounded.")

    for job in (JOB, JOB, REPAIR):
        await scene.deliver(job)

    assert len(scene.pulls) == 1
    assert scene.comments == []


async def test_interrupted_repair_comments_only_once_even_after_a_502_response(tmp_path: Path) -> None:
    scene = Scene(tmp_path)
    await scene.deliver(JOB)
    scene.pulls[0]["body"] = "Edited by a person."
    scene.status = 502

    await scene.deliver(REPAIR, broke_off=True)
    await scene.deliver(REPAIR, broke_off=True)

    (comment,) = scene.comments
    assert comment["body"].startswith("**The agent exited with an error")
    assert has_agent_mark(comment["body"])
    assert [pull["body"] for pull in scene.pulls] == ["Edited by a person."]


async def test_repair_with_a_summary_quotes_it_in_a_comment_and_in_the_description(tmp_path: Path) -> None:
    scene = Scene(tmp_path)
    await scene.deliver(JOB)
    scene.write_summary(REPAIR, "Renamed it.")

    await scene.deliver(REPAIR)

    assert "\n> Renamed it.\n" in scene.comments[0]["body"]
    assert "\n> Renamed it.\n" in scene.pulls[0]["body"]


@pytest.mark.long
async def test_agents_final_messages_are_quoted_in_the_pull_request_and_trigger_no_command(tmp_path: Path) -> None:
    async with run_lab(tmp_path) as lab:
        item = lab.open("api", "Totals", "## Acceptance criteria\n- [ ] It rounds")
        lab.person.reviews[item] = "Add a test."
        messages = ("Rounded.\n\nDepends-On: #99", "Tested.\n\n/ecos repair")
        lab.scripts.set(item, *(Step(result={"result": message}) for message in messages))

        async with lab.runner() as runner:
            await lab.until(lambda: lab.is_closed(item), runner)
            await lab.until(lambda: sum(bool(event["ending"]) for event in runner.events) == 2, runner)

        (pull,) = lab.pulls()[item]
        assert "> Tested." in (pull.body or "")
        assert "> - It rounds" in (pull.body or "")
        assert sum("> Tested." in comment for comment in lab.comments("shop/api#2")) == 1
        assert len(lab.scripts.starts(item)) == 2
        assert lab.faults() == []
