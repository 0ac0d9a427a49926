"""Loads the certificate authorities that ecos trusts: the system's, unless an environment variable names others."""

import os
import ssl
import sys
from functools import cache
from pathlib import Path

import certifi
import truststore

from bot.basics.errors import Misconfigured

CERT_FILE_VARIABLE = "SSL_CERT_FILE"
CERT_FOLDER_VARIABLE = "SSL_CERT_DIR"
HAS_NATIVE_VERIFIER = sys.platform in ("win32", "darwin")
"""Whether the operating system verifies certificates itself, through truststore.

On other systems the store is a file, which truststore would load again for each connection, keeping every
copy.
"""


def find_authority_variable() -> str | None:
    """Return the name of the environment variable that replaces the system's certificate store, if one is set."""
    return next((name for name in (CERT_FILE_VARIABLE, CERT_FOLDER_VARIABLE) if os.environ.get(name, "").strip()), None)


def load_ssl_context() -> ssl.SSLContext:
    """Return the SSL context that verifies servers. Raises Misconfigured if a variable names no certificates."""
    variable = find_authority_variable()
    if variable is None:
        return _load_system_store()
    # `set NAME="value"` in cmd keeps the quotes.
    return _load_named_store(variable, os.environ[variable].strip().strip('"'))


@cache
def _load_system_store() -> ssl.SSLContext:
    if HAS_NATIVE_VERIFIER:
        return truststore.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context = _create_context()
    if ssl.get_default_verify_paths().cafile is None:  # a small container may have no store
        context.load_verify_locations(certifi.where())
    return context


@cache
def _load_named_store(variable: str, path: str) -> ssl.SSLContext:
    """Load the certificates from ``path``, which the environment ``variable`` names. Raises Misconfigured."""
    unset_advice = "or unset it to use the system's certificates"
    if variable == CERT_FOLDER_VARIABLE:
        if not any(Path(folder).is_dir() for folder in path.split(os.pathsep)):
            raise Misconfigured(f"{CERT_FOLDER_VARIABLE}: {path} is no folder: correct it, {unset_advice}")
        return _create_context(folder=path)
    try:
        if b"\0" in Path(path).read_bytes():  # OpenSSL would skip a certificate that PowerShell 5 has appended.
            raise Misconfigured(
                f"{CERT_FILE_VARIABLE}: {path} is binary or has lines in UTF-16, as after > or >> in PowerShell 5: "
                f"save its certificates as PEM (Base-64) in UTF-8, not UTF-16, {unset_advice}"
            )
        return _create_context(file=path)
    except ssl.SSLError:
        raise Misconfigured(
            f"{CERT_FILE_VARIABLE}: {path} has no certificate that can be read: export it as PEM (Base-64), "
            f"{unset_advice}"
        ) from None
    except OSError as error:
        raise Misconfigured(
            f"{CERT_FILE_VARIABLE}: cannot read {path} ({error.strerror}): correct it, {unset_advice}"
        ) from None


def _create_context(file: str | None = None, folder: str | None = None) -> ssl.SSLContext:
    context = ssl.create_default_context(cafile=file, capath=folder)
    # Python's strict default would refuse the authorities of many companies, which browsers and git accept.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context
