"""The client of ``mcp`` 2, as ``with_mcp.mjs``. Its arguments: REVISION URL, or REVISION COMMAND ARGUMENT..."""

import asyncio
import json
import os
import sys

import httpx2
from mcp import Client, MCPError, StdioServerParameters
from mcp.client.streamable_http import streamable_http_client


async def main(revision: str, target: str, *arguments: str) -> None:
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
