"""Which sources a library names, and which links are refused since a new dependency would lose its source."""

import json
from pathlib import PurePath

import pytest

from bot.basics.vocabulary import PinKind
from bot.toolchains.node import link_sources as node_sources
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.python import named_sources as python_sources
from bot.toolchains.python.build_requirements import list_unusual_build_requirements
from bot.toolchains.python.link_sources import choose_sources, list_index_options
from bot.toolchains.source_files import format_set_up
from bot.toolchains.sources import NAMESAKE_WARNING, Source, may_lose_any
from bot.toolchains.table import add_link_to_setup, find_pins, get_toolchain
from bot.toolchains.toolchain import Link, LinkRequest, Pin, UnmergedLibrary
from tests.toolchains.kits import cargo
from tests.toolchains.kits.go import MODULE, format_module
from tests.toolchains.kits.npm import format_manifest
from tests.toolchains.python_harness import COMMIT, build_files, build_library

GIT = "git+https://git.example.test/acme/base.git"
OWN = "https://own.example.test/simple"
INDEX = {("*", OWN)}
SCOPE = {("@acme/*", OWN)}
UNKNOWN = {("*", "")}
BASE = {("base", "")}
NONE = set()
WORKFLOW = ".github/workflows/ci.yml"
SET_UP_NODE = f"steps:\n  - uses: actions/setup-node@v4\n    with:\n      registry-url: {OWN}\n"
INSTALL, PUBLISH = "  - run: npm install && npm test\n", "  - run: npm publish\n"
PROJECT = '[project]\nname = "lib"\ndependencies = ["base"]\n'


def build_stand_in(texts, folder="", setup="", kind=PinKind.RELEASE):
    library = build_library("lib", texts, folder, setup)
    return UnmergedLibrary(Pin("", "lib", kind, folder=folder), library, PurePath("lib"), COMMIT)


def describe(sources):
    return {(source.packages, source.address) for source in sources}


def list_for_python(texts, **options):
    return describe(python_sources.list_named_sources(build_stand_in(texts, **options), {"lib", "linked"}))


def list_for_node(texts, **options):
    return describe(node_sources.list_named_sources(build_stand_in(texts, **options)))


