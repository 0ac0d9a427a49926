"""Project rules that prevent bugs and that no linter checks.

Each exception to a rule has a reason, and fails its test once the exception is no longer needed.
"""

import ast
import configparser
import gzip
import json
import os
import re
import tomllib
from functools import cache
from itertools import groupby
from pathlib import Path
from typing import Any

import grimp
import pytest
import yaml

from bot.cli.index import COMMANDS_BY_NAME
from bot.features.feature_list import DECLARING_PACKAGES, find_declaring_modules
from bot.github import app_permissions
from bot.runner.jobs.offered_profiles import ALL_KINDS
from bot.system.garbage_collector import pause_garbage_collector
from tests.tidy_harness import ROOT, get_project_relative_path, iter_project_text_files

CODE = sorted((ROOT / "bot").rglob("*.py"))

# The import linter does not see these. For each module: the modules of ecos that it imports by name, and why.
IMPORTS_BY_NAME: dict[str, tuple[set[str], str]] = {
    "bot.api.mcp_server": (set(), "it only loads the package mcp, which is slow to import"),
    "bot.cli.group": (
        {entry.import_path for entry in COMMANDS_BY_NAME.values()},
        "only the command that runs is imported",
    ),
    "bot.crews.worker.providers": (set(), "parts of CrewAI that may not be installed"),
    "bot.lab.runs.importing": (set(), "the tests of a story's repositories, in another process"),
    "bot.app.operations": (
        {
            ".".join(file.relative_to(ROOT).with_suffix("").parts)
            for file in (ROOT / "bot/features").rglob("operations.py")
        },
        "the list of features is too slow to import for the commands of agents",
    ),
    "bot.features.feature_list": (
        {module for package in DECLARING_PACKAGES for module in find_declaring_modules(package)},
        "a kind or a feature is declared once, and imported by no list",
    ),
    "bot.runner.jobs.loop": (
        {f"bot.runner.jobs.kinds.{kind}" for kind in ALL_KINDS},
        "`ecos up` starts without the code of jobs",
    ),
    "bot.runner.jobs.offered_profiles": (set(), "it only lists the names of those modules"),
}

OF_ONE_SYSTEM = re.compile(
    r"import (?:fcntl|filelock|grp|msvcrt|pwd|resource|select|selectors|termios|tty|uvloop|win32\w+|bot.system.windows)"
    r"|os\.(?:fork|kill|killpg|nice|[gs]et\w*[ugs]id|setpgrp|f?ch(?:mod|own)|symlink|sched_\w+|O_(?!RD|WR)\w+)"
    r"|signal\.(?:SIG(?!INT|TERM|_)\w+|sigwait|pthread_\w+|alarm)|shutil\.which|socket\.(?:AF_UNIX|SO_REUSE\w+)"
    r"|\.(?:st_[ug]id|st_mode|chmod|symlink_to|add_signal_handler|connect_(?:read|write)_pipe)"
)
# What only `ecos orchestrate` and the groups of the demo run. They refuse to start on Windows.
POSIX_ONLY = {
    "bot/cli/client/supervised.py": {"os.kill"},
    "bot/cluster/group/local.py": {".symlink_to"},
    "bot/lab/demo/pbft_replica.py": {".connect_read_pipe"},
}

