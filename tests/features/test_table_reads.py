"""A group of features reads a table of a higher group only if ``ALLOWED_READS`` lists it.

The tables of ``bot/state/feature_tables/`` lie below all features, so the layers of ``.importlinter`` let every
feature import them. Its contracts know only files, but one file has tables of several groups, and its functions
read the tables of other files.
"""

import ast
import re
from collections import defaultdict
from collections.abc import Iterator
from configparser import ConfigParser
from functools import cache
from importlib import import_module
from pathlib import Path

from bot.features.feature_list import find_declaring_modules
from bot.state.tables import FeatureTable

ALLOWED_READS: dict[str, set[str]] = {
    "agents": {"FREEING_TIMES"},
    "pulls": {
        "AGENTS",
        "AGENT_RUNS",
        "BATCH_ISSUES",
        "BRANCH_INSPECTIONS",
        "CLAIMS",
        "COMMENT_RECEIPTS",
        "DROPS",
        "JOB_WAITS",
        "SHARED_RUN_MEMBERS",
        "MARKS",
        "MERGE_TESTS",
        "MERGE_TEST_REGISTRATIONS",
        "PLAN_REVIEWS",
        "PROFILE_ACCOUNTS",
        "PULL_TESTS",
        "QUESTIONS",
        "REMOVED_WORK",
        "REPAIRS",
        "REQUEST_WAITS",
        "RESTORED_ISSUES",
        "PUSHED_COMMITS",
        "RUN_REQUESTS",
        "DEPENDENT_TESTS",
    },
    "plans": {
        "APPROVALS",
        "AGENT_RUNS",
        "BATCH_ISSUES",
        "BRANCHES",
        "CI_RUNS",
        "CLAIMS",
        "EXPIRED_CLAIM_COUNTS",
        "SHARED_RUN_MEMBERS",
        "KEPT_WORKFLOWS",
        "MARKS",
        "MERGED_PULL_MAKERS",
        "QUESTIONS",
        "RELEASES",
        "REMOVED_WORK",
        "REPAIRS",
        "REQUEST_WAITS",
        "SESSIONS",
        "PLAN_FEEDBACK",
    },
    "upkeep": {"AGENTS", "BRANCHES", "CI_RUNS", "CLAIMS", "MARKS", "MERGE_REQUESTS", "REPAIRS", "PUSHED_COMMITS"},
}
"""The tables of higher groups that each group reads, by the names of their constants."""

ROOT = Path(__file__).parents[2]
TABLES_PACKAGE = "bot.state.feature_tables"
IMPORT_STATEMENT = re.compile(rf"(?:from|import) {re.escape(TABLES_PACKAGE)}\b(?:[^\n(#]*\([^)]*\)|.*)")

Definition = tuple[str, str]
"""The full name of a module with tables, and the name of a constant, function or class in it."""


def list_groups_from_top() -> list[str]:
    contracts = ConfigParser()
    contracts.read(ROOT / ".importlinter", "utf-8")
    layers = contracts["importlinter:contract:features"]["layers"].split()
    return [layer for layer in layers if layer != "feature_list"]


def find_owning_groups() -> dict[str, str]:
    """Return the group whose ``Feature`` lists each table, by the table's stored name."""
    owners = {}
    for module in find_declaring_modules("features"):
        if feature := getattr(import_module(module), "FEATURE", None):
            owners |= {table.name: module.split(".")[2] for table in feature.tables}
    return owners


def iter_imports(source: str) -> Iterator[tuple[str, Definition]]:
    """Yield each definition that ``source`` imports from the modules with tables, and what it is called there."""
    for text in IMPORT_STATEMENT.findall(source):
        statement = ast.parse(text).body[0]
        assert isinstance(statement, ast.ImportFrom), f"Write this with `from`: {text}"
        for alias in statement.names:
            local_name = alias.asname or alias.name
            if statement.module == TABLES_PACKAGE:
                for name in re.findall(rf"\b{local_name}\.(\w+)", source):
                    yield local_name, (f"{TABLES_PACKAGE}.{alias.name}", name)
            else:
                yield local_name, (str(statement.module), alias.name)


@cache
def find_direct_uses(module: str) -> dict[str, set[Definition]]:
    """Return the definitions that each definition of ``module`` names."""
    source = (ROOT / f"{module.replace('.', '/')}.py").read_text("utf-8")
    imported = defaultdict[str, set[Definition]](set)
    for local_name, definition in iter_imports(source):
        imported[local_name].add(definition)
    uses = {}
    for statement in ast.parse(source).body:
        names = [node for node in ast.walk(statement) if isinstance(node, ast.Name)]
        used = {definition for name in names for definition in imported.get(name.id, {(module, name.id)})}
        if isinstance(statement, ast.FunctionDef | ast.ClassDef):
            uses[statement.name] = used
        else:
            uses |= {name.id: used for name in names if isinstance(name.ctx, ast.Store)}
    return uses


@cache
def find_reached_tables(start: Definition) -> dict[str, str]:
    """Return the stored name of each table that ``start`` is or uses at any depth, by the name of its constant."""
    tables = {}
    seen = {start}
    waiting = [start]
    while waiting:
        module, name = waiting.pop()
        value = getattr(import_module(module), name, None)
        if isinstance(value, FeatureTable):
            tables[name] = value.name
            continue
        unseen = find_direct_uses(module).get(name, set()) - seen
        seen |= unseen
        waiting += unseen
    return tables


def find_upward_reads() -> dict[tuple[str, str], str]:
    """Return each pair of a group and a higher group's table that it reads, with one place that does so."""
    groups = list_groups_from_top()
    owners = find_owning_groups()
    reads = {}
    for rank, group in enumerate(groups):
        for file in sorted((ROOT / "bot/features" / group).rglob("*.py")):
            for _, definition in iter_imports(file.read_text("utf-8")):
                for table, stored_name in find_reached_tables(definition).items():
                    if owners[stored_name] in groups[:rank]:
                        reads[group, table] = f"{file.relative_to(ROOT)} imports {definition[1]}"
    return reads


def test_groups_read_exactly_the_listed_tables_of_higher_groups() -> None:
    reads = find_upward_reads()
    listed = {(group, table) for group, tables in ALLOWED_READS.items() for table in tables}

    unlisted = [f"Add {table} to {group}: {reads[group, table]}." for group, table in sorted(reads.keys() - listed)]
    unused = [f"Remove {table} from {group}, which does not read it." for group, table in sorted(listed - reads.keys())]

    assert not unlisted + unused, "\n".join(["Change the code, or ALLOWED_READS:", *unlisted, *unused])
