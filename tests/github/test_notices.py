from bot.github.notices import Notices
from bot.github.port import Call, GitHubAnswer
from bot.vocabulary import InstallationId

HOME = InstallationId(1)


def test_a_read_that_finds_nothing_is_no_refusal_and_a_write_is() -> None:
    notices = Notices(lambda _: None)
    for method in ("GET", "POST"):
        for status in (404, 410, 502):
            notices.observe_outcome(
                Call(HOME, method, "/repos/a/b/issues/1/parent"), GitHubAnswer(status)
            )

    assert set(notices.refusal_counts) == {
        ("read", "server-error"),
        ("write", "not-found"),
        ("write", "gone"),
        ("write", "server-error"),
    }


def test_a_404_that_may_be_about_a_deleted_comment_proves_no_missing_feature() -> None:
    warned: list[str] = []
    notices = Notices(warned.append)
    notices.observe_outcome(
        Call(HOME, "POST", "/repos/a/b/issues/comments/1/reactions"), GitHubAnswer(404)
    )

    (line,) = warned
    assert line.startswith("seems not available: reactions (")
    assert "or one item or comment is gone" in line
