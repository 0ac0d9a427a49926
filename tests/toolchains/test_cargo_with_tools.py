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
