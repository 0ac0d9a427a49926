"""Opens the ledger for commands that read: read-only, whether the bot runs or not, now or at an earlier time."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

import apsw

from bot.cli.index import FIRST_STEPS
from bot.cli.output.formatting import bare, show
from bot.config.folder import find_ledger_to_read
from bot.config.pbft import extract_pbft_member_name
from bot.config.programs import refuse_git_tracked_folder
from bot.config.settings import build_github_web_url
from bot.config.variables import get_data_dir
from bot.errors import Misconfigured, Outage, UserMistake
from bot.features.drafts.plan_files.scanned import add_filed_issues
from bot.log.file_guard import refuse_lost
from bot.log.history import Reading
from bot.log.memory import Memory
from bot.log.reader import LedgerReader
from bot.log.schema import damage
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.runtime.recovery import recover_state, refuse_newer_ledger
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.log_text import format_timestamp
from bot.orchestrator.scan_view import build_scan_view
from bot.orchestrator.sync.earlier_entries import add_missing_plan_entries
from bot.record import codec
from bot.record.observed import AppSeen
from bot.record.payload import Decided
from bot.state.imports import is_filled_by_scan
from bot.state.model import State
from bot.system.garbage_collector import pause_garbage_collector
from bot.text.mentions import parse_reference
from bot.vocabulary import Index, Instant, IssueId, UserId


@dataclass(frozen=True, slots=True)
class Opened:
    """A log and the state at one of its entries."""

    history: Reading
    state: State
    api_url: str = ""

    @property
    def pages(self) -> str:
        return build_github_web_url(app_of(self.state).host, self.api_url)

    def audience(self) -> Audience:
        """The terminal: its users may read everything."""
        return Audience(self.state, self.history.text, self.pages)

    def meant(self, words: str) -> IssueId:
        """The item that ``words`` name: ``REPO#12``, ``ALIAS#12``, ``owner/repo#12`` or its URL. Raises UserMistake."""
        grammar = name_lookup.get_thread_grammar(self.state, app_of(self.state), None)
        mention = parse_reference(bare(words), 0, grammar)
        if mention is None:
            raise UserMistake(
                f"{words!r} names no item of a repository that ecos knows: write REPO#12, owner/repo#12 or its URL"
            )
        if mention.repo is None:
            raise UserMistake(f"{words} names no repository: write REPO{bare(words)}")
        found = name_lookup.look_up_mention(mention, None, self.state)
        if found is None:
            raise UserMistake(
                f"ecos knows no repository as {words} names it: check the name, or read it with `ecos scan OWNER/REPO`"
            )
        return found[1]


@contextmanager
def opened_ledger(environment: Mapping[str, str]) -> Iterator[LedgerReader]:
    """The ledger in the data folder. Raises Misconfigured if there is none."""
    path = find_ledger_to_read(get_data_dir(environment))
    if not _exists(path):
        refuse_lost(path)
        raise Misconfigured(
            f"ECOS_DATA_DIR: no ledger in {path.parent}; name the bot's folder. If you have none, {FIRST_STEPS}"
            if environment.get("ECOS_DATA_DIR")
            else f"ecos has no data in this folder: {FIRST_STEPS}. For a bot's folder elsewhere, set ECOS_DATA_DIR."
        )
    refuse_git_tracked_folder(get_data_dir(environment))
    with LedgerReader(path) as history:
        try:
            refuse_newer_ledger(history.newest_fold(), history.newest("decided"))
            yield history
        except apsw.Error as error:
            raise Misconfigured(f"{path}: {damage(error)}") from error


def pbft_member(environment: Mapping[str, str]) -> str | None:
    """The name of the PBFT member that owns the ledger in the data folder, if one does."""
    path = find_ledger_to_read(get_data_dir(environment))
    with suppress(Misconfigured, Outage, apsw.Error):
        if _exists(path):
            with LedgerReader(path) as history:
                return extract_pbft_member_name(history.meta("group"))
    return None


def is_scanned(environment: Mapping[str, str]) -> bool:
    """Whether a scan filled the data folder, and no server has gone on with it."""
    return (app := _last_app(environment)) is not None and app.is_scanning


def is_served_as_user(environment: Mapping[str, str]) -> bool:
    """Whether the last server on the data folder had a user's token."""
    return (app := _last_app(environment)) is not None and app.as_user


def _last_app(environment: Mapping[str, str]) -> AppSeen | None:
    if not _exists(find_ledger_to_read(get_data_dir(environment))):
        return None
    with opened_ledger(environment) as history:
        newest = history.newest("decided")
    decided = codec.decode(newest.entry) if newest else None
    return decided.observed.app if isinstance(decided, Decided) else None


@contextmanager
def opened(
    environment: Mapping[str, str], at: Instant | None = None, *, quiet: bool = False
) -> Iterator[Opened]:
    """What ecos knows now, or what it knew ``at`` a time. Raises UserMistake for a time before the first entry.

    Unless ``quiet``, it says so if a scan has read only a part.
    """
    with opened_ledger(environment) as history:
        index = None if at is None else history.at(at)
        if index == 0:
            raise UserMistake(
                f"ecos had no data at that time: {_beginning(history)}. Give a later time"
            )
        with pause_garbage_collector():
            state = recover_state(history, index)
        if is_filled_by_scan(state) and state.imports and not quiet:
            names = sorted(str(state.repositories[one].snapshot.name) for one in state.imports)
            more = f" and {len(names) - 1} more" if names[1:] else ""
            show(
                f"Only a part of {names[0]}{more} is scanned: `ecos scan {names[0]}` reads all.",
                err=True,
            )
        api_url = environment.get("ECOS_GITHUB_API_URL", "").strip()
        state = add_filed_issues(add_missing_plan_entries(state, history), history.text)
        yield Opened(history, build_scan_view(state), api_url)


def _beginning(history: Reading) -> str:
    first = next(iter(history.page(Index(0), 1)), None)
    return (
        f"its log starts at {format_timestamp(first.entry.recorded_at)}"
        if first
        else "its log is empty"
    )


@contextmanager
def opened_or_empty(environment: Mapping[str, str]) -> Iterator[Opened]:
    """What ecos knows now; an empty state if it never ran."""
    if _exists(find_ledger_to_read(get_data_dir(environment))):
        with opened(environment) as found:
            yield found
    else:
        yield Opened(Memory(), State())


def _exists(ledger: Path) -> bool:
    try:
        return ledger.exists()
    except OSError as error:
        raise Misconfigured(
            f"ECOS_DATA_DIR: cannot look into {ledger.parent} ({error.strerror}): name the bot's folder"
        ) from None


def app_of(state: State) -> AppSeen:
    """The App's own account on GitHub, if it is in the log; else a default."""
    return state.app or AppSeen("ecos", UserId(0), "github.com")
