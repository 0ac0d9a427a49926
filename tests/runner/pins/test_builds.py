"""The runner builds a stand-in once for each commit, against its own libraries, and out of the work's reach."""

import asyncio
import json
import os
import shutil
import tarfile
from copy import replace

import pytest

from bot.runner.agents.profiles import RepositorySteps
from bot.runner.git.local_files import FileContent, LocalFile, LocalFiles
from bot.runner.git.served import ServedCopy
from bot.runner.libraries import kept_builds
from bot.runner.libraries.builds import BuildFailed, _read_archive
from bot.runner.libraries.kept_builds import Archive, KeptBuild, remove_unused_builds
from bot.runner.pins.source_check import check_library_sources
from bot.runner.testing.results import SuiteRun
from bot.toolchains.project_command import place_in_root
from bot.toolchains.toolchain import locate_build
from tests.runner.pins.builds_harness import BuildBench
from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.npm import NpmKit, format_manifest
from tests.toolchains.kits.pip import PipKit
from tests.toolchains.kits.pnpm import PnpmKit
from tests.toolchains.kits.python import format_library_manifest, format_test, write_package
from tests.toolchains.kits.uv import APP_MANIFEST, UvKit

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

PYTHON_KITS = [UvKit, pytest.param(PipKit, marks=pytest.mark.long)]
NODE_KITS = [pytest.param(NpmKit, marks=pytest.mark.long), pytest.param(PnpmKit, marks=pytest.mark.long)]


@pytest.fixture
def bench(request, tmp_path):
    with getattr(request, "param", UvKit)(tmp_path / "kit") as kit:
        yield BuildBench(kit, tmp_path)


async def seed_python_pair(bench):
    kit = bench.kit
    library = bench.folder / "numbers"
    kit.write_library(library)
    kit.release(library)
    kit.write_app(bench.folder / "app", "", "")
    note_build = "    print('numbers', file=open(os.environ['BUILT'], 'a'), flush=True)\n    version = "
    backend = (library / "backend.py").read_text().replace("    version = ", note_build)
    await bench.commit("numbers", kit.library_change | {"backend.py": backend})
    await bench.commit("app", {"prepare.py": ""})
    await bench.commit("app", kit.app_change)


def build_node_library(name, size, **fields):
    """Return a package whose build works out the expression ``size``, as a bundler would."""
    script = f"""
        require('fs').writeFileSync('index.js', 'module.exports = ' + ({size}));
        require('fs').appendFileSync(process.env.BUILT, '{name} ');"""
    return {"package.json": format_manifest(name, scripts={"build": "node build.js"}, **fields), "build.js": script}


async def seed_node_project(bench, name, files):
    """Lock and commit a project, and release it with the size 0."""
    write_files(bench.folder / name, files | {".gitignore": "node_modules\n"})
    bench.kit.run(bench.folder / name, *bench.kit.write_lock)
    for path in files:
        if path.endswith("package.json"):
            bench.kit.registry.publish({"package.json": files[path], "index.js": "module.exports = 0"})
    await bench.commit(name, {})


async def seed_node_app(bench, sizes):
    test = "".join(f"require('assert').equal(require('{name}'), {size});" for name, size in sizes.items())
    manifest = format_manifest("app", dependencies=dict.fromkeys(sizes, "^1.0.0"))
    await seed_node_project(bench, "app", {"package.json": manifest, "test.js": test})


async def test_stand_in_is_built_again_only_for_another_commit_or_wrapper(bench):
    await seed_python_pair(bench)
    beside = replace(bench.tester, files=bench.parts.folder.get_issue_files("acme/app#2"))
    await asyncio.gather(bench.check_tests_pass(), beside.run(replace(bench.target, name="2t"), await bench.gather()))
    await bench.commit("app", {"more.py": ""})
    await bench.check_tests_pass()
    assert len(bench.list_builds()) == 1

    await bench.commit("numbers", {"more.py": ""})
    await bench.check_tests_pass()
    assert len(bench.list_builds()) == 2

    bench.configure(wrapper=("env", f"BUILT={bench.folder / 'wrapped'}"))
    await bench.check_tests_pass()
    assert (bench.folder / "wrapped").read_text() == "numbers\n"


