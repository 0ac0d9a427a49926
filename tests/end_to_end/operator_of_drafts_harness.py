"""A sample plan, and the arguments of the command that asks for a draft for it."""

PLAN = "The plan of all.\n\n- [ ] Streams (FLUENCE#20)\n- [ ] A theory of everything\n"
DOCS = ("docs", "--link-theory", "--issue", "WAZAA#29")
