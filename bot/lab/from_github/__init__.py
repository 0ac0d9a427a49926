"""The story ``github``: ecos runs on servers, and its people use only GitHub."""
