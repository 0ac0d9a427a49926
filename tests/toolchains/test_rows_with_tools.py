"""Each kit's app is tested with the unmerged library, and then gets its pin moved, by the real tool."""

import pytest

from bot.basics.vocabulary import PinKind
from tests.toolchains.kits.cargo import CargoGitKit, CargoKit
from tests.toolchains.kits.go import GoCommitKit, GoKit
from tests.toolchains.kits.npm import NpmGitKit, NpmKit
from tests.toolchains.kits.pnpm import PnpmGitKit, PnpmKit
from tests.toolchains.kits.submodules import SubmoduleKit
from tests.toolchains.rows_harness import Workbench

pytestmark = pytest.mark.slow

QUICK_KITS = [SubmoduleKit]
LONG_KITS = [NpmKit, NpmGitKit, PnpmKit, PnpmGitKit, GoKit, GoCommitKit, CargoKit, CargoGitKit]


@pytest.mark.parametrize("kit_class", [*QUICK_KITS, *(pytest.param(kit, marks=pytest.mark.long) for kit in LONG_KITS)])
def test_app_that_needs_a_new_function_passes_with_the_link_and_after_the_move(kit_class, tmp_path):
    with kit_class(tmp_path / "kit") as kit:
        bench = Workbench(kit, tmp_path)
        bench.seed()
        assert bench.find_pin().kind is kit.pin_kind
        commit = bench.commit("lib", kit.library_change)

        bench.test_with_link("lib")

        kit.release(bench.locate("lib"))
        bench.commit("lib", {"later.txt": "The pin must not move this far.\n"})
        bench.move_and_test(commit if kit.pin_kind is PinKind.COMMIT else "1.1.0")
        assert bench.find_pin().current
