// For Node.js programs that run as pods without a cluster: `--import` makes them look up its names
// in RAFT_TEST_HOSTS, a file with `{"NAME": "ADDRESS"}`, and never ask this machine's DNS server.
import dns from "node:dns";
import { readFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";

const { lookup } = dns;
const lookupLater = dns.promises.lookup;

function notFound(name) {
  return Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), {
    errno: -3008,
    code: "ENOTFOUND",
    syscall: "getaddrinfo",
    hostname: name,
  });
}

/** What a lookup finds. */
function addressOf(name) {
  const address = JSON.parse(readFileSync(process.env.RAFT_TEST_HOSTS, "utf8"))[name];
  if (address === undefined) {
    throw notFound(name);
  }
  return { address, family: 4 };
}

/** grpc-js also looks for settings of the service. */
dns.promises.resolveTxt = async (name) => {
  throw notFound(name);
};

/** Of grpc-js. */
dns.promises.lookup = async (name, options) => {
  if (!name.endsWith(".svc")) {
    return await lookupLater(name, options);
  }
  const found = addressOf(name);
  return options?.all === true ? [found] : found;
};

/** Of Node.js itself. */
dns.lookup = (name, options, done) => {
  if (!name.endsWith(".svc")) {
    lookup(name, options, done);
    return;
  }
  dns.promises.lookup(name, options).then(
    (found) => (options.all === true ? done(null, found) : done(null, found.address, found.family)),
    (error) => done(error),
  );
};
syncBuiltinESMExports();
