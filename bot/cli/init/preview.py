"""Previews what ecos would write on GitHub under a new policy, using the same texts as the server."""

from collections.abc import Iterator
from copy import replace
from dataclasses import dataclass

from bot.basics.vocabulary import IssueRef
from bot.cli.client.ledger import LedgerView
from bot.cli.init.files import InitAnswers
from bot.cli.output.formatting import quote_lines, strip_github_markup
from bot.cli.scan.session import ScanSession
from bot.features.plans.rollup.write_preparation import choose_roll_up_renderer
from bot.orchestrator.inputs import adoption
from bot.orchestrator.say.adoption_draft import render_adoption_previews
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.scan_view import trust_unknown_writers
from bot.state.views import get_issue_ref
from bot.system.clock import wall_clock

MAX_COMMENT_LINES = 8
"""The number of lines of the previewed comment that are printed. `ecos status` shows all of them."""


@dataclass(frozen=True, slots=True)
class WritePreview:
    """What ecos would write on GitHub before and after the user adopts it."""

    on: IssueRef | None
    """The master issue on which ``comment`` would be posted."""
    comment: str | None
    """The only comment that ecos posts unasked until it is adopted."""
    adopted: tuple[str, ...]
    """Lines that describe what ecos keeps up to date once it is adopted."""

    def render_lines(self, login: str) -> Iterator[str]:
        """Yield the preview as text for the terminal. ``login`` is the account that ecos would write as."""
        if self.comment is None:
            yield f"Once it runs, ecos answers commands as {login}, and posts nothing unasked."
        else:
            yield f"Once it runs, ecos answers commands as {login}, and posts this comment on {self.on}:\n"
            rows = [row for row in strip_github_markup(self.comment).splitlines() if row.strip()]
            yield quote_lines(
                "\n".join([*rows[:MAX_COMMENT_LINES], *(["…"] if rows[MAX_COMMENT_LINES:] else [])]), "  "
            )
        yield "\nIf you allow it, it also makes these (a roll-up is a comment with a plan's progress):"
        yield from (f"  {line}" for line in self.adopted)
        yield "GitHub notifies the subscribers of each issue. ecos closes nothing, and holds back no pull request."


def build_write_preview(session: ScanSession, ledger: LedgerView, answers: InitAnswers) -> WritePreview:
    """Work out what ecos would write on GitHub under the policy that ``answers`` describe.

    A link counts even if its author's rights are unknown, so the result is the most that ecos would write.
    """
    state = trust_unknown_writers(session.state)
    state.policy = replace(answers, adopted=False).build_policy()
    audience = Audience(state, ledger.history.get_text, ledger.pages_base_url, now=wall_clock())
    installations = {state.repositories[repo].installation for repo in session.repos}
    adopted = tuple(strip_github_markup(line) for line in render_adoption_previews(installations, audience))
    if (item := adoption.find_adoption_issue(state)) is None:
        return WritePreview(None, None, adopted)
    repository = state.repositories[item.repo].snapshot
    render = choose_roll_up_renderer(
        item, Audience(state, audience.words, ledger.pages_base_url, repository, audience.now)
    )
    return WritePreview(get_issue_ref(state, item), render(None) if render else None, adopted)
