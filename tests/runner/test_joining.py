"""In a joint run, the work on each issue is added to the plan's shared branch. The tests use a bot and real git."""

import asyncio
import json
import sys
from copy import replace
from pathlib import Path

import pytest

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import IssueRef, RepoName
from bot.features.agents.runs.operations import TOGETHER
from bot.features.agents.runs.service import interruptions
from bot.features.agents.tools.operations import ADD_AGENT
from bot.lab.runs.lab import USER, shop
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner.attempt import judge
from bot.runner.folder import Folder
from bot.runner.git.clone import BareClone
from bot.runner.git.push_errors import PullClosed
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.github.pulls import PullRequest, PullRequestClient
from bot.runner.publishing.description import Report, add_issue_section
from bot.runner_api import runs
from bot.runner_api.agent_tools import AgentRow
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS
from bot.text.links import read_links
from bot.text.markdown.reader import parse_markdown
from bot.text.relations import build_grammar_settings
from tests.end_to_end.process import ecos
from tests.runner.git.origin import REPO, FakeGitOrigin, publish_workspace, run_git_command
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

pytestmark = pytest.mark.anyio


@pytest.fixture
async def machine(tmp_path):
    async with open_machine(tmp_path, shop("api", "web", policy=CODE_SHARING_POLICY)) as opened:
        opened.lab.person.merges = False
        yield opened
        assert opened.lab.faults() == []


async def finish(machine, attempt):
    result = await attempt.run()
    await attempt.claim.end(result)
    await machine.lab.stage.rest()
    return result


async def start_held(machine, agent, slot=1):
    """Start an attempt whose agent does its work, and exits when the returned function is awaited."""
    began, may_end = (machine.lab.folder / f"{name}-{slot}" for name in ("began", "may-end"))
    script = f"{agent}; touch {began}; until test -e {may_end}; do sleep 0.05; done"
    running = asyncio.create_task(finish(machine, await machine.claim_issue(script, slot=slot)))
    await machine.lab.until(lambda: began.exists() or running.done())

    async def release():
        may_end.touch()
        return await running

    return release


@pytest.mark.long
async def test_joint_run_opens_one_pull_request_per_repository_and_tests_with_the_sibling_repo(machine):
    lab = machine.lab
    table = lab.open("api", "Add a table")
    page = lab.open("web", "Show it", f"Depends-On: {table}")
    link = lab.open("web", "Link to it", f"Depends-On: {page}")
    await plan_together(machine, table, page, link)
    agent = f"{OWN_FILE}; test . -ef ../api || echo exit 1 > ../api/issue-1.txt"
    test = "! grep -q shop/web issue-1.txt || grep -q shop/api ../api/issue-1.txt"

    assert await machine.run_once(agent, test) == [AgentAttemptEnding.PULL_REQUEST] * 3

    pull = get_pull(lab, page)
    assert pull == get_pull(lab, link)
    assert (pull.title, pull.branch.draft) == ("Sell things", True)
    assert list_subjects(lab, page) == ["Show it", "Link to it"]
    assert pull.body.count("Depends-On: shop/api#") == 1
    assert read_file(lab, table, "issue-1.txt") == f"{table}\n"
    [delivery] = PUSHED_COMMITS.of(lab.stage.run.bot.state)[lab.issue(link).at]
    assert delivery.commit == pull.branch.head


@pytest.mark.slow
async def test_agent_token_cannot_switch_a_plan_from_joint_to_separate_runs(machine):
    await plan_two_issues(machine)
    token = (await machine.parts.bot.call(ADD_AGENT, AgentRow(name="ada", repositories=("shop/api",)))).token
    apart = runs.Together("shop/api#3", together=False)
    with pytest.raises(Misconfigured, match="this needs"):
        await machine.parts.bot.call(TOGETHER, apart, token)
    assert (await machine.claim_issue("true")).spec.joint


