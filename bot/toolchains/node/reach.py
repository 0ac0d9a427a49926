"""Finds the packages that a package manager or a test program reaches from its folder."""

import json
import posixpath
import re
from collections.abc import Iterator
from fnmatch import fnmatchcase

from bot.toolchains.node.package_json import MANIFEST
from bot.toolchains.suites.calls import Call, name_program
from bot.toolchains.suites.change import CommitFiles
from bot.toolchains.unchecked import Table, as_list, as_table, get_text
from bot.toolchains.workspaces import list_commit_members

FOLDER_OPTIONS = ("--prefix", "-C", "--dir", "--cwd")
_MEMBER_OPTIONS = ("-w", "--workspace", "--filter", "-F", "workspace")
_WORKSPACE_WORDS = {
    *_MEMBER_OPTIONS,
    "--workspaces",
    "-ws",
    "--ws",
    "-r",
    "--recursive",
    "workspaces",
    "turbo",
    "lerna",
    "nx",
}
_PNPM_MEMBER = re.compile(r"""^ *- *["']?([^"'\s]+)""", re.MULTILINE)
_NODE_TEST = re.compile(r"(?:[.\-_]test|(?:^|/)test(?:-[^/]*|/.*)?)\.[cm]?js$")
_OTHER_TEST = re.compile(r"(?:\.(?:test|spec)|(?:^|/)__tests__/.*)\.[cm]?[jt]sx?$")
_SETTINGS_FILE = re.compile(r"(?:jest|vitest|vite)\.config\.\w+")
_CHOICE_OF_TESTS = re.compile(r"""\b(?:roots?|rootDir|test(?:Match|Regex|PathIgnorePatterns)|include|exclude)["']?:""")


def is_for_workspace(call: Call) -> bool:
    """Return whether a call of a package manager is for members of its workspace."""
    return bool(_WORKSPACE_WORDS & {word.partition("=")[0] for word in call.words})


def list_manager_reach(call: Call, files: CommitFiles) -> Iterator[Call | str]:
    """Yield the script that ``call`` runs in each member that it selects. A call for one package has none."""
    call = call.enter_folder(FOLDER_OPTIONS)
    if not is_for_workspace(call):
        return
    selectors = [value.removeprefix("./").strip("./") for value in call.list_values(_MEMBER_OPTIONS)]
    operands = call.list_operands((*FOLDER_OPTIONS, *_MEMBER_OPTIONS))
    calls: list[Call | str] = []
    for member in _list_members(call.folder, files):
        manifest = _read_manifest(member, files)
        names = (get_text(manifest, "name"), posixpath.basename(member), member.removeprefix(f"{call.folder}/"))
        if not selectors or any(fnmatchcase(name, selector) for name in names for selector in selectors):
            scripts = as_table(manifest, "scripts")
            calls += [Call(("npm", "run", operand), member) for operand in operands if operand in scripts]
    yield from calls or [call.folder]


def list_collected_tests(call: Call, files: CommitFiles) -> Iterator[str]:
    """Yield the folder of a test program that is given no path, and the tests that it finds below that."""
    is_node = name_program(call.words[0]) == "node"
    if (is_node and "--test" not in call.words) or any(word != "run" for word in call.list_operands(("--reporter",))):
        return
    yield call.folder
    folders = [call.folder]
    if not is_node and _chooses_tests(call.folder, files):
        folders = _list_members(call.folder, files)
    prefixes = tuple(folder and f"{folder}/" for folder in folders)
    is_test = (_NODE_TEST if is_node else _OTHER_TEST).search
    yield from (path for path in files.paths if path.startswith(prefixes) and is_test(path))


def _chooses_tests(folder: str, files: CommitFiles) -> bool:
    """Return whether the settings of Jest or Vitest may leave out tests."""
    paths = (path for path in files.paths if posixpath.dirname(path) == folder)
    texts = [files.read_text(path) for path in paths if _SETTINGS_FILE.fullmatch(posixpath.basename(path))]
    texts.append(json.dumps(_read_manifest(folder, files).get("jest")))
    return any(map(_CHOICE_OF_TESTS.search, texts))


def _list_members(folder: str, files: CommitFiles) -> list[str]:
    workspaces = _read_manifest(folder, files).get("workspaces")
    patterns = as_list(as_table(workspaces).get("packages", workspaces))
    of_pnpm = _PNPM_MEMBER.findall(files.read_text(posixpath.join(folder, "pnpm-workspace.yaml")))
    return list_commit_members(files, folder, MANIFEST, [*patterns, *of_pnpm])


def _read_manifest(folder: str, files: CommitFiles) -> Table:
    try:
        return as_table(json.loads(files.read_text(posixpath.join(folder, MANIFEST))))
    except ValueError, RecursionError:
        return {}
