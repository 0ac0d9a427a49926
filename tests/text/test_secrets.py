"""Which values and forms count as secrets. All are made up, and keys are assembled so that no scanner finds one."""

import json

import pytest

from bot.cli.output.redaction import SecretRedactor
from bot.config.variables import is_credential
from bot.crews.settings import SECRET_PLACEHOLDER
from bot.text.credential_files import is_likely_credential_path, redact_file_for_model
from bot.text.fingerprints import find_secrets_by_fingerprint
from bot.text.secrets import SecretScanner, extract_secrets_from_variables

VALUE = "madeup4471902356q"
NOISE = "q7Zr4Lw9" * 8
BEGIN, END = (f"-----{word} RSA PRIVATE KEY-----" for word in ("BEGIN", "END"))
PEM = f"{BEGIN}\n{NOISE}\n{NOISE[::-1]}\nAb==\n{END}"


@pytest.mark.parametrize(
    ("name", "value", "secret"),
    [
        *((name, VALUE, VALUE) for name in ("A_KEY_2", "DB_PASS", "PGPASSWORD", "gateway_auth")),
        ("DB_PASS", "84736251", "84736251"),
        ("DB_PASS", 'été"4471é', json.dumps('été"4471é')[1:-1]),
        ("DB_PASS", "made/up+4471", "made%2Fup%2B4471"),
        ("A_SECRET", f"/{NOISE}", f"/{NOISE}"),
        ("A_TOKEN", f'"{VALUE}"\r\n', VALUE),
        ("A_KEYS", f"{NOISE},{VALUE}", VALUE),
        ("A_AUTH", f"Bearer {VALUE}", VALUE),
        ("A_AUTH", f"nora:{VALUE}", VALUE),
        ("DATABASE_URL", "postgres://nora:made%40up4471@db/app", "made@up4471"),
        ("BASE_URL", f"https://{NOISE}@example.org", NOISE),
        ("BASE_URL", f"https://example.org/v1?api_key={VALUE}&a=1", VALUE),
        ("CONFIG", json.dumps({"options": {"apiKey": VALUE}}), VALUE),
        ("HEADERS", f"Authorization: Bearer {VALUE}", VALUE),
        ("SIGNING_KEY", PEM.replace("Z", "+"), NOISE.replace("Z", "+")),
        ("SIGNING_KEY", PEM.replace("\n", "\\n"), NOISE),
    ],
    ids=lambda text: text[:12],
)
def test_a_secret_in_a_variable_is_found_and_masked(name: str, value: str, secret: str) -> None:
    secrets = SecretScanner(extract_secrets_from_variables({name: value}))
    assert secrets.find_known_secret_values(f"a {secret} b") == {secret}
    assert secrets.mask(f"a {secret} b") == "a *** b"


@pytest.mark.parametrize(
    "setting",
    [
        *(f"A_KEY={value}" for value in ("", "q7Zr4Lw", "true", "password", "localhost", "ollama")),
        *(f"A_KEY={value}" for value in ("not-needed", "sk-no-key-required", "Password123")),
        *(f"A_KEY={value}" for value in ("12345678", "/Users/nora/id", r"C:\Users\nora\id")),
        "A_AUTH=https://example.org/login",
        "GIT_AUTHOR_NAME=Nora Lambert",
        "GIT_AUTHOR_DATE=2020-02-03",
        "MAX_TOKENS=16777216",
        "AUTH_MODE=kerberos",
        "PROXY_BYPASS=example.org",
        "DATABASE_URL=postgres://postgres:postgres@localhost/app",
        'CONFIG={"apiKey": "{env:HOUSE_KEY}"}',
        "AWS_ACCESS_KEY_ID=AKIA" + "IOSFODNN7EXAMPLE",
    ],
)
def test_ordinary_environment_variable_is_not_treated_as_secret(setting: str) -> None:
    name, _, value = setting.partition("=")
    assert SecretScanner(extract_secrets_from_variables({name: value})).find(setting) == set()


