# SPDX-License-Identifier: GPL-2.0
"""Three servers with the module on loopback, on a stand-in for the kernel's log (standin.c)."""
import json
import os
import pathlib
import shutil
import signal
import socket
import struct
import subprocess
import tempfile
import time
import uuid

import redis

HERE = os.path.dirname(os.path.abspath(__file__))
SOURCE = pathlib.Path(HERE).parents[2] / "userspace/redis"
MODULE = str(SOURCE / "standin.so")
BATCH, ENTRY_HEAD_BYTES, OPERATION_CHECK = b"PXR1\1\0\0\0", 40, 16
SAMPLE_MODULE = "loadmodule /usr/lib/redis/modules/paxos.so kv"
# Debian's redis-tools has the server, by the name of a tool that it is too.
PROGRAMS = ["/usr/bin/redis-server", "/usr/bin/redis-check-rdb"]

# redis-py removes the code from errors that have an exception class.  The tests check these codes,
# which have one in redis-py 6.
for code in "MASTERDOWN", "OOM", "TRYAGAIN":
    redis.connection.DefaultParser.EXCEPTION_CLASSES.pop(code, None)


def directives(options):
    """Convert command-line options to the lines of a configuration file."""
    return "".join(f"\n{word[2:]}" if word.startswith("--") else f" {json.dumps(word)}"
                   for word in map(str, options)).lstrip() + "\n"


def blocks(data):
    """Split data in which each block follows its length."""
    at = 0
    while at + 4 <= len(data):
        end = at + 4 + struct.unpack_from("<I", data, at)[0]
        if end <= len(data):
            yield data[at + 4:end]
        at = end


def reserve_ports():
    """Return the first of ten ports, and a socket that reserves them while it is open."""
    for attempt in range(1000):
        port, lock = 20000 + (os.getpid() + attempt) % 1000 * 10, socket.socket(socket.AF_UNIX)
        try:
            lock.bind(f"\0paxos-redis-ports-{port}")
            return port, lock
        except OSError:
            lock.close()
    raise RuntimeError("all ports are reserved")


class Client(redis.Redis):
    def parse_response(self, connection, *arguments, **options):
        """A host that is down may close the connection right after TRYAGAIN: do not reuse it."""
        try:
            return super().parse_response(connection, *arguments, **options)
        except redis.exceptions.ResponseError as error:
            if "this host is down" in str(error):
                connection.disconnect()
            raise

    def await_reads(self):
        """A server that has just started may still be fetching or loading a snapshot."""
        deadline = time.monotonic() + 30
        while True:
            try:
                return self.exists("nothing")
            except (redis.exceptions.ResponseError, redis.exceptions.ConnectionError) as error:
                lasting = isinstance(error, redis.exceptions.ResponseError) and "TRYAGAIN" not in str(error)
                if lasting or time.monotonic() > deadline:
                    raise
                time.sleep(0.02)

    def save(self):
        """Wait for any background save first: a peer may be fetching a snapshot."""
        deadline = time.monotonic() + 10
        while True:
            try:
                return super().save()
            except redis.exceptions.ResponseError as error:
                if "already in progress" not in str(error) or time.monotonic() > deadline:
                    raise
                time.sleep(0.02)