@pytest.mark.parametrize(
    ("path", "text", "sources"),
    [
        ("requirements.txt", f"--index-url {OWN}/\nbase\n", INDEX),
        ("requirements.txt", f"-i{OWN}", INDEX),
        ("requirements.txt", "\ufeff-i https://ada:secret@own.example.test/simple", INDEX),
        ("requirements.txt", f"--extra-index-url \\\r\n  {OWN}", INDEX),
        ("requirements.txt", "--extra-index-url ${INDEX}", UNKNOWN),
        ("requirements.txt", f"--extra {OWN}", UNKNOWN),
        ("requirements.txt", "-f wheels", UNKNOWN),
        ("requirements.txt", "-fwheels", UNKNOWN),
        ("requirements.txt", f"--find-links={OWN}", UNKNOWN),
        ("requirements.txt", "--no-index", UNKNOWN),
        ("requirements.txt", "-r ../shared/requirements-all.txt", UNKNOWN),
        ("requirements.txt", "-c https://own.example.test/requirements.txt", UNKNOWN),
        ("requirements.txt", f"other==1\n-e {GIT}#egg=Base\n", BASE),
        ("requirements.txt", f"{GIT}@main\n", UNKNOWN),
        ("requirements.txt", "wheels/base-1.0-py3-none-any.whl", BASE),
        ("requirements.txt", "https://own.example.test/base.tar.gz", UNKNOWN),
        ("requirements.txt", "-e ../base", UNKNOWN),
        ("requirements.txt", "vendor/base", UNKNOWN),
        ("requirements/all.txt", "base[fast] @ https://files.example.test/base.zip\n", BASE),
        ("deps.pip", f"--index-url={OWN}", INDEX),
        ("ci/lowest.txt", f"-i {OWN}", INDEX),
        ("backend/constraints.txt", f"-i {OWN}", INDEX),
        ("pip.conf", f"[global]\nindex-url = {OWN}", INDEX),
        (".pip/pip.ini", f"[global]\nextra_index_url =\n  {OWN}", INDEX | UNKNOWN),
        ("setup.cfg", f"[easy_install]\nindex_url = {OWN}", INDEX),
        ("setup.py", f"setup(dependency_links=['{OWN}'])", UNKNOWN),
        ("tox.ini", f"[testenv]\nsetenv =\n  PIP_EXTRA_INDEX_URL = {OWN}", INDEX),
        ("tox.ini", f"[testenv]\ninstall_command = pip install -i {OWN} {{packages}}", INDEX),
        ("tox.ini", f"[testenv]\ndeps =\n  -i {OWN}", INDEX),
        ("noxfile.py", f'session.install("-i", "{OWN}", ".")', INDEX),
        ("Makefile", "all:\n\tpip install -f wheels .", UNKNOWN),
        ("Dockerfile", f"ENV UV_DEFAULT_INDEX={OWN}", INDEX),
        (".github/workflows/ci.yml", f"- run: uv sync --index {OWN}", INDEX),
        ("environment.yml", f"dependencies:\n- pip:\n  - --extra-index-url {OWN}", INDEX),
        ("uv.toml", f'[[index]]\nurl = "{OWN}"', INDEX),
        ("uv.toml", f'[[index]]\nurl = "{OWN}"\nformat = "flat"', UNKNOWN),
        ("uv.toml", '[[index]]\nurl = "./index"', UNKNOWN),
        ("uv.toml", f'[pip]\nindex-url = "{OWN}"', INDEX),
        ("pyproject.toml", f'[tool.uv]\nextra-index-url = [\n  "{OWN}",\n]', INDEX),
        ("pyproject.toml", '[tool.uv]\nfind-links = ["wheels"]', UNKNOWN),
        ("pyproject.toml", f'[tool.uv]\nconstraint-dependencies = ["base @ {GIT}"]', BASE),
        ("pyproject.toml", "[tool.uv.sources]\nbase = { workspace = true }", BASE),
        ("pyproject.toml", f'[[tool.poetry.source]]\nname = "own"\nurl = "{OWN}"', INDEX),
        (
            "pyproject.toml",
            '[tool.poetry.group.x.dependencies]\nbase = { source = "own" }\nb = { version = "1" }',
            BASE,
        ),
        ("pyproject.toml", f'[[tool.pdm.source]]\nurl = "{OWN}"', INDEX),
        ("pyproject.toml", f'[tool.pdm.dev-dependencies]\ndev = ["base@{GIT}"]', BASE),
        ("pyproject.toml", f'[tool.pdm.resolution.overrides]\nbase = "{OWN}/base.whl"', BASE),
        ("pyproject.toml", f'[tool.hatch.envs.default.env-vars]\nPIP_INDEX_URL = "{OWN}"', INDEX),
        ("pdm.toml", f'[pypi.own]\nurl = "{OWN}"', INDEX),
        ("Pipfile", f'[[source]]\nurl = "{OWN}"\n[packages]\nbase = {{ path = "base" }}', INDEX | BASE),
        ("Pipfile.lock", json.dumps({"_meta": {"sources": [{"url": OWN}]}}), INDEX),
        ("uv.lock", f'[[package]]\nname = "other"\nsource = {{ registry = "{OWN}" }}', INDEX),
        ("uv.lock", '[[package]]\nname = "base"\nsource = { git = "x" }', BASE),
        ("poetry.lock", f'[[package]]\nname = "a"\n[package.source]\ntype = "legacy"\nurl = "{OWN}"', INDEX),
        ("pylock.toml", f'[[packages]]\nname = "a"\nindex = "{OWN}"', INDEX),
        ("requirements.txt", f"# -i {OWN}\n-e .[dev]\n.\n--pre\nbase>=1 \\\n  --hash=sha256:00\n", NONE),
        (
            "requirements.txt",
            "git+https://git.example.test/acme/linked.git@feature/x\n-e ../linked\n",
            {("linked", "")},
        ),
        ("notes.txt", "- see https://example.test/a\n-----\nhttps://example.test/b\n", NONE),
        ("setup.py", "setup(dependency_links=[], url='https://example.test')", NONE),
        ("Makefile", "all:\n\trm -r -f build\n\tsed -i s/a/b/ x && pip install -e . -r made.txt dist/*.whl", NONE),
        ("tox.ini", "[testenv]\ndeps = pytest\ncommands = pytest -f\n[flake8]\nignore = E1", NONE),
        ("uv.toml", f'[[index]]\nurl = "{OWN}"\nexplicit = true', NONE),
        ("dev.txt", "pytest\n-f wheels\n", UNKNOWN),
        ("dev.txt", "pytest==8\nvendor/base\n", UNKNOWN),
        ("requirements.txt", f"Read this first\n--index-url {OWN}\n", INDEX),
        ("tox.ini", "[testenv]\npassenv = HOME\ndeps =\n  -f wheels", UNKNOWN),
        ("Makefile", f"all:\n\t$(PIP) install -i {OWN} .", INDEX),
        ("Makefile", f"all:\n\tpip-compile -i {OWN}", INDEX),
        ("setup.sh", f"cat > $FILE <<END\nindex-url = {OWN}\nEND", INDEX),
        (WORKFLOW, f"- run: pip install -i {OWN} --extra-index-url {OWN}/b .", INDEX | {("*", f"{OWN}/b")}),
        (WORKFLOW, f"- run: uv run --locked --index {OWN} pytest", INDEX),
        (WORKFLOW, f"- run: uv run pip install -i {OWN} dist/*.whl", INDEX),
        (WORKFLOW, "env:\n  PIP_INDEX_URL: ${{ secrets.INDEX }}", UNKNOWN),
        (WORKFLOW, "- run: pip install --no-index -f dist -f wheels lib", UNKNOWN),
        (WORKFLOW, "- run: pip install ../base/dist/*.whl", UNKNOWN),
        (WORKFLOW, "- run: pip install wheelhouse/base-1.0-py3-none-any.whl", BASE),
        (WORKFLOW, "- run: pip install git+https://git.example.test/psf/black", UNKNOWN),
        (WORKFLOW, "- run: pip install git+https://${{ secrets.A }}@git.example.test/a/base.git@${REF}", UNKNOWN),
        (WORKFLOW, f"- run: pip install {GIT}#egg=base", BASE),
        (WORKFLOW, f"- run: pip install 'base @ {GIT}'", BASE),
        (WORKFLOW, "- run: pip install git+https://git.example.test/a/linked", {("linked", "")}),
        ("pyproject.toml", f'[tool.poetry.dependencies]\nbase = {{ git = "{GIT}" }}', BASE),
        (WORKFLOW, "- run: pip install git+https://git.example.test/a/${{ matrix.name }}", UNKNOWN),
        (WORKFLOW, '- run: uv run --with "git+https://git.example.test/acme/lib.git@${REF}" -- pytest', NONE),
        (WORKFLOW, "- run: pip install git+https://git.example.test/${{ github.repository }}@main", NONE),
        (WORKFLOW, "- run: uv run --no-sync pytest -f ./tests --index docs", NONE),
        (WORKFLOW, "- run: pip install wheelhouse/*.whl ./*.whl *.tar.gz", NONE),
        (WORKFLOW, "- run: pip install --no-index --find-links dist lib", NONE),
        (WORKFLOW, "- run: pip install --find-links $HOME/wheelhouse -e .", UNKNOWN),
        ("Dockerfile", "RUN pip install --no-index -f wheelhouse .[test]", UNKNOWN),
        ("dev.txt", f"--pre --extra-index-url {OWN}\nbase", INDEX),
        ("dev.txt", f"--trusted-host own.example.test -i {OWN}\nbase", INDEX),
        (WORKFLOW, f"- run: uv run -i {OWN} pytest", INDEX),
        (WORKFLOW, f"- run: uv run -p 3.12 --index {OWN} pytest", INDEX),
        (WORKFLOW, f"- run: uv run --index {OWN} --index {OWN}/b pytest", INDEX | {("*", f"{OWN}/b")}),
        (WORKFLOW, "- run: uv run -f wheels pytest", UNKNOWN),
        (WORKFLOW, "- run: uv run --find-links wheels pytest", UNKNOWN),
        (WORKFLOW, "- run: uv run --locked --no-group docs --with 'a >= 1' -f wheels pytest", UNKNOWN),
        (WORKFLOW, "- run: uv --directory lib run -fwheels pytest", UNKNOWN),
        (WORKFLOW, "- run: uv run -p 3.12 --frozen -m pytest -f tests", NONE),
        (WORKFLOW, "- run: uv run --python=3.12 pytest -f tests", NONE),
        (WORKFLOW, "- run: uv run --with a -- pytest -f tests", NONE),
        ("Makefile", f"PIP_ARGS = -i {OWN}\nall:\n\tpip install $(PIP_ARGS) .", INDEX),
        ("noxfile.py", f'session.install(\n    "-i",\n    "{OWN}",\n    ".",\n)', INDEX),
        (WORKFLOW, "- run: pip install --no-index dist/lib-1.0-py3-none-any.whl", NONE),
        (WORKFLOW, "- name: pip install for ./tests", NONE),
        (WORKFLOW, "- run: git diff --no-index a b", NONE),
        ("requirements-dev.txt", "-e file:.\n", NONE),
        ("notes.txt", "Deadline\n03/01/2027\n", NONE),
        ("product-requirements.txt", "The deadline is\n03/01/2027\n", NONE),
        ("INSTALL.txt", "You need\nnumpy>=1.20\nand/or\n", NONE),
        ("CMakeLists.txt", "add_library(x\n  src/a.c\n)\n", NONE),
        ("AUTHORS.txt", "Ada\nexample.test/ada\n", NONE),
        ("TODO.txt", "-fix https://example.test/a\n", NONE),
        ("TODO", "-fix https://example.test/a\nmeet Ada @ 10:30\n", NONE),
        ("config.yaml", "index_url: http://search.example.test/docs\nno_index: true", NONE),
        ("pyproject.toml", '[tool.search]\ndefault_index = "docs"', NONE),
        ("tox.ini", "[testenv]\npassenv = PIP_INDEX_URL\n  UV_INDEX\ncommands = autopep8\n  -i src", NONE),
        ("README.txt", f"pip install -i {OWN} lib", NONE),
        ("examples/requirements.txt", f"base @ {GIT}\n", NONE),
        ("docs/requirements.txt", f"-i {OWN}\n", NONE),
    ],
)
def test_python_library_names_a_source(path, text, sources):
    assert list_for_python({"pyproject.toml": PROJECT, path: text}) == sources


