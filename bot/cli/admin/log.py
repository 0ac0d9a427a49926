"""The commands ``ecos log`` and ``ecos rebuild``, which only read the ledger.

They check that the log is intact, export it, back it up, and check that it still gives the same state.
"""

import os
import sys
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, BinaryIO

import click

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.cli.admin.backup_files import CompanionFile, copy_ledger, list_companion_files
from bot.cli.client.ledger import open_ledger_reader
from bot.cli.output.formatting import format_count, print_safe_text, show_result
from bot.cli.terminal import json_option, pass_environment
from bot.cluster.group.roster import has_joined
from bot.config.pbft import EXECUTOR_NAME, extract_pbft_member_name
from bot.config.settings_file import merge_settings_file
from bot.log.history import LogCheck
from bot.log.jsonl_export import verify_export
from bot.log.reader import LedgerReader
from bot.orchestrator.decide.replay import ReplayOutcome, ReplayResult, replay_decisions
from bot.orchestrator.runtime.recovery import recover_state
from bot.state.fold.evolve import FOLD_VERSION, fold_entry
from bot.state.model import State
from bot.state.snapshot import compute_state_hash
from bot.system.private_files import ensure_private_file, make_private_folder

_SAVE_SNAPSHOT_ADVICE = "start `ecos serve` and stop it, which saves a snapshot, and check again"
NOTHING_COMPARED = f"nothing was compared: the database has no snapshot and no decision; {_SAVE_SNAPSHOT_ADVICE}"
KEEP_PRIVATE_WARNING = "Keep the backup private: it has the texts of your repositories, and the keys of ecos."


@click.group("log")
def log_command() -> None:
    """Check the log, export it, or back it up."""


@log_command.command("verify")
@click.option("--export", metavar="FILE", help="Check an exported log instead of the database.")
@json_option()
@pass_environment
def verify_command(environment: Mapping[str, str], export: str | None) -> int:
    """Check that the log's entries are in order and complete, and that their times and hashes are right.

    In a database, it also checks every stored text. An exported log has no texts.
    """
    if export is not None:
        with _open_export_file(export, "rb") as lines:
            check = verify_export(lines)
    else:
        with open_ledger_reader(environment) as history:
            check = history.verify()
    show_result(_describe_check_as_json(check), [_format_log_check(check)])
    return 0 if check.is_valid else 1


@log_command.command("export")
@click.option("--to", metavar="FILE", help="Write to this file instead of standard output.")
@json_option("With --to, print one JSON object that says what was written.")
@pass_environment
def export_command(environment: Mapping[str, str], to: str | None) -> None:
    """Write the log as lines of JSON, without the texts that people wrote. The same log gives the same bytes."""
    with open_ledger_reader(environment) as history:
        if to is None:
            history.export(sys.stdout.buffer.write)
            sys.stdout.buffer.flush()
            return
        with _open_export_file(to, "wb") as file:
            lines = history.export(file.write)
    show_result({"file": to, "entries": lines}, [f"{lines} entries written to {to}"])


@log_command.command("backup")
@click.argument("file")
@json_option()
@pass_environment
def backup_command(environment: Mapping[str, str], file: str) -> int:
    """Copy the database into a new FILE, also while the bot runs, and check the copy.

    All else that a restore needs goes beside it, such as FILE.own-writes and FILE.ecos.env. Keep these files private.
    """
    target = Path(file)
    companions = list_companion_files(_read_settings(environment))
    with open_ledger_reader(environment) as history:
        for path in filter(os.path.lexists, _list_protected_paths(companions, target)):
            raise Misconfigured(f"{path} exists already: name a new file")
        owner = history.get_meta("group")
        member = extract_pbft_member_name(owner)
        if owner is not None and not member and not has_joined(history.get_meta("member"), history):
            raise Outage(f"{owner} has not copied the log yet: back up another member")
        _make_parent_folder(target)
        saved, failures = _copy_ledger_and_companions(history, companions, target)
    with LedgerReader(target) as copy:
        tip = copy.get_tip()
        check = copy.verify()
    if owner is not None:
        print_safe_text(f"The log of {owner} ends in term {tip.term} with entry {tip.index}.")
    print_safe_text(_format_log_check(check))
    if member not in (None, EXECUTOR_NAME):
        print_safe_text("A replica has no documents of eventual sessions: back up the executor for those.")
    for companion in saved:
        print_safe_text(f"{companion.get_backup_path(target)} has {companion.what}.")
    print_safe_text(KEEP_PRIVATE_WARNING)
    if failures:
        raise Outage(f"the database is saved, but not {', nor '.join(failures)}")
    companion_paths = {companion.ending: companion.get_backup_path(target) for companion in saved}
    files = {
        "file": target,
        "sessions": companion_paths.get("sessions"),
        "beside": [str(path) for path in companion_paths.values()],
    }
    show_result(files | {"term": tip.term, "index": tip.index} | _describe_check_as_json(check))
    return 0 if check.is_valid else 1


def _read_settings(environment: Mapping[str, str]) -> Mapping[str, str]:
    """Return ``environment`` together with the saved settings file, which may name the policy.

    A mistake in that file only gives a warning, since it must not prevent the backup of the ledger.
    """
    try:
        return merge_settings_file(environment)
    except Misconfigured as mistake:
        warning = "Warning: the backup may lack ecosystem.yml, since the settings cannot be used"
        print_safe_text(f"{warning}: {mistake}", err=True)
        return environment


