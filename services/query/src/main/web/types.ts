import type { AnalysisStage, SavedQuerySpec } from "@console/api";
export interface ResultColumn {
  name: string;
  type: string;
}

export interface ResultTable {
  columns: ResultColumn[];
  rows: (string | null)[][];
  truncated: boolean;
}

export type ChartType = NonNullable<SavedQuerySpec["chart"]>;

export type Stage = AnalysisStage;

export const isNumeric = ({ type }: ResultColumn) => /^(U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|FLOAT|DOUBLE|DECIMAL\(.*\))$/.test(type);
