"""A runner with real git runs no command for what others have pushed or asked, until its user allows that."""

import pytest

from bot.lab.runs.lab import USER
from tests.runner.local_files.harness import push_as_reviewer
from tests.runner.named_people.play import Play
from tests.runner.named_people.real_laptop import open_real_laptop
from tests.runner.named_people.setting import API, Setting
from tests.runner.named_people.team import SCRIPT

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

COLLEAGUE = "paul"


@pytest.fixture
async def play(tmp_path):
    async with open_real_laptop(tmp_path, Setting()) as laptop:
        yield Play(laptop)


def list_kinds(runs):
    return {run.kind for run in runs}


def list_markers(runs):
    return {marker for run in runs for marker in run.markers}


async def deliver_issue(play):
    """Let the agent do an issue of the user, and return its pull request."""
    play.team.set_label(USER, play.team.open_issue(USER))
    await play.work()
    return play.team.list_open_items()[-1]


async def push_with_users_address(play, pull):
    marker = play.oracle.create_marker(COLLEAGUE)
    address = f"{USER}@users.noreply.github.com"
    await push_as_reviewer(play.laptop.lab, API.name, pull.branch.ref.name, address, {f"{marker}.py": marker})
    await play.laptop.let_time_pass()
    return marker


@pytest.mark.guard
async def test_repair_waits_for_a_commit_that_a_colleague_has_pushed_in_the_users_name(play):
    pull = await deliver_issue(play)
    play.team.ask_for_repair(USER, pull)
    await play.laptop.let_time_pass()
    marker = await push_with_users_address(play, pull)

    assert await play.work() == []
    assert f"`{COLLEAGUE}` pushed commits" in play.list_notices(pull)[-1]

    play.team.give_command(USER, play.team.list_open_items()[-1], "run")
    assert marker in list_markers(run for run in await play.work() if run.kind == "agent")
    assert play.list_waiting_items() == []


async def test_colleagues_merge_does_not_have_his_commit_tested_but_the_users_does(play):
    pull = await deliver_issue(play)
    marker = await push_with_users_address(play, pull)
    play.team.give_command(COLLEAGUE, pull, "merge --without-ci")

    assert await play.work() == []
    assert [item.at for item in play.list_waiting_items()] == [pull.at]

    play.team.give_command(USER, play.team.list_open_items()[-1], "merge --without-ci")
    assert marker in list_markers(run for run in await play.work() if run.kind == "test")


async def test_colleagues_push_to_the_users_pull_request_is_tested_only_at_her_word(tmp_path):
    async with open_real_laptop(tmp_path, Setting(tests_pull_requests=True)) as laptop:
        play = Play(laptop)
        pull = play.team.open_pull(USER)
        assert "test" in list_kinds(await play.work())

        marker = await push_with_users_address(play, pull)
        assert await play.work() == []
        assert f"`{COLLEAGUE}` pushed commits" in play.list_notices(pull)[-1]

        play.team.give_command(USER, play.team.list_open_items()[-1], "plan")
        assert marker in list_markers(await play.work())


@pytest.mark.guard
@pytest.mark.parametrize(("by", "waits"), [(USER, False), (COLLEAGUE, True)])
async def test_repeated_copy_waits_only_if_somebody_else_has_changed_its_source(play, by, waits):
    await play.order_daily_copy(play.team.open_issue(USER))
    play.team.change_source(by)
    marker = play.team.history[-1].body.strip()
    runs = await play.start_next_day()

    assert (runs == [], len(play.list_waiting_items())) == (waits, waits)
    for item in play.list_waiting_items():
        assert f"`{COLLEAGUE}` changed the source" in play.list_notices(item)[-1]
        play.team.give_command(USER, item, "run")
        runs = await play.work()
    assert marker in list_markers(run for run in runs if run.kind == "test")


@pytest.mark.parametrize(("command", "kind"), [("split", "planner"), (f"split --script {SCRIPT} --look", "trial")])
async def test_colleagues_split_starts_no_planner_and_no_script_until_it_is_allowed(play, command, kind):
    issue = play.team.open_issue(COLLEAGUE)
    await play.laptop.let_time_pass()
    play.team.give_command(COLLEAGUE, issue, command)

    assert await play.work() == []
    assert f"`{COLLEAGUE}`" in play.list_notices(issue)[-1]

    play.team.give_command(USER, issue, "run")
    assert kind in list_kinds(await play.work())
    assert "/ecos approve" in "".join(play.laptop.lab.comments("shop/api#1"))


async def test_agent_does_not_get_a_colleagues_comment_until_it_is_allowed(play):
    issue = play.team.open_issue(USER)
    play.team.set_label(USER, issue)
    await play.laptop.let_time_pass()
    play.team.write_comment(COLLEAGUE, issue)

    assert "agent" not in list_kinds(await play.work())
    assert f"`{COLLEAGUE}`" in play.list_notices(issue)[-1]

    play.team.give_command(USER, issue, "run")
    assert len(list_markers(run for run in await play.work() if run.kind == "agent")) == 2
