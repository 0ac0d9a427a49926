"""Rehearsals and moves of Python pins, with real uv, ``uv pip`` and pip."""

import shutil

import pytest

from bot.toolchains.package_changes import list_package_changes
from bot.toolchains.toolchain import LINKS_FOLDER
from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.pip import PipKit
from tests.toolchains.kits.python import format_library_manifest, write_package
from tests.toolchains.kits.uv import UvKit, UvPipKit
from tests.toolchains.python_harness import create_projects, read_files, read_versions, require, with_kits

with_each_installer = with_kits(UvKit, UvPipKit, PipKit)


@pytest.fixture
def projects(request, tmp_path):
    with request.param(tmp_path / "kit") as kit:
        yield create_projects(kit, tmp_path / "à faire")


def move_and_test(projects, target, **options):
    """Move the pins, test the result, and return its files."""
    moved = projects.move(target, **options)
    assert moved.returncode == 0, moved.stdout
    projects.check(*projects.kit.setup, *projects.kit.test)
    return read_files(projects.app)


def discard_rehearsal(projects):
    projects.check(("git", "checkout", "--", "."))
    for folder in (".venv", LINKS_FOLDER):
        shutil.rmtree(projects.app / folder, ignore_errors=True)
    projects.variables = {}


def add_half(projects, version="1.1.0", dependencies=()):
    """Give the library a function that the app's tests need, and return the library's commit."""
    write_files(projects.app, projects.kit.app_change)
    manifest = format_library_manifest(version, dependencies)
    write_files(projects.library, projects.kit.library_change | {"pyproject.toml": manifest})
    return projects.commit(projects.library)


def commit_again(projects, folder):
    write_files(folder, {"later.txt": ""})
    return projects.commit(folder)


def list_other_changes(before, after):
    return {change for change in list_package_changes(before, after) if change.package != "acme-numbers"}


@with_each_installer
@pytest.mark.parametrize("version", ["1.1.0", "1.0.0", "0.0.0"])
def test_rehearsal_takes_the_build_whatever_its_version_and_leaves_it_in_no_cache(projects, version):
    projects.kit.release_package("acme-numbers", "1.2.0")
    add_half(projects, version)

    move_and_test(projects, "")

    discard_rehearsal(projects)
    assert "cannot import name 'half'" in projects.run(*projects.kit.setup, *projects.kit.test).stdout


@with_kits(UvKit, UvPipKit)
def test_second_rehearsal_at_the_same_path_takes_the_newer_build(projects):
    tried = move_and_test(projects, "")
    discard_rehearsal(projects)
    add_half(projects, "1.0.0")

    move_and_test(projects, "", tried_locks=tried.texts)


@with_each_installer
def test_rehearsal_takes_the_build_where_only_another_package_requires_it(projects):
    projects.kit.release_package("acme-middle", "1.0", ["acme-numbers>=1"])
    write_files(projects.app, {"unused-constraints.txt": "acme-numbers"})
    require(projects, "acme-middle")
    add_half(projects, "1.0.0")

    move_and_test(projects, "")


@with_each_installer
@pytest.mark.parametrize("bound", ["library", "dependency", "python"])
def test_rehearsal_fails_with_a_bound_that_only_the_installer_can_check(projects, bound, monkeypatch):
    for version in ("1.0", "2.0"):
        projects.kit.release_package("acme-base", version)
    require(projects, "acme-numbers>=1,<2", "acme-base<2")
    monkeypatch.setenv("SETUPTOOLS_SCM_PRETEND_VERSION", "2.0")
    python = "3.11" if (projects.app / "uv.lock").exists() else "3.99"
    old, new, cause = {
        "library": ('version = "1.1.0"', 'dynamic = ["version"]', "<2"),
        "dependency": ("dependencies = []", 'dependencies = ["acme-base>=2"]', "acme-base>=2"),
        "python": ("3.9", python, f">={python}"),
    }[bound]
    write_files(projects.library, {"pyproject.toml": format_library_manifest("1.1.0").replace(old, new)})

    moved = projects.move("")
    result = moved if moved.returncode else projects.run(*projects.kit.setup)

    assert result.returncode
    assert cause in result.stdout


@with_kits(UvKit, UvPipKit)
@pytest.mark.parametrize("ref", [None, "v1", "main"])
def test_real_move_keeps_the_tried_versions_and_renews_the_exported_file(projects, ref):
    kit = projects.kit
    for name in ("new", "kept"):
        kit.release_package(f"acme-{name}", "1.0")
    kit.run(projects.library, "git", "tag", "v1")
    require(projects, "acme-kept", f"acme-numbers @ git+{projects.serve('numbers')}@{ref}" if ref else "acme-numbers")
    export = projects.app / "requirements.txt"
    if isinstance(kit, UvPipKit):
        export.rename(export.with_suffix(".in"))
        projects.check(("uv", "pip", "compile", "requirements.in", "--generate-hashes", "-o", export.name))
    else:
        projects.check(("uv", "export", "--no-dev", "-o", export.name))
    export.write_text(export.read_text(), newline="\r\n")
    projects.commit(projects.app)
    before = read_files(projects.app)
    kit.release_package("acme-kept", "2.0")
    scratch = add_half(projects, dependencies=["acme-new"])
    tried = move_and_test(projects, scratch if ref else "")
    discard_rehearsal(projects)
    kit.release_package("acme-new", "2.0")
    kit.release(projects.library)
    kit.run(projects.library, "git", "reset", "--soft", "v1")
    merged = commit_again(projects, projects.library)
    kit.run(projects.library, "git", "reflog", "expire", "--expire=all", "--all")
    kit.run(projects.library, "git", "prune")
    kit.environment["UV_CACHE_DIR"] += "-empty"

    after = move_and_test(projects, merged if ref else "1.1.0", tried_locks=tried.texts)

    assert list_other_changes(before, after) == list_other_changes(before, tried)
    assert {(change.package, change.version) for change in list_other_changes(before, after)} == {("acme-new", "1.0")}
    assert (f"{merged}\r\n" if ref else "acme-numbers==1.1.0 \\\r\n") in after.texts[export.name]
    assert ("@main" in str(after.texts)) == (ref == "main")
    assert not any(word in str(after.texts) for word in (scratch, "ecos", "file:"))


