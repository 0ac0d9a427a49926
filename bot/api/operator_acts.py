"""Carries out what the terminal sends to ``/operator``."""

import asyncio
import uuid
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from bot.errors import BrokenInvariant, Outage, UserMistake
from bot.github.registration import ask, may_ask
from bot.orchestrator.inputs.quoted_input import with_typed
from bot.orchestrator.runtime.ports import Ports
from bot.orchestrator.say import replies
from bot.orchestrator.say.audience import Audience
from bot.record import codec
from bot.record.inbound import OperatorSpoke
from bot.record.leaving import ThreadLeft
from bot.record.payload import Erased, ParkedChoice, Received, Unparked
from bot.replica import Replica
from bot.system.tasks import wait_for

ANSWER_TIMEOUT = 30.0
"""Seconds that the terminal waits for its answer."""


@dataclass(frozen=True, slots=True)
class OperatorActs:
    """``report``: what only the running process knows."""

    replica: Replica
    ports: Ports
    pages: str
    report: Callable[[], Mapping[str, Any]]

    async def speak(self, act: Mapping[str, Any]) -> Mapping[str, Any]:
        """Carry out one request of the terminal: a command, a question, a parked cause, an erasure, or leaving."""
        operator = str(act.get("operator", ""))
        match act:
            case {"words": [*words]} if all(isinstance(word, str) for word in words):
                return await self._command(operator, tuple(words))
            case {"ask": str(path), "installation": int() | None as installation} if may_ask(path):
                return {
                    "at": (self.ports.machine or self.ports.now)(),
                    **await ask(self.ports.github, path, installation),
                }
            case {"report": True}:
                return self.report()
            case {"unpark": str(cause), "verdict": "retry" | "drop" as verdict}:
                await self._unpark(cause, ParkedChoice(verdict), operator)
                return {"text": f"{cause}: {verdict}", "done": True}
            case {"erase": [*texts], "why": str(why)} if all(
                isinstance(text, str) for text in texts
            ):
                erased = Erased(tuple(texts), f"{operator}: {why}")
                await self.ports.log.append([codec.encode(erased, f"terminal:{uuid.uuid4()}")])
                return {"done": True}
            case {"leave": str(thread)}:
                left = codec.encode(Received(_left(thread)), f"terminal:{uuid.uuid4()}")
                await self.ports.log.append([left])
                return {"done": True}
            case {"group": _}:
                raise UserMistake("this ecos runs alone: `ecos group init` makes a group")
            case _:
                raise UserMistake(
                    "an act has words, a path, a cause and a verdict, or texts to erase"
                )

    async def _command(self, operator: str, words: tuple[str, ...]) -> Mapping[str, Any]:
        cause = f"terminal:{uuid.uuid4()}"
        answer = asyncio.create_task(self.replica.shell.answer(cause))
        proposal = codec.encode(Received(OperatorSpoke(operator, words)), cause)
        try:
            await self.ports.log.append([proposal])
            messages = await wait_for(answer, ANSWER_TIMEOUT)
        except TimeoutError:
            raise Outage(f"not decided yet; later, `ecos why {cause}` tells more") from None
        finally:
            answer.cancel()
        audience = Audience(
            self.replica.state, with_typed(words, self.ports.history.text), self.pages
        )
        done = not any(message.failed for message in messages)
        return {"text": replies.reply(messages, audience), "done": done}

    async def _unpark(self, cause: str, verdict: ParkedChoice, operator: str) -> None:
        waiting = self.replica.state.waiting.get(cause)
        if waiting is None or waiting.parked is None:
            raise UserMistake(f"{cause} is not parked; `ecos parked` lists those that are")
        await self.ports.log.append([codec.encode(Unparked(cause, verdict, operator), cause)])


def _left(thread: str) -> ThreadLeft:
    try:
        return codec.load(ThreadLeft, thread.encode())
    except BrokenInvariant as error:
        raise UserMistake(f"leave needs an item, its replies and its reactions: {error}") from None
