"""Leaves out the words that nobody has allowed when a runner's agent looks up an item other than its issue."""

from collections.abc import Sequence
from dataclasses import dataclass, fields

from bot.api.attributed_text import AttributedText
from bot.api.caller import Caller
from bot.basics.record import replace
from bot.basics.vocabulary import OPERATOR_LOGIN, Instant, IssueId, RepoId
from bot.features.agents.runs.service.consent import fetch_writers
from bot.record.observed import PLACEHOLDER_USER_ID
from bot.record.snapshots import Actor
from bot.state.feature_tables.approvals import DESCRIPTION_PLACEHOLDER_TIME, find_current_approval
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.consent import NOTED_REQUESTS, RequestKind, WorkRequest, move_to_end_of_second
from bot.work.named_people import NamedPeople
from bot.work.reasons import StatusReason
from bot.work.requests import attach_consents


@dataclass(frozen=True, slots=True, kw_only=True)
class RestrictedCaller(Caller):
    """An agent that may read only what ``people`` have written or allowed, and what ecos and agents have added."""

    people: NamedPeople

    @classmethod
    def restrict(cls, caller: Caller, people: NamedPeople) -> RestrictedCaller:
        return cls(**{field.name: getattr(caller, field.name) for field in fields(Caller)}, people=people)

    async def attribute_text(
        self, content: str | None, writer: Actor | ClaimHolder | None, repo: RepoId
    ) -> AttributedText:
        text = await super().attribute_text(content, writer, repo)
        # Of a note, an answer or feedback, only the login is known here.
        if isinstance(writer, ClaimHolder) and not writer.agent and writer.login != OPERATOR_LOGIN:
            return replace(text, readable=self.people.names(Actor.from_login(writer.login)))
        return text

    async def attribute_comment(
        self,
        item: IssueId,
        content: str | None,
        author: Actor,
        created_at: Instant,
        *editors: Actor,
        edited_at: Instant | None = None,
    ) -> AttributedText:
        text = await super().attribute_comment(item, content, author, created_at, *editors, edited_at=edited_at)
        if not text.readable or created_at == DESCRIPTION_PLACEHOLDER_TIME:
            return text
        written_at = move_to_end_of_second(edited_at) if edited_at else created_at
        requests = [WorkRequest(RequestKind.FEEDBACK, author, written_at, item)]
        if edited_at:  # ecos records when somebody has edited another's comment, but not which one.
            requests += (row for row in self._list_noted(item, RequestKind.FEEDBACK) if created_at <= row.at)
        return replace(text, readable=await self._are_allowed(requests))

    async def attribute_title_and_body(self, item: IssueId) -> tuple[AttributedText, AttributedText]:
        snapshot = self.state.items[item]
        approval = find_current_approval(item, self.state)
        writer = approval.by if approval and snapshot.author.bot else snapshot.author
        requests = [
            WorkRequest(RequestKind.TEXT, writer, snapshot.created_at, item),
            *self._list_noted(item, RequestKind.EDIT),
        ]
        title, body = await super().attribute_title_and_body(item)
        if await self._are_allowed(requests):
            return title, body
        return replace(title, readable=False), replace(body, readable=False)

    def _remove_untrusted_quotes(self, item: IssueId, reason: StatusReason) -> StatusReason:
        return replace(reason, quotes=())

    def _list_noted(self, item: IssueId, kind: RequestKind) -> list[WorkRequest]:
        return [request for request in NOTED_REQUESTS.of(self.state).get(item, ()) if request.kind is kind]

    async def _are_allowed(self, requests: Sequence[WorkRequest]) -> bool:
        state = self.state
        own_accounts = (PLACEHOLDER_USER_ID, state.app and state.app.user)
        requests = [attach_consents(request, state) for request in requests if request.by.id not in own_accounts]
        writers = await fetch_writers(self, self.people, requests)
        return not self.people.list_unallowed(requests, lambda *writer: writer in writers)
