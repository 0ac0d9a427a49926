"""Tests the Containerfile, compose.yaml and the systemd units without Docker or systemd. CI runs the container."""

import json
import os
import re
import shutil
import subprocess
import sys
from contextlib import AsyncExitStack
from pathlib import Path
from tempfile import TemporaryDirectory

import httpx2
import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.sandbox import acts
from bot.system.clock import wall_clock
from tests.cli.living import LiveSandbox, open_live_sandbox
from tests.crews.provider import Provider
from tests.deploy_harness import (
    COMPOSE_FILE,
    ROOT,
    ComposeProject,
    read_instructions,
    read_services,
    repeat_until,
    run_build_stage,
)
from tests.end_to_end.admin.setup_harness import create_app_on_github, read_line_containing
from tests.messaging import redis_servers

UNITS = (ROOT / "deploy/ecos.service", ROOT / "deploy/ecos-runner.service")
STORY = """
name: acme
ecosystem:
  app: ecos
  owners: {acme: {kind: organization}}
  users: {anna: {}}
  repositories:
    acme/api:
      visibility: public
      roles: {anna: admin}
      issues:
        - number: 10
          by: anna
          title: Payments
          body: |
            Uses: web#20

            - [ ] Refund a payment
            - [ ] Send invoices
        - {number: 11, by: anna, title: Refund a payment, body: "Part of #10"}
    acme/web:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 20, by: anna, title: Checkout}
acts:
  - {at: 2025-03-02T09:00:00Z, by: anna, comment: "api#10", body: hello}
expect: []
"""


def test_containerfile_copies_existing_files_that_match_dockerignore() -> None:
    copied = {
        file
        for word, rest in read_instructions()
        if word == "COPY" and "--from" not in rest
        for file in rest.split()[:-1]
    }
    admitted = re.findall("^!(.*)", (ROOT / ".dockerignore").read_text("utf-8"), re.MULTILINE)

    assert all((ROOT / file).exists() for file in copied)
    assert {file.split("/")[0] for file in copied} == set(admitted)


def test_container_runs_as_non_root_user_from_pinned_base_image() -> None:
    given = read_instructions()

    assert all(re.search(r":\d+\.\d+\.\d+-", rest) for word, rest in given if word == "FROM")
    assert ("USER", "10001") in given
    assert given[-2:] == [("ENTRYPOINT", '["ecos"]'), ("CMD", '["serve"]')]


def test_image_has_the_python_of_the_project() -> None:
    version = (ROOT / ".python-version").read_text("utf-8").strip()

    assert all(f"/python:{version}." in rest for word, rest in read_instructions() if word == "FROM")


async def set_up_app(project: ComposeProject, life: LiveSandbox, browser: httpx2.AsyncClient, server: str) -> None:
    """Create and install the App with the service ``setup``, for the service ``server``."""
    dashboard = f"http://127.0.0.1:{project.get_port(server, '8040')}"
    options = ("--org", "acme", "--url", "https://ecos.example.org", "--dashboard", dashboard, "--propose-updates")
    process = await project.spawn(
        "setup", project.build_command("setup", *options, "--github", life.box.url, "--port", "0")
    )
    try:
        page = (await read_line_containing(process, "http://127")).strip()
        await browser.get(await create_app_on_github(browser, page))
        assert await process.wait() == 0
    finally:
        if process.returncode is None:
            process.kill()
        await process.communicate()
    life.box.webhook_url = f"http://127.0.0.1:{project.get_port(server, '8000')}/webhooks"
    await browser.post(f"{life.box.url}/apps/ecos-acme/installations/new", data={"account": "acme"})


async def wait_for_output(project: ComposeProject, service: str, words: str, *arguments: str) -> None:
    """Repeat a command of ecos until it prints ``words``."""

    async def is_printed() -> bool:
        return words in (await project.execute(service, "ecos", *arguments))[1]

    await repeat_until(is_printed)


async def wait_for_comment(life: LiveSandbox, words: str) -> None:
    async def is_posted() -> bool:
        return any(words in comment for comment in life.comments())

    await repeat_until(is_posted)


