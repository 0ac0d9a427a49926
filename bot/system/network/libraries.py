"""Makes the libraries that create their own HTTP clients, such as CrewAI's providers, connect as ecos does."""

import os
from collections.abc import Sequence
from contextlib import suppress
from urllib.request import getproxies

import httpx2
import truststore

from bot.basics.errors import Misconfigured
from bot.system.network.authorities import find_authority_variable, load_ssl_context
from bot.system.network.failures import Cause, explain_causes, list_causes
from bot.system.network.proxies import find_proxy, is_exempt_from_proxy, read_proxy

_PROXY_KINDS = ("http", "https", "all")


def configure_libraries(address: str) -> None:
    """Set up certificates and proxies for this whole process, so that its libraries can reach ``address``.

    Raises Misconfigured.
    """
    check_library_settings(address)
    if not find_authority_variable():
        truststore.inject_into_ssl()
    variables = list_proxy_variables(address)
    for kind in (*_PROXY_KINDS, "no"):
        os.environ.pop(f"{kind}_proxy", None)
        os.environ.pop(f"{kind.upper()}_PROXY", None)
    os.environ.update(variables)


def check_library_settings(address: str) -> None:
    """Raise Misconfigured if the proxy for ``address`` is malformed, or a variable names no certificates."""
    find_proxy(httpx2.URL(address))
    if find_authority_variable():
        load_ssl_context()


def explain_library_failure(error: BaseException, address: str) -> str | None:
    """Return the cause and the remedy, if a certificate or a proxy kept a library from reaching ``address``."""
    return explain_library_causes(list_causes(error), address)


def explain_library_causes(causes: Sequence[Cause], address: str) -> str | None:
    """Explain a failure like :func:`explain_library_failure`, for a library that ran in another process."""
    try:
        check_library_settings(address)
        return explain_causes(causes, find_proxy(httpx2.URL(address)))
    except Misconfigured as mistake:
        return str(mistake)
    except httpx2.InvalidURL:
        return None


def list_proxy_variables(address: str) -> dict[str, str]:
    """Return the proxy variables for a library that is to reach ``address``, with only proxies that httpx understands.

    httpx fails even for a malformed proxy that it does not need.
    """
    url = httpx2.URL(address)
    variables = {}
    for kind in _PROXY_KINDS:
        with suppress(Misconfigured):
            if proxy := read_proxy(kind):
                variables[f"{kind.upper()}_PROXY"] = str(proxy.url)
    exempt_hosts = [getproxies().get("no", ""), url.host if is_exempt_from_proxy(url) else ""]
    variables["NO_PROXY"] = ",".join(filter(None, exempt_hosts))
    return variables
