// `npm test` loads this before each test file. The client reads these settings, and the user's must not reach the tests.
for (const name of ["API_TOKEN", "API_TOKEN_FILE", "CONNECTION_DIR", "NODE"]) delete process.env[`POSNET_${name}`];
