"""``ecos up`` finishes the work that an earlier release began. ``tests/data/README.md`` describes the archives."""

import asyncio
import shlex
import shutil
import sqlite3
import sys
from contextlib import closing

import pytest

from bot.basics.vocabulary import DAY, HOUR
from bot.features.pulls.merging.policy_key import turn_on_merging
from bot.lab.runs import check
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.commits import tip
from bot.log.reader import LedgerReader
from bot.orchestrator.runtime.recovery import recover_state
from bot.state.feature_tables.accounts import get_profile_account
from bot.text.section import find_section
from tests.end_to_end.up.laptop import AGENT
from tests.end_to_end.up.left_laptop import move_clocks, restore_laptop
from tests.runner.planning_harness import build_answer, build_issue

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

PLAN = "noor/core#1"
STORE, ADD_UP, DRAW = ISSUES = "noor/core#2", "noor/core#3", "noor/app#1"
UP = ("--yes", "--no-browser", "--agent", AGENT)


def read_default_branch(laptop, repo):
    return laptop.git.git.files(repo, tip(laptop.store, repo))


def allow_merges(laptop):
    turn_on_merging(next((laptop.folder / "home").rglob("ecosystem.yml")))


async def merge(laptop, plan):
    code, output = await laptop.run("merge", plan, "--yes")
    assert code == 0, output


@pytest.mark.parametrize("archive", ["d32a672e-attempt", pytest.param("259d1766-attempt", marks=pytest.mark.long)])
async def test_joint_run_that_was_killed_during_an_attempt_keeps_its_work_and_is_merged(archive, tmp_path, monkeypatch):
    async with restore_laptop(archive, tmp_path, monkeypatch) as laptop:
        laptop.install("check-work", f"exec '{sys.executable}' -I -S '{check.__file__}'")
        allow_merges(laptop)
        (begun_pull,) = laptop.list_pulls("core")

        async with laptop.up(*UP) as up:
            await up.says("your review")
            await merge(laptop, PLAN)
            await up.until(lambda: laptop.has_comment("3 of 3 done"))

    (library,) = laptop.list_pulls("core")
    (program,) = laptop.list_pulls("app")
    assert library.at == begun_pull.at
    assert library.merged_at <= program.merged_at
    files = read_default_branch(laptop, library.at.repo)
    # Each start of the agent adds a line, and the first line of ADD_UP was only in the release's workspace.
    assert [files[name].count(b"Work on") for name in ("issue-2.txt", "issue-3.txt")] == [1, 2]
    assert "issue-1.txt" in read_default_branch(laptop, program.at.repo)
    assert [len(laptop.scripts.starts(issue)) for issue in ISSUES] == [0, 1, 1]
    assert laptop.git.forbidden == []


def install_script(laptop, text):
    """Install the program of the script ``policy``, which notes each start in the file ``starts``."""
    laptop.install("write-policy", f"echo started >> '{laptop.folder}/starts'; echo '{text}' > SECURITY.md")


@pytest.mark.long
async def test_batch_that_was_stopped_while_its_script_worked_is_merged(tmp_path, monkeypatch):
    async with restore_laptop("ad2be073-batch", tmp_path, monkeypatch) as laptop:
        install_script(laptop, "Write to noor.")
        allow_merges(laptop)

        async with laptop.up(*UP) as up:
            await up.says("your review")
            await merge(laptop, PLAN)
            await up.until(lambda: laptop.has_comment("2 of 2 done"))

    (library,) = laptop.list_pulls("core")
    (program,) = laptop.list_pulls("app")
    assert all("SECURITY.md" in read_default_branch(laptop, pull.at.repo) for pull in (library, program))
    assert len((laptop.folder / "starts").read_text().split()) == 2
    assert laptop.git.forbidden == []


@pytest.mark.long
async def test_open_round_of_an_order_is_merged_and_the_next_one_follows_a_day_later(tmp_path, monkeypatch):
    async with restore_laptop("d32a672e-order", tmp_path, monkeypatch) as laptop:
        install_script(laptop, "Write to noor.")
        async with laptop.up(*UP) as up:
            await up.says("Ctrl-C")
            await merge(laptop, PLAN)

        install_script(laptop, "Write to noor or sam.")
        move_clocks(laptop, DAY, monkeypatch)
        async with laptop.up(*UP) as up:
            await merge(laptop, (await up.says("Needs you: ")).split()[0])

    for repository in ("core", "app"):
        first, second = sorted(laptop.list_pulls(repository), key=lambda pull: pull.at.number)
        assert first.merged_at < second.merged_at
        assert read_default_branch(laptop, second.at.repo)["SECURITY.md"] == b"Write to noor or sam.\n"
    assert laptop.git.forbidden == []