@pytest.mark.parametrize(
    "key",
    [
        *(start + NOISE for start in ("ghp_", "github_pat_", "sk-", "sk-ant-api03-", "hf_")),
        "ecos_" + "5f1c" * 12,
        "AKIA" + NOISE[:16].upper(),
        *(PEM.replace("\n", end) for end in ("\n", "\r\n", "\\n", '\\n"\n    "')),
    ],
    ids=lambda key: key[:6],
)
def test_unregistered_key_in_well_known_format_is_detected_and_masked(key: str) -> None:
    assert SecretScanner().find(f'a="{key}"') == {key}
    assert SecretScanner().find_known_secret_values(key) == set()
    assert SecretScanner().mask(f"a\\n{key} b") == "a\\n*** b"


def test_key_prefixes_and_placeholders_in_source_code_are_not_flagged_as_secrets() -> None:
    code = f"startswith('{BEGIN}') {END} task-{NOISE} sk-fading-circle ghp_{'x' * 36}"
    assert SecretScanner([PEM.replace("q", "p")]).find(code) == set()


def test_overlapping_secrets_are_masked_completely() -> None:
    assert SecretScanner(["madeup4471", "4471902356q"]).mask(f"{VALUE}, {VALUE}") == "***, ***"
    assert SecretScanner([VALUE, VALUE[2:12]]).mask(VALUE) == "***"


def test_only_secrets_too_long_to_guess_are_fingerprinted_and_recognized() -> None:
    fingerprints = SecretScanner([VALUE, VALUE[:15]]).compute_fingerprints()
    assert len(fingerprints) == 1
    assert VALUE[-8:] not in str(fingerprints)
    assert [*find_secrets_by_fingerprint(f"{VALUE} x{VALUE[1:]} ={VALUE}", fingerprints)] == [VALUE, VALUE]


@pytest.mark.parametrize(
    "line",
    [
        'API_KEY: str = "{}"',
        'api_key: str | None = Field(default="{}")',
        'token := "{}"',
        "'password' => '{}',",
        'os.getenv("API_KEY", "{}")',
        "define('DB_PASSWORD', '{}');",
        'settings["token"] = "{}"',
        'process.env.API_KEY || "{}"',
        "<password>{}</password>",
        "ENV API_KEY {}",
        '"Authorization": "Bearer {}"',
    ],
)
def test_secret_values_are_masked_in_common_source_code_syntaxes(line):
    assert redact_file_for_model(line.format("a8f3k2j9d0s7h6")) == line.format("***")


def test_credential_files_are_withheld_but_similarly_named_source_files_are_not():
    withheld = (".env", "token.json", "api_keys.txt", "auth.json", ".dev.vars", "secrets/db.conf")
    shown = (".env.example", "src/token.py", "design/tokens.json", "locales/fr/auth.json", "secrets/store.py")
    assert tuple(filter(is_likely_credential_path, (*withheld, *shown))) == withheld


@pytest.mark.parametrize("text", [BEGIN, f"key = 'npm_{NOISE}'"])
def test_file_with_a_key_is_withheld_from_a_model(text):
    assert redact_file_for_model(text) is None


JWT = f"eyJhbGciOiJFUzI1NiIsInR5cCI6IkpXVCJ9.eyJ{NOISE}_{NOISE}.a-b_{NOISE}-"


@pytest.mark.parametrize("token", [f"ghs_4471_{JWT}", f"ghs_{JWT}", f"ghu_1_{JWT}", f"ghs_1_a-{NOISE}", f"gho_{NOISE}"])
def test_each_form_of_githubs_tokens_is_found_masked_and_kept_from_agents(token):
    assert SecretScanner().find(f"It is {token}.") == {token}
    assert SecretScanner().mask(f"https://x-access-token:{token}@a") == "https://x-access-token:***@a"
    assert SecretRedactor(())(f"It is {token}.") == f"It is {SECRET_PLACEHOLDER}."
    assert redact_file_for_model(token) is None
    assert is_credential("LOGIN", f"me:{token}")
    assert is_credential("LOGIN", token[:40])


@pytest.mark.parametrize(
    "text",
    ["ghs_02_Flammable_liquids_and_solids_pictogram.svg", "ghs_APPID_JWT", "ghs_1_a." * 20_000, "ghs_" + "1" * 19],
    ids=lambda text: text[:12],
)
def test_name_that_begins_like_a_token_is_no_secret(text):
    assert SecretScanner().find(text) == set()
    assert not is_credential("PICTURE", text)
