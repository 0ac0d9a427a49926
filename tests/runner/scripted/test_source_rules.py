"""A project's own installer does not run after the check of its libraries' sources has failed."""

from contextlib import nullcontext
from copy import replace
from types import SimpleNamespace
from unittest.mock import AsyncMock

import pytest

from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.jobs.head_merger import HeadMerger
from bot.runner.jobs.kinds import pin, user_test
from bot.runner.libraries.builds import BuildFailed
from bot.runner.libraries.siblings import SiblingFetcher
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.local_files import supply
from bot.runner.pins import combination, source_check
from bot.runner.pins.combination import CombinationBuilder
from bot.runner.pins.moving import PinCommandFailed
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.results import CommandRun, SuiteRun
from bot.runner.testing.set_up import SetUpRun
from bot.runner_api.merge_tests import DependentTestJob
from bot.runner_api.siblings import SiblingRepository
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.sources import NAMESAKE_WARNING
from bot.toolchains.toolchain import Link, ProjectFiles
from tests.runner.scripted.repository import HEAD, REMOTE, returning

pytestmark = pytest.mark.anyio
REFUSAL = SetUpFailure(ProjectCommand(("link",)), "link", "it failed", NAMESAKE_WARNING, is_link=True)
OTHER_FAILURE = replace(REFUSAL, output="No solution")
UNPROVEN = SetUpFailure(ProjectCommand(("install",)), "install", "it failed")
FAILED_PROPOSAL = SuiteRun((CommandRun.from_unproven_set_up(UNPROVEN),))
NO_SIBLINGS = Surroundings(files=ProjectFiles(), siblings=(), unmerged_libraries=(), dependencies=None)


@pytest.fixture
def tester(repository):
    repository.add_library()
    files = repository.parts.folder.get_issue_files("acme/api#2")
    return CommitTester(repository.parts, files, files.log)


@pytest.mark.parametrize(
    ("may_lose_sources", "outcome", "failure"),
    [
        (True, SetUpRun(REFUSAL), REFUSAL),
        (True, BuildFailed(REFUSAL), REFUSAL),
        (True, SetUpRun(unproven_failures=(OTHER_FAILURE,), lacks_links=True), OTHER_FAILURE),
        (True, SetUpRun(unproven_failures=(OTHER_FAILURE,)), None),
        (True, SetUpRun(), None),
        (False, SetUpRun(REFUSAL), None),
    ],
    ids=["link", "build", "unproven-before-link", "unproven-elsewhere", "nothing-new", "no-source"],
)
async def test_check_fails_if_a_link_with_only_the_sources_of_the_pins_does(
    tester, repository, monkeypatch, *, may_lose_sources, outcome, failure
):
    set_up = AsyncMock(side_effect=[outcome])
    monkeypatch.setattr(source_check, "prepare_link", lambda *_: Link(may_lose_sources=may_lose_sources))
    monkeypatch.setattr(source_check, "run_set_up", set_up)
    monkeypatch.setattr(CommitTester, "check_out", lambda *_: nullcontext((None, None)))
    pinned = [SimpleNamespace(sibling=repository.siblings[0])]

    assert await source_check.check_library_sources(tester, HEAD, NO_SIBLINGS, pinned) == failure

    linked = [(call.args[1].unmerged_libraries, call.args[1].links_like_pins) for call in set_up.call_args_list]
    assert linked == ([(pinned, True)] if may_lose_sources else [])


@pytest.mark.parametrize(
    ("keeps_unreleased", "lacks_release", "is_refused"), [(False, True, True), (True, False, True), (True, True, False)]
)
async def test_probe_moves_no_pin_that_would_lose_a_source(
    tester, monkeypatch, *, keeps_unreleased, lacks_release, is_refused
):
    async def refuse_each_library(tester, target, surroundings, pinned):
        return REFUSAL if pinned else None

    move_pins = AsyncMock()
    monkeypatch.setattr(combination, "check_library_sources", refuse_each_library)
    monkeypatch.setattr(combination, "_lacks_release", returning(lacks_release))
    monkeypatch.setattr(CombinationBuilder, "_choose_goal", returning(None))
    monkeypatch.setattr(CombinationBuilder, "_move_pins", move_pins)
    surroundings = replace(NO_SIBLINGS, unmerged_libraries=[SimpleNamespace(sibling=SimpleNamespace(remote=REMOTE))])

    with pytest.raises(PinCommandFailed) if is_refused else nullcontext():
        await CombinationBuilder(tester, HEAD, surroundings, keeps_unreleased).build("")

    assert move_pins.called != is_refused


