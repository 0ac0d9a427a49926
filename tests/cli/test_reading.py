"""The read-only commands, run on the data folder of a bot that has stopped."""

import json
from datetime import UTC, datetime
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest

from bot.basics.vocabulary import OPERATOR, AttemptId, DeliveryId, InstallationId, Permission, UserId
from bot.cli.client.ledger import LedgerView
from bot.cli.plans.status_overview import _render_overview
from bot.log.memory import MemoryHistory
from bot.log.reader import LedgerReader
from bot.record import codec
from bot.record.action import make_action_id
from bot.record.fact import InstallationObserved
from bot.record.link import Provenance
from bot.record.log_text import format_provenance
from bot.record.payload import Decided, DeliveryMissed
from bot.state.fold.evolve import FOLD_VERSION
from bot.state.views import build_overview
from tests.cli.conftest import Ecos
from tests.cli.harness import corrupt_ledger_with_sql
from tests.state.logs import START, LogBuilder

SVG = "{http://www.w3.org/2000/svg}"


@pytest.fixture
def linking(folder: Path) -> Decided:
    """The decision that found the link."""
    with LedgerReader(folder / "ledger.sqlite") as history:
        for committed in history.read():
            payload = codec.decode(committed.entry)
            if isinstance(payload, Decided) and b"depends-on" in committed.entry.payload:
                return payload
    raise AssertionError("nobody found the link")


@pytest.fixture
def helping(folder: Path) -> Decided:
    """The decision that answered the call for help."""
    with LedgerReader(folder / "ledger.sqlite") as history:
        for committed in history.read():
            payload = codec.decode(committed.entry)
            if isinstance(payload, Decided) and b"help-shown" in committed.entry.payload:
                return payload
    raise AssertionError("nobody was helped")


def test_status_counts_items_links_and_imported_repositories(ecos: Ecos) -> None:
    told = json.loads(ecos("status", "--json").out)

    assert (told["items"], told["links"], told["confirmed"]) == (3, 1, 1)
    assert (told["waiting"], told["parked"], told["outbox"]) == (0, 0, [])
    assert told["installed"] == told["imported"] > 0
    assert f"imported    {told['imported']} of {told['installed']} repositories" in ecos("status").out
    assert "links       1, 1 of them confirmed" in ecos("status").out


@pytest.mark.parametrize(
    "name",
    [
        *("WAZAA#29", "wazaa#29", "gerivdb/WAZAA#29", "Gerivdb/wazaa#29"),
        *("WAZAA#29.", "(WAZAA#29),", "“WAZAA#29”", " WAZAA#29\n"),
    ],
)
def test_item_status_lists_links_and_only_why_command_shows_their_evidence(ecos: Ecos, name: str) -> None:
    told = ecos("status", name, "--all")

    assert told.code == 0
    assert "depends on FLUENCE#20 `Streams` · open" in told.out
    proof = "anna (admin) wrote `Depends on: FLUENCE#20` in a comment on WAZAA#29"
    assert proof not in told.out
    assert proof in ecos("why", name).out


def test_item_status_json_includes_title_quote_and_author_of_link(ecos: Ecos) -> None:
    (link,) = json.loads(ecos("status", "WAZAA#29", "--json").out)["links"]

    assert (link["relation"], link["ref"]) == ("depends-on", "gerivdb/FLUENCE#20")
    assert link["seen"]["title_words"] == "Streams"
    (reason,) = link["reasons"]
    assert reason["words"]["quote"] == "Depends on: FLUENCE#20"
    assert (reason["provenance"]["login"], reason["provenance"]["right"]) == ("anna", "admin")


def test_graph_shows_link_now_but_not_at_a_time_before_the_link(ecos: Ecos, linking: Decided) -> None:
    before = datetime.fromtimestamp((linking.observed.at - 1) / 1000, UTC).isoformat()

    assert '-->|"is needed by"|' in ecos("graph", "FLUENCE#20").out
    assert "nothing to draw" in ecos("graph", "WAZAA#29", "--at", before).out
    assert ecos("graph", "NOBODY#1").code == 1


