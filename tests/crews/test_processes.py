"""Tests that a crew run returns pairs and leaves no process behind, whatever happens to the crew's process."""

import asyncio
import json
import os
import signal
import subprocess
import sys
import threading
import time
from copy import replace
from pathlib import Path

import pytest

from bot.basics.vocabulary import Duration
from bot.crews.matching import match_by_similar_words
from bot.crews.pipe import SupervisorConnection
from bot.crews.port import Finished, Step
from bot.crews.settings import CrewSettings, ModelSettings
from bot.crews.shell import CrewPool
from bot.crews.worker.messages import MAX_LINE_BYTES
from bot.crews.worker.own_process import LOWEST_PRIORITY_NICENESS, use_idle_priority
from bot.record.draft import CrewFault, DraftAuthorKind
from tests.crews.conftest import CrewHarness, CrewHarnessFactory
from tests.crews.processes_harness import list_child_pids
from tests.crews.provider import Messages, Provider, Reply, answer_with_word_model, identify_agent
from tests.crews.roadmap import PLAN, make_crew_job

pytestmark = pytest.mark.slow

MODEL = ModelSettings("openai/never-asked", "http://127.0.0.1:9")


def is_process_alive(pid: int) -> bool:
    """Return whether the process exists and is not a zombie."""
    try:
        status = Path(f"/proc/{pid}/stat").read_text("ascii", "replace")
    except OSError:
        return False
    return status.rpartition(")")[2].split()[0] != "Z"


def get_supervisor_pid(home: CrewHarness) -> int:
    pipe = home.crew_pool._pipe
    assert pipe is not None
    assert pipe._process is not None
    return pipe._process.pid


@pytest.mark.parametrize("background", [True, False])
@pytest.mark.long
def test_crew_supervisor_uses_idle_scheduling_only_in_background_mode(
    background: bool, homes: CrewHarnessFactory, tmp_path: Path
) -> None:
    idle = "import os; os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))"
    if subprocess.run([sys.executable, "-c", idle], capture_output=True, check=False).returncode:
        pytest.skip("this system knows no idle work")
    told = tmp_path / "told"
    say = "str((os.sched_getscheduler(0), os.getsid(0), os.getpgid(0) == os.getpid()))"
    python = write_fake_interpreter(
        tmp_path,
        "import os, sys\nsys.path.append(os.environ['PYTHONPATH'])\nsys.argv = sys.argv[3:]\n"
        "from ecos_worker import supervisor\n"
        f"supervisor.Supervisor.serve = lambda _: open({str(told)!r}, 'w').write({say})\n"
        "supervisor.main()\n",
    )

    async def run() -> None:
        house = CrewPool(CrewSettings(python, MODEL, background=background))
        await house.run(make_crew_job(), lambda step: None)
        await house.close()

    homes.runner.run(run())

    policy = os.SCHED_IDLE if background else os.SCHED_OTHER
    assert told.read_text("ascii") == str((policy, os.getsid(0), True)), (
        "an own session has an equal share, and what stops the bot by a key stops all of its group"
    )


def test_crews_fall_back_to_lowest_nice_priority_without_idle_scheduling(monkeypatch: pytest.MonkeyPatch) -> None:
    values: list[int] = []
    monkeypatch.setattr("os.nice", values.append)

    def refused(*_: object) -> None:
        raise PermissionError

    monkeypatch.setattr("os.sched_setscheduler", refused)
    use_idle_priority()
    assert values == [LOWEST_PRIORITY_NICENESS]


