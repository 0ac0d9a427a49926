"""``ecos graph``: shows an item with its links, or who uses whom, now or at an earlier time, as text or SVG."""

from collections.abc import Mapping, Sequence
from pathlib import Path

import click

from bot.basics.errors import Misconfigured, UserMistake
from bot.basics.vocabulary import IssueId
from bot.cli.caller import require_own_process
from bot.cli.client.ledger import LedgerView
from bot.cli.client.new_items import open_ledger_view_for
from bot.cli.output.formatting import parse_time_option, print_safe_text, show_json, show_result, wants_json
from bot.cli.output.uses import format_uses
from bot.cli.terminal import json_option, pass_environment
from bot.dashboard.graphs.mermaid import draw
from bot.features.upkeep.plan_finder.uses.report import UseRow, describe_uses
from bot.orchestrator.say import mermaid, replies
from bot.orchestrator.say.audience import Audience
from bot.record.message import GraphShown
from bot.state.feature_tables.uses import list_unread_repositories, list_uses
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.system.private_files import ensure_private_file

_SVG_STYLESHEET = """<style>
svg { background: #fff; font: 13px system-ui, sans-serif }
text { text-anchor: middle; dominant-baseline: central }
.node, .bare { fill: #fff; stroke: #656d76 }
.inked, .words { fill: #1f2328 }
.words { font-size: 12px }
.behind { fill: #fff }
.edge { fill: none; stroke: #656d76; stroke-width: 1.4 }
.tip { fill: #656d76 }
</style>"""
"""The styles that a standalone SVG file needs. The sandbox's page has its own styles for the same pictures."""


@click.command("graph")
@click.argument("item", required=False)
@click.option("--at", metavar="TIME", help="Show what ecos knew at this time, such as 2026-11-05T20:00:00Z.")
@click.option("--out", metavar="FILE", help="Write the picture to this file, as SVG.")
@json_option()
@pass_environment
def graph_command(environment: Mapping[str, str], item: str | None, at: str | None, out: str | None) -> None:
    """Draw ITEM with everything that is linked to it within two steps.

    Without --out, it prints a Mermaid flowchart, which you can paste into a comment on GitHub.

    Without ITEM, it lists which repository uses which, and the pins that are behind.
    """
    if out is not None:
        require_own_process()
    with open_ledger_view_for(environment, item, parse_time_option(at) if at else None) as ledger:
        if item is None:
            _show_uses(ledger.state, out)
            return
        center = ledger.resolve_item(item)
        audience = ledger.build_audience()
        if out is None:
            text = replies.render_reply((GraphShown(center),), audience)
        else:
            _write_output_file(Path(out), _render_svg(center, ledger))
            text = f"drawn in {out}"
        if wants_json():
            show_json(_build_graph_json(center, audience) | {"file": out})
        else:
            print_safe_text(text)


def _show_uses(state: State, out: str | None) -> None:
    rows = describe_uses(state, list_uses(state))
    if out is None:
        lines = format_uses(rows)
    else:
        _write_output_file(Path(out), _render_uses_svg(rows))
        lines = [f"drawn in {out}"]
    unread = [str(state.repositories[repo].snapshot.name) for repo in list_unread_repositories(state)]
    if unread:
        more = f" and {len(unread) - 1} more" if unread[1:] else ""
        lines.append(f"The manifests of {unread[0]}{more} are not read yet: run `ecos up` or `ecos scan --uses`.")
    show_result({"uses": rows, "unread": unread, "file": out}, lines)


def _render_uses_svg(rows: Sequence[UseRow]) -> str:
    names = sorted({name for row in rows for name in (row["user"], row["library"])})
    behind = {(row["user"], row["library"]) for row in rows if row["behind"]}
    lines = ["flowchart LR", *(f'  n{number}["{name}"]' for number, name in enumerate(names))]
    for user, library in dict.fromkeys((row["user"], row["library"]) for row in rows):
        label = "is behind" if (user, library) in behind else "uses"
        lines.append(f'  n{names.index(user)} -->|"{label}"| n{names.index(library)}')
    svg = draw("\n".join(lines)) if rows else None
    if svg is None:
        raise UserMistake("there are no uses to draw, or too many. Without --out, `ecos graph` lists them")
    return _make_standalone(svg)


def _build_graph_json(center: IssueId, audience: Audience) -> dict[str, object]:
    """Return all items and links around ``center`` as JSON data, including those that the picture leaves out."""
    items = (center, *mermaid.find_neighbours(center, audience))
    names = {item: get_issue_ref(audience.state, item) for item in items}
    nodes = [
        {
            "item": name,
            "title": audience.get_title_text(item),
            "status": audience.work.get_status(item) if item in audience.state.items else None,
        }
        for item, name in names.items()
    ]
    links = [
        {"source": names[link.source], "relation": link.relation, "target": names[link.target]}
        for link in mermaid.list_outgoing_links(items, audience)
        if link.target in names
    ]
    return {"item": names[center], "items": nodes, "links": links}


def _render_svg(item: IssueId, ledger: LedgerView) -> str:
    """Return an SVG document of ``item`` and its linked items. Raises UserMistake if there is nothing to draw."""
    audience = ledger.build_audience()
    block = mermaid.render_neighbourhood(item, mermaid.find_neighbours(item, audience), audience)
    svg = draw(block.removeprefix("```mermaid\n").removesuffix("\n```"))
    if svg is None:
        raise UserMistake(
            f"nothing to draw around {audience.render_item_link(item)}: it has no links yet. `ecos link` makes one"
        )
    return _make_standalone(svg)


def _make_standalone(svg: str) -> str:
    head, _, rest = svg.partition(">")
    return f'{head} xmlns="http://www.w3.org/2000/svg">{_SVG_STYLESHEET}{rest}\n'


def _write_output_file(path: Path, text: str) -> None:
    try:
        if not path.exists():
            ensure_private_file(path)
        path.write_text(text, "utf-8")
    except OSError as error:
        raise Misconfigured(f"--out: {path}: {error.strerror}. Name another file") from None