@pytest.mark.parametrize("bench", PYTHON_KITS, indirect=True)
async def test_build_that_had_a_secret_variable_is_not_reused_for_anothers_commits(bench):
    await seed_python_pair(bench)
    bench.configure(environment={**bench.parts.profile.environment, "DB_PASSWORD": "plum-orchard-lantern"})
    await bench.check_tests_pass()
    base = replace(bench.target.base, local_files=LocalFiles(withheld_variables=("DB_PASSWORD",)))

    run = await bench.tester.run(replace(bench.target, base=base), await bench.gather())

    assert (run.has_passed, len(bench.list_builds())) == (True, 2)


async def test_build_uses_the_index_that_only_a_local_file_names_and_no_strangers_package(bench):
    await seed_python_pair(bench)
    backend = (bench.folder / "numbers/backend.py").read_text()
    manifest = format_library_manifest("1.1.0").replace("requires = []", 'requires = ["acme-tool"]')
    backend = "import acme_tool\n" + backend.replace("print('numbers'", "print(acme_tool.VERSION")
    await bench.commit("numbers", {"pyproject.toml": manifest, "backend.py": backend})
    bench.kit.release_package("acme-tool", "6.6.6")
    bench.configure(setup=place_in_root(("uv", "sync", "--frozen")))
    with UvKit(bench.folder / "private") as private:
        private.release_package("acme-tool", "1.0.0")
        content = FileContent(f'[[index]]\nurl = "{private.index_url}"\n'.encode())
        base = replace(bench.target.base, local_files=LocalFiles((LocalFile("uv.toml", bench.folder, content),)))

        run = await bench.tester.run(replace(bench.target, base=base), await bench.gather())

    assert (run.has_passed, bench.list_builds()) == (True, ["1.0.0"])


@pytest.mark.parametrize("bench", PYTHON_KITS, indirect=True)
async def test_work_cannot_change_the_build_through_the_sibling_or_its_own_copy(bench):
    await seed_python_pair(bench)
    bench.configure(setup=place_in_root(("python", "prepare.py"), *bench.kit.setup))
    await bench.commit("app", {"prepare.py": "open('../numbers/acme_numbers/__init__.py', 'w')"})
    async with bench.tester.check_out(bench.target, await bench.gather()) as (_, job):
        [wheel] = (job.workspace / locate_build("acme-numbers")).iterdir()
        wheel.write_text("spoilt")

    await bench.check_tests_pass()


async def test_failed_build_is_a_failed_link_and_stops_a_checkout_with_local_builds(bench):
    await seed_python_pair(bench)
    await bench.commit("numbers", {"backend.py": "raise SystemExit('no compiler')"})

    failure = (await bench.tester.run(bench.target, await bench.gather())).set_up_failure

    assert failure.is_link
    assert failure.has_unmerged_libraries
    assert "no compiler" in failure.output
    with pytest.raises(BuildFailed):
        async with bench.tester.check_out(bench.target, await bench.gather(as_local_builds=True)):
            pass


async def test_result_is_not_reused_with_other_local_builds_or_another_followed_tip(bench):
    await seed_python_pair(bench)
    await bench.commit("app", {"requirements.txt": "units @ git+https://example.test/acme/units@stable"})
    built = await bench.gather(as_local_builds=True)

    def serve(**tips):
        refs = {f"refs/heads/{name}": tips.get(name, "old") for name in ("trunk", "stable", "unrelated")}
        served = {"acme/units": ServedCopy(9, bench.folder, refs, "trunk")}
        return replace(built, dependencies=replace(built.dependencies, served=served))

    memory = bench.tester.open_memory(bench.target)
    await memory.remember(serve(), SuiteRun(), await memory.note_start())

    assert await bench.tester.recall(bench.target, serve(unrelated="new"))
    for other in (serve(trunk="new"), serve(stable="new"), replace(serve(), local_builds=())):
        assert await bench.tester.recall(bench.target, other) is None


