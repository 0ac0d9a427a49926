"""Which lines of manifests make acme/app a user of acme/lib."""

import json

import pytest

from bot.basics.vocabulary import RepoId
from bot.features.upkeep.plan_finder.uses.matching import Candidate, CandidateIndex, build_uses, list_words, match_pins
from bot.toolchains.toolchain import ProjectFiles
from bot.toolchains.uses.offered_packages import map_offered_packages

COMMIT = "a" * 40
URL = "https://github.com/acme/lib"
LIBRARY = {
    "pyproject.toml": '[project]\nname = "my-lib"',
    "package.json": '{"name": "@acme/lib"}',
    "Cargo.toml": '[package]\nname = "gears"',
    "go.mod": "module github.com/acme/lib",
}
GO_USER = "module app\nrequire github.com/acme/lib v1.1.0"
UV_USER = '[project]\nname = "app"\ndependencies = ["my-lib"]\n'
UV_LOCK = '[[package]]\nname = "my-lib"\nversion = "1.1"\nsource = { registry = "https://example.org" }'
UV_WORKSPACE = {"pyproject.toml": '[tool.uv.workspace]\nmembers = ["api"]', "api/pyproject.toml": UV_USER}


def build_package(specifier, **more):
    return json.dumps({"dependencies": {"@acme/lib": specifier}, **more})


def build_repository(number, name, texts, *, is_fork=False):
    fetched = {path: text for path, text in texts.items() if text is not None}
    submodules = {"lib": COMMIT} if ".gitmodules" in texts else {}
    files = ProjectFiles(names=texts.keys(), texts=fetched, submodules=submodules, paths=texts.keys())
    packages = map_offered_packages(files, is_fork=is_fork)
    return Candidate(RepoId(number), (name,), tuple(packages), "main"), files


def find_uses(texts, *libraries):
    known = dict(libraries or [build_repository(2, "acme/lib", LIBRARY)])
    user, files = build_repository(1, "acme/app", texts)
    mentioned = CandidateIndex(known).find_mentioned(list_words(files, "acme"))
    return build_uses(user.repo, match_pins(user, files, {library: known[library] for library in mentioned}))


@pytest.mark.parametrize(
    ("texts", "current", "follows_branch"),
    [
        ({"requirements.txt": "\ufeffMy_Lib==1.1\r\n"}, "1.1", False),
        ({"api/requirements.txt": f"git+{URL}.git"}, "", True),
        ({"requirements.txt": f"my-lib @ git+{URL}@main"}, "", True),
        ({"requirements.txt": f"my-lib @ git+{URL}@v1.0"}, "", False),
        ({"pyproject.toml": UV_USER + '[tool.uv.sources]\nmy-lib.index = "own"', "uv.lock": UV_LOCK}, "1.1", False),
        (UV_WORKSPACE | {"uv.lock": UV_LOCK}, "1.1", False),
        ({"pyproject.toml": f'[tool.poetry.dependencies]\nmy-lib.git = "{URL}"', "poetry.lock": None}, "", False),
        ({"package.json": build_package("acme/lib")}, "", True),
        ({"package.json": build_package("acme/lib"), "package-lock.json": "{}"}, "", True),
        ({"package.json": "{}", "yarn.lock": None, "ui/package.json": build_package("acme/lib")}, "", True),
        ({"package.json": build_package("acme/lib", packageManager="yarn@4"), "yarn.lock": None}, "", False),
        ({"Cargo.toml": f'[dependencies]\ngears.git = "{URL}"'}, "", True),
        ({"requirements.txt": f"{URL}/archive/{COMMIT}.zip"}, COMMIT, False),
        ({"go.mod": "require github.com/acme/lib/v2 v2.0.0"}, "2.0.0", False),
        ({"tools/go.mod": GO_USER}, "1.1.0", False),
        ({".gitmodules": '[submodule "lib"]\npath = lib\nurl = ../lib.git'}, COMMIT, False),
    ],
)
def test_direct_dependency_is_one_use(texts, current, follows_branch):
    assert [(use.current, use.follows_branch) for use in find_uses(texts)] == [(current, follows_branch)]


@pytest.mark.parametrize(
    "texts",
    [
        {"requirements.txt": "my-lib @ git+https://github.com/other/lib"},
        {"requirements.txt": "my-lib @ git+https://gitlab.com/acme/lib"},
        {"requirements.txt": "gears  # not my-lib"},
        {"requirements.txt": "my-lib==1.1\n    # via other\n"},
        {"requirements.txt": "my-lib", "copy/pyproject.toml": LIBRARY["pyproject.toml"]},
        {"examples/requirements.txt": "my-lib"},
        UV_WORKSPACE | {"uv.lock": UV_LOCK.replace("registry", "url")},
        {"pyproject.toml": '[project]\nname = "app"', "uv.lock": UV_LOCK},
        {"package.json": build_package("npm:other@1")},
        {"go.mod": f"{GO_USER} // indirect"},
        dict.fromkeys(LIBRARY, "[{ acme/lib \0\udcff"),
    ],
)
def test_other_source_or_indirect_dependency_is_no_use(texts):
    assert not find_uses(texts)


def test_fork_is_used_only_by_its_address():
    fork = build_repository(2, "anna/lib", LIBRARY, is_fork=True)
    assert not find_uses({"requirements.txt": "my-lib # anna/lib", "go.mod": GO_USER}, fork)
    assert find_uses({"go.mod": f"{GO_USER}\nreplace github.com/acme/lib => github.com/anna/lib v1.1.1"}, fork)


def test_private_package_is_not_what_a_registry_has():
    library = build_repository(2, "acme/lib", {"package.json": '{"name": "@acme/lib", "private": true}'})
    assert not find_uses({"package.json": build_package("^1.0.0")}, library)


def test_of_two_repositories_with_one_package_only_that_with_its_name_counts():
    libraries = (build_repository(2, "acme/copy", LIBRARY), build_repository(3, "acme/my_lib", LIBRARY))
    assert [use.library for use in find_uses({"requirements.txt": "my-lib"}, *libraries)] == [3]
