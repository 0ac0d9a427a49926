"""What the rows of npm and pnpm read from files, write into them, and let pass as a move."""

import json
from pathlib import PurePath

import pytest

from bot.basics.vocabulary import PinKind
from bot.toolchains.node.specifiers import move_specifier
from bot.toolchains.package_changes import list_package_changes
from bot.toolchains.table import find_pins, get_toolchain
from bot.toolchains.toolchain import MOVE_FOLDER, Library, MoveRequest, MoveTarget, Pin, PinMove, ProjectFiles

OLD = "a" * 40
NEW = "b" * 40
PNPM = {"pnpm-lock.yaml": ""}


def build_files(texts):
    return ProjectFiles({path.partition("/")[0] for path in texts}, texts)


LIBRARY = Library(
    "Acme/lib",
    build_files(
        {
            "package.json": '{"name": "lib", "version": "1.1.0", "workspaces": ["packages/*"]}',
            "packages/core/package.json": '{"name": "core"}',
            "packages/docs/package.json": '{"name": "docs", "private": true}',
            "samples/package.json": '{"name": "sample"}',
        }
    ),
)


def depend_on(specifier, name="lib"):
    return {"package.json": json.dumps({"devDependencies": {name: specifier}})}


@pytest.mark.parametrize(
    ("texts", "expected"),
    [
        (depend_on("^1.0.0"), Pin("npm", "lib", PinKind.RELEASE, "1.0.0")),
        (depend_on("1.0.0"), Pin("npm", "lib", PinKind.RELEASE, "1.0.0")),
        (depend_on("github:acme/lib#v1", "maths"), Pin("npm", "maths", PinKind.COMMIT, ref="v1")),
        (depend_on(f"git+ssh://git@github.com:acme/lib.git#{OLD}"), Pin("npm", "lib", PinKind.COMMIT, OLD, OLD)),
        (depend_on("git+http://127.0.0.1:8000/acme/lib.git"), Pin("npm", "lib", PinKind.COMMIT, ref="HEAD")),
        (depend_on("^1.0.0") | {"pnpm-lock.yaml": ""}, Pin("pnpm", "lib", PinKind.RELEASE, "1.0.0")),
        (depend_on("^1.0.0") | {"yarn.lock": ""}, None),
        (depend_on("other/lib"), None),
        (depend_on("file:../lib"), None),
        (depend_on("../lib"), None),
        (depend_on("npm:other@1"), None),
        (depend_on("acme/lib", "--global"), None),
        (depend_on("workspace:*") | {"pnpm-lock.yaml": ""}, None),
        (depend_on("^3 || ~2.1", "core"), Pin("npm", "core", PinKind.RELEASE, "2.1.0", folder="packages/core")),
        (depend_on("acme/lib#v1&path:/js/") | PNPM, Pin("pnpm", "lib", PinKind.COMMIT, ref="v1", folder="js")),
        (depend_on("1", "docs"), None),
        (depend_on("1", "sample"), None),
    ],
)
def test_pin_is_found_only_for_the_library_and_with_a_safe_name(texts, expected):
    assert find_pins(build_files(texts), LIBRARY) == ([expected] if expected else [])


def test_development_dependency_is_not_passed_on():
    files = build_files({"js/package.json": '{"dependencies": {"core": "1"}, "devDependencies": {"lib": "1"}}'})
    assert [pin.package for pin in get_toolchain("npm").find_required_pins(files, "js", LIBRARY)] == ["core"]


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("^1.0.0", "^2.1.0"),
        ("~2.0.3", "~2.1.0"),
        ("2.0.0-beta.1", "2.1.0"),
        ("< 3 >= 1.0", "< 3 >= 2.1.0"),
        (">1.0.0 <=2.0.0", ">=2.1.0 <=2.0.0"),
        ("2.x", "^2.1.0"),
        ("2.0", "~2.1.0"),
        ("1.0 - 3.0", "2.1.0 - 3.0"),
        ("^1.0.0 || ^2.0.0 || ^3.0.0", "^2.1.0 || ^3.0.0"),
        ("*", "*"),
        ("latest", "latest"),
    ],
)
def test_lower_bound_of_a_node_range_is_raised(old, new):
    assert move_specifier(old, "2.1.0") == new


