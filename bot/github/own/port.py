"""Two wrappers of GitHub: one notes and seals what ecos writes with a user's token, the other attributes it."""

from collections.abc import Callable
from dataclasses import replace

from bot.errors import Outage
from bot.github.own.attribution import Attribution, item_of, text_in
from bot.github.own.authorship import Authorship
from bot.github.own.deeds import split
from bot.github.own.journal import Journal
from bot.github.own.seal import sealed
from bot.github.own.writer_mark import WriterMark, add_writer_mark
from bot.github.port import Answer, Call, GitHub, NoAnswer, Outcome
from bot.github.reconcile import date_of
from bot.github.writes.marker import marker_of, marks_kept
from bot.state.repo_settings import resolve_settings
from bot.text.templates import MessageTemplates
from bot.vocabulary import Duration, Instant, RepoName, UserId

TEXTS = MessageTemplates(__file__)
RESOLUTION = Duration(1_000)
"""GitHub's times are whole seconds."""
UNANSWERED = Duration(30_000)
"""For so long after a write without an answer, what GitHub shows may be its effect."""
ANSWERED = Duration(10_000)
"""GitHub may date an event a little after its answer."""
_USER = Call(None, "GET", "/user")


class Attributed:
    """Implements ``GitHub``: its answers show a bot as the author of what ecos wrote with a token.

    Such a comment keeps the user's name when an App edits it, so it gets a seal again. Each comment that is sent
    gets the mark of this installation.
    """

    def __init__(self, github: GitHub, attribution: Attribution) -> None:
        self._github = github
        self._attribution = attribution

    async def send(self, call: Call) -> Outcome:
        attribution = self._attribution
        where = _text_place(call)
        if where and where[1] != "issues" and (mark := attribution.lookout.make_mark()):
            call = _add_mark(call, mark, where[0])
        if where and (created := attribution.inherited.get(where[1])) is not None:
            call = _sealed(call, attribution.authorship, created)
        outcome = await self._github.send(call)
        attribution.lookout.note_date(date_of(outcome))
        try:
            return attributed(call, outcome, self._attribution)
        except Outage as outage:
            return NoAnswer(str(outage), sent=True)


def attributed(call: Call, outcome: Outcome, attribution: Attribution) -> Outcome:
    """Raises Outage if there is a journal, and it fails."""
    if not isinstance(outcome, Answer):
        return outcome
    body = attribution.answer(call.path, outcome.body)
    return outcome if body is outcome.body else replace(outcome, body=body)


class Sealing:
    """Implements ``GitHub`` for a user's token. Each write is in the journal before it is sent.

    ``_heard``: an answer with GitHub's time, and when it came. Writes are matched by GitHub's clock, not by ours.
    """

    def __init__(
        self, github: GitHub, attribution: Attribution, journal: Journal, now: Callable[[], Instant]
    ) -> None:
        self._github = github
        self._attribution = attribution
        self._journal = journal
        self._now = now
        self._heard: tuple[Answer, Instant] | None = None

    async def send(self, call: Call) -> Outcome:
        """Nothing is asked before it is known whose token it is, since no answer could be attributed."""
        if self._attribution.user is None and call.path != _USER.path:
            outcome = await self.send(_USER)
            if self._attribution.user is None:
                why = f"status {outcome.status}" if isinstance(outcome, Answer) else outcome.reason
                return NoAnswer(f"GitHub does not say whose token it is: {why}", sent=False)
        sent = False
        try:
            deeds = []
            if call.writes:
                call = _sealed(call, self._attribution.authorship, self._githubs_time())
                deeds = self._begin(call)
            outcome = await self._github.send(call)
            sent = True
            self._hear(call, outcome)
            self._end(call, outcome, deeds)
        except Outage as outage:
            return NoAnswer(str(outage), sent)
        return outcome

    def _begin(self, call: Call) -> list[int]:
        now = self._githubs_time()
        times = Instant(now - RESOLUTION), Instant(now + UNANSWERED)
        return [self._journal.begin(what, *times) for what in self._attribution.deeds.of_call(call)]

    def _hear(self, call: Call, outcome: Outcome) -> None:
        if not isinstance(outcome, Answer):
            return
        if "date" in outcome.headers:
            self._heard = Answer(outcome.status, outcome.headers), self._now()
        match outcome:
            case Answer(status=200, body={"id": int(user)}) if call.path == _USER.path:
                self._write_as(UserId(user))
            case Answer(status=200 | 201) if _text_place(call) and (text := text_in(outcome.body)):
                if call.method == "POST":  # `gh` may have switched to another account
                    self._write_as(text.by)
                self._attribution.authorship.note(text)
            case Answer(status=200, body={"id": int(id_), "number": _}):
                if (item := item_of(outcome.body)) is not None:
                    self._attribution.deeds.issues[id_] = item
            case _:
                pass

    def _end(self, call: Call, outcome: Outcome, deeds: list[int]) -> None:
        """A reaction that is there already gets the status 200, and stays whose it was."""
        match outcome:
            case Answer(status) if status >= 500 or status == 408:
                return
            case NoAnswer(sent=True):
                return
            case Answer(status):
                done = status == 201 if call.path.endswith("/reactions") else status < 300
            case _:
                done = False
        for deed in deeds:
            if done:
                self._journal.end(deed, Instant(self._githubs_time() + ANSWERED))
            else:
                self._journal.cancel(deed)

    def _write_as(self, user: UserId) -> None:
        self._journal.add_user(user, Instant(self._githubs_time() + RESOLUTION))
        self._attribution.user = user

    def _githubs_time(self) -> Instant:
        """A little behind, never ahead."""
        now = self._now()
        if self._heard is None or (date := date_of(self._heard[0])) is None:
            return now
        return Instant(date + max(0, now - self._heard[1]))


def _add_mark(call: Call, mark: WriterMark, repo: RepoName) -> Call:
    body = call.body or {}
    return replace(call, body={**body, "body": add_writer_mark(body["body"], mark, repo)})


def _sealed(call: Call, authorship: Authorship, at: Instant) -> Call:
    """A comment that ecos keeps up to date gets no note: it says so by itself."""
    if (where := _text_place(call)) is None or call.body is None:
        return call
    state = authorship.state()
    text = call.body["body"]
    home = state.resolve_repository_name(where[0])
    language = resolve_settings(state, home.snapshot if home else None).language
    note = "" if marks_kept(marker_of(text)) else str(TEXTS[language].note())
    key = authorship.journal.key if authorship.journal else b""
    return replace(call, body={**call.body, "body": sealed(text, note, key, at, where[1])})


def _text_place(call: Call) -> tuple[RepoName, str] | None:
    """Where ``call`` writes a whole text: a comment, or a new issue."""
    where = split(call.path) if call.writes and "body" in (call.body or ()) else None
    return where if where and (where[1] == "issues" or "/comments" in where[1]) else None
