import { render } from "preact";
import { App } from "./app.tsx";
import { hideToken } from "./token.ts";

hideToken();
render(<App />, document.body);