NEVER_WRITTEN = {
    "an address of a package registry": r"py(?:pi|thonhosted)\.org|npm(?:js)\.(?:org|com)",
    # Homebrew has the same folder on every Linux.
    "a path of somebody's machine": r"(?<![\w.-])/(?:work|root|home/(?!linuxbrew/)\w+)/",
}
LIMIT_IN_SECONDS = r"\basyncio\.(?:timeout|timeout_at|wait_for)\(|bot\.tasks import .*wait_for|\btimeout=[\d.]"
LIMITS_IN_SECONDS = {
    "tests/runner/earlier_tests/test_extra_run.py": "the profile's time limit is what it tests",
    "tests/runner/testing/test_red_bases.py": "the command never ends, so the profile's time limit always ends it",
    "tests/features/plans/drafts/research/test_services.py": "its server never answers, so the limit always applies",
    "tests/api/test_parked_command.py": "a minute of virtual time",
    "tests/api/test_slow_clients.py": "the test moves the clock, for clients that never go on",
    "tests/cluster/etcd_group.py": "an hour",
    "tests/cluster/test_etcd.py": "the disk hangs, so the leader always has to step down",
    "tests/cluster/test_etcd_setups.py": "etcd is cut off, so the limit always ends the call",
    "tests/cluster/test_pbft.py": "no quorum answers, so the limit always ends the call",
    "tests/github/test_client.py": "a time-out of the client, against servers that never answer",
    "tests/lab/simulation/twins.py": "ticks of virtual time",
}

# GitHub's name of each permission and event that ecos asks for, and why. Events need the permission at their right.
# https://docs.github.com/webhooks/webhook-events-and-payloads
PERMISSIONS = {
    "metadata": ("read", "repositories, collaborators' roles"),
    "issues": ("write", "comments, labels and reactions on issues"),
    "pull_requests": ("write", "comments, labels and reactions on pull requests"),
    "checks": ("write", "check runs on pull requests, and their buttons"),
    "contents": ("read", "the settings that repositories keep in files, and pushes that change them"),
    "actions": ("read", "whether workflows failed"),
    "merge_queues": ("read", "what a merge queue tries out, which needs the checks too"),
    "statuses": ("read", "whether another CI than GitHub Actions failed"),
}
EVENTS = {
    "issues": "issues",
    "issue_comment": "issues",
    "pull_request": "pull_requests",
    "repository": "metadata",
    "sub_issues": "issues",
    "issue_dependencies": "issues",
    "pull_request_review": "pull_requests",
    "pull_request_review_comment": "pull_requests",
    "check_run": "checks",
    "merge_group": "merge_queues",
    "push": "contents",
    "workflow_run": "actions",
    "status": "statuses",
}

DASHED = {"sub_issues": "sub-issues", "issue_dependencies": "issue-dependencies"}
"""Events whose page GitHub's description names otherwise."""


@cache
def list_nodes_by_file() -> dict[Path, list[ast.AST]]:
    with pause_garbage_collector():  # It would walk the growing trees again and again.
        return {file: list(ast.walk(ast.parse(file.read_text("utf-8")))) for file in CODE}


def test_every_module_with_dynamic_imports_is_in_the_allowlist() -> None:
    importers = {
        get_project_relative_path(file).removesuffix(".py").replace("/", ".")
        for file in CODE
        if re.search(r"\b(?:import_module|__import__|pkgutil|runpy)\b", file.read_text("utf-8"))
    }

    assert importers == IMPORTS_BY_NAME.keys()


def test_dynamic_imports_respect_layers_and_create_no_cycle() -> None:
    contracts = configparser.ConfigParser()
    contracts.read(ROOT / ".importlinter", "utf-8")
    layers = contracts["importlinter:contract:layers"]["layers"].strip().splitlines()
    depth = {name: nth for nth, layer in enumerate(layers) for name in re.findall(r"\w+", layer)}
    graph = grimp.build_graph("bot", cache_dir=None)

    for importer, (targets, _) in IMPORTS_BY_NAME.items():
        for target in targets:
            upper, lower = importer.split(".")[1], target.split(".")[1]
            assert upper == lower or depth[upper] < depth[lower], f"{importer} imports {target}"
            assert graph.find_shortest_chain(importer=target, imported=importer) is None
            graph.add_import(importer=importer, imported=target)


