"""Today's ``ecos up`` finishes what an earlier release began, and today's runner refuses that release's bot."""

import json
import shlex
import shutil
import sqlite3
import time
from contextlib import closing, suppress
from dataclasses import replace

import pytest

from bot import __version__
from bot.config.crews import find_crew_python
from bot.crews.answers import Part
from bot.features.pulls.merging.policy_key import turn_on_merging
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.commits import tip
from bot.log.reader import LedgerReader
from bot.orchestrator.runtime.recovery import recover_state
from bot.state.feature_tables.attempts import get_profile_account
from bot.text.section import find_section
from tests.crews.answering import make_matching_answer, make_review_answer
from tests.crews.provider import Provider, identify_agent, make_completion_reply
from tests.end_to_end.process import EcosProcess, spawn_ecos
from tests.end_to_end.up.laptop import AGENT
from tests.promises.releases_harness import get_release_command, get_release_python, unpack_release
from tests.runner.planning_harness import build_answer, build_issue

pytestmark = pytest.mark.anyio

COMMIT_BY_RELEASE = {
    "0.2.0": "259d1766",
    "0.3.0": "84d507c3",
    "0.4.0": "ad2be073",
    "0.5.0": "f2230186",
    "0.6.0": "d32a672e",
}
REVIEW_LINE_BY_RELEASE = {
    "0.2.0": "app#2 `Harvest diary` waits for your review",
    "0.3.0": "waits for your review, in",
    "0.4.0": "waits for your review, in",
    "0.5.0": "waits for your review, in",
    "0.6.0": "waits for your review, in",
}
PLAN = "noor/core#1"
STORE, ADD_UP, DRAW = ISSUES = "noor/core#2", "noor/core#3", "noor/app#1"


def file_plan(laptop):
    """File a plan whose three issues need each other, and give the agent's profile a test command."""
    laptop.act(acts.OpenIssue, "core", "Harvest diary", "")
    for repository, title, body in (
        ("core", "Store harvests", f"Part-Of: {PLAN}"),
        ("core", "Add up harvests", f"Part-Of: {PLAN}\nDepends-On: {STORE}"),
        ("app", "Draw a chart", f"Part-Of: {PLAN}\nDepends-On: {ADD_UP}"),
    ):
        number = laptop.act(acts.OpenIssue, repository, title, body).number
        laptop.act(acts.AddLabel, repository, number, "agent-ready")
    profiles = laptop.folder / "home/.config/ecos/profiles.yml"
    profiles.parent.mkdir(parents=True)
    profiles.write_text(json.dumps({AGENT: {"test": laptop.scripts.profile()["test"]}}))


def list_default_branch_files(laptop, repo):
    return set(laptop.git.git.files(repo, tip(laptop.store, repo)))


def install_release(laptop, commit):
    """Return the same laptop with an earlier release as its ``ecos``."""
    variables = unpack_release(commit, laptop.folder / "release")
    return replace(laptop, environment=laptop.environment | variables, command=get_release_command(commit))


async def run_released_command(released, *arguments):
    command = EcosProcess(await spawn_ecos(released.environment, *arguments, command=released.command), "")
    assert await command.wait_for_exit_code() == 0, command.out + command.err
    return command.out


