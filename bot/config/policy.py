"""``ecosystem.yml``: the policy of an ecosystem, checked before it may enter the log.

Unknown and duplicate keys are refused: if a ``trust`` were silently ignored, that would be noticed too late.
"""

import re
from collections.abc import Callable, Iterator, Sequence
from hashlib import sha256
from pathlib import Path

from bot.config.agent_rules import agent_rules_in
from bot.config.agents import agents_in, profiles_in
from bot.config.document import Entry, Mistakes, read_document
from bot.config.file_keys import FileKeys, known_key
from bot.config.values import quoted
from bot.errors import Misconfigured
from bot.record import codec
from bot.record.policy import (
    AgentRules,
    FileKind,
    Policy,
    RepositoryCandidate,
    RepositorySelection,
    is_selected,
)
from bot.vocabulary import Language, RepoName

_GROUPS = "[[gerivdb/Vault, gerivdb/WAZAA]]"
_PATTERN = re.compile(r"(?:[\w*?-]{1,39}/)?[\w.*?-]{1,100}", re.ASCII)
_TOPIC = re.compile(r"[a-z0-9][a-z0-9-]{0,49}")
_SELECT = ("names", "topics", "exclude", "forks", "archived")
NAMED = 5
"""Master issues that a warning names."""


def read_policy(path: Path) -> Policy:
    """The policy in the file at ``path``. Raises Misconfigured, which says where the error is and how to fix it."""
    try:
        return policy_in(read_document(path))
    except Misconfigured as error:
        raise Misconfigured(f"ECOS_ECOSYSTEM: {error}") from None


def policy_in(document: Entry) -> Policy:
    """The policy in a YAML file, or in a part of one. Raises Mistakes."""
    keys = FileKeys(document, FileKind.SERVER)
    owners = keys.names("owners")
    agents = agents_in(keys)
    policy = Policy(
        owners=owners,
        aliases=keys.aliases(),
        masters=keys.masters(),
        words=keys.words(),
        trust=tuple(_groups(keys, "trust")),
        share_code=tuple(_groups(keys, "share_code")),
        trust_same_readers=bool(keys.flag("trust_same_readers")),
        merge=bool(keys.flag("merge")),
        blocked_label=keys.blocked_label(),
        language=keys.language() or Language.ENGLISH,
        adopted=tuple(_adopted(keys, owners)),
        checks=keys.levels(),
        propose_updates=keys.flag("propose_updates") is not False,
        hold_labels=keys.hold_labels(),
        notify_when_free=bool(keys.flag("notify_when_free")),
        close_issues=bool(keys.flag("close_issues")),
        agents=agents,
        profiles=profiles_in(keys, agents),
        selection=_selection(keys),
        agent_rules=agent_rules_in(keys),
    )
    if keys.mistakes:
        raise Mistakes(keys.mistakes)
    return policy


def doubts(policy: Policy) -> Iterator[str]:
    """What is allowed, but hardly meant; each with what to do."""
    owners = {owner.casefold() for owner in policy.owners}
    if not owners:
        yield "it lists no `owners`, so ecos serves the owner of the first installation alone: list them"
    for ref in policy.masters:
        if owners and ref.repo.owner.casefold() not in owners:
            yield f"master issue {ref} belongs to none of its owners: list {ref.repo.owner} there, too"
    topics = policy.selection.topics if policy.selection else ()
    for ref in policy.masters:
        if not is_selected(policy.selection, RepositoryCandidate(ref.repo, topics=topics)):
            yield f"`select` leaves out the repository of master issue {ref}: change one of them"
    if not owners:
        return
    for agent in policy.agents:
        for repo in agent.repositories:
            if repo.owner.casefold() not in owners:
                yield f"{repo} of the agent {agent.name} belongs to none of its owners: list {repo.owner} there, too"


def check_change(before: Policy, after: Policy) -> None:
    """Raise Misconfigured if the file of a running ecos was emptied, which is hardly meant."""
    if after == Policy() != before:
        raise Misconfigured(
            "ECOS_ECOSYSTEM: the file is empty now, so ecos would delete its roll-ups and labels: restore it, or "
            "write at least `owners`"
        )


