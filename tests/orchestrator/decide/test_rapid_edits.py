"""When comments are written, edited and deleted rapidly under the faults of ``ecos demo --chaos``, the last text wins.

A failure names its seed: ``pytest tests/orchestrator/decide/test_rapid_edits.py -k 'seed-17'``.
"""

from copy import replace
from random import Random

import pytest

from bot.lab.demo.chaos import TIMEOUTS, Chaos
from bot.lab.sandbox import acts
from tests.conftest import LONG
from tests.features.plans.native.native_harness import (
    CHORE,
    ECO,
    FLUENCE,
    PART,
    PLAN,
    WAITS,
    WORDS,
    list_native_relations,
)
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulationSettings


@pytest.mark.parametrize("seed", range(200 if LONG else 1), ids=lambda seed: f"seed-{seed}")
def test_links_and_github_relations_match_last_text_after_rapid_edits(seed: int) -> None:
    dice = Random(seed)
    faults = Chaos(seed, scenes=1).faults
    webhooks = replace(faults.webhooks, dropped=dice.choice([0, 0.05, 0.3]))
    course = SimulationSettings(
        seed,
        commit=dice.choice([1, 5, 50]),
        round_trip=dice.choice([2, 20, 100]),
        limits=TIMEOUTS.loop,
        allowance=TIMEOUTS.github,
    )
    harness = ReplicaHarness(course, replace(faults, webhooks=webhooks))
    harness.run_until_idle().wait(20_000).run_until_idle()
    crashes = (len(harness.effects) + dice.randrange(40) for _ in range(dice.randrange(4)))
    harness.course = replace(course, crashes=frozenset(crashes))

    relation, target = dice.choice([PART, WAITS]), FLUENCE
    comment = harness.comment("anna", CHORE, f"{WORDS[relation]} {target}")
    for _ in range(dice.randrange(1, 6)):
        harness.wait(dice.randrange(dice.choice([1, 50, 1_500])))
        target = dice.choice([candidate for candidate in (FLUENCE, ECO, PLAN) if candidate != target])
        if dice.random() < 0.3:
            harness.act(acts.DeleteComment("anna", comment))
            comment = harness.comment("anna", CHORE, f"{WORDS[relation]} {target}")
        else:
            harness.edit_comment("anna", comment, f"{WORDS[relation]} {target}")
    for _ in range(3):  # lost webhooks are found only after a while
        harness.run_until_idle().wait(30_000)

    assert harness.list_links() == list_native_relations(harness) == {(CHORE, relation, target)}
