"""Finds the bot for commands that also work from other machines, and sends their requests."""

import asyncio
import os
from collections.abc import Mapping
from contextlib import aclosing

from bot.api.masking import mask_outgoing
from bot.api.operation import SLOW_OPERATION_TIMEOUT_SECONDS, Operation
from bot.api.rpc.caller import BotAddress
from bot.api.rpc.client import HttpxRpcClient
from bot.api.rpc.local import LocalRpcClient
from bot.basics.errors import EcosError, Misconfigured, UserMistake
from bot.cli.client import local_bot
from bot.cli.client.ledger import find_pbft_member_name
from bot.cli.client.worktree import derive_worktree_name
from bot.config.folder import get_ledger_path
from bot.config.installation import add_installation_to_environment
from bot.config.messaging import read_remote_settings
from bot.config.pbft import EXECUTOR_NAME
from bot.config.settings_file import read_settings_file
from bot.config.variables import get_data_dir, read_variables_with_defaults


def find_remote_url(environment: Mapping[str, str]) -> str:
    """Return ``ECOS_URL``, or an empty text if the command is for the bot of the data folder.

    A server's settings file has its own address for other machines, which its operator's commands do not use.
    """
    remote_settings = read_remote_settings(read_variables_with_defaults(environment))
    folder = get_data_dir(environment)
    if remote_settings.url and not remote_settings.token and os.path.lexists(get_ledger_path(folder)):
        own_url = read_remote_settings(read_variables_with_defaults(read_settings_file(folder))).url
        if own_url == remote_settings.url:
            return ""
    return remote_settings.url


def resolve_address(environment: Mapping[str, str]) -> BotAddress:
    """Return the bot's URL and the token for it, from ``ECOS_URL`` and ``ECOS_TOKEN``.

    Without them, the result is the bot of the data folder with the terminal's own token.
    """
    remote_settings = read_remote_settings(read_variables_with_defaults(environment))
    if find_remote_url(environment) and not remote_settings.token:
        raise Misconfigured("ECOS_TOKEN is not set.\n  Make one, on the bot's machine: `ecos token add`")
    if not remote_settings.token:
        return BotAddress(local_bot.read_bot_address(environment), local_bot.read_terminal_token(environment))
    # With a token, the user's installation gives its address and nothing else.
    url = remote_settings.url or local_bot.read_bot_address(
        add_installation_to_environment({**environment, "ECOS_TOKEN": ""})
    )
    return BotAddress(url, remote_settings.token, derive_worktree_name())


def create_rpc_client(environment: Mapping[str, str]) -> HttpxRpcClient:
    remote_settings = read_remote_settings(read_variables_with_defaults(environment))
    if not find_remote_url(environment):
        _refuse_pbft_replica(environment)
    return HttpxRpcClient(resolve_address(environment), remote_settings.deadline)


def _refuse_pbft_replica(environment: Mapping[str, str]) -> None:
    """Raise UserMistake if the data folder belongs to a PBFT replica, since only the executor takes requests."""
    if (name := find_pbft_member_name(environment)) not in (None, EXECUTOR_NAME):
        raise UserMistake(f"{name} is a replica of a PBFT group: run this at the executor")


def with_long_deadline(environment: Mapping[str, str]) -> Mapping[str, str]:
    """Return ``environment`` with a deadline for requests that may take a minute, unless it sets a deadline itself."""
    return {"ECOS_REQUEST_DEADLINE": str(SLOW_OPERATION_TIMEOUT_SECONDS), **environment}


def is_started_by_runner(environment: Mapping[str, str]) -> bool:
    """Return whether the caller is an agent that ``ecos run`` started for one issue."""
    return "ECOS_CLAIM" in environment


def mask_secrets_in_agent_run[Params](params: Params, environment: Mapping[str, str]) -> Params:
    """Return ``params`` with secrets masked if ``ecos run`` started this agent, and otherwise unchanged."""
    if not is_started_by_runner(environment):
        return params
    return mask_outgoing(params, environment)


def call_operation[Params, Result](
    environment: Mapping[str, str], operation: Operation[Params, Result], params: Params
) -> Result:
    """Call ``operation`` on the bot at ``ECOS_URL``, or else on the local bot, and wait for its result."""
    if operation.slow:
        environment = with_long_deadline(environment)

    async def call_remote_bot() -> Result:
        async with aclosing(create_rpc_client(environment)) as bot:
            return await bot.call(operation, params)

    remote_settings = read_remote_settings(read_variables_with_defaults(environment))
    if find_remote_url(environment):
        return asyncio.run(call_remote_bot())
    try:
        return asyncio.run(
            LocalRpcClient(resolve_address(environment), remote_settings.deadline).call(operation, params)
        )
    except EcosError:
        _refuse_pbft_replica(environment)  # A PBFT replica has no /rpc, which would explain the error.
        raise


def call_as_operator[Params, Result](
    environment: Mapping[str, str], operation: Operation[Params, Result], params: Params
) -> Result:
    """Call ``operation`` on the bot of the data folder, with the operator's rights.

    Raises Misconfigured if ``ECOS_TOKEN`` is set.
    """
    if read_variables_with_defaults(environment)["ECOS_TOKEN"]:
        raise Misconfigured("ECOS_TOKEN is set, and this is for whoever runs ecos: use a terminal without it")
    return call_operation({**environment, "ECOS_URL": ""}, operation, params)
