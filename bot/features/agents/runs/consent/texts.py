"""Says whom a request waits for and how to allow it, in the same sentences for every view."""

from bot.basics.vocabulary import IssueId, Language
from bot.orchestrator.say.audience import Audience
from bot.record.comment import build_comment_anchor
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.feature_tables.consent import NOTED_REQUESTS, RequestWait
from bot.text.escape import quote_as_code
from bot.text.hidden_text import strip_hidden_text
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)
MAX_NAMED_LOGINS = 5
MAX_QUOTED_CHARS = 300


@kind("request-wait-announced")
class RequestWaitAnnounced(Message):
    """The comment that says whom a request waits for."""

    wait: RequestWait

    def render(self, audience: Audience) -> str:
        language = audience.language
        return TEXTS[language].announced(
            people=_name_people(self.wait, language, has_mentions=True),
            what=_describe_request(self.wait, "", language),
            login=self.wait.by.login,
            can_delete=_ends_with_its_comment(self.wait, audience),
        )


def explain_request_wait(item: IssueId, wait: RequestWait, audience: Audience, language: Language) -> Markdown:
    """Explain why ``item`` waits, as the rest of a sentence that begins with its name."""
    say = TEXTS[language]
    if not audience.can_see_item(wait.item):
        return say.waits_elsewhere()
    return say.waits(
        people=_name_people(wait, language, has_mentions=False),
        what=_describe_request(wait, audience.render_item_link(wait.item) if wait.item != item else "", language),
        login=wait.by.login,
        quote=_quote_comment(wait, audience),
        earlier_count=wait.earlier_count,
        url=Markdown(audience.format_item_url(wait.item) + build_comment_anchor(wait.comment.id))
        if wait.comment and not audience.where
        else "",
        can_delete=_ends_with_its_comment(wait, audience),
        can_stop=wait.kind.has_words,
        name=str(audience.render_short_name(wait.item)),
        profile=wait.profile,
        in_thread=audience.where is not None,
    )


def _quote_comment(wait: RequestWait, audience: Audience) -> Markdown:
    """Quote the words of the request, except on GitHub: agents read threads, and another has other readers."""
    text = audience.words(wait.comment.text) if wait.comment and wait.comment.text and not audience.where else None
    return Markdown(quote_as_code(" ".join(strip_hidden_text(text).split()), MAX_QUOTED_CHARS) if text else "")


def _ends_with_its_comment(wait: RequestWait, audience: Audience) -> bool:
    """Return whether the request is only a comment that no attempt has read."""
    noted = NOTED_REQUESTS.of(audience.state).get(wait.item, ())
    alike = [row for row in noted if (row.kind, row.by.id, row.at) == (wait.kind, wait.by.id, wait.at)]
    return bool(alike) and all(row.comment for row in alike)


def _name_people(wait: RequestWait, language: Language, *, has_mentions: bool) -> Markdown:
    # The runner's request has validated each login.
    names = [Markdown(f"@{login}") if has_mentions else login for login in wait.logins[:MAX_NAMED_LOGINS]]
    return TEXTS[language].people(names=names, includes_writers=wait.includes_writers)


def _describe_request(wait: RequestWait, place: str, language: Language) -> Markdown:
    return TEXTS[language].request(kind=wait.kind.value, login=wait.by.login, place=place)
