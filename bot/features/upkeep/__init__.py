"""How ecos stays in step with GitHub, and when it may write there."""
