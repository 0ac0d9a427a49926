"""``ecos setup`` from the first page to a webhook that the new App signed, with a GitHub over real HTTP."""

import json
import os
from asyncio.subprocess import PIPE, Process
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

import httpx2
import pytest

from bot.config.folder import get_settings_path, make_data_folder
from bot.config.settings_file import read_settings_file
from bot.lab.sandbox.wire import Observer
from bot.system.private_files import write_private_file
from tests.cli.living import LiveSandbox, open_live_sandbox
from tests.end_to_end.admin.setup_harness import create_app_on_github, read_line_containing
from tests.end_to_end.process import load_state_from_ledger, run_ecos_serve, spawn_ecos, wait_until
from tests.programs import find_free_ports

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@asynccontextmanager
async def run_setup(life: LiveSandbox, *more: str, **exported: str) -> AsyncIterator[tuple[Process, str]]:
    """Start ``ecos setup``, and yield its process and the URL of its first page."""
    given = {"ECOS_DATA_DIR": life.environment["ECOS_DATA_DIR"], **exported}
    options = ("--github", life.box.api_url, "--url", "https://ecos.example", "--port", "0")
    process = await spawn_ecos(given, "setup", *options, *more, stdin=PIPE)
    try:
        yield process, (await read_line_containing(process, "http://127")).strip()
    finally:
        if process.returncode is None:
            process.kill()
        await process.communicate()


