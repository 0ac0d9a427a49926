"""``ecos simulate`` has deterministic output, explains usage errors, and reports the bugs that it finds."""

import os
import subprocess
import sys
from typing import Any

import pytest

from bot.cli.main import main
from bot.consensus.raft import election
from bot.consensus.raft.member import RaftMember
from bot.consensus.raft.messages import RequestVote, RequestVoteResponse

Captured = pytest.CaptureFixture[str]
ELSEWHERE = (
    {"PYTHONHASHSEED": "1", "TZ": "UTC", "LANG": "C.UTF-8", "LC_ALL": "C.UTF-8"},
    {"PYTHONHASHSEED": "4242", "TZ": "Asia/Kathmandu", "LANG": "fr_FR.UTF-8", "LC_ALL": "POSIX"},
)


def simulate(*arguments: str) -> int:
    return main(["simulate", *arguments], {})


def told(above: str, environment: dict[str, str]) -> bytes:
    words = ["--seed", "7", "--minutes", "0.2", "--above", above, "--trace"]
    done = subprocess.run(
        [sys.executable, "-m", "bot", "simulate", *words],
        env={**os.environ, "PYTHONIOENCODING": "utf-8", **environment},
        capture_output=True,
        check=True,
    )
    return done.stdout


@pytest.mark.long
@pytest.mark.parametrize("above", ["ecos", "registers"])
def test_simulate_output_is_identical_across_hash_seeds_time_zones_and_locales(above: str) -> None:
    output, other_output = (told(above, environment) for environment in ELSEWHERE)

    assert output == other_output
    assert b"1 starts for the 1. time" in output
    assert output.endswith(b"all that was promised holds\n")


@pytest.mark.parametrize(
    ("arguments", "named"),
    [
        ((), "Missing option '--seed'"),
        (("--seed", "x"), "'x' is not a valid integer"),
        (("--seed", "1", "--replicas", "0"), "0 is not in the range 3<=x<=7"),
        (("--seed", "1", "--replicas", "8"), "8 is not in the range 3<=x<=7"),
        (("--seed", "1", "--minutes", "-1"), "-1.0 is not in the range"),
        (("--seed", "1", "--minutes", "nan"), "nan is not a number of minutes"),
        (("--seed", "1", "--minutes", "inf"), "inf is not a number of minutes"),
        (("--seed", "1", "--above", "etcd"), "'etcd' is not one of 'ecos', 'registers'"),
    ],
)
def test_simulate_with_invalid_option_exits_2_with_single_line_error(
    arguments: tuple[str, ...], named: str, capsys: Captured
) -> None:
    code, said = simulate(*arguments), capsys.readouterr()

    assert (code, said.out) == (2, "")
    assert named in said.err
    assert said.err.count("\n") == 1, "one line"


def test_simulate_help_lists_simulated_components_and_exit_code(capsys: Captured) -> None:
    assert simulate("--help") == 0

    said = " ".join(capsys.readouterr().out.split())
    for what in ("network, disks, clocks, processes and GitHub", "virtual time", "Exit code 1"):
        assert what in said


@pytest.mark.long
def test_simulate_reports_planted_election_bug_with_trace_and_reproduction_command(
    monkeypatch: pytest.MonkeyPatch, capsys: Captured
) -> None:
    """Everybody votes for whoever asks, so that two may lead one term."""

    def consider(member: RaftMember, message: RequestVote) -> None:
        if not message.pre:
            member.vote = message.source
        answer: Any = RequestVoteResponse(member.me, message.source, message.term, granted=True, pre=message.pre)
        member.send(answer)

    monkeypatch.setattr(election, "handle_vote_request", consider)
    seed = next(seed for seed in range(1, 20) if simulate(*short(seed)))
    capsys.readouterr()

    code, lines = simulate(*short(seed)), capsys.readouterr().out.splitlines()

    assert code == 1
    violated = [line for line in lines if "VIOLATED" in line]
    assert len(violated) == 2, "in the story, when it was seen, and at its end"
    assert any(line.startswith(f"seed {seed}: replicas") for line in lines)
    assert any("starts for the" in line for line in lines)
    assert lines[-1].startswith(f"again: ecos simulate --seed {seed} ")
    assert simulate(*lines[-1].removeprefix("again: ecos simulate ").split()) == 1
    assert [line for line in capsys.readouterr().out.splitlines() if "VIOLATED" in line] == violated


def short(seed: int) -> tuple[str, ...]:
    return ("--seed", f"{seed}", "--minutes", "0.5", "--above", "registers")
