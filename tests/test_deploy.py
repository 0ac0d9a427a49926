"""Checks of the container and the systemd units that do not run them. CI runs the container."""

import os
import re
import shutil
import subprocess
import sys
import venv
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
UNITS = (ROOT / "deploy/ecos.service", ROOT / "deploy/ecos-runner.service")


def instructions() -> list[tuple[str, str]]:
    text = (ROOT / "Containerfile").read_text("utf-8")
    lines = re.sub(r"^#.*\n", "", text, flags=re.MULTILINE).replace("\\\n", " ").splitlines()
    return [(word, rest) for word, _, rest in (line.partition(" ") for line in lines) if word]


def test_containerfile_copies_existing_files_that_match_dockerignore() -> None:
    copied = {
        file for word, rest in instructions() if word == "COPY" and "--from" not in rest for file in rest.split()[:-1]
    }
    admitted = re.findall("^!(.*)", (ROOT / ".dockerignore").read_text("utf-8"), re.MULTILINE)

    assert all((ROOT / file).exists() for file in copied)
    assert {file.split("/")[0] for file in copied} == set(admitted)


def test_container_runs_as_non_root_user_from_pinned_base_image() -> None:
    given = instructions()

    assert all(re.search(r":\d+\.\d+\.\d+-", rest) for word, rest in given if word == "FROM")
    assert ("USER", "10001") in given
    assert given[-2:] == [("ENTRYPOINT", '["ecos"]'), ("CMD", '["serve"]')]


@pytest.mark.long
def test_containerfile_build_stage_produces_working_ecos_command(tmp_path: Path) -> None:
    """Those of the first stage, in a folder instead of a container."""
    source, target = tmp_path / "src", tmp_path / "opt"
    venv.create(tmp_path / "system", with_pip=True)
    source.mkdir()
    path = f"{tmp_path}/system/bin:{os.environ['PATH']}"
    for word, rest in instructions()[1:]:
        match word:
            case "FROM":
                break
            case "RUN":
                step = rest.replace("/opt/ecos", str(target))
                subprocess.run(step, shell=True, cwd=source, check=True, env={**os.environ, "PATH": path})
            case "COPY":
                *files, into = rest.split()
                for file in files:
                    place = source / into / (Path(file).name if into.endswith("/") else "")
                    copy = shutil.copytree if (ROOT / file).is_dir() else shutil.copy
                    place.parent.mkdir(exist_ok=True)
                    copy(ROOT / file, place)
            case _:
                pass
    told = subprocess.run([target / "bin/ecos", "version"], capture_output=True, text=True, check=True, env={})

    assert told.stdout.startswith("ecos ")
    assert not (target / "bin/flit").exists()


@pytest.mark.skipif(shutil.which("systemd-analyze") is None, reason="no systemd here")
def test_systemd_units_pass_systemd_analyze_verify(tmp_path: Path) -> None:
    for unit in UNITS:
        (tmp_path / unit.name).write_text(unit.read_text("utf-8").replace("/opt/ecos/bin/ecos", sys.executable))
    copies = [tmp_path / unit.name for unit in UNITS]
    told = subprocess.run(["systemd-analyze", "verify", *copies], capture_output=True, text=True, check=False)

    assert (told.returncode, told.stderr) == (0, "")


def test_runner_service_has_another_user_than_the_server_and_cannot_enter_its_folder() -> None:
    server, runner = (dict(re.findall(r"(?m)^(\w+)=(.*)", unit.read_text("utf-8"))) for unit in UNITS)

    assert runner["User"] not in (server["User"], "root")
    assert server["StateDirectoryMode"] == "0700"
    assert f"-/var/lib/{server['StateDirectory']}" in runner["InaccessiblePaths"].split()
    assert runner["EnvironmentFile"].startswith("/etc/"), "an agent could link a file in its home to the server's"
