import { connect } from "raftcluster";

const [endpoints = "127.0.0.1:2379", counter = "hits", add = "1"] = process.argv.slice(2);
// On Kubernetes, TLS_DIR is the folder in which the pod mounts the Secret counter-app.
const client = connect(endpoints.split(","), { tls: process.env["TLS_DIR"] });

// In a session, it counts once, even if the answer is lost and the command is sent again.
await client.session().propose(JSON.stringify({ counter, add: Number(add) }));
console.log(String(await client.query(JSON.stringify(counter))));
client.close();
