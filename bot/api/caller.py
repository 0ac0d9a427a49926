"""Who calls an operation, and the state as far as this caller may see it."""

from dataclasses import dataclass, replace

from immutables import Map

from bot.api.arguments import ItemRow
from bot.api.passage import Passage, Passages
from bot.config.values import quote_for_error
from bot.errors import UserMistake
from bot.messaging.access import Access
from bot.messaging.events.formats import timestamp
from bot.messaging.tokens import OPERATOR
from bot.orchestrator.inputs import command_answer, name_lookup
from bot.orchestrator.runtime.ports import Ports
from bot.record.clients import Grant
from bot.record.link import Origin, Provenance
from bot.record.snapshots import Actor
from bot.state.feature_tables.approvals import DESCRIPTION_PLACEHOLDER_TIME, list_bot_editors
from bot.state.feature_tables.claims import (
    CLAIMS,
    TERMINAL_HOLDER,
    Claim,
    Holder,
    find_taken_reason,
)
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.text.mentions import parse_reference
from bot.text.templates import Markdown
from bot.vocabulary import IssueId, ItemKind, Permission, RepoId, TextId, UserId
from bot.work.reasons import StatusReason
from bot.work.status import Work
from bot.work.texts import render_reason

NO_USER = UserId(-1)
"""The id of an agent without a user. 0 would be the operator."""

ITEM_FORMS = "write REPO#12, owner/repo#12 or its URL"


@dataclass(frozen=True, slots=True)
class Caller(Passages):
    """``sees``: the repositories that exist for it. ``works``: those in which it may claim."""

    grant: Grant
    holder: Holder
    sees: frozenset[RepoId]
    works: frozenset[RepoId]
    access: Access
    ports: Ports
    for_terminal: bool = False
    """The operator's own runner acts as this agent."""

    @property
    def state(self) -> State:
        return self.access.state()

    def work(self) -> Work:
        return Work(self.state, self.sees.__contains__, self.ports.now())

    def item(self, words: str) -> IssueId:
        """Raises UserMistake, the same for a hidden item as for one that does not exist."""
        state = self.state.create_branch()
        state.names, state.former = (
            Map({name: repo for name, repo in table.items() if repo in self.sees})
            if not self.sees.issuperset(table.values())
            else table
            for table in (state.names, state.former)
        )
        grammar = name_lookup.get_thread_grammar(state, state.app, None) if state.app else None
        mention = parse_reference(words.strip(), 0, grammar) if grammar else None
        found = (
            name_lookup.look_up_mention(mention, None, state) if mention and mention.repo else None
        )
        if found is None or found[1].repo not in self.sees or found[1] not in state.items:
            advice = (
                "check the repository and the number" if mention and mention.repo else ITEM_FORMS
            )
            raise UserMistake(f"{quote_for_error(words)} is no issue that you can see: {advice}")
        return found[1]

    def workable(self, words: str) -> IssueId:
        """Raises UserMistake."""
        return self.may_work_on(self.item(words))

    def may_work_on(self, item: IssueId) -> IssueId:
        """Returns ``item``. Raises UserMistake."""
        if self.grant.only not in (None, item):
            raise UserMistake(f"this token is for one issue, and {self.name(item)} is another")
        if item.repo not in self.works:
            raise UserMistake(
                f"{self.holder} may not work on {self.name(item)}: "
                "that needs the repository among its own, and triage rights of its user"
            )
        return item

    def name(self, item: IssueId) -> Markdown:
        return Markdown(get_issue_ref(self.state, item))

    def words(self, text: TextId | None) -> str | None:
        return self.ports.history.text(text) if text else None

    def claims(self) -> dict[IssueId, Claim]:
        """Those of this instance. Limits count those of the agent: see :func:`claims_of`."""
        own = claims_of(self.holder.agent, self.state, self.holder.instance).items()
        return {item: claim for item, claim in own if item.repo in self.works}

    async def role(self, user: Actor, repo: RepoId) -> Permission:
        return await self.access.role(user, repo)

    async def titled(self, item: IssueId, title: Passage | None = None) -> ItemRow:
        """With its address and an issue's labels. The title is null if the agent may not read it."""
        row: ItemRow = {"item": str(self.name(item)), "title": None}
        if (snapshot := self.state.items.get(item)) is None:
            return row
        title = title or (await self.passages(item))[0]
        is_issue = snapshot.kind is ItemKind.ISSUE
        row |= {"title": title.text(), "origin": title.origin}
        if title.approved_by:
            row["approved_by"] = title.approved_by
        if is_issue and (labels := await self.access.labels.of(item)) is not None:
            row["labels"] = labels
        path = str(self.name(item)).replace("#", "/issues/" if is_issue else "/pull/")
        row["url"] = f"{self.ports.pages}/{path}"
        return row

    def status(self, item: IssueId, work: Work | None = None) -> ItemRow:
        """Who has ``item``, without the token."""
        held = find_taken_reason(item, self.state)
        claim = CLAIMS.of(self.state).get(item)
        row: ItemRow = {
            "item": str(self.name(item)),
            "status": held.stage.value if held else None,
            "holder": held.by or None if held else None,
        }
        if claim:
            row["last_seen"] = timestamp(claim.seen)
        if claim and claim.holder.instance and claim.holder.is_same_agent_or_person(self.holder):
            row["instance"] = claim.holder.instance
        if claim and claim.expires_at:
            row["until"] = timestamp(claim.expires_at)
        if held and held.pull and held.pull.repo in self.sees:
            row["pull_request"] = str(self.name(held.pull))
        standing = (work or self.work()).explain_status(item)
        reasons = [
            str(render_reason(self._screen_quotes(item, reason), self.name, words=self.words))
            for reason in standing.reasons
        ]
        return {**row, "work_status": standing.status.value, "reasons": reasons}

    def _screen_quotes(self, item: IssueId, reason: StatusReason) -> StatusReason:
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

    async def provenance(self, repo: RepoId) -> Provenance:
        """Who acts, in one of ``works``. An agent has its user's id and right, and a name that no person can have."""
        if self.grant == OPERATOR:
            return Provenance(command_answer.OPERATOR, "operator", Permission.ADMIN)
        agent, user = self.access.agent(self.grant)
        owner = user.login if user else agent.bot
        name = f"agent {agent.name}" + (f" for {owner}" if owner else "")
        roles = await self.access.roles(self.grant, [repo])
        return Provenance(user.id if user else NO_USER, name, roles.get(repo, Permission.NONE))


