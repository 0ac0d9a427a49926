"""Takes the chunks of transcripts from runners."""

import structlog

from bot.api.caller import Caller
from bot.basics.vocabulary import Index
from bot.features.agents.runs.service.transcript_store import AttemptTranscript, TranscriptStore
from bot.runner_api.runs import AppendTranscript
from bot.state.feature_tables.attempts import AGENT_RUNS, find_attempt


def receive_chunk(store: TranscriptStore, caller: Caller, chunk: AppendTranscript) -> bool:
    """Store ``chunk``, and return whether it belongs to an attempt of the caller. Raises UserMistake.

    The attempt may have ended, as it does while a laptop sleeps.
    """
    issue = caller.resolve_item(chunk.item)
    run = AGENT_RUNS.of(caller.state).get(issue)
    attempt = find_attempt(run, caller.holder.agent, Index(chunk.token))
    if run is None or attempt is None:
        return False
    empty = AttemptTranscript(
        issue=issue, token=attempt.token, attempt=attempt.number, repaired_pull=run.pull if attempt.repairs else None
    )
    try:
        store.append_chunk(empty, chunk, caller.ports.now())
    except OSError as error:  # That stops no run, and the page tells of the gap.
        structlog.get_logger().warning(f"a part of a transcript was not stored: {error}")
    return True
