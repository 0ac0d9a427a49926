"""Finds the gateway that an agent uses, if a probe from this machine can tell whether the agent reaches it."""

from collections.abc import Mapping
from copy import replace
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import httpx2

from bot.config.agent_settings import AgentSettings, read_gateway_address
from bot.runner.agents.fence.disk import LocalDisk
from bot.runner.agents.fence.mounts import build_fence
from bot.runner.agents.launch import LaunchSpec
from bot.system.network.proxies import LOOPBACK_HOSTS, matches_no_proxy, parse_proxy_address
from bot.toolchains.toolchain import Link


@dataclass(frozen=True, slots=True)
class Gateway:
    """The server through which an agent reaches its model."""

    url: httpx2.URL
    """The address that is probed. It has no user, password or query."""
    proxy: httpx2.URL | None = None

    @property
    def name(self) -> str:
        """The host and the port, for people. The path is left out, since it may hold a key."""
        return self.url.netloc.decode()


def find_gateway(launch_spec: LaunchSpec) -> Gateway | None:
    """Return the gateway that the operator's own settings name for the agent of ``launch_spec``. Raises CannotStart."""
    profile = launch_spec.profile
    if profile.script or profile.wrapper:  # A wrapper may have another network, and another home folder.
        return None
    variables = replace(launch_spec, link=Link()).build_environment(
        agent=True
    )  # A link's variables come from repositories.
    settings = AgentSettings(
        words=(*profile.command, *profile.arguments),
        variables=variables,
        may_read=partial(_is_operators_file, launch_spec),
    )
    url = _parse_address(read_gateway_address(profile.name, settings))
    if url is None:
        return None
    if not (proxy_address := _find_proxy_address(url, variables)):
        return Gateway(url)
    proxy = parse_proxy_address(proxy_address)
    # The probe sends no password, and without it the proxy says nothing about the gateway.
    return Gateway(url, proxy) if proxy and not proxy.userinfo else None


def _is_operators_file(launch_spec: LaunchSpec, path: Path) -> bool:
    """Return whether ``path`` lies outside all that came from a repository, and where the agent can read it."""
    if not path.is_absolute():
        return False
    foreign_folders = (
        launch_spec.workspace,
        launch_spec.clone,
        launch_spec.folder,
        *launch_spec.siblings,
        *launch_spec.borrowed,
    )
    if any(path.resolve().is_relative_to(folder.resolve()) for folder in foreign_folders):
        return False
    if not launch_spec.profile.bubblewrap:
        return True
    disk = LocalDisk()
    return build_fence(launch_spec.build_fence_request(agent=True), disk).find_hidden_stop(str(path), disk) is None


def _parse_address(address: str) -> httpx2.URL | None:
    """Return the address of the list of models, which costs nothing, or ``None`` if ``address`` is no web address."""
    try:
        url = httpx2.URL(address.strip())
        has_valid_port = url.port is None or 0 < url.port < 2**16
        has_cut_password = b"@" in url.raw_path or "@" in url.fragment
        if url.scheme not in ("http", "https") or not url.host or not has_valid_port or has_cut_password:
            return None
        return httpx2.URL(scheme=url.scheme, host=url.host, port=url.port, path=f"{url.path.rstrip('/')}/models")
    except httpx2.InvalidURL, ValueError:
        return None


def _find_proxy_address(url: httpx2.URL, variables: Mapping[str, str]) -> str:
    """Return the proxy that the agent's ``variables`` name for ``url``, or an empty text."""

    def read_variable(name: str) -> str:
        return (variables.get(name) or variables.get(name.upper(), "")).strip().strip("\"'")

    if url.host in LOOPBACK_HOSTS or matches_no_proxy(url, read_variable("no_proxy")):
        return ""
    return read_variable(f"{url.scheme}_proxy") or read_variable("all_proxy")
