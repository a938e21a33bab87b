"""What the clients in Python say to ../client-program.ts, and are told by it."""

import sys
import threading

# A busy machine answers late, not wrongly.
HANGS_AFTER_S = 600

_output = threading.Lock()


def _say(*fields):
    with _output:
        print(*fields, sep="\t", flush=True)


def report(call, fault=None):
    if fault is None:
        _say("passed", call)
    else:
        _say("failed", call, " ".join(f"{type(fault).__name__}: {fault}".split()))


def kill_members():
    """Returns when every member was killed once and is back."""
    _say("kill members")
    if not sys.stdin.readline():
        raise EOFError("nobody says that the members were killed")


def expect(what, found, wanted):
    if found != wanted:
        raise AssertionError(f"{what}: found {found!r}, wanted {wanted!r}")


def expect_time(what, found, granted):
    """Of a lease, in seconds. What a late answer took is not left any more."""
    if not 0 < found <= granted:
        raise AssertionError(f"{what}: found {found!r}, wanted at most {granted!r} and more than 0")
