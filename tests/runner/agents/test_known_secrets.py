"""Which secrets the runner knows from an agent's own settings, and that no part of a known key is posted."""

import base64
import json
import random
import string
from copy import replace

import pytest

from bot.api.masking import mask_incoming, mask_outgoing
from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.service.reports import Report, ReportStore
from bot.runner.agents.call_secrets import build_secret_variables
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.known_secrets import list_plain_words
from bot.runner.agents.local_sources import read_local_files
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.attempt.fingerprint_pages import FingerprintPages
from bot.runner_api.agent_tools import Ask
from bot.text.fingerprints import MAX_SECRET_CHARS
from tests.runner.agents.jobs import add_environment_variables, build_agent_job

KEY = "plum-orchard-lantern"
"""Only its name or its place tells that this is a secret."""
RANDOM = "q7Lm2Vx9Rb4Nc8Td1Hs6"
KILO = json.dumps({"provider": {"gateway": {"options": {"apiKey": KEY}}}})
ITEM = IssueId(1, 1)


def write_at_home(folder, files):
    for name, content in files.items():
        path = folder / "home" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content.encode() if isinstance(content, str) else content)


def give_env(job, content):
    source = job.workspace.with_name("shop.env")
    source.write_text(content, "utf-8")
    steps = RepositorySteps(local_files={".env": str(source)})
    return replace(job, profile=replace(job.profile, repositories={job.repository: steps}))


def prepare_posting(job):
    """Return what becomes of a question that the agent of ``job`` asks with the ``ecos`` command."""
    files = read_local_files(job.profile, job.repository, job.environment)
    assert not any(file.content.problem for file in files.given)
    job = replace(job, variables=build_secret_variables(job, files))
    variables = job.build_environment(agent=True)
    pages = FingerprintPages(job.secrets)
    reports = ReportStore()
    for offset, page in ((0, pages.first_page), *pages.iter_due_pages(0), (0, pages.first_page)):
        reports.put(Report(ITEM, 1, 0, None, "", page, fingerprint_offset=offset))
    fingerprints = reports.get_fingerprints(ITEM)
    return lambda text: mask_incoming(mask_outgoing(Ask("a/b#1", text), variables), fingerprints).question


@pytest.mark.parametrize(
    ("agent", "files"),
    [
        ("kilo", {".config/kilo/kilo.json": KILO}),
        ("kilo", {".config/kilo/kilo.jsonc": f"// mine\n{KILO}".encode("utf-16")}),
        ("kilo", {".config/kilo/kilo.json": '{"apiKey": "{file:~/keys/gateway}"}', "keys/gateway": f"{KEY}\n"}),
        ("kilo", {".local/share/kilo/auth.json": json.dumps({"gateway": {"type": "api", "key": KEY}})}),
        ("kilo", {"moved/kilo/kilo.json": KILO}),
        ("claude", {".claude/settings.json": json.dumps({"env": {"ANTHROPIC_AUTH_TOKEN": KEY}})}),
        ("claude", {".claude/.credentials.json": json.dumps({"accessToken": KEY})}),
        ("claude", {".claude/hooks/notify.env": f"CHAT_TOKEN={KEY}"}),
        ("codex", {".codex/config.toml": f'[model_providers.gateway]\nexperimental_bearer_token = "{KEY}"'}),
        ("gemini", {".gemini/.env": f"GEMINI_API_KEY={KEY}"}),
        ("aider", {".aider.conf.yml": f"openai-api-key: {KEY}"}),
    ],
)
def test_key_in_the_settings_of_an_agent_is_masked(tmp_path, agent, files):
    write_at_home(tmp_path, files)
    job = build_agent_job(tmp_path, extends=agent)
    if "moved/kilo/kilo.json" in files:
        job = add_environment_variables(job, XDG_CONFIG_HOME=str(tmp_path / "home/moved"))

    assert job.secrets.mask(f"got {KEY}.") == "got ***."


def test_key_in_the_settings_of_a_reviewer_is_known_by_its_name(tmp_path):
    write_at_home(tmp_path, {".config/kilo/kilo.json": KILO})
    job = build_agent_job(tmp_path, command=["agent"], reviewer="kilo")

    assert job.secrets.list_names([KEY]) == ["provider.gateway.options.apiKey in kilo.json"]


def test_instructions_plugins_and_lock_files_of_an_agent_have_no_secrets(tmp_path):
    files = {"AGENTS.md": f"Auth: {KEY}", "plugin/a.ts": "apiKey: options.apiKey", "package-lock.json": f'["{RANDOM}"]'}
    write_at_home(tmp_path, {f".config/kilo/{name}": text for name, text in files.items()})

    assert build_agent_job(tmp_path, extends="kilo").secrets.find(" ".join(files.values())) == set()


