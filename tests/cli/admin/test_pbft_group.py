"""Operator commands on a PBFT group that is not running: the files that they create, and the input that they reject."""

import json
import shutil
import socket
from contextlib import closing
from pathlib import Path

import pytest

from bot.app.adapters import open_ledger
from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Index, Instant, Term
from bot.cli.main import main
from bot.cli.orchestrate import folder
from bot.cli.orchestrate.pbft import filter_replica_environment
from bot.cluster.group.local import LocalGroup
from bot.cluster.untrusted.founding import enrol_ledger
from bot.config.folder import find_ledger_to_read, get_ledger_path, get_local_group_path, get_sessions_path
from bot.config.pbft import PbftFile
from bot.config.variables import VARIABLES
from bot.log.history import Change, LogSlot
from bot.log.port import TERM_STARTED
from bot.log.reader import LedgerReader
from tests.cli.admin.pbft_group_harness import read_pbft_member_file
from tests.cli.living import build_bot_environment
from tests.cluster.group.bots import find_free_address
from tests.end_to_end.admin.orchestrate_harness import get_refusal_line

pytestmark = pytest.mark.slow

Captured = pytest.CaptureFixture[str]
PBFT = "--consensus-algorithm pbft"
FOUR = "a=a.invalid:1 b=b.invalid:1 c=c.invalid:1 d=d.invalid:1"
GROUP = f"{PBFT} --executor x.invalid:1 {FOUR}"


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def ecos(words: str, data: str = ".ecos", **more: str) -> int:
    return main(words.split(), {"ECOS_DATA_DIR": data, **more})


def start(file: PbftFile, data: Path) -> None:
    """As far as the ledger is concerned."""
    data.mkdir(exist_ok=True)
    with closing(open_ledger(get_ledger_path(data))) as ledger:
        enrol_ledger(ledger, file, ledger.path)


def append(data: Path, *, commit: bool) -> None:
    data.mkdir(exist_ok=True)
    with closing(open_ledger(get_ledger_path(data))) as ledger:
        index, term = Index(ledger.get_tip().index + 1), Term(ledger.get_tip().term + 1)
        slot = LogSlot(index, term, TERM_STARTED, "a", b"", Instant(1))
        ledger.write(Change(slots=[slot], commit_to=index if commit else None))


@pytest.mark.parametrize(
    ("more", "sentence"),
    [
        ("", "Of 4 replicas, 1 may lie or fail."),
        ("e=e:1 f=f:1", "Of 6 replicas, 2 may fail, but only 1 may lie."),
        ("e=e:1 f=f:1 g=g:1", "Of 7 replicas, 2 may lie or fail."),
    ],
)
def test_pbft_group_init_writes_private_files_and_prints_next_steps(more: str, sentence: str, capsys: Captured) -> None:
    assert ecos(f"group init {GROUP} {more}") == 0
    said = capsys.readouterr().out
    for words in (sentence, "executor --group ecos-group/executor.yml", "--group d.yml", "trusted"):
        assert words in said
    assert "ledger.sqlite" not in said
    assert {file.stat().st_mode & 0o777 for file in Path("ecos-group").iterdir()} == {0o600}
    start(read_pbft_member_file("ecos-group/executor.yml"), Path(".ecos"))
    start(read_pbft_member_file("ecos-group/d.yml"), Path("d"))


@pytest.mark.parametrize(
    ("words", "sentence"),
    [
        (f"{PBFT} {FOUR}", "go together"),
        (f"--executor x:1 {FOUR}", "go together"),
        (f"{PBFT} --executor x:1 a=a:1 b=b:1 c=c:1", "not 3: give more"),
        (f"{GROUP} e=e:1 f=f:1 g=g:1 h=h:1", "not 8: give fewer"),
        (f"{GROUP} Executor=e:1", "is reserved"),
        (f"{GROUP} e=x.invalid:1", "cannot share x.invalid:1"),
        (f"{PBFT} --executor x {FOUR}", "write HOST:PORT"),
        (f"{GROUP} --etcd http://127.0.0.1:1", "leave out the options for etcd"),
        (f"--consensus-algorithm paxos {FOUR}", "raft or pbft"),
    ],
)
def test_pbft_group_init_with_invalid_arguments_creates_no_files(words: str, sentence: str, capsys: Captured) -> None:
    assert ecos(f"group init {words}") in (1, 2)
    assert sentence in capsys.readouterr().err
    assert not [*Path().iterdir()]


def test_log_migrates_by_backup_from_raft_to_pbft_to_new_group_and_back(capsys: Captured) -> None:
    assert ecos(f"group init {FOUR} --folder raft", "one") == 0
    append(Path("one"), commit=False)
    assert ecos("backup first", "one") == 0
    assert ecos(f"group init {GROUP} --from first", "two") == 0
    assert "a copy of ecos-group/ledger.sqlite" in capsys.readouterr().out
    file = read_pbft_member_file("ecos-group/b.yml")
    assert file.founded == 3
    with pytest.raises(Misconfigured, match="began with a log of 3 entries"):
        start(file, Path("b"))
    shutil.copy("ecos-group/ledger.sqlite", "b")
    start(file, Path("b"))
    assert ecos(f"group init {GROUP} --folder again", "two") == 2
    assert "group add" not in capsys.readouterr().err
    assert (ecos("backup second", "b"), ecos("backup third", "two")) == (0, 0)
    assert ecos(f"group init {GROUP} --from second --folder new", "three") == 0
    assert read_pbft_member_file("new/b.yml").founded_hash == file.founded_hash
    assert read_pbft_member_file("new/b.yml").group != file.group
    assert ecos(f"group init {FOUR} --from third --folder back", "four") == 0


