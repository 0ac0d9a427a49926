"""``ecos sandbox`` as people use it: what it prints works when it is pasted, and other programs can sign in."""

import re
import shutil
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import httpx2
import pytest

from tests.end_to_end.process import ROOT, get_fork_client_command

CLIENTS = ROOT / ".clients"
SCRIPTS = ROOT / "tests/clients"


@contextmanager
def run_sandbox(folder: Path, *arguments: str) -> Iterator[tuple[str, subprocess.Popen[str]]]:
    """Run ``ecos sandbox``, and yield its startup output and its process."""
    command = [*get_fork_client_command(), "sandbox", "--port", "0", "--data", str(folder), *arguments]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout is not None
            lines = []
            for line in process.stdout:
                lines.append(line)
                if line.startswith("Ctrl-C"):
                    break
            yield "".join(lines), process
        finally:
            if process.poll() is None:
                process.send_signal(signal.SIGINT)
                process.communicate()


def run(*command: str, shell: bool = False) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command[0] if shell else command, shell=shell, capture_output=True, text=True, check=False)


@pytest.mark.long
def test_sandbox_writes_private_secret_files_reuses_them_and_exits_on_ctrl_c(tmp_path: Path) -> None:
    folder = tmp_path / "new" / "folder"
    with run_sandbox(folder) as (told, process):
        process.send_signal(signal.SIGINT)
        rest = process.communicate()

    assert (process.returncode, rest) == (0, ("", ""))
    secret = [folder / name for name in ("app.pem", "webhook.secret", "marie.token", "ecos.env")]
    assert [oct(path.stat().st_mode & 0o777) for path in secret] == ["0o600"] * 4
    assert f"private key: {secret[0]}" in told
    token = secret[2].read_text()
    with run_sandbox(folder) as (again, _):
        assert secret[2].read_text() == token
    assert re.sub(r":\d+", "", again) == re.sub(r":\d+", "", told)


@pytest.mark.long
@pytest.mark.skipif(shutil.which("curl") is None, reason="needs curl")
def test_curl_command_printed_by_the_sandbox_lists_the_issues(tmp_path: Path) -> None:
    with run_sandbox(tmp_path) as (told, _):
        command = next(line for line in told.splitlines() if line.startswith("curl "))
        ended = run(f"{command} --silent --noproxy '*'", shell=True)
    assert '"title":"Multi-agent orchestration theory"' in ended.stdout, ended.stderr


@pytest.mark.long
def test_sandbox_with_git_option_serves_clonable_repositories(tmp_path: Path) -> None:
    with run_sandbox(tmp_path / "data", "--git") as (told, _):
        token = (tmp_path / "data/marie.token").read_text()
        address = told.split()[1].removesuffix("/api").replace("//", f"//marie:{token}@")
        options = ("-c", "http.proxy=", "-c", "credential.helper=")
        ended = run("git", *options, "clone", f"{address}/gerivdb/WAZAA.git", str(tmp_path / "it"))
    assert ended.returncode == 0, ended.stderr
    assert (tmp_path / "it/README.md").read_text() == "# WAZAA\n"


@pytest.mark.long
def test_sandbox_reports_a_failed_webhook_delivery(tmp_path: Path) -> None:
    nobody = "http://127.0.0.1:1/webhooks"
    with run_sandbox(tmp_path, "--webhook", nobody) as (told, process):
        token = (tmp_path / "zoe.token").read_text()
        api, path = told.split()[1], "/repos/gerivdb/WAZAA/issues"
        with httpx2.Client(trust_env=False, headers={"authorization": f"token {token}"}) as client:
            assert client.post(api + path, json={"title": "Hello"}).status_code == 201
        assert process.stderr is not None
        assert process.stderr.readline() == f"Webhook issues.opened: {nobody} did not answer\n"


@pytest.mark.long
def test_sandbox_rejects_unusable_options_with_advice(tmp_path: Path) -> None:
    (tmp_path / "theirs").mkdir()
    (tmp_path / "theirs" / "app.pem").write_text("the key of a real App")
    (tmp_path / "odd" / "ecos.env").mkdir(parents=True)
    with run_sandbox(tmp_path / "one") as (told, _):
        found = re.search(r"127\.0\.0\.1:(\d+)", told)
        assert found
        for options, advice in (
            (("--port", found[1], "--data", str(tmp_path / "two")), "name another port"),
            (("--data", str(tmp_path / "theirs")), "name another folder"),
            (("--data", str(tmp_path / "odd")), "name another folder"),
            (("--data", "/dev/null/folder"), "name a folder that you may fill"),
            (("--data", str(tmp_path), "--webhook", "localhost"), "give an address such as"),
            (("--data", str(tmp_path), "--story", "none.yml"), "none.yml cannot be read"),
            (("--data", str(tmp_path), "--secret-file", "no/file"), "--secret-file"),
        ):
            ended = run(*get_fork_client_command(), "sandbox", *options)
            assert (ended.returncode, advice in ended.stderr) == (2, True), ended.stderr
            assert "Traceback" not in ended.stderr


@pytest.mark.long
@pytest.mark.parametrize("secret", [("marie.token",), ("app.pem", "29")], ids=["person", "app"])
@pytest.mark.parametrize("client", ["pygithub", "octokit"])
def test_pygithub_and_octokit_work_against_the_sandbox(tmp_path: Path, client: str, secret: tuple[str, ...]) -> None:
    if not (CLIENTS / ".installed").exists():
        pytest.skip("no other clients here: make clients")
    python = [str(CLIENTS / "venv/bin/python"), str(SCRIPTS / "with_pygithub.py")]
    node = ["node", str(SCRIPTS / "with_octokit.mjs"), str(CLIENTS / "node_modules")]
    with run_sandbox(tmp_path) as (told, _):
        api = told.split()[1]
        command = python if client == "pygithub" else node
        ended = run(*command, api, str(tmp_path / secret[0]), *secret[1:])
    assert ended.stdout.endswith("/gerivdb/WAZAA/issues/30\n"), ended.stderr