def test_agent_whose_settings_cannot_be_read_whole_does_not_start_but_tests_do(tmp_path):
    write_at_home(tmp_path, {".config/kilo/kilo.jsonc": f"// clé\n{KILO}".encode("cp1252")})
    job = build_agent_job(tmp_path, extends="kilo")

    with pytest.raises(CannotStart, match=r"kilo\.jsonc cannot be read .* save the file as UTF-8") as refusal:
        job.build_environment(agent=True)

    assert KEY not in str(refusal.value)
    assert job.build_environment(agent=False)


def test_agents_command_masks_short_secrets_of_files_and_settings_but_no_ordinary_word(tmp_path):
    write_at_home(tmp_path, {".config/kilo/kilo.json": '{"apiKey": "peartree7y"}'})
    job = give_env(build_agent_job(tmp_path, extends="kilo"), f"DB_PASSWORD=plumtree9x\nAUTH=localhost\nAPI_KEY={KEY}")

    assert prepare_posting(job)("plumtree9x and peartree7y on localhost") == "*** and *** on localhost"
    files = read_local_files(job.profile, job.repository, job.environment)
    assert KEY not in build_secret_variables(job, files).values()


def test_plain_word_of_the_base_is_no_secret_unless_a_variable_has_it_too(tmp_path):
    job = give_env(build_agent_job(tmp_path, command=["a"], variables=["DB_PASS"]), f"PW=bookshop\nKEY={RANDOM}")
    words = list_plain_words(job.profile, job.environment)
    text = f"bookshop {RANDOM}"

    assert words == {"bookshop"}
    assert prepare_posting(job)(text) == "*** ***"
    job = replace(job, public_words=words)
    assert prepare_posting(job)(text) == job.secrets.mask(text) == "bookshop ***"
    assert add_environment_variables(job, DB_PASS="bookshop").secrets.mask(text) == "*** ***"


def test_section_of_a_long_key_is_masked_although_it_looks_like_a_path(tmp_path):
    key = f"{RANDOM * 10}/abc/{(RANDOM + '/x9/') * 100}"[: len(RANDOM) * 10 + MAX_SECRET_CHARS]
    job = give_env(build_agent_job(tmp_path, command=["agent"]), f"STORE_KEY={key}")

    assert prepare_posting(job)(key) == "***"


def draw_key(chance):
    """Draw a key of words and signs, some of whose words would be secrets on their own."""
    letters = chance.choice((string.ascii_lowercase + string.digits, string.ascii_letters + string.digits))
    signs = chance.choice((string.punctuation, "!@#$%^&*(-_=+)", "+/", "§é€ "))
    words = ["".join(chance.choices(letters, k=chance.randint(4, 20))) for _ in range(chance.randint(2, 6))]
    return "".join(word + "".join(chance.choices(signs, k=chance.randint(1, 3))) for word in words) + words[0][:2]


def write_line(chance, name, key):
    """Write ``key`` into a line of ``.env`` in one of the ways that keep it as it is."""
    escaped = key.replace("\\", "\\\\").replace('"', '\\"')
    spellings = [f'"{escaped}"', *([] if "'" in key else [f"'{key}'"]), *([] if " " in key else [key])]
    return f"{chance.choice(('', 'export '))}{name}={chance.choice(spellings)}{chance.choice(('', ' # for tests'))}"


@pytest.mark.parametrize(
    ("seeds", "most_values"),
    [
        (range(3), 10),
        pytest.param(range(5, 9), 1_000, marks=pytest.mark.slow),
        pytest.param(range(14, 20), 5_000, marks=pytest.mark.long),
    ],
)
def test_no_part_of_a_key_is_posted_whatever_its_signs_and_however_many_values_its_file_has(
    tmp_path, seeds, most_values
):
    for seed in seeds:
        chance = random.Random(seed)
        keys = [draw_key(chance) for _ in range(chance.randint(1, most_values))]
        key_store = base64.b64encode(chance.randbytes(chance.randint(1, 20 * most_values) + 12)).decode()
        lines = [write_line(chance, f"KEY_{number}", key) for number, key in enumerate(keys)]
        lines.insert(chance.randint(0, len(lines)), f"STORE_B64={key_store}")
        (tmp_path / str(seed)).mkdir()
        job = give_env(build_agent_job(tmp_path / str(seed), command=["agent"]), "\n".join(lines))
        text = " | ".join((*keys, key_store))

        assert {*prepare_posting(job)(text).split(" | ")} == {"***"}, seed
        assert {*job.secrets.mask(text).split(" | ")} == {"***"}, seed