def test_graph_out_option_writes_self_contained_svg(ecos: Ecos, tmp_path: Path) -> None:
    file = tmp_path / "plan.svg"
    told = ecos("graph", "WAZAA#29", "--out", str(file))
    drawn = ET.parse(file).getroot()

    assert (told.code, told.out) == (0, f"drawn in {file}\n")
    assert drawn.tag == f"{SVG}svg"
    words = {span.text for span in drawn.iter(f"{SVG}tspan")}
    assert {"WAZAA#29 The plan", "FLUENCE#20 Streams"} <= words
    classes = {name for element in drawn.iter() for name in element.get("class", "").split()}
    sheet = drawn.findtext(f"{SVG}style") or ""
    assert [name for name in classes - {"graph", "solid"} if f".{name}" not in sheet] == []


def test_graph_writes_no_svg_for_unlinked_item_or_missing_directory(ecos: Ecos, tmp_path: Path) -> None:
    alone = ecos("graph", "FLUENCE#21", "--out", str(tmp_path / "no.svg"))
    nowhere = ecos("graph", "WAZAA#29", "--out", str(tmp_path / "no" / "where.svg"))

    assert (alone.code, alone.out) == (1, "")
    assert "nothing to draw around FLUENCE#21" in alone.err
    assert (nowhere.code, nowhere.err.startswith("--out: ")) == (2, True)
    assert not list(tmp_path.glob("*.svg"))


@pytest.mark.parametrize("name", ["nonsense", "NOBODY#1"])
def test_status_of_invalid_reference_or_unknown_repository_exits_1(ecos: Ecos, name: str) -> None:
    told = ecos("status", name)

    assert told.code == 1
    assert told.err.startswith(name) or name in told.err


def test_status_at_past_time_omits_link_recorded_later(ecos: Ecos, folder: Path, linking: Decided) -> None:
    with LedgerReader(folder / "ledger.sqlite") as history:
        received, decided, *_ = [committed.entry for committed in history.find_entries_by_key(linking.cause)]
    before = ecos("status", "--json", "--at", iso(decided.recorded_at - 1))
    after = ecos("status", "--json", "--at", iso(decided.recorded_at))

    assert json.loads(before.out)["links"] == 0
    assert json.loads(before.out)["applied"] >= received.index
    assert json.loads(after.out)["links"] == 1


def test_status_at_time_before_first_log_entry_reports_no_data(ecos: Ecos) -> None:
    told = ecos("status", "--at", "2001-02-03")

    assert told.code == 1
    assert "ecos had no data at that time: its log starts at 20" in told.err


def test_status_with_unparsable_time_exits_2(ecos: Ecos) -> None:
    assert ecos("status", "--at", "yesterday").code == 2


def test_why_command_traces_delivery_from_webhook_to_reply(ecos: Ecos, helping: Decided) -> None:
    guid = helping.cause.partition(":")[2]

    told = ecos("why", guid)

    assert told.code == 0
    assert ecos("why", f" {guid}.") == told
    for part in (
        "received: anna wrote comment",
        "decided by rules",
        "anna has admin access in gerivdb/WAZAA",
        "command(s) in comment",
        "about to reply in WAZAA#29",
        "done: reply in WAZAA#29",
        "GitHub answered 201, comment 1",
        "in term 1 of replica ",
    ):
        assert part in told.out
    kinds = [entry["kind"] for entry in json.loads(ecos("why", guid, "--json").out)]
    assert kinds[:2] == ["received", "decided"]
    assert kinds.count("done") == len(helping.actions)


def test_why_command_prints_same_trace_for_action_id_as_for_its_delivery(
    ecos: Ecos, helping: Decided, folder: Path
) -> None:
    told = ecos("why", helping.cause)
    (action,) = {line.split("(")[1][:20] for line in told.out.splitlines() if "to do: reply" in line}

    assert ecos("why", action).out == told.out


def test_why_command_lists_an_items_links_and_the_events_that_affected_it(ecos: Ecos, linking: Decided) -> None:
    told = ecos("why", "WAZAA#29")

    assert "states WAZAA#29 depends-on FLUENCE#20, with `Depends on: FLUENCE#20`" in told.out
    assert linking.cause in told.out
    assert linking.cause in json.loads(ecos("why", "WAZAA#29", "--json").out)["causes"]


