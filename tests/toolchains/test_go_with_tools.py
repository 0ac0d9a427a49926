"""The harder links and moves of Go, with the real tool."""

from copy import replace

import pytest

from bot.toolchains.go.row import Go
from bot.toolchains.toolchain import MoveTarget
from tests.toolchains.kits.go import DOUBLE, HALF, MODULE, GoKit, format_module, format_test
from tests.toolchains.kits.kit import write_files
from tests.toolchains.rows_harness import Workbench

DIVIDE = "package divide\n\nfunc By(a, b int) int { return a / b }\n"
HALF_BY_DIVIDE = 'package lib\n\nimport "example.test/divide"\n\nfunc Half(n int) int { return divide.By(n, 2) }\n'


@pytest.fixture
def bench(tmp_path):
    with GoKit(tmp_path / "kit") as kit:
        yield Workbench(kit, tmp_path)


def seed_app(bench, folder, imported, *lines):
    files = {
        "go.mod": format_module("example.test/app", *lines),
        "half_test.go": format_test("Half", "lib.Half(4) == 2", imported),
    }
    write_files(bench.locate("app") / folder, files)
    bench.kit.run(bench.locate("app") / folder, "go", "mod", "tidy")
    bench.commit("app", {})


@pytest.mark.long
@pytest.mark.parametrize("folder", [".", "member"])
def test_second_major_version_with_a_new_dependency_and_a_later_go_is_linked_and_moved(bench, folder):
    module = f"{MODULE}/v2"
    bench.kit.publish(module, "2.0.0", {"go.mod": format_module(module), "lib.go": DOUBLE})
    bench.kit.publish(
        "example.test/divide", "1.0.0", {"go.mod": format_module("example.test/divide"), "divide.go": DIVIDE}
    )
    manifest = format_module(module, "require example.test/divide v1.0.0")
    manifest = manifest.replace("go 1.21", "go 1.22.0")
    if folder != ".":
        bench.commit("app", {"go.work": "go 1.21\n\nuse ./member\n"})
        bench.kit.test = (("go", "test", "-vet=off", "./member/..."),)
    seed_app(bench, folder, module, f"require {module} v2.0.0")
    files = {"go.mod": manifest, "lib.go": HALF_BY_DIVIDE}
    bench.commit("lib", files)

    bench.test_with_link("lib")
    tried = bench.try_moves(bench.list_targets(""))

    bench.kit.publish(module, "2.1.0", files)
    bench.kit.publish(module, "2.2.0", files)
    bench.move_as_tried(bench.list_targets("2.1.0"), tried)
    assert bench.find_pin().current == "2.1.0"


@pytest.mark.long
def test_fork_that_replaces_its_original_is_linked_and_moved(bench):
    original = "example.test/original"
    files = {"go.mod": format_module(original), "lib.go": DOUBLE}
    fork = MODULE.removesuffix(".git")
    bench.kit.publish(fork, "1.0.0", files)
    seed_app(bench, ".", original, f"require {original} v0.5.0", f"replace {original} => {fork} v1.0.0")
    bench.commit("lib", files | {"half.go": HALF})

    bench.test_with_link("lib")
    bench.try_moves(bench.list_targets(""))

    bench.kit.publish(fork, "1.1.0", files | {"half.go": HALF})
    bench.move_and_test("1.1.0")


@pytest.mark.long
def test_vendored_library_is_linked_and_vendored_again_by_the_move(bench):
    bench.seed()
    bench.kit.run(bench.locate("app"), "go", "mod", "vendor")
    bench.commit("app", {})
    bench.commit("lib", bench.kit.library_change)

    bench.test_with_link("lib")
    bench.try_moves(bench.list_targets(""))

    bench.kit.release(bench.locate("lib"))
    bench.move("1.1.0")
    bench.kit.run(bench.check_out(), *bench.kit.test[0])


