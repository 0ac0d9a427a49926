"""Labels each text that goes to an agent with its author, and decides whether the agent may read it.

:class:`TextTrustChecker` creates these labelled texts.
"""

from abc import ABC, abstractmethod
from typing import Literal, TypedDict

from bot.basics.errors import Outage
from bot.basics.record import Record, replace
from bot.basics.vocabulary import Instant, IssueId, Permission, RepoId, TextId
from bot.github.own.agent_mark import has_agent_mark
from bot.record.snapshots import Actor
from bot.state.feature_tables.approvals import (
    DESCRIPTION_PLACEHOLDER_TIME,
    find_current_approval,
    is_agent_account,
    list_bot_editors,
)
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.reverts import has_title_of_revert
from bot.state.model import State
from bot.state.own_texts import is_users_account, is_users_description, is_users_login, may_be_edited_by_others
from bot.text.hidden_markup.removal import strip_hidden_markup
from bot.text.hidden_text import mark_block_quotes_as_untrusted, strip_hidden_text, strip_invisible_characters

TextOrigin = Literal["maintainer", "agent", "outsider"]
"""The kind of author that a text has: a person with triage access, an agent, or anybody else."""


_LEAST_TRUSTED_FIRST: tuple[TextOrigin, ...] = ("outsider", "agent", "maintainer")


def pick_least_trusted(*origins: TextOrigin) -> TextOrigin:
    """Return the origin that is trusted least among ``origins``."""
    return min(origins, key=_LEAST_TRUSTED_FIRST.index)


class AttributedTextRow(TypedDict):
    """The JSON form of a text with its author, as an agent receives it."""

    by: str
    origin: TextOrigin
    text: str | None
    """The text, or null if the agent may not read it."""


class AttributedText(Record):
    """A text for an agent, together with who wrote it and whether the agent may read it."""

    source: str | None
    """The text as it was written, or ``None`` if it was erased."""
    by: str
    """The name of the author, or an empty string if anybody can influence the text."""
    origin: TextOrigin
    readable: bool
    """Whether an agent may read the text."""
    markdown: bool = True
    """Whether the text is Markdown. A title, a name or a path is not."""
    approved_by: str | None = None
    """The login of the person who vouched for the text in its current form."""
    has_foreign_markup: bool = False
    """Whether ``source`` is from GitHub and by somebody other than the user, who saw it only as it is rendered."""

    def remove_foreign_markup(self) -> AttributedText:
        """Return the text without the markup that GitHub does not show, unless it is the user's own."""
        if not (self.source and self.markdown and self.has_foreign_markup):
            return self
        return replace(self, source=strip_hidden_markup(self.source), has_foreign_markup=False)

    def strip_hidden_content(self) -> str | None:
        """Return the text without the parts that people do not see on GitHub, or None if it was erased.

        The text is returned even if it is not ``readable``, so pass it on only together with ``origin``.
        """
        source = self.remove_foreign_markup().source
        if source is None:
            return None
        if not self.markdown:  # GitHub prints all of it, as it does code
            return strip_invisible_characters(source)
        visible = strip_hidden_text(source)
        return mark_block_quotes_as_untrusted(visible) if self.readable else visible

    def get_readable_text(self) -> str | None:
        """Return the text without its hidden parts, or None if the agent may not read it or it was erased."""
        return self.strip_hidden_content() if self.readable else None

    def to_row(self, *, untrusted: bool = False) -> AttributedTextRow:
        """Return the JSON form of the text and its author.

        With ``untrusted``, the row includes the text whoever wrote it.
        """
        text = self.strip_hidden_content() if untrusted else self.get_readable_text()
        return {"by": self.by, "origin": self.origin, "text": text}