@pytest.mark.long
@pytest.mark.parametrize("release", COMMIT_BY_RELEASE)
@pytest.mark.parametrize("is_agent_at_work", [True, False], ids=["while-an-agent-works", "before-the-review"])
async def test_joint_run_of_a_release_is_finished_and_merged_after_an_upgrade(laptop, release, is_agent_at_work):
    released = install_release(laptop, COMMIT_BY_RELEASE[release])
    assert release in await run_released_command(released, "version")
    file_plan(laptop)
    laptop.scripts.set(ADD_UP, Step(hang=is_agent_at_work), Step())

    async with released.up("--yes", "--adopt", "--no-browser") as old:
        await old.says("Ctrl-C")
        await run_released_command(released, "track", PLAN)
        arguments = ("run", PLAN, "--together", "--agent", AGENT)
        runner = await spawn_ecos(released.environment, *arguments, command=released.command)
        try:
            if is_agent_at_work:
                await old.until(lambda: laptop.scripts.starts(ADD_UP))
            else:
                await old.says(REVIEW_LINE_BY_RELEASE[release])
        finally:
            runner.terminate()
            print(await runner.communicate())
    (begun_pull,) = laptop.list_pulls("core")

    turn_on_merging(next((laptop.folder / "home").rglob("ecosystem.yml")))
    async with laptop.up("--yes", "--no-browser", "--agent", AGENT) as new:
        await new.says("your review")
        code, output = await laptop.run("merge", PLAN, "--yes")
        assert code == 0, output
        await new.until(lambda: laptop.has_comment("3 of 3 done"))

    (library,) = laptop.list_pulls("core")
    (program,) = laptop.list_pulls("app")
    assert library.at == begun_pull.at
    assert library.merged_at <= program.merged_at
    assert {"issue-2.txt", "issue-3.txt"} <= list_default_branch_files(laptop, library.at.repo)
    assert "issue-1.txt" in list_default_branch_files(laptop, program.at.repo)
    assert [len(laptop.scripts.starts(issue)) for issue in ISSUES] == [1, 2 if is_agent_at_work else 1, 1]
    assert laptop.git.forbidden == []


def install_script(laptop):
    """Install the script ``policy``, which notes each start in the file ``starts``, and waits while ``hold`` exists."""
    (laptop.folder / "bin/sleep").symlink_to(shutil.which("sleep"))
    laptop.install(
        "write-policy",
        f"""echo started >> '{laptop.folder}/starts'
        while [ -e '{laptop.folder}/hold' ]; do sleep 1; done
        echo 'Write to noor.' > SECURITY.md""",
    )
    profiles = laptop.folder / "home/.config/ecos/profiles.yml"
    profiles.parent.mkdir(parents=True)
    profiles.write_text(json.dumps({"policy": {"script": True, "command": ["write-policy"]}}))
    (laptop.folder / "starts").touch()


@pytest.mark.long
@pytest.mark.parametrize("is_script_at_work", [True, False], ids=["while-the-script-works", "before-the-review"])
async def test_batch_of_a_release_is_finished_and_merged_after_an_upgrade(laptop, is_script_at_work):
    released = install_release(laptop, COMMIT_BY_RELEASE["0.4.0"])
    install_script(laptop)
    hold = laptop.folder / "hold"
    if is_script_at_work:
        hold.touch()

    def count_starts():
        return len((laptop.folder / "starts").read_text().split())

    async with released.up("--yes", "--adopt", "--no-browser", "--agent", AGENT) as old:
        await old.says("Ctrl-C")
        await run_released_command(released, "split", "add a policy to core and app", "--script", "policy", "--yes")
        await run_released_command(released, "approve")
        if is_script_at_work:
            await old.until(count_starts)
        else:
            await old.says("your review")
    hold.unlink(missing_ok=True)
    begun_pulls = {pull.at for repository in ("core", "app") for pull in laptop.list_pulls(repository)}
    assert len(begun_pulls) == (0 if is_script_at_work else 2)

    turn_on_merging(next((laptop.folder / "home").rglob("ecosystem.yml")))
    async with laptop.up("--yes", "--no-browser", "--agent", AGENT) as new:
        await new.says("your review")
        code, output = await laptop.run("merge", PLAN, "--yes")
        assert code == 0, output
        await new.until(lambda: laptop.has_comment("2 of 2 done"))

    (library,) = laptop.list_pulls("core")
    (program,) = laptop.list_pulls("app")
    assert begun_pulls <= {library.at, program.at}
    assert all("SECURITY.md" in list_default_branch_files(laptop, pull.at.repo) for pull in (library, program))
    assert count_starts() == (3 if is_script_at_work else 2)
    assert laptop.git.forbidden == []


DAY_NS = 24 * 3600 * 10**9
RUN_YESTERDAY = f"""
import runpy, time
now = time.time_ns
time.time_ns = lambda: now() - {DAY_NS}
runpy.run_module("bot", run_name="__main__")
"""
RELEASED_YESTERDAY = (get_release_python(COMMIT_BY_RELEASE["0.5.0"]), "-P", "-c", RUN_YESTERDAY)
"""Runs 0.5.0 with a clock that is a day behind."""


