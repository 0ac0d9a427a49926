"""Words for ``ecos plan`` the comments on their way to agents, and the images that agents did not get."""

from collections.abc import Iterator

from bot.features.oversight.review.data import Conversation


def format_conversation(conversation: Conversation) -> Iterator[str]:
    for comment in conversation.unanswered:
        if comment.is_sent:  # The others are warnings.
            yield f"\nA comment by @{comment.by} on {comment.item.name} is on its way to an agent: {comment.url}"
            yield from (f"  > {line}" for line in comment.text.splitlines())
    if conversation.unseen_images:
        yield "\nImages that the agents did not get:"
    for image in conversation.unseen_images:
        yield f"  {image.item.name}: {image.address}"
