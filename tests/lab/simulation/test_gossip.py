"""Gossip keeps its promises under faults, and the simulation finds planted bugs."""

import inspect
import textwrap
from typing import Any, NamedTuple

import pytest

from bot.cli.main import main
from bot.consensus.gossip.node import GossipNode
from bot.consensus.gossip.peer_state import PeerState
from bot.consensus.gossip.repair import PieceStore, PullTracker
from bot.consensus.gossip.stream_lengths import PeerLengths
from bot.lab.simulation.gossip.run import GossipRun
from bot.lab.simulation.options import drawn
from bot.lab.simulation.result import RunResult
from tests.lab.simulation.mutants import must_be_found

pytestmark = pytest.mark.slow

SEEDS = range(1, 21)


class Bug(NamedTuple):
    """With ``wrong`` for ``right`` in ``method``, ``check`` fails for one of ``SEEDS``."""

    check: str
    method: Any
    right: str
    wrong: str

    def plant(self, patch: pytest.MonkeyPatch) -> None:
        source = textwrap.dedent(inspect.getsource(self.method))
        assert source.count(self.right) == 1
        names = dict(self.method.__globals__)
        exec(source.replace(self.right, self.wrong), names)
        owner, name = self.method.__qualname__.split(".")
        patch.setattr(names[owner], name, names[name])


BUGS = {
    "a gap is ignored": Bug("updates as written", PieceStore.add, "overlap < 0 or ", ""),
    "an overlap is stored": Bug("updates as written", PieceStore.add, "[overlap:]", ""),
    "any topic is taken": Bug("only wanted topics", PieceStore.is_missing_updates, "in self.lengths()", ""),
    "pieces have no limit": Bug("bounded messages", PieceStore.read, "MAX_CONTENT_BYTES", "2**30"),
    "a lost pull stays open": Bug("convergence", PullTracker.expire_pulls, " and now < open_pull.until", ""),
    "silence means death": Bug("suspicion before death", PeerState.update_health, "SUSPECT, now", "DEAD, now"),
    "suspicion never ends": Bug("health", PeerState.update_health, ">= SUSPICION_TIMEOUT_MS", "< 0"),
    "a restart is not refuted": Bug("health", GossipNode._refute_higher_stamp, "if stamp >", "if m.NO_STAMP >"),
    "presence is not repaired": Bug("presence", GossipNode._send_presence_if_newer, "presence.stamp >", "m.NO_STAMP >"),
    "presence is always sent": Bug("quiet when level", GossipNode._send_presence_if_newer, "stamp >", "stamp >="),
    "duplicates notify": Bug("notified at most once", GossipNode._handle_news, "number <=", "number <"),
    "nothing is passed on": Bug("notified without faults", GossipNode._spread_rumor, "*near", "*self._peers"),
    "lengths outlive a restart": Bug("standings", PeerLengths.apply_report, "= {}, (", "= self.topics, ("),
    "nothing is relayed": Bug("standings", GossipNode._send_or_relay, "next_hop not in path", "False"),
}


def outcome(seed: int) -> RunResult:
    return GossipRun(drawn(seed, seconds=20)).build_result()


@pytest.mark.long
@pytest.mark.parametrize("first_seed", range(1, 101, 10))
def test_seeds_hold(first_seed: int) -> None:
    for one in map(outcome, range(first_seed, first_seed + 10)):
        assert one.has_passed, "\n".join((*one.story, *one.lines("gossip")))


@pytest.mark.long
def test_the_terminal_repeats_a_run(capsys: pytest.CaptureFixture[str]) -> None:
    words = ["simulate", "--above=gossip", "--seed=7", "--minutes=0.3", "--replicas=4", "--trace"]
    first, second = ((main(words, {}), capsys.readouterr().out) for _ in range(2))

    assert first == second
    assert "1 finds 2 alive" in first[1]
    assert first[1].endswith("all that was promised holds\n")


def test_every_bug_can_be_planted(monkeypatch: pytest.MonkeyPatch) -> None:
    for bug in BUGS.values():
        bug.plant(monkeypatch)


@pytest.mark.long
@pytest.mark.parametrize("name", BUGS)
def test_a_planted_bug_is_found(name: str) -> None:
    must_be_found(BUGS[name].plant, SEEDS, outcome, {BUGS[name].check})
