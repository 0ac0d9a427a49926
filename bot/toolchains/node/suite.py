"""How JavaScript projects keep, configure and start their tests."""

import json
import posixpath
import re
from collections.abc import Collection, Iterable, Iterator
from copy import replace
from fnmatch import fnmatchcase
from itertools import takewhile

import yaml

from bot.toolchains.node.package_json import MANIFEST
from bot.toolchains.node.reach import FOLDER_OPTIONS, is_for_workspace, list_collected_tests, list_manager_reach
from bot.toolchains.node.suite_output import READERS
from bot.toolchains.suites.calls import Call, ManifestScript, StartedFile, Step, UsedFiles, name_program, split_calls
from bot.toolchains.suites.change import Change, CommitFiles, FileRole
from bot.toolchains.suites.conventions import InlineTests, SuiteConventions
from bot.toolchains.suites.settings import Keys, graft_settings
from bot.toolchains.unchecked import Table, as_list, as_table

_SUFFIXES = (".js", ".mjs", ".cjs", ".jsx", ".ts", ".mts", ".cts", ".tsx")
_TEST_PROGRAMS = ("jest", "vitest", "mocha", "ava", "tap", "tape", "jasmine")
_SETTING_KEYS = (*_TEST_PROGRAMS, "c8", "nyc", "config", "scriptShell", "nodeOptions")
_NPMRC_SETTING = re.compile(r"\s*(?:script.shell|node.options|ignore.scripts|if.present|workspaces?|bail|filter)\b")
_MANAGERS = ("npm", "pnpm", "yarn", "bun", "npm-run-all", "run-s", "run-p", "turbo", "lerna", "nx")
_SETUP_OPTIONS = (
    "-r",
    "--require",
    "--import",
    "--loader",
    "--file",
    "--config",
    "-c",
    "--test-reporter",
    "--env-file",
)
_SETUP_SETTING = re.compile(r"""\b(?:setupFiles\w*|globalSetup|require)["']?: *(\[[^\]]*|.*)""")
_COMPILED_FILES = re.compile(r'"(?:include|exclude|files)":\[[^\]]*')
_INLINE_MARK = "import.meta.vitest"
_INLINE_BLOCK = re.compile(r"^if \(import\.meta\.vitest\) \{\n(?:[ \t].*\n|\n)*+\}$", re.MULTILINE)
_SETTINGS_FILE = re.compile(r"package\.json|(?:jest|vitest|vite)\.config\.\w+|\.mocharc\.\w+")


def _restore_manifest(earlier: str, new: str, scripts: Collection[str]) -> str | None:
    return _restore_table(as_table(json.loads(earlier or "{}")), as_table(json.loads(new or "{}")), scripts)


def _restore_workspace(earlier: str, new: str, scripts: Collection[str]) -> str | None:
    try:
        if any(isinstance(event, yaml.AliasEvent) for text in (earlier, new) for event in yaml.parse(text)):
            raise ValueError("Aliases can make a small file huge.")
        # JSON is YAML too.
        return _restore_table(as_table(yaml.safe_load(earlier)), as_table(yaml.safe_load(new)), scripts)
    except (yaml.YAMLError, TypeError) as error:
        raise ValueError(str(error)) from error


def _restore_table(earlier: Table, new: Table, scripts: Collection[str]) -> str | None:
    def is_test_setting(keys: Keys) -> bool:
        if keys[0] == "scripts":
            return any(fnmatchcase(name, pattern) for name in keys[1:] for pattern in scripts)
        return keys[0] in _SETTING_KEYS

    grafted = dict(graft_settings(earlier, new, is_test_setting))
    # A member that leaves the workspace takes its tests along. A new one stays, since the code may need it.
    for key in ("workspaces", "packages"):
        members = as_list(earlier.get(key))
        new_members = as_list(new.get(key))
        kept = [member for member in new_members if member in members or not str(member).startswith("!")]
        if members:
            grafted[key] = kept + [member for member in members if member not in kept]
    return None if grafted == new else json.dumps(grafted, indent=2) + "\n"


def _restore_npmrc(earlier: str, new: str, _scripts: Collection[str]) -> str | None:
    settings = list(filter(_NPMRC_SETTING.match, earlier.splitlines()))
    if settings == list(filter(_NPMRC_SETTING.match, new.splitlines())):
        return None
    others = [line for line in new.splitlines() if not _NPMRC_SETTING.match(line)]
    return "\n".join([*others, *settings, ""])


