"""Real programs under supervision. ``tests/systems/test_agents.py`` has what must hold on every system."""

import asyncio
import json
import os
import signal
import subprocess
import sys
from copy import replace
from pathlib import Path

import pytest

from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.suite_command import run_test_command
from bot.runner.agents.supervise import end_leftover_processes, run_agent, run_commands
from bot.system.keeper import MARK_VARIABLE
from tests.runner.agents.jobs import (
    ACP_AGENT,
    TOKEN,
    add_environment_variables,
    build_agent_job,
    build_python_command,
    is_running,
    skip_without_bubblewrap,
    wait_until,
)

pytestmark = pytest.mark.anyio


def sh(script: str) -> list[str]:
    return ["sh", "-c", script]


@pytest.mark.parametrize(
    ("script", "kind", "detail"),
    [
        ("echo 'quota exceeded' >&2", "exited", "the agent finished"),
        ("echo 'quota exceeded'; exit 3", "crashed", "the agent exited with code 3"),
        ("echo 'Error: not logged in' >&2; exit 1", "sign-in", "the agent is not signed in, or its key was refused"),
        ("kill -9 0", "crashed", "the agent exited with code 137"),
    ],
)
async def test_agent_outcome_is_classified_by_exit_code_and_error_output(
    tmp_path: Path, script: str, kind: str, detail: str
) -> None:
    ending = await run_agent(build_agent_job(tmp_path, command=sh(script)), "x" * 500_000, ProgramProgress())

    assert (ending.kind, ending.detail) == (kind, detail)


@pytest.mark.parametrize(
    ("script", "kind"),
    [
        ("exit 2", "exited"),
        ("exit 0", "exited"),
        ("exit 1", "crashed"),
        ("echo 'not logged in' >&2; exit 2", "sign-in"),
        ("""echo '{"type": "result", "is_error": true}'; exit 0""", "crashed"),
        ("""echo '{"type": "result", "is_error": true}'; exit 2""", "crashed"),
    ],
)
async def test_configured_success_exit_code_counts_unless_the_agent_reports_an_error(
    tmp_path: Path, script: str, kind: str
) -> None:
    job = build_agent_job(tmp_path, command=sh(script), output="claude", success_codes=[2])
    assert (await run_agent(job, "", ProgramProgress())).kind == kind


COPILOT_FOOTER = "\n\nChanges    +0 -0\nRequests   0 Premium (1s)\nTokens     0\nResume     copilot --resume=1"


@pytest.mark.parametrize(
    ("output", "error", "kind"),
    [
        ("text", f"402 You have no quota{COPILOT_FOOTER}", "quota"),
        ("text", f"402 You have no quota\nretried\nworked\nOut of memory{COPILOT_FOOTER}", "crashed"),
        ("claude", "You've hit your usage limit", "quota"),
        ("claude", "Authentication required", "sign-in"),
        ("gemini", "Retrying after status 429", "crashed"),
    ],
)
async def test_error_of_copilot_or_cursor_is_read_from_the_end_of_standard_error(tmp_path, output, error, kind):
    command = [*sh("""echo '{"type": "system"}'; echo "$0" >&2; exit 1"""), error]
    job = build_agent_job(tmp_path, command=command, output=output)
    assert (await run_agent(job, "", ProgramProgress())).kind == kind


async def run_setup(job):
    return await run_commands(job, "the set-up command", job.setup_commands)


async def run_tests(job):
    [command] = job.profile.test
    return (await run_test_command(job, command)).ending


async def test_agents_success_exit_codes_do_not_apply_to_the_test_command(tmp_path: Path) -> None:
    job = build_agent_job(tmp_path, command=["true"], test=sh("exit 2"), success_codes=[2])
    assert (await run_tests(job)).kind == "crashed"


async def test_agent_is_ended_when_its_minutes_are_used_up(tmp_path: Path) -> None:
    job = build_agent_job(tmp_path, command=["sleep", "20"])
    assert (await run_agent(replace(job, minutes=0.001), "", ProgramProgress())).kind == "limit"


async def test_agent_is_stopped_when_its_reported_cost_exceeds_the_dollar_limit(tmp_path: Path) -> None:
    report = '{"info": {"model_stats": {"instance_cost": 2}}}'
    command = [*sh(f"echo '{report}' > \"$0\"; sleep 20"), "{files}/mini.json"]
    job = build_agent_job(tmp_path, command=command, output="mini")
    assert (await run_agent(replace(job, dollars=1), "", ProgramProgress())).kind == "limit"


