"""Set-up and tests run in a fresh checkout of the commit that is published."""

import pytest

from bot.lab.git_hosting.push_rules import PushRules

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

IGNORED_HELPER = "echo helper > .gitignore; echo 1 > helper; echo 1 > work.txt"


def get_pull(machine):
    [pull] = machine.lab.pulls()["shop/api#1"]
    return pull


async def test_tests_see_the_published_commit_and_its_checkout_is_removed(machine, tmp_path):
    seen = tmp_path / "seen"
    test = f"git rev-parse HEAD > {seen}; pwd >> {seen}"

    assert await machine.run_once("echo 1 > work.txt; git add .; git commit -m Mine", test) == ["pull-request"]

    commit, folder = seen.read_text().split()
    assert commit == get_pull(machine).branch.head
    assert folder.startswith(str(tmp_path))
    assert not (tmp_path / folder).parent.exists()


@pytest.mark.guard
async def test_work_that_passes_only_with_an_ignored_file_fails_if_the_base_passes(machine):
    test = "test ! -e work.txt || test -e helper"

    assert await machine.run_once(IGNORED_HELPER, test, attempts=1) == ["tests-failed"]


@pytest.mark.guard
async def test_work_is_published_with_a_caveat_if_tests_always_need_what_the_agent_installs(machine):
    assert await machine.run_once(IGNORED_HELPER, "test -e helper") == ["pull-request"]

    assert "pass only in the agent’s workspace" in get_pull(machine).body


@pytest.mark.long
async def test_set_up_that_fails_only_after_the_agent_blames_the_repository_and_names_its_command(machine, tmp_path):
    outage = tmp_path / "registry-is-down"
    machine.configure(setup=(("test", "!", "-e", str(outage)),))

    assert await machine.run_once(f"touch work.txt {outage}") == ["setup-failed"]

    assert any(f"`test '!' -e {outage}`" in event.detail for event in machine.events)


async def test_tests_are_not_repeated_when_only_the_push_has_failed(machine, tmp_path):
    runs = tmp_path / "runs"
    test = f"echo run >> {runs}"
    machine.lab.git.rules = PushRules(protected_branches=("ecos/1-add-a-table",))
    assert await machine.run_once("echo 1 > work.txt", test) == ["push-failed"]
    machine.lab.git.rules = PushRules()
    machine.lab.skip(61_000)

    assert await machine.run_once("false", test) == ["pull-request"]

    assert runs.read_text() == "run\n"
