"""Rehearsals of npm's and pnpm's pins, and the real moves that follow them, with the real tools."""

import json
import shutil
from copy import replace

import pytest

from bot.runner.libraries.addresses import GitHost
from bot.toolchains.package_changes import list_package_changes
from bot.toolchains.table import find_pins, get_toolchain
from bot.toolchains.toolchain import LINKS_FOLDER, locate_build
from tests.toolchains.kits.npm import HALF, NpmKit, format_manifest
from tests.toolchains.kits.pnpm import PnpmKit
from tests.toolchains.kits.static_server import pack_files
from tests.toolchains.node_harness import USES_HALF, open_bench, publish, seed_app
from tests.toolchains.rows_harness import HOST

pytestmark = pytest.mark.long

REEXPORT = "module.exports = require('lib');\n"
USES_BOTH = USES_HALF.format("lib") + USES_HALF.format("middle")
NEEDS_ADDED = {"dependencies": {"added": "^1.0.0"}}


@pytest.fixture(params=[NpmKit, PnpmKit])
def bench(request, tmp_path):
    with open_bench(request.param, tmp_path) as bench:
        # By default, pnpm refuses git for a dependency's dependency.
        bench.kit.environment["pnpm_config_block_exotic_subdeps"] = "false"
        publish(bench, "added", "1.0.0")
        yield bench


def address(name, ref):
    return f"git+https://{HOST}/acme/{name}.git#{ref}"


def commit_package(bench, name, code, version="1.0.0", **fields):
    return bench.commit(name, {"package.json": format_manifest(name, version, **fields), "index.js": code})


def drop_commit(bench, name):
    for command in ("reset --hard HEAD~", "reflog expire --expire=now --all", "gc --prune=now"):
        bench.kit.run(bench.locate(name), "git", *command.split())


def write_builds(bench, tree, targets):
    for target in targets:
        if not target.target:
            folder = bench.locate(target.sibling_name) / target.pin.folder
            files = {name: (folder / name).read_text() for name in ("package.json", "index.js")}
            archive = tree / locate_build(target.pin.package) / "build.tgz"
            archive.parent.mkdir(parents=True)
            archive.write_bytes(pack_files("package", files))


def run_rehearsal(bench, targets):
    """Move the pins, and test the result in another folder. Nothing of that stays, not even in a cache."""
    tree = bench.check_out()
    write_builds(bench, tree, targets)
    bench.run_moves(tree, targets, {})
    tree = tree.rename(tree.with_name("tested"))
    clear_caches(bench)
    for command in (*bench.kit.setup, *bench.kit.test):
        bench.kit.run(tree, *command)
    clear_caches(bench)
    return bench.read_files(tree)


def clear_caches(bench):
    for name in ("cache", "data"):
        shutil.rmtree(bench.kit.folder / name, ignore_errors=True)


def move_as_tried(bench, targets, tried):
    """Make the real move after another release. Return the other packages that it changes, as the rehearsal did."""
    publish(bench, "added", "1.5.0")
    original = bench.read_files(bench.locate("app"))
    packages = [target.pin.package for target in targets]

    before, after = bench.move_together(targets, tried)

    assert get_toolchain(targets[0].pin.toolchain).moves_only_pins(before, after, packages)
    assert LINKS_FOLDER not in str(after.texts)
    changes = list_package_changes(before, after)
    others = {change for change in changes if change.package not in packages}
    assert others == {change for change in list_package_changes(original, tried) if change.package not in packages}
    assert not any(change.has_new_source for change in changes - others)
    assert {change.version for change in changes - others if not change.is_removed} <= {row.target for row in targets}
    tree = bench.check_out()
    for command in (*bench.kit.setup, *bench.kit.test):
        bench.kit.run(tree, *command)
    return {f"{change.package}@{change.version}" for change in others}


