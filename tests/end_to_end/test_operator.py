"""The operator's CLI against a running bot: commands that act, manual webhook payloads, parked events and erasure."""

import json
from pathlib import Path

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import as_json
from bot.lab.sandbox.wire import Observer
from bot.log.port import ReplicaRole
from bot.system.clock import wall_clock
from tests.cli.living import WAZAA, LiveSandbox, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.operator_harness import park, read_data_folder
from tests.end_to_end.process import ecos, run_ecos_serve

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
LINK = ("link", "FLUENCE#20", "--as", "depends-on", "from", "WAZAA#29")
UNLINK = ("unlink", "FLUENCE#20", "as", "depends-on", "from", "WAZAA#29")


@pytest.mark.long
async def test_cli_link_and_unlink_commands_execute_in_the_running_bot(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)

        linked = await ecos(life.environment, *LINK)
        again = await ecos(life.environment, LINK[0], f"{LINK[1]}.", *LINK[2:])
        why = await ecos(life.environment, "why", "WAZAA#29")
        unlinked = await ecos(life.environment, *UNLINK)
        wrong = await ecos(life.environment, "link", "FLUENCE#4000", "from", "WAZAA#29")
        unknown = await ecos(life.environment, "link", "FLUENCE#20", "as", "foo")
        nothing = await ecos(life.environment, "link")

    assert linked[:2] == (
        0,
        "Linked: WAZAA#29 depends on FLUENCE#20. Undo: `ecos unlink 'WAZAA#29' depends-on 'FLUENCE#20'`.\n",
    )
    assert again[:2] == (0, "Nothing to do: WAZAA#29 depends on FLUENCE#20 already.\n")
    assert "linked by command by " in why[1]
    assert unlinked[0] == 0
    assert unlinked[1].startswith("Link removed: ")
    assert wrong[0] == 1
    assert "There is no such issue" in wrong[1]
    assert unknown[0] == 1
    assert "Unknown relation: `foo`." in unknown[1]
    assert "If you typed #12: a shell takes that for a comment." in nothing[2]


