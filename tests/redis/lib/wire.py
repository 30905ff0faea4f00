# SPDX-License-Identifier: GPL-2.0
"""A client without a library's retries and conversions, for tests of the protocol."""
import socket


class Error(str):
    """An error reply."""


def encode(*commands):
    """Each command is a list of words, or one string with spaces between them."""
    data = []
    for command in commands:
        words = command.split() if isinstance(command, str) else command
        data.append(f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words))
    return "".join(data).encode()


class Wire:
    def __init__(self, port, node=1):
        self.socket = socket.create_connection((f"127.0.0.{node}", port), timeout=120)
        self.file = self.socket.makefile("rb")

    def send(self, *commands):
        self.socket.sendall(encode(*commands))

    def read(self):
        line = self.file.readline().decode()
        if not line:
            raise EOFError("the server closed the connection")
        kind, rest = line[0], line[1:-2]
        if kind == "_" or (kind in "$*" and rest == "-1"):
            return None
        if kind in "$=":
            return self.file.read(int(rest) + 2)[:-2].decode()
        if kind in "*%~>":
            return [self.read() for _ in range(int(rest) * (2 if kind == "%" else 1))]
        return {":": int, "-": Error}.get(kind, str)(rest)

    def ask(self, command):
        self.send(command)
        return self.read()

    def pipeline(self, *commands):
        self.send(*commands)
        return [self.read() for _ in commands]

    def close(self):
        self.file.close()
        self.socket.close()
