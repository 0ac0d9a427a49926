"""How Python projects keep, configure and start their tests."""

import posixpath
import re
from collections.abc import Collection, Iterator, Mapping, Sequence

from bot.basics.toml import load_toml
from bot.toolchains.python.doctests import restore_docstrings, restore_document
from bot.toolchains.python.environments import UNKNOWN, Environment
from bot.toolchains.python.nox import NOX_FILE, read_nox_sessions
from bot.toolchains.python.pytest_command import PYTEST_SETTINGS_FILES
from bot.toolchains.python.reach import list_pytest_reach
from bot.toolchains.python.suite_output import READERS
from bot.toolchains.python.tox import TOX_FILES, read_tox_environments
from bot.toolchains.suites.calls import Call, StartedFile, Step, UsedFiles, name_program
from bot.toolchains.suites.change import Change, CommitFiles, FileRole
from bot.toolchains.suites.conventions import InlineTests, SuiteConventions
from bot.toolchains.suites.settings import Keys, format_ini, graft_settings, parse_ini
from bot.toolchains.toml_writing import format_toml

_TOML_SETTING = re.compile(
    r"(?:tool/(?:pytest|coverage|tox|poe|taskipy|pdm/scripts|hatch/envs/[^/]+/scripts)|project/entry-points/pytest11)/"
)
_INI_SECTION = re.compile(r"(?:tool:pytest|pytest|coverage|tox|testenv|nosetests|aliases)\b")
_PYTEST_SECTION = re.compile(r"^\[(?:tool[.:])?pytest\b|^pytest\.", re.MULTILINE)
_DEPENDENCY_KEYS = ("deps", "extras", "dependency_groups", "requires")
_PYTEST_OPTIONS = ("--cov", "--ignore", "--deselect", "--rootdir", "-c", "-k", "-m", "-o", "-p")
_FILE_PATTERNS = re.compile(r"\bpython_files *= *(\[[^\]]*|.*(?:\n[ \t]+.+)*)")
_TEST_CONTENT = re.compile(
    r"^[ \t]*(?:(?:async )?def test|class Test|assert\b)|\b(?:unittest|pytest|TestCase)\b", re.MULTILINE
)
_AFFECTS_OTHER_TESTS = re.compile(
    r"\b(?:load_tests|pytest_plugins|os\._exit|pytest\.exit)\b|^(?:sys\.modules\b|setattr\(|\w+\.[\w.]+ *=)",
    re.MULTILINE,
)


def _restore_toml(earlier: str, new: str, _scripts: Collection[str]) -> str | None:
    def is_test_setting(keys: Keys) -> bool:
        return bool(_TOML_SETTING.match("/".join(keys) + "/")) and keys[-1] not in _DEPENDENCY_KEYS

    document = load_toml(new)
    grafted = graft_settings(load_toml(earlier), document, is_test_setting)
    return None if grafted == document else format_toml(grafted)


def _restore_ini(earlier: str, new: str, _scripts: Collection[str]) -> str | None:
    def is_test_setting(keys: Keys) -> bool:
        return bool(_INI_SECTION.match(keys[0])) and keys[-1] not in _DEPENDENCY_KEYS

    sections = parse_ini(new)
    grafted = graft_settings(parse_ini(earlier), sections, is_test_setting)
    return None if grafted == sections else format_ini(grafted)


def _follow_python(call: Call, files: CommitFiles) -> Iterator[Step]:
    operands = call.list_operands(("-W", "-X", "--source", "--include", "--omit", "--rcfile"))
    if not operands:
        return
    position = call.words.index(operands[0], 1)
    option = call.words[position - 1]
    if re.fullmatch(r"-[A-Za-z]*m", option):
        module = call.locate(operands[0].replace(".", "/"))
        for ending in (".py", ".pyc", "/__main__.py"):
            yield StartedFile(module + ending, call.folder)
        if f"{module}/__init__.py" not in files.paths:
            yield UsedFiles(f"{module}/__init__.py", FileRole.COMMAND)
        yield call.skip_words(position)
    elif option != "-c":
        yield StartedFile(call.locate(operands[0]), call.folder)


