"""Installs ecos as the README says, but into a temporary folder, and runs the tests of this folder with it.

    python tests/systems/run.py [--python PATH] [OPTIONS OF PYTEST]

It needs git, uv and npm on the PATH.
"""

import argparse
import os
import shutil
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

ROOT = Path(__file__).resolve().parents[2]


def run_or_exit(*command: str | Path, **variables: str) -> None:
    if code := subprocess.call(command, cwd=ROOT, env=os.environ | variables):
        sys.exit(code)


def copy_for_python_314(copy: Path) -> Path:
    """Copy the package to ``copy``, and let it accept Python 3.14, the newest under Wine."""
    shutil.copytree(ROOT / "bot", copy / "bot", ignore=shutil.ignore_patterns("__pycache__"))
    for name in ("README.md", "LICENSE"):
        shutil.copy(ROOT / name, copy)
    project = (ROOT / "pyproject.toml").read_text("utf-8")
    (copy / "pyproject.toml").write_text(project.replace('python = ">=3.15"', 'python = ">=3.14"'), "utf-8")
    return copy


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("--python", default=sys.executable)
    options, pytest_options = parser.parse_known_args()
    if missing := [name for name in ("git", "uv", "npm") if not shutil.which(name)]:
        sys.exit(f"These tests need {' and '.join(missing)} on the PATH.")

    with TemporaryDirectory(ignore_cleanup_errors=True) as folder:
        places = {"UV_TOOL_DIR": str(Path(folder, "tools")), "UV_TOOL_BIN_DIR": str(Path(folder, "bin"))}
        project = copy_for_python_314(Path(folder, "project")) if sys.version_info < (3, 15) else ROOT
        run_or_exit("uv", "tool", "install", "--quiet", "--python", options.python, project, **places)
        python = Path(folder, "tools/ecos", "Scripts/python.exe" if os.name == "nt" else "bin/python")
        test_tools = ("-c", "requirements/dev.txt", "pytest-xdist", "lxml")
        run_or_exit("uv", "pip", "install", "--quiet", "--python", python, *test_tools)
        # A test that hangs ends its process after faulthandler_timeout. With -n, the others go on in a new one.
        options_of_run = ("-n", "2", "--dist", "worksteal")
        folder_options = ("--confcutdir", "tests/systems", "tests/systems")
        run_or_exit(python, "-m", "pytest", *options_of_run, *folder_options, *pytest_options)


if __name__ == "__main__":
    main()
