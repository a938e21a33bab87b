import type { Login, UserClient } from "../../support/user-client.ts";

/** An etcd or a RaftCluster. */
export interface Store {
  /** The members' client addresses, which stay the same when they restart. */
  readonly addresses: readonly string[];
  /** The login of root. */
  readonly login: Login;
  /** A connection of root to the first member. */
  readonly client: UserClient;
  /** Kills the leader, and returns the function that starts it again. */
  killLeader(): Promise<() => Promise<unknown>>;
  /** Lifts a fence with the command that the manual gives for going back. */
  liftFence(): Promise<void>;
}
