"""An agent on the command line, from its registration to its revocation."""

import json
from pathlib import Path

import pytest

from bot.features.agents.claims.offers import OFFERS
from bot.state.feature_tables.claims import CLAIMS
from tests.cli.living import open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.process import ecos, wait_until

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def test_cli_agent_can_claim_work_once_confirmed_and_loses_claims_when_revoked(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        added = ("agent", "add", "ada", "--repositories", "FLUENCE", "--as", "anna")
        _, token, told = await ecos(life.environment, *added)
        ada = {"ECOS_URL": replica.url, "ECOS_TOKEN": token, "ECOS_REQUEST_DEADLINE": "600"}
        assert "once anna comments `/ecos agent ada`" in told
        assert "anna has to comment" in (await ecos(ada, "ready"))[2]
        life.say("anna", "/ecos agent ada")
        await wait_until_bot_idle(life, replica)

        claim = json.loads((await ecos(ada, "next", "--for", "2h", "--json"))[1])
        await ecos(ada, "note", claim["item"], "half done", "--token", str(claim["token"]))
        assert "> half done" in (await ecos(ada, "context", claim["item"]))[1]
        assert f"token {claim['token']}" in (await ecos(ada, "inbox"))[1]
        assert "gerivdb/FLUENCE#20  claimed  ada" in (await ecos(life.environment, "ready"))[1]
        code, out, _ = await ecos(life.environment, "claim", "FLUENCE#20")
        assert (code, out.splitlines()[0]) == (1, "gerivdb/FLUENCE#20 is claimed by `ada`.")

        assert json.loads((await ecos(ada, "claim", "x#1", "--json"))[1])["reason"] == "wrong-input"
        assert (await ecos(life.environment | ada, "agent", "revoke", "ada"))[0] == 2
        await ecos(life.environment, "agent", "revoke", "ada")
        await wait_until(lambda: not CLAIMS.of(replica.bot.state))
        assert "wrong or revoked" in (await ecos(ada, "ready"))[2]
        assert (await ecos(life.environment, "rebuild", "--check"))[0] == 0


@pytest.mark.long
async def test_task_offers_are_withdrawn_automatically_when_a_team_member_is_reset(tmp_path: Path) -> None:
    assign = ("crewai", "--assign-tasks", "--algorithm", "greedy", "--apply")
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        assert "ecos team set @LOGIN" in (await ecos(life.environment, *assign))[1]
        await ecos(life.environment, "team", "set", "@Anna", "--skills", "docs=2")
        team = (await ecos(life.environment, "crewai", "--form-team", "--weights", "fit=2"))[1]
        assert "fit 1 2 +2.000 size 1 0.05 -0.050 score +1.950" in " ".join(team.split())
        told = (await ecos(life.environment, *assign))[1]
        assert "no capacity left: 2" in told
        assert "1 offer made" in told
        await ecos(life.environment, "team", "reset", "@anna")
        await wait_until(lambda: not OFFERS.of(replica.bot.state))
