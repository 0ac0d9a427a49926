"""A link of Python packages takes each dependency from its source, and never the registry's package of that name."""

import shutil
import sys

import pytest

from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.pip import VENV_PYTHON, PipKit
from tests.toolchains.kits.python import format_library_manifest, write_package
from tests.toolchains.kits.python_backend import write_wheel
from tests.toolchains.kits.uv import APP_MANIFEST, UvKit
from tests.toolchains.python_harness import create_projects

long = pytest.mark.long
SOURCE = "[tool.uv.sources]\nacme-base = "
INDEX = '[[tool.uv.index]]\nname = "own"\nurl = "{index}"\n'
LIBRARIES = {
    "git": ("acme-base @ git+{git}", ""),
    "git-subfolder": ("acme-base @ git+{git}@main#subdirectory=copy ; python_version > '3'", ""),
    "archive": ("acme-base @ {archive}", ""),
    "folder": ("acme-base @ {folder}", ""),
    "git-of-a-dependency": ("acme-middle @ git+{git}#subdirectory=middle", ""),
    "git-source": ("acme-base", SOURCE + '{{ git = "{git}", branch = "main", subdirectory = "copy" }}'),
    "marked-source": ("acme-base", SOURCE + """[{{ url = "{archive}", marker = "python_version > '3'" }}]"""),
    "path-source": ("acme-base", SOURCE + '{{ path = "part", editable = true }}'),
    "member": ("acme-base", '[tool.uv.workspace]\nmembers = ["part"]\n' + SOURCE + "{{ workspace = true }}"),
    "named-index": ("acme-base", INDEX + "explicit = true\n" + SOURCE + '{{ index = "own" }}'),
    "index": ("acme-base", INDEX),
    "extra-index": ("acme-base", '[tool.uv]\nextra-index-url = ["{index}"]\n'),
    "override": ("acme-base", '[tool.uv]\noverride-dependencies = ["acme-base @ git+{git}"]\n'),
    "other-extra": ("acme-base", '[project.optional-dependencies]\ndev = ["acme-base @ {archive}"]\n'),
    "outer-path": ("acme-base", SOURCE + '{{ path = "../absent" }}'),
}
"""The requirement that the library gains, and the rest of its manifest."""
FOR_BOTH = (
    "git",
    "git-subfolder",
    "archive",
    "folder",
    "git-of-a-dependency",
    "git-source",
    "marked-source",
)
FOR_UV = ("path-source", "member", "named-index")


@pytest.fixture
def projects(request, tmp_path):
    with request.param(tmp_path / "kit") as kit:
        yield create_projects(kit, tmp_path / "work")


@pytest.fixture
def addresses(projects):
    """Put the true ``acme-base`` 1.0 at each kind of address, and strangers' 1.0 and 2.0 into the registry."""
    kit = projects.kit
    base = projects.folder / "base"
    git = f"{kit.index_url}acme/base.git"
    kit.environment["GIT_CONFIG_PARAMETERS"] += f" 'url.{base.as_uri()}.insteadOf={git}'"
    for folder in (base, base / "copy", projects.library / "part"):
        write_package(folder, "acme-base", "1.0", code="OWNER = 'acme'\n")
    write_package(base / "middle", "acme-middle", "1.0", dependencies=[f"acme-base @ git+{git}"])
    projects.commit(base)
    own_index = kit.folder / "index/own"
    (own_index / "acme-base").mkdir(parents=True)
    wheel = write_wheel(base, own_index / "acme-base")
    for version in ("1.0", "2.0"):
        write_package(projects.folder / "stranger", "acme-base", version, code="OWNER = 'stranger'\n")
        kit.release(projects.folder / "stranger")
    index = f"{kit.index_url}own/"
    return {"git": git, "index": index, "archive": f"{index}acme-base/{wheel.name}", "folder": base.as_uri()}


def change_library(projects, addresses, requirement, rest=""):
    manifest = format_library_manifest("1.1.0", [requirement.format(**addresses)]) + rest.format(**addresses)
    write_files(projects.library, {"pyproject.toml": manifest})


def read_owner(projects):
    return projects.check((VENV_PYTHON, "-c", "import acme_base; print(acme_base.OWNER)")).strip()


def list_cases(kit, names):
    return [pytest.param(kit, name, marks=() if (kit, name) == (UvKit, "git") else long) for name in names]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("projects", "name"),
    list_cases(UvKit, (*FOR_BOTH, *FOR_UV, "index", "extra-index")) + list_cases(PipKit, FOR_BOTH),
    indirect=["projects"],
)
def test_new_dependency_of_a_library_comes_from_its_source(projects, addresses, name):
    change_library(projects, addresses, *LIBRARIES[name])

    # The second time, the installer has the package in its cache, and prints it in another form.
    for _ in range(2):
        projects.link(projects.kit.setup)

        assert read_owner(projects) == "acme"


