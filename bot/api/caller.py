"""Identifies who calls an operation, and limits the state to what this caller may see."""

from copy import replace
from dataclasses import dataclass

from bot.api.arguments import ItemRow
from bot.api.attributed_text import AttributedText, TextTrustChecker
from bot.basics.errors import UserMistake
from bot.basics.persistent_map import Map
from bot.basics.vocabulary import OPERATOR, OPERATOR_LOGIN, IssueId, ItemKind, Permission, RepoId, TextId, UserId
from bot.config.values import quote_for_error
from bot.messaging.access import RepositoryAccess
from bot.messaging.events.formats import format_timestamp
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.runtime.ports import Ports
from bot.record.clients import ApiTokenGrant
from bot.record.link import Origin, Provenance
from bot.record.snapshots import Actor
from bot.state.feature_tables.approvals import DESCRIPTION_PLACEHOLDER_TIME, list_bot_editors
from bot.state.feature_tables.claims import CLAIMS, TERMINAL_HOLDER, Claim, ClaimHolder, list_agent_claims
from bot.state.feature_tables.taken import find_taken_reason
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.text.mentions import parse_single_item_reference
from bot.text.templates import Markdown
from bot.work.reasons import StatusReason
from bot.work.status import WorkModel
from bot.work.texts import render_reason

NO_USER_ID = UserId(-1)
"""The user id of an agent that has no user. The id 0 would be the operator."""

ITEM_REFERENCE_ADVICE = "write REPO#12, owner/repo#12 or its URL"


