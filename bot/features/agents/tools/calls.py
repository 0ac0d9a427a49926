"""Writes agents' calls about claims to the log, and reads the resulting tokens, refusals and filed issues from it."""

import asyncio
from contextlib import suppress
from hashlib import sha256

from bot.api.caller import Caller
from bot.api.calls import CLAIM_ENDED_TEXT, Calls
from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import Index, IssueId
from bot.features.agents.claims.barriers import WorkBarred
from bot.features.agents.claims.discoveries.filing import DISCOVERED_ISSUES, PENDING_LINKS
from bot.features.agents.claims.inbounds import ClaimRefused, WorkCalled
from bot.features.agents.claims.messages import WorkRefused
from bot.github.writes.marker import build_reply_marker
from bot.github.writes.new_issue import IssueFiled
from bot.messaging.group import OPTIONAL_CATCH_UP_SECONDS
from bot.orchestrator.runtime.recovery import load_inbound
from bot.record import codec
from bot.record.action import make_action_id
from bot.record.fact import TerminalCommandAnswered
from bot.record.payload import Decided
from bot.record.text import Text
from bot.state.feature_tables.claims import CLAIMS, TERMINAL_HOLDER, ClaimHolder
from bot.system.tasks import wait_for

LINK_WAIT_SECONDS = 2.0


class ClaimCalls:
    """Submits calls about claims to the log, and looks up what became of them."""

    def __init__(self, calls: Calls) -> None:
        self.replica = calls.replica
        self.ports = calls.ports
        self.build_text = calls.build_text
        self._calls = calls
        self._refusals_being_logged = set[str]()

    async def submit(self, call: WorkCalled, *texts: Text) -> str | WorkRefused:
        """Submit ``call`` to the log and wait for the decision.

        Returns the call's cause, which is its key in the log, if it was carried out, or else the refusal.
        Raises Outage.
        """
        cause, messages = await self._calls.submit_and_await_decision(call, *texts)
        return next((message for message in messages if isinstance(message, WorkRefused)), cause)

    async def submit_claim(self, call: WorkCalled) -> str | WorkRefused | WorkBarred:
        """Submit a claim as :meth:`submit` does. The decision may also find that the agent has no room for it."""
        cause, messages = await self._calls.submit_and_await_decision(call)
        refusals = (message for message in messages if isinstance(message, WorkRefused | WorkBarred))
        return next(refusals, cause)

    async def record_refusal(self, message: WorkRefused, by: ClaimHolder) -> None:
        """Log that an agent was refused an issue, once for each claim and agent.

        If the log is unavailable, the refusal is not counted.
        """
        claim = CLAIMS.of(self.replica.state).get(message.item)
        key_hash = sha256(codec.encode_document((message.item, by.agent, claim.token if claim else message.taken)))
        cause = f"call:{key_hash.hexdigest()[:32]}"
        if cause in self._refusals_being_logged or self.ports.history.find_entries_by_key(cause):
            return
        self._refusals_being_logged.add(cause)
        try:
            with suppress(Outage, TimeoutError):
                await wait_for(self._calls.submit(cause, ClaimRefused(message.item, by), ()), OPTIONAL_CATCH_UP_SECONDS)
        finally:
            self._refusals_being_logged.discard(cause)

    def find_claim_token(self, cause: str, item: IssueId) -> Index:
        """Return the token of the claim that ``cause`` made, which is the index of the decision that took effect.

        After a change of leader, a second decision without effect may follow that one.
        """
        entries = (record.entry for record in self.ports.history.find_entries_by_key(cause))
        decision_indexes = [entry.index for entry in entries if entry.kind == codec.get_kind_name(Decided)]
        claim = CLAIMS.of(self.replica.state).get(item)
        return claim.token if claim and claim.token in decision_indexes else decision_indexes[-1]

    async def submit_filing(
        self, call: WorkCalled, texts: tuple[Text, ...], refused: WorkRefused | None
    ) -> str | WorkRefused:
        """Submit a call that files an issue, as :meth:`submit` does, but give a repeated call the cause of the first.

        ``refused``, if set, is the answer to a call that is not a repetition.

        The filings of an agent at an item are numbered, so that all members of the group give the next one
        the same cause. A number that was used before a restore is skipped, or else the two issues would be
        taken for duplicates.
        """
        history = self.ports.history
        filing_number = 0
        used_markers = {discovery.marker for discovery in DISCOVERED_ISSUES.of(self.replica.state).values()}
        while True:
            key_hash = sha256(codec.encode_document((call.by.agent, call.item, filing_number))).hexdigest()
            cause = f"call:{key_hash[:32]}"
            filing_number = filing_number + 1
            if is_new := not history.find_entries_by_key(cause):
                if build_reply_marker(make_action_id(cause, 0)) in used_markers:
                    continue
                if refused:
                    return refused
                await self._calls.submit(cause, call, texts)
            first_call = load_inbound(history, cause)
            assert isinstance(first_call, WorkCalled)
            stored_texts = [history.get_text(text_id) for text_id in (first_call.text, first_call.title) if text_id]
            if stored_texts != [text.content for text in texts] or _get_placement_key(first_call) != _get_placement_key(
                call
            ):
                continue
            refusal = await self._wait_for_refusal(cause)
            if is_new or not (refusal or isinstance(self.find_filing_result(cause), str)):
                return refusal or cause

    async def _wait_for_refusal(self, cause: str) -> WorkRefused | None:
        """Wait until ``cause`` is decided, and return its refusal, or None if it was not refused."""
        await self.replica.wait_until(lambda: self._is_decided(cause))
        records = self.ports.history.find_entries_by_key(cause)
        payloads = (codec.decode(record.entry) for record in reversed(records))
        match next((payload.facts for payload in payloads if isinstance(payload, Decided)), ()):
            case (TerminalCommandAnswered((WorkRefused() as refused,)), *_):
                return refused
            case _:
                return None

    def _is_decided(self, cause: str) -> bool:
        state = self.replica.state
        records = self.ports.history.find_entries_by_key(cause)
        return bool(records) and records[0].entry.index <= state.applied_index and cause not in state.waiting_causes

    async def wait_until_linked(self, new_issue: IssueId) -> None:
        """Wait briefly until the links of a new issue are in the state, so that the caller's next call sees them."""
        with suppress(TimeoutError):  # they come later
            async with asyncio.timeout(LINK_WAIT_SECONDS):
                await self.replica.wait_until(lambda: new_issue not in PENDING_LINKS.of(self.replica.state))

    def find_filing_result(self, cause: str) -> int | str | None:
        """Return the number of the issue that ``cause`` filed, the reason why it was given up, or None while
        it is pending.
        """
        for outcome in self._calls.list_outcomes(cause):
            if isinstance(outcome, str):
                return outcome
            if filed := outcome.details.get(IssueFiled):
                return filed.number
        return None


def _get_placement_key(call: WorkCalled) -> object:
    """Return the repository and relation of the issue that ``call`` files, for comparing two calls."""
    return call.placement and (call.placement.repo, call.placement.kinship)


def resolve_claim_token(caller: Caller, item: IssueId, token: int | None) -> Index | None:
    """Return the claim token to use for the caller's call about ``item``, or None if there is none.

    The person at the terminal need not give the token, and neither does an agent that a runner started.
    """
    is_implied = caller.grant.only or (token is None and caller.holder == TERMINAL_HOLDER)
    own_claim = caller.list_own_claims().get(item) if is_implied else None
    if caller.grant.only and own_claim is None:
        raise UserMistake(CLAIM_ENDED_TEXT)
    return own_claim.token if own_claim else Index(token) if token else None
