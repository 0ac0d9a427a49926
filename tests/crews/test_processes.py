"""Whatever becomes of a crew's process, its run ends with pairs, and nothing of it is left behind."""

import asyncio
import os
import select
import signal
import subprocess
import sys
import threading
from dataclasses import replace
from pathlib import Path

import pytest

from bot.crews.matching import match_by_similar_words
from bot.crews.pipe import SupervisorConnection
from bot.crews.port import Finished, Step
from bot.crews.settings import CrewSettings, ModelSettings
from bot.crews.shell import CrewPool
from bot.record.draft import CrewFault, DraftEngine
from bot.system.own_process import LOWEST_PRIORITY_NICENESS, use_idle_priority
from bot.vocabulary import Duration
from tests.crews.conftest import Home, Homes
from tests.crews.provider import Messages, Provider, Reply, part_of, well
from tests.crews.roadmap import PLAN, job

MODEL = ModelSettings("openai/never-asked", "http://127.0.0.1:9")


def children(pid: int) -> list[int]:
    if not Path(f"/proc/self/task/{os.getpid()}/children").exists():
        pytest.skip("this system does not tell the children of a process")
    listed = Path(f"/proc/{pid}/task/{pid}/children").read_text("ascii")
    return [int(child) for child in listed.split()]


def alive(pid: int) -> bool:
    """Neither gone nor dead and not yet buried by whoever has to."""
    try:
        status = Path(f"/proc/{pid}/stat").read_text("ascii", "replace")
    except OSError:
        return False
    return status.rpartition(")")[2].split()[0] != "Z"


def supervisor(home: Home) -> int:
    pipe = home.house._pipe
    assert pipe is not None
    assert pipe._process is not None
    return pipe._process.pid


@pytest.mark.parametrize("background", [True, False])
@pytest.mark.long
def test_crews_run_where_a_core_has_nothing_else_to_do_unless_told_otherwise(
    background: bool, homes: Homes, tmp_path: Path
) -> None:
    idle = "import os; os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))"
    if subprocess.run([sys.executable, "-c", idle], capture_output=True, check=False).returncode:
        pytest.skip("this system knows no idle work")
    told = tmp_path / "told"
    say = "str((os.sched_getscheduler(0), os.getsid(0), os.getpgid(0) == os.getpid()))"
    python = interpreter(
        tmp_path,
        "import os, sys\nsys.path.append(os.environ['PYTHONPATH'])\nsys.argv = sys.argv[3:]\n"
        "from bot.crews import supervisor\n"
        f"supervisor.Supervisor.serve = lambda _: open({str(told)!r}, 'w').write({say})\n"
        "supervisor.main()\n",
    )

    async def run() -> None:
        house = CrewPool(CrewSettings(python, MODEL, background=background))
        await house.run(job(), lambda step: None)
        await house.close()

    homes.runner.run(run())

    policy = os.SCHED_IDLE if background else os.SCHED_OTHER
    assert told.read_text("ascii") == str((policy, os.getsid(0), True)), (
        "an own session has an equal share, and what stops the bot by a key stops all of its group"
    )


def test_where_there_is_no_idle_work_crews_come_last(monkeypatch: pytest.MonkeyPatch) -> None:
    values: list[int] = []
    monkeypatch.setattr("os.nice", values.append)

    def refused(*_: object) -> None:
        raise PermissionError

    monkeypatch.setattr("os.sched_setscheduler", refused)
    use_idle_priority()
    assert values == [LOWEST_PRIORITY_NICENESS]


@pytest.mark.long
def test_a_supervisor_that_nobody_needs_ends_and_the_next_run_has_another(
    homes: Homes, asking: Home, provider: Provider
) -> None:
    brisk = homes.build(replace(asking.crew_settings, idle=Duration(50)))

    async def worked_and_gone() -> int:
        assert (await brisk.house.run(job(), lambda step: None)).engine is DraftEngine.CREW
        pid, pipe = supervisor(brisk), brisk.house._pipe
        assert pipe is not None
        await pipe._lifecycle_task
        assert brisk.house._pipe is None
        return pid

    first, second = (homes.runner.run(worked_and_gone()) for _ in range(2))

    assert first != second
    assert not alive(first)
    assert not alive(second)


def test_a_run_that_takes_too_long_is_killed(hasty: Home, provider: Provider) -> None:
    provider.behaviour = provider.hang

    finished = hasty.run(job())

    assert finished.trouble == "the crew took more than 2 s"
    assert finished.fault is CrewFault.LATE
    assert finished.engine is DraftEngine.TEMPLATE
    assert children(supervisor(hasty)) == []