@pytest.mark.long
def test_idle_supervisor_exits_and_the_next_run_starts_a_new_supervisor(
    homes: CrewHarnessFactory, asking: CrewHarness, provider: Provider
) -> None:
    brisk = homes.build(replace(asking.crew_settings, idle=Duration(50)))

    async def worked_and_gone() -> int:
        assert (await brisk.crew_pool.run(make_crew_job(), lambda step: None)).engine is DraftAuthorKind.CREW
        pid, pipe = get_supervisor_pid(brisk), brisk.crew_pool._pipe
        assert pipe is not None
        await pipe._lifecycle_task
        assert brisk.crew_pool._pipe is None
        return pid

    first, second = (homes.runner.run(worked_and_gone()) for _ in range(2))

    assert first != second
    assert not is_process_alive(first)
    assert not is_process_alive(second)


def test_crew_run_past_its_deadline_is_killed(hasty: CrewHarness, provider: Provider) -> None:
    provider.behaviour = provider.hang

    finished = hasty.run(make_crew_job())

    assert finished.trouble == "the crew took more than 2 s"
    assert finished.fault is CrewFault.LATE
    assert finished.engine is DraftAuthorKind.TEMPLATE
    assert list_child_pids(get_supervisor_pid(hasty)) == []


def test_cancelled_crew_run_leaves_no_child_process(asking: CrewHarness, provider: Provider) -> None:
    asking.run(make_crew_job())
    before = get_supervisor_pid(asking)
    provider.behaviour = lambda messages: (
        provider.hang(messages) if identify_agent(messages) == "review" else answer_with_word_model(messages)
    )
    heard: list[Step] = []

    async def cancelled() -> list[int]:
        stepped = asyncio.Event()

        def hear(step: Step) -> None:
            heard.append(step)
            stepped.set()

        running = asyncio.create_task(asking.crew_pool.run(make_crew_job(), hear))
        await stepped.wait()
        running.cancel()
        with pytest.raises(asyncio.CancelledError):
            await running
        return list_child_pids(get_supervisor_pid(asking))

    assert asking.runner.run(cancelled()) == []
    assert get_supervisor_pid(asking) == before, "its process was killed, and no other"
    assert [step.name for step in heard] == ["matching"], "what was done is known at once"


@pytest.mark.long
def test_at_most_two_crews_run_concurrently_and_the_others_wait(asking: CrewHarness, provider: Provider) -> None:
    pair = threading.Barrier(2)
    most = 0

    def counting(messages: Messages) -> Reply:
        nonlocal most
        if len(provider.asked) <= 2:
            pair.wait()  # two of them, whatever the others do
        pipe = asking.crew_pool._pipe
        assert pipe is not None
        most = max(most, len(pipe._queue_by_run))
        return answer_with_word_model(messages)

    provider.behaviour = counting
    finished = asking.run_all(*[make_crew_job()] * 5)

    assert [result.engine for result in finished] == [DraftAuthorKind.CREW] * 5
    assert most == 2


