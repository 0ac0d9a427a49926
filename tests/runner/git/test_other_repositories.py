"""What the check and the commit make of paths to siblings, and of submodules."""

from pathlib import Path

import pytest

from bot.runner.git.check import PathProblem, PublishRules
from bot.runner.git.sibling_paths import find_named_siblings
from bot.runner.git.work_folder import Copy
from tests.runner.git.origin import FakeGitOrigin, commit_files, publish_workspace, run_git_command, write_files

pytestmark = pytest.mark.anyio

SIBLING = Path("/runner/7/w1/lib")
PATH_DEPENDENCY = '{"dependencies": {"lib": "file:../lib"}}'


@pytest.mark.parametrize(
    ("path", "text", "is_named"),
    [
        ("package.json", PATH_DEPENDENCY, True),
        ("package.json", '"lib": "file:..\\\\lib"', True),
        ("web/package.json", '"lib": "link:../../lib/core"', True),
        ("pyproject.toml", 'lib = { path = "./../Lib/" }', True),
        ("pyproject.toml", '"lib @ file:///${PROJECT_ROOT}/../lib"', True),
        ("requirements.txt", "-e file:///runner/7/w1/lib", True),
        ("go.mod", "replace example.org/lib => ../lib", True),
        (".cargo/config.toml", 'paths = ["../lib"]', True),
        ("package.json", '{"dependencies": {"lib": "file://../lib"}}', True),
        ("requirements.txt", "-e../lib#egg=lib", True),
        ("pyproject.toml", 'dependencies = ["a @ git+https://a.test#b", "lib @ ../lib"]', True),
        ("pyproject.toml", 'lib = "1" # lib = { path = "../lib" }', False),
        ("go.mod", "// replace example.org/lib => ../lib", False),
        ("requirements.txt", "lib\r\n# -e ../lib\r\n", False),
        ("package.json", '{"scripts": {"build": "cd src && tsc --outDir ../lib"}}', False),
        ("web/package.json", PATH_DEPENDENCY, False),
        ("package.json", '"lib": "file:../lib-docs"', False),
        ("package.json", '"lib": "file:vendor/../lib"', False),
        (".gitmodules", "url = ../lib", False),
    ],
)
def test_path_in_a_manifest_names_a_sibling_only_if_it_leads_there(path, text, is_named):
    assert bool(find_named_siblings(path, text, [SIBLING])) == is_named


@pytest.mark.parametrize(
    ("on_base", "allowed", "is_refused"),
    [
        ({}, (), True),
        ({}, ("package-lock.json", "*.lock"), False),
        ({"package.json": PATH_DEPENDENCY}, (), False),
        ({"requirements.txt": "# -e ../lib\n"}, (), True),
        ({"Gemfile": 'gem "lib", path: "../lib"\n'}, (), False),
    ],
    ids=["new", "allowed", "always-there", "only-in-a-comment", "in-another-toolchain"],
)
async def test_new_path_to_a_sibling_is_refused_unless_allowed_or_known(tmp_path, on_base, allowed, is_refused):
    origin = FakeGitOrigin(tmp_path)
    origin.push("main", on_base)
    work = await origin.open_prepared_workspace(rules=PublishRules(allowed=allowed))
    await work.place_siblings([Copy("lib", origin.runner().get_clone(work.remote), work.base_commit)])
    lock_files = dict.fromkeys(("package-lock.json", "composer.lock"), PATH_DEPENDENCY)
    write_files(work.path, lock_files | {"README.md": "See ../lib\n"})

    changes = await work.collect_changes()

    assert changes.problems == (dict.fromkeys(lock_files, PathProblem.SIBLING_PATH) if is_refused else {})


async def open_workspace_with_submodule(tmp_path):
    """Return the origin, a workspace whose submodule ``lib`` is checked out, and a newer commit of that."""
    origin = FakeGitOrigin(tmp_path)
    library = tmp_path / "library"
    run_git_command(tmp_path, "init", "-b", "main", "library")
    commit_files(library, {"words.txt": "hello\n"})
    local = ("-c", "protocol.file.allow=always")
    run_git_command(origin.person, *local, "submodule", "add", str(library), "lib")
    origin.push("main", {})
    newer = commit_files(library, {"words.txt": "bonjour\n"})
    work = await origin.open_prepared_workspace()
    await work.begin_set_up()
    run_git_command(work.path, *local, "submodule", "update", "--init")
    await work.finish_set_up()
    return origin, work, newer


@pytest.mark.slow
async def test_moved_submodule_is_published_without_git_add(tmp_path):
    origin, work, newer = await open_workspace_with_submodule(tmp_path)
    run_git_command(work.path / "lib", "checkout", newer)

    await publish_workspace(work)

    assert run_git_command(origin.bare, "rev-parse", f"{work.branch}:lib") == newer


@pytest.mark.slow
async def test_submodule_whose_checkout_is_behind_after_a_merge_is_not_moved_back(tmp_path):
    origin, work, newer = await open_workspace_with_submodule(tmp_path)
    run_git_command(origin.person / "lib", "pull", "origin", "main")
    origin.push("main", {})
    await work.prepare()

    await publish_workspace(work, {"b.txt": "work\n"})

    assert run_git_command(origin.bare, "rev-parse", f"{work.branch}:lib") == newer
