"""Which further runs a failed commit gets, and when the base excuses its failure."""

import time
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace

import pytest

from bot.runner.testing import judging
from bot.runner.testing.judging import CommitJudge
from bot.runner.testing.memory import RememberedRun
from bot.runner.testing.results import SetUpFailure, SuiteRun
from bot.runner.testing.second_try import combine_tries
from bot.toolchains.project_command import ProjectCommand
from tests.runner.testing.harness import build_run

FAILED_SET_UP = SuiteRun(set_up_failure=SetUpFailure(ProjectCommand(("npm", "ci")), "npm ci", "it failed"))


def read_run(words):
    return FAILED_SET_UP if words == "no set-up" else build_run(test=words)


@dataclass
class ScriptedCommit:
    """Gives the results of ``tries`` in place of running a commit. The first may be an hour old."""

    tries: list
    log: Path | None = None
    parts: None = None
    remembered: list = field(default_factory=list)

    async def run_unless_passed(self, *_):
        return read_run(self.tries[0])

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
    tester = ScriptedCommit(work, tmp_path / "log")

    judgement = await CommitJudge(tester, SimpleNamespace(base=None), SimpleNamespace(files=None), **options).judge()

    assert judgement.is_acceptable == bool(tester.remembered) == is_acceptable
    assert not is_acceptable or judgement.has_old_failures == ("-b" in work[-1])


@pytest.mark.parametrize(("age_seconds", "is_new"), [(10, True), (200, False), (-100, False)])
def test_remembered_run_is_new_only_if_it_began_between_the_given_moment_and_now(age_seconds, is_new):
    assert RememberedRun(SuiteRun(), time.time() - age_seconds).is_newer_than(time.time() - 100) is is_new
