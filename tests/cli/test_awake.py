"""When the wake lock is held, if no bot answers. In tests, wakepy does not ask the system."""

import pytest
import wakepy

from bot.basics.errors import Misconfigured
from bot.cli.client import awake
from tests.end_to_end.process import wait_until


@pytest.mark.anyio
async def test_unsent_message_prolongs_the_lock_for_a_while_and_takes_none_itself(tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(awake, "POLL_INTERVAL_SECONDS", 0)
    lock_counts = []

    def has_attempt():
        lock_counts.append(wakepy.modecount())
        return len(lock_counts) > 10 and not any(lock_counts)

    async with awake.stay_awake_for_work(
        {"ECOS_DATA_DIR": str(tmp_path)}, has_attempt=has_attempt, has_message=lambda: True
    ):
        await wait_until(lambda: any(lock_counts) and not lock_counts[-1])

    assert not any(lock_counts[:11])
    assert sum(lock_counts) == awake.MAX_UNANSWERED_POLLS + awake.MAX_POLLS_FOR_MESSAGE
    assert capsys.readouterr().err == f"{awake.GRANTED_NOTICE}\n"


def test_setting_other_than_yes_or_no_is_refused():
    with pytest.raises(Misconfigured, match="give yes or no"):
        awake.SleepGuard({"ECOS_KEEP_AWAKE": "never"})


def test_command_that_ends_soon_does_not_mention_a_refusal(capsys):
    guard = awake.SleepGuard({}, refusal_delay_seconds=60)
    guard._report_answer(is_granted=False)

    guard.close()

    guard._refusal_notice.join()
    assert capsys.readouterr().err == ""