@pytest.mark.long
async def test_conflict_on_the_plan_branch_goes_back_to_the_agent_and_uses_no_attempt(machine):
    first, second = await plan_two_issues(machine)
    agent = "echo $ECOS_ITEM > same.txt"
    releases = [await start_held(machine, agent, slot) for slot in (1, 2)]
    endings = [(await release()).ending for release in releases]
    assert endings == [AgentAttemptEnding.PULL_REQUEST, AgentAttemptEnding.STOPPED]

    resolve = "grep -q '## Conflicts' && sed -i '/^[<=>]/d' same.txt"
    assert await machine.run_once(resolve, attempts=1) == [AgentAttemptEnding.PULL_REQUEST]
    assert sorted(read_file(machine.lab, first, "same.txt").split()) == [first, second]
    assert sorted(list_subjects(machine.lab, second)) == ["Add a table", "Add an index"]


def write_summary(text):
    """Return a shell command that reports ``text`` in the agent's final message."""
    return f'echo BEGIN SUMMARY; echo "{text}"; echo END SUMMARY'


@pytest.mark.slow
@pytest.mark.parametrize(("count", "slots"), [(3, 3), pytest.param(7, 3, marks=pytest.mark.long)])
async def test_shared_changelog_costs_at_most_two_starts_for_each_issue(machine, count, slots):
    lab = machine.lab
    issues = [lab.open("api", f"Part {number}") for number in range(count)]
    await plan_together(machine, *issues)
    starts, markers = lab.folder / "starts", lab.folder / "markers"
    agent = f"""
        echo $ECOS_ITEM >> {starts}
        until test $(wc -l < {starts}) -ge {slots}; do sleep 0.05; done
        if grep -q '## Conflicts'; then
            grep -c '^<<<' changes.txt >> {markers}; sleep 1; sed -i '/^[<=>|]/d' changes.txt
        else
            echo $ECOS_ITEM >> changes.txt; {write_summary("DECISION: Told @anna last.")}
        fi"""

    await machine.run_once(agent, slots=slots, attempts=1)

    assert max(map(starts.read_text().split().count, issues)) == 2
    assert set(markers.read_text().split()) == {"1"}
    assert sorted(read_file(lab, issues[0], "changes.txt").split()) == issues
    assert get_pull(lab, issues[0]).body.count("> - Told ＠anna last.") == count


@pytest.mark.long
async def test_stop_ends_both_the_wait_for_a_conflict_and_the_hold_on_the_branch(machine):
    lab = machine.lab
    await plan_together(machine, *(lab.open("api", f"Part {number}") for number in range(3)))
    agent = """echo $ECOS_ITEM > same.txt; echo '{"type": "result", "total_cost_usd": 0.1}'"""
    releases = [await start_held(machine, agent, slot) for slot in (1, 2, 3)]
    for release in releases:
        await release()
    resolver = await machine.claim_issue("sleep 600")
    resolving = asyncio.create_task(finish(machine, resolver))
    await lab.until(lambda: resolver.claim.activity == "working")
    waiter = await machine.claim_issue("sleep 600", slot=2)
    waiting = asyncio.create_task(finish(machine, waiter))
    await lab.until(lambda: waiter.claim.activity == "waiting")

    for attempt, task in ((waiter, waiting), (resolver, resolving)):
        attempt.claim.stop(AgentAttemptEnding.STOPPED, "a person stopped it")
        assert (await task).ending is AgentAttemptEnding.STOPPED

    assert waiter.claim.seconds_used == 0
    endings = await machine.run_once("sed -i '/^[<=>|]/d' same.txt")
    assert endings == [AgentAttemptEnding.PULL_REQUEST] * 2


