"""The questions of the first ``ecos up``, its later starts, and what it says about faults."""

import os
import re
import socket
from pathlib import Path

import pytest

from bot.lab.sandbox import acts
from tests.end_to_end.up.laptop import AGENT

pytestmark = pytest.mark.anyio
KEY = "a-key-that-is-in-no-file"


@pytest.mark.long
async def test_first_ecos_up_asks_four_questions_and_opens_a_tested_pull_request(laptop):
    laptop.open_labelled("core", "Fix the frost warning")
    laptop.act(acts.OpenIssue, "core", "Without a label", "")
    laptop.act(acts.WriteFile, "core", "Makefile", "test:\n")
    laptop.install("make", f"echo \"$@\" > '{laptop.folder}/made'")
    model = f"{laptop.box.url}/nothing house GATEWAY"

    async with laptop.up(answers=["", "", model, ""], GATEWAY=KEY) as up:
        await up.says("noor/core passes on main")
        await up.says("opened noor/core#")
        await up.says("lists no models")
        await up.says("Change the model: `ecos up --model")

    before_choice = up.output.partition("Which agent")[0]
    assert "noor/core#1  Fix the frost warning" in before_choice
    assert "can read all your files" in before_choice
    assert "Without a label" not in up.output
    assert len(re.findall(r"\? \[", up.output)) == 4
    assert "propose_updates" not in up.output, "there is no plan yet"
    assert (laptop.folder / "made").read_text() == "test\n"
    files = [path for path in (laptop.folder / "home").rglob("*") if path.is_file()]
    assert not [path for path in files if KEY.encode() in path.read_bytes()]

    laptop.open_labelled("app", "Draw a chart")
    async with laptop.up("--yes") as up:
        await up.says("No agent works on issues")
        await up.says("the model's key")
    assert "propose_updates" not in up.output
    async with laptop.up(answers=[]) as up:
        await up.says("opened noor/app#")


@pytest.mark.long
async def test_second_ecos_up_opens_the_running_dashboard_unless_called_inside_an_agent_run(laptop):
    async with laptop.up("--yes", "--no-browser") as up:
        address = await up.says("Dashboard: ")
        assert await laptop.run("up") == (0, f"ecos runs already.\nDashboard: {address}\n")
        code, output = await laptop.run("up", ECOS_IN_RUN="1")
        assert (code, address in output) == (2, False)

    assert (laptop.folder / "opened").read_text().split() == [address]


@pytest.mark.long
async def test_ecos_up_moves_the_data_of_an_earlier_scan_out_of_the_working_directory(laptop):
    laptop.act(acts.OpenIssue, "core", "Store harvests", "")
    assert (await laptop.run("up", "--yes", GH_TOKEN=""))[0] == 2
    assert (await laptop.run("scan", "noor"))[0] == 0

    async with laptop.up("--yes") as up:
        await up.says("Dashboard: ")
        assert "Store harvests" in (await laptop.run("ready"))[1]

    assert [*Path.cwd().iterdir()] == []


@pytest.mark.long
async def test_ecos_up_reuses_the_installation_created_by_ecos_init(laptop, monkeypatch):
    assert (await laptop.run("init", "--yes"))[0] == 0
    monkeypatch.chdir(laptop.folder / "home")

    async with laptop.up("--yes", "--adopt") as up:
        assert await up.says("Starting ecos in ") == str(laptop.folder / "here/.ecos")
        await up.says("count only with --replace")
        await up.says("Dashboard: ")


@pytest.mark.long
async def test_ctrl_c_stops_the_agent_and_keeps_its_files(laptop):
    laptop.open_labelled("core", "Fix the frost warning")
    laptop.scripts.pause_agents(is_paused=True)
    home = laptop.folder / "home"

    async with laptop.up("--yes", "--agent", AGENT) as up:
        (work,) = await up.until(lambda: [*home.rglob("issue-1.txt")])

    with pytest.raises(ProcessLookupError):
        os.kill(laptop.scripts.starts("noor/core#1")[0].pid, 0)
    assert work.exists()
    laptop.scripts.pause_agents(is_paused=False)
    async with laptop.up() as up:
        await up.says("opened noor/core#")


@pytest.mark.long
async def test_ecos_up_reports_each_setup_error_in_one_line_with_a_remedy(laptop):
    async def read_fault(*arguments, **variables):
        code, output = await laptop.run("up", "--yes", *arguments, **variables)
        assert (code, "Traceback" in output) == (2, False), output
        return output.splitlines()[-1]

    assert "run `gh auth login`, or set GH_TOKEN" in await read_fault(GH_TOKEN="")
    (laptop.folder / "bin/git").unlink()
    assert "needs git 2.32 or newer on the PATH: install it" in await read_fault("--agent", AGENT)
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = str(taken.getsockname()[1])
        for name in ("ECOS_PORT", "ECOS_DASHBOARD_PORT"):
            assert f"set {name} to another port" in await read_fault(**{name: port})

    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        address = f"http://127.0.0.1:{closed.getsockname()[1]}/v1"
        async with laptop.up("--model", f"{address} house") as up:
            remedy = await up.says(f"The model does not answer at {address}: ")
            await up.says("Change the model: `ecos up --model")
    assert remedy.startswith("start it, or correct the address")


