"""Tests of ecos behind a corporate proxy and a private certificate authority, with real connections."""

import asyncio
import os
import re
import socket
import ssl
from pathlib import Path

import httpx
import httpx2
import pytest
import truststore

from bot.api.rpc.caller import BotAddress, Unreachable
from bot.api.rpc.client import HttpxRpcClient
from bot.basics.errors import Misconfigured
from bot.cli.main import main
from bot.cli.up.model import find_model_fault
from bot.config.research import ResearchSettings
from bot.crews.settings import ModelSettings
from bot.features.plans.drafts.research.clients import fetch_papers
from bot.github.app_auth import ANONYMOUS
from bot.github.client import HttpGitHub
from bot.github.evidence.log_download import download_log
from bot.github.port import Call, GitHubAnswer, NoAnswer
from bot.lab.demo.chaos import CLIENT_TIMEOUT
from bot.orchestrator.runtime.paper_library import PaperQuery, PaperService, ServiceUnavailable
from bot.runner.git.program import Git, GitFailed
from bot.system.network import authorities
from bot.system.network.clients import create_client
from bot.system.network.failures import ConnectionBlocked
from bot.system.network.libraries import configure_libraries
from bot.system.network.proxies import is_exempt_from_proxy
from bot.system.places import PROXY_VARIABLES
from tests.system.network.office import (
    HOST,
    read_http_head,
    serve_connect_proxy,
    serve_socks_proxy,
    serve_tcp,
    serve_tls,
    write_certificate,
)

pytestmark = pytest.mark.anyio

API = f"https://{HOST}/api/v3"
PROXIES = {"http": serve_connect_proxy, "socks5": serve_socks_proxy, "socks": serve_socks_proxy}


@pytest.fixture(autouse=True)
def environment(monkeypatch):
    """The process's environment, without the proxies and authorities of this machine."""
    before = dict(os.environ)
    for name in (*PROXY_VARIABLES, "SSL_CERT_FILE", "SSL_CERT_DIR", "GIT_SSL_CAINFO"):
        os.environ.pop(name, None)
    yield os.environ
    os.environ.clear()
    os.environ.update(before)


@pytest.fixture
def certificate(tmp_path):
    return str(write_certificate(tmp_path / "office.pem"))


@pytest.fixture
def port(certificate):
    with serve_tls(certificate) as port:
        yield port


@pytest.fixture
def locked_proxy(environment, port):
    with serve_connect_proxy(port, "nora:s3cret") as proxy:
        environment["HTTPS_PROXY"] = f"http://nora:wr0ng@127.0.0.1:{proxy}"
        yield


async def ask_github(api=API):
    async with HttpGitHub(api, ANONYMOUS, timeout=CLIENT_TIMEOUT) as github:
        return await github.send(Call(None, "POST", "/user"))


async def find_reason(api=API):
    outcome = await ask_github(api)
    assert isinstance(outcome, NoAnswer)
    assert not outcome.sent
    return outcome.reason


@pytest.mark.slow
@pytest.mark.parametrize("scheme", PROXIES)
async def test_github_is_reached_through_a_proxy(environment, certificate, port, scheme):
    with PROXIES[scheme](port, "nora:s3#cret") as proxy:
        environment["ALL_PROXY"] = f'"{scheme}://nora:s3%23cret@127.0.0.1:{proxy}/"'
        environment["SSL_CERT_FILE"] = certificate
        assert isinstance(await ask_github(), GitHubAnswer)


@pytest.mark.parametrize("scheme", ["http", "socks5"])
@pytest.mark.parametrize("login", ["", "nora:wr0ng@"])
async def test_proxy_authentication_failure_is_explained_without_leaking_password(environment, port, scheme, login):
    with PROXIES[scheme](port, "nora:s3cret") as proxy:
        environment["HTTPS_PROXY"] = f"{scheme}://{login}127.0.0.1:{proxy}"
        reason = await find_reason()
    assert "HTTPS_PROXY wants a valid user name and password" in reason
    assert "wr0ng" not in reason


async def test_407_from_plain_http_proxy_is_not_treated_as_github_response(environment, port):
    with serve_connect_proxy(port, "nora:s3cret") as proxy:
        environment["HTTP_PROXY"] = f"127.0.0.1:{proxy}"
        assert "(407)" in await find_reason(f"http://{HOST}")


@pytest.mark.parametrize("scheme", ["http", "socks5"])
@pytest.mark.parametrize("handle", [read_http_head, lambda peer: peer.sendall(b"SSH-2.0\r\n\r\n")])
async def test_error_names_proxy_variable_when_proxy_hangs_or_speaks_another_protocol(environment, scheme, handle):
    def hold(connection):
        handle(connection)
        read_http_head(connection)

    with serve_tcp(hold) as proxy:
        environment["ALL_PROXY"] = f"{scheme}://127.0.0.1:{proxy}"
        async with create_client(API, timeout=httpx2.Timeout(None, connect=0.1)) as client:
            with pytest.raises(ConnectionBlocked, match="through the proxy in ALL_PROXY: start it"):
                await client.get(API)


