"""The ID of a stored text is derived from its content and its salt."""

from hashlib import sha256

from bot.basics.vocabulary import Instant
from bot.record.text import SALT_BYTES, make_salt, make_salted_text


def test_text_id_is_the_salt_followed_by_the_sha256_of_salt_and_content() -> None:
    text = make_salted_text("né", b"salt")

    digest = sha256(b"salt" + "né".encode()).hexdigest()
    assert text.id == b"salt".hex() + digest[:52]
    assert text.id != make_salted_text("né", b"SALT").id
    assert (text.salt, text.content) == (b"salt", "né")


def test_texts_with_different_lone_surrogates_get_different_ids() -> None:
    """JSON may carry one, so GitHub may."""
    assert make_salted_text("\ud83d", b"salt").id != make_salted_text("\ude00", b"salt").id


def test_fresh_salt_starts_with_the_timestamp_and_ends_with_the_random_bytes() -> None:
    salt = make_salt(Instant(1_772_442_000_000), b"0123456789")

    assert len(salt) == SALT_BYTES
    assert make_salted_text("words", salt).id.startswith(f"{1_772_442_000_000:012x}")
    assert salt.endswith(b"0123456789")
