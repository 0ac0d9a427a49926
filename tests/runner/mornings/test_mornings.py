"""Whatever happens while ecos merges and reverts, nothing that passed breaks, and exactly the wanted work arrives."""

import pytest

from bot.runner.jobs import loop
from tests.runner.mornings.morning import Morning
from tests.runner.sweep.network import shorten_pauses

pytestmark = pytest.mark.anyio


# A kill can cancel a request while httpcore2 closes its expired connections. The garbage collector closes the rest.
@pytest.mark.filterwarnings("ignore:unclosed (transport <_SelectorSocketTransport|<socket):ResourceWarning")
@pytest.mark.long
@pytest.mark.parametrize("seed", range(100), ids="seed-{}".format)
async def test_what_passed_still_passes_after_each_merge_and_only_wanted_work_arrives(tmp_path, monkeypatch, seed):
    shorten_pauses(monkeypatch)
    monkeypatch.setattr(loop, "POLL_INTERVAL_SECONDS", 0.7)
    await Morning(seed).play(tmp_path)