@pytest.mark.parametrize("is_diamond", [False, True], ids=["chain", "diamond"])
@pytest.mark.parametrize("follows_branch", [False, True], ids=["commit", "branch"])
def test_git_pins_move_together_and_keep_the_tried_versions(bench, is_diamond, follows_branch):
    def require(name, commit):
        return {name: address(name, "main" if follows_branch else commit)}

    def change_libraries(note):
        lib = commit_package(bench, "lib", f"{HALF}// {note}", **NEEDS_ADDED)
        middle = commit_package(bench, "middle", f"{REEXPORT}// {note}", dependencies=require("lib", lib))
        options = {"follows_branch": follows_branch}
        return bench.list_targets(lib, **options) + bench.list_targets(middle, "middle", **options)

    old_lib = require("lib", bench.first_commit)
    dependencies = require("middle", commit_package(bench, "middle", REEXPORT, dependencies=old_lib))
    commit_package(bench, "other", "")
    dependencies |= {"other": address("other", "main")} | (old_lib if is_diamond else {})
    seed_app(bench, USES_BOTH if is_diamond else USES_HALF.format("middle"), dependencies=dependencies)
    commit_package(bench, "other", "// later")
    tried = run_rehearsal(bench, change_libraries("tried"))
    drop_commit(bench, "lib")
    drop_commit(bench, "middle")

    assert move_as_tried(bench, change_libraries("merged"), tried) == {"added@1.0.0"}
    assert (bench.find_pin("middle").ref == "main") is follows_branch


def test_indirect_pin_follows_its_branch_although_its_requirer_stays(bench):
    publish(bench, "middle", "1.0.0", REEXPORT, dependencies={"lib": address("lib", "main")})
    seed_app(bench, USES_HALF.format("middle"), dependencies={"middle": "^1.0.0"})
    targets = bench.list_targets(commit_package(bench, "lib", HALF), follows_branch=True)

    assert move_as_tried(bench, targets, run_rehearsal(bench, targets)) == set()


@pytest.mark.parametrize(
    ("version", "specifier", "section"),
    [
        ("1.1.0", "1.0.0", "dependencies"),
        ("1.0.0", "^1.0.0", "peerDependencies"),
        ("0.0.0-development", "latest", "dependencies"),
        ("1.1.0", None, "dependencies"),
    ],
)
def test_local_build_reaches_each_dependent_and_the_release_takes_its_place(bench, version, specifier, section):
    publish(bench, "middle", "1.0.0", REEXPORT, **{section: {"lib": "^1.0.0"}})
    dependencies = {"middle": "^1.0.0"} | ({"lib": specifier} if specifier else {})
    seed_app(bench, USES_BOTH if specifier else USES_HALF.format("middle"), dependencies=dependencies)
    publish(bench, "middle", "1.5.0")
    commit_package(bench, "lib", HALF, version, **NEEDS_ADDED)
    tried = run_rehearsal(bench, bench.list_targets(""))
    publish(bench, "lib", "1.1.0", HALF, **NEEDS_ADDED)

    assert move_as_tried(bench, bench.list_targets("1.1.0"), tried) == {"added@1.0.0"}


@pytest.mark.parametrize(
    ("bench", "option"),
    [
        *((NpmKit, f"--lockfile-version={number}") for number in (1, 2, 3)),
        (NpmKit, "--omit-lockfile-registry-resolved"),
        (PnpmKit, "--ignore-scripts"),
    ],
    indirect=["bench"],
)
def test_chain_of_local_builds_crosses_a_major_version_and_keeps_a_nested_package(bench, option):
    publish(bench, "added", "0.1.0")
    publish(bench, "middle", "1.0.0", REEXPORT, dependencies={"lib": "^1.0.0", "added": "^1.0.0"})
    seed_app(bench, USES_HALF.format("middle"), options=[option], dependencies={"middle": "^1.0.0", "added": "0.1.0"})
    publish(bench, "added", "1.2.0")
    commit_package(bench, "lib", HALF, "2.0.0")
    commit_package(bench, "middle", REEXPORT, "1.1.0", dependencies={"lib": "^2.0.0", "added": "^1.0.0"})
    tried = run_rehearsal(bench, bench.list_targets("") + bench.list_targets("", "middle"))
    bench.kit.release(bench.locate("lib"))
    bench.kit.release(bench.locate("middle"))

    assert move_as_tried(bench, bench.list_targets("2.0.0") + bench.list_targets("1.1.0", "middle"), tried) == set()


def test_branch_and_version_move_together_and_another_branch_stays(bench):
    commit_package(bench, "middle", REEXPORT, dependencies={"lib": "^1.0.0"})
    commit_package(bench, "other", "")
    seed_app(
        bench,
        USES_BOTH,
        dependencies={"lib": "^1.0.0", **{name: address(name, "main") for name in ("middle", "other")}},
    )
    commit_package(bench, "other", "// later")
    commit_package(bench, "lib", HALF, "1.1.0", **NEEDS_ADDED)

    def change_middle(note):
        commit = commit_package(bench, "middle", f"{REEXPORT}// {note}", dependencies={"lib": "^1.1.0"})
        return bench.list_targets(commit, "middle", follows_branch=True)

    tried = run_rehearsal(bench, change_middle("tried") + bench.list_targets(""))
    drop_commit(bench, "middle")
    bench.kit.release(bench.locate("lib"))

    assert move_as_tried(bench, change_middle("merged") + bench.list_targets("1.1.0"), tried) == {"added@1.0.0"}


