"""The handlers of the core's operations: an item's status, tokens, jobs, and what ``/operator`` does."""

import asyncio
import uuid
from collections.abc import Callable, Mapping
from typing import Any

from bot.api import arguments as types
from bot.api.arguments import ActResult, JobId, JsonObject, Named, TokenRow
from bot.api.caller import Caller
from bot.api.operator import NO_ACT
from bot.errors import BrokenInvariant, Outage, UserMistake
from bot.frozen import dataclass
from bot.github.registration import fetch_raw_answer, is_allowed_path
from bot.messaging.bus.queue import JobRow
from bot.messaging.bus.sqlite import SqliteBus
from bot.messaging.events.relay import topic_of
from bot.messaging.jobs.board import Take
from bot.messaging.jobs.spread import Taker
from bot.messaging.jobs.worker import WAIT, Claimed, GoOn, Reported
from bot.messaging.jsonrpc import Nothing
from bot.messaging.service import Messaging
from bot.messaging.tokens import OPERATOR, check_name
from bot.orchestrator.inputs.quoted_input import add_terminal_line
from bot.orchestrator.runtime.ports import Ports
from bot.orchestrator.say import replies
from bot.orchestrator.say.audience import Audience, get_other_end
from bot.record import codec
from bot.record.clients import Grant
from bot.record.inbound import OperatorSpoke
from bot.record.leaving import ThreadLeft
from bot.record.message import MistakeNoted
from bot.record.payload import Erased, ParkedChoice, Received, Unparked
from bot.replica import Replica
from bot.system.tasks import wait_for
from bot.vocabulary import InstallationId, TextId
from bot.work.plan import compute_progress

ANSWER_TIMEOUT = 30.0
"""Seconds that the terminal waits for its answer."""
MOST_LINKS = 100


async def status(caller: Caller, asked: types.Status) -> types.StatusReport:
    item = caller.item(asked.item)
    titled = await caller.titled(item)
    state = caller.state
    work = caller.work()
    counts = compute_progress(item, work)
    links = sorted(
        link
        for link in state.list_links_in_effect(item)
        if state.links[link].is_confirmed and get_other_end(link, item).repo in caller.sees
    )
    return {
        "ok": True,
        **titled,
        **caller.status(item, work),
        "progress": {"done": counts.done, "total": counts.total, "dropped": counts.dropped},
        "links": [
            {
                "source": str(caller.name(link.source)),
                "relation": link.relation.value,
                "target": str(caller.name(link.target)),
            }
            for link in links[:MOST_LINKS]
        ],
        "left_out": len(links[MOST_LINKS:]),
    }


@dataclass(frozen=True, slots=True)
class MessagingHandlers:
    messaging: Messaging

    async def add_token(self, _: Caller, row: TokenRow) -> str:
        messaging = self.messaging
        access = self.messaging.access
        if row.stream and isinstance(messaging.bus, SqliteBus):
            raise UserMistake("--stream needs Redis: set ECOS_REDIS_URL and restart ecos")
        user = await access.user(row.user) if row.user else None
        repo = await access.repository(OPERATOR, row.repository) if row.repository else None
        grant = Grant(
            name=row.name,
            everything=row.everything,
            user=user,
            repository=repo,
            queues=row.queues,
            stream=row.stream,
        )
        if grant.stream:
            check_name(grant.name)
            await messaging.unpublish(grant.name)  # an earlier token may have seen more
        return await messaging.tokens.add(grant)

    async def tokens(self, _: Caller, __: Nothing) -> list[TokenRow]:
        return [self._row(grant) for grant in self.messaging.tokens.grants()]

    def _row(self, grant: Grant) -> TokenRow:
        user = grant.user.login if grant.user else None
        repository = None
        if grant.repository is not None:
            home = self.messaging.feed.state().repositories.get(grant.repository)
            repository = str(home.snapshot.name) if home else "(removed)"
        return TokenRow(
            name=grant.name,
            everything=grant.everything,
            user=user,
            repository=repository,
            queues=grant.queues,
            stream=grant.stream,
            agent=grant.agent,
        )

    async def revoke(self, _: Caller, named: Named) -> Nothing:
        grant = await self.messaging.tokens.revoke(named.name)
        try:
            if grant.stream:
                await self.messaging.unpublish(grant.name)
        except Outage as outage:
            left = f"the token is revoked, but delete {topic_of(grant)} in Redis yourself"
            raise Outage(f"{left}: {outage}") from outage
        return Nothing()

    async def jobs(self, _: Caller, nothing: Nothing) -> list[JobRow]:
        return await self.messaging.board.jobs(nothing)

    async def retry(self, _: Caller, job: JobId) -> Nothing:
        return await self.messaging.board.retry(job.name)

    async def drop(self, _: Caller, job: JobId) -> Nothing:
        return await self.messaging.board.drop(job.name)

    async def queues(self, worker: Caller, _: Nothing) -> list[str]:
        return [*worker.grant.queues]

    async def take(self, worker: Caller, asked: types.TakeJob) -> Claimed:
        _check_queue(worker.grant, asked.queue)
        check_name(asked.host)
        taker = Taker(f"{worker.grant.name}@{asked.host}")
        wait = min(WAIT, asked.wait)
        return await self.messaging.board.pass_on(Take(asked.queue, taker, wait, asked.version))

    async def report(self, worker: Caller, sent: Reported) -> GoOn:
        _check_queue(worker.grant, sent.queue)
        return await self.messaging.board.report(sent)


