"""Finds the real agents that ``make test-agents`` has installed, and installs one into a home folder."""

import os
import shutil
import socket
import sys
from pathlib import Path

import pytest

AGENTS = Path(__file__).parents[3] / ".clients/agents"
NODE = ".nvm/versions/node/v22"
AIDER = ".local/share/uv/tools/aider-chat"
HAS_ONLY_LOOPBACK = [name for _, name in socket.if_nameindex()] == ["lo"]

needs_real_agents = pytest.mark.skipif(not (AGENTS.exists() and HAS_ONLY_LOOPBACK), reason="needs `make test-agents`")


def link_or_copy(source, target):
    try:
        os.link(source, target)
    except OSError:
        shutil.copy2(source, target)


def write_files(home, texts):
    for name, text in texts.items():
        (home / name).parent.mkdir(parents=True, exist_ok=True)
        (home / name).unlink(missing_ok=True)  # It may be a hard link.
        (home / name).write_text(text, "utf-8")


def install_agent(home, program):
    """Install Node and ``program`` as nvm and npm do, or aider as uv does. Return the name of the agent's profile."""
    options = {"symlinks": True, "copy_function": link_or_copy}
    shutil.copytree(AGENTS / "runtime", home / NODE, **options)
    (home / ".local/bin").mkdir(parents=True)
    link_or_copy(Path(sys.prefix, "bin/uv"), home / ".local/bin/uv")
    name = program.rstrip("2")
    if name == "aider":
        shutil.copytree(AGENTS / "aider", home / AIDER, **options)
        script = (home / AIDER / "bin/aider").read_text("utf-8").partition("\n")[2]
        write_files(home / AIDER, {"bin/aider": f"#!{home / AIDER}/bin/python\n{script}"})
        write_files(home / AIDER, {"pyvenv.cfg": f"home = {home / NODE}/bin\n"})
        (home / AIDER / "bin/aider").chmod(0o755)
        (home / AIDER / "bin/python").unlink()
        (home / AIDER / "bin/python").symlink_to(home / NODE / "bin/python3")
        (home / ".local/bin/aider").symlink_to(home / AIDER / "bin/aider")
    else:
        shutil.copytree(AGENTS / "node_modules", home / NODE / "lib/node_modules", dirs_exist_ok=True, **options)
        file = (AGENTS / "bin" / program).resolve().relative_to(AGENTS.resolve())
        (home / NODE / "bin" / name).symlink_to(Path("../lib", file))
    return name
