"""Who calls a tool, and the state as far as this caller may see it."""

from dataclasses import dataclass
from typing import Any

from immutables import Map

from bot.config.values import quoted
from bot.errors import Outage, UserMistake
from bot.features.claims.teams.offers import OFFERS, obstacle
from bot.features.claims.texts import why
from bot.messaging.access import Access
from bot.messaging.events.formats import timestamp
from bot.messaging.tokens import OPERATOR
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.runtime.ports import Ports
from bot.record.clients import Grant
from bot.record.snapshots import Actor
from bot.state.feature_tables.agents import bot_works_in
from bot.state.feature_tables.claims import CLAIMS, TERMINAL, Claim, Holder, taken
from bot.state.model import State
from bot.state.views import ref_of
from bot.text.mentions import read_reference
from bot.text.templates import Markdown
from bot.vocabulary import IssueId, Permission, RepoId, TextId
from bot.work.order import Ranked
from bot.work.status import Standing, Status, Work
from bot.work.texts import as_data


@dataclass(frozen=True, slots=True)
class Caller:
    """``sees``: the repositories that exist for it. ``works``: those in which it may claim."""

    grant: Grant
    holder: Holder
    sees: frozenset[RepoId]
    works: frozenset[RepoId]
    access: Access
    ports: Ports

    @property
    def state(self) -> State:
        return self.access.state()

    def work(self) -> Work:
        return Work(self.state, self.sees.__contains__, self.ports.now())

    def item(self, words: str) -> IssueId:
        """Raises UserMistake, the same for a hidden item as for one that does not exist."""
        state = self.state.branch()
        state.names, state.former = (
            Map({name: repo for name, repo in table.items() if repo in self.sees})
            if not self.sees.issuperset(table.values())
            else table
            for table in (state.names, state.former)
        )
        grammar = name_lookup.grammar_of(state, state.app, None) if state.app else None
        mention = read_reference(words.strip(), 0, grammar) if grammar else None
        found = name_lookup.look_up(mention, None, state) if mention and mention.repo else None
        if found is None or found[1].repo not in self.sees or found[1] not in state.items:
            raise UserMistake(
                f"{quoted(words)} is no issue that you can see: write REPO#12, owner/repo#12 or its URL"
            )
        return found[1]

    def workable(self, words: str) -> IssueId:
        """Raises UserMistake."""
        return self.may_work_on(self.item(words))

    def may_work_on(self, item: IssueId) -> IssueId:
        """Returns ``item``. Raises UserMistake."""
        if item.repo not in self.works:
            raise UserMistake(
                f"{self.holder} may not work on {self.name(item)}: "
                "that needs the repository among its own, and triage rights of its user"
            )
        return item

    def name(self, item: IssueId) -> Markdown:
        return Markdown(ref_of(self.state, item))

    def words(self, text: TextId | None) -> str | None:
        return self.ports.history.text(text) if text else None

    def claims(self) -> dict[IssueId, Claim]:
        own = claims_of(self.holder.agent, self.state).items()
        return {item: claim for item, claim in own if item.repo in self.works}

    async def trusts(self, author: Actor, repo: RepoId) -> bool:
        """Whether ``author`` is known to have triage rights. ecos writes issues only for those who do."""
        state = self.state
        if author.bot or not author.login:
            return bool(state.app and author.id == state.app.user) or bot_works_in(
                author, repo, state
            )
        try:
            return (await self.access.role(author, repo)).covers(Permission.TRIAGE)
        except Outage:
            return False

    async def titled(self, item: IssueId) -> dict[str, Any]:
        """The title is null if its author is not trusted."""
        known = self.state.items.get(item)
        title = known.title if known and await self.trusts(known.author, item.repo) else None
        return {"item": str(self.name(item)), "title": self.words(title)}

    async def ranked(self, one: Ranked) -> dict[str, Any]:
        said = {"why": str(why(one, self.name))} | as_data(Standing(Status.READY), self.name)
        return await self.titled(one.item) | self.offer(one.item) | said

    def offer(self, item: IssueId) -> dict[str, str]:
        one = OFFERS.of(self.state).get(item)
        return {"offered_to": one.worker, "offered_until": timestamp(one.until)} if one else {}

    def offers(self) -> list[IssueId]:
        """Those to this caller that it can take now."""
        state, work = self.state, self.work()
        return sorted(
            item
            for item, one in OFFERS.of(state).items()
            if one.worker == str(self.holder) and item.repo in self.works
            if work.status(item) is Status.READY and not obstacle(item, state)
        )

    def status(self, item: IssueId, work: Work | None = None) -> dict[str, Any]:
        """Who has ``item``, without the token. ``status`` is the stage of that; ``work_status`` that of the item."""
        known, claim = taken(item, self.state), CLAIMS.of(self.state).get(item)
        pull = known.pull if known and known.pull and known.pull.repo in self.sees else None
        return {
            "item": str(self.name(item)),
            "status": known.stage.value if known else None,
            "holder": known.by or None if known else None,
            **({"last_seen": timestamp(claim.seen)} if claim else {}),
            **({"until": timestamp(claim.until)} if claim and claim.until else {}),
            **({"pull_request": str(self.name(pull))} if pull else {}),
            **as_data((work or self.work()).standing(item), self.name, "work_status"),
        }


def claims_of(agent: str, state: State) -> dict[IssueId, Claim]:
    return dict(sorted(pair for pair in CLAIMS.of(state).items() if pair[1].holder.agent == agent))


async def caller_of(grant: Grant, access: Access, ports: Ports) -> Caller:
    """Raises UserMistake for an agent that is unknown or not confirmed, and Outage."""
    state = access.state()
    repos = [
        repo for repo, one in state.repositories.items() if not state.suspended(one.installation)
    ]
    if grant == OPERATOR:
        return Caller(grant, TERMINAL, frozenset(repos), frozenset(repos), access, ports)
    agent, user = access.agent(grant)
    roles = await access.roles(grant, repos)
    sees, works = (
        frozenset(repo for repo, role in roles.items() if role.covers(needed))
        for needed in (Permission.READ, Permission.TRIAGE)
    )
    holder = Holder(agent.name, user.login if user else agent.bot or "")
    return Caller(grant, holder, sees, works, access, ports)
