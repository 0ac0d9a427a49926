"""The fields that the demo's report has for a PBFT group."""

FIELDS = {"replicas", "lied", "views", "agree", "equal"}