async def test_error_names_proxy_variable_when_proxy_refuses_connection(environment):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        environment["HTTPS_PROXY"] = f"127.0.0.1:{closed.getsockname()[1]}"
        assert "no connection through the proxy in HTTPS_PROXY" in await find_reason()


@pytest.mark.parametrize(
    "address", ["socks4://p:1", "http://", "http://p:port", "p:99999", "my proxy:1", "http://me:12#s3cret@p"]
)
def test_malformed_proxy_url_is_rejected_without_leaking_password(environment, address):
    environment["HTTPS_PROXY"] = address
    with pytest.raises(Misconfigured, match="HTTPS_PROXY is no address") as refusal:
        create_client(API)
    assert "s3cret" not in str(refusal.value)


@pytest.mark.parametrize(
    ("entry", "is_direct"), [("git.example", True), ("https://git.example", True), ("http://git.example", False)]
)
def test_no_proxy_entry_with_scheme_exempts_host_only_for_that_scheme(environment, entry, is_direct):
    environment.update(HTTPS_PROXY="http://proxy.example:3128", NO_PROXY=f"other.example, {entry}")
    assert is_exempt_from_proxy(httpx2.URL("https://git.example/api/v3")) == is_direct


@pytest.mark.parametrize(
    "entry",
    [
        *("*", "corp.example", "*.corp.example", "GIT.corp.example", "git.corp.example:8443", "orp.example"),
        *("https://corp.example", "https://*.corp.example", "all://git.corp.example", "http://"),
        *("10.0.0.0/8", "10.1.2.3", "10.1.2.3:8443", "10.9.9.9/16", "10.0.0.0/33"),
        *("fd00::/8", "fd00::5", "[fd00::5]", "[fd00::5]:8443"),
    ],
)
def test_no_proxy_exempts_the_same_addresses_as_in_httpx2(environment, entry):
    environment.update(ALL_PROXY="http://proxy.example:3128", NO_PROXY=f"other.example, {entry}")
    hosts = ("corp.example", "git.corp.example", "git.corp.example:8443", "10.1.2.3", "10.1.2.3:8443", "11.0.0.1")
    urls = [httpx2.URL(f"https://{host}/v1") for host in (*hosts, "[fd00::5]", "[fd00::5]:8443", "[fe00::5]")]
    with httpx2.Client() as client:
        direct = [url for url in urls if client._transport_for_url(url) is client._transport]
    assert [url for url in urls if is_exempt_from_proxy(url)] == direct


async def test_requests_to_localhost_bypass_proxy(environment, certificate, port):
    environment.update(HTTPS_PROXY="socks4://wrong", SSL_CERT_FILE=certificate)
    assert isinstance(await ask_github(f"https://localhost:{port}"), GitHubAnswer)


@pytest.mark.slow
async def test_untrusted_mismatched_and_expired_certificates_get_specific_error_messages(
    environment, certificate, port, tmp_path
):
    assert "unknown authority" in await find_reason(f"https://localhost:{port}")
    environment["SSL_CERT_FILE"] = certificate
    assert "for another host" in await find_reason(f"https://127.0.0.1:{port}")
    expired = environment["SSL_CERT_FILE"] = str(write_certificate(tmp_path / "old.pem", days=-1))
    assert "no authority in SSL_CERT_FILE" in await find_reason(f"https://localhost:{port}")
    with serve_tls(expired) as other_port:
        assert "check this machine's date" in await find_reason(f"https://localhost:{other_port}")


async def test_failed_tls_handshakes_do_not_exhaust_connection_pool(environment, port):
    with serve_connect_proxy(port) as proxy:
        environment["HTTPS_PROXY"] = f"127.0.0.1:{proxy}"
        async with create_client(API) as client:
            client._transport._pool._max_connections = 2
            for _ in range(3):
                with pytest.raises(ConnectionBlocked, match="unknown authority"):
                    await client.get(API)


@pytest.mark.slow
async def test_windows_and_macos_verify_certificates_with_system_trust_store(monkeypatch, certificate, port):
    monkeypatch.setattr(authorities, "HAS_NATIVE_VERIFIER", True)
    monkeypatch.setattr(authorities, "_load_system_store", authorities._load_system_store.__wrapped__)
    assert isinstance(authorities.load_ssl_context(), truststore.SSLContext)
    assert "unknown authority" in await find_reason(f"https://localhost:{port}")
    monkeypatch.setattr(ssl.SSLContext, "set_default_verify_paths", trust(certificate))
    assert isinstance(await ask_github(f"https://localhost:{port}"), GitHubAnswer)


def trust(certificate):
    return lambda context: context.load_verify_locations(certificate)


def test_missing_or_utf16_ssl_cert_file_is_rejected(environment, certificate, tmp_path):
    environment["SSL_CERT_FILE"] = str(tmp_path / "missing.pem")
    with pytest.raises(Misconfigured, match=r"SSL_CERT_FILE: cannot read .*missing\.pem"):
        create_client(API)
    Path(certificate).write_text(Path(certificate).read_text(), "utf-16")
    environment["SSL_CERT_FILE"] = certificate
    with pytest.raises(Misconfigured, match="not UTF-16"):
        create_client(API)