def test_python_library_names_a_source_in_an_included_file_of_any_name():
    files = {"tox.ini": "deps = -r{toxinidir}/a/first", "a/first": "-c../b/second.list", "b/second.list": f"-i {OWN}"}

    assert list_for_python(files) == INDEX


def test_committed_wheels_are_a_source_also_in_the_folder_of_builds():
    files = {WORKFLOW: "- run: pip install -f wheelhouse .", "wheelhouse/base-1.0-py3-none-any.whl": ""}

    assert list_for_python(files) == UNKNOWN


@pytest.mark.parametrize(
    "files",
    [
        {"uv.toml": f'[[index]]\nurl = "{OWN}/last"\ndefault = true\n[[index]]\nurl = "{OWN}"'},
        {"requirements.txt": f"-i {OWN}/last\n--extra-index-url {OWN}"},
        {"uv.toml": f'index-url = "{OWN}/last"', "uv.lock": f'[[package]]\nsource = {{ registry = "{OWN}" }}'},
    ],
)
def test_default_index_of_a_python_library_comes_last(files):
    sources = python_sources.list_named_sources(build_stand_in(files), ())

    assert [source.address for source in sources] == [OWN, f"{OWN}/last"]


def test_python_library_names_the_package_of_its_own_folder():
    assert list_for_python({"requirements.txt": "-e x/y", "x/y/pyproject.toml": '[project]\nname = "base"'}) == BASE


