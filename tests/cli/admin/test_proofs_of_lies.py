"""The CLI and the dashboard show enough of a PBFT member's conflicting votes for anybody to verify them."""

import asyncio
import json
import re
from copy import replace
from pathlib import Path

import httpx2
import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

from bot.app.lifecycle import run_replica
from bot.cli.admin.group_init import init_pbft_group, parse_seat
from bot.cli.main import main
from bot.cluster.group.founding import GroupFolder
from bot.cluster.untrusted.advice import render_advice_on_lies
from bot.config.settings import read_settings
from tests.cli.admin.pbft_group_harness import read_pbft_member_file
from tests.cli.admin.proofs_of_lies_harness import store_conflicting_votes
from tests.cli.living import LONG_TIMEOUTS, open_live_sandbox
from tests.cluster.group.bots import find_free_address

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


def verify(shown: str, public_key: bytes) -> None:
    key, *votes = map(bytes.fromhex, re.findall(r"\b[0-9a-f]{64,}\b", shown)[-7:])
    assert key == public_key
    for digest, message, signature in (votes[:3], votes[3:]):
        Ed25519PublicKey.from_public_bytes(key).verify(signature, message)
        assert digest in message
    assert votes[0] != votes[3]
    assert votes[1].replace(votes[0], votes[3]) == votes[4]


async def test_dashboard_doctor_and_group_status_show_verifiable_proof_of_conflicting_votes(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    files, data = GroupFolder(tmp_path / "files"), tmp_path / "data"
    init_pbft_group(data, files, [parse_seat(f"{name}={find_free_address()}") for name in ("executor", *"abcd")])
    store_conflicting_votes(data, files.get_config_path("b"))
    file = read_pbft_member_file(files.get_config_path("executor"))
    key = file.members[2].public_key
    async with open_live_sandbox(tmp_path) as life:
        given = life.environment | {"ECOS_DASHBOARD_PORT": "0", "ECOS_DASHBOARD_OPEN": "everything"}
        given["ECOS_CREW_PYTHON"] = "missing"

        async def ecos(words: str) -> str:
            assert await asyncio.to_thread(main, words.split(), given) == 1
            return capsys.readouterr().out

        async with (
            run_replica(replace(read_settings(given, pbft=file), crews=None), LONG_TIMEOUTS) as run,
            httpx2.AsyncClient(base_url=str(run.dashboard), trust_env=False, timeout=None) as client,
        ):
            pages = [(await client.get(path)).text for path in ("/replicas", "/replicas.json")]
            for shown in (*pages, await ecos("doctor"), await ecos("group status")):
                assert "b voted to prepare two different batches as number 7" in shown
                assert "Tell whoever runs b" in shown
                verify(shown, key)
            verify(json.dumps(json.loads(await ecos("group status --json"))["lies"]), key)
            assert "member-lied:b" in await ecos("wazaa --validate-architecture")
            assert run.bot.pbft is not None
            status = run.bot.pbft.build_status()
            assert "Stop the executor" in render_advice_on_lies(replace(status, lies=status.lies * 2))
            run.kill()