@pytest.mark.slow
@pytest.mark.parametrize(
    ("then", "endings"),
    [
        ("true", ["asked", "pull-request"]),
        pytest.param(OWN_FILE, ["pull-request"] * 2, marks=pytest.mark.long),
        pytest.param("exit 1", ["agent-failed"], marks=pytest.mark.long),
    ],
)
async def test_already_done_counts_only_from_an_agent_that_finished_without_changes(machine, then, endings):
    first = machine.lab.open("api", "Add a table")
    await plan_together(machine, first, machine.lab.open("api", "Use it", f"Depends-On: {first}"))
    report = write_summary("Already done: the schema has it.")
    agent = f"if test $ECOS_ITEM = '{first}'; then {report}; {then}; else {OWN_FILE}; fi"
    assert await machine.run_once(agent, attempts=1) == endings


@pytest.mark.long
async def test_reports_of_an_acp_agent_are_answered_and_reviewed_on_the_terminal(machine):
    lab = machine.lab
    first, second = await plan_two_issues(machine)
    machine.configure(acp=True)
    agent = f"exec {sys.executable} {Path(__file__).parent / 'agents/acp_agent.py'} decides"
    assert await machine.run_once(agent) == ["asked"] * 2

    for arguments in ((first, "--confirm"), (second, "with", "an", "index")):
        code, _, error = await ecos(lab.environment(), "answer", *arguments)
        assert code == 0, error

    assert await machine.run_once(agent) == ["pull-request"]
    assert lab.issue(first).reason == "completed"
    assert "answered on the terminal:\n\n> with an index" in "".join(lab.comments(second))
    _, printed, _ = await ecos(lab.environment(), "plan", "shop/api#3", "--json")
    [decision] = json.loads(printed)["review"]["decisions"]
    assert decision["agent_decision"] == "The index is unique."


@pytest.mark.slow
async def test_kill_between_push_and_description_update_duplicates_no_commit_or_section(machine, monkeypatch):
    first, second = await plan_two_issues(machine)
    await finish(machine, await machine.claim_issue(OWN_FILE))
    attempt = await machine.claim_issue(OWN_FILE)

    async def die(*_):
        running.cancel()
        await asyncio.Event().wait()

    with monkeypatch.context() as patch:
        patch.setattr(judge, "open_or_update_pull", die)
        running = asyncio.create_task(attempt.run())
        await asyncio.wait([running])
    assert len(machine.lab.pulls()) == 1

    assert await machine.run_once("exit 1") == [AgentAttemptEnding.PULL_REQUEST]
    assert sorted(list_subjects(machine.lab, first)) == ["Add a table", "Add an index"]
    assert get_pull(machine.lab, second).body.count("Closes #") == 2


@pytest.mark.long
@pytest.mark.parametrize("step", ["push", "deliver"])
async def test_merge_between_push_and_description_update_still_closes_the_issue(machine, monkeypatch, step):
    lab, api = machine.lab, RepoName("shop", "api")
    issues = await plan_two_issues(machine)
    opened = await finish(machine, await machine.claim_issue(OWN_FILE))
    push, deliver = BareClone.push, judge.open_or_update_pull

    def merge():
        lab.act(acts.MarkReady(USER, api, opened.pull_request))
        lab.act(acts.MergePull(USER, api, opened.pull_request))

    async def push_and_merge(*arguments):
        await push(*arguments)
        merge()

    async def merge_and_deliver(*arguments):
        merge()
        return await deliver(*arguments)

    if step == "push":
        monkeypatch.setattr(BareClone, "push", push_and_merge)
    else:
        monkeypatch.setattr(judge, "open_or_update_pull", merge_and_deliver)
    await finish(machine, await machine.claim_issue(OWN_FILE))

    await lab.until(lambda: lab.is_closed(*issues))  # The bot first reads the merged branch.
    assert await machine.run_once(OWN_FILE) == []


