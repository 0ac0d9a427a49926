"""Approvals: a person with triage rights vouches for the texts of an item, so that agents may read and take it.

Setting the policy's label does that, and so does ``/ecos approve-text``. An edit withdraws it.
"""
