"""With the real npm and pnpm and two registries, a link gives the library's own package or a refusal."""

import json

import pytest

from bot.toolchains.sources import NAMESAKE_WARNING
from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.npm import NodeRegistry, NpmKit, format_manifest
from tests.toolchains.kits.pnpm import PnpmKit
from tests.toolchains.node_harness import expect_version, open_bench, publish, seed_app

BASE = "@acme/base"
TRUE = "exports.version = 'true';\n"
ARCHIVE = "OWN/@acme/base/-/base-1.0.0.tgz"
LOCK = {"lockfileVersion": 3, "packages": {f"node_modules/{BASE}": {"version": "1.0.0", "resolved": ARCHIVE}}}
WORKFLOW = ".github/workflows/ci.yml"
SET_UP_NODE = "- uses: actions/setup-node@v4\n  with:\n    registry-url: OWN\n    scope: '@acme'\n- run: npm install\n"
LOST_SOURCES = {
    "workflow": ({WORKFLOW: SET_UP_NODE}, {}),
    "registry": ({".npmrc": "registry=OWN\n"}, {}),
    "scope": ({".npmrc": "@acme:registry=OWN\n"}, {}),
    "yarnrc": ({".yarnrc": 'registry "OWN"\n'}, {}),
    "yarnrc-yml": ({".yarnrc.yml": "npmScopes:\n  acme:\n    npmRegistryServer: OWN\n"}, {}),
    "bunfig": ({"bunfig.toml": '[install]\nregistry = "OWN"\n'}, {}),
    "pnpm-registries": ({"pnpm-workspace.yaml": "registries:\n  default: OWN\n"}, {}),
    "pnpm-override": ({"pnpm-workspace.yaml": f"overrides:\n  '{BASE}': {ARCHIVE}\n"}, {}),
    "lock": ({"package-lock.json": json.dumps(LOCK)}, {}),
    "override": ({}, {"overrides": {BASE: ARCHIVE}}),
    "resolution": ({}, {"resolutions": {f"**/{BASE}": ARCHIVE}}),
    "member": ({"base/package.json": format_manifest(BASE)}, {"workspaces": ["base"]}),
}
"""The files and the fields of its manifest with which the library names a source."""


@pytest.fixture(params=[NpmKit, PnpmKit])
def bench(request, tmp_path):
    """The app's registry has a stranger's ``BASE``, and ``bench.own`` has the true one."""
    with open_bench(request.param, tmp_path) as bench, NodeRegistry() as own, PnpmKit(tmp_path / "pnpm") as pnpm:
        # A library of pnpm is built with pnpm, whichever tool the app has.
        bench.kit.environment = pnpm.environment | bench.kit.environment
        bench.own = own
        own.publish({"package.json": format_manifest(BASE), "index.js": TRUE})
        publish(bench, BASE, "1.0.0")
        middle = {"package.json": format_manifest("middle", dependencies={BASE: "^1.0.0"}), "index.js": ""}
        for registry in (own, bench.kit.registry):
            registry.publish(middle)
        seed_app(bench, "require('lib');", dependencies={"lib": "^1.0.0"})
        for lock in ("package-lock.json", "pnpm-lock.yaml"):
            (bench.locate("lib") / lock).unlink(missing_ok=True)
        yield bench


def change_library(bench, name, **fields):
    files, own_fields = LOST_SOURCES[name]
    files = {**files, "package.json": format_manifest("lib", **own_fields, **fields)}
    bench.commit("lib", {path: text.replace("OWN", bench.own.url) for path, text in files.items()})


def check_refusal(bench, **options):
    tree = bench.check_out()
    with pytest.raises(AssertionError, match=NAMESAKE_WARNING):
        bench.test_with_link("lib", tree=tree, **options)
    assert not [*tree.glob("node_modules/**/@acme*")]
    assert bench.kit.run(tree, "git", "status", "--porcelain") == ""


@pytest.mark.long
# npm itself rejects an override of a direct dependency.
@pytest.mark.parametrize("name", [name for name in LOST_SOURCES if name != "override"])
def test_link_is_refused_if_a_new_package_would_lose_its_source(bench, name):
    change_library(bench, name, dependencies={BASE: "^1.0.0"})

    check_refusal(bench)