@pytest.mark.slow
def test_source_code_never_uses_builtin_hash() -> None:
    """``hash()`` differs from process to process, so two replicas would differ; digests come from hashlib.

    Only a ``__hash__`` may use it.
    """
    calls = []
    for file, nodes in list_nodes_by_file().items():
        methods = [node for node in nodes if isinstance(node, ast.FunctionDef) and node.name == "__hash__"]
        allowed = {node for method in methods for node in ast.walk(method)}
        calls += [
            f"{get_project_relative_path(file)}:{node.lineno}"
            for node in nodes
            if isinstance(node, ast.Name)
            and node.id == "hash"
            and isinstance(node.ctx, ast.Load)
            and node not in allowed
        ]

    assert calls == []


@pytest.mark.slow
def test_os_specific_apis_are_confined_to_the_system_package() -> None:
    """Most of these are missing on Windows; the others mean something else there. The crews' worker has its own."""
    uses = [
        f"{get_project_relative_path(file)}:{getattr(node, 'lineno', 0)}: {name}"
        for file, nodes in list_nodes_by_file().items()
        for node in nodes
        if file.parent.name != "system" and file != ROOT / "bot/crews/worker/own_process.py"
        for name in _names(node)
        if OF_ONE_SYSTEM.fullmatch(name) and name not in POSIX_ONLY.get(get_project_relative_path(file), ())
    ]

    assert uses == []


def _names(node: ast.AST) -> list[str]:
    match node:
        case ast.Import(names):
            return [f"import {alias.name}" for alias in names]
        case ast.ImportFrom(module, names):
            return [f"import {module}", *(f"{module}.{alias.name}" for alias in names)]
        case ast.Attribute(ast.Name(owner), name):
            return [f"{owner}.{name}", f".{name}"]
        case ast.Attribute(_, name):
            return [f".{name}"]
        case _:
            return []


@pytest.mark.slow
def test_text_io_always_specifies_an_encoding() -> None:
    """On Windows that is not UTF-8."""
    position = {"read_text": 0, "write_text": 1}
    calls = [
        f"{get_project_relative_path(file)}:{node.lineno}"
        for file, nodes in list_nodes_by_file().items()
        for node in nodes
        if isinstance(node, ast.Call) and "encoding" not in {word.arg for word in node.keywords}
        for name in [getattr(node.func, "attr", "")]
        if len(node.args) <= position.get(name, -1)
        or (name in ("open", "fdopen") and any(map(_is_text_mode, node.args)))
        or getattr(node.func, "id", "") == "open"
        or (name in ("run", "Popen") and "text" in {word.arg for word in node.keywords})
    ]

    assert calls == []


def _is_text_mode(node: ast.expr) -> bool:
    return isinstance(node, ast.Constant) and node.value in ("r", "w", "a", "x", "r+", "w+")


def test_repository_has_no_symlinks_or_file_names_invalid_on_windows() -> None:
    names = [get_project_relative_path(file) for file, _ in iter_project_text_files()]

    assert [name for name in names if (ROOT / name).is_symlink()] == []
    assert [name for name in names if re.search(r'[<>:"|?*]', name)] == []
    assert len({name.lower() for name in names}) == len(names)
    assert (ROOT / "app.yml").read_bytes() == (ROOT / "bot/cli/new_app/app.yml").read_bytes()


@pytest.mark.slow
def test_no_file_contains_developer_machine_path_or_package_registry_url() -> None:
    found = [
        f"{get_project_relative_path(file)}:{text[: hit.start()].count(chr(10)) + 1}: {what}"
        for file, text in iter_project_text_files()
        for what, pattern in NEVER_WRITTEN.items()
        for hit in re.finditer(pattern, text)
    ]

    assert found == []


def test_only_allowlisted_test_files_use_wall_clock_timeouts() -> None:
    limited = {
        get_project_relative_path(file)
        for file in (ROOT / "tests").rglob("*.py")
        if re.search(LIMIT_IN_SECONDS, file.read_text("utf-8"))
    }

    assert limited == LIMITS_IN_SECONDS.keys()


def test_source_code_never_calls_asyncio_wait_for() -> None:
    """That is ``bot.system.tasks.wait_for``."""
    assert [
        get_project_relative_path(file) for file in CODE if re.search(r"asyncio\.wait_for\(", file.read_text("utf-8"))
    ] == []


