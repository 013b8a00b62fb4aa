// The entry @posnet/client/node: the parts of the client that need Node.js.
export { type FileOutbox, fileOutbox } from "./file-outbox.js";
