"""Tests what a malicious replica cannot achieve, although it has the webhook secret, a signing key and a token."""

import asyncio
import hmac
import operator
from copy import replace as changed
from functools import partial
from pathlib import Path

import httpx2
import pytest

from bot.basics.errors import UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import DeliveryId, InstallationId, Instant, RepoName, Term
from bot.cluster.pbft.runner import PBFT_TOPIC
from bot.cluster.untrusted.review import ALTERED_REFUSAL, EXECUTOR_ONLY_REFUSAL, NOT_SENT_REFUSAL
from bot.github import reader
from bot.github.port import Call, GitHubAnswer, NoToken, Outcome
from bot.lab.sandbox import acts
from bot.log.errors import Refused
from bot.orchestrator.verify_decision import DIFFERENT, OUTDATED, DecisionVerifier
from bot.record import codec
from bot.record.clients import ApiTokenAddedOrRevoked, ApiTokenGrant
from bot.record.entry import Proposal
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Decided, Parked, Received, TextsErased, make_webhook_cause
from bot.record.text import make_salted_text
from bot.system.clock import wall_clock
from tests.cli.living import WAZAA
from tests.cluster.untrusted.parties import TIMES, PbftBotGroup, open_pbft_bot_group
from tests.lab.sandbox.client import APP_ID, SECRET

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
LINK = "/ecos link FLUENCE#20"


def all_have_pending_causes(group: PbftBotGroup, causes: int) -> bool:
    return all(len(member.bot.state.waiting_causes) == causes for member in group.up.values())


async def post_signed_webhook(group: PbftBotGroup, delivery: str, body: bytes, to: str = "c") -> int:
    """Post a webhook with a valid signature to an honest member, and return the status code."""
    signature = "sha256=" + hmac.new(SECRET.encode(), body, "sha256").hexdigest()
    headers = {"x-github-event": "issue_comment", "x-github-delivery": delivery}
    async with httpx2.AsyncClient(trust_env=False) as client:
        url = f"{group.up[to].url}/webhooks"
        answer = await client.post(url, content=body, headers=headers | {"x-hub-signature-256": signature})
    return answer.status_code


async def compute_decision(group: PbftBotGroup, cause: str, *, rights: str | None = None) -> Proposal:
    """Return the decision that replica ``b`` makes for ``cause`` if GitHub tells it that every user has ``rights``."""

    async def send(calls: tuple[Call, ...]) -> tuple[Outcome, ...]:
        outcomes = [await group["b"].github.send(outcome) for outcome in calls]
        for call in outcomes:
            if rights and isinstance(call, GitHubAnswer) and "permission" in call.body:
                call.body.update(permission=rights, role_name=rights)
        return tuple(outcomes)

    made = await group["b"].replica.build_recheck(send)._decide_again(cause, Proposal("", "", b""), wall_clock())
    assert made is not None
    return made


def with_changes(proposal: Proposal, **changes: object) -> Proposal:
    decided: Decided = codec.from_bytes(proposal.kind, proposal.payload)
    return replace(proposal, payload=codec.to_bytes(replace(decided, **changes)))  # type: ignore[arg-type]


async def test_validly_signed_webhook_is_refused_if_invented_or_altered(tmp_path: Path) -> None:
    async with open_pbft_bot_group(tmp_path, changed(TIMES, listed=0.05)) as group:
        life, review = group.life, group.service("b")._reviewer
        life.world.act(acts.Comment("anna", WAZAA, 29, "/ecos help"), wall_clock())
        (hook,) = life.world.due_webhooks(wall_clock())
        life.world.delivered(hook, 202, wall_clock())
        while await group.service("executor")._sweeper.deliveries.find(hook.guid) is None:  # noqa: ASYNC110
            await asyncio.sleep(0.01)

        for nth, (delivery, body, why) in enumerate(
            (
                ("invented", hook.body, NOT_SENT_REFUSAL),
                (hook.guid, hook.body.replace(b"help", b"mute"), ALTERED_REFUSAL),
            ),
            1,
        ):
            assert await post_signed_webhook(group, delivery, body) == 202
            await group.until(lambda: not group.service("c").engine.get_status().waiting)
            assert not group["c"].replica.has_received(make_webhook_cause(APP_ID, DeliveryId(delivery)))
            await group.until(partial(operator.contains, review.refusals_by_origin.values(), (nth, why)))

        status = group.service("executor").build_status
        await group.until(lambda: "refused 2 requests" in status().members[3].note)
        # A replica whose refusal was not needed may finish the first check after the second.
        assert status().members[3].note.endswith((NOT_SENT_REFUSAL, ALTERED_REFUSAL))
        await post_signed_webhook(group, hook.guid, hook.body)
        await group.settled(replies=1)
        assert "/ecos link" in life.comments()[0]


