/**
 * An admission webhook that agrees to everything after DELAY_MS, with the JSON Patch in PATCH. Read
 * from stdin and run in a member's container (`kubectl exec -i`), until that pod ends. It prints
 * `READY`, then a line for each question: `CREATE statefulsets NAME`.
 */
import { createServer } from "node:https";

interface Review {
  readonly apiVersion: string;
  readonly kind: string;
  readonly request: {
    readonly uid: string;
    readonly operation: string;
    /** Not of an object whose name is generated. */
    readonly name?: string;
    readonly resource: { readonly resource: string };
  };
}

const delayMs = Number(process.env["DELAY_MS"]);
const patch = Buffer.from(process.env["PATCH"] ?? "[]").toString("base64");
const server = createServer(
  { cert: process.env["TLS_CERT"] ?? "", key: process.env["TLS_KEY"] ?? "" },
  (question, answer) => {
    const chunks: Buffer[] = [];
    question.on("data", (chunk: Buffer) => chunks.push(chunk));
    question.on("end", () => {
      const text = Buffer.concat(chunks).toString();
      const { apiVersion, kind, request } = JSON.parse(text) as Review;
      console.log(`${request.operation} ${request.resource.resource} ${request.name ?? ""}`);
      const response = { uid: request.uid, allowed: true, patchType: "JSONPatch", patch };
      setTimeout(() => {
        answer.setHeader("content-type", "application/json");
        answer.end(JSON.stringify({ apiVersion, kind, response }));
      }, delayMs);
    });
  },
);
server.listen(Number(process.env["PORT"]), () => console.log("READY"));
