"""Ends the access that a restored backup gives, since the backup cannot know what was revoked after it was made."""

from pathlib import Path

import structlog

from bot.basics.vocabulary import Index
from bot.features.agents.claims.inbounds import AgentChanged
from bot.log.history import Change, LogSlot
from bot.log.ledger import Ledger
from bot.messaging.tokens import TOKENS_LOG_KEY, read_valid_tokens
from bot.orchestrator.runtime.recovery import recover_state, refuse_newer_ledger
from bot.record.clients import ApiTokenAddedOrRevoked
from bot.record.codec import encode_as_proposal
from bot.record.payload import Received
from bot.state.feature_tables.agents import AGENTS


def revoke_restored_access(history: Ledger, data_folder: Path) -> None:
    """Revoke all tokens of the backup ``history``, and remove the agents whose bot account has rights without a token.

    Call it before anything else writes to ``history``. Raises Misconfigured.
    """
    refuse_newer_ledger(history.get_newest_fold_version(), history.find_newest_entry("decided"))
    tip = history.get_tip()
    # A group may have acknowledged entries that this member had not committed yet.
    history.write(Change(commit_to=tip.index))
    tokens = read_valid_tokens(data_folder, history)
    bots = sorted(name for name, agent in AGENTS.of(recover_state(history)).items() if agent.bot)
    proposals = [
        *(encode_as_proposal(ApiTokenAddedOrRevoked(digest, None), TOKENS_LOG_KEY) for digest in tokens),
        *(encode_as_proposal(Received(AgentChanged(name, None)), f"restore:{tip.index}:{name}") for name in bots),
    ]
    if not proposals:
        return
    stamped_at = history.get_head().recorded_at
    assert stamped_at is not None, "a backup has entries"
    slots = tuple(
        LogSlot(Index(index), tip.term, proposal.kind, proposal.key, proposal.payload, stamped_at)
        for index, proposal in enumerate(proposals, tip.index + 1)
    )
    history.write(Change(slots=slots, commit_to=slots[-1].index))
    structlog.get_logger().warning(
        "a backup was restored, so its tokens are revoked: make new ones with `ecos agent add` or `ecos token add`",
        names=", ".join(sorted({*bots, *(grant.name for grant in tokens.values())})),
    )
