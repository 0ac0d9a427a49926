"""What a replica with the webhook secret, a signing key and a token cannot get done."""

import asyncio
import hmac
import operator
from dataclasses import replace as changed
from functools import partial
from pathlib import Path

import httpx
import pytest

from bot.cluster.pbft.runner import PBFT_TOPIC
from bot.cluster.untrusted.review import ALTERED_REFUSAL, EXECUTOR_ONLY_REFUSAL, NOT_SENT_REFUSAL
from bot.errors import UserMistake
from bot.frozen import replace
from bot.github import reader
from bot.github.port import Call, GitHubAnswer, NoToken, Outcome
from bot.lab.sandbox import acts
from bot.log.outcome import Refused
from bot.orchestrator.verify_decision import DIFFERENT, OUTDATED, DecisionVerifier
from bot.record import codec
from bot.record.clients import Grant, TokenChanged
from bot.record.entry import Proposal
from bot.record.inbound import OperatorSpoke
from bot.record.payload import Decided, Erased, Parked, Received, make_webhook_cause
from bot.record.text import make_salted_text
from bot.system.clock import wall_clock
from bot.vocabulary import DeliveryId, InstallationId, Instant, RepoName, Term
from tests.cli.living import WAZAA
from tests.cluster.untrusted.parties import TIMES, Parties, parties
from tests.lab.sandbox.client import APP_ID, SECRET

pytestmark = pytest.mark.anyio
LINK = "/ecos link FLUENCE#20"


def all_wait_for(group: Parties, causes: int) -> bool:
    return all(len(one.bot.state.waiting) == causes for one in group.up.values())


async def post(group: Parties, delivery: str, body: bytes, to: str = "c") -> int:
    """To an honest member, with a valid signature."""
    signature = "sha256=" + hmac.new(SECRET.encode(), body, "sha256").hexdigest()
    headers = {"x-github-event": "issue_comment", "x-github-delivery": delivery}
    async with httpx.AsyncClient(trust_env=False) as client:
        url = f"{group.up[to].url}/webhooks"
        answer = await client.post(
            url, content=body, headers=headers | {"x-hub-signature-256": signature}
        )
    return answer.status_code


async def decision(group: Parties, cause: str, *, rights: str | None = None) -> Proposal:
    """As replica ``b`` makes it, if GitHub tells it that everybody has ``rights``."""

    async def send(calls: tuple[Call, ...]) -> tuple[Outcome, ...]:
        outcomes = [await group["b"].github.send(one) for one in calls]
        for one in outcomes:
            if rights and isinstance(one, GitHubAnswer) and "permission" in one.body:
                one.body.update(permission=rights, role_name=rights)
        return tuple(outcomes)

    made = (
        await group["b"]
        .replica.build_recheck(send)
        ._decide_again(cause, Proposal("", "", b""), wall_clock())
    )
    assert made is not None
    return made


def with_changes(proposal: Proposal, **changes: object) -> Proposal:
    decided: Decided = codec.from_bytes(proposal.kind, proposal.payload)
    return replace(proposal, payload=codec.to_bytes(replace(decided, **changes)))  # type: ignore[arg-type]


async def test_a_signed_webhook_counts_only_as_github_sent_it(tmp_path: Path) -> None:
    async with parties(tmp_path, changed(TIMES, listed=0.05)) as group:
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
            assert await post(group, delivery, body) == 202
            await group.until(lambda: not group.service("c").engine.get_status().waiting)
            assert not group["c"].replica.has_received(
                make_webhook_cause(APP_ID, DeliveryId(delivery))
            )
            await group.until(
                partial(operator.contains, review.refusals_by_origin.values(), (nth, why))
            )

        status = group.service("executor").build_status
        await group.until(lambda: "refused 2 requests" in status().members[3].note)
        # A replica whose refusal was not needed may finish the first check after the second.
        assert status().members[3].note.endswith((NOT_SENT_REFUSAL, ALTERED_REFUSAL))
        await post(group, hook.guid, hook.body)
        await group.settled(replies=1)
        assert "/ecos link" in life.comments()[0]


@pytest.mark.long
async def test_forged_webhooks_that_wait_for_github_hold_up_no_command(tmp_path: Path) -> None:
    async with parties(tmp_path) as group:
        engine = group.service("d").engine
        forged = codec.encode(Received(OperatorSpoke("root", ("help",))), "")
        waiting = [
            asyncio.create_task(engine.append([replace(forged, key=f"{APP_ID}:{nth}")]))
            for nth in range(100)
        ]
        await group.until(lambda: len(group.service("b").engine.member.pool.waiting) >= 100)

        group.life.say("anna", "/ecos help")
        await group.settled(replies=1)

        assert all(one.cancel() for one in waiting)


