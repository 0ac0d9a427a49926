"""A test client built on version 2 of the ``mcp`` library. It is the Python counterpart of ``with_mcp.mjs``.

Its arguments are either REVISION URL, or REVISION COMMAND ARGUMENT...
"""

import asyncio
import json
import os
import sys

import httpx2
from mcp import Client, MCPError, StdioServerParameters
from mcp.client.streamable_http import streamable_http_client


async def main(revision: str, target: str, *arguments: str) -> None:
    """Print the server's tools, then make one tool call for each JSON line on standard input and print its result."""
    headers = {"authorization": f"Bearer {os.environ['ECOS_TOKEN']}"}
    child = StdioServerParameters(command=target, args=[*arguments], env=dict(os.environ))
    async with (
        httpx2.AsyncClient(headers=headers, timeout=None, trust_env=False) as web,
        Client(child if arguments else streamable_http_client(target, http_client=web)) as client,
    ):
        assert client.protocol_version == revision
        print((await client.list_tools()).model_dump_json(by_alias=True), flush=True)
        while line := await asyncio.to_thread(sys.stdin.readline):
            try:
                answer = (await client.call_tool(**json.loads(line))).model_dump_json(by_alias=True)
            except MCPError as error:
                answer = json.dumps({"code": error.code, "message": error.message})
            print(answer, flush=True)


asyncio.run(main(*sys.argv[1:]))
