"""``ecos log`` and ``ecos rebuild``: is the log intact, and does it still give the same state? They only read."""

import os
import sys
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, BinaryIO

import click

from bot.cli.admin.backup_files import Companion, copy_ledger, list_companions
from bot.cli.client.ledger import opened_ledger
from bot.cli.output.formatting import counted, show, show_result
from bot.cli.terminal import json_option, pass_environment
from bot.cluster.group.roster import has_joined
from bot.config.pbft import EXECUTOR_NAME, extract_pbft_member_name
from bot.config.saved import merge_settings_file
from bot.errors import Misconfigured, Outage, UserMistake
from bot.log.exchange import verify_export
from bot.log.history import LogCheck
from bot.log.reader import LedgerReader
from bot.orchestrator.decide.replay import ReplayOutcome, ReplayResult, replay_decisions
from bot.orchestrator.runtime.recovery import recover_state
from bot.state.fold.evolve import FOLD_VERSION, fold_entry
from bot.state.model import State
from bot.state.snapshot import compute_state_hash
from bot.system.private_files import ensure_private_file, make_private_folder

_SAVE_ONE = "start `ecos serve` and stop it, which saves a snapshot, and check again"
NOTHING_COMPARED = f"nothing was compared: the ledger has no snapshot and no decision; {_SAVE_ONE}"
KEEP_PRIVATE = (
    "Keep the backup private: it has the texts of your repositories, and the keys of ecos."
)


@click.group("log")
def log_command() -> None:
    """Check the log, export it, or back it up."""


@log_command.command("verify")
@click.option("--export", metavar="FILE", help="Check an exported log instead of the ledger.")
@json_option()
@pass_environment
def verify_command(environment: Mapping[str, str], export: str | None) -> int:
    """Check order, gaps, times and hashes; in a ledger also every text."""
    if export is not None:
        with _opened(export, "rb") as lines:
            check = verify_export(lines)
    else:
        with opened_ledger(environment) as history:
            check = history.verify()
    show_result(_integrity(check), [_sentence(check)])
    return 0 if check.holds else 1


@log_command.command("export")
@click.option("--to", metavar="FILE", help="Where to write it; standard output otherwise.")
@json_option("With --to, one JSON object that says what was written.")
@pass_environment
def export_command(environment: Mapping[str, str], to: str | None) -> None:
    """Write the log as JSON lines: without texts, and the same bytes each time."""
    with opened_ledger(environment) as history:
        if to is None:
            history.export(sys.stdout.buffer.write)
            sys.stdout.buffer.flush()
            return
        with _opened(to, "wb") as file:
            lines = history.export(file.write)
    show_result({"file": to, "entries": lines}, [f"{lines} entries written to {to}"])


@log_command.command("backup")
@click.argument("file")
@json_option()
@pass_environment
def backup_command(environment: Mapping[str, str], file: str) -> int:
    """Copy the ledger into a new FILE, also while the bot runs, and check the copy.

    All else that a restore needs goes beside it, such as FILE.own-writes and FILE.ecos.env. Keep these files private.
    """
    target = Path(file)
    companions = list_companions(_read_settings(environment))
    with opened_ledger(environment) as history:
        for path in filter(os.path.lexists, _list_irreplaceable(companions, target)):
            raise Misconfigured(f"{path} exists already: name a new file")
        owner = history.meta("group")
        member = extract_pbft_member_name(owner)
        if owner is not None and not member and not has_joined(history.meta("member"), history):
            raise Outage(f"{owner} has not copied the log yet: back up another member")
        _make_folder_of(target)
        saved, lost = _copy_all(history, companions, target)
    with LedgerReader(target) as copy:
        tip = copy.tip()
        check = copy.verify()
    if owner is not None:
        show(f"The log of {owner} ends in term {tip.term} with entry {tip.index}.")
    show(_sentence(check))
    if member not in (None, EXECUTOR_NAME):
        show("A replica has no documents of eventual sessions: back up the executor for those.")
    for companion in saved:
        show(f"{companion.beside(target)} has {companion.what}.")
    show(KEEP_PRIVATE)
    if lost:
        raise Outage(f"the ledger is saved, but not {', nor '.join(lost)}")
    beside = {companion.ending: companion.beside(target) for companion in saved}
    files = {
        "file": target,
        "sessions": beside.get("sessions"),
        "beside": [str(path) for path in beside.values()],
    }
    show_result(files | {"term": tip.term, "index": tip.index} | _integrity(check))
    return 0 if check.holds else 1


def _read_settings(environment: Mapping[str, str]) -> Mapping[str, str]:
    """Add the settings file, which may name the policy. A mistake in it must not cost the ledger, so it only warns."""
    try:
        return merge_settings_file(environment)
    except Misconfigured as mistake:
        warning = "Warning: the backup may lack the policy, since the settings cannot be used"
        show(f"{warning}: {mistake}", err=True)
        return environment