def prepare_moves(texts, target, tried_locks=None, **options):
    files = build_files(texts)
    targets = [MoveTarget(pin, LIBRARY, target, **options) for pin in find_pins(files, LIBRARY)]
    request = MoveRequest(PurePath("app"), files, (), targets, tried_locks or {})
    return get_toolchain(targets[0].pin.toolchain).prepare_moves(request)


@pytest.mark.parametrize("lock", [{}, PNPM])
@pytest.mark.parametrize(
    ("specifier", "target"), [(">=1 <2", "2.0.0"), (">=1 <1.1", ""), (">=1.1 <=1.1.0", ""), ("<2", "2.0.0")]
)
def test_upper_bound_below_a_release_or_a_local_build_is_a_conflict(lock, specifier, target):
    move = prepare_moves(depend_on(specifier) | lock, target)
    assert specifier in move.conflict
    assert (move.edits, move.commands) == ({}, ())


@pytest.mark.parametrize(("key", "lock"), [("overrides", {}), ("resolutions", PNPM)])
def test_overridden_package_is_refused_and_the_other_moves(key, lock):
    manifest = {"dependencies": {"lib": "1.0.0", "core": "1.0.0"}, key: {"lib": "1.0.0"}}
    move = prepare_moves({"package.json": json.dumps(manifest)} | lock, "1.1.0")
    assert list(move.refusals) == ["lib"]
    assert json.loads(move.edits["package.json"])["dependencies"] == {"lib": "1.0.0", "core": "1.1.0"}


def test_branch_without_a_lock_file_needs_no_move():
    assert prepare_moves(depend_on("acme/lib#main"), NEW, follows_branch=True) == PinMove()


def test_tried_lock_with_the_build_of_a_kept_pin_is_not_used():
    tried = json.dumps({"packages": {"node_modules/kept": {"resolved": f"file:{MOVE_FOLDER}/node/kept.tgz"}}})
    move = prepare_moves(write_npm("1.0.0"), "1.1.0", {"package-lock.json": tried})
    assert "kept.tgz" not in str(move.files)


def test_permission_to_build_moves_with_its_commit_but_to_no_other_repository():
    def write(commit, owner="acme"):
        key = f"lib@https://codeload.github.com/{owner}/lib/tar.gz/{commit}#path:/js"
        manifest = {"dependencies": {"lib": f"acme/lib#{commit}&path:/js"}, "pnpm": {"onlyBuiltDependencies": [key]}}
        return {"package.json": json.dumps(manifest), "pnpm-workspace.yaml": f"allowBuilds:\n  '{key}': true # ours\n"}

    def accepts(texts):
        return get_toolchain("pnpm").moves_only_pins(build_files(write(OLD)), build_files(texts), ["lib"])

    assert prepare_moves(write(OLD), NEW).edits == write(NEW)
    assert accepts(write(NEW))
    for path, text in write(NEW, "else").items():
        assert not accepts(write(NEW) | {path: text})


def test_grouped_catalog_and_permissions_move_but_keep_their_options():
    old = "catalog:\n  mode: strict\n  entries: {lib: ^1.0.0}\npermissions:\n  rules:\n    lib@1.0.0: {build: true}\n"
    new = old.replace("1.0.0", "1.1.0")

    def accepts(text):
        before, after = (build_files({"pnpm-workspace.yaml": each}) for each in (old, text))
        return get_toolchain("pnpm").moves_only_pins(before, after, ["lib"])

    assert prepare_moves(depend_on("catalog:") | {"pnpm-workspace.yaml": old}, "1.1.0").edits == {
        "pnpm-workspace.yaml": new
    }
    assert accepts(new)
    assert not accepts(new.replace("strict", "manual"))
    assert not accepts(new.replace("lib@1.1.0", "lib"))


