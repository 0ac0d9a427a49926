"""Creates and loads the TLS certificates of a group.

The group's own authority signs one certificate for each member, and nothing else is trusted.
"""

import ssl
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from bot.basics.errors import Misconfigured
from bot.config.plain_text import read_text
from bot.system.small_files import read_small_file

_PEM = serialization.Encoding.PEM
_VALIDITY_PERIOD = datetime(1970, 1, 1, tzinfo=UTC), datetime(9999, 12, 31, 23, 59, 59, tzinfo=UTC)
"""The start and end of a certificate that never expires (RFC 5280, 4.1.2.5).

An expiry would stop all members on the same day. Removing a member revokes its certificate.
"""


@dataclass(frozen=True, slots=True)
class CertificateAuthority:
    """The key and self-signed certificate with which a group signs the certificates of its members."""

    key: ec.EllipticCurvePrivateKey
    certificate: x509.Certificate

    @classmethod
    def generate(cls, group: str) -> CertificateAuthority:
        key, name = ec.generate_private_key(ec.SECP256R1()), f"ecos group {group}"
        unsigned = _build_unsigned_certificate(name, key, authority=True).issuer_name(_build_x509_name(name))
        return cls(key, unsigned.sign(key, hashes.SHA256()))

    @classmethod
    def read(cls, path: Path) -> CertificateAuthority:
        """Load the authority from the PEM file at ``path``. Raises Misconfigured if it cannot be read."""
        try:
            pem = read_text(path).encode()
            key = serialization.load_pem_private_key(pem, None)
            (certificate,) = x509.load_pem_x509_certificates(pem)
            if not isinstance(key, ec.EllipticCurvePrivateKey):
                raise TypeError
        except (OSError, ValueError, TypeError) as error:
            raise _build_unreadable_error(path, error) from None
        return cls(key, certificate)

    @property
    def pem(self) -> str:
        return _encode_pem(self.key, self.certificate)

    def issue_certificate(self, name: str) -> str:
        """Return, as PEM, a new key for the member ``name``, its certificate, and the authority's certificate."""
        key = ec.generate_private_key(ec.SECP256R1())
        unsigned = _build_unsigned_certificate(name, key, authority=False).issuer_name(self.certificate.subject)
        return _encode_pem(key, unsigned.sign(self.key, hashes.SHA256()), self.certificate)


@dataclass(frozen=True, slots=True)
class TlsCredentials:
    """A member's name and certificate serial, with the TLS contexts for accepting and opening connections."""

    name: str
    serial: str
    server: ssl.SSLContext
    client: ssl.SSLContext

    @classmethod
    def read(cls, path: Path) -> TlsCredentials:
        """Load the credentials from a file that holds the result of :meth:`CertificateAuthority.issue_certificate`."""
        server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        client = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        client.check_hostname = False  # members are known by name, at any address
        try:
            own_certificate, authority = x509.load_pem_x509_certificates(read_small_file(path))
            for context in (server, client):
                context.minimum_version = ssl.TLSVersion.TLSv1_3
                context.verify_mode = ssl.CERT_REQUIRED
                context.load_cert_chain(path, password="")
                context.load_verify_locations(cadata=authority.public_bytes(_PEM).decode())
        except (OSError, ValueError) as error:
            raise _build_unreadable_error(path, error) from None
        return cls(*parse_name_and_serial(own_certificate.public_bytes(serialization.Encoding.DER)), server, client)


def parse_name_and_serial(der: bytes) -> tuple[str, str]:
    """Return the holder's name and the hexadecimal serial of a DER-encoded certificate."""
    certificate = x509.load_der_x509_certificate(der)
    name = certificate.subject.rfc4514_string().removeprefix("CN=")
    return name, f"{certificate.serial_number:x}"


def _build_unsigned_certificate(
    name: str, key: ec.EllipticCurvePrivateKey, *, authority: bool
) -> x509.CertificateBuilder:
    return (
        x509.CertificateBuilder()
        .subject_name(_build_x509_name(name))
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(_VALIDITY_PERIOD[0])
        .not_valid_after(_VALIDITY_PERIOD[1])
        .add_extension(x509.BasicConstraints(authority, 0 if authority else None), critical=True)
    )


def _build_x509_name(name: str) -> x509.Name:
    return x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name)])


def _encode_pem(key: ec.EllipticCurvePrivateKey, *certificates: x509.Certificate) -> str:
    key_pem = key.private_bytes(_PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    return b"".join((key_pem, *(certificate.public_bytes(_PEM) for certificate in certificates))).decode()


def _build_unreadable_error(path: Path, error: Exception) -> Misconfigured:
    is_os_error = isinstance(error, OSError) and not isinstance(error, ssl.SSLError)
    reason = getattr(error, "strerror", "") if is_os_error else "it is not as ecos wrote it, perhaps in UTF-16"
    return Misconfigured(f"{path} cannot be read ({reason}): copy it from the folder of `ecos group init`")
