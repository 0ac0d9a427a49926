"""Who works on what: claims, offers and sessions, and one session with its notes."""

from collections import Counter

from bot.dashboard.page import Data, NotFound, Page, Request, Viewer, iso
from bot.dashboard.paging import paged
from bot.dashboard.translation import message
from bot.features.claims.teams.offers import OFFERS, Offer
from bot.features.sessions.tools.view import format_note
from bot.record.session import Note, NoteKind, SessionId
from bot.state.feature_tables.agents import list_all_agents
from bot.state.feature_tables.claims import CLAIMS, Claim
from bot.state.feature_tables.sessions import SESSIONS, Session, build_task_board
from bot.vocabulary import IssueId

PAD = 20_000
"""Characters that are shown."""


async def _agents(viewer: Viewer, request: Request) -> Data:
    """Only operators see idle agents: one may have been registered for a hidden repository."""
    state = viewer.audience.state
    now = request.parts.now()
    claims = sorted(CLAIMS.of(state).items(), key=lambda pair: pair[0])
    offers = sorted(pair for pair in OFFERS.of(state).items() if pair[1].until > now)
    sessions = sorted(
        SESSIONS.of(state).items(), key=lambda pair: (pair[1].closed is not None, -pair[1].index)
    )
    held = Counter(str(one.holder) for _, one in claims)
    offered = Counter(one.worker for _, one in offers)
    idle = [one.name for one in list_all_agents(state)] if viewer.operator else []
    return {
        "workers": paged(
            request,
            "workers",
            sorted({*held, *offered, *idle}),
            lambda name: {"name": name, "claims": held[name], "offers": offered[name]},
        ),
        "claims": paged(request, "claims", claims, lambda pair: claim_row(viewer, *pair)),
        "offers": paged(request, "offers", offers, lambda pair: _offer(viewer, *pair)),
        "sessions": paged(request, "sessions", sessions, lambda pair: _head(viewer, *pair)),
    }


def claim_row(viewer: Viewer, item: IssueId, claim: Claim) -> Data:
    pull = claim.pull if claim.pull and viewer.audience.can_see_item(claim.pull) else None
    return {
        "item": viewer.item(item),
        "holder": str(claim.holder),
        "status": claim.stage.value,
        "work_status": viewer.audience.work.get_status(item).value,
        "pull_request": viewer.item(pull) if pull else None,
        "last_seen": iso(claim.seen),
        "until": iso(claim.expires_at),
    }


def _offer(viewer: Viewer, item: IssueId, offer: Offer) -> Data:
    return {"item": viewer.item(item), "worker": offer.worker, "until": iso(offer.until)}


def _head(viewer: Viewer, name: SessionId, session: Session) -> Data:
    return {
        "session": name,
        "item": viewer.item(session.item),
        "status": "open" if session.closed is None else "closed",
        "sync_strategy": session.strategy.value,
        "participants": [one.name for one in session.participants],
        "opened": iso(session.opened),
        "ends": iso(session.ends_at),
    }


async def _session(viewer: Viewer, request: Request) -> Data:
    name = SessionId(request.path["session"])
    sessions = request.parts.sessions
    session = SESSIONS.of(viewer.audience.state).get(name)
    if session is None:
        raise NotFound
    contents = await sessions.read_contents(name)
    lists = {
        f"{kind}s": [one for one in reversed(contents.notes) if one.kind is kind]
        for kind in (NoteKind.DECISION, NoteKind.FINDING, NoteKind.NOTE)
    }
    lists["tasks"] = sorted(
        build_task_board(contents.notes), key=lambda one: one.kind is NoteKind.DONE
    )
    return {
        **_head(viewer, name, session),
        **{key: paged(request, key, notes, _note) for key, notes in lists.items()},
        "present": sorted(sessions.list_present_participants(name)),
        "complete": not contents.unheard and not sessions.is_document_missing(name),
        "pad": contents.pad[:PAD],
        "pad_length": len(contents.pad),
    }


def _note(note: Note) -> Data:
    return format_note(note) | {"kind": note.kind.value}


PAGES = (
    Page("/agents", message("Agents"), "agents.html", _agents, menu=20),
    Page("/sessions/{session}", message("Session"), "session.html", _session),
)
