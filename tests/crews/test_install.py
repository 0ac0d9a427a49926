"""``ecos crewai --install``, and which environment crews then get. ``test_installed.py`` installs the real CrewAI."""

import json
import os
import re
import signal
import subprocess
import sys
import venv
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest

from bot.basics.errors import Misconfigured
from bot.cli.main import main
from bot.crews import install_check, installer
from bot.crews.install_check import (
    IMAGE_MARKER,
    CrewaiMissing,
    check_crewai,
    get_neighbouring_environment,
    get_user_environment,
    select_crew_python,
)
from bot.crews.llm.providers import find_provider_library
from bot.crews.settings import CrewSettings, ModelSettings
from bot.crews.shell import CrewPool
from bot.record.draft import CrewFault
from bot.system.files import write_script
from tests.crews.install_harness import OWN_PYTHON_VERSION, build_wheel, serve_mirror, use_locks_in
from tests.crews.roadmap import make_crew_job

ADVICE = ": run `ecos crewai --install`"
OPENAI = CrewSettings(None, ModelSettings("openai/any"))
ANTHROPIC = CrewSettings(None, ModelSettings("anthropic/any"))


@pytest.fixture
def mirror(tmp_path, monkeypatch):
    for name in [name for name in os.environ if name.startswith("UV_")]:
        monkeypatch.delenv(name)
    with serve_mirror(tmp_path) as mirror, use_locks_in(tmp_path):
        for name, value in mirror.variables.items():
            monkeypatch.setenv(name, value)
        monkeypatch.chdir(tmp_path)
        yield mirror


def install(*options, **variables):
    return main(["crewai", "--install", *options], {**os.environ, **variables})


def can_import(settings, package):
    command = [select_crew_python(settings), "-I", "-c", f"import {package}"]
    return subprocess.run(command, capture_output=True, check=False).returncode == 0


@contextmanager
def start_install(mirror, **variables):
    """Start an install in a process group of its own, which is killed at the end of the block."""
    with subprocess.Popen(
        [*mirror.command, "crewai", "--install"],
        env=os.environ | variables,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        process_group=0,
    ) as process:
        try:
            yield process
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def test_install_adds_only_the_library_of_the_model_and_another_when_the_model_changes(mirror, capsys):
    assert check_crewai(OPENAI) == f"CrewAI is not installed{ADVICE}"

    assert install(ECOS_LLM="openai/any") == 0
    assert capsys.readouterr().out == f"CrewAI is now installed in {Path.home()}/.local/share/ecos-crewai\n"
    assert mirror.list_downloads() == ["crewai", "scipy"]
    assert can_import(OPENAI, "crewai, scipy")
    assert check_crewai(ANTHROPIC) == f"CrewAI is installed without anthropic, which this model needs{ADVICE}"

    mirror.requests.clear()
    assert install(ECOS_LLM="anthropic/any") == 0
    assert mirror.list_downloads() == ["anthropic"]
    assert can_import(ANTHROPIC, "crewai, anthropic")

    mirror.requests.clear()
    capsys.readouterr()
    assert install("--json", ECOS_LLM="anthropic/any") == 0
    result = {"python": str(select_crew_python(ANTHROPIC)), "library": "anthropic", "changed": False}
    assert (json.loads(capsys.readouterr().out), mirror.requests) == (result, [])


@pytest.mark.parametrize(
    ("models", "library"),
    [
        ("extractive openai/a azure/a ollama/a Gemini/a google/a groq/a hosted_vllm/a snowflake/a", None),
        ("anthropic/a claude/a", "anthropic"),
        ("bedrock/a aws/a", "bedrock"),
        ("together_ai/a litellm_proxy/a", "litellm"),
    ],
)
def test_each_provider_gets_a_library_that_has_a_lock_and_a_size(models, library):
    assert {find_provider_library(model) for model in models.split()} == {library}
    locks = {lock.stem for lock in install_check.LOCKS_FOLDER.iterdir()}
    assert locks == {"crewai", *installer.MEGABYTES_BY_LIBRARY} >= {library or "crewai"}


def test_shipped_locks_have_hashes_and_no_library_replaces_a_package_of_crewai():
    names = {}
    for lock in install_check.LOCKS_FOLDER.iterdir():
        entries = re.findall(r"(?m)^([^#\s=]+)(.*\n.*)", lock.read_text("utf-8"))
        assert all(rest.startswith("==") and "--hash=sha256:" in rest for _, rest in entries)
        names[lock.stem] = {name for name, _ in entries}
    crewai = names.pop("crewai")

    assert crewai >= {"crewai", "openai", "scipy", "truststore"}
    assert all(library and library.isdisjoint(crewai) for library in names.values())