@pytest.mark.long
async def test_conflict_with_the_base_is_resolved_on_the_branch_of_the_plan(machine):
    lab, api = machine.lab, RepoName("shop", "api")
    first, second = await plan_two_issues(machine)
    await machine.run_once(OWN_FILE)
    other = lab.act(acts.OpenPull(USER, api, "Other", files={"issue-2.txt": "a person\n"}))
    lab.act(acts.MergePull(USER, api, other.number))

    resolve = "grep -q '## Conflicts' && sed -i '/^[<=>]/d' issue-2.txt"
    assert await machine.run_once(resolve) == [AgentAttemptEnding.PULL_REQUEST]
    assert read_file(lab, first, "issue-2.txt") == f"{second}\na person\n"
    assert list_subjects(lab, second)[2:] == ["Resolve the conflicts: Add a table"]


@pytest.mark.slow
async def test_runner_that_loses_a_push_race_retests_on_the_newest_tip_of_the_plan_branch(machine, tmp_path):
    first, second = await plan_two_issues(machine)
    folder, parts = Folder(tmp_path / "other"), machine.parts
    workspaces = WorkspaceStore(folder.work_folder, parts.pulls, parts.environment)
    other = replace(machine, parts=replace(parts, folder=folder, workspaces=workspaces))
    tested = tmp_path / "tested"
    # Neither pushes before both have tested on the same tip.
    test = f"echo issue-* >> {tested}; until test $(wc -l < {tested}) -ge 2; do sleep 0.05; done"
    with folder.reserve_runner_name("other"):
        attempts = [await machine.claim_issue(OWN_FILE, test), await other.claim_issue(OWN_FILE, test, slot=2)]
        results = await asyncio.gather(*(finish(machine, attempt) for attempt in attempts))
    assert [result.ending for result in results] == [AgentAttemptEnding.PULL_REQUEST] * 2
    assert tested.read_text().splitlines()[2:] == ["issue-1.txt issue-2.txt"]
    assert get_pull(machine.lab, first) == get_pull(machine.lab, second)
    assert len(list_subjects(machine.lab, first)) == 2


@pytest.mark.long
async def test_two_machines_that_push_one_after_the_other_keep_both_sections(machine, tmp_path, monkeypatch):
    issues = [machine.lab.open("api", title) for title in ("A table", "An index", "A view")]
    await plan_together(machine, *issues)
    await finish(machine, await machine.claim_issue(OWN_FILE))
    folder, parts = Folder(tmp_path / "other"), machine.parts
    workspaces = WorkspaceStore(folder.work_folder, parts.pulls, parts.environment)
    other = replace(machine, parts=replace(parts, folder=folder, workspaces=workspaces))
    read, write = PullRequestClient.read_description, PullRequestClient.write_description
    is_stalled, may_write = asyncio.Event(), asyncio.Event()
    reads_meanwhile = []

    async def stall_first_write(*arguments):
        if not is_stalled.is_set():
            is_stalled.set()
            await may_write.wait()
        await write(*arguments)

    async def release_after_two_reads(*arguments):
        description = await read(*arguments)
        if is_stalled.is_set():
            reads_meanwhile.append(description)
        if len(reads_meanwhile) == 2:
            may_write.set()
        return description

    monkeypatch.setattr(PullRequestClient, "write_description", stall_first_write)
    monkeypatch.setattr(PullRequestClient, "read_description", release_after_two_reads)
    with folder.reserve_runner_name("other"):
        slow = asyncio.create_task(finish(machine, await machine.claim_issue(OWN_FILE)))
        await machine.lab.until(lambda: is_stalled.is_set() or slow.done())
        await finish(machine, await other.claim_issue(OWN_FILE, slot=2))
        await slow
    assert get_pull(machine.lab, issues[0]).body.count("Closes #") == 3


