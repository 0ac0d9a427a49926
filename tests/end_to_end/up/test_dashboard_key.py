"""The dashboard's key under ``ecos serve``, whose output goes into a log, with the real curl."""

import asyncio
import json
import shutil

import pytest

from tests.end_to_end.up.laptop import USER
from tests.programs import find_free_ports

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

SERVE = ("serve", "--poll")


async def curl(*words):
    process = await asyncio.create_subprocess_exec(
        "curl", "-q", "--noproxy", "*", *words, stdout=asyncio.subprocess.PIPE
    )
    output, _ = await process.communicate()
    return output.decode()


async def ask_for_address(laptop, serve):
    await serve.says("`ecos status --dashboard`")
    code, output = await laptop.run("status", "--dashboard")
    assert code == 0, output
    return output.strip()


@pytest.mark.skipif(not shutil.which("curl"), reason="there is no curl")
async def test_key_is_not_in_the_log_and_the_manuals_example_and_a_bookmark_work_with_it(laptop):
    (port,) = find_free_ports(1)
    home = f"http://127.0.0.1:{port}"
    laptop.environment |= {"ECOS_PORT": "0", "ECOS_DASHBOARD_PORT": str(port)}
    await laptop.run("init", "--yes", "--owner", USER)

    async with laptop.up(start=SERVE) as first:
        address, _, key = (await ask_for_address(laptop, first)).partition("/?key=")
        await curl("-L", "-c", "cookies.txt", f"{home}/index.json?key={key}")
        assert "profiles" in json.loads(await curl("-b", "cookies.txt", f"{home}/runs.json"))
        assert "Sign out" not in await curl("-b", "cookies.txt", f"{home}/"), "each port would get that cookie"
        bookmark = await curl("-w", "%{redirect_url}", f"{home}/runs?key={key}")
    assert (address, key in first.output) == (home, False)

    async with laptop.up(start=SERVE) as second:
        assert "Sign out" not in await curl("-b", "cookies.txt", bookmark)
        await curl("-c", "cookies.txt", await ask_for_address(laptop, second))
        assert "Sign out" in await curl("-b", "cookies.txt", bookmark)


async def test_bot_without_a_dashboard_says_how_to_get_one(laptop):
    async with laptop.up(start=SERVE, ECOS_PORT="0") as serve:
        await serve.says("ecos listens on")
        code, output = await laptop.run("status", "--dashboard")

    assert (code, "ECOS_DASHBOARD_PORT" in output) == (1, True)
