"""Tests of verifying the HMAC signature of a webhook delivery."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.webhooks.signature import has_valid_signature
from tests.webhooks.deliveries import OLD_SECRET, SECRET, sign

BODY = b'{"action":"created"}'


def test_example_signature_from_github_documentation_is_accepted() -> None:
    header = b"sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17"

    assert has_valid_signature([b"It's a Secret to Everybody"], b"Hello, World!", header)


def test_signature_with_current_or_previous_secret_is_accepted() -> None:
    for secret in (SECRET, OLD_SECRET):
        assert has_valid_signature([SECRET, OLD_SECRET], BODY, sign(BODY, secret).encode())


def test_signature_with_uppercase_hex_digits_is_accepted() -> None:
    assert has_valid_signature([SECRET], BODY, b"sha256=" + sign(BODY)[7:].upper().encode())


def test_signature_is_rejected_when_no_secret_is_configured() -> None:
    assert not has_valid_signature([], BODY, sign(BODY).encode())


def test_signature_is_rejected_when_body_differs_by_one_byte() -> None:
    assert not has_valid_signature([SECRET], BODY + b" ", sign(BODY).encode())


@pytest.mark.parametrize(
    "header",
    [
        "",
        "sha256=",
        "sha1=" + sign(BODY)[7:],
        "SHA256=" + sign(BODY)[7:],
        sign(BODY)[7:],
        sign(BODY)[:-1],
        sign(BODY)[:-2],
        sign(BODY) + "00",
        " " + sign(BODY),
        sign(BODY) + " ",
        "sha256=" + "zz" * 32,
        "sha256=" + "é" * 32,
    ],
)
def test_malformed_signature_header_is_rejected(header: str) -> None:
    assert not has_valid_signature([SECRET], BODY, header.encode())


@given(st.binary(), st.binary(), st.binary(max_size=100))
def test_random_signature_header_is_rejected_without_raising(secret: bytes, body: bytes, guess: bytes) -> None:
    assert not has_valid_signature([secret], body, guess)
    assert not has_valid_signature([secret], body, b"sha256=" + guess)
    assert has_valid_signature([b"other", secret], body, sign(body, secret).encode())
