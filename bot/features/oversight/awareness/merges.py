"""Finds what merges have left for a person: red or untested default branches, and half-merged plans. Pure."""

from collections import defaultdict
from collections.abc import Collection, Iterator

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, Language
from bot.features.oversight.awareness.ranking import TEXTS
from bot.features.pulls.merging.harms import is_visible, list_visible_landings
from bot.features.pulls.merging.texts import describe_stage
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.landings import LANDINGS, Landing
from bot.state.feature_tables.merges import find_merge_request, list_pulls_awaiting_merge
from bot.text.advice import join_messages
from bot.text.templates import Markdown


class HalfMerge(Record):
    """A plan of which some pull requests are merged, while others that were to follow them have stopped."""

    plan: IssueId
    merged: tuple[IssueId, ...]
    stopped: tuple[IssueId, ...]
    since: Instant


def find_half_merges(audience: Audience, within: Collection[IssueId] | None) -> Iterator[HalfMerge]:
    """Yield the plans that are half merged. A pull request that a request still waits to merge needs nobody."""
    state = audience.state
    landings_by_plan = defaultdict[IssueId, dict[IssueId, Landing]](dict)
    for pull, landing in list_visible_landings(audience):
        plan = landing.plan
        if plan and is_visible(plan, audience) and (within is None or plan in within):
            landings_by_plan[plan][pull] = landing
    going_on = list_pulls_awaiting_merge(state).union(LANDINGS.of(state))
    for plan, landings in landings_by_plan.items():
        others = dict.fromkeys(other for landing in landings.values() for other in landing.others)
        stopped = tuple(
            pull for pull in others if is_visible(pull, audience) and audience.is_open(pull) and pull not in going_on
        )
        if stopped:
            since = min(landing.at for landing in landings.values())
            yield HalfMerge(plan, tuple(landings), stopped, since)


def describe_half_merge(half: HalfMerge, next_step: Markdown, audience: Audience, language: Language) -> Markdown:
    """Say what of a plan is merged, why the rest is not, and how to go on."""
    texts = TEXTS[language]
    landings = LANDINGS.of(audience.state)
    merged = (
        texts.merged_as(item=audience.render_item_link(pull), commit=landings[pull].observation.commit[:7])
        for pull in half.merged
    )
    stopped = []
    for pull in half.stopped:
        merge = find_merge_request(pull, audience.state)
        words = describe_stage(merge[1], audience, language) if merge else ""
        stopped.append(texts.not_merged(item=audience.render_item_link(pull), words=words))
    text = texts.half_merged(
        item=audience.render_item_link(half.plan) + audience.render_title(half.plan),
        merged_count=len(half.merged),
        total=len(half.merged) + len(half.stopped),
        merged=Markdown(", ").join(merged),
        stopped=join_messages(stopped),
    )
    return join_messages((text, next_step))