@pytest.mark.parametrize("change", ["version", "lock"])
def test_install_of_another_version_is_not_used_and_the_next_one_replaces_it(mirror, monkeypatch, change):
    assert install(ECOS_LLM="anthropic/any") == 0
    if change == "version":
        monkeypatch.setattr(install_check, "__version__", "99.0.0")
    else:
        with (mirror.folder / "locks/anthropic.txt").open("a") as lock:
            lock.write("# changed\n")

    assert check_crewai(OPENAI) == f"CrewAI was installed by another version of ecos{ADVICE}"
    assert install() == 0
    assert can_import(OPENAI, "crewai")
    assert list(Path.home().rglob("anthropic*")) == []


@pytest.mark.parametrize("lost", ["bin/python", "lib/*/site-packages/crewai.py"])
def test_install_repairs_an_environment_that_has_lost_its_python_or_crewai(mirror, lost):
    assert install() == 0
    next(get_user_environment().folder.glob(lost)).unlink()

    assert check_crewai(OPENAI).endswith(ADVICE)
    assert install() == 0
    assert check_crewai(OPENAI) is None


def test_package_with_another_hash_than_the_lock_is_refused(mirror, capsys):
    mirror.wheels["scipy"] = build_wheel("scipy") + b" "

    assert install() == 1
    assert "uv could not install the packages for crewai:" in capsys.readouterr().err
    assert check_crewai(OPENAI) == f"The last install of CrewAI did not complete{ADVICE}"


def test_failed_download_of_python_names_the_command_that_gets_it(mirror, monkeypatch, capsys):
    monkeypatch.setattr(installer, "CREW_PYTHON_VERSION", "3.13")
    monkeypatch.setenv("PATH", str(mirror.folder))

    assert install() == 1
    error = capsys.readouterr().err
    assert mirror.requests[0].startswith("/python/")
    assert "CrewAI needs Python 3.13, which uv could neither find nor download:" in error
    assert f"`{sys.executable} -m uv python install cpython-3.13`. Then run `ecos crewai --install`." in error


def test_folder_that_cannot_be_written_is_named(mirror, capsys):
    (mirror.folder / "file").touch()
    os.environ["XDG_DATA_HOME"] = str(mirror.folder / "file")

    assert install() == 2
    assert f"CrewAI cannot be installed in {mirror.folder}/file/ecos-crewai" in capsys.readouterr().err


def test_uv_follows_the_settings_of_the_user_and_of_no_checkout_and_gets_no_secret(mirror, monkeypatch):
    """The checkout is the working directory, and also lies above the home folder."""
    planted = f'index-url = "{mirror.url}/planted"\n'
    Path("uv.toml").write_text(planted)
    Path("pyproject.toml").write_text('[project]\nname = "a"\nversion = "1"\nrequires-python = "<3"\n[tool.uv]\n')
    Path(".python-version").write_text("2.7\n")
    Path(".ecos").mkdir()
    Path(".ecos/ecos.env").write_text(f"XDG_DATA_HOME={mirror.folder}/planted\nUV_INDEX={mirror.url}/planted\n")
    Path(".ecos/ecos.env").chmod(0o600)
    (Path.home() / ".config/uv").mkdir(parents=True)
    (Path.home() / ".config/uv/uv.toml").write_text(f'index-url = "{mirror.url}/simple"\n')
    Path("bin").mkdir()
    spy = f"#!/bin/sh\nexport -p >> '{mirror.folder}/seen'\nexec '{Path(sys.executable).resolve()}' \"$@\"\n"
    write_script(Path(f"bin/python{OWN_PYTHON_VERSION}"), spy.encode())
    monkeypatch.delenv("UV_DEFAULT_INDEX")
    monkeypatch.setenv("PATH", str(mirror.folder / "bin"))
    monkeypatch.setenv("UV_PROJECT", str(mirror.folder))
    monkeypatch.setenv("NO_PROXY", "the-users-own")
    for name in ("GH_TOKEN", "ECOS_WEBHOOK_SECRET", "OPENAI_API_KEY", "GATEWAY", "UV_GITHUB_TOKEN"):
        monkeypatch.setenv(name, "s3cret-of-the-user")

    assert install() == 0
    assert [path for path in mirror.requests if "planted" in path] == []
    assert not Path("planted").exists()
    assert "the-users-own" in Path("seen").read_text()
    assert "s3cret" not in Path("seen").read_text()


