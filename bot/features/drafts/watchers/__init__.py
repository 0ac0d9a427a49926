"""Workers that look for what no webhook reports about drafts."""