@pytest.mark.long
def test_killing_the_supervisor_ends_its_crew_processes_and_the_next_run_replaces_it(
    asking: CrewHarness, provider: Provider, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.crews.pipe.ChildProcess.kill", lambda *_: None)
    asking.run(make_crew_job())
    before = get_supervisor_pid(asking)
    victims: list[int] = []

    def murder(messages: Messages) -> Reply:
        if not victims:
            victims.extend(list_child_pids(before))
            provider.asked.clear()
            os.kill(before, signal.SIGKILL)
        return provider.hang(messages)

    provider.behaviour = murder
    finished = asking.run(make_crew_job())
    (victim,) = victims
    while is_process_alive(victim):
        time.sleep(0.01)

    assert finished.trouble == "the crews' supervisor ended"
    assert provider.asked == [], "it would have tried again before it ended by itself"
    provider.behaviour = answer_with_word_model
    assert asking.run(make_crew_job()).engine is DraftAuthorKind.CREW
    assert get_supervisor_pid(asking) != before


@pytest.mark.long
def test_killed_crew_process_fails_only_its_own_run_and_the_supervisor_survives(
    asking: CrewHarness, provider: Provider
) -> None:
    asking.run(make_crew_job())
    pid = get_supervisor_pid(asking)

    def murder(messages: Messages) -> Reply:
        os.kill(list_child_pids(pid)[0], signal.SIGKILL)
        return provider.hang(messages)

    provider.behaviour = murder
    finished = asking.run(make_crew_job())
    provider.behaviour = answer_with_word_model

    assert finished.trouble == "the crew's process ended before its course: killed by signal 9"
    assert asking.run(make_crew_job()).engine is DraftAuthorKind.CREW
    assert get_supervisor_pid(asking) == pid


@pytest.mark.long
def test_frozen_supervisor_is_killed_after_the_deadline(
    hasty: CrewHarness, provider: Provider, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.crews.pipe.KILL_GRACE_SECONDS", 0.1)
    pid = get_supervisor_pid(hasty)
    os.kill(pid, signal.SIGSTOP)

    finished = hasty.run(make_crew_job())

    assert finished.trouble == "the crew took more than 2 s"
    assert finished.fault is CrewFault.LATE
    assert not is_process_alive(pid)


@pytest.mark.long
def test_supervisor_exits_when_the_bot_closes_its_stdin(asking: CrewHarness, provider: Provider) -> None:
    asking.run(make_crew_job())
    pipe = asking.crew_pool._pipe
    assert isinstance(pipe, SupervisorConnection)
    process = pipe._process
    assert process is not None

    process.stdin.close()

    assert asking.runner.run(process.wait()) == 0


@pytest.mark.long
def test_crews_run_without_fork(
    homes: CrewHarnessFactory, asking: CrewHarness, provider: Provider, tmp_path: Path
) -> None:
    """Crews must work with the ``spawn`` start method, as on Windows and macOS."""
    (tmp_path / "sitecustomize.py").write_text(
        "import os, ecos_worker.own_process as own\nown.START_METHOD = 'spawn'\nos.fork = None\n"
    )
    wrapped, python = tmp_path / "python", asking.crew_settings.python
    wrapped.write_text(f'#!/bin/sh\nPYTHONPATH="$PYTHONPATH:{tmp_path}" exec "{python}" "$@"\n')
    wrapped.chmod(0o755)

    finished = homes.build(replace(asking.crew_settings, python=wrapped)).run(make_crew_job())

    assert (finished.engine, finished.trouble) == (DraftAuthorKind.CREW, None)
    assert provider.asked


# The same without CrewAI: an interpreter that is none.


def write_fake_interpreter(folder: Path, script: str) -> Path:
    """Write an executable that runs ``script``, whatever arguments it gets, and return its path."""
    python = folder / "python"
    python.write_text(f"#!{sys.executable}\n{script}")
    python.chmod(0o755)
    return python


def run_with_fake_interpreter(homes: CrewHarnessFactory, tmp_path: Path, script: str, **limits: Duration) -> Finished:
    """Run a job with ``script`` in place of the crews' interpreter, and return the result."""
    return homes.build(CrewSettings(write_fake_interpreter(tmp_path, script), MODEL), **limits).run(make_crew_job())


def test_missing_crew_interpreter_falls_back_to_title_matching(homes: CrewHarnessFactory, tmp_path: Path) -> None:
    finished = homes.build(CrewSettings(tmp_path / "none", MODEL)).run(make_crew_job())

    assert finished.engine is DraftAuthorKind.TEMPLATE
    assert finished.fault is CrewFault.ABSENT
    assert "ECOS_CREW_PYTHON names no interpreter: unset ECOS_CREW_PYTHON" in str(finished.trouble)
    assert finished.pairs == match_by_similar_words(PLAN)


@pytest.mark.parametrize(
    ("script", "told"),
    [
        ("", "the crews' supervisor ended"),
        ("print('hello')", "a crew wrote what is not JSON"),
        ("print('[]')", "a crew wrote what is not JSON"),
        ('print(\'{"run": "x"}\')', "the crews' supervisor wrote what is not a message"),
        ('print(\'{"broken": "ImportError:\\\\nno"}\')', "ImportError: no"),
        (f"print('x' * {2 * MAX_LINE_BYTES + 1})", "the crews' supervisor wrote a line that does not end"),
    ],
)
def test_supervisor_that_exits_or_prints_garbage_falls_back_to_title_matching(
    homes: CrewHarnessFactory, tmp_path: Path, script: str, told: str
) -> None:
    finished = run_with_fake_interpreter(homes, tmp_path, script)

    assert finished.engine is DraftAuthorKind.TEMPLATE
    assert finished.fault is CrewFault.BROKEN
    assert told in str(finished.trouble)


READY = "import sys, time\nsys.stdin.readline()\nprint('{\"ready\": true}', flush=True)\n"


def wrap_in_line(message: object) -> str:
    return json.dumps({"run": 1, "line": json.dumps(message)})


@pytest.mark.parametrize(
    ("line", "told"),
    [
        ('{"run": 1, "line": "garbage"}', "a crew wrote what is not JSON"),
        (wrap_in_line({}), "the crew's process wrote what is not a message"),
        (wrap_in_line({"step": "{}"}), "the crew's process wrote what is not a message"),
        (wrap_in_line({"question": {"messages": "none"}}), "wrote what is no question"),
        (wrap_in_line({"question": {"messages": [{}], "tools": []}}), "wrote what is no question"),
        (
            wrap_in_line({"error": {"causes": [], "is_connection_lost": False, "retry_after": "", "date": ""}}),
            "wrote what is no error",
        ),
        (wrap_in_line({"progress": None}), "not due: progress"),
        (wrap_in_line({"tool_call": {"name": "search", "arguments": {}}}), "not due: tool_call"),
        (wrap_in_line({"result": '{"pairs":[{"theory":"T9","work":["W1"]}]}'}), "returned an answer that was refused"),
        ('{"run": 1, "ended": "exit status 3"}', "ended before its course: exit status 3"),
    ],
)
def test_invalid_messages_or_early_stop_of_a_crew_process_fall_back_to_title_matching(
    homes: CrewHarnessFactory, tmp_path: Path, line: str, told: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.crews.pipe.KILL_GRACE_SECONDS", 0.1)
    say = f"{READY}sys.stdin.readline()\nprint({line!r}, flush=True)\nsys.stdin.read()"

    finished = run_with_fake_interpreter(homes, tmp_path, say)

    assert finished.engine is DraftAuthorKind.TEMPLATE
    assert finished.fault is CrewFault.BROKEN
    assert told in str(finished.trouble)


def test_supervisor_startup_times_out_if_it_never_becomes_ready(homes: CrewHarnessFactory, tmp_path: Path) -> None:
    """The run's own deadline, which is zero here, does not begin before CrewAI is imported."""
    limits = {"deadline": Duration(0), "start": Duration(200)}

    finished = run_with_fake_interpreter(homes, tmp_path, "import sys\nsys.stdin.read()", **limits)

    assert finished.trouble == "CrewAI was not imported within 0.2 s"
    assert finished.fault is CrewFault.LATE


def test_unexpected_error_while_starting_the_supervisor_propagates(
    homes: CrewHarnessFactory, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def broken(*_: object, **__: object) -> None:
        raise ValueError("unexpected")

    monkeypatch.setattr("bot.crews.pipe.ChildProcess.start", broken)

    async def hopeless() -> None:
        await CrewPool(CrewSettings(tmp_path / "python", MODEL)).run(make_crew_job(), lambda step: None)

    with pytest.raises(ValueError, match="unexpected"):
        homes.runner.run(hopeless())


def test_run_on_a_closed_crew_pool_reports_that_the_pool_is_closed(homes: CrewHarnessFactory, tmp_path: Path) -> None:
    home = homes.build(CrewSettings(tmp_path / "none", MODEL))
    homes.runner.run(home.crew_pool.close())

    assert home.run(make_crew_job()).trouble == "the crews were closed"
