"""The rows uv and pip with the real tools: links and moved pins."""

import shutil
import sys

import pytest

from bot.basics.vocabulary import PinKind
from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.pip import VENV_PYTHON, PipGitKit, PipKit
from tests.toolchains.kits.python import UNITTEST, format_library_manifest, write_package
from tests.toolchains.kits.uv import UvGitKit, UvKit
from tests.toolchains.python_harness import create_projects, read_versions, require, with_kits


@pytest.fixture
def projects(request, tmp_path):
    with getattr(request, "param", UvKit)(tmp_path / "kit") as kit:
        yield create_projects(kit, tmp_path / "à faire")


@with_kits(UvKit, UvGitKit, PipKit, PipGitKit)
def test_app_passes_with_the_linked_library_and_then_with_the_moved_pin(projects):
    kit = projects.kit
    write_files(projects.library, kit.library_change)
    write_files(projects.app, kit.app_change)
    commit = projects.commit(projects.library)
    projects.commit(projects.app)
    assert "cannot import name 'half'" in projects.run(*kit.setup, *kit.test).stdout

    projects.link(kit.setup)

    projects.check(*kit.setup[-1:], *kit.test)
    assert projects.variables == {}
    assert kit.run(projects.app, "git", "status", "--porcelain") == ""

    shutil.rmtree(projects.app / ".venv")
    kit.release(projects.library)
    kit.release_package("acme-numbers", "1.2.0")
    moved = projects.move("1.1.0" if kit.pin_kind is PinKind.RELEASE else commit)

    assert moved.returncode == 0, moved.stdout
    assert "file:" not in kit.run(projects.app, "git", "diff")
    projects.check(*kit.setup, *kit.test)


@with_kits(UvKit, PipKit)
def test_link_and_move_bring_needed_dependencies_and_keep_other_versions(projects):
    kit = projects.kit
    for name in ("kept", "raised"):
        kit.release_package(f"acme-{name}", "1.0")
    kept = "acme-kept" if isinstance(kit, UvKit) else "acme-kept==1.0"
    require(projects, "acme-numbers[fast]==1.0.0", kept, "acme-raised")
    projects.check(*kit.setup)
    for name in ("kept", "raised", "speed"):
        kit.release_package(f"acme-{name}", "2.0")
    kit.release_package("acme-new", "2.0", ["acme-kept"])
    manifest = format_library_manifest("2.0.0", ["acme-new", "acme-raised>=2"])
    manifest += '[project.optional-dependencies]\nfast = ["acme-speed"]\nother = ["acme-absent"]\n'
    write_files(projects.library, {"pyproject.toml": manifest})
    names = ("numbers", "kept", "raised", "new", "speed")

    projects.link(kit.setup)
    assert read_versions(projects, *names) == ["2.0.0", "1.0", "2.0", "2.0", "2.0"]

    shutil.rmtree(projects.app / ".venv")
    kit.release(projects.library)
    assert projects.move("2.0.0").returncode == 0
    projects.check(*kit.setup)
    assert read_versions(projects, *names) == ["2.0.0", "1.0", "2.0", "2.0", "2.0"]


@with_kits(UvKit, PipKit)
def test_second_link_shows_the_new_code_and_hides_a_renamed_module(projects):
    projects.link(projects.kit.setup)
    projects.check(*projects.kit.test)
    (projects.library / "acme_numbers").rename(projects.library / "acme_figures")

    projects.link(projects.kit.setup)

    assert "No module named 'acme_numbers'" in projects.run(*projects.kit.test).stdout


@with_kits(UvKit, PipKit)
def test_siblings_that_need_unreleased_versions_of_each_other_are_linked_together(projects):
    projects.kit.release_package("acme-base", "1.0")
    require(projects, "acme-numbers==1.0.0", "acme-base==1.0")
    write_package(projects.folder / "base", "acme-base", "0.5")
    from_tags = format_library_manifest("", ["acme-base>=3"]).replace('version = ""', 'dynamic = ["version"]')
    write_files(projects.library, {"pyproject.toml": from_tags})

    projects.link(projects.kit.setup, ("numbers", "base"))

    assert read_versions(projects, "numbers", "base") == ["1.0.0", "0.5"]


