"""Uses a cluster as programs with asyncio and aetcd do. Arguments: the addresses of the members."""

import asyncio
import contextlib
import os
import pathlib
import sys

import aetcd
import grpc
from report import HANGS_AFTER_S, expect, expect_time, kill_members, report


LOG_IN_AGAIN = ("etcdserver: invalid auth token", "etcdserver: revision of auth store is old")
# If a connection breaks while a stream sends its request, grpc.aio reports INTERNAL with this text.
SEND_FAILED = "Internal error from Core"


def connect(**options):
    """aetcd takes one address; gRPC itself takes a list of them as one."""
    *others, (host, port) = (address.rsplit(":", 1) for address in sys.argv[1:])
    addresses = [":".join(other) for other in others]
    target = "ipv4:" + ",".join([*addresses, host])
    authority, key, certificate = (
        pathlib.Path(os.environ[name]).read_bytes() if name in os.environ else None
        for name in ("ETCDCTL_CACERT", "ETCDCTL_KEY", "ETCDCTL_CERT")
    )
    if authority is None:
        return aetcd.Client(host=target, port=int(port), **options)
    secured = grpc.ssl_channel_credentials(authority, key, certificate)

    # The library knows no TLS, but lets gRPC open its channel.
    def secure_channel(target, options):
        return grpc.aio.secure_channel(target, secured, options=list(options))

    aetcd.rpc.insecure_channel = secure_channel
    # A list of addresses has no name that the certificate could be for.
    name = {"grpc.ssl_target_name_override": "localhost"}
    return aetcd.Client(host=target, port=int(port), options=name, **options)


def may_repeat(error):
    """Tells an election or a lost connection from an answer."""
    return (
        isinstance(error, (aetcd.ConnectionFailedError, aetcd.ConnectionTimeoutError))
        or "may still be carried out" in str(error)
        or str(error) == SEND_FAILED
    )


async def answered(request, done_before=None):
    """Repeats a request that may be done twice: aetcd leaves that to the program.

    `done_before` is the error that a repetition gets if an earlier attempt has taken effect.
    """
    is_repeated = False
    while True:
        try:
            return await request()
        except aetcd.ClientError as error:
            if is_repeated and str(error) == done_before:
                return None
            if not may_repeat(error):
                raise
            is_repeated = True
            await asyncio.sleep(0.02)


async def create(client, key, value):
    """True also where the same request before it, whose answer was lost, has created the key."""
    change = client.transactions
    succeeded, found = await answered(
        lambda: client.transaction(
            compare=[change.create(key) == 0],
            success=[change.put(key, value)],
            failure=[change.get(key)],
        )
    )
    return succeeded or found[0][0][0] == value


async def keys_and_values(client):
    for key in (b"b", b"c", b"a"):
        await answered(lambda: client.put(b"kv/" + key, b"of " + key))
    found = await answered(lambda: client.get_prefix(b"kv/", sort_order="descend"))
    expect("a prefix", [kv.value for kv in found], [b"of c", b"of b", b"of a"])
    expect("no key", await answered(lambda: client.get(b"kv")), None)
    await answered(lambda: client.delete_prefix(b"kv/"))
    expect("after the deletion", (await answered(client.get_all)).count, 0)


async def transactions(client):
    expect("a creation", await create(client, b"txn", b"1"), True)
    expect("the second one", await create(client, b"txn", b"2"), False)
    replaced = await answered(lambda: client.replace(b"txn", b"2", b"3"))
    expect("a replacement of another value", replaced, False)


async def leases(client):
    lease = await answered(lambda: client.lease(3600))
    await answered(lambda: client.put(b"leased", b"here", lease=lease))
    expect("the time granted", await answered(lease.granted_ttl), 3600)
    expect("its keys", list(await answered(lease.keys)), [b"leased"])
    expect_time("the time after a refresh", (await answered(lease.refresh)).TTL, 3600)
    await answered(lease.revoke, done_before="etcdserver: requested lease not found")
    expect("its key after that", await answered(lambda: client.get(b"leased")), None)


async def watches(client):
    first = await answered(lambda: client.put(b"watch/key", b"1"))
    await answered(lambda: client.delete(b"watch/key"))
    event = await client.watch_prefix_once(
        b"watch/",
        start_revision=first.header.revision,
        kind=aetcd.EventKind.DELETE,
        prev_kv=True,
    )
    expect("the deletion", (event.kind, event.prev_kv.value), ("DELETE", b"1"))
    await answered(
        lambda: client.compact(event.kv.mod_revision),
        done_before="etcdserver: mvcc: required revision has been compacted",
    )
    with contextlib.suppress(aetcd.RevisionCompactedError):
        # It gives the error of a watch that was there already to its callback. A member that is
        # behind does not know of the compaction yet, and tells what was there.
        while not isinstance(
            await client.watch_once(b"watch/key", start_revision=1), aetcd.RevisionCompactedError
        ):
            await asyncio.sleep(0.02)