async def test_setup_creates_a_github_app_with_working_webhooks_and_dashboard_sign_in(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with (
        open_live_sandbox(tmp_path, observer) as life,
        httpx2.AsyncClient(trust_env=False, timeout=None) as browser,
    ):
        folder = tmp_path / "data"
        policy = folder / "ecosystem.yml"
        policy.parent.mkdir(exist_ok=True)
        policy.write_text("owners: [gerivdb]")
        given = {"ECOS_ECOSYSTEM": str(policy)}
        dashboard = f"http://127.0.0.1:{find_free_ports(1)[0]}"
        options = ("--org", "gerivdb", "--dashboard", dashboard, "--merge", "--no-propose-updates")
        async with run_setup(life, *options, **given) as (process, page):
            assert "outside collaborators cannot" in (await browser.get(page)).text
            done = await browser.get(await create_app_on_github(browser, page))
            out, err = await process.communicate()
        app = life.world.store.app
        assert (process.returncode, done.status_code, err) == (0, 200, b"")
        assert (app.slug, app.webhook_url) == ("ecos-gerivdb", "https://ecos.example/webhooks")
        install = f"{life.box.url}/apps/ecos-gerivdb/installations/new"
        assert f'href="{install}"' in done.text
        assert install in out.decode()
        assert "free plan, private repositories cannot require checks" in out.decode()
        assert (app.permissions["contents"], app.permissions["workflows"]) == ("write", "write")
        assert policy.read_text() == "owners: [gerivdb]"
        assert "add `merge: true`" in out.decode()
        assert "Set `propose_updates: false`" in out.decode()

        key = (folder / "app.pem").read_text()
        for shown in (out.decode(), done.text):
            assert app.webhook_secret not in shown
            assert key.splitlines()[1] not in shown
        assert {file.name: file.stat().st_mode & 0o777 for file in folder.iterdir()} == {
            "app.pem": 0o600,
            "ecos.env": 0o600,
            "ecosystem.yml": policy.stat().st_mode & 0o777,
        }

        moved = folder.rename(tmp_path / "moved")
        given = {"ECOS_DATA_DIR": str(moved), "ECOS_PORT": "0"}
        async with run_ecos_serve(given) as served:
            life.box.webhook_url = f"{served.url}/webhooks"
            await browser.post(install, data={"account": "gerivdb"})
            folder.symlink_to(moved)  # where the test looks for the ledger
            await wait_until(lambda: bool(load_state_from_ledger(life).installations), served.process)
            assert app.callbacks == (f"{dashboard}/sign-in/callback",)
            there = (await browser.get(f"{dashboard}/sign-in")).headers["location"]
            back = await browser.get(f"{there}&as=anna", follow_redirects=True)
            assert "Sign out" in back.raise_for_status().text


async def test_setup_with_a_webhook_url_turns_off_polling_and_keeps_other_settings(tmp_path: Path) -> None:
    make_data_folder(folder := tmp_path / "data")
    write_private_file(get_settings_path(folder), "ECOS_POLL=yes\nECOS_PORT=9000\n")
    async with (
        open_live_sandbox(tmp_path) as life,
        httpx2.AsyncClient(trust_env=False, timeout=None) as browser,
        run_setup(life) as (process, page),
    ):
        await browser.get(await create_app_on_github(browser, page, name="mine"))
        await process.communicate()

    saved = read_settings_file(folder)
    assert (process.returncode, saved["ECOS_POLL"], saved["ECOS_PORT"]) == (0, "no", "9000")
    assert life.world.store.app.permissions["contents"] == "read"
    assert "\nmerge: false\n" in (folder / saved["ECOS_ECOSYSTEM"]).read_text()


async def test_setup_rejects_the_org_option_for_a_personal_account(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        options = ("--github", life.box.api_url, "--url", "https://ecos.example", "--port", "0")
        given = {"ECOS_DATA_DIR": str(tmp_path / "data")}
        process = await spawn_ecos(given, "setup", *options, "--org", "anna")
        assert process.stdout is not None
        if await process.stdout.readline():  # it goes on, and would wait for the browser
            process.kill()
        _, err = await process.communicate()

    assert process.returncode == 2
    assert b"--org: anna is a personal account, not an organization: leave out --org" in err


async def test_setup_accepts_the_redirect_url_pasted_on_stdin(tmp_path: Path) -> None:
    async with (
        open_live_sandbox(tmp_path) as life,
        httpx2.AsyncClient(trust_env=False, timeout=None) as browser,
        run_setup(life) as (process, page),
    ):
        back = await create_app_on_github(browser, page, name="by hand")
        assert process.stdin is not None
        process.stdin.write(b"what?\nno-code-of-github\n")
        assert "This is not the address of that page" in await read_line_containing(process, "code=")
        await read_line_containing(process, "does not accept this code")
        process.stdin.write(back.encode() + b"\n")
        await process.communicate()

        assert process.returncode == 0
        assert life.world.store.app.slug == "by-hand"


async def test_setup_launches_the_browser_in_the_background_without_the_secret_url_in_argv(tmp_path: Path) -> None:
    """Setup also names the variables that override the new settings file, since ``ecos serve`` would use
    another App.
    """
    seen, program, pipe = tmp_path / "seen", tmp_path / "browser", tmp_path / "pipe"
    os.mkfifo(pipe)
    program.write_text(
        f'#!/bin/sh\necho "$*" > {seen}.new\nmv {seen}.new {seen}\nexec > {os.devnull} 2>&1\nread line < {pipe}\n'
    )
    program.chmod(0o700)
    given = {"DISPLAY": ":0", "BROWSER": f"{program} %s", "ECOS_APP_ID": "77"}
    async with (
        open_live_sandbox(tmp_path) as life,
        httpx2.AsyncClient(trust_env=False, timeout=None) as browser,
        run_setup(life, **given) as (process, page),
    ):
        await wait_until(seen.exists, process)
        link = tmp_path / "data/setup.html"
        assert seen.read_text() == f"{link.as_uri()}\n"
        assert f"url={page}" in link.read_text()
        assert link.stat().st_mode & 0o777 == 0o600

        await browser.get(await create_app_on_github(browser, page, name="mine"))
        out, _ = await process.communicate()
        assert (process.returncode, link.exists()) == (0, False)
        assert "`unset ECOS_APP_ID`" in out.decode()
        descriptor = os.open(pipe, os.O_RDWR)  # the browser still runs: end it
        os.write(descriptor, b"\n")
        os.close(descriptor)


async def test_setup_with_json_prints_only_the_app_details_to_stdout(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life, httpx2.AsyncClient(trust_env=False, timeout=None) as browser:
        given = {"ECOS_DATA_DIR": life.environment["ECOS_DATA_DIR"]}
        options = ("--github", life.box.api_url, "--url", "https://ecos.example", "--port", "0")
        process = await spawn_ecos(given, "setup", *options, "--org", "gerivdb", "--json", stdin=PIPE)
        assert process.stderr is not None
        await process.stderr.readuntil(b"follow it to GitHub:\n\n")
        page = (await process.stderr.readline()).decode().strip()
        await browser.get(await create_app_on_github(browser, page))
        out, _ = await process.communicate()

    document = json.loads(out)
    assert (process.returncode, document["name"]) == (0, "ecos-gerivdb")
    assert document["key_file"] == str(tmp_path / "data" / "app.pem")
    assert life.world.store.app.webhook_secret not in out.decode()
