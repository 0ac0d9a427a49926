"""``ecos orchestrate`` with real processes, as its users type it."""

import asyncio
import os
import re
import shutil
import socket
from contextlib import closing
from copy import replace
from pathlib import Path
from signal import SIGCONT, SIGINT, SIGKILL, SIGSTOP

import httpx2
import pytest

from bot.api.shared_socket import SharedSocket
from bot.app.adapters import open_ledger
from bot.cli.orchestrate import child, folder
from bot.cluster.group.local import LocalGroup
from bot.config.folder import find_ledger_to_read, get_ledger_path, get_local_group_path
from bot.config.group import read_group_file
from bot.log.reader import LedgerReader
from tests.cli.living import build_bot_environment, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.cluster.etcd_servers import EtcdCluster
from tests.end_to_end.admin.orchestrate_harness import get_refusal_line, is_process_alive, run_orchestrate
from tests.end_to_end.process import ecos, wait_until
from tests.programs import find_free_ports

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@pytest.mark.long
async def test_orchestrate_migrates_a_ledger_to_a_raft_group_that_survives_a_killed_leader(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        async with run_bot_in_sandbox(life) as alone:
            await wait_until_bot_idle(life, alone)
        data = life.settings().data_dir
        with LedgerReader(get_ledger_path(data)) as ledger:
            before = [*ledger.read()]
        words = "--consensus-algorithm raft --agents WAZAA,fluence,kiva --state-sync distributed"
        async with run_orchestrate(life, words) as run:
            await run.says("3/3 up")
            name, since = await run.hit_leader(SIGKILL)
            assert name not in find_ledger_to_read(data).parts
            await run.answers()
            await run.says(f"{name} died of signal 9; restart in 0.5 s", since)
            await run.says(f"{name} is up", since)
            assert "The plan" in await run.ecos("status", "WAZAA#29")
            await run.stop(SIGINT)
    assert not [*data.glob("*.sqlite*")]
    for name in run.pids:
        assert "caught up" in (data / "logs" / f"{name}.log").read_text()
        with LedgerReader(get_ledger_path(LocalGroup(get_local_group_path(data)).get_member_folder(name))) as ledger:
            assert [*ledger.read(limit=len(before))] == before


@pytest.mark.long
async def test_orchestrate_starts_runners_only_for_names_with_an_agent_profile(tmp_path: Path) -> None:
    (tmp_path / "config/ecos").mkdir(parents=True)
    profiles = "coder: {command: [git, --version]}\nlate: {command: [no-such-program]}\n"
    (tmp_path / "config/ecos/profiles.yml").write_text(profiles)
    more = {name: str(tmp_path / name[4:-5].lower()) for name in ("XDG_CONFIG_HOME", "XDG_STATE_HOME")}
    more |= {"GH_TOKEN": "ghp_" + 36 * "0", "PATH": os.environ["PATH"], "ECOS_BUBBLEWRAP": "no"}
    started = r"the runner of coder is started \(pid (\d+)"
    async with open_live_sandbox(tmp_path) as plain:
        life = replace(plain, environment={**plain.environment, **more})
        async with run_orchestrate(life, "--agents coder,claude") as run:
            await run.says("Runners +coder: ")
            first = int((await run.says(started))[1])
            log = tmp_path / "data/logs/runners/coder.log"
            await wait_until(lambda: "no isolation" in log.read_text(), run.process)
            since = len(run.lines)
            os.kill(first, SIGKILL)
            second = int((await run.says(started, since))[1])
            await run.ecos("orchestrate", "--add", "late")
            await run.says("the runner of late is not restarted: .*no-such-program")
            assert "coder" in await run.ecos("agent", "list")
            assert "runner of claude" not in "".join(run.lines)
            run.process.kill()
            await wait_until(lambda: not any(map(is_process_alive, (second, *run.pids.values()))))


@pytest.mark.long
async def test_orchestrated_replicas_share_the_dashboard_port(tmp_path: Path) -> None:
    (port,) = find_free_ports(1)
    async with open_live_sandbox(tmp_path) as plain:
        more = {"ECOS_DASHBOARD_PORT": str(port), "ECOS_DASHBOARD_OPEN": "everything"}
        life = replace(plain, environment={**plain.environment, **more})
        async with (
            run_orchestrate(life, "--agents a,b,c") as run,
            httpx2.AsyncClient(trust_env=False, timeout=None) as client,
        ):
            await run.says(f"(?s)Dashboard http://127.0.0.1:{port}.*3/3 up")
            await run.hit_leader(SIGKILL)
            for path in ("/", "/replicas", "/queues") * 3:
                (await client.get(f"http://127.0.0.1:{port}{path}")).raise_for_status()
            assert "key=" not in "".join(run.lines)
            _, address, _ = await ecos(life.environment, "status", "--dashboard")
            await client.get(address.strip())
            for _ in range(9):
                assert "/sign-out" in (await client.get(f"http://127.0.0.1:{port}/runs")).text
            await run.stop()
    logs = [log_file.read_text("utf-8") for log_file in tmp_path.rglob("logs/*.log")]  # noqa: ASYNC240 all has stopped
    assert ("Dashboard" in "".join(logs), "key=" in "".join(logs)) == (True, False)


@pytest.mark.long
async def test_frozen_replica_gets_no_requests_and_exits_with_the_orchestrator(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life, run_orchestrate(life, "--agents a,b,c,d", fresh=True) as run:
        await run.says("4 members tolerate 1 failure, the same as 3")
        await run.says("4/4 up")
        name, since = await run.hit_leader(SIGSTOP)
        async with httpx2.AsyncClient(trust_env=False, timeout=None) as client:
            for _ in range(30):
                answer = await client.get(f"{run.url}/metrics")
                assert (answer.status_code, answer.headers["connection"]) == (200, "close")
        await run.answers()
        assert "WAZAA#29" in await run.ecos("claim", "WAZAA#29")
        assert "all intact" in await run.ecos("doctor", "--all")
        await run.says(f"{name} does not answer", since)
        os.kill(run.pids[name], SIGCONT)
        await run.says(f"{name} is up", since)
        await run.hit_leader(SIGSTOP)
        run.process.kill()
        await wait_until(lambda: not any(map(is_process_alive, run.pids.values())))


@pytest.mark.long
async def test_orchestrate_adds_and_removes_replicas_while_running_and_across_restarts(tmp_path: Path) -> None:
    local = LocalGroup(get_local_group_path(tmp_path / "data"))
    async with open_live_sandbox(tmp_path) as life:
        async with run_orchestrate(life, "--agents a,b") as run:
            await run.says("2/2 up")
            await run.answers()
            assert "c is added" in await run.ecos("orchestrate", "--add", "c")
            await run.says("c is up")
            assert "a is removed" in await run.ecos("orchestrate", "--remove", "a")
            assert local.list_member_names() == ["b", "c"]
            assert not is_process_alive(run.pids["a"])
            await run.ecos("orchestrate", "--add", "a")
            await run.says("3/3 up  a is up", len(run.lines))
            await run.stop()
            assert "restart" not in "".join(run.lines)
        code, _, err = await ecos(life.environment, "orchestrate", "--agents", "d")
        assert (code, "would remove all of a, b, c" in err) == (2, True)
        shutil.rmtree(local.get_member_folder("b"))
        async with run_orchestrate(life, "--agents b,d") as run:
            for line in ("continued", "b is up", "d is up", "a is removed", "c is removed"):
                await run.says(line)
            await run.answers()
            await run.stop()
        assert (local.list_member_names(), len(life.comments())) == (["b", "d"], 2)
        local.group_folder.get_certificate_path("d").unlink()
        code, out, err = await ecos(life.environment, "orchestrate")
        assert re.search(r"d is not restarted: .*d\.pem", out)
        assert (code, "too few members" in err) == (2, True)


@pytest.mark.long
async def test_etcd_backed_group_keeps_working_with_a_single_live_replica(tmp_path: Path) -> None:
    with EtcdCluster() as etcd:
        words = f"--state-sync etcd --etcd {','.join(etcd.endpoints)} --agents a,"
        async with open_live_sandbox(tmp_path) as life:
            async with run_orchestrate(life, words + "b") as run:
                await run.says("2/2 up")
                await run.says("leads")
                name, _ = await run.hit_leader(SIGSTOP)
                await run.answers()
                os.kill(run.pids[name], SIGCONT)
                await run.stop()
            etcd.nodes[0].kill()
            async with run_orchestrate(life, words + "c") as run:
                await run.says("b is removed")
                await run.answers()
                etcd.nodes[1].kill()
                await run.says("no leader.*until etcd answers", len(run.lines))
                await run.stop()


@pytest.mark.long
async def test_persistently_frozen_replica_is_killed_and_restarted_with_backoff(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(child, "MAX_UNANSWERED_REQUESTS", 2)
    monkeypatch.setattr(child, "MAX_LOG_BYTES", 10)
    monkeypatch.setattr(child, "BACKOFF_RESET_AFTER_S", 3_600)
    lines = asyncio.Queue[str]()
    async with open_live_sandbox(tmp_path) as life, httpx2.AsyncClient(trust_env=False) as client:
        await asyncio.to_thread(folder.create_group, tmp_path / "data", ["a"], None)
        with socket.create_server(("127.0.0.1", 0)) as listening:
            member = child.MemberProcess("a", life.environment, SharedSocket(listening, "t"), lines.put_nowait)
            keeping = asyncio.create_task(member.keep_running(client))
            try:
                for sign, pause in ((SIGSTOP, "0.5"), (SIGKILL, "1")):
                    while "restart" not in (line := await lines.get()):
                        if pid := re.search(r"pid (\d+)", line):
                            os.kill(int(pid[1]), sign)
                    assert line == f"a died of signal 9; restart in {pause} s"
            finally:
                keeping.cancel()
                await member.stop()
    assert (tmp_path / "data/logs/a.log.1").exists()


def test_orchestrate_usage_errors_print_one_line_and_create_no_files(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    with socket.socket() as deaf:
        deaf.bind(("127.0.0.1", 0))
        port = str(deaf.getsockname()[1])
        url, data = f"http://127.0.0.1:{port}", tmp_path / "data"
        given = build_bot_environment(data, url)

        def said(words: str, **more: str) -> str:
            return get_refusal_line(capsys, given | more, f"orchestrate {words}")

        for words, sentence in {
            "": "needs names",
            "--agents a,,b": "an empty name",
            "--agents a,A": "has a twice",
            "--agents ../a": "is no name",
            "--agents a,b,c,d,e,f,g,h": "7 at most",
            "--agents a --consensus-algorithm pbft": "4 to 7 replicas",
            "--agents a --consensus-algorithm paxos": "no algorithm",
            "--agents a --state-sync etcd": "name it with --etcd",
            f"--agents a --state-sync distributed --etcd {url}": "goes with --state-sync etcd",
            f"--agents a --state-sync etcd --etcd {url}": "start etcd",
            "--add a": "does not run",
            "--add a --add b": "one name",
        }.items():
            assert sentence in said(words)
        assert "cannot listen" in said("--agents a", ECOS_PORT=port)
        assert "ECOS_APP_ID is not set" in said("--agents a", ECOS_APP_ID="")
        data.mkdir()
        with closing(open_ledger(get_ledger_path(data))):
            assert "another ecos is writing" in said("--agents a")
        folder.create_group(data, ["a"], None)
        assert "has --state-sync distributed" in said(f"--etcd {url}")
        for words in ("serve", "group status"):
            assert "Start it: `ecos orchestrate`" in get_refusal_line(capsys, given, words)
        assert "members/NAME" in get_refusal_line(capsys, given, "events --group g")
        with folder.lock_data_folder(data):
            assert "already runs" in said("")
        file = read_group_file(LocalGroup(get_local_group_path(data)).group_folder.get_config_path("a"))
        with socket.create_server(file.listen):
            assert "where the others reach a, is taken" in said("")
        get_ledger_path(data).touch()
        assert "has a database and a group" in said("")
