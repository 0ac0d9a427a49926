"""A text on its way to an agent, with who wrote it. :class:`Passages` makes them."""

from abc import ABC, abstractmethod
from dataclasses import dataclass, replace
from typing import Literal, TypedDict

from bot.errors import Outage
from bot.github.own.agent_mark import has_agent_mark
from bot.record.snapshots import Actor
from bot.state.feature_tables.approvals import (
    DESCRIPTION_PLACEHOLDER_TIME,
    find_current_approval,
    is_agent_account,
    list_bot_editors,
)
from bot.state.feature_tables.claims import Holder
from bot.state.model import State
from bot.text.hidden import mark_block_quotes, strip_hidden_text, strip_invisible_characters
from bot.vocabulary import Instant, IssueId, Permission, RepoId, TextId

TextOrigin = Literal["maintainer", "agent", "outsider"]
"""A person with triage rights, an agent, or anybody else."""


_LEAST_TRUSTED_FIRST: tuple[TextOrigin, ...] = ("outsider", "agent", "maintainer")


def least_trusted(*origins: TextOrigin) -> TextOrigin:
    return min(origins, key=_LEAST_TRUSTED_FIRST.index)


class PassageRow(TypedDict):
    """``text`` is null if the agent may not read it."""

    by: str
    origin: TextOrigin
    text: str | None


@dataclass(frozen=True, slots=True)
class Passage:
    """``source``: as it was written; ``None`` if it was erased. ``markdown``: it is no title, name or path.

    ``approved_by``: the person who vouched for it as it is now.
    """

    source: str | None
    by: str
    origin: TextOrigin
    readable: bool
    markdown: bool = True
    approved_by: str | None = None

    def cleaned(self) -> str | None:
        """Without what people do not see, even if it is not ``readable``. Give it only together with ``origin``."""
        if self.source is None:
            return None
        if not self.markdown:  # GitHub prints all of it, as it does code
            return strip_invisible_characters(self.source)
        visible = strip_hidden_text(self.source)
        return mark_block_quotes(visible) if self.readable else visible

    def text(self) -> str | None:
        return self.cleaned() if self.readable else None

    def row(self, *, untrusted: bool = False) -> PassageRow:
        """``untrusted``: with its text, whoever wrote it."""
        text = self.cleaned() if untrusted else self.text()
        return {"by": self.by, "origin": self.origin, "text": text}


class Passages(ABC):
    """Decides what agents may read, for those that call ecos and for its own crews."""

    __slots__ = ()

    @property
    @abstractmethod
    def state(self) -> State: ...

    @abstractmethod
    def words(self, text: TextId | None) -> str | None: ...

    @abstractmethod
    async def role(self, user: Actor, repo: RepoId) -> Permission:
        """Raises Outage."""

    async def passage(
        self, words: str | None, writer: Actor | Holder | None, repo: RepoId
    ) -> Passage:
        """The way of every text into an answer. ``writer``: an account on GitHub, whoever called a tool, or ``None``
        for a text that anybody can influence, such as the summary of a check.
        """
        if writer is None:
            return Passage(words, "", "outsider", readable=False)
        if isinstance(writer, Holder):
            return Passage(words, str(writer), "agent" if writer.agent else "maintainer", True)
        origin = await self._origin(writer, repo)
        return Passage(words, writer.login, origin, readable=origin != "outsider")

    async def comment(
        self, item: IssueId, words: str | None, author: Actor, at: Instant, *editors: Actor
    ) -> Passage:
        """A comment or review at ``item`` that was created ``at`` this time, with ``editors`` that the log may lack.

        It has the origin of its least trusted writer. An editor makes it unreadable only with ``skip_unreadable``.
        """
        passage = await self.passage(words, author, item.repo)
        others = (*list_bot_editors(item, at, self.state), *editors)
        origins = [await self._origin(editor, item.repo) for editor in others]
        if has_agent_mark(words or ""):
            origins.append("agent")
        origin = least_trusted(passage.origin, *origins)
        withheld = origin == "outsider" and self.state.policy.agent_rules.skip_unreadable
        return replace(passage, origin=origin, readable=passage.readable and not withheld)

    async def passages(self, item: IssueId) -> tuple[Passage, Passage]:
        """The title and the body of a known item."""
        # Both are from one state, so that an edit during the wait for GitHub is not taken for approved.
        snapshot = self.state.items[item]
        approval = find_current_approval(item, self.state)
        body = await self.comment(
            item, self.words(snapshot.body) or "", snapshot.author, DESCRIPTION_PLACEHOLDER_TIME
        )
        if approval is not None and body.origin != "maintainer":
            body = replace(body, readable=True, approved_by=approval.by.login)
        return replace(body, source=self.words(snapshot.title), markdown=False), body

    async def _origin(self, author: Actor, repo: RepoId) -> TextOrigin:
        if author.bot or not author.login:
            return "agent" if is_agent_account(author, repo, self.state) else "outsider"
        try:
            role = await self.role(author, repo)
        except Outage:
            return "outsider"
        return "maintainer" if role.is_at_least(Permission.TRIAGE) else "outsider"
