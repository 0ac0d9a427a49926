"""The fields that the demo's report has for a group of replicas."""

FIELDS = {"replicas", "kills", "agree"}
