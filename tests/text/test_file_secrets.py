"""Which values of a local file are secrets, and which stay ordinary words."""

import json

import pytest

from bot.config.plain_text import decode_text
from bot.text.file_secrets import extract_secrets_from_file, is_plain_word
from bot.text.secrets import SecretScanner

WORDS = "plum-orchard-lantern"
"""Only its name or its place tells that this is a secret."""
RANDOM = "q7Lm2Vx9Rb4Nc8Td1Hs6"
KEY_LINES = (
    "MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQC7/JTUt9Us8cKj",
    "MzEfYyjiWA4R4/M2bS1GB4t7NXp98C3SC6dVMvDu",
)
KEY = "-----BEGIN PRIVATE " + "KEY-----\n" + "\n".join(KEY_LINES) + "\n-----END PRIVATE KEY-----\n"
SETTINGS = """\
DEBUG=true
DB_HOST=localhost
DB_PORT=5432
DB_NAME=inventory_development
DB_USER=warehouse
DB_PASSWORD=postgres
APP_NAME="Garden Planner"
TZ=Europe/Paris
MODEL=claude-3-5-sonnet-20241022
BASE_URL=http://localhost:8000/api/v1
REDIS_URL=redis://127.0.0.1:6379/0
MAIL_FROM=orders@garden.example
SETTINGS_MODULE=garden.settings.LocalDevelopmentSettings
KEY_FILE=/etc/garden/signing.pem
MAX_TOKENS=10000000
AUTH_PROVIDER=keycloak
BUCKET=garden-uploads-eu-west-3
CORSAllowedOrigins=https://app.garden.example
env_key=ACME_GARDEN_KEY
COST_PER_TOKEN=0.0000025
LOG_FORMAT=%(asctime)s:%(levelname)s
RELEASED=2024-11-05T10:30:00Z
"""


def scan(content):
    return SecretScanner(extract_secrets_from_file(content if isinstance(content, str) else decode_text(content)))


@pytest.mark.parametrize(
    "text",
    [
        f"API_KEY={WORDS}",
        f"export API_KEY='{WORDS}'",
        f'  API_KEY = "{WORDS}" # of the shop',
        f"API_KEY={WORDS} # of the shop",
        f"# OLD_TOKEN={WORDS}",
        f"API_KEY={WORDS}\nAPI_KEY=pear-meadow-candle",
        f"API_KEY=“{WORDS}”",
        f"API_KEY=‘{WORDS}’ # of the shop",
        f"API_KEY=`{WORDS}`",
        f'NOTE="never closed\nAPI_KEY={WORDS}\nNAME="shop"',
        f"API_KEY=${{SHOP_KEY:-{WORDS}}}",
        f"SHOP=pear\nAPI_KEY=${{SHOP-{WORDS}}}",
        "FRUIT=plum\nAPI_KEY=${FRUIT}-orchard-lantern",
        f"DATABASE_URL=postgres://shop:${{DB:-{WORDS}}}@db/shop",
        f'{{"args": ["serve", "--api-key", "{WORDS}"]}}',
        f'set "API_KEY={WORDS}"',
        f'$env:API_KEY = "{WORDS}"',
        f"password:\N{NO-BREAK SPACE}{WORDS}",
        f'setx API_KEY "{WORDS}"',
        f"export API_KEY=\\\n{WORDS}",
        f"set -gx API_KEY {WORDS}",
        f"setenv API_KEY '{WORDS}'",
        f'<add key="ClearTextPassword" value="{WORDS}" />',
        f"machine db password {WORDS} login shop",
        f"# of the shop\ndb:5432:*:shop:{WORDS}",
        f"HASH_SALT={WORDS}",
        f"DATABASE_URL=postgres://shop:{WORDS}@db:5432/shop",
        f"CACHE=redis://:{WORDS}@localhost",
        f"DB=Server=db;User Id=shop;Password={WORDS};",
        f'{{"db": {{"password": "{WORDS}"}}}}',
        f'{{\n\t"apiKeys": [\n\t\t"{WORDS}"\n\t]\n}}',
        f'{{"secretKeyBase":"{WORDS}"}}',
        f'// for this machine\n{{"token": "{WORDS}",}}',
        f"secrets:\n  db: {WORDS}",
        f"password: >-\n  {WORDS}\n",
        f"a: 1\n---\ntokens:\n- {WORDS}",
        f"[passwords]\ndb = '''{WORDS}'''",
        f"[client]\npassword = {WORDS} ; of the shop",
        f"//registry.example/:_authToken={WORDS}",
        f"machine db login shop password {WORDS}",
        f"<?php define('DB_PASSWORD', '{WORDS}');",
        f"<server><password>{WORDS}</password></server>",
        WORDS,
    ],
)
@pytest.mark.parametrize(("encoding", "line_end"), [("utf-8", "\n"), ("utf-8-sig", "\r\n"), ("utf-16", "\r\n")])
def test_value_that_its_name_or_place_calls_a_secret_is_masked(text, encoding, line_end):
    content = f"{text}\n".replace("\n", line_end).encode(encoding)

    assert scan(content).mask(f"got {WORDS}.") == "got ***."