def test_issue_number_without_repository_fails_with_syntax_hint(ecos: Ecos) -> None:
    for command in ("status", "why", "graph"):
        told = ecos(command, "#12")

        assert (told.code, told.err) == (1, "#12 names no repository: write REPO#12\n")


def test_why_command_shows_action_ids_where_its_error_hint_says(ecos: Ecos, helping: Decided) -> None:
    assert "actions: `ecos why GUID`" in ecos("why", "0-0-0").err
    assert f"({make_action_id(helping.cause, 0)})" in ecos("why", helping.cause).out


@pytest.mark.parametrize("words", [("status",), ("link", "WAZAA#29", "from", "FLUENCE#20")])
def test_too_long_data_folder_path_error_names_ecos_data_dir_variable(ecos: Ecos, words: tuple[str, ...]) -> None:
    told = ecos(*words, ECOS_DATA_DIR="long" * 100)

    assert told.code == 2
    assert told.err.startswith("ECOS_DATA_DIR: ")
    assert "(File name too long): name the bot's folder" in told.err


@pytest.mark.parametrize("subject", ["0-0-0", "WAZAA#4000"])
def test_why_command_with_unknown_subject_exits_1_with_advice(ecos: Ecos, subject: str) -> None:
    told = ecos("why", subject)

    assert told.code == 1
    assert "settings on GitHub" in told.err or "check the number" in told.err


def test_help_works_without_data_folder_and_rejects_unknown_commands(ecos: Ecos) -> None:
    assert ecos("help", "link", ECOS_DATA_DIR="/nowhere").code == 0
    assert ecos("help", "a", "b").code == 1
    assert "No such command 'zz'." in ecos("help", "zz").err


def test_link_and_unlink_fail_without_running_bot(ecos: Ecos) -> None:
    for words in (("link", "WAZAA#29", "from", "FLUENCE#20"), ("unlink", "--as=uses", "WAZAA#29")):
        told = ecos(*words)

        assert told.code == 1
        assert "Start it: `ecos serve`" in told.err


def test_parked_command_lists_nothing_and_retry_fails_when_no_event_is_parked(ecos: Ecos) -> None:
    assert ecos("parked").out == ecos("parked", "list").out == "Nothing is parked.\n"
    assert json.loads(ecos("parked", "list", "--json").out) == []
    assert ecos("parked", "retry", "4242:0").code == 1


def test_log_verify_accepts_intact_log_and_export_but_detects_missing_line(ecos: Ecos, tmp_path: Path) -> None:
    export = tmp_path / "log.jsonl"

    assert ecos("log", "verify").code == 0
    assert ecos("log", "export", "--to", str(export)).code == 0
    assert ecos("log", "export").out == export.read_text("ascii")
    assert ecos("log", "verify", "--export", str(export)).code == 0

    lines = export.read_bytes().splitlines(keepends=True)
    export.write_bytes(b"".join(lines[:3] + lines[4:]))
    told = ecos("log", "verify", "--export", str(export))
    assert told.code == 1
    assert told.out.startswith("entry 4 is damaged: ")
    assert ecos("log", "verify", "--export", str(tmp_path / "none")).code == 2


def test_log_verify_names_first_tampered_entry(ecos: Ecos, folder: Path) -> None:
    corrupt_ledger_with_sql(folder, "UPDATE entries SET payload = CAST('{}' AS BLOB) WHERE idx IN (5, 7)")

    told = ecos("log", "verify")

    assert told.code == 1
    assert told.out.startswith("entry 5 is damaged: hash does not match")


def test_log_verify_detects_tampered_stored_text(ecos: Ecos, folder: Path) -> None:
    corrupt_ledger_with_sql(folder, "UPDATE texts SET content = CAST('other' AS BLOB) WHERE rowid = 1")

    assert ecos("log", "verify").code == 1


def test_rebuild_check_finds_no_difference_on_intact_ledger(ecos: Ecos) -> None:
    told = ecos("rebuild", "--check")

    assert told.code == 0, told.out
    assert "snapshot at entry" in told.out
    assert "differs 0" in told.out
    assert "same 0" not in told.out


