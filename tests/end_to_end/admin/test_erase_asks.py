"""``ecos erase`` shows a preview and asks for confirmation. It erases only what it showed, and nothing unless
confirmed.
"""

import json
import os
import re
from collections.abc import Awaitable, Callable
from pathlib import Path

import pytest

from bot.app.lifecycle import Running
from bot.basics.vocabulary import CommentId
from bot.lab.sandbox import acts
from bot.lab.sandbox.wire import Observer
from bot.record.comment import split_comment_id
from bot.system.clock import wall_clock
from tests.cli.living import WAZAA, LiveSandbox, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.operator_harness import read_data_folder
from tests.end_to_end.process import ecos, spawn_ecos

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
SAID = ("one of six", "two of six")
QUESTION = b"Erase them permanently? [y/N]:"


async def post_six_comments(life: LiveSandbox, replica: Running) -> None:
    """Post six comments on WAZAA#29, which already has a title and a body."""
    for nth in ("one", "two", "three", "four", "five", "six"):
        life.say("anna", f"{nth} of six")
    await wait_until_bot_idle(life, replica)


async def nothing() -> None:
    pass


async def run_erase_interactively(
    life: LiveSandbox, answer: bytes, meanwhile: Callable[[], Awaitable[None]] = nothing
) -> tuple[int, str]:
    """Run ``ecos erase WAZAA#29`` on a terminal and type ``answer``. Return the exit code and the output."""
    keyboard, terminal = os.openpty()
    try:
        process = await spawn_ecos(life.environment, "erase", "WAZAA#29", stdin=terminal)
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


async def test_erase_without_a_tty_or_yes_flag_only_previews(tmp_path: Path, observer: Observer | None) -> None:
    async with open_live_sandbox(tmp_path, observer) as life, run_bot_in_sandbox(life) as replica:
        await post_six_comments(life, replica)
        head = replica.bot.ledger.get_head()
        item = await ecos(life.environment, "erase", "WAZAA#29")
        whole = await ecos(life.environment, "erase", "WAZAA")

        assert replica.bot.ledger.get_head() == head

    assert (item[0], whole[0]) == (1, 1)
    assert item[1].startswith("WAZAA#29 `The plan` with its comments: ")
    assert item[1].endswith("    and 3 others\n"), "title, body and six comments, five of them shown"
    assert whole[1].startswith("the whole repository gerivdb/WAZAA: ")
    for _, _, err in (item, whole):
        assert err.startswith("Nothing was erased: there is no terminal to ask on.")
        assert "--yes" in err


async def test_confirmed_erase_removes_previewed_texts_but_not_later_comments(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life, run_bot_in_sandbox(life) as replica:

        async def one_more() -> None:
            life.say("anna", "a seventh")
            await wait_until_bot_idle(life, replica)

        await post_six_comments(life, replica)
        refused = [await run_erase_interactively(life, answer) for answer in (b"n\n", b"\n", b"\x04")]
        assert all(words in read_data_folder(life) for words in SAID)

        code, told = await run_erase_interactively(life, b"y\n", one_more)
        left = read_data_folder(life)

    assert 0 not in [code for code, _ in refused]
    assert "Nothing was erased." in refused[0][1]
    (shown,) = re.findall(r"comments: (\d+) texts", told)
    assert (code, f"{shown} texts erased.\n" in told) == (0, True)
    assert not [words for words in SAID if words in left]
    assert "a seventh" in left


async def test_erase_with_a_review_or_review_comment_url_selects_only_that_text(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        life.say("anna", "of the same number")
        life.world.act(acts.OpenPull("anna", WAZAA, "A change", number=30), wall_clock())
        said = [
            life.world.act(acts.Review("anna", WAZAA, 30, "a secret", at_line), wall_clock()).id
            for at_line in (False, True)
        ]
        life.box.touched()
        await wait_until_bot_idle(life, replica)
        review, at_line = (split_comment_id(CommentId(comment_id))[1] for comment_id in said)
        page = f"{replica.bot.settings.item_link_base_url}/gerivdb/WAZAA/pull/30"
        told = {
            address: (await ecos(life.environment, "erase", page + address))[1]
            for address in (
                *(f"#pullrequestreview-{review}", f"#discussion_r{at_line}"),
                *(f"/files#r{at_line}", f"/changes#r{at_line}"),
            )
        }

    names = [f"review {review}", *[f"review comment {at_line}"] * 3]
    assert list(told.values()) == [f"{name} of WAZAA#30 `A change`: 1 texts\n    `a secret`\n" for name in names]


async def test_erase_without_a_running_bot_fails_before_prompting(tmp_path: Path, observer: Observer | None) -> None:
    async with open_live_sandbox(tmp_path, observer) as life:
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
        code, _, err = await ecos(life.environment, "erase", "WAZAA#29")

    assert code == 1
    assert "Start it: `ecos serve`" in err


@pytest.mark.long
async def test_erase_with_json_writes_the_preview_to_stderr(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life) as replica:
        await post_six_comments(life, replica)
        refused = await ecos(life.environment, "erase", "WAZAA#29", "--json")
        code, out, err = await ecos(life.environment, "erase", "WAZAA#29", "--yes", "--json")

    assert refused[:2] == (1, "")
    assert code == 0
    assert f"with its comments: {json.loads(out)['texts']} texts" in err