@pytest.mark.parametrize(
    ("line", "value"),
    [
        (f"STRIPE={RANDOM}", RANDOM),
        (f"STRIPE=whsec_{RANDOM}", f"whsec_{RANDOM}"),
        (f"HOOK=https://chat.example/services/T01/{RANDOM}", RANDOM),
        (f"SIGNING=ab/{RANDOM}+x/9=", f"ab/{RANDOM}+x/9="),
        (f"SIGNING=/abc/{RANDOM}/x9=", f"/abc/{RANDOM}/x9="),
        ("SIGNING=deadbeefcafe00112233", "deadbeefcafe00112233"),
        ("TENANT=3f2b8c1e-7777-4888-9999-aaaabbbbcccc", "3f2b8c1e-7777-4888-9999-aaaabbbbcccc"),
        ("PASSWORD=plum orchard; lantern", "plum orchard; lantern"),
        ("PASSWORD=plum#orchard&lantern", "plum#orchard&lantern"),
        (r'PASSWORD="plum\"orchard # lantern"', 'plum"orchard # lantern'),
        (r'PASSWORD="plum\torchard\\lantern"', r"plum\torchard\\lantern"),
        ("PASSWORD='\"plum!orchard'", '"plum!orchard'),
        ('PASSWORD="p"lum!orchard', '"p"lum!orchard'),
        ("PASSWORD=plum$$orchard", "plum$orchard"),
        ("PASSWORD=plum$$orchard", "plum$$orchard"),
        ("PASSWORD=#plum-orchard", "#plum-orchard"),
        ('PASSWORD="plum orchard\nlantern"', "plum orchard\nlantern"),
        ("PASSWORD=!@%^&*()+=<>", "!@%^&*()+=<>"),
        ("PASSWORD=./plum!orchard^lantern(&", "./plum!orchard^lantern(&"),
        ("DJANGO=x7k2m9q4w1z8p!v3n6b(r0t%y8", "x7k2m9q4w1z8p!v3n6b(r0t%y8"),
        ("DJANGO=x7k2m9(4w1z8p!v3n6b(r0t%y8", "x7k2m9(4w1z8p!v3n6b(r0t%y8"),
        ("DB=Server=db;Password=plumtrees,orchard&lantern;", "plumtrees,orchard&lantern"),
        ("PASSWORD=brûlée-d’été", "brûlée-d’été"),
        ("DB=postgres://shop:plum%40orchard@db/shop", "plum@orchard"),
    ],
)
def test_random_value_under_any_name_and_password_with_odd_characters_are_masked_whole(line, value):
    assert scan(f"DEBUG=true\n{line}\n").mask(f"got {value}.") == "got ***."


@pytest.mark.parametrize("text", [KEY, f'SIGNING_KEY="{KEY}"', json.dumps({"private_key": KEY})])
def test_each_line_of_a_private_key_is_masked_but_not_its_header(text):
    assert [scan(text).mask(line) for line in KEY.splitlines()[:3]] == [KEY.splitlines()[0], "***", "***"]


def test_ordinary_settings_have_no_secret_in_any_format():
    pairs = [line.replace('"', "").split("=") for line in SETTINGS.splitlines()]
    as_yaml = "".join(f"{name}: {value}\n" for name, value in pairs)

    for text in (SETTINGS, json.dumps(dict(pairs), indent=2), as_yaml, f"[shop]\n{SETTINGS}"):
        assert scan(text).find(text) == set()


@pytest.mark.parametrize("content", ["", KEY.replace("PRIVATE KEY", "CERTIFICATE")])
def test_empty_file_and_certificate_have_no_secret(content):
    assert scan(content).find(KEY_LINES[0] + RANDOM) == set()


@pytest.mark.parametrize(
    ("text", "name"),
    [
        (f"DEBUG=true\nDB_PASSWORD={WORDS}", "DB_PASSWORD"),
        (f"DATABASE_URL=postgres://shop:{WORDS}@db/shop", "DATABASE_URL"),
        (json.dumps({"gateway": {"apiKey": WORDS}}, indent=2), "gateway.apiKey"),
        (json.dumps({"tokens": {WORDS: WORDS}}), "tokens.***"),
    ],
)
def test_secret_has_the_name_of_its_variable_which_never_quotes_it(text, name):
    assert scan(text).list_names([WORDS]) == [name]


def test_names_are_plain_words_and_tokens_are_not():
    names = ["bookshop", "BookShop", "book_shop-dev", "bookshop2024", "acme-s3-media", "pâtisserie", "BOOKSHOP"]
    tokens = [
        RANDOM,
        "q7Zp3Lw9",
        "qZpLwXkRtVmA",
        "xkqjzvbwpmrtlsdf",
        "ab12-cd34-ef56",
        "book!shop",
        "83920174",
        "sk-4fz9q",
    ]

    assert [*filter(is_plain_word, names + tokens)] == names


@pytest.mark.parametrize("gateway", ["own", "portkey", "acme-auth"])
def test_name_of_an_agents_gateway_makes_no_secret_of_its_other_settings(gateway):
    package, model = "@ai-sdk/openai-compatible", "qwen3-coder-480b"
    provider = {"npm": package, "options": {"apiKey": WORDS}, "models": {"coder": {"id": model}}}

    scanner = scan(json.dumps({"provider": {gateway: provider}}))

    assert scanner.mask(f"{package} {model} {WORDS}") == f"{package} {model} ***"
