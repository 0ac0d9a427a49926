"""A sample comment in the form in which GitHub lists it."""

from typing import Any

COMMENT: dict[str, Any] = {
    "id": 3,
    "issue_url": "https://api.github.com/repos/acme/WAZAA/issues/29",
    "user": {"id": 6, "login": "bob", "type": "User"},
    "body": "Depends on #1",
    "created_at": "2026-01-02T03:04:05Z",
    "updated_at": "2026-01-02T03:04:06Z",
}