async def locks(client):
    first, second = client.lock(b"lock", ttl=600), client.lock(b"lock", ttl=600)
    expect("a free lock", await first.acquire(timeout=None), True)
    expect("a lock that somebody has", await second.acquire(timeout=0), False)
    waiting = asyncio.create_task(second.acquire(timeout=None))
    expect("its release", await first.release(), True)
    expect("the lock after that", await waiting, True)
    expect("who has it", await second.is_acquired(), True)


async def members(client):
    found = [member async for member in client.members()]
    expect("the names", sorted(member.name for member in found), ["node-1", "node-2", "node-3"])
    status = await answered(client.status)
    expect("the leader is a member", status.leader.id in {member.id for member in found}, True)
    expect("alarms", [alarm async for alarm in client.list_alarms()], [])


async def lasting_watch(client, killed):
    """Resumes a watch that broke off where it was, as programs with this library must."""
    seen = []
    written = []

    async def follow(revision):
        while True:
            try:
                async for event in await client.watch_prefix(b"watched/", start_revision=revision):
                    seen.append(event.kv.key)
                    revision = event.kv.mod_revision + 1
            except aetcd.ClientError as error:
                if not may_repeat(error):
                    raise
                await asyncio.sleep(0.02)

    start = await answered(lambda: client.get_prefix(b"watched/"))
    following = asyncio.create_task(follow(start.header.revision + 1))
    while len(written) < 50 or not killed.done():
        key = b"watched/%d" % len(written)
        expect("a creation", await create(client, key, b"new"), True)
        written.append(key)
    while len(seen) < len(written) and not following.done():
        await asyncio.sleep(0.02)
    if following.done():
        following.result()
    following.cancel()
    expect("every event once and in order", seen, written)


async def lasting_lease(client, killed):
    lease = await answered(lambda: client.lease(60))
    await answered(lambda: client.put(b"alive", b"yes", lease=lease))
    while not killed.done():
        expect_time("the time of the lease", (await answered(lease.refresh)).TTL, 60)
        await asyncio.sleep(0.1)
    expect("its key", (await answered(lambda: client.get(b"alive"))).value, b"yes")


async def lasting_login(_client, killed):
    """Loses its token whenever a member is killed. Programs with this library log in again."""
    login = {"username": os.environ["ETCDCTL_USER"], "password": os.environ["ETCDCTL_PASSWORD"]}
    user = connect(**login)
    try:
        is_over = False
        while not is_over:
            is_over = killed.done()
            try:
                await answered(lambda: user.put(b"app/key", b"written"))
            except aetcd.ClientError as error:
                if str(error) not in LOG_IN_AGAIN:
                    raise
                await user.close()
                is_over = False
        expect("its key", (await answered(lambda: user.get(b"app/key"))).value, b"written")
        try:
            await answered(lambda: user.put(b"other", b""))
        except aetcd.ClientError as error:
            expect("a key of others", str(error), "etcdserver: permission denied")
        else:
            raise AssertionError("a key of others was written")
    finally:
        await user.close()


CALLS = {
    "get, put and delete": keys_and_values,
    "transactions": transactions,
    "leases": leases,
    "watch: from a revision, filters, a compacted revision": watches,
    "locks": locks,
    "members, status and alarms": members,
}

LASTING_CALLS = {
    "every change watched once and in order, members killed meanwhile": lasting_watch,
    "a lease kept alive, members killed meanwhile": lasting_lease,
    "a user who logs in again, members killed meanwhile": lasting_login,
}


async def attempt(name, call, *more):
    async with connect() as client:
        try:
            await asyncio.wait_for(call(client, *more), HANGS_AFTER_S)
        except Exception as fault:  # noqa: BLE001: whatever it is, it belongs into the table.
            report(name, fault)
        else:
            report(name)


async def main():
    for name, call in CALLS.items():
        await attempt(name, call)
    killed = asyncio.create_task(asyncio.to_thread(kill_members))
    await asyncio.gather(*(attempt(name, call, killed) for name, call in LASTING_CALLS.items()))
    await killed


asyncio.run(main())