@dataclass(frozen=True, slots=True)
class Caller(TextTrustChecker):
    """Whoever calls an operation, such as an agent, a worker or the terminal, with the repositories that it may use."""

    grant: ApiTokenGrant
    holder: ClaimHolder
    sees: frozenset[RepoId]
    """The repositories that the caller may see. Others do not exist for it."""
    works: frozenset[RepoId]
    """The repositories in which the caller may claim issues."""
    access: RepositoryAccess
    ports: Ports
    for_terminal: bool = False
    """Whether the operator's own runner acts as this agent."""

    @property
    def state(self) -> State:
        return self.access.state()

    def build_work_model(self) -> WorkModel:
        """Return the model of work, limited to the repositories that the caller may see."""
        return WorkModel(self.state, self.sees.__contains__, self.ports.now())

    def resolve_item(self, reference: str) -> IssueId:
        """Return the item that a reference such as ``REPO#12`` names.

        Raises UserMistake, the same for a hidden item as for one that does not exist.
        """
        state = self.state.create_branch()
        state.repos_by_name, state.repos_by_former_name = (
            Map({name: repo for name, repo in table.items() if repo in self.sees})
            if not self.sees.issuperset(table.values())
            else table
            for table in (state.repos_by_name, state.repos_by_former_name)
        )
        grammar = name_lookup.get_thread_grammar(state, state.app, None) if state.app else None
        mention = parse_single_item_reference(reference.strip(), 0, grammar) if grammar else None
        resolved = name_lookup.look_up_mention(mention, None, state) if mention and mention.repo else None
        if resolved is None or resolved[1].repo not in self.sees or resolved[1] not in state.items:
            advice = "check the repository and the number" if mention and mention.repo else ITEM_REFERENCE_ADVICE
            raise UserMistake(f"{quote_for_error(reference)} is no issue that you can see: {advice}")
        return resolved[1]

    def resolve_workable_item(self, reference: str) -> IssueId:
        """Return the item that ``reference`` names. Raises UserMistake if there is none, or the caller may
        not work on it.
        """
        return self.require_workable(self.resolve_item(reference))

    def require_workable(self, item: IssueId) -> IssueId:
        """Return ``item`` if the caller may work on it, and raise UserMistake otherwise."""
        if self.grant.only not in (None, item):
            raise UserMistake(f"this token is for one issue, and {self.format_item_name(item)} is another")
        if item.repo not in self.works:
            raise UserMistake(
                f"{self.holder} may not work on {self.format_item_name(item)}: "
                "that needs the repository among its own, and triage access for its user"
            )
        return item

    def format_item_name(self, item: IssueId) -> Markdown:
        return Markdown(get_issue_ref(self.state, item))

    def get_stored_text(self, text: TextId | None) -> str | None:
        return self.ports.history.get_text(text) if text else None

    def list_own_claims(self) -> dict[IssueId, Claim]:
        """Return the claims of this instance of the agent.

        Limits count the claims of all its instances: see :func:`list_agent_claims`.
        """
        own_claims = list_agent_claims(self.holder.agent, self.state, self.holder.instance).items()
        return {item: claim for item, claim in own_claims if item.repo in self.works}

    async def fetch_role(self, user: Actor, repo: RepoId) -> Permission:
        return await self.access.fetch_role(user, repo)

    async def describe_item(self, item: IssueId, title: AttributedText | None = None) -> ItemRow:
        """Describe ``item`` with its name, title, URL and, for an issue, labels. The title is null if the
        agent may not read it.
        """
        row: ItemRow = {"item": str(self.format_item_name(item)), "title": None}
        if (snapshot := self.state.items.get(item)) is None:
            return row
        title = title or (await self.attribute_title_and_body(item))[0]
        is_issue = snapshot.kind is ItemKind.ISSUE
        row |= {"title": title.get_readable_text(), "origin": title.origin}
        if title.approved_by:
            row["approved_by"] = title.approved_by
        if is_issue and (labels := await self.access.labels.fetch_names(item)) is not None:
            row["labels"] = labels
        path = str(self.format_item_name(item)).replace("#", "/issues/" if is_issue else "/pull/")
        row["url"] = f"{self.ports.pages}/{path}"
        return row

    def describe_status(self, item: IssueId, work: WorkModel | None = None) -> ItemRow:
        """Describe the status of ``item`` and who has taken it, without the token of the claim."""
        taken_by = find_taken_reason(item, self.state)
        claim = CLAIMS.of(self.state).get(item)
        row: ItemRow = {
            "item": str(self.format_item_name(item)),
            "status": taken_by.stage.value if taken_by else None,
            "holder": taken_by.by or None if taken_by else None,
        }
        if claim:
            row["last_seen"] = format_timestamp(claim.seen)
        if claim and claim.holder.instance and claim.holder.is_same_agent_or_person(self.holder):
            row["instance"] = claim.holder.instance
        if claim and claim.expires_at:
            row["until"] = format_timestamp(claim.expires_at)
        if taken_by and taken_by.pull and taken_by.pull.repo in self.sees:
            row["pull_request"] = str(self.format_item_name(taken_by.pull))
        standing = (work or self.build_work_model()).explain_status(item)
        reasons = [
            str(
                render_reason(
                    self._remove_untrusted_quotes(item, reason), self.format_item_name, words=self.get_stored_text
                )
            )
            for reason in standing.reasons
        ]
        return {**row, "work_status": standing.status.value, "reasons": reasons}

    def _remove_untrusted_quotes(self, item: IssueId, reason: StatusReason) -> StatusReason:
        """Return ``reason`` without its quotes, unless the issue that has them is known to be a maintainer's text.

        A maintainer who ticks a box in an outsider's plan makes its order count, but has not approved its words.
        """
        if not reason.quotes:
            return reason
        written_in = reason.plan or reason.through or item
        issue = self.state.items.get(written_in)
        statement = self.state.statements.get(Origin(written_in))
        is_by_maintainer = (
            issue is not None
            and statement is not None
            and statement.provenance.by == issue.author.id
            and statement.provenance.right.is_at_least(Permission.TRIAGE)
            and not list_bot_editors(written_in, DESCRIPTION_PLACEHOLDER_TIME, self.state)
        )
        return reason if is_by_maintainer else replace(reason, quotes=())

    async def fetch_provenance(self, repo: RepoId) -> Provenance:
        """Return who acts, and with which right, in ``repo``, which is one of ``works``.

        An agent has its user's id and right, and a name that no person can have.
        """
        if self.grant == OPERATOR_GRANT:
            return Provenance(OPERATOR, OPERATOR_LOGIN, Permission.ADMIN)
        agent, user = self.access.get_agent_and_user(self.grant)
        owner = user.login if user else agent.bot
        name = f"agent {agent.name}" + (f" for {owner}" if owner else "")
        roles = await self.access.fetch_agent_roles(self.grant, [repo])
        return Provenance(user.id if user else NO_USER_ID, name, roles.get(repo, Permission.NONE))


async def build_caller(grant: ApiTokenGrant, access: RepositoryAccess, ports: Ports) -> Caller:
    """Build the caller for ``grant``, with the repositories that it may see and work in.

    Raises UserMistake for an agent that is unknown or not confirmed, and Outage.
    """
    if grant.queues:  # a worker
        return Caller(
            grant=grant, holder=ClaimHolder(), sees=frozenset(), works=frozenset(), access=access, ports=ports
        )
    state = access.state()
    repos = [repo for repo, repository in state.repositories.items() if not state.is_inaccessible(repository)]
    if grant == OPERATOR_GRANT:
        return Caller(
            grant=grant,
            holder=TERMINAL_HOLDER,
            sees=frozenset(repos),
            works=frozenset(repos),
            access=access,
            ports=ports,
        )
    agent, user = access.get_agent_and_user(grant)
    roles = await access.fetch_agent_roles(grant, repos)
    sees, works = (
        frozenset(repo for repo, role in roles.items() if role.is_at_least(needed))
        for needed in (Permission.READ, Permission.TRIAGE)
    )
    holder = ClaimHolder(agent.name, user.login if user else agent.bot or "", instance=grant.instance)
    return Caller(grant=grant, holder=holder, sees=sees, works=works, access=access, ports=ports)
