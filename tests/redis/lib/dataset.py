# SPDX-License-Identifier: GPL-2.0
"""Data of every type with expiry times, and the means to move it in and out of a group."""
import os
import subprocess

from .servers import HERE, Servers

TOOL = os.path.join(HERE, "../../../userspace/redis/migrate/paxos-redis")
FILL = """for i = 1, ARGV[1] do
    local key, kind = 'key' .. i, i % 6
    if kind == 0 then redis.call('set', key, string.rep('x', i % 100))
    elseif kind == 1 then redis.call('rpush', key, i, 'a', 'b')
    elseif kind == 2 then redis.call('sadd', key, i, 'a')
    elseif kind == 3 then redis.call('zadd', key, i / 7, 'a', -1, 'b')
    elseif kind == 4 then redis.call('hset', key, 'a', i)
    else redis.call('set', key, i) end
    if i % 5 == 0 then redis.call('pexpire', key, 10000000 + i) end
end"""
TIMES = """local sum = 0
for _, key in ipairs(redis.call('keys', '*')) do
    local hash = tonumber(string.sub(redis.sha1hex(key .. redis.call('pexpiretime', key)), 1, 8), 16)
    sum = (sum + hash) % 2^40
end
return sum"""


def plain_server(servers, *options):
    return Servers(count=0, port=servers.port + 5, plain=True, options=options)


def url(servers, node=1):
    return f"redis://127.0.0.{node}:{servers.port}"


def command(servers, *arguments):
    return [TOOL, arguments[0], "--url", url(servers), "--server", servers.program,
            *map(str, arguments[1:])]


def tool(servers, *arguments, fails=None, **environment):
    done = subprocess.run(command(servers, *arguments), capture_output=True, text=True,
                          env={**os.environ, **environment}, check=False)
    assert done.returncode == bool(fails) and (fails or "") in done.stderr, done.stderr
    assert "Traceback" not in done.stderr, done.stderr
    return done.stdout


def start(servers):
    for node in (1, 2, 3):
        servers.start(node)
    servers.await_rules()


def has_field_expiry(client):
    return client.info()["redis_version"] >= "8"


def fill(plain, keys):
    client = plain.client(1)
    client.eval(FILL, 0, keys)
    client.set(b"\xff\r\n binary", os.urandom(100000))
    client.pfadd("sketch", 1, 2, 3)
    client.geoadd("places", (1, 2, "here"))
    client.xadd("stream", {"a": 1})
    client.xgroup_create("stream", "group", 0)
    client.xreadgroup("group", "reader", {"stream": ">"})
    client.function_load("#!lua name=library\nredis.register_function('one', function() return 1 end)")
    # The RDB types of Redis 8.8.
    if "arset" in client.execute_command("COMMAND LIST"):
        client.execute_command("XNACK", "stream", "group", "FAIL", "IDS", 1, client.xrange("stream")[0][0])
        client.execute_command("ARSET", "array", 1000, "short", "a longer string", -7, 3.5)
        client.execute_command("ARINSERT", "array with a cursor", *range(100))
    if has_field_expiry(client):
        client.hset("fields", mapping={"a": 1, "b": "compressible " * 4})
        client.hset("many fields", mapping=dict.fromkeys(["a", "b", *range(1000)], 1))
        for key in ("fields", "many fields"):
            client.execute_command("HEXPIRE", key, 100000, "FIELDS", 1, "a")
        client.execute_command("HEXPIRE", "many fields", 200000, "FIELDS", 1, "b")
    plain.client(1, db=7).set("elsewhere", 1, ex=100000)


def contents(plain):
    client = plain.client(1)
    return (client.execute_command("DEBUG", "DIGEST"), client.eval(TIMES, 0),
            plain.client(1, db=7).execute_command("PEXPIRETIME", "elsewhere"),
            client.xpending("stream", "group"), client.fcall("one", 0),
            has_field_expiry(client) and
            [client.execute_command("HPEXPIRETIME", key, "FIELDS", 2, "a", "b")
             for key in ("fields", "many fields")])