def test_source_has_no_credentials():
    lock = write_npm("1.0.0")["package-lock.json"].replace("https://", "https://ada:word@")
    packages = get_toolchain("npm").list_packages("package-lock.json", lock)
    assert {package.source for package in packages} == {"registry https://registry.test"}


def write_npm(version, *needs):
    def describe(name, version):
        address = f"https://registry.test/{name}/-/{name}-{version}.tgz"
        return {"version": version, "resolved": address, "integrity": f"hash-{name}-{version}"}

    manifest = {"dependencies": {"lib": f"^{version}", "other": "^3.0.0"}}
    ranges = {"shared": "^4.0.0"} | dict.fromkeys(needs, "^5.0.0")
    packages = {
        "": manifest,
        "node_modules/lib": describe("lib", version) | {"dependencies": ranges},
        "node_modules/other": describe("other", "3.0.0"),
        "node_modules/shared": describe("shared", "4.0.0"),
        **{f"node_modules/{name}": describe(name, "5.0.0") for name in needs},
    }
    return {
        "package.json": json.dumps(manifest | {"scripts": {"test": "jest"}}),
        "package-lock.json": json.dumps({"lockfileVersion": 3, "packages": packages}),
    }


def write_pnpm(version, need):
    lock = f"""lockfileVersion: '9.0'
importers:
  .:
    dependencies:
      lib: {{specifier: ^{version}, version: {version}}}
      other: {{specifier: '*', version: 3.0.0}}
packages:
  lib@{version}: {{resolution: {{integrity: hash-lib-{version}}}}}
  other@3.0.0: {{resolution: {{integrity: hash-other}}}}
  {need}@5.0.0: {{resolution: {{integrity: hash-{need}}}}}
snapshots:
  lib@{version}: {{dependencies: {{{need}: 5.0.0}}}}
  other@3.0.0: {{}}
  {need}@5.0.0: {{}}
"""
    return {"pnpm-lock.yaml": lock, "pnpm-workspace.yaml": f"minimumReleaseAgeExclude: [lib@{version}]"}


MOVES = {
    "npm": (write_npm("1.0.0", "dropped"), write_npm("1.1.0", "added")),
    "pnpm": (write_pnpm("1.0.0", "dropped"), write_pnpm("1.1.0", "added")),
}
"""For each row, the files before and after a move to a version that drops one dependency and adds another."""


def is_accepted(row, after, packages=("lib",)):
    """Return whether ``after`` has only the move, and the changes of packages that its rehearsal has shown."""
    before, tried = map(build_files, MOVES[row])
    unseen = list_package_changes(before, build_files(after)) - list_package_changes(before, tried)
    is_as_tried = all(change.package in packages and not change.has_new_source for change in unseen)
    return is_as_tried and get_toolchain(row).moves_only_pins(before, build_files(after), packages)


@pytest.mark.parametrize("row", MOVES)
def test_guard_accepts_a_move_only_for_its_package_and_with_the_same_well_formed_files(row):
    after = MOVES[row][1]
    assert is_accepted(row, after)
    assert not is_accepted(row, after, ["other"])
    for path in after:
        assert not is_accepted(row, after | {path: "[" * 5000})
        assert not is_accepted(row, after | {f"new/{path}": after[path]})
        assert not is_accepted(row, {name: text for name, text in after.items() if name != path})