@pytest.mark.parametrize(
    ("address", "sources"),
    [
        ("git+https://git.example.test/Acme/lib.git@main", NONE),
        ("git+ssh://git@git.example.test/acme/lib#subdirectory=x/y", BASE),
        ("git+https://git.example.test/acme/lib@${REF}#subdirectory=${FOLDER}", UNKNOWN),
        ("git+https://git.example.test/other/lib", UNKNOWN),
    ],
)
def test_address_of_the_librarys_own_repository_names_the_package_in_that_folder(address, sources):
    files = {WORKFLOW: f"- run: pip install {address}", "x/y/pyproject.toml": '[project]\nname = "base"'}

    assert describe(python_sources.list_named_sources(build_stand_in(files), ())) == sources


def test_library_names_a_source_above_its_package_but_not_beside_it():
    files = {"a/uv.toml": f'index-url = "{OWN}"', "a/.npmrc": f"registry={OWN}"}

    assert list_for_python(files, folder="a/lib") == list_for_node(files, folder="a/lib") == INDEX
    assert list_for_python(files, folder="b/lib") == list_for_node(files, folder="b/lib") == NONE


@pytest.mark.parametrize(
    ("list_sources", "command", "variables", "sources"),
    [
        (list_for_python, f".venv/bin/python -m pip install -i {OWN} .", {}, INDEX),
        (list_for_python, "uv sync", {"UV_INDEX": f"own={OWN}"}, INDEX),
        (list_for_python, "uv sync --config-file /etc/own.toml", {}, UNKNOWN),
        (list_for_python, "pip install .", {"PIP_CONFIG_FILE": "own"}, UNKNOWN),
        (list_for_python, "pip install .", {"PIP_CONSTRAINT": "/etc/own.txt"}, UNKNOWN),
        (list_for_python, "pip install -r /etc/own.txt", {}, UNKNOWN),
        (list_for_python, "pip install ../base", {}, UNKNOWN),
        (list_for_python, "uv pip install --python ./.venv -e .[dev] pytest", {}, NONE),
        (list_for_python, f"pip install {GIT}", {}, UNKNOWN),
        (list_for_python, "uv run python -c print(1)", {"UV_FROZEN": "1"}, NONE),
        (list_for_node, f"npm ci --registry {OWN}", {}, INDEX),
        (list_for_node, f"pnpm install --config.@acme:registry={OWN}", {}, SCOPE),
        (list_for_node, "npm ci", {"NPM_CONFIG_REGISTRY": OWN}, INDEX),
        (list_for_node, "npm ci --userconfig own", {}, UNKNOWN),
        (list_for_node, "npm ci", {}, NONE),
    ],
)
def test_library_names_a_source_in_its_set_up(list_sources, command, variables, sources):
    setup = format_set_up([ProjectCommand(tuple(command.split()), variables=tuple(variables.items()))])

    assert list_sources({}, setup=setup) == sources


