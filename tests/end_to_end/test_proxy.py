"""The nginx of ``docs/reference/running.md`` in front of ``ecos serve``.

Its configuration is as published, but for its addresses and paths.
"""

import asyncio
import re
import shutil
import socket
import ssl
import subprocess
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

import httpx2
import pytest

from tests.cli.living import build_bot_environment
from tests.end_to_end.process import POLL_INTERVAL_SECONDS, run_ecos_serve
from tests.webhooks.deliveries import build_comment_created_body, build_signed_headers

NGINX = shutil.which("nginx", path="/usr/sbin:/usr/bin:/usr/local/bin:/opt/homebrew/bin")
PAGE = Path(__file__).parents[2] / "docs/reference/running.md"
NAME = "your.host"
AROUND = """
daemon off;
master_process off;
pid {folder}/pid;
events {{}}
http {{
    access_log off;
    client_body_temp_path {folder}/body;
    proxy_temp_path {folder}/proxy;
    fastcgi_temp_path {folder}/fastcgi;
    uwsgi_temp_path {folder}/uwsgi;
    scgi_temp_path {folder}/scgi;
    {published}
}}
"""

pytestmark = [
    pytest.mark.anyio,
    pytest.mark.skipif(NGINX is None or shutil.which("openssl") is None, reason="needs nginx"),
]


def adapt_documented_config(port: int, ecos: str, folder: Path) -> str:
    found = re.search(r"```nginx\n(.*?)```", PAGE.read_text("utf-8"), re.DOTALL)
    assert found is not None
    text = found[1]
    for there, here in {
        "listen 443": f"listen 127.0.0.1:{port}",
        "http://127.0.0.1:8000": ecos,
        "/etc/ssl/": f"{folder}/",
    }.items():
        assert there in text
        text = text.replace(there, here)
    return text


def create_certificate(folder: Path) -> ssl.SSLContext:
    """Create a self-signed certificate for ``NAME``, and return an SSL context that trusts it."""
    made, key = folder / f"{NAME}.pem", folder / f"{NAME}.key"
    command = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "1"]
    names = ["-subj", f"/CN={NAME}", "-addext", f"subjectAltName=DNS:{NAME}"]
    files = ["-keyout", str(key), "-out", str(made)]
    subprocess.run([*command, *names, *files], check=True, capture_output=True)
    return ssl.create_default_context(cafile=str(made))


@asynccontextmanager
async def run_nginx(ecos: str, folder: Path) -> AsyncIterator[int]:
    """Run nginx in front of the bot, and yield its port once it accepts connections."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        port: int = free.getsockname()[1]
    configuration = folder / "nginx.conf"
    text = AROUND.format(folder=folder, published=adapt_documented_config(port, ecos, folder))
    configuration.write_text(text, "utf-8")
    assert NGINX is not None
    process = await asyncio.create_subprocess_exec(NGINX, "-e", "stderr", "-c", configuration)
    try:
        while process.returncode is None:
            try:
                _, writer = await asyncio.open_connection("127.0.0.1", port)
            except ConnectionRefusedError:
                await asyncio.sleep(POLL_INTERVAL_SECONDS)
            else:
                writer.close()
                break
        assert process.returncode is None
        yield port
    finally:
        if process.returncode is None:
            process.terminate()
        await process.wait()


async def test_documented_nginx_config_forwards_only_webhooks_and_limits_size_and_connections(tmp_path: Path) -> None:
    trust = create_certificate(tmp_path)
    body = build_comment_created_body()
    given = build_bot_environment(tmp_path / "data", "http://127.0.0.1:1/api")
    signed = build_signed_headers(body, secret=given["ECOS_WEBHOOK_SECRET"].encode()) | {"host": NAME}
    async with run_ecos_serve(given) as served, run_nginx(served.url, tmp_path) as port:
        transport = httpx2.AsyncHTTPTransport(verify=trust)
        url = f"https://127.0.0.1:{port}"
        known = {"sni_hostname": NAME}
        async with httpx2.AsyncClient(transport=transport, base_url=url, timeout=None) as client:

            async def post(path: str, content: bytes, more: dict[str, str]) -> int:
                answer = await client.post(path, content=content, headers=more, extensions=known)
                return answer.status_code

            assert await post("/webhooks", body, signed) == 202
            for closed in ("/operator", "/metrics", "/readyz", "/livez", "/webhooks/1"):
                assert await post(closed, body, signed) == 404
            assert await post("/webhooks", bytes(27_000_000), signed) == 413
            assert await post("/webhooks", bytes(24_000_000), {"host": NAME}) == 401

            head = f"POST /webhooks HTTP/1.1\r\nhost: {NAME}\r\ncontent-length: 9\r\n\r\n".encode()
            held = []
            for _ in range(51):
                reader, writer = await asyncio.open_connection(
                    *("127.0.0.1", port), ssl=trust, server_hostname=NAME, local_addr=("127.0.0.2", 0)
                )
                writer.write(head)
                held.append((reader, writer))
            waiting = {asyncio.create_task(reader.readline()) for reader, _ in held}
            done, waiting = await asyncio.wait(waiting, return_when=asyncio.FIRST_COMPLETED)
            assert [b" 503 " in task.result() for task in done] == [True]
            assert await post("/webhooks", body, signed) == 202
            for _, writer in held:
                writer.close()
            await asyncio.wait(waiting)
