"""Reads and writes the numbers, strings and plain values of Yjs's binary format. https://github.com/dmonad/lib0."""

import struct

from bot.basics.errors import UserMistake

OBJECT_TAG = 118
STRING_TAG = 119
INTEGER_TAG = 125
DOUBLE_TAG = 123
_STRUCT_FORMATS_BY_TAG = {124: ">f", DOUBLE_TAG: ">d", 122: ">q"}


class Malformed(UserMistake):
    """The error for data that is not a valid message of y-websocket or a valid Yjs update."""

    def __init__(self) -> None:
        super().__init__("this is no message of y-websocket with an update in format 1")


class BinaryReader:
    """Reads values in Yjs's binary format from bytes, one after another. Its methods raise Malformed."""

    def __init__(self, data: bytes) -> None:
        self._data = data
        self._position = 0

    def read_byte(self) -> int:
        if self._position >= len(self._data):
            raise Malformed
        self._position += 1
        return self._data[self._position - 1]

    def read_varint(self) -> int:
        """Read an unsigned integer of variable length, which must be below 2**53."""
        value = 0
        for shift in range(0, 56, 7):
            byte = self.read_byte()
            value |= (byte & 127) << shift
            if byte < 128 and value < 2**53:
                return value
        raise Malformed

    def read_block(self) -> bytes:
        """Read bytes that are prefixed with their length."""
        return self._read_exactly(self.read_varint())

    def read_string(self) -> str:
        try:
            return self.read_block().decode()
        except UnicodeDecodeError:
            raise Malformed from None

    def read_scalar(self) -> str | float | None:
        """Read a tagged string or number. Return ``None`` for any other value, which is not read to its end."""
        tag = self.read_byte()
        if tag == INTEGER_TAG:
            first_byte = self.read_byte()
            magnitude = first_byte & 63 | (self.read_varint() << 6 if first_byte & 128 else 0)
            return -magnitude if first_byte & 64 else magnitude
        if struct_format := _STRUCT_FORMATS_BY_TAG.get(tag):
            return float(struct.unpack(struct_format, self._read_exactly(struct.calcsize(struct_format)))[0])
        return self.read_string() if tag == STRING_TAG else None

    def _read_exactly(self, size: int) -> bytes:
        self._position += size
        if self._position > len(self._data):
            raise Malformed
        return self._data[self._position - size : self._position]


def pack_values(*values: int | str | bytes) -> bytes:
    """Encode ``values`` in Yjs's binary format. Strings and bytes are prefixed with their length."""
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
