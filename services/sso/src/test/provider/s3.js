// Uploads with the AWS SDK's default credentials for longer than one access key lasts: node s3.js SECONDS
import assert from "node:assert";
import { setTimeout } from "node:timers/promises";
import { S3 } from "@aws-sdk/client-s3";

const s3 = new S3();
const keys = new Set();
for (let second = 0; second < Number(process.argv[2]); second++) {
  await s3.putObject({ Bucket: "invoices", Key: "latest", Body: `${second}` });
  keys.add((await s3.config.credentials()).accessKeyId);
  await setTimeout(1000);
}
assert(keys.size > 1);
console.log(`The SDK has used ${keys.size} access keys.`);
