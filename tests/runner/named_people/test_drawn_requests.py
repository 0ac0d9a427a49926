"""People with each role and a bot ask for work in all their ways, in sequences that are drawn from a seed.

No command runs for a text or a commit that a named person has neither written nor allowed. Each request that is
refused says so, and runs after one action of a named person. Somebody who works alone is never asked.
"""

from copy import replace
from random import Random

import pytest

from bot.lab.runs.lab import USER
from tests.choice import mark_long_except
from tests.runner.named_people.play import Play
from tests.runner.named_people.real_laptop import open_real_laptop
from tests.runner.named_people.setting import draw_setting
from tests.runner.named_people.virtual_laptop import VirtualLaptop, run_without_event_loop

pytestmark = [pytest.mark.slow, pytest.mark.guard]

THEMES = ("issue", "pull", "split")
THEMES_WITH_GIT = (*THEMES, "copy")


async def play_sequence(laptop, random, theme, steps):
    play = Play(laptop, random)
    with play.explain_failure():
        await play.open_first_item(theme)
        await play.work()
        for _ in range(steps):
            await play.take_step()
        if laptop.setting.actors == (USER,):
            assert (play.list_notices(), play.allowed_count, play.list_waiting_items()) == ([], 0, [])
        await play.allow_all_requests()
        await play.check_nothing_is_held_back()


@pytest.mark.parametrize("seed", mark_long_except(range(200), 0, 1, 2, 47, 113))
def test_bot_hands_out_only_what_named_people_have_written_or_allowed(seed):
    random = Random(seed)
    laptop = VirtualLaptop(draw_setting(random))
    run_without_event_loop(play_sequence(laptop, random, THEMES[seed % len(THEMES)], steps=8))


@pytest.mark.parametrize("seed", mark_long_except(range(30), 0, 1, 2))
def test_bot_never_asks_a_person_who_works_alone(seed):
    random = Random(seed)
    laptop = VirtualLaptop(replace(draw_setting(random), actors=(USER,)))
    run_without_event_loop(play_sequence(laptop, random, THEMES[seed % len(THEMES)], steps=8))


@pytest.mark.anyio
@pytest.mark.parametrize("seed", mark_long_except(range(24), 1))
async def test_real_runner_runs_only_what_named_people_have_written_or_allowed(seed, tmp_path):
    random = Random(seed)
    async with open_real_laptop(tmp_path, draw_setting(random)) as laptop:
        await play_sequence(laptop, random, THEMES_WITH_GIT[seed % len(THEMES_WITH_GIT)], steps=5)


@pytest.mark.anyio
@pytest.mark.long
@pytest.mark.parametrize("seed", range(8))
async def test_real_runner_never_asks_a_person_who_works_alone(seed, tmp_path):
    random = Random(seed)
    async with open_real_laptop(tmp_path, replace(draw_setting(random), actors=(USER,))) as laptop:
        await play_sequence(laptop, random, THEMES_WITH_GIT[seed % len(THEMES_WITH_GIT)], steps=5)
