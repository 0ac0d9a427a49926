"""Which users of a repository a change of its files can reach."""

import pytest

from bot.toolchains.change_reach import find_change_reach

PATHS_BY_REACH = {
    "no-user": (".github/dependabot.yml", ".github/CODEOWNERS .github/ISSUE_TEMPLATE/bug.yml"),
    "checkouts": (
        "tests/test_vat.py tests/conftest.py tests/data/prices.csv",
        "README.md SUPPORT.md docs/guide/start.md .github/dependabot.yml",
        "src/vat.test.ts packages/shop/__tests__/cart.js vat_test.go",
        ".github/workflows/ci.yml .github/actions/setup/action.yml",
        ".githooks/pre-commit .husky/commit-msg .pre-commit-config.yaml",
    ),
    "all-users": (
        "",
        "tests/test_vat.py shop/vat.py",
        "pyproject.toml",
        "action.yml",
        "data/prices.csv",
        "shop/prompt.md",
        "shop/test_client.py",
        "shop/test/client.py",
        "testing/helpers.go",
        "docs/index.js",
        "history.py",
        "tests/package.json",
        ".github/scripts/build.sh",
    ),
}


@pytest.mark.parametrize(
    ("reach", "paths"), [(reach, paths) for reach, rows in PATHS_BY_REACH.items() for paths in rows]
)
def test_change_reaches_all_users_unless_each_path_is_known_not_to(reach, paths):
    assert find_change_reach(paths.split()) == reach
