"""The approval of a split shows what will run and what would stop it, and stores whether it runs together."""

import json
import re
import shutil
from contextlib import asynccontextmanager
from copy import replace
from html import unescape

import pytest

from bot.cli.client.ledger import open_ledger_view
from bot.lab.sandbox import acts
from bot.state.feature_tables.shared_runs import get_stored_together_choice
from tests.end_to_end.process import spawn_ecos
from tests.end_to_end.up.laptop import AGENT, open_dashboard, read_page
from tests.end_to_end.up.terminal_harness import run_to_its_end

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
KEY = "sk-0123456789abcdefghij"


def write_profile(laptop, **settings):
    file = laptop.folder / "home/.config/ecos/profiles.yml"
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(json.dumps({AGENT: settings}))


def read_choice(laptop):
    folder = laptop.folder / "home/.local/state/ecos/data"
    with open_ledger_view({"ECOS_DATA_DIR": str(folder)}) as ledger:
        return get_stored_together_choice(ledger.resolve_item("core#1"), ledger.state)


@asynccontextmanager
async def propose_split(laptop, *options):
    """Run ``ecos up`` with a proposal for one issue in ``app``. Yield the process, and the draft's id."""
    laptop.act(acts.WriteFile, "app", "Makefile", "test:\n")
    (laptop.folder / "here/plan.md").write_text("# Diary\n\n- [ ] app: Draw a chart\n")
    async with laptop.up("--yes", "--adopt", "--no-browser", *options) as up:
        await up.says("Ctrl-C")
        _, output = await laptop.run("split", "plan.md", "--repository", "core", "--yes")
        yield up, re.search(r"approve (\w{8})", output)[1]


async def test_base_is_tested_in_the_wrapper_and_its_failure_is_reported_after_the_approval(laptop):
    folder = laptop.folder
    laptop.install("wrap", 'WRAPPED=yes exec "$@"')
    laptop.install(
        "check",
        f'echo "$WRAPPED$GH_TOKEN" * > {folder}/ran\n'
        f"until [ -e {folder}/end ]; do {shutil.which('sleep')} 0.1; done; [ -e {folder}/mended ]",
    )
    write_profile(laptop, test=["check", KEY, "<b>"], wrapper=["wrap"], environment={"API_KEY": KEY})
    async with propose_split(laptop) as (up, draft):
        page = await read_page(up, f"/drafts/{draft}")
        assert "noor/app is tested with <code>check " in page
        assert "&lt;b&gt;" in page
        assert "noor/app is being tested on main." in page

        assert (await laptop.run("approve", "--together"))[0] == 0
        assert read_choice(laptop) is True
        (folder / "end").touch()
        await up.says("noor/app fails on main")
        home = await read_page(up, "/")
        assert "noor/app fails on main" in home
        assert KEY not in page + home + up.output
        assert (folder / "ran").read_text().split()[:2] == ["yes", "Makefile"]

        (folder / "mended").touch()
        await up.until(lambda: laptop.has_comment("N1 is filed"))
        assert "base: noor/app passes on main" in (await laptop.run("doctor", "--all"))[1]
        assert "fails on main" not in await read_page(up, "/")


async def test_no_test_runs_once_the_runners_wrapper_is_gone_from_its_profile(laptop):
    laptop.install("wrap", 'exec "$@"')
    laptop.install("check", f": > {laptop.folder}/ran")
    write_profile(laptop, test=["check"], wrapper=["wrap"])
    async with propose_split(laptop, "--agent", AGENT) as (up, _):
        await up.says("Nothing can start")
        write_profile(laptop, test=["check"])
        _, output = await laptop.run("doctor", "--all")
    assert "has lost its isolation" in output
    assert "240 min a day" in output
    assert not (laptop.folder / "ran").exists()


