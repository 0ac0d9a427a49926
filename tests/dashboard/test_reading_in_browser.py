"""Reading a review in Chromium. The checks are in reading.mjs and first_screen.mjs."""

import pytest

from bot.dashboard.review import branches
from tests.dashboard.browser_harness import browse_as
from tests.dashboard.browser_harness import chromium as chromium
from tests.dashboard.mornings_harness import FEATURE, MANUAL, play_morning
from tests.dashboard.night_harness import Work, play_night
from tests.dashboard.visitor import Visitor
from tests.features.agents.runs.joint_harness import API


@pytest.mark.long
def test_diffs_load_as_needed_and_keys_step_through_files(chromium, monkeypatch):
    monkeypatch.setattr(branches, "MAX_INLINE_COMMITS", 1)
    lock = "".join(f"package {index}\n" for index in range(150))
    code = "def pay(order):\n    return round(order.net, 2)\n"
    first = Work("Pay", files={"pay.py": code, "yarn.lock": lock})
    night = play_night([first, Work("Add VAT", files={"pay.py": code.replace("net", "gross")})])
    assert browse_as(Visitor(night, "anna"), "reading.mjs", chromium, night.path) == 0


@pytest.mark.long
def test_first_changed_line_is_on_the_first_screen_and_for_a_plan_of_two_on_the_second(chromium):
    one = play_morning([FEATURE])
    pull_path = f"/review/gerivdb/{one.pulls[API].replace('#', '/')}"
    assert browse_as(Visitor(one, "anna"), "first_screen.mjs", chromium, f"{one.path}#1", f"{pull_path}#1") == 0
    two = play_morning([FEATURE, MANUAL])
    assert browse_as(Visitor(two, "anna"), "first_screen.mjs", chromium, f"{two.path}#2") == 0
