"""Says whom a request waits for and how to allow it, in the same sentences for every view."""

from bot.basics.vocabulary import IssueId, Language
from bot.orchestrator.say.audience import Audience
from bot.record.kind import kind
from bot.record.message import Message
from bot.state.feature_tables.consent import RequestWait
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)
MAX_NAMED_LOGINS = 5


@kind("request-wait-announced")
class RequestWaitAnnounced(Message):
    """The comment that says whom a request waits for."""

    wait: RequestWait

    def render(self, audience: Audience) -> str:
        language = audience.language
        return TEXTS[language].announced(
            people=_name_people(self.wait, language, has_mentions=True),
            what=_describe_request(self.wait, "", language),
        )


def explain_request_wait(item: IssueId, wait: RequestWait, audience: Audience, language: Language) -> Markdown:
    """Explain why ``item`` waits, as the rest of a sentence that begins with its name."""
    say = TEXTS[language]
    if not audience.can_see_item(wait.item):
        return say.waits_elsewhere()
    return say.waits(
        people=_name_people(wait, language, has_mentions=False),
        what=_describe_request(wait, audience.render_item_link(wait.item) if wait.item != item else "", language),
        name=str(audience.render_short_name(wait.item)),
        profile=wait.profile,
        in_thread=audience.where is not None,
    )


def _name_people(wait: RequestWait, language: Language, *, has_mentions: bool) -> Markdown:
    # The runner's request has validated each login.
    names = [Markdown(f"@{login}") if has_mentions else login for login in wait.logins[:MAX_NAMED_LOGINS]]
    return TEXTS[language].people(names=names, includes_writers=wait.includes_writers)


def _describe_request(wait: RequestWait, place: str, language: Language) -> Markdown:
    return TEXTS[language].request(kind=wait.kind.value, login=wait.by.login, place=place)
