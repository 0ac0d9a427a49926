"""``ecos erase`` shows what it means and asks; it erases what it showed, and without an answer nothing."""

import json
import os
import re
from collections.abc import Awaitable, Callable
from pathlib import Path

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.wire import Observer
from bot.record.comment import split_comment_id
from bot.running import Running
from bot.system.clock import wall_clock
from bot.vocabulary import CommentId
from tests.cli.living import WAZAA, Life, lived_in, sandbox, settled
from tests.end_to_end.process import begin, ecos
from tests.end_to_end.test_operator import on_disk

pytestmark = pytest.mark.anyio
SAID = ("one of six", "two of six")
QUESTION = b"Erase them permanently? [y/N]:"


async def talked(life: Life, replica: Running) -> None:
    """WAZAA#29 has a title, a body and six comments."""
    for nth in ("one", "two", "three", "four", "five", "six"):
        life.say("anna", f"{nth} of six")
    await settled(life, replica)


async def nothing() -> None:
    pass


async def answered(
    life: Life, answer: bytes, meanwhile: Callable[[], Awaitable[None]] = nothing
) -> tuple[int, str]:
    """``ecos erase WAZAA#29`` on a terminal: exit code, and what it printed."""
    keyboard, terminal = os.openpty()
    try:
        process = await begin(life.environment, "erase", "WAZAA#29", stdin=terminal)
        assert process.stderr is not None
        asked = await process.stderr.readuntil(QUESTION)
        await meanwhile()
        os.write(keyboard, answer)
        out, err = await process.communicate()
        assert process.returncode is not None
        return process.returncode, (out + asked + err).decode()
    finally:
        os.close(keyboard)
        os.close(terminal)


async def test_without_a_terminal_nothing_is_erased_unasked(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with sandbox(tmp_path, observer) as life, lived_in(life) as replica:
        await talked(life, replica)
        head = replica.bot.ledger.get_head()
        item = await ecos(life.environment, "erase", "WAZAA#29")
        whole = await ecos(life.environment, "erase", "WAZAA")

        assert replica.bot.ledger.get_head() == head

    assert (item[0], whole[0]) == (1, 1)
    assert item[1].startswith("WAZAA#29 `The plan` with its comments: ")
    assert item[1].endswith("    and 3 others\n"), (
        "title, body and six comments, five of them shown"
    )
    assert whole[1].startswith("the whole repository gerivdb/WAZAA: ")
    for _, _, err in (item, whole):
        assert err.startswith("Nothing was erased: there is no terminal to ask on.")
        assert "--yes" in err


async def test_what_was_shown_is_erased_on_a_yes_and_not_what_came_since(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with sandbox(tmp_path, observer) as life, lived_in(life) as replica:

        async def one_more() -> None:
            life.say("anna", "a seventh")
            await settled(life, replica)

        await talked(life, replica)
        refused = [await answered(life, answer) for answer in (b"n\n", b"\n", b"\x04")]
        assert all(words in on_disk(life) for words in SAID)

        code, told = await answered(life, b"y\n", one_more)
        left = on_disk(life)

    assert 0 not in [code for code, _ in refused]
    assert "Nothing was erased." in refused[0][1]
    (shown,) = re.findall(r"comments: (\d+) texts", told)
    assert (code, f"{shown} texts erased.\n" in told) == (0, True)
    assert not [words for words in SAID if words in left]
    assert "a seventh" in left


async def test_the_address_of_a_comment_means_it_alone(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with sandbox(tmp_path, observer) as life, lived_in(life) as replica:
        await settled(life, replica)
        life.say("anna", "of the same number")
        life.world.act(acts.OpenPull("anna", WAZAA, "A change", number=30), wall_clock())
        said = [
            life.world.act(acts.Review("anna", WAZAA, 30, "a secret", at_line), wall_clock()).id
            for at_line in (False, True)
        ]
        life.box.touched()
        await settled(life, replica)
        review, at_line = (split_comment_id(CommentId(one))[1] for one in said)
        page = f"{replica.bot.settings.item_link_base_url}/gerivdb/WAZAA/pull/30"
        told = {
            address: (await ecos(life.environment, "erase", page + address))[1]
            for address in (
                *(f"#pullrequestreview-{review}", f"#discussion_r{at_line}"),
                *(f"/files#r{at_line}", f"/changes#r{at_line}"),
            )
        }

    names = [f"review {review}", *[f"review comment {at_line}"] * 3]
    assert list(told.values()) == [
        f"{name} of WAZAA#30 `A change`: 1 texts\n    `a secret`\n" for name in names
    ]


async def test_without_a_bot_there_is_no_question(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with sandbox(tmp_path, observer) as life:
        async with lived_in(life) as replica:
            await settled(life, replica)
        code, _, err = await ecos(life.environment, "erase", "WAZAA#29")

    assert code == 1
    assert "start it with `ecos serve`" in err


async def test_with_json_the_preview_goes_to_standard_error(tmp_path: Path) -> None:
    async with sandbox(tmp_path) as life, lived_in(life) as replica:
        await talked(life, replica)
        refused = await ecos(life.environment, "erase", "WAZAA#29", "--json")
        code, out, err = await ecos(life.environment, "erase", "WAZAA#29", "--yes", "--json")

    assert refused[:2] == (1, "")
    assert code == 0
    assert f"with its comments: {json.loads(out)['texts']} texts" in err