@pytest.mark.parametrize("bench", PYTHON_KITS, indirect=True)
async def test_python_diamond_with_two_packages_in_subfolders_of_one_sibling_is_linked(bench):
    kit = bench.kit
    for path, needs in {"low": [], "both/left": ["acme-low"], "both/right": ["acme-low"]}.items():
        name = f"acme-{path.rpartition('/')[2]}"
        kit.release_package(name, "1.0.0", needs)
        code = "from acme_low import SIZE" if needs else "SIZE = 3"
        write_package(bench.folder / path, name, "1.0.0", dependencies=needs, code=code)
    await bench.commit("low", {})
    await bench.commit("both", {"pyproject.toml": '[tool.uv.workspace]\nmembers = ["left", "right"]\n'})
    files = {f"tests/test_{side}.py": format_test(f"acme_{side}", "SIZE", 3) for side in ("left", "right")}
    if isinstance(kit, UvKit):
        manifest = APP_MANIFEST.replace('"acme-numbers>=1.0"', '"acme-left", "acme-right"')
        write_files(bench.folder / "app", {"pyproject.toml": manifest})
        kit.run(bench.folder / "app", "uv", "lock")
    else:
        files["requirements.txt"] = "acme-left==1.0.0\nacme-right==1.0.0\n"
    await bench.commit("app", files)

    await bench.check_tests_pass()


@pytest.mark.parametrize("bench", [NpmKit, NODE_KITS[1]], indirect=True)
async def test_library_is_built_against_each_new_commit_of_a_library_that_it_bundles(bench):
    await seed_node_project(bench, "low", build_node_library("low", 1))
    middle = build_node_library("middle", "require('low') + 1", devDependencies={"low": "^1.0.0"})
    await seed_node_project(bench, "middle", middle)
    await seed_node_app(bench, {"middle": 3})
    assert (await bench.tester.run(bench.target, await bench.gather())).failed_commands

    await bench.commit("low", build_node_library("low", 2))

    await bench.check_tests_pass()
    await bench.check_tests_pass()
    assert bench.list_builds() == ["low", "middle", "low", "middle"]


@pytest.mark.long
@pytest.mark.parametrize("bench", [NpmKit], indirect=True)
async def test_diamond_without_lock_files_is_linked(bench):
    await seed_node_project(bench, "low", build_node_library("low", 1))
    for name in ("left", "right"):
        manifest = format_manifest(name, dependencies={"low": "^1.0.0"})
        await seed_node_project(bench, name, {"package.json": manifest, "index.js": "module.exports = require('low')"})
    await seed_node_app(bench, {"left": 1, "right": 1})
    for name in ("low", "left", "right", "app"):
        await bench.commit(name, {"package-lock.json": None})
    bench.configure(setup=place_in_root(("npm", "install", "--no-package-lock")))

    await bench.check_tests_pass()


@pytest.mark.parametrize("bench", NODE_KITS, indirect=True)
async def test_local_builds_may_require_unreleased_versions_that_their_lock_files_lack(bench):
    await seed_node_project(bench, "low", build_node_library("low", 1))
    for name, needed in (("middle", "low"), ("high", "middle")):
        size = f"require('{needed}') + 1"
        await seed_node_project(bench, name, build_node_library(name, size, dependencies={needed: "^1.0.0"}))
        await bench.commit(name, build_node_library(name, size, dependencies={needed: "^1.1.0"}))
    await seed_node_app(bench, {"high": 3})

    async with bench.tester.check_out(bench.target, await bench.gather(as_local_builds=True)) as (_, job):
        assert job.link.commands == ()
        [file] = (job.workspace / locate_build("high")).iterdir()
        with tarfile.open(file) as archive:
            assert archive.extractfile("package/index.js").read() == b"module.exports = 3"
            manifest = json.load(archive.extractfile("package/package.json"))
    assert manifest == json.loads((bench.folder / "high/package.json").read_text())


@pytest.mark.parametrize("bench", NODE_KITS, indirect=True)
async def test_members_of_a_siblings_workspace_are_built_in_order_and_linked(bench):
    members = {
        "client": build_node_library("client", "require('core') + 1", dependencies={"core": "^1.0.0"}),
        "core": build_node_library("core", 1),
    }
    files = {f"packages/{name}/{path}": text for name in members for path, text in members[name].items()}
    files["package.json"] = format_manifest("both", private=True, workspaces=["packages/*"])
    if isinstance(bench.kit, PnpmKit):
        files["pnpm-workspace.yaml"] = "packages: [packages/*]\nlinkWorkspacePackages: true\n"
    await seed_node_project(bench, "both", files)
    await seed_node_app(bench, {"client": 2, "core": 1})

    await bench.check_tests_pass()


