"""The handlers of the core's operations: an item's status, tokens, jobs, and what ``/operator`` does."""

import asyncio
import uuid
from collections.abc import Callable, Mapping
from typing import Any

from bot.api import arguments as types
from bot.api.arguments import ActResult, JobId, JsonObject, NameArguments, TokenRow
from bot.api.caller import Caller
from bot.basics.errors import BrokenInvariant, Outage, UserMistake
from bot.basics.record import Record
from bot.basics.vocabulary import OPERATOR_LOGIN, InstallationId, IssueId, RepoId, TextId
from bot.github.registration import fetch_raw_answer, is_allowed_path
from bot.messaging.bus.queue import JobRow
from bot.messaging.bus.sqlite import SqliteBus
from bot.messaging.events.relay import get_topic_name
from bot.messaging.jobs.board import Take
from bot.messaging.jobs.worker import CLAIM_WAIT_SECONDS, JobClaimResponse, ReportReply, ReportWithQueue
from bot.messaging.jobs.worker_choice import WorkerInfo
from bot.messaging.jsonrpc import Nothing
from bot.messaging.service import MessagingService
from bot.messaging.tokens import OPERATOR_GRANT, validate_token_name
from bot.orchestrator.inputs.quoted_input import add_terminal_line
from bot.orchestrator.runtime.ports import Ports
from bot.orchestrator.say import replies
from bot.orchestrator.say.audience import Audience, get_other_end
from bot.record import codec
from bot.record.clients import ApiTokenGrant
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.leaving import LeaveThreadRequested
from bot.record.message import MistakeNoted
from bot.record.payload import Received, TextsErased, UnparkChoice, Unparked
from bot.replica.assembly import Replica
from bot.system.tasks import wait_for
from bot.work.count import count_plan

ANSWER_TIMEOUT_SECONDS = 30.0
"""How long the terminal waits for its answer."""
NEW_ITEM_WAIT_SECONDS = 4
"""How long the terminal waits for an item that may have been opened since the last poll."""
_POLLS_PER_SECOND = 10
MAX_LISTED_LINKS = 100


async def report_item_status(caller: Caller, params: types.StatusArguments) -> types.StatusReport:
    item = caller.resolve_item(params.item)
    description = await caller.describe_item(item)
    state = caller.state
    work = caller.build_work_model()
    count = count_plan(item, work)
    links = sorted(
        link
        for link in state.list_links_in_effect(item)
        if state.links[link].is_confirmed and get_other_end(link, item).repo in caller.sees
    )
    return {
        "ok": True,
        **description,
        **caller.describe_status(item, work),
        "progress": {"done": count.done, "total": count.total, "dropped": count.dropped, "also_open": count.also_open},
        "links": [
            {
                "source": str(caller.format_item_name(link.source)),
                "relation": link.relation.value,
                "target": str(caller.format_item_name(link.target)),
            }
            for link in links[:MAX_LISTED_LINKS]
        ],
        "left_out": len(links[MAX_LISTED_LINKS:]),
    }


class MessagingHandlers(Record):
    """Handles the operations on tokens, and those on the jobs of workers."""

    messaging: MessagingService

    async def add_token(self, _: Caller, row: TokenRow) -> str:
        messaging = self.messaging
        access = self.messaging.access
        if row.stream and isinstance(messaging.bus, SqliteBus):
            raise UserMistake("--stream needs Redis: set ECOS_REDIS_URL and restart ecos")
        user = await access.fetch_user(row.user) if row.user else None
        repo = await access.resolve_repository(OPERATOR_GRANT, row.repository) if row.repository else None
        grant = ApiTokenGrant(
            name=row.name, everything=row.everything, user=user, repository=repo, queues=row.queues, stream=row.stream
        )
        if grant.stream:
            validate_token_name(grant.name)
            await messaging.delete_unused_topic(grant.name)  # an earlier token may have seen more
        return await messaging.tokens.add(grant)

    async def list_tokens(self, _: Caller, __: Nothing) -> list[TokenRow]:
        return [self._describe_token(grant) for grant in self.messaging.tokens.list_grants()]

    def _describe_token(self, grant: ApiTokenGrant) -> TokenRow:
        user = grant.user.login if grant.user else None
        repository = None
        if grant.repository is not None:
            known_repository = self.messaging.feed.state().repositories.get(grant.repository)
            repository = str(known_repository.snapshot.name) if known_repository else "(removed)"
        return TokenRow(
            name=grant.name,
            everything=grant.everything,
            user=user,
            repository=repository,
            queues=grant.queues,
            stream=grant.stream,
            agent=grant.agent,
        )

    async def revoke_token(self, _: Caller, named: NameArguments) -> Nothing:
        grant = await self.messaging.tokens.revoke(named.name)
        try:
            if grant.stream:
                await self.messaging.delete_unused_topic(grant.name)
        except Outage as outage:
            advice = f"the token is revoked, but delete {get_topic_name(grant)} in Redis yourself"
            raise Outage(f"{advice}: {outage}") from outage
        return Nothing()

    async def list_jobs(self, _: Caller, nothing: Nothing) -> list[JobRow]:
        return await self.messaging.board.list_jobs(nothing)

    async def retry_job(self, _: Caller, job: JobId) -> Nothing:
        return await self.messaging.board.retry_job(job.name)

    async def drop_job(self, _: Caller, job: JobId) -> Nothing:
        return await self.messaging.board.drop_job(job.name)

    async def list_worker_queues(self, worker: Caller, _: Nothing) -> list[str]:
        return [*worker.grant.queues]

    async def take_job(self, worker: Caller, params: types.TakeJob) -> JobClaimResponse:
        _check_queue_access(worker.grant, params.queue)
        validate_token_name(params.host)
        taker = WorkerInfo(f"{worker.grant.name}@{params.host}")
        wait = min(CLAIM_WAIT_SECONDS, params.wait)
        return await self.messaging.board.claim_for_remote_worker(Take(params.queue, taker, wait))

    async def report_on_job(self, worker: Caller, job_report: ReportWithQueue) -> ReportReply:
        _check_queue_access(worker.grant, job_report.queue)
        return await self.messaging.board.report_progress(job_report)


