"""A library from git that is built at its installation, and needs the unreleased work of another."""

import json

import pytest

from tests.runner.pins.graphs.graph import Graph, Package
from tests.runner.pins.graphs.harness import open_graph_plan
from tests.runner.pins.graphs.projects import NodeProjects

pytestmark = [pytest.mark.long, pytest.mark.slow, pytest.mark.anyio]


class BuiltProjects(NodeProjects):
    lock_command = (*NodeProjects.lock_command, "--ignore-scripts")

    def build_files(self, project):
        files = super().build_files(project)
        if project.name == "birch":
            manifest = json.loads(files[self.manifest]) | {"scripts": {"prepare": "node index.js"}}
            files |= {self.manifest: json.dumps(manifest), ".gitignore": "node_modules\n*.tgz\n"}
        return files


async def test_chain_is_merged_and_no_commit_has_the_local_build(tmp_path, monkeypatch):
    monkeypatch.setattr("tests.runner.pins.graphs.harness.NodeProjects", BuiltProjects)
    chain = (("alder", (), "range"), ("birch", ("alder",), "commit"), ("cedar", ("birch",), "commit"))
    graph = Graph(
        language="node",
        packages=tuple(Package(*row, has_lock=True, tests_new_use=True, bumps_version=True) for row in chain),
        has_uv_sources=False,
        adder=None,
        raiser=None,
        app_bound="none",
        merge_method="squash",
        waits_for_pins=True,
    )
    async with open_graph_plan(tmp_path, graph) as plan:
        listed = await plan.run_night()
        assert not any(row.will_stop for row in listed.pulls)

        await plan.merge(listed)

        assert plan.list_merged() == [*plan.issues]
        assert (await plan.read_fresh_report(graph.app))["uses"]["birch"]["uses"]["alder"]["edition"] == "new"
        assert not any("ecos-builds" in plan.run_git(name, "log", "--all", "--patch") for name in plan.issues)
