"""Finds master issues that wait for themselves, and sessions whose sync strategy does not fit their use."""

from collections.abc import Iterator
from functools import cache

from bot.basics.vocabulary import IssueId
from bot.cli.checkup.design.model import (
    START_BOT_ADVICE,
    DesignDiagnosis,
    DiagnosisLevel,
    InspectedSetup,
    report_unchecked,
)
from bot.record.session import NoteConsistencyStrategy, SessionId
from bot.state.cycles import find_cycles
from bot.state.feature_tables.sessions import LIMIT_WARNING_FRACTION, MAX_LOGGED_NOTES, SESSIONS, SessionRecord
from bot.state.model import State
from bot.state.reachability import is_importing
from bot.state.repo_settings import find_master_issues
from bot.work.status import build_work_for_readers


def check_master_cycles(setup: InspectedSetup) -> Iterator[DesignDiagnosis]:
    """Report each cycle of blockers and parts that makes a master issue wait for itself."""
    state = setup.state
    plans = find_master_issues(setup.state)
    if not setup.ledger:
        yield report_unchecked("circles", "The links between master issues are in the database.")
        return
    unknown = [str(ref) for ref in state.policy.masters if state.resolve_repository_name(ref.repo) is None]
    unknown += (_format_item(item, state) for item in sorted(plans) if item not in state.items)
    if unknown or is_importing(state):
        reason = f"ecos has not read {', '.join(unknown) or 'all issues yet'}."
        yield report_unchecked("circles", reason, "`ecos doctor` says why.")
    for path in find_cycles(plans, cache(build_work_for_readers(state, None).list_awaited_items)):
        if names := sorted(_format_item(item, state) for item in plans.intersection(path)):
            yield DesignDiagnosis(
                f"circle:{'+'.join(names)}",
                "Each of these waits for the next, as a blocker or as a part, so none can finish first: "
                f"{' → '.join(_format_item(item, state) for item in path)}.",
                "Remove one link with `/ecos unlink`, or let it point at the one part that is needed.",
                DiagnosisLevel.WRONG,
            )


def check_sessions(setup: InspectedSetup) -> Iterator[DesignDiagnosis]:
    if not setup.ledger:
        yield report_unchecked("sessions", "Sessions are in the database.")
    for name, session in sorted(SESSIONS.of(setup.state).items()):
        if session.closed is None:
            yield from _check_session(name, session, setup)
    if unread := [
        session_id for session_id in list_sessions_that_can_diverge(setup) if session_id not in setup.deciders
    ]:
        reason = f"The bot did not show the notes of {', '.join(unread)}."
        yield report_unchecked("sessions", reason, START_BOT_ADVICE)


def list_sessions_that_can_diverge(setup: InspectedSetup) -> list[SessionId]:
    """Return the open sessions whose copies can differ: the eventually consistent ones, if several members
    keep them.
    """
    return sorted(
        name
        for name, session in SESSIONS.of(setup.state).items()
        if session.closed is None
        and session.strategy is NoteConsistencyStrategy.EVENTUAL
        and setup.acting_member_count > 1
    )


def _check_session(name: SessionId, session: SessionRecord, setup: InspectedSetup) -> Iterator[DesignDiagnosis]:
    """Warn if a session has too few copies, is strong and nearly full, or is eventual although several decide in it."""
    subject = f"The session of {_format_item(session.item, setup.state)}"
    if session.replicas > setup.acting_member_count:
        yield DesignDiagnosis(
            f"session-copies:{name}",
            f"{subject} asked for {session.replicas} copies, and has {setup.acting_member_count}.",
            f"Run {session.replicas} members, or close it and create one without --replicas.",
        )
    if (
        session.strategy is NoteConsistencyStrategy.STRONG
        and len(session.logged) >= LIMIT_WARNING_FRACTION * MAX_LOGGED_NOTES
    ):
        yield DesignDiagnosis(
            f"session-strong:{name}",
            f"{subject} is strong, which suits few notes. "
            f"It has {len(session.logged):,} of at most {MAX_LOGGED_NOTES:,}.",
            "Close it, and create one with --sync-strategy eventual-consistency.",
        )
    if len(writers := setup.deciders.get(name, ())) > 1:
        yield DesignDiagnosis(
            f"session-eventual:{name}",
            f"{subject} is eventually consistent, but {', '.join(sorted(writers))} take tasks or decide in it. "
            "At replicas that are cut off, two can take the same task or decide differently without noticing.",
            "Claim issues instead, or close it and create one with --sync-strategy strong.",
        )


def _format_item(item: IssueId, state: State) -> str:
    repository = state.repositories.get(item.repo)
    return f"{repository.snapshot.name if repository else item.repo}#{item.number}"