def _check_queue(grant: Grant, queue: str) -> None:
    if queue not in grant.queues:
        raise UserMistake(f"this token is for {' and '.join(grant.queues)} only")


@dataclass(frozen=True, slots=True)
class OperatorActs:
    """``figures``: what only the running process knows."""

    replica: Replica
    ports: Ports
    pages: str
    figures: Callable[[], Mapping[str, Any]]

    async def run(self, _: Caller, line: types.CommandLine) -> ActResult:
        cause = f"terminal:{uuid.uuid4()}"
        answer = asyncio.create_task(self.replica.shell.wait_for_answer(cause))
        proposal = codec.encode(Received(OperatorSpoke(line.operator, line.words)), cause)
        try:
            await self.ports.log.append([proposal])
            messages = await wait_for(answer, ANSWER_TIMEOUT)
        except TimeoutError:
            raise Outage(f"not decided yet; later, `ecos why {cause}` tells more") from None
        finally:
            answer.cancel()
        words = add_terminal_line(line.words, self.ports.history.text)
        text = replies.render_reply(messages, Audience(self.replica.state, words, self.pages))
        done = not any(message.failed for message in messages)
        result: ActResult = {"text": text, "done": done, "cause": cause}
        for message in messages:
            if isinstance(message, MistakeNoted):
                result["reason"] = message.kind.value
        return result

    async def ask(self, _: Caller, asked: types.AskGitHub) -> JsonObject:
        if not is_allowed_path(asked.ask):
            raise UserMistake(NO_ACT)
        at = (self.ports.machine or self.ports.now)()
        installation = None if asked.installation is None else InstallationId(asked.installation)
        return {"at": at, **await fetch_raw_answer(self.ports.github, asked.ask, installation)}

    async def report(self, _: Caller, __: Nothing) -> JsonObject:
        return {**self.figures()}

    async def unpark(self, _: Caller, asked: types.Unpark) -> ActResult:
        cause = asked.unpark
        waiting = self.replica.state.waiting.get(asked.unpark)
        if waiting is None or waiting.parked is None:
            raise UserMistake(f"{cause} is not parked; `ecos parked` lists those that are")
        unparked = Unparked(cause, ParkedChoice(asked.verdict), asked.operator)
        await self.ports.log.append([codec.encode(unparked, cause)])
        return {"text": f"{cause}: {asked.verdict}", "done": True}

    async def erase(self, _: Caller, asked: types.EraseTexts) -> ActResult:
        erased = Erased(tuple(map(TextId, asked.erase)), f"{asked.operator}: {asked.why}")
        await self.ports.log.append([codec.encode(erased, f"terminal:{uuid.uuid4()}")])
        return {"done": True}

    async def leave(self, _: Caller, asked: types.LeaveThread) -> ActResult:
        try:
            left = codec.load(ThreadLeft, asked.leave.encode())
        except BrokenInvariant as error:
            needs = "leave needs an item, its replies and its reactions"
            raise UserMistake(f"{needs}: {error}") from None
        await self.ports.log.append([codec.encode(Received(left), f"terminal:{uuid.uuid4()}")])
        return {"done": True}
