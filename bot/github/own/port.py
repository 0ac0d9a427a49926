"""Two wrappers of ``GitHub``: one records and seals what ecos writes with a user's token, and the other
attributes those writes to a bot's account.
"""

from collections.abc import Callable
from copy import replace

from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration, Instant, RepoName, UserId
from bot.github.own.attribution import AuthorRewriter, find_item_ref, parse_observed_text
from bot.github.own.authorship import AuthorshipResolver
from bot.github.own.journal import OwnWriteJournal
from bot.github.own.seal import append_seal
from bot.github.own.write_keys import parse_pull_path, split_issues_path
from bot.github.own.writer_mark import WriterMark, add_writer_mark
from bot.github.port import Call, GitHub, GitHubAnswer, NoAnswer, Outcome
from bot.github.reconcile import read_date_header
from bot.github.writes.marker import find_marker, is_kept_comment_marker
from bot.state.repo_settings import resolve_settings
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)
GITHUB_TIME_RESOLUTION = Duration(1_000)
"""The precision of GitHub's times, which are whole seconds."""
UNANSWERED_WRITE_WINDOW = Duration(30_000)
"""For this long after a write without an answer, a change that GitHub shows may be the effect of that write."""
ANSWERED_WRITE_WINDOW = Duration(10_000)
"""For this long after the answer to a write, a change may be its effect, since GitHub may date an event a
little after its answer.
"""
_CURRENT_USER_CALL = Call(None, "GET", "/user")


class AttributingGitHub:
    """Implements ``GitHub`` with answers that show a bot as the author of what ecos wrote with a token.

    Such a comment keeps the user's name when an App edits it, so it gets a seal again. Each comment that is
    sent gets the writer mark of this installation.
    """

    def __init__(self, github: GitHub, attribution: AuthorRewriter) -> None:
        self._github = github
        self._attribution = attribution

    async def send(self, call: Call) -> Outcome:
        attribution = self._attribution
        location = _find_text_destination(call)
        if location and location[1].startswith("issues/") and (mark := attribution.rival_detector.make_mark()):
            call = _add_writer_mark_to_call(call, mark, location[0])
        if location and (created := attribution.inherited_comments.get(location[1])) is not None:
            call = _seal_call(call, attribution.authorship, created)
        outcome = await self._github.send(call)
        attribution.rival_detector.record_github_time(read_date_header(outcome))
        try:
            return attribute_outcome(call, outcome, self._attribution)
        except Outage as outage:
            return NoAnswer(str(outage), sent=True)


def attribute_outcome(call: Call, outcome: Outcome, attribution: AuthorRewriter) -> Outcome:
    """Return ``outcome`` with ecos's writes in its body attributed to a bot's account. Raises Outage if there
    is a journal and it fails.
    """
    if not isinstance(outcome, GitHubAnswer):
        return outcome
    body = attribution.attribute_body(call.path, outcome.body)
    return outcome if body is outcome.body else replace(outcome, body=body)