def _follow_manager(call: Call, files: CommitFiles) -> Iterator[Step]:
    call = call.enter_folder(FOLDER_OPTIONS)
    operands = call.list_operands((*FOLDER_OPTIONS, "--filter", "-F"))
    names = ["test" if operand in ("t", "tst") else operand for operand in operands]
    manifests = [call.locate(MANIFEST)]
    if is_for_workspace(call):
        manifests = sorted(path for path in files.paths if posixpath.basename(path) == MANIFEST)
    reached = {step if isinstance(step, str) else step.folder for step in list_manager_reach(call, files)}
    for manifest in manifests:
        is_guess = bool(reached) and posixpath.dirname(manifest) not in reached
        for step in _follow_scripts(manifest, names, files):
            yield replace(step, is_guess=True) if is_guess and isinstance(step, Call) else step
    if name_program(call.words[0]) == "bun":
        # bun also starts a file.
        for script in [operand for operand in operands if operand != "run"][:1]:
            if call.locate(script) in files.paths:
                yield StartedFile(call.locate(script), call.folder)
    # `yarn jest` and `pnpm exec vitest` start a program, and no script.
    for position, word in enumerate(call.words):
        if word in (*_TEST_PROGRAMS, "node", "tsx", "tsc"):
            yield call.skip_words(position)


def _follow_scripts(manifest: str, names: Iterable[str], files: CommitFiles) -> Iterator[Step]:
    try:
        scripts = as_table(json.loads(files.read_text(manifest)), "scripts")
    except ValueError, RecursionError:
        return
    for pattern in (prefix + name for name in names for prefix in ("pre", "", "post")):
        yield ManifestScript(manifest, pattern)
        for name, script in scripts.items():
            if fnmatchcase(name, pattern):
                yield from split_calls(str(script), posixpath.dirname(manifest))


def _follow_concurrently(call: Call, _files: CommitFiles) -> Iterator[Step]:
    for script in call.list_operands():
        yield from split_calls(re.sub(r"^(p?npm|yarn|bun):", r"\1 run ", script), call.folder)


def _follow_node(call: Call, files: CommitFiles) -> Iterator[Step]:
    own_options = takewhile(lambda word: word.startswith("-"), call.words[1:])
    if "--test" in call.words:
        yield from _follow_test_program(call, files)
    elif "--run" in call.words:
        yield from _follow_manager(call, files)
    elif not {"--check", "-c", "--eval", "-e", "--print", "-p"} & set(own_options):
        yield from _use_setup_files(call, call.list_values(_SETUP_OPTIONS))
        for script in call.list_operands(_SETUP_OPTIONS)[:1]:
            yield StartedFile(call.locate(script), call.folder)
            yield StartedFile(call.locate(f"{script}.js"), call.folder)


def _follow_test_program(call: Call, files: CommitFiles) -> Iterator[Step]:
    yield from _use_setup_files(call, call.list_values(_SETUP_OPTIONS))
    for path in files.paths:
        folder, name = posixpath.split(path)
        if folder == call.folder and _SETTINGS_FILE.fullmatch(name):
            # In a manifest, `require` names the product's entry point.
            text = files.read_text(path).replace('"require"', "") if name == MANIFEST else files.read_text(path)
            values = " ".join(_SETUP_SETTING.findall(text)).replace("<rootDir>", ".")
            yield from _use_setup_files(call, re.findall(r"[\w./-]+", values))
    if "vitest" in call.words[0]:
        yield UsedFiles(call.locate("vite.config.*"), FileRole.CONFIGURATION)
    for operand in call.list_operands((*_SETUP_OPTIONS, "--collectCoverageFrom", "--findRelatedTests", "related")):
        if re.search(r"(?<![a-z])(?:test|check|spec)s?(?![a-z])", operand):
            path = call.locate(operand).replace("**/", "*")
            yield UsedFiles(path, FileRole.TEST)
            yield UsedFiles(f"{path}/*", FileRole.TEST)


def _use_setup_files(call: Call, names: Iterable[str]) -> Iterator[Step]:
    for name in names:
        for suffix in ("", ".js", ".ts"):
            yield UsedFiles(call.locate(name + suffix), FileRole.CONFIGURATION)


def _refine_role(path: str, role: FileRole, change: Change, calls: Collection[Call]) -> FileRole:
    programs = {name_program(call.words[0]) for call in calls if call.words}
    if role is FileRole.NEITHER and "tsc" in programs and _changes_compiled_files(path, change):
        return FileRole.UNTOLD
    if not path.endswith(_SUFFIXES):
        return role
    if role is FileRole.TEST and _is_product_module(path, change):
        role = FileRole.CODE
    is_added_test = role is FileRole.TEST and path not in change.before.paths
    # In Mocha, one new `it.only` turns off all other tests.
    if is_added_test and re.search(r"\.only\b|\bprocess\.exit|\.skip\(\)", change.after.read_text(path)):
        return FileRole.CONFIGURATION
    return role