def _list_protected_paths(companions: Sequence[CompanionFile], target: Path) -> Iterator[Path]:
    """Yield the files that a backup must not overwrite.

    These are ``target``, the sessions file beside it, and any companion whose copy would be the original
    itself. Other companion files are overwritten, since a script that moves ``target`` and its sessions away
    may not know of them.
    """
    yield target
    for companion in companions:
        backup_path = companion.get_backup_path(target)
        is_original = os.path.realpath(backup_path) == os.path.realpath(companion.source)
        if companion.ending == "sessions" or is_original:
            yield backup_path


def _make_parent_folder(target: Path) -> None:
    try:
        make_private_folder(target.parent)
    except OSError as error:
        raise Outage(f"{target.parent} cannot be made: {error.strerror}. Name another folder") from None


def _copy_ledger_and_companions(
    history: LedgerReader, companions: Sequence[CompanionFile], target: Path
) -> tuple[list[CompanionFile], list[str]]:
    """Copy the ledger and its companion files, and return the saved companions and a message for each failed one.

    Raises Outage if the ledger is not saved. The ledger is copied last, so that it knows every session and
    writer in the other files.
    """
    saved = list[CompanionFile]()
    failures = list[str]()
    for companion in companions:
        if os.path.lexists(companion.source):
            try:
                companion.copy(companion.source, companion.get_backup_path(target))
                saved.append(companion)
            except Outage as error:
                failures.append(f"{companion.what}: {error}")
    try:
        copy_ledger(history, target)
    except Outage:
        for companion in saved:
            with suppress(OSError):
                companion.get_backup_path(target).unlink()
        raise
    return saved, failures


@click.command("rebuild")
@click.option("--check", is_flag=True, required=True, help="Only compare; nothing is written.")
@json_option()
@pass_environment
def rebuild_command(environment: Mapping[str, str], check: bool) -> int:
    """Verify the log, rebuild the state and all decisions from it, and compare them with what is stored.

    What an earlier version of ecos stored cannot be compared. The command says so, and does not fail for that. It
    fails if the database has no snapshot and no decision to compare.
    """
    assert check
    with open_ledger_reader(environment) as history:
        integrity = history.verify()
        print_safe_text(_format_log_check(integrity))
        same_state = _matches_latest_snapshot(history)
        counts = Counter(replayed.outcome for replayed in _replay_decisions(history))
        stored = history.get_newest_fold_version() or counts.total()
    print_safe_text(", ".join(f"{outcome.value} {counts[outcome]}" for outcome in ReplayOutcome))
    if not stored:
        raise UserMistake(NOTHING_COMPARED)
    if same_state is None:
        print_safe_text(f"not compared: the state, which has no snapshot of this version; {_SAVE_SNAPSHOT_ADVICE}")
    if earlier := counts[ReplayOutcome.OTHER_RULES]:
        print_safe_text(f"not compared: {format_count(earlier, 'decision')} by the rules of an earlier version")
    passed = integrity.is_valid and same_state is not False and not counts[ReplayOutcome.DIFFERS]
    decisions = {outcome.name.lower(): counts[outcome] for outcome in ReplayOutcome}
    compared = {"passed": passed, "same_state": same_state, "decisions": decisions}
    show_result(compared | _describe_check_as_json(integrity))
    return 0 if passed else 1


def _matches_latest_snapshot(history: LedgerReader) -> bool | None:
    """Rebuild the state from the log, print how it compares with the newest snapshot, and return whether they agree.

    The states are compared both at the snapshot's entry and at the end of the log. The result is None if
    there is no snapshot of this version.
    """
    snapshot = history.get_latest_snapshot(FOLD_VERSION)
    state = State()
    end = history.get_head().index
    hash_at_snapshot = None
    for committed in history.read(limit=end):
        state = fold_entry(state, committed)
        if snapshot is not None and state.applied_index == snapshot.index:
            hash_at_snapshot = compute_state_hash(state)
    rebuilt_hash = compute_state_hash(state)
    print_safe_text(f"entry {end}: state {rebuilt_hash}")
    if snapshot is None:
        print_safe_text("no snapshot to compare with")
        return None
    recovered_hash = compute_state_hash(recover_state(history, end))
    same = hash_at_snapshot == snapshot.state_hash and recovered_hash == rebuilt_hash
    print_safe_text(
        f"snapshot at entry {snapshot.index}: {'same' if same else f'DIFFERS ({recovered_hash} at the end)'}"
    )
    return same


def _replay_decisions(history: LedgerReader) -> Iterator[ReplayResult]:
    """Replay each decision in the log and yield the result. Print a line for each one that would differ today."""
    for replayed in replay_decisions(history.read(), history.get_text):
        if replayed.outcome is ReplayOutcome.DIFFERS:
            print_safe_text(f"entry {replayed.index}: {replayed.cause} would be decided differently today")
        yield replayed


def _describe_check_as_json(check: LogCheck) -> dict[str, Any]:
    damage = None if check.is_valid else {"entry": check.bad, "reason": check.reason}
    return {"intact": check.checked, "damage": damage}


def _format_log_check(check: LogCheck) -> str:
    """Return one sentence that says whether the log is intact, or which entry is damaged."""
    if check.is_valid:
        return f"{check.checked} entries, all intact"
    return f"entry {check.bad} is damaged: {check.reason} ({check.checked} before it are intact)"


def _open_export_file(path: str, mode: str) -> BinaryIO:
    """Open an exported log in a binary ``mode``. A new file is made private to the user. Raises Misconfigured."""
    try:
        if mode == "wb" and not Path(path).exists():
            ensure_private_file(Path(path))
        return Path(path).open(mode)  # type: ignore[return-value]
    except OSError as error:
        raise Misconfigured(f"{path}: {error.strerror}. Check the path") from None
