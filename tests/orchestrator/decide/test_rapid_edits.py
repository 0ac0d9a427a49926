"""Comments are written, edited and deleted in haste, under the faults of ``ecos demo --chaos``: the last words count.

A failure names its seed: ``pytest tests/orchestrator/decide/test_rapid_edits.py -k 'seed-17'``.
"""

from dataclasses import replace
from random import Random

import pytest

from bot.lab.demo.chaos import TIMEOUTS, Chaos
from bot.lab.sandbox import acts
from tests.conftest import LONG
from tests.features.native.test_native import CHORE, ECO, FLUENCE, PART, PLAN, WAITS, WORDS, native
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import Course


@pytest.mark.parametrize("seed", range(200 if LONG else 4), ids=lambda seed: f"seed-{seed}")
def test_links_and_relations_follow_the_last_words(seed: int) -> None:
    dice = Random(seed)
    faults = Chaos(seed, scenes=1).faults
    webhooks = replace(faults.webhooks, dropped=dice.choice([0, 0.05, 0.3]))
    course = Course(
        seed,
        commit=dice.choice([1, 5, 50]),
        round_trip=dice.choice([2, 20, 100]),
        limits=TIMEOUTS.loop,
        allowance=TIMEOUTS.github,
    )
    harness = ReplicaHarness(course, replace(faults, webhooks=webhooks))
    harness.flow().wait(20_000).flow()
    crashes = (len(harness.effects) + dice.randrange(40) for _ in range(dice.randrange(4)))
    harness.course = replace(course, crashes=frozenset(crashes))

    relation, target = dice.choice([PART, WAITS]), FLUENCE
    comment = harness.say("anna", CHORE, f"{WORDS[relation]} {target}")
    for _ in range(dice.randrange(1, 6)):
        harness.wait(dice.randrange(dice.choice([1, 50, 1_500])))
        target = dice.choice([one for one in (FLUENCE, ECO, PLAN) if one != target])
        if dice.random() < 0.3:
            harness.act(acts.DeleteComment("anna", comment))
            comment = harness.say("anna", CHORE, f"{WORDS[relation]} {target}")
        else:
            harness.edit("anna", comment, f"{WORDS[relation]} {target}")
    for _ in range(3):  # lost webhooks are found only after a while
        harness.flow().wait(30_000)

    assert harness.links() == native(harness) == {(CHORE, relation, target)}
