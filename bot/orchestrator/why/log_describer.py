"""Describes the contents of the log for people, one sentence for each type."""

from typing import assert_never

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, RepoId, TextId, UserId
from bot.orchestrator.act.write_table import get_write_kind
from bot.orchestrator.inputs.incoming_text import get_inbound_item, get_inbound_source
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.comment import describe_comment
from bot.record.import_pages import PageListed
from bot.record.inbound import (
    BackgroundWorkFailed,
    CheckRerunOrActionRequested,
    CiRunEnded,
    CommentDeleted,
    CommentWritten,
    CommitsPushed,
    FeatureInbound,
    ImportEnded,
    Inbound,
    InstallationChanged,
    ItemChange,
    ItemDeleted,
    ItemRefreshSweepDue,
    ItemTransferred,
    ItemWritten,
    MergeGroupChanged,
    RelationChanged,
    RepositoryChanged,
    ReviewDismissed,
    Source,
    TerminalCommandSubmitted,
    TextRereadDue,
)
from bot.record.link import Link, Origin
from bot.record.log_text import OPERATOR_IN_WORDS, format_permission, hide_ghost_login
from bot.record.observed import DecisionObservations
from bot.record.text import Span
from bot.state.keys import parse_item_key
from bot.text.escape import quote_as_code


