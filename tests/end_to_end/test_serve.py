"""``ecos serve`` as a process: startup, rejected settings, and shutdown."""

import socket
from contextlib import AsyncExitStack
from pathlib import Path
from signal import SIGINT, SIGTERM

import apsw
import httpx2
import pytest

from bot.cli.main import main
from bot.lab.sandbox.wire import Observer
from bot.log.reader import LedgerReader
from bot.record import codec
from bot.record.payload import Done
from bot.state.fold.evolve import FOLD_VERSION
from tests.cli.living import LiveSandbox, build_bot_environment, open_live_sandbox
from tests.end_to_end.process import (
    FRESH_PROCESS_COMMAND,
    ecos,
    run_delaying_proxy,
    run_ecos_serve,
    spawn_ecos,
    wait_until,
)
from tests.webhooks.deliveries import build_comment_created_body, build_signed_headers

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


def list_comment_receipts(life: LiveSandbox) -> list[Done]:
    """Return the log's ``Done`` entries for actions that resulted in a comment."""
    with LedgerReader(life.settings().ledger_path) as history:
        payloads = [codec.decode(committed.entry) for committed in history.read()]
    return [payload for payload in payloads if isinstance(payload, Done) and payload.comment is not None]


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("ECOS_APP_ID", ""),
        ("ECOS_APP_ID", "ecos"),
        ("ECOS_PRIVATE_KEY", ""),
        ("ECOS_PRIVATE_KEY", "no key"),
        ("ECOS_PRIVATE_KEY_PATH", "/nowhere/key.pem"),
        ("ECOS_WEBHOOK_SECRET", ""),
        ("ECOS_WEBHOOK_SECRET", " , "),
        ("ECOS_GITHUB_API_URL", "github.com"),
        ("ECOS_PORT", "65536"),
        ("ECOS_HOST", "nowhere.invalid"),
        ("ECOS_ECOSYSTEM", "/nowhere/ecosystem.yml"),
        ("ECOS_DATA_DIR", __file__),
    ],
)
def test_serve_exits_with_2_and_names_an_invalid_setting(
    name: str, value: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    given = build_bot_environment(tmp_path / "data", "http://127.0.0.1:1/api") | {name: value}

    assert main(["serve"], given) == 2

    told = capsys.readouterr()
    assert name in told.err
    assert "Traceback" not in told.err
    assert "no key" not in told.err
    assert told.out == ""


def test_serve_reports_a_port_already_in_use(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = str(taken.getsockname()[1])
        given = build_bot_environment(tmp_path / "data", "http://127.0.0.1:1/api") | {"ECOS_PORT": port}

        assert main(["serve"], given) == 2

    assert f"ECOS_PORT: cannot listen on 127.0.0.1 port {port}: Address already in use" in (capsys.readouterr().err)


async def test_second_bot_in_the_same_data_folder_refuses_to_start(tmp_path: Path) -> None:
    given = build_bot_environment(tmp_path / "data", "http://127.0.0.1:1/api")
    async with run_ecos_serve(given):
        code, out, err = await ecos(given, "serve")

    assert code == 2
    assert "another" in err
    assert "Traceback" not in err
    assert out == ""


@pytest.mark.parametrize("sign", [SIGTERM, pytest.param(SIGINT, marks=pytest.mark.long)])
async def test_serve_starts_without_github_and_exits_cleanly_on_a_signal(tmp_path: Path, sign: int) -> None:
    given = build_bot_environment(tmp_path / "data", "http://127.0.0.1:1/api")
    async with run_ecos_serve(given, FRESH_PROCESS_COMMAND) as served:
        async with httpx2.AsyncClient(trust_env=False) as client:
            assert (await client.get(f"{served.url}/livez")).status_code == 200
        assert (tmp_path / "data" / "address").read_text().strip() == served.url
        assert (tmp_path / "data" / "operator.token").stat().st_mode & 0o777 == 0o600
        served.process.send_signal(sign)
        code = await served.wait_for_exit_code()

    assert code == 0, served.err
    assert not (tmp_path / "data" / "address").exists()
    assert "Traceback" not in served.err


@pytest.mark.long
async def test_webhooks_are_accepted_while_stalled_connections_exceed_the_open_file_limit(tmp_path: Path) -> None:
    given = build_bot_environment(tmp_path / "data", "http://127.0.0.1:1/api")
    command = ("sh", "-c", 'ulimit -n 256 && exec "$0" "$@"', *FRESH_PROCESS_COMMAND)
    async with AsyncExitStack() as stack:
        served = await stack.enter_async_context(run_ecos_serve(given, command))
        url = httpx2.URL(served.url)
        for _ in range(300):
            held = socket.create_connection((url.host, url.port or 0))
            stack.enter_context(held)
            held.sendall(b"POST /webhooks HTTP/1.1\r\nx-unfinished")
        body = build_comment_created_body()
        signed = build_signed_headers(body, secret=given["ECOS_WEBHOOK_SECRET"].encode())
        async with httpx2.AsyncClient(trust_env=False, base_url=url, timeout=None) as client:
            assert (await client.post("/webhooks", content=body, headers=signed)).status_code == 202
            assert (await client.get("/livez")).status_code == 200
            told = (await client.get("/metrics")).text

    assert 'ecos_connections_refused_total{reason="too-many"}' in told


async def test_sigterm_lets_an_in_flight_github_write_finish_and_logs_its_receipt(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life, run_delaying_proxy(life.box.url) as before:
        given = life.environment | {"ECOS_GITHUB_API_URL": f"{before.url}/api"}
        async with run_ecos_serve(given) as served:
            life.box.webhook_url = f"{served.url}/webhooks"
            life.say("anna", "/ecos help")
            await before.arrived.wait()
            served.process.send_signal(SIGTERM)
            address = tmp_path / "data" / "address"
            await wait_until(lambda: not address.exists(), served.process)  # it has begun to end
            before.open.set()
            assert await served.wait_for_exit_code() == 0, served.err

        assert len(life.comments()) == 1
        (receipt,) = list_comment_receipts(life)
        assert receipt.status == 201


@pytest.mark.long
async def test_serve_shuts_down_during_a_hanging_write_and_posts_no_duplicate_on_restart(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life, run_delaying_proxy(life.box.url) as before:
        given = life.environment | {"ECOS_GITHUB_API_URL": f"{before.url}/api"}
        async with run_ecos_serve(given) as served:
            life.box.webhook_url = f"{served.url}/webhooks"
            life.say("anna", "/ecos help")
            await before.arrived.wait()
            served.process.send_signal(SIGTERM)
            assert await served.wait_for_exit_code() == 0, served.err
        assert list_comment_receipts(life) == []

        before.open.set()
        async with run_ecos_serve(given) as served:  # this one looks before it repeats
            await wait_until(lambda: bool(list_comment_receipts(life)), served.process)
        assert len(life.comments()) == 1


@pytest.mark.long
async def test_serve_saves_a_snapshot_of_the_latest_state_on_shutdown(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life:
        for _ in range(2):
            async with run_ecos_serve(life.environment):
                continue
        with LedgerReader(life.settings().ledger_path) as history:
            kept = history.get_latest_snapshot(FOLD_VERSION)
            assert kept is not None
            assert kept.index == history.get_head().index
        assert main(["rebuild", "--check"], life.environment) == 0


async def test_serve_exits_with_advice_on_a_log_written_by_a_newer_version(tmp_path: Path) -> None:
    given = build_bot_environment(tmp_path / "data", "http://127.0.0.1:1/api")
    async with run_ecos_serve(given):
        pass
    db = apsw.Connection(str(tmp_path / "data" / "ledger.sqlite"))
    db.execute("DELETE FROM snapshots; UPDATE entries SET kind = 'unheard-of'")
    db.close()

    process = await spawn_ecos(given, "serve")
    _, err = await process.communicate()

    assert process.returncode == 2
    assert b"written by a newer ecos: start that version, or restore the backup" in err
    assert b"Traceback" not in err


async def test_idle_bot_exits_when_its_ledger_is_deleted_and_refuses_to_restart_empty(tmp_path: Path) -> None:
    given = build_bot_environment(tmp_path / "data", "http://127.0.0.1:1/api")
    async with run_ecos_serve(given) as served:
        (tmp_path / "data" / "ledger.sqlite").unlink()
        assert await served.wait_for_exit_code() == 2
    code, _, err = await ecos(given, "serve")

    assert code == 2
    assert "ledger.sqlite.rescued: rename that to ledger.sqlite" in err
    assert err.strip() in served.err
    assert "Traceback" not in served.err