@pytest.mark.long
@pytest.mark.parametrize(("options", "choice"), [((), True), (("--no-together",), False)])
async def test_script_is_asked_nothing_and_approves_despite_findings(laptop, options, choice):
    laptop.install("make", "exit 0")
    world = laptop.box.world
    world.store = replace(world.store, token_scopes=("repo",))
    laptop.act(acts.WriteFile, "app", ".github/workflows/ci.yml", "on: push\n")
    async with propose_split(laptop):
        world.faults = replace(world.faults, token_lacks=("contents=write",))
        assert (await laptop.run("doctor"))[1].count("--scopes workflow") == 1
        code, output = await laptop.run("approve", *options)
        assert code == 0
        for words in (
            "has these issues:",
            "No agent",
            "run tests noor/app",
            "--scopes workflow",
            "cannot push to noor/app",
        ):
            assert output.count(words) == 1, output
        assert read_choice(laptop) is choice
        assert "Nothing was approved" in (await laptop.run("approve", "--together"))[1]


@pytest.mark.long
async def test_terminal_tests_the_base_itself_if_the_bot_is_a_server(laptop):
    laptop.install("check", "exit 1")
    write_profile(laptop, test=["check"])
    async with propose_split(laptop):
        pass
    server = await spawn_ecos(laptop.environment | {"ECOS_PORT": "0"}, "serve", "--poll")
    try:
        await server.stdout.readuntil(b"It writes")
        shown = "…\nWarning: noor/app fails on main…\nApprove anyway? [y/N]: y\n…Approved…"
        await run_to_its_end(laptop, "ecos approve", shown)
        assert read_choice(laptop) is True
    finally:
        server.terminate()
        await server.communicate()


@pytest.mark.long
async def test_waiting_runner_starts_no_issue_of_an_approved_split_alone(laptop):
    laptop.install("check", "exit 0")
    write_profile(laptop, test=["check"])
    async with propose_split(laptop, "--agent", AGENT) as (up, _):
        await up.says("Nothing can start")
        shown = (
            "The draft for noor/core#1 has these issues:\n…Draw a chart\n"
            f"…agent profile…{AGENT}…\nnoor/app passes on main.\n…Approved…"
        )
        await run_to_its_end(laptop, "ecos approve", shown)
        (pull,) = await up.until(lambda: laptop.list_pulls("app"))
    assert "Diary" in pull.title
    assert "no open issue" not in up.output


@pytest.mark.long
async def test_approval_names_the_reviewer_and_says_that_its_program_is_missing(laptop):
    write_profile(laptop, reviewer="codex")
    async with propose_split(laptop) as (up, draft):
        page = await read_page(up, f"/drafts/{draft}")
    assert f"codex reviews the work of {AGENT}" in page
    assert "The reviewer codex cannot start" in page


@pytest.mark.long
async def test_repository_of_documents_needs_no_test_command(laptop):
    laptop.install("make", "exit 0")
    laptop.act(acts.WriteFile, "core", "notes/harvest.md", "# Harvest\n")
    laptop.open_labelled("core", "Describe the harvest")
    async with propose_split(laptop):
        output = (await laptop.run("doctor", "--all"))[1]
    assert "noor/core has only documents and data" in output
    assert re.findall(r"(\S+) has no test command", output) == ["noor/app"]


@pytest.mark.long
async def test_base_without_any_test_is_a_warning(laptop):
    laptop.install("check", "echo 'no tests ran in 0.01s'; exit 5")
    write_profile(laptop, test=["check"])
    async with propose_split(laptop):
        assert "No test ran for noor/app on main" in (await laptop.run("doctor"))[1]


@pytest.mark.long
async def test_command_that_checks_nothing_and_project_without_a_command_are_named_above_approve(laptop):
    laptop.install("check", "exit 0")
    write_profile(laptop, test=[{"run": ["check"]}, {"run": ["check"], "folder": "backnd"}])
    laptop.act(acts.WriteFile, "app", "web/package.json", "{}")
    async with propose_split(laptop) as (up, draft), open_dashboard(up) as (browser, _):
        await browser.get(f"/drafts/{draft}")
        await up.says("The test commands of noor/app do not check all its work")
        page = (await browser.get(f"/drafts/{draft}")).text
    assert "the repository has no folder backnd" in page
    assert "No command covers <code>web/</code>" in page
    assert "found nothing that would stop" not in page


