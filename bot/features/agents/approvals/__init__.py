"""Approvals: a person with triage rights vouches for the texts of an item, so that agents may read and take it.

The person approves by setting the policy's label, or with ``/ecos approve-text``. An edit of the texts
withdraws the approval.
"""
