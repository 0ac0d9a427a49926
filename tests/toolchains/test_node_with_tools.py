"""The harder links and moves of Node's package managers, with the real tools."""

import json
import shutil

import pytest

from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.npm import APP_TEST, DOUBLE, HALF, NodeRegistry, NpmKit, format_manifest
from tests.toolchains.kits.pnpm import PnpmKit
from tests.toolchains.kits.static_server import pack_files
from tests.toolchains.node_harness import USES_HALF, expect_version, open_bench, publish, seed_app
from tests.toolchains.rows_harness import HOST


@pytest.fixture(params=[NpmKit, PnpmKit])
def bench(request, tmp_path):
    with open_bench(request.param, tmp_path) as bench:
        yield bench


@pytest.mark.long
def test_link_builds_a_library_of_a_lower_version_with_new_dependencies_and_sees_its_next_commit(bench):
    publish(bench, "other", "1.0.0")
    test = USES_HALF.format("lib") + expect_version("other", "1.0.0")
    seed_app(bench, test, dependencies={"lib": "^1.0.0", "other": "^1.0.0"})
    publish(bench, "other", "1.5.0")
    publish(bench, "divide", "1.0.0", "module.exports = (a, b) => a / b;\n")
    publish(bench, "compiler", "1.0.0", "require('fs').copyFileSync('source.txt', 'built.js');\n")
    manifest = format_manifest(
        "lib",
        "0.9.0",
        main="built.js",
        files=["built.js"],
        scripts={"build": "node build.js"},
        dependencies={"divide": "^1.0.0"},
        devDependencies={"compiler": "^1.0.0"},
    )
    write_files(bench.locate("lib"), {"package.json": manifest})
    bench.kit.run(bench.locate("lib"), *bench.kit.write_lock)
    source = "exports.half = (number) => require('divide')(number, 2);\n"
    bench.commit("lib", {"package.json": manifest, "build.js": "require('compiler');", "source.txt": source})

    tree = bench.test_with_link("lib")

    assert not (tree.parent / "lib" / "built.js").exists()
    bench.commit("lib", {"source.txt": f"{source}exports.version = 'next';\n"})
    shutil.rmtree(tree / "node_modules")
    bench.test_with_link("lib", tree=tree)
    bench.kit.run(tree, "node", "--eval", expect_version("lib", "next"))


@pytest.mark.long
def test_link_reaches_a_transitive_dependency_but_leaves_another_major_version_alone(bench):
    publish(bench, "lib", "0.1.0")
    reexport = "module.exports = require('lib');\n"
    publish(bench, "middle", "1.0.0", reexport, dependencies={"lib": "^1.0.0"})
    publish(bench, "old", "1.0.0", reexport, dependencies={"lib": "^0.1.0"})
    test = USES_HALF.format("middle") + expect_version("old", "0.1.0")
    seed_app(bench, test, dependencies={"middle": "^1.0.0", "old": "^1.0.0"})
    bench.commit("lib", bench.kit.build_library_files("2.0.0", HALF))

    bench.test_with_link("lib")


@pytest.mark.long
def test_script_of_the_app_that_builds_at_its_installation_gets_the_stand_in(bench):
    build = USES_HALF.format("lib") + "require('fs').writeFileSync('built.js', '');\n"
    files = {"build.js": build, ".gitignore": "node_modules\nbuilt.js\n"}
    scripts = {"prepare": "node build.js", "test": "node test.js"}
    options = ("--ignore-scripts",)
    dependencies = {"lib": "^1.0.0"}
    seed_app(bench, "require('./built.js');", files, options, scripts=scripts, dependencies=dependencies)
    bench.commit("lib", bench.kit.library_change)

    bench.test_with_link("lib")


@pytest.mark.long
def test_script_of_a_member_gets_the_stand_in_and_other_dependencies_are_still_built(bench):
    build = "require('fs').writeFileSync('built.js', '');\n"
    tool = format_manifest("tool", main="built.js", scripts={"prepare": "node build.js"})
    commit = bench.commit("tool", {"package.json": tool, "build.js": build})
    address = f"git+https://{HOST}/acme/tool.git#{commit}"
    publish(bench, "native", "1.0.0", build, scripts={"postinstall": "node index.js"})
    member = format_manifest(
        "ui", scripts={"prepare": "node build.js"}, dependencies={"lib": "1.0.0", "tool": address, "native": "^1.0.0"}
    )
    allowed = {"native": True, f"tool@{address}": True}
    files = {
        "pnpm-workspace.yaml": json.dumps({"packages": ["packages/*"], "allowBuilds": allowed}),
        "packages/ui/package.json": member,
        "packages/ui/build.js": build,
        ".gitignore": "node_modules\nbuilt.js\n",
    }
    seed_app(bench, "require('./packages/ui/built.js');", files, workspaces=["packages/*"])
    publish(bench, "native", "1.5.0")
    needs = USES_HALF.format("lib") + "require('tool'); require('native/built.js');\n"
    bench.commit("app", {"packages/ui/build.js": needs + build})
    bench.commit("lib", bench.kit.library_change)

    bench.test_with_link("lib")


