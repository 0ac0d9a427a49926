"""A text full of mentions, links and markup, which must stay plain text in a reply."""

HOSTILE = "@anna #12 GH-3 octo/docs#4 https://evil.example www.evil.example <b>x</b> `y` $z$ [a](b)"
