"""Turns what a runner reports about a commit into a record, and hands such records to later attempts."""

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, RepoId
from bot.findings.judged_commit import JudgedCommit
from bot.findings.stored import list_judged_commits, read_proof
from bot.record.codec import encode_document
from bot.record.proof import UnpublishedChange, clean_proof
from bot.record.text import Text
from bot.runner_api.runs import AttemptSpec, PushedWork
from bot.state.feature_tables.attempts import AGENT_RUNS, find_attempt
from bot.state.feature_tables.bookings import AttemptBooking
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS, PushedCommit, map_weakening_commits
from bot.state.feature_tables.removed_work import REMOVED_WORK
from bot.state.feature_tables.repair_causes import is_repair_for_whole_pull


def build_pushed_commit(
    calls: Calls, caller: Caller, booking: AttemptBooking, work: PushedWork, *, pull: IssueId, broke_off: bool
) -> tuple[PushedCommit, list[Text]]:
    """Return the record of ``work``, and the texts that must be stored with it."""
    issue = booking.item
    proof = clean_proof(work.proof) if work.proof else None
    if proof and not caller.for_terminal:
        # An agent may have this token, and could hide its diff behind another one.
        proof = replace(proof, diff_digest="")
    summary, tests, proof_text = (
        calls.build_text(words, issue) if words else None
        for words in (work.summary, "\n".join(work.tests), encode_document(proof).decode() if proof else "")
    )
    restored = proof.earlier_tests.restored_commits if proof and proof.earlier_tests else ()
    # Only known commits go into the log, from which nothing can be erased.
    known = (row.commit for rows in PUSHED_COMMITS.of(caller.state).values() for row in rows)
    attempt = find_attempt(AGENT_RUNS.of(caller.state).get(issue), caller.holder.agent, booking.token)
    pushed = PushedCommit(
        pull=pull,
        commit=work.commit,
        summary=summary.id if summary else None,
        tests=tests.id if tests else None,
        is_repair=booking.is_repair,
        broke_off=broke_off,
        proof=proof_text.id if proof_text else None,
        fails_earlier_tests=proof is not None and proof.fails_earlier_tests,
        ignores_failures=proof is not None and proof.ignores_failures,
        restored_commits=tuple(sorted({*restored}.intersection(known))),
        repairs_whole_pull=booking.is_repair and is_repair_for_whole_pull(issue, caller.state),
        starts_over=not booking.is_repair and issue in REMOVED_WORK.of(caller.state),
        sources=tuple(map(RepoId, work.sources)),
        triggers=attempt.triggers if attempt else (),
        has_uncovered_folders=proof is not None and bool(proof.uncovered_folders),
        lacks_work=proof is not None and any(change.may_be_work for change in proof.unpublished or ()),
    )
    return pushed, [text for text in (summary, tests, proof_text) if text]


def build_amended_proof(
    calls: Calls, caller: Caller, issue: IssueId, unpublished: tuple[UnpublishedChange, ...] | None
) -> list[Text]:
    """Return the proof of the last commit for ``issue`` with ``unpublished``, or nothing if that is no news."""
    pushed_commits = PUSHED_COMMITS.of(caller.state).get(issue)
    proof = read_proof(pushed_commits[-1], caller.get_stored_text) if pushed_commits else None
    if proof is None or unpublished in (None, proof.unpublished or ()):
        return []
    amended = clean_proof(replace(proof, unpublished=unpublished))
    return [calls.build_text(encode_document(amended).decode(), issue)]


def list_commits_to_judge(spec: AttemptSpec, issue: IssueId, caller: Caller) -> tuple[JudgedCommit, ...]:
    """List the earlier commits that the runner of ``spec`` needs to reach the same verdicts as the bot."""
    if spec.pull_request is None:
        return ()
    pull = IssueId(issue.repo, spec.pull_request)
    weakening = map_weakening_commits(pull, caller.state)
    return tuple(
        commit
        for judged_issue in sorted({issue, *weakening.values()})
        for commit in list_judged_commits(judged_issue, pull, caller.state, caller.get_stored_text)
    )
