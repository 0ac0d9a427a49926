"""What every checkout gets before its set-up, and in which order."""

from copy import replace
from dataclasses import dataclass, field

import pytest

from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.git.local_files import FileContent, LocalFile, LocalFiles, UnplacedFile
from bot.runner.github.remote import RemoteRepository
from bot.runner.libraries.builds import list_build_conditions
from bot.runner.libraries.checkout import prepare_checkout
from bot.runner.libraries.private import GitDependencies
from bot.runner.libraries.surroundings import Surroundings
from bot.toolchains.toolchain import ProjectFiles

pytestmark = pytest.mark.anyio


@dataclass
class RecordingCheckout:
    needs_setup: bool = True
    unplaced: UnplacedFile | None = None
    steps: list = field(default_factory=list)

    async def place_local_files(self, files):
        self.steps.append("local files")
        return self.unplaced

    async def write_dependency_files(self, served, link_files):
        self.steps.append("links")

    async def write_builds(self, archives):
        self.steps += archives


async def prepare(checkout, folder, local_files=LocalFiles()):
    async def provide_builds(job):
        return {"build": b""}

    profile = AgentLaunchProfile("coder", variables=("DB_PASSWORD",))
    job = LaunchSpec(profile, "acme/api", folder, folder, folder, folder / "log", {"DB_PASSWORD": "plum-orchard"})
    surroundings = Surroundings(ProjectFiles(), (), (), GitDependencies("github.com"))
    return await prepare_checkout(checkout, job, surroundings, local_files, provide_builds)


@pytest.mark.parametrize(("needs_setup", "builds"), [(True, ["build"]), (False, [])])
async def test_links_follow_the_local_files_and_builds_come_only_for_a_set_up(tmp_path, needs_setup, builds):
    checkout = RecordingCheckout(needs_setup)

    await prepare(checkout, tmp_path)

    assert checkout.steps == ["local files", "links", *builds]


@pytest.mark.parametrize("withheld", [(), ("DB_PASSWORD",)])
async def test_commands_lack_the_withheld_variables(tmp_path, withheld):
    job = await prepare(RecordingCheckout(), tmp_path, LocalFiles(withheld_variables=withheld))

    assert ("DB_PASSWORD" in job.build_environment(agent=False)) is not bool(withheld)


async def test_local_file_that_cannot_be_placed_ends_the_set_up_before_any_build(tmp_path):
    file = LocalFile(".env", tmp_path / "source", FileContent())
    checkout = RecordingCheckout(unplaced=UnplacedFile(file, "a folder has its name"))

    job = await prepare(checkout, tmp_path)

    assert (job.local_files_failure.local_file, "build" in checkout.steps) == (".env", False)


async def test_kept_build_is_not_shared_between_runs_with_other_local_files_or_variables(tmp_path):
    choices = [
        LocalFiles(),
        LocalFiles((LocalFile(".env", tmp_path, FileContent(b"KEY=one")),)),
        LocalFiles((LocalFile(".env", tmp_path, FileContent(b"KEY=two")),)),
        LocalFiles(withheld=(".env",)),
        LocalFiles(withheld_variables=("DB_PASSWORD",)),
    ]
    job = await prepare(RecordingCheckout(), tmp_path)
    base = BaseCommit("acme/api", RemoteRepository(7, "", "main"), "main", "c0ffee")

    conditions = {repr(list_build_conditions(job, replace(base, local_files=files))) for files in choices}

    assert len(conditions) == len(choices)
