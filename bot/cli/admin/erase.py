"""``ecos erase``: shows the texts that would be erased, asks, and has the running bot erase exactly these."""

import sys
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass

import click

from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import TextId
from bot.cli.agents.session import NOTE_LIST_KEYS, call_tool, require_ok, summarize_contents
from bot.cli.client.ledger import LedgerView, open_ledger_reader
from bot.cli.client.local_bot import read_bot_address
from bot.cli.client.loopback import send_operator_request
from bot.cli.output.formatting import print_safe_text, show_result
from bot.cli.terminal import confirm_erasure, json_option, pass_environment
from bot.config.folder import get_agent_output_path
from bot.config.variables import get_data_dir
from bot.features.agents.sessions import operations
from bot.log.history import HistoryReader
from bot.log.reader import LedgerReader
from bot.orchestrator.runtime.recovery import recover_state
from bot.orchestrator.why.cause_history import find_cause, read_cause_events
from bot.orchestrator.why.log_describer import LogDescriber
from bot.record.comment import ANCHOR_PREFIXES, CommentKind, describe_comment, make_comment_id
from bot.record.payload import Received
from bot.record.text import Place
from bot.state.feature_tables.sessions import SESSIONS
from bot.state.fold.erasing import list_dependent_crew_places
from bot.state.model import State
from bot.system.files import remove_tree
from bot.text.escape import quote_as_code

# The part of `ecos erase` for sessions: their documents are not in the ledger.

_LOCAL_OPERATOR_OVERRIDES = {"ECOS_URL": "", "ECOS_TOKEN": ""}
"""The variables that make a call go to the bot of the data folder, as its operator.

Sessions are erased there, just as the texts are.
"""


def preview_sessions(environment: Mapping[str, str], sessions: Iterable[str], max_texts: int) -> None:
    """Print a summary of each of ``sessions``, with at most ``max_texts`` of its texts."""
    for name in sessions:
        try:
            document = require_ok(
                call_tool({**environment, **_LOCAL_OPERATOR_OVERRIDES}, operations.SHOW, session=name)
            )
        except (UserMistake, Outage) as error:
            print_safe_text(f"Session {name} cannot be shown: {error}")
            continue
        print_safe_text(f"Session {name} of {document['item']}: {summarize_contents(document) or 'no notes'}")
        texts = [*(note["text"] for kind in NOTE_LIST_KEYS for note in document[kind]), document.get("pad")]
        for text in filter(None, texts[:max_texts]):
            print_safe_text(f"    {quote_as_code(text)}")


def erase_sessions(environment: Mapping[str, str], sessions: Iterable[str]) -> None:
    """Erase the notes of all ``sessions``. Each one is tried, and Outage is raised afterwards if any is not erased."""
    failures = []
    for name in sessions:
        try:
            result = require_ok(
                call_tool({**environment, **_LOCAL_OPERATOR_OVERRIDES}, operations.ERASE, session=name, note="all")
            )
        except (UserMistake, Outage) as error:
            failures.append(f"Session {name} is not erased: {error}")
        else:
            print_safe_text(result["message"])
    if failures:
        raise Outage("\n".join(failures))


_DIFF_COMMENT_ANCHOR = "#r"
"""The anchor before the number of a review comment in the address of a pull request's changes."""
MAX_PREVIEW_TEXTS = 5
"""How many texts are shown before the user is asked to confirm."""
MAX_TEXTS_PER_REQUEST = 500
"""How many texts one request erases. Both a request and an entry of the log have a maximum size."""


@dataclass(frozen=True, slots=True)
class ErasureSelection:
    """The texts and sessions that one ``ecos erase`` would erase."""

    name: str
    """The description of the selection that is shown to the user."""
    texts: tuple[TextId, ...]
    """The ids of the texts, oldest first."""
    sessions: tuple[str, ...] = ()