@pytest.mark.long
async def test_order_of_a_release_has_its_next_round_after_an_upgrade(laptop, monkeypatch):
    variables = unpack_release(COMMIT_BY_RELEASE["0.5.0"], laptop.folder / "release")
    released = replace(laptop, environment=laptop.environment | variables, command=RELEASED_YESTERDAY)
    policy = laptop.folder / "policy.txt"
    policy.write_text("Write to noor.\n")
    (laptop.folder / "bin/cp").symlink_to(shutil.which("cp"))
    laptop.install("write-policy", f"cp '{policy}' SECURITY.md")
    profiles = laptop.folder / "home/.config/ecos/profiles.yml"
    profiles.parent.mkdir(parents=True)
    profiles.write_text(json.dumps({"policy": {"script": True, "command": ["write-policy"]}}))
    arguments = ("--yes", "--adopt", "--no-browser", "--agent", AGENT)

    with monkeypatch.context() as yesterday:  # The simulated GitHub reads this process's clock.
        now = time.time_ns
        yesterday.setattr(time, "time_ns", lambda: now() - DAY_NS)
        async with released.up(*arguments) as old:
            await old.says("Ctrl-C")
            turn_on_merging(next((laptop.folder / "home").rglob("ecosystem.yml")))
            sentence = "add a policy to core and app"
            await run_released_command(released, "split", sentence, "--script", "policy", "--every", "day", "--yes")
            await run_released_command(released, "approve")
            await old.says("your review")
            await run_released_command(released, "merge", PLAN, "--yes")
    policy.write_text("Write to noor or sam.\n")

    async with laptop.up(*arguments) as new:
        next_round = (await new.says("Needs you: ")).split()[0]
        code, output = await laptop.run("merge", next_round, "--yes")
        assert code == 0, output

    for repository in ("core", "app"):
        first, second = sorted(laptop.list_pulls(repository), key=lambda pull: pull.at.number)
        assert first.merged_at < second.merged_at
    assert laptop.git.forbidden == []


class PowerCut(Exception):
    """Ends the block of an ``ecos up`` so that its process is killed."""


def install_agent_with_roles(laptop):
    """Install an agent that notes each role in the file ``roles``, and stays in it while ``hold-ROLE`` exists."""
    for program in ("grep", "head", "sleep"):
        (laptop.folder / "bin" / program).symlink_to(shutil.which(program))
    planned = build_answer(build_issue(repository="app", lines=[], passages=[]))
    reviewed = '{"criteria": [{"number": 1, "status": "met", "place": "chart.txt:1"}], "findings": []}'
    laptop.install(
        AGENT,
        f"""answer=$(grep -o 'ecos-answer[-0-9a-f]*.json' | head -1)
        if [ -z "$answer" ]; then echo chart > chart.txt; exit
        elif [ "$answer" = ecos-answer.json ]; then role=planner; printf %s {shlex.quote(planned)} > "$answer"
        elif [ -f app/chart.txt ]; then role=plan-reviewer; echo '{{"findings": []}}' > "$answer"
        else role=reviewer; echo '{reviewed}' > "$answer"
        fi
        echo $role >> '{laptop.folder}/roles'
        while [ -e "{laptop.folder}/hold-$role" ]; do sleep 1; done""",
    )
    (laptop.folder / "roles").touch()


def find_ledger(laptop):
    return next((laptop.folder / "home").rglob("ledger.sqlite"))


def read_account(laptop):
    with LedgerReader(find_ledger(laptop)) as history:
        return get_profile_account(AGENT, recover_state(history))