@pytest.mark.slow
async def test_no_agent_starts_if_the_joint_pull_request_is_closed_right_after_the_claim(machine, monkeypatch):
    monkeypatch.setattr(interruptions, "find_closed_pull", lambda *_: None)  # The bot has not read it.
    await plan_two_issues(machine)
    opened = await finish(machine, await machine.claim_issue(OWN_FILE))
    began = machine.lab.folder / "began"
    attempt = await machine.claim_issue(f"touch {began}; {OWN_FILE}")
    machine.lab.act(acts.CloseIssue(USER, RepoName("shop", "api"), opened.pull_request))
    assert (await finish(machine, attempt)).ending is AgentAttemptEnding.STOPPED
    assert not began.exists()


@pytest.mark.long
async def test_work_goes_to_a_new_plan_branch_if_the_pull_request_was_merged_meanwhile(machine):
    lab, api = machine.lab, RepoName("shop", "api")
    await plan_two_issues(machine)
    merged = await finish(machine, await machine.claim_issue(OWN_FILE))
    release = await start_held(machine, OWN_FILE)
    lab.act(acts.MarkReady(USER, api, merged.pull_request))
    lab.act(acts.MergePull(USER, api, merged.pull_request))
    result = await release()
    assert result.delivered.branch == f"{merged.delivered.branch}-2"
    files = run_git(lab, "shop/api#1", "ls-tree", "--name-only", result.delivered.commit)
    assert {"issue-1.txt", "issue-2.txt"} <= set(files.split())


@pytest.mark.long
@pytest.mark.parametrize("breaks", [False, True])
async def test_changed_dependency_starts_an_agent_only_if_the_dependents_tests_fail(machine, breaks):
    lab = machine.lab
    table = lab.open("api", "Add a table")
    page = lab.open("web", "Show it", f"Depends-On: {table}")
    await plan_together(machine, table, page)
    await machine.run_once(OWN_FILE)
    lab.person.reviews[table] = "Add a column."
    lab.person.act()
    same_length = "test $(cat ../api/issue-* | wc -l) = $(cat issue-* | wc -l)"
    test = f"test ! -d ../api || {same_length}" if breaks else "true"

    assert await machine.run_once(OWN_FILE, test) == [AgentAttemptEnding.PULL_REQUEST] * 2

    assert list_subjects(lab, table) == ["Add a table", "Address the review: Add a table"]
    repairs = ["Follow a changed dependency: Show it"] if breaks else []
    assert list_subjects(lab, page) == ["Show it", *repairs]


@pytest.mark.slow
async def test_attempt_can_be_stopped_while_it_waits_for_the_lock_on_the_plan_branch(machine):
    await plan_two_issues(machine)
    attempt = await machine.claim_issue(OWN_FILE)
    workspace = await machine.parts.get_workspace(attempt.spec)
    await workspace.prepare()
    async with workspace.lock_plan_branch(attempt.spec.joint.branch):
        running = asyncio.create_task(attempt.run())
        await machine.lab.until(lambda: attempt.claim.activity == "waiting" or running.done())
        attempt.claim.stop(AgentAttemptEnding.STOPPED, "a person stopped it")
        assert (await running).ending is AgentAttemptEnding.STOPPED
    assert machine.lab.pulls() == {}


async def prepare_joint(origin, number):
    work = await origin.runner().open_for_issue(IssueRef(REPO, number), "Add it", shared="ecos/plan-9")
    assert await work.prepare() == ()
    return work


@pytest.mark.slow
async def test_commit_of_an_issue_has_only_its_work_although_the_base_moved(tmp_path):
    origin = FakeGitOrigin(tmp_path)
    first, second = await prepare_joint(origin, 1), await prepare_joint(origin, 2)
    await publish_workspace(first, {"first.txt": "1"})
    origin.push("main", {"person.txt": "0"})
    await publish_workspace(second, {"second.txt": "2"})
    assert origin.files("ecos/plan-9") == ["a.txt", "first.txt", "person.txt", "second.txt"]
    assert run_git_command(origin.bare, "show", "--format=", "--name-only", second.joined_issues[2]) == "second.txt"
    assert second.joined_issues[1] == first.published_commit


