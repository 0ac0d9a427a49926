"""Reading a large review in Chromium. The checks are in reading.mjs."""

import pytest

from bot.dashboard.review import branches
from tests.dashboard.browser_harness import browse_as
from tests.dashboard.browser_harness import chromium as chromium
from tests.dashboard.night_harness import Work, play_night
from tests.dashboard.visitor import Visitor


@pytest.mark.long
def test_diffs_load_as_needed_and_keys_step_through_files(chromium, monkeypatch):
    monkeypatch.setattr(branches, "MAX_INLINE_COMMITS", 1)
    lock = "".join(f"package {index}\n" for index in range(150))
    code = "def pay(order):\n    return round(order.net, 2)\n"
    first = Work("Pay", files={"pay.py": code, "yarn.lock": lock})
    night = play_night([first, Work("Add VAT", files={"pay.py": code.replace("net", "gross")})])
    assert browse_as(Visitor(night, "anna"), "reading.mjs", chromium, night.path) == 0
