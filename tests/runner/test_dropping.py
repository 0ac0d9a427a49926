"""A dropped issue's work leaves its joint pull request. The tests use a bot and real git."""

import asyncio
import json

import pytest

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import RepoName
from bot.features.agents.runs.operations import DROP, FOLLOW_DROP
from bot.features.agents.tools.operations import ADD_AGENT
from bot.features.pulls.merging.operations import LIST_OPERATION
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.runs.lab import TOKEN, USER, shop
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner_api.agent_tools import AgentRow
from bot.runner_api.drops import DropIssue, FollowDrop
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS
from bot.system.tasks import cancel_and_wait
from tests.end_to_end.process import ecos
from tests.runner.git.origin import run_git_command
from tests.runner.joining_harness import (
    OWN_FILE,
    get_pull,
    list_subjects,
    plan_together,
    plan_two_issues,
    read_file,
    run_git,
)
from tests.runner.machine import CODE_SHARING_POLICY, open_machine
from tests.runner.mornings.user import read_brief

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

API = RepoName("shop", "api")
PLAN = "shop/api#3"
DELIVERED = [AgentAttemptEnding.PULL_REQUEST]


@pytest.fixture
async def machine(tmp_path):
    async with open_machine(tmp_path, shop("api", "web", policy=CODE_SHARING_POLICY)) as opened:
        opened.lab.person.merges = False
        yield opened


async def do_reverts(machine, issue):
    """Try the waiting reverts once, and return the stage of the drop of ``issue``."""
    await machine.lab.stage.rest()
    await machine.do_jobs("revert")
    await machine.lab.stage.rest()
    return (await machine.parts.bot.call(FOLLOW_DROP, FollowDrop(issue))).stage


async def drop(machine, issue):
    await machine.parts.bot.call(DROP, DropIssue(issue, confirm=True))
    return await do_reverts(machine, issue)


async def list_mergeable(machine, plan=PLAN):
    return [row.item for row in (await machine.parts.bot.call(LIST_OPERATION, ListMerge(plan))).pulls]


def list_changed_files(lab, issue):
    head = get_pull(lab, issue).branch.head
    return run_git(lab, issue, "diff", "--name-only", f"main...{head}").split()


async def push_by_hand(lab, branch, files, message="By hand", *, onto=""):
    """Push one commit to ``branch`` of the API, by default on top of it. A text of None removes the file."""
    checkout = lab.folder / "by-hand"
    if not checkout.exists():
        run_git_command(lab.folder, "init", "-q", checkout.name)
    origin = run_git(lab, PLAN, "rev-parse", "--absolute-git-dir").strip()
    run_git_command(checkout, "fetch", "-q", origin, onto or branch)
    run_git_command(checkout, "checkout", "-q", "FETCH_HEAD")
    for name, text in files.items():
        (checkout / name).parent.mkdir(parents=True, exist_ok=True)
        if text is None:
            (checkout / name).unlink()
        else:
            (checkout / name).write_text(text)
    run_git_command(checkout, "add", "-A")
    run_git_command(checkout, "commit", "-qm", message)
    await lab.push_as_person("api", checkout, f"+HEAD:refs/heads/{branch}")
    await lab.stage.rest()


def get_branch(lab, issue):
    return SHARED_RUN_MEMBERS.of(lab.stage.run.bot.state)[lab.issue(issue).at].branch


async def test_drop_adds_one_revert_mends_the_description_and_leaves_the_rest_to_merge(machine):
    lab = machine.lab
    table = lab.open("api", "Add a table")
    index = lab.open("api", "Add an index", f"Depends-On: {table}")
    await plan_together(machine, table, index)
    await machine.run_once(OWN_FILE)
    agent = await machine.parts.bot.call(ADD_AGENT, AgentRow(name="ada", repositories=("shop/api",)))
    with pytest.raises(Misconfigured):
        await machine.parts.bot.call(DROP, DropIssue(table, confirm=True), agent.token)

    assert await drop(machine, table) == "out"

    assert list_subjects(lab, index) == ["Add a table", "Add an index", 'Revert "Add a table"']
    assert list_changed_files(lab, index) == ["issue-2.txt"]
    assert "Closes #1" not in get_pull(lab, index).body
    assert "# ~~`Add a table`~~" in get_pull(lab, index).body
    assert await list_mergeable(machine) == ["shop/api#4"]
    assert (await machine.parts.bot.call(DROP, DropIssue(table, confirm=True))).is_dropped

    await push_by_hand(lab, get_branch(lab, index), {"issue-1.txt": f"{table}\n"})
    await lab.until(lambda: lab.issue(table).at in SHARED_RUN_MEMBERS.of(lab.stage.run.bot.state))
    assert await list_mergeable(machine) == []
    assert await drop(machine, table) == "fault"


