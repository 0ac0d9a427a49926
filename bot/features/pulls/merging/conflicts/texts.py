"""Words the conflict of a pull request with an earlier one of its request."""

from bot.basics.vocabulary import IssueId, Language
from bot.features.pulls.merging.request.repair_advice import will_runner_repair
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.merges import MergeNote
from bot.text.templates import Markdown, MessageTemplates
from bot.work.repairs import is_by_script

_TEXTS = MessageTemplates(__file__)


def explain_mutual_conflict(note: MergeNote, pull: IssueId, audience: Audience, language: Language) -> Markdown:
    """Say which of the two merges, and what becomes of ``pull``. The reader must be allowed to see the other."""
    return _TEXTS[language].mutual_conflict(
        other=audience.render_item_link(note.items[0]),
        names=note.names if audience.may_read_code(pull.repo) else (),
        is_promised=will_runner_repair(pull, audience.work),
        is_by_script=is_by_script(pull, audience.state),
    )
