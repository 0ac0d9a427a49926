"""The dashboard of ``ecos up`` keeps its port, its sign-ins and the agents' output over a restart."""

import re
import socket

import httpx2
import pytest

from bot.cli.client.local_bot import read_bot_address
from bot.system.private_files import is_exposed
from tests.end_to_end.up.laptop import AGENT, TOKEN

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
RUN_PAGE = "/runs/noor/core/1.json"
TRANSCRIPT_PAGE = "/runs/noor/core/1/transcript"


async def open_page(address, cookies=None, form=None):
    async with httpx2.AsyncClient(cookies=cookies, trust_env=False) as client:
        return await client.request("POST" if form else "GET", address, data=form)


async def sign_in(up):
    """Return the dashboard's plain address, and the cookies of a new sign-in."""
    address = await up.says("Dashboard: ")
    response = await open_page(address)
    assert f"Max-Age={30 * 86_400}" in response.headers["set-cookie"]
    return address.partition("/?")[0], dict(response.cookies)


async def test_restart_keeps_the_port_a_sign_in_a_sign_out_and_the_masked_output(laptop):
    laptop.open_labelled("core", "Fix the frost warning")
    laptop.install(AGENT, f"echo work > work.txt; echo 'I have seen {TOKEN}' >&2")
    async with laptop.up("--yes", "--agent", AGENT) as up:
        address, staying = await sign_in(up)
        _, leaving = await sign_in(up)
        csrf = re.search('name="csrf" value="(.*?)"', (await open_page(address, leaving)).text)[1]
        await open_page(f"{address}/sign-out", leaving, {"csrf": csrf})
        await up.says("opened noor/core#")
        [record] = laptop.folder.rglob("work/*/1.json")
        await up.until(lambda: not record.with_name("w1").exists())

    async with laptop.up("--yes") as up:
        assert (await up.says("Dashboard: ")).startswith(f"{address}/")
        output = (await open_page(address + RUN_PAGE, staying)).json()["output"]
        assert "I have seen" in output
        assert TOKEN not in output
        assert "I have seen ***" in (await open_page(address + TRANSCRIPT_PAGE, staying)).text
        assert (await open_page(address + RUN_PAGE, leaving)).status_code == 401
        files = [*laptop.folder.rglob("dashboard.json"), *laptop.folder.rglob("agent-output/**/*.log")]
        assert [is_exposed(file) for file in files] == [False, False, False]

        assert (await laptop.run("erase", "core#1", "--yes"))[0] == 0
        assert (await open_page(address + RUN_PAGE, staying)).json()["output"] == ""
        assert "has no transcript" in (await open_page(address + TRANSCRIPT_PAGE, staying)).text


@pytest.mark.long
async def test_dashboard_whose_port_is_taken_moves_and_ends_its_sign_ins(laptop):
    async with laptop.up("--yes") as up:
        old_address, cookies = await sign_in(up)

    with socket.create_server(("127.0.0.1", httpx2.URL(old_address).port)):
        async with laptop.up("--yes") as up:
            address, _ = await sign_in(up)
            assert f"is taken, so the dashboard moves to port {httpx2.URL(address).port}" in up.output
            assert (await open_page(address, cookies)).status_code == 401


async def test_address_that_agent_setup_writes_survives_a_restart_unless_its_port_is_taken(laptop):
    async def start_and_get_port():
        async with laptop.up("--yes") as up:
            await up.says("Dashboard: ")
            address = read_bot_address({"ECOS_DATA_DIR": str(next(laptop.folder.rglob("dashboard.json")).parent)})
            return httpx2.URL(address).port, "has moved to port" in up.output

    port, has_moved = await start_and_get_port()
    assert not has_moved
    assert await start_and_get_port() == (port, False)
    with socket.create_server(("127.0.0.1", port)):
        assert (await start_and_get_port())[1]


async def test_secret_that_others_could_read_signs_nobody_in(laptop):
    async with laptop.up("--yes") as up:
        _, cookies = await sign_in(up)
    next(laptop.folder.rglob("dashboard.json")).chmod(0o644)

    async with laptop.up("--yes") as up:
        address, _ = await sign_in(up)
        assert (await open_page(address, cookies)).status_code == 401
