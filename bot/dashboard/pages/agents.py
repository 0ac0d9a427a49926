"""The pages that show who works on what: all claims, offers and sessions, and one session with its notes."""

from collections import Counter
from collections.abc import Iterator

from bot.basics.vocabulary import IssueId
from bot.dashboard.agent_rows import AgentsPage, ClaimRow, NoteRow, OfferRow, SessionPage, SessionRow
from bot.dashboard.page import NotFound, Page, Request, Viewer, format_iso_time
from bot.dashboard.paging import PagedRows, paginate
from bot.dashboard.translation import message
from bot.features.agents.claims.offers import OFFERS, Offer
from bot.features.agents.sessions.tools.view import format_note
from bot.record.session import Note, NoteKind, SessionId
from bot.state.feature_tables.agents import list_all_agents
from bot.state.feature_tables.claims import CLAIMS, MARKS, Claim
from bot.state.feature_tables.sessions import SESSIONS, SessionRecord, build_task_board
from bot.state.model import State
from bot.work.endings import is_open

MAX_PAD_CHARACTERS = 20_000
"""The most characters of a session's pad that its page shows."""


async def _show_agents(viewer: Viewer, request: Request) -> AgentsPage:
    """Return the data of the page that lists workers, claims, offers and sessions.

    Only operators see idle agents, since such an agent may have been registered for a hidden repository.
    """
    state = viewer.audience.state
    now = request.parts.now()
    claims = sorted(CLAIMS.of(state).items(), key=lambda pair: pair[0])
    offers = sorted(pair for pair in OFFERS.of(state).items() if pair[1].until > now)
    sessions = sorted(SESSIONS.of(state).items(), key=lambda pair: (pair[1].closed is not None, -pair[1].index))
    claim_counts = Counter(str(claim.holder) for _, claim in claims)
    offer_counts = Counter(offer.worker for _, offer in offers)
    assigned_counts = Counter(_iter_assignees(state))
    idle = [agent.name for agent in list_all_agents(state)] if viewer.operator else []
    return {
        "workers": paginate(
            request,
            "workers",
            sorted({*claim_counts, *offer_counts, *assigned_counts, *idle}),
            lambda name: {
                "name": name,
                "claims": claim_counts[name],
                "offers": offer_counts[name],
                "assigned": assigned_counts[name],
            },
        ),
        "claims": paginate(request, "claims", claims, lambda pair: build_claim_row(viewer, *pair)),
        "offers": paginate(request, "offers", offers, lambda pair: _build_offer_row(viewer, *pair)),
        "sessions": paginate(request, "sessions", sessions, lambda pair: _build_session_row(viewer, *pair)),
    }


def _iter_assignees(state: State) -> Iterator[str]:
    """Yield a login for each open item that is assigned to it, unless it has claimed that item."""
    for item, stored in MARKS.of(state).items():
        if is_open(item, state):
            claim = CLAIMS.of(state).get(item)
            names = (f"@{login}" for login in stored.manual_assignees)
            yield from (name for name in names if claim is None or name != str(claim.holder))


def build_claim_row(viewer: Viewer, item: IssueId, claim: Claim) -> ClaimRow:
    pull = claim.pull if claim.pull and viewer.audience.can_see_item(claim.pull) else None
    return {
        "item": viewer.describe_item(item),
        "holder": str(claim.holder),
        "status": claim.stage.value,
        "work_status": viewer.audience.work.get_status(item).value,
        "pull_request": viewer.describe_item(pull) if pull else None,
        "last_seen": format_iso_time(claim.seen),
        "until": format_iso_time(claim.expires_at),
    }


def _build_offer_row(viewer: Viewer, item: IssueId, offer: Offer) -> OfferRow:
    return {"item": viewer.describe_item(item), "worker": offer.worker, "until": format_iso_time(offer.until)}


def _build_session_row(viewer: Viewer, name: SessionId, session: SessionRecord) -> SessionRow:
    return {
        "session": name,
        "item": viewer.describe_item(session.item),
        "status": "open" if session.closed is None else "closed",
        "sync_strategy": session.strategy.value,
        "participants": [participant.name for participant in session.participants],
        "opened": format_iso_time(session.opened),
        "ends": format_iso_time(session.ends_at),
    }


async def _show_session(viewer: Viewer, request: Request) -> SessionPage:
    name = SessionId(request.path["session"])
    sessions = request.parts.sessions
    session = SESSIONS.of(viewer.audience.state).get(name)
    if session is None:
        raise NotFound
    contents = await sessions.read_contents(name)

    def list_notes(kind: NoteKind) -> PagedRows[NoteRow]:
        notes = [note for note in reversed(contents.notes) if note.kind is kind]
        return paginate(request, f"{kind}s", notes, _build_note_row)

    tasks = sorted(build_task_board(contents.notes), key=lambda note: note.kind is NoteKind.DONE)
    return {
        **_build_session_row(viewer, name, session),
        "decisions": list_notes(NoteKind.DECISION),
        "findings": list_notes(NoteKind.FINDING),
        "notes": list_notes(NoteKind.NOTE),
        "tasks": paginate(request, "tasks", tasks, _build_note_row),
        "present": sorted(sessions.list_present_participants(name)),
        "complete": not contents.unheard and not sessions.is_document_missing(name),
        "pad": contents.pad[:MAX_PAD_CHARACTERS],
        "pad_length": len(contents.pad),
    }


def _build_note_row(note: Note) -> NoteRow:
    return {**format_note(note), "kind": note.kind.value}


PAGES = (
    Page("/agents", message("Agents"), "agents.html", _show_agents, menu=20, on_laptop=False),
    Page("/sessions/{session}", message("Session"), "session.html", _show_session),
)
