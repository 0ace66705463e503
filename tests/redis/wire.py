"""A minimal Redis client. Unlike a library, it keeps the type of each reply and never retries."""

import socket

HANG_LIMIT_S = 120
OK = ("+", b"OK")


def encode(command):
    words = [word if isinstance(word, bytes) else str(word).encode() for word in command]
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(it), it) for it in words)


class Connection:
    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port), HANG_LIMIT_S)
        self.input = self.socket.makefile("rb")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.input.close()
        self.socket.close()

    def __call__(self, *command):
        return self.pipeline([command])[0]

    def pipeline(self, commands):
        self.socket.sendall(b"".join(map(encode, commands)))
        return [self.reply() for _ in commands]

    def reply(self):
        """The type marker and the content."""
        line = self.input.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("the server closed the connection")
        kind, text = chr(line[0]), line[1:-2]
        if kind in "$*" and text == b"-1":
            return kind, None
        if kind in "$=":
            content = self.input.read(int(text))
            if self.input.read(2) != b"\r\n":
                raise ConnectionError("a string is not terminated")
            return kind, content
        if kind in "*~%":
            return kind, [self.reply() for _ in range(int(text) * (2 if kind == "%" else 1))]
        return kind, int(text) if kind == ":" else text
