"""Plans over random graphs of packages, with real uv, pip and npm: what is merged is what was tested."""

import json
import re

import pytest

from tests.choice import mark_long_except
from tests.runner.pins.graphs.graph import ADDED, GIT_PINS, NAMES, VERSION_PINS, draw_graph
from tests.runner.pins.graphs.harness import get_package_name, open_graph_plan

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

SEEDS = range(50)


@pytest.mark.parametrize("seed", mark_long_except(SEEDS, 2, 6, 49), ids="seed-{}".format)
async def test_plan_is_merged_as_it_was_tested_or_refused_before_its_first_merge(tmp_path, seed):
    graph = draw_graph(seed)
    async with open_graph_plan(tmp_path, graph) as plan:
        listed = await plan.run_night()
        rows = {get_package_name(row.item): row for row in listed.pulls}
        assert sorted(rows) == [*plan.issues]
        repaired = [name for name, issue in plan.issues.items() if plan.read_prompts(issue)[1:]]
        assert repaired == ([] if graph.app_bound == "none" else [graph.app.name])
        plan.publish_stranger(ADDED, "1.1.0")

        await plan.merge(listed)

        if graph.can_merge:
            assert plan.list_merged() == [*plan.issues]
            assert not any(row.will_stop for row in listed.pulls)
            await check_merged_code(plan, rows)
        else:
            assert plan.list_merged() == []
            assert all(row.will_stop and row.note for row in listed.pulls)
        for user, library in plan.awaited_releases:
            assert f"will wait until you release the merged {library}" in rows[user].pins
        check_sources(plan, tmp_path)
        assert plan.lab.faults() == []


async def check_merged_code(plan, rows):
    """Each fresh clone passes with the new code. An old library was the person's choice, and ecos reminds of it."""
    graph = plan.graph
    brief = json.loads(await plan.run_command("brief", "--all", "--json"))
    reminders = {get_package_name(line["item"]): line["text"] for line in brief["lines"] if line["rule"] == "old-pin"}
    assert not (graph.waits_for_pins and reminders)
    for package in graph.packages:
        report = await plan.read_fresh_report(package)
        plan.transcript.append(f"A fresh clone of {package.name} has {report}")
        assert report["edition"] == "new"
        for name, edition in list_editions(report):
            if name == ADDED and package.has_lock:
                assert edition == "1.0.0", "the version differs from the tried one"
                assert package.name == graph.adder or any(
                    ADDED in line.words for line in rows[package.name].pin_findings
                )
            elif name in NAMES and edition != "new":
                assert (edition, graph.waits_for_pins, graph.get_package(name).is_in_registry) == ("old", False, True)
                assert f"keeps the old {name}" in rows[package.name].pins
                assert f"acme-{name}" in reminders.get(package.name, "")


def list_editions(report):
    """Yield each package that new code has imported, with its edition."""
    for name, used in report["uses"].items():
        yield name, used["edition"]
        if used["edition"] == "new":
            yield from list_editions(used)


def check_sources(plan, tmp_path):
    """No namesake was downloaded, no commit has a local address, and what followed a branch still does."""
    for package in plan.graph.packages:
        assert package.is_in_registry or not plan.registry.was_downloaded(f"acme-{package.name}")
        history = plan.run_git(package.name, "log", "--all", "--patch")
        assert not re.findall(rf".*(?:{re.escape(tmp_path.name)}|file:|ecos-links|\.\./).*", history)
        paths = (plan.projects.manifest, "requirements.txt")
        manifest = plan.run_git(package.name, "grep", "-h", "", "main", "--", *paths)
        for library in map(plan.graph.get_package, package.libraries):
            url = plan.build_url(library.name)
            assert (url in manifest) != library.is_in_registry
            if library.pinned_by == "branch":
                assert re.search(rf'{re.escape(url)}(@|#|", branch = ")main', manifest)


@pytest.mark.parametrize("language", ["python", "node"])
def test_seeds_cover_each_choice_in_each_language(language):
    graphs = [graph for graph in map(draw_graph, SEEDS) if graph.language == language]
    assert {graph.app_bound for graph in graphs} == {"none", "repaired", "stays"}
    graphs = [graph for graph in graphs if graph.can_merge]
    pins = [
        (graph, user, graph.get_package(name)) for graph in graphs for user in graph.packages for name in user.libraries
    ]
    assert {len(graph.packages) for graph in graphs} == {2, 3, 4, 5}
    assert {graph.merge_method for graph in graphs} == {"merge", "squash", "rebase"}
    assert any(graph.adder and graph.app.has_lock for graph in graphs)
    assert any(graph.raiser and graph.app_bound == "none" for graph in graphs)
    assert len({(user.has_lock, library.pinned_by) for _, user, library in pins}) == 2 * len(GIT_PINS + VERSION_PINS)
    choices = {(graph.waits_for_pins, user.tests_new_use, library.is_in_registry) for graph, user, library in pins}
    assert len(choices) == 8
    assert any({*user.libraries} & {*library.libraries} for _, user, library in pins), "no diamond"
