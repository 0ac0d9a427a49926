"""A link of Python packages takes each dependency from its source, and never the registry's package of that name."""

import re
import shutil
import sys

import pytest

from bot.toolchains.sources import NAMESAKE_WARNING
from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.pip import VENV_PYTHON, PipKit
from tests.toolchains.kits.python import format_library_manifest, write_package
from tests.toolchains.kits.python_backend import write_wheel
from tests.toolchains.kits.uv import APP_MANIFEST, UvGitKit, UvKit, UvPipKit
from tests.toolchains.python_harness import create_projects

long = pytest.mark.long
SOURCE = "[tool.uv.sources]\nacme-base = "
INDEX = '[[tool.uv.index]]\nname = "own"\nurl = "{index}"\n'
GENERAL_INDEX = '[[tool.uv.index]]\nname = "general"\nurl = "{general}"\n'
DEFAULT = "default = true\n"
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
    "index-after-default": ("acme-base", GENERAL_INDEX + DEFAULT + INDEX),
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
PRINT_PUBLIC_INDEX = (sys.executable, "-c", "from pip._internal.models.index import PyPI; print(PyPI.simple_url)")
FOR_UV = ("path-source", "member", "named-index")

LOST_SOURCES = {
    "index-url": {"requirements.txt": "--index-url {index}\nacme-base\n"},
    "extra-index-url": {"requirements-dev.txt": "--extra-index-url {index}\n"},
    "find-links": {"requirements.txt": "--no-index\n-f {index}acme-base/\n"},
    "include": {"requirements.txt": "-c settings/own.list\n", "settings/own.list": "-i {index}\n"},
    "archive": {"requirements.txt": "{archive}\n"},
    "unnamed-git": {"requirements.txt": "git+{git}\n"},
    "git-in-a-script": {"install.sh": "pip install git+{git}\n"},
    "path": {"requirements.txt": "-e ./part\n"},
    "pip-conf": {"pip.conf": "[global]\nindex-url = {index}\n"},
    "tox": {"tox.ini": "[testenv]\nsetenv = PIP_INDEX_URL = {index}\n"},
    "uv-pip-table": {"uv.toml": '[pip]\nindex-url = "{index}"\n'},
    "uv-flat-index": {"uv.toml": '[[index]]\nurl = "{index}acme-base/"\nformat = "flat"\n'},
    "uv-lock": {"uv.lock": '[[package]]\nname = "acme-base"\nsource = {{ registry = "{index}" }}\n'},
    "pipfile": {"Pipfile": '[[source]]\nurl = "{index}"\n'},
}
"""The files with which the library names a source that no installer gets."""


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
    archive = f"{index}acme-base/{wheel.name}"
    return {"git": git, "index": index, "general": kit.index_url, "archive": archive, "folder": base.as_uri()}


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
    list_cases(UvKit, (*FOR_BOTH, *FOR_UV, "index", "index-after-default", "extra-index"))
    + list_cases(PipKit, FOR_BOTH),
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


def name_source(projects, addresses, name):
    write_files(projects.library, {path: text.format(**addresses) for path, text in LOST_SOURCES[name].items()})


def check_refusal(projects, place, **options):
    """The link must fail, name ``place``, and leave no namesake."""
    with pytest.raises(AssertionError) as failure:
        projects.link(projects.kit.setup, **options)
    assert NAMESAKE_WARNING in str(failure.value)
    assert place in str(failure.value)
    assert not [*projects.app.rglob("acme_base*")]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("projects", "name"),
    [
        pytest.param(kit, name, marks=() if (kit, name) == (UvKit, "index-url") else long)
        for kit in (UvKit, PipKit)
        for name in LOST_SOURCES
    ],
    indirect=["projects"],
)
def test_library_with_a_lost_source_is_linked_until_it_needs_a_new_package(projects, addresses, name):
    name_source(projects, addresses, name)
    projects.link(projects.kit.setup)

    change_library(projects, addresses, "acme-base")

    check_refusal(projects, "acme-base")


@long
@pytest.mark.parametrize("projects", [UvKit, PipKit], indirect=True)
@pytest.mark.parametrize("name", ["index-url", "archive", "source"])
def test_namesake_does_not_come_through_another_new_package(projects, addresses, name):
    projects.kit.release_package("acme-middle", "1.0", ["acme-base"])
    change_library(projects, addresses, "acme-middle", LIBRARIES["named-index"][1] if name == "source" else "")
    if name != "source":
        name_source(projects, addresses, name)

    check_refusal(projects, "")


@long
@pytest.mark.parametrize("projects", [UvKit, PipKit], indirect=True)
def test_source_of_one_package_leaves_other_new_packages_alone(projects, addresses):
    projects.kit.release_package("acme-other", "1.0")
    name_source(projects, addresses, "archive")
    change_library(projects, addresses, "acme-other")

    projects.link(projects.kit.setup)


@long
@pytest.mark.parametrize("projects", [UvKit, PipKit], indirect=True)
def test_library_that_names_the_installers_own_index_gets_new_packages(projects, addresses):
    write_files(projects.library, {"requirements.txt": f"-i {projects.kit.index_url}\n"})
    change_library(projects, addresses, "acme-base")

    projects.link(projects.kit.setup)


@long
@pytest.mark.parametrize("projects", [UvKit, PipKit], indirect=True)
def test_library_that_names_the_public_index_gets_new_packages_from_the_users_mirror(projects, addresses):
    public = re.search(r"https://\S+/simple", projects.check(PRINT_PUBLIC_INDEX))[0]
    name_source(projects, addresses | {"index": public}, "uv-lock")
    name_source(projects, addresses | {"index": public.replace(".", ".python.", 1)}, "pipfile")
    name_source(projects, addresses | {"index": public.replace("https", "http")}, "index-url")
    change_library(projects, addresses, "acme-base")

    projects.link(projects.kit.setup)


