"""A profile names its fallback, which the same runner starts in the same workspace."""

import json
import os
import sys
from unittest.mock import AsyncMock, Mock

import pytest

from bot.basics.errors import Misconfigured, OperationFailed, UserMistake
from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import PROFILE, USER, shop
from bot.lab.sandbox import acts
from bot.record.merge_tests import find_pattern
from bot.runner.agents.known_secrets import gather_secrets
from bot.runner.agents.profiles import load_profile
from bot.runner.blame.probe import PROBE_FILE_NAME
from bot.runner.connection import MAX_FAILED_CALLS
from bot.runner.fallbacks import FallbackRequests
from bot.runner.folder import Folder
from bot.runner.parts import RunnerParts
from bot.runner.profiles.recorded import load_recorded_profile
from bot.runner_api.runs import Next
from tests.runner.machine import open_machine
from tests.runner.reviewing.harness import FIND_ANSWER_FILE, SOUND
from tests.runner_calls import EVERYBODY

FIRST = {
    "command": ["one"],
    "fallback": "second",
    "setup": ["install"],
    "test": ["check"],
    "repositories": {"shop/web": {"test": ["check-web"]}},
    "reviewer": "claude",
    "wrapper": ["box"],
    "environment": {"API_KEY": "the-key-of-the-first-1234"},
    "limits": {"dollars": 9},
}


def load_first(folder, first=FIRST, **second):
    file = folder / "profiles.yml"
    file.write_text(json.dumps({"first": first, "second": {"command": ["two"], **second}}), "utf-8")
    return load_profile("first", file, {})


@pytest.mark.parametrize(
    ("name", "second", "error"),
    [
        ("secnod", {}, "there is no profile .*secnod.*second"),
        ("first", {}, "its own fallback"),
        ("second", {"fallback": "first"}, r"in a circle \(first, second, first\)"),
        (["second", "claude"], {}, "fallback"),
    ],
)
def test_fallback_that_is_unknown_or_leads_back_is_a_mistake(tmp_path, name, second, error):
    with pytest.raises(Misconfigured, match=error):
        load_first(tmp_path, FIRST | {"fallback": name}, **second)


@pytest.mark.parametrize(
    ("second", "names"), [({"extends": "first"}, ["second"]), ({"fallback": "kilo"}, ["second", "kilo"])]
)
def test_fallback_can_name_another_but_inherits_none(tmp_path, second, names):
    assert [profile.name for profile in load_first(tmp_path, **second).fallback_profiles] == names


def test_fallback_gets_the_checks_and_the_wrapper_that_it_lacks_but_no_variables_or_limits(tmp_path):
    (second,) = load_first(tmp_path, repositories={"shop/own": {"test": ["own"]}}).fallback_profiles

    for repository, test in (("shop/api", "check"), ("shop/web", "check-web"), ("shop/own", "own")):
        assert [command.words for command in second.test_commands_for(repository)] == [(test,)]
        pattern = find_pattern(second.list_test_patterns(), repository)
        assert pattern.commands_digest == second.digest_commands_for(repository)
    assert second.setup_commands_for("shop/api")[0].words == ("install",)
    assert (second.reviewer_profile.name, second.wrapper) == ("claude", ("box",))
    assert (second.environment, second.limits) == ({}, {})


def test_fallback_keeps_its_own_settings_and_neither_profile_can_publish_the_others_secret(tmp_path):
    own_key = "the-key-of-the-second-5678"
    first = load_first(tmp_path, test=["own"], wrapper=["jail"], reviewer=False, environment={"API_KEY": own_key})
    (second,) = first.fallback_profiles

    assert second.test_commands_for("shop/web")[0].words == ("own",)
    assert (second.wrapper, second.reviewer_profile) == (("jail",), None)
    for profile in (first, second):
        assert {own_key, FIRST["environment"]["API_KEY"]} <= gather_secrets(profile, {}, ()).values


def test_commands_without_a_runner_load_a_fallback_as_its_runner_had_it(tmp_path):
    first = load_first(tmp_path)
    folder = Folder(tmp_path / "runner")
    folder.create_subfolders()
    folder.record_profile_source("first", tmp_path / "profiles.yml", has_wrapper=True)

    assert (load_recorded_profile("second", folder, {}),) == first.fallback_profiles


