"""Tests key files as editors, consoles and other programs write them.

Each file gives the same key or is rejected with the reason, and the key is never shown.
"""

from collections.abc import Callable
from functools import cache
from pathlib import Path

import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.asymmetric.rsa import RSAPrivateKey
from cryptography.hazmat.primitives.serialization import (
    BestAvailableEncryption,
    Encoding,
    NoEncryption,
    PrivateFormat,
    PublicFormat,
)

from bot.basics.errors import Misconfigured
from bot.config.normalization import normalize_environment
from bot.config.settings import read_settings
from bot.github.app_auth import load_private_key
from tests.config.variants import EQUIVALENT_ENCODINGS, TextEncoder
from tests.lab.sandbox.client import private_key

REST = {"ECOS_APP_ID": "7", "ECOS_WEBHOOK_SECRET": "a secret"}
MODEL = REST | {"ECOS_PRIVATE_KEY": "a key", "ECOS_LLM": "openai/some-model"}


@cache
def key() -> RSAPrivateKey:
    return load_private_key(private_key())


def export_private_key(form: PrivateFormat, *password: bytes) -> str:
    kept = BestAvailableEncryption(password[0]) if password else NoEncryption()
    return key().private_bytes(Encoding.PEM, form, kept).decode()


def export_public_key() -> str:
    form = PublicFormat.SubjectPublicKeyInfo
    return key().public_key().public_bytes(Encoding.PEM, form).decode()


def generate_ed25519_key() -> str:
    form = PrivateFormat.PKCS8
    return Ed25519PrivateKey.generate().private_bytes(Encoding.PEM, form, NoEncryption()).decode()


WRONG: dict[str, tuple[Callable[[], str], str]] = {
    "a public key": (export_public_key, "is a public key"),
    "a public key of SSH": (lambda: "ssh-rsa AAAAB3NzaC1yc2EAAAADAQABAAABAQ me", "a public key"),
    "a certificate": (lambda: export_public_key().replace("PUBLIC KEY", "CERTIFICATE"), "is a certificate"),
    "OpenSSH": (lambda: export_private_key(PrivateFormat.OpenSSH), "is a key in the format of OpenSSH"),
    "encrypted": (lambda: export_private_key(PrivateFormat.PKCS8, b"x"), "is encrypted"),
    "encrypted, old": (lambda: export_private_key(PrivateFormat.TraditionalOpenSSL, b"x"), "is encrypted"),
    "another type": (generate_ed25519_key, "is no RSA key"),
    "its first half": (lambda: private_key()[:800], "is a key that is cut off or damaged"),
    "without its middle": (lambda: private_key()[:200] + private_key()[-200:], "is a key that is cut off or damaged"),
    "nothing": (str, "is empty"),
    "a letter": (lambda: "Hello there", "is no private key in PEM"),
}


@pytest.mark.slow
@pytest.mark.parametrize("save", EQUIVALENT_ENCODINGS.values(), ids=EQUIVALENT_ENCODINGS)
def test_app_private_key_file_is_read_the_same_across_encodings_and_line_endings(
    tmp_path: Path, save: TextEncoder
) -> None:
    file = tmp_path / "key.pem"
    file.write_bytes(save(private_key()))

    read = read_settings(REST | {"ECOS_PRIVATE_KEY_PATH": str(file)}, load_private_key)

    assert load_private_key(read.private_key).private_numbers() == key().private_numbers()


@pytest.mark.parametrize(("made", "cause"), WRONG.values(), ids=WRONG)
def test_unusable_app_private_key_is_rejected_with_the_reason_and_not_shown(
    tmp_path: Path, made: Callable[[], str], cause: str
) -> None:
    file, text = tmp_path / "key.pem", made()
    file.write_text(text)

    with pytest.raises(Misconfigured) as refused:
        read_settings(REST | {"ECOS_PRIVATE_KEY_PATH": str(file)}, load_private_key)

    told = str(refused.value)
    assert told.startswith("ECOS_PRIVATE_KEY_PATH ")
    assert told.endswith(f"{cause}: give the .pem file that GitHub made")
    assert not any(line and line in told for line in text.splitlines())


@pytest.mark.parametrize("save", EQUIVALENT_ENCODINGS.values(), ids=EQUIVALENT_ENCODINGS)
@pytest.mark.parametrize("text", ["sk-s3cret\n", '"sk-s3cret"\n', "OPENAI_API_KEY='sk-s3cret'\n"])
def test_llm_key_file_is_read_the_same_across_encodings_and_quoting(
    tmp_path: Path, text: str, save: TextEncoder
) -> None:
    file = tmp_path / "openai.key"
    file.write_bytes(save(text))

    read = read_settings(MODEL | {"ECOS_LLM_KEY_FILE": str(file)})

    assert read.crews is not None
    assert read.crews.model.key == "sk-s3cret"


@pytest.mark.slow
def test_private_key_variable_accepts_a_quoted_single_line_pem() -> None:
    for text in (private_key().replace("\n", " "), private_key().replace("\n", "\\n")):
        given = normalize_environment({"ECOS_PRIVATE_KEY": f'"{text}"'})

        assert load_private_key(given["ECOS_PRIVATE_KEY"]).private_numbers() == key().private_numbers()