def test_ssl_cert_file_with_a_certificate_appended_in_utf16_is_rejected(environment, certificate):
    text = Path(certificate).read_text()
    Path(certificate).write_bytes(text.encode() + text.encode("utf-16-le"))
    environment["SSL_CERT_FILE"] = certificate
    with pytest.raises(Misconfigured, match=">> in PowerShell 5"):
        create_client(API)


@pytest.mark.usefixtures("locked_proxy")
async def test_log_download_model_check_and_event_client_report_proxy_407():
    assert "(407)" in (await download_log("/log", httpx2.URL(API))).reason
    assert "(407)" in await find_model_fault(ModelSettings("openai/small", base_url=API), {})
    client = HttpxRpcClient(BotAddress(API, "token"))
    with pytest.raises(Unreachable, match=r"\(407\)"):
        await client.post(b"{}", {})
    await client.aclose()


@pytest.mark.usefixtures("locked_proxy")
@pytest.mark.parametrize("service", [PaperService.ARXIV, PaperService.CROSSREF])
@pytest.mark.long
def test_arxiv_and_crossref_lookups_report_proxy_407(service):
    with pytest.raises(ServiceUnavailable, match=r"\(407\)"):
        fetch_papers(PaperQuery(service, title="Paxos made simple"), ResearchSettings(arxiv=API, crossref=API))


@pytest.mark.usefixtures("locked_proxy")
def test_scan_and_doctor_commands_explain_proxy_authentication_failure(tmp_path, capsys, monkeypatch):
    monkeypatch.setattr("bot.cli.scan.github.RETRY_DELAYS_SECONDS", ())
    variables = {"ECOS_GITHUB_API_URL": API, "ECOS_DATA_DIR": str(tmp_path), "GH_TOKEN": "token"}
    assert main(["scan", "acme"], variables) == 1
    assert f"No answer from {HOST}: the proxy in HTTPS_PROXY wants" in capsys.readouterr().err
    assert main(["doctor"], variables) == 1
    assert f"network: {HOST} cannot be reached: the proxy in" in capsys.readouterr().out


@pytest.mark.long
async def test_git_honours_ssl_cert_file_and_explains_certificate_and_proxy_errors(
    environment, certificate, port, tmp_path
):
    async def list_branches(**variables):
        git = Git.from_user_environment({"PATH": environment["PATH"], "HOME": str(tmp_path), **variables})
        await git("ls-remote", f"https://localhost:{port}/api.git")

    with pytest.raises(GitFailed, match="git has its own list of authorities"):
        await list_branches()
    await list_branches(SSL_CERT_FILE=certificate)
    with serve_connect_proxy(port, "a:b") as proxy, pytest.raises(GitFailed, match="wants a pass"):
        await list_branches(HTTPS_PROXY=f"127.0.0.1:{proxy}")


@pytest.mark.slow
def test_third_party_libraries_get_same_proxy_and_certificate_settings(environment, certificate, port):
    # CrewAI calls models with httpx.
    with serve_socks_proxy(port) as proxy:
        environment.update(all_proxy=f"socks://127.0.0.1:{proxy}", HTTP_PROXY="socks4://unused")
        environment["SSL_CERT_FILE"] = certificate
        configure_libraries(API)
        assert httpx.get(API).is_success
    configure_libraries(f"https://localhost:{port}")
    assert httpx.get(f"https://localhost:{port}").is_success


@pytest.mark.slow
def test_only_allowlisted_modules_create_their_own_httpx_clients():
    root = Path(authorities.__file__).parents[2]
    own_client = re.compile(r"httpx2?\.(?:(?:Async)?(?:Client|HTTPTransport)|get|post)\(|HTTPS?Connection\(")
    files = {path: path.read_text("utf-8") for path in root.rglob("*.py")}
    makers = {
        path.relative_to(root).as_posix()
        for path, source in files.items()
        if own_client.search(source) and "bot.system.network.clients" not in source
    }
    assert makers == {
        "system/network/clients.py",
        "cli/client/loopback.py",
        "cli/orchestrate/supervisor.py",
        "cluster/etcd/gateway.py",
        "lab/sandbox/shell.py",
        "runner/gateway/watch.py",  # It takes the agent's proxy, which may differ from that of ecos.
    }


async def test_socket_to_a_socks_proxy_is_closed_after_a_failed_handshake(environment):
    is_closed = asyncio.Event()

    async def refuse(reader, writer):
        writer.write(b"\x05\xff")
        await reader.read()
        is_closed.set()
        writer.close()

    async with await asyncio.start_server(refuse, "127.0.0.1", 0) as proxy:
        environment["ALL_PROXY"] = f"socks5://127.0.0.1:{proxy.sockets[0].getsockname()[1]}"
        async with create_client(API) as client:
            with pytest.raises(ConnectionBlocked):
                await client.get(API)
            await is_closed.wait()
