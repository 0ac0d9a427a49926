"""Runs an operation for a caller, puts its call into the log, and waits for the decision."""

import asyncio
from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence
from contextlib import suppress

from bot.api.caller import build_caller
from bot.api.masking import has_free_text, mask_incoming
from bot.api.operation import CallerRight, HandlerParts, Operation
from bot.basics.errors import Outage, UserMistake
from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.messaging.access import RepositoryAccess
from bot.messaging.group import OPTIONAL_CATCH_UP_SECONDS, append_with_retry
from bot.orchestrator.jobs.board import JobBoard
from bot.orchestrator.runtime.ports import Ports
from bot.record import codec
from bot.record.clients import ApiTokenGrant
from bot.record.inbound import FeatureInbound
from bot.record.message import Message
from bot.record.payload import Done, Failed, Received, UnparkChoice, Unparked
from bot.record.text import Place, Text, make_salted_text
from bot.replica.assembly import Replica
from bot.state.feature_tables.claims import Claim, list_agent_claims
from bot.state.model import State
from bot.system.tasks import wait_for
from bot.text.fingerprints import Fingerprint

CLAIM_ENDED_TEXT = "the claim of your issue has ended, and with it this token: stop working"


class OperationRunner(Record):
    """Runs an operation for the holder of a token, and renews an agent's claims on the way."""

    parts: HandlerParts
    access: RepositoryAccess
    ports: Ports
    renew: Callable[[Mapping[IssueId, Claim]], Awaitable[None]]
    """Is called with the claims of whoever calls a tool, since each call is a sign of life."""
    fingerprints: Callable[[IssueId], Sequence[Fingerprint]]
    """Returns the fingerprints of the secrets of the runner that works on an issue. Raises Outage."""

    async def run[Params, Result](
        self, operation: Operation[Params, Result], grant: ApiTokenGrant, params: Params
    ) -> Result:
        """Run ``operation`` for ``grant``, which must already be known to have the operation's right. Raises
        UserMistake or Outage.
        """
        if grant.only is not None:
            return await self._run_with_issue_token(operation, grant, params)
        try:
            caller = await build_caller(grant, self.access, self.ports)
        except Outage:  # the rights of the agent are not known, but it is alive
            await self.renew(list_agent_claims(grant.name, self.access.state(), grant.instance))
            raise
        if operation.right is CallerRight.AGENT and operation.local:
            with suppress(Outage, TimeoutError):  # it works without the log
                await wait_for(self.renew(caller.list_own_claims()), OPTIONAL_CATCH_UP_SECONDS)
        elif operation.right is CallerRight.AGENT:
            await self.renew(caller.list_own_claims())
        return await self.parts.load_handler(operation)(caller, params)

    async def _run_with_issue_token[Params, Result](
        self, operation: Operation[Params, Result], grant: ApiTokenGrant, params: Params
    ) -> Result:
        """Run ``operation`` for a token that is limited to one issue, with the secrets in its texts masked.

        This renews no claim, because the runner holds the claim.
        """
        if not operation.for_runs:
            raise UserMistake(
                "this token is for one issue, and allows only context, note, ask, block, discovered and claim. "
                "To finish, leave your changes in the workspace and exit"
            )
        caller = await build_caller(grant, self.access, self.ports)
        if grant.only not in caller.list_own_claims():
            raise UserMistake(CLAIM_ENDED_TEXT)
        masked = mask_incoming(params, self.fingerprints(grant.only)) if has_free_text(params) else params
        return await self.parts.load_handler(operation)(caller, masked)


class Calls(Record):
    """Writes calls into the log, and reads the decisions about them and their outcomes. Its coroutines raise Outage."""

    replica: Replica
    ports: Ports
    salt: Callable[[], bytes]

    @property
    def state(self) -> State:
        return self.replica.state

    @property
    def job_board(self) -> JobBoard:
        return self.ports.job_board

    @property
    def is_leading(self) -> bool:
        return self.replica.shell.is_leading

    def create_signal(self) -> asyncio.Event:
        """Return what a handler waits for. The scheduler would count a wait for its own signal as a worker's."""
        return asyncio.Event()

    def build_text(self, words: str, item: IssueId) -> Text:
        """Wrap ``words`` as a salted text for the side table, which is erased together with ``item``."""
        return make_salted_text(words, self.salt(), Place(item.repo, item.number))

    async def submit_and_await_decision(self, inbound: FeatureInbound, *texts: Text) -> tuple[str, Sequence[Message]]:
        """Write ``inbound`` into the log, and wait for the decision about it.

        Return the call's cause, and the messages of the ``TerminalCommandAnswered`` that a rule must give it.
        Raises RequestParked if the call is parked.
        """
        cause = f"call:{self.salt().hex()}"
        answer = asyncio.create_task(self.replica.shell.wait_for_answer(cause))
        try:
            await self.submit(cause, inbound, texts)
            return cause, await answer
        finally:
            answer.cancel()

    async def submit(self, cause: str, inbound: FeatureInbound, texts: tuple[Text, ...]) -> None:
        """Write ``inbound`` into the log under ``cause``, without waiting for the decision."""
        await append_with_retry(self.ports.log, codec.encode_as_proposal(Received(inbound), cause, texts))

    def list_outcomes(self, cause: str) -> Iterator[Done | str]:
        """List how the writes of ``cause`` have ended so far: each with its receipt, or why it was given up."""
        for committed in self.ports.history.find_entries_by_key(cause):
            match codec.decode(committed.entry):
                case Done() as receipt:
                    yield receipt
                case Failed(reason=reason, retry_at=None):
                    yield reason
                case Unparked(choice=UnparkChoice.DROP):
                    yield "whoever runs ecos dropped the call"
                case _:
                    pass