def test_commands_unavailable_on_pbft_member_fail_with_explanation(capsys: Captured) -> None:
    ecos(f"group init {GROUP}")
    start(read_pbft_member_file("ecos-group/a.yml"), Path("a"))
    for data, words, sentence in (
        (".ecos", "group add e=e:1", "fixed members"),
        ("a", "group remove b", "fixed members"),
        ("a", "group transfer b", "choose their primary"),
        (".ecos", "group status", "`ecos executor --group executor.yml`"),
        ("a", "group status", "`ecos serve --group a.yml`"),
        ("a", "ready", "run this at the executor"),
        (".ecos", "ready", "no bot runs"),
    ):
        assert ecos(words, data) == 1
        assert sentence in capsys.readouterr().err


def test_doctor_on_pbft_replica_checks_member_files_and_flags_app_private_key(capsys: Captured) -> None:
    ecos(f"group init {GROUP}")
    ecos("doctor --all --group ecos-group/a.yml", "a")
    said = capsys.readouterr().out
    assert "ok     ECOS_PRIVATE_KEY: not set" in said
    assert ("the files fit" in said, "no bot runs" in said) == (True, False)
    Path("ecos-group/c.pem").replace("ecos-group/d.pem")
    ecos("doctor --group ecos-group/d.yml", "d")
    assert "wrong  group: ecos-group/d.pem is not that of d" in capsys.readouterr().out
    start(read_pbft_member_file("ecos-group/a.yml"), Path("a"))
    ecos("doctor", "a", ECOS_PRIVATE_KEY_PATH="app.pem")
    said = capsys.readouterr().out
    assert "wrong  ECOS_PRIVATE_KEY_PATH: only the executor" in said
    assert "crews, " not in said


@pytest.mark.parametrize(
    ("executor", "options", "expected"),
    [
        ("x", "", ""),
        ("x", "--parties 4", ""),
        ("x", "--parties 3", "distrust:parties"),
        ("a.invalid", "", "shared-machine:executor"),
    ],
)
def test_architecture_validation_reports_pbft_fault_tolerance_and_risks(
    executor: str, options: str, expected: str, capsys: Captured
) -> None:
    ecos(f"group init {PBFT} --executor {executor}:2 {FOUR}")
    capsys.readouterr()
    ecos(f"wazaa --validate-architecture --json {options}")
    found = json.loads(capsys.readouterr().out)["findings"]
    assert [finding["id"] for finding in found if finding["level"] in ("warn", "wrong")] == expected.split()
    assert any("1 of 4 replicas may fail, and 1 may lie" in finding["reason"] for finding in found)


def test_local_pbft_group_copies_ledger_to_all_members_and_sessions_only_to_executor() -> None:
    data, local = Path("data"), LocalGroup(get_local_group_path(Path("data")))
    append(data, commit=True)
    get_sessions_path(data).touch()
    assert folder.create_group(data, [*"abcd"], None, pbft=True) == 1
    assert [*data.rglob("sessions.db")] == [get_sessions_path(local.get_member_folder("executor"))]
    assert sorted(path.parent.name for path in data.rglob("ledger.sqlite")) == local.list_member_names()
    with LedgerReader(find_ledger_to_read(data)) as ledger:
        assert str(ledger.get_meta("group")).startswith("executor of ")
    for name in local.list_member_names():
        start(read_pbft_member_file(local.group_folder.get_config_path(name)), local.get_member_folder(name))


def test_pbft_replicas_get_only_the_environment_variables_they_need() -> None:
    names = (*(row.name for row in VARIABLES), "OPENAI_API_KEY", "GITHUB_TOKEN", "PATH")
    expected = "ECOS_APP_ID ECOS_WEBHOOK_SECRET ECOS_GITHUB_API_URL ECOS_DATA_DIR PATH"
    assert [*filter_replica_environment(dict.fromkeys(names, "x"))] == expected.split()


def test_orchestrate_rejects_invalid_pbft_options_with_short_message(tmp_path: Path, capsys: Captured) -> None:
    data, url = tmp_path / "data", f"http://{find_free_address()}"
    given = build_bot_environment(data, url)

    def said(words: str) -> str:
        return get_refusal_line(capsys, given, f"orchestrate {words}")

    assert "not 3" in said(f"{PBFT} --agents a,b,c")
    assert "is reserved" in said(f"{PBFT} --agents a,b,c,executor")
    assert "options for etcd" in said(f"{PBFT} --agents a,b,c,d --state-sync etcd")
    data.mkdir()
    folder.create_group(data, [*"abcd"], None, pbft=True)
    ecos("log verify", str(data))  # a reader leaves files beside the ledger
    capsys.readouterr()
    assert "are a, b, c, d, and a PBFT group has fixed members" in said("--agents a,b,c,e")
    assert "fixed members" in said("--add e")
    assert "options for etcd" in said(f"--etcd {url}")
    assert "has --consensus-algorithm pbft" in said("--consensus-algorithm raft")
    with socket.create_server(read_pbft_member_file(data / "local-group/files/c.yml").listen):
        assert "reach c, is taken: free it, or change it" in said("--agents d,c,b,a")
    shutil.rmtree(get_local_group_path(data))
    folder.create_group(data, ["executor"], None)
    assert "has --consensus-algorithm raft" in said(PBFT)
