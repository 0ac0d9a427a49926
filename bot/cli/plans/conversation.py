"""Words for ``ecos plan`` what agents did not get, and what they have answered without a change."""

from collections.abc import Iterator

from bot.features.oversight.review.data import Conversation


def format_conversation(conversation: Conversation) -> Iterator[str]:
    if conversation.unanswered:
        yield "\nUnanswered comments:"
    for comment in conversation.unanswered:
        yield f"  {comment.item.name}, by @{comment.by}: {comment.url}"
        yield from _quote_lines(comment.text)
        if comment.is_sent:
            yield "    It is on its way to an agent."
        elif comment.steps:
            yield f"    To send it to an agent: {' or '.join(f'`{step.command}`' for step in comment.steps)}"
    for answer in conversation.answered_unchanged:
        yield f"\nA remark on {answer.item.name}, in {answer.pull_request.name}, is answered, unchanged:"
        for remark in answer.remarks:
            yield from _quote_lines(remark)
        yield "  The agent says:"
        yield from _quote_lines(answer.agent_reply)
        yield f"  To insist, make a new remark, or run `{answer.command}`."
    if conversation.unseen_images:
        yield "\nImages that the agents did not get:"
    for image in conversation.unseen_images:
        yield f"  {image.item.name}: {image.address}"


def _quote_lines(text: str) -> Iterator[str]:
    return (f"    > {line}" for line in text.splitlines())