def test_local_build_of_an_indirect_package_is_installed_without_a_lock_file(bench):
    is_pnpm = isinstance(bench.kit, PnpmKit)
    bench.kit.write_lock = ("pnpm", "install", "--no-lockfile") if is_pnpm else ("npm", "install", "--no-package-lock")
    bench.kit.setup = (bench.kit.write_lock,)
    commit = commit_package(bench, "middle", REEXPORT, dependencies={"lib": "^1.0.0"})
    files = {"pnpm-workspace.yaml": "packages: []\n"} if is_pnpm else {}
    seed_app(bench, USES_HALF.format("middle"), files, dependencies={"middle": address("middle", commit)})
    commit_package(bench, "lib", HALF)
    [middle] = bench.list_targets(commit, "middle")
    library = bench.read_library("lib")
    [pin] = get_toolchain(middle.pin.toolchain).find_required_pins(middle.library.files, "", library)
    build = replace(middle, pin=replace(pin, is_indirect=True), library=library, target="", sibling_name="lib")

    run_rehearsal(bench, [middle, build])


@pytest.mark.parametrize("is_own_peer", [False, True])
def test_local_build_fails_if_a_peer_does_not_fit(bench, is_own_peer):
    publish(bench, "plugin", "2.0.0")
    publish(bench, "plugin", "1.0.0", peerDependencies={} if is_own_peer else {"lib": "^1.0.0"})
    files = {"pnpm-workspace.yaml": "strictPeerDependencies: true\n"} if isinstance(bench.kit, PnpmKit) else {}
    seed_app(bench, "", files, dependencies={"lib": "^1.0.0", "plugin": "^1.0.0"})
    commit_package(bench, "lib", HALF, "2.0.0", peerDependencies={"plugin": "^2.0.0"} if is_own_peer else {})

    with pytest.raises(AssertionError, match=r"ERESOLVE|PEER_DEP_ISSUES"):
        run_rehearsal(bench, bench.list_targets(""))


def test_local_build_fails_if_no_dependent_accepts_its_version(bench):
    publish(bench, "middle", "1.0.0", dependencies={"lib": "^1.0.0"})
    seed_app(bench, "", dependencies={"middle": "^1.0.0"})
    commit_package(bench, "lib", HALF, "2.0.0")

    with pytest.raises(AssertionError, match="no package that needs it accepts 2"):
        run_rehearsal(bench, bench.list_targets(""))


def test_local_build_of_a_member_reaches_a_member_and_runs_its_install_script(bench):
    is_pnpm = isinstance(bench.kit, PnpmKit)
    publish(bench, "@acme/core", "1.0.0")
    settings = "packages: [ui]\ncatalog:\n  '@acme/core': ^1.0.0\noverrides:\n  added: 1.0.0\n"
    files = {
        "pnpm-workspace.yaml": f"{settings}cleanupUnusedCatalogs: true\nallowBuilds:\n  '@acme/core': true\n",
        "ui/package.json": format_manifest("ui", dependencies={"@acme/core": "catalog:" if is_pnpm else "^1.0.0"}),
        "ui/index.js": USES_HALF.format("@acme/core/built.js"),
    }
    seed_app(bench, "require('./ui');", files, workspaces=["ui"])
    member = {
        "core/package.json": format_manifest("@acme/core", "1.1.0", scripts={"install": "node index.js"}),
        "core/index.js": f"require('fs').writeFileSync('built.js', {json.dumps(HALF)});",
    }
    bench.commit("lib", {"package.json": format_manifest("root", workspaces=["core"]), **member})
    tried = run_rehearsal(bench, bench.list_targets(""))
    bench.kit.release(bench.locate("lib") / "core")
    publish(bench, "@acme/core", "1.2.0")

    assert move_as_tried(bench, bench.list_targets("1.1.0"), tried) == set()


def commit_built_library(bench, folder, code):
    manifest = format_manifest("lib", main="built.js", scripts={"prepare": "node build.js"})
    build = f"require('fs').writeFileSync('built.js', {json.dumps(code)});"
    return bench.commit("lib", {f"{folder}/package.json": manifest, f"{folder}/build.js": build})


