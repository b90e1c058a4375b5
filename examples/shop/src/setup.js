// Creates the tables, and uploads the assets. It can be run again.
import { readdirSync, readFileSync } from "node:fs";
import { extname } from "node:path";
import { postgres, s3 } from "./clients.js";

const ASSETS = new URL("../assets/", import.meta.url);
const CONTENT_TYPES = { ".css": "text/css", ".js": "text/javascript", ".svg": "image/svg+xml" };

const database = postgres();
await database.query(`
  CREATE TABLE IF NOT EXISTS products (id text PRIMARY KEY, name text NOT NULL, cents int NOT NULL, grams int NOT NULL);
  CREATE TABLE IF NOT EXISTS orders (
    id uuid PRIMARY KEY, customer uuid NOT NULL, region text NOT NULL, cents int NOT NULL, placed timestamptz NOT NULL);
  INSERT INTO products
    VALUES ('compass', 'Compass', 2400, 150), ('globe', 'Globe', 8900, 1800), ('map', 'Map', 1250, 90), ('watch', 'Watch', 14900, 120)
    ON CONFLICT DO NOTHING`);
await database.end();

const files = s3();
const upload = (name) =>
  files.putObject({
    Bucket: "assets",
    Key: name,
    Body: readFileSync(new URL(name, ASSETS)),
    ContentType: CONTENT_TYPES[extname(name)],
    CacheControl: "max-age=60",
  });
await Promise.all(readdirSync(ASSETS).map(upload));
files.destroy();
console.log("Created the tables, and uploaded the assets.");
