"""Describes a set-up for ``ecos wazaa``. It needs no secret, and asks only the bot of the data folder."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from bot.cli.agents.session import accepted, call
from bot.cli.checkup.design.model import Finding, Group, Queues, Setup, unchecked
from bot.cli.checkup.design.plans import divergent
from bot.cli.client.ledger import opened_or_empty
from bot.cli.client.remote import as_operator
from bot.cli.client.running_demo import is_demo
from bot.cli.client.service import bot_report
from bot.cluster.group.local import LocalGroup
from bot.cluster.group.roster import Roster
from bot.cluster.group.status import UP, GroupStatus
from bot.config.crews import KEY_FILE_VARIABLE, read_crew_settings
from bot.config.folder import find_ledger_to_read, get_bus_path, get_local_group_path
from bot.config.group import AUTHORITY_NAME, GroupFile, parse_host_and_port
from bot.config.messaging import LOOPBACK_HOSTS, parse_local_queues, read_remote_settings
from bot.config.pbft import EXECUTOR_NAME, PBFT_GROUP_PREFIX, PbftFile, read_member_file
from bot.config.policy import read_policy
from bot.config.settings import find_misspelt_variables
from bot.config.variables import get_data_dir, read_variables_with_defaults
from bot.errors import Misconfigured, Outage, UserMistake
from bot.features.sessions import operations
from bot.log.history import Reading
from bot.log.reader import LedgerReader
from bot.messaging.bus.queue import JobState
from bot.messaging.bus.sqlite import unread_in
from bot.messaging.jsonrpc import Nothing
from bot.messaging.tokens import KEY, Grants, tokens_of_file
from bot.operations import LIST_JOBS
from bot.record.clients import Grant
from bot.record.plain import from_plain
from bot.record.session import NoteKind, SessionId
from bot.system.clock import wall_clock
from bot.system.small_files import MAX_SMALL_FILE_BYTES, read_small_file

_Files = Mapping[Path, GroupFile | PbftFile]
_UNUSED = dict.fromkeys(
    (KEY_FILE_VARIABLE, "ECOS_LLM_RECORD", "ECOS_LLM_REPLAY", "ECOS_URL", "ECOS_TOKEN"), ""
)


@dataclass(frozen=True, slots=True)
class Described:
    """``read``: where ``setup`` comes from. ``doubts``: why it may not be that of the bot.

    ``empty``: nothing was found, so ``setup`` has only defaults.
    """

    setup: Setup
    read: list[str]
    doubts: list[Finding]
    empty: bool


def describe(environment: Mapping[str, str], folder: Path | None, parties: int | None) -> Described:
    """``folder``: with the files of a group. Raises Misconfigured."""
    environment = {**environment, **_UNUSED}
    text = read_variables_with_defaults(environment)
    data = get_data_dir(environment)
    report = bot_report(environment)
    policy = text["ECOS_ECOSYSTEM"]
    with opened_or_empty(environment) as found:
        state = found.state
        ledger = found.state.applied > 0
        owner = found.history.meta("group") if isinstance(found.history, LedgerReader) else None
        roster = Roster(str(owner).split()[-1], found.history) if owner else None
        tokens = _tokens(found.history, data)
    files = _named_files(folder, roster) if folder else _usual_files(data, roster, ledger=ledger)
    in_redis = text["ECOS_REDIS_URL"] or report.get("messaging", {}).get("bus") == "Redis"
    unread = (
        None
        if in_redis
        else unread_in(get_bus_path(find_ledger_to_read(data).parent), wall_clock())
    )
    running = report.get("running", True)
    idle = _idle(environment) if running else None
    setup = Setup(
        state=replace(state, policy=read_policy(Path(policy))) if policy else state,
        ledger=ledger,
        group=_group(files, roster, report),
        parties=parties,
        request_deadline=read_remote_settings(text).deadline,
        crews=read_crew_settings(text, environment),
        tokens=tokens,
        queues=Queues(parse_local_queues(text["ECOS_LOCAL_QUEUES"]), idle, unread),
        deciders={},
    )
    read = ["the settings", policy, *{str(one.parent) for one in files}]
    read += [str(find_ledger_to_read(data))] if ledger else []
    if running:
        read.append("the running bot")
        setup = replace(setup, deciders=dict(_deciders(environment, setup)))
    empty = not (ledger or files or running or parties or _has_settings(environment))
    return Described(setup, [*filter(None, read)], [*_doubts(environment, ledger=ledger)], empty)


def _has_settings(environment: Mapping[str, str]) -> bool:
    """Whether one is set that a check reads."""
    names = ("ECOSYSTEM", "REQUEST_DEADLINE", "CREW_DEADLINE", "LLM", "LOCAL_QUEUES")
    return any(environment.get(f"ECOS_{name}", "").strip() for name in names)


def _doubts(environment: Mapping[str, str], *, ledger: bool) -> Iterator[Finding]:
    text = read_variables_with_defaults(environment)
    if ledger and not text["ECOS_APP_ID"] and not is_demo(environment):
        reason = "ECOS_APP_ID is not set, so the bot may have other settings than this terminal."
        yield unchecked(
            "settings", reason, "Run this with the bot's variables. It needs no secret."
        )
    if not ledger:
        yield unchecked("ledger", f"There is no ledger in {get_data_dir(environment)}.")
    if not ledger and not text["ECOS_ECOSYSTEM"]:
        yield unchecked("policy", "No ecosystem.yml was read.", "Name it in ECOS_ECOSYSTEM.")
    for name, advice in find_misspelt_variables(environment):
        yield unchecked(name, f"{name} {advice}", "Correct its name.")


def _idle(environment: Mapping[str, str]) -> dict[str, int] | None:
    try:
        jobs = as_operator(environment, LIST_JOBS, Nothing())
    except (Outage, UserMistake):
        return None
    busy = {one.queue for one in jobs if one.state is JobState.RUNNING}
    return Counter(
        one.queue for one in jobs if one.state is JobState.WAITING and one.queue not in busy
    )


def _tokens(history: Reading, data: Path) -> tuple[Grant, ...]:
    logged = Grants(history)
    logged.read()
    return tuple(logged.grants() if history.by_key(KEY) else tokens_of_file(data).values())


def _files_in(folder: Path) -> _Files:
    """Other YAML files may be in the folder."""
    try:
        return {
            path: read_member_file(path)
            for path in sorted(folder.glob("*.yml"))
            if path.stem != AUTHORITY_NAME
            if _is_member_file(path)
        }
    except OSError as error:
        raise Misconfigured(
            f"{error.filename} cannot be read ({error.strerror}): run this as ecos's user"
        ) from None


def _is_member_file(path: Path) -> bool:
    if path.stat().st_size > MAX_SMALL_FILE_BYTES:
        return False
    without_utf16 = read_small_file(path).replace(b"\0", b"").lstrip(b"\xff\xfe\xef\xbb\xbf")
    return bool(re.search(rb"(?m)^(founder|listen|certificate):", without_utf16))


def _named_files(folder: Path, roster: Roster | None) -> _Files:
    files = _files_in(folder)
    groups = {one.group for one in files.values()}
    if len(groups) != 1:
        wrong = "files of several groups" if groups else "no file of a member"
        raise Misconfigured(
            f"{folder} has {wrong}: give --group the folder that `ecos group init` made"
        )
    if roster and roster.group not in groups:
        raise Misconfigured(
            f"{folder} is not of {roster.group}, whose ledger is in ECOS_DATA_DIR: change one of the two"
        )
    return files


def _usual_files(data: Path, roster: Roster | None, *, ledger: bool) -> _Files:
    if ledger and roster is None:
        return {}
    own = [data] if roster else []  # it has the file of one member only
    for folder in (LocalGroup(get_local_group_path(data)).files.path, Path("ecos-group"), *own):
        files = _files_in(folder).values()
        if files and (roster is None or all(one.group == roster.group for one in files)):
            return _named_files(folder, roster)
    return {}


def _group(files: _Files, roster: Roster | None, report: Mapping[str, Any]) -> Group | None:
    """The ledger knows the members better than the files: those of a removed member stay."""
    pbft = next((one for one in files.values() if isinstance(one, PbftFile)), None)
    if pbft or (roster and roster.group.startswith(PBFT_GROUP_PREFIX)):
        return _pbft_group(pbft, report if roster else {})
    hosts = {path.stem: one.listen[0] for path, one in files.items()}
    if roster and roster.seats:
        hosts = {name: parse_host_and_port(one.address)[0] for name, one in roster.seats.items()}
    etcd = next((one.etcd for one in files.values() if isinstance(one, GroupFile)), None)
    engine: str | None = None
    if etcd:
        engine = "etcd"
    elif files:
        engine = "raft"
    group = Group(
        {name: _machine(host.lower()) for name, host in hosts.items()},
        engine,
        etcd.endpoints if etcd else (),
    )
    if "group" in report and hosts:
        status = from_plain(GroupStatus, report["group"])
        voting = frozenset(one.name for one in status.members if one.role in UP)
        return replace(group, engine=status.engine, voting=voting)
    return group if hosts or roster else None


def _pbft_group(file: PbftFile | None, report: Mapping[str, Any]) -> Group:
    """Each file lists all members, as does each running member."""
    status = from_plain(GroupStatus, report["group"]) if "group" in report else None
    members = status.members if status else file.members if file else ()
    hosts = {one.name: _machine(parse_host_and_port(one.address)[0].lower()) for one in members}
    executor = hosts.pop(EXECUTOR_NAME, None)
    group = Group(hosts, "pbft", executor=executor)
    if status is None:
        return group
    voting = frozenset(one.name for one in status.members if one.role in UP)
    return replace(group, voting=voting, liars=tuple(one.name for one in status.lies))


def _machine(host: str) -> str | None:
    if host in ("0.0.0.0", "::"):  # noqa: S104 it is only read
        return None
    return "localhost" if host in LOOPBACK_HOSTS or host.startswith("127.") else host


def _deciders(
    environment: Mapping[str, str], setup: Setup
) -> Iterator[tuple[SessionId, frozenset[str]]]:
    with suppress(Outage, UserMistake):  # the check names the sessions that are missing
        for name in divergent(setup):
            shown = accepted(call(environment, operations.SHOW, session=name, size=200_000))
            doing = [one for one in shown["tasks"] if one["status"] != NoteKind.TODO]
            writers = frozenset(one["by"] for one in (*doing, *shown["decisions"]))
            if len(writers) > 1 or not {"tasks", "decisions"} & {*shown.get("left_out", ())}:
                yield name, writers