def format_npm_lock(name, resolved):
    return json.dumps({"packages": {f"node_modules/{name}": {"version": "1.0.0", "resolved": resolved}}})


@pytest.mark.parametrize(
    ("path", "content", "sources"),
    [
        (".npmrc", f'Registry = "{OWN}/"', INDEX),
        (".npmrc", f"@acme:registry={OWN}\n//own.example.test/:_authToken=x", SCOPE),
        (".npmrc", "registry=${OWN}", UNKNOWN),
        (".yarnrc", f'"@acme:registry" "{OWN}"', SCOPE),
        (".yarnrc.yml", f"npmRegistryServer: {OWN}", INDEX),
        (".yarnrc.yml", f"npmScopes:\n  acme:\n    npmRegistryServer: {OWN}\n    npmAuthToken: x", SCOPE),
        (".yarnrc.yml", "a: &a b\nc: *a", UNKNOWN),
        ("bunfig.toml", f'[install]\nregistry = {{ url = "{OWN}", token = "x" }}', INDEX),
        ("bunfig.toml", f'[install.scopes]\nacme = "{OWN}"', SCOPE),
        ("pnpm-workspace.yaml", f"registries:\n  default: {OWN}\n  '@acme': {OWN}", INDEX | SCOPE),
        ("pnpm-workspace.yaml", f"overrides:\n  'a@>1>base@<2': {GIT}", BASE),
        ("pnpm-workspace.yaml", "catalogs:\n  next:\n    base: npm:other@1", BASE),
        (".pnpmfile.cjs", "", UNKNOWN),
        ("package-lock.json", format_npm_lock("a", f"{OWN}/a/-/a-1.0.0.tgz"), INDEX),
        ("package-lock.json", format_npm_lock("@acme/a", f"{OWN}/@acme/a/-/a-1.0.0.tgz"), SCOPE),
        ("package-lock.json", format_npm_lock("base", f"{GIT}#{COMMIT}"), BASE),
        ("yarn.lock", f'  resolved "{OWN}/@acme/a/-/a-1.0.0.tgz#00"', SCOPE),
        ("Dockerfile", f"RUN npm config set registry {OWN}", INDEX),
        ("package.json", {"dependencies": {"base": "workspace:*"}}, BASE),
        ("package.json", {"workspaces": ["packages/*"]}, BASE),
        ("package.json", {"overrides": {"base@1": GIT}}, BASE),
        ("package.json", {"overrides": {"a": {"base": {".": "npm:other@1"}}}}, BASE),
        ("package.json", {"overrides": {"base": "$other"}}, BASE),
        ("package.json", {"resolutions": {"**/@acme/a/base": GIT}}, BASE),
        ("package.json", {"pnpm": {"overrides": {"base": "link:../base"}}}, BASE),
        ("package.json", {"pnpm": {"patchedDependencies": {"base@1.0.0": "base.patch"}}}, BASE),
        ("package.json", {"peerDependencies": {"base": "*"}, "devDependencies": {"base": GIT}}, BASE),
        ("package.json", {"dependencies": {"base": "^1.0.0"}, "overrides": {"a": "1.2.0", "base": "$base"}}, NONE),
        ("package.json", {"publishConfig": {"registry": OWN}, "scripts": {"a": f"npm publish --registry {OWN}"}}, NONE),
        (".npmrc", f"; registry={OWN}\nsave-exact=true\nomit-lockfile-registry-resolved=true", NONE),
        (".yarnrc.yml", f"npmPublishRegistry: {OWN}", NONE),
        ("pnpm-workspace.yaml", "# Nothing yet.\n", NONE),
        (WORKFLOW, SET_UP_NODE + INSTALL + PUBLISH, INDEX),
        (WORKFLOW, f"{SET_UP_NODE}      scope: '@Acme'\n{INSTALL}", SCOPE),
        (WORKFLOW, SET_UP_NODE + "      scope: ${{ github.repository_owner }}\n" + INSTALL, SCOPE),
        (WORKFLOW, SET_UP_NODE + "      scope: ${{ vars.SCOPE }}\n" + INSTALL, INDEX),
        (WORKFLOW, f"{SET_UP_NODE}{INSTALL}  - with:\n      scope: other\n", INDEX),
        (WORKFLOW, f"{SET_UP_NODE}  - run: make\n{PUBLISH}", INDEX),
        (WORKFLOW, f"{SET_UP_NODE}  - run: npx tool\nrelease:\n  steps:\n{PUBLISH}", INDEX),
        (WORKFLOW, SET_UP_NODE + "  - run: yarn && yarn build\n  - run: npm publish", INDEX),
        (WORKFLOW, SET_UP_NODE + "  - run: pnpm --filter lib i\n  - run: npm publish", INDEX),
        (WORKFLOW, "registry-url: https://own.github.com\n" + INSTALL, {("@acme/*", "https://own.github.com")}),
        (".github/actions/prepare/action.yml", SET_UP_NODE, INDEX),
        (WORKFLOW, f"- run: npm ci --registry {OWN} && npm publish", INDEX),
        (WORKFLOW, f"- run: npm config set registry {OWN}\n{INSTALL}{PUBLISH}", INDEX),
        (WORKFLOW, f"{INSTALL}    env:\n      NPM_CONFIG_REGISTRY: {OWN}\n{PUBLISH}", INDEX),
        ("package.json", {"scripts": {"a": f"npm ci --registry {OWN} && npm publish"}}, INDEX),
        (WORKFLOW, f"{INSTALL}  - run: npm config set registry {OWN}\n{PUBLISH}", NONE),
        (WORKFLOW, f"{SET_UP_NODE}{PUBLISH}test:\n  steps:\n{INSTALL}", NONE),
    ],
)
def test_node_library_names_a_source(path, content, sources):
    text = content if isinstance(content, str) else format_manifest("lib", **content)

    assert list_for_node({path: text, "packages/base/package.json": format_manifest("base")}) == sources