class Servers:
    def __init__(self, count=3, port=None, program=None, options=(), plain=False):
        self.folder = tempfile.mkdtemp(prefix="paxos-redis.")
        self.port, self.reservation = (port, None) if port else reserve_ports()
        self.count = count
        self.options = list(options)
        self.arguments = ["keep", "0"]      # of the module
        # The default, 10000 above the normal port, would be among the ephemeral ports.
        self.pipeline_port = ["pipelines", self.port + 1]
        self.module = MODULE
        self.process = {}
        self.booted_s = {}      # when the monotonic clock of each host began
        self.wrong_s = {}       # the errors of the hosts' wall clocks, from their next start
        self.configured = {}    # the text that configure() last wrote to each file
        self.plain = plain      # without the module
        program = program or os.environ.get("REDIS_SERVER") or next(filter(os.path.exists, PROGRAMS))
        # It goes by its own name.
        self.program = os.path.join(self.folder, "redis-server")
        shutil.copy(program, self.program)
        os.mkdir(os.path.join(self.folder, "log"))
        self.control(cluster=1, id=2, alone=0 if count == 1 else None)

    def __enter__(self):
        for node in range(1, self.count + 1):
            self.start(node)
        if self.count in (1, 3) and not self.plain:
            self.await_rules()
        return self

    def await_rules(self):
        """A new group changes to the current rules soon after its last server has started."""
        deadline = time.monotonic() + 30
        while any(self.client(node).info("paxos")["paxos_rules"] != 2 for node in self.process):
            assert time.monotonic() < deadline, "the group was not finalized"
            time.sleep(0.02)

    def await_clocks(self):
        deadline = time.monotonic() + 60
        for node in self.process:
            while not self.client(node).info("paxos")["paxos_clocks_agree"]:
                assert time.monotonic() < deadline, "the clocks do not agree"
                time.sleep(0.02)

    def __exit__(self, *_):
        for node in list(self.process):
            self.kill(node)
        # The child of a killed server may still be saving.
        shutil.rmtree(self.folder, ignore_errors=True)
        if self.reservation:
            self.reservation.close()

    def place(self, node, name=""):
        return os.path.join(self.folder, str(node), name)

    def tls_options(self, port):
        """Return the server options for TLS on that port, and the certificate for host 1."""
        key, certificate = (os.path.join(self.folder, name) for name in ("key", "certificate"))
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-keyout", key,
                        "-subj", "/CN=test", "-addext", "subjectAltName=IP:127.0.0.1",
                        "-out", certificate], check=True, capture_output=True)
        return ["--tls-port", str(port), "--tls-cert-file", certificate, "--tls-key-file", key,
                "--tls-auth-clients", "no"], certificate

    def conf(self, node, name="redis.conf"):
        return pathlib.Path(self.folder, f"etc{node}", name)

    def configure(self, node):
        """Set a server up as the guide says: redis.conf includes the sample paxos.conf.

        A file is written only if its settings have changed, so CONFIG REWRITE outlasts a restart.
        """
        options = ["--port", self.port, "--bind", f"127.0.0.{node}", "--dir", self.place(node),
                   "--save", "", "--enable-debug-command", "yes", *self.options]
        if node in self.wrong_s:
            options += ["--jemalloc-bg-thread", "no"]       # see wrongclock.c
        files = {}
        if not self.plain:
            before, after = (SOURCE / "paxos.conf").read_text().split(SAMPLE_MODULE)
            sample, after = after.split("\n", 1)
            load = ["--loadmodule", self.module, "log", *sample.split(), *self.pipeline_port, *self.arguments]
            files[self.conf(node, "paxos.conf")] = before + directives(load) + after
            options += ["--include", self.conf(node, "paxos.conf")]
        files[self.conf(node)] = directives(options)
        self.conf(node).parent.mkdir(exist_ok=True)
        for path, text in files.items():
            if self.configured.get(path) != text:
                path.write_text(text)
        self.configured.update(files)

    def environment(self, node):
        """Each host has its own boot id and clocks.  It boots after power_off(), or if its files are gone."""
        boot_id = pathlib.Path(self.folder, f"boot{node}")
        if not boot_id.exists() or not os.path.exists(self.place(node)):
            boot_id.write_text(f"{uuid.uuid4()}\n")
            self.booted_s[node] = int(time.monotonic()) if node in self.booted_s else -1000 * node
        added = {"LD_PRELOAD": f"{SOURCE}/build/boot.so", "BOOT_ID": str(boot_id), "BOOT_S": str(self.booted_s[node])}
        if node in self.wrong_s:
            added["LD_PRELOAD"] += f" {SOURCE}/build/wrongclock.so"
            added["WRONG_S"] = str(self.wrong_s[node])
        return {**os.environ, **added}

    def launch(self, node):
        environment = None if self.plain else self.environment(node)
        os.makedirs(self.place(node), exist_ok=True)
        self.configure(node)
        with open(self.place(node, "output"), "a") as output:
            self.process[node] = subprocess.Popen([self.program, self.conf(node)], stdout=output, stderr=output,
                                                  env=environment)

    def start(self, node):
        self.launch(node)
        for _ in range(200):
            try:
                return self.client(node).ping()
            except redis.exceptions.RedisError as error:
                if "MASTERDOWN" in str(error):
                    return True
                if self.process[node].poll() is not None:
                    break
                time.sleep(0.05)
        raise RuntimeError(f"server {node} does not start:\n{self.output(node)}")

    def restart_as(self, node, program=None, version=None, save=True):
        """Restart one server with another program, or as if it had a version such as "redis 7.2.0"."""
        if node in self.process:
            if save:
                self.client(node).save()
            self.kill(node)
        before = self.program, self.module
        self.program = program or self.program
        if version:
            self.module = os.path.join(self.folder, "fakeversion.so")
            if not os.path.exists(self.module):
                subprocess.run(["cc", "-shared", "-fPIC", "-o", self.module, f"{HERE}/fakeversion.c"], check=True)
            os.environ.update(FAKE_MODULE=MODULE, FAKE_SERVER=version)
        self.start(node)
        self.program, self.module = before

    def output(self, node):
        with open(self.place(node, "output")) as output:
            return "".join(output.readlines()[-20:])

    def kill(self, node):
        process = self.process.pop(node)
        process.send_signal(signal.SIGKILL)
        process.wait()

    def power_off(self, node):
        """The next boot begins at a whole second, so it can count up to a second twice."""
        if node in self.process:
            self.kill(node)
        pathlib.Path(self.folder, f"boot{node}").unlink(missing_ok=True)

    def wipe(self, node):
        self.power_off(node)
        shutil.rmtree(self.place(node), ignore_errors=True)

    def cut(self, off=True):
        """No majority answers; or it does again."""
        self.control(cut=0 if off else None)

    def control(self, **numbers):
        """Set the stand-in's control files, in order (see README.md); None removes one."""
        for name, number in numbers.items():
            path = pathlib.Path(self.folder, "log", name)
            if number is None:
                path.unlink(missing_ok=True)
                continue
            # A new file must appear with its final size.
            target = path if path.exists() else path.with_suffix(".new")
            with target.open("a") as file:
                file.truncate(number)
            target.rename(path)

    def number(self, name):
        path = pathlib.Path(self.folder, "log", name)
        return path.stat().st_size if path.exists() else None

    def write_as_released(self):
        """Append an entry of module 0.1.0, so that the group keeps rules 1 until it is finalized."""
        words = b"".join(struct.pack("<I", len(word)) + word for word in (b"SET", b"old", b"1"))
        operation = struct.pack("<IIII", 1, 0, 0, 3) + words
        entry = b"PXR1" + struct.pack("<IQQqIII", 1, 7, 1, 1, 1, 0, len(operation)) + operation
        with pathlib.Path(self.folder, "log", "log").open("ab") as log:
            log.write(struct.pack("<I", len(entry)) + entry)

    def operations(self):
        """Return the log's operations, apart from the divergence checks that a timer adds."""
        entries = blocks(pathlib.Path(self.folder, "log", "log").read_bytes())
        return [operation for entry in entries if entry.startswith(BATCH)
                for operation in blocks(entry[ENTRY_HEAD_BYTES:]) if operation[0] & 0x7f != OPERATION_CHECK]

    def client(self, node, **options):
        # The default retries of redis-py 6 would hide disconnections and repeat writes.
        defaults = {"port": self.port, "decode_responses": True, "retry": None, "socket_timeout": 300}
        return Client(f"127.0.0.{node}", **{**defaults, **options})

    def pipelines(self, node):
        """The same by the port for pipelines."""
        return self.client(node, port=self.port + 1)

    def digests(self):
        """Of each server's data, after all that was answered before."""
        digests = []
        for node in self.process:
            client = self.client(node)
            client.await_reads()
            digests.append(client.execute_command("DEBUG", "DIGEST"))
        return digests
