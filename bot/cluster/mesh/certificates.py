"""The certificates of a group. Its own authority signs one for each member; nothing else is trusted."""

import ssl
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from bot.config.plain_text import read_text
from bot.errors import Misconfigured
from bot.system.small_files import read_small_file

_PEM = serialization.Encoding.PEM
_VALID = datetime(1970, 1, 1, tzinfo=UTC), datetime(9999, 12, 31, 23, 59, 59, tzinfo=UTC)
"""No expiry (RFC 5280, 4.1.2.5): it would stop all members on one day. Removing a member revokes its certificate."""


@dataclass(frozen=True, slots=True)
class Authority:
    key: ec.EllipticCurvePrivateKey
    certificate: x509.Certificate

    @classmethod
    def new(cls, group: str) -> "Authority":
        key, name = ec.generate_private_key(ec.SECP256R1()), f"ecos group {group}"
        unsigned = _unsigned(name, key, authority=True).issuer_name(_named(name))
        return cls(key, unsigned.sign(key, hashes.SHA256()))

    @classmethod
    def read(cls, path: Path) -> "Authority":
        try:
            pem = read_text(path).encode()
            key = serialization.load_pem_private_key(pem, None)
            (certificate,) = x509.load_pem_x509_certificates(pem)
            if not isinstance(key, ec.EllipticCurvePrivateKey):
                raise TypeError
        except (OSError, ValueError, TypeError) as error:
            raise _unreadable(path, error) from None
        return cls(key, certificate)

    @property
    def pem(self) -> str:
        return _pem(self.key, self.certificate)

    def issue(self, name: str) -> str:
        """A new key, its certificate, and that of the authority, as PEM."""
        key = ec.generate_private_key(ec.SECP256R1())
        unsigned = _unsigned(name, key, authority=False).issuer_name(self.certificate.subject)
        return _pem(key, unsigned.sign(self.key, hashes.SHA256()), self.certificate)


@dataclass(frozen=True, slots=True)
class Credentials:
    name: str
    serial: str
    server: ssl.SSLContext
    client: ssl.SSLContext

    @classmethod
    def read(cls, path: Path) -> "Credentials":
        """From a file with what :meth:`Authority.issue` returned."""
        server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        client = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        client.check_hostname = False  # members are known by name, at any address
        try:
            own, authority = x509.load_pem_x509_certificates(read_small_file(path))
            for context in (server, client):
                context.minimum_version = ssl.TLSVersion.TLSv1_3
                context.verify_mode = ssl.CERT_REQUIRED
                context.load_cert_chain(path, password="")
                context.load_verify_locations(cadata=authority.public_bytes(_PEM).decode())
        except (OSError, ValueError) as error:
            raise _unreadable(path, error) from None
        return cls(*holder(own.public_bytes(serialization.Encoding.DER)), server, client)


def holder(der: bytes) -> tuple[str, str]:
    """The name and the serial of a certificate."""
    certificate = x509.load_der_x509_certificate(der)
    name = certificate.subject.rfc4514_string().removeprefix("CN=")
    return name, f"{certificate.serial_number:x}"


def _unsigned(
    name: str, key: ec.EllipticCurvePrivateKey, *, authority: bool
) -> x509.CertificateBuilder:
    return (
        x509.CertificateBuilder()
        .subject_name(_named(name))
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(_VALID[0])
        .not_valid_after(_VALID[1])
        .add_extension(x509.BasicConstraints(authority, 0 if authority else None), critical=True)
    )


def _named(name: str) -> x509.Name:
    return x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name)])


def _pem(key: ec.EllipticCurvePrivateKey, *certificates: x509.Certificate) -> str:
    own = key.private_bytes(_PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    return b"".join((own, *(one.public_bytes(_PEM) for one in certificates))).decode()


def _unreadable(path: Path, error: Exception) -> Misconfigured:
    plain = isinstance(error, OSError) and not isinstance(error, ssl.SSLError)
    why = (
        getattr(error, "strerror", "") if plain else "it is not as ecos wrote it, perhaps in UTF-16"
    )
    return Misconfigured(
        f"{path} cannot be read ({why}): copy it from the folder of `ecos group init`"
    )
