"""Tests the ``ecos group`` commands: which files they create, and how they report invalid input."""

import asyncio
import json
from contextlib import closing
from pathlib import Path

import pytest

from bot.app.adapters import open_ledger
from bot.basics.errors import Misconfigured
from bot.cli.main import main
from bot.cluster.group.ownership import ensure_ledger_owner
from bot.config.group import read_group_file
from tests.cli.living import build_bot_environment, open_live_sandbox
from tests.cluster.group.bots import find_free_address, open_bot_group
from tests.end_to_end.process import ecos

pytestmark = pytest.mark.slow

Captured = pytest.CaptureFixture[str]
TWO = "a=127.0.0.1:7001 b=127.0.0.1:7002"


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def init(words: str) -> int:
    return main(["group", "init", *words.split()], {})


def test_group_init_creates_private_files_and_prints_next_steps(capsys: Captured) -> None:
    assert init("No=[::1]:7001 12=localhost:7002,WAZAA") == 0
    said = capsys.readouterr().out
    assert "begins empty" in said
    assert "2 members tolerate no failure" in said
    assert "ecos serve --group ecos-group/no.yml" in said
    assert [file.stat().st_mode & 0o777 for file in Path("ecos-group").iterdir()] == [0o600] * 6
    assert read_group_file(Path("ecos-group/no.yml")).listen == ("::1", 7001)


@pytest.mark.parametrize(
    ("words", "sentence"),
    [
        ("3", "write NAME=HOST:PORT"),
        ("a=host", "write HOST:PORT"),
        ("a=host:70000", "write HOST:PORT"),
        ("a=0.0.0.0:1", "others cannot connect"),
        ("../a=h:1", "is no name"),
        ("authority=h:1", "is no name"),
        ("a=h:1,b=h:2", "put spaces between members"),
        ("a=h:1 A=h:2", "cannot share a"),
        ("a=h:1 b=h:1", "cannot share h:1"),
        (" ".join(f"m{n}=h:{n}" for n in range(1, 9)), "7 members at most"),
        ("a=h:1 --etcd nowhere", "--etcd"),
    ],
)
def test_group_init_rejects_invalid_members_and_creates_no_files(words: str, sentence: str, capsys: Captured) -> None:
    assert init(words) in (1, 2)
    assert sentence in capsys.readouterr().err
    assert not [*Path().iterdir()]


@pytest.mark.parametrize(
    ("more", "sentence"),
    [
        ("", "is not empty"),
        ("--folder new", "belongs to a of group-"),
        ("--folder new --from .ecos/ledger.sqlite", "has a database"),
    ],
)
def test_second_group_init_fails_without_overwriting_files(more: str, sentence: str, capsys: Captured) -> None:
    init(TWO)
    before = Path("ecos-group/a.pem").read_bytes()
    assert init(f"{TWO} {more}") == 2
    assert sentence in capsys.readouterr().err
    assert Path("ecos-group/a.pem").read_bytes() == before


@pytest.mark.parametrize(
    ("file", "sentence"),
    [
        ("b.yml", "belongs to a of group-"),
        ("authority.yml", "certificate is missing"),
        ("a.pem", "group is missing"),
        ("c.yml", "cannot read"),
    ],
)
def test_serve_rejects_a_group_file_that_is_not_the_members_own(file: str, sentence: str, capsys: Captured) -> None:
    init(TWO)
    settings = build_bot_environment(Path(".ecos"), f"http://{find_free_address()}")
    assert main(["serve", "--group", f"ecos-group/{file}"], settings) == 2
    said = capsys.readouterr().err
    assert sentence in said
    assert "PRIVATE" not in said


def test_backup_fails_on_a_member_that_has_not_received_the_log(capsys: Captured) -> None:
    with closing(open_ledger(Path("ledger.sqlite"))) as ledger:
        ensure_ledger_owner(ledger, "group-1", "b", ledger.path)
    assert main(["backup", "copy"], {"ECOS_DATA_DIR": "."}) == 1
    assert "back up another member" in capsys.readouterr().err
    assert not Path("copy").exists()


def test_group_file_error_includes_the_line_number() -> None:
    init(TWO)
    file = Path("ecos-group/a.yml")
    file.write_text(file.read_text().replace(":7001", ""))
    with pytest.raises(Misconfigured, match=r"line 2: listen: .* write HOST:PORT"):
        read_group_file(file)


@pytest.mark.long
def test_status_and_doctor_report_a_stopped_member(tmp_path: Path) -> None:
    async def story() -> None:
        async with open_live_sandbox(tmp_path) as life, open_bot_group(life, tmp_path, "a", "b", "c") as group:
            at_b = group.environment("b")
            code, out, _ = await ecos(at_b, "group", "status", "--json")
            assert (code, json.loads(out)["spare"]) == (0, 1)
            await group.stop("c")
            code, out, _ = await ecos(at_b, "group", "status")
            assert code == 1
            assert "2 of 3 members are up; none of them may fail" in out
            assert "2 of 3 members" in (await ecos(at_b, "status"))[1]
            assert "group, c" in (await ecos(at_b, "doctor"))[1]
            assert "the members are a, b, c" in (await ecos(at_b, "group", "remove", "x"))[2]
            assert "--folder" in (await ecos(at_b, "group", "add", f"d={find_free_address()}"))[2]

    asyncio.run(story())


@pytest.mark.long
def test_group_uses_the_majority_policy_and_status_flags_differing_members(tmp_path: Path) -> None:
    old, new = tmp_path / "old.yml", tmp_path / "new.yml"
    old.write_text("owners: [gerivdb]\n")
    new.write_text("owners: [gerivdb, other]\n")

    async def story() -> None:
        async with open_live_sandbox(tmp_path) as life, open_bot_group(life, tmp_path, "a", "b", "c") as group:
            for name, file, owners in (("a", old, 1), ("b", new, 1), ("c", new, 2), ("a", old, 2), ("b", old, 1)):
                await group.stop(name)
                run = await group.start(name, ECOS_ECOSYSTEM=str(file))
                await group.wait_until_healthy()
                await group.until(lambda run=run, n=owners: len(run.bot.state.policy.owners) == n)  # type: ignore[misc]
                await group.settled()
                assert len(run.bot.state.policy.owners) == owners
            assert "not in force" in group.group("a").build_status().members[2].note
            await group.stop("c")
            await group.start("c", ECOS_WEBHOOK_SECRET="another")
            await group.until(lambda: group.group("a").build_status().members[2].role == "follower")
            assert "ECOS_WEBHOOK_SECRET differs" in group.group("a").build_status().members[2].note
            assert not group.group("a").build_status().healthy

    asyncio.run(story())
