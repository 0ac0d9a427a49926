"""``ecos doctor`` says "ok" only for what it has just seen, and explains what GitHub does not allow."""

import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from copy import replace
from pathlib import Path

import pytest

from bot.basics.persistent_map import Map
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.wire import Observer
from bot.system.clock import wall_clock
from tests.cli.living import STORY, LiveSandbox, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.process import ecos, wait_until

pytestmark = pytest.mark.anyio


@asynccontextmanager
async def run_settled_bot(
    folder: Path, policy: str, story: str = STORY, observer: Observer | None = None
) -> AsyncIterator[LiveSandbox]:
    """Run a bot with ``policy``, and yield its sandbox once the bot has answered one command."""
    (file := folder / "ecosystem.yml").write_text(policy, "utf-8")
    async with open_live_sandbox(folder, observer, story) as life:
        life.environment["ECOS_ECOSYSTEM"] = str(file)
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
            life.say("anna", "/ecos help")
            await wait_until_bot_idle(life, replica)
            yield life


async def get_doctor_lines(life: LiveSandbox, about: str, **more: str) -> str:
    """Run ``ecos doctor --all``, and return the lines whose subject matches the pattern ``about``."""
    _, out, err = await ecos(life.environment | more, "doctor", "--all")
    assert err == ""
    return "\n".join(re.findall(rf"(?m)^\w+ +(?:{about}).*", out))


@pytest.mark.long
async def test_doctor_warns_when_webhook_deliveries_cannot_be_listed(tmp_path: Path, observer: Observer | None) -> None:
    async with run_settled_bot(tmp_path, "owners: [gerivdb]", observer=observer) as life:
        down = Rule(ErrorStatus(502), "GET", "/hook/deliveries$", times=1_000)
        life.world.faults = FaultSchedule(rules=(down,))
        code, out, _ = await ecos(life.environment, "doctor")

    assert "none missing" not in out
    assert "warn   deliveries: cannot be checked, so some may be missing: GitHub answered 502" in out
    assert code == 0


@pytest.mark.long
async def test_doctor_reports_a_lost_webhook_before_the_bot_notices(tmp_path: Path) -> None:
    async with run_settled_bot(tmp_path, "owners: [gerivdb]") as life:
        whole = await get_doctor_lines(life, "deliveries")
        life.world.faults = FaultSchedule(drop_next=1)
        life.say("anna", "/ecos status")
        await wait_until(life.box.idle)
        lost = await get_doctor_lines(life, "deliveries")

    assert re.fullmatch(r"ok     deliveries: none missing of the newest \d+ that GitHub lists, .*", whole)
    assert re.fullmatch(r"(skip|warn) +deliveries: the log lacks 1 webhook .*\(issue_comment, .*", lost)


@pytest.mark.long
async def test_doctor_reports_an_installation_as_ok_only_while_github_lists_it(tmp_path: Path) -> None:
    async with run_settled_bot(tmp_path, "owners: [gerivdb]") as life:
        listed = await get_doctor_lines(life, "service|owner")
        life.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(502), "GET", "installations$", 1_000),))
        unread = await get_doctor_lines(life, "service|owner|installations")
        life.world.faults = FaultSchedule()
        life.world.store = replace(life.world.store, installations=Map())  # without a webhook
        gone = await get_doctor_lines(life, "service|owner")

    assert [line[:2] for line in listed.splitlines()] == ["ok", "ok"]
    assert re.fullmatch("warn   installations: cannot be checked: .*", unread)
    assert "warn   service: GitHub lists no working installation for gerivdb" in gone
    assert "warn   owner gerivdb: ecos is not installed there" in gone


@pytest.mark.long
async def test_doctor_warns_that_the_free_github_plan_cannot_gate_private_repositories(
    tmp_path: Path, observer: Observer | None
) -> None:
    story = STORY.replace("{enterprise: geri}", "{plan: free}").replace("public", "private", 1)
    policy = "owners: [gerivdb]\nadopted: [gerivdb]\nchecks: gate"
    async with run_settled_bot(tmp_path, policy, story, observer) as life:
        private, public = sorted((await get_doctor_lines(life, "gate")).splitlines(), reverse=True)

    assert private.startswith("warn   gate gerivdb/WAZAA: on GitHub's free plan a private repository")
    assert public.startswith("warn   gate gerivdb/FLUENCE: no ruleset requires")


@pytest.mark.long
@pytest.mark.parametrize(
    ("kind", "limit"),
    [
        ("organization", "only members of gerivdb can sign in to the dashboard, and outside"),
        ("user", "only gerivdb can sign in to the dashboard, and collaborators cannot"),
    ],
)
async def test_doctor_explains_the_sign_in_and_installation_limits_of_a_private_app(
    tmp_path: Path, kind: str, limit: str
) -> None:
    story = STORY.replace("{enterprise: geri}", f"{{kind: {kind}}}\n    octo: {{installed: false}}")
    given = {"ECOS_DASHBOARD_PORT": "8040", "ECOS_CLIENT_ID": "Iv1.a", "ECOS_CLIENT_SECRET": "hush"}
    async with run_settled_bot(tmp_path, "owners: [gerivdb, octo]", story) as life:
        alone = await get_doctor_lines(life, "sign-in|owner", **given)
        life.world.act(acts.Install("octo", "octo"), wall_clock())
        public = await get_doctor_lines(life, "sign-in|owner", **given)

    assert f"skip   sign-in: if the App is private, {limit}" in alone
    assert "The App belongs to gerivdb: only a public one can be installed for others" in alone
    assert "ok     owner octo" in public
    assert "private" not in public