def losses(before: Policy, after: Policy) -> Iterator[str]:
    """What ecos deletes on GitHub when ``after`` takes the place of ``before``."""
    masters = [ref for ref in before.masters if ref not in after.masters]
    if masters:
        names = ", ".join(map(str, masters[:NAMED])) + (", …" if len(masters) > NAMED else "")
        yield f"`master_issues` lacks {names} now: ecos deletes the roll-ups there"
    for owner in before.adopted:
        if owner not in after.adopted:
            yield f"`adopted` lacks {owner} now: unless somebody wrote `/ecos adopt`, ecos deletes what it keeps there"
    if before.blocked_label and before.blocked_label != after.blocked_label:
        yield f"`blocked_label` was {quoted(before.blocked_label)}: ecos takes that label off"


_LATER_KEYS = (
    *(b'"profiles":[]', b'"propose_updates":true'),
    *(b'"hold_labels":null', b'"notify_when_free":false', b'"close_issues":false'),
    b'"selection":null',
    b'"trust_same_readers":false',
    b'"share_code":[]',
    b'"merge":false',
    b'"agent_rules":' + codec.dump(AgentRules()),
)
"""With their defaults they are left out of the hash, so that older files keep theirs."""


def policy_hash(policy: Policy) -> str:
    """Identifies a policy in the log and in every decision that followed it."""
    written = codec.dump(policy)
    for unused in _LATER_KEYS:
        written = written.replace(b"," + unused, b"")
    return sha256(written).hexdigest()


def pattern_of(text: str) -> str:
    """A pattern for names of repositories. Raises Misconfigured."""
    if not _PATTERN.fullmatch(text):
        raise Misconfigured(
            f'{quoted(text)} is no pattern: write name or owner/name, with * and ? as wildcards, such as "api-*"'
        )
    return text.lower()


def topic_of(text: str) -> str:
    """Raises Misconfigured."""
    if not _TOPIC.fullmatch(text.lower()):
        raise Misconfigured(
            f"{quoted(text)} is no topic: on GitHub, one has letters, digits and hyphens, at most 50"
        )
    return text.lower()


def _selection(keys: FileKeys) -> RepositorySelection | None:
    written = keys.table["select"]
    if written.value is None:
        return None
    parts = {key: Entry(None, written.source, key) for key in _SELECT}
    with keys.caught():
        for key, value in written.named('{names: ["api-*"], topics: [backend]}'):
            with keys.caught():
                parts[known_key(key, value, _SELECT)] = value

    def flag(key: str) -> bool:
        with keys.caught():
            if parts[key].value is not None:
                return parts[key].flag()
        return False

    return RepositorySelection(
        tuple(_words(keys, parts["names"], pattern_of, '["api-*", acme/web]')),
        tuple(_words(keys, parts["topics"], topic_of, "[backend]")),
        tuple(_words(keys, parts["exclude"], pattern_of, '["*-old"]')),
        forks=flag("forks"),
        archived=flag("archived"),
    )


def _words(keys: FileKeys, rows: Entry, read: Callable[[str], str], such_as: str) -> Iterator[str]:
    with keys.caught():
        for row in rows.rows(such_as):
            with keys.caught():
                text = row.text()
                try:
                    yield read(text)
                except Misconfigured as error:
                    raise row.mistake(str(error)) from None


def _group(group: Entry, keys: FileKeys, key: str) -> tuple[RepoName, ...]:
    if isinstance(group.value, str):
        raise group.mistake(
            f"{quoted(group.value)} is not a group: {key} is a list of groups, such as {_GROUPS}"
        )
    return tuple(keys.repository(one.text(), one) for one in group.rows(_GROUPS))


def _groups(keys: FileKeys, key: str) -> Iterator[tuple[RepoName, ...]]:
    with keys.caught():
        for group in keys.table[key].rows(_GROUPS):
            with keys.caught():
                yield _group(group, keys, key)


def _adopted(keys: FileKeys, owners: Sequence[str]) -> Iterator[str]:
    """Without ``owners``, the owner of the first installation counts, who is not known yet."""
    listed = {owner.casefold() for owner in owners}
    with keys.caught():
        for one in keys.table["adopted"].rows("[gerivdb]"):
            with keys.caught():
                if listed and one.text().casefold() not in listed:
                    raise one.mistake(f"{one.text()!r} is not among the owners: list it there, too")
                yield one.text()
