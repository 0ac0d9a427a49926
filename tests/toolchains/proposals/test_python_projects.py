"""Which commands are proposed for a Python project, and whether they work in a fresh checkout."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.pip import VENV_PYTHON
from tests.toolchains.kits.uv import find_uv
from tests.toolchains.proposals.harness import propose

PROJECT = '[project]\nname = "shop"\nversion = "1"\nrequires-python = ">=3.11"\n'
FLIT = '[build-system]\nrequires = ["flit-core<4"]\nbuild-backend = "flit_core.buildapi"\n'
CODE = '"""A shop."""\nPRICE = 1\n'


def write_test(*modules):
    imports = "".join(f"import {module}\n" for module in modules)
    return {"tests/test_shop.py": f"{imports}\n\ndef test_nothing():\n    pass\n"}


SHAPES = {
    "modules in the root": {"shop.py": CODE, **write_test("shop")},
    "src as a package": {"src/shop.py": CODE, **write_test("src.shop")},
    "src without packaging": {"src/shop/__init__.py": CODE, **write_test("shop")},
    "only settings": {"pyproject.toml": '[tool.ruff.lint]\nselect = ["E"]\n', "shop.py": CODE, **write_test("shop")},
    "requirements": {"requirements.txt": "six\r\n", "requirements-dev.txt": "idna\n", **write_test("six", "idna")},
    "extra": {
        "pyproject.toml": f'{PROJECT}description = ""\n[project.optional-dependencies]\n'
        f'dev = ["pytest", "six"]\n{FLIT}',
        "src/shop/__init__.py": CODE,
        **write_test("shop", "six"),
    },
    "group": {
        "pyproject.toml": f'{PROJECT}[dependency-groups]\ntests = ["pytest", "six"]\n',
        "shop.py": CODE,
        **write_test("shop", "six"),
    },
    "several packages without pytest": {
        "pyproject.toml": f'{PROJECT}dependencies = ["six"]\n',
        "shop/__init__.py": CODE,
        "stock/__init__.py": CODE,
        **write_test("shop", "stock", "six"),
    },
    "setup.py": {
        "setup.py": "from setuptools import setup\n"
        'setup(name="shop", py_modules=["shop"], extras_require={"test": ["pytest", "six"]})\n',
        "shop.py": CODE,
        **write_test("shop", "six"),
    },
}


def list_words(texts, programs, submodules=()):
    commands = propose(texts, programs=programs, submodules=submodules)
    return [command.words for command in (*commands.setup, *commands.test)]


def describe_proposal(*arguments):
    return "; ".join(map(" ".join, list_words(*arguments))).replace(VENV_PYTHON, "PYTHON")


@pytest.mark.parametrize(
    ("texts", "programs", "expected"),
    [
        (
            SHAPES["requirements"],
            "py",
            (
                "py -m venv .venv; PYTHON -m pip install -r requirements.txt -r requirements-dev.txt pytest; "
                "PYTHON -m pytest -q"
            ),
        ),
        (
            SHAPES["extra"],
            "uv python",
            "uv venv --allow-existing; uv pip install -e .[dev] pytest; uv run --no-project python -m pytest -q",
        ),
        (SHAPES["requirements"], "pytest", ""),
        (SHAPES["several packages without pytest"], "python", ""),
        ({"pyproject.toml": PROJECT, "shop.py": CODE}, "uv python", ""),
        ({"pyproject.toml": PROJECT, "uv.lock": "", "shop.py": CODE}, "uv", ""),
        ({"tests/shop.test.js": "", "venv/lib/test_other.py": ""}, "uv python", ""),
        ({"package.json": "{}"}, "npm", ""),
        ({"Makefile": "docs:\n.PHONY: test\ntest := 1\nlatest:\n"}, "make", ""),
        ({"Makefile": "check test: build\n\t./run\n", "package.json": "{}"}, "make npm", "make test"),
        ({"Makefile": "test:\n"}, "npm", ""),
    ],
)
def test_proposal_depends_on_the_files_and_the_installed_programs(texts, programs, expected):
    assert describe_proposal(texts, programs) == expected


def test_submodules_are_set_up_before_the_commands_of_another_toolchain():
    texts = {".gitmodules": "", "package.json": '{"scripts": {"test": "node test.js"}}'}

    assert describe_proposal(texts, "git npm", ["lib"]) == (
        "git submodule update --init --recursive; npm install --no-package-lock; npm test"
    )
    assert describe_proposal(texts, "git", ["lib"]) == ""


@pytest.mark.long
@pytest.mark.parametrize(
    ("shape", "tool"),
    [
        *((shape, "uv") for shape in SHAPES),
        *((shape, "pip") for shape in ("requirements", "extra", "group")),
        *((shape, "uv.lock") for shape in ("extra", "group", "several packages without pytest")),
    ],
)
def test_proposed_commands_pass_in_a_fresh_checkout(shape, tool, tmp_path):
    """The packages come from the user's index."""
    folders = (str(Path(find_uv()).parent), str(Path(sys.executable).parent), os.environ["PATH"])
    environment = os.environ | {"PATH": os.pathsep.join(folders), "UV_SYSTEM_CERTS": "1"}
    environment.pop("VIRTUAL_ENV", None)

    def run(*command):
        result = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout

    texts = dict(SHAPES[shape])
    write_files(tmp_path, texts)
    if tool == "uv.lock":
        run("uv", "lock")
        texts["uv.lock"] = (tmp_path / "uv.lock").read_text()

    outputs = [run(*command) for command in list_words(texts, "python" if tool == "pip" else "uv")]

    assert "1 passed" in "".join(outputs)
