"""A registry that fails in unknown words during a rehearsal starts no repair, although the caches are filled."""

from copy import replace
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler

import pytest

from bot.runner.pins.combination import CombinationBuilder
from tests.runner.pins.graphs.graph import NAMES, draw_graph
from tests.runner.pins.graphs.harness import open_graph_plan

pytestmark = [pytest.mark.slow, pytest.mark.long, pytest.mark.anyio]


class _ForeignProxy(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_error(HTTPStatus.IM_A_TEAPOT, "Passerelle en panne")

    def do_HEAD(self):
        self.do_GET()

    def log_message(self, *arguments):
        pass


@pytest.mark.parametrize("seed", [pytest.param(31, id="uv"), pytest.param(29, id="npm")])
async def test_registry_that_fails_in_unknown_words_starts_no_repair(tmp_path, monkeypatch, seed):
    build = CombinationBuilder.build
    # The registry lets a cache keep the raised package, but not the added one.
    graph = replace(draw_graph(seed), adder=None, raiser=NAMES[0])
    async with open_graph_plan(tmp_path, graph) as plan:

        async def build_during_outage(builder, lock_patch):
            plan.registry.RequestHandlerClass = _ForeignProxy
            return await build(builder, lock_patch)

        monkeypatch.setattr(CombinationBuilder, "build", build_during_outage)

        assert await plan.run_once() == ["pull-request", "pull-request"]

        assert any("cannot be tested for now" in event.detail for event in plan.machine.events)
