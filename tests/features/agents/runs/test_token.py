"""The token that an agent gets for a single issue, tested over HTTP against a running bot."""

from datetime import datetime
from itertools import product
from pathlib import Path
from typing import Any

import httpx2
import pytest

from bot.api.operation import Operation
from bot.app.operations import OPERATIONS
from bot.features.agents.runs.operations import REQUEST
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.clients import AgentAttemptEnding, ApiTokenGrant
from bot.runner_api import runs
from bot.runner_api.operations import END, ENROLL, NEXT
from tests.cli.living import open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.features.agents.claims.harness import build_grant
from tests.features.agents.runs.run_harness import PROFILE, RunHarness
from tests.runner_calls import EVERYBODY

pytestmark = pytest.mark.anyio
ALLOWED = {f"work.{name}" for name in ("context", "note", "ask", "block", "discovered", "claim")}


def stored(folder: Path) -> bytes:
    return b"".join(file.read_bytes() for file in folder.rglob("*") if file.is_file())


def test_only_six_tools_accept_an_issue_token() -> None:
    assert {name for name, operation in OPERATIONS.items() if operation.for_runs} == ALLOWED


async def test_issue_token_works_only_for_its_issue_and_only_while_the_claim_lasts(tmp_path: Path) -> None:
    async with (
        open_live_sandbox(tmp_path) as life,
        run_bot_in_sandbox(life) as replica,
        httpx2.AsyncClient(base_url=replica.url, timeout=None, trust_env=False) as web,
    ):

        async def runner(operation: Operation[Any, Any], asked: object) -> Any:
            return await replica.bot.operations.run(operation, OPERATOR_GRANT, asked)

        async def call(token: str, method: str, path: str = "/rpc", /, **params: Any) -> Any:
            body = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
            headers = {"authorization": f"Bearer {token}", "accept": "application/json"}
            return (await web.post(path, json=body, headers=headers)).json()

        await wait_until_bot_idle(life, replica)
        await runner(ENROLL, runs.Enroll("coder"))
        for issue in ("FLUENCE#20", "FLUENCE#21"):
            await runner(REQUEST, runs.Request(issue))
        asked = runs.Next("coder", "laptop", EVERYBODY, limits=runs.ProfileLimits(slots=2))
        lost, job = [(await runner(NEXT, asked)).job for _ in range(2)]
        other = (await runner(NEXT, runs.Next("coder", "desktop", EVERYBODY))).job
        token, item = job.issue_token, job.item

        assert "wrong or revoked" in str(await call(lost.issue_token, "work.context", item=item))
        assert (await call(f"{token}.desktop-1", "work.note", item=item, text="So far"))["result"]["ok"]
        read = await call(token, "tools/call", "/mcp", name="context", arguments={"item": item})
        assert "So far" in str(read["result"])
        kept = (await call(token, "work.claim", item=item, lasting="20d"))["result"]
        seen, until = (datetime.fromisoformat(kept[key]) for key in ("last_seen", "until"))
        assert (kept["instance"], (until - seen).total_seconds()) == ("laptop-1", asked.lasting)
        for method, params in (
            ("work.note", {"item": other.item, "text": "Mine", "token": other.token}),
            ("work.claim", {"item": other.item, "token": other.token}),
            ("work.done", {"item": item, "token": job.token}),
            ("work.next", {}),
            ("runs.set", {"profile": "coder", "paused": True}),
            ("runs.end", {"profile": "coder", "token": job.token, "ending": "quota"}),
        ):
            assert "for one issue" in (await call(token, method, **params))["error"]["message"]
        agent = await replica.bot.messaging.tokens.add(ApiTokenGrant("coder", agent=True))
        assert "result" in await call(agent, "work.context", item=item)
        for caller, method in product(
            (agent, token), ("merge.list", "merge.request", "merge.close", "questions.answer")
        ):
            assert "needs the terminal" in (await call(caller, method, item=item))["error"]["message"]
            called = await call(caller, "tools/call", "/mcp", name=method, arguments={"item": item})
            assert "there is no tool" in str(called)
        offered = (await call(agent, "tools/list", "/mcp"))["result"]["tools"]
        assert not any("merge" in tool["name"] for tool in offered)
        refused = await call(token, "tools/call", "/mcp", name="release", arguments={"item": item})
        assert "there is no tool" in str(refused)
        listed = (await call(token, "tools/list", "/mcp"))["result"]["tools"]
        assert {f"work.{tool['name']}" for tool in listed} == ALLOWED
        async with web.stream("GET", "/events", headers={"authorization": f"Bearer {token}"}) as events:
            assert events.status_code == 403

        assert (await call(token, "work.ask", item=item, question="Which?"))["result"]["ok"]
        assert "has ended" in str(await call(token, "work.context", item=item))
        await runner(END, runs.End("coder", job.token, AgentAttemptEnding.NO_CHANGE))
        assert "wrong or revoked" in str(await call(token, "work.context", item=item))
    assert token.encode() not in stored(tmp_path)


def test_agent_cannot_end_the_attempt_of_another_profile() -> None:
    harness = RunHarness()
    job = harness.job()
    harness.run(harness.request(build_grant("ada"), runs.End(PROFILE, job.token, AgentAttemptEnding.QUOTA)))
    assert harness.beat(job).stop is None
