"""What the rows of submodules, Go and cargo read from files, write into them, and let pass as a move."""

from pathlib import PurePath

import pytest

from bot.basics.vocabulary import PinKind
from bot.toolchains.cargo.versions import raise_lower_bound
from bot.toolchains.package_changes import list_package_changes
from bot.toolchains.submodules import Submodule, list_submodules
from bot.toolchains.table import find_pins, get_toolchain
from bot.toolchains.toolchain import Library, MoveRequest, MoveTarget, Pin, ProjectFiles

OLD = "a" * 40
NEW = "b" * 40
MODULE = "github.com/acme/lib"


def build_files(texts, submodules=None):
    return ProjectFiles({path.partition("/")[0] for path in texts}, texts, submodules or {})


LIBRARY = Library(
    "Acme/lib",
    build_files({"go.mod": f"module {MODULE}\n", "Cargo.toml": '[package]\nname = "lib"\n'}),
)


def prepare_moves(texts, target, library=LIBRARY, **options):
    files = build_files(texts)
    targets = [MoveTarget(pin, library, target, **options) for pin in find_pins(files, library)]
    return get_toolchain(targets[0].pin.toolchain).prepare_moves(MoveRequest(PurePath("app"), files, (), targets))


def require(version, rest=""):
    return {"go.mod": f"module app\nrequire (\n\t{MODULE} {version} // indirect\n)\n{rest}"}


def add_submodule(address, path="vendor/lib"):
    return {".gitmodules": f'[submodule "x"]\r\n\tpath = {path}\r\n\turl = {address}\r\n'}


@pytest.mark.parametrize(
    ("texts", "expected"),
    [
        (require("v2.0.0+incompatible"), Pin("go", MODULE, PinKind.RELEASE, "2.0.0")),
        (require(f"v1.0.1-0.20240101000000-{OLD[:12]}"), Pin("go", MODULE, PinKind.COMMIT, OLD[:12], ref=OLD[:12])),
        (require("v1.0.0", f"replace {MODULE} => ../lib"), None),
        (require("v1.0.0", f"replace {MODULE} => github.com/other/lib v1.0.0"), None),
        (
            {"Cargo.toml": '[dependencies]\nmaths = { package = "lib", version = "1" }'},
            Pin("cargo", "lib", PinKind.RELEASE, "1.0.0"),
        ),
        ({"Cargo.toml": '[dependencies]\nlib = { path = "../lib", version = "1" }'}, None),
        (add_submodule("../lib.git"), Pin("submodules", "vendor/lib", PinKind.COMMIT, OLD)),
        (add_submodule("git@github.com:acme/lib"), Pin("submodules", "vendor/lib", PinKind.COMMIT, OLD)),
        (add_submodule("../../other/lib.git"), None),
        (add_submodule("../lib.git", "--force"), None),
    ],
)
def test_pin_is_found_only_for_the_library_and_with_a_safe_name(texts, expected):
    assert find_pins(build_files(texts, {"vendor/lib": OLD, "--force": OLD}), LIBRARY) == (
        [expected] if expected else []
    )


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

    move = prepare_moves(before.texts, NEW)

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
    """Return whether the row accepts ``after``, and shows no more in it than in the tried move of ``lib``."""
    before, tried, moved = map(build_files, (*MOVES[row], after))
    shown = {change for change in list_package_changes(before, tried) if change.package != "lib"}
    return get_toolchain(row).moves_only_pins(before, moved, packages) and all(
        change in shown or (change.package in packages and not change.has_new_source)
        for change in list_package_changes(before, moved)
    )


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
        ("cargo", "hash-added", "hash-changed"),
        (
            "cargo",
            '"1.1.0"\nsource = "sparse+https://registry.test/"\nchecksum = "',
            '"1.0.0"\nsource = "sparse+https://registry.test/"\nchecksum = "new-',
        ),
        (
            "cargo",
            'sparse+https://registry.test/"\nchecksum = "hash-lib',
            'git+https://registry.test/#main"\nchecksum = "hash-lib',
        ),
        ("cargo", '[[package]]\nname = "app"', '[root]\nname = "app"'),
        ("go", "other v1.3.0\n", "other v1.4.0\n"),
        ("go", "shared v1.4.0", "shared v1.3.0"),
        ("go", "added v1.5.0", "added v1.6.0"),
        ("go", "go 1.21", "go 1.21\nreplace lib => ../lib"),
        ("go", "go 1.21", "go 1.21\ngodebug tlsrsakex=1"),
        ("go", "go 1.21", "go 1.25"),
        ("go", "go 1.21", "go 1.21\ntoolchain go1.25.1"),
    ],
)
def test_guard_refuses_a_move_with_one_more_change(row, old, new):
    spoiled = {path: text.replace(old, new) for path, text in MOVES[row][1].items()}
    assert spoiled != MOVES[row][1]
    assert not is_accepted(row, spoiled)


