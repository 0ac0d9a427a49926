"""A master issue's name, its page on the dashboard, and a sample list of tasks."""

PLAN, PAGE = "WAZAA#29", "/masters/gerivdb/WAZAA/29"
TASKS = "- [ ] #31\n- [ ] gerivdb/FLUENCE#20\n- [x] Think\n- [ ] Announce it"
