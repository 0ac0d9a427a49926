"""Lets a comment that an earlier release wrote keep its words until it has news.

The log has only the digest of such a comment, which today's words cannot match. So today's text for the current
state is compared with today's text for the state at the start of the term, which the comment was showing.
"""

from copy import replace

from bot.basics.vocabulary import Instant
from bot.github.writes.task import WriteTask
from bot.log.history import HistoryReader
from bot.orchestrator.act.write_table import get_write_kind
from bot.orchestrator.rules.ruleset import RULES_VERSION
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.log_upgrade import find_first_decision_time_with_rules, is_log_older_than_rules
from bot.record import codec
from bot.record.action import RefreshItemAspect
from bot.record.payload import Decided
from bot.state.model import State


def find_earlier_comments(state: State, history: HistoryReader) -> dict[RefreshItemAspect, State]:
    """Map the refresh of each comment by an earlier release to ``state``, unless news for it waits in the outbox."""
    if not is_log_older_than_rules(RULES_VERSION, history) or _is_policy_new(state, history):
        return {}
    upgraded_at = find_first_decision_time_with_rules(RULES_VERSION, history)
    refreshes = {
        RefreshItemAspect(item, aspect)
        for (item, aspect), written in state.written_aspects.items()
        if written.comment is not None and (upgraded_at is None or written.at < upgraded_at)
    }
    unfinished = {
        pending.action
        for pending in state.outbox.values()
        if isinstance(pending.action, RefreshItemAspect) and pending.settle_at is None
    }
    return dict.fromkeys(refreshes - unfinished, state)


def _is_policy_new(state: State, history: HistoryReader) -> bool:
    """Return whether ``ecosystem.yml`` was edited while ecos was stopped. No comment shows that change yet."""
    adoptions = history.find_entries_by_key(state.policy_hash)
    if not adoptions:
        return False
    later_entries = history.read(adoptions[-1].entry.index)
    return not any(committed.entry.kind == codec.get_kind_name(Decided) for committed in later_entries)


def accept_earlier_words(task: WriteTask, shown_state: State, audience: Audience) -> WriteTask:
    """Return ``task`` with the digest of its comment as ``earlier_digest``, if nothing is new since ``shown_state``."""
    action = task.action
    assert isinstance(action, RefreshItemAspect), "only a refresh edits a comment for its news"
    render = get_write_kind(action).render_undated
    shown = shown_state.written_aspects[action.item, action.aspect]
    current = audience.state.written_aspects.get((action.item, action.aspect))
    if render is None or task.text is None or task.anew or current is None or current.text != shown.text:
        return task
    text_then = render(action, _build_audience(shown_state, shown_state.recorded_at, action, audience))
    text_now = render(action, _build_audience(audience.state, audience.now, action, audience))
    return replace(task, earlier_digest=shown.text) if text_then == text_now else task


def _build_audience(state: State, now: Instant | None, action: RefreshItemAspect, like: Audience) -> Audience:
    return Audience(state, like.words, like.pages, state.repositories[action.item.repo].snapshot, now)
