"""Finds the merges that have left a base branch red or in doubt. Pure."""

from collections.abc import Collection, Iterator

from bot.basics.vocabulary import IssueId, Language
from bot.features.pulls.merging.texts import describe_harm
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.landings import LANDINGS, Landing
from bot.text.markdown.strip import strip_markdown
from bot.work.landings import is_landing_part_of


def find_harmful_landings(audience: Audience, within: Collection[IssueId] | None) -> Iterator[tuple[IssueId, Landing]]:
    """Yield the merged pull requests after which a base branch is red or untested, or was overtaken."""
    for pull, landing in list_visible_landings(audience):
        if not landing.is_harmful:
            continue
        if within is None or pull in within or is_landing_part_of(pull, landing, within, audience.work):
            yield pull, landing


def describe_harmful_landings(
    item: IssueId, audience: Audience, language: Language, *, keeps_backticks: bool = False
) -> list[str]:
    """Say in plain text what harm the merges of ``item`` have left on base branches."""
    return [
        f"{audience.render_short_name(pull)} {strip_markdown(harm, keeps_backticks=keeps_backticks)}"
        for pull, _ in find_harmful_landings(audience, {item})
        if (harm := describe_harm(pull, audience, language))
    ]


def list_visible_landings(audience: Audience) -> list[tuple[IssueId, Landing]]:
    """List the landings of the pull requests that ``audience`` may see, the oldest first."""
    rows = sorted(LANDINGS.of(audience.state).items(), key=lambda row: row[1].entry)
    return [(pull, landing) for pull, landing in rows if is_visible(pull, audience)]


def is_visible(item: IssueId, audience: Audience) -> bool:
    return item in audience.state.items and audience.can_see_item(item)
