"""The commands about plans, links and drafts."""
