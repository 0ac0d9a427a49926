"""Describes the contents of the log for people, one sentence for each type."""

from typing import assert_never

from bot.frozen import dataclass
from bot.orchestrator.act.write_table import row_of
from bot.orchestrator.inputs.incoming_text import item_of, source_of
from bot.orchestrator.say.log_text import LogText, known_login, right_name
from bot.orchestrator.why.descriptions import sentence
from bot.record.action import (
    Action,
)
from bot.record.detail import WriteDetail
from bot.record.fact import Fact
from bot.record.inbound import (
    CheckAsked,
    CommentDeleted,
    CommentWritten,
    FeatureInbound,
    ImportEnded,
    Inbound,
    InstallationChanged,
    ItemChange,
    ItemDeleted,
    ItemTransferred,
    ItemWritten,
    MergeGroupChanged,
    OperatorSpoke,
    Pushed,
    RelationChanged,
    RepositoryChanged,
    ReviewDismissed,
    Source,
    SweepDue,
    TextDue,
    WorkFailed,
    WorkflowRan,
)
from bot.record.link import Origin
from bot.record.listed import PageListed
from bot.record.observed import Observed
from bot.state.keys import parse_item_key
from bot.text.escape import quoted
from bot.vocabulary import UserId


@dataclass(frozen=True, slots=True)
class Sentences(LogText):
    """One sentence for each inbound, fact and action."""

    def key(self, key: str) -> str:
        item = parse_item_key(key)
        return self.item(item) if item else key

    def received(self, inbound: Inbound) -> str:
        match inbound:
            case CommentWritten(_, item, comment, imported=True):
                return f"listed: {self.place(Origin(item.id, comment.id))}"
            case ItemWritten(_, item, relayed=True):
                return f"ecos edited lines of {self.item(item.id)}"
            case ItemWritten(_, item, imported=True):
                return f"listed: {self.item(item.id)}"
            case PageListed(source, _, _, items, texts, relations, _, pulls):
                counts = {
                    "items": items,
                    "texts": texts,
                    "relations": relations,
                    "pull requests": pulls,
                }
                summary = ", ".join(f"{name}: {len(some)}" for name, some in counts.items() if some)
                name = source.repository.name if source.repository else "a repository"
                return f"listed in {name}: {summary or 'nothing new'}"
            case CommentWritten(source, item, comment, edited):
                verb = "edited" if edited else "wrote"
                return f"{_name_sender(source)} {verb} {self.place(Origin(item.id, comment.id))}"
            case CommentDeleted(source, item, comment):
                return f"{_name_sender(source)} deleted {self.place(Origin(item.id, comment))}"
            case ItemWritten(source, item, change):
                verb = "changed" if change is ItemChange.OTHER else change.value
                return f"{_name_sender(source)}: {self.item(item.id)} {verb}"
            case ItemDeleted(source, item):
                return f"{_name_sender(source)} deleted {self.item(item)}"
            case ItemTransferred(source, item, to):
                where = f" to {self.item(to.id)}" if to else ""
                return f"{_name_sender(source)} transferred {self.item(item)}{where}"
            case RelationChanged(source, link, present):
                verb = "made" if present else "took away"
                return f"{_name_sender(source)} {verb} GitHub's own relation: {self.link(link)}"
            case RepositoryChanged(source, change):
                name = source.repository.name if source.repository else "a repository"
                if inbound.readers is not None:
                    return f"GitHub, asked: the collaborators of {name} changed"
                return f"{_name_sender(source)}: {name} {change.value}"
            case InstallationChanged(source, _, account, change, added, removed):
                by = source.sender.login or "GitHub, asked"
                moved = f"{len(added)} repositories listed, {len(removed)} gone"
                state = ", suspended" if inbound.suspended else ""
                return f"{by}: installation of {account.login} {change.value}{state}, {moved}"
            case ReviewDismissed() | CheckAsked() | MergeGroupChanged() | Pushed() | WorkflowRan():
                return self._about_code(inbound)
            case OperatorSpoke(operator, words):
                return f"{operator} typed on the terminal: {quoted(' '.join(words))}"
            case TextDue(_, origin):
                return f"{self.place(origin)} may name an item that is known by now"
            case ImportEnded(repo):
                return f"all that {self.repository(repo)} held was listed"
            case SweepDue(items):
                return f"items to check again: {len(items)}"
            case WorkFailed(reason, item):
                return f"{reason} at {self.item(item)}" if item else reason
            case FeatureInbound():
                return sentence(inbound, self)
            case _:
                assert_never(inbound)

    def _about_code(
        self, inbound: ReviewDismissed | CheckAsked | MergeGroupChanged | Pushed | WorkflowRan
    ) -> str:
        match inbound:
            case ReviewDismissed(source, item, review):
                return f"{_name_sender(source)} dismissed {self.place(Origin(item, review))}"
            case CheckAsked(source, commit, button=button):
                asked = f"pressed {quoted(button)} in" if button else "asked again for"
                return f"{_name_sender(source)} {asked} a check of {commit[:7]}"
            case MergeGroupChanged(_, pull, commit, present=present):
                verb = "tries out" if present else "no longer tries out"
                return f"the merge queue {verb} {self.item(pull)} as {commit[:7]}"
            case Pushed(source, files, numbers):
                changed = files or [f"#{number}" for number in numbers] or ["a plan file"]
                return f"{_name_sender(source)} pushed changes of {', '.join(changed)}"
            case WorkflowRan(_, run, cancelled=cancelled):
                name = f" {self.text(run.name)}" if run.name else ""
                if cancelled:
                    end = "was cancelled"
                else:
                    end = "failed" if run.failed else "passed"
                return f"{run.kind}{name} {end} on {run.commit[:7]}"

    def asked(self, observed: Observed, inbound: Inbound | None) -> list[str]:
        """What GitHub was asked and how it answered. The names of people are taken from ``inbound``."""
        people = _people(inbound)
        rights = [
            f"{people.get(seen.user, f'account {seen.user}')} has {right_name(seen.permission)} rights "
            f"in {self.repository(seen.repo)}"
            for seen in observed.permissions
        ]
        items = [
            f"{seen.ref} is {seen.item.state.value}" if seen.item else f"{seen.ref} is not shown"
            for seen in observed.items
        ]
        return rights + items

    def fact(self, fact: Fact) -> str:
        return sentence(fact, self)

    def detail(self, ended: WriteDetail) -> str:
        return sentence(ended, self)

    def action(self, action: Action) -> str:
        return row_of(action).describe(action, self)


def _name_sender(source: Source) -> str:
    return known_login(source.sender.login) or "somebody"


def _people(inbound: Inbound | None) -> dict[UserId, str]:
    source = source_of(inbound) if inbound else None
    item = item_of(inbound) if inbound else None
    actors = [source.sender] if source else []
    actors += [item.author] if item else []
    actors += [one.by for one in inbound.texts] if isinstance(inbound, PageListed) else []
    return {actor.id: actor.login for actor in actors}