class TextTrustChecker(ABC):
    """Decides which texts agents may read, both for the agents that call ecos and for its own crews."""

    __slots__ = ()

    @property
    @abstractmethod
    def state(self) -> State: ...

    @abstractmethod
    def get_stored_text(self, text: TextId | None) -> str | None:
        """Return the content of the stored text with this id, or None if there is none."""

    @abstractmethod
    async def fetch_role(self, user: Actor, repo: RepoId) -> Permission:
        """Return the permission that ``user`` has in ``repo``. Raises Outage."""

    async def attribute_text(
        self, content: str | None, writer: Actor | ClaimHolder | None, repo: RepoId
    ) -> AttributedText:
        """Label ``content`` with its author, and decide whether agents may read it.

        Every text goes through this method on its way into an answer. ``writer`` is an account on GitHub,
        whoever called a tool, or ``None`` for a text that anybody can influence, such as the summary of a
        check.
        """
        if writer is None:
            return AttributedText(content, "", "outsider", readable=False, has_foreign_markup=True)
        if isinstance(writer, ClaimHolder):
            origin: TextOrigin = "agent" if writer.agent else "maintainer"
            is_foreign = not (writer.agent or is_users_login(writer.login, self.state))
            return AttributedText(content, str(writer), origin, readable=True, has_foreign_markup=is_foreign)
        origin = await self._classify_author(writer, repo)
        is_foreign = not is_users_account(writer, self.state)
        return AttributedText(
            content, writer.login, origin, readable=origin != "outsider", has_foreign_markup=is_foreign
        )

    async def attribute_comment(
        self,
        item: IssueId,
        content: str | None,
        author: Actor,
        created_at: Instant,
        *editors: Actor,
        edited_at: Instant | None = None,
    ) -> AttributedText:
        """Label a comment or review on ``item`` with its author, taking its editors into account.

        ``editors`` are further editors, which the log may lack. The result has the origin of its least
        trusted writer. An editor makes the text unreadable only if the policy sets ``skip_unreadable``.
        ``edited_at`` matters to a subclass for which a text must have been allowed as it stands.
        """
        attributed = await self.attribute_text(content, author, item.repo)
        all_editors = (*list_bot_editors(item, created_at, self.state), *editors)
        origins = [await self._classify_author(editor, item.repo) for editor in all_editors]
        if has_agent_mark(content or ""):
            origins.append("agent")
        origin = pick_least_trusted(attributed.origin, *origins)
        is_withheld = origin == "outsider" and self.state.policy.agent_rules.skip_unreadable
        is_edited = bool(all_editors) or may_be_edited_by_others(item, created_at, self.state)
        return replace(
            attributed,
            origin=origin,
            readable=attributed.readable and not is_withheld,
            has_foreign_markup=attributed.has_foreign_markup or is_edited,
        )

    async def attribute_title_and_body(self, item: IssueId) -> tuple[AttributedText, AttributedText]:
        """Return the title and the body of an item that ecos knows, each labelled with its author."""
        # Both are from one state, so that an edit during the wait for GitHub is not taken for approved.
        snapshot = self.state.items[item]
        approval = find_current_approval(item, self.state)
        is_users_own = is_users_description(item, self.state, self.get_stored_text)
        body = await self.attribute_comment(
            item, self.get_stored_text(snapshot.body) or "", snapshot.author, DESCRIPTION_PLACEHOLDER_TIME
        )
        body = replace(body, has_foreign_markup=not is_users_own)
        if approval is not None and body.origin != "maintainer":
            body = replace(body, readable=True, approved_by=approval.by.login)
        title = replace(body, source=self.get_stored_text(snapshot.title), markdown=False)
        if approval is None and has_title_of_revert(item, self.state):
            # It quotes the title of the work, which anybody may have written.
            title = replace(title, origin="agent", readable=False)
        return title, body

    async def _classify_author(self, author: Actor, repo: RepoId) -> TextOrigin:
        """Return whether ``author`` is a maintainer, an agent or an outsider in ``repo``.

        A person whose role cannot be fetched during an outage counts as an outsider.
        """
        if author.bot or not author.login:
            return "agent" if is_agent_account(author, repo, self.state) else "outsider"
        try:
            role = await self.fetch_role(author, repo)
        except Outage:
            return "outsider"
        return "maintainer" if role.is_at_least(Permission.TRIAGE) else "outsider"
