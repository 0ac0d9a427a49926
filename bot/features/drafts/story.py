"""The history of a draft as sentences: who asked, what it depends on, what each step cost, and who approved it."""

import re
from collections.abc import Iterator, Sequence

from bot.crews import spelling
from bot.crews.brief import Brief
from bot.features.drafts.draft_history import Moment, drafts_of, life_of_draft
from bot.features.drafts.facts import CrewAnswered, DraftApproved, DraftAsked, Drafted, SectionEnded
from bot.features.drafts.inbounds import BRIEF
from bot.features.drafts.sentences import SECTION_ENDS
from bot.features.drafts.sentences import fact as spoken
from bot.frozen import dataclass
from bot.log.history import Reading
from bot.orchestrator.say.log_text import LogText, when, who
from bot.orchestrator.say.trace import Trace, Traced
from bot.record.draft import Spent
from bot.record.payload import Done
from bot.vocabulary import DraftId, IssueId, TextId

_NAME = re.compile("[0-9a-f]{8}")
"""The form of a draft's id."""


def _named(subject: str, history: Reading, say: LogText) -> Traced | None:
    life = life_of_draft(DraftId(subject), history) if _NAME.fullmatch(subject) else ()
    if not life:
        return None
    entries = {one.entry.index: one.entry for one in life}
    head = f"draft {subject} of {say.item(life[0].item)}"
    return Traced(tuple(entries.values()), (head, *_Story(say).tell(life)))


def _at(item: IssueId, history: Reading, say: LogText) -> Iterator[str]:
    moments = [one for one in drafts_of(item, history) if not isinstance(one.what, CrewAnswered)]
    if moments:
        yield "\nIts drafts and its section (`ecos why DRAFT` shows each in full):\n"
    for one in moments:
        yield f"- {when(one.entry.recorded_at)}: {_Story(say).line(one)}"


TRACE = Trace(_named, _at)


@dataclass(frozen=True, slots=True)
class _Story:
    """Briefs are read from the side table; if one is erased, its line says so."""

    say: LogText

    def tell(self, moments: Sequence[Moment]) -> Iterator[str]:
        """All events, in the order of the log."""
        brief: Brief | None = None
        for one in moments:
            if isinstance(one.what, CrewAnswered) and one.what.step == BRIEF:
                brief = self._brief(one.what.answer)
            yield f"\nentry {one.entry.index}, {when(one.entry.recorded_at)}: {self.line(one)}"
            yield from (f"    {line}" for line in self._more(one, brief))
            yield f"    in {one.cause}"

    def line(self, one: Moment) -> str:
        """One event as one sentence."""
        match one.what:
            case Done(already=already, status=status, request_id=request, details=details):
                ended = details.get(SectionEnded)
                how = "it was so already" if already else f"GitHub answered {status}"
                receipt = f", request {request}" if request else ""
                named = f"draft {one.draft}: " if one.draft else ""
                told = SECTION_ENDS[ended.end] if ended else "the section was looked at"
                return f"{named}{told}; {how}{receipt}"
            case DraftApproved(draft, _, by) if one.cause.startswith("crew:"):
                return (
                    f"draft {draft} stands by the word of {who(by)}, for whom it is kept up to date"
                )
            case CrewAnswered(draft, step):
                return f"draft {draft}: {'its facts were frozen' if step == BRIEF else f'{step} answered'}"
            case fact:
                return spoken(fact, self.say)

    def _more(self, one: Moment, brief: Brief | None) -> Iterator[str]:
        match one.what:
            case DraftAsked(anew=True):
                yield "because what the section rests on had changed"
            case CrewAnswered(_, step, spent=spent):
                yield _facts(brief) if step == BRIEF else _took(spent)
            case Drafted(trouble=str(trouble)):
                yield f"trouble: {trouble}"
            case _:
                return

    def _brief(self, text: TextId) -> Brief | None:
        words = self.say.audience.words(text)
        return None if words is None else spelling.brief_of(words)


def _facts(brief: Brief | None) -> str:
    if brief is None:
        return "they are erased"
    beyond = f", {brief.omitted} more were beyond what is looked at" if brief.omitted else ""
    return f"{len(brief.theory)} of the plan and {len(brief.work)} of work{beyond}"


def _took(spent: Spent) -> str:
    money = f", {spent.micros / 1_000_000:.4f} dollars" if spent.micros else ""
    return f"calls of the model: {spent.calls}, tokens: {spent.tokens}, {spent.millis} ms{money}"
