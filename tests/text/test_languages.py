"""The language of a text, and that of most texts."""

import pytest

from bot.text.languages import UNKNOWN_LANGUAGE, detect_language, find_prevailing_language

ENGLISH, FRENCH, TERSE = "Send the invoices by mail", "Envoyer les factures par courriel", "Bump ruff 0.9"


@pytest.mark.parametrize(
    ("text", "language"),
    [
        (ENGLISH, "English"),
        ("Show the café menu à la carte, and sort it by price", "English"),
        (FRENCH, "French"),
        ("fix: corriger le retry du webhook dans `add_to_queue`", "French"),
        ("Rechnungen für den Kunden mit der Post senden", "German"),
        ("Enviar las facturas por correo y guardar el saldo", "Spanish"),
        ("Trimite un e-mail de confirmare la client, care se poate anula pentru fiecare comanda", "Romanian"),
        ("Send et brev til de kunder, som har en konto, og gem det", "Danish"),
        ("Skicka en faktura till de kunder som har konto och spara den", "Swedish"),
        ("Kirim faktur dan simpan kartu untuk pelanggan yang baru", "Indonesian"),
        ("Отправлять счета по почте и хранить карты", "Russian"),
        ("請求書をメールで送る", "Japanese"),
        ("Wysyłać faktury pocztą, to również zapisywać karty i drukować logo dla klientów sklepu", UNKNOWN_LANGUAGE),
        ("청구서를 메일로 보내기", UNKNOWN_LANGUAGE),
        (TERSE, None),
        ("MIT license, DES cipher, docs/de/index.md", None),
        ("Thank José", None),
        ("", None),
    ],
)
def test_language_is_told_by_common_words(text, language):
    assert detect_language(text) == language


@pytest.mark.parametrize("text", ["Historique d'achat du client", "Codes d\u2019accès et rôles"])
def test_short_form_of_a_french_word_counts(text):
    assert detect_language(text, min_common_words=2) == "French"


def test_one_common_word_does_not_decide_if_two_are_asked_for():
    assert detect_language("Soup du jour") == "French"
    assert detect_language("Soup du jour", min_common_words=2) is None


@pytest.mark.parametrize(
    ("texts", "language"),
    [
        ([ENGLISH, FRENCH, ENGLISH], "English"),
        ([FRENCH, TERSE, TERSE], "French"),
        ([ENGLISH, FRENCH], None),
        ([], None),
    ],
)
def test_prevailing_language_is_that_of_most_texts_that_show_one(texts, language):
    assert find_prevailing_language(texts) == language
