"""What the rows of submodules, Go and cargo read from files, write into them, and let pass as a move."""

import pytest

from bot.toolchains.cargo.manifest import raise_lower_bound
from bot.toolchains.submodules import Submodule, list_submodules
from bot.toolchains.table import find_pin, get_toolchain
from bot.toolchains.toolchain import Library, Pin, ProjectFiles
from bot.vocabulary import PinKind

OLD = "a" * 40
NEW = "b" * 40
MODULE = "github.com/acme/lib"


def build_files(texts, submodules=None):
    return ProjectFiles({path.partition("/")[0] for path in texts}, texts, submodules or {})


LIBRARY = Library(
    "Acme/lib",
    build_files({"go.mod": f"module {MODULE}\n", "Cargo.toml": '[package]\nname = "lib"\n'}),
)


def require(version, rest=""):
    return {"go.mod": f"module app\nrequire (\n\t{MODULE} {version} // indirect\n)\n{rest}"}


def add_submodule(address, path="vendor/lib"):
    return {".gitmodules": f'[submodule "x"]\r\n\tpath = {path}\r\n\turl = {address}\r\n'}


@pytest.mark.parametrize(
    ("texts", "expected"),
    [
        (require("v2.0.0+incompatible"), Pin("go", MODULE, PinKind.RELEASE, "2.0.0")),
        (require(f"v1.0.1-0.20240101000000-{OLD[:12]}"), Pin("go", MODULE, PinKind.COMMIT, OLD[:12])),
        (require("v1.0.0", f"replace {MODULE} => ../lib"), None),
        (require("v1.0.0", f"replace {MODULE} => github.com/other/lib v1.0.0"), None),
        (
            {"Cargo.toml": '[dependencies]\nmaths = { package = "lib", version = "1" }'},
            Pin("cargo", "lib", PinKind.RELEASE),
        ),
        ({"Cargo.toml": '[dependencies]\nlib = { path = "../lib", version = "1" }'}, None),
        (add_submodule("../lib.git"), Pin("submodules", "vendor/lib", PinKind.COMMIT, OLD)),
        (add_submodule("git@github.com:acme/lib"), Pin("submodules", "vendor/lib", PinKind.COMMIT, OLD)),
        (add_submodule("../../other/lib.git"), None),
        (add_submodule("../lib.git", "--force"), None),
    ],
)
def test_pin_is_found_only_for_the_library_and_with_a_safe_name(texts, expected):
    assert find_pin(build_files(texts, {"vendor/lib": OLD, "--force": OLD}), LIBRARY) == expected


def test_submodules_are_listed_despite_quotes_comments_and_other_sections():
    text = '[submodule "a"]\n URL = "../a b.git" # ours\n path=a ; here\n[core]\n url = other\n'
    assert list_submodules(text) == [Submodule("a", "../a b.git")]


@pytest.mark.parametrize(
    ("old", "new"), [("1", "1.1.0"), ("=1.0.0", "=1.1.0"), ("<2, >1.0", "<2, >=1.1.0"), ("1.0.*", "~1.1.0"), ("*", "*")]
)
def test_lower_bound_of_a_cargo_requirement_is_raised(old, new):
    assert raise_lower_bound(old, "1.1.0") == new


ADDRESS = 'git = "https://github.com/acme/lib"'


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (f"[dependencies]\nlib = {{ {ADDRESS} }}", f'[dependencies]\nlib = {{ {ADDRESS}, rev = "{NEW}" }}'),
        (f"[dependencies]\nlib.{ADDRESS}\n", f'[dependencies]\nlib.{ADDRESS}\nlib.rev = "{NEW}"\n'),
        (
            f"[dev-dependencies.lib]\r\n{ADDRESS} # ours\r\n",
            f'[dev-dependencies.lib]\r\n{ADDRESS} # ours\r\nrev = "{NEW}"\r\n',
        ),
        (
            f"# tag='v1'\n[patch.crates-io]\nlib = {{ tag='v1', {ADDRESS} }}",
            f"# tag='v1'\n[patch.crates-io]\nlib = {{ rev='{NEW}', {ADDRESS} }}",
        ),
    ],
)
def test_cargo_git_pin_moves_in_each_layout_and_gets_no_lock_file(old, new):
    before = build_files({"Cargo.toml": old})
    cargo = get_toolchain("cargo")

    move = cargo.plan_move(before, find_pin(before, LIBRARY), NEW)

    assert (move.edits, move.commands) == ({"Cargo.toml": new}, ())
    assert cargo.moves_only_pins(before, build_files(move.edits), ["lib"])