def claims_of(agent: str, state: State, instance: str | None = None) -> dict[IssueId, Claim]:
    """Without ``instance``, those of all its instances."""
    own = sorted(pair for pair in CLAIMS.of(state).items() if pair[1].holder.agent == agent)
    return {item: claim for item, claim in own if instance in (None, claim.holder.instance)}


async def caller_of(grant: Grant, access: Access, ports: Ports) -> Caller:
    """Raises UserMistake for an agent that is unknown or not confirmed, and Outage."""
    if grant.queues:  # a worker
        return Caller(
            grant=grant,
            holder=Holder(),
            sees=frozenset(),
            works=frozenset(),
            access=access,
            ports=ports,
        )
    state = access.state()
    repos = [repo for repo, one in state.repositories.items() if not state.is_inaccessible(one)]
    if grant == OPERATOR:
        return Caller(
            grant=grant,
            holder=TERMINAL_HOLDER,
            sees=frozenset(repos),
            works=frozenset(repos),
            access=access,
            ports=ports,
        )
    agent, user = access.agent(grant)
    roles = await access.roles(grant, repos)
    sees, works = (
        frozenset(repo for repo, role in roles.items() if role.is_at_least(needed))
        for needed in (Permission.READ, Permission.TRIAGE)
    )
    holder = Holder(agent.name, user.login if user else agent.bot or "", instance=grant.instance)
    return Caller(grant=grant, holder=holder, sees=sees, works=works, access=access, ports=ports)