@pytest.mark.long
@pytest.mark.parametrize("role", ["planner", "plan-reviewer"])
async def test_job_that_ran_when_the_release_was_killed_is_charged_once_and_done_again(laptop, role):
    laptop.environment |= {"ECOS_PLANNER": AGENT, "ECOS_REVIEWER": AGENT}
    released = install_release(laptop, "84d507c3")
    install_agent_with_roles(laptop)
    hold = laptop.folder / f"hold-{role}"
    hold.touch()
    laptop.act(acts.OpenIssue, "core", "Gift cards", "Sell gift cards in core and app")
    arguments = ("--yes", "--adopt", "--no-browser", "--agent", AGENT)

    def count_starts():
        return (laptop.folder / "roles").read_text().split().count(role)

    with suppress(PowerCut):
        async with released.up(*arguments) as old:
            await old.says("without the label")  # The issue is imported, so the command is news.
            laptop.act(acts.Comment, "core", 1, "/ecos split")
            if role == "plan-reviewer":
                await old.until(lambda: laptop.has_comment("Keep cards in a table"))
                await run_released_command(released, "approve", "--together")
            await old.until(count_starts)
            await old.until(lambda: any(job.use.time for job in read_account(laptop).jobs))
            raise PowerCut
    hold.unlink()
    before = read_account(laptop)

    async with laptop.up(*arguments) as new:
        await new.until(lambda: count_starts() == 2)
        if role == "planner":
            await new.until(lambda: laptop.has_comment(f"Written by the agent `{AGENT}`"))
        else:
            await new.says("reviewed the plan")

    after = read_account(laptop)
    assert (count_starts(), after.jobs) == (2, ())
    assert after.today.attempts - before.today.attempts == (2 if role == "planner" else 0)
    with closing(sqlite3.connect(find_ledger(laptop))) as ledger:
        assert sum(b'"job-charged"' in payload for (payload,) in ledger.execute("SELECT payload FROM entries")) == 2


@pytest.mark.long
@pytest.mark.parametrize("release", ["0.3.0", "0.6.0"])
async def test_todays_runner_and_worker_take_no_work_from_the_bot_of_a_release(laptop, release):
    released = install_release(laptop, COMMIT_BY_RELEASE[release])
    file_plan(laptop)

    async with released.up("--yes", "--adopt", "--no-browser") as old:
        await old.says("Ctrl-C")
        await run_released_command(released, "track", PLAN)
        agent = await run_released_command(released, "agent", "add", "far", "--repositories", "core,app", "--json")
        worker = await run_released_command(released, "token", "add", "gpu", "--work", "imports", "--json")
        run = ("run", PLAN, "--agent", AGENT)
        for added, arguments in (("", run), (agent, run), (worker, ("worker",))):
            token = {"ECOS_TOKEN": json.loads(added)["token"]} if added else {}
            code, output = await replace(laptop, environment=laptop.environment | token).run(*arguments)
            assert (code, f"Upgrade the bot to {__version__}" in output) == (1, True), output

    assert [laptop.scripts.starts(issue) for issue in ISSUES] == [[], [], []]


@pytest.mark.long
async def test_section_of_a_release_is_renewed_with_its_pairs_while_the_model_is_down(laptop):
    if not find_crew_python().exists():
        pytest.skip("no crew environment: make setup")
    laptop.act(acts.OpenIssue, "core", "Harvest diary", "- [ ] Store harvests\n- [ ] Draw a chart")
    laptop.act(acts.OpenIssue, "core", "Keep yields in a table", f"Part-Of: {PLAN}")
    laptop.act(acts.OpenIssue, "core", "The chart's logo is blurred", f"Part-Of: {PLAN}")
    answers = {
        Part.MATCHING: make_matching_answer(T1=["W1"]),
        Part.REVIEW: make_review_answer({"T1": ["W1"]}, {}),
    }

    def read_description():
        return next(issue.body for issue in laptop.store.issues.values() if issue.title == "Harvest diary")

    with Provider(lambda messages: make_completion_reply(answers[identify_agent(messages)])) as provider:
        laptop.environment |= provider.environment
        released = install_release(laptop, "ad2be073")
        async with released.up("--yes", "--adopt", "--no-browser") as old:
            await old.says("Ctrl-C")
            await run_released_command(released, "docs", "--link-theory", "--auto-update", "--issue", PLAN)
            await run_released_command(released, "approve")
            await old.until(lambda: "found by a model) is still open" in read_description())

    async with laptop.up("--yes", "--no-browser") as new:
        await new.says("Ctrl-C")
        laptop.act(acts.CloseIssue, "core", 2)
        await new.until(lambda: "is closed" in read_description())

    section = find_section(read_description(), "link-theory")
    assert (section.intact, read_description().count("ecos:section")) == (True, 1)
    assert "(“Keep yields in a table”, found by a model) is closed" in section.content
    assert "found by its words" not in section.content
