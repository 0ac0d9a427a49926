"""``ecos sandbox`` as people use it: what it prints works when it is pasted, and other programs can sign in."""

import re
import shutil
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import httpx
import pytest

from tests.end_to_end.process import ROOT, forked

CLIENTS = ROOT / ".clients"
SCRIPTS = ROOT / "tests/clients"


@contextmanager
def sandbox(folder: Path, *arguments: str) -> Iterator[tuple[str, "subprocess.Popen[str]"]]:
    """What it prints, and its process."""
    command = [*forked(), "sandbox", "--port", "0", "--data", str(folder), *arguments]
    with subprocess.Popen(
        command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    ) as process:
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


def run(*command: str, shell: bool = False) -> "subprocess.CompletedProcess[str]":
    return subprocess.run(
        command[0] if shell else command, shell=shell, capture_output=True, text=True, check=False
    )


def test_it_starts_tells_where_everything_is_and_ends(tmp_path: Path) -> None:
    folder = tmp_path / "new" / "folder"
    with sandbox(folder) as (told, process):
        process.send_signal(signal.SIGINT)
        rest = process.communicate()

    assert (process.returncode, rest) == (0, ("", ""))
    secret = [folder / name for name in ("app.pem", "webhook.secret", "marie.token", "ecos.env")]
    assert [oct(one.stat().st_mode & 0o777) for one in secret] == ["0o600"] * 4
    assert f"private key: {secret[0]}" in told
    token = secret[2].read_text()
    with sandbox(folder) as (again, _):
        assert secret[2].read_text() == token
    assert re.sub(r":\d+", "", again) == re.sub(r":\d+", "", told)


@pytest.mark.skipif(shutil.which("curl") is None, reason="needs curl")
def test_the_command_that_it_prints_lists_the_issues(tmp_path: Path) -> None:
    with sandbox(tmp_path) as (told, _):
        command = next(line for line in told.splitlines() if line.startswith("curl "))
        ended = run(f"{command} --silent --noproxy '*'", shell=True)
    assert '"title":"Multi-agent orchestration theory"' in ended.stdout, ended.stderr


@pytest.mark.long
def test_with_git_a_repository_can_be_cloned(tmp_path: Path) -> None:
    with sandbox(tmp_path / "data", "--git") as (told, _):
        token = (tmp_path / "data/marie.token").read_text()
        address = told.split()[1].removesuffix("/api").replace("//", f"//marie:{token}@")
        options = ("-c", "http.proxy=", "-c", "credential.helper=")
        ended = run("git", *options, "clone", f"{address}/gerivdb/WAZAA.git", str(tmp_path / "it"))
    assert ended.returncode == 0, ended.stderr
    assert (tmp_path / "it/README.md").read_text() == "# WAZAA\n"


def test_it_says_which_webhook_was_not_accepted(tmp_path: Path) -> None:
    nobody = "http://127.0.0.1:1/webhooks"
    with sandbox(tmp_path, "--webhook", nobody) as (told, process):
        token = (tmp_path / "zoe.token").read_text()
        api, path = told.split()[1], "/repos/gerivdb/WAZAA/issues"
        with httpx.Client(trust_env=False, headers={"authorization": f"token {token}"}) as client:
            assert client.post(api + path, json={"title": "Hello"}).status_code == 201
        assert process.stderr is not None
        assert process.stderr.readline() == f"Webhook issues.opened: {nobody} did not answer\n"


@pytest.mark.long
def test_what_it_cannot_use_is_refused_with_advice(tmp_path: Path) -> None:
    (tmp_path / "theirs").mkdir()
    (tmp_path / "theirs" / "app.pem").write_text("the key of a real App")
    (tmp_path / "odd" / "ecos.env").mkdir(parents=True)
    with sandbox(tmp_path / "one") as (told, _):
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
            ended = run(*forked(), "sandbox", *options)
            assert (ended.returncode, advice in ended.stderr) == (2, True), ended.stderr
            assert "Traceback" not in ended.stderr


@pytest.mark.long
@pytest.mark.parametrize("secret", [("marie.token",), ("app.pem", "29")], ids=["person", "app"])
@pytest.mark.parametrize("client", ["pygithub", "octokit"])
def test_other_clients_take_it_for_github(
    tmp_path: Path, client: str, secret: tuple[str, ...]
) -> None:
    if not (CLIENTS / ".installed").exists():
        pytest.skip("no other clients here: make clients")
    python = [str(CLIENTS / "venv/bin/python"), str(SCRIPTS / "with_pygithub.py")]
    node = ["node", str(SCRIPTS / "with_octokit.mjs"), str(CLIENTS / "node_modules")]
    with sandbox(tmp_path) as (told, _):
        api = told.split()[1]
        command = python if client == "pygithub" else node
        ended = run(*command, api, str(tmp_path / secret[0]), *secret[1:])
    assert ended.stdout.endswith("/gerivdb/WAZAA/issues/30\n"), ended.stderr