class SealingGitHub:
    """Implements ``GitHub`` for a user's token: it seals each text, and records each write in the journal
    before it is sent.
    """

    def __init__(
        self, github: GitHub, attribution: AuthorRewriter, journal: OwnWriteJournal, now: Callable[[], Instant]
    ) -> None:
        self._github = github
        self._attribution = attribution
        self._journal = journal
        self._now = now
        self._last_dated_answer: tuple[GitHubAnswer, Instant] | None = None
        """The last answer that had GitHub's time, and when it came. Writes are matched by GitHub's clock, not
        by ours.
        """

    async def send(self, call: Call) -> Outcome:
        """Send ``call``, after sealing its text and recording it in the journal if it is a write.

        No other call is sent before it is known whose token is in use, since no answer could be attributed.
        """
        if self._attribution.user is None and call.path != _CURRENT_USER_CALL.path:
            outcome = await self.send(_CURRENT_USER_CALL)
            if self._attribution.user is None:
                problem = f"status {outcome.status}" if isinstance(outcome, GitHubAnswer) else outcome.reason
                return NoAnswer(f"GitHub does not say whose token it is: {problem}", sent=False)
        sent = False
        try:
            write_ids = []
            if call.is_write:
                call = _seal_call(call, self._attribution.authorship, self._estimate_github_time())
                write_ids = self._record_pending_writes(call)
            outcome = await self._github.send(call)
            sent = True
            self._learn_from_outcome(call, outcome)
            self._finish_pending_writes(call, outcome, write_ids)
        except Outage as outage:
            return NoAnswer(str(outage), sent)
        return outcome

    def _record_pending_writes(self, call: Call) -> list[int]:
        """Record in the journal the changes that ``call`` is about to make, and return the ids of the records."""
        now = self._estimate_github_time()
        times = Instant(now - GITHUB_TIME_RESOLUTION), Instant(now + UNANSWERED_WRITE_WINDOW)
        return [
            self._journal.begin_write(write_key, *times)
            for write_key in self._attribution.write_keys.build_keys_for_call(call)
        ]

    def _learn_from_outcome(self, call: Call, outcome: Outcome) -> None:
        """Learn from an answer GitHub's time, whose token is in use, the id of a text that ecos posted, or
        the id of an issue.
        """
        if not isinstance(outcome, GitHubAnswer):
            return
        if "date" in outcome.headers:
            self._last_dated_answer = GitHubAnswer(outcome.status, outcome.headers), self._now()
        match outcome:
            case GitHubAnswer(status=200, body={"id": int(user)}) if call.path == _CURRENT_USER_CALL.path:
                self._set_token_user(UserId(user))
            case GitHubAnswer(status=200 | 201) if _find_text_destination(call) and (
                text := parse_observed_text(outcome.body)
            ):
                if call.method == "POST":  # `gh` may have switched to another account
                    self._set_token_user(text.by)
                self._attribution.authorship.record_own_text(text)
            case GitHubAnswer(status=200, body={"id": int(id_), "number": _}):
                if (item := find_item_ref(outcome.body)) is not None:
                    self._attribution.write_keys.issues_by_id[id_] = item
            case _:
                pass

    def _finish_pending_writes(self, call: Call, outcome: Outcome, write_ids: list[int]) -> None:
        """Confirm or cancel the journal's records of ``call`` according to its outcome. They stay as they are
        if the effect is uncertain.

        Adding a reaction that is there already gets the status 200, and that reaction keeps its author.
        """
        match outcome:
            case GitHubAnswer(status) if status >= 500 or status == 408:
                return
            case NoAnswer(sent=True):
                return
            case GitHubAnswer(status):
                took_effect = status == 201 if call.path.endswith("/reactions") else status < 300
            case _:
                took_effect = False
        for write_id in write_ids:
            if took_effect:
                self._journal.confirm_write(write_id, Instant(self._estimate_github_time() + ANSWERED_WRITE_WINDOW))
            else:
                self._journal.cancel_write(write_id)

    def _set_token_user(self, user: UserId) -> None:
        self._journal.add_user(user, Instant(self._estimate_github_time() + GITHUB_TIME_RESOLUTION))
        self._attribution.user = user

    def _estimate_github_time(self) -> Instant:
        """Estimate GitHub's present time from its last answer. The estimate may be a little behind, but is never ahead.

        Before the first answer with a date, our own time is returned.
        """
        now = self._now()
        if self._last_dated_answer is None or (date := read_date_header(self._last_dated_answer[0])) is None:
            return now
        return Instant(date + max(0, now - self._last_dated_answer[1]))


def _add_writer_mark_to_call(call: Call, mark: WriterMark, repo: RepoName) -> Call:
    body = call.body or {}
    return replace(call, body={**body, "body": add_writer_mark(body["body"], mark, repo)})


def _seal_call(call: Call, authorship: AuthorshipResolver, sent_at: Instant) -> Call:
    """Return ``call`` with a seal, and a note for readers, below the text that it writes. Other calls are
    returned unchanged.

    A comment that ecos keeps up to date gets no note, since it says by itself that ecos wrote it.
    """
    if (location := _find_text_destination(call)) is None or call.body is None:
        return call
    state = authorship.state()
    text = call.body["body"]
    repository = state.resolve_repository_name(location[0])
    language = resolve_settings(state, repository.snapshot if repository else None).language
    note = "" if is_kept_comment_marker(find_marker(text)) else str(TEXTS[language].note())
    key = authorship.journal.key if authorship.journal else b""
    return replace(call, body={**call.body, "body": append_seal(text, note, key, sent_at, location[1])})


def _find_text_destination(call: Call) -> tuple[RepoName, str] | None:
    """Return the repository and the rest of the path if ``call`` writes a whole text, that is a comment or a
    new issue, and otherwise None.
    """
    if not call.is_write or "body" not in (call.body or ()):
        return None
    parent_path, _, resource = call.path.rpartition("/")
    if resource == "comments" and (pull := parse_pull_path(parent_path)):
        return pull.repo, f"pulls/{pull.number}/comments"
    location = split_issues_path(call.path)
    return location if location and (location[1] == "issues" or "/comments" in location[1]) else None
