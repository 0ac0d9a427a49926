"""The practice reads the clones that the person's own git reads."""

import shutil
import subprocess

import pytest

pytestmark = [pytest.mark.slow, pytest.mark.skipif(not shutil.which("git"), reason="needs git")]
PRACTICE = ("sandbox", "--up", ".", "--agent", "none", "--port", "0")


def test_clone_of_another_account_is_copied_once_it_is_a_safe_directory(user, tmp_path):
    def git(*words):
        subprocess.run(
            ("git", *words), cwd=user.folder, env=user.environment, input=b"", capture_output=True, check=True
        )

    user.environment |= {"GIT_CONFIG_GLOBAL": str(tmp_path / "settings"), "GIT_CONFIG_NOSYSTEM": "1"}
    git("init")
    git("-c", "user.name=Z", "-c", "user.email=z@example.org", "commit", "--allow-empty", "-mA")
    (user.folder / "git.exe").write_text("Windows looks for a program in the current folder first.")
    user.environment["GIT_TEST_ASSUME_DIFFERENT_OWNER"] = "1"

    assert "git config --global --add safe.directory" in user.run(*PRACTICE, code=2)

    git("config", "--global", "safe.directory", user.folder.resolve().as_posix())
    practice = user.start(*PRACTICE)
    practice.until(lambda: "ecos runs until" in practice.output)
    assert "--copy REPOSITORY:PATH" in practice.output