@click.command("erase")
@click.argument("subject")
@click.option("--why", default="asked for", help="Your reason, which is stored in the log with your name.")
@click.option("--yes", is_flag=True, help="Erase without a question, as a script has to.")
@json_option()
@pass_environment
def erase_command(environment: Mapping[str, str], subject: str, why: str, yes: bool) -> None:
    """Erase stored texts permanently from the database of this bot. GitHub keeps its own copies.

    SUBJECT is an item with its comments ('api#12'), one comment or review (its URL), a webhook's delivery (its
    GUID), or a whole repository (api). With an item or a repository, the notes of its sessions are erased too. The
    command shows the texts, and asks before it erases them.
    """
    with open_ledger_reader(environment) as history:
        selection = _resolve_subject(subject, history)
        result = {"texts": len(selection.texts), "sessions": selection.sessions}
        if not (selection.texts or selection.sessions):
            show_result(result, [f"Nothing was erased: ecos keeps no text of {selection.name}."])
            return
        print_safe_text("\n".join(_render_text_preview(selection, history)))
    read_bot_address(environment)  # fail before the question if no bot runs
    preview_sessions(environment, selection.sessions, MAX_PREVIEW_TEXTS)
    if not yes:
        confirm_erasure()
    for start in range(0, len(selection.texts), MAX_TEXTS_PER_REQUEST):
        send_operator_request(
            environment, {"erase": selection.texts[start : start + MAX_TEXTS_PER_REQUEST], "why": why}
        )
    # Any agent may have repeated the texts.
    remove_tree(get_agent_output_path(get_data_dir(environment)))
    print_safe_text(f"{len(selection.texts)} texts erased.")
    erase_sessions(environment, selection.sessions)
    show_result(result)


def list_texts_to_erase(place: Place, state: State, history: HistoryReader) -> tuple[TextId, ...]:
    """Return the ids of the texts at ``place``, and of what crews were given to read of them."""
    last_index = history.get_head().index
    places = (place, *list_dependent_crew_places(state, place))
    return tuple(
        {
            text
            for affected_place in places
            for text in history.find_texts_at_place(affected_place, last_index, sys.maxsize)
        }
    )


def _render_text_preview(selection: ErasureSelection, history: HistoryReader) -> Iterator[str]:
    """Yield the lines that show how many texts would be erased, and the first few. Equal texts are shown once."""
    excerpts = dict.fromkeys(quote_as_code(history.get_text(text) or "") for text in selection.texts)
    distinct_note = f", {len(excerpts)} of them different" if len(excerpts) < len(selection.texts) else ""
    yield f"{selection.name}: {len(selection.texts)} texts{distinct_note}"
    yield from (f"    {excerpt}" for excerpt in list(excerpts)[:MAX_PREVIEW_TEXTS])
    if len(excerpts) > MAX_PREVIEW_TEXTS:
        yield f"    and {len(excerpts) - MAX_PREVIEW_TEXTS} others"


def _resolve_subject(subject: str, history: LedgerReader) -> ErasureSelection:
    """Return what to erase for ``subject``, which names a comment, an item, a delivery or a repository.

    Raises UserMistake if ecos does not know the subject.
    """
    ledger = LedgerView(history, recover_state(history))
    audience = ledger.build_audience()
    sentences = LogDescriber(audience)

    def select_place(name: str, place: Place) -> ErasureSelection:
        sessions = sorted(
            session
            for session, session_record in SESSIONS.of(ledger.state).items()
            if place in (Place(session_record.item.repo), Place(session_record.item.repo, session_record.item.number))
        )
        return ErasureSelection(name, tuple(sorted(list_texts_to_erase(place, ledger.state, history))), tuple(sessions))

    for kind, anchor in (*ANCHOR_PREFIXES.items(), (CommentKind.REVIEW_COMMENT, _DIFF_COMMENT_ANCHOR)):
        item_text, _, number = subject.partition(anchor)
        if number.isdecimal():
            item = ledger.resolve_item(item_text)
            comment = make_comment_id(kind, int(number))
            name = f"{describe_comment(comment)} of {sentences.format_item(item)}{audience.render_title(item)}"
            return select_place(name, Place(item.repo, item.number, comment))
    if "#" in subject or "://" in subject:
        item = ledger.resolve_item(subject)
        name = f"{sentences.format_item(item)}{audience.render_title(item)} with its comments"
        return select_place(name, Place(item.repo, item.number))
    cause = find_cause(subject, history)
    if cause is not None:
        return _select_texts_of_cause(cause, sentences, history)
    try:
        repo = ledger.resolve_item(f"{subject}#1").repo
    except UserMistake:
        raise UserMistake(
            f"{subject!r} is no delivery, item or repository that ecos knows: write REPO#12, REPO, the address of a "
            "comment, or a delivery's GUID"
        ) from None
    return select_place(f"the whole repository {sentences.format_repository(repo)}", Place(repo))


def _select_texts_of_cause(cause: str, sentences: LogDescriber, history: LedgerReader) -> ErasureSelection:
    """Select the texts that were stored with the log entries of ``cause``."""
    records = read_cause_events(cause, history)
    descriptions = (
        sentences.describe_inbound(record.payload.inbound) for record in records if isinstance(record.payload, Received)
    )
    texts = sorted(text for record in records for text in history.find_texts_of_entry(record.entry.index))
    return ErasureSelection(f"{cause} ({next(descriptions, 'nothing received')})", tuple(texts))