@pytest.mark.long
@pytest.mark.parametrize("name", ["scope", "override"])
def test_namesake_does_not_come_through_another_new_package(bench, name):
    change_library(bench, name, dependencies={"middle": "^1.0.0"})

    check_refusal(bench)


@pytest.mark.long
@pytest.mark.parametrize("name", ["registry", "member"])
def test_refusal_says_why_also_if_the_registry_has_no_namesake(bench, name):
    del bench.kit.registry.bodies[f"/{BASE}"]
    change_library(bench, name, dependencies={BASE: "^1.0.0"})

    check_refusal(bench)


@pytest.mark.long
@pytest.mark.parametrize("has_lock", [True, False])
def test_library_with_a_registry_of_its_own_is_linked_if_it_needs_no_new_package(bench, has_lock):
    publish(bench, "other", "1.0.0")
    bench.own.publish({"package.json": format_manifest("other")})
    seed_app(bench, "require('lib');", dependencies={"lib": "^1.0.0", "other": "^1.0.0"})
    if not has_lock:
        is_pnpm = isinstance(bench.kit, PnpmKit)
        (bench.locate("app") / ("pnpm-lock.yaml" if is_pnpm else "package-lock.json")).unlink()
        bench.commit("app", {"pnpm-workspace.yaml": "lockfile: false\n"} if is_pnpm else {})
        bench.kit.setup = (("pnpm", "install") if is_pnpm else ("npm", "install", "--no-package-lock"),)
    change_library(bench, "registry", dependencies={"other": "^1.0.0"})

    bench.test_with_link("lib")


@pytest.mark.long
@pytest.mark.parametrize("name", ["scope", "member", "workflow"])
def test_source_of_some_packages_leaves_other_new_packages_alone(bench, name):
    publish(bench, "other", "1.0.0")
    change_library(bench, name, dependencies={"other": "^1.0.0"})

    bench.test_with_link("lib")


@pytest.mark.long
def test_library_that_names_the_public_registry_gets_new_packages_from_the_users_mirror(bench):
    defaults = ("--userconfig=none", "--globalconfig=neither")
    with bench.add_variables({"npm_config_registry": ""}):
        public = bench.kit.run(bench.folder, "npm", "config", "get", "registry", *defaults).strip()
    manifest = format_manifest("lib", dependencies={BASE: "^1.0.0"})
    older_lock = json.dumps(LOCK).replace("OWN/", public.replace("https", "http"))
    files = {".npmrc": f"registry={public}\n", WORKFLOW: SET_UP_NODE.replace("OWN", public)}
    bench.commit("lib", {**files, "package-lock.json": older_lock, "package.json": manifest})

    bench.test_with_link("lib")


@pytest.mark.long
def test_library_that_sets_a_registry_only_to_publish_is_built(bench):
    publish(bench, "tool", "1.0.0")
    manifest = format_manifest("lib", devDependencies={"tool": "^1.0.0"}, scripts={"prepare": "node -e 0"})
    workflow = f"- run: npm config set registry {bench.own.url}\n- run: npm publish\n"
    bench.commit("lib", {WORKFLOW: workflow, "package.json": manifest})

    bench.test_with_link("lib")


@pytest.mark.long
def test_check_of_sources_builds_the_library_only_if_one_is_lost(bench):
    manifest = format_manifest("lib", scripts={"build": "node absent.js"})
    bench.commit("lib", {".npmrc": f"registry={bench.kit.registry.url}\n", "package.json": manifest})
    bench.test_with_link("lib", is_like_pins=True)

    change_library(bench, "registry", dependencies={BASE: "^1.0.0"})

    check_refusal(bench, is_like_pins=True)


@pytest.mark.long
@pytest.mark.parametrize("name", ["registry", "yarnrc-yml", "resolution"])
def test_build_takes_no_namesake(bench, name):
    write_files(bench.locate("lib"), {"build.js": expect_version(BASE, "true")})
    change_library(bench, name, scripts={"build": "node build.js"}, devDependencies={BASE: "^1.0.0"})

    if name == "resolution":  # npm builds it, and reads no resolutions.
        check_refusal(bench)
    else:
        bench.test_with_link("lib")
