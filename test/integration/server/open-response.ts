import { onTestFinished } from "vitest";

/** Posts a body, reads at least `bytes` of the response, and leaves it open until the test ends. */
export async function readAndStay(url: string, body: string, bytes: number): Promise<void> {
  const reader = (await fetch(url, { method: "POST", body })).body!.getReader();
  onTestFinished(() => reader.cancel());
  for (let read = 0; read < bytes;) {
    read += (await reader.read()).value!.length;
  }
}
