"""Which further runs a failed commit gets, and when the base excuses its failure."""

import time
from dataclasses import dataclass, field
from pathlib import Path
from types import SimpleNamespace

import pytest

from bot.runner.agents.profile_keys import SharedPaths
from bot.runner.agents.profiles import AgentLaunchProfile
from bot.runner.libraries.private import GitDependencies
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.testing import judging
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.judging import CommitJudge
from bot.runner.testing.memory import RememberedRun
from bot.runner.testing.results import SuiteRun
from bot.runner.testing.second_try import combine_tries
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.toolchain import ProjectFiles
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


def prepare_test(folder, commit="work", base="base", sibling="tip", **profile):
    """Return a tester, a target and its surroundings. Commits whose ids differ only in case have the same files."""

    async def find_tree(_, revision):
        return revision.lower()

    clone = SimpleNamespace(git=find_tree, folder=folder)
    workspaces = SimpleNamespace(get_clone=lambda _: clone)
    parts = SimpleNamespace(profile=AgentLaunchProfile("coder", **profile), workspaces=workspaces)
    target = SimpleNamespace(commit=commit, base=SimpleNamespace(commit=base, repository="acme/api", remote=None))
    siblings = [SimpleNamespace(name="core", remote=SimpleNamespace(id=2), commit=sibling, pull_numbers=())]
    surroundings = Surroundings(ProjectFiles(), siblings, (), GitDependencies(host=None))
    return CommitTester(parts, None, folder / "log"), target, surroundings


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("change", "holds"),
    [
        ({"commit": "WORK"}, True),
        *(({name: "other"}, False) for name in ("commit", "base", "sibling")),
        *(({name: (ProjectCommand(("make",)),)}, False) for name in ("setup", "test")),
        ({"link": (("make",),)}, False),
        ({"environment": {"CI": "1"}}, False),
        ({"wrapper": ("box",)}, False),
        ({"bubblewrap": SharedPaths()}, False),
    ],
)
async def test_remembered_pass_holds_only_for_the_same_files_base_siblings_and_commands(tmp_path, change, holds):
    tester, *conditions = prepare_test(tmp_path)
    await tester.remember(*conditions, build_run(test="+a"), time.time())

    tester, *conditions = prepare_test(tmp_path, **change)

    assert bool(await tester.recall(*conditions)) is holds