@pytest.mark.long
def test_link_runs_no_install_script_if_the_setup_runs_none(bench):
    scripts = {"postinstall": "exit 1", "test": "node test.js"}
    options = ("--ignore-scripts",)
    seed_app(bench, USES_HALF.format("lib"), {}, options, scripts=scripts, dependencies={"lib": "1"})
    bench.commit("lib", {"package.json": format_manifest("lib", scripts=scripts), "index.js": HALF})
    bench.kit.setup = ((*bench.kit.setup[0], *options),)

    bench.test_with_link("lib")


@pytest.mark.long
def test_move_accepts_the_conflict_of_peers_that_the_setup_accepts(bench):
    is_pnpm = isinstance(bench.kit, PnpmKit)
    option = "--config.strict-peer-dependencies=false" if is_pnpm else "--legacy-peer-deps"
    publish(bench, "host", "1.0.0")
    publish(bench, "host", "2.0.0")
    publish(bench, "plugin", "1.0.0", peerDependencies={"host": "^1.0.0"})
    dependencies = {"lib": "^1.0.0", "host": "^2.0.0", "plugin": "^1.0.0"}
    files = {"pnpm-workspace.yaml": "strictPeerDependencies: true\n"} if is_pnpm else {}
    seed_app(bench, USES_HALF.format("lib"), files, [option], dependencies=dependencies)
    bench.kit.setup = ((*bench.kit.setup[0], option),)
    publish(bench, "lib", "1.1.0", HALF)

    bench.move_and_test("1.1.0")


@pytest.mark.long
@pytest.mark.parametrize("bench", [NpmKit], indirect=True)
def test_npm_refuses_an_override_with_a_version_and_its_advice_works(bench):
    dependencies = {"lib": "^1.0.0"}
    seed_app(bench, USES_HALF.format("lib"), dependencies=dependencies, overrides=dependencies)
    bench.commit("lib", bench.kit.library_change)
    publish(bench, "lib", "1.1.0", HALF)

    with pytest.raises(AssertionError, match=r'write "\$lib"'):
        bench.test_with_link("lib")
    with pytest.raises(AssertionError, match=r'write "\$lib"'):
        bench.move("1.1.0")

    manifest = format_manifest("app", dependencies=dependencies, overrides={"lib": "$lib"})
    bench.commit("app", {"package.json": manifest})
    bench.test_with_link("lib")
    bench.move_and_test("1.1.0")


@pytest.mark.long
@pytest.mark.parametrize("bench", [PnpmKit], indirect=True)
def test_pnpm_refuses_an_override_that_would_hide_the_stand_in(bench):
    files = {"pnpm-workspace.yaml": "overrides:\n  lib: ^1.0.0\n"}
    seed_app(bench, USES_HALF.format("lib"), files, dependencies={"lib": "^1.0.0"})
    bench.commit("lib", bench.kit.library_change)

    with pytest.raises(AssertionError, match="Remove the override"):
        bench.test_with_link("lib")
    with pytest.raises(AssertionError, match="Remove the override"):
        bench.move("1.1.0")


@pytest.mark.long
def test_link_builds_one_stand_in_with_another(bench):
    dependencies = {"lib": "^1.0.0"}
    publish(bench, "@acme/middle", "1.0.0", dependencies=dependencies)
    test = USES_HALF.format("@acme/middle")
    seed_app(bench, test, dependencies={"@acme/middle": "^1.0.0"})
    bench.commit("lib", bench.kit.build_library_files("2.0.0", HALF))
    manifest = format_manifest("@acme/middle", dependencies=dependencies, scripts={"prepare": "node check.js"})
    files = {
        "package.json": manifest,
        "check.js": USES_HALF.format("lib"),
        "index.js": "module.exports = require('lib');",
    }
    bench.commit("middle", files)

    bench.test_with_link("middle", "lib")


