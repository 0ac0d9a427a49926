"""Compares the times with their peers and aims, and lays them out as a table."""

from statistics import median
from typing import Any

from benchmarks.everyday.reads import COMMAND_PEER, PAGE_PEER
from benchmarks.harness.report import Rows, spread

READING_COMMANDS = ("status", "ready", "brief", "why", "graph", "plan")
QUICK_SECONDS, LARGE_SECONDS = 0.3, 1.0
QUICK_ITEMS = 2_000
"""Up to this many items, a command that only reads has the aim of a page."""
LEGEND = f"""\
Each size has seconds: in all, of the client's CPU, of the bot's CPU; and the ratio of the first to the peer.
A page's peer is {PAGE_PEER}, and that of all else is {COMMAND_PEER}.
! misses its aim: a page {QUICK_SECONDS} s; a read {QUICK_SECONDS} s up to {QUICK_ITEMS:,} items, and else \
{LARGE_SECONDS:g} s; CPU grows no faster than the items."""


def compute_ratios(rows: Rows) -> dict[str, dict[str, float]]:
    """Divide the times of each row by the median of its peer at the same size."""
    ratios = {}
    for row, samples in rows.samples.items():
        name, item_count = _split_row(row)
        peer = PAGE_PEER if name.startswith("page") else COMMAND_PEER
        if name not in (PAGE_PEER, COMMAND_PEER) and (peer_samples := rows.samples.get(f"{peer} @ {item_count}")):
            peer_seconds = median(sample["wall_s"] for sample in peer_samples)
            ratios[row] = spread(sample["wall_s"] / peer_seconds for sample in samples)
    return ratios


def format_table(report: dict[str, Any]) -> str:
    """Lay out the medians, with a line for each command or page, and columns for each size."""
    medians: dict[str, dict[int, dict[str, float]]] = {}
    for row, measures in (report["ecos"] | report["peers"]).items():
        name, item_count = _split_row(row)
        figures = measures | ({"ratio": report["ratios"][row]} if row in report["ratios"] else {})
        medians.setdefault(name, {})[item_count] = {measure: figure["median"] for measure, figure in figures.items()}
    sizes = sorted({item_count for by_size in medians.values() for item_count in by_size})
    width = max(map(len, medians))
    lines = [
        " " * width + "".join(f" | {f'{size:,} items':<28}" for size in sizes) + " | CPU",
        " " * width + " |   wall   client    bot  peer" * len(sizes) + " | growth",
    ]
    for name, by_size in medians.items():
        cells = (_format_cell(by_size[size], _find_aim(name, size)) for size in sizes)
        lines.append(" | ".join((name.ljust(width), *cells, _format_growth(by_size))))
    return "\n".join((*lines, "", LEGEND, f"Load: {report['load']}. Machine: {report['machine']}"))


def _split_row(row: str) -> tuple[str, int]:
    name, _, item_count = row.rpartition(" @ ")
    return name, int(item_count)


def _find_aim(name: str, item_count: int) -> float | None:
    if name.startswith("page"):
        return QUICK_SECONDS
    if name.split()[1].rstrip(",") in READING_COMMANDS:
        return QUICK_SECONDS if item_count <= QUICK_ITEMS else LARGE_SECONDS
    return None


def _format_cell(figures: dict[str, float], aim_seconds: float | None) -> str:
    mark = "!" if aim_seconds and figures["wall_s"] > aim_seconds else " "
    client, bot = (f"{figures[name]:.3f}" if name in figures else "" for name in ("client_cpu_s", "bot_cpu_s"))
    ratio = f"{figures['ratio']:.3g}" if figures.get("ratio", 1_000) < 1_000 else f"{figures.get('ratio', '')}"
    return f"{figures['wall_s']:7.3f}{mark}{client:>7}{bot:>7}{ratio:>6}"


def _format_growth(by_size: dict[int, dict[str, float]]) -> str:
    """Say by what factor the CPU time grows between the two largest sizes."""
    if len(by_size) < 2:
        return ""
    smaller, larger = sorted(by_size)[-2:]
    before, after = (
        by_size[size].get("client_cpu_s", 0) + by_size[size].get("bot_cpu_s", 0) for size in (smaller, larger)
    )
    if not before:
        return ""
    return f"{after / before:5.1f}{'!' if after / before > larger / smaller else ''}"
