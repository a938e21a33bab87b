/**
 * The parts of the Kubernetes client that are used. No other module imports it: the build bundles
 * this module with its imports into one file, because some dependencies of the client do not load
 * on every supported version of Node.js.
 */
export {
  type HttpMethod,
  IsomorphicFetchHttpLibrary,
  KubeConfig,
  PortForward,
  RequestContext,
  type ResponseContext,
} from "@kubernetes/client-node";
export type * as k8s from "@kubernetes/client-node";
export { ProxyAgent } from "undici";
