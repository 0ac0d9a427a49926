"""Words the comment that tells a person that it is their turn."""

from collections.abc import Sequence
from copy import replace

from bot.basics.vocabulary import IssueId
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import Entry, NeedKind
from bot.features.oversight.awareness.news.facts import TurnAnnounced
from bot.features.oversight.awareness.next_step.finder import find_step_without_runners
from bot.features.oversight.awareness.next_step.step import StepKind
from bot.features.oversight.awareness.ranking import list_need_signals
from bot.features.oversight.awareness.reviews import count_doubtful_issues, count_unfinished_issues
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.mention import render_mention
from bot.orchestrator.say.replies import render_message
from bot.orchestrator.say.wording import truncate_list
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)


def describe_turns(entries: Sequence[Entry], audience: Audience) -> str:
    """Say what has happened and what to do, for the readers of a thread. Each entry's item must be visible there."""
    sentences = [_describe_turn(entry, audience) for entry in entries]
    return "\n\n".join(truncate_list(sentences, audience))


def format_roll_up_url(plan: IssueId, audience: Audience) -> str:
    """Return the address of the roll-up of ``plan``, or an empty string if it has none."""
    roll_up = audience.state.written_aspects.get((plan, ROLL_UP_ASPECT))
    return f"{audience.format_item_url(plan)}#issuecomment-{roll_up.comment}" if roll_up and roll_up.comment else ""


def _describe_turn(entry: Entry, audience: Audience) -> str:
    assert entry.item is not None
    texts = TEXTS[audience.language]
    if entry.rule is not NeedKind.REVIEW:
        # The result is stored, so it quotes nothing that a person may delete.
        wordless = replace(audience, words=lambda _: None)
        visible = _remove_hidden_items(entry, audience)
        return describe_entry(visible, wordless) if visible else texts.unexplained()
    doubtful = count_doubtful_issues(filter(audience.can_see_item, entry.pulls or (entry.item,)), audience)
    may_merge = audience.state.policy.merge and find_step_without_runners(entry.item, audience).kind is StepKind.MERGE
    if not entry.pulls:
        return texts.pull_ready(
            pull=audience.render_item_link(entry.item), is_doubtful=bool(doubtful), may_merge=may_merge
        )
    address = Markdown(format_roll_up_url(entry.item, audience))
    unfinished = count_unfinished_issues(entry.item, audience.work)
    return texts.plan_ready(unfinished=unfinished, doubtful=doubtful, address=address, may_merge=may_merge)


def _remove_hidden_items(entry: Entry, audience: Audience) -> Entry | None:
    """Return ``entry`` as ``audience`` may know it, or None if its cause is hidden there."""
    signal = entry.signal
    if signal and not all(map(audience.can_see_item, signal.evidence)):
        seen = list_need_signals([*filter(audience.can_see_item, (signal.item, *signal.evidence))], audience)
        alike = (replace(entry, signal=other) for other in seen if other.rule is signal.rule)
        return next(alike, None)
    turns = tuple(
        turn
        for turn in entry.turns
        if audience.can_see_item(turn.item) and audience.can_see_item(turn.pull or turn.item)
    )
    return replace(entry, turns=turns) if turns[:1] == entry.turns[:1] else None


@render_message.register
def _render_announcement(message: TurnAnnounced, audience: Audience) -> str:
    texts = TEXTS[audience.language]
    text = audience.words(message.text) if all(map(audience.can_name_repo, message.named)) else None
    if text:
        audience.named.update(message.named)
    mention = render_mention(message.item, audience.state)
    return texts.announcement(mention=mention, text=Markdown(text) if text else texts.unexplained())
