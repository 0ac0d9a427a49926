"""GitHub's objects as frozen records, their store, and who may do what with them."""
