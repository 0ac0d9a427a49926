"""Explains why a connection failed and what to do about it, if a certificate or a proxy is the cause.

No explanation quotes an error's message, which may contain a header or a password.
"""

import re
import ssl
from collections.abc import Sequence
from dataclasses import dataclass

import httpx2

from bot.system.network.authorities import CERT_FILE_VARIABLE, find_authority_variable
from bot.system.network.proxies import Proxy

# OpenSSL's codes, and those of Windows.
_CERTIFICATE_DATE_ERROR_CODES = (9, 10, 0x800B0101)
_HOST_MISMATCH_ERROR_CODES = (62, 64, 0x800B010F)
_PROXY_AUTHENTICATION_PATTERN = re.compile(r"407\b|Invalid username|Requested .* from proxy server")
"""Matches the errors with which httpcore2 reports that an HTTP or SOCKS proxy wants a password."""
_EXPLANATION_START_PATTERN = re.compile(r"the server's certificate |the proxy in |no connection through the proxy ")
"""Matches the start of each explanation that this module writes."""


class ConnectionBlocked(httpx2.ConnectError):
    """A request was not sent because of a certificate or a proxy.

    The message has the cause and the remedy, and no secret.
    """


@dataclass(frozen=True, slots=True)
class Cause:
    """One exception in the chain that led to an error."""

    type_name: str
    module: str
    message: str
    certificate_code: int | None
    """Why a certificate was refused, or 0 if that is not known. It is None for other errors."""


def describe_connection_error(error: BaseException) -> str:
    """Return the cause of ``error`` and its remedy if they are known, and otherwise only the name of its type."""
    return str(error) if isinstance(error, ConnectionBlocked) else type(error).__name__


def has_remedy(reason: str) -> bool:
    """Return whether ``reason``, a result of :func:`describe_connection_error`, tells the user what to do."""
    return bool(_EXPLANATION_START_PATTERN.match(reason))


def explain_connection_error(error: BaseException, proxy: Proxy | None, *, is_connecting: bool = False) -> str | None:
    """Return the cause and the remedy for an error of any HTTP library, if a certificate or the proxy caused it.

    For any other cause the result is ``None``. ``is_connecting`` means that the caller knows that the request
    had not been sent yet.
    """
    return explain_causes(list_causes(error), proxy, is_connecting=is_connecting)


def explain_causes(causes: Sequence[Cause], proxy: Proxy | None, *, is_connecting: bool = False) -> str | None:
    for cause in causes:
        if cause.certificate_code is not None:
            return _explain_certificate_error(cause.certificate_code)
    if proxy is None:
        return None
    # httpx, httpx2 and their cores each have these classes.
    causes_by_class_name = {cause.type_name: cause for cause in causes}
    is_socks_error = any(cause.module.startswith("socksio") for cause in causes)
    # httpcore2 also raises ProxyError for an answer that is not SOCKS at all, which is no refusal.
    if "ProxyError" in causes_by_class_name and not is_socks_error:
        return explain_proxy_refusal(causes_by_class_name["ProxyError"].message, proxy)
    if is_connecting or is_socks_error or causes_by_class_name.keys() & {"ConnectError", "ConnectTimeout"}:
        return (
            f"no connection through the proxy in {proxy.source}: start it or the VPN, "
            "correct its address and kind (http:// or socks5://), or remove it"
        )
    return None


def explain_proxy_refusal(answer: str, proxy: Proxy) -> str:
    """Explain the ``answer`` with which a proxy refused, such as ``407``."""
    if _PROXY_AUTHENTICATION_PATTERN.match(answer):
        status = " (407)" if answer.startswith("407") else ""
        return (
            f"the proxy in {proxy.source} wants a valid user name and password{status}: "
            "put USER:PASSWORD@ before its host; for a Windows login, use a relay such as Px"
        )
    code = re.match(r"[0-9]{3}\b", answer)
    status = f" ({code[0]})" if code else ""
    return (
        f"the proxy in {proxy.source} does not connect to this host{status}: "
        "ask its administrator to allow the host, or add the host to NO_PROXY"
    )


def _explain_certificate_error(code: int) -> str:
    if code in _CERTIFICATE_DATE_ERROR_CODES:
        return "the server's certificate has expired or is not valid yet: check this machine's date"
    if code in _HOST_MISMATCH_ERROR_CODES:
        return "the server's certificate is for another host: check the address, or sign in to this network"
    if variable := find_authority_variable():
        return (
            f"the server's certificate is from no authority in {variable}: "
            "add the authority there, or unset it to use the system's certificates"
        )
    return (
        "the server's certificate is from an unknown authority, such as a company's proxy or a virus scanner: "
        f"add that authority to the system's certificates, or name its PEM file in {CERT_FILE_VARIABLE}"
    )


def list_causes(error: BaseException | None) -> list[Cause]:
    """List ``error`` and the chain of exceptions that led to it."""
    causes: list[BaseException] = []
    while error is not None and error not in causes:
        causes.append(error)
        error = error.__cause__ or error.__context__
    return [_describe_cause(cause) for cause in causes]


def _describe_cause(cause: BaseException) -> Cause:
    certificate_code = getattr(cause, "verify_code", 0) if isinstance(cause, ssl.SSLCertVerificationError) else None
    return Cause(type(cause).__name__, type(cause).__module__, str(cause), certificate_code)