@pytest.mark.slow
async def test_silent_agent_is_stopped_and_the_silence_does_not_count_as_active_time(tmp_path: Path) -> None:
    progress = ProgramProgress()
    ending = await run_agent(build_agent_job(tmp_path, command=["sleep", "1h"], silence="0.1s"), "", progress)

    assert (ending.kind, progress.alive < 0.1 <= progress.seconds) == ("silent", True)


@pytest.mark.slow
async def test_whole_run_time_of_a_cancelled_agent_counts_as_active_time(tmp_path: Path) -> None:
    progress = ProgramProgress()
    task = asyncio.create_task(run_agent(build_agent_job(tmp_path, command=["sleep", "1h"]), "", progress))
    await wait_until(lambda: progress.seconds)
    task.cancel()
    await asyncio.wait([task])

    assert progress.alive == progress.seconds


@pytest.mark.slow
async def test_output_without_newlines_prevents_the_silence_timeout_but_not_the_time_limit(tmp_path: Path) -> None:
    job = build_agent_job(tmp_path, command=sh("while :; do printf .; sleep 0.1; done"), silence="3s")

    assert (await run_agent(replace(job, minutes=0.1), "", ProgramProgress())).kind == "limit"


@pytest.mark.long
async def test_agent_that_hangs_after_reporting_its_result_counts_as_finished(tmp_path: Path) -> None:
    script = """echo '{"type": "result", "total_cost_usd": 3}'; sleep 1h"""
    job, progress = (build_agent_job(tmp_path, command=sh(script), output="claude", silence="3s"), ProgramProgress())

    assert (await run_agent(replace(job, dollars=3), "", progress)).kind == "exited"
    assert progress.dollars == 3


@pytest.mark.long
async def test_cancelling_an_agent_returns_only_after_processes_ignoring_sigterm_are_gone(tmp_path: Path) -> None:
    script = "trap '' TERM; (env -i setsid sleep 1h & echo $! $$); while :; do sleep 1; done"
    progress = ProgramProgress()
    task = asyncio.create_task(run_agent(build_agent_job(tmp_path, command=sh(script)), "", progress))
    await wait_until(lambda: progress.line)

    while not task.done():
        task.cancel()
        await asyncio.sleep(0.05)

    assert task.cancelled()
    assert [is_running(pid) for pid in progress.line.split()] == [False, False]


@pytest.mark.slow
async def test_agents_daemon_process_is_ended_when_its_supervising_process_is_killed(tmp_path: Path) -> None:
    job, progress = (build_agent_job(tmp_path, command=sh("setsid sleep 1h & echo $! $PPID; wait")), ProgramProgress())
    task = asyncio.create_task(run_agent(job, "", progress))
    await wait_until(lambda: progress.line)
    daemon, keeper = progress.line.split()

    os.kill(int(keeper), signal.SIGKILL)

    assert ((await task).kind, is_running(daemon)) == ("crashed", False)


async def test_cleanup_kills_only_the_leftover_processes_of_the_same_job(tmp_path: Path) -> None:
    job = build_agent_job(tmp_path, command=["true"], cleanup=["touch", "{workspace}/{id}"])
    job.folder.mkdir()
    (job.folder / "running").touch()
    left, other = [
        await asyncio.create_subprocess_exec("sleep", "1h", env={MARK_VARIABLE: mark})
        for mark in (job.id, f"{job.id}0")
    ]

    await end_leftover_processes(job)

    other.terminate()
    assert (await left.wait(), await other.wait()) == (-signal.SIGKILL, -signal.SIGTERM)
    assert (job.workspace / job.id).exists()


async def test_agent_script_with_a_missing_interpreter_raises_cannot_start(tmp_path: Path) -> None:
    (tmp_path / "agent").write_text("#!/no/such/interpreter\n", "utf-8")
    (tmp_path / "agent").chmod(0o755)
    progress = ProgramProgress(on_start=lambda: pytest.fail("it did not start"))

    with pytest.raises(CannotStart, match="agent cannot be started"):
        await run_agent(build_agent_job(tmp_path, command=["{profiles}/agent"]), "", progress)


async def test_agent_does_not_start_if_the_test_program_is_missing(tmp_path: Path) -> None:
    job = build_agent_job(tmp_path, command=["touch", "ran"], test=[["./later.sh"], ["no-such-tester"]])

    with pytest.raises(CannotStart, match="needs the program no-such-tester"):
        await run_agent(job, "", ProgramProgress())
    assert not (job.workspace / "ran").exists()