@pytest.mark.long
async def test_repositories_without_a_proposal_do_not_hide_that_of_another(laptop):
    laptop.act(acts.WriteFile, "app", "checks/test_app.py", "")
    laptop.act(acts.WriteFile, "app", "requirements/dev.txt", "")
    laptop.act(acts.WriteFile, "core", "Makefile", "docs:\n")
    laptop.install("uv", "exit 0")
    saved = laptop.folder / "home/.config/ecos/tests.yml"
    saved.parent.mkdir(parents=True)
    saved.write_text("noor/old: {test: []}\n")

    names = ("noor/old", "noor/absent", "noor/core", "noor/app")
    code, output = await laptop.run("run", "tests", *names, "--accept")

    assert code == 1
    assert "[uv, pip, install, -r, requirements/dev.txt, pytest]" in saved.read_text()
    assert "you also let ecos run the same tools" in output
    assert "They are tried at their first use." in output
    assert "noor/old is to run no tests" in output
    assert "noor/absent cannot be read" in output
    assert "No test command fits both the files of noor/core and" in output


@pytest.mark.long
async def test_detected_test_command_is_saved_only_with_the_accept_option(laptop):
    laptop.act(acts.WriteFile, "app", "go.mod", "module app\n")
    laptop.install("go", "exit 0")
    saved = laptop.folder / "home/.config/ecos/tests.yml"

    code, output = await laptop.run("run", "tests", "noor/app")
    assert (code, "go test ./..." in output, saved.exists()) == (1, True, False)
    assert (await laptop.run("run", "tests", "noor/app", "--accept"))[0] == 0
    assert "    - {run: [go, test, ./...], environment: {CI: 'true'}}\n" in saved.read_text()
    code, output = await laptop.run("run", "tests", "noor/core", "--accept")
    assert (code, "noor/core has only documents and data" in output, "--ask-agent" in output) == (1, True, False)

    laptop.act(acts.WriteFile, "app", "tool/go.mod", "module tool\n")
    earlier = saved.read_text().splitlines()
    assert (await laptop.run("run", "tests", "noor/app", "--accept"))[0] == 0
    added = [line for line in saved.read_text().splitlines() if line not in earlier]
    assert ["folder: tool" in line for line in added] == [True, True]
    code, output = await laptop.run("run", "tests", "noor/app", "--accept")
    assert (code, "has a test command already" in output) == (1, True)

    saved.with_name("profiles.yml").write_text("claude: {repositories: {noor/c*: {test: []}, noor/web: {test: []}}}")
    laptop.act(acts.WriteFile, "core", "go.mod", "module core\n")
    code, output = await laptop.run("run", "tests", "noor/core", "--accept")
    assert (code, "The profile claude has its own `test`" in output) == (0, True)
    async with laptop.up("--yes") as up:
        await up.says("Dashboard: ")
        findings = (await laptop.run("doctor"))[1]
    assert re.findall(r"(\S+) matches no repository", findings) == ["noor/web"]


@pytest.mark.long
async def test_accepted_commands_are_tried_at_once_and_follow_a_renamed_repository(laptop):
    laptop.act(acts.WriteFile, "app", "Makefile", "test:\n")
    laptop.act(acts.WriteFile, "core", "Makefile", "test:\n")
    laptop.act(acts.WriteFile, "core", "broken", "")
    laptop.act(acts.WriteFile, "app", "tests/check.sh", "cat 'C:\\dev\\app\\settings'")
    laptop.install("make", f"pwd >> '{laptop.folder}/made'; test ! -e broken")

    async with laptop.up("--yes", "--adopt", "--agent", AGENT) as up:
        await up.says("Dashboard: ")
        code, output = await laptop.run("run", "tests", "noor/core", "noor/app", "--accept")
        assert code == 0
        assert "The proposed commands of noor/core do not work on main" in output
        assert "through a folder with its name: `tests/check.sh`" in output
        assert "noor/app passes on main" in output

        laptop.act(acts.RenameRepository, "app", "shop")
        laptop.act(acts.OpenIssue, "shop", "Show the new name to ecos", "")
        await up.says("noor/app is now noor/shop")
        (laptop.folder / "made").unlink()
        laptop.open_labelled("shop", "Draw a chart")
        await up.says("opened noor/shop#")

    assert (laptop.folder / "made").exists()