@pytest.mark.parametrize(("new", "expected"), [("fork v1.1.0", True), ("else v1.1.0", False), ("fork main", False)])
def test_go_guard_lets_a_fork_change_only_its_version(new, expected):
    before, after = (build_files(require("v1.0.0", f"replace {MODULE} => {fork}")) for fork in ("fork v1.0.0", new))
    assert get_toolchain("go").moves_only_pins(before, after, [MODULE]) is expected


def test_go_module_that_the_workspace_replaces_is_refused():
    move = prepare_moves(require("v1.0.0") | {"go.work": f"use .\nreplace {MODULE} => {MODULE} v1.0.1"}, "1.1.0")
    assert ([*move.refusals], move.commands) == ([MODULE], ())


def build_crate(version):
    return Library("acme/lib", build_files({"Cargo.toml": f'[package]\nname = "lib"\nversion = "{version}"'}))


@pytest.mark.parametrize("target", ["", "1.1.2"])
@pytest.mark.parametrize(
    ("requirement", "is_conflict"), [(">=1, <1.1", True), ("<=1.1.1", True), ("<=1.1", False), ("=1.0.0", False)]
)
def test_cargo_upper_bound_that_excludes_a_release_or_local_build_is_a_conflict(target, requirement, is_conflict):
    move = prepare_moves({"Cargo.toml": f'[dependencies]\nlib = "{requirement}"'}, target, build_crate("1.1.2"))
    assert bool(move.conflict) is is_conflict
    assert "path" not in move.edits.get("Cargo.toml", "")


def test_local_crate_counts_as_the_next_release_unless_its_version_is_too_low():
    texts = {"Cargo.toml": '[dependencies]\nlib = ">=1.0.0, <=1.0.0"'}
    assert "excludes its next release" in prepare_moves(texts, "", build_crate("1.0.0")).conflict
    assert [*prepare_moves(texts, "", build_crate("0.0.0")).refusals] == ["lib"]


def test_cargo_requirement_that_follows_a_branch_has_nothing_to_move_without_a_lock_file():
    move = prepare_moves({"Cargo.toml": f"[dependencies]\nlib = {{ {ADDRESS} }}"}, NEW, follows_branch=True)
    assert (move.edits, move.commands) == ({}, ())


@pytest.mark.parametrize(("section", "expected"), [("dependencies", ["v1"]), ("dev-dependencies", [])])
def test_crate_passes_on_an_inherited_dependency_but_none_for_development(section, expected):
    texts = {
        "Cargo.toml": f'[workspace.dependencies]\nlib = {{ {ADDRESS}, tag = "v1" }}',
        "middle/Cargo.toml": f'[package]\nname = "middle"\n[{section}]\nlib.workspace = true',
    }
    assert [
        pin.ref for pin in get_toolchain("cargo").find_required_pins(build_files(texts), "middle", LIBRARY)
    ] == expected


def test_copies_of_foreign_packages_in_a_library_are_no_pins():
    copies = build_files({f"third_party/lib/{path}": text for path, text in LIBRARY.files.texts.items()})
    files = build_files(require("v1.0.0") | {"Cargo.toml": '[dependencies]\nlib = "1"'})
    assert len(find_pins(files, LIBRARY)) == 2
    assert find_pins(files, Library("acme/other", copies)) == []


def test_cargo_git_requirement_is_listed_without_credentials():
    text = '[dependencies]\nlib = { git = "https://ada:secret@git.test/a/b/c", tag = "v1" }'
    (package,) = get_toolchain("cargo").list_packages("Cargo.toml", text)
    assert (package.version, package.source) == ("v1", "https://git.test/a/b/c")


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
