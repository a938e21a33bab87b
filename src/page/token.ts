const NAME = "token";

/**
 * Moves the token from the address that `raftctl ui` has printed into the browser's storage, so
 * that a copied link does not contain it. A cookie would also go to every other port of this host.
 */
export function hideToken(): void {
  const token = tokenInAddress();
  if (token !== null && withStorage((storage) => storage.setItem(NAME, token)) !== null) {
    history.replaceState(history.state, "", `/${location.hash}`);
  }
}

/** The storage is read each time, because another tab may have got a newer token. */
export function readToken(): string | null {
  return tokenInAddress() ?? withStorage((storage) => storage.getItem(NAME));
}

function tokenInAddress(): string | null {
  return location.pathname.split("/")[1] || null;
}

/** Returns null if the browser's settings forbid storing anything. */
function withStorage<T>(use: (storage: Storage) => T): T | null {
  try {
    return use(localStorage);
  } catch (error) {
    if (error instanceof DOMException) {
      return null;
    }
    throw error;
  }
}