def _runs_vitest(_files: CommitFiles, calls: Collection[Call]) -> bool:
    return any(name_program(call.words[0]) == "vitest" for call in calls if call.words)


def _has_inline_tests(path: str, change: Change) -> bool:
    commits = (change.before, change.after)
    return path.endswith(_SUFFIXES) and any(_INLINE_MARK in files.read_text(path) for files in commits)


def _restore_inline_tests(path: str, change: Change) -> str | None:
    earlier, new = change.before.read_text(path), change.after.read_text(path)
    old_blocks, new_blocks = _INLINE_BLOCK.findall(earlier), _INLINE_BLOCK.findall(new)
    if _INLINE_MARK not in earlier:
        return None
    if not new or any(_INLINE_MARK in _INLINE_BLOCK.sub("", text) for text in (earlier, new)):
        raise ValueError("The tests are in no block of their own.")
    if old_blocks == new_blocks:
        return None
    return _INLINE_BLOCK.sub("", new).rstrip() + "\n\n" + "\n\n".join(old_blocks) + "\n"


def _changes_compiled_files(path: str, change: Change) -> bool:
    """Return whether ``path`` gives TypeScript another choice of files, which may leave tests out."""
    if not fnmatchcase(posixpath.basename(path), "tsconfig*.json"):
        return False
    earlier, new = (
        _COMPILED_FILES.findall("".join(files.read_text(path).split())) for files in (change.before, change.after)
    )
    return earlier != new


def _is_product_module(path: str, change: Change) -> bool:
    """Return whether a module is only named like a test, as ``src/commands/test.js`` is."""
    folder, name = posixpath.split(path)
    if not folder or re.search("test|spec|check|e2e|cypress|__", folder.lower()):
        return False
    if re.search(r"\.(?:test|spec|cy)\.|util|helper|setup", name.lower()):
        return False
    files = change.before if path in change.before.paths else change.after
    return not re.search(r"\b(?:assert|expect|describe)\b|^[ \t]*(?:it|test)[.(]", files.read_text(path), re.MULTILINE)


NODE_SUITE = SuiteConventions(
    source_suffixes=(*_SUFFIXES, ".vue", ".svelte"),
    test_patterns=tuple(
        stem + suffix
        for stem in ("*.test", "*.spec", "*.cy", "*-test", "*_test", "test-*", "test", "testUtils", "testHelpers")
        for suffix in _SUFFIXES
    ),
    configuration_patterns=(
        *(f"{program}.config.*" for program in ("jest", "vitest", "ava", "playwright", "cypress")),
        *("jest.setup.*", "vitest.setup.*", "vitest.workspace.*", "setupTests.*", "karma.conf.*", "jasmine.json"),
        *(
            ".mocharc.*",
            "mocha.opts",
            ".taprc",
            ".c8rc*",
            ".nycrc*",
            "turbo.json",
            "__mocks__/*",
            "node_modules/.bin/*",
        ),
    ),
    mixed_files={
        MANIFEST: _restore_manifest,
        "pnpm-workspace.yaml": _restore_workspace,
        ".npmrc": _restore_npmrc,
        ".yarnrc": _restore_npmrc,
    },
    programs={
        **dict.fromkeys(_MANAGERS, _follow_manager),
        **dict.fromkeys(("node", "tsx", "ts-node", "zx"), _follow_node),
        **dict.fromkeys(_TEST_PROGRAMS, _follow_test_program),
        "concurrently": _follow_concurrently,
    },
    package_manifests=(MANIFEST,),
    tools=(*_MANAGERS, *_TEST_PROGRAMS, "node", "npx", "tsx", "tsc", "vite", "next", "eslint", "prettier", "biome"),
    reach={
        **dict.fromkeys(_MANAGERS, list_manager_reach),
        **dict.fromkeys(("node", "jest", "vitest"), list_collected_tests),
    },
    test_call_patterns=("jest", "vitest", "mocha", "(?:npm|pnpm|yarn) test", "--test"),
    low_coverage_patterns=(
        "coverage threshold for .* not met",  # Jest
        "Coverage for .* does not meet",  # c8, nyc, Vitest
        "coverage does not meet threshold",  # node --test
    ),
    readers=READERS,
    refine_role=_refine_role,
    inline_tests=InlineTests(_runs_vitest, _has_inline_tests, _restore_inline_tests),
    test_heading_pattern=(
        r"(?:await )?(?:it|test|specify)(?:\.(?:only|serial|concurrent))*"
        r"(?:\.(?:each|for)\((?s:.{0,5000}?)\))?"
        r"""\(\s*(?P<quote>["'`])(?P<name>(?:\\.|[^\\]){1,500}?)(?P=quote)"""
    ),
)
