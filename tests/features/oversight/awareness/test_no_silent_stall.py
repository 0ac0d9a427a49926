"""Whenever nothing more happens by itself, the plan is finished, or the brief names a remedy that lets it go on."""

import pytest

from tests.choice import mark_long_except
from tests.features.agents.claims.harness import MINUTE
from tests.features.oversight.awareness.needs_harness import read_stage
from tests.features.oversight.awareness.night_harness import MISHAPS, Night

pytestmark = pytest.mark.slow

MAX_STEPS = 150


@pytest.mark.parametrize("seed", mark_long_except(range(4 * len(MISHAPS)), 0, 3))
def test_plan_finishes_if_the_person_does_only_what_the_brief_says(seed):
    night = Night(seed)
    # Each mishap is the first one of two joint runs and of two lone runs.
    mishaps = [*night.random.sample(MISHAPS, 5), MISHAPS[seed // 2 % len(MISHAPS)]]
    night.cause_mishap(mishaps.pop())
    for _ in range(MAX_STEPS):
        if not night.list_open_issues():
            return
        if mishaps and night.random.random() < 0.4:
            night.cause_mishap(mishaps.pop())
            continue
        night.settle()
        if night.has_runner:
            night.connect_runner()
        was_expected = night.listing().can_go_on
        stage = read_stage(night)
        if stage and stage.condition in ("at-work", "waiting"):
            assert was_expected, "the plan stands still, and does not say so"
        if stage and stage.condition == "stands-still":
            assert night.read_brief()
        if night.run_one_attempt():
            assert was_expected, "an agent started although ecos said that nothing can go on"
        elif night.listing().can_go_on and not night.is_held_by_limit_or_base():
            night.wait(10 * MINUTE)
        else:
            entries = night.read_brief()
            assert entries, f"nothing needs a person, but {night.list_open_issues()} stand still"
            night.apply_remedy(night.random.choice(entries))
    pytest.fail(f"{night.list_open_issues()} never end, and the brief has {night.read_brief()}")