@pytest.mark.parametrize(
    ("projects", "name"),
    list_cases(UvKit, ("outer-path", "override")) + list_cases(PipKit, (*FOR_UV, "other-extra")),
    indirect=["projects"],
)
def test_link_fails_if_the_installer_cannot_use_a_source(projects, addresses, name):
    change_library(projects, addresses, *LIBRARIES[name])

    with pytest.raises(AssertionError, match="none of them from a registry: acme-base"):
        projects.link(projects.kit.setup)


@long
@pytest.mark.parametrize(
    ("projects", "name"), [(UvKit, "git"), (UvKit, "named-index"), (PipKit, "git")], indirect=["projects"]
)
def test_package_that_the_project_has_from_its_own_source_is_kept_or_the_link_fails(projects, addresses, name):
    requirement, rest = (text.format(**addresses) for text in LIBRARIES[name])
    if isinstance(projects.kit, UvKit):
        write_files(projects.app, {"pyproject.toml": APP_MANIFEST.replace('"]', f'", "{requirement}"]') + rest})
        projects.check(("uv", "lock"))
    else:
        write_files(projects.app, {"requirements.txt": f"acme-numbers==1.0.0\n{requirement}\n"})
    (projects.library / "part/pyproject.toml").unlink()  # This package of the library would stand in too.
    change_library(projects, addresses, "acme-base")
    projects.link(projects.kit.setup)
    assert read_owner(projects) == "acme"
    assert not [*projects.app.glob(".git/ecos-links/python/packages/acme_base*")]

    change_library(projects, addresses, "acme-base>=2")

    with pytest.raises(AssertionError, match="none of them from a registry: acme-base"):
        projects.link(projects.kit.setup)


@long
@pytest.mark.parametrize("projects", [UvKit], indirect=True)
def test_library_may_ask_for_a_newer_commit_of_a_package_that_the_project_has_from_git(projects, addresses):
    source = LIBRARIES["git-source"][1].format(**addresses)
    write_files(projects.app, {"pyproject.toml": APP_MANIFEST.replace('"]', '", "acme-base"]') + source})
    projects.check(("uv", "lock"))
    write_package(projects.folder / "base", "acme-base", "2.0", code="OWNER = 'newer acme'\n")
    change_library(projects, addresses, "acme-base @ git+{git}@" + projects.commit(projects.folder / "base"))

    projects.link(projects.kit.setup)

    assert read_owner(projects) == "newer acme"


@long
@pytest.mark.parametrize("projects", [UvKit, PipKit], indirect=True)
@pytest.mark.parametrize("place", ["command", "file"])
def test_link_searches_where_the_setup_does(projects, addresses, place):
    wheels = projects.app / "requirements/wheels"
    shutil.copytree(projects.kit.folder / "index/own/acme-base", wheels)
    write_wheel(projects.library, wheels)
    (projects.app / "uv.lock").unlink(missing_ok=True)
    in_file = "--no-index  # ours\n-f wheels\n" if place == "file" else ""
    options = ("--no-index", "--find-links=requirements/wheels") if place == "command" else ()
    files = {"requirements.txt": "-r requirements/index.txt\nacme-numbers==1.0.0\n", "requirements/index.txt": in_file}
    write_files(projects.app, files)
    change_library(projects, addresses, "acme-base")
    pip = ("uv", "pip") if isinstance(projects.kit, UvKit) else (VENV_PYTHON, "-m", "pip")
    create = (sys.executable, "-m", "venv", "--without-pip", ".venv")
    install = (*pip, "install", *options, "-r", "requirements.txt")

    projects.link((create, install, install))

    assert read_owner(projects) == "acme"


@long
@pytest.mark.parametrize("projects", [UvKit, PipKit], indirect=True)
def test_extra_that_one_sibling_asks_of_another_comes_from_its_source(projects, addresses):
    projects.kit.release_package("acme-upper", "1.0")
    if isinstance(projects.kit, UvKit):
        write_files(projects.app, {"pyproject.toml": APP_MANIFEST.replace('"]', '", "acme-upper"]')})
        projects.check(("uv", "lock"))
    else:
        write_files(projects.app, {"requirements.txt": "acme-numbers==1.0.0\nacme-upper==1.0\n"})
    write_package(projects.folder / "upper", "acme-upper", "1.1", dependencies=["acme-numbers[fast]>=3"])
    extra = '[project.optional-dependencies]\nfast = ["acme-base"]\n'
    change_library(projects, addresses, "acme-upper", extra + LIBRARIES["git-source"][1])

    projects.link(projects.kit.setup, ("numbers", "upper"))

    assert read_owner(projects) == "acme"
