"""``ecos receive``: a dry run shows what the bot would do, and does none of it."""

import json
from pathlib import Path

import pytest

from tests.cli.conftest import Ecos
from tests.cli.living import LiveSandbox
from tests.config.variants import EQUIVALENT_ENCODINGS, REJECTED_ENCODINGS, TextEncoder

GUID = "72d3162e-cc78-11e3-81ab-4c9367dc0958"


@pytest.fixture
def payload(life: LiveSandbox) -> str:
    """A comment that the bot has not heard of: ``/ecos link FLUENCE#21 as part-of`` by anna."""
    return str(life.box.journal_path and life.box.journal_path.parent / "next.json")


def files(folder: Path) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in folder.iterdir() if "-" not in path.name}


def test_offline_dry_run_lists_skipped_github_requests_and_writes_nothing(
    ecos: Ecos, payload: str, folder: Path
) -> None:
    before = files(folder)

    told = ecos("receive", "--event", "issue_comment", "--payload", payload, "--dry-run", "--offline")

    assert told.code == 0, told.err
    assert "not asked: GET /repos/gerivdb/WAZAA/collaborators/anna/permission" in told.out
    assert "    | `link` needs triage access" in told.out
    assert "react with confused" in told.out
    assert "Nothing was written" in told.out
    assert "GitHub said" not in told.out
    assert files(folder) == before


def test_dry_run_works_without_ledger_and_does_not_create_it(ecos: Ecos, payload: str, tmp_path: Path) -> None:
    words = ("receive", "--event", "issue_comment", "--payload", payload, "--dry-run")

    told = ecos(*words, ECOS_DATA_DIR=str(tmp_path / "none"))

    assert told.code == 0, told.err
    assert "gerivdb/WAZAA is public, ecos is installed there" in told.out
    assert not (tmp_path / "none").exists()


def test_dry_run_json_prints_decision_in_log_format(ecos: Ecos, payload: str) -> None:
    words = ("--event", "issue_comment", "--payload", payload, "--delivery", GUID, "--dry-run")

    told = json.loads(ecos("receive", *words, "--json", ECOS_ECOSYSTEM="").out)

    assert told["decided"]["cause"] == f"0:{GUID}"
    assert [action["kind"] for action in told["decided"]["actions"]] == ["react", "reply", "react"]
    assert len(told["says"]) == 1
    assert told["not_asked"]
    assert told["notes"] == []


def test_dry_run_reports_204_for_owner_outside_the_policy(ecos: Ecos, payload: str, tmp_path: Path) -> None:
    policy = tmp_path / "ecosystem.yml"
    policy.write_text("owners: [somebody]\n")
    words = ("receive", "--event", "issue_comment", "--payload", payload, "--dry-run")

    assert "ecos would answer 204" in ecos(*words, ECOS_ECOSYSTEM=str(policy)).out


def test_dry_run_reports_204_for_unhandled_event_type(ecos: Ecos, payload: str) -> None:
    told = ecos("receive", "--event", "star", "--payload", payload, "--dry-run")

    assert told.code == 0
    assert "204" in told.out


def test_dry_run_with_invalid_json_payload_exits_1(ecos: Ecos, tmp_path: Path) -> None:
    broken = tmp_path / "broken.json"
    broken.write_bytes(b'{"action": "created"')
    words = ("receive", "--event", "issue_comment", "--payload", str(broken), "--dry-run")

    told = ecos(*words)

    assert told.code == 1
    assert "ecos would answer 400: the body is not JSON in UTF-8 (line 1: Expecting ','" in told.err


@pytest.mark.slow
@pytest.mark.parametrize("save", EQUIVALENT_ENCODINGS.values(), ids=EQUIVALENT_ENCODINGS)
def test_dry_run_output_is_independent_of_payload_encoding_and_line_endings(
    ecos: Ecos, payload: str, tmp_path: Path, save: TextEncoder
) -> None:
    words = ("receive", "--event", "Issue_Comment", "--dry-run", "--delivery", GUID, "--payload")
    saved = tmp_path / "saved.json"
    saved.write_bytes(save(json.dumps(json.loads(Path(payload).read_bytes()), indent=2)))

    told = ecos(*words, str(saved))

    assert told.code == 0, told.err
    assert "received: anna wrote comment" in told.out
    assert told.out == ecos(*words, payload).out


@pytest.mark.parametrize(("save", "cause"), REJECTED_ENCODINGS.values(), ids=REJECTED_ENCODINGS)
def test_dry_run_rejects_payload_with_invalid_encoding(
    ecos: Ecos, tmp_path: Path, save: TextEncoder, cause: str
) -> None:
    saved = tmp_path / "saved.json"
    saved.write_bytes(save('{"action": "créé"}'))

    told = ecos("receive", "--event", "issue_comment", "--dry-run", "--payload", str(saved))

    assert told.code == 1
    assert cause in told.err


@pytest.mark.parametrize(
    ("words", "sentence"),
    [
        (("--payload", "/nowhere/x.json", "--dry-run"), "--payload"),
        (("--payload", "/nowhere/x.json", "--offline"), "--payload"),
        (("--payload", "PAYLOAD", "--offline"), "--offline goes with --dry-run"),
        (("--payload", "PAYLOAD"), "ECOS_WEBHOOK_SECRET is not set"),
    ],
)
def test_receive_exits_2_naming_the_invalid_option_or_missing_secret(
    ecos: Ecos, payload: str, words: tuple[str, ...], sentence: str
) -> None:
    given = [payload if word == "PAYLOAD" else word for word in words]

    told = ecos("receive", "--event", "issue_comment", *given)

    assert told.code == 2
    assert sentence in told.err


def test_receive_without_dry_run_fails_when_no_bot_is_running(ecos: Ecos, payload: str) -> None:
    words = ("receive", "--event", "issue_comment", "--payload", payload)

    told = ecos(*words, ECOS_WEBHOOK_SECRET="a secret")

    assert told.code == 1
    assert "Start it: `ecos serve`" in told.err


@pytest.mark.parametrize(("name", "wrong"), [("ECOS_GITHUB_API_URL", "http://[x"), ("ECOS_APP_ID", "9" * 5_000)])
def test_dry_run_rejects_invalid_settings(ecos: Ecos, payload: str, name: str, wrong: str) -> None:
    words = ("receive", "--event", "issue_comment", "--payload", payload, "--dry-run", "--offline")

    told = ecos(*words, **{name: wrong})

    assert told.code == 2
    assert told.err.startswith(f"{name} is ")