@pytest.mark.long
def test_new_dependency_of_a_library_comes_from_where_the_project_replaces_it(bench):
    divide = "example.test/divide"
    bench.kit.publish(MODULE, "1.0.0", {"go.mod": format_module(MODULE), "lib.go": DOUBLE})
    bench.kit.publish(divide, "1.0.0", {"go.mod": format_module(divide), "divide.go": DIVIDE.replace("/", "+")})
    bench.commit("app", {"own/go.mod": format_module(divide), "own/divide.go": DIVIDE})
    seed_app(bench, ".", MODULE, f"require {MODULE} v1.0.0", f"replace {divide} => ./own")
    bench.commit("lib", {"go.mod": format_module(MODULE, f"require {divide} v1.0.0"), "lib.go": HALF_BY_DIVIDE})

    bench.test_with_link("lib")


@pytest.mark.long
@pytest.mark.parametrize("is_tagged", [False, True])
def test_commit_that_no_proxy_has_is_tried_and_leaves_no_trace_in_the_move(bench, is_tagged):
    first = bench.commit("lib", {"go.mod": format_module(MODULE), "lib.go": DOUBLE})
    with bench.add_variables({"GOPRIVATE": MODULE}):
        seed_app(bench, ".", MODULE, f"require {MODULE} {first}")
    scratch = bench.commit("lib", {"half.go": HALF})

    with bench.add_variables({"GOPRIVATE": MODULE}):
        tried = bench.try_moves(bench.list_targets(scratch, is_published=False))

    merged = bench.commit("lib", {})
    if is_tagged:
        bench.kit.run(bench.locate("lib"), "git", "tag", "v1.1.0")
    with bench.add_variables({"GOPRIVATE": MODULE}):
        after = bench.move_as_tried(bench.list_targets(merged), tried)
    assert bench.find_pin().current == ("1.1.0" if is_tagged else merged[:12])
    assert scratch[:12] not in str(after.texts)


@pytest.mark.long
def test_module_in_a_subfolder_that_another_library_newly_requires_is_tried_and_moved(bench):
    divide = "example.test/base/divide"
    files = {"go.mod": format_module(divide), "divide.go": DIVIDE}
    bench.kit.publish(divide, "1.0.0", files | {"divide.go": "package divide\n"})
    bench.commit("base", {f"divide/{path}": text for path, text in files.items()})
    bench.seed()
    half = HALF_BY_DIVIDE.replace("example.test/divide", divide)
    bench.commit("lib", {"go.mod": format_module(MODULE, f"require {divide} v1.0.0"), "half.go": half})
    base = bench.read_library("base")
    (pin,) = Go().find_required_pins(bench.read_library("lib").files, "", base)
    indirect = MoveTarget(replace(pin, is_indirect=True), base, "", sibling_name="base")

    tried = bench.try_moves([*bench.list_targets(""), indirect])

    bench.kit.publish(divide, "1.1.0", files)
    bench.commit("lib", {"go.mod": format_module(MODULE, f"require {divide} v1.1.0"), "VERSION": "1.1.0"})
    bench.kit.release(bench.locate("lib"))
    bench.move_as_tried([*bench.list_targets("1.1.0"), replace(indirect, target="1.1.0")], tried)
    bench.test_with_link("base")


@pytest.mark.long
def test_rehearsal_of_a_commit_asks_no_proxy_for_another_private_module(bench):
    divide = MODULE.replace("/lib", "/divide")
    needed = bench.commit("divide", {"go.mod": format_module(divide), "divide.go": DIVIDE})
    bench.kit.run(bench.locate("divide"), "git", "tag", "v1.0.0", needed)
    first = bench.commit("lib", {"go.mod": format_module(MODULE), "lib.go": DOUBLE})
    code = HALF_BY_DIVIDE.replace("example.test/divide", divide)
    with bench.add_variables({"GOPRIVATE": f"{MODULE},{divide}"}):
        seed_app(bench, ".", MODULE, f"require {MODULE} {first}")
        scratch = bench.commit("lib", {"go.mod": format_module(MODULE, f"require {divide} v1.0.0"), "lib.go": code})

        bench.try_moves(bench.list_targets(scratch, is_published=False))