async def test_receive_command_processes_a_payload_file_like_a_github_webhook(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        payload = tmp_path / "payload.json"
        payload.write_bytes(build_undelivered_webhook(life))
        words = ("receive", "--event", "issue_comment", "--payload", str(payload))

        code, out, err = await ecos(life.environment, *words, "--delivery", "a-1")
        assert (code, err) == (0, "")
        await wait_until_bot_idle(life, replica)
        why = await ecos(life.environment, "why", "a-1")
        forged = await ecos(life.environment | {"ECOS_WEBHOOK_SECRET": "other"}, *words)
        ignored = await ecos(life.environment, "receive", "--event", "star", "--payload", str(payload), "--json")

        assert len(life.comments()) == 1

    assert out.startswith("202 committed: 4242:a-1\n")
    assert "done: reply in WAZAA#29" in why[1]
    assert (forged[0], forged[1][:4]) == (1, "401 ")
    assert (ignored[0], json.loads(ignored[1])["status"]) == (0, 204)


async def test_receive_dry_run_reads_from_github_and_writes_nothing(tmp_path: Path, observer: Observer | None) -> None:
    async with open_live_sandbox(tmp_path, observer) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        payload = tmp_path / "payload.json"
        payload.write_bytes(build_undelivered_webhook(life))
        words = ("receive", "--event", "issue_comment", "--payload", str(payload), "--dry-run")
        head, heard = replica.bot.ledger.get_head(), len(life.world.journal)

        known = await ecos(life.environment, *words)
        elsewhere = {"ECOS_DATA_DIR": str(tmp_path / "none")}
        strange = await ecos(life.environment | elsewhere, *words)

        asked = [as_json(entry) for entry in life.world.journal[heard:]]
        assert replica.bot.ledger.get_head() == head
        assert not (tmp_path / "none").exists()

    for code, out, err in (known, strange):
        assert (code, err) == (0, "")
        assert "GitHub said: anna has admin access in gerivdb/WAZAA" in out
        assert "    | - `/ecos link <item>` or" in out
        assert "not asked" not in out
    effects = [entry["effect"]["kind"] for entry in asked if entry.get("effect")]
    assert set(effects) == {"token-minted"}


@pytest.mark.long
async def test_parked_events_can_be_retried_or_dropped_through_the_running_bot(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life:
        await park(life, "terminal:retried", "terminal:dropped")
        listed = await ecos(life.environment, "parked")
        away = await ecos(life.environment, "parked", "retry", "terminal:retried")
        async with run_ecos_serve(life.environment):
            retried = await ecos(life.environment, "parked", "retry", "retried")
            dropped = await ecos(life.environment, "parked", "drop", "terminal:dropped")
            unknown = await ecos(life.environment, "parked", "drop", "terminal:dropped")
            while "decided by rules" not in (await ecos(life.environment, "why", "retried"))[1]:
                continue
        why = await ecos(life.environment, "why", "terminal:dropped")
        left = await ecos(life.environment, "parked")

    assert listed[1].startswith("terminal:retried  a rule broke\nterminal:dropped  a rule broke\n")
    assert away[0] == 1
    assert "Start it: `ecos serve`" in away[2]
    assert retried[:2] == (0, "terminal:retried: retry\n")
    assert dropped[:2] == (0, "terminal:dropped: drop\n")
    assert unknown[0] == 1
    assert "parked: a rule broke" in why[1]
    assert "said: drop" in why[1]
    assert left[1] == "Nothing is parked.\n"


async def test_erase_command_removes_text_from_every_data_file_of_the_running_bot(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        comment = life.say("anna", "My password is swordfish.")
        life.say("anna", "The plan is a good one.")
        await wait_until_bot_idle(life, replica)
        assert "swordfish" in read_data_folder(life)
        received = [record.entry.key for record in replica.bot.ledger.read() if record.first]
        delivery = next(key.partition(":")[2] for key in received if key.startswith("4242:"))

        where = f"{replica.bot.settings.item_link_base_url}/gerivdb/WAZAA/issues/29"
        address = f"{where}#issuecomment-{comment}"
        comment_erasure = await ecos(life.environment, "erase", address, "--why", "a secret", "--yes")
        assert "swordfish" not in read_data_folder(life)
        assert "a good one" in read_data_folder(life)
        again = await ecos(life.environment, "erase", address)
        item = await ecos(life.environment, "erase", "WAZAA#29", "--yes")
        assert "a good one" not in read_data_folder(life)
        delivered = await ecos(life.environment, "erase", delivery, "--yes")
        repository = await ecos(life.environment, "erase", "FLUENCE", "--yes")
        strange = await ecos(life.environment, "erase", "nowhere")

        checked = await ecos(life.environment, "log", "verify")
        rebuilt = await ecos(life.environment, "rebuild", "--check")
        erased = [record.entry.key for record in replica.bot.ledger.read() if record.entry.kind == "erased"]
        why = await ecos(life.environment, "why", erased[0])

    name = f"comment {comment} of WAZAA#29 `The plan`"
    assert comment_erasure[:2] == (0, f"{name}: 1 texts\n    `My password is swordfish.`\n1 texts erased.\n")
    assert again[:2] == (0, f"Nothing was erased: ecos keeps no text of {name}.\n")
    assert item[0] == delivered[0] == repository[0] == 0
    assert strange[0] == 1
    assert "is no delivery, item or repository" in strange[2]
    assert checked[0] == 0
    assert rebuilt[0] == 0
    assert "not replayable: erased" in rebuilt[1]
    assert "1 texts erased: " in why[1]
    assert ": a secret" in why[1]


async def test_cli_reports_an_unreachable_bot(tmp_path: Path) -> None:
    data = tmp_path / "data"
    data.mkdir()
    (data / "address").write_text("http://127.0.0.1:1\n")
    (data / "operator.token").write_text("token")

    code, _, err = await ecos({"ECOS_DATA_DIR": str(data)}, *LINK)

    assert code == 1
    assert "Start it: `ecos up`" in err


async def test_cli_with_a_wrong_operator_token_gets_401(tmp_path: Path, observer: Observer | None) -> None:
    async with open_live_sandbox(tmp_path, observer) as life, run_bot_in_sandbox(life):
        (tmp_path / "data" / "operator.token").write_text("another one's")

        code, _, err = await ecos(life.environment, *LINK)

    assert code == 1
    assert "401: the token is missing or wrong" in err


async def test_cli_connects_over_loopback_to_a_bot_bound_to_all_interfaces(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life:
        everywhere = LiveSandbox(life.box, life.environment | {"ECOS_HOST": "0.0.0.0"})
        async with run_bot_in_sandbox(everywhere) as replica:
            life.box.webhook_url = None
            await wait_until_bot_idle(everywhere, replica)
            code, out, err = await ecos(life.environment, *LINK)

    assert (code, err) == (0, "")
    assert out.startswith("Linked: ")


def build_undelivered_webhook(life: LiveSandbox) -> bytes:
    """Comment ``/ecos help``, make the delivery of its webhook fail, and return the webhook's body."""
    url, life.box.webhook_url = life.box.webhook_url, None
    now = wall_clock()
    life.world.act(acts.Comment("anna", WAZAA, 29, "/ecos help"), now)
    (hook,) = life.world.due_webhooks(now)
    life.world.delivered(hook, 0, now)
    life.box.webhook_url = url
    return hook.body


async def test_bot_is_leader_and_accepts_webhooks_as_soon_as_its_url_is_published(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life, run_bot_in_sandbox(life) as replica:
        assert replica.bot.agreement.get_status().role is ReplicaRole.LEADER
        life.say("anna", "/ecos help")
        await wait_until_bot_idle(life, replica)

        tried = [as_json(entry) for entry in life.world.journal]
        assert len(life.comments()) == 1

    assert {entry["status"] for entry in tried if entry["type"] == "delivery"} == {202}
