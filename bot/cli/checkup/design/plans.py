"""Master issues that wait for themselves, and sessions whose strategy does not fit their use."""

from collections.abc import Iterator
from functools import cache

from bot.cli.checkup.design.model import START_THE_BOT, Finding, Level, Setup, unchecked
from bot.record.session import SessionId, Strategy
from bot.state.cycles import find_cycles
from bot.state.feature_tables.sessions import (
    LIMIT_WARNING_FRACTION,
    MAX_LOGGED_NOTES,
    SESSIONS,
    Session,
)
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.vocabulary import IssueId
from bot.work.status import build_work_for_readers


def master_cycles(setup: Setup) -> Iterator[Finding]:
    state = setup.state
    plans = find_master_issues(setup.state)
    if not setup.ledger:
        yield unchecked("circles", "The links between master issues are in the ledger.")
        return
    unknown = [
        str(ref) for ref in state.policy.masters if state.resolve_repository_name(ref.repo) is None
    ]
    unknown += (_name(one, state) for one in sorted(plans) if one not in state.items)
    if unknown or state.imports:
        reason = f"ecos has not read {', '.join(unknown) or 'all issues yet'}."
        yield unchecked("circles", reason, "`ecos doctor` says why.")
    for path in find_cycles(plans, cache(build_work_for_readers(state, None).list_awaited_items)):
        if names := sorted(_name(one, state) for one in plans.intersection(path)):
            yield Finding(
                f"circle:{'+'.join(names)}",
                "Each of these waits for the next, as a blocker or as a part, so none can finish first: "
                f"{' → '.join(_name(one, state) for one in path)}.",
                "Remove one link with `/ecos unlink`, or let it point at the one part that is needed.",
                Level.WRONG,
            )


def sessions(setup: Setup) -> Iterator[Finding]:
    if not setup.ledger:
        yield unchecked("sessions", "Sessions are in the ledger.")
    for name, session in sorted(SESSIONS.of(setup.state).items()):
        if session.closed is None:
            yield from _session(name, session, setup)
    if unread := [one for one in divergent(setup) if one not in setup.deciders]:
        reason = f"The bot did not show the notes of {', '.join(unread)}."
        yield unchecked("sessions", reason, START_THE_BOT)


def divergent(setup: Setup) -> list[SessionId]:
    """The open sessions whose copies can differ."""
    return sorted(
        name
        for name, one in SESSIONS.of(setup.state).items()
        if one.closed is None and one.strategy is Strategy.EVENTUAL and setup.members > 1
    )


def _session(name: SessionId, session: Session, setup: Setup) -> Iterator[Finding]:
    which = f"The session of {_name(session.item, setup.state)}"
    if session.replicas > setup.members:
        yield Finding(
            f"session-copies:{name}",
            f"{which} asked for {session.replicas} copies, and has {setup.members}.",
            f"Run {session.replicas} members, or close it and create one without --replicas.",
        )
    if (
        session.strategy is Strategy.STRONG
        and len(session.logged) >= LIMIT_WARNING_FRACTION * MAX_LOGGED_NOTES
    ):
        yield Finding(
            f"session-strong:{name}",
            f"{which} is strong, which suits few notes. It has {len(session.logged):,} of at most {MAX_LOGGED_NOTES:,}.",
            "Close it, and create one with --sync-strategy eventual-consistency.",
        )
    if len(writers := setup.deciders.get(name, ())) > 1:
        yield Finding(
            f"session-eventual:{name}",
            f"{which} is eventually consistent, but {', '.join(sorted(writers))} take tasks or decide in it. "
            "At replicas that are cut off, two can take the same task or decide differently without noticing.",
            "Claim issues instead, or close it and create one with --sync-strategy strong.",
        )


def _name(item: IssueId, state: State) -> str:
    home = state.repositories.get(item.repo)
    return f"{home.snapshot.name if home else item.repo}#{item.number}"