def is_refused(app, library, setup=""):
    files = build_files(app)
    library = build_library("lib", library, setup=setup)
    pin = find_pins(files, library)[0]
    request = LinkRequest(PurePath("app"), files, (), [UnmergedLibrary(pin, library, PurePath("lib"), COMMIT)])
    link = get_toolchain(pin.toolchain).prepare_link(request)
    assert link.may_lose_sources == bool(link.commands)
    return any(NAMESAKE_WARNING in command[-1] for command in link.commands)


PATCH = '[patch.crates-io]\nbase = { path = "base" }'


@pytest.mark.parametrize(
    ("path", "text"),
    [
        ("Cargo.toml", PATCH),
        ("Cargo.toml", '[patch.crates-io]\ndeeper = { path = "deeper" }'),
        ("Cargo.toml", '[replace]\n"base:1.0.0" = { path = "base" }'),
        (".cargo/config.toml", PATCH),
        (".cargo/config.toml", '[source.crates-io]\nreplace-with = "own"'),
        (".cargo/config", 'paths = ["base"]'),
    ],
)
def test_cargo_link_is_refused_if_the_library_has_a_source_of_its_own_and_a_new_dependency(path, text):
    def build_crate(name, *dependencies, has_source):
        files = {"Cargo.toml": cargo.format_manifest(name, "1.0.0", *dependencies)}
        return files | {path: files.get(path, "") + text} if has_source else files

    app = build_crate("app", 'lib = "1"', has_source=False)
    library = build_crate("lib", 'base = "1"', has_source=True)

    assert is_refused(app, library)
    assert not is_refused(build_crate("app", 'lib = "1"', has_source=True), library)
    assert not is_refused(build_crate("app", 'lib = "1"', 'base = "1"', has_source=False), library)
    assert not is_refused(app, build_crate("lib", has_source=True))
    assert not is_refused(app, build_crate("lib", 'base = "1"', has_source=False))