@pytest.mark.parametrize("bench", [NpmKit], indirect=True)
@pytest.mark.parametrize("has_override", [True, False])
async def test_build_takes_no_namesake_for_a_new_dependency_of_its_own_library(bench, has_override):
    bench.kit.registry.publish({"package.json": format_manifest("@acme/units")})
    await seed_node_project(bench, "low", build_node_library("low", 1))
    await seed_node_project(bench, "middle", build_node_library("middle", 1, devDependencies={"low": "^1.0.0"}))
    await seed_node_app(bench, {"middle": 1})
    overrides = {"@acme/units": "file:units"} if has_override else {}
    manifest = format_manifest("low", dependencies={"@acme/units": "^1.0.0"}, resolutions=overrides)
    settings = "" if has_override else f"@acme:registry={bench.kit.registry.url}/private\n"
    await bench.commit("low", {"package.json": manifest, ".npmrc": settings})

    run = await bench.tester.run(bench.target, await bench.gather())

    assert "ecos cannot link low, since it would get @acme/units" in run.set_up_failure.output


@pytest.mark.parametrize("place", ["set-up", "include", "symbolic link"])
async def test_link_is_refused_for_an_index_that_only_the_runner_can_find(bench, place):
    await seed_python_pair(bench)
    bench.kit.release_package("acme-base", "1.0")
    index = f"{bench.kit.index_url}own/"
    files = {"pyproject.toml": format_library_manifest("1.1.0", ["acme-base"]), "a/b/own": f"-i {index}\n"}
    if place == "set-up":
        steps = RepositorySteps(setup=place_in_root(("uv", "sync", "--index", index)))
        bench.configure(repositories={"acme/numbers": steps})
    elif place == "include":
        files["requirements.txt"] = "-r a/b/own\n"
    else:
        (bench.folder / "numbers/requirements.txt").symlink_to("a/b/own")
    await bench.commit("numbers", files)

    failure = (await bench.tester.run(bench.target, await bench.gather())).set_up_failure

    assert (
        failure.cause
        == ", since a library cannot be linked: it needs a new package from a source that this project lacks"
    )


async def test_check_before_a_move_fails_if_only_the_stand_in_brings_an_index(bench):
    await seed_python_pair(bench)
    bench.kit.release_package("acme-base", "1.0")
    shutil.copytree(bench.kit.folder / "index/acme-base", bench.kit.folder / "index/own/acme-base")
    index = f'[[tool.uv.index]]\nurl = "{bench.kit.index_url}own/"\n'
    await bench.commit("numbers", {"pyproject.toml": format_library_manifest("1.1.0", ["acme-base"]) + index})
    await bench.check_tests_pass()
    surroundings = await bench.gather()

    failure = await check_library_sources(bench.tester, bench.target, surroundings, surroundings.unmerged_libraries)

    assert failure.is_for_namesake


@pytest.mark.guard
def test_archive_that_is_a_symbolic_link_is_not_read(tmp_path):
    write_files(tmp_path, {"outside": "private"})
    folder = tmp_path / "tree" / locate_build("lib")
    folder.mkdir(parents=True)
    (folder / "lib.tgz").symlink_to(tmp_path / "outside")

    assert _read_archive(tmp_path / "tree", "lib") is None


@pytest.mark.guard
@pytest.mark.parametrize("limit", ["MAX_KEPT_BUILDS", "MAX_KEPT_BYTES", "age"])
def test_build_that_was_unused_for_longest_is_removed(tmp_path, monkeypatch, limit):
    (tmp_path / "1").mkdir()
    used, unused, new = (KeptBuild.locate(tmp_path / "1", commit) for commit in "abc")
    archive = Archive("lib-1.0.tgz", b"1")
    used.write(archive)
    unused.write(archive)
    for file in used.folder.iterdir():
        os.utime(file, (1, 1 if file.name.startswith(used.key) else 2))
    used.read()

    if limit == "age":
        remove_unused_builds(tmp_path, 3_600)
    else:
        monkeypatch.setattr(kept_builds, limit, 2)
    new.write(archive)

    assert [used.read(), unused.read(), new.read()] == [archive, None, archive]
