// Loaded before an example of the TypeScript client, this keeps it from reporting a node of an overloaded machine as slow.
import { grace } from "../../../clients/typescript/dist/nodes.js";

grace.first = Number(process.env.POSNET_TEST_FIRST_TIMEOUT_MS);
grace.longest = grace.first;
grace.spare = grace.first;
