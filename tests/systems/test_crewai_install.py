"""``ecos crewai --install`` on each operating system, from a mirror with tiny packages in place of CrewAI's."""

import json
import subprocess
from pathlib import Path

import pytest

from tests.crews.install_harness import serve_mirror
from tests.systems.conftest import User


@pytest.mark.slow
def test_install_adds_a_library_and_replaces_an_outdated_environment(user: User, tmp_path: Path) -> None:
    with serve_mirror(tmp_path / "mirror") as mirror:
        variables = user.environment | mirror.variables | {"ECOS_LLM": "anthropic/any"}

        def install() -> dict[str, str]:
            command = [*mirror.command, "crewai", "--install", "--json"]
            return json.loads(subprocess.check_output(command, cwd=user.folder, env=variables, input=b""))

        first = install()
        with (mirror.folder / "locks/crewai.txt").open("a", encoding="utf-8") as lock:
            lock.write("# changed\n")
        second = install()

    assert first == second == {"python": first["python"], "library": "anthropic", "changed": True}
    assert Path(first["python"]).is_relative_to(variables["HOME"])
    subprocess.run([first["python"], "-I", "-c", "import anthropic, crewai, scipy"], input=b"", check=True)