def _list_irreplaceable(companions: Sequence[Companion], target: Path) -> Iterator[Path]:
    """List the files that a backup must not replace.

    Other companions are replaced: a script that moves ``target`` and its sessions away may not know of them.
    """
    yield target
    for companion in companions:
        beside = companion.beside(target)
        is_original = os.path.realpath(beside) == os.path.realpath(companion.source)
        if companion.ending == "sessions" or is_original:
            yield beside


def _make_folder_of(target: Path) -> None:
    try:
        make_private_folder(target.parent)
    except OSError as error:
        raise Outage(
            f"{target.parent} cannot be made: {error.strerror}. Name another folder"
        ) from None


def _copy_all(
    history: LedgerReader, companions: Sequence[Companion], target: Path
) -> tuple[list[Companion], list[str]]:
    """Return the companions that were saved, and why the others were not. Raises Outage if the ledger is not saved.

    The ledger comes last, so that it knows every session and writer in the others.
    """
    saved = list[Companion]()
    lost = list[str]()
    for companion in companions:
        if os.path.lexists(companion.source):
            try:
                companion.copy(companion.source, companion.beside(target))
                saved.append(companion)
            except Outage as error:
                lost.append(f"{companion.what}: {error}")
    try:
        copy_ledger(history, target)
    except Outage:
        for companion in saved:
            with suppress(OSError):
                companion.beside(target).unlink()
        raise
    return saved, lost


@click.command("rebuild")
@click.option("--check", is_flag=True, required=True, help="Only compare; nothing is written.")
@json_option()
@pass_environment
def rebuild_command(environment: Mapping[str, str], check: bool) -> int:
    """Verify the log, rebuild the state and all decisions from it, and compare them with what is stored.

    What an earlier version stored cannot be compared; that is said, and is no failure. A ledger without any snapshot
    or decision fails.
    """
    assert check
    with opened_ledger(environment) as history:
        integrity = history.verify()
        show(_sentence(integrity))
        same_state = _compare_states(history)
        counts = Counter(one.outcome for one in _replayed(history))
        stored = history.newest_fold() or counts.total()
    show(", ".join(f"{outcome.value} {counts[outcome]}" for outcome in ReplayOutcome))
    if not stored:
        raise UserMistake(NOTHING_COMPARED)
    if same_state is None:
        show(f"not compared: the state, which has no snapshot of this version; {_SAVE_ONE}")
    if earlier := counts[ReplayOutcome.OTHER_RULES]:
        show(f"not compared: {counted(earlier, 'decision')} by the rules of an earlier version")
    passed = integrity.holds and same_state is not False and not counts[ReplayOutcome.DIFFERS]
    decisions = {outcome.name.lower(): counts[outcome] for outcome in ReplayOutcome}
    compared = {"passed": passed, "same_state": same_state, "decisions": decisions}
    show_result(compared | _integrity(integrity))
    return 0 if passed else 1


def _compare_states(history: LedgerReader) -> bool | None:
    """Whether the log gives the same state as the newest snapshot, both at the snapshot's entry and at the end.

    ``None``: there is no snapshot of this version.
    """
    kept = history.latest_snapshot(FOLD_VERSION)
    state = State()
    end = history.head().index
    there = None
    for committed in history.read(limit=end):
        state = fold_entry(state, committed)
        if kept is not None and state.applied == kept.index:
            there = compute_state_hash(state)
    rebuilt = compute_state_hash(state)
    show(f"entry {end}: state {rebuilt}")
    if kept is None:
        show("no snapshot to compare with")
        return None
    live = compute_state_hash(recover_state(history, end))
    same = there == kept.state_hash and live == rebuilt
    show(f"snapshot at entry {kept.index}: {'same' if same else f'DIFFERS ({live} at the end)'}")
    return same


def _replayed(history: LedgerReader) -> Iterator[ReplayResult]:
    for one in replay_decisions(history.read(), history.text):
        if one.outcome is ReplayOutcome.DIFFERS:
            show(f"entry {one.index}: {one.cause} would be decided differently today")
        yield one


def _integrity(check: LogCheck) -> dict[str, Any]:
    damage = None if check.holds else {"entry": check.bad, "reason": check.reason}
    return {"intact": check.checked, "damage": damage}


def _sentence(check: LogCheck) -> str:
    if check.holds:
        return f"{check.checked} entries, all intact"
    return f"entry {check.bad} is damaged: {check.reason} ({check.checked} before it are intact)"


def _opened(path: str, mode: str) -> BinaryIO:
    try:
        if mode == "wb" and not Path(path).exists():
            ensure_private_file(Path(path))
        return Path(path).open(mode)  # type: ignore[return-value]
    except OSError as error:
        raise Misconfigured(f"{path}: {error.strerror}. Check the path") from None
