"""Lazy imports, in processes of their own, since the tests' process imports everything at once."""

import ast
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from bot.app.operations import OPERATIONS
from tests.tidy_harness import ROOT


def run_python(program: str, *arguments: object) -> list[str]:
    command = [sys.executable, "-c", program, *map(str, arguments)]
    return subprocess.check_output(command, encoding="utf-8").split()


def test_module_of_ecos_imports_a_library_at_its_first_use() -> None:
    program = """
import sys
from bot.basics.toml import load_toml
print("tomllib" in sys.modules, load_toml("answer = 42")["answer"], "tomllib" in sys.modules)
"""

    assert run_python(program) == ["False", "42", "True"]


def test_other_modules_keep_their_own_choice_of_lazy_imports(tmp_path: Path) -> None:
    (tmp_path / "library.py").write_text("import colorsys\nlazy import wave\n", "utf-8")
    program = """
import sys, bot
sys.path.append(sys.argv[1])
import library
print("colorsys" in sys.modules, "wave" in sys.modules)
"""

    assert run_python(program, tmp_path) == ["True", "False"]


@pytest.mark.parametrize(("seconds_ahead", "is_loaded"), [(0, False), (3600, True)])
def test_process_ends_instead_of_loading_a_module_that_changed_since_its_start(
    tmp_path: Path, seconds_ahead: int, is_loaded: bool
) -> None:
    (tmp_path / "bot/system").mkdir(parents=True)
    for name in ("bot/__init__.py", "bot/system/__init__.py", "bot/system/lazy_imports.py"):
        shutil.copy2(ROOT / name, tmp_path / name)
    program = f"""
import bot, os, pathlib, time
pathlib.Path("bot/upgraded.py").write_text("print('loaded')")
os.utime("bot/upgraded.py", (time.time() + {seconds_ahead},) * 2)
try:
    import bot.upgraded
except BaseException:
    print("caught")
"""

    ended = subprocess.run([sys.executable, "-c", program], cwd=tmp_path, capture_output=True, text=True, check=False)

    assert (ended.returncode, ended.stdout.split()) == ((0, ["loaded"]) if is_loaded else (1, []))
    assert ("has changed while it ran. Start it again." in ended.stderr) is not is_loaded


@pytest.mark.slow
@pytest.mark.guard
def test_registering_features_lazily_loads_every_kind_of_the_log() -> None:
    """A kind that no row of a feature refers to belongs in a module that has such a row, such as its ``facts.py``.

    Otherwise nothing loads its class, and ecos takes its own log for that of a newer version.
    """
    program = """
from bot.features.feature_list import register_features
from bot.record.kind import ALL_KINDS
register_features()
print(*ALL_KINDS.rows)
"""

    source = "\n".join(file.read_text("utf-8") for file in (ROOT / "bot").rglob("*.py"))

    assert set(run_python(program)) == set(re.findall(r'^@kind\("(.+)"\)', source, re.MULTILINE))


@pytest.mark.slow
def test_lazy_table_of_operations_is_complete() -> None:
    assert run_python("from bot.app.operations import OPERATIONS; print(*OPERATIONS)") == [*OPERATIONS]


def test_scripts_name_only_modules_that_they_import_as_lazy() -> None:
    """The loader does not reach a file that is run as a script, so such a file has a list of its own."""
    sources = {file: file.read_text("utf-8") for file in (ROOT / "bot").rglob("*.py")}
    lists = {
        file: re.search(r"^__lazy_modules__ = (\[.*?\])", text, re.MULTILINE | re.DOTALL)
        for file, text in sources.items()
    }
    lazy_imports = [(file, name) for file, found in lists.items() if found for name in ast.literal_eval(found[1])]

    assert lazy_imports
    for file, name in lazy_imports:
        assert re.search(rf"^(?:import|from) {re.escape(name)}(?: |$)", sources[file], re.MULTILINE), (file, name)


def test_no_package_imports_a_name_that_one_of_its_modules_has() -> None:
    """Loading a module binds its name in the package. With lazy imports that happens late, and replaces the import."""
    clashes = [
        f"{package}.{alias.asname or alias.name}"
        for file in (ROOT / "bot").rglob("__init__.py")
        for package in [".".join(file.parent.relative_to(ROOT).parts)]
        for statement in ast.parse(file.read_text("utf-8")).body
        if isinstance(statement, ast.ImportFrom) and statement.module != package
        for alias in statement.names
        if (alias.asname or alias.name) in {path.stem for path in file.parent.iterdir()}
    ]

    assert clashes == []
