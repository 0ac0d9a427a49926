"""Groups of members under every fault there is: what is agreed on holds, and a planted bug shows."""

from functools import partial

import pytest

from bot.lab.simulation.options import drawn
from bot.lab.simulation.result import RunResult
from bot.lab.simulation.run import Run
from tests.lab.simulation.mutants import Tune, as_drawn, must_be_found
from tests.lab.simulation.mutants_of_calls import CALLS
from tests.lab.simulation.mutants_of_ecos import MUTANTS as MUTANTS_OF_ECOS
from tests.lab.simulation.mutants_of_elections import ELECTIONS
from tests.lab.simulation.mutants_of_groups import GROUPS
from tests.lab.simulation.mutants_of_membership import MEMBERSHIP
from tests.lab.simulation.mutants_of_the_log import LOG

pytestmark = pytest.mark.slow

SECONDS = 30
MUTANTS = ELECTIONS | LOG | MEMBERSHIP | CALLS


def outcome(seed: int, tune: Tune) -> RunResult:
    return Run(tune(drawn(seed, seconds=SECONDS))).build_result()


def test_every_bug_can_be_planted(monkeypatch: pytest.MonkeyPatch) -> None:
    """Also those that only `make test-long` looks for: a renamed function shows here at once."""
    plants = [one.plant for one in MUTANTS.values()]
    plants += [one.plant for one in MUTANTS_OF_ECOS.values()]
    plants += [one.plant for one in GROUPS.values()]
    for plant in plants:
        with monkeypatch.context() as patch:
            plant(patch)


@pytest.mark.long
@pytest.mark.parametrize("name", MUTANTS)
def test_a_planted_bug_is_found(name: str) -> None:
    mutant = MUTANTS[name]

    must_be_found(mutant.plant, mutant.seeds, partial(outcome, tune=mutant.tune), mutant.by)


@pytest.mark.long
def test_a_member_takes_no_snapshot_while_it_installs_one() -> None:
    """With this seed, one arrives just when the member's own is due."""
    assert outcome(242, as_drawn).has_passed