def test_a_run_that_is_cancelled_leaves_no_process(asking: Home, provider: Provider) -> None:
    asking.run(job())
    before = supervisor(asking)
    provider.behaviour = lambda messages: (
        provider.hang(messages) if part_of(messages) == "review" else well(messages)
    )
    heard: list[Step] = []

    async def cancelled() -> list[int]:
        stepped = asyncio.Event()

        def hear(step: Step) -> None:
            heard.append(step)
            stepped.set()

        running = asyncio.create_task(asking.house.run(job(), hear))
        await stepped.wait()
        running.cancel()
        with pytest.raises(asyncio.CancelledError):
            await running
        return children(supervisor(asking))

    assert asking.runner.run(cancelled()) == []
    assert supervisor(asking) == before, "its process was killed, and no other"
    assert [step.name for step in heard] == ["matching"], "what was done is known at once"


@pytest.mark.long
def test_at_most_two_run_at_once_and_the_others_wait(asking: Home, provider: Provider) -> None:
    pair = threading.Barrier(2)
    most = 0

    def counting(messages: Messages) -> Reply:
        nonlocal most
        if len(provider.asked) <= 2:
            pair.wait()  # two of them, whatever the others do
        pipe = asking.house._pipe
        assert pipe is not None
        most = max(most, len(pipe._queue_by_run))
        return well(messages)

    provider.behaviour = counting
    finished = asking.run_all(*[job()] * 5)

    assert [one.engine for one in finished] == [DraftEngine.CREW] * 5
    assert most == 2