@pytest.mark.parametrize(("is_anothers", "withheld"), [(True, ("DB_PASSWORD",)), (False, ())])
async def test_library_with_another_persons_commits_moves_its_pins_without_secret_variables(
    repository, tester, monkeypatch, *, is_anothers, withheld
):
    profile = replace(tester.parts.profile, environment={"DB_PASSWORD": "plum-orchard-lantern"})
    tester = replace(tester, parts=replace(tester.parts, profile=profile))
    library = replace(repository.siblings[0], is_unmerged=True, unmerged_libraries=(REMOTE.id,))
    move_pins = AsyncMock()
    monkeypatch.setattr(supply, "_has_commits_of_others", returning(is_anothers))
    monkeypatch.setattr(supply, "refuse_unpushed_secrets", search_secrets := AsyncMock())
    monkeypatch.setattr(combination, "_add_commit", returning(library))
    monkeypatch.setattr(CombinationBuilder, "_move_pins", move_pins)

    await CombinationBuilder(tester, HEAD, NO_SIBLINGS, keeps_unreleased=False)._prepare_library(library)

    assert move_pins.call_args.args[0].base.local_files.withheld_variables == withheld
    assert search_secrets.called == is_anothers


@pytest.mark.parametrize(
    ("failure", "outcome", "blames_source"),
    [(REFUSAL, "failed", True), (OTHER_FAILURE, "failed", False), (None, "passed", False), (UNPROVEN, None, False)],
    ids=["namesake", "other", "none", "unproven"],
)
async def test_other_user_is_installed_only_if_its_check_of_sources_passes(
    tester, repository, monkeypatch, *, failure, outcome, blames_source
):
    installed = []

    async def run_in_checkout(tester, target, *arguments, **options):
        installed.append(target.name)
        return await repository.run_in_checkout(tester, target, *arguments, **options)

    user = replace(repository.siblings[0], repository="acme/api", remote=REMOTE, commit="head")
    surroundings = await repository.gather_surroundings(None, "", None, "", ())
    monkeypatch.setattr(CommitTester, "_run", run_in_checkout)
    monkeypatch.setattr(SiblingFetcher, "fetch_copy", returning(user))
    monkeypatch.setattr(HeadMerger, "add_unmerged_work", returning(user))
    monkeypatch.setattr(user_test, "gather_surroundings", returning(surroundings))
    monkeypatch.setattr(user_test, "_surround_with_libraries", returning(surroundings))
    monkeypatch.setattr(user_test, "check_library_sources", returning(failure))
    monkeypatch.setattr(user_test, "run_suite_on_base", returning(FAILED_PROPOSAL))
    job = DependentTestJob(
        pull_request="acme/core#2",
        repository="acme/core",
        number=2,
        profile="coder",
        user=SiblingRepository("acme/api", 1),
        libraries=(SiblingRepository("acme/core", 2),),
        heads=(),
        has_unmoved_pins=False,
    )

    if outcome is None:  # The library is not to blame for what fails without it too.
        with pytest.raises(user_test._NotComparable):
            await user_test._test_dependent(job, tester)
        return
    report = await user_test._test_dependent(job, tester)

    assert (report.outcome, "user" in installed) == (outcome, failure is None)
    assert any("a source that the library names" in name for name in report.new_failures) == blames_source


async def test_set_up_that_never_worked_does_not_stop_a_pin_which_the_build_needs(tester, monkeypatch):
    monkeypatch.setattr(pin, "run_suite_on_base", returning(FAILED_PROPOSAL))
    job_run = SimpleNamespace(_parts=tester.parts, _start=HEAD, _tester=tester)
    failed_build = SetUpFailure(ProjectCommand(("build",)), "build", "it failed")

    await pin._PinJobRun._raise_if_set_up_is_broken(job_run, failed_build, HEAD.commit)
