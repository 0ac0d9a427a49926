"""``ecos orders``: lists the scripts and copies that are repeated, or ends one of these orders."""

from collections.abc import Mapping
from functools import partial
from typing import TypedDict

import click

from bot.basics.vocabulary import Instant, IssueId, IssueRef
from bot.cli.client.checkout import complete_item
from bot.cli.client.ledger import open_ledger_view_or_empty
from bot.cli.operations import show_and_get_exit_code
from bot.cli.output.formatting import show_result, strip_punctuation, wants_json
from bot.cli.output.markdown import show_markdown
from bot.cli.plans.drafting import send_to_running_bot, show_reply
from bot.cli.terminal import json_option, pass_environment
from bot.features.agents.orders.texts import (
    describe_last_round,
    list_visible_omissions,
    list_visible_orders,
    render_orders,
)
from bot.orchestrator.say.audience import Audience
from bot.record.draft import RepeatPeriod
from bot.state.feature_tables.orders import OmissionReason, Order, RoundOutcome
from bot.state.views import get_issue_ref


@click.command("orders")
@click.option("--end", "ended", metavar="ITEM", help="End the order of the plan ITEM. The bot must be running.")
@json_option()
@pass_environment
def orders_command(environment: Mapping[str, str], ended: str | None) -> int:
    """List the scripts and copies that `ecos split --every` repeats, each with its last and its next round.

    The list names the repositories that the last round has left out, such as those whose copy has local changes.
    """
    if ended is not None:
        reply = send_to_running_bot(
            environment, ("orders", "--end", complete_item(strip_punctuation(ended), environment))
        )
        return show_and_get_exit_code(reply, partial(show_reply, environment))
    with open_ledger_view_or_empty(environment) as ledger:
        audience = ledger.build_audience()
        if wants_json():
            rows = [_build_json_order(plan, order, audience) for plan, order in list_visible_orders(audience)]
            show_result({"ok": True, "orders": rows})
        else:
            show_markdown(render_orders(audience))
    return 0


class OrderJson(TypedDict):
    """An order as ``--json`` prints it."""

    item: IssueRef | None
    by: str
    every: RepeatPeriod
    script: str | None
    copy: str | None
    """The source, as ``OWNER/REPO:PATH``."""
    repositories: list[str]
    last_round: IssueRef | None
    """The master issue of the last round that had one."""
    last_tried: Instant
    outcome: RoundOutcome
    left_out: dict[str, OmissionReason]
    text: str
    next_round: Instant | None
    """It is null once the order has ended by itself."""


def _build_json_order(plan: IssueId, order: Order, audience: Audience) -> OrderJson:
    state = audience.state
    names = {repo: str(repository.snapshot.name) for repo, repository in state.repositories.items()}
    source = order.copy
    return {
        "item": get_issue_ref(state, plan),
        "by": order.by.login,
        "every": order.period,
        "script": order.script or None,
        "copy": f"{names.get(source.repo, '')}:{source.path}" if source else None,
        "repositories": sorted(names[repo] for repo in order.repos if repo in names),
        "last_round": get_issue_ref(state, order.last_round),
        "last_tried": order.report.at if order.report else order.given_at,
        "outcome": order.report.outcome if order.report else RoundOutcome.OPENED,
        "left_out": {names[repo]: reason for repo, reason in list_visible_omissions(order, audience)},
        "text": describe_last_round(plan, order, audience, audience.language),
        "next_round": None if order.has_ended else order.due,
    }
