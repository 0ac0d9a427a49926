"""A new toolchain needs only its own module, and its entry in the table."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

import bot

ROW = """
from bot.toolchains.submodules import Submodules
from bot.toolchains.suites.calls import UsedFiles
from bot.toolchains.suites.change import FileRole
from bot.toolchains.suites.conventions import SuiteConventions

class Gems(Submodules):
    name = "gems"
    manifests = ("gems.rb", "gems.locked")
    lock_files = ("gems.locked",)
    installed_folders = ("vendor/bundle",)
    suite = SuiteConventions(
        programs=dict.fromkeys(("bundle", "rake"), lambda call, files: [UsedFiles("own", FileRole.COMMAND)]),
        package_manifests=("gems.rb",),
        test_call_patterns=("rspec",),
        low_coverage_patterns=("SimpleCov failed",),
    )
"""
QUESTIONS = """
from bot.runner.git.litter import find_litter
from bot.toolchains.earlier_suite.layout import Layout
from bot.toolchains.project_command import place_in_root
from bot.toolchains.earlier_suite.trace import CommitFiles, FileRole, UsedFiles, trace_commands
from bot.toolchains.lock_files import is_lock_file
from bot.toolchains.run_reports import read_test_output

assert is_lock_file("api/gems.locked")
assert find_litter(["vendor/bundle/a.rb", "vendor/b.rb"]) == {"vendor/bundle/a.rb": "vendor/bundle/"}
assert read_test_output("SimpleCov failed with exit 2").misses_coverage
assert Layout({"api/gems.rb"}).find_role("api/fixtures/a.json") is FileRole.TEST
files = CommitFiles({"go.sh"}, {"go.sh": b"rspec"})
for program, path in (("bundle", "own"), ("rake", "own"), ("./go.sh", "go.sh")):
    assert UsedFiles(path, FileRole.COMMAND) in trace_commands(place_in_root((program,)), files), program
"""


@pytest.mark.long
def test_all_that_a_new_row_says_takes_effect(tmp_path):
    folder = shutil.copytree(Path(bot.__file__).parent, tmp_path / "bot") / "toolchains"
    (folder / "gems.py").write_text(ROW)
    table = (folder / "table.py").read_text().replace("Npm()", "Npm(), Gems()")
    (folder / "table.py").write_text(f"from bot.toolchains.gems import Gems\n{table}")

    subprocess.run([sys.executable, "-c", QUESTIONS], cwd=tmp_path, check=True)
