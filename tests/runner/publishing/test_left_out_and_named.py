"""Whole attempts whose agent leaves work aside, or names its commit and its pull request."""

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import USER
from bot.lab.sandbox import acts
from tests.runner.joining_harness import get_pull, list_subjects, plan_together, read_file

pytestmark = pytest.mark.anyio
ITEM = "shop/api#1"
PULL = "shop/api#2"
API = RepoName("shop", "api")
STASH = "echo half > half.py; git stash -qu"


def say(*lines):
    words = " ".join(f"'{line}'" for line in lines)
    return f"printf '%s\\n' {words} > {{files}}/summary.md"


@pytest.mark.slow
async def test_stash_goes_back_once_and_lowers_the_verdict_until_a_repair_publishes_it(machine):
    lab = machine.lab
    agent = f"grep -q 'stash: half.py' || ({STASH}; echo a > a.py; {say('COMMIT SUBJECT: feat: add a table')})"
    assert await machine.run_once(agent) == ["refused", "pull-request"]
    assert "Verdict: worth a look" in lab.issue(PULL).body
    assert "Left in a git stash: `half.py`" in lab.issue(PULL).body
    assert lab.issue(PULL).title == "feat: add a table"

    lab.comment(PULL, "/ecos repair Half of it is missing.")
    repair = f"git stash pop; git add .; git commit -m 'fix: add the rest'; {say('PULL REQUEST TITLE: feat: add all')}"
    assert await machine.run_once(repair) == ["pull-request"]
    assert "half.py" not in lab.issue(PULL).body
    assert list_subjects(lab, ITEM) == ["feat: add a table", "fix: add the rest"]
    assert lab.issue(PULL).title == "feat: add all"


@pytest.mark.long
async def test_last_attempt_is_published_despite_its_stash(machine):
    assert await machine.run_once(f"{STASH}; echo a > a.py", attempts=1) == ["pull-request"]
    assert "half.py" in machine.lab.issue(PULL).body


@pytest.mark.long
async def test_repair_that_is_all_in_a_stash_is_no_reply(machine):
    await machine.run_once("echo a > a.py")
    machine.lab.comment(PULL, "/ecos repair Add the other half.")
    assert await machine.run_once(f"git stash pop || ({STASH}); {say('Added.')}") == ["refused", "pull-request"]
    assert read_file(machine.lab, ITEM, "half.py") == "half\n"


@pytest.mark.long
async def test_question_and_reply_name_the_changes_if_all_were_left_out(machine):
    lab = machine.lab
    agent = f"echo done > ecos-trial.txt; grep -q ecos-trial && exit; rm ecos-trial.txt; {say('Did it.')}"
    assert (await machine.run_once(f"{agent}; echo 1 > opencode.json"))[-1] == "asked"
    assert any("Did it." in text and "opencode.json" in text for text in lab.comments(ITEM))

    lab.comment(ITEM, "Yes, add opencode.json")
    assert await machine.run_once(agent) == ["pull-request"]
    assert read_file(lab, ITEM, "opencode.json") == "1\n"

    lab.comment(PULL, "/ecos repair Set up Kilo too.")
    assert await machine.run_once(f"{agent}; mkdir .kilo; echo 1 > .kilo/kilo.json") == ["replied"]
    assert ".kilo/kilo.json" in lab.comments(PULL)[-1]


@pytest.mark.long
@pytest.mark.parametrize("is_joint", [False, True])
async def test_new_title_alone_repairs_a_failed_check(machine, is_joint):
    lab = machine.lab
    if is_joint:
        await plan_together(machine, ITEM)
    await machine.run_once("echo a > a.py")
    first = get_pull(lab, ITEM)
    lab.act(acts.EndWorkflow(USER, API, "title", "failure", first.at.number, summary="Error: the title has no type"))

    assert await machine.run_once(say("PULL REQUEST TITLE: feat: add a table")) == ["pull-request"]

    assert get_pull(lab, ITEM).title == "feat: add a table"
    assert get_pull(lab, ITEM).branch.head != first.branch.head
    assert await machine.run_once("false") == []


@pytest.mark.slow
async def test_title_of_a_person_changes_only_when_they_ask(machine):
    lab = machine.lab
    await machine.run_once("echo a > a.py")
    lab.act(acts.EditIssue(USER, API, 2, title="Mine"))
    for remark, title in (("Why a list?", "Mine"), ("Rename this pull request.", "feat: add a table")):
        lab.comment(PULL, f"/ecos repair {remark}")
        assert await machine.run_once(say("PULL REQUEST TITLE: feat: add a table")) == ["replied"]
        assert lab.issue(PULL).title == title
        assert "feat: add a table" in lab.comments(PULL)[-1]


@pytest.mark.long
async def test_reply_that_leaves_work_unpublished_lowers_the_verdict_in_the_description(machine):
    await machine.run_once("echo local.py > .gitignore")
    machine.lab.comment(PULL, "/ecos repair Add the settings.")
    assert await machine.run_once(f"echo a > local.py; {say('Added.')}") == ["replied"]
    assert "Ignored by git: `local.py`" in machine.lab.issue(PULL).body


@pytest.mark.long
async def test_commits_on_the_branch_of_a_plan_have_different_subjects(machine):
    agent = f"echo a >> a.py; {say('COMMIT SUBJECT: fix: round')}"
    await plan_together(machine, ITEM)
    await machine.run_once(agent)
    machine.lab.comment(ITEM, "/ecos repair Once more.")
    await machine.run_once(agent)
    assert list_subjects(machine.lab, ITEM) == ["fix: round", "fix: round (2)"]
