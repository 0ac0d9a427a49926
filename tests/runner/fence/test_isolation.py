"""A profile's first start turns bubblewrap on wherever it works, and later starts keep to that."""

import json
import os
import sys
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from bot.basics.errors import Misconfigured
from bot.runner.agents.profiles import build_plain_profile, build_profile_loader, load_profile
from bot.runner.folder import Folder
from bot.runner.profiles import isolation
from bot.runner.profiles.enrolment import warn_of_missing_wrapper
from tests.runner.agents.jobs import skip_without_bubblewrap
from tests.runner.git.origin import write_files

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="only Linux has bubblewrap")]
PROFILES = {
    "mine": {"command": ["mine"]},
    "other": {"command": ["mine"]},
    "fix": {"command": ["mine"], "script": True},
    "boxed": {"command": ["mine"], "wrapper": ["mine"]},
    "free": {"command": ["mine"], "bubblewrap": False},
    "helped": {"command": ["mine"], "reviewer": "other", "fallback": "mine"},
    "reviewed": {"command": ["mine"], "reviewer": "copilot"},
    "followed": {"command": ["mine"], "fallback": "copilot"},
    "leading": {"extends": "copilot", "reviewer": "other", "fallback": "mine"},
    "lost": {"command": ["not-installed"]},
    "cloned": {"command": ["~/clone/agent"]},
}


@dataclass
class User:
    """Somebody with their own home folder, whose ``bwrap`` is a script that starts nothing."""

    home: Path
    told: list[str] = field(default_factory=list)
    start_problem: str | None = None

    @property
    def settings(self):
        return {"HOME": str(self.home), "PATH": str(self.home / "bin")}

    def install(self, path, script=""):
        write_files(self.home, {path: f"#!/bin/sh\n{script}\n"})
        (self.home / path).chmod(0o755)

    def start(self, name, file=None, **variables):
        settings = self.settings | variables
        profile = isolation.isolate_if_possible(build_profile_loader(name, file, settings), settings, self.told.append)
        folder = Folder(self.home / "runner")
        folder.create_subfolders()
        warn_of_missing_wrapper(profile, folder, self.told.append)
        return profile


@pytest.fixture
def user(tmp_path):
    user = User(tmp_path)
    write_files(tmp_path, {".config/ecos/profiles.yml": json.dumps(PROFILES), "clone/.git/HEAD": ""})
    for path in ("bin/bwrap", "bin/mine", "bin/copilot", "clone/agent"):
        user.install(path)
    return user


@pytest.fixture
def quick_user(user, monkeypatch):
    """A user on whose machine the trial starts no process, and the fence does without the system's many files."""
    monkeypatch.setattr(isolation, "find_start_problem", lambda _: user.start_problem)
    monkeypatch.setattr("bot.runner.agents.fence.layouts.SYSTEM_FOLDERS_WITH_CLONES", ())
    return user


@pytest.mark.parametrize("name", ["mine", "fix", "ecos-copy"])
@pytest.mark.parametrize("variables", [{}, {"ECOS_URL": "https://ecos.example", "ECOS_TOKEN": "token"}])
def test_first_start_turns_bubblewrap_on_and_says_once_how_to_go_back(quick_user, name, variables):
    assert quick_user.start(name, **variables).bubblewrap
    assert quick_user.start(name, **variables).bubblewrap

    (announcement,) = quick_user.told
    assert "only inside bubblewrap" in announcement
    assert "ECOS_BUBBLEWRAP=no" in announcement


@pytest.mark.guard
@pytest.mark.parametrize("name", ["mine", "other", "ecos-copy"])
def test_bubblewrap_that_has_worked_stays_on_when_it_no_longer_starts(quick_user, name):
    quick_user.start("mine")
    quick_user.start_problem = "no permission"

    assert quick_user.start(name).bubblewrap


@pytest.mark.guard
def test_bubblewrap_stays_on_when_it_hides_the_agent_later(quick_user):
    quick_user.start("mine")
    (quick_user.home / "bin/mine").unlink()
    (quick_user.home / "bin/mine").symlink_to(quick_user.home / "clone/agent")

    assert quick_user.start("mine").bubblewrap


@pytest.mark.guard
def test_saved_choice_covers_the_tests_of_commands_that_start_no_runner(quick_user):
    quick_user.start("mine")

    assert load_profile("other", None, quick_user.settings).bubblewrap
    assert build_plain_profile("", quick_user.settings).bubblewrap