def read_form(page):
    """Return the hidden fields and the text areas that a browser would send from ``page``."""
    hidden = re.findall('type="hidden" name="(.*?)" value="(.*?)"', page)
    areas = re.findall('<textarea name="((?:setup|test):.*?)".*?>(.*?)</textarea>', page, re.DOTALL)
    return {name: unescape(value) for name, value in (*hidden, *areas)}


@pytest.mark.long
async def test_operator_mends_the_commands_above_approve_by_hand_and_with_the_agent(laptop):
    key = f"{AGENT}:noor/app"
    answer = json.dumps({"test": [{"run": ["check", "`<i>`"]}], "note": "<b>Easy."})
    laptop.install(AGENT, f"{shutil.which('cat')} > {laptop.folder}/prompt; echo '{answer}' > ecos-answer.json")
    laptop.install("prepare", "echo no luck with $API_KEY; exit 1")
    laptop.install("check", "exit 0")
    write_profile(laptop, environment={"API_KEY": KEY})
    accepted = laptop.folder / "home/.config/ecos/tests.yml"
    async with propose_split(laptop) as (up, draft), open_dashboard(up) as (browser, submit):

        async def press(button, **typed):
            form = read_form((await browser.get(f"/drafts/{draft}")).text)
            return await submit("/actions/accept-tests", **form | typed, commands=f"{button}:{key}")

        refused = await press("save", **{f"test:{key}": "check && check"})
        assert "is not one command" in refused
        assert read_form(refused)[f"test:{key}"] == "check && check"
        await press("save", **{f"setup:{key}": "prepare\r\n", f"test:{key}": "check"})
        await up.says("noor/app fails on main")
        page = (await browser.get(f"/drafts/{draft}")).text
        assert "no luck with ***" in page
        assert f"agent {AGENT} suggest test commands" in page

        await press("ask")
        await up.says("proposes commands for noor/app")
        assert "> no luck with ***" in (laptop.folder / "prompt").read_text()
        assert "proposes commands for noor/app" in (await browser.get("/")).text
        page = (await browser.get(f"/drafts/{draft}")).text
        assert "<code>CI=true check &#39;`&lt;i&gt;`&#39;</code>" in page
        assert "&lt;b&gt;Easy." in page
        assert "have changed" in await press("accept", **{f"found-version:{key}": "old"})
        assert "prepare" in accepted.read_text()

        await press("accept")
        assert "fails on main" not in (await browser.get("/")).text
        await up.says("noor/app passes on main")
        assert "prepare" not in accepted.read_text()

        laptop.install("make", "exit 0")
        assert "<li><code>make test</code></li>" in (await browser.get(f"/drafts/{draft}")).text
        assert "further commands" not in await press("add")
        assert re.search(r"check.*make, test", accepted.read_text(), re.DOTALL)


@pytest.mark.long
async def test_warning_goes_when_the_base_is_mended_or_the_profile_has_changed(laptop):
    laptop.install("check", "test -e mended")
    write_profile(laptop, test=["check"], setup=["check"])
    async with propose_split(laptop) as (up, draft), open_dashboard(up) as (browser, _):
        assert "profiles.yml</code>" in (await browser.get(f"/drafts/{draft}")).text
        await up.says("noor/app fails on main")
        up.output = ""

        write_profile(laptop, test=["check"])
        await up.says("noor/app fails on main")
        laptop.act(acts.WriteFile, "app", "mended", "")

        await up.says("noor/app passes on main")
        assert "fails on main" not in (await browser.get("/")).text
