"""Helpers that ``test_operator_of_drafts.py`` shares with other tests."""

PLAN = "The plan of all.\n\n- [ ] Streams (FLUENCE#20)\n- [ ] A theory of everything\n"
DOCS = ("docs", "--link-theory", "--issue", "WAZAA#29")