async def test_push_that_arrives_after_the_merge_is_repeated_on_a_new_plan_branch(tmp_path):
    origin = FakeGitOrigin(tmp_path)
    await publish_workspace(await prepare_joint(origin, 1), {"first.txt": "1"})
    merged_tip = origin.history("ecos/plan-9")[0]

    async def find_pull(_, branch):
        if branch != "ecos/plan-9" or origin.history(branch)[0] == merged_tip:
            return None
        run_git_command(origin.bare, "update-ref", "refs/heads/main", merged_tip)
        return PullRequest(3, "merged")

    origin.find_branch_pull = find_pull
    await publish_workspace(await prepare_joint(origin, 2), {"second.txt": "2"})
    assert origin.files("ecos/plan-9-2") == ["a.txt", "first.txt", "second.txt"]


@pytest.mark.slow
async def test_finished_work_creates_no_new_plan_branch_if_the_pull_request_was_just_closed(tmp_path):
    origin = FakeGitOrigin(tmp_path)
    await publish_workspace(await prepare_joint(origin, 1), {"first.txt": "1"})
    second = await prepare_joint(origin, 2)
    origin.pulls["ecos/plan-9"] = PullRequest(3, "closed")
    with pytest.raises(PullClosed):
        await publish_workspace(second, {"second.txt": "2"})
    assert origin.branches() == ["ecos/plan-9", "main"]

    await publish_workspace(await prepare_joint(origin, 2))
    assert origin.files("ecos/plan-9-2") == ["a.txt", "second.txt"]


def make_job(number):
    return runs.AttemptSpec(
        item=f"shop/web#{number}",
        repository="shop/web",
        number=number,
        title="Fixes #999 <!--",
        url="",
        language="en",
        attempt=1,
        depends_on=(f"shop/api#{number}", "shop/web#998"),
    )


def count_links(description):
    return len(read_links(parse_markdown(description), build_grammar_settings(), description=True).claims)


@pytest.mark.long
def test_description_for_forty_issues_fits_githubs_size_limit_and_keeps_all_links():
    report = Report(profile="mine", summary="- *Closes* [#997](x) `a`\n" * 400, tests=["pytest"])
    description = "A person wrote this."
    for number in range(1, 41):
        description = add_issue_section(description, make_job(number), report, "")
    assert len(description) <= 65_536
    assert description.startswith("A person wrote this.")
    assert count_links(description) == 80


@pytest.mark.parametrize("edited", ["A person wrote this.", "```\nAn open block"])
def test_issue_section_is_added_to_the_description_once_and_keeps_human_text(edited):
    report = Report(profile="mine", summary="Closes #997")
    description = add_issue_section(edited, make_job(1), report, "")
    assert edited in description
    assert count_links(description) == 2
    assert add_issue_section(description, make_job(1), Report(profile="other"), "") == description


@pytest.mark.long
async def test_note_of_an_agent_reaches_the_next_phase_and_its_answer_names_no_end_of_the_claim(machine):
    lab = machine.lab
    first, second = lab.open("api", "Add a table"), lab.open("web", "Show the table")
    plan = lab.open("api", "Sell things", f"## Phase 1\n- [ ] {first}\n\n## Phase 2 (after phase 1)\n- [ ] {second}")
    await lab.stage.rest()
    await machine.parts.bot.call(TOGETHER, runs.Together(plan))

    tools = 'ecos note "$ECOS_ITEM" "Pass cents" > said.txt; ecos context "$ECOS_ITEM" >> said.txt'
    await finish(machine, await machine.claim_issue(tools))
    await finish(machine, await machine.claim_issue("cat > prompt.txt"))

    said = read_file(lab, first, "said.txt")
    assert "Noted at" in said
    assert [words for words in ("claim ends", "until", "last seen") if words in said] == []
    assert "> Pass cents\n" in read_file(lab, second, "prompt.txt")
