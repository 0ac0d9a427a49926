"""The "blocked" label on every item that something blocks, if the policy names a label."""
