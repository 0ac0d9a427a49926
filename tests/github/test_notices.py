from bot.basics.vocabulary import InstallationId
from bot.github.notices import ApiWarningTracker
from bot.github.port import Call, GitHubAnswer

HOME = InstallationId(1)


def test_404_and_410_count_as_refusals_for_writes_but_not_for_reads() -> None:
    notices = ApiWarningTracker(lambda _: None)
    for method in ("GET", "POST"):
        for status in (404, 410, 502):
            notices.observe_outcome(Call(HOME, method, "/repos/a/b/issues/1/parent"), GitHubAnswer(status))

    assert set(notices.refusal_counts) == {
        ("read", "server-error"),
        ("write", "not-found"),
        ("write", "gone"),
        ("write", "server-error"),
    }


def test_warning_for_a_404_on_a_reaction_says_the_comment_may_just_be_deleted() -> None:
    warned: list[str] = []
    notices = ApiWarningTracker(warned.append)
    notices.observe_outcome(Call(HOME, "POST", "/repos/a/b/issues/comments/1/reactions"), GitHubAnswer(404))

    (line,) = warned
    assert line.startswith("seems not available: reactions (")
    assert "or one item or comment is gone" in line