class LogDescriber(Record):
    """Describes each inbound and action of the log in one sentence, and is the ``LogFormatter`` for other records.

    It uses the current names of repositories, and the texts of the side table.
    """

    audience: Audience

    def format_item(self, item: IssueId) -> str:
        repository = self.audience.state.repositories.get(item.repo)
        name = repository.snapshot.name.name if repository else f"repository {item.repo} "
        return f"{name}#{item.number}"

    def format_repository(self, repo: RepoId) -> str:
        repository = self.audience.state.repositories.get(repo)
        return str(repository.snapshot.name) if repository else f"repository {repo}"

    def format_origin(self, origin: Origin) -> str:
        """Return a phrase that names the comment or the description at ``origin``."""
        item = self.format_item(origin.item)
        return f"{describe_comment(origin.comment)} of {item}" if origin.comment else f"the text of {item}"

    def format_link(self, link: Link) -> str:
        return f"{self.format_item(link.source)} {link.relation.value} {self.format_item(link.target)}"

    def quote_text(self, text: TextId | None) -> str:
        words = self.audience.words(text) if text else None
        return quote_as_code(words) if words is not None else "(no text, or erased)"

    def quote_span(self, span: Span) -> str:
        words = self.audience.words(span.text)
        return quote_as_code(words[span.start : span.end]) if words is not None else "(erased)"

    def describe_state_key(self, key: str) -> str:
        """Return the name of the item that a state key stands for, or the key itself if it is not that of an item."""
        item = parse_item_key(key)
        return self.format_item(item) if item else key

    def describe_inbound(self, inbound: Inbound) -> str:
        match inbound:
            case CommentWritten(_, item, comment, imported=True):
                return f"ecos read {self.format_origin(Origin(item.id, comment.id))} from GitHub"
            case ItemWritten(_, item, relayed=True):
                return f"ecos edited lines of {self.format_item(item.id)}"
            case ItemWritten(_, item, imported=True):
                return f"ecos read {self.format_item(item.id)} from GitHub"
            case PageListed(source, _, _, items, texts, relations, _, pulls):
                counts = {"items": items, "texts": texts, "relations": relations, "pull requests": pulls}
                summary = ", ".join(f"{name}: {len(parts)}" for name, parts in counts.items() if parts)
                name = source.repository.name if source.repository else "a repository"
                return f"ecos read {name} from GitHub ({summary or 'nothing new'})"
            case CommentWritten(source, item, comment, edited):
                verb = "edited" if edited else "wrote"
                return f"{_get_sender_name(source)} {verb} {self.format_origin(Origin(item.id, comment.id))}"
            case CommentDeleted(source, item, comment):
                return f"{_get_sender_name(source)} deleted {self.format_origin(Origin(item.id, comment))}"
            case ItemWritten(source, item, change):
                verb = "changed" if change is ItemChange.OTHER else change.value
                return f"{_get_sender_name(source)}: {self.format_item(item.id)} {verb}"
            case ItemDeleted(source, item):
                return f"{_get_sender_name(source)} deleted {self.format_item(item)}"
            case ItemTransferred(source, item, to):
                destination = f" to {self.format_item(to.id)}" if to else ""
                return f"{_get_sender_name(source)} transferred {self.format_item(item)}{destination}"
            case RelationChanged(source, link, present):
                verb = "made" if present else "took away"
                return f"{_get_sender_name(source)} {verb} GitHub's own relation: {self.format_link(link)}"
            case RepositoryChanged(source, change):
                name = source.repository.name if source.repository else "a repository"
                if inbound.readers is not None:
                    return f"GitHub, asked: the collaborators of {name} changed"
                return f"{_get_sender_name(source)}: {name} {change.value}"
            case InstallationChanged(source, _, account, change, added, removed):
                sender = source.sender.login or "GitHub, asked"
                repository_counts = f"{len(added)} repositories listed, {len(removed)} gone"
                suspension = ", suspended" if inbound.suspended else ""
                return f"{sender}: installation of {account.login} {change.value}{suspension}, {repository_counts}"
            case (
                ReviewDismissed() | CheckRerunOrActionRequested() | MergeGroupChanged() | CommitsPushed() | CiRunEnded()
            ):
                return self._describe_code_event(inbound)
            case TerminalCommandSubmitted(words=words):
                return f"{OPERATOR_IN_WORDS} typed on the terminal: {quote_as_code(' '.join(words))}"
            case TextRereadDue(_, origin):
                return f"{self.format_origin(origin)} may name an item that is known by now"
            case ImportEnded(repo):
                return f"all that {self.format_repository(repo)} held was listed"
            case ItemRefreshSweepDue(items):
                return f"items to check again: {len(items)}"
            case BackgroundWorkFailed(reason, item):
                return f"{reason} at {self.format_item(item)}" if item else reason
            case FeatureInbound():
                return inbound.describe(self)
            case _:
                assert_never(inbound)

    def _describe_code_event(
        self, inbound: ReviewDismissed | CheckRerunOrActionRequested | MergeGroupChanged | CommitsPushed | CiRunEnded
    ) -> str:
        """Describe an inbound about a review, a check, the merge queue, a push or a workflow run."""
        match inbound:
            case ReviewDismissed(source, item, review):
                return f"{_get_sender_name(source)} dismissed {self.format_origin(Origin(item, review))}"
            case CheckRerunOrActionRequested(source, commit, button=button):
                verb_phrase = f"pressed {quote_as_code(button)} in" if button else "asked again for"
                return f"{_get_sender_name(source)} {verb_phrase} a check of {commit[:7]}"
            case MergeGroupChanged(_, pull, commit, present=present):
                verb = "tries out" if present else "no longer tries out"
                return f"the merge queue {verb} {self.format_item(pull)} as {commit[:7]}"
            case CommitsPushed(source, files, numbers):
                changed = files or [f"#{number}" for number in numbers] or ["the default branch or the base"]
                return f"{_get_sender_name(source)} pushed changes of {', '.join(changed)}"
            case CiRunEnded(_, run, cancelled=cancelled):
                name = f" {self.quote_text(run.name)}" if run.name else ""
                if cancelled:
                    outcome = "was cancelled"
                else:
                    outcome = "failed" if run.failed else "passed"
                return f"{run.kind}{name} {outcome} on {run.commit[:7]}"

    def describe_observations(self, observed: DecisionObservations, inbound: Inbound | None) -> list[str]:
        """Return one line for each permission and item that GitHub was asked about, with GitHub's answer.

        The names of people are taken from ``inbound``.
        """
        logins = _collect_logins(inbound)
        rights = [
            f"{logins.get(observation.user, f'account {observation.user}')} "
            f"has {format_permission(observation.permission)} access "
            f"in {self.format_repository(observation.repo)}"
            for observation in observed.permissions
        ]
        items = [
            f"{observation.ref} is {observation.item.state.value}"
            if observation.item
            else f"{observation.ref} is not shown"
            for observation in observed.items
        ]
        return rights + items

    def describe_action(self, action: Action) -> str:
        return get_write_kind(action).describe(action, self)


def _get_sender_name(source: Source) -> str:
    return hide_ghost_login(source.sender.login) or "somebody"


def _collect_logins(inbound: Inbound | None) -> dict[UserId, str]:
    """Return the logins of the people who appear in ``inbound``, by their user id."""
    source = get_inbound_source(inbound) if inbound else None
    item = get_inbound_item(inbound) if inbound else None
    actors = [source.sender] if source else []
    actors += [item.author] if item else []
    actors += [text.by for text in inbound.texts] if isinstance(inbound, PageListed) else []
    return {actor.id: actor.login for actor in actors}