@pytest.mark.parametrize(("name", "variables"), [("mine", {"ECOS_BUBBLEWRAP": "no"}), ("free", {}), ("boxed", {})])
def test_no_of_the_user_and_an_own_wrapper_count_before_and_after_a_saved_choice(quick_user, name, variables):
    assert not quick_user.start(name, **variables).bubblewrap
    assert not load_profile("mine", None, quick_user.settings).bubblewrap

    quick_user.start("mine")

    assert not quick_user.start(name, **variables).bubblewrap


@pytest.mark.parametrize(
    ("name", "cause"),
    [
        ("copilot", "Copilot's sign-in"),
        ("cloned", "bubblewrap: {read: [~/clone/agent]}"),
        ("reviewed", "Its reviewer copilot"),
        ("followed", "Its fallback copilot"),
    ],
)
def test_agent_that_would_fail_inside_runs_without_and_its_first_start_says_why(quick_user, name, cause):
    quick_user.start("other")
    quick_user.told.clear()

    profile = quick_user.start(name)
    quick_user.start(name)

    assert not any(each.bubblewrap for each in (profile, profile.reviewer_profile, *profile.fallback_profiles) if each)
    (warning,) = quick_user.told
    assert cause in warning
    assert "read all your files and credentials" in warning


def test_start_after_an_upgrade_says_why_not_and_one_after_a_repair_turns_it_on(quick_user):
    write_files(quick_user.home, {"runner/runners/mine.warned": ""})
    quick_user.start_problem = "no permission"

    assert not quick_user.start("mine").bubblewrap
    assert "bubblewrap does not start: no permission" in quick_user.told[0]

    quick_user.start_problem = None

    assert quick_user.start("mine").bubblewrap


@pytest.mark.parametrize("name", ["helped", "leading"])
def test_reviewer_and_fallback_that_work_inside_are_isolated_whether_or_not_their_agent_is(quick_user, name):
    profile = quick_user.start(name)

    assert bool(profile.bubblewrap) == (name == "helped")
    assert profile.reviewer_profile.bubblewrap
    assert profile.fallback_profiles[0].bubblewrap


def test_nothing_is_decided_for_an_agent_that_is_not_installed(quick_user):
    assert not quick_user.start("lost").bubblewrap
    assert not (quick_user.home / ".local/state").exists()


def test_choice_in_a_simulation_is_not_saved_for_real_work(quick_user):
    assert quick_user.start("mine", ECOS_DEMO_CONFIG=str(quick_user.home / "demo")).bubblewrap
    assert not load_profile("mine", None, quick_user.settings).bubblewrap


@pytest.mark.guard
def test_choice_that_cannot_be_saved_stops_the_start(quick_user):
    write_files(quick_user.home, {".local/state/ecos": "a file"})

    with pytest.raises(Misconfigured, match=r"cannot be saved.*ECOS_BUBBLEWRAP"):
        quick_user.start("mine")


@pytest.mark.guard
def test_choice_that_cannot_be_read_is_not_taken_for_no(quick_user):
    write_files(quick_user.home, {".local/state/ecos/bubblewrap/mine.off/a-folder": ""})

    with pytest.raises(Misconfigured, match="cannot be read"):
        quick_user.start("mine")


def test_profile_from_a_pipe_is_isolated_although_it_can_be_read_only_once(quick_user):
    reading, writing = os.pipe()
    with os.fdopen(reading, "rb"):
        with os.fdopen(writing, "w", encoding="utf-8") as pipe:
            pipe.write("piped: {command: [mine]}")

        assert quick_user.start("piped", Path(f"/dev/fd/{reading}")).bubblewrap


@pytest.mark.parametrize(
    ("script", "is_isolated"), [("true", True), ("false", True), ('test -e "$HOME/clone/agent"', False)]
)
def test_known_agent_stays_outside_only_if_its_version_fails_inside_and_not_outside(user, script, is_isolated):
    skip_without_bubblewrap()
    (user.home / "bin/bwrap").unlink()
    user.install("bin/aider", script)

    profile = user.start("aider", PATH=f"{user.home}/bin:{os.environ['PATH']}")

    assert bool(profile.bubblewrap) == is_isolated
    assert ("`aider --version` fails only inside" in user.told[0]) != is_isolated


def test_unknown_program_is_not_started_for_a_trial(user):
    user.install("bin/bwrap", f'case "$*" in *--version*) : > {user.home}/started; esac')

    assert user.start("mine").bubblewrap
    assert not (user.home / "started").exists()
