import { afterEach, describe, expect, it } from "vitest";
import { Http2Dialer } from "../../../src/transport/http2-dialer.ts";
import { PeerNames } from "../../../src/transport/peer-names.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { heartbeat, RecordingReceiver } from "../../compliance/transport.ts";
import { freePort } from "../../support/free-port.ts";
import { createGrpcPeer, type GrpcPeer, TEST_TOKEN } from "../../support/grpc-network.ts";
import { poll } from "../../support/poll.ts";

class Receiver extends RecordingReceiver {
  readonly refusals: string[] = [];

  refused(_nodeId: number, reason: string): void {
    this.refusals.push(reason);
  }
}

interface Member {
  readonly grpc: GrpcPeer;
  readonly receiver: Receiver;
}

const running = new Set<GrpcPeer>();
afterEach(async () => {
  for (const peer of running) {
    await peer.close();
  }
  running.clear();
});

/** DNS for all members of a test. While it is down no question is answered, as with CoreDNS. */
class TestDns {
  isUp = true;
  unansweredMax = 0;

  names(): PeerNames {
    let unanswered = 0;
    return new PeerNames({
      clock: new SystemClock(),
      resolver: {
        lookupsMax: 2,
        probe: async () => this.isUp,
        lookup: (_name, found) => {
          if (this.isUp) {
            setImmediate(() => found(null, [{ address: "127.0.0.1", family: 4 }]));
          } else {
            unanswered += 1;
            this.unansweredMax = Math.max(this.unansweredMax, unanswered);
          }
        },
      },
    });
  }
}

async function start(
  dns: TestDns,
  { nodeId, port, clusterId }: { nodeId: number; port: number; clusterId?: string },
): Promise<Member> {
  const grpc = await createGrpcPeer({
    nodeId,
    port,
    ...(clusterId === undefined ? {} : { clusterId }),
    address: `demo-${nodeId}.demo-peers.a.svc:${port}`,
    dependencies: {
      dialer: new Http2Dialer({ authorization: () => TEST_TOKEN, names: dns.names() }),
    },
  });
  running.add(grpc);
  const receiver = new Receiver();
  await grpc.transport.start(receiver);
  return { grpc, receiver };
}

async function stop({ grpc }: Member): Promise<void> {
  running.delete(grpc);
  await grpc.close();
}

/** Both hear something new of each other. */
async function untilBothHear(left: Member, right: Member): Promise<void> {
  const [one, other] = [left.grpc.peer.nodeId, right.grpc.peer.nodeId];
  const before = [left, right].map(({ receiver }) => receiver.received.length);
  await poll("both have received a heartbeat", () => {
    left.grpc.transport.send(heartbeat(one, other, 1));
    right.grpc.transport.send(heartbeat(other, one, 1));
    return [left, right].every(({ receiver }, n) => receiver.received.length > (before[n] ?? 0));
  });
}

describe("members that know each other, while DNS answers nothing", () => {
  it("connect again, also with one that has just started and knows only names", async () => {
    const dns = new TestDns();
    const ports = [await freePort(), await freePort()] as const;
    const first = await start(dns, { nodeId: 1, port: ports[0] });
    const second = await start(dns, { nodeId: 2, port: ports[1] });
    const peers = [first.grpc.peer, second.grpc.peer];
    first.grpc.transport.setPeers(peers);
    second.grpc.transport.setPeers(peers);
    await untilBothHear(first, second);

    dns.isUp = false;
    await stop(second);
    const again = await start(dns, { nodeId: 2, port: ports[1] });
    // New members have names that nobody finds.
    const strangers = [3, 4, 5, 6, 7].map((nodeId) => ({
      nodeId,
      address: `demo-${nodeId}.demo-peers.a.svc:2380`,
      storeId: `store-${nodeId}`,
    }));
    first.grpc.transport.setPeers([...strangers, ...peers]);
    again.grpc.transport.setPeers([...strangers, ...peers]);
    await untilBothHear(first, again);

    // Each unanswered one blocks a thread that the database needs.
    expect(dns.unansweredMax).toBe(1);
  });

  it("send nothing to somebody else who has the address now", async () => {
    const dns = new TestDns();
    const ports = [await freePort(), await freePort()] as const;
    const first = await start(dns, { nodeId: 1, port: ports[0] });
    const second = await start(dns, { nodeId: 2, port: ports[1] });
    first.grpc.transport.setPeers([second.grpc.peer]);
    await poll("the second has received a heartbeat", () => {
      first.grpc.transport.send(heartbeat(1, 2, 1));
      return second.receiver.received.length > 0;
    });

    dns.isUp = false;
    await stop(second);
    const stranger = await start(dns, { nodeId: 2, port: ports[1], clusterId: "another" });
    await poll("the first is refused", () => {
      first.grpc.transport.send(heartbeat(1, 2, 1));
      return first.receiver.refusals.length > 0;
    });

    expect(stranger.receiver.received).toEqual([]);
    expect(first.receiver.refusals[0]).toContain("belongs to another cluster");
  });
});
