"""The tutorial reaches its merge with the base ``develop``, squashes, and a test that needs ``.env``."""

import asyncio
import json
import os
import re
import subprocess
from contextlib import asynccontextmanager
from dataclasses import dataclass
from pathlib import Path

import httpx2
import pytest

from tests.end_to_end.up.terminal_harness import start_command
from tests.end_to_end.up.tutorial_reader import follow_tutorial, wait_for, wait_for_output
from tests.runner.git.origin import commit_files, run_git_command

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

KEY = "plum-orchard-lantern"
REPOSITORIES = ("core", "app")
POLICY = "base_branches: {noor/core: develop, noor/app: develop}\nmerge_method: squash\n"
TEST_OF_SETTINGS = """\
from pathlib import Path
from unittest import TestCase


class Settings(TestCase):
    def test_key_is_set(self):
        settings = Path(".env").read_text()
        print("read the settings", settings)
        assert settings.startswith("API_KEY=")
"""


@dataclass
class Practice:
    """The simulated GitHub and the installation of a running ``ecos sandbox --up``, as their user can reach them."""

    clones: Path
    installation: Path
    url: str
    token: str

    def git(self, repository, *arguments):
        return run_git_command(self.clones / repository, *arguments)

    def push_develop(self):
        """Give each repository the branch ``develop``, which alone has the test that needs ``.env``."""
        for name in REPOSITORIES:
            address = self.url.replace("://", f"://noor:{self.token}@")
            run_git_command(self.clones, "clone", f"{address}/noor/{name}.git")
            commit_files(self.clones / name, {"test_settings.py": TEST_OF_SETTINGS})
            self.git(name, "push", "origin", "HEAD:refs/heads/develop")

    def change_settings(self, env_file):
        profiles_file = self.installation / "config/profiles.yml"
        profiles = json.loads(profiles_file.read_text())
        for profile in profiles.values():
            for keys in profile["repositories"].values():
                keys["local_files"] = {".env": str(env_file)}
        profiles_file.write_text(json.dumps(profiles))
        with (self.installation / "data/ecosystem.yml").open("a") as policy:
            policy.write(POLICY)

    def list_branches(self, repository):
        lines = self.git(repository, "ls-remote", "--heads", "origin").splitlines()
        return {ref.removeprefix("refs/heads/"): commit for commit, ref in map(str.split, lines)}

    def read_from_api(self, path):
        headers = {"Authorization": f"Bearer {self.token}"}
        address = f"{self.url}/api/v3/repos/noor/{path}"
        return httpx2.get(address, headers=headers, trust_env=False).raise_for_status().json()

    def find_files_with(self, words):
        """List the installation's files that have ``words``: its ledger, its logs and the simulated GitHub's."""
        files = (path for path in self.installation.rglob("*") if path.is_file())
        return [path for path in files if words.encode() in path.read_bytes()]


async def test_tutorial_merges_into_develop_by_squashes_and_leaves_no_branch_and_no_key(laptop, tmp_path):
    del laptop.environment["GH_TOKEN"], laptop.environment["ECOS_GITHUB_API_URL"]
    temporary, clones, env_file = tmp_path / "temporary", tmp_path / "clones", tmp_path / "settings.env"
    temporary.mkdir()
    clones.mkdir()
    env_file.write_text(f"API_KEY={KEY}\nDEBUG=true\n")
    laptop.environment |= {"PATH": f"{laptop.environment['PATH']}{os.pathsep}{os.defpath}", "TMPDIR": str(temporary)}

    @asynccontextmanager
    async def start_on_develop(line, shown):
        async with start_command(laptop, line, shown) as command:
            await wait_for_output([command], shown)
            url, token = re.findall(r"(?s)simulated at (\S+),.*the password (\S+)", command.output)[0]
            practice = Practice(clones, next(temporary.glob("ecos-practice-*")), url, token)
            await asyncio.to_thread(practice.push_develop)
            before = {name: practice.list_branches(name) for name in REPOSITORIES}
            practice.change_settings(env_file)
            await wait_for_output([command], "new work in noor/app now starts from `develop`…")
            yield command
            await wait_for(lambda: all(len(practice.list_branches(name)) == 2 for name in REPOSITORIES), "no branch")
            check_outcome(practice, before)
            assert KEY not in command.output

    await follow_tutorial(start_on_develop)


def check_outcome(practice, branches_before):
    for name, before in branches_before.items():
        after = practice.list_branches(name)
        assert after.keys() == {"main", "develop"}
        assert after["main"] == before["main"]
        practice.git(name, "fetch", "origin")
        assert practice.git(name, "rev-parse", "origin/develop^@") == before["develop"], "it is not one squash"
        assert ".env" not in practice.git(name, "ls-tree", "--name-only", "origin/develop").split()
        items = practice.read_from_api(f"{name}/issues?state=all")
        assert {item["state"] for item in items} == {"closed"}
        assert KEY not in json.dumps([items, practice.read_from_api(f"{name}/issues/comments")])
    assert practice.git("app", "rev-parse", "origin/develop:core") == practice.list_branches("core")["develop"]
    # The simulated GitHub's own repositories also have the commits of the deleted branches.
    objects = b"".join(
        subprocess.check_output(["git", "cat-file", "--batch-all-objects", "--batch"], cwd=repository)
        for repository in (practice.installation / "github").glob("*.git")
    )
    assert b"def draw_chart" in objects
    assert KEY.encode() not in objects
    assert practice.find_files_with("read the settings API_KEY="), "no log shows that the test has run with the file"
    assert [path for path in practice.find_files_with(KEY) if path.name != ".env"] == []
