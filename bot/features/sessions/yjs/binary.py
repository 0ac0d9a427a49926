"""The numbers, strings and plain values of Yjs's binary format. https://github.com/dmonad/lib0."""

import struct

from bot.errors import UserMistake

OBJECT = 118
STRING = 119
INTEGER = 125
DOUBLE = 123
_FIXED = {124: ">f", DOUBLE: ">d", 122: ">q"}


class Malformed(UserMistake):
    def __init__(self) -> None:
        super().__init__("this is no message of y-websocket with an update in format 1")


class Reader:
    """Its methods raise Malformed."""

    def __init__(self, data: bytes) -> None:
        self._data = data
        self._at = 0

    def byte(self) -> int:
        if self._at >= len(self._data):
            raise Malformed
        self._at += 1
        return self._data[self._at - 1]

    def number(self) -> int:
        value = 0
        for shift in range(0, 56, 7):
            byte = self.byte()
            value |= (byte & 127) << shift
            if byte < 128 and value < 2**53:
                return value
        raise Malformed

    def block(self) -> bytes:
        return self._take(self.number())

    def string(self) -> str:
        try:
            return self.block().decode()
        except UnicodeDecodeError:
            raise Malformed from None

    def scalar(self) -> str | float | None:
        """A string or number; ``None`` for any other value, which is not read to its end."""
        tag = self.byte()
        if tag == INTEGER:
            first = self.byte()
            size = first & 63 | (self.number() << 6 if first & 128 else 0)
            return -size if first & 64 else size
        if shape := _FIXED.get(tag):
            return float(struct.unpack(shape, self._take(struct.calcsize(shape)))[0])
        return self.string() if tag == STRING else None

    def _take(self, size: int) -> bytes:
        self._at += size
        if self._at > len(self._data):
            raise Malformed
        return self._data[self._at - size : self._at]


def pack(*values: int | str | bytes) -> bytes:
    """Encode ``values``. Strings and bytes are prefixed with their length."""
    out = bytearray()
    for value in values:
        data = value.encode() if isinstance(value, str) else value
        number = data if isinstance(data, int) else len(data)
        while number > 127:
            out.append(number & 127 | 128)
            number >>= 7
        out.append(number)
        if isinstance(data, bytes):
            out += data
    return bytes(out)