@with_kits(UvKit, PipKit)
def test_link_without_a_setup_reaches_any_python_and_installs_nothing_into_it(projects):
    write_files(projects.library, projects.kit.library_change)
    write_files(projects.app, projects.kit.app_change)

    projects.link(())

    projects.check((sys.executable, *UNITTEST))
    if isinstance(projects.kit, UvKit):
        projects.check(*projects.kit.test)
    projects.variables = {}
    assert projects.run((sys.executable, "-c", "import acme_numbers")).returncode == 1


@with_kits(UvKit)
@pytest.mark.parametrize(("folder", "options"), [(".venv", ()), ("venv", ("--python", "venv"))])
def test_link_follows_a_setup_with_uv_pip(projects, folder, options):
    (projects.app / "uv.lock").unlink()
    write_files(projects.library, projects.kit.library_change)
    write_files(projects.app, projects.kit.app_change)
    install = ("uv", "pip", "install", *options, "-r", "pyproject.toml")

    projects.link((("uv", "venv", folder), install))

    projects.variables = {}
    projects.check((VENV_PYTHON.replace(".venv", folder), *UNITTEST))


@with_kits(UvKit)
def test_link_fails_if_the_tests_would_not_see_it(projects):
    elsewhere = str(projects.folder / "elsewhere")
    projects.kit.environment["UV_PROJECT_ENVIRONMENT"] = elsewhere

    with pytest.raises(AssertionError, match="is outside the working tree"):
        projects.link(projects.kit.setup)


@with_kits(UvKit, UvGitKit)
def test_library_that_only_the_lock_file_names_is_linked_and_moved(projects):
    kit = projects.kit
    is_release = kit.pin_kind is PinKind.RELEASE
    address = "" if is_release else f" @ git+{kit.index_url}acme/numbers.git"
    middle = projects.app / "middle"
    write_package(middle, "acme-middle", "1.0", dependencies=[f"acme-numbers{address}"])
    require(projects, "acme-middle", more='[tool.uv.sources]\nacme-middle = { path = "middle" }\n')
    write_files(projects.library, kit.library_change)
    write_files(projects.app, kit.app_change)
    commit = projects.commit(projects.library)
    kit.release(projects.library)

    projects.link(kit.setup)
    projects.check(*kit.test)

    shutil.rmtree(projects.app / ".venv")
    moved = projects.move("1.1.0" if is_release else commit)
    assert moved.returncode == 0, moved.stdout
    projects.check(*kit.setup, *kit.test)
    assert 'version = "1.1.0"' in (projects.app / "uv.lock").read_text()


@with_kits(UvGitKit)
def test_link_takes_a_new_dependency_from_the_git_source_of_the_library(projects):
    base = projects.folder / "base"
    write_package(base, "acme-base", "0.5")
    projects.commit(base)
    address = projects.serve("base")
    manifest = format_library_manifest("1.1.0", ["acme-base"])
    manifest += f'[tool.uv.sources]\nacme-base = {{ git = "{address}" }}\n'
    write_files(projects.library, {"pyproject.toml": manifest})

    projects.link(projects.kit.setup)

    assert read_versions(projects, "base") == ["0.5"]


@with_kits(UvGitKit)
def test_pin_stays_if_another_package_pins_the_old_commit(projects):
    old_commit = projects.kit.run(projects.library, "git", "rev-parse", "HEAD").strip()
    requirement = f"acme-numbers @ git+{projects.kit.index_url}acme/numbers.git@{old_commit}"
    write_package(projects.app / "middle", "acme-middle", "1.0", dependencies=[requirement])
    require(projects, "acme-middle", more='[tool.uv.sources]\nacme-middle = { path = "middle" }\n')
    write_files(projects.library, projects.kit.library_change)

    assert "has not moved" in projects.move(projects.commit(projects.library)).stdout
