export default { test: { globalSetup: "meridian-test/vitest.mjs", testTimeout: 30000 } };