def write_cargo(version, need):
    def describe(name, version, dependencies="[]"):
        source = f'source = "sparse+https://registry.test/"\nchecksum = "hash-{name}"\n'
        return f'[[package]]\nname = "{name}"\nversion = "{version}"\n{source}dependencies = {dependencies}\n'

    app = '[[package]]\nname = "app"\nversion = "0.1.0"\ndependencies = ["lib", "other"]\n'
    lock = app + describe("lib", version, [need]) + describe("other", "3.0.0") + describe(need, "5.0.0")
    return {"Cargo.toml": f'[dependencies]\nlib = "{version}"\nother = "3"\n', "Cargo.lock": lock}


def write_go(version, need):
    required = f"lib v{version}\nother v1.3.0\n{need} v1.5.0 // indirect\nshared v1.4.0 // indirect"
    return {
        "go.mod": f"module app\ngo 1.21\nrequire (\n{required}\n)\n",
        "go.sum": f"lib v{version} h1:hash-lib\nother v1.3.0 h1:hash-other\n",
    }


MOVES = {
    "cargo": (write_cargo("1.0.0", "dropped"), write_cargo("1.1.0", "added")),
    "go": (write_go("1.0.0", "dropped"), write_go("1.1.0", "added")),
}
"""For each row, the files before and after a move to a version that drops one dependency and adds another."""


def is_accepted(row, after, packages=("lib",)):
    return get_toolchain(row).moves_only_pins(build_files(MOVES[row][0]), build_files(after), packages)


@pytest.mark.parametrize("row", MOVES)
def test_guard_accepts_a_move_only_for_its_package_and_with_the_same_well_formed_files(row):
    after = MOVES[row][1]
    assert is_accepted(row, after)
    assert not is_accepted(row, after, ["other"])
    for path in after:
        assert not is_accepted(row, after | {path: "[" * 5000})
        assert not is_accepted(row, after | {f"new/{path}": after[path]})
        assert not is_accepted(row, {name: text for name, text in after.items() if name != path})


@pytest.mark.parametrize(
    ("row", "old", "new"),
    [
        *((row, "hash-other", "hash-changed") for row in MOVES),
        ("cargo", "3.0.0", "3.1.0"),
        ("cargo", 'lib = "1.1.0"', 'lib = { version = "1.1.0", path = "../lib" }'),
        ("cargo", 'other = "3"', 'other = "3"\n[package]\nbuild = "else.rs"'),
        ("cargo", 'registry.test/"\nchecksum = "hash-lib', 'elsewhere.test/"\nchecksum = "hash-lib'),
        ("cargo", 'registry.test/"\nchecksum = "hash-added', 'elsewhere.test/"\nchecksum = "hash-added'),
        ("cargo", "['added']", "[]"),
        ("go", "other v1.3.0\n", "other v1.4.0\n"),
        ("go", "shared v1.4.0", "shared v1.3.0"),
        ("go", "added v1.5.0 // indirect", "added v1.5.0"),
        ("go", "go 1.21", "go 1.21\nreplace lib => ../lib"),
        ("go", "go 1.21", "go 1.22\ngodebug tlsrsakex=1"),
        ("go", "lib v1.1.0\n", "lib v1.0.0\n"),
    ],
)
def test_guard_refuses_a_move_with_one_more_change(row, old, new):
    spoiled = {path: text.replace(old, new) for path, text in MOVES[row][1].items()}
    assert spoiled != MOVES[row][1]
    assert not is_accepted(row, spoiled)


def test_go_guard_accepts_a_later_go_only_with_a_moved_pin():
    def raise_go(texts):
        return texts | {"go.mod": texts["go.mod"].replace("go 1.21", "go 1.25\ntoolchain go1.25.1")}

    unmoved, moved = map(raise_go, MOVES["go"])

    assert is_accepted("go", moved)
    assert not is_accepted("go", unmoved)


@pytest.mark.parametrize(
    ("address", "submodules", "expected"),
    [
        ("../lib.git", {"lib": NEW, "other": OLD}, True),
        ("../else.git", {"lib": NEW, "other": OLD}, False),
        ("../lib.git", {"lib": NEW, "other": NEW}, False),
        ("../lib.git", {"other": OLD}, False),
    ],
)
def test_guard_accepts_only_another_commit_of_the_named_submodule(address, submodules, expected):
    before = build_files(add_submodule("../lib.git", "lib"), {"lib": OLD, "other": OLD})
    after = build_files(add_submodule(address, "lib"), submodules)
    assert get_toolchain("submodules").moves_only_pins(before, after, ["lib"]) is expected