async def test_revert_that_brings_back_a_key_or_changes_a_workflow_is_not_pushed(machine):
    lab = machine.lab
    table, index = await plan_two_issues(machine)
    await machine.run_once(OWN_FILE)
    branch = get_branch(lab, table)
    await push_by_hand(lab, branch, {"key.txt": TOKEN})
    await push_by_hand(lab, branch, {"key.txt": None}, "Remove the key\n\nEcos-Issue: 1")
    await push_by_hand(lab, branch, {".github/workflows/a.yml": "on: push"}, "CI\n\nEcos-Issue: 2")
    head = get_pull(lab, table).branch.head

    assert [await drop(machine, table), await drop(machine, index)] == ["fault", "fault"]

    assert get_pull(lab, table).branch.head == head
    assert await list_mergeable(machine, "shop/api#4") == []


async def test_revert_that_brings_back_a_local_file_is_not_pushed(machine, tmp_path):
    lab = machine.lab
    table, _ = await plan_two_issues(machine)
    await machine.run_once(OWN_FILE)
    source = tmp_path / "settings.ini"
    source.write_text("debug = true\n")
    machine.configure(repositories={"shop/api": RepositorySteps(local_files={source.name: str(source)})})
    branch = get_branch(lab, table)
    await push_by_hand(lab, branch, {source.name: source.read_text()})
    await push_by_hand(lab, branch, {source.name: None}, "Remove the settings\n\nEcos-Issue: 1")
    head = get_pull(lab, table).branch.head

    assert await drop(machine, table) == "fault"

    assert get_pull(lab, table).branch.head == head


async def test_unreported_commit_of_a_closed_issue_is_not_merged_and_a_shared_one_not_reverted(machine):
    lab = machine.lab
    table, index = await plan_two_issues(machine)
    lab.act(acts.CloseIssue(USER, API, 2, completed=False))
    await machine.run_once(OWN_FILE)
    message = "Both\n\nEcos-Issue: 1\nEcos-Issue: 2"
    await push_by_hand(lab, get_branch(lab, table), {"index.txt": index}, message)

    assert await list_mergeable(machine) == []
    assert await drop(machine, table) == "fault"


async def test_issues_that_were_squashed_under_one_trailer_are_not_reverted(machine):
    lab = machine.lab
    table, index = await plan_two_issues(machine)
    await machine.run_once(OWN_FILE)
    files = {"issue-1.txt": f"{table}\n", "issue-2.txt": f"{index}\n"}
    await push_by_hand(lab, get_branch(lab, table), files, "Add a table\n\nEcos-Issue: 1", onto="main")

    assert [await drop(machine, table), await drop(machine, index)] == ["fault", "fault"]


async def test_work_without_its_trailer_is_not_called_out_while_the_branch_is_unread(machine):
    lab = machine.lab
    table, index = await plan_two_issues(machine)
    await drop(machine, index)
    await machine.run_once(OWN_FILE)
    branch = get_branch(lab, table)
    await machine.parts.bot.call(DROP, DropIssue(table, confirm=True))
    await lab.stage.rest()
    await push_by_hand(lab, branch, {"issue-1.txt": f"{table}\n"}, onto="main")

    await machine.do_jobs("revert")

    assert (await machine.parts.bot.call(FOLLOW_DROP, FollowDrop(table))).stage == "fault"
    await push_by_hand(lab, branch, {"issue-1.txt": None}, "Take it out\n\nEcos-Dropped: 1")
    await lab.until(lambda: lab.issue(table).at not in SHARED_RUN_MEMBERS.of(lab.stage.run.bot.state))
    assert await list_mergeable(machine, "shop/api#4") == []
    assert await do_reverts(machine, table) == "out"


async def test_drop_of_the_last_issue_keeps_a_commit_of_a_person_and_the_pull_request(machine):
    lab = machine.lab
    table, index = await plan_two_issues(machine)
    await drop(machine, index)
    await machine.run_once(OWN_FILE)
    branch = get_branch(lab, table)
    await push_by_hand(lab, branch, {"mine.txt": "mine"})

    assert await drop(machine, table) == "out"

    assert run_git(lab, PLAN, "diff", "--name-only", "main", branch).split() == ["mine.txt"]
    assert not lab.is_closed("shop/api#4")
    assert any("api#4" in line for line in await read_brief(machine))