@pytest.mark.anyio
async def test_runner_says_once_that_the_bot_refuses_its_fallback_and_goes_on_without_it(tmp_path):
    bot = Mock(call=AsyncMock(side_effect=UserMistake("only the operator")), call_with_retry=AsyncMock())
    unused = dict.fromkeys(("folder", "pulls", "workspaces", "environment", "report"))
    parts = RunnerParts(profile=load_first(tmp_path), bot=bot, **unused)
    notices = []
    requests = FallbackRequests(notices.append)

    for _ in range(2):
        await requests.ask_for_work(parts, Next("first", "laptop", EVERYBODY))

    assert [call.args[1].fallbacks for call in bot.call_with_retry.call_args_list] == [(), ()]
    assert [notice.startswith("The fallback second is not used") for notice in notices] == [True]


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("failed_calls", "offered", "notice_count"),
    [(MAX_FAILED_CALLS - 1, [1, 1, 1], 0), (MAX_FAILED_CALLS, [0, 1, 1], 1), (2 * MAX_FAILED_CALLS, [0, 0, 1], 1)],
)
async def test_fallback_whose_enrolment_keeps_failing_is_left_out_of_that_request_only(
    tmp_path, monkeypatch, failed_calls, offered, notice_count
):
    monkeypatch.setattr("bot.runner.connection.INITIAL_BACKOFF_SECONDS", 0)
    answers = [*[OperationFailed("the call is parked")] * failed_calls, Mock(profiles=()), "second"]
    bot = Mock(call=AsyncMock(side_effect=answers), call_with_retry=AsyncMock())
    profile = load_first(tmp_path, command=[sys.executable], wrapper=[sys.executable], limits={"daily_minutes": 9})
    unused = dict.fromkeys(("pulls", "workspaces", "report"))
    parts = RunnerParts(profile=profile, bot=bot, folder=Folder(tmp_path), environment=os.environ, **unused)
    notices = []
    requests = FallbackRequests(notices.append)

    for _ in offered:
        await requests.ask_for_work(parts, Next("first", "laptop", EVERYBODY))

    assert [len(call.args[1].fallbacks) for call in bot.call_with_retry.call_args_list] == offered
    notice = "The fallback second is left out for now, since the call is parked. The runner tries again by itself."
    assert notices == [notice] * notice_count


QUOTA = "echo top > top.txt; echo 'Error: quota exceeded' >&2; exit 1"
IDLE = f"case $PWD in *trial*) echo ok > {PROBE_FILE_NAME};; *) echo 'It is too hard.' > \"$0/summary.md\";; esac"


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("agent", "attempts", "endings", "told"),
    [
        pytest.param(QUOTA, 3, ["quota"], "used up its quota", marks=pytest.mark.slow),
        pytest.param("echo top > top.txt; touch broken", 1, ["tests-failed"], "It failed", marks=pytest.mark.long),
        pytest.param("echo top > top.txt; exit 3", 1, ["crashed"], "may be unfinished", marks=pytest.mark.long),
        pytest.param(IDLE, 5, ["no-change"] * 2, "It failed", marks=pytest.mark.long),
    ],
    ids=["quota", "tests", "crash", "words"],
)
async def test_one_runner_lets_the_fallback_finish_work_that_is_then_tested_reviewed_and_merged(
    tmp_path, agent, attempts, endings, told
):
    async with open_machine(tmp_path, shop("api", policy={"merge": True})) as machine:
        lab = machine.lab
        lab.person.merges = False
        issue = lab.open("api", "Add a table")
        await lab.stage.rest()
        second = f"cat > '{tmp_path}/prompt'; rm -f broken; echo $WOOD$PAINT > table.txt"
        critic = f"prompt='{tmp_path}/review'; cat > $prompt; {FIND_ANSWER_FILE}; {SOUND}"
        lab.profiles = {
            PROFILE: {
                "command": ["sh", "-c", agent, "{files}"],
                "test": ["sh", "-c", f"echo * >> '{tmp_path}/tested'; test ! -e broken"],
                "environment": {"PAINT": "red"},
                "limits": {"attempts": attempts},
                "reviewer": "critic",
                "fallback": "second",
            },
            "second": {"command": ["sh", "-c", second], "environment": {"WOOD": "oak"}},
            "critic": {"command": ["sh", "-c", critic]},
        }
        events = []
        lab.seen = events.append
        async with lab.runner():
            await lab.until(lambda: any(event["ending"] == "pull-request" for event in events))
            lab.act(acts.WriteFile(USER, RepoName("shop", "api"), "moved.txt", "The merge needs a test."))
            await lab.stage.rest()
            async with lab.command("merge", issue, "--yes") as merging:
                exit_code, output = await merging

        assert exit_code == 0, output
        assert [event["ending"] for event in events if event["ending"]] == [*endings, "pull-request"]
        assert told in (tmp_path / "prompt").read_text("utf-8")
        assert (tmp_path / "review").exists()
        assert "moved.txt table.txt" in (tmp_path / "tested").read_text("utf-8")
        assert lab.files("api")["table.txt"] == "oak\n"
        assert ("top.txt" in lab.files("api")) == (agent != IDLE)
