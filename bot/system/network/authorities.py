"""The certificate authorities that ecos trusts: those of the system, unless a variable names others."""

import os
import ssl
import sys
from functools import cache
from pathlib import Path

import certifi
import truststore

from bot.errors import Misconfigured

FILE = "SSL_CERT_FILE"
FOLDER = "SSL_CERT_DIR"
SYSTEM_VERIFIES = sys.platform in ("win32", "darwin")
"""Elsewhere the store is a file. truststore would load it again for each connection, and keep every copy."""


def find_authority_variable() -> str | None:
    """Return the name of the variable that replaces the system's store, if one is set."""
    return next((name for name in (FILE, FOLDER) if os.environ.get(name, "").strip()), None)


def load_authorities() -> ssl.SSLContext:
    """Return the context that verifies servers. Raises Misconfigured if a variable names no certificates."""
    variable = find_authority_variable()
    if variable is None:
        return _load_system_store()
    # `set NAME="value"` in cmd keeps the quotes.
    return _load_named_store(variable, os.environ[variable].strip().strip('"'))


@cache
def _load_system_store() -> ssl.SSLContext:
    if SYSTEM_VERIFIES:
        return truststore.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context = _create_context()
    if ssl.get_default_verify_paths().cafile is None:  # a small container may have no store
        context.load_verify_locations(certifi.where())
    return context


@cache
def _load_named_store(variable: str, path: str) -> ssl.SSLContext:
    or_unset = "or unset it to use the system's certificates"
    if variable == FOLDER:
        if not any(Path(folder).is_dir() for folder in path.split(os.pathsep)):
            raise Misconfigured(f"{FOLDER}: {path} is no folder: correct it, {or_unset}")
        return _create_context(folder=path)
    try:
        return _create_context(file=path)
    except ssl.SSLError:
        raise Misconfigured(
            f"{FILE}: {path} has no certificate that can be read: export it as PEM (Base-64) "
            f"and save it as UTF-8, not UTF-16, {or_unset}"
        ) from None
    except OSError as error:
        raise Misconfigured(
            f"{FILE}: cannot read {path} ({error.strerror}): correct it, {or_unset}"
        ) from None


def _create_context(file: str | None = None, folder: str | None = None) -> ssl.SSLContext:
    context = ssl.create_default_context(cafile=file, capath=folder)
    # Python 3.13 would refuse the authorities of many companies, which browsers and git accept.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context
