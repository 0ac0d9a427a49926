"""The images of a text are found in each way that GitHub shows them."""

import pytest

from bot.text.images import list_image_addresses

UPLOAD = "https://github.com/user-attachments/assets/0b1c-22"


@pytest.mark.parametrize(
    ("source", "addresses"),
    [
        ('Like ![this](a.png "title") and ![this](a.png)', ["a.png"]),
        ("![shot][1]\n\n[1]: b.png", ["b.png"]),
        (f'<img width="3" alt="x" src="{UPLOAD}" />', [UPLOAD]),
        ("See <IMG SRC='c.png'> here", ["c.png"]),
        (f"See {UPLOAD}.", [UPLOAD]),
        (f"[shot]({UPLOAD})", [UPLOAD]),
        ("https://user-images.githubusercontent.com/1/2.png", ["https://user-images.githubusercontent.com/1/2.png"]),
        ("`![a](a.png)`\n\n```\n<img src=a.png>\n```\n<!-- <img src=b.png> -->", []),
        ("https://github.com/acme/web/blob/main/assets/app.js", []),
    ],
)
def test_images_are_found_outside_code_and_hidden_text(source, addresses):
    assert list_image_addresses(source) == addresses
