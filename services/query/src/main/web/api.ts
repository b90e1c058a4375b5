import { send } from "@console/node";
import { request } from "@console/pieces/confirm";
import { type Requested, usePolled } from "@console/request";
import type { ResultTable, Stage } from "./types";

export const ROWS_MAX = 5000;

interface Status {
  id: string;
  stage: Stage;
  data: string;
  complete: boolean;
}

export function call<T>(name: string, body: unknown = true): Promise<T> {
  return send<T>("POST", `query/${name}`, body);
}

export function useCall<T>(name: string, body: string | boolean = true): Requested<T> {
  return usePolled(`${name} ${body}`, () => call<T>(name, body));
}

/** The signal also cancels the query on the node. */
export async function run(sql: string, rowsMax: number, signal: AbortSignal, report?: (stage: Stage) => void): Promise<ResultTable> {
  let status = await call<Status>("run", { sql, format: "TABLE", rowsMax });
  let bytes = atob(status.data);
  while (!status.complete) {
    if (signal.aborted) {
      await call("cancel", status.id);
      throw signal.reason;
    }
    report?.(status.stage);
    status = await call<Status>("poll", status.id);
    bytes += atob(status.data);
  }
  return JSON.parse(new TextDecoder().decode(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0))));
}

export function confirmDelete(what: "query" | "dashboard", name: string, then: () => void): void {
  request({
    title: `Delete ${what} ${name}?`,
    children: "Its data is not deleted.",
    command: `meridian query ${what === "query" ? "saved" : what} delete ${name}`,
    act: "Delete",
    run: async () => {
      await call(`delete-${what}`, name);
      then();
      return `Deleted ${what} "${name}".`;
    },
  });
}
