export interface ResultColumn {
  name: string;
  type: string;
}

export interface ResultTable {
  columns: ResultColumn[];
  rows: (string | null)[][];
  truncated: boolean;
}

export type ChartType = "TABLE" | "LINE" | "BAR" | "SCATTER";

export interface Saved {
  name: string;
  sql: string;
  chart: ChartType;
}

export interface Dashboard {
  name: string;
  queries: string[];
  refreshSeconds: number;
}

export interface Stage {
  name: string;
  percent: number;
}

export const isNumeric = ({ type }: ResultColumn) => /^(U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|FLOAT|DOUBLE|DECIMAL\(.*\))$/.test(type);
