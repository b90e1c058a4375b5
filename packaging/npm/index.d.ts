/** Starts `meridian dev` with these options, and adds its variables to `process.env`. Resolves to a function that stops it. */
export function start(...options: string[]): Promise<() => Promise<void>>;

/** Deletes all rows, keys, messages and objects of the node in `process.env`. Tables, topics and buckets are kept. */
export function reset(): Promise<void>;
