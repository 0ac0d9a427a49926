"""Finds the bot for commands that also work on other machines, and sends their requests.

httpx and the ledger are imported only where they are needed: an agent starts ``ecos`` for each call.
"""

import asyncio
from collections.abc import Mapping
from contextlib import aclosing
from typing import TYPE_CHECKING

from bot.api.operation import SLOW_SECONDS, Operation, Params, Result
from bot.api.rpc.caller import Address
from bot.api.rpc.local import LocalCaller
from bot.cli.client import local_bot
from bot.cli.client.worktree import worktree_name
from bot.config.installation import add_installation_to_environment
from bot.config.messaging import read_remote_settings
from bot.config.variables import read_variables_with_defaults
from bot.errors import EcosError, Misconfigured, UserMistake

if TYPE_CHECKING:
    from bot.api.rpc.client import Client


def address(environment: Mapping[str, str]) -> Address:
    """``ECOS_URL`` and ``ECOS_TOKEN``; without them the bot of the data folder, and the terminal's own token."""
    given = read_remote_settings(read_variables_with_defaults(environment))
    if given.url and not given.token:
        raise Misconfigured(
            "ECOS_TOKEN is not set: `ecos token add` on the bot's machine makes one"
        )
    if not given.token:
        return Address(local_bot.address(environment), local_bot.token(environment))
    # With a token, the user's installation gives its address and nothing else.
    url = given.url or local_bot.address(
        add_installation_to_environment({**environment, "ECOS_TOKEN": ""})
    )
    return Address(url, given.token, worktree_name())


def client(environment: Mapping[str, str]) -> "Client":
    from bot.api.rpc.client import Client  # noqa: PLC0415

    given = read_remote_settings(read_variables_with_defaults(environment))
    if not given.url:
        _refuse_replica(environment)
    return Client(address(environment), given.deadline)


def _refuse_replica(environment: Mapping[str, str]) -> None:
    from bot.cli.client.ledger import pbft_member  # noqa: PLC0415
    from bot.config.pbft import EXECUTOR_NAME  # noqa: PLC0415

    if (name := pbft_member(environment)) not in (None, EXECUTOR_NAME):
        raise UserMistake(f"{name} is a replica of a PBFT group: run this at the executor")


def with_long_deadline(environment: Mapping[str, str]) -> Mapping[str, str]:
    """For requests that may take a minute."""
    return {"ECOS_REQUEST_DEADLINE": str(SLOW_SECONDS), **environment}


def has_claim_of_run(environment: Mapping[str, str]) -> bool:
    """Whether the caller is an agent that ``ecos run`` started for one issue."""
    return "ECOS_CLAIM" in environment


def mask_in_run(params: Params, environment: Mapping[str, str]) -> Params:
    """Mask the secrets in a call if ``ecos run`` started this agent."""
    if not has_claim_of_run(environment):
        return params
    from bot.api.masking import mask_outgoing  # noqa: PLC0415

    return mask_outgoing(params, environment)


def request(
    environment: Mapping[str, str], operation: Operation[Params, Result], params: Params
) -> Result:
    if operation.slow:
        environment = with_long_deadline(environment)

    async def elsewhere() -> Result:
        async with aclosing(client(environment)) as bot:
            return await bot.call(operation, params)

    given = read_remote_settings(read_variables_with_defaults(environment))
    if given.url:
        return asyncio.run(elsewhere())
    try:
        return asyncio.run(
            LocalCaller(address(environment), given.deadline).call(operation, params)
        )
    except EcosError:
        _refuse_replica(environment)  # A PBFT replica has no /rpc, which would explain the error.
        raise


def as_operator(
    environment: Mapping[str, str], operation: Operation[Params, Result], params: Params
) -> Result:
    """To the bot of the data folder."""
    if read_variables_with_defaults(environment)["ECOS_TOKEN"]:
        raise Misconfigured(
            "ECOS_TOKEN is set, and this is for the operator: use a terminal without it"
        )
    return request({**environment, "ECOS_URL": ""}, operation, params)