def _follow_coverage(call: Call, files: CommitFiles) -> Iterator[Step]:
    if call.words[1:2] == ("run",):
        yield from _follow_python(call.skip_words(1), files)


def _follow_pytest(call: Call, files: CommitFiles) -> Iterator[Step]:
    yield from _list_shadows(call, files)
    own_settings = call.list_values(("-c", "--config-file"))
    plugins = [f"{module.replace('.', '/')}.py" for module in call.list_values(("-p",))]
    for name in (*own_settings, *plugins):
        yield UsedFiles(call.locate(name), FileRole.CONFIGURATION)
    for name in own_settings or PYTEST_SETTINGS_FILES:
        patterns = " ".join(_FILE_PATTERNS.findall(files.read_text(call.locate(name))))
        for pattern in re.findall(r"[\w*/-]+\.py", patterns):
            yield from _use_test_pattern(call, pattern)
    for operand in call.list_operands(_PYTEST_OPTIONS):
        yield _use_named_test(call.locate(operand.partition("::")[0]))


def _follow_unittest(call: Call, files: CommitFiles) -> Iterator[Step]:
    yield from _list_shadows(call, files)
    for pattern in call.list_values(("-p", "--pattern")) or ["test*.py"]:
        yield from _use_test_pattern(call, pattern)
    for operand in call.list_operands(("-p", "--pattern", "-k", "-s", "-t")):
        yield _use_named_test(call.locate(operand.removesuffix(".py").lstrip("./\\").replace(".", "/") + ".py"))


def _list_shadows(call: Call, files: CommitFiles) -> Iterator[Step]:
    """Yield the new files that Python would import in place of a part of the test program."""
    for module in ("pytest", "_pytest", "pluggy", "iniconfig", "unittest", "argparse", "difflib"):
        for name in (f"{module}.py", f"{module}/__init__.py", f"src/{module}.py", f"tests/{module}.py"):
            if call.locate(name) not in files.paths:
                yield UsedFiles(call.locate(name), FileRole.COMMAND)


def _use_test_pattern(call: Call, pattern: str) -> Iterator[Step]:
    role = FileRole.UNTOLD if pattern == "*.py" else FileRole.TEST
    yield UsedFiles(call.locate(pattern), role)
    yield UsedFiles(call.locate(f"*/{pattern}"), role)


def _use_named_test(path: str) -> UsedFiles:
    """Return the role of a file that is given to a test program. ``pytest app.py`` runs tests among code."""
    return UsedFiles(path, FileRole.TEST if re.search(r"test|check|spec|verif", path) else FileRole.UNTOLD)


def _follow_tox(call: Call, files: CommitFiles) -> Iterator[Step]:
    paths = call.list_values(("-c", "--conf")) or TOX_FILES
    yield from (UsedFiles(call.locate(path), FileRole.CONFIGURATION) for path in paths)
    environments = read_tox_environments(lambda path: files.read_text(call.locate(path)), paths)
    names = [name for value in call.list_values(("-e",)) for name in value.split(",")]
    yield from _list_environment_calls(call, environments, names)


def _follow_nox(call: Call, files: CommitFiles) -> Iterator[Step]:
    path = call.locate("".join(call.list_values(("-f", "--noxfile"))[-1:]) or NOX_FILE)
    yield UsedFiles(path, FileRole.CONFIGURATION)
    names = call.list_operands(("-f", "--noxfile"))
    yield from _list_environment_calls(call, read_nox_sessions(files.read_text(path)), names)


def _list_environment_calls(
    call: Call, environments: Mapping[str, Environment], names: Sequence[str]
) -> Iterator[Call]:
    """Yield the calls of the environments ``names``, or those of all unless each name is known."""
    for name in names if names and environments.keys() >= {*names} else environments:
        folder = environments[name].folder
        for words in environments[name].commands:
            yield Call(words, call.folder if UNKNOWN in folder else call.locate(folder))


