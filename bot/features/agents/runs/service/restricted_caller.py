"""Leaves out the words that nobody has allowed from what a runner's agent reads of items other than its issue."""

from collections.abc import Sequence
from dataclasses import dataclass, fields

from bot.api.attributed_text import AttributedText
from bot.api.caller import Caller
from bot.basics.record import replace
from bot.basics.vocabulary import OPERATOR_LOGIN, Instant, IssueId, RepoId
from bot.features.agents.runs.service.consent import fetch_writers
from bot.record.observed import PLACEHOLDER_USER_ID
from bot.record.snapshots import Actor
from bot.state.feature_tables.approvals import DESCRIPTION_PLACEHOLDER_TIME
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.consent import NOTED_REQUESTS, RequestKind, WorkRequest, move_to_end_of_second
from bot.work.named_people import NamedPeople
from bot.work.reasons import StatusReason
from bot.work.requests import attach_consents, list_description_requests


@dataclass(frozen=True, slots=True, kw_only=True)
class RestrictedCaller(Caller):
    """An agent that may read only what ``people`` have written or allowed, and what ecos and agents have added."""

    people: NamedPeople

    @classmethod
    def restrict(cls, caller: Caller, people: NamedPeople | None) -> RestrictedCaller:
        """Return ``caller`` with this restriction. If ``people`` are not known, only the operator is named."""
        values = {field.name: getattr(caller, field.name) for field in fields(Caller)}
        return cls(**values, people=people or NamedPeople())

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
            noted = NOTED_REQUESTS.of(self.state).get(item, ())
            requests += (row for row in noted if row.kind is RequestKind.FEEDBACK and created_at <= row.at)
        return replace(text, readable=await self._are_allowed([attach_consents(row, self.state) for row in requests]))

    async def attribute_title_and_body(self, item: IssueId) -> tuple[AttributedText, AttributedText]:
        requests = list_description_requests(item, self.build_work_model())
        title, body = await super().attribute_title_and_body(item)
        if await self._are_allowed(requests):
            return title, body
        return replace(title, readable=False), replace(body, readable=False)

    def _remove_untrusted_quotes(self, item: IssueId, reason: StatusReason) -> StatusReason:
        return replace(reason, quotes=())

    async def _are_allowed(self, requests: Sequence[WorkRequest]) -> bool:
        state = self.state
        own_accounts = (PLACEHOLDER_USER_ID, state.app and state.app.user)
        requests = [request for request in requests if request.by.id not in own_accounts]
        writers = await fetch_writers(self, self.people, requests)
        return not self.people.list_unallowed(requests, lambda *writer: writer in writers)
