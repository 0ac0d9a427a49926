"""``ecos erase``: shows the texts that would be erased, asks, and has the running bot erase exactly these."""

import sys
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass

import click

from bot.cli.agents.session import LISTS, accepted, call, contents
from bot.cli.client.ledger import Opened, opened_ledger
from bot.cli.client.local_bot import address
from bot.cli.client.loopback import speak
from bot.cli.output.formatting import show, show_result
from bot.cli.terminal import confirm_erasure, json_option, pass_environment
from bot.errors import Outage, UserMistake
from bot.features.sessions import operations
from bot.log.history import Reading
from bot.log.reader import LedgerReader
from bot.orchestrator.runtime.recovery import recover_state
from bot.orchestrator.why.cause_history import find_cause, read_cause_events
from bot.orchestrator.why.sentences import LogDescriber
from bot.record.comment import ANCHOR_PREFIXES, CommentKind, describe_comment, make_comment_id
from bot.record.payload import Received
from bot.record.text import Place
from bot.state.feature_tables.sessions import SESSIONS
from bot.state.fold.erasing import list_dependent_crew_places
from bot.state.model import State
from bot.text.escape import quote_as_code
from bot.vocabulary import TextId

# The part of `ecos erase` for sessions: their documents are not in the ledger.

_HERE = {"ECOS_URL": "", "ECOS_TOKEN": ""}
"""Like the texts, they are erased by the operator at the bot of the data folder."""


def preview(environment: Mapping[str, str], sessions: Iterable[str], most: int) -> None:
    for name in sessions:
        try:
            seen = accepted(call({**environment, **_HERE}, operations.SHOW, session=name))
        except (UserMistake, Outage) as error:
            show(f"Session {name} cannot be shown: {error}")
            continue
        show(f"Session {name} of {seen['item']}: {contents(seen) or 'no notes'}")
        texts = [*(one["text"] for kind in LISTS for one in seen[kind]), seen.get("pad")]
        for text in filter(None, texts[:most]):
            show(f"    {quote_as_code(text)}")


def erase(environment: Mapping[str, str], sessions: Iterable[str]) -> None:
    """Tries all of them. Raises Outage if one is left."""
    left = []
    for name in sessions:
        try:
            result = accepted(
                call({**environment, **_HERE}, operations.ERASE, session=name, note="all")
            )
        except (UserMistake, Outage) as error:
            left.append(f"Session {name} is not erased: {error}")
        else:
            show(result["message"])
    if left:
        raise Outage("\n".join(left))


_AMONG_CHANGES = "#r"
"""Comes before the number of a review comment in addresses of a pull request's changes."""
SHOWN = 5
"""How many texts are shown before the question."""
AT_ONCE = 500
"""Texts per request: both a request and an entry of the log have a maximum size."""


@dataclass(frozen=True, slots=True)
class Selection:
    """``name``: how the question calls it. ``texts``: the oldest first."""

    name: str
    texts: tuple[TextId, ...]
    sessions: tuple[str, ...] = ()


@click.command("erase")
@click.argument("subject")
@click.option("--why", default="asked for", help="Stored in the log with your name.")
@click.option("--yes", is_flag=True, help="Erase without a question, as a script has to.")
@json_option()
@pass_environment
def erase_command(environment: Mapping[str, str], subject: str, why: str, yes: bool) -> None:
    """Erase the texts of an item and its comments (WAZAA#29), of one comment or review (its address), of a delivery
    (its GUID) or of a repository (WAZAA). With an item or a repository, the notes of its sessions are erased too.

    They are deleted permanently from the ledger of this bot; GitHub keeps its own copies. The command shows the texts
    and asks before it erases them.
    """
    with opened_ledger(environment) as history:
        meant = _meant(subject, history)
        result = {"texts": len(meant.texts), "sessions": meant.sessions}
        if not (meant.texts or meant.sessions):
            show_result(result, [f"Nothing was erased: ecos keeps no text of {meant.name}."])
            return
        show("\n".join(_preview(meant, history)))
    address(environment)  # fail before the question if no bot runs
    preview(environment, meant.sessions, SHOWN)
    if not yes:
        confirm_erasure()
    for start in range(0, len(meant.texts), AT_ONCE):
        speak(environment, {"erase": meant.texts[start : start + AT_ONCE], "why": why})
    show(f"{len(meant.texts)} texts erased.")
    erase(environment, meant.sessions)
    show_result(result)


def texts_at(place: Place, state: State, history: Reading) -> tuple[TextId, ...]:
    """The texts at ``place``, and what crews got to read of them."""
    upto = history.head().index
    places = (place, *list_dependent_crew_places(state, place))
    return tuple({text for one in places for text in history.texts_at(one, upto, sys.maxsize)})


def _preview(meant: Selection, history: Reading) -> Iterator[str]:
    """Texts that are the same are shown once."""
    words = dict.fromkeys(quote_as_code(history.text(text) or "") for text in meant.texts)
    different = f", {len(words)} of them different" if len(words) < len(meant.texts) else ""
    yield f"{meant.name}: {len(meant.texts)} texts{different}"
    yield from (f"    {one}" for one in list(words)[:SHOWN])
    if len(words) > SHOWN:
        yield f"    and {len(words) - SHOWN} others"


def _meant(subject: str, history: LedgerReader) -> Selection:
    """Raises UserMistake if ecos does not know ``subject``."""
    found = Opened(history, recover_state(history))
    audience = found.audience()
    say = LogDescriber(audience)

    def at(name: str, place: Place) -> Selection:
        sessions = sorted(
            session
            for session, one in SESSIONS.of(found.state).items()
            if place in (Place(one.item.repo), Place(one.item.repo, one.item.number))
        )
        return Selection(
            name, tuple(sorted(texts_at(place, found.state, history))), tuple(sessions)
        )

    for kind, anchor in (*ANCHOR_PREFIXES.items(), (CommentKind.REVIEW_COMMENT, _AMONG_CHANGES)):
        words, _, number = subject.partition(anchor)
        if number.isdecimal():
            item = found.meant(words)
            comment = make_comment_id(kind, int(number))
            name = f"{describe_comment(comment)} of {say.format_item(item)}{audience.render_title(item)}"
            return at(name, Place(item.repo, item.number, comment))
    if "#" in subject or "://" in subject:
        item = found.meant(subject)
        name = f"{say.format_item(item)}{audience.render_title(item)} with its comments"
        return at(name, Place(item.repo, item.number))
    cause = find_cause(subject, history)
    if cause is not None:
        return _brought(cause, say, history)
    try:
        repo = found.meant(f"{subject}#1").repo
    except UserMistake:
        raise UserMistake(
            f"{subject!r} is no delivery, item or repository that ecos knows: write REPO#12, REPO, the address of a "
            "comment, or a delivery's GUID"
        ) from None
    return at(f"the whole repository {say.format_repository(repo)}", Place(repo))


def _brought(cause: str, say: LogDescriber, history: LedgerReader) -> Selection:
    """The texts that were stored with the entries of ``cause``."""
    life = read_cause_events(cause, history)
    descriptions = (
        say.describe_inbound(one.payload.inbound)
        for one in life
        if isinstance(one.payload, Received)
    )
    texts = sorted(text for one in life for text in history.texts_from(one.entry.index))
    return Selection(f"{cause} ({next(descriptions, 'nothing received')})", tuple(texts))