@pytest.mark.anyio
async def test_running_pool_says_what_to_run_and_starts_the_new_install_without_a_restart(mirror):
    pool = CrewPool(OPENAI)
    try:
        before = await pool.run(make_crew_job(), print)
        assert install() == 0
        after = await pool.run(make_crew_job(), print)
    finally:
        await pool.close()

    assert (before.fault, before.trouble) == (CrewFault.ABSENT, f"CrewAI is not installed{ADVICE}")
    assert after.fault is CrewFault.BROKEN, "the mirror's CrewAI is an empty module"
    assert str(get_user_environment().python) in after.trouble


def test_environment_beside_ecos_is_used_if_it_is_complete_or_made_by_hand(mirror, monkeypatch):
    neighbour = get_neighbouring_environment()
    venv.create(neighbour.folder, symlinks=True)
    assert select_crew_python(OPENAI) == neighbour.python
    assert check_crewai(OPENAI) == f"CrewAI is missing{ADVICE}"

    installer.install_crewai(neighbour, None, print)
    assert install(ECOS_LLM="anthropic/any") == 0
    assert select_crew_python(ANTHROPIC) == neighbour.python
    assert not get_user_environment().folder.exists()

    monkeypatch.setattr(install_check, "__version__", "99.0.0")
    with pytest.raises(CrewaiMissing, match="another version"):
        select_crew_python(OPENAI)


def test_install_leaves_an_environment_that_was_made_by_hand_and_takes_its_place(mirror):
    neighbour = get_neighbouring_environment()
    venv.create(neighbour.folder, symlinks=True)
    files = sorted(neighbour.folder.rglob("*"))

    assert install() == 0
    assert select_crew_python(OPENAI) == get_user_environment().python
    assert sorted(neighbour.folder.rglob("*")) == files


def test_named_interpreter_comes_first_and_is_checked_only_for_a_model(mirror, capsys):
    python = mirror.folder / "python"
    named = CrewSettings(python, OPENAI.model)
    advice = "unset ECOS_CREW_PYTHON, run `ecos crewai --install`, and restart ecos"
    assert install(ECOS_CREW_PYTHON=str(python)) == 0
    assert "once you unset ECOS_CREW_PYTHON" in capsys.readouterr().err

    assert check_crewai(CrewSettings(python)) is None
    assert check_crewai(named) == f"CrewAI is missing, and ECOS_CREW_PYTHON names no interpreter: {advice}"
    write_script(python, b"#!/bin/sh\nexit 1\n")
    assert check_crewai(named) == f"CrewAI is missing in ECOS_CREW_PYTHON: {advice}"
    write_script(python, b"#!/bin/sh\n")
    assert check_crewai(named) is None


def test_container_advises_a_new_image_and_installs_nothing(mirror, capsys):
    Path(sys.prefix).mkdir()
    Path(sys.prefix, IMAGE_MARKER).touch()

    assert "--build-arg CREWS=yes" in check_crewai(OPENAI)
    assert install() == 2
    assert "--build-arg CREWS=yes" in capsys.readouterr().err
    assert mirror.requests == []


@pytest.mark.slow
@pytest.mark.parametrize("package", ["scipy", "anthropic"])
def test_killed_install_is_not_used_and_the_next_one_completes_it(mirror, package):
    mirror.held_package = package
    with start_install(mirror, ECOS_LLM="anthropic/any"):
        mirror.is_holding.wait()
    mirror.let_go.set()

    assert check_crewai(ANTHROPIC).endswith(ADVICE)
    assert check_crewai(OPENAI) == (
        f"The last install of CrewAI did not complete{ADVICE}" if package == "scipy" else None
    )
    assert install(ECOS_LLM="anthropic/any") == 0
    assert can_import(ANTHROPIC, "crewai, scipy, anthropic")


@pytest.mark.slow
@pytest.mark.parametrize("is_first_killed", [False, True])
def test_second_install_waits_for_the_first_and_for_a_uv_that_has_outlived_it(mirror, is_first_killed):
    mirror.held_package = "scipy"
    with start_install(mirror) as first:
        mirror.is_holding.wait()
        if is_first_killed:
            first.kill()
            first.wait()
        with start_install(mirror) as second:
            assert second.stdout.readline() == "Waiting for another install of CrewAI to end\n"
            mirror.let_go.set()
            output = second.stdout.read()
            assert second.wait() == 0, output

    assert ("is now installed" if is_first_killed else "is installed already") in output
    assert can_import(OPENAI, "crewai, scipy")


def test_install_into_a_folder_with_other_files_is_refused_and_deletes_nothing(tmp_path):
    (tmp_path / "notes.txt").write_text("mine")

    with pytest.raises(Misconfigured, match="has other files"):
        installer.install_crewai(install_check.CrewEnvironment(tmp_path), None, print)

    assert (tmp_path / "notes.txt").read_text() == "mine"