@pytest.mark.long
def test_move_locks_the_target_and_what_it_needs_and_keeps_the_rest(bench):
    for name in ("other", "shared", "dropped", "steady"):
        publish(bench, name, "1.0.0")
    needs = {"shared": "^1.0.0", "steady": "^1.0.0"}
    publish(bench, "lib", "1.0.1", DOUBLE, dependencies=needs | {"dropped": "^1.0.0"})
    test = USES_HALF.format("lib") + expect_version("other", "1.0.0") + expect_version("steady", "1.0.0")
    dependencies = {"other": "^1.0.0", "lib": ">=1.0 <2", **needs}
    manifest = format_manifest("app", dependencies=dependencies).replace("  ", "\t").replace("\n", "\r\n")
    seed_app(bench, test, {"package.json": manifest})
    for name in ("other", "shared", "added", "steady"):
        publish(bench, name, "1.5.0")
    publish(bench, "lib", "1.1.0", HALF, dependencies=needs | {"shared": "^1.5.0", "added": "^1.0.0"})
    publish(bench, "lib", "1.2.0")

    before, after = bench.move_and_test("1.1.0")

    assert after.texts["package.json"] == before.texts["package.json"].replace(">=1.0 ", ">=1.1.0 ")


@pytest.mark.long
def test_move_beyond_an_upper_bound_fails(bench):
    seed_app(bench, APP_TEST, dependencies={"lib": ">=1.0.0 <1.1.0"})
    publish(bench, "lib", "1.1.0")

    with pytest.raises(AssertionError, match="failed"):
        bench.move("1.1.0")


@pytest.mark.long
def test_move_of_a_transitive_dependency_changes_only_the_lock_file(bench):
    publish(bench, "middle", "1.0.0", "module.exports = require('lib');", dependencies={"lib": "^1.0.0"})
    seed_app(bench, USES_HALF.format("middle"), dependencies={"middle": "^1.0.0"})
    publish(bench, "lib", "1.1.0", HALF)
    publish(bench, "lib", "1.2.0")
    publish(bench, "lib", "2.0.0")

    with pytest.raises(AssertionError, match="failed"):
        bench.move("2.0.0")
    _, after = bench.move_and_test("1.1.0")

    assert "package.json" not in after.texts


@pytest.mark.long
def test_members_of_a_workspace_get_the_link_and_the_move(bench):
    files = {"pnpm-workspace.yaml": "packages:\n  - packages/*\n"}
    for name, specifier in (("a", "^1.0.0"), ("b", "1.0.0")):
        files[f"packages/{name}/package.json"] = format_manifest(name, dependencies={"lib": specifier})
        files[f"packages/{name}/index.js"] = USES_HALF.format("lib")
    seed_app(bench, "require('./packages/a'); require('./packages/b');", files, workspaces=["packages/*"])
    bench.commit("lib", bench.kit.library_change)

    bench.test_with_link("lib")

    publish(bench, "lib", "1.1.0", HALF)
    publish(bench, "lib", "1.2.0")
    _, after = bench.move_and_test("1.1.0")
    assert json.loads(after.texts["packages/b/package.json"])["dependencies"] == {"lib": "1.1.0"}


@pytest.mark.long
def test_git_pin_on_a_branch_under_another_name_moves_without_running_scripts(bench):
    seed_app(bench, USES_HALF.format("maths"), dependencies={"maths": f"git+https://{HOST}/acme/lib.git#main"})
    assert bench.find_pin().current == bench.first_commit
    bench.commit("lib", {"index.js": HALF})
    bench.test_with_link("lib")
    publish(bench, "added", "1.0.0")
    manifest = format_manifest("lib", scripts={"prepare": "exit 1"}, dependencies={"added": "^1.0.0"})
    commit = bench.commit("lib", {"package.json": manifest})

    bench.kit.setup = ()
    bench.kit.test = ()
    bench.move_and_test(commit)


@pytest.mark.long
@pytest.mark.parametrize("bench", [NpmKit], indirect=True)
@pytest.mark.parametrize(
    "option", ["--lockfile-version=1", "--lockfile-version=2", "--omit-lockfile-registry-resolved", "--no-package-lock"]
)
def test_npm_links_and_moves_with_each_format_of_the_lock_file_or_none(bench, option):
    if option == "--no-package-lock":
        bench.kit.write_lock = ("npm", "install")
        bench.kit.setup = (("npm", "install", option),)
    seed_app(bench, USES_HALF.format("lib"), options=[option], dependencies={"lib": "^1.0.0"})
    bench.commit("lib", bench.kit.library_change)
    bench.test_with_link("lib")
    publish(bench, "added", "1.0.0")
    publish(bench, "lib", "1.1.0", HALF, dependencies={"added": "^1.0.0"})

    before, after = bench.move_and_test("1.1.0")

    assert ("resolved" in str(after.texts)) == ("resolved" in str(before.texts))


