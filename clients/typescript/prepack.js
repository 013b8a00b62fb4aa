// Builds the package before npm packs it, and installs the build tools first if they are missing.
import { execSync } from "node:child_process";
import { copyFileSync, existsSync } from "node:fs";

// Standard output is reserved for npm pack, which prints the file name or JSON there.
const run = (command) => execSync(command, { stdio: ["ignore", 2, 2] });

if (!existsSync("node_modules/typescript")) {
  // The flags override what the calling npm passes down in the environment.
  run("npm ci --prefix . --ignore-scripts --include=dev --no-global --no-dry-run --no-audit --no-fund");
}
copyFileSync("../../LICENSE", "LICENSE");
run("npm run build");