@pytest.mark.long
async def test_forged_webhooks_awaiting_verification_do_not_block_real_commands(tmp_path: Path) -> None:
    async with open_pbft_bot_group(tmp_path) as group:
        engine = group.service("d").engine
        forged = codec.encode_as_proposal(Received(TerminalCommandSubmitted("root", ("help",))), "")
        waiting = [asyncio.create_task(engine.append([replace(forged, key=f"{APP_ID}:{nth}")])) for nth in range(100)]
        await group.until(lambda: len(group.service("b").engine.member.pool.waiting) >= 100)

        group.life.say("anna", "/ecos help")
        await group.settled(replies=1)

        assert all(task.cancel() for task in waiting)


@pytest.mark.long
async def test_executor_flooded_with_forged_webhooks_still_fetches_a_dropped_webhook(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with open_pbft_bot_group(tmp_path, changed(TIMES, sweep=0.05)) as group:
        monkeypatch.setattr("bot.cluster.untrusted.intake.MAX_PENDING_WEBHOOKS", 3)
        world = group.life.world
        world.act(acts.Comment("anna", WAZAA, 29, "/ecos help"), wall_clock())
        (hook,) = world.due_webhooks(wall_clock())
        answers = [await post_signed_webhook(group, f"invented-{nth}", hook.body, "executor") for nth in range(4)]
        assert answers == [202, 202, 202, 503]

        world.delivered(hook, 204, wall_clock())
        await group.settled(replies=1)

        assert "/ecos link" in group.life.comments()[0]


async def test_decision_is_accepted_only_if_other_replicas_compute_the_same_decision(tmp_path: Path) -> None:
    async with open_pbft_bot_group(tmp_path) as group:
        group["a"].shell.step_down()
        for nth, (by, words) in enumerate((("rita", LINK), ("anna", "/ecos help")), 1):
            group.life.say(by, words)
            await group.until(partial(all_have_pending_causes, group, nth))
        first, second = group["b"].replica.inbounds
        true, invented = (await compute_decision(group, first), await compute_decision(group, first, rights="admin"))
        observed = codec.from_bytes(true.kind, true.payload).observed
        lies = {
            "a right that GitHub does not show": (invented, DIFFERENT),
            "facts that the rights do not allow": (with_changes(invented, observed=observed), DIFFERENT),
            "no reply": (with_changes(true, actions=()), DIFFERENT),
            "a further text": (replace(true, texts=(make_salted_text("x", bytes(16)),)), DIFFERENT),
            "another key": (replace(true, key=second), DIFFERENT),
            "parking": (codec.encode_as_proposal(Parked(first, "outage: none"), first), DIFFERENT),
            "another time": (with_changes(true, observed=replace(observed, at=Instant(1))), "its time"),
            "out of turn": (await compute_decision(group, second), "an earlier event"),
        }

        said = {name: await group.propose_and_get_refusal("a", [lie]) for name, (lie, _) in lies.items()}

        assert {name: (said[name] or "accepted")[: len(why)] for name, (_, why) in lies.items()} == {
            name: why for name, (_, why) in lies.items()
        }
        assert await group.propose_and_get_refusal("a", [true]) is None
        await group.until(partial(all_have_pending_causes, group, 1))
        assert await group.propose_and_get_refusal("a", [true]) == OUTDATED
        assert not group["executor"].state.links


@pytest.mark.long
async def test_decision_is_refused_as_outdated_if_its_event_is_decided_during_verification(tmp_path: Path) -> None:
    async with open_pbft_bot_group(tmp_path) as group:
        group["a"].shell.step_down()
        group.life.say("anna", LINK)
        await group.until(partial(all_have_pending_causes, group, 1))
        (cause,) = group["b"].replica.inbounds
        true = await compute_decision(group, cause)

        class Overtaken(DecisionVerifier):
            async def _decide_again(self, cause: str, proposal: Proposal, decided_at: Instant) -> Proposal:
                assert await group.propose_and_get_refusal("a", [true]) is None
                await group.until(partial(all_have_pending_causes, group, 0))
                return proposal

        real = group["b"].replica.build_recheck(lambda _: asyncio.sleep(0, ()))
        check = Overtaken(real.context, real.around, real.send)

        assert await check.find_rejection_reason(true, codec.from_bytes(true.kind, true.payload)) == OUTDATED


@pytest.mark.long
async def test_installation_survey_must_be_decided_before_later_commands(tmp_path: Path) -> None:
    async with open_pbft_bot_group(tmp_path) as group:
        life, inbounds = group.life, group["b"].replica.inbounds
        group["a"].shell.step_down()
        life.world.act(acts.RenameAccount("anna", "gerivdb", "geri"), wall_clock())
        life.box.touched()
        await group.until(partial(all_have_pending_causes, group, 2))
        comment = acts.Comment("anna", RepoName("geri", "WAZAA"), 29, LINK)
        life.world.act(comment, wall_clock())
        life.box.touched()
        await group.until(partial(all_have_pending_causes, group, 3))
        rename, survey, command = inbounds
        assert await group.propose_and_get_refusal("a", [await compute_decision(group, rename)]) is None
        await group.until(partial(all_have_pending_causes, group, 2))

        assert await group.propose_and_get_refusal("a", [await compute_decision(group, command)]) == OUTDATED

        assert await group.propose_and_get_refusal("a", [await compute_decision(group, survey)]) is None
        await group.until(partial(all_have_pending_causes, group, 1))
        assert await group.propose_and_get_refusal("a", [await compute_decision(group, command)]) is None


async def test_untrusted_replica_cannot_append_executor_entries_or_write_to_github(tmp_path: Path) -> None:
    async with open_pbft_bot_group(tmp_path) as group:
        head, (home,) = group["executor"].ledger.get_head(), group["b"].state.installations
        for payload in (
            Received(TerminalCommandSubmitted("root", ("adopt",))),
            ApiTokenAddedOrRevoked("0" * 64, ApiTokenGrant("liar", everything=True)),
            TextsErased((), "to hide it"),
        ):
            assert (
                await group.propose_and_get_refusal("b", [codec.encode_as_proposal(payload, "key")])
                == EXECUTOR_ONLY_REFUSAL
            )
        for garbage in (b"{", b"{}", b"[]", b'{"version":0,}', b"[" * 100_000):
            refusal = await group.propose_and_get_refusal("b", [Proposal("decided", "key", garbage, term=Term(0))])
            assert "cannot read it" in str(refusal)
        with pytest.raises(Refused, match="run this at the executor"):
            await group["b"].calls.ports.log.append([codec.encode_as_proposal(TextsErased((), "asked"), "key")])
        with pytest.raises(UserMistake):
            await group.service("b").mesh.send_request(group.service("executor").mesh.me.replica, "as-app", b"[")

        group.service("b").mesh.send_message(group.service("executor").mesh.me.replica, PBFT_TOPIC, b"garbage")
        send, issue = group["b"].github.send, f"{reader.build_repository_path(WAZAA)}/issues/29"
        more = {"permissions": {"issues": "write"}}
        outcomes = await asyncio.gather(
            send(Call(home, "GET", issue)),
            send(Call(home, "POST", f"{issue}/comments", body={"body": "hello"})),
            send(Call(None, "POST", f"/app/installations/{home}/access_tokens", body=more)),
            send(Call(None, "GET", "/app/installations")),
            send(Call(None, "DELETE", f"/app/installations/{home}")),
            send(Call(None, "GET", f"/app/installations/{home + 1}")),
        )

        answers = [outcome for outcome in outcomes if isinstance(outcome, GitHubAnswer)]
        assert [answer.status for answer in answers] == [200, 403, 201, 403, 403, 403]
        assert set(answers[2].body["permissions"].values()) == {"read"}
        assert isinstance(await send(Call(InstallationId(home + 1), "GET", issue)), NoToken)
        async with httpx2.AsyncClient(trust_env=False) as client:
            assert (await client.post(f"{group.up['b'].url}/mcp")).status_code == 404
            metrics = await client.get(f"{group.up['executor'].url}/metrics")
        # the calls above were sent after the garbage, on the same connection
        assert 'ecos_pbft_dropped_total{reason="bytes that are no message"} 1.0' in metrics.text
        assert (group["executor"].ledger.get_head(), group.life.comments()) == (head, [])