async def test_set_up_commands_run_in_order_and_stop_at_the_first_failure(tmp_path: Path) -> None:
    steps = [["touch", "first"], sh("echo not logged in $ECOS_TOKEN >&2; exit 2"), ["touch", "last"]]
    job = build_agent_job(tmp_path, command=["true"], setup=steps, test=["./gone.sh"])

    setup, tests = await run_setup(job), await run_tests(job)

    assert (setup.kind, setup.detail) == ("crashed", "the set-up command exited with code 2")
    assert setup.output.endswith("\nnot logged in")
    assert [path.name for path in job.workspace.iterdir()] == ["first"]
    assert (tests.kind, tests.output) == ("crashed", "the repository has no program './gone.sh'")


@pytest.mark.slow
@pytest.mark.parametrize("wrapper", [[], ["env", "-C", "{workspace}"]])
async def test_command_runs_in_its_folder_with_its_own_variables(tmp_path: Path, wrapper) -> None:
    note = sh('echo "CI=$CI" > seen')
    steps = [{"run": note, "folder": "./web/", "environment": {"CI": "true"}}, note, {"run": note, "folder": "gone"}]
    job = build_agent_job(tmp_path, command=["true"], setup=steps, wrapper=wrapper)
    (job.workspace / "web").mkdir()

    ending = await run_setup(job)

    assert (job.workspace / "web/seen").read_text("utf-8") == "CI=true\n"
    assert (job.workspace / "seen").read_text("utf-8") == "CI=\n"
    assert (ending.kind, ending.output) == ("crashed", "the repository has no folder gone")


async def test_agent_gets_no_user_credentials_from_the_environment_or_git_helpers(tmp_path: Path) -> None:
    asks_git = "printf 'protocol=https\\nhost=example.org\\n' | git credential fill"
    job = build_agent_job(tmp_path, command=sh(f"env | tee seen; {asks_git}"), variables=["MODEL_KEY"])
    helper = '[credential "https://example.org"]\nhelper = "!echo username=a; echo password=secret-1 #"'
    (tmp_path / "home/.gitconfig").write_text(helper, "utf-8")
    names = "GH_TOKEN", "ECOS_TOKEN", "ECOS_DATA_DIR", "SSH_AUTH_SOCK", "AWS_SECRET_ACCESS_KEY"
    job = add_environment_variables(
        job, **dict.fromkeys(names, "secret-2"), HTTPS_PROXY="http://me:secret-3@127.0.0.1", MODEL_KEY="for-the-model"
    )
    plain = await asyncio.to_thread(subprocess.check_output, sh(asks_git), env=job.environment)

    await run_agent(job, "", ProgramProgress())

    seen, log = (path.read_text("utf-8") for path in (job.workspace / "seen", job.log))
    assert b"password=secret-1" in plain
    assert "secret-" not in seen + log
    assert {f"ECOS_TOKEN={TOKEN}", "MODEL_KEY=for-the-model"} <= set(seen.splitlines())
    assert {"ECOS_TOKEN=***", "MODEL_KEY=***"} <= set(log.splitlines())


@pytest.mark.long
async def test_log_size_stays_bounded_when_an_agent_floods_its_output(tmp_path: Path) -> None:
    script = "print('x' * 40_000_000); print(('y' * 99 + '\\n') * 300_000, 'end')"
    ending = await run_agent(build_agent_job(tmp_path, command=build_python_command(script)), "", ProgramProgress())

    assert ending.output.endswith(" end")
    assert sum(os.stat(f"{tmp_path}/log{end}").st_size for end in ("", ".1")) < 10_200_000  # noqa: PTH116


@pytest.mark.long
@pytest.mark.parametrize(
    ("how", "kind"),
    [("works", "exited"), ("hangs", "limit"), ("signed-out", "sign-in"), ("quota", "quota"), ("dies", "crashed")],
)
async def test_acp_agent_outcome_is_classified_for_success_limit_sign_in_quota_and_crash(
    tmp_path: Path, how: str, kind: str
) -> None:
    job, progress = (build_agent_job(tmp_path, command=[*ACP_AGENT, how], acp=True), ProgramProgress())
    job, prompt = replace(job, dollars=0.2 if how == "hangs" else 1), "é\n" * 200_000

    ending = await run_agent(job, prompt, progress)

    assert ending.kind == kind, ending.output
    # goose ends its turn as usual after an outage, so that line must not make two failures look alike.
    assert ("turn ended: end_turn" in ending.output, "end_turn" in ending.printed) == (kind == "exited", False)
    if how == "works":
        assert (job.workspace / "prompt.txt").read_text("utf-8") == prompt
        assert ("\nI write a file.\n" in ending.output, progress.dollars) == (True, 0.25)
        server = json.loads((job.agent_files_folder / "server.json").read_text("utf-8"))
        assert (Path(server["command"]).stem, server["args"]) == ("ecos-bot", ["mcp"])
        assert [variable["value"] for variable in server["env"]] == [TOKEN]


