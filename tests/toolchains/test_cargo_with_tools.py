"""The harder links and moves of cargo, with the real tool."""

import pytest

from tests.toolchains.kits.cargo import HALF, CargoKit, format_manifest, format_test
from tests.toolchains.kits.kit import write_files
from tests.toolchains.rows_harness import HOST, Workbench


@pytest.fixture
def bench(tmp_path):
    with CargoKit(tmp_path / "kit") as kit:
        bench = Workbench(kit, tmp_path)
        bench.seed_library()
        yield bench


def publish(bench, name, version, *dependencies, code=""):
    code = code or f'pub const VERSION: &str = "{version}";\n'
    bench.kit.publish({"Cargo.toml": format_manifest(name, version, *dependencies), "src/lib.rs": code})


def seed_app(bench, condition, *dependencies):
    manifest = format_manifest("app", "1.0.0", *dependencies)
    files = {"Cargo.toml": manifest, "src/lib.rs": format_test("it", condition), ".gitignore": "target\n"}
    write_files(bench.locate("app"), files)
    bench.kit.run(bench.locate("app"), "cargo", "generate-lockfile")
    bench.commit("app", {})


@pytest.mark.long
def test_library_that_gains_a_dependency_is_linked_and_moved_without_other_upgrades(bench):
    for name in ("other", "shared"):
        publish(bench, name, "1.0.0")
    condition = 'lib::half(4) == 2 && other::VERSION == "1.0.0"'
    seed_app(bench, condition, 'other = "1"', 'shared = "1"', 'lib = { version = ">=1.0, <2" } # ours')
    for name in ("other", "shared", "added"):
        publish(bench, name, "1.5.0")
    code = f"pub use added::VERSION;\n{HALF}"
    bench.commit(
        "lib", {"Cargo.toml": format_manifest("lib", "0.9.0", 'shared = "1"', 'added = "1"'), "src/lib.rs": code}
    )

    bench.test_with_link("lib")

    publish(bench, "lib", "1.1.0", 'shared = "1.5"', 'added = "1"', code=code)
    publish(bench, "lib", "1.2.0")
    before, after = bench.move_and_test("1.1.0")
    assert after.texts["Cargo.toml"] == before.texts["Cargo.toml"].replace(">=1.0,", ">=1.1.0,")


@pytest.mark.long
def test_transitive_library_is_linked_and_moved_in_the_lock_file(bench):
    publish(bench, "middle", "1.0.0", 'lib = "1"', code="pub use lib::*;\n")
    seed_app(bench, "middle::half(4) == 2", 'middle = "1"')
    bench.commit("lib", bench.kit.build_library_files("2.0.0", HALF))

    bench.test_with_link("lib")

    publish(bench, "lib", "1.1.0", code=HALF)
    publish(bench, "lib", "1.2.0")
    _, after = bench.move_and_test("1.1.0")
    assert [*after.texts] == ["Cargo.lock"]


@pytest.mark.long
def test_two_crates_on_a_branch_of_one_repository_are_linked_and_moved_together(bench):
    workspace = format_manifest("lib") + '\n[workspace]\nmembers = ["part"]\n'
    part = {"part/Cargo.toml": format_manifest("part"), "part/src/lib.rs": ""}
    bench.commit("lib", {"Cargo.toml": workspace, **part})
    pin = f'{{ git = "https://{HOST}/acme/lib.git", branch = "main" }}'
    seed_app(bench, "part::half(lib::double(2)) == 2", f"lib = {pin}", f"part = {pin}")
    commit = bench.commit("lib", {"part/src/lib.rs": HALF})

    bench.test_with_link("lib")

    bench.move_and_test(commit)


@pytest.mark.long
@pytest.mark.parametrize(("requirement", "target"), [(">=1.0, <1.1", "1.1.0"), ("1", "1.9.0")])
def test_move_beyond_an_upper_bound_or_to_a_missing_release_fails(bench, requirement, target):
    seed_app(bench, "true", f'lib = "{requirement}"')
    publish(bench, "lib", "1.1.0")
    publish(bench, "lib", "1.10.0")

    with pytest.raises(AssertionError, match="failed"):
        bench.move(target)