def test_requirements_lock_files_are_consistent_and_cover_dependencies() -> None:
    locks = {
        name: set(re.findall(r"^[a-z0-9.-]+==[^ ]+", lock.read_text("utf-8"), re.MULTILINE))
        for name in ("base", "dev")
        for lock in [ROOT / f"requirements/{name}.txt"]
    }
    project = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))
    needed = project["project"]["dependencies"] + project["project"]["optional-dependencies"]["bus"]
    asked = {re.split(r"[\[<>=;]", d)[0] for d in needed}

    assert asked <= {pin.partition("==")[0] for pin in locks["base"]}
    assert locks["base"] <= locks["dev"]


@pytest.mark.slow
def test_examples_outside_the_lab_name_no_real_account() -> None:
    """The lab has the demo. ``wazaa`` in lower case is a command."""
    real_name = re.compile(r"(?i:gerivdb|\bfluence\b|\bkiva\b|wazaa#)|WAZAA|ECOYSTEM")
    found = [
        f"{path}: {match[0]}"
        for file, text in iter_project_text_files()
        if re.match(r"bot/(?!lab/)|deploy/|docs/.*\.json", path := get_project_relative_path(file))
        if (match := real_name.search(text))
    ]

    assert found == [], "use acme/api"


def test_no_text_advises_to_install_an_extra_of_ecos_by_name() -> None:
    """The package index has an unrelated ``ecos``, so a command must name the source: ``ecos[bus] @ URL``."""
    advice = re.compile(r"install\b.*\becos\[[\w,]+\](?! @|``)")
    found = [
        path
        for file, text in iter_project_text_files()
        if not (path := get_project_relative_path(file)).startswith("tests/") and advice.search(text)
    ]

    assert found == []


def test_ci_workflow_and_ci_script_both_run_the_quick_and_the_slow_tests() -> None:
    workflow = yaml.safe_load((ROOT / ".github/workflows/ci.yml").read_text("utf-8"))
    steps = workflow["jobs"]["test"]["steps"]

    assert "make test test-slow" in [step.get("run") for step in steps]
    assert workflow["permissions"] == {"contents": "read"}
    assert all(re.search(r"@[0-9a-f]{40}$", step["uses"]) for step in steps if "uses" in step)
    assert (ROOT / ".ci/run").read_text("utf-8").endswith("\nmake test\nmake test-slow\nexec make test-daily\n")
    assert os.access(ROOT / ".ci/run", os.X_OK)


def test_scheduled_workflow_runs_every_part_of_the_long_tests() -> None:
    workflow = yaml.safe_load((ROOT / ".github/workflows/long.yml").read_text("utf-8"))
    steps = workflow["jobs"]["test-long"]["steps"]

    assert {"schedule", "workflow_dispatch"} <= workflow[True].keys(), "YAML reads `on` as true"
    assert "make test-long PARTS=${{ matrix.part }} JOBS=4" in [step.get("run") for step in steps]
    parts = workflow["jobs"]["test-long"]["strategy"]["matrix"]["part"]
    lines = re.findall(r"^LONG_PARTS [:+]= (.*)", (ROOT / "make/tests.mk").read_text("utf-8"), re.MULTILINE)
    assert " ".join(lines).split() == parts
    for area, names in groupby(parts, lambda part: part.partition("-")[0]):
        found = list(names)
        assert found == [f"{area}-{number + 1}" for number in range(len(found))], "a gap would leave tests out"
    assert workflow["permissions"] == {"contents": "read"}
    assert all(re.search(r"@[0-9a-f]{40}$", step["uses"]) for step in steps if "uses" in step)


def test_workflows_name_the_version_of_ubuntu() -> None:
    """Newer images lack programs that the jobs take for granted, such as conda."""
    workflows = (yaml.safe_load(path.read_text("utf-8")) for path in (ROOT / ".github/workflows").glob("*.yml"))
    images = {job["runs-on"] for workflow in workflows for job in workflow["jobs"].values()}

    assert {image for image in images if image.startswith("ubuntu")} == {"ubuntu-24.04"}