def _refine_role(path: str, role: FileRole, change: Change, _calls: Collection[Call]) -> FileRole:
    is_added = path not in change.before.paths
    if role is FileRole.TEST and path.endswith(".py"):
        text = (change.after if is_added else change.before).read_text(path)
        is_package_code = posixpath.basename(path) == "__init__.py" and text.strip()
        if is_added and (is_package_code or _AFFECTS_OTHER_TESTS.search(text)):
            return FileRole.CONFIGURATION
        if _is_product_module(path, text, change):
            role = FileRole.CODE
    return role


def _is_product_module(path: str, text: str, change: Change) -> bool:
    """Return whether a module is only named like a test, as ``werkzeug/test.py`` is."""
    folder, name = posixpath.split(path)
    if re.search(r"(?:^|[/_.-])(?:test|spec|e2e)", folder.lower()):
        return False
    if name.startswith(("test_", "tests.", "testutil", "testhelper")) or name.endswith("_test.py"):
        return f"{folder}/__init__.py" in change.before.paths and not _TEST_CONTENT.search(text)
    return bool(folder) and name.startswith("test") and "def test" not in text


def _runs_doctests(files: CommitFiles, calls: Collection[Call]) -> bool:
    words = [word for call in calls for word in call.words]
    if any(word.startswith("--doctest") or name_program(word) == "doctest" for word in words):
        return True
    # pytest reads only the first file that has a section for it.
    texts = filter(_PYTEST_SECTION.search, map(files.read_text, PYTEST_SETTINGS_FILES))
    return "--doctest" in next(texts, "")


def _has_doctests(path: str, change: Change) -> bool:
    commits = (change.before, change.after)
    return path.endswith((".py", ".md", ".rst", ".txt")) and any(">>> " in files.read_text(path) for files in commits)


def _restore_doctests(path: str, change: Change) -> str | None:
    earlier = change.before.read_text(path)
    restore = restore_docstrings if path.endswith(".py") else restore_document
    return restore(earlier, change.after.read_text(path)) if ">>> " in earlier else None


def _name_module(path: str, _files: CommitFiles) -> Iterator[str]:
    """Yield the names that unittest may have for a module, which depend on the folder where it starts."""
    parts = path.removesuffix(".py").split("/") if path.endswith(".py") else []
    for start in range(len(parts)):
        yield ".".join(parts[start:])


PYTHON_SUITE = SuiteConventions(
    source_suffixes=(".py", ".pyx"),
    test_patterns=("test_*.py", "*_test.py", "tests.py", "testutil*.py", "testhelper*.py"),
    configuration_patterns=(
        *("conftest.py", "pytest.ini", ".pytest.ini", "pytest.toml", ".pytest.toml", ".coveragerc"),
        *("tox.toml", "toxfile.py", "noxfile.py", "sitecustomize.py", "usercustomize.py"),
    ),
    mixed_files={"pyproject.toml": _restore_toml, "setup.cfg": _restore_ini, "tox.ini": _restore_ini},
    programs={
        **dict.fromkeys(("python", "py", "pypy"), _follow_python),
        "coverage": _follow_coverage,
        **dict.fromkeys(("pytest", "py.test"), _follow_pytest),
        "unittest": _follow_unittest,
        "tox": _follow_tox,
        "nox": _follow_nox,
    },
    package_manifests=("pyproject.toml", "setup.py", "requirements.txt"),
    tools=(
        "python",
        "py",
        "pypy",
        "pytest",
        "unittest",
        "tox",
        "nox",
        "uv",
        "poetry",
        "pip",
        "ruff",
        "mypy",
        "black",
        "flake",
    ),
    reach={"pytest": list_pytest_reach},
    test_call_patterns=("pytest", "unittest", "tox"),
    low_coverage_patterns=(r"Required test coverage of \S+ not reached", "Coverage failure: total of"),
    readers=READERS,
    refine_role=_refine_role,
    inline_tests=InlineTests(_runs_doctests, _has_doctests, _restore_doctests),
    test_heading_pattern=r"(?:@.*\n(?:(?P=margin)[ \t)\]].*\n|\n)*+(?P=margin)){0,20}+(?:async )?def (?P<name>test\w*)",
    name_test_file=_name_module,
)