@pytest.mark.slow
@pytest.mark.parametrize(("how", "kind", "turns"), [("detaches", "exited", 2), ("keeps-detaching", "crashed", 3)])
async def test_acp_agent_that_ends_its_turn_with_a_command_in_the_background_is_reminded(
    tmp_path: Path, how: str, kind: str, turns: int
) -> None:
    job = build_agent_job(tmp_path, command=[*ACP_AGENT, how], acp=True)

    ending = await run_agent(job, "Work.", ProgramProgress())

    lines = ending.printed.splitlines()
    assert (ending.kind, lines.count("END SUMMARY") + lines.count("Nothing else is left.")) == (kind, turns)


@pytest.mark.slow
async def test_stopped_acp_agent_gets_time_to_report_its_cost(tmp_path: Path) -> None:
    job = build_agent_job(tmp_path, command=[*ACP_AGENT, "stops"], acp=True)
    progress = ProgramProgress()
    task = asyncio.create_task(run_agent(job, "Work.", progress))
    await wait_until((job.workspace / "started").exists)

    task.cancel()
    await asyncio.wait([task])

    assert (task.cancelled(), progress.dollars) == (True, 0.25)


@pytest.mark.long
def test_the_sdk_of_acp_is_not_imported_for_other_agents() -> None:
    script = "import sys, bot.runner.agents.supervise; sys.exit('acp' in sys.modules)"

    assert subprocess.run([sys.executable, "-c", script], check=False).returncode == 0


async def test_bubblewrap_hides_the_users_files_from_all_commands(tmp_path: Path) -> None:
    skip_without_bubblewrap()
    script = """
import json, os, sys
def may(path, mode):
    try: return bool(open(os.path.expanduser(path), mode))
    except OSError: return False
paths = "~/.netrc", "~/tools/a", "~/cache/a", "../clone/a", "../log", "../own/running", "a"
print(json.dumps([[one for one in paths if may(one, mode)] for mode in ("r", "r+")]))
"""
    command, shared = (build_python_command(script), {"read": ["~/tools"], "write": ["~/cache", "~/missing"]})
    job = build_agent_job(tmp_path, command=command, setup=command, test=command, bubblewrap=shared)
    for name in ("home/.netrc", "home/tools/a", "home/cache/a", "clone/a", "work/a"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).touch()

    for ending in (await run_setup(job), await run_agent(job, "", ProgramProgress()), await run_tests(job)):
        readable, writable = json.loads(ending.output.splitlines()[-1])
        assert readable == ["~/tools/a", "~/cache/a", "../clone/a", "a"]
        assert writable == ["~/cache/a", "a"]
    with pytest.raises(CannotStart, match="needs the program missing, which was not found"):
        await run_agent(build_agent_job(tmp_path, command=["missing"], bubblewrap=True), "", ProgramProgress())


async def test_gh_cli_gets_a_dummy_token_instead_of_the_users_keyring_token(tmp_path):
    outside = tmp_path / "outside"
    outside.write_text("mine", "utf-8")
    show_hosts = 'cat "$GH_CONFIG_DIR/hosts.yml" >> seen'
    leave_link = f'ln -sf "{outside}" "$GH_CONFIG_DIR/hosts.yml"'
    job = build_agent_job(tmp_path, command=sh(f"{show_hosts}; {leave_link}"), test=[sh(show_hosts)])

    await run_agent(job, "", ProgramProgress())
    await run_tests(job)

    assert (job.workspace / "seen").read_text("utf-8").count("oauth_token: agents-have-no") == 2
    assert outside.read_text("utf-8") == "mine"


async def test_agent_is_watched_with_the_minutes_and_dollars_of_its_job(tmp_path: Path) -> None:
    progress = ProgramProgress()
    await run_agent(replace(build_agent_job(tmp_path, command=sh("true")), minutes=2, dollars=3), "", progress)
    assert (progress.most_seconds, progress.most_dollars) == (120, 3)
