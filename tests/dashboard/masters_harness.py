"""Helpers that ``test_masters.py`` shares with other tests."""

PLAN, PAGE = "WAZAA#29", "/masters/gerivdb/WAZAA/29"
TASKS = "- [ ] #31\n- [ ] gerivdb/FLUENCE#20\n- [x] Think\n- [ ] Announce it"