@pytest.mark.long
def test_move_to_the_next_major_version_leaves_the_old_one_to_another_crate(bench):
    publish(bench, "middle", "1.0.0", 'lib = "1"')
    seed_app(bench, 'lib::VERSION == "2.0.0"', 'middle = "1"', 'lib = "1"')
    publish(bench, "lib", "2.0.0")
    publish(bench, "lib", "2.1.0")

    bench.move_and_test("2.0.0")


def seed_true_and_false_base(bench):
    """Let the app need the true crate through the library, and publish a stranger's one. Return its source."""
    code = 'pub const VERSION: &str = "true";\n'
    bench.commit("base", {"Cargo.toml": format_manifest("base"), "src/lib.rs": code})
    publish(bench, "base", "1.0.0")
    seed_app(bench, 'lib::VERSION == "true"', 'lib = "1"')
    bench.commit("lib", {"src/lib.rs": "pub use base::VERSION;\n"})
    return f'{{ git = "https://{HOST}/acme/base.git", version = "1" }}'


@pytest.mark.long
@pytest.mark.parametrize("old_dependencies", [(), ('base = "1"',)])
def test_dependency_of_a_library_comes_from_its_new_git_source(bench, old_dependencies):
    publish(bench, "lib", "1.0.1", *old_dependencies)
    source = seed_true_and_false_base(bench)
    bench.commit("lib", {"Cargo.toml": format_manifest("lib", "1.1.0", f"base = {source}")})

    bench.test_with_link("lib")


@pytest.mark.long
def test_link_fails_until_the_project_repeats_the_patch_of_a_new_dependency(bench):
    patch = f"[patch.crates-io]\nbase = {seed_true_and_false_base(bench)}"
    bench.commit("lib", {"Cargo.toml": format_manifest("lib", "1.1.0", 'base = "1"', patch)})

    with pytest.raises(AssertionError, match="\necos cannot link lib, since it would get base from the registry"):
        bench.test_with_link("lib")

    seed_app(bench, 'lib::VERSION == "true"', 'lib = "1"', patch)
    bench.test_with_link("lib")


def from_git(name, reference='branch = "main"'):
    return f'{name} = {{ git = "https://{HOST}/acme/{name}.git", {reference} }}'


def commit_crate(bench, name, version, *dependencies, code=""):
    return bench.commit(name, {"Cargo.toml": format_manifest(name, version, *dependencies), "src/lib.rs": code})


@pytest.mark.long
@pytest.mark.parametrize(("built", "released"), [("1.0.0", "1.1.0"), ("2.0.0", "2.0.0")])
def test_releases_of_a_diamond_move_together_with_the_versions_of_their_rehearsal(bench, built, released):
    for name in ("shared", "other"):
        publish(bench, name, "1.0.0")
    publish(bench, "middle", "1.0.0", 'lib = "=1.0.0"')
    condition = 'middle::half(4) == lib::half(4) && other::VERSION == "1.0.0"'
    seed_app(bench, condition, 'lib = "1"', 'middle = "1"', 'shared = "1"', 'other = "1"')
    for name in ("shared", "other", "added", "lib"):
        publish(bench, name, "1.5.0")
    needs = ('shared = "1.5"', 'added = "1"')
    commit_crate(bench, "lib", built, *needs, code=HALF)
    commit_crate(bench, "middle", built, f'lib = "{built}"', code="pub use lib::*;")

    tried = bench.try_moves([*bench.list_targets(""), *bench.list_targets("", "middle")])

    publish(bench, "lib", released, *needs, code=HALF)
    publish(bench, "middle", released, f'lib = "{released}"', code="pub use lib::*;")
    for name in ("shared", "added", "middle"):
        publish(bench, name, "1.6.0")
    bench.move_as_tried([*bench.list_targets(released), *bench.list_targets(released, "middle")], tried)
    assert bench.find_pin().current == bench.find_pin("middle").current == released