def test_rebuild_check_detects_snapshot_with_wrong_state_hash(ecos: Ecos, folder: Path) -> None:
    with LedgerReader(folder / "ledger.sqlite") as history:
        kept = history.get_latest_snapshot(FOLD_VERSION)
    assert kept is not None, "a bot that stops cleanly saves its state"
    corrupt_ledger_with_sql(folder, f"UPDATE snapshots SET state_hash = '{'0' * 64}'")

    told = ecos("rebuild", "--check")

    assert told.code == 1
    assert "DIFFERS" in told.out
    assert json.loads(ecos("status", "--json").out)["links"] == 1, "it is left aside"


def test_rebuild_check_detects_logged_decision_that_differs_on_replay(ecos: Ecos, folder: Path) -> None:
    corrupt_ledger_with_sql(
        folder,
        "UPDATE entries SET payload = CAST(replace(CAST(payload AS TEXT), 'depends-on', 'feeds') AS BLOB)"
        " WHERE kind = 'decided'",
    )

    told = ecos("rebuild", "--check")

    assert told.code == 1
    assert "would be decided differently today" in told.out


def test_terminal_escape_codes_in_user_login_are_neutralized(ecos: Ecos, folder: Path) -> None:
    corrupt_ledger_with_sql(folder, "UPDATE entries SET payload = CAST(replace(CAST(payload AS TEXT),"
        " '\"login\":\"anna\"', '\"login\":\"an\\u001b[31mna\"') AS BLOB) WHERE kind = 'decided'")  # fmt: skip
    corrupt_ledger_with_sql(folder, "DELETE FROM snapshots")

    told = ecos("why", "WAZAA#29")

    assert "an \\[31mna (admin) wrote" in told.out
    assert "\x1b" not in told.out


def iso(instant: int) -> str:
    return datetime.fromtimestamp(instant / 1000, UTC).isoformat()


def test_status_lists_missing_webhooks_and_suspended_installations() -> None:
    log = LogBuilder()
    log.record_decision(InstallationObserved(InstallationId(5), UserId(1), "octo", suspended=True))
    log.write(DeliveryMissed(DeliveryId("a"), AttemptId(1), "issues", "opened", START), "7:a")
    lines = _render_overview(build_overview(log.state), LedgerView(MemoryHistory(), log.state), None)
    told = "\n".join(line for line, _ in lines)

    assert "missing     1 webhook; requested again\n              7:a\n" in told
    assert "suspended   octo: its events wait" in told


def test_status_on_a_terminal_begins_without_internal_figures(ecos: Ecos, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("bot.cli.plans.status_overview.is_stdout_terminal", lambda: True)

    summary, everything = ecos("status").out, ecos("status", "--all").out

    assert "as of" in summary
    assert not any(word in summary for word in ("undecided", "policy", "entry ", "term "))
    assert not everything.startswith("ecos knows")
    assert everything.lower().index("plan") < everything.index("undecided") < everything.index(", term ")


def test_operator_is_not_shown_as_a_github_account() -> None:
    assert format_provenance(Provenance(OPERATOR, "root", Permission.ADMIN)) == "whoever runs ecos"


def test_piped_status_keeps_its_figures_and_says_where_they_are_explained(ecos: Ecos) -> None:
    lines = ecos("status").out.splitlines()
    explanation = ecos("status", "--help").out

    assert "  help        `ecos status --help` explains these figures" in lines
    for word in ("undecided", "parked", "batched", "config", "entry", "term"):
        assert f'"{word}"' in explanation
        assert sum(f" {word}" in line for line in lines) == 1


@pytest.mark.parametrize("has_ledger", [True, False])
def test_check_without_a_token_points_to_why_where_that_can_answer(
    ecos: Ecos, tmp_path: Path, has_ledger: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.config.user_token.read_program_output", lambda *_: "")
    elsewhere = {} if has_ledger else {"ECOS_DATA_DIR": str(tmp_path / "empty")}

    refused = ecos("check", "gerivdb/WAZAA#30", **elsewhere)

    assert refused.code == 2
    assert "GITHUB_TOKEN is not set, and this command asks GitHub itself" in refused.err
    assert ("`ecos why 'gerivdb/WAZAA#30'`" in refused.err) == has_ledger