@pytest.mark.long
def test_a_supervisor_that_is_killed_takes_its_runs_along_and_is_replaced(
    asking: Home, provider: Provider, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.crews.pipe.ChildProcess.kill", lambda *_: None)
    asking.run(job())
    before = supervisor(asking)
    victims: list[int] = []

    def murder(messages: Messages) -> Reply:
        if not victims:
            victims.extend(os.pidfd_open(child) for child in children(before))
            provider.asked.clear()
            os.kill(before, signal.SIGKILL)
        return provider.hang(messages)

    provider.behaviour = murder
    finished = asking.run(job())
    (victim,) = victims
    select.select([victim], [], [])  # until it is dead
    os.close(victim)

    assert finished.trouble == "the crews' supervisor ended"
    assert provider.asked == [], "it would have tried again before it ended by itself"
    provider.behaviour = well
    assert asking.run(job()).engine is DraftEngine.CREW
    assert supervisor(asking) != before


@pytest.mark.long
def test_a_process_that_is_killed_ends_its_run_alone(asking: Home, provider: Provider) -> None:
    asking.run(job())
    pid = supervisor(asking)

    def murder(messages: Messages) -> Reply:
        os.kill(children(pid)[0], signal.SIGKILL)
        return provider.hang(messages)

    provider.behaviour = murder
    finished = asking.run(job())
    provider.behaviour = well

    assert finished.trouble == "the crew's process ended before its course: killed by signal 9"
    assert asking.run(job()).engine is DraftEngine.CREW
    assert supervisor(asking) == pid


@pytest.mark.long
def test_a_supervisor_that_stands_still_is_killed(
    hasty: Home, provider: Provider, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.crews.pipe.KILL_GRACE_SECONDS", 0.1)
    pid = supervisor(hasty)
    os.kill(pid, signal.SIGSTOP)

    finished = hasty.run(job())

    assert finished.trouble == "the crew took more than 2 s"
    assert finished.fault is CrewFault.LATE
    assert not alive(pid)


@pytest.mark.long
def test_a_supervisor_ends_when_its_bot_is_gone(asking: Home, provider: Provider) -> None:
    asking.run(job())
    pipe = asking.house._pipe
    assert isinstance(pipe, SupervisorConnection)
    process = pipe._process
    assert process is not None

    process.stdin.close()

    assert asking.runner.run(process.wait()) == 0


@pytest.mark.long
def test_crews_run_without_fork(
    homes: Homes, asking: Home, provider: Provider, tmp_path: Path
) -> None:
    """As on Windows and macOS."""
    (tmp_path / "sitecustomize.py").write_text(
        "import os, bot.system.own_process as own\nown.START_METHOD = 'spawn'\nos.fork = None\n"
    )
    wrapped, python = tmp_path / "python", asking.crew_settings.python
    wrapped.write_text(f'#!/bin/sh\nPYTHONPATH="$PYTHONPATH:{tmp_path}" exec "{python}" "$@"\n')
    wrapped.chmod(0o755)

    finished = homes.build(replace(asking.crew_settings, python=wrapped)).run(job())

    assert (finished.engine, finished.trouble) == (DraftEngine.CREW, None)
    assert provider.asked


# The same without CrewAI: an interpreter that is none.


def interpreter(folder: Path, script: str) -> Path:
    """One that runs ``script``, whatever it is told to run."""
    python = folder / "python"
    python.write_text(f"#!{sys.executable}\n{script}")
    python.chmod(0o755)
    return python


def ended(homes: Homes, tmp_path: Path, script: str, **limits: Duration) -> Finished:
    """How a run ends where this is the interpreter of crews."""
    return homes.build(CrewSettings(interpreter(tmp_path, script), MODEL), **limits).run(job())


def test_without_an_environment_titles_are_compared(homes: Homes, tmp_path: Path) -> None:
    finished = homes.build(CrewSettings(tmp_path / "none", MODEL)).run(job())

    assert finished.engine is DraftEngine.TEMPLATE
    assert finished.fault is CrewFault.ABSENT
    assert "ECOS_CREW_PYTHON names no interpreter: unset it" in str(finished.trouble)
    assert finished.pairs == match_by_similar_words(PLAN)


@pytest.mark.parametrize(
    ("script", "told"),
    [
        ("", "the crews' supervisor ended"),
        ("print('hello')", "a crew wrote what is not JSON"),
        ("print('[]')", "a crew wrote what is not JSON"),
        ('print(\'{"run": "x"}\')', "the crews' supervisor wrote what is not a message"),
        ('print(\'{"broken": "ImportError:\\\\nno"}\')', "ImportError: no"),
        ("print('x' * 9_000_000)", "the crews' supervisor wrote a line that does not end"),
    ],
)
def test_a_supervisor_that_is_none_leaves_the_titles(
    homes: Homes, tmp_path: Path, script: str, told: str
) -> None:
    finished = ended(homes, tmp_path, script)

    assert finished.engine is DraftEngine.TEMPLATE
    assert finished.fault is CrewFault.BROKEN
    assert told in str(finished.trouble)


READY = "import sys, time\nsys.stdin.readline()\nprint('{\"ready\": true}', flush=True)\n"
STEP = (
    r'{"run": 1, "line": "{\"step\": \"{\\\"name\\\": \\\"review\\\", \\\"answer\\\": \\\"\\\", '
    r'\\\"spent\\\": {\\\"calls\\\": 0, \\\"tokens\\\": 0, \\\"millis\\\": 0, \\\"micros\\\": 0}}\"}"}'
)


@pytest.mark.parametrize(
    ("line", "told"),
    [
        ('{"run": 1, "line": "garbage"}', "a crew wrote what is not JSON"),
        ('{"run": 1, "line": "{}"}', "the crew's process wrote what is not a message"),
        ('{"run": 1, "line": "{\\"step\\": \\"{}\\"}"}', "wrote what is no step"),
        (STEP, "expected matching, found 'review'"),
        ('{"run": 1, "line": "{\\"stopped\\": null}"}', "stopped before the end of its course"),
        ('{"run": 1, "line": "{\\"stopped\\": \\"no luck\\"}"}', "wrote what is not a message"),
        (
            '{"run": 1, "line": "{\\"stopped\\": \\"no luck\\", \\"fault\\": \\"late\\"}"}',
            "no luck",
        ),
        ('{"run": 1, "ended": "exit status 3"}', "ended before its course: exit status 3"),
    ],
)
def test_a_process_that_lies_about_its_course_is_not_believed(
    homes: Homes, tmp_path: Path, line: str, told: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.crews.pipe.KILL_GRACE_SECONDS", 0.1)
    say = f"{READY}sys.stdin.readline()\nprint({line!r}, flush=True)\nsys.stdin.read()"

    finished = ended(homes, tmp_path, say)

    assert finished.engine is DraftEngine.TEMPLATE
    assert finished.fault is (CrewFault.LATE if told == "no luck" else CrewFault.BROKEN)
    assert told in str(finished.trouble)


def test_a_supervisor_that_never_gets_ready_is_given_up(homes: Homes, tmp_path: Path) -> None:
    """And a run's own deadline, here none at all, does not begin before CrewAI is imported."""
    limits = {"deadline": Duration(0), "start": Duration(200)}

    finished = ended(homes, tmp_path, "import sys\nsys.stdin.read()", **limits)

    assert finished.trouble == "CrewAI was not imported within 0.2 s"
    assert finished.fault is CrewFault.LATE


def test_what_no_supervisor_explains_is_told_at_once(
    homes: Homes, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def broken(*_: object, **__: object) -> None:
        raise ValueError("unexpected")

    monkeypatch.setattr("bot.crews.pipe.ChildProcess.start", broken)

    async def hopeless() -> None:
        await CrewPool(CrewSettings(tmp_path / "python", MODEL)).run(job(), lambda step: None)

    with pytest.raises(ValueError, match="unexpected"):
        homes.runner.run(hopeless())


def test_closed_crews_compare_titles(homes: Homes, tmp_path: Path) -> None:
    home = homes.build(CrewSettings(tmp_path / "none", MODEL))
    homes.runner.run(home.house.close())

    assert home.run(job()).trouble == "the crews were closed"