@long
@pytest.mark.parametrize("projects", [UvKit], indirect=True)
@pytest.mark.parametrize(
    ("of_project", "variable", "of_library"),
    [
        (INDEX, "", GENERAL_INDEX + DEFAULT),
        (INDEX, "", GENERAL_INDEX),
        ("", "UV_INDEX", GENERAL_INDEX),
        ("", "UV_DEFAULT_INDEX", GENERAL_INDEX + DEFAULT),
        (GENERAL_INDEX + INDEX, "", GENERAL_INDEX + DEFAULT + INDEX),
    ],
)
def test_link_is_refused_if_project_and_library_search_different_indexes_first(
    projects, addresses, of_project, variable, of_library
):
    if variable:
        shutil.copytree(projects.kit.folder / "index/acme-numbers", projects.kit.folder / "index/own/acme-numbers")
        projects.kit.environment[variable] = addresses["index"]
    write_files(projects.app, {"pyproject.toml": APP_MANIFEST + of_project.format(**addresses)})
    projects.check(("uv", "lock"))
    change_library(projects, addresses, "acme-base", of_library)

    check_refusal(projects, "pyproject.toml")


@long
@pytest.mark.parametrize("projects", [UvKit], indirect=True)
def test_library_may_add_an_index_after_those_of_the_project(projects, addresses):
    first = GENERAL_INDEX.replace("{general}", "{general}empty/")
    explicit = '[[tool.uv.index]]\nname = "other"\nurl = "{general}other/"\nexplicit = true\n'
    write_files(projects.app, {"pyproject.toml": APP_MANIFEST + (explicit + first).format(**addresses)})
    projects.check(("uv", "lock"))
    change_library(projects, addresses, "acme-base", first + INDEX)

    projects.link(projects.kit.setup)

    assert read_owner(projects) == "acme"


@long
@pytest.mark.parametrize("projects", [UvKit], indirect=True)
@pytest.mark.parametrize(("name", "has_index"), [("index-url", True), ("find-links", False)])
def test_refusal_advises_an_index_only_if_there_is_one(projects, addresses, name, has_index):
    name_source(projects, addresses, name)
    change_library(projects, addresses, "acme-base")

    with pytest.raises(AssertionError, match=NAMESAKE_WARNING) as failure:
        projects.link(projects.kit.setup)

    assert ("make that index" in str(failure.value)) == has_index


@long
@pytest.mark.parametrize("projects", [UvKit, PipKit], indirect=True)
def test_check_of_sources_leaves_other_faults_to_the_installer_if_no_index_is_lost(projects, addresses):
    name_source(projects, addresses | {"index": addresses["general"]}, "uv-lock")
    change_library(projects, addresses, "acme-base>=3")

    projects.link(projects.kit.setup, is_like_pins=True)


@long
@pytest.mark.parametrize("projects", [UvPipKit, PipKit], indirect=True)
def test_index_that_the_project_adds_counts_with_uv_but_not_with_pip(projects, addresses):
    """pip would take the stranger's higher version."""
    name_source(projects, addresses, "index-url")
    change_library(projects, addresses, "acme-base")
    write_files(projects.app, {"requirements.txt": f"--extra-index-url {addresses['index']}\nacme-numbers==1.0.0\n"})
    projects.kit.environment["UV_INDEX_STRATEGY"] = "unsafe-best-match"

    if isinstance(projects.kit, PipKit):
        check_refusal(projects, "requirements.txt")
        write_files(projects.app, {"requirements.txt": f"acme-base @ {addresses['archive']}\nacme-numbers==1.0.0\n"})
    projects.link(projects.kit.setup)

    assert read_owner(projects) == "acme"


@long
@pytest.mark.parametrize("projects", [UvGitKit, PipKit], indirect=True)
@pytest.mark.parametrize("name", ["index-url", "archive", "uv-index"])
def test_build_takes_no_namesake(projects, addresses, name):
    manifest = format_library_manifest("1.1.0").replace("requires = []", 'requires = ["acme-base"]')
    check = "import acme_base\nassert acme_base.OWNER == 'acme', 'the namesake has run'\n"
    files = {"pyproject.toml": manifest, "backend.py": check + (projects.library / "backend.py").read_text()}
    if name == "uv-index":
        files["pyproject.toml"] += INDEX.format(**addresses)
    else:
        name_source(projects, addresses, name)
    write_files(projects.library, files)

    if name == "uv-index" and isinstance(projects.kit, UvKit):
        projects.link(projects.kit.setup)
        check_refusal(projects, "acme-base for their build", is_like_pins=True)
    else:
        check_refusal(projects, "acme-base for their build")


@pytest.mark.parametrize(
    ("projects", "name"),
    list_cases(PipKit, ("index", "extra-index")),
    indirect=["projects"],
)
def test_pip_refuses_the_index_that_a_library_gives_to_uv(projects, addresses, name):
    change_library(projects, addresses, *LIBRARIES[name])

    check_refusal(projects, "pyproject.toml")


@pytest.mark.parametrize(
    ("projects", "name"),
    list_cases(UvKit, ("index", "named-index", "git-source")) + list_cases(PipKit, ("git-source",)),
    indirect=["projects"],
)
def test_link_like_a_release_is_refused_if_only_a_stand_in_brings_the_source(projects, addresses, name):
    change_library(projects, addresses, *LIBRARIES[name])

    check_refusal(projects, "acme-base", is_like_pins=True)