@pytest.mark.long
async def test_upgrade_edits_no_comment_of_a_plan_that_waits_for_its_review(tmp_path, monkeypatch):
    async with restore_laptop("d32a672e-order", tmp_path, monkeypatch) as laptop:
        install_script(laptop, "Write to noor.")
        move_clocks(laptop, HOUR, monkeypatch)  # past the gap between two edits of a roll-up
        bodies = [comment.body for comment in laptop.store.comments.values()]
        async with laptop.up(*UP) as up:
            await up.says("Ctrl-C")
            await asyncio.sleep(20)

        assert [comment.body for comment in laptop.store.comments.values()] == bodies


def list_merged(laptop):
    pulls = [(pull.merged_at, name, pull.at.number) for name in ("core", "app") for pull in laptop.list_pulls(name)]
    return [(name, number) for _, name, number in sorted(row for row in pulls if row[0])]


async def test_merge_that_waited_for_a_check_is_finished_once_that_passes(tmp_path, monkeypatch):
    unrelated, library, program = ("core", 10), ("core", 20), ("app", 10)
    async with restore_laptop("d32a672e-merge", tmp_path, monkeypatch) as laptop:
        assert list_merged(laptop) == [unrelated]

        async with laptop.up("--yes", "--no-browser") as up:
            await up.says("Ctrl-C")
            assert "asked to merge it" in (await laptop.run("plan", PLAN))[1]
            assert list_merged(laptop) == [unrelated]

            laptop.act(acts.SetStatus, "app", "ci", "success", 10)
            await up.until(lambda: laptop.has_comment("Merged:"))

    assert list_merged(laptop) == [unrelated, library, program]


def install_agent_with_roles(laptop):
    """Install an agent that notes each role in the file ``roles``."""
    for program in ("grep", "head"):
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
        echo $role >> '{laptop.folder}/roles'""",
    )
    (laptop.folder / "roles").touch()


def find_ledger(laptop):
    return next((laptop.folder / "home").rglob("ledger.sqlite"))


def read_account(laptop):
    with LedgerReader(find_ledger(laptop)) as history:
        return get_profile_account(AGENT, recover_state(history))


@pytest.mark.long
@pytest.mark.parametrize("role", ["planner", "plan-reviewer"])
async def test_job_that_ran_when_the_release_was_killed_is_charged_once_and_done_again(role, tmp_path, monkeypatch):
    async with restore_laptop(f"84d507c3-{role}", tmp_path, monkeypatch) as laptop:
        install_agent_with_roles(laptop)
        before = read_account(laptop)
        assert len(before.jobs) == 1

        async with laptop.up(*UP, ECOS_PLANNER=AGENT, ECOS_REVIEWER=AGENT) as up:
            if role == "planner":
                await up.until(lambda: laptop.has_comment(f"Written by the agent `{AGENT}`"))
            else:
                await up.says("reviewed the plan")

    after = read_account(laptop)
    assert ((laptop.folder / "roles").read_text().split().count(role), after.jobs) == (1, ())
    assert after.today.attempts - before.today.attempts == (2 if role == "planner" else 0)
    with closing(sqlite3.connect(find_ledger(laptop))) as ledger:
        assert sum(b'"job-charged"' in payload for (payload,) in ledger.execute("SELECT payload FROM entries")) == 2


@pytest.mark.long
async def test_section_of_a_release_is_renewed_with_its_pairs_without_a_model(tmp_path, monkeypatch):
    async with restore_laptop("ad2be073-section", tmp_path, monkeypatch) as laptop:

        def read_description():
            return next(issue.body for issue in laptop.store.issues.values() if issue.title == "Harvest diary")

        async with laptop.up("--yes", "--no-browser") as up:
            await up.says("Ctrl-C")
            laptop.act(acts.CloseIssue, "core", 2)
            await up.until(lambda: "is closed" in read_description())

    section = find_section(read_description(), "link-theory")
    assert (section.intact, read_description().count("ecos:section")) == (True, 1)
    assert "(“Keep yields in a table”, found by a model) is closed" in section.content
    assert "found by its words" not in section.content