@pytest.mark.long
@pytest.mark.anyio
async def test_image_without_crews_has_no_pip_and_doctor_advises_to_build_it_with_crews(tmp_path: Path) -> None:
    installation = run_build_stage(tmp_path, sys.executable, {})
    project = ComposeProject(tmp_path, installation, env_file={"ECOS_LLM": "openai/any"})
    async with (
        open_live_sandbox(tmp_path, story=STORY) as life,
        httpx2.AsyncClient(trust_env=False, timeout=None) as browser,
    ):
        await set_up_app(project, life, browser, "ecos")

        _, report = await project.execute("ecos", "ecos", "doctor")

    assert "--build-arg CREWS=yes" in report
    assert "pip" not in report
    assert not [*installation.glob("bin/pip*"), *installation.glob("bin/flit"), *installation.glob("share/*")]


@pytest.mark.long
@pytest.mark.anyio
async def test_image_with_crews_goes_from_the_set_up_to_a_draft_an_update_and_the_dashboard(tmp_path: Path) -> None:
    arguments = read_services()["ecos"]["build"]["args"] | {"ECOS_LLM": "openai/fake"}  # as Compose fills it in
    installation = run_build_stage(tmp_path, sys.executable, arguments)
    with Provider() as provider:
        model = {"ECOS_LLM_PRICE": "0.40/1.60", "ECOS_LLM_DAY_BUDGET": "dollars=5", "OPENAI_API_KEY": "sk-invented-key"}
        patience = {"ECOS_CREW_DEADLINE": "3600", "ECOS_REQUEST_DEADLINE": "600"}
        project = ComposeProject(tmp_path, installation, env_file=provider.environment | model | patience)
        async with (
            open_live_sandbox(tmp_path, story=STORY) as life,
            httpx2.AsyncClient(trust_env=False, timeout=None) as browser,
        ):
            await set_up_app(project, life, browser, "ecos")
            async with project.run_service("ecos") as server:
                await project.wait_until_healthy("ecos", server)
                await follow_guide(project, life)

                dashboard = f"http://127.0.0.1:{project.get_port('ecos', '8040')}"
                sign_in = (await browser.get(f"{dashboard}/sign-in")).headers["location"]
                await browser.get(f"{sign_in}&as=anna", follow_redirects=True)
                assert "Payments" in (await browser.get(f"{dashboard}/masters/acme/api/10")).raise_for_status().text

    assert server.returncode == 0
    assert provider.keys == {"Bearer sk-invented-key"}


async def follow_guide(project: ComposeProject, life: LiveSandbox) -> None:
    """Run the commands of docs/github-app.md, from the adoption to an update across master issues."""
    for item, title in (("api#10", "Payments"), ("web#20", "Checkout")):
        await wait_for_output(project, "ecos", title, "why", item)
        await project.ecos("ecos", "track", item)
    await project.ecos("ecos", "adopt")
    assert "Payments" in await project.ecos("ecos", "status", "api#10")
    assert "has CrewAI" in (await project.execute("ecos", "ecos", "doctor", "--all"))[1]

    proposal = await project.ecos("ecos", "docs", "--link-theory", "--issue", "api#10")
    assert "api#11 (“Refund a payment”, found by a model)" in proposal
    (draft,) = set(re.findall(r"ecos approve (\w+)", proposal))
    await project.ecos("ecos", "approve", draft)
    await wait_for_output(project, "ecos", "the section stands in the body", "why", draft)

    life.world.act(acts.CloseIssue("anna", RepoName("acme", "web"), 20), wall_clock())
    life.box.touched()
    await wait_for_comment(life, "is now **closed**")
    assert "api#10" in await project.ecos("ecos", "drafts")


