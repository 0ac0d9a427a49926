"""Finds the bot for commands that also work on other machines, and sends their requests."""

import asyncio
from collections.abc import Mapping
from contextlib import aclosing

from bot.cli import loopback
from bot.cli.opened import pbft_member
from bot.config.messaging import read_remote
from bot.config.pbft import EXECUTOR_NAME
from bot.config.variables import texts_of
from bot.errors import Misconfigured, UserMistake
from bot.messaging.rpc.client import Address, Client
from bot.messaging.rpc.wire import Method, Params, Result


def address(environment: Mapping[str, str]) -> Address:
    """``ECOS_URL`` and ``ECOS_TOKEN``; without them the bot of the data folder, and the terminal's own token."""
    given = read_remote(texts_of(environment))
    if given.url and not given.token:
        raise Misconfigured(
            "ECOS_TOKEN is not set: `ecos token add` on the bot's machine makes one"
        )
    url = given.url or loopback.address(environment)
    return Address(url, given.token or loopback.token(environment))


def client(environment: Mapping[str, str]) -> Client:
    given = read_remote(texts_of(environment))
    if not given.url and (name := pbft_member(environment)) not in (None, EXECUTOR_NAME):
        raise UserMistake(f"{name} is a replica of a PBFT group: run this at the executor")
    return Client(address(environment), given.deadline)


def patient(environment: Mapping[str, str]) -> Mapping[str, str]:
    """For requests that may take a minute."""
    return {"ECOS_REQUEST_DEADLINE": "60", **environment}


def request(
    environment: Mapping[str, str], method: Method[Params, Result], params: Params
) -> Result:
    async def once() -> Result:
        async with aclosing(client(environment)) as bot:
            return await bot.call(method, params)

    return asyncio.run(once())


def as_operator(
    environment: Mapping[str, str], method: Method[Params, Result], params: Params
) -> Result:
    """To the bot of the data folder."""
    if texts_of(environment)["ECOS_TOKEN"]:
        raise Misconfigured(
            "ECOS_TOKEN is set, and this is for the operator: use a terminal without it"
        )
    return request({**environment, "ECOS_URL": ""}, method, params)
