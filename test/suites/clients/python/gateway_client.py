"""Uses a cluster as programs with etcd3gw do, by HTTP. Arguments: the addresses of the members."""

import concurrent.futures
import itertools
import os
import sys
import time

import etcd3gw
from etcd3gw import exceptions
from report import HANGS_AFTER_S, expect, kill_members, report


def connect(address):
    host, port = address.rsplit(":", 1)
    authority = os.environ.get("ETCDCTL_CACERT")
    secured = {
        "protocol": "https",
        "ca_cert": authority,
        "cert_cert": os.environ.get("ETCDCTL_CERT"),
        "cert_key": os.environ.get("ETCDCTL_KEY"),
    }
    if authority is not None:
        # A machine may name authorities of its own here, which requests prefers to the given ones.
        os.environ["REQUESTS_CA_BUNDLE"] = authority
    options = {} if authority is None else secured
    return etcd3gw.client(host=host, port=int(port), timeout=HANGS_AFTER_S, **options)


def answered(request, done_before=None):
    """Repeats a request that may be done twice: etcd3gw leaves that to the program.

    `done_before` is the error that a repetition gets if an earlier attempt has taken effect.
    """
    for attempt in itertools.count():
        try:
            return request()
        except (exceptions.ConnectionFailedError, exceptions.ConnectionTimeoutError):
            time.sleep(0.02)
        except exceptions.InternalServerError as error:
            if "may still be carried out" not in error.detail_text:
                raise
            time.sleep(0.02)
        except exceptions.Etcd3Exception as error:
            if attempt == 0 or done_before is None or done_before not in error.detail_text:
                raise
            return None


def keys_and_values(client):
    for key in ("b", "c", "a"):
        answered(lambda: client.put(f"kv/{key}", f"of {key}"))
    found = answered(lambda: client.get_prefix("kv/", sort_order="descend", sort_target="key"))
    expect("a prefix", [value for value, _ in found], [b"of c", b"of b", b"of a"])
    expect("no key", answered(lambda: client.get("kv")), [])
    expect("a deletion", client.delete_prefix("kv/"), True)
    expect("the second one", client.delete_prefix("kv/"), False)


def transactions(client):
    expect("a creation", client.create("txn", "1"), True)
    expect("the second one", client.create("txn", "2"), False)
    expect("a replacement of another value", client.replace("txn", "2", "3"), False)
    expect("one of this value", client.replace("txn", "1", "3"), True)
    expect("the value", client.get("txn"), [b"3"])


def leases(client):
    lease = answered(lambda: client.lease(3600))
    answered(lambda: client.put("leased", "here", lease=lease))
    # A member subtracts the delay of a late renewal, so only that much may be missing.
    started = time.monotonic()
    left = answered(lease.refresh)
    least = int(3600 - (time.monotonic() - started))
    expect(f"a refresh leaves {left} s, which is {least} to 3600", least <= left <= 3600, True)
    expect("its keys", answered(lease.keys), [b"leased"])
    answered(lease.revoke, done_before="etcdserver: requested lease not found")
    expect("its key after that", answered(lambda: client.get("leased")), [])


def locks(client):
    first, second = client.lock("lock", ttl=600), client.lock("lock", ttl=600)
    expect("a free lock", first.acquire(), True)
    expect("a lock that somebody has", second.acquire(), False)
    expect("who has it", first.is_acquired(), True)
    expect("its release", first.release(), True)
    expect("the lock after that", second.acquire(), True)


def members(client):
    found = answered(client.members)
    expect("the names", sorted(member["name"] for member in found), ["node-1", "node-2", "node-3"])
    status = answered(client.status)
    expect("the leader is a member", status["leader"] in {member["ID"] for member in found}, True)


def take(events, count):
    return [event["kv"]["key"] for event in itertools.islice(events, count)]


def lasting_watch(client):
    """Watches again from the last revision, because the library does not say that it broke off."""
    written = [b"watched/%d" % number for number in range(20)]
    answered(lambda: client.put("watched", "the first"))
    first = int(answered(lambda: client.get("watched", metadata=True))[0][1]["mod_revision"]) + 1
    events, cancel = client.watch_prefix("watched/", start_revision=first)
    for key in written[:10]:
        expect("a creation", client.create(key, "new"), True)
    expect("the events before", take(events, 10), written[:10])
    kill_members()
    cancel()
    for key in written[10:]:
        # Refused where the same request before it, whose answer was lost, has created the key.
        answered(lambda key=key: client.create(key, "new"))
    events, cancel = client.watch_prefix("watched/", start_revision=first)
    expect("all events after", take(events, 20), written)
    cancel()


CALLS = {
    "get, put and delete": keys_and_values,
    "transactions": transactions,
    "leases": leases,
    "locks": locks,
    "members and status": members,
    "every change watched once and in order, members killed meanwhile": lasting_watch,
}


def main():
    with concurrent.futures.ThreadPoolExecutor(max_workers=1) as executor:
        for name, call in CALLS.items():
            try:
                executor.submit(call, connect(sys.argv[1])).result(timeout=HANGS_AFTER_S)
            except Exception as fault:  # noqa: BLE001: whatever it is, it belongs into the table.
                report(name, fault)
                if isinstance(fault, concurrent.futures.TimeoutError):
                    # The thread would keep the process from its end.
                    os._exit(1)
            else:
                report(name)


main()