@with_kits(UvKit)
@pytest.mark.parametrize("kept", ["release", "branch"])
def test_pin_that_was_tried_but_is_kept_has_its_old_version(projects, kept):
    base = projects.folder / "base"
    write_package(base, "acme-base", "1.0")
    projects.commit(base)
    require(projects, "acme-numbers", f"acme-base @ git+{projects.serve('base')}")
    before = read_files(projects.app)
    write_files(projects.library, projects.kit.library_change)
    commit = commit_again(projects, base)
    tried = move_and_test(projects, "", base=commit)
    discard_rehearsal(projects)
    projects.kit.release(projects.library)

    targets = {"target": None, "base": commit} if kept == "release" else {"target": "1.1.0"}
    after = move_and_test(projects, **targets, tried_locks=tried.texts)

    moved = {change.package for change in list_package_changes(before, after)}
    assert moved == {"acme-base" if kept == "release" else "acme-numbers"}


@with_each_installer
@pytest.mark.parametrize("is_release", [False, True])
def test_diamond_with_a_package_in_a_subfolder_moves_at_once(projects, is_release):
    middle = projects.folder / "middle"

    def require_numbers(version, commit):
        requirement = "acme-numbers" + (
            f"=={version}" if is_release else f" @ git+{projects.serve('numbers')}@{commit}"
        )
        write_package(middle / "python", "acme-middle", version, dependencies=[requirement])
        return requirement

    numbers = require_numbers("1.0.0", commit_again(projects, projects.library))
    projects.kit.release(middle / "python")
    address = f"git+{projects.serve('middle')}@{projects.commit(middle)}#subdirectory=python"
    require(projects, numbers, "acme-middle==1.0.0" if is_release else f"acme-middle @ {address}")
    commit = add_half(projects)
    require_numbers("1.1.0", commit)

    move_and_test(projects, "" if is_release else commit, middle="" if is_release else projects.commit(middle))

    assert read_versions(projects, "numbers", "middle") == ["1.1.0", "1.1.0"]


@with_kits(UvKit)
def test_library_may_gain_a_git_dependency_and_a_first_one_from_a_registry_without_a_wheel(projects):
    for name in ("base", "plain"):
        write_package(projects.folder / name, f"acme-{name}", "1.0")
    projects.commit(projects.folder / "base")
    shutil.make_archive(projects.kit.folder / "index/acme-plain/acme_plain-1.0", "gztar", projects.folder, "plain")
    require(projects, f"acme-numbers @ git+{projects.serve('numbers')}")
    before = read_files(projects.app)

    commit = add_half(projects, dependencies=["acme-plain", f"acme-base @ git+{projects.serve('base')}"])
    after = move_and_test(projects, commit)

    changes = list_other_changes(before, after)
    assert {change.package for change in changes if change.has_new_source} == {"acme-base", "acme-plain"}


@with_kits(UvKit)
def test_member_of_a_workspace_with_its_own_index_gets_the_build_and_the_release(projects):
    member = projects.app / "member"
    write_package(member, "acme-member", "1.0", dependencies=["acme-numbers==1.0.0"])
    with (member / "pyproject.toml").open("a") as manifest:
        manifest.write('[tool.uv.sources]\nacme-numbers = { index = "ours" }\n')
        manifest.write(f'[[tool.uv.index]]\nname = "ours"\nurl = "{projects.kit.index_url}"\n')
    require(
        projects, "acme-member", more='[tool.uv]\nworkspace.members = ["member"]\nsources.acme-member.workspace = true'
    )
    add_half(projects)
    tried = move_and_test(projects, "")
    discard_rehearsal(projects)
    projects.kit.release(projects.library)

    move_and_test(projects, "1.1.0", tried_locks=tried.texts)


@with_kits(UvKit)
@pytest.mark.parametrize("variable", ["UV_DEFAULT_INDEX", "UV_INDEX"])
def test_lock_file_never_gets_the_mirror(projects, variable):
    kit = projects.kit
    add_half(projects)
    kit.release(projects.library)
    shutil.copytree(kit.folder / "index/acme-numbers", kit.folder / "index/mirror/acme-numbers")
    kit.environment[variable] = f"{kit.index_url}mirror"

    moved = projects.move("1.1.0")

    if variable == "UV_INDEX":
        assert "such as your mirror" in moved.stdout
    else:
        assert moved.returncode == 0, moved.stdout
        assert "mirror" not in (projects.app / "uv.lock").read_text()
