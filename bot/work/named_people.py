"""Says for whom a runner works, and which requests therefore wait."""

from collections.abc import Callable, Iterable, Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import RepoId, UserId
from bot.record.snapshots import Actor
from bot.state.feature_tables.consent import RequestWait, WorkRequest

MayWrite = Callable[[UserId, RepoId], bool]


class NamedPeople(Record):
    """The people whom the user of a runner has named. The operator is always among them."""

    account: Actor | None = None
    """The account of the runner's own token. An App's token has none."""
    logins: tuple[str, ...] = ()
    includes_writers: bool = False
    """Whether everybody with write access is named. A bot is named only by its login."""

    def names(self, person: Actor) -> bool:
        """Return whether ``person`` is named, whatever their access is."""
        own = self.account
        if person.is_operator or (own and (person.id == own.id or person == Actor.from_login(own.login))):
            return True
        return person.login.casefold() in map(str.casefold, self.logins)

    def list_unallowed(self, requests: Iterable[WorkRequest], may_write: MayWrite) -> list[WorkRequest]:
        """List the ``requests`` that no named person has made or allowed."""
        return [
            request
            for request in requests
            if not any(map(self.names, request.people))
            if not any(may_write(person.id, request.item.repo) for person in self.list_possible_writers(request))
        ]

    def list_possible_writers(self, request: WorkRequest) -> list[Actor]:
        """List the people of ``request`` who would allow it if they had write access."""
        return [person for person in request.people if self.includes_writers and person.login and not person.bot]

    def describe_wait(self, unallowed: Sequence[WorkRequest], profile: str) -> RequestWait:
        """Describe the wait for the newest of ``unallowed``. Whoever allows that at its item allows the others too."""
        newest = max(reversed(unallowed), key=lambda request: request.at)
        with_words = [row for row in unallowed if row.kind.has_words and row.item.repo == newest.item.repo]
        # One comment may be noted twice: on arrival, and by an attempt.
        same = (row for row in with_words if (row.by.id, row.at, row.item) == (newest.by.id, newest.at, newest.item))
        earlier = {(row.by.id, row.at) for row in with_words} - {(newest.by.id, newest.at)}
        own = [self.account.login] if self.account else []
        # A bot allows nothing.
        logins = (login for login in dict.fromkeys((*own, *self.logins)) if not login.endswith("[bot]"))
        return RequestWait(
            item=newest.item,
            kind=newest.kind,
            by=newest.by,
            at=newest.at,
            profile=profile,
            logins=tuple(logins),
            includes_writers=self.includes_writers,
            names_others=bool(self.logins or self.includes_writers),
            comment=next((row.comment for row in same if row.comment), None),
            earlier_count=len(earlier),
        )
