"""Each kind of request on the way from a plan to its merge fails in each way, and the run ends as the calm one does.

``ECOS_SWEEP_KIND='runner POST /pulls'`` lets only the kinds fail that contain these words.
"""

import asyncio
import os

import pytest

from tests.runner.sweep.network import Way, shorten_pauses
from tests.runner.sweep.whole_path import WholePath

ONLY_KIND = os.environ.get("ECOS_SWEEP_KIND", "")
GROUPS = {"bot": ("bot",), "machine": ("runner", "git", "rpc")}
"""The kinds that fail in the same run, by their beginnings."""


@pytest.fixture(scope="module")
def calm(tmp_path_factory):
    """Return the kinds of requests in a run without faults, and how that run ends."""
    path = WholePath()
    end = asyncio.run(path.play(tmp_path_factory.mktemp("calm")))
    assert (end["pins the merged library"], end["forbidden"], end["parked"]) == (True, [], [])
    assert all(any(map(kind.startswith, GROUPS.values())) for kind in path.network.kinds)
    return path.network.kinds, end


@pytest.mark.long
@pytest.mark.parametrize("group", GROUPS)
@pytest.mark.parametrize("way", Way)
def test_plan_ends_as_in_a_calm_run_although_each_kind_of_request_fails(calm, tmp_path, monkeypatch, *, group, way):
    def is_chosen(kind):
        return kind.startswith(GROUPS[group]) and ONLY_KIND in kind

    calm_kinds, calm_end = calm
    chosen_kinds = set(filter(is_chosen, calm_kinds))
    if ONLY_KIND and not chosen_kinds:
        pytest.skip("the group does not have that kind")
    shorten_pauses(monkeypatch)
    path = WholePath(way, is_chosen)

    assert asyncio.run(path.play(tmp_path)) == calm_end
    assert chosen_kinds
    assert chosen_kinds - path.network.failed_kinds == set()