@pytest.mark.parametrize(("bench", "folder"), [(NpmKit, "."), (PnpmKit, "."), (PnpmKit, "core")], indirect=["bench"])
def test_library_from_git_is_still_built_after_its_move(bench, folder):
    old = address("lib", commit_built_library(bench, folder, "")) + ("" if folder == "." else f"&path:/{folder}")
    files = {"pnpm-workspace.yaml": f"allowBuilds:\n  lib@{old}: true\n"}
    seed_app(bench, USES_HALF.format("lib"), files, dependencies={"lib": old})
    targets = bench.list_targets(commit_built_library(bench, folder, HALF))

    assert move_as_tried(bench, targets, run_rehearsal(bench, targets)) == set()


@pytest.mark.parametrize("bench", [PnpmKit], indirect=True)
def test_pnpm_fetches_a_commit_that_github_lacks_with_git(bench):
    old = commit_built_library(bench, ".", "")
    seed_app(bench, USES_HALF.format("lib"))
    files = {
        "package.json": format_manifest("app", dependencies={"lib": f"github:acme/lib#{old}"}),
        "pnpm-workspace.yaml": f"allowBuilds:\n  lib@https://codeload.github.com/acme/lib/tar.gz/{old}: true\n",
    }
    bench.commit("app", files)
    served = {"acme/lib": bench.locate("lib").with_suffix("").as_uri()}
    for key, value in GitHost("https", "github.com").build_redirections(served, served, has_ssh=False):
        bench.kit.environment["GIT_CONFIG_PARAMETERS"] += f" '{key}={value}'"
    # Any request for GitHub would end at the test's own server.
    proxies = ("https_proxy", "HTTPS_PROXY", "npm_config_https_proxy", "pnpm_config_https_proxy")
    bench.kit.environment |= dict.fromkeys(proxies, bench.kit.registry.url) | {"NO_PROXY": "127.0.0.1"}
    commit = commit_built_library(bench, ".", HALF)

    tried = run_rehearsal(bench, bench.list_targets(commit, is_published=False))

    [package] = get_toolchain("pnpm").list_packages("pnpm-lock.yaml", tried.texts["pnpm-lock.yaml"])
    assert (package.version, package.source) == (commit, "git github.com/acme/lib")


@pytest.mark.parametrize("bench", [PnpmKit], indirect=True)
@pytest.mark.parametrize("settings", ["", "packages: []", "minimumReleaseAgeExclude:\n  # ours\n  - a\npackages: []\n"])
def test_library_brings_a_release_of_the_last_day(bench, settings):
    files = {"pnpm-workspace.yaml": settings} if settings else {}
    seed_app(bench, USES_HALF.format("lib"), files, dependencies={"lib": address("lib", bench.first_commit)})
    publish(bench, "young", "1.0.0")
    targets = bench.list_targets(commit_package(bench, "lib", HALF, dependencies={"young": "^1.0.0"}))

    assert move_as_tried(bench, targets, run_rehearsal(bench, targets)) == {"young@1.0.0"}


@pytest.mark.parametrize("version", ["1.0.0", "1.1.0"])
@pytest.mark.parametrize("has_lock", [True, False])
def test_library_from_git_is_built_against_the_local_build_of_its_own_library(bench, has_lock, version):
    bench.kit.environment["CI"] = "true"
    middle = bench.locate("middle")
    commit_package(bench, "middle", REEXPORT, dependencies={"lib": "^1.0.0"}, scripts={"prepare": "node build.js"})
    if has_lock:
        bench.kit.run(middle, *bench.kit.write_lock, "--ignore-scripts")
    old = address("middle", bench.commit("middle", {"build.js": "", ".gitignore": "*.tgz\n"}))
    files = {"pnpm-workspace.yaml": f"allowBuilds:\n  middle@{old}: true\n"}
    seed_app(bench, USES_HALF.format("middle"), files, dependencies={"middle": old})
    commit_package(bench, "lib", HALF, version)
    bench.commit("middle", {"build.js": USES_HALF.format("lib")})
    [build] = bench.list_targets("")
    [pin] = find_pins(bench.read_files(middle), build.library)
    write_builds(bench, middle, [build])

    bench.run_moves(middle, [replace(build, pin=pin)], {}, commits_builds=True)

    tried = run_rehearsal(bench, [build, *bench.list_targets(bench.commit("middle", {}), "middle")])
    assert "ecos-builds" not in str(tried.texts)
