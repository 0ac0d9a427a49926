"""``ecos orders``: lists the scripts and copies that are repeated, or ends one of these recurring changes."""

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
from bot.features.agents.recurring_changes.texts import (
    describe_last_occurrence,
    list_visible_omissions,
    list_visible_recurring_changes,
    render_recurring_changes,
)
from bot.orchestrator.say.audience import Audience
from bot.record.draft import RepeatPeriod
from bot.state.feature_tables.recurring_changes import OccurrenceOutcome, OmissionReason, RecurringChange
from bot.state.views import get_issue_ref


@click.command("orders")
@click.option(
    "--end", "ended", metavar="ITEM", help="End the recurring change of the plan ITEM. The bot must be running."
)
@json_option()
@pass_environment
def orders_command(environment: Mapping[str, str], ended: str | None) -> int:
    """List the recurring changes of `ecos split --every`, each with its last result and its next date.

    The list names the repositories that were left out last time, such as those whose copy has local changes.
    """
    if ended is not None:
        reply = send_to_running_bot(
            environment, ("orders", "--end", complete_item(strip_punctuation(ended), environment))
        )
        return show_and_get_exit_code(reply, partial(show_reply, environment))
    with open_ledger_view_or_empty(environment) as ledger:
        audience = ledger.build_audience()
        if wants_json():
            rows = [
                _build_json_recurring_change(plan, recurring_change, audience)
                for plan, recurring_change in list_visible_recurring_changes(audience)
            ]
            show_result({"ok": True, "orders": rows})
        else:
            show_markdown(render_recurring_changes(audience))
    return 0


class RecurringChangeJson(TypedDict):
    """A recurring change as ``--json`` prints it."""

    item: IssueRef | None
    by: str
    every: RepeatPeriod
    script: str | None
    copy: str | None
    """The source, as ``OWNER/REPO:PATH``."""
    repositories: list[str]
    last_round: IssueRef | None
    """The master issue of the last occurrence that had one."""
    last_tried: Instant
    outcome: OccurrenceOutcome
    left_out: dict[str, OmissionReason]
    text: str
    next_round: Instant | None
    """It is null once the recurring change has ended by itself."""


def _build_json_recurring_change(
    plan: IssueId, recurring_change: RecurringChange, audience: Audience
) -> RecurringChangeJson:
    state = audience.state
    names = {repo: str(repository.snapshot.name) for repo, repository in state.repositories.items()}
    source = recurring_change.copy
    return {
        "item": get_issue_ref(state, plan),
        "by": recurring_change.by.login,
        "every": recurring_change.period,
        "script": recurring_change.script or None,
        "copy": f"{names.get(source.repo, '')}:{source.path}" if source else None,
        "repositories": sorted(names[repo] for repo in recurring_change.repos if repo in names),
        "last_round": get_issue_ref(state, recurring_change.last_round),
        "last_tried": recurring_change.report.at if recurring_change.report else recurring_change.given_at,
        "outcome": recurring_change.report.outcome if recurring_change.report else OccurrenceOutcome.OPENED,
        "left_out": {names[repo]: reason for repo, reason in list_visible_omissions(recurring_change, audience)},
        "text": describe_last_occurrence(plan, recurring_change, audience, audience.language),
        "next_round": None if recurring_change.has_ended else recurring_change.due,
    }