def test_compose_file_publishes_only_on_loopback_and_gives_each_member_a_volume_of_its_own() -> None:
    services = read_services()
    written = {
        name: [mount for mount in service["volumes"] if not mount.endswith(":ro")] for name, service in services.items()
    }

    assert all(port.startswith("127.0.0.1:") for service in services.values() for port in service.get("ports", ()))
    assert len({mount for name in ("a", "b", "c", "redis") for mount in written[name]}) == 4
    assert written["ecos"] == written["a"], "by this, ecos refuses a single server beside the group"
    assert services["redis"]["network_mode"] == "none", "it has no password"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "services"), [((), {"ecos"}), (("--profile", "group"), {"found-group", "a", "b", "c", "redis"})]
)
def test_docker_compose_accepts_the_file_and_starts_either_the_server_or_the_group(
    tmp_path: Path, options: tuple[str, ...], services: set[str]
) -> None:
    compose = ["docker-compose"] if shutil.which("docker-compose") else ["docker", "compose"]
    # Docker's client can be installed without its plug-in for Compose.
    if (
        not shutil.which(compose[0])
        or subprocess.run([*compose, "version"], capture_output=True, check=False).returncode
    ):
        pytest.skip("there is no Docker Compose")
    shutil.copy(COMPOSE_FILE, tmp_path)  # away from a developer's own .env
    command = [*compose, *options, "config", "--format", "json"]

    told = subprocess.run(
        command, cwd=tmp_path, capture_output=True, text=True, check=True, env={"PATH": os.environ["PATH"]}
    )

    assert (set(json.loads(told.stdout)["services"]), told.stderr) == (services, "")


@pytest.mark.long
@pytest.mark.anyio
async def test_compose_profile_turns_the_single_server_into_a_group_that_outlives_a_member(tmp_path: Path) -> None:
    if (redis := redis_servers.program()) is None:
        pytest.skip(redis_servers.MISSING)
    async with AsyncExitStack() as stack:
        folder = Path(stack.enter_context(TemporaryDirectory()))  # A socket's path must be short.
        life = await stack.enter_async_context(open_live_sandbox(tmp_path, story=STORY))
        browser = await stack.enter_async_context(httpx2.AsyncClient(trust_env=False, timeout=None))
        project = ComposeProject(folder, Path(sys.prefix), Path(redis).parent, {"ECOS_REQUEST_DEADLINE": "600"})
        found_group = project.build_command("found-group")
        await set_up_app(project, life, browser, "ecos")
        async with project.run_service("ecos") as server:
            await project.wait_until_healthy("ecos", server)
            await wait_for_output(project, "ecos", "Payments", "why", "api#10")
            await project.ecos("ecos", "track", "api#10")
            assert (await project.execute("found-group", *found_group))[0] != 0

        for _each_start in range(2):
            assert (await project.execute("found-group", *found_group))[0] == 0
        code, refusal = await project.execute("ecos", *project.build_command("ecos"))
        assert (code, "group" in refusal) == (2, True), refusal
        names = ("redis", "a", "b", "c")
        processes = {name: await stack.enter_async_context(project.run_service(name)) for name in names}
        for name, process in processes.items():
            await project.wait_until_healthy(name, process)
        await wait_for_output(project, "c", "3 of 3 members are up", "group", "status")
        assert "Payments" in await project.ecos("c", "status", "api#10")

        processes["a"].kill()
        await wait_for_output(project, "b", "2 of 3 members are up", "group", "status")
        life.box.webhook_url = f"http://127.0.0.1:{project.get_port('b', '8000')}/webhooks"
        life.world.act(acts.Comment("anna", RepoName("acme", "web"), 20, "/ecos help"), wall_clock())
        life.box.touched()
        await wait_for_comment(life, "/ecos link")
        _, event_count = await project.execute("redis", "redis-cli", "-s", "redis.sock", "XLEN", "ecosystem_events")
        assert int(event_count) > 0


@pytest.mark.skipif(shutil.which("systemd-analyze") is None, reason="no systemd here")
def test_systemd_units_pass_systemd_analyze_verify(tmp_path: Path) -> None:
    for unit in UNITS:
        (tmp_path / unit.name).write_text(unit.read_text("utf-8").replace("/opt/ecos/bin/ecos", sys.executable))
    copies = [tmp_path / unit.name for unit in UNITS]
    told = subprocess.run(["systemd-analyze", "verify", *copies], capture_output=True, text=True, check=False)

    assert (told.returncode, told.stderr) == (0, "")


def test_runner_service_has_another_user_than_the_server_and_cannot_enter_its_folder() -> None:
    server, runner = (dict(re.findall(r"(?m)^(\w+)=(.*)", unit.read_text("utf-8"))) for unit in UNITS)

    assert runner["User"] not in (server["User"], "root")
    assert server["StateDirectoryMode"] == "0700"
    assert f"-/var/lib/{server['StateDirectory']}" in runner["InaccessiblePaths"].split()
    assert runner["EnvironmentFile"].startswith("/etc/"), "an agent could link a file in its home to the server's"
