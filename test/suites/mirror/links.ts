import { TcpProxy } from "../../support/tcp-proxy.ts";
import type { Scene } from "./scene.ts";

/** Starts a proxy that a scenario can cut or redirect. Each connection asks for the address. */
export async function startLink(scene: Scene, address: () => string): Promise<TcpProxy> {
  const proxy = await TcpProxy.start(() => {
    const { hostname, port } = new URL(`http://${address()}`);
    return { host: hostname, port: Number(port) };
  });
  scene.defer(() => proxy.close());
  return proxy;
}
