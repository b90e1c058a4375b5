import type { QueryStatus as Status } from "@console/api";
import { pathOf, send } from "@console/node";
import { request } from "@console/pieces/confirm";
import type { ResultTable, Stage } from "./types";

export const ROWS_MAX = 5000;

/** The signal also cancels the query on the node. */
export async function run(sql: string, rowsMax: number, signal: AbortSignal, report?: (stage: Stage) => void): Promise<ResultTable> {
  let status = await send<Status>("POST", "v1/queries/run", { sql, format: "TABLE", rowsMax });
  let bytes = atob(status.data);
  while (!status.complete) {
    if (signal.aborted) {
      await send("POST", `${pathOf("queries", status.id)}/cancel`);
      throw signal.reason;
    }
    report?.(status.stage);
    status = await send<Status>("POST", `${pathOf("queries", status.id)}/poll`);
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
      await send("DELETE", pathOf(what === "query" ? "saved-queries" : "dashboards", name));
      then();
      return `Deleted ${what} "${name}".`;
    },
  });
}