@pytest.mark.long
@pytest.mark.parametrize("follows_branch", [False, True])
@pytest.mark.parametrize("others", [(), ('other = "1"',)])
def test_commits_of_a_diamond_move_together_and_other_branches_stay_as_tried(bench, follows_branch, others):
    def require(name, commit):
        return from_git(name) if follows_branch else from_git(name, f'rev = "{commit}"')

    def commit_work():
        lib = commit_crate(bench, "lib", "1.1.0", from_git("added"), 'first = "1"', code=HALF)
        middle = commit_crate(bench, "middle", "1.0.0", require("lib", lib), code="pub use lib::*;")
        pairs = ((lib, "lib"), (middle, "middle"))
        return [target for pair in pairs for target in bench.list_targets(*pair, follows_branch=follows_branch)]

    for name in ("other", "first"):
        publish(bench, name, "1.0.0")
    kept = commit_crate(bench, "kept", "1.0.0")
    old_lib = require("lib", bench.commit("lib", {}))
    old_middle = require("middle", commit_crate(bench, "middle", "1.0.0", old_lib))
    seed_app(bench, "middle::half(4) == lib::half(4)", old_lib, old_middle, from_git("kept"), *others)
    for name in ("kept", "added"):
        commit_crate(bench, name, "1.0.0")
    scratch = commit_work()

    tried = bench.try_moves(scratch)

    merged = commit_work()
    publish(bench, "first", "1.1.0")
    for name in ("added", "lib"):
        bench.commit(name, {})
    after = bench.move_as_tried(merged, tried)
    assert ("Cargo.toml" not in after.texts) is follows_branch
    assert [bench.find_pin(name).current for name in ("lib", "middle")] == [target.target for target in merged]
    assert not any(target.target in after.texts["Cargo.lock"] for target in scratch)
    assert kept in after.texts["Cargo.lock"]


@pytest.mark.long
def test_library_in_a_subfolder_brings_a_new_crate_with_a_version_of_its_own(bench):
    seed_app(bench, "lib::half(4) == 2", 'lib = "1"')
    files = {
        "rust/lib/Cargo.toml": format_manifest("lib", "1.1.0", 'part = { path = "../part", version = "0.3" }'),
        "rust/lib/src/lib.rs": "pub use part::*;",
        "rust/part/Cargo.toml": format_manifest("part", "0.3.0"),
        "rust/part/src/lib.rs": HALF,
    }
    bench.commit("many", files)

    bench.test_with_link("many")
    tried = bench.try_moves(bench.list_targets("", "many"))

    publish(bench, "part", "0.3.0", code=HALF)
    publish(bench, "part", "0.3.1")
    publish(bench, "lib", "1.1.0", 'part = "0.3"', code="pub use part::*;")
    bench.move_as_tried(bench.list_targets("1.1.0", "many"), tried)


@pytest.mark.long
def test_pin_that_was_tried_but_is_kept_stays_at_its_version(bench):
    publish(bench, "kept", "1.0.0")
    seed_app(bench, "true", 'lib = "1"', 'kept = "1"')
    commit_crate(bench, "kept", "1.1.0")
    tried = bench.try_moves([*bench.list_targets(""), *bench.list_targets("", "kept")])
    for name in ("lib", "kept"):
        publish(bench, name, "1.0.1")

    bench.move_together(bench.list_targets("1.0.1"), tried)

    assert bench.find_pin("kept").current == "1.0.0"


@pytest.mark.long
def test_rehearsal_fails_if_another_crate_keeps_the_copy_from_the_registry(bench):
    publish(bench, "middle", "1.0.0", 'lib = "1"')
    seed_app(bench, "true", 'middle = "1"')
    commit_crate(bench, "lib", "2.0.0")

    with pytest.raises(AssertionError, match="did not match any packages"):
        bench.try_moves(bench.list_targets(""))


@pytest.mark.long
def test_local_build_is_tried_without_a_lock_file(bench):
    manifest = format_manifest("app", "1.0.0", 'lib = "1"')
    bench.commit("app", {"Cargo.toml": manifest, **bench.kit.app_change})
    bench.commit("lib", bench.kit.library_change)
    publish(bench, "lib", "1.2.0")
    bench.kit.setup = ()
    bench.kit.test = (("cargo", "test", "--lib"),)

    assert "Cargo.lock" not in bench.try_moves(bench.list_targets("")).texts
