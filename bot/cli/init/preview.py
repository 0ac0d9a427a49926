"""What ecos would write on GitHub under a policy, from the texts that the server would use."""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from bot.cli.client.ledger import Opened
from bot.cli.init.files import Answers
from bot.cli.output.formatting import marked, unmarked
from bot.cli.scan.session import Session
from bot.features.rollup.wanted import choose_roll_up_renderer
from bot.orchestrator.inputs import adoption
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.proposal import render_adoption_previews
from bot.orchestrator.scan_view import trust_unknown_writers
from bot.state.views import get_issue_ref
from bot.system.clock import wall_clock
from bot.vocabulary import IssueRef

LINES = 8
"""Of the comment; `ecos status` shows all."""


@dataclass(frozen=True, slots=True)
class Preview:
    """``comment``: all that ecos posts until it is adopted, ``on`` a master issue. ``adopted``: what it keeps then."""

    on: IssueRef | None
    comment: str | None
    adopted: tuple[str, ...]

    def lines(self, login: str) -> Iterator[str]:
        if self.comment is None:
            yield f"Once it runs, ecos answers commands as {login}, and posts nothing unasked."
        else:
            yield f"Once it runs, ecos answers commands as {login}, and posts this comment on {self.on}:\n"
            rows = [row for row in unmarked(self.comment).splitlines() if row.strip()]
            yield marked("\n".join([*rows[:LINES], *(["…"] if rows[LINES:] else [])]), "  ")
        yield "\nIf you adopt it, it also makes these, and keeps them up to date:"
        yield from (f"  {line}" for line in self.adopted)
        yield "GitHub notifies the subscribers of each issue. ecos closes nothing, and holds back no pull request."


def preview(session: Session, ledger: Opened, answers: Answers) -> Preview:
    """Links count where rights are unknown, so ecos writes at most this."""
    state = trust_unknown_writers(session.state)
    state.policy = replace(answers, adopted=False).policy()
    audience = Audience(state, ledger.history.text, ledger.pages, now=wall_clock())
    installations = {state.repositories[repo].installation for repo in session.repos}
    adopted = tuple(unmarked(line) for line in render_adoption_previews(installations, audience))
    if (item := adoption.find_proposal_issue(state)) is None:
        return Preview(None, None, adopted)
    home = state.repositories[item.repo].snapshot
    render = choose_roll_up_renderer(
        item, Audience(state, audience.words, ledger.pages, home, audience.now)
    )
    return Preview(get_issue_ref(state, item), render(None) if render else None, adopted)
