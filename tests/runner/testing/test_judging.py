"""Which further runs a failed commit gets, and when the base excuses its failure."""

import time
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import AsyncMock

import pytest

from bot.runner.testing import judging
from bot.runner.testing.judging import CommitJudge
from bot.runner.testing.memory import RememberedRun, RunStart, SettledFailures
from bot.runner.testing.second_try import combine_tries
from tests.runner.scripted.repository import HEAD
from tests.runner.testing.harness import FAILED_SET_UP, build_run


def read_run(words):
    return FAILED_SET_UP if words == "no set-up" else build_run(test=words)


@dataclass
class ScriptedCommit:
    """Gives the results of ``tries`` in place of running a commit. The first may be an hour old."""

    tries: list
    log: Path | None = None
    parts: None = None
    remembered: list = field(default_factory=list)

    async def run_unless_known(self, *_):
        return RememberedRun(read_run(self.tries[0]), RunStart(time.time(), ""))

    def open_memory(self, _):
        return self

    async def recall_settled_failures(self, *_):
        return SettledFailures()

    async def try_again(self, target, surroundings, first):
        return combine_tries(first, read_run(self.tries[-1]))

    async def run_for_work(self, files, not_before):
        return read_run(self.tries[0 if not_before < time.time() - 3_600 else -1])

    async def remember(self, *arguments):
        self.remembered.append(arguments)

    async def prepare(self, *_):
        return self


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("work", "base", "options", "is_acceptable"),
    [
        (["+a -b"], ["+a -b"], {}, True),
        (["+a -b"], ["+a +b"], {}, False),
        (["!"], ["!"], {}, False),
        (["+a -b", "+a +b"], ["+a +b"], {}, True),
        (["no set-up"], ["no set-up"], {}, False),
        (["no set-up", "+a"], ["+a"], {}, True),
        (["+a -b"], ["+a -b"], {"must_pass": True}, False),
        # An old run of the base excuses a push, but excuses no merge and blames nobody.
        (["+a -b"], ["+a -b", "+a +b"], {}, True),
        (["+a -b"], ["+a -b", "+a +b"], {"is_merge": True}, False),
        (["+a -b"], ["+a +b", "+a -b"], {}, True),
        (["+a -b"], ["+a -b"], {"other_baselines": [ScriptedCommit(["+a +b"]).prepare]}, False),
        (["+a -b"], ["+a +b"], {"other_baselines": [ScriptedCommit(["+a -b"]).prepare]}, False),
        (["+a -b"], ["+a -b"], {"other_baselines": [ScriptedCommit(["+a -b"]).prepare]}, True),
    ],
)
async def test_failure_is_excused_only_if_it_is_unsteady_or_old(
    tmp_path, monkeypatch, work, base, options, *, is_acceptable
):
    monkeypatch.setattr(judging, "prepare_base", ScriptedCommit(base).prepare)
    monkeypatch.setattr(judging, "list_unlisted_env_files", AsyncMock(return_value=[]))
    tester = ScriptedCommit(work, tmp_path / "log")

    judgement = await CommitJudge(tester, HEAD, SimpleNamespace(files=None), **options).judge()

    assert judgement.is_acceptable == is_acceptable
    assert [run for _, run, _ in tester.remembered] == [judgement.run]
    assert not is_acceptable or judgement.has_old_failures == ("-b" in work[-1])