@pytest.mark.parametrize(
    ("line", "others", "setup", "refused"),
    [
        ("replace example.test/base => ../base", {}, "", True),
        ("replace example.test/base => example.test/fork v1.0.0", {}, "", True),
        ("", {"go.work": "replace example.test/base => ./base"}, "", True),
        ("", {"go.work": "use ./x", "x/go.mod": format_module("example.test/base")}, "", True),
        ("", {}, f"GOPROXY={OWN} go mod download", True),
        ("replace example.test/base => example.test/base v1.0.1", {}, "", False),
        ("replace example.test/unused => ../unused", {}, "", False),
        ("", {}, "go mod download", False),
    ],
)
def test_go_link_is_refused_if_only_the_library_replaces_a_new_module(line, others, setup, refused):
    required = "require example.test/base v1.0.0"
    library = {"go.mod": format_module(MODULE, required, line), **others}
    app = format_module("example.test/app", f"require {MODULE} v1.0.0")

    assert is_refused({"go.mod": app}, library, setup) == refused
    assert not is_refused({"go.mod": app + required}, library, setup)


@pytest.mark.parametrize(
    ("path", "text", "names"),
    [
        ("pyproject.toml", f'[build-system]\nrequires = ["Setuptools>=61", "Base>1", "a @ {GIT}"]', {"base"}),
        ("pyproject.toml", '[tool.hatch.build.targets.wheel.hooks.custom]\ndependencies = ["base"]', {"base"}),
        ("setup.cfg", "[options]\nsetup_requires =\n  wheel\n  base\nzip_safe = no", {"base"}),
        ("setup.py", "setup(setup_requires=['base'])", {"base"}),
        ("setup.py", "setup(setup_requires=read())", {"what setup_requires names"}),
    ],
)
def test_build_of_a_python_library_needs_an_unusual_package(path, text, names):
    assert list_unusual_build_requirements(build_stand_in({path: text})) == names


