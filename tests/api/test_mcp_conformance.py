"""The scenarios of ``@modelcontextprotocol/conformance`` that need no fixtures, against a running bot."""

import asyncio
import json
import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, closing, suppress
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from tests.api.mcp_stage import require_mcp_client_path
from tests.cli.living import open_live_sandbox, run_bot_in_sandbox
from tests.end_to_end.mcp_harness import register_agent
from tests.end_to_end.process import EcosProcess, spawn_ecos

pytestmark = pytest.mark.anyio
BOTH = ("tools-list", "dns-rebinding-protection", "server-sse-multiple-streams")
SCENARIOS = {
    "2025-11-25": ("server-initialize", "server-session-lifecycle", "ping", *BOTH),
    "2026-07-28": ("server-stateless", "caching", "http-header-validation", *BOTH),
}
NEED_FIXTURES = {
    "sep-2549-prompts-list-caching-hints",
    "sep-2549-resources-list-caching-hints",
    "sep-2549-resources-templates-list-caching-hints",
    "sep-2575-http-server-no-independent-requests-on-stream",
    "sep-2575-missing-capability-http-400",
    "sep-2575-server-no-log-without-loglevel",
    "sep-2575-server-rejects-undeclared-capability",
}
"""Checks within those scenarios that need prompts, resources or the suite's own tools. ecos has none."""


@asynccontextmanager
async def with_token(url: str, token: str) -> AsyncIterator[str]:
    """A proxy that adds the header, for which the suite has no option, and passes all else on unchanged."""
    line, bot = b" /mcp HTTP/1.1\r\n", urlsplit(url)

    async def copy(source: asyncio.StreamReader, target: asyncio.StreamWriter) -> None:
        with closing(target), suppress(ConnectionError):
            while data := await source.read(2**16):
                target.write(data.replace(line, line + f"Authorization: Bearer {token}\r\n".encode()))

    async def connected(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        answers, requests = await asyncio.open_connection(bot.hostname, bot.port)
        await asyncio.gather(copy(reader, requests), copy(answers, writer))

    async with await asyncio.start_server(connected, "127.0.0.1", 0) as proxy:
        yield f"http://127.0.0.1:{proxy.sockets[0].getsockname()[1]}/mcp"


@pytest.mark.long
@pytest.mark.parametrize("revision", SCENARIOS)
async def test_mcp_server_passes_official_conformance_scenarios(tmp_path: Path, revision: str) -> None:
    suite = (str(require_mcp_client_path("node_modules/.bin/conformance")), "server", "--timeout", "300000")
    variables = {"PATH": os.environ["PATH"]}
    async with (
        open_live_sandbox(tmp_path) as life,
        run_bot_in_sandbox(life) as bot,
        with_token(bot.url, (await register_agent(life, bot))["ECOS_TOKEN"]) as url,
    ):
        for scenario in SCENARIOS[revision]:
            options = ("--url", url, "--spec-version", revision, "--scenario", scenario)
            folder = str(tmp_path / scenario)
            process = await spawn_ecos(variables, *options, "-o", folder, command=suite)
            await EcosProcess(process, "").wait_for_exit_code()

    failed: dict[str, str | None] = {}
    for scenario in SCENARIOS[revision]:
        (report,) = (tmp_path / scenario).rglob("checks.json")
        checks = json.loads(report.read_text("utf-8"))
        failed |= {
            check["id"]: check.get("errorMessage")
            for check in checks
            if check["status"] in ("FAILURE", "WARNING") and check["id"] not in NEED_FIXTURES
        }
        assert "SUCCESS" in {check["status"] for check in checks}, checks
    assert failed == {}
