const READ = Symbol("reads the version");

/**
 * All contexts share this getter. One in an object literal would keep the rows of each query alive
 * until the next full garbage collection, and spreading a context would lose one in a class.
 */
const VERSION: PropertyDescriptor = {
  enumerable: true,
  configurable: true,
  get(this: { readonly [READ]: () => number }): number {
    return this[READ]();
  },
};

/** Gives a query's context its `version`, which costs a read that few queries need. */
export function withLazyVersion<Context extends object>(
  context: Context,
  read: () => number,
): Context & { readonly version: number } {
  Object.defineProperty(context, READ, { value: read });
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion
  return Object.defineProperty(context, "version", VERSION) as Context & { version: number };
}
