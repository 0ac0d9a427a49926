"""``ecos graph``: draws an item with what is linked to it, now or at an earlier time, as text or SVG. It only reads."""

from collections.abc import Mapping
from pathlib import Path

import click

from bot.cli.client.ledger import Opened, opened
from bot.cli.output.formatting import read_time, show_result
from bot.cli.terminal import json_option, pass_environment
from bot.errors import Misconfigured, UserMistake
from bot.lab.sandbox.mermaid import draw
from bot.orchestrator.say import mermaid, replies
from bot.orchestrator.say.audience import Audience
from bot.record.message import GraphShown
from bot.state.views import get_issue_ref
from bot.system.private_files import ensure_private_file
from bot.vocabulary import IssueId

_SHEET = """<style>
svg { background: #fff; font: 13px system-ui, sans-serif }
text { text-anchor: middle; dominant-baseline: central }
.node, .bare { fill: #fff; stroke: #656d76 }
.inked, .words { fill: #1f2328 }
.words { font-size: 12px }
.behind { fill: #fff }
.edge { fill: none; stroke: #656d76; stroke-width: 1.4 }
.tip { fill: #656d76 }
</style>"""
"""The styles for a picture outside the sandbox's page, which has its own."""


@click.command("graph")
@click.argument("item")
@click.option("--at", metavar="TIME", help="What ecos knew then, e.g. 2026-11-05T20:00:00Z.")
@click.option("--out", metavar="FILE", help="Write a picture there, as SVG.")
@json_option()
@pass_environment
def graph_command(
    environment: Mapping[str, str], item: str, at: str | None, out: str | None
) -> None:
    """Draw ITEM (WAZAA#29, owner/repo#29, or its URL) with what is linked to it within two steps.

    Without --out it prints a Mermaid flowchart, as it can be pasted into a comment.
    """
    with opened(environment, read_time(at) if at else None) as found:
        center = found.meant(item)
        audience = found.audience()
        if out is None:
            text = replies.render_reply((GraphShown(center),), audience)
        else:
            _write(Path(out), _picture(center, found))
            text = f"drawn in {out}"
        show_result(_graph(center, audience) | {"file": out}, [text])


def _graph(center: IssueId, audience: Audience) -> dict[str, object]:
    """All of it, also where the picture is cut short."""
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


def _picture(item: IssueId, found: Opened) -> str:
    """An SVG document. Raises UserMistake if there is nothing to draw."""
    audience = found.audience()
    block = mermaid.render_neighbourhood(item, mermaid.find_neighbours(item, audience), audience)
    drawn = draw(block.removeprefix("```mermaid\n").removesuffix("\n```"))
    if drawn is None:
        raise UserMistake(
            f"nothing to draw around {audience.render_item_link(item)}: it has no links yet. `ecos link` makes one"
        )
    head, _, rest = drawn.partition(">")
    return f'{head} xmlns="http://www.w3.org/2000/svg">{_SHEET}{rest}\n'


def _write(path: Path, text: str) -> None:
    try:
        if not path.exists():
            ensure_private_file(path)
        path.write_text(text, "utf-8")
    except OSError as error:
        raise Misconfigured(f"--out: {path}: {error.strerror}. Name another file") from None