@pytest.mark.long
async def test_revert_with_conflicts_goes_to_an_agent_and_dropping_the_last_issue_closes(machine):
    lab = machine.lab
    table, index = await plan_two_issues(machine)
    await machine.run_once(f'{OWN_FILE}; echo "$ECOS_ITEM" >> both.txt')
    assert await drop(machine, table) == "conflict"
    assert await list_mergeable(machine) == []

    agent = f"grep -q 'dropped {table}.*Do not bring it back' && echo {index} > both.txt"
    assert await machine.run_once(agent) == DELIVERED

    _, revert = PUSHED_COMMITS.of(lab.stage.run.bot.state)[lab.issue(index).at]
    assert revert.commit == get_pull(lab, index).branch.head
    assert await do_reverts(machine, table) == "out"
    assert list_changed_files(lab, index) == ["both.txt", "issue-2.txt"]
    assert read_file(lab, index, "both.txt") == f"{index}\n"
    assert await list_mergeable(machine) == ["shop/api#4"]
    assert await drop(machine, index) == "out"
    assert lab.is_closed("shop/api#4")


@pytest.mark.long
async def test_drop_reverts_a_repair_that_merged_the_base_and_keeps_the_base(machine):
    lab = machine.lab
    table, index = await plan_two_issues(machine)
    await machine.run_once(OWN_FILE)
    await push_by_hand(lab, "main", {"issue-1.txt": "base\n", "new.txt": "base\n"})
    lab.comment(table, "/ecos repair")
    assert await machine.run_once("echo both > issue-1.txt; echo more > more.txt") == DELIVERED

    assert await drop(machine, table) == "out"

    assert list_changed_files(lab, index) == ["issue-2.txt"]
    assert read_file(lab, index, "issue-1.txt") == read_file(lab, index, "new.txt") == "base\n"


@pytest.mark.long
async def test_dependent_in_another_repository_is_repaired_after_the_only_issue_is_dropped(machine):
    lab = machine.lab
    table = lab.open("api", "Add a table")
    page = lab.open("web", "Show it", f"Depends-On: {table}")
    await plan_together(machine, table, page)
    test = "! grep -q shop/web issue-1.txt || test -e ../api/issue-1.txt"
    await machine.run_once(OWN_FILE, test)

    assert await drop(machine, table) == "out"

    assert lab.is_closed("shop/api#3")
    agent = "grep -q 'Do not bring it back' && echo alone > issue-1.txt"
    assert await machine.run_once(agent, test) == DELIVERED
    assert read_file(lab, page, "issue-1.txt") == "alone\n"
    assert await list_mergeable(machine, "shop/api#2") == ["shop/web#2"]


@pytest.mark.long
async def test_drop_that_is_killed_after_its_push_is_completed_and_reopening_redoes_it(machine):
    lab = machine.lab
    table, index = await plan_two_issues(machine)
    await machine.run_once(OWN_FILE)
    began = lab.folder / "began"
    machine.configure(test=(("sh", "-c", f"test -e {began} || (touch {began}; sleep 600)"),))
    first_try = asyncio.create_task(drop(machine, table))
    await lab.until(began.exists)
    await cancel_and_wait(first_try)
    assert await list_mergeable(machine) == []

    assert await drop(machine, table) == "out"
    assert len(list_subjects(lab, index)) == 3
    assert await machine.run_once(OWN_FILE) == []
    _, printed, _ = await ecos(lab.environment(), "plan", PLAN, "--json")
    assert [row["number"] for row in json.loads(printed)["review"]["dropped"]] == [1]

    lab.act(acts.ReopenIssue(USER, API, 1))
    assert await machine.run_once(OWN_FILE) == DELIVERED
    assert read_file(lab, table, "issue-1.txt") == f"{table}\n"
    assert await list_mergeable(machine) == ["shop/api#4"]


@pytest.mark.long
async def test_terminal_drops_only_with_yes(machine):
    table, _ = await plan_two_issues(machine)
    environment = machine.lab.environment()
    code, _, error = await ecos(environment, "drop", table)
    assert code
    assert "add --yes" in error
    assert not machine.lab.is_closed(table)

    code, printed, _ = await ecos(environment, "drop", table, "--yes", "--json")
    assert (code, json.loads(printed)["stage"]) == (0, "out")


@pytest.mark.long
async def test_drop_of_the_first_issue_reverts_its_own_repair_and_keeps_that_of_the_whole(machine):
    lab = machine.lab
    table, index = await plan_two_issues(machine)
    await machine.run_once(OWN_FILE)
    lab.comment("shop/api#4", "/ecos repair sort the index")
    assert await machine.run_once("echo sorted > issue-2.txt") == DELIVERED
    lab.comment(table, "/ecos repair add a column")
    assert await machine.run_once("echo name > column.txt") == DELIVERED

    assert await drop(machine, table) == "out"

    assert list_changed_files(lab, index) == ["issue-2.txt"]
    assert read_file(lab, index, "issue-2.txt") == "sorted\n"
    assert await list_mergeable(machine) == ["shop/api#4"]