@pytest.mark.parametrize(
    ("row", "old", "new"),
    [
        *((row, "hash-other", "hash-changed") for row in MOVES),
        ("pnpm", "3.0.0", "3.1.0"),
        (
            "npm",
            '3.0.0", "resolved": "https://registry.test/other/-/other-3.0.0',
            '3.1.0", "resolved": "https://registry.test/other/-/other-3.1.0',
        ),
        (
            "npm",
            '4.0.0", "resolved": "https://registry.test/shared/-/shared-4.0.0',
            '4.1.0", "resolved": "https://registry.test/shared/-/shared-4.1.0',
        ),
        ("npm", "jest", "true"),
        ("npm", '"shared": "^4.0.0"', '"shared": "^4.0.0", "unlocked": "*"'),
        *(("npm", "^4.0.0", other) for other in ("else/shared", "npm:else@4", "https://elsewhere.test/a.tgz")),
        ("npm", "^1.1.0", "*"),
        ("npm", "^1.1.0", "file:../lib"),
        ("npm", "registry.test/lib/", "elsewhere.test/lib/"),
        ("npm", "registry.test/added/", "elsewhere.test/added/"),
        ("npm", "/lib/-/lib-1.1.0", "/lib/../else/-/else-1.1.0"),
        ("npm", "https://registry.test/added/-/added-5.0.0.tgz", f"git+https://github.com/else/added#{NEW}"),
        ("npm", '"node_modules/added"', '"../node_modules/added"'),
        ("npm", '"integrity": "hash-other-3.0.0"', '"integrity": "hash-other-3.0.0", "hasInstallScript": true'),
        ("npm", '"packages"', '"dependencies": {"other": {"version": "9.0.0"}}, "packages"'),
        ("pnpm", "integrity: hash-lib", "tarball: 'https://elsewhere.test/lib/-/lib-1.1.0.tgz', integrity: hash-lib"),
        ("pnpm", "integrity: hash-added", "type: directory, directory: ../added"),
        ("pnpm", "version: 1.1.0", "version: 'link:../lib'"),
        ("pnpm", "other@3.0.0: {}", "other@3.0.0: {dependencies: {added: 5.0.0}}"),
        ("pnpm", "importers:", "overrides: {other: 3.0.0}\nimporters:"),
        ("pnpm", "[lib@1.1.0]", "[lib]"),
        ("pnpm", "[lib@1.1.0]", "[lib@1.1.0, added@5.0.0]"),
        ("pnpm", "[lib@1.1.0]", "[lib@1.1.0]\ndangerouslyAllowAllBuilds: true"),
        ("npm", "lib-1.1.0.tgz", "lib-11.1.0.tgz"),
        ("npm", '"version": "1.1.0"', '"link": true'),
        (
            "npm",
            '"resolved": "https://registry.test/lib/-/lib',
            '"name": "else", "resolved": "https://registry.test/else/-/else',
        ),
        ("pnpm", "{added: 5.0.0}", "{added: other@3.0.0}"),
        ("pnpm", "{added: 5.0.0}", "{added: 'link:../added'}"),
    ],
)
def test_guard_refuses_a_move_with_one_more_change(row, old, new):
    spoiled = {path: text.replace(old, new) for path, text in MOVES[row][1].items()}
    assert spoiled != MOVES[row][1]
    assert not is_accepted(row, spoiled)


def test_exemption_of_another_young_release_is_shown_as_an_ordinary_package():
    before, after = (
        build_files({"pnpm-workspace.yaml": text}) for text in ("{}", "minimumReleaseAgeExclude: [a@1.0.0 || 2.0.0]")
    )

    changes = {(row.package, row.version, row.has_new_source) for row in list_package_changes(before, after)}

    assert changes == {("a", "1.0.0", False), ("a", "2.0.0", False)}
    assert get_toolchain("pnpm").moves_only_pins(before, after, ["lib"])


@pytest.mark.parametrize(("wanted", "pin_count"), [("^1.0.0", 1), ("^2.1.0", 1), ("^10.0.0", 0)])
def test_private_application_does_not_stand_in_for_a_package_of_its_name(wanted, pin_count):
    files = build_files({"package.json": '{"name": "lib", "version": "2.0.0", "private": true}'})
    assert len(find_pins(build_files(depend_on(wanted)), Library("acme/lib", files))) == pin_count
