"""The architecture validation of ``ecos wazaa`` with configuration files only and no bot, as in CI."""

import json
import re
from pathlib import Path

import pytest

from bot.basics.vocabulary import ReplicaId
from bot.cli.admin.group_init import parse_seat
from bot.cli.checkup.design.model import SOURCE_BY_RULE
from bot.cli.checkup.design.work import APPEND_RETRY_SECONDS
from bot.cli.main import main
from bot.cluster.group.founding import GroupFolder
from bot.cluster.group.member import CATCH_UP_TIMEOUT_SECONDS
from bot.config.group import EtcdAddress

ROOT = Path(__file__).parents[3]
LINE = ["wazaa", "--theory-mode", "--validate-architecture"]
MODEL = "ECOS_LLM=openai/gpt-4o ECOS_LLM_KEY_FILE=missing"
Capture = pytest.CaptureFixture[str]


@pytest.fixture(autouse=True)
def empty_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def write_group(words: str) -> None:
    """The hosts of the members; behind a slash, those of etcd. Nothing connects to them."""
    hosts, _, nodes = words.partition("/")
    seats = [parse_seat(f"m{n}={host}:{7000 + n}") for n, host in enumerate(hosts.split())]
    etcd = EtcdAddress(tuple(f"https://{node}.invalid" for node in nodes.split()), "")
    (folder := Path("ecos-group")).mkdir()
    GroupFolder(folder).write_group_files(seats, ReplicaId("replica-1"), 2, etcd if nodes else None)
    for key in folder.glob("*.pem"):
        key.unlink()


@pytest.mark.parametrize(
    ("hosts", "policy", "given", "expected"),
    [
        ("", "", "", ""),
        ("a b c", "", "", ""),
        ("a b c d", "", "", "even-members:4"),
        ("a b / x y z", "checks: gate", "", ""),
        ("a b / x", "", "", "one-endpoint"),
        ("a a b", "", "", "shared-machine:a"),
        ("localhost 127.0.0.2 [::1]", "owners: [x, y]", "", "shared-machine:localhost"),
        ("", "checks: gate", "", "gate-without-spare"),
        ("a b", "checks: {x/r: gate}", "", "even-members:2 gate-without-spare"),
        ("a b c", "checks: gate", "", ""),
        ("a b c", "", "--parties=2", "distrust:parties"),
        ("a b c", "owners: [x, y]", "", "distrust:owners"),
        ("a b c", "owners: [x, y]", "--parties=1", ""),
        ("a b c", "owners: [x, y, z]\ntrust: [[x/r, y/r], [z/r, Y/s]]", "", ""),
        ("", "owners: [x, y]", "ECOS_REQUEST_DEADLINE=4 ECOS_CREW_DEADLINE=9", ""),
        ("a b c", "", "ECOS_REQUEST_DEADLINE=4", "request-deadline"),
        ("", "", f"{MODEL} ECOS_CREW_DEADLINE=122", ""),
        ("", "", f"{MODEL} ECOS_CREW_DEADLINE=121", "model-retries:ECOS_CREW_DEADLINE"),
        ("", "", f"{MODEL} ECOS_LLM_RUN_BUDGET=calls=2+tokens=9+seconds=300", "model-retries:ECOS_LLM_RUN_BUDGET"),
        ("", "", f"{MODEL} ECOS_LLM_DAY_BUDGET=calls=3+tokens=9+seconds=120", "model-retries:ECOS_LLM_DAY_BUDGET"),
        ("", "agents: {a: {as: anna}, b: {as: Anna}}", "", "one-person:anna"),
        ("", "agents: {a: {as: anna}, b: {as: rita}}", "", ""),
        ("", "agents: {a: {repositories: [x/r]}, b: {repositories: [x/r]}}", "", ""),
        ("", "", "ECOS_LOCAL_QUEUES=none", ""),
    ],
)
def test_architecture_validation_reports_expected_findings_for_each_configuration(
    hosts: str, policy: str, given: str, expected: str, capfd: Capture
) -> None:
    if hosts:
        write_group(hosts)
    Path("ecosystem.yml").write_text(policy)
    variables = {name: value.replace("+", " ") for name, value in re.findall(r"(ECOS_\w+)=(\S+)", given)}
    options = ["--json", *re.findall(r"--\S+", given)]
    code = main([*LINE, *options], {"ECOS_ECOSYSTEM": "ecosystem.yml", **variables})
    rows = json.loads(capfd.readouterr().out)["findings"]
    assert [row["id"] for row in rows if row["level"] in ("warn", "wrong")] == expected.split()
    assert code == (expected == "distrust:parties")
    assert all(row["source"] and row["mend"] for row in rows if row["level"] != "ok")
    assert {row["id"] for row in rows if row["level"] == "ok"} <= {"tolerance", "trust", "deadlines"}
    assert not Path(".ecos").exists()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "code", "said"),
    [
        ("", 0, "2 of 5 members may fail"),
        ("", 0, "Only 1 of the 4 machines"),
        ("--strict", 1, '--accept "shared-machine:a"'),
        ("--strict --accept shared-machine:a", 1, "There is no database in .ecos"),
        ("--strict --accept shared-machine --accept unchecked", 0, "accepted   shared-machine:a"),
        ("--strict --accept shared-machine:b --accept unchecked", 1, ":b matches no finding"),
        ("--accept shard", 2, "names no rule"),
        ("--group .", 2, "no file of a member"),
    ],
)
def test_architecture_validation_exit_code_follows_strict_and_accept_options(
    options: str, code: int, said: str, capfd: Capture
) -> None:
    write_group("a a b c d")
    assert main([*LINE, *options.split()], {}) == code
    assert said in "".join(capfd.readouterr())


@pytest.mark.parametrize("options", [(), ("--accept", "unchecked")])
def test_architecture_validation_fails_when_nothing_was_checked(options: tuple[str, ...], capfd: Capture) -> None:
    assert main([*LINE, *options], {"ECOS_PORT": "8001"}) == 1
    out = capfd.readouterr().out
    assert "Nothing was checked" in out
    assert not re.search("(?m)^(ok|Passed|Checked)", out)
    assert main([*LINE, *options], {"ECOS_CREW_DEADLINE": "200"}) == 0
    assert re.search(r"Passed: .*\nChecked: 1 replica\.\n\nThe theory", capfd.readouterr().out)


def test_every_architecture_validation_rule_is_documented() -> None:
    assert APPEND_RETRY_SECONDS == CATCH_UP_TIMEOUT_SECONDS
    for rule in SOURCE_BY_RULE:
        assert f"`{rule}`" in (ROOT / "docs/reference/configuration.md").read_text()