@pytest.mark.long
async def test_forgeries_at_the_executor_do_not_keep_it_from_fetching_a_dropped_webhook(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with parties(tmp_path, changed(TIMES, sweep=0.05)) as group:
        monkeypatch.setattr("bot.cluster.untrusted.intake.MAX_PENDING_WEBHOOKS", 3)
        world = group.life.world
        world.act(acts.Comment("anna", WAZAA, 29, "/ecos help"), wall_clock())
        (hook,) = world.due_webhooks(wall_clock())
        answers = [await post(group, f"invented-{nth}", hook.body, "executor") for nth in range(4)]
        assert answers == [202, 202, 202, 503]

        world.delivered(hook, 204, wall_clock())
        await group.settled(replies=1)

        assert "/ecos link" in group.life.comments()[0]


async def test_a_decision_counts_only_if_the_others_get_the_same(tmp_path: Path) -> None:
    async with parties(tmp_path) as group:
        group["a"].shell.step_down()
        for nth, (by, words) in enumerate((("rita", LINK), ("anna", "/ecos help")), 1):
            group.life.say(by, words)
            await group.until(partial(all_wait_for, group, nth))
        first, second = group["b"].replica.inbounds
        true, invented = await decision(group, first), await decision(group, first, rights="admin")
        observed = codec.from_bytes(true.kind, true.payload).observed
        lies = {
            "a right that GitHub does not show": (invented, DIFFERENT),
            "facts that the rights do not allow": (
                with_changes(invented, observed=observed),
                DIFFERENT,
            ),
            "no reply": (with_changes(true, actions=()), DIFFERENT),
            "a further text": (replace(true, texts=(make_salted_text("x", bytes(16)),)), DIFFERENT),
            "another key": (replace(true, key=second), DIFFERENT),
            "parking": (codec.encode(Parked(first, "outage: none"), first), DIFFERENT),
            "another time": (
                with_changes(true, observed=replace(observed, at=Instant(1))),
                "its time",
            ),
            "out of turn": (await decision(group, second), "an earlier event"),
        }

        said = {name: await group.refusal("a", [lie]) for name, (lie, _) in lies.items()}

        assert {
            name: (said[name] or "accepted")[: len(why)] for name, (_, why) in lies.items()
        } == {name: why for name, (_, why) in lies.items()}
        assert await group.refusal("a", [true]) is None
        await group.until(partial(all_wait_for, group, 1))
        assert await group.refusal("a", [true]) == OUTDATED
        assert not group["executor"].state.links


@pytest.mark.long
async def test_a_cause_that_is_decided_during_the_check_gets_no_second_decision(
    tmp_path: Path,
) -> None:
    async with parties(tmp_path) as group:
        group["a"].shell.step_down()
        group.life.say("anna", LINK)
        await group.until(partial(all_wait_for, group, 1))
        (cause,) = group["b"].replica.inbounds
        true = await decision(group, cause)

        class Overtaken(DecisionVerifier):
            async def _decide_again(
                self, cause: str, proposal: Proposal, decided_at: Instant
            ) -> Proposal:
                assert await group.refusal("a", [true]) is None
                await group.until(partial(all_wait_for, group, 0))
                return proposal

        real = group["b"].replica.build_recheck(lambda _: asyncio.sleep(0, ()))
        check = Overtaken(real.context, real.around, real.send)

        assert (
            await check.find_rejection_reason(true, codec.from_bytes(true.kind, true.payload))
            == OUTDATED
        )


@pytest.mark.long
async def test_what_a_survey_has_found_is_decided_before_later_commands(tmp_path: Path) -> None:
    async with parties(tmp_path) as group:
        life, inbounds = group.life, group["b"].replica.inbounds
        group["a"].shell.step_down()
        life.world.act(acts.RenameAccount("anna", "gerivdb", "geri"), wall_clock())
        life.box.touched()
        await group.until(partial(all_wait_for, group, 2))
        comment = acts.Comment("anna", RepoName("geri", "WAZAA"), 29, LINK)
        life.world.act(comment, wall_clock())
        life.box.touched()
        await group.until(partial(all_wait_for, group, 3))
        rename, survey, command = inbounds
        assert await group.refusal("a", [await decision(group, rename)]) is None
        await group.until(partial(all_wait_for, group, 2))

        assert await group.refusal("a", [await decision(group, command)]) == OUTDATED

        assert await group.refusal("a", [await decision(group, survey)]) is None
        await group.until(partial(all_wait_for, group, 1))
        assert await group.refusal("a", [await decision(group, command)]) is None


async def test_a_replica_proposes_nothing_else_and_cannot_write(tmp_path: Path) -> None:
    async with parties(tmp_path) as group:
        head, (home,) = group["executor"].ledger.get_head(), group["b"].state.installations
        for payload in (
            Received(OperatorSpoke("root", ("adopt",))),
            TokenChanged("0" * 64, Grant("liar", everything=True)),
            Erased((), "to hide it"),
        ):
            assert await group.refusal("b", [codec.encode(payload, "key")]) == EXECUTOR_ONLY_REFUSAL
        for garbage in (b"{", b"{}", b"[]", b'{"version":0,}', b"[" * 100_000):
            refusal = await group.refusal("b", [Proposal("decided", "key", garbage, term=Term(0))])
            assert "cannot read it" in str(refusal)
        with pytest.raises(Refused, match="run this at the executor"):
            await group["b"].calls.ports.log.append([codec.encode(Erased((), "asked"), "key")])
        with pytest.raises(UserMistake):
            await group.service("b").mesh.send_request(
                group.service("executor").mesh.me.replica, "as-app", b"["
            )

        group.service("b").mesh.send_message(
            group.service("executor").mesh.me.replica, PBFT_TOPIC, b"garbage"
        )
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

        answers = [one for one in outcomes if isinstance(one, GitHubAnswer)]
        assert [one.status for one in answers] == [200, 403, 201, 403, 403, 403]
        assert set(answers[2].body["permissions"].values()) == {"read"}
        assert isinstance(await send(Call(InstallationId(home + 1), "GET", issue)), NoToken)
        async with httpx.AsyncClient(trust_env=False) as client:
            assert (await client.post(f"{group.up['b'].url}/mcp")).status_code == 404
            metrics = await client.get(f"{group.up['executor'].url}/metrics")
        # the calls above were sent after the garbage, on the same connection
        assert 'ecos_pbft_dropped_total{reason="bytes that are no message"} 1.0' in metrics.text
        assert (group["executor"].ledger.get_head(), group.life.comments()) == (head, [])
