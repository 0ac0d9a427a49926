"""An author gets one round for the files that it has broken, and they never stop the work."""

import pytest

from bot.findings.judged_commit import JudgedCommit
from bot.record.proof import BrokenFile, CommitProof, FileCheck, FileFault
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.attempt.work_files import add_remaining_faults
from tests.runner.scripted.repository import TOKEN

pytestmark = pytest.mark.anyio


def build_check(*paths, **fields):
    return FileCheck(1, tuple(BrokenFile(path, FileFault.DOES_NOT_PARSE, 2) for path in paths), len(paths), **fields)


@pytest.mark.parametrize(
    ("mend", "pushed", "remains", "reason"),
    [
        ("mend", "mend", 0, ""),
        ("still-broken", "still-broken", 1, ""),
        (f"- exited OBJECTION: It is a template. {TOKEN}", "broken", 1, "It is a template. ***"),
        *((mend, "broken", 1, "") for mend in ("-", "red", "secret", "unwanted", "mend crashed")),
    ],
)
async def test_work_is_pushed_after_one_round_with_the_faults_that_remain(
    attempt, repository, *, mend, pushed, remains, reason
):
    repository.runs = {"red": "+a -b"}

    files = (await attempt.run("broken", mend)).delivered.proof.files

    assert (attempt.workspace.pushes, files.broken_count, files.agent_reason) == ([pushed], remains, reason)
    assert attempt.files.read_saved_attempt().answer_on_files is None


@pytest.mark.parametrize(
    ("turns", "reviews"),
    [(("broken", "mend"), ["first", ""]), (("work", "broken", "mend"), ["first", "second", "third"])],
    ids=["shared", "broken-by-the-mend"],
)
async def test_review_and_files_have_one_round_each(attempt, repository, turns, reviews):
    repository.configure(reviewer_profile=AgentLaunchProfile("judge"))
    attempt.reviews = [*reviews]

    await attempt.run(*turns)

    assert (attempt.workspace.pushes, attempt.reviews) == (["mend"], [])


async def test_fault_that_was_published_earlier_gets_no_second_round(attempt):
    earlier = JudgedCommit(1, "abc", CommitProof(files=build_check("a.json")))

    result = await attempt.run("broken", repair_number=1, judged_commits=(earlier,))

    assert result.delivered.proof.files.broken_count == 1


@pytest.mark.parametrize(("is_joint", "paths"), [(True, ["new", "kept"]), (False, ["new", "kept", "other"])])
def test_repair_keeps_the_remaining_faults_of_its_own_issue(is_joint, paths):
    earlier = build_check("kept", "mended", agent_reason="A template.")

    check = add_remaining_faults(build_check("new"), earlier, build_check("kept", "new", "other"), is_shared=is_joint)

    assert ([file.path for file in check.broken], check.broken_count) == (paths, len(paths))
    assert check.agent_reason == "A template."