def _check_queue_access(grant: ApiTokenGrant, queue: str) -> None:
    if queue not in grant.queues:
        raise UserMistake(f"this token is for {' and '.join(grant.queues)} only")


class OperatorHandlers(Record):
    """Handles the requests that the operator's terminal sends to ``/operator``."""

    replica: Replica
    ports: Ports
    pages: str
    figures: Callable[[], Mapping[str, Any]]
    """Returns the figures that only the running process knows."""
    get_dashboard_sign_in_url: Callable[[], str] = lambda: ""

    async def run_command(self, _: Caller, line: types.CommandLine) -> ActResult:
        """Write a command from the terminal into the log, wait for the decision, and return the reply."""
        cause = f"terminal:{uuid.uuid4()}"
        answer = asyncio.create_task(self.replica.shell.wait_for_answer(cause))
        proposal = codec.encode_as_proposal(Received(TerminalCommandSubmitted(OPERATOR_LOGIN, line.words)), cause)
        try:
            await self.ports.log.append([proposal])
            messages = await wait_for(answer, ANSWER_TIMEOUT_SECONDS)
        except TimeoutError:
            raise Outage(
                f"ecos has the command, but has not run it yet. `ecos why {cause}` shows what becomes of it"
            ) from None
        finally:
            answer.cancel()
        words = add_terminal_line(line.words, self.ports.history.get_text)
        text = replies.render_reply(messages, Audience(self.replica.state, words, self.pages))
        done = not any(message.failed for message in messages)
        result: ActResult = {"text": text, "done": done, "cause": cause}
        for message in messages:
            if isinstance(message, MistakeNoted):
                result["reason"] = message.kind.value
        return result

    async def ask_github(self, _: Caller, params: types.AskGitHub) -> JsonObject:
        if not is_allowed_path(params.ask):
            raise UserMistake(f"the running ecos does not ask GitHub for {params.ask}: after an upgrade, restart it")
        asked_at = (self.ports.machine or self.ports.now)()
        installation = None if params.installation is None else InstallationId(params.installation)
        return {"at": asked_at, **await fetch_raw_answer(self.ports.github, params.ask, installation)}

    async def await_item(self, _: Caller, params: types.AwaitItem) -> ActResult:
        """Have an item's repository polled now, and say whether the item is known a moment later."""
        item = IssueId(RepoId(params.repository_id), params.await_item)
        if self.replica.contact.is_polling_only:
            self.replica.contact.request_poll(item.repo)
            for _poll in range(NEW_ITEM_WAIT_SECONDS * _POLLS_PER_SECOND):
                if item in self.replica.state.items:
                    break
                await asyncio.sleep(1 / _POLLS_PER_SECOND)
        return {"done": item in self.replica.state.items}

    async def report_figures(self, _: Caller, __: Nothing) -> JsonObject:
        return {**self.figures()}

    async def report_dashboard_address(self, _: Caller, __: Nothing) -> JsonObject:
        """Return the dashboard's address with the operator's key. Raises UserMistake if there is no dashboard."""
        if not (address := self.get_dashboard_sign_in_url()):
            raise UserMistake("this ecos has no dashboard: set ECOS_DASHBOARD_PORT, and restart it")
        return {"address": address}

    async def unpark(self, _: Caller, params: types.UnparkArguments) -> ActResult:
        """Record the operator's choice to retry or drop a parked cause. Raises UserMistake if it is not parked."""
        cause = params.unpark
        waiting = self.replica.state.waiting_causes.get(params.unpark)
        if waiting is None or waiting.parked is None:
            raise UserMistake(f"{cause} is not parked; `ecos parked` lists those that are")
        unparked = Unparked(cause, UnparkChoice(params.verdict), OPERATOR_LOGIN)
        await self.ports.log.append([codec.encode_as_proposal(unparked, cause)])
        return {"text": f"{cause}: {params.verdict}", "done": True}

    async def erase_texts(self, _: Caller, params: types.EraseTexts) -> ActResult:
        erased = TextsErased(tuple(map(TextId, params.erase)), f"{OPERATOR_LOGIN}: {params.why}")
        await self.ports.log.append([codec.encode_as_proposal(erased, f"terminal:{uuid.uuid4()}")])
        return {"done": True}

    async def record_thread_left(self, _: Caller, params: types.LeaveThread) -> ActResult:
        """Append a ``LeaveThreadRequested`` to the log, which makes ecos clean up after itself in that thread.

        The rules then delete the listed replies and reactions of ecos, except replies that a person has
        edited. Raises UserMistake if ``params.leave`` is not an encoded ``LeaveThreadRequested``.
        """
        try:
            thread_left = codec.decode_document(LeaveThreadRequested, params.leave.encode())
        except BrokenInvariant as error:
            advice = "leave needs an item, its replies and its reactions"
            raise UserMistake(f"{advice}: {error}") from None
        await self.ports.log.append([codec.encode_as_proposal(Received(thread_left), f"terminal:{uuid.uuid4()}")])
        return {"done": True}