@pytest.mark.parametrize(
    ("uses_uv", "kind", "is_kept"),
    [(True, PinKind.COMMIT, True), (True, PinKind.RELEASE, False), (False, PinKind.COMMIT, False)],
)
def test_only_uv_keeps_the_sources_of_a_moved_pin_and_only_of_a_commit(uses_uv, kind, is_kept):
    stand_in = build_stand_in({"pyproject.toml": f'{PROJECT}[tool.uv.sources]\nbase = {{ git = "{GIT}" }}'}, kind=kind)

    def list_sourced(*, is_like_pins):
        request = LinkRequest(PurePath("app"), build_files({}), (), [stand_in], is_like_pins)
        return choose_sources(request, (), uses_uv=uses_uv).sourced

    assert list_sourced(is_like_pins=False) == {"base"}
    assert list_sourced(is_like_pins=True) == ({"base"} if is_kept else set())


def test_only_a_registry_that_both_lock_files_name_cannot_be_lost():
    project = build_files({"uv.lock": OWN, "requirements.txt": OWN})

    assert not may_lose_any([Source("uv.lock", "*", OWN)], project)
    assert may_lose_any([Source("uv.lock", "*", f"{OWN}/other")], project)
    assert may_lose_any([Source("uv.lock", "base")], project)
    assert may_lose_any([Source("requirements.txt", "*", OWN)], project)


def test_uv_searches_the_indexes_in_the_uv_toml_of_a_library():
    settings = 'index-url = "https://b.example.test"\n[[index]]\nname = "a"\nurl = "https://a.example.test"'

    options = list_index_options(build_files({}), [build_stand_in({"uv.toml": settings})])

    assert options == ["--index=a=https://a.example.test", "--default-index=https://b.example.test"]


def test_link_gets_the_variables_of_the_install_command():
    variables = (("PIP_INDEX_URL", "https://index.example.test"),)
    install = ProjectCommand(("pip", "install", "."), variables=variables)

    setup = add_link_to_setup([install], Link(commands=(("link",),)))

    assert setup == (install, ProjectCommand(("link",), variables=variables))
