"""Which links are refused, since a dependency of the library would lose its source."""

from pathlib import PurePath

import pytest

from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.python.link_sources import list_redirected_packages, plan_sources
from bot.toolchains.table import add_link_to_setup, find_pins, get_toolchain
from bot.toolchains.toolchain import Library, Link, LinkRequest, StandIn
from tests.toolchains.kits import cargo
from tests.toolchains.kits.npm import format_manifest
from tests.toolchains.python_harness import COMMIT, build_files

GIT = "git+https://git.example.test/acme/base.git"
BY_RANGE = {"dependencies": {"base": "^1.0.0"}}


def is_refused(app, library):
    files = build_files(app)
    library = Library("acme/lib", build_files(library))
    pin = find_pins(files, library)[0]
    request = LinkRequest(PurePath("app"), files, (), [StandIn(pin, library, PurePath("lib"), COMMIT)])
    commands = get_toolchain(pin.toolchain).plan_link(request).commands
    return any("it would get base from the registry" in command[-1] for command in commands)


@pytest.mark.parametrize(
    ("fields", "refused"),
    [
        ({"dependencies": {"base": "workspace:*"}}, True),
        (BY_RANGE | {"workspaces": ["packages/*"]}, True),
        (BY_RANGE | {"overrides": {"base@1": GIT}}, True),
        (BY_RANGE | {"resolutions": {"**/base": GIT}}, True),
        (BY_RANGE | {"pnpm": {"overrides": {"base": "link:../base"}}}, True),
        ({"peerDependencies": {"base": "*"}, "devDependencies": {"base": GIT}}, True),
        (BY_RANGE, False),
        (BY_RANGE | {"overrides": {"base": "1.2.0"}}, False),
        (BY_RANGE | {"workspaces": ["packages/*"], "bundleDependencies": ["base"]}, False),
        ({"dependencies": {"base": GIT}}, False),
        ({"devDependencies": {"base": "workspace:*"}}, False),
    ],
)
def test_node_link_is_refused_if_only_the_library_redirects_a_new_dependency(fields, refused):
    library = {"package.json": format_manifest("lib", **fields), "packages/base/package.json": format_manifest("base")}

    assert is_refused({"package.json": format_manifest("app", dependencies={"lib": "1"})}, library) == refused
    assert not is_refused({"package.json": format_manifest("app", dependencies={"lib": "1", "base": "1"})}, library)


def test_cargo_link_is_refused_if_only_the_library_patches_a_new_dependency():
    patch = '[patch.crates-io]\nbase = { path = "base" }'
    library = {"Cargo.toml": cargo.format_manifest("lib", "1.0.0", 'base = "1"', patch)}

    assert is_refused({"Cargo.toml": cargo.format_manifest("app", "1.0.0", 'lib = "1"')}, library)
    assert not is_refused({"Cargo.toml": cargo.format_manifest("app", "1.0.0", 'lib = "1"', patch)}, library)


@pytest.mark.parametrize(
    ("path", "text", "names"),
    [
        ("requirements.txt", f"other==1\n-e {GIT}#egg=Acme_Base\n", ["acme-base"]),
        ("requirements-dev.txt", f"{GIT}@main\n", ["base"]),
        ("requirements/all.txt", "base[fast] @ https://files.example.test/base.zip\n", ["base"]),
        ("pyproject.toml", f'[tool.pdm.dev-dependencies]\ndev = ["base@{GIT}"]', ["base"]),
        (
            "pyproject.toml",
            '[tool.poetry.dependencies]\nbase = { source = "own" }\nother = { version = "1" }',
            ["base"],
        ),
        ("requirements.txt", f"# base @ {GIT}\nbase>=1\n", []),
        ("examples/requirements.txt", f"base @ {GIT}\n", []),
    ],
)
def test_python_library_redirects_a_package_outside_its_wheel(path, text, names):
    assert list_redirected_packages(build_files({path: text})) == names


def test_uv_searches_the_indexes_in_the_uv_toml_of_a_library():
    files = build_files({"requirements.txt": "lib==1"})
    settings = 'index-url = "https://b.example.test"\n[[index]]\nname = "a"\nurl = "https://a.example.test"'
    library = Library("acme/lib", build_files({"pyproject.toml": '[project]\nname = "lib"', "uv.toml": settings}))
    request = LinkRequest(
        PurePath("app"), files, (), [StandIn(find_pins(files, library)[0], library, PurePath("lib"), COMMIT)]
    )

    options = plan_sources(request, (), uses_uv=True).options

    assert options == ["--index=a=https://a.example.test", "--index=https://b.example.test"]


def test_link_gets_the_variables_of_the_install_command():
    variables = (("PIP_INDEX_URL", "https://index.example.test"),)
    install = ProjectCommand(("pip", "install", "."), variables=variables)

    setup = add_link_to_setup([install], Link(commands=(("link",),)))

    assert setup == (install, ProjectCommand(("link",), variables=variables))
