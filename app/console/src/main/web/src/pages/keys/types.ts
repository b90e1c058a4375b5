import type { Page } from "../../types";
import { timeOf } from "../../text";

/** A key that is not UTF-8 is encoded as Base64, with a flag. */
export interface KeyName {
  key: string;
  keyText?: boolean;
}

export interface KeyEntry extends KeyName {
  size: number;
  createRevision: string;
  modRevision: string;
  version: number;
  lease?: string;
  preview?: string;
}

export interface KeyList extends Page {
  keys: KeyEntry[];
  /** Full prefixes, such as `config/payments/`. */
  folders: { name: string; count?: number }[];
  /** Absent if there are too many to count. */
  count?: number;
  revision: string;
  /** Whether the user's roles hide some keys. */
  isPartial?: boolean;
}

export interface KeyValue extends KeyName {
  value: string;
  text: boolean;
  size: number;
  createRevision: string;
  modRevision: string;
  version: number;
  /** In milliseconds. */
  lease?: { id: string; ttl: number; left: number };
}

export interface KeyVersion {
  modRevision: string;
  at?: number;
  /** A deleted version has no other fields. */
  deleted?: boolean;
  version?: number;
  size?: number;
  /** Absent for a large value, which needs its own request. */
  value?: string;
  text?: boolean;
}

export interface KeyHistory {
  versions: KeyVersion[];
  complete: boolean;
}

export interface KeyChange extends KeyName {
  type: "put" | "delete";
  modRevision: string;
  size: number;
  preview?: string;
}

export function bytesOf(value: string, text: boolean): Uint8Array {
  return text ? new TextEncoder().encode(value) : Uint8Array.from(atob(value), (letter) => letter.charCodeAt(0));
}

/** A key's display name. Non-text bytes are escaped as in a shell. */
export function shownKey({ key, keyText }: KeyName): string {
  if (keyText !== false) return key;
  return Array.from(bytesOf(key, false), (byte) =>
    byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : `\\x${byte.toString(16).padStart(2, "0")}`,
  ).join("");
}

export function writtenAt(entry: { modRevision: string; at?: number }): number {
  return entry.at ?? timeOf(entry.modRevision);
}
