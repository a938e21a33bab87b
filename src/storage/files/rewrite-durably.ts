import { fdatasync } from "../../utils/file-sync.ts";
import { Buffer } from "node:buffer";
import { open } from "node:fs/promises";

const PIECE_BYTES: number = 1024 * 1024;

/**
 * Makes a file durable from `offset` on, exactly as reads return it now. A sync alone is not enough
 * for data from an earlier process: after a failed sync, Linux keeps the pages in its cache as if
 * they had been written, and later syncs skip them. So the same bytes are written again first.
 */
export async function rewriteDurably(path: string, offset: number): Promise<void> {
  await using handle = await open(path, "r+");
  const piece = Buffer.allocUnsafe(PIECE_BYTES);
  for (let position = offset; ;) {
    const { bytesRead } = await handle.read(piece, { position });
    if (bytesRead === 0) {
      break;
    }
    position += (await handle.write(piece, 0, bytesRead, position)).bytesWritten;
  }
  await fdatasync(handle);
}
