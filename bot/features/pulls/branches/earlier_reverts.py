"""Reads the reverts among the pull requests that a version which did not record them has stored."""

from bot.basics.vocabulary import IssueId, ItemKind
from bot.features.pulls.branches.reverts import EarlierRevertRead
from bot.orchestrator.inputs.name_lookup import get_thread_grammar
from bot.orchestrator.inputs.pull_clues import PullTextParser, read_stated_revert
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.orchestrator.sync.log_upgrade import is_log_older_than_rules
from bot.record.inbound import ItemRefreshSweepDue
from bot.record.payload import Received
from bot.state.feature_tables.agents import is_unregistered_bot
from bot.state.feature_tables.stated_reverts import STATED_REVERTS, StatedRevert

REVERTS_RULES_VERSION = 14
"""The first version of the rules that records reverts."""
MARKER_CAUSE = f"reverts-{REVERTS_RULES_VERSION}:all"
"""The cause that marks the reverts of an older log as read."""


class EarlierReverts(FeatureWorker):
    """The worker that reads the stored texts of an older log once. It asks GitHub nothing."""

    async def run(self) -> None:
        context = self._context
        history = context.history
        if history.find_entries_by_key(MARKER_CAUSE) or not is_log_older_than_rules(REVERTS_RULES_VERSION, history):
            return
        for pull in sorted(item.id for item in context.state.items.values() if item.kind is ItemKind.PULL_REQUEST):
            if stated := self._read_revert(pull):
                cause = f"reverts-{REVERTS_RULES_VERSION}:{pull.repo}/{pull.number}"
                await context.propose(Received(EarlierRevertRead(pull, stated)), cause)
            await context.scheduler.yield_control()
        await context.propose(Received(ItemRefreshSweepDue(())), MARKER_CAUSE)

    def _read_revert(self, pull: IssueId) -> StatedRevert | None:
        state = self._context.state
        snapshot = state.items.get(pull)
        if snapshot is None or state.app is None or pull in STATED_REVERTS.of(state):
            return None
        if is_unregistered_bot(snapshot.author, pull.repo, state):
            return None
        texts = filter(None, (snapshot.title, snapshot.body))
        contents = {text: words for text in texts if (words := self._context.words(text)) is not None}
        grammar = get_thread_grammar(state, state.app, state.repositories[pull.repo].snapshot)
        return read_stated_revert(snapshot, None, state, contents, PullTextParser(grammar))