def test_schedule_starts_no_job_in_a_private_repository() -> None:
    workflow = yaml.safe_load((ROOT / ".github/workflows/long.yml").read_text("utf-8"))

    conditions = {job.get("if") for job in workflow["jobs"].values()}
    assert conditions == {"github.event_name != 'schedule' || github.event.repository.visibility == 'public'"}


def test_ci_does_not_skip_the_tests_that_need_redis_or_etcd() -> None:
    for name in (".ci/run", ".github/workflows/ci.yml", ".github/workflows/long.yml"):
        assert "REDIS_SERVER" in (ROOT / name).read_text("utf-8")
        assert "ETCD" in (ROOT / name).read_text("utf-8")


def test_app_manifest_requests_exactly_the_needed_permissions_and_events() -> None:
    app = yaml.safe_load((ROOT / "app.yml").read_text("utf-8"))

    assert app["default_permissions"] == {name: level for name, (level, _) in PERMISSIONS.items()}
    assert set(app["default_events"]) == EVENTS.keys()
    assert app["default_permissions"] == app_permissions.PERMISSIONS
    assert tuple(app["default_events"]) == app_permissions.EVENTS
    assert set(EVENTS.values()) <= PERMISSIONS.keys()
    assert app["public"] is False


def test_app_permissions_and_events_exist_in_github_openapi_description(conformance_data: Path) -> None:
    api: dict[str, Any] = json.loads(gzip.decompress((conformance_data / "openapi.json.gz").read_bytes()))
    levels = api["components"]["schemas"]["app-permissions"]["properties"]
    webhooks = {hook["post"]["x-github"]["subcategory"] for hook in api["x-webhooks"].values()}

    assert all(level in levels[name]["enum"] for name, (level, _) in PERMISSIONS.items())
    assert webhooks >= {event for event in EVENTS if event not in DASHED} | set(DASHED.values())


def test_no_test_module_is_imported() -> None:
    """Shared code belongs in a harness, so that a test file can be changed or deleted without breaking another."""
    importers = [
        str(file.relative_to(ROOT))
        for folder in ("tests", "benchmarks")
        for file in (ROOT / folder).rglob("*.py")
        if re.search(r"^from tests[\w.]*(\.| import )test_", file.read_text("utf-8"), re.MULTILINE)
    ]

    assert importers == []


def test_suggested_commands_put_an_item_between_single_quotes() -> None:
    """``shell_join`` and the manual do so, and one screen can show commands of both the terminal and the bot."""
    commands = "|".join(COMMANDS_BY_NAME)
    double_quoted = re.compile(rf"""ecos ({commands})( [a-z-]+)? "(\{{|' ~|\w+#)""")
    files = (file for file in (ROOT / "bot").rglob("*") if file.suffix in (".py", ".md", ".html"))

    assert [get_project_relative_path(file) for file in files if double_quoted.search(file.read_text("utf-8"))] == []


def test_suggested_commands_put_nothing_but_an_item_between_single_quotes() -> None:
    """cmd passes single quotes on, and splits the words between them.

    An agent's prompt keeps them, since its shell would run the backticks of a text between double ones.
    """
    prompt = ROOT / "bot/runner/prompts/task.py"
    commands = "|".join(COMMANDS_BY_NAME)
    single_quoted = re.compile(rf"`ecos (?:{commands}) (?:[^`\n]* )?'[\w :?./-]+'")
    files = (file for file in (ROOT / "bot").rglob("*") if file.suffix in (".py", ".md", ".html", ".toml"))
    examples = (f"`{line}`" for entry in COMMANDS_BY_NAME.values() for line in entry.list_example_lines())
    texts = (*examples, *(file.read_text("utf-8") for file in files if file != prompt))

    assert [command for text in texts for command in single_quoted.findall(text)] == []
