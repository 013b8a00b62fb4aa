// Builds dist/cjs from dist, for loaders that cannot require ES modules, such as Jest. The dependencies exist only as ES
// modules, so the bundle includes them.
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";

import { buildSync } from "esbuild";

const { dependencies } = JSON.parse(readFileSync("package.json", "utf8"));
const notices = Object.keys(dependencies).map((name) => `${name}\n\n${readFileSync(`node_modules/${name}/LICENSE`)}`);

rmSync("dist/cjs", { recursive: true, force: true });
const declarations = readdirSync("dist", { recursive: true }).filter((file) => file.endsWith(".d.ts"));
for (const file of declarations) cpSync(`dist/${file}`, `dist/cjs/${file}`);

buildSync({
  entryPoints: ["dist/index.js", "dist/node/index.js"],
  outdir: "dist/cjs",
  bundle: true,
  format: "cjs",
  platform: "node",
  target: "node26",
});
writeFileSync("dist/cjs/package.json", '{ "type": "commonjs" }\n');
writeFileSync("dist/cjs/THIRD-PARTY-LICENSES", notices.join("\n"));