@pytest.mark.long
@pytest.mark.parametrize("bench", [PnpmKit], indirect=True)
def test_pnpm_links_and_moves_a_pin_in_a_catalog(bench):
    settings = "# Déjà vu\npackages: []\ncatalog:\n  lib: '>=1.0.0' # ours\n"
    seed_app(bench, USES_HALF.format("lib"), {"pnpm-workspace.yaml": settings}, dependencies={"lib": "catalog:"})
    bench.commit("lib", bench.kit.library_change)
    bench.test_with_link("lib")
    publish(bench, "lib", "1.1.0", HALF)
    publish(bench, "lib", "1.2.0")

    _, after = bench.move_and_test("1.1.0")

    assert after.texts["pnpm-workspace.yaml"].startswith(settings.replace("1.0.0", "1.1.0"))


@pytest.mark.long
@pytest.mark.parametrize("bench", [PnpmKit], indirect=True)
def test_pnpm_on_another_machine_installs_a_pin_that_moved_to_a_release_of_today(bench):
    seed_app(bench, USES_HALF.format("lib"), devDependencies={"lib": "^1.0.0"})
    publish(bench, "lib", "1.1.0", HALF)
    bench.move_and_test("1.1.0")

    shutil.rmtree(bench.kit.environment["XDG_CACHE_HOME"])

    bench.kit.run(bench.check_out(), *bench.kit.setup[0])


def seed_true_and_false_base(bench, name="base"):
    """Let the app need the true package through the library, and publish a stranger's one. Return its addresses."""
    files = {"package.json": format_manifest(name), "index.js": "exports.version = 'true';\n"}
    commit = bench.commit("base", files)
    bench.kit.registry.bodies["/base.tgz"] = pack_files("package", files)
    publish(bench, "renamed", "1.0.0", files["index.js"])
    publish(bench, name, "1.0.0")
    seed_app(bench, expect_version("lib", "true"), dependencies={"lib": "^1.0.0"})
    bench.commit("lib", {"index.js": f"module.exports = require('{name}');\n"})
    return {
        "git": f"git+https://{HOST}/acme/base.git#{commit}",
        "archive": f"{bench.kit.registry.url}/base.tgz",
        "alias": "npm:renamed@^1.0.0",
    }


def change_library(bench, files=None, **fields):
    write_files(bench.locate("lib"), {"package.json": format_manifest("lib", **fields), **(files or {})})
    for lock in ("package-lock.json", "pnpm-lock.yaml"):
        (bench.locate("lib") / lock).unlink(missing_ok=True)
    bench.commit("lib", {})


@pytest.mark.long
@pytest.mark.parametrize("kind", ["git", "archive", "alias"])
def test_new_dependency_of_a_library_comes_from_its_source(bench, kind):
    change_library(bench, dependencies={"base": seed_true_and_false_base(bench)[kind]})
    # By default, pnpm refuses such a source for a dependency's dependency.
    bench.commit("app", {"pnpm-workspace.yaml": "blockExoticSubdeps: false\n"})

    bench.test_with_link("lib")


@pytest.mark.long
def test_link_fails_if_a_new_dependency_is_a_member_of_the_library(bench):
    seed_true_and_false_base(bench)
    member = {"base/package.json": format_manifest("base")}
    change_library(bench, member, workspaces=["base"], dependencies={"base": "^1.0.0"})

    with pytest.raises(AssertionError, match="it would get base from the registry"):
        bench.test_with_link("lib")


@pytest.mark.long
def test_link_fails_until_the_project_knows_the_registry_of_a_new_dependency(bench):
    seed_true_and_false_base(bench, "@acme/base")
    with NodeRegistry() as registry:
        registry.publish({"package.json": format_manifest("@acme/base"), "index.js": "exports.version = 'true';\n"})
        settings = {".npmrc": f"@acme:registry={registry.url}/\n"}
        change_library(bench, settings, dependencies={"@acme/base": "^1.0.0"})

        with pytest.raises(AssertionError, match="Set @acme:registry in the"):
            bench.test_with_link("lib")

        bench.commit("app", settings)
        bench.test_with_link("lib")


@pytest.mark.long
def test_link_leaves_an_alias_with_the_name_of_the_library_alone(bench):
    publish(bench, "other", "1.5.0")
    publish(bench, "middle", "1.0.0", "module.exports = require('lib');", dependencies={"lib": "npm:other@1.5.0"})
    test = USES_HALF.format("lib") + expect_version("middle", "1.5.0")
    seed_app(bench, test, dependencies={"lib": "^1.0.0", "middle": "^1.0.0"})
    bench.commit("lib", bench.kit.library_change)

    bench.test_with_link("lib")
