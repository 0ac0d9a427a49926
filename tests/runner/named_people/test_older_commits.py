"""A person allows the commits that a pull request has. That covers none which lay on another branch at that time."""

import asyncio

import pytest

from bot.lab.runs.lab import USER
from tests.runner.git.origin import run_git_command, write_files
from tests.runner.named_people.play import Play
from tests.runner.named_people.real_laptop import open_real_laptop
from tests.runner.named_people.setting import API, Setting

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def test_commit_that_a_colleague_moves_to_the_pull_request_after_the_users_word_waits(tmp_path):
    async with open_real_laptop(tmp_path, Setting()) as laptop:
        play, lab = Play(laptop), laptop.lab
        play.team.set_label(USER, play.team.open_issue(USER))
        await play.work()
        pull = play.team.list_open_items()[-1]
        branch, checkout = pull.branch.ref.name, lab.folder / "by-hand"
        clone = ("clone", "--branch", branch, lab.build_person_url(API.name), checkout.name)
        await asyncio.to_thread(run_git_command, lab.folder, *clone)
        marker = play.oracle.create_marker("paul")
        write_files(checkout, {f"{marker}.py": marker})
        run_git_command(checkout, "add", "--all")
        run_git_command(checkout, "commit", "-m", "By hand")
        await lab.push_as_person(API.name, checkout, "HEAD:refs/heads/aside")
        await laptop.let_time_pass()
        play.team.ask_for_repair(USER, pull)
        await laptop.let_time_pass()
        await lab.push_as_person(API.name, checkout, f"HEAD:{branch}")
        await laptop.let_time_pass()

        assert await play.work() == []

        play.team.give_command(USER, play.team.list_open_items()[-1], "run")
        assert any(marker in run.markers for run in await play.work())
